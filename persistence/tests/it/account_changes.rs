//! The numbered changes of accounts, and the guest ids that sign-ins bring along.

use earlybird_persistence::{AccountSubject, BuyerId, Store, UnixMillis};

use crate::support::Fixture;

async fn list_subjects(store: &dyn Store, after: u64) -> Vec<AccountSubject> {
    let changes = store.account_changes(after, 100).await.expect("the changes");
    assert!(changes.is_sorted_by(|earlier, later| earlier.number < later.number));
    changes.into_iter().map(|change| change.subject).collect()
}

async fn read_latest(store: &dyn Store) -> u64 {
    store.account_changes(0, 100).await.expect("the changes").last().map_or(0, |change| change.number)
}

pub(crate) async fn each_change_of_an_account_has_a_higher_number(fixture: &Fixture) {
    let (store, ann) = (&*fixture.store, BuyerId::from("ann"));
    let of_ann = AccountSubject::of_buyer("ann");
    store.claim_address("ann@x.example", &ann).await.unwrap();
    assert_eq!(list_subjects(store, 0).await, [], "a sign-in outdates nothing");

    store.update_account(&ann, None, 1).await.unwrap();
    assert!(list_subjects(store, 0).await.contains(&of_ann));
    let known = read_latest(store).await;
    store.set_separate("ann@x.example", true).await.unwrap();
    assert!(list_subjects(store, known).await.contains(&AccountSubject::of_mailbox("ann+x@x.example")));
    let known = read_latest(store).await;
    store.erase_person(&ann, &"erased-1".into(), &"job".into()).await.unwrap();
    assert!(list_subjects(store, known).await.contains(&of_ann));
}

pub(crate) async fn pruned_changes_outdate_everybody_who_has_missed_them(fixture: &Fixture) {
    let (store, mut numbers) = (&*fixture.store, Vec::new());
    for name in ["a", "b", "c"] {
        store.add_guest(&name.into(), &format!("guest-{name}").into(), UnixMillis(1)).await.unwrap();
        numbers.push(read_latest(store).await);
    }
    store.prune_account_changes(0, 1).await.unwrap();
    let [everybody, last] = [AccountSubject::EVERYBODY, AccountSubject::of_buyer("c")];
    assert_eq!(list_subjects(store, numbers[0]).await, [everybody, last]);
    assert_eq!(list_subjects(store, numbers[1]).await, [last]);
}

pub(crate) async fn guest_id_belongs_to_one_account_until_that_is_erased(fixture: &Fixture) {
    let (store, [ann, bob, first, second]) = (&*fixture.store, ["ann", "bob", "g1", "g2"].map(BuyerId::from));
    for (account, guest, at) in [(&ann, &first, 1), (&ann, &second, 2), (&bob, &first, 3)] {
        store.add_guest(account, guest, UnixMillis(at)).await.unwrap();
    }
    let accounts = [ann.clone(), bob];
    assert_eq!(store.guests_of(&accounts[..1], 4).await.unwrap(), [second, first]);
    assert_eq!(store.guests_of(&accounts[1..], 4).await.unwrap(), []);
    store.erase_person(&ann, &"erased-1".into(), &"job".into()).await.unwrap();
    assert_eq!(store.guests_of(&accounts, 4).await.unwrap(), []);
}
