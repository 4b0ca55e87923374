//! Requires the messages of a small sale, and their states in the queue: a refusal, a copy, an announcement and a new start.

use anyhow::{Result, bail, ensure};
use earlybird_proto::v1;
use earlybird_proto::v1::mail_message::{Kind, State};
use tokio::time::sleep;

use super::{Client, POLL_EVERY, POLLS_MAX};
use crate::letter::SentLetter;
use crate::mail_server::{REFUSED_ONCE, address_of};
use crate::methods::message;
use crate::model::{last_segment, wire_time};
use crate::world::DAY_MS;

impl Client {
    pub(super) async fn drill_mail(&self) -> Result<()> {
        if !self.sale.profile.has_mail {
            return Ok(());
        }
        let terms = self.create_spare(self.draft_spare_terms(3, self.now_ms() - DAY_MS).await?).await?;
        let (performance, buyer_id, known) =
            (terms.name, format!("{REFUSED_ONCE}{}", self.draw_spare_id()), self.count_letters());
        let email = address_of(&buyer_id);
        let contact = Some(message!(Contact { buyer_id: buyer_id.clone(), email: email.clone() }));
        self.demand(message!(UpdateContactRequest { contact })).await?;
        let list = |state: State| {
            message!(ListMailRequest { performance: performance.clone(), state: state.into() })
        };

        let order = self.buy_spare(&performance, &buyer_id, vec![0], "").await?.name;
        let failed =
            self.demand_soon(list(State::Failed), |list| list.messages.len() == 1).await?.messages.remove(0);
        ensure!(
            (failed.kind(), failed.tries, &failed.order) == (Kind::Confirmation, 1, &order),
            "the failed message is {failed:?}"
        );
        let get = message!(GetOrderContactRequest { name: order });
        self.demand_such(get, |contact| contact.undeliverable).await?;
        self.demand_such(v1::PreviewMailRequest { name: failed.name.clone() }, |preview| {
            preview.email == email && preview.text == "******"
        })
        .await?;
        self.demand_such(v1::ResendFailedMailRequest { performance: performance.clone() }, |told| {
            told.messages == 1
        })
        .await?;
        self.await_letter(known, Kind::Confirmation, &email).await?;

        let resend = v1::ResendMailRequest { name: failed.name, request_id: self.dice.uuid() };
        let copy = self.demand(resend.clone()).await?;
        self.demand_such(resend, |again| *again == copy).await?;
        self.buy_spare(&performance, &buyer_id, vec![1], "").await?;

        // An address gets one announcement, but a new start for each order. The pause outlasts the difference of two nodes' clocks.
        sleep(12 * POLL_EVERY).await;
        let (subject, text) = ("Doors".into(), "They open at six.".to_owned());
        let announce = v1::SendAnnouncementRequest {
            performance: performance.clone(),
            subject,
            text: text.clone(),
            request_id: self.dice.uuid(),
        };
        self.demand(announce.clone()).await?;
        self.demand(announce).await?;
        ensure!(
            self.await_letter(known, Kind::Announcement, &email).await?.text == text,
            "the announcement has another text"
        );
        let start_ms = self.now_ms() + 9 * DAY_MS;
        self.demand(message!(PostponePerformanceRequest {
            name: performance.clone(),
            start_time: wire_time(start_ms),
            reason: "the roof leaks".into(),
            full_refund_close_time: wire_time(self.now_ms() + DAY_MS),
            request_id: self.dice.uuid()
        }))
        .await?;
        let postponed = self.await_letter(known, Kind::Postponed, &email).await?;
        ensure!(
            postponed.start == Some(start_ms) && postponed.tickets.len() == 1,
            "the message of the new start is {postponed:?}"
        );
        self.demand_soon(list(State::Waiting), |list| list.messages.is_empty()).await?;
        let mut kinds: Vec<Kind> = self
            .list_letters(known, |letter| letter.performance == last_segment(&performance))
            .iter()
            .map(SentLetter::kind)
            .collect();
        kinds.sort_unstable();
        let expected =
            [[Kind::Confirmation; 3].as_slice(), &[Kind::Postponed; 2], &[Kind::Announcement]].concat();
        ensure!(kinds == expected, "the buyer has got {kinds:?}");

        self.demand_such(message!(SendTestMailRequest { email: email.clone() }), |told| told.accepted)
            .await?;
        self.await_letter(known, Kind::Test, &email).await.map(drop)
    }

    pub(super) fn count_letters(&self) -> usize {
        self.around.mail_server.letters.lock().len()
    }

    pub(super) fn list_letters(&self, known: usize, fits: impl Fn(&SentLetter) -> bool) -> Vec<SentLetter> {
        self.around.mail_server.letters.lock()[known..]
            .iter()
            .filter(|letter| fits(letter))
            .cloned()
            .collect()
    }

    /// Waits 20 seconds for a letter after the first `known`.
    pub(super) async fn await_letter(&self, known: usize, kind: Kind, to: &str) -> Result<SentLetter> {
        for _ in 0..POLLS_MAX {
            if let Some(letter) =
                self.list_letters(known, |letter| letter.kind() == kind && letter.to == to).pop()
            {
                return Ok(letter);
            }
            sleep(POLL_EVERY).await;
        }
        bail!("{to} gets no message of the kind {}", kind.as_str_name())
    }
}
