//! Fingerprints of requests. With them a retry is told from another request that uses the same `request_id` (I8).
//!
//! Fingerprints are in the journal, so their encoding must never change: a byte for the method, then each field but
//! `request_id` in the order of the protocol file. Texts and lists follow their length, so that no two requests have
//! the same encoding. A unary call and a command of a session have the same fingerprint.

use earlybird_proto::v1;
use prost::Message;
use xxhash_rust::xxh3::xxh3_64;

/// The numbers of two methods. The others are `Mutation::KIND`.
const UPDATE_PERFORMANCE: u8 = 13;
const POSTPONE_PERFORMANCE: u8 = 27;

/// Enough for a hold. A unary call has a new buffer, which would otherwise grow five times.
const USUAL_BYTES: usize = 192;

/// Makes fingerprints, with one buffer for all of them.
#[derive(Default)]
pub(crate) struct Fingerprinter(Vec<u8>);

impl Fingerprinter {
    pub(crate) fn hash_body(&mut self, method: u8, fields: impl FnOnce(&mut Body<'_>)) -> u64 {
        self.0.clear();
        self.0.reserve(USUAL_BYTES);
        self.0.push(method);
        fields(&mut Body(&mut self.0));
        xxh3_64(&self.0)
    }
}

/// The encoding of one request, field by field.
pub(crate) struct Body<'b>(&'b mut Vec<u8>);

impl Body<'_> {
    pub(crate) fn add_text(&mut self, text: &str) -> &mut Self {
        self.add_number(text.len() as u64);
        self.0.extend_from_slice(text.as_bytes());
        self
    }

    pub(crate) fn add_number(&mut self, number: u64) -> &mut Self {
        self.0.extend_from_slice(&number.to_le_bytes());
        self
    }

    /// Adds a text field that is newer than the first journals. An empty one adds nothing, so old fingerprints stay valid.
    pub(crate) fn add_later_text(&mut self, text: &str) -> &mut Self {
        if text.is_empty() { self } else { self.add_text(text) }
    }

    /// Adds a number that is newer than the first journals, if there is one.
    pub(crate) fn add_later_number(&mut self, number: Option<i64>) -> &mut Self {
        match number {
            Some(number) => self.add_number(number.cast_unsigned()),
            None => self,
        }
    }

    /// Adds a refund account, if there is one.
    pub(crate) fn add_account(&mut self, account: Option<&v1::RefundAccount>) -> &mut Self {
        match account {
            Some(v1::RefundAccount { bank_code, account_number, holder_name }) => {
                self.add_text(bank_code).add_text(account_number).add_text(holder_name)
            }
            None => self,
        }
    }

    /// Adds the ticket types that were chosen, if there are any.
    pub(crate) fn add_tickets(&mut self, tickets: &[v1::Ticket]) -> &mut Self {
        if !tickets.is_empty() {
            self.add_number(tickets.len() as u64);
        }
        for v1::Ticket { seat, ticket_type } in tickets {
            self.add_number((*seat).into()).add_text(ticket_type);
        }
        self
    }

    /// Adds the reference of an order, if there is one. It follows a number that is no length, so that it differs from a
    /// coupon with the same text.
    pub(crate) fn add_reference(&mut self, reference: &str) -> &mut Self {
        if reference.is_empty() { self } else { self.add_number(u64::MAX).add_text(reference) }
    }

    /// Adds an access code, if there is one. Like a reference, it follows a number that is no length.
    #[inline]
    pub(crate) fn add_access_code(&mut self, code: &str) -> &mut Self {
        if code.is_empty() { self } else { self.add_number(u64::MAX - 100).add_text(code) }
    }

    /// Adds the grade of a payment, if there is one. Like a reference, it follows a number that is no length.
    pub(crate) fn add_later_grade(&mut self, grade: &str) -> &mut Self {
        if grade.is_empty() { self } else { self.add_number(u64::MAX - 15).add_text(grade) }
    }

    /// Adds the return URL of a payment, if there is one. Like a reference, it follows a number that is no length.
    pub(crate) fn add_return_url(&mut self, url: &str) -> &mut Self {
        if url.is_empty() { self } else { self.add_number(u64::MAX - 16).add_text(url) }
    }

    /// Adds the confirmed sum of a refund, if there is one. Like a reference, it follows a number that is no length.
    pub(crate) fn add_confirmed_sum(&mut self, amount_minor: Option<i64>) -> &mut Self {
        if amount_minor.is_none() {
            self
        } else {
            self.add_number(u64::MAX - 18).add_later_number(amount_minor)
        }
    }

    /// Adds the wish of a group, if there is one. Like a reference, it follows a number that is no length.
    pub(crate) fn add_group(&mut self, category: &str, count: u32) -> &mut Self {
        if category.is_empty() {
            self
        } else {
            self.add_number(u64::MAX - 17).add_text(category).add_number(count.into())
        }
    }

    /// Adds the allotment and `box_office` of a hold, unless it is an ordinary one. They follow a number that is no length.
    #[inline]
    pub(crate) fn add_hold_origin(&mut self, allotment: &str, box_office: bool) -> &mut Self {
        if allotment.is_empty() && !box_office {
            return self;
        }
        self.add_number(u64::MAX - 5).add_text(allotment).add_number(box_office.into())
    }

    /// Adds the fields of a message in the order of their numbers. A field that is not set adds nothing.
    pub(crate) fn add_message(&mut self, message: &impl Message) {
        self.0.extend(message.encode_to_vec());
    }

    pub(crate) fn add_seats(&mut self, seats: &[u32]) -> &mut Self {
        self.add_number(seats.len() as u64);
        for seat in seats {
            self.0.extend_from_slice(&seat.to_le_bytes());
        }
        self
    }
}

