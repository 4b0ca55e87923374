//! `earlybirdctl changes --follow` in a pipe, while it and its node are killed in the middle of a sale.

use std::process::Stdio;

use serde_json::Value;
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::time::timeout;

use super::house::*;
use crate::support::{Options, workspace_program};

#[tokio::test]
async fn a_pipe_gets_everything_once_whoever_is_killed() {
    check_pipe(Plan::default()).await;
}

#[tokio::test]
async fn so_it_does_from_postgresql() {
    if let Some(server) = Options::on_postgres().await {
        check_pipe(Plan { server, ..Plan::default() }).await;
    }
}

/// The pipe keeps its work together with the cursor, and forgets what has come since the last one when it is killed.
async fn check_pipe(plan: Plan) {
    let mut house = House::build(plan).await;
    let endpoint = format!("http://{}", house.server.grpc());
    let (mut kept, mut cursor) = (Vec::new(), String::new());
    for first in [0, 5, 10] {
        let mut command = workspace_program("earlybirdctl");
        command.args(["--endpoint", &endpoint, "changes", "--follow", "--cursor", &cursor]);
        let mut follower = command.stdout(Stdio::piped()).spawn().expect("it starts");
        let mut lines = BufReader::new(follower.stdout.take().expect("a pipe")).lines();
        for seat in first..first + 5 {
            if seat == 7 {
                // A follower gives up on a node that it has never reached.
                timeout(PATIENCE, lines.get_mut().fill_buf()).await.expect("it follows").expect("a pipe");
                house = house.kill_and_restart().await;
            }
            house.hold(&format!("buyer-{seat}"), &[seat]).await.expect("a free seat");
        }
        // It is killed with some still to read, except in the last round.
        let (wanted, mut taken) = (if first == 10 { 15 } else { first as usize + 3 }, Vec::new());
        while kept.len() < wanted {
            let line = timeout(PATIENCE, lines.next_line()).await.expect("there is more");
            let change: Value = serde_json::from_str(&line.expect("a pipe").expect("it runs")).expect("JSON");
            taken.extend(change["seats"][0].as_u64());
            if let Some(behind) = change["cursor"].as_str() {
                kept.append(&mut taken);
                behind.clone_into(&mut cursor);
            }
        }
        follower.kill().await.expect("it runs");
    }
    assert_eq!(kept, (0..15).collect::<Vec<u64>>());
}
