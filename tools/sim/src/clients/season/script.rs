//! A script that changes single dates of the season with the older methods, whatever job is under way.

use earlybird_proto::{names, v1};

use crate::clients::caller::{Client, Gone, Step};
use crate::clients::organiser::write_mask;
use crate::methods::message;
use crate::season::{BY_SCRIPT, find_show_id};

#[derive(Clone, Copy, Debug)]
enum ScriptChore {
    Update,
    Postpone,
    Copy,
    Cancel,
}

impl Client {
    pub(super) async fn run_script(&self) -> Step {
        use ScriptChore::*;
        let (id, request_id) = (self.recall_date()?, self.dice.uuid());
        let name = names::of_performance(&id);
        let chores = [(Update, 60), (Postpone, 20), (Copy, 10), (Cancel, 4)];
        match self.dice.pick_habit(&chores).ok_or(Gone)? {
            Update => self.update_date(name).await,
            Postpone => {
                let postpone = message!(PostponePerformanceRequest {
                    name,
                    start_time: self.draw_start()?,
                    reason: "the roof leaks".into(),
                    request_id,
                });
                self.insist(postpone).await.map(drop)
            }
            Copy => {
                let performance_id = format!("{}{BY_SCRIPT}{}", find_show_id(&id), self.draw_number());
                self.board.lock().season_dates.push((self.performance, performance_id.clone()));
                let start_time = self.draw_start()?;
                self.insist(message!(CopyPerformanceRequest { name, start_time, performance_id, request_id }))
                    .await
                    .map(drop)
            }
            Cancel => {
                self.insist(v1::CancelPerformanceRequest { name, reason: "ill".into() }).await.map(drop)
            }
        }
    }

    async fn update_date(&self, name: String) -> Step {
        let edit = self.draw_edit()?;
        let fields = [
            (!edit.display_name.is_empty()).then_some("display_name"),
            (edit.exchanges_max > 0).then_some("exchanges_max"),
            edit.start_time.map(|_| "start_time"),
        ];
        let update = v1::UpdatePerformanceRequest {
            performance: Some(v1::Performance { name, ..edit }),
            update_mask: write_mask(&Vec::from_iter(fields.into_iter().flatten())),
            request_id: self.dice.uuid(),
            correction: self.dice.roll(0.25),
        };
        self.insist(update).await.map(drop)
    }
}
