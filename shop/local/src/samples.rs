//! Puts the sample sale files of `venues/` on sale, with dates that follow today's.

use std::path::Path;

use anyhow::{Context as _, ensure};
use earlybird_proto::v1;
use earlybird_shop::node::NodeClient;
use jiff::ToSpan as _;
use jiff::civil::Date;

use crate::programs::{CHECKOUT, prepare_command};

const SAMPLES: [&str; 2] = ["pop-concert.toml", "theatre.toml"];
/// The files that the samples name.
const NEEDED: [&str; 3] = ["pop-hall.json", "theatre.json", "refunds-korea.json"];
/// The samples' posters are at the shop's default address.
const DEFAULT_SHOP: &str = "http://127.0.0.1:8000";
const DATE_BYTES: usize = "2027-01-01".len();

/// Applies copies of the samples, which it writes to `folder`. Returns the lines that tell their codes.
pub(crate) async fn apply_samples(node: &str, shop_url: &str, folder: &Path) -> anyhow::Result<String> {
    let venues = Path::new(CHECKOUT).join("venues");
    for name in NEEDED {
        std::fs::copy(venues.join(name), folder.join(name))?;
    }
    let today = jiff::Timestamp::now().in_tz("UTC")?.date();
    for name in SAMPLES {
        std::fs::write(
            folder.join(name),
            move_dates(&std::fs::read_to_string(venues.join(name))?, today).replace(DEFAULT_SHOP, shop_url),
        )?;
        let mut command = prepare_command("earlybirdctl")?;
        // The user's settings of earlybirdctl are for another node.
        command.env_clear().args(["--endpoint", node, "--yes", "apply"]).arg(folder.join(name));
        let output = command.output().await.context("cannot start earlybirdctl")?;
        ensure!(output.status.success(), "{name}: {}", String::from_utf8_lossy(&output.stderr));
    }
    let node = NodeClient::new(node, "")?;
    let codes = node
        .call(v1::ListAccessCodesRequest { parent: "accessCodeSets/fan-club".into(), ..Default::default() })
        .await?
        .access_codes;
    let campaign = node.call(v1::GetCampaignRequest { name: "campaigns/neon-tide-offer".into() }).await?;
    Ok(format!(
        "Access code:      {} opens the fan-club presale and the first entry numbers of Neon Tide\nPromo code:       {} gives a discount on Neon Tide at checkout",
        codes.first().context("the sample has no access code")?.code,
        campaign.promo_code
    ))
}

/// Moves every date by whole weeks, which keeps the weekdays. The earliest becomes one of the seven days before `today`.
fn move_dates(text: &str, today: Date) -> String {
    let dates = find_dates(text);
    let earliest = dates.iter().map(|(_, date)| *date).min().unwrap_or(today);
    let weeks = ((today - earliest).get_days() - 1).div_euclid(7);
    let mut moved = text.to_owned();
    for (start, date) in dates {
        moved.replace_range(start..start + DATE_BYTES, &(date + weeks.weeks()).to_string());
    }
    moved
}

fn find_dates(text: &str) -> Vec<(usize, Date)> {
    let read = |start: usize| {
        Some((
            start,
            text.get(start..start + DATE_BYTES).filter(|date| date.as_bytes()[4] == b'-')?.parse().ok()?,
        ))
    };
    (0..text.len()).filter_map(read).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn on_any_day_the_first_sale_has_opened_and_the_weekdays_stay() {
        for name in SAMPLES {
            let text = std::fs::read_to_string(Path::new(CHECKOUT).join("venues").join(name)).unwrap();
            for today in jiff::civil::date(2026, 1, 1).series(41.days()).take(120) {
                let (before, after) = (find_dates(&text), find_dates(&move_dates(&text, today)));
                assert!(before.iter().zip(&after).all(|((_, old), (_, new))| old.weekday() == new.weekday()));
                let days: Vec<i32> = after.iter().map(|(_, date)| (*date - today).get_days()).collect();
                assert!(days.iter().any(|days| (-7..0).contains(days)), "{name} on {today}");
                assert!(days.iter().all(|days| !(0..7).contains(days)), "{name} on {today}");
            }
        }
    }
}
