//! Ballots.

use earlybird_persistence::{ApplicationRow, BallotRow, UnixMillis, WinRow};

use crate::support::Fixture;

fn ballot(version: u64, is_open: bool, due_at: Option<u64>) -> BallotRow {
    BallotRow {
        id: "tour".into(),
        version,
        is_open,
        due_at: due_at.map(UnixMillis),
        body: vec![version as u8],
    }
}

fn application(receipt: u64, buyer: &str, seats: u32) -> ApplicationRow {
    ApplicationRow { receipt, buyer: Some(buyer.into()), seats, choices: vec![300, 0] }
}

pub(crate) async fn list_has_exactly_the_applications_that_were_accepted_around_the_close(fixture: &Fixture) {
    let store = &fixture.store;
    assert!(store.put_ballot(&ballot(1, true, Some(5))).await.unwrap());
    assert!(
        !store.put_ballot(&ballot(1, true, None)).await.unwrap()
            && !store.put_ballot(&ballot(3, true, None)).await.unwrap()
    );
    assert_eq!(store.ballots("", Some(UnixMillis(4)), 9).await.unwrap(), []);
    assert_eq!(store.ballots("tour", Some(UnixMillis(5)), 9).await.unwrap(), [ballot(1, true, Some(5))]);
    for (receipt, seats) in [(1, 2), (999, 3)] {
        assert_eq!(
            store.put_applications("tour", &[application(receipt, "ann", seats)]).await.unwrap(),
            [("ann".into(), 1)]
        );
    }
    let apply = async |receipt: u64| {
        store.put_applications("tour", &[application(receipt, &format!("b{receipt}"), 1)]).await.unwrap()
    };
    let close = async {
        assert!(store.put_ballot(&ballot(2, false, Some(5))).await.unwrap());
        store.applications("tour", 0, 999).await.unwrap()
    };
    let race =
        async |first: u64| <[_; 3]>::from(tokio::join!(apply(first), apply(first + 1), apply(first + 2)));
    let (early, listed, late) = tokio::join!(race(10), close, race(20));
    let accepted: Vec<u64> = [1]
        .into_iter()
        .chain([early, late].concat().into_iter().flatten().map(|(_, receipt)| receipt))
        .collect();
    assert_eq!(listed.iter().map(|row| row.receipt).collect::<Vec<_>>(), accepted);
    assert_eq!((&listed[0], apply(50).await), (&application(1, "ann", 3), Vec::new()));
}

pub(crate) async fn wins_stay_when_erasure_unlinks_the_buyer_of_a_finished_ballot(fixture: &Fixture) {
    let store = &fixture.store;
    store.put_ballot(&ballot(1, true, Some(5))).await.unwrap();
    store.put_applications("tour", &[application(7, "ann", 2), application(8, "bob", 2)]).await.unwrap();
    let win = |round, position, (receipt, buyer): (u64, &str), performance: &str| WinRow {
        place: ("tour".into(), round, position),
        receipt,
        option: 300,
        performance: performance.into(),
        buyer: Some(buyer.into()),
        seats: 2,
    };
    let wins =
        [win(1, 1, (8, "bob"), "friday"), win(1, 2, (7, "ann"), "sunday"), win(2, 1, (8, "bob"), "sunday")];
    for _ in 0..2 {
        store.put_wins(&wins).await.unwrap();
    }
    assert_eq!(store.wins(None, &Default::default(), 9).await.unwrap(), wins);
    assert_eq!(store.wins(Some("sunday"), &wins[1].place, 9).await.unwrap(), wins[2..]);
    assert_eq!(store.wins_of("tour", 8, 8).await.unwrap(), [wins[0].clone(), wins[2].clone()]);
    for (version, due_at, linked) in [(2, Some(5), 1), (3, None, 0)] {
        store.put_ballot(&ballot(version, false, due_at)).await.unwrap();
        store.erase_person(&"ann".into(), &"alias".into(), &"job".into()).await.unwrap();
        assert_eq!(store.applications_of(&"ann".into(), "", 9).await.unwrap().len(), linked);
    }
    assert_eq!(store.wins_of("tour", 7, 7).await.unwrap(), [WinRow { buyer: None, ..wins[1].clone() }]);
}
