//! A seller's profile.

use earlybird_proto::v1::Seller;
use earlybird_text::decimals::format_tax_percent;
use serde::Serialize;
use serde_json::{Map, Value};

use crate::output::{Row, Shown, table};

#[derive(Serialize)]
pub(crate) struct SellerProfile(Map<String, Value>);

#[derive(Serialize)]
struct ProfileField([String; 2]);

impl From<Seller> for SellerProfile {
    fn from(seller: Seller) -> Self {
        let tax = seller.tax_rate.map(|rate| {
            format!("{}={}", rate.name, format_tax_percent(rate.basis_points, rate.basis_point_tenths))
        });
        let texts = [
            ("organiser", seller.organiser),
            ("name", seller.display_name),
            ("postal_address", seller.address),
            ("contact", seller.contact),
            ("tax_number", seller.tax_number),
            ("logo", seller.logo),
            ("colour", seller.colour),
            ("time_zone", seller.time_zone),
            ("currency", seller.currency_code),
            ("tax", tax.unwrap_or_default()),
            ("terms", seller.terms),
        ];
        let fields = texts.into_iter().map(|(name, text)| (name.to_owned(), text.into()));
        Self(fields.chain([("birthday_mail".to_owned(), seller.birthday_mail.into())]).collect())
    }
}

impl Row for ProfileField {
    const HEADER: &'static [&'static str] = &["field", "value"];

    fn cells(&self) -> Vec<String> {
        self.0.to_vec()
    }
}

impl Shown for SellerProfile {
    fn text(&self) -> String {
        let write = |(name, value): (&String, &Value)| {
            let text = match value.as_str() {
                Some(terms) if name == "terms" && !terms.is_empty() => {
                    format!("{} characters", terms.chars().count())
                }
                Some(text) => text.replace('\n', ", "),
                None => value.to_string(),
            };
            ProfileField([name.replace('_', "-"), text])
        };
        table(&Vec::from_iter(self.0.iter().map(write)), "")
    }
}
