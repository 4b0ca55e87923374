//! `WatchOffers` tells each offer of its buyer once it is durable, and its end if it was not paid for.

use earlybird_engine::Event;
use earlybird_proto::v1::watch_offers_response::News;

use super::evidence::Evidence;
use crate::model::{parse_number, to_time};
use crate::told::{Attempt, OfferWatch, Outcome};

/// Without faults, a watcher hears of a change within this time.
const HEARS_WITHIN_MS: u64 = 400;

pub(super) fn check_offer_watches(evidence: &Evidence<'_>) -> Vec<String> {
    let watches =
        evidence.records.told.offer_watches.iter().filter(|watch| watch.performance == evidence.index);
    let judged = watches
        .filter(|watch| !evidence.outside.sale.may_lose_commits && !evidence.outside.is_erased(&watch.buyer));
    let describe = |watch: &OfferWatch, fault| {
        format!(
            "watches: {fault}: {} from {} to {} ms heard {:?}",
            watch.buyer, watch.opened.ms, watch.closed.ms, watch.news
        )
    };
    judged.filter_map(|watch| Some(describe(watch, find_fault(evidence, watch)?))).collect()
}

fn find_fault(evidence: &Evidence<'_>, watch: &OfferWatch) -> Option<String> {
    let span = Attempt {
        node: 0,
        position: None,
        sent: watch.opened,
        ended: watch.closed,
        outcome: Outcome::Replied(Vec::new()),
    };
    let (journal, last) = (evidence.journal, *evidence.window(&span).end());
    let offers = (1..=last)
        .flat_map(|sequence| journal.entry(sequence).events.iter().map(move |event| (sequence, event)));
    let offers = offers.filter_map(|(sequence, event)| match event {
        Event::GroupOffered { buyer, offer } if buyer.0 == watch.buyer => {
            Some((sequence, offer.hold, offer.seats[0]))
        }
        Event::Offered { hold, buyer, seat, .. } if buyer.0 == watch.buyer => {
            Some((sequence, hold.0, seat.0))
        }
        _ => None,
    });
    let offers: Vec<_> = offers.collect();
    let mut open: Vec<_> =
        watch.known.iter().map(|offer| (parse_number(&offer.hold), to_time(offer.expire_time))).collect();
    let mut lapsed = Vec::new();
    for news in &watch.news {
        let (name, seat) = match news {
            News::Offer(offer) => (&offer.hold, offer.seat),
            News::Lapsed(offer) => (&offer.hold, offer.seat),
        };
        let number = parse_number(name);
        if !offers.iter().any(|offer| (offer.1, offer.2) == (number, seat)) {
            return Some(format!("the journal has no offer {number}"));
        }
        let is_repeated = match news {
            News::Offer(offer) => open.contains(&(number, to_time(offer.expire_time))),
            News::Lapsed(_)
                if journal.state(last).holds.contains_key(&number)
                    && evidence.allowances.is_calm(watch.opened.ms, watch.closed.ms) =>
            {
                let may_have_passed =
                    evidence.allowances.may_have_passed(journal.state(last).holds[&number].deadline, &span);
                return (!may_have_passed).then(|| format!("offer {number} is live"));
            }
            News::Lapsed(_) => false,
        };
        if (is_repeated || lapsed.contains(&number)) && !evidence.allowances.may_be_stale(&span) {
            return Some(format!("offer {number} is told twice"));
        }
        match news {
            News::Offer(offer) => open.push((number, to_time(offer.expire_time))),
            News::Lapsed(_) => lapsed.push(number),
        }
    }
    if !evidence.allowances.is_calm(watch.opened.ms, watch.closed.ms) {
        return None;
    }
    if watch.is_cut && !evidence.outside.sale.profile.has_faults {
        return Some("the stream ends without a fault".into());
    }
    let to_ms = |sequence: usize| journal.entry(sequence).at.0 - evidence.allowances.start_unix_ms;
    offers.into_iter().find_map(|(made, number, _)| {
        let ended =
            (made..=journal.len()).find(|sequence| !journal.state(*sequence).holds.contains_key(&number));
        let has_order = journal.last_state().orders.values().any(|order| order.hold == number);
        let (is_told, ended_ms) =
            (open.iter().any(|(told, _)| *told == number), ended.map_or(u64::MAX, to_ms));
        let is_due = to_ms(made).max(watch.opened.ms) + HEARS_WITHIN_MS < ended_ms.min(watch.closed.ms);
        let is_end_due =
            is_told && ended_ms.max(watch.opened.ms).saturating_add(HEARS_WITHIN_MS) < watch.closed.ms;
        (!has_order && (is_due && !is_told || is_end_due && !lapsed.contains(&number)))
            .then(|| format!("offer {number} or its end is not told"))
    })
}
