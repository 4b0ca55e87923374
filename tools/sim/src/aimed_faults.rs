//! Sets the traps of a round's aims, and injects their faults when a node springs them.

use std::time::Duration;

use futures::future::join_all;
use tokio::time::{Instant, sleep, timeout_at};
use tokio_util::sync::CancellationToken;

use crate::aims::{AIMS, Aim, Bait, Target};
use crate::clients::Crowd;
use crate::dice::Dice;
use crate::faults::{find_owner, strike};
use crate::plan::Round;
use crate::traps::Trigger;

const BAIT_EVERY: Duration = Duration::from_millis(700);

/// A trap is set only for as long as its faults would end within the round.
pub(crate) async fn inject_aimed_faults(crowd: &Crowd, round: &Round) {
    let world = &crowd.around.world;
    let dice = Dice::new(world, &format!("aims at {}", world.elapsed_ms()));
    let is_drawn = |aim: &&Aim| {
        crowd.sale.profile.has_faults
            && world.nodes() >= aim.nodes_min
            && (aim.applies)(&crowd.sale, round)
            && dice.roll(aim.share)
    };
    join_all(AIMS.iter().filter(is_drawn).map(|aim| lie_in_wait(crowd, &dice, aim, round))).await;
}

async fn lie_in_wait(crowd: &Crowd, dice: &Dice, aim: &Aim, round: &Round) -> Option<()> {
    let (around, length_ms) =
        (&crowd.around, aim.strikes.iter().map(|(delay_ms, ms, _)| delay_ms + ms).max()?);
    let span = round.length.checked_sub(Duration::from_millis(length_ms))?;
    let end = Instant::now() + span;
    sleep(span * dice.below(50) / 100).await;

    let (trap, is_sprung) = (around.world.traps().set(aim.trigger), CancellationToken::new());
    let wait_and_strike = async {
        let sprung = timeout_at(end, trap).await;
        is_sprung.cancel();
        let target = describe_target(crowd, aim, sprung.ok()?.ok()?).await;
        around.world.note("fault", format_args!("node-{} springs the trap {:?}", target.node, aim.trigger));
        let strikes = aim.strikes.iter().map(|(delay_ms, ms, make_fault)| {
            let fault = make_fault(&target);
            async move {
                sleep(Duration::from_millis(*delay_ms)).await;
                strike(around, &fault, Duration::from_millis(*ms)).await;
            }
        });
        tokio::join!(join_all(strikes), crowd.rush());
        Some(())
    };
    // A bait is never cut off, because the checks need the end of each call and fault.
    let lay_baits = async {
        while let Some(bait) = aim.bait.filter(|_| !is_sprung.is_cancelled()) {
            lay_bait(crowd, bait, end).await;
            is_sprung.run_until_cancelled(sleep(BAIT_EVERY)).await;
        }
    };
    tokio::join!(wait_and_strike, lay_baits).0
}

async fn lay_bait(crowd: &Crowd, bait: Bait, end: Instant) {
    let (around, performance) = (&crowd.around, crowd.sale.performances[0].name.clone());
    match bait {
        Bait::Offer => crowd.cause_offer(end).await,
        Bait::Show => crowd.cause_show(end).await,
        Bait::Move => {
            let Some(node) = find_owner(around, &performance).await else { return };
            let target = Target { node, nodes: around.world.nodes(), call: "", performance };
            strike(around, &target.move_on(1), BAIT_EVERY).await;
        }
    }
}

async fn describe_target(crowd: &Crowd, aim: &Aim, node: usize) -> Target {
    let call = if let Trigger::Sent(call) | Trigger::Executed(call) = aim.trigger { call } else { "" };
    let mut performance = &crowd.sale.performances[0].name;
    for terms in crowd.sale.performances.iter().rev().filter(|_| aim.bait.is_none()) {
        if find_owner(&crowd.around, &terms.name).await == Some(node) {
            performance = &terms.name;
        }
    }
    Target { node, nodes: crowd.around.world.nodes(), call, performance: performance.clone() }
}
