//! The fields of a form or of a query.

use earlybird_proto::v1;
use url::form_urlencoded;

#[derive(Clone, Default)]
pub(crate) struct Form(Vec<(String, String)>);

impl Form {
    pub(crate) fn parse(encoded: &[u8]) -> Self {
        Self(form_urlencoded::parse(encoded).into_owned().collect())
    }

    pub(crate) fn fields(&self) -> &[(String, String)] {
        &self.0
    }

    pub(crate) fn find(&self, name: &str) -> Option<&str> {
        self.0.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_str())
    }

    /// Empty if the field is missing.
    pub(crate) fn text(&self, name: &str) -> &str {
        self.find(name).unwrap_or_default().trim()
    }

    /// The distinct numbers in all fields of this name, in their order.
    pub(crate) fn seats(&self, name: &str) -> Vec<u32> {
        let mut seats = Vec::new();
        for seat in self.values(name).flat_map(str::split_whitespace).filter_map(|number| number.parse().ok())
        {
            if !seats.contains(&seat) {
                seats.push(seat);
            }
        }
        seats
    }

    /// The fields `ticket`, such as `10:child`. Seats that they do not name have standard tickets.
    pub(crate) fn tickets(&self) -> Vec<v1::Ticket> {
        let read = |text: &str| {
            let (seat, name) = text.split_once(':').filter(|(_, name)| !name.is_empty())?;
            Some(v1::Ticket { seat: seat.parse().ok()?, ticket_type: name.to_owned() })
        };
        self.values("ticket").filter_map(read).collect()
    }

    /// The field `next` if it is a path of the shop, or else the buyer's tickets.
    pub(crate) fn next_page(&self) -> &str {
        let next = self.text("next");
        let is_path = next.starts_with('/')
            && !next.starts_with("//")
            && next.bytes().all(|sign| sign.is_ascii_graphic() && sign != b'\\');
        if is_path { next } else { "/orders" }
    }

    /// The query of this page in another language, without the language itself.
    pub(crate) fn without_language(&self) -> String {
        let others = self.0.iter().filter(|(key, _)| key != "language");
        form_urlencoded::Serializer::new(String::new()).extend_pairs(others).finish()
    }

    pub(crate) fn values<'f>(&'f self, name: &'f str) -> impl Iterator<Item = &'f str> {
        self.0.iter().filter(move |(key, _)| key == name).map(|(_, value)| value.as_str())
    }
}

/// Leaves out fields that are empty.
pub(crate) fn add_query(path: &str, fields: &[(&str, &str)]) -> String {
    let query = form_urlencoded::Serializer::new(String::new())
        .extend_pairs(fields.iter().filter(|(_, value)| !value.is_empty()))
        .finish();
    if query.is_empty() { path.to_owned() } else { format!("{path}?{query}") }
}

pub(crate) fn join_seats(seats: &[u32]) -> String {
    seats.iter().map(u32::to_string).collect::<Vec<_>>().join(" ")
}
