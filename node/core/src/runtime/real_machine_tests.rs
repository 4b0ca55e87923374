//! The threads of the real machine.

use std::sync::mpsc;

use tokio::sync::oneshot;

use super::*;

#[test]
fn it_ticks_until_it_is_dropped() {
    let (ticked, ticks) = channel();
    let ticker = RealMachine
        .start_ticker(
            Duration::from_millis(1),
            Box::new(move || {
                // The test may have stopped to listen.
                let _ = ticked.send(());
            }),
        )
        .expect("a thread");
    for _ in 0..3 {
        ticks.recv_timeout(Duration::from_secs(10)).expect("a tick");
    }
    drop(ticker);
    // The thread ends, and with it the sender: what it sent before is read first.
    while ticks.recv_timeout(Duration::from_secs(10)).is_ok() {}
    assert_eq!(ticks.recv_timeout(Duration::ZERO), Err(RecvTimeoutError::Disconnected));
}

#[tokio::test]
async fn a_future_ends_when_nobody_waits_for_it() {
    let machine = RealMachine::shared();
    assert_eq!(machine.run_low_priority("adding", async { 1 + 1 }).await.ok(), Some(2));
    let (alive, has_ended) = oneshot::channel::<()>();
    let mut waiting = Box::pin(machine.run_low_priority("waiting", async move {
        let _alive = alive;
        std::future::pending::<()>().await;
    }));
    assert!(futures::poll!(&mut waiting).is_pending());
    drop(waiting);
    assert!(has_ended.await.is_err());
}

#[tokio::test]
async fn a_panic_is_an_error_of_who_waits() {
    let machine = RealMachine::shared();
    assert_eq!(machine.run_low_priority("adding", async { 1 + 1 }).await.ok(), Some(2));
    let panicked = machine.run_low_priority::<()>("panicking", async { panic!("as it should") }).await;
    assert!(panicked.is_err_and(|error: io::Error| error.to_string() == "panicking panicked"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn other_tasks_go_on() {
    let long = tokio::spawn(async {
        let (sender, receiver) = mpsc::channel();
        tokio::spawn(async move { sender.send(()) });
        RealMachine::shared().block_here(|| receiver.recv_timeout(Duration::from_secs(20)))
    });
    assert_eq!(long.await.expect("it does not panic"), Ok(()));
}

#[tokio::test]
async fn isolated_task_runs_while_the_runtime_is_blocked_and_ends_with_its_guard() {
    let (sender, ticks) = channel();
    let task = async move {
        loop {
            tokio::time::sleep(Duration::from_millis(1)).await;
            sender.send(()).expect("the test listens");
        }
    };
    let guard = RealMachine.spawn_isolated("isolated", Box::pin(task)).expect("a thread");
    // This blocks the only thread of the test's runtime.
    ticks.recv().expect("the task runs");
    drop(guard);
    ticks.iter().for_each(drop);
}
