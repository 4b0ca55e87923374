//! `SubmitCheckout`: stores the form, checks it and the mailbox, and pays.
//!
//! The payment is the request that a caller could have sent itself, so a retry is recognised as for `PayHold` (I8). A
//! crash before it leaves only a stored form.

use earlybird_core::contacts::{TicketHolder, Visitor};
use earlybird_core::payments::{LockedCheckout, ShareQuery};
use earlybird_engine::{Action, BuyerId, Rejection};
use earlybird_persistence::{OrderContactRow, Payer};
use earlybird_proto::v1::submit_checkout_request::{Counter, Own, Payment, Provider};
use earlybird_proto::v1::{self, CheckoutField};
use earlybird_text::buyers::is_guest_id;
use tokio::time::{Instant, timeout_at};
use tonic::{Request, Status};

use super::form::{TypedForm, check_required, require_complete};
use super::part::{CheckedPart, describe_payer};
use super::price::write_checkout;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::commands::Mutation;
use crate::api::errors::Problem;
use crate::api::mutation::CheckedPayer;
use crate::api::request::CheckedRequest;
use crate::api::services::coupons::QuotedPayer;
use crate::api::services::order_contacts::find::{find_holder_of_hold, reject};
use crate::api::services::order_contacts::hold::is_own_row;
use crate::api::services::order_contacts::set::find_unpaid_deadline;
use crate::api::share::is_answered;
use crate::api::wire::deadline;
use crate::api::wire::fingerprint::Fingerprinter;

/// An online payment, apart from its way to pay.
struct Submission<'s> {
    caller: &'s Caller,
    part: &'s CheckedPart,
    visitor: &'s Visitor,
    holder: TicketHolder,
    /// None on a return from the provider's window.
    form: Option<TypedForm>,
    required: Vec<CheckoutField>,
    payer_id: String,
    expires_at: Instant,
}

impl Submission<'_> {
    /// The payer who has stored the form in another browser.
    fn find_sealed_payer<'r>(&self, stored: Option<&'r OrderContactRow>) -> Option<&'r Payer> {
        stored?.payer.as_ref().filter(|payer| self.form.is_none() && payer.id.as_str() == self.payer_id)
    }
}

impl Api {
    pub(in crate::api::services) async fn submit_checkout(
        &self,
        caller: &Caller,
        request: Request<v1::SubmitCheckoutRequest>,
    ) -> Result<v1::Checkout, Status> {
        let (metadata, extensions, request) = request.into_parts();
        let part = self.check_part(caller, &request.performance, request.parts, request.visitor).await?;
        let holder = find_holder_of_hold(&part.shard, part.hold)?;
        require_same_seats(&part)?;
        let v1::CheckoutPart { hold, tickets, coupon, access_code, .. } = part.choice.clone();
        let v1::SubmitCheckoutRequest { amount_minor, reference, request_id, contact, .. } = request;
        let buyer_id = holder.key.buyer.to_string();
        let expires_at = deadline::of_call(&metadata, self.config.request_timeout);
        let read_submission = |contact| -> Result<_, Problem> {
            let no_visitor = || Problem::invalid_field("visitor", "required with provider and own");
            Ok(Submission {
                caller,
                part: &part,
                visitor: part.visitor.as_ref().ok_or_else(no_visitor)?,
                holder,
                form: TypedForm::read(contact, request.terms_version)?,
                required: check_required(&request.required)?,
                payer_id: request.payer_id,
                expires_at,
            })
        };
        let order = match request.payment {
            None => {
                return Err(Problem::invalid_field("payment", "required: provider, own or counter").into());
            }
            Some(Payment::Counter(_)) if part.visitor.is_some() => {
                return Err(Problem::invalid_field("visitor", "must not be set with counter").into());
            }
            Some(Payment::Counter(Counter { channel })) => {
                let sale = v1::SellHoldRequest {
                    hold,
                    buyer_id,
                    amount_minor,
                    channel,
                    request_id,
                    coupon,
                    tickets,
                    reference,
                    contact: contact.map(check_counter_contact).transpose()?,
                };
                self.sell_hold(caller, Request::from_parts(metadata, extensions, sale)).await?
            }
            Some(Payment::Provider(Provider { payment_key, return_url })) => {
                let payment = v1::PayHoldRequest {
                    hold,
                    buyer_id,
                    amount_minor,
                    payment_key,
                    return_url,
                    request_id,
                    coupon,
                    tickets,
                    reference,
                    access_code,
                    grade: String::new(),
                };
                self.run_payment(&read_submission(contact)?, payment).await?
            }
            Some(Payment::Own(Own { payment_key, settle_within })) => {
                let payment = v1::BeginPaymentRequest {
                    hold,
                    buyer_id,
                    amount_minor,
                    payment_key,
                    settle_within,
                    request_id,
                    coupon,
                    tickets,
                    reference,
                    access_code,
                    grade: String::new(),
                };
                self.run_payment(&read_submission(contact)?, payment).await?
            }
        };
        let total_minor = order.amount_minor;
        Ok(v1::Checkout {
            total_minor,
            ..write_checkout(&part, v1::PricedPart { order: Some(order), ..Default::default() })
        })
    }

