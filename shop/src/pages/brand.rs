//! The files that come from a seller's profile or a show: pictures, and the style sheet in the seller's colour.

use std::time::Duration;

use earlybird_proto::v1;
use http::header::CACHE_CONTROL;

use crate::answer::Answer;
use crate::assets::{IMMUTABLE, serve_file, write_accent};
use crate::node::{Outcome, ShopError};
use crate::visit::Visit;

pub(crate) async fn send_picture(visit: &Visit) -> Outcome<Answer> {
    let read = async {
        let picture = visit.shop.node.call(v1::GetPictureRequest { name: visit.path[1..].into() }).await?;
        Ok(Answer::new(&picture.media_type, picture.content).with(CACHE_CONTROL, IMMUTABLE))
    };
    visit.shop.pictures.get_or_insert_async(&visit.path, read).await
}

pub(crate) async fn send_style(visit: &Visit) -> Outcome<Answer> {
    let rule = write_accent(&format!("#{}", visit.form.text("colour"))).ok_or_else(ShopError::not_found)?;
    let write = async {
        Ok(serve_file("/shop.css", [visit.shop.files["/shop.css"].body(), rule.as_bytes()].concat().into()))
    };
    let style = Answer::clone(&*visit.shop.public_pages.get(&rule, Duration::MAX, write).await?);
    Ok(if visit.form.text("of") == visit.shop.hashed_folder {
        style.with(CACHE_CONTROL, IMMUTABLE)
    } else {
        style
    })
}
