//! Logos and posters.

use data_encoding::HEXLOWER;
use earlybird_core::catalog::{PICTURES, read_picture_id};
use earlybird_core::mail::MailError;
use earlybird_persistence::PictureRow;
use earlybird_proto::v1;
use ring::digest::{SHA256, digest};

use super::{CatalogService, IMPORTS_MAX};
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::violations::Violations;
use crate::clients::mailer::{PictureRefusal, convert_picture};

const UNKNOWN: &str = "must be the name of an uploaded picture";

impl CatalogService {
    pub(super) async fn prepare_picture(
        &self,
        request: v1::UploadPictureRequest,
    ) -> Result<PictureRow, Problem> {
        // A picture takes all permits, so its budget of memory is not needed twice at once.
        let permit = self.imports.clone().acquire_many_owned(IMPORTS_MAX as u32).await;
        let work = async move {
            let _permit = permit;
            convert_file(HEXLOWER.encode(&digest(&SHA256, &request.content).as_ref()[..16]), &request.content)
        };
        self.node
            .clock
            .machine()
            .run_blocking(work)
            .await
            .map_err(|error| Problem::new(Reason::Internal, error.to_string()))?
    }

    pub(in crate::api::services) async fn get_picture(
        &self,
        _: &Caller,
        request: v1::GetPictureRequest,
    ) -> Result<v1::Picture, Problem> {
        let row = self.node.store.picture(read_picture_id(&request.name).unwrap_or_default()).await?;
        let row = row.ok_or_else(|| Problem::invalid_field("name", UNKNOWN))?;
        Ok(v1::Picture { content: row.content.clone(), ..wire_picture(&row) })
    }

    /// An empty name stands for no picture.
    pub(super) async fn check_picture(
        &self,
        field: &str,
        name: &str,
        wrong: &mut Violations,
    ) -> Result<(), Problem> {
        if !name.is_empty() && self.node.catalog.sellers.find_thumbnail(name).await?.is_none() {
            wrong.add(field, UNKNOWN);
        }
        Ok(())
    }
}

pub(super) fn wire_picture(row: &PictureRow) -> v1::Picture {
    v1::Picture {
        name: format!("{PICTURES}{}", row.picture_id),
        media_type: row.media_type.clone(),
        ..Default::default()
    }
}

fn convert_file(picture_id: String, file: &[u8]) -> Result<PictureRow, Problem> {
    convert_picture(picture_id, file).map_err(|refusal| match refusal {
        PictureRefusal::NotBuilt => MailError::NotBuilt.into(),
        PictureRefusal::Invalid(cause) => Problem::invalid_field("content", cause),
    })
}