/// The fingerprint of `UpdatePerformance`. That method is no `Mutation`: its command depends on the current terms.
pub(crate) fn fingerprint_update(request: &v1::UpdatePerformanceRequest) -> u64 {
    let fields = v1::UpdatePerformanceRequest { request_id: String::new(), ..request.clone() };
    Fingerprinter::default().hash_body(UPDATE_PERFORMANCE, |body| body.add_message(&fields))
}

pub(crate) fn fingerprint_postponement(request: &v1::PostponePerformanceRequest) -> u64 {
    let fields = v1::PostponePerformanceRequest { request_id: String::new(), ..request.clone() };
    Fingerprinter::default().hash_body(POSTPONE_PERFORMANCE, |body| body.add_message(&fields))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::commands::Mutation as _;

    fn hold(buyer: &str, grade: &str, seats: &[u32], request: &str) -> u64 {
        let request = v1::HoldSeatsRequest {
            performance: "performances/p".into(),
            buyer_id: buyer.into(),
            grade: grade.into(),
            seats: seats.into(),
            request_id: request.into(),
            ..Default::default()
        };
        request.fingerprint(&mut Fingerprinter::default())
    }

    #[test]
    fn the_request_id_is_no_part_of_it() {
        assert_eq!(hold("a", "vip", &[1, 2], "x"), hold("a", "vip", &[1, 2], "y"));
    }

    #[test]
    fn every_field_is_part_of_it_and_fields_do_not_run_together() {
        let mut all = vec![
            hold("a", "vip", &[1, 2], ""),
            hold("av", "ip", &[1, 2], ""),
            hold("avip", "", &[1, 2], ""),
            hold("a", "vip", &[2, 1], ""),
            hold("a", "vip", &[1], ""),
            hold("a", "vip", &[], ""),
        ];
        let count = all.len();
        all.sort_unstable();
        all.dedup();
        assert_eq!(all.len(), count);
    }

    /// A retry from before there were ticket types is still recognised, and one with other tickets is another request.
    #[test]
    fn tickets_are_part_of_it_where_there_are_any() {
        let pay = |tickets: &[(u32, &str)]| {
            let ticket = |&(seat, name): &(u32, &str)| v1::Ticket { seat, ticket_type: name.into() };
            let tickets = tickets.iter().map(ticket).collect();
            v1::PayHoldRequest { tickets, ..Default::default() }.fingerprint(&mut Fingerprinter::default())
        };
        let before = [&[v1::PayHoldRequest::KIND.0][..], &[0; 4 * 8]].concat();
        assert_eq!(pay(&[]), xxh3_64(&before));
        let mut all = vec![pay(&[]), pay(&[(1, "child")]), pay(&[(2, "child")]), pay(&[(1, "")])];
        all.push(pay(&[(1, "child"), (2, "child")]));
        all.sort_unstable();
        all.dedup();
        assert_eq!(all.len(), 5);
    }

    #[test]
    fn reference_is_part_of_it_and_differs_from_a_coupon() {
        let pay = |coupon: &str, reference: &str| {
            let (coupon, reference) = (coupon.into(), reference.into());
            v1::PayHoldRequest { coupon, reference, ..Default::default() }
                .fingerprint(&mut Fingerprinter::default())
        };
        let bytes =
            [&[v1::PayHoldRequest::KIND.0][..], &[0; 4 * 8], &[0xff; 8], &1_u64.to_le_bytes(), b"a"].concat();
        assert_eq!(pay("", "a"), xxh3_64(&bytes));
        let mut all = vec![pay("", ""), pay("a", ""), pay("", "a"), pay("", "b"), pay("a", "a")];
        all.sort_unstable();
        all.dedup();
        assert_eq!(all.len(), 5);
    }

    /// One of them moves money, and the other moves none.
    #[test]
    fn a_refund_that_is_only_booked_is_another_request() {
        let refund = |fee_minor, (paid_outside, paid_by_provider)| {
            let request =
                v1::RefundOrderRequest { fee_minor, paid_outside, paid_by_provider, ..Default::default() };
            request.fingerprint(&mut Fingerprinter::default())
        };
        let ways = [(false, false), (true, false), (false, true)];
        let mut all = [ways.map(|way| refund(None, way)), ways.map(|way| refund(Some(1), way))].concat();
        all.sort_unstable();
        all.dedup();
        assert_eq!(all.len(), 6);
    }

    #[test]
    fn methods_with_the_same_fields_differ() {
        let by = &mut Fingerprinter::default();
        let (name, buyer_id) = ("performances/p/holds/1".to_owned(), "a".to_owned());
        let extend =
            v1::ExtendHoldRequest { name: name.clone(), buyer_id: buyer_id.clone(), ..Default::default() };
        let release = v1::ReleaseHoldRequest { name, buyer_id, ..Default::default() };
        assert_ne!(extend.fingerprint(by), release.fingerprint(by));
    }

    /// The journal holds fingerprints: a change of the encoding would make every retry across an upgrade a reuse.
    #[test]
    fn the_encoding_is_fixed() {
        assert_eq!(hold("a", "vip", &[1, 2], ""), 7_541_216_005_952_143_618);
    }

    /// The values were computed outside this program, with the reference implementation of XXH3.
    #[test]
    #[allow(clippy::needless_update, reason = "only some requests have further fields")]
    fn every_method_has_a_fixed_encoding() {
        macro_rules! request {
            ($request:ident { $($field:ident: $value:expr),* }) => {
                v1::$request { $($field: $value.into(),)* request_id: "x".into(), ..Default::default() }
            };
        }
        macro_rules! check {
            ($expected:literal, $request:ident $fields:tt) => {
                let found = request!($request $fields).fingerprint(&mut Fingerprinter::default());
                assert_eq!(found, $expected, stringify!($request));
            };
        }
        let (performance, hold, order) =
            ("performances/p", "performances/p/holds/1", "performances/p/orders/2");
        let tickets = [v1::Ticket { seat: 4, ticket_type: "child".into() }];
        let account = v1::RefundAccount {
            bank_code: "004".into(),
            account_number: "123".into(),
            holder_name: "Ann".into(),
        };
        let minute = prost_types::Duration { seconds: 60, nanos: 0 };
        check!(
            7_541_216_005_952_143_618,
            HoldSeatsRequest { performance: performance, buyer_id: "a", grade: "vip", seats: [1, 2] }
        );
        check!(
            2_519_823_676_874_287_427,
            HoldBestAvailableRequest {
                performance: performance,
                buyer_id: "a",
                grade: "vip",
                count: 3_u32,
                category: "R",
                zone: "stalls"
            }
        );
        check!(2_633_630_164_304_093_117, ExtendHoldRequest { name: hold, buyer_id: "a" });
        check!(3_475_456_149_554_685_216, ReleaseHoldRequest { name: hold, buyer_id: "a" });
        check!(
            14_270_667_499_557_697_872,
            JoinWaitlistRequest { performance: performance, seat: 4_u32, buyer_id: "a", grade: "vip" }
        );
        check!(
            471_066_348_849_111_519,
            LeaveWaitlistRequest { performance: performance, seat: 4_u32, buyer_id: "a" }
        );
        check!(
            10_823_839_820_523_130_983,
            PayHoldRequest {
                hold: hold,
                buyer_id: "a",
                amount_minor: 100,
                payment_key: "key",
                coupon: "coupons/c",
                tickets: tickets.clone(),
                reference: ""
            }
        );
        check!(
            11_799_913_592_648_868_487,
            RefundOrderRequest {
                name: order,
                buyer_id: "a",
                seats: [1, 2],
                reason: "ill",
                fee_minor: 5,
                refund_account: account,
                paid_outside: true,
                paid_by_provider: true
            }
        );
        check!(8_983_289_379_776_964_743, BlockSeatsRequest { performance: performance, seats: [1, 2] });
        check!(17_948_911_690_314_708_147, UnblockSeatsRequest { performance: performance, seats: [1, 2] });
        check!(
            4_876_374_898_199_658_200,
            PauseSaleRequest { performance: performance, reason: "ill", holds_wait: true }
        );
        check!(
            16_601_456_655_516_088_861,
            ReleaseAllotmentRequest { performance: performance, allotment: "club" }
        );
        check!(
            377_434_881_928_188_918,
            HoldSeatsRequest {
                performance: performance,
                buyer_id: "a",
                seats: [1],
                allotment: "club",
                box_office: true
            }
        );
        check!(927_654_586_712_456_186, ResumeSaleRequest { performance: performance });
        check!(13_705_779_575_497_949_038, DeletePerformanceRequest { name: performance });
        check!(
            13_944_914_902_481_660_628,
            BeginPaymentRequest {
                hold: hold,
                buyer_id: "a",
                amount_minor: 100,
                payment_key: "key",
                coupon: "coupons/c",
                tickets: tickets,
                settle_within: minute,
                reference: ""
            }
        );
        check!(5_045_317_706_653_737_507, CancelDepositRequest { name: order, buyer_id: "a", reason: "ill" });
        check!(
            13_659_577_137_945_236_575,
            SellHoldRequest {
                hold: hold,
                buyer_id: "a",
                amount_minor: 100,
                channel: v1::SalesChannel::BoxOfficeCash
            }
        );
        check!(
            6_972_249_437_277_438_690,
            IssueComplimentaryRequest {
                performance: performance,
                buyer_id: "a",
                count: 2_u32,
                note: "press"
            }
        );
        check!(
            7_554_011_190_010_007_471,
            ExchangeSeatsRequest { name: order, buyer_id: "a", old_seats: [1], new_seats: [2] }
        );
        check!(266_350_372_658_223_292, ReissueTicketRequest { performance: performance, seat: 7_u32 });
        let scanner = v1::Scanner { display_name: "N".into(), scans: 3, ..Default::default() };
        let pairing = crate::api::commands::ScannerPairing {
            request: request!(CreateScannerRequest { performance: performance, scanner: scanner }),
            ttl_default: earlybird_engine::Millis(1),
            ttl_max: None,
        };
        assert_eq!(pairing.fingerprint(&mut Fingerprinter::default()), 5_306_030_492_344_254_448);
        check!(
            15_101_631_731_600_859_387,
            CreateLongHoldRequest { performance: performance, buyer_id: "a", count: 2_u32 }
        );
        check!(7_790_328_204_294_996_492, TransferTicketRequest { order: order, buyer_id: "a", seats: [1] });
        check!(
            11_338_418_642_475_079_008,
            AcceptTransferRequest { performance: performance, token: "t", buyer_id: "a" }
        );
        check!(131_425_080_534_214_916, CancelTransferRequest { performance: performance, token: "t" });
        check!(15_475_822_971_592_027_968, ReturnTicketRequest { order: order, buyer_id: "a" });
        check!(14_566_379_017_532_424_057, ListForResaleRequest { name: order, buyer_id: "a", seats: [1] });
        check!(14_715_432_530_630_800_739, WithdrawFromResaleRequest { name: order });
        let postponement = request!(PostponePerformanceRequest { name: performance, reason: "ill" });
        assert_eq!(fingerprint_postponement(&postponement), 12_669_340_077_594_596_245);
        let wanted = v1::Performance { name: performance.into(), ..Default::default() };
        let mask = prost_types::FieldMask { paths: vec!["phases".into()] };
        let update = request!(UpdatePerformanceRequest { performance: wanted, update_mask: mask });
        assert_eq!(fingerprint_update(&update), 10_400_108_583_403_054_588);
    }
}
