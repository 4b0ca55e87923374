//! A model of groups, transfer and resale in one row of seats, written from their documentation. It follows a journal, and fails at the
//! first event that breaks a rule.

use std::collections::BTreeMap;

use earlybird_engine::{Entry, Event, Listing, Reading, RefundReason, SeatIndex, Transfer};

/// The violation.
type Followed<T = ()> = Result<T, String>;

fn require(holds: bool, violation: &str) -> Followed {
    if holds { Ok(()) } else { Err(violation.to_owned()) }
}

#[derive(Clone, Copy, Default)]
pub(crate) struct MarketTerms {
    pub seats: u32,
    pub seats_per_buyer_max: u32,
    pub price_minor: i64,
    pub booking_fee_minor: i64,
    pub payout_minor: i64,
    pub resale_closes_at: u64,
}

#[derive(Clone, Copy, PartialEq, Debug)]
enum LineStage {
    Valid,
    Listed,
    Resold,
    Refunded,
}

struct MarketLine {
    order: u64,
    seat: u32,
    stage: LineStage,
    recipient: Option<String>,
    /// Earlier codes are void.
    valid_from: u64,
    has_entered: bool,
}

pub(crate) struct MarketOrder {
    pub captured_minor: i64,
    pub refunded_minor: i64,
    pub is_paying: bool,
    /// The seats and the amount of the refund that is under way.
    pub refund: Option<(Vec<u32>, i64)>,
    has_refused_refund: bool,
    buyer: String,
    hold: u64,
    seats: Vec<u32>,
}

#[derive(Clone, Copy, PartialEq)]
enum MarketWish {
    Seat(u32),
    Group(u32),
}

#[derive(Default)]
pub(crate) struct MarketModel {
    pub orders: BTreeMap<u64, MarketOrder>,
    terms: MarketTerms,
    /// The buyer of a resale delay is empty.
    holds: BTreeMap<u64, (String, Vec<u32>)>,
    lines: Vec<MarketLine>,
    /// In the order of joining.
    waiters: Vec<(String, MarketWish)>,
    transfers: Vec<Transfer>,
    is_cancelled: bool,
}

fn to_numbers(seats: &[SeatIndex]) -> Vec<u32> {
    seats.iter().map(|seat| seat.0).collect()
}

impl MarketModel {
    pub(crate) fn new(terms: MarketTerms) -> Self {
        Self { terms, ..Self::default() }
    }

    pub(crate) fn follow(&mut self, entry: &Entry) -> Followed {
        let followed = entry.events.iter().try_for_each(|event| self.apply(entry, event)).and_then(|()| {
            let is_skipped = |seat| self.list_fitting(entry, &[seat]).next().is_some();
            let mut free = (0..self.terms.seats).filter(|seat| self.is_free(*seat));
            require(!free.any(is_skipped), "I7: a buyer waits for free seats")?;
            let is_sold_twice =
                |line: &MarketLine| line.stage == LineStage::Listed && self.is_sold(line.seat);
            require(self.is_cancelled || !self.lines.iter().any(is_sold_twice), "I23: a seller is not paid")
        });
        followed.map_err(|violation| format!("{violation}, in entry {}: {:?}", entry.sequence, entry.events))
    }

    /// Work that no caller has to ask for, and that is not done at `now`.
    pub(crate) fn find_owed(&self, now: u64) -> Option<String> {
        let describe = |line: &MarketLine| {
            let order = &self.orders[&line.order];
            let is_closed = !self.is_cancelled && self.terms.resale_closes_at <= now;
            let is_held =
                self.holds.values().any(|(buyer, seats)| !buyer.is_empty() && seats.contains(&line.seat));
            let owed = match line.stage {
                LineStage::Listed if is_closed && !is_held => "I23: an unsold seat never returns",
                LineStage::Resold if order.refund.is_none() && !order.has_refused_refund => {
                    "I23: a payout never begins"
                }
                stage if line.recipient.is_some() && (self.is_cancelled || stage == LineStage::Refunded) => {
                    "I24: a void ticket stays with its recipient"
                }
                _ => return None,
            };
            Some(format!("{owed}: seat {} of order {}", line.seat, line.order))
        };
        self.lines.iter().find_map(describe)
    }

