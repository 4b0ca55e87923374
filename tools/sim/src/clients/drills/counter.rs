//! Sells and refunds at the box office, and requires the same sums of the cash-up, the settlement and the report.

use anyhow::{Result, ensure};
use earlybird_proto::v1;
use earlybird_proto::v1::SalesChannel::{BoxOfficeCard, BoxOfficeCash, Complimentary};

use super::{Client, PRICE_MINOR};
use crate::methods::message;
use crate::model::wire_time;
use crate::world::DAY_MS;

/// Nothing else is sold in it, so the cash-up has these sales alone in its lines.
const CURRENCY: &str = "JPY";
/// With a tax of 25%, a fifth of each amount is tax.
const TAX_BASIS_POINTS: u32 = 2_500;

impl Client {
    pub(super) async fn drill_counter(&self) -> Result<()> {
        let (today, fee_minor, count) = (self.now_ms(), self.dice.pick(&[0, 500]), 2 + self.dice.below(4));
        let mut terms = self.draft_spare_terms(2 * count + 1, today - DAY_MS).await?;
        (terms.currency_code, terms.booking_fee_minor) = (CURRENCY.into(), fee_minor);
        terms.tax_rates = vec![message!(TaxRate { name: "VAT".into(), basis_points: TAX_BASIS_POINTS })];
        let performance = self.create_spare(terms).await?.name;
        let (mut by_channel, mut total) =
            (std::collections::BTreeMap::<_, v1::SalesSums>::new(), v1::SalesSums::default());
        for hold in self.hold_by_telephone(&performance, count).await? {
            let channel = self.dice.pick(&[BoxOfficeCash, BoxOfficeCard]);
            let v1::Hold { name: hold, buyer_id, amount_minor, .. } = hold;
            let sell = message!(SellHoldRequest {
                hold,
                buyer_id,
                amount_minor,
                channel: self.dice.pick(&[BoxOfficeCash, BoxOfficeCard]).into(),
                request_id: self.dice.uuid()
            });
            let (order, kept_fee_minor) =
                (self.demand(sell).await?, self.dice.pick(&[None, Some(0), Some(700)]));
            if order.channel() != channel {
                let (name, request_id) = (order.name.clone(), self.dice.uuid());
                self.demand(message!(CorrectChannelRequest { name, channel: channel.into(), request_id }))
                    .await?;
            }
            if kept_fee_minor.is_some() {
                let (seats, request_id) = (vec![order.seats[1]], self.dice.uuid());
                let refund = message!(RefundOrderRequest {
                    name: order.name.clone(),
                    seats,
                    fee_minor: kept_fee_minor,
                    request_id
                });
                let (refund, outcome) =
                    (self.demand(refund).await?.refunds[0].number, v1::MoneyOutcome::Moved.into());
                let owed_minor = PRICE_MINOR + fee_minor - kept_fee_minor.unwrap_or(0);
                let settlement = v1::GetSettlementRequest { performance: performance.clone() };
                self.demand_soon(settlement, |told| told.owed_minor == owed_minor).await?;
                let (name, confirmation_id) = (order.name, self.dice.uuid());
                self.demand(message!(SettleRefundRequest { name, refund, outcome, confirmation_id })).await?;
            }
            for sums in [by_channel.entry(channel).or_default(), &mut total] {
                let back_minor = kept_fee_minor.map_or(0, |kept| PRICE_MINOR + fee_minor - kept);
                sums.seats_sold += 2;
                sums.seats_returned += u64::from(kept_fee_minor.is_some());
                sums.price_minor += 2 * PRICE_MINOR;
                sums.fee_minor += 2 * fee_minor;
                sums.refunded_minor += back_minor;
                sums.kept_minor += amount_minor - back_minor;
                sums.refund_fee_minor += kept_fee_minor.unwrap_or(0);
            }
        }
        let (buyer_id, request_id) = ("critic".into(), self.dice.uuid());
        self.demand(message!(IssueComplimentaryRequest {
            performance: performance.clone(),
            buyer_id,
            seats: vec![2 * count],
            request_id
        }))
        .await?;
        by_channel.insert(Complimentary, message!(SalesSums { seats_sold: 1 }));
        total.seats_sold += 1;

        let has_tax = |taxes: &[v1::ReportTax]| {
            let own = taxes.iter().filter(|tax| tax.currency_code == CURRENCY && tax.rate == "VAT");
            let sold_minor = total.price_minor + total.fee_minor;
            own.map(|tax| (tax.sold_minor, tax.sold_tax_minor, tax.refunded_minor, tax.refunded_tax_minor))
                .eq([(
                    sold_minor,
                    Some(sold_minor / 5),
                    total.refunded_minor,
                    Some(total.refunded_minor / 5),
                )])
        };
        let is_settled = |told: &v1::Settlement| {
            let lines = told.lines.iter().map(|line| (line.unit_price_minor, line.complimentary));
            (told.capacity, told.total, told.paid_tickets, told.complimentary_tickets)
                == (2 * count + 1, Some(total), total.seats_sold - total.seats_returned - 1, 1)
                && lines.eq([(PRICE_MINOR, false), (0, true)])
                && has_tax(&told.taxes)
        };
        self.demand_soon(v1::GetSettlementRequest { performance: performance.clone() }, is_settled).await?;
        let (from_time, to_time) = (wire_time(today - DAY_MS), wire_time(today + DAY_MS));
        let is_reported = |report: &v1::Report| {
            let told = report.lines.iter().map(|line| (line.channel(), (line.fee_minor, line.kept_minor)));
            let expected =
                by_channel.iter().map(|(channel, sums)| (*channel, (sums.fee_minor, sums.kept_minor)));
            expected.eq(std::collections::BTreeMap::from_iter(told)) && has_tax(&report.taxes)
        };
        self.demand_such(message!(GetReportRequest { performance, from_time, to_time }), is_reported).await?;
        let is_cashed_up = |told: &v1::CashUp| {
            let read = |lines: &[v1::CashUpLine]| -> std::collections::BTreeMap<_, _> {
                let own = lines.iter().filter(|line| line.currency_code == CURRENCY);
                own.map(|line| (line.channel(), line.sums.unwrap_or_default())).collect()
            };
            read(&told.channel_totals) == by_channel
                && read(&told.totals).into_values().eq([total])
                && has_tax(&told.taxes)
        };
        self.demand_such(
            message!(GetCashUpRequest { from_time, to_time, time_zone: "Asia/Seoul".into() }),
            is_cashed_up,
        )
        .await
        .map(drop)
    }

    /// Long holds of two seats each. The later ones lapse first.
    async fn hold_by_telephone(&self, performance: &str, count: u32) -> Result<Vec<v1::Hold>> {
        let mut holds = Vec::new();
        for number in 0..count {
            let hold = message!(CreateLongHoldRequest {
                performance: performance.into(),
                buyer_id: format!("caller-{number}"),
                seats: vec![2 * number, 2 * number + 1],
                expire_time: wire_time(self.now_ms() + DAY_MS / u64::from(2 + number)),
                request_id: self.dice.uuid()
            });
            holds.insert(0, self.demand(hold).await?);
        }
        let mut list = message!(ListLongHoldsRequest { parent: performance.into(), page_size: 2 });
        for expected in holds.chunks(2) {
            let page = self.demand(list.clone()).await?;
            let names = page.long_holds.iter().filter_map(|listed| Some(&listed.hold.as_ref()?.name));
            ensure!(names.eq(expected.iter().map(|hold| &hold.name)), "{page:?} is not {expected:?}");
            list.page_token = page.next_page_token;
        }
        Ok(holds)
    }
}
