use std::collections::VecDeque;

use super::*;

const MS: Duration = Duration::from_millis(1);

/// Answers each command after a delay.
struct SlowServer(Duration, VecDeque<Instant>);

impl Carrier for SlowServer {
    type Reply = ();

    fn push(&mut self, _: SessionRequest) {
        self.1.push_back(Instant::now() + self.0);
    }

    fn flush(&mut self) {}

    async fn receive(&mut self, mut take: impl FnMut(()) + Send) -> anyhow::Result<()> {
        sleep_until(self.1[0]).await;
        self.1.pop_front();
        take(());
        Ok(())
    }
}

struct Moments(Vec<Instant>);

impl Workload<()> for Moments {
    fn next_command(&mut self, intended: Instant) -> Option<SessionRequest> {
        self.0.push(intended);
        Some(SessionRequest::default())
    }

    fn take_reply(&mut self, (): ()) -> Option<SessionRequest> {
        None
    }
}

/// The intended milliseconds of a run of 30 ms with one command in flight, and the number of unanswered commands.
async fn run(delay_ms: u32, interval: Option<Duration>) -> (Vec<u128>, usize) {
    let (begin, mut moments) = (Instant::now(), Moments(Vec::new()));
    let schedule = Schedule { in_flight_max: 1, begin, interval, end: Some(begin + 30 * MS) };
    let unanswered = drive(&mut SlowServer(delay_ms * MS, VecDeque::new()), &mut moments, schedule).await;
    (moments.0.iter().map(|moment| (*moment - begin).as_millis()).collect(), unanswered.expect("no loss"))
}

#[tokio::test(start_paused = true)]
async fn closed_loop_sends_when_a_reply_arrives() {
    assert_eq!(run(12, None).await, (vec![0, 12, 24], 0));
}

#[tokio::test(start_paused = true)]
async fn open_loop_keeps_its_moments_with_a_fast_and_a_slow_server() {
    assert_eq!(run(1, Some(10 * MS)).await, (vec![0, 10, 20], 0));
    assert_eq!(run(50, Some(10 * MS)).await, (vec![0, 10, 20], 0));
}

#[tokio::test(start_paused = true)]
async fn silent_server_ends_the_run() {
    assert_eq!(run(60_000, None).await, (vec![0], 1));
}
