//! Nodes of different releases on one database.

use earlybird_persistence::{Form, NewNode, OpenError, StoreOptions, open, open_with};

use crate::cluster::{LONG, node};
use crate::support::Fixture;

/// How a release from before there were forms joins, and what it looks at before.
const JOIN_OF_FORM_2: &str = "INSERT INTO node (node_id, incarnation, address, weight, state, lease_until_ms)
    VALUES ('b', 1, 'http://b:7000', 100, 'ACTIVE', (SELECT now_ms FROM clock) + 300000)
    ON CONFLICT (node_id) DO UPDATE SET incarnation = node.incarnation + 1, state = excluded.state";

impl Fixture {
    /// The form that has begun, and what each live node reads.
    async fn forms(&self) -> (Form, Vec<Form>) {
        let view = self.store.view().await.unwrap();
        (view.form, view.nodes.iter().map(|node| node.form_max).collect())
    }
}

pub(crate) async fn a_form_begins_when_every_live_node_reads_it(fixture: &Fixture) {
    let store = &fixture.store;
    fixture.join("a").await;
    let held = NewNode { form_max: Form::FIRST, ..node("b") };
    let run = store.join(&held, LONG).await.unwrap();
    store.begin_form(Form::NEWEST).await.unwrap();
    assert_eq!(fixture.forms().await, (Form::FIRST, vec![Form::NEWEST, Form::FIRST]));
    store.leave(&"b".into(), run).await.unwrap();
    let before = fixture.version().await;
    store.begin_form(Form::NEWEST).await.unwrap();
    assert_eq!(fixture.forms().await.0, Form::NEWEST);
    let begun = fixture.version().await;
    assert!(begun > before, "other nodes read the view again");
    store.begin_form(Form::NEWEST).await.unwrap();
    assert_eq!(fixture.version().await, begun, "it begins once");
}

pub(crate) async fn a_database_in_a_new_form_is_refused_to_who_cannot_read_it(fixture: &Fixture) {
    fixture.join("a").await;
    fixture.store.begin_form(Form::NEWEST).await.unwrap();
    fixture.store.close().await;
    let held = StoreOptions { url: fixture.url.clone(), form_max: Form::FIRST, ..StoreOptions::default() };
    let error = open_with(held).await.unwrap_err();
    assert!(matches!(error, OpenError::TooNew { found: Form::NEWEST, known: Form::FIRST }), "{error:?}");
    open(&fixture.url).await.unwrap().close().await;
}

/// A node of a new release that goes back to an old one leaves its row behind, in which the old one changes only what it knows.
pub(crate) async fn a_node_that_went_back_reads_the_old_form(fixture: &Fixture) {
    fixture.join("b").await;
    fixture.store.close().await;
    fixture.run(JOIN_OF_FORM_2).await;
    let store = open(&fixture.url).await.unwrap();
    store.begin_form(Form::NEWEST).await.unwrap();
    let view = store.view().await.unwrap();
    assert_eq!((view.form, view.nodes[0].form_max), (Form::FIRST, Form::FIRST));
    store.close().await;
}

/// An old release may have opened the database before the new form began, and join after it.
#[tokio::test]
async fn an_old_release_does_not_join_in_a_new_form() {
    let Some(fixture) = Fixture::postgres().await else { return };
    fixture.join("b").await;
    fixture.store.begin_form(Form::NEWEST).await.unwrap();
    let refused = fixture.try_run(JOIN_OF_FORM_2).await.unwrap_err();
    assert!(refused.to_string().contains("start a newer release"), "{refused}");
    fixture.join("b").await;
}