    async fn run_payment<M: Mutation>(
        &self,
        submission: &Submission<'_>,
        payment: M,
    ) -> Result<M::Reply, Status> {
        let (arrived, shard, expires_at) = (Instant::now(), &submission.part.shard, submission.expires_at);
        let mut checked = match payment.check_fields(&mut Fingerprinter::default()) {
            Ok(checked) => checked,
            // A form without a payment key must not cost the buyer what else they have typed.
            Err(problem) => {
                self.store_form(submission).await?;
                return Err(problem.into());
            }
        };
        checked.authorise_caller(submission.caller)?;
        let mut payer = None;
        if !is_answered(&checked, shard) {
            let checking =
                timeout_at(expires_at, Box::pin(self.check_payment(submission, &mut checked))).await;
            match checking.unwrap_or_else(|_| Err(Problem::deadline_exceeded())) {
                // The first attempt was still undecided when this one began.
                Err(_) if is_answered(&checked, shard) => {}
                outcome => payer = Some(outcome?),
            }
        }
        if payer.is_none() {
            self.require_first_payer(submission).await?;
        }
        Ok(self
            .run_checked::<M>(checked, Some(Box::new(payer.unwrap_or_default())), arrived, expires_at)
            .await?)
    }

    /// Only the payer gets the answer to a retry.
    async fn require_first_payer(&self, submission: &Submission<'_>) -> Result<(), Problem> {
        let Submission { visitor, holder, part, .. } = submission;
        let stored = self.node.contacts.read_own_row(holder).await?;
        let is_payer = visitor.has_id(&holder.key.buyer)
            || stored.as_ref().is_some_and(|row| is_own_row(visitor, row))
            || submission.find_sealed_payer(stored.as_ref()).is_some();
        if is_payer { Ok(()) } else { Err(reject(&part.shard, Rejection::NotHolder)) }
    }

    /// Does all that comes before the payment, and gives the request the payer's grade.
    async fn check_payment(
        &self,
        submission: &Submission<'_>,
        checked: &mut CheckedRequest,
    ) -> Result<CheckedPayer, Problem> {
        let (checkout, payer) = self.store_form(submission).await?;
        require_complete(submission.form.as_ref(), &checkout.draft_row(), &submission.required)?;
        self.fill_payer_grade(submission, &payer, checked).await?;
        let query = ShareQuery {
            coupon: checked.coupon,
            visitor: Some(submission.visitor),
            disowns_guest_orders: false,
        };
        let share = checkout.claim_share(query, submission.expires_at).await?;
        Ok(CheckedPayer { share, coupon_owners: Some(payer.coupon_owners) })
    }

