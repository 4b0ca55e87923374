//! The engine's rows beside an older release. An engine is a library, so each release's own `side-by-side` measures it.

use std::path::Path;

use anyhow::Context;

use super::{OLDER_RELEASE, TIMES_OLD, TURNS_PER_ROUND, engine};
use crate::process::run_program;
use crate::row::{Figure, Row};
use crate::world::World;

pub(super) async fn run(world: &World) -> anyhow::Result<Vec<Row>> {
    let rows = engine::run(world).await?;
    let Some(old) = &world.old else { return Ok(rows) };
    let programs = [std::env::current_exe()?, old.with_file_name("side-by-side")];
    let report = world.make_folder()?.join("engine.json");
    let mut means = vec![[0.0; 2]; rows.len()];
    for turn in 0..TURNS_PER_ROUND {
        for which in [turn % 2, 1 - turn % 2] {
            for (mean, rate) in means.iter_mut().zip(measure_with(&programs[which], &report)?) {
                mean[which] += rate / TURNS_PER_ROUND as f64;
            }
        }
    }
    let compare = |(row, means): (Row, [f64; 2])| {
        let [measured, old] = means.map(Figure::per_second);
        let beside = Row::new(&row.what, measured, TIMES_OLD).against(OLDER_RELEASE, old);
        [Row { measured, ..row }, beside]
    };
    Ok(rows.into_iter().zip(means).flat_map(compare).collect())
}

/// The rates of one short run. Every release has the same three rows, in the same order.
fn measure_with(program: &Path, report: &Path) -> anyhow::Result<Vec<f64>> {
    let arguments = ["--quick", "--only", "engine", "--json", &report.to_string_lossy()];
    run_program(&program.to_string_lossy(), arguments)?;
    let report: serde_json::Value = serde_json::from_slice(&std::fs::read(report)?)?;
    let rows = report["rows"].as_array().context("the report has no rows")?;
    rows.iter().map(|row| row["measured"]["value"].as_f64().context("a row has no figure")).collect()
}