    fn end_links(&mut self, order: u64, seats: &[u32]) {
        self.transfers
            .retain(|open| open.order != order || open.seats.iter().all(|seat| !seats.contains(seat)));
    }

    fn is_sold(&self, seat: u32) -> bool {
        self.lines.iter().any(|line| line.seat == seat && line.stage == LineStage::Valid)
    }

    fn is_free(&self, seat: u32) -> bool {
        seat < self.terms.seats
            && !self.is_sold(seat)
            && self.holds.values().all(|(_, seats)| !seats.contains(&seat))
    }

    fn has_room(&self, buyer: &str, count: u32) -> bool {
        let held: usize =
            self.holds.values().filter(|(own, _)| own == buyer).map(|(_, seats)| seats.len()).sum();
        let paid = self
            .lines
            .iter()
            .filter(|line| line.stage != LineStage::Refunded && self.orders[&line.order].buyer == buyer);
        let received = self.lines.iter().filter(|line| line.recipient.as_deref() == Some(buyer));
        (held + paid.count() + received.count()) as u32 + count <= self.terms.seats_per_buyer_max
    }

    /// The waiters, in their order, who could have one of these free seats, or seats of their run.
    fn list_fitting(&self, entry: &Entry, seats: &[u32]) -> impl Iterator<Item = &(String, MarketWish)> {
        let returns = |seat: &u32| {
            entry
                .events
                .iter()
                .any(|event| matches!(event, Event::ListingEnded(ended) if ended.seats.contains(seat)))
        };
        let is_open = |seat: &u32| self.is_free(*seat) && !returns(seat);
        let run = (seats[0]..).take_while(is_open).count() + (0..seats[0]).rev().take_while(is_open).count();
        self.waiters.iter().filter(move |(buyer, wish)| match *wish {
            MarketWish::Seat(seat) => seats.contains(&seat) && self.has_room(buyer, 1),
            MarketWish::Group(count) => count as usize <= run && self.has_room(buyer, count),
        })
    }

    /// The seats that a waiting group has listed, and so leaves to others.
    fn list_own_seats(&self, (buyer, wish): (&str, MarketWish)) -> impl Iterator<Item = u32> {
        let is_own = move |line: &&MarketLine| {
            matches!(wish, MarketWish::Group(_))
                && line.stage == LineStage::Listed
                && self.orders[&line.order].buyer == buyer
        };
        self.lines.iter().filter(is_own).map(|line| line.seat)
    }

    fn hold(&mut self, number: u64, buyer: &str, seats: Vec<u32>) -> Followed {
        require(seats.iter().all(|seat| self.is_free(*seat)), "I1: a seat is held that is not free")?;
        require(
            buyer.is_empty() || self.has_room(buyer, seats.len() as u32),
            "limits: a buyer gets too many seats",
        )?;
        self.holds.insert(number, (buyer.to_owned(), seats));
        Ok(())
    }

    fn leave(&mut self, buyer: &str, wish: MarketWish) -> Followed {
        let position = self.waiters.iter().position(|waiter| (&*waiter.0, waiter.1) == (buyer, wish));
        self.waiters.remove(position.ok_or("I6: the buyer has no such wish")?);
        Ok(())
    }

    fn offer(
        &mut self,
        entry: &Entry,
        hold: u64,
        waiter: (&str, MarketWish),
        seats: Vec<u32>,
        is_drawn: bool,
    ) -> Followed {
        require(seats.windows(2).all(|pair| pair[0] + 1 == pair[1]), "I6: a group is split")?;
        require(
            !self.list_own_seats(waiter).any(|seat| seats.contains(&seat)),
            "I7: a group is offered the seats that it sells",
        )?;
        let is_first = self
            .list_fitting(entry, &seats)
            .map(|(buyer, wish)| (&**buyer, *wish))
            .find(|&other| other == waiter || !self.list_own_seats(other).any(|seat| self.is_free(seat)))
            == Some(waiter);
        require(is_drawn || is_first, "I6: an offer skips an earlier waiter")?;
        self.leave(waiter.0, waiter.1)?;
        self.hold(hold, waiter.0, seats)
    }

