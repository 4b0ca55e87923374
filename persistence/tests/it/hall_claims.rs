//! Claims on a hall and a start.

use earlybird_persistence::{HallStart, UnixMillis};

use crate::support::Fixture;

const TTL_MS: u64 = 60;

async fn claim(fixture: &Fixture, token: &str, performance: &str, starts_ms: &[u64], now_ms: u64) -> bool {
    let to_row = |start_ms: &u64| HallStart {
        venue: "hall".into(),
        start: UnixMillis(*start_ms),
        performance: performance.into(),
    };
    let starts: Vec<HallStart> = starts_ms.iter().map(to_row).collect();
    let claimed =
        fixture.store.claim_hall_starts(token, &starts, UnixMillis(now_ms), UnixMillis(now_ms + TTL_MS));
    claimed.await.expect("the store answers")
}

pub(crate) async fn claim_keeps_other_dates_out_until_it_is_released_or_expires(fixture: &Fixture) {
    let release =
        async |token| fixture.store.release_hall_starts(token, UnixMillis(1)).await.expect("it answers");
    assert!(claim(fixture, "first", "aida", &[1, 2], 0).await);
    assert!(!claim(fixture, "rival", "tosca", &[2, 3], 1).await);
    release("rival").await;
    assert!(claim(fixture, "third", "faust", &[3], 1).await, "a refused caller leaves nothing behind");

    assert!(claim(fixture, "retry", "aida", &[2], 1).await, "a date takes its own claim over");
    release("first").await;
    assert!(claim(fixture, "rival", "tosca", &[1], 1).await);
    assert!(!claim(fixture, "rival", "tosca", &[2], TTL_MS).await, "the retry has it still");
    assert!(claim(fixture, "rival", "tosca", &[2], TTL_MS + 1).await);
}

pub(crate) async fn of_racing_claims_one_succeeds(fixture: &Fixture) {
    for start_ms in 0..10 {
        let starts = [start_ms];
        let race = |name| claim(fixture, name, name, &starts, 0);
        let won = tokio::join!(race("aida"), race("faust"), race("tosca"));
        assert_eq!(<[bool; 3]>::from(won).into_iter().filter(|has_won| *has_won).count(), 1);
    }
}
