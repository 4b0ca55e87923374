//! The terms of a campaign, and the discount that a coupon of it gives on a price.

use std::cmp::Reverse;

use earlybird_engine::CategoryIndex;
use earlybird_persistence::UnixMillis;
use earlybird_proto::names::{belongs_to_organiser, is_organiser, organiser_of, organiser_prefix};
use earlybird_text::names::find_name;
use serde::{Deserialize, Serialize};

use super::CouponError;

const DAY_MS: u64 = 86_400_000;
const BASIS_POINTS: i128 = 10_000;

/// The terms of a campaign. What a coupon takes off never changes, and the performances that it is good for only become more.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Terms {
    pub discount: Discount,
    /// ISO 4217 code of all amounts. None allows any currency, and then the terms have no amounts.
    pub currency: Option<Box<str>>,
    /// Largest discount, in minor units.
    pub discount_max_minor: Option<i64>,
    /// Lowest price that gives a discount, in minor units, counting only seats of the coupon's categories.
    pub spend_min_minor: i64,
    /// First moment at which coupons may be used, in milliseconds since 1970.
    pub valid_from: Option<u64>,
    pub validity: Validity,
    /// Names of the categories that coupons are valid for; empty for all.
    pub categories: Vec<Box<str>>,
    /// Ids of the performances that coupons are valid for; empty for all. How the ids of an organiser begin stands for all of its.
    pub performances: Vec<Box<str>>,
    /// Whether an empty `performances` leaves out those of organisers. Stored terms without this field cover them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_for_house_alone: bool,
    /// The id of the show whose new dates join `performances`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub show: Option<Box<str>>,
    /// Campaigns that were stored before this field existed can be claimed by nobody.
    #[serde(default)]
    pub claimable_by: ClaimableBy,
    /// The text that a claim must name, as the administrator has spelled it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub promo_code: Option<Box<str>>,
    /// The most seats of an order that a coupon discounts, the most expensive first; 0 for no limit.
    #[serde(default)]
    pub discounted_seats_max: u32,
    /// Whether the discounted seats have no booking fee.
    #[serde(default)]
    pub waives_booking_fee: bool,
    /// The most coupons that are reserved or used at one time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub orders_max: Option<u32>,
}

/// Who may claim coupons of a campaign. Administrators may issue them to anybody.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ClaimableBy {
    #[default]
    Nobody,
    Everyone,
    /// Members of one of these grades, in any spelling.
    Grades(Vec<Box<str>>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Discount {
    Percent {
        /// Hundredths of a percent, 1 to 10,000.
        basis_points: u32,
    },
    Fixed {
        /// In minor units; 1 or more.
        amount_minor: i64,
    },
    /// The coupon only waives the booking fee.
    Nothing,
}

impl ClaimableBy {
    /// Whether a member of this grade may claim; none is a member without a grade, or a buyer who is no member.
    #[must_use]
    pub fn includes(&self, grade: Option<&str>) -> bool {
        match self {
            Self::Nobody => false,
            Self::Everyone => true,
            Self::Grades(grades) => grade.is_some_and(|grade| find_name(grades, grade).is_some()),
        }
    }
}

/// How long coupons may be used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Validity {
    /// Until just before this moment, in milliseconds since 1970.
    Until(u64),
    /// So many days after the issue.
    Days(u32),
}

/// The price of one seat.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PriceLine {
    pub index: CategoryIndex,
    /// Without the booking fee.
    pub amount_minor: i64,
    pub fee_minor: i64,
}

/// The price of some seats without a coupon.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Price<'a> {
    pub performance: &'a str,
    /// ISO 4217 code of the amounts.
    pub currency: &'a str,
    /// All categories of the venue.
    pub categories: &'a [Box<str>],
    pub lines: Vec<PriceLine>,
}