    fn order(&mut self, number: u64) -> Followed<&mut MarketOrder> {
        self.orders.get_mut(&number).ok_or_else(|| format!("I3: there is no order {number}"))
    }

    /// Changes lines that are in this stage and not being refunded. `change` returns whether the line allows it.
    fn change_lines(
        &mut self,
        (order, seats): (u64, &[u32]),
        stage: LineStage,
        violation: &str,
        change: impl Fn(&mut MarketLine) -> bool,
    ) -> Followed {
        let refunding = self.order(order)?.refund.clone().unwrap_or_default().0;
        seats.iter().try_for_each(|seat| {
            let line = self
                .lines
                .iter_mut()
                .find(|line| (line.order, line.seat, line.stage) == (order, *seat, stage));
            require(!refunding.contains(seat) && line.is_some_and(&change), violation)
        })
    }

    fn apply(&mut self, entry: &Entry, event: &Event) -> Followed {
        match event {
            Event::Held { hold, buyer, seats, .. } => self.hold(hold.0, &buyer.0, to_numbers(seats))?,
            Event::Rested { hold, seats, .. } => self.hold(hold.0, "", to_numbers(seats))?,
            Event::Released { hold } | Event::Expired { hold } | Event::RestEnded { hold } => {
                _ = self.holds.remove(&hold.0)
            }
            Event::WaitlistJoined { seat, buyer } => {
                self.waiters.push((buyer.0.to_string(), MarketWish::Seat(seat.0)))
            }
            Event::GroupJoined { buyer, wish } => {
                self.waiters.push((buyer.0.to_string(), MarketWish::Group(wish.count)))
            }
            Event::WaitlistLeft { seat, buyer } => self.leave(&buyer.0, MarketWish::Seat(seat.0))?,
            Event::GroupLeft { buyer, wish } => self.leave(&buyer.0, MarketWish::Group(wish.count))?,
            Event::Offered { hold, buyer, seat, draw, .. } => {
                let wish = MarketWish::Seat(draw.map_or(seat.0, |draw| draw.waited_for.0));
                self.offer(entry, hold.0, (&buyer.0, wish), vec![seat.0], draw.is_some())?;
            }
            Event::GroupOffered { buyer, offer } => {
                let wish = MarketWish::Group(offer.seats.len() as u32);
                self.offer(entry, offer.hold, (&buyer.0, wish), offer.seats.clone(), offer.is_drawn)?;
            }
            Event::PerformanceCancelled => {
                self.is_cancelled = true;
                self.waiters.clear();
                self.holds.retain(|hold, _| {
                    self.orders.values().any(|order| order.is_paying && order.hold == *hold)
                });
            }
            Event::Scanned { scan } if scan.has_passed => {
                let (Reading::Code { seat, issued_at }, Some(ticket)) = (scan.reading, scan.ticket) else {
                    return Ok(());
                };
                self.change_lines(
                    (ticket.order.0, &[seat.0]),
                    LineStage::Valid,
                    "I18: a void code is admitted",
                    |line| !std::mem::replace(&mut line.has_entered, true) && line.valid_from <= issued_at.0,
                )?;
            }
            _ => {
                self.apply_to_money(entry.at.0, event)?;
                self.apply_to_listing(entry.at.0, event)?;
                self.apply_to_transfer(entry, event)?;
            }
        }
        Ok(())
    }

