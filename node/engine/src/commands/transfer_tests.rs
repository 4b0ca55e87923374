//! Transfers, and the commands that they meet.

use crate::testing::*;
use crate::*;

const CLOSES: Timestamp = Timestamp(OPENS.0 + 100 * 3_600_000);
const ORDER: OrderId = OrderId(1);

/// Ann has bought seats 0 and 1, and a buyer may have two seats.
fn stage() -> Stage {
    let extension = TermsExtension {
        transfer_policy: Some(TransferPolicy { close_before_start_ms: 0, closes_at_ms: Some(CLOSES.0) }),
        resale_policy: Some(ResalePolicy::default()),
        exchanges_max: 1,
        ..TermsExtension::default()
    };
    let mut stage =
        Stage::with_extension(settings(Limits { seats_per_buyer_max: 2, ..Limits::default() }), extension);
    stage.buy("ann", &[0, 1]);
    stage
}

fn step(buyer: &str, step: TransferStep) -> Action {
    Action::Transfer(Box::new(TransferRequest { buyer: Some(buyer.into()), order: ORDER, step }))
}

fn offer(buyer: &str, named: &[u32]) -> Action {
    step(buyer, TransferStep::Offer { seats: seats(named), secret: "secret".into() })
}

fn accept(buyer: &str) -> Action {
    step(buyer, TransferStep::Accept { secret: "secret".into() })
}

fn exchange(buyer: Option<&str>) -> Action {
    let pairs = vec![(SeatIndex(0), SeatIndex(5))];
    Action::ExchangeSeats(Box::new(SeatSwap {
        buyer: buyer.map(Into::into),
        grade: None,
        order: ORDER,
        pairs,
    }))
}

fn ticket(stage: &Stage, seat: u32) -> (String, Timestamp) {
    let ticket = stage.state.ticket(SeatIndex(seat)).expect("a ticket");
    (ticket.buyer.0.to_string(), ticket.issued_at)
}

fn given_to_bob() -> Stage {
    let mut stage = stage();
    stage.must(offer("ann", &[0]));
    stage.must(accept("bob"));
    stage
}

#[test]
fn ticket_gets_a_new_code_on_its_way_out_and_back_and_counts_for_both_buyers() {
    let mut stage = given_to_bob();
    assert_eq!(ticket(&stage, 0), ("bob".into(), OPENS.plus(Millis(1))));
    assert_eq!(["ann", "bob"].map(|buyer| stage.state.claims_of(&buyer.into())), [2, 1]);
    stage.assert_snapshot_restores();
    assert_eq!(stage.act(offer("bob", &[0])), Err(Rejection::NotHolder));
    stage.must(step("bob", TransferStep::GiveBack { seats: seats(&[]) }));
    assert_eq!(ticket(&stage, 0), ("ann".into(), OPENS.plus(Millis(2))));
    assert_eq!(stage.state.claims_of(&"bob".into()), 0);
}

#[test]
fn link_works_once_before_its_deadline_and_not_for_its_sender() {
    assert_eq!(given_to_bob().act(accept("cat")), Err(Rejection::TransferNotFound));
    let (mut stage, refused) = (stage(), |why| Err(Rejection::TransferNotAllowed(why)));
    stage.must(offer("ann", &[0, 1]));
    assert_eq!(stage.act(accept("ann")), refused(TransferRefusal::OwnTickets));
    stage.hold("bob", &[9]);
    assert_eq!(
        stage.act(accept("bob")),
        Err(Rejection::LimitReached { limit: LimitKind::SeatsPerBuyer, max: 2 })
    );
    stage.pass(TRANSFER_TTL);
    assert_eq!(stage.act(accept("cat")), refused(TransferRefusal::Expired));
    stage.must(offer("ann", &[0]));
    stage.must(step("ann", TransferStep::Cancel { secret: "secret".into() }));
    assert_eq!(stage.act(accept("cat")), Err(Rejection::TransferNotFound));
    stage.now = CLOSES;
    assert_eq!(stage.act(offer("ann", &[0])), refused(TransferRefusal::Closed { closed_at: CLOSES }));
}

#[test]
fn payer_cannot_refund_exchange_list_or_offer_a_ticket_that_is_offered_or_given() {
    let mut offered = stage();
    offered.must(offer("ann", &[0]));
    for mut stage in [offered, given_to_bob()] {
        let list = Action::ListForResale {
            buyer: "ann".into(),
            order: ORDER,
            seats: seats(&[0]),
            to_account: false,
            confirmed_minor: None,
        };
        for action in
            [refund_all(RefundBy::Buyer("ann".into()), 1), exchange(Some("ann")), list, offer("ann", &[0])]
        {
            assert_eq!(
                stage.act(action),
                Err(Rejection::TicketsTransferred([SeatIndex(0)].into_iter().collect()))
            );
        }
    }
}

#[test]
fn holder_moves_with_an_exchange_at_the_box_office() {
    let mut stage = given_to_bob();
    stage.must(exchange(None));
    assert_eq!(ticket(&stage, 5).0, "bob");
}

#[test]
fn refund_by_an_administrator_ends_the_transfer_and_the_holder_is_offered_a_seat() {
    let mut stage = given_to_bob();
    stage.buy("bob", &[8]);
    stage.wait("bob", 9);
    stage.must(refund_all(RefundBy::Admin { fee_minor: 0 }, 1));
    stage.must(Action::CompleteRefund { refund: RefundId(1) });
    stage.assert_snapshot_restores();
    assert_eq!(stage.follow_up(), ["transfer_returned", "offered"]);
}

#[test]
fn cancellation_ends_every_transfer() {
    let mut stage = given_to_bob();
    stage.must(Action::CancelPerformance);
    assert_eq!(stage.follow_up(), ["transfer_returned"]);
    assert!(!stage.state.has_business(stage.now, &"bob".into(), false));
}

#[test]
fn wheelchair_place_and_companion_seat_move_together() {
    let mut hall = layout(&[&[10]]);
    hall.seats[0].is_for_wheelchair = true;
    hall.companions = vec![(SeatIndex(1), SeatIndex(0))];
    let mut stage = Stage::with(hall, stage().state.settings().clone());
    stage.buy("ann", &[0, 1]);
    for seat in [0, 1] {
        assert!(matches!(stage.act(offer("ann", &[seat])), Err(Rejection::CompanionAlone(_))));
    }
    stage.must(offer("ann", &[0, 1]));
    stage.must(step("ann", TransferStep::Cancel { secret: "secret".into() }));
    stage.must(Action::ListForResale {
        buyer: "ann".into(),
        order: ORDER,
        seats: seats(&[1]),
        to_account: false,
        confirmed_minor: None,
    });
    assert!(matches!(stage.act(offer("ann", &[0])), Err(Rejection::CompanionAlone(_))));
}

#[test]
fn link_with_a_refunded_seat_binds_no_other_seat() {
    for action in [offer("ann", &[0]), exchange(Some("ann")), refund_all(RefundBy::Buyer("ann".into()), 1)] {
        let mut stage = stage();
        stage.must(offer("ann", &[0, 1]));
        stage.must(Action::BeginRefund {
            by: RefundBy::Admin { fee_minor: 0 },
            order: ORDER,
            seats: seats(&[1]),
            note: "".into(),
            to_account: false,
            confirmed_minor: None,
        });
        stage.must(Action::CompleteRefund { refund: RefundId(1) });
        assert!(stage.act(accept("bob")).is_err());
        stage.must(action);
    }
}