impl Terms {
    /// The bytes to store.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        // Terms consist of texts and numbers, which always serialise.
        serde_json::to_vec(self).unwrap_or_default()
    }

    /// First moment at which a coupon that is issued now may not be used any more.
    #[must_use]
    pub fn expires_at(&self, issued_at: UnixMillis) -> UnixMillis {
        match self.validity {
            Validity::Until(until) => UnixMillis(until),
            Validity::Days(days) => UnixMillis(issued_at.0.saturating_add(u64::from(days) * DAY_MS)),
        }
    }

    /// When a coupon expires that is issued after it was due. If it would have expired already, it lasts as long as it would have then.
    pub(super) fn expires_at_late(&self, due_at: UnixMillis, issued_at: UnixMillis) -> UnixMillis {
        let expires_at = self.expires_at(issued_at);
        if expires_at > issued_at {
            return expires_at;
        }
        let span_ms = expires_at.0.saturating_sub(due_at.0);
        UnixMillis(issued_at.0.saturating_add(span_ms))
    }

    /// Whether coupons are valid only for performances of this organiser. Every campaign of an organiser is created so.
    /// A campaign from before there were organisers can have `--` in its id without that.
    pub fn is_confined_to(&self, organiser: &str) -> bool {
        !self.performances.is_empty()
            && self.performances.iter().all(|id| organiser_of(id) == Some(organiser))
    }

    /// Whether coupons are valid for the performance with this id.
    pub(super) fn is_for_performance(&self, id: &str) -> bool {
        if self.is_for_house_alone {
            return !belongs_to_organiser(id);
        }
        let mut prefixes = self.performances.iter().filter(|own| is_organiser_prefix(own));
        is_named(&self.performances, id) || prefixes.any(|own| id.starts_with(&**own))
    }

    /// The lines of a price that are of the coupon's categories.
    pub(super) fn eligible_lines<'p>(&self, price: &'p Price<'_>) -> impl Iterator<Item = &'p PriceLine> {
        let named = self.categories.iter().filter_map(|name| find_name(price.categories, name));
        let named: Vec<usize> = named.collect();
        let is_for_all = self.categories.is_empty();
        price.lines.iter().filter(move |line| is_for_all || named.contains(&usize::from(line.index.0)))
    }

    /// The discount that a coupon gives on a price, in minor units: at most the price of the seats that it discounts, and zero only
    /// if it waives a booking fee.
    ///
    /// # Errors
    /// [`CouponError::NotApplicable`], [`CouponError::MinimumSpend`], [`CouponError::AmountOverflow`].
    pub fn discount_minor(&self, price: &Price<'_>) -> Result<i64, CouponError> {
        if !self.is_for_performance(price.performance) {
            return Err(CouponError::NotApplicable("the coupon is not for this performance"));
        }
        if self.currency.as_deref().is_some_and(|currency| currency != price.currency) {
            return Err(CouponError::NotApplicable("the coupon is for another currency"));
        }
        let mut lines: Vec<&PriceLine> = self.eligible_lines(price).collect();
        let mut amounts = lines.iter().map(|line| line.amount_minor);
        let spent_minor = amounts.try_fold(0_i64, i64::checked_add).ok_or(CouponError::AmountOverflow)?;
        if lines.is_empty() {
            return Err(CouponError::NotApplicable(
                "none of the seats is of a category that the coupon is for",
            ));
        }
        // Free seats are too cheap for a discount, which the last check says.
        if spent_minor < self.spend_min_minor && (spent_minor > 0 || self.waives_booking_fee) {
            return Err(CouponError::MinimumSpend {
                minimum_minor: self.spend_min_minor,
                currency: price.currency.into(),
            });
        }
        // The minimum spend counts all eligible seats. The discount counts those that the engine's `apply_coupon` chooses.
        if self.discounted_seats_max > 0 {
            lines.sort_by_key(|line| Reverse((line.amount_minor, line.fee_minor)));
            lines.truncate(self.discounted_seats_max as usize);
        }
        let discounted_minor: i64 = lines.iter().map(|line| line.amount_minor).sum();
        let off_minor = match self.discount {
            Discount::Nothing => 0,
            Discount::Fixed { amount_minor } => amount_minor,
            // In 128 bits the product cannot overflow. Rounded down, so that the discount is never above the campaign's
            // share.
            Discount::Percent { basis_points } => {
                let share = i128::from(discounted_minor) * i128::from(basis_points) / BASIS_POINTS;
                i64::try_from(share).unwrap_or(i64::MAX)
            }
        };
        let off_minor = off_minor.min(self.discount_max_minor.unwrap_or(i64::MAX)).min(discounted_minor);
        let waives_fee = self.waives_booking_fee && lines.iter().any(|line| line.fee_minor > 0);
        if off_minor <= 0 && !waives_fee {
            return Err(CouponError::NotApplicable(match self.discount {
                Discount::Nothing => "the coupon only waives booking fees, and its seats have none",
                _ => "the price is too low for the coupon to give a discount",
            }));
        }
        Ok(off_minor)
    }
}