    fn apply_to_money(&mut self, at: u64, event: &Event) -> Followed {
        let MarketTerms { price_minor, booking_fee_minor, payout_minor, .. } = self.terms;
        let paid_minor = price_minor + booking_fee_minor;
        match event {
            Event::PaymentBegun { order, hold, amount_minor, .. } => {
                let (buyer, seats) = self.holds.get(&hold.0).cloned().ok_or("I4: the hold is over")?;
                require(
                    *amount_minor == paid_minor * seats.len() as i64,
                    "I3: the price is not the organiser's",
                )?;
                let hold = hold.0;
                let begun = MarketOrder {
                    captured_minor: 0,
                    refunded_minor: 0,
                    is_paying: true,
                    refund: None,
                    has_refused_refund: false,
                    buyer,
                    hold,
                    seats,
                };
                self.orders.insert(order.0, begun);
            }
            Event::PaymentDeclined { order, freed, .. } => {
                let order = self.order(order.0)?;
                order.is_paying = false;
                let hold = order.hold;
                self.holds.retain(|number, _| !*freed || *number != hold);
            }
            Event::PaymentConfirmed { order: id, .. } | Event::LateSold { order: id, .. } => {
                let order = self.order(id.0)?;
                (order.is_paying, order.captured_minor) = (false, paid_minor * order.seats.len() as i64);
                let (hold, seats) = (order.hold, order.seats.clone());
                self.holds.remove(&hold);
                require(seats.iter().all(|seat| self.is_free(*seat)), "I2: a seat is sold twice")?;
                let sell = |seat| MarketLine {
                    order: id.0,
                    seat,
                    stage: LineStage::Valid,
                    recipient: None,
                    valid_from: at,
                    has_entered: false,
                };
                self.lines.extend(seats.into_iter().map(sell));
            }
            Event::RefundBegun { order, seats, amount_minor, reason: RefundReason::LateCapture, .. } => {
                let order = self.order(order.0)?;
                (order.captured_minor, order.refund) =
                    (*amount_minor, Some((to_numbers(seats), *amount_minor)));
            }
            Event::RefundBegun { order, seats, amount_minor, reason, .. } => {
                let (seats, mut due_minor) = (to_numbers(seats), 0);
                for line in
                    self.lines.iter().filter(|line| line.order == order.0 && seats.contains(&line.seat))
                {
                    due_minor += match (line.stage, reason) {
                        (LineStage::Resold, RefundReason::Buyer) => {
                            return Err("I23: a seller refunds a resold seat".into());
                        }
                        (LineStage::Resold, _) => payout_minor,
                        (LineStage::Refunded, _) | (_, RefundReason::Resale) => {
                            return Err("I23: nobody is owed this refund".into());
                        }
                        (LineStage::Listed, _) if !self.is_cancelled => {
                            return Err("I23: a listed seat is refunded".into());
                        }
                        (_, RefundReason::Buyer) if line.recipient.is_some() => {
                            return Err("I24: a payer refunds a given ticket".into());
                        }
                        _ => paid_minor,
                    };
                }
                require(*amount_minor == due_minor, "I23: the refund has the wrong amount")?;
                self.end_links(order.0, &seats);
                require(
                    self.order(order.0)?.refund.replace((seats, due_minor)).is_none(),
                    "I3: two refunds run at once",
                )?;
            }
            Event::RefundFailed { order, .. } => {
                let order = self.order(order.0)?;
                (order.refund, order.has_refused_refund) = (None, true);
            }
            Event::Refunded { order: id, .. } => {
                let order = self.order(id.0)?;
                let (seats, amount_minor) = order.refund.take().ok_or("I3: no refund is pending")?;
                order.refunded_minor += amount_minor;
                let lines =
                    self.lines.iter_mut().filter(|line| line.order == id.0 && seats.contains(&line.seat));
                lines.for_each(|line| line.stage = LineStage::Refunded);
            }
            _ => {}
        }
        Ok(())
    }

