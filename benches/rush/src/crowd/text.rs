//! The results of a crowd, for people.

use std::fmt::{Display, Formatter, Result};

use comfy_table::presets::ASCII_MARKDOWN;
use comfy_table::{CellAlignment, Table};

use super::outcome::{Comparison, CrowdOutcome};

const STRIPE_PAYMENTS_PER_SECOND: f64 = 25.0;

impl Display for Comparison {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let Self { seats, buyers, compress, with_room, without_room, .. } = self;
        writeln!(
            f,
            "{buyers} buyers for {seats} seats. Times are those of the real sale, from its opening.\n"
        )?;
        writeln!(f, "{}\n", self.tabulate())?;
        for (which, outcome) in [("With a room", with_room), ("Without a room", without_room)] {
            writeln!(f, "{which}, {}", summarise(outcome, *seats))?;
        }
        for (which, outcome) in [("with a room", with_room), ("without a room", without_room)] {
            if outcome.is_saturated {
                writeln!(
                    f,
                    "WARNING: this machine did not keep up with the sale {which} at {compress} times the speed. That column is \
                     distorted, so the comparison is not fair. Run again with a lower --compress."
                )?;
            }
            for (reason, count) in &outcome.errors {
                writeln!(f, "WARNING: {count} requests of the sale {which} failed with {reason}.")?;
            }
        }
        let peak = with_room.payments_per_second_peak.max(without_room.payments_per_second_peak);
        if self.payment_rate.is_none() && peak > STRIPE_PAYMENTS_PER_SECOND {
            writeln!(
                f,
                "Stripe accepts fewer payments than this peak. If you use it, run again with --payment-rate {STRIPE_PAYMENTS_PER_SECOND}."
            )?;
        }
        if let Some(rate) = self.mail_rate {
            let minutes = (f64::from(*buyers) / rate / 60.0).ceil();
            writeln!(
                f,
                "At {rate} messages a second, the sign-in codes of all buyers take {minutes} min. Invite buyers to sign in at least that long before the opening."
            )?;
            if peak > rate {
                writeln!(f, "Orders come faster than that at the peak, so their ticket mail queues.")?;
            }
        }
        if self.faults().is_empty() {
            let refused = with_room.unadmitted_refused;
            writeln!(
                f,
                "No number was given twice. Buyers without an admission got no seat, and were refused {refused} times."
            )?;
        }
        write!(
            f,
            "The buyers' behaviour is assumed, not measured: compare the columns rather than trust one figure."
        )
    }
}

impl Comparison {
    fn tabulate(&self) -> Table {
        let mut table = Table::new();
        table.load_style(ASCII_MARKDOWN).set_header(["", "with a room", "without"]);
        let mut add = |label: &str, cell: fn(&CrowdOutcome) -> String| {
            table.add_row([label.to_owned(), cell(&self.with_room), cell(&self.without_room)]);
        };
        add("Buyers admitted to the seat map", |sale| sale.admitted.to_string());
        add("Holds that succeed", |sale| format!("{:.1}%", sale.success_percent()));
        add("Admitted buyers who find nothing", |sale| format!("{:.1}%", sale.found_nothing_percent()));
        add("Seats sold", |sale| sale.seats_sold.to_string());
        add("Payments a second, at the peak", |sale| format!("{:.1}", sale.payments_per_second_peak));
        if self.payment_rate.is_some() {
            add("Longest wait for the provider", |sale| format!("{:.0} s", sale.payment_wait_max_s));
        }
        add("95% sold after", |sale| format_minutes(sale.sold_95_percent_s));
        add("99.5% sold after", |sale| format_minutes(sale.sold_out_s));
        add("90% of buyers without seats know it after", |sale| format_minutes(sale.hopeless_told_s));
        add("Warned, and got seats all the same", |sale| sale.warned_wrongly.to_string());
        add("Actions ran late by, p99", |sale| format!("{:.2} s", sale.late_p99_s));
        add("Replies took, p99", |sale| format!("{:.2} s", sale.reply_p99_s));
        table.column_iter_mut().skip(1).for_each(|column| column.set_cell_alignment(CellAlignment::Right));
        table
    }
}

fn summarise(sale: &CrowdOutcome, seats: u32) -> String {
    let sold = match sale.sold_95_percent_s {
        Some(seconds) => format!("95% of the seats are sold after {:.0} minutes", seconds / 60.0),
        None => format!(
            "only {} of {seats} seats are sold after {:.0} minutes",
            sale.seats_sold,
            sale.end_s / 60.0
        ),
    };
    format!(
        "{sold}. Of 100 clicks on seats, {:.0} succeed. {} buyers reach the seat map and find nothing.",
        sale.success_percent(),
        sale.found_nothing
    )
}

fn format_minutes(seconds: Option<f64>) -> String {
    seconds.map_or_else(|| "-".to_owned(), |seconds| format!("{:.1} min", seconds / 60.0))
}
