//! Asks the node for the plan of one file.

use earlybird_proto::v1::{self, ApplyShowRequest, ApplyShowResponse, UploadPictureRequest};
use tonic::Code;

use super::call::call_apply_show;
use super::findings::{add_findings, note_moved_dates};
use super::moves::{Moves, offer_moves, put_moves};
use super::request::{POSTER, write_request};
use super::review::Review;
use super::seat_lists::SeatLists;
use super::venue::{Hall, describe_hall};
use crate::cli::ApplyTerms;
use crate::connect::Node;
use crate::failure::Failure;
use crate::sale_file::SaleFile;

pub(super) struct Checker<'c> {
    pub(super) on: &'c Node,
    pub(super) terms: &'c ApplyTerms,
    /// Whether a person answers questions.
    pub(super) is_interactive: bool,
}

/// A file with the node's answer to it.
pub(super) struct CheckedFile<'f> {
    pub(super) file: &'f SaleFile,
    pub(super) hall: Hall,
    pub(super) poster: Option<UploadPictureRequest>,
    pub(super) seats: SeatLists,
    pub(super) request: ApplyShowRequest,
    pub(super) plan: ApplyShowResponse,
    moves: Moves,
}

impl Checker<'_> {
    /// The file may use a venue that one of the `earlier` files imports.
    pub(super) async fn check_file<'f>(
        &self,
        file: &'f SaleFile,
        earlier: &[CheckedFile<'_>],
        review: &mut Review,
    ) -> Result<CheckedFile<'f>, Failure> {
        let halls: Vec<&Hall> = earlier.iter().map(|checked| &checked.hall).collect();
        let mut checked = self.plan_file(file, &halls, Moves::new(), review).await?;
        if self.is_interactive && !self.terms.dry_run && review.faults.is_empty() {
            checked.moves = offer_moves(file, &checked.plan.violations)?;
            if !checked.moves.is_empty() {
                put_moves(&mut checked.request, &checked.moves);
                checked.plan = call_apply_show(self.on, &checked.request).await?;
            }
        }
        checked.add_remarks(review);
        Ok(checked)
    }

    /// Plans a file again, with the moves that the person has accepted.
    pub(super) async fn check_again<'f>(
        &self,
        before: &CheckedFile<'f>,
        review: &mut Review,
    ) -> Result<CheckedFile<'f>, Failure> {
        let checked = self.plan_file(before.file, &[], before.moves.clone(), review).await?;
        checked.add_remarks(review);
        Ok(checked)
    }

    async fn plan_file<'f>(
        &self,
        file: &'f SaleFile,
        earlier_halls: &[&Hall],
        moves: Moves,
        review: &mut Review,
    ) -> Result<CheckedFile<'f>, Failure> {
        let hall = describe_hall(self.on, file, earlier_halls, review).await?;
        let mut request = ApplyShowRequest {
            venue: Some(v1::StatedVenue {
                zone_change: self.terms.zone_change.map(v1::ZoneChange::from).unwrap_or_default().into(),
                ..hall.stated.clone()
            }),
            overwrite: self.terms.overwrite,
            correction: self.terms.correction,
            // A date with an error is not recognised, so it would count as dropped.
            keep_omitted_dates: self.terms.keep_omitted_dates || !file.faults.is_empty(),
            validate_only: true,
            list_violations: true,
            ..write_request(file)?
        };
        let mut seats = SeatLists::new(hall.name(), hall.new_seats.clone());
        seats.select_seats(self.on, file, &mut request.groups, review).await?;
        let poster = self.name_poster(file, &mut request, review).await?;
        put_moves(&mut request, &moves);
        let plan = call_apply_show(self.on, &request).await?;
        Ok(CheckedFile { file, hall, poster, seats, request, plan, moves })
    }

    /// Replaces the poster's file name with the name that the node will give to the picture, and returns the upload.
    async fn name_poster(
        &self,
        file: &SaleFile,
        request: &mut ApplyShowRequest,
        review: &mut Review,
    ) -> Result<Option<UploadPictureRequest>, Failure> {
        let (Some(section), Some(show)) = (&file.show, request.show.as_mut().and_then(|it| it.show.as_mut()))
        else {
            return Ok(None);
        };
        show.poster.clear();
        let cause = match section.read_picture(POSTER) {
            None => return Ok(None),
            Some(Err(cause)) => cause,
            Some(Ok(content)) => {
                let upload = UploadPictureRequest { content };
                match self.on.catalog().validate_picture(self.on.patient(upload.clone())).await {
                    Ok(picture) => {
                        show.poster = picture.into_inner().name;
                        return Ok(Some(upload));
                    }
                    Err(status) if status.code() == Code::InvalidArgument => {
                        Failure::from(status).to_string()
                    }
                    Err(status) => return Err(status.into()),
                }
            }
        };
        section.add_fault(&mut review.faults, POSTER, format!("poster: {cause}"));
        Ok(None)
    }
}

impl CheckedFile<'_> {
    fn add_remarks(&self, review: &mut Review) {
        add_findings(self.file, (&self.request, &self.plan), self.seats.is_complete(), review);
        note_moved_dates(&self.plan.changes, review);
    }
}