    fn apply_to_listing(&mut self, at: u64, event: &Event) -> Followed {
        let (Event::Listed(listing) | Event::ListingEnded(listing) | Event::Resold(listing)) = event else {
            return Ok(());
        };
        let Listing { order, seats, payouts_minor } = &**listing;
        require(
            payouts_minor.iter().all(|payout| *payout == self.terms.payout_minor),
            "I23: the payout is wrong",
        )?;
        let (from, to) = match event {
            Event::Listed(_) => {
                require(at < self.terms.resale_closes_at, "I23: a seat is listed after the closing time")?;
                let has_entered = |seat: &u32| {
                    self.lines
                        .iter()
                        .any(|line| (line.order, line.seat) == (*order, *seat) && line.has_entered)
                };
                let is_offered = |open: &Transfer| {
                    open.order == *order
                        && !open.seats.iter().any(has_entered)
                        && at < open.deadline_ms
                        && open.seats.iter().any(|seat| seats.contains(seat))
                };
                require(!self.transfers.iter().any(is_offered), "I24: a seat is listed during its transfer")?;
                (LineStage::Valid, LineStage::Listed)
            }
            Event::Resold(_) => {
                require(
                    seats.iter().all(|seat| self.is_sold(*seat)),
                    "I23: a seller is paid for an unsold seat",
                )?;
                (LineStage::Listed, LineStage::Resold)
            }
            _ => {
                let rests = self.holds.values_mut().filter(|(buyer, _)| buyer.is_empty());
                rests.for_each(|(_, resting)| resting.retain(|seat| !seats.contains(seat)));
                require(
                    seats.iter().all(|seat| self.is_free(*seat)),
                    "I2: a taken seat returns to its seller",
                )?;
                (LineStage::Listed, LineStage::Valid)
            }
        };
        self.change_lines((*order, seats), from, "I23: the line cannot take this step", |line| {
            (line.stage, line.valid_from) = (to, at);
            line.recipient.is_none() && !line.has_entered
        })
    }

    fn apply_to_transfer(&mut self, entry: &Entry, event: &Event) -> Followed {
        let (transfer, from, to) = match event {
            Event::TransferOffered(transfer) => {
                self.transfers.push((**transfer).clone());
                let is_own = |line: &mut MarketLine| line.recipient.is_none() && !line.has_entered;
                return self.change_lines(
                    (transfer.order, &transfer.seats),
                    LineStage::Valid,
                    "I24: the payer does not have the ticket",
                    is_own,
                );
            }
            Event::TransferCancelled(transfer) => {
                self.transfers.retain(|open| open != &**transfer);
                return Ok(());
            }
            Event::TransferReturned { buyer, transfer } if transfer.is_void => {
                for line in self
                    .lines
                    .iter_mut()
                    .filter(|line| line.order == transfer.order && transfer.seats.contains(&line.seat))
                {
                    let is_void = self.is_cancelled || line.stage == LineStage::Refunded;
                    require(
                        is_void && line.recipient.take().as_deref() == Some(&buyer.0),
                        "I24: a valid ticket is taken away",
                    )?;
                }
                return Ok(());
            }
            Event::TransferReturned { buyer, transfer } => (transfer, Some(buyer.0.to_string()), None),
            Event::TransferAccepted { buyer, transfer } => {
                let open = self
                    .transfers
                    .iter()
                    .position(|open| open == &**transfer && entry.at.0 < open.deadline_ms);
                self.transfers.remove(open.ok_or("I24: the link is not open")?);
                require(self.order(transfer.order)?.buyer != *buyer.0, "I24: the sender accepts")?;
                require(
                    self.has_room(&buyer.0, transfer.seats.len() as u32),
                    "limits: a recipient gets too many seats",
                )?;
                (transfer, None, Some(buyer.0.to_string()))
            }
            _ => return Ok(()),
        };
        let is_reissued = |own: &u32| {
            entry
                .events
                .iter()
                .any(|event| matches!(event, Event::TicketReissued { seat, .. } if seat.0 == *own))
        };
        require(transfer.seats.iter().all(is_reissued), "I24: the old code stays valid")?;
        self.change_lines(
            (transfer.order, &transfer.seats),
            LineStage::Valid,
            "I24: the ticket cannot change its holder",
            |line| {
                line.valid_from = entry.at.0;
                std::mem::replace(&mut line.recipient, to.clone()) == from && !line.has_entered
            },
        )
    }
}