    /// Returns the locked hold, whose stored form is now the payer's.
    async fn store_form<'s>(
        &'s self,
        submission: &Submission<'s>,
    ) -> Result<(LockedCheckout<'s>, QuotedPayer), Problem> {
        let Submission { visitor, form, part: CheckedPart { shard, hold, .. }, .. } = submission;
        let mut checkout = self.lock_live_hold(shard, *hold).await?;
        let is_own = checkout.stored().is_some_and(|row| is_own_row(visitor, row));
        if let Some(payer) = submission.find_sealed_payer(checkout.stored()).filter(|_| !is_own) {
            find_unpaid_deadline(self, shard, *hold).await?;
            let payer = self.describe_absent_payer(payer, &submission.holder).await?;
            return Ok((checkout, payer));
        }
        self.require_payer(shard, *hold, checkout.stored(), visitor).await?;
        let row = match form {
            Some(form) => form.fill_row(checkout.draft_row(), visitor),
            // The guest may have signed in while the provider's window was open.
            None if is_own => OrderContactRow { payer: visitor.as_payer(), ..checkout.draft_row() },
            // Two people may have opened one offer, and the other's form stays unless this payment needs none.
            None => {
                let row = OrderContactRow { payer: visitor.as_payer(), ..checkout.draft_blank_row() };
                require_complete(None, &row, &submission.required)?;
                row
            }
        };
        self.store_checkout(shard, &mut checkout, row).await?;
        Ok((checkout, describe_payer(visitor)))
    }

    /// The payer of a form that was stored in another browser. A guest id of the hold may have claimed the coupon
    /// before a sign-in.
    async fn describe_absent_payer(
        &self,
        payer: &Payer,
        holder: &TicketHolder,
    ) -> Result<QuotedPayer, Problem> {
        let mut ids = vec![payer.id.clone()];
        if payer.is_account {
            ids = self.node.contacts.find_account(&payer.id).await?.ids;
        }
        let guest = Some(holder.key.buyer.clone()).filter(|buyer| is_guest_id(buyer.as_str()));
        Ok(describe_payer(&Visitor { account_ids: ids, guest, ..Visitor::default() }))
    }

    async fn fill_payer_grade(
        &self,
        submission: &Submission<'_>,
        payer: &QuotedPayer,
        checked: &mut CheckedRequest,
    ) -> Result<(), Problem> {
        let (Action::BeginPayment { tickets, .. } | Action::BeginOutsidePayment { tickets, .. }) =
            &checked.action
        else {
            return Ok(());
        };
        let Submission { caller, part: CheckedPart { shard, hold, choice, .. }, holder, .. } = submission;
        let needs_grade = {
            let terms = shard.terms();
            tickets
                .tickets
                .iter()
                .any(|ticket| terms.settings_of(*hold).ticket_asks_for_grade(&ticket.ticket_type))
        };
        if !needs_grade {
            return Ok(());
        }
        let buyer = BuyerId::from(holder.key.buyer.as_str());
        let found =
            self.find_payer_grade(caller, (shard, *hold, &buyer), payer, &choice.access_code, true).await?;
        if found.grade.is_none() {
            // The quote names the ticket. Without it, the payment would use the grade of the hold's buyer.
            let (hold, tickets) = (choice.hold.clone(), choice.tickets.clone());
            let quote =
                v1::QuotePriceRequest { hold, buyer_id: buyer.0.to_string(), tickets, ..Default::default() };
            self.quote_hold(caller, quote, Some(payer)).await?;
        }
        if !found.is_of_code {
            checked.drop_access_code();
            checked.set_grade(found.grade);
        }
        Ok(())
    }
}

fn require_same_seats(CheckedPart { shard, hold, choice, .. }: &CheckedPart) -> Result<(), Problem> {
    let sort = |seats: &mut dyn Iterator<Item = u32>| std::collections::BTreeSet::from_iter(seats);
    let held = shard.read_state(|state| Some(sort(&mut state.hold(*hold)?.seats.iter().map(|seat| seat.0))));
    if choice.seats.is_empty() || held.is_none_or(|held| held == sort(&mut choice.seats.iter().copied())) {
        return Ok(());
    }
    Err(Problem::invalid_field("parts.seats", "the hold has other seats; open the checkout again"))
}

fn check_counter_contact(contact: v1::CheckoutContact) -> Result<v1::ContactDetails, Problem> {
    let v1::CheckoutContact { name, email, phone, language, recipient } = contact;
    if recipient.is_some() {
        return Err(Problem::invalid_field("contact.recipient", "must not be set with counter"));
    }
    Ok(v1::ContactDetails { name, email, phone, language })
}