/// Whether this is how the ids of an organiser begin. No id is, since none ends so.
pub fn is_organiser_prefix(text: &str) -> bool {
    organiser_of(text).is_some_and(|organiser| is_organiser(organiser) && organiser_prefix(organiser) == text)
}

/// The organiser whose campaign this is, whoever has created it; none if it is the house's own.
pub fn organiser_of_campaign(id: &str) -> Option<&str> {
    organiser_of(id).filter(|organiser| is_organiser(organiser))
}

/// Whether a name is among those that the terms have, where none means all.
fn is_named(names: &[Box<str>], name: &str) -> bool {
    names.is_empty() || names.iter().any(|named| **named == *name)
}

#[cfg(test)]
mod tests {
    use std::mem::discriminant;

    use super::*;

    fn terms(discount: Discount) -> Terms {
        Terms {
            discount,
            currency: Some("KRW".into()),
            discount_max_minor: None,
            spend_min_minor: 0,
            valid_from: None,
            validity: Validity::Days(30),
            categories: Vec::new(),
            performances: Vec::new(),
            claimable_by: ClaimableBy::Nobody,
            promo_code: None,
            show: None,
            discounted_seats_max: 0,
            waives_booking_fee: false,
            is_for_house_alone: false,
            orders_max: None,
        }
    }

    fn percent(basis_points: u32) -> Terms {
        terms(Discount::Percent { basis_points })
    }

    #[track_caller]
    fn check(terms: &Terms, amounts: &[(&str, i64)], expected: Result<i64, CouponError>) {
        let line = |(index, &(_, amount_minor))| PriceLine {
            index: CategoryIndex(index),
            fee_minor: 0,
            amount_minor,
        };
        let lines = (0..).zip(amounts).map(line).collect();
        let categories: Vec<Box<str>> = amounts.iter().map(|(category, _)| (*category).into()).collect();
        let price = Price { performance: "carmen", currency: "KRW", categories: &categories, lines };
        let said = terms.discount_minor(&price).map_err(|error| discriminant(&error));
        assert_eq!(said, expected.map_err(|error| discriminant(&error)), "{terms:?}");
    }

    #[test]
    fn a_coupon_that_comes_late_can_be_used_all_the_same() {
        let until = Terms { validity: Validity::Until(100), ..percent(1_000) };
        for (due_at, issued_at, expected) in [(70, 90, 100), (70, 120, 150), (110, 120, 120), (120, 120, 120)]
        {
            let expires_at = until.expires_at_late(UnixMillis(due_at), UnixMillis(issued_at));
            assert_eq!(expires_at, UnixMillis(expected), "{due_at} {issued_at}");
        }
        let days = percent(1_000).expires_at_late(UnixMillis(0), UnixMillis(7));
        assert_eq!(days, UnixMillis(30 * DAY_MS + 7));
    }

    #[test]
    fn a_share_is_cut_off_and_bounded() {
        check(&percent(1_000), &[("A", 12_000)], Ok(1_200));
        check(&percent(333), &[("A", 100)], Ok(3));
        check(&percent(10_000), &[("A", 12_000)], Ok(12_000));
        check(&Terms { discount_max_minor: Some(500), ..percent(1_000) }, &[("A", 12_000)], Ok(500));
        check(&percent(1), &[("A", 9_999)], Err(CouponError::NotApplicable("")));
    }

    #[test]
    fn an_amount_is_at_most_the_price() {
        let fixed = terms(Discount::Fixed { amount_minor: 5_000 });
        check(&fixed, &[("A", 12_000)], Ok(5_000));
        check(&fixed, &[("A", 3_000), ("B", 1_000)], Ok(4_000));
    }

    #[test]
    fn limit_of_seats_takes_the_most_expensive_and_minimum_spend_counts_all() {
        let seats = [("A", 1_000), ("B", 5_000), ("C", 3_000)];
        let two = Terms { discounted_seats_max: 2, spend_min_minor: 9_000, ..percent(1_000) };
        check(&two, &seats, Ok(800));
        check(&Terms { discount: Discount::Fixed { amount_minor: 8_500 }, ..two }, &seats, Ok(8_000));
    }

