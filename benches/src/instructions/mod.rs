//! Counts instructions with callgrind. Unlike times, the counts do not depend on what else the machine is doing.

mod clients;

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use comfy_table::Table;
use comfy_table::presets::ASCII_MARKDOWN;

use self::clients::{BURST, Client, Protocol};
use crate::bench::engine::{BATCH, Length, make_offers, measure_pairs, measure_rejections};
use crate::house;
use crate::load::{Answered, Churn, Holds, Method};
use crate::peers::earlybird::Earlybird;
use crate::process::run_program;
use crate::world::World;

const WARM_UP_BURSTS: u32 = 20;
/// Enough work that the node's timers, which go by the clock, are a small part of it.
const REJECTED_BURSTS: u32 = 800;
const CHURN_BURSTS: u32 = 160;
/// A call costs many times as much as a command in a session, so a fraction of the bursts is enough.
const CALLS_DIVISOR: u32 = 8;

/// Prints the instructions of a rejected hold and of an accepted hold with its release, in the engine and in a whole node.
/// The engine is linked into this program, so it is not counted beside `other_program`, which is another build.
///
/// # Errors
/// When valgrind is missing, or a command gets another reply than expected.
pub async fn print_counts(
    world: &World,
    other_program: Option<&Path>,
    profiles: Option<&Path>,
) -> anyhow::Result<()> {
    run_program("valgrind", ["--version"]).context("`make bench-instructions` installs valgrind")?;
    let mut table = Table::new();
    table.load_style(ASCII_MARKDOWN).set_header([
        "instructions",
        "rejected hold",
        "accepted hold and release",
    ]);
    let mut add_row = |name: &str, [rejected, pair]: [f64; 2]| {
        table.add_row([name, &format!("{rejected:.0}"), &format!("{pair:.0}")]);
    };
    let program = if let Some(program) = other_program {
        // A node starts in a folder of its own.
        std::path::absolute(program)?
    } else {
        add_row("engine", [count_in_engine(world, &[])?, count_in_engine(world, &["--pairs"])?]);
        world.program().await?
    };
    let ways = [
        ("Session", Protocol::Stream(Method::Session)),
        ("BatchSession", Protocol::Stream(Method::BatchSession)),
        ("unary", Protocol::Unary),
        ("JSON", Protocol::Json),
    ];
    for (release, program) in [("node", Some(&program)), ("older release", world.old.as_ref())] {
        let Some(program) = program else { continue };
        for (name, protocol) in ways {
            let folder = world.make_folder()?;
            add_row(&format!("{release}, {name}"), count_in_node(world, program, protocol, &folder).await?);
            for (dump, load) in [("counts.1", "rejected"), ("counts.2", "accepted")] {
                if let Some(profiles) = profiles {
                    std::fs::create_dir_all(profiles)?;
                    std::fs::copy(folder.join(dump), profiles.join(format!("{release}-{name}-{load}")))?;
                }
            }
        }
    }
    println!("{table}");
    if other_program.is_none() {
        print_offer_counts(world)?;
    }
    Ok(())
}

fn print_offer_counts(world: &World) -> anyhow::Result<()> {
    for (rule, flags) in [("in order", &[][..]), ("by a draw", &["--draw"])] {
        let count = |groups| count_in_engine(world, &[flags, &["--groups", groups]].concat());
        println!(
            "an offer {rule}: {:.0} with 1,000 waiting groups, {:.0} with 100,000",
            count("1000")?,
            count("100000")?
        );
    }
    Ok(())
}

/// The work of the child process that [`count_in_engine`] starts.
///
/// # Errors
/// When the engine answers otherwise than expected.
pub fn run_engine_work(pairs: bool, batches: u32) -> anyhow::Result<()> {
    let length = Length::Batches(batches);
    if pairs { measure_pairs(length, true) } else { measure_rejections(length) }.map(drop)
}

/// The same for offers to groups.
///
/// # Errors
/// When the engine answers otherwise than expected.
pub fn run_offers(groups: u32, is_drawn: bool, batches: u32) -> anyhow::Result<()> {
    make_offers(groups, is_drawn, batches)
}

/// The difference between a short and a long run leaves out the start of the process.
fn count_in_engine(world: &World, flags: &[&str]) -> anyhow::Result<f64> {
    let count = |batches: u32| {
        let file = world.make_folder()?.join("counts");
        let mut command = under_callgrind(&std::env::current_exe()?, &file);
        command.args(["engine-work", "--batches", &batches.to_string()]).args(flags);
        let output = command.output()?;
        ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        read_total(&file)
    };
    Ok((count(6)? - count(2)?) / f64::from(4 * BATCH))
}

/// Counts all threads of a node on PostgreSQL, from the socket to the commit. The kernel and the database are not counted.
async fn count_in_node(
    world: &World,
    program: &Path,
    protocol: Protocol,
    folder: &Path,
) -> anyhow::Result<[f64; 2]> {
    let divisor = if matches!(protocol, Protocol::Stream(_)) { 1 } else { CALLS_DIVISOR };
    let [warm_up, rejected, churned] =
        [WARM_UP_BURSTS, REJECTED_BURSTS, CHURN_BURSTS].map(|bursts| bursts / divisor);
    let command = under_callgrind(program, &folder.join("counts"));
    let node = Earlybird::start_command(command, folder, &world.make_database().await?, &[]).await?;
    let venue = house::import(&node.dialer, "hall", 2 * BURST).await?;
    let performance = house::perform(&node.dialer, &venue, "gala", Duration::from_secs(3_600)).await?;
    house::fill(&node.dialer, &performance, 0..BURST).await?;
    let mut client = Client::open(protocol, &node).await?;
    let control = |flag: &str| run_program("callgrind_control", [flag, &node.id().to_string()]);

    let reject = async |client: &mut Client, bursts: u32| {
        for _ in 0..bursts {
            client.send_burst(&mut Holds::new(&performance, 0..BURST), Answered::Rejected).await?;
        }
        anyhow::Ok(())
    };
    reject(&mut client, warm_up).await?;
    control("--zero")?;
    reject(&mut client, rejected).await?;
    control("--dump")?;

    let mut churn = Churn::new(&performance, BURST..2 * BURST);
    for burst in 0..warm_up + churned {
        if burst == warm_up {
            control("--zero")?;
        }
        client.send_burst(&mut churn, Answered::Accepted).await?;
    }
    control("--dump")?;
    Ok([
        read_total(&folder.join("counts.1"))? / f64::from(rejected * BURST),
        read_total(&folder.join("counts.2"))? / f64::from(churned * BURST / 2),
    ])
}

fn under_callgrind(program: &Path, file: &Path) -> Command {
    let mut command = Command::new("valgrind");
    command.args(["--tool=callgrind", &format!("--callgrind-out-file={}", file.display())]).arg(program);
    command
}

fn read_total(file: &Path) -> anyhow::Result<f64> {
    let text = std::fs::read_to_string(file)
        .with_context(|| format!("callgrind did not write {}", file.display()))?;
    let total = text.lines().rev().find_map(|line| line.strip_prefix("totals: ")?.trim().parse().ok());
    total.with_context(|| format!("{} has no total", file.display()))
}
