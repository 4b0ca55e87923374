//! The profile of the house and of each organiser.

use earlybird_proto::v1;
use earlybird_text::colours::parse_colour;

use super::CatalogService;
use super::update_venue::check_time_zone;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::services::changes::{self, ChangeMethod};
use crate::api::wire::validate;
use crate::api::wire::violations::Violations;

const FIELDS: [&str; 11] = [
    "display_name",
    "address",
    "contact",
    "tax_number",
    "logo",
    "colour",
    "time_zone",
    "currency_code",
    "tax_rate",
    "terms",
    "birthday_mail",
];
const LINES_CHARS_MAX: usize = 500;
const TERMS_CHARS_MAX: usize = 50_000;

impl CatalogService {
    pub(in crate::api::services) async fn get_seller(
        &self,
        caller: &Caller,
        request: v1::GetSellerRequest,
    ) -> Result<v1::Seller, Problem> {
        let (organiser, sellers) =
            (caller.choose_organiser("organiser", request.organiser)?, &self.node.catalog.sellers);
        Ok(if request.as_shown {
            v1::Seller::clone(&*sellers.find_shown(&organiser).await?)
        } else {
            sellers.read_profile(&organiser).await?
        })
    }

    pub(in crate::api::services) async fn update_seller(
        &self,
        caller: &Caller,
        mut request: v1::UpdateSellerRequest,
    ) -> Result<v1::Seller, Problem> {
        let (store, sellers) = (&*self.node.store, &self.node.catalog.sellers);
        let named = request.seller.get_or_insert_default();
        named.organiser = caller.choose_organiser("seller.organiser", named.organiser.clone())?;
        let (wanted, request_id) = (named.clone(), std::mem::take(&mut request.request_id));
        let change =
            changes::read_request(ChangeMethod::UpdateSeller, &request_id, &request, self.node.clock.now())?;
        let fields = validate::update_mask(request.update_mask, &FIELDS)?;
        loop {
            let present = sellers.read_profile(&wanted.organiser).await?;
            if changes::is_repeated(store, &change).await? {
                return changes::answer_once(store, &change, async { Ok(present) }).await;
            }
            changes::check_etag("the seller", &wanted.etag, &present.etag)?;
            let (mut seller, mut wrong) = (present, Violations::default());
            seller.copy_fields(&wanted, &fields);
            check_seller(&mut seller, &mut wrong);
            self.check_picture("seller.logo", &seller.logo, &mut wrong).await?;
            wrong.into_result(Reason::InvalidField)?;
            // The next round finds the answer, or starts from another caller's change.
            sellers.change_profile(&change, seller).await?;
        }
    }
}

fn check_seller(seller: &mut v1::Seller, wrong: &mut Violations) {
    for (field, text) in
        [("seller.display_name", &mut seller.display_name), ("seller.tax_number", &mut seller.tax_number)]
    {
        *text = text.trim().to_owned();
        wrong.check_field(validate::optional_text(field, text));
    }
    for (field, text, chars_max) in [
        ("seller.address", &mut seller.address, LINES_CHARS_MAX),
        ("seller.contact", &mut seller.contact, LINES_CHARS_MAX),
        ("seller.terms", &mut seller.terms, TERMS_CHARS_MAX),
    ] {
        *text = text.replace("\r\n", "\n").trim().to_owned();
        wrong.check_field(validate::lines(field, text, chars_max));
    }
    if !seller.colour.is_empty() && parse_colour(&seller.colour).is_none() {
        wrong.add("seller.colour", "must be a colour such as #7a1f3d");
    }
    seller.time_zone =
        wrong.check_value("seller.time_zone", check_time_zone(&seller.time_zone)).unwrap_or_default().into();
    if !seller.currency_code.is_empty() {
        wrong.check_field(validate::currency_code("seller.currency_code", &seller.currency_code));
    }
    if let Some(rate) = &seller.tax_rate {
        wrong.check_field(validate::display_name("seller.tax_rate.name", &rate.name));
        super::tax::check_percentage("seller.tax_rate", rate, wrong);
    }
}
