//! The `Allotments` service.

use earlybird_engine::{Allotment, SeatStatus, State};
use earlybird_proto::v1;
use tonic::{Request, Status};

use super::catalog::require_no_open_ballot;
use crate::api::Api;
use crate::api::auth::{Caller, Role};
use crate::api::errors::Problem;
use crate::api::wire::time::wire_time;
use crate::api::wire::validate;

impl Api {
    pub(super) async fn list_allotments(
        &self,
        caller: &Caller,
        request: v1::ListAllotmentsRequest,
    ) -> Result<v1::ListAllotmentsResponse, Problem> {
        let v1::ListAllotmentsRequest { parent, buyer_id, grade, access_code } = request;
        let id = caller.see_performance("parent", &parent)?;
        let buyer = (!buyer_id.is_empty()).then(|| validate::buyer(buyer_id)).transpose()?;
        match &buyer {
            Some(buyer) => caller.may_serve_in(id, &buyer.0)?,
            None => caller.require_role(Role::Cashier)?,
        }
        let shard = self.find_shard(id).await?;
        self.hide_draft(caller, id).await?;
        // Every seat map asks, so a performance without allotments for grades must not cost a look-up.
        let has_grades = shard.terms().settings().allotments().iter().any(|one| !one.grades.is_empty());
        let grade = match &buyer {
            Some(buyer) if has_grades || !access_code.is_empty() => {
                self.resolve_grade(caller, &parent, buyer, grade, &access_code, None).await?
            }
            _ => None,
        };
        let allotments = shard.read_state(|state| {
            let is_usable = |allotment: &Allotment| {
                state.allotment_released_at(&allotment.id).is_none()
                    && (allotment.admits(grade.as_ref()) || caller.has_allotment(&allotment.id))
            };
            let listed = state.settings().allotments().iter().filter(|one| buyer.is_none() || is_usable(one));
            listed.map(|allotment| wire_status(state, allotment)).collect()
        });
        Ok(v1::ListAllotmentsResponse { allotments })
    }

    pub(super) async fn release_allotment(
        &self,
        caller: &Caller,
        request: Request<v1::ReleaseAllotmentRequest>,
    ) -> Result<v1::ReleaseAllotmentResponse, Status> {
        let v1::ReleaseAllotmentRequest { performance, allotment, .. } = request.get_ref();
        let shard = self.find_shard_of_any(caller.see_performance("performance", performance)?).await?;
        let is_kept = |state: &State| {
            state.cancelled_at().is_none() && state.allotment_released_at(allotment).is_none()
        };
        if shard.read_state(is_kept) {
            require_no_open_ballot(&self.node, performance, allotment).await?;
        }
        self.run_mutation(request).await
    }
}

fn wire_status(state: &State, allotment: &Allotment) -> v1::AllotmentStatus {
    let released_at = state.allotment_released_at(&allotment.id);
    let is_free = |seat: &_| {
        released_at.is_none()
            && state.seller_of(*seat).is_none()
            && state.seat_status(*seat) == Some(SeatStatus::Free)
    };
    v1::AllotmentStatus {
        id: allotment.id.clone(),
        display_name: allotment.display_name.clone(),
        capacity: allotment.capacity(),
        free_seats: allotment.seats().filter(is_free).map(|seat| seat.0).collect(),
        open_time: Some(wire_time(state.settings().opening_of(allotment))),
        release_time: released_at.or(allotment.release_at()).map(wire_time),
        released: released_at.is_some(),
    }
}
