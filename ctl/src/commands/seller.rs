//! `seller`.

use std::path::Path;

use earlybird_proto::v1::{GetSellerRequest, Seller, TaxRate, UpdateSellerRequest, UploadPictureRequest};
use earlybird_text::decimals::parse_percent;
use prost_types::FieldMask;
use uuid::Uuid;

use super::retry::call_until_known;
use crate::cli::SellerFields;
use crate::connect::Node;
use crate::failure::Failure;
use crate::output::Output;
use crate::rows::SellerProfile;
use crate::sale_file::{PICTURE_BYTES_MAX, read_bytes, read_text};

const TERMS_BYTES_MAX: u64 = 1 << 20;

pub(super) async fn seller(on: &Node, output: Output, mut given: SellerFields) -> Result<(), Failure> {
    if let Some(file) = given.terms.as_mut().filter(|file| !file.is_empty()) {
        let text = read_text(Path::new(file), TERMS_BYTES_MAX).map_err(Failure::usage)?;
        if text.trim().is_empty() {
            return Err(Failure::usage(format!("{file} is empty; to remove the terms, pass --terms \"\"")));
        }
        *file = text;
    }
    if let Some(file) = given.logo.as_mut().filter(|file| !file.is_empty()) {
        let content = read_bytes(Path::new(file), PICTURE_BYTES_MAX).map_err(Failure::usage)?;
        let uploaded = on.call_patiently(UploadPictureRequest { content }).await;
        *file =
            uploaded.map_err(|status| Failure::failed(format!("{file}: {}", Failure::from(status))))?.name;
    }
    let mut paths = Vec::from_iter(given.birthday_mail.map(|_| "birthday_mail".to_owned()));
    let mut take = |path: &str, value: Option<String>| {
        value.inspect(|_| paths.push(path.to_owned())).unwrap_or_default()
    };
    let seller = Seller {
        organiser: given.organiser.unwrap_or_default(),
        display_name: take("display_name", given.name),
        address: take("address", given.postal_address),
        contact: take("contact", given.contact),
        tax_number: take("tax_number", given.tax_number),
        logo: take("logo", given.logo),
        colour: take("colour", given.colour),
        time_zone: take("time_zone", given.time_zone),
        currency_code: take("currency_code", given.currency).to_uppercase(),
        tax_rate: read_tax(&take("tax_rate", given.tax))?,
        terms: take("terms", given.terms),
        birthday_mail: given.birthday_mail.unwrap_or_default(),
        etag: String::new(),
    };
    let stored = if paths.is_empty() {
        on.call(GetSellerRequest { organiser: seller.organiser, as_shown: false }).await?
    } else {
        let request = UpdateSellerRequest {
            seller: Some(seller),
            update_mask: Some(FieldMask { paths }),
            request_id: Uuid::new_v4().to_string(),
        };
        call_until_known(on, &request).await?
    };
    output.print(&SellerProfile::from(stored))
}

fn read_tax(text: &str) -> Result<Option<TaxRate>, Failure> {
    let rate = text.rsplit_once('=').and_then(|(name, percent)| {
        let rate = parse_percent(percent, 3)?;
        Some(TaxRate { name: name.trim().to_owned(), basis_points: rate / 10, basis_point_tenths: rate % 10 })
    });
    if rate.is_none() && !text.is_empty() {
        return Err(Failure::usage(
            "--tax: a name and a percentage up to 100 with at most three decimals are needed, such as VAT=20 or GST=7.25",
        ));
    }
    Ok(rate)
}
