//! Which of the coupons that are wished for are issued: decided here, the same for both databases, while the campaign's
//! row is locked.

use std::collections::HashMap;

use crate::base::ids::BuyerId;
use crate::base::requests::RequestId;
use crate::coupons::{CampaignRow, CouponRow, IssueBatch, IssueOutcome, IssueWish};

/// What was issued before.
#[derive(Debug, Default)]
pub(crate) struct Before {
    pub(crate) by_request: HashMap<RequestId, CouponRow>,
    /// By member and occasion.
    pub(crate) by_occasion: HashMap<(BuyerId, Box<str>), CouponRow>,
    /// An unused coupon of each member whose wish reuses one.
    pub(crate) unused: HashMap<BuyerId, CouponRow>,
    /// How many each member has had of the campaign.
    pub(crate) counts: HashMap<BuyerId, u64>,
}

/// What is to become of a wish.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    Issue,
    /// The same as the wish at this place of the batch, one that was before it.
    As(usize),
    /// This, without a change.
    Done(IssueOutcome),
}

/// Decides about each wish, in order.
pub(crate) fn decide(campaign: &CampaignRow, before: &Before, batch: &IssueBatch) -> Vec<Verdict> {
    let mut stock_left = campaign.campaign.stock.map(|stock| stock.saturating_sub(campaign.issued));
    let mut counts: HashMap<&BuyerId, u64> = HashMap::new();
    let mut by_request: HashMap<RequestId, usize> = HashMap::new();
    let mut by_occasion: HashMap<(&BuyerId, &str), usize> = HashMap::new();
    let mut by_member: HashMap<&BuyerId, usize> = HashMap::new();
    let mut verdicts = Vec::with_capacity(batch.wishes.len());
    for (place, wish) in batch.wishes.iter().enumerate() {
        if let Some(verdict) = repeated(before, batch, wish, &by_request, &by_occasion) {
            verdicts.push(verdict);
            continue;
        }
        if let Some(verdict) = find_unused(before, wish, &by_member) {
            by_request.extend(wish.request.map(|(request, _)| (request, place)));
            verdicts.push(verdict);
            continue;
        }
        let count = counts
            .entry(&wish.member)
            .or_insert_with(|| before.counts.get(&wish.member).copied().unwrap_or(0));
        if let Some(refusal) = refusal(campaign, batch, wish, *count, stock_left) {
            verdicts.push(Verdict::Done(refusal));
            continue;
        }
        *count += 1;
        stock_left = stock_left.map(|left| left - 1);
        by_member.insert(&wish.member, place);
        by_occasion.insert((&wish.member, &wish.occasion), place);
        if let Some((request, _)) = wish.request {
            by_request.insert(request, place);
        }
        verdicts.push(Verdict::Issue);
    }
    verdicts
}

/// The answer to a wish that was granted before, or whose request id was used before.
fn repeated(
    before: &Before,
    batch: &IssueBatch,
    wish: &IssueWish,
    by_request: &HashMap<RequestId, usize>,
    by_occasion: &HashMap<(&BuyerId, &str), usize>,
) -> Option<Verdict> {
    if let Some((request, _)) = wish.request {
        if let Some(row) = before.by_request.get(&request) {
            let same =
                row.request == wish.request && row.campaign == batch.campaign && row.member == wish.member;
            return Some(Verdict::Done(if same {
                IssueOutcome::Repeated(Box::new(row.clone()))
            } else {
                IssueOutcome::RequestIdReused
            }));
        }
        if let Some(&place) = by_request.get(&request) {
            let earlier = &batch.wishes[place];
            let same = earlier.request == wish.request && earlier.member == wish.member;
            return Some(if same {
                Verdict::As(place)
            } else {
                Verdict::Done(IssueOutcome::RequestIdReused)
            });
        }
    }
    if let Some(row) = before.by_occasion.get(&(wish.member.clone(), wish.occasion.clone())) {
        return Some(Verdict::Done(IssueOutcome::Repeated(Box::new(row.clone()))));
    }
    by_occasion.get(&(&wish.member, &*wish.occasion)).map(|&place| Verdict::As(place))
}

/// The answer to a wish that reuses a coupon, if the member has an unused one or gets one earlier in the batch.
fn find_unused(before: &Before, wish: &IssueWish, by_member: &HashMap<&BuyerId, usize>) -> Option<Verdict> {
    if !wish.reuses_unused {
        return None;
    }
    match before.unused.get(&wish.member) {
        Some(row) => Some(Verdict::Done(IssueOutcome::Repeated(Box::new(row.clone())))),
        None => by_member.get(&wish.member).map(|&place| Verdict::As(place)),
    }
}

