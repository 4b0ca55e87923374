//! Queues the mail of ballots. Each message has one id for its buyer, so a step that repeats adds none.

use earlybird_engine::Millis;
use earlybird_persistence::{BuyerId, MailRow, PAGE_ROWS_MAX, StoreError, UnixMillis, WinPlace, WinRow};
use earlybird_proto::v1::mail_message::Kind;

use super::Mail;
use super::letter::BallotNews;
use super::row::{MailDetails, new_row};
use crate::runtime::time::to_store;

/// A winner is reminded so long before the deadline, or halfway if that is later.
const REMINDER_LEAD: Millis = Millis(86_400_000);

impl Mail {
    pub(crate) async fn tell_winners(
        &self,
        news: &BallotNews,
        wins: &[WinRow],
        pay_within: Millis,
    ) -> Result<(), StoreError> {
        let remind_at = to_store(
            self.parts.clock.now().plus(Millis(pay_within.0 - REMINDER_LEAD.0.min(pay_within.0 / 2))),
        );
        let mut rows = Vec::new();
        for win in wins {
            let mut reminder = self.new_win_row(Kind::BallotReminder, news, win);
            (reminder.progress.ready_at, reminder.progress.due_at) = (remind_at, remind_at);
            rows.extend([self.new_win_row(Kind::BallotWon, news, win), reminder]);
        }
        self.queue_if_wanted(rows).await
    }

    /// `losers` has each buyer with the performance of the first choice, whose owner sends the message.
    pub(crate) async fn tell_losers(
        &self,
        news: &BallotNews,
        losers: Vec<(&BuyerId, &str)>,
    ) -> Result<(), StoreError> {
        let (details, now) = (MailDetails::Ballot(news.clone()), self.parts.clock.now());
        let new_loss_row = |(buyer, performance): (&BuyerId, &str)| MailRow {
            buyer: buyer.to_string(),
            ..new_row(
                &format!("ballots/{}/lost/{buyer}", news.id),
                Kind::BallotLost,
                performance,
                &details,
                now,
            )
        };
        self.queue_if_wanted(losers.into_iter().map(new_loss_row).collect()).await
    }

    pub(crate) async fn tell_void_wins(&self, wins: &[WinRow]) -> Result<(), StoreError> {
        let new_void_row = |win: &WinRow| {
            self.new_win_row(
                Kind::BallotVoid,
                &BallotNews { id: win.place.0.clone(), ..BallotNews::default() },
                win,
            )
        };
        self.queue_if_wanted(wins.iter().map(new_void_row).collect()).await
    }

    /// Tells the winners of a cancelled performance, in the ballots that have not finished.
    pub(super) async fn tell_winners_of_cancellation(&self, performance: &str) -> Result<(), StoreError> {
        for ballot in self.parts.store.ballots("", Some(UnixMillis(u64::MAX)), PAGE_ROWS_MAX).await? {
            let mut after: Option<WinPlace> = Some((ballot.id.clone(), 0, 0));
            while let Some(place) = after {
                let mut wins = self.parts.store.wins(Some(performance), &place, 500).await?;
                wins.retain(|win| win.place.0 == ballot.id);
                self.tell_void_wins(&wins).await?;
                after = wins.pop().map(|win| win.place);
            }
        }
        Ok(())
    }

    fn new_win_row(&self, kind: Kind, news: &BallotNews, win: &WinRow) -> MailRow {
        let cause = format!("ballots/{}/{}/{}/{}", win.place.0, kind.as_str_name(), win.place.1, win.receipt);
        let row = new_row(
            &cause,
            kind,
            &win.performance,
            &MailDetails::Ballot(news.clone()),
            self.parts.clock.now(),
        );
        MailRow { buyer: win.buyer.as_ref().map(ToString::to_string).unwrap_or_default(), ..row }
    }
}