    #[test]
    fn fee_waiver_alone_needs_a_fee() {
        let waiver = Terms { waives_booking_fee: true, ..terms(Discount::Nothing) };
        for (amount_minor, fee_minor, expected) in [(1_000, 7, Some(0)), (0, 7, Some(0)), (1_000, 0, None)] {
            let lines = vec![PriceLine { index: CategoryIndex(0), amount_minor, fee_minor }];
            let price = Price { performance: "carmen", currency: "KRW", categories: &[], lines };
            assert_eq!(waiver.discount_minor(&price).ok(), expected, "{price:?}");
        }
    }

    #[test]
    fn category_matches_in_any_spelling_unless_the_venue_has_that_spelling() {
        let of_vip = Terms { categories: vec!["vip".into()], ..percent(1_000) };
        check(&of_vip, &[("VIP ", 1_000), ("A", 500)], Ok(100));
        check(&of_vip, &[("VIP", 1_000), ("vip", 500)], Ok(50));
    }

    #[test]
    fn seats_of_other_categories_do_not_count() {
        let of_a = Terms { categories: vec!["A".into()], spend_min_minor: 10_000, ..percent(5_000) };
        check(&of_a, &[("A", 10_000), ("B", 90_000)], Ok(5_000));
        check(
            &of_a,
            &[("A", 9_999), ("B", 90_000)],
            Err(CouponError::MinimumSpend { minimum_minor: 10_000, currency: "KRW".into() }),
        );
        check(&of_a, &[("B", 90_000)], Err(CouponError::NotApplicable("")));
        check(&of_a, &[], Err(CouponError::NotApplicable("")));
    }

    #[test]
    fn performances_and_currencies_have_to_fit() {
        let elsewhere = Terms { performances: vec!["tosca".into()], ..percent(1_000) };
        check(&elsewhere, &[("A", 1_000)], Err(CouponError::NotApplicable("")));
        // All of an organiser, and no other whose name begins so.
        for (organiser, expected) in [("blue--", Ok(100)), ("blue-", Err(())), ("blu--", Err(()))] {
            let terms = Terms { performances: vec![organiser.into()], ..percent(1_000) };
            let lines = vec![PriceLine { index: CategoryIndex(0), amount_minor: 1_000, fee_minor: 0 }];
            let price = Price { performance: "blue--carmen", currency: "KRW", categories: &[], lines };
            assert_eq!(terms.discount_minor(&price).map_err(drop), expected, "{organiser}");
        }
        let here = Terms { performances: vec!["tosca".into(), "carmen".into()], ..percent(1_000) };
        check(&here, &[("A", 1_000)], Ok(100));
        check(
            &Terms { currency: Some("USD".into()), ..here.clone() },
            &[("A", 1_000)],
            Err(CouponError::NotApplicable("")),
        );
        check(&Terms { currency: None, ..here }, &[("A", 1_000)], Ok(100));
    }

    #[test]
    fn no_sum_and_no_product_overflows() {
        check(&percent(10_000), &[("A", i64::MAX)], Ok(i64::MAX));
        check(&percent(1), &[("A", i64::MAX), ("B", 1)], Err(CouponError::AmountOverflow));
        check(&percent(1), &[("A", -5)], Err(CouponError::NotApplicable("")));
    }

    /// Terms as they were stored before campaigns said who may claim.
    #[test]
    fn old_campaigns_are_claimable_by_nobody() {
        let stored = r#"{"discount":{"percent":{"basis_points":1000}},"currency":"KRW","discount_max_minor":null,
            "spend_min_minor":0,"valid_from":null,"validity":{"days":30},"categories":[],"performances":[]}"#;
        assert_eq!(serde_json::from_str::<Terms>(stored).expect("terms"), percent(1_000));
    }

    #[test]
    fn dates_count_from_the_issue_or_are_fixed() {
        assert_eq!(percent(1).expires_at(UnixMillis(5)), UnixMillis(5 + 30 * DAY_MS));
        let until = Terms { validity: Validity::Until(77), ..percent(1) };
        assert_eq!(until.expires_at(UnixMillis(5)), UnixMillis(77));
    }
}