/// Why a wish of a member who has had `count` is not granted, if so.
fn refusal(
    row: &CampaignRow,
    batch: &IssueBatch,
    wish: &IssueWish,
    count: u64,
    stock_left: Option<u64>,
) -> Option<IssueOutcome> {
    if !wish.is_allowed {
        return Some(IssueOutcome::NotAllowed);
    }
    let (campaign, now) = (&row.campaign, batch.now);
    if now < campaign.opens_at {
        return Some(IssueOutcome::NotOpen { opens_at: campaign.opens_at });
    }
    // What an outage has delayed is made up for even if the campaign ended meanwhile, but not if somebody has ended it since.
    let judged_at = if row.updated_at > batch.due_at { now } else { batch.due_at };
    // A coupon that nobody could use is not worth its place in the stock.
    if campaign.ends_at.is_some_and(|ends_at| ends_at <= judged_at) || wish.expires_at <= now {
        return Some(IssueOutcome::Ended);
    }
    if campaign.per_member_max.is_some_and(|max| count >= u64::from(max)) {
        return Some(IssueOutcome::LimitReached);
    }
    (stock_left == Some(0)).then_some(IssueOutcome::OutOfStock)
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::*;
    use crate::base::ids::UnixMillis;
    use crate::base::requests::Fingerprint;
    use crate::coupons::NewCampaign;

    fn campaign(stock: Option<u64>, per_member_max: Option<u32>) -> CampaignRow {
        let campaign = NewCampaign {
            id: "c".into(),
            request_id: RequestId([1; 16]),
            fingerprint: Fingerprint(1),
            display_name: "C".into(),
            terms: Bytes::new(),
            stock,
            per_member_max,
            opens_at: UnixMillis(10),
            ends_at: Some(UnixMillis(20)),
            returns_on_refund: false,
            is_birthday: false,
            promo_key: None,
            created_at: UnixMillis(0),
        };
        CampaignRow { campaign, issued: 0, updated_at: UnixMillis(0) }
    }

    fn wish(member: &str, occasion: &str, request: u8) -> IssueWish {
        let request = (request > 0).then_some((RequestId([request; 16]), Fingerprint(7)));
        let (member, occasion, expires_at) = (member.into(), occasion.into(), UnixMillis(99));
        IssueWish {
            member,
            occasion,
            request,
            expires_at,
            is_allowed: true,
            reuses_unused: false,
            by: "caller".into(),
        }
    }

    fn decided(campaign: &CampaignRow, now: u64, wishes: Vec<IssueWish>) -> Vec<Verdict> {
        decided_late(campaign, now, now, wishes)
    }

    fn decided_late(campaign: &CampaignRow, due_at: u64, now: u64, wishes: Vec<IssueWish>) -> Vec<Verdict> {
        let (now, due_at) = (UnixMillis(now), UnixMillis(due_at));
        let batch = IssueBatch { campaign: "c".into(), wishes, now, due_at };
        decide(campaign, &Before::default(), &batch)
    }

    #[test]
    fn the_first_get_what_is_left() {
        let wishes = vec![wish("a", "1", 0), wish("b", "1", 0), wish("c", "1", 0)];
        let out = Verdict::Done(IssueOutcome::OutOfStock);
        assert_eq!(decided(&campaign(Some(2), None), 10, wishes), [Verdict::Issue, Verdict::Issue, out]);
    }

    #[test]
    fn nobody_gets_more_than_the_campaign_grants() {
        let wishes = vec![wish("a", "1", 0), wish("a", "2", 0), wish("b", "1", 0)];
        let limit = Verdict::Done(IssueOutcome::LimitReached);
        assert_eq!(decided(&campaign(None, Some(1)), 10, wishes), [Verdict::Issue, limit, Verdict::Issue]);
    }

    #[test]
    fn a_repetition_within_a_batch_takes_no_stock() {
        let wishes = vec![wish("a", "x", 1), wish("a", "x", 1), wish("b", "x", 1), wish("a", "x", 0)];
        let reused = Verdict::Done(IssueOutcome::RequestIdReused);
        let expected = [Verdict::Issue, Verdict::As(0), reused, Verdict::As(0)];
        assert_eq!(decided(&campaign(Some(1), Some(1)), 10, wishes), expected);
    }

    #[test]
    fn what_is_not_allowed_takes_no_stock_and_was_granted_if_it_was() {
        let refused = |member, request| IssueWish { is_allowed: false, ..wish(member, "x", request) };
        let wishes = vec![refused("a", 1), refused("a", 1), wish("b", "x", 2), refused("b", 2)];
        let not_allowed = || Verdict::Done(IssueOutcome::NotAllowed);
        let expected = [not_allowed(), not_allowed(), Verdict::Issue, Verdict::As(2)];
        assert_eq!(decided(&campaign(Some(1), None), 10, wishes), expected);
    }

    #[test]
    fn a_campaign_has_its_time() {
        for (now, expected) in [
            (9, Verdict::Done(IssueOutcome::NotOpen { opens_at: UnixMillis(10) })),
            (19, Verdict::Issue),
            (20, Verdict::Done(IssueOutcome::Ended)),
        ] {
            assert_eq!(decided(&campaign(None, None), now, vec![wish("a", "1", 0)]), [expected]);
        }
        // It was due before the campaign ended.
        assert_eq!(decided_late(&campaign(None, None), 19, 25, vec![wish("a", "1", 0)]), [Verdict::Issue]);
        // Somebody has ended it since.
        let ended_by_hand = CampaignRow { updated_at: UnixMillis(20), ..campaign(None, None) };
        let ended = || Verdict::Done(IssueOutcome::Ended);
        assert_eq!(decided_late(&ended_by_hand, 19, 20, vec![wish("a", "1", 0)]), [ended()]);
        let past = IssueWish { expires_at: UnixMillis(10), ..wish("a", "1", 0) };
        assert_eq!(decided(&campaign(None, None), 10, vec![past]), [ended()]);
    }
}
