//! What is written down of an administrator's request: `name: value, name: value`, without what is private.
//!
//! It must say what the service has understood. So the whole message is read, of a field that is there twice the last counts, and each field is
//! shortened by itself: none can push another out of the text.
//!
//! The message is read field by field with its descriptor. A `DynamicMessage` would keep every list item and unknown field, at many times
//! the size of the request, and would lose the order of a map.

use std::collections::BTreeMap;

use earlybird_core::members::stored_buyer_id;
use earlybird_proto::fields::{Fields, Value};
use earlybird_proto::methods::ApiMethod;
use earlybird_proto::reflection::DESCRIPTORS;
use prost::encoding::decode_varint;
use prost_reflect::{FieldDescriptor, Kind, MessageDescriptor};

/// Messages within a request that are told by their name, which is their first field.
const NAMED_MESSAGES: [&str; 5] = ["Campaign", "Performance", "Receiver", "Show", "Venue"];

/// Fields with access codes, which are secrets.
const CODE_FIELDS: [&str; 3] = ["access_code", "code", "codes"];

/// The arguments of a job whose values are left out: who was erased is not to be kept.
const ERASED_ARGUMENTS: [&[u8]; 2] = [b"buyer", b"email"];

/// The longest text of a single value.
const VALUE_CHARS_MAX: usize = 200;
/// How many values are written of a list of numbers, and of a list or a map of texts.
const NUMBERS_MAX: usize = 100;
const TEXTS_MAX: usize = 20;

/// The values that a field has in a request, each under what tells it from the others.
#[derive(Default)]
struct SaidValues {
    values: Vec<(String, String)>,
    /// How many more there were.
    left_out: usize,
}

/// Writes an encoded request of `method`. A malformed message is written up to its first malformed field.
pub(super) fn describe_request(method: &ApiMethod, message: &[u8]) -> String {
    let Some(request) = DESCRIPTORS.get_message_by_name(method.request) else { return String::new() };
    let mut said: BTreeMap<u32, SaidValues> = BTreeMap::new();
    for (number, value) in Fields(message).map_while(Result::ok) {
        let Some(field) = request.get_field(number) else { continue };
        if let Some(choice) = field.containing_oneof() {
            said.retain(|earlier, _| {
                *earlier == number || choice.fields().all(|other| other.number() != *earlier)
            });
        }
        said.entry(number).or_default().read_value(&field, value);
    }
    let fields = said.iter().filter(|(_, said)| !said.values.is_empty());
    let fields = fields.filter_map(|(number, said)| Some(said.write_field(&request.get_field(*number)?)));
    fields.collect::<Vec<_>>().join(", ")
}

impl SaidValues {
    /// Bytes and most messages are left out: those are a buyer's bank account, members, or a seating plan.
    fn read_value(&mut self, field: &FieldDescriptor, value: Value<'_>) {
        match (field.kind(), value) {
            _ if matches!(field.name(), "request_id" | "email") || CODE_FIELDS.contains(&field.name()) => {}
            (Kind::Message(inner), Value::Bytes(entry)) if field.is_map() => self.read_entry(&inner, entry),
            (Kind::Message(inner), Value::Bytes(message)) => self.read_message(&inner, message),
            // Erasure looks for the stored form of a buyer id.
            (Kind::String, Value::Bytes(id))
                if matches!(field.name(), "buyer_id" | "member_id" | "recipient_id") =>
            {
                self.set_value("", shorten_text(stored_buyer_id(String::from_utf8_lossy(id)).as_bytes()));
            }
            (Kind::String, Value::Bytes(text)) if field.is_list() => self.add_text(text),
            (Kind::String, Value::Bytes(text)) => self.set_value("", shorten_text(text)),
            (Kind::Bytes | Kind::Message(_) | Kind::String, _) => {}
            (kind, Value::Bytes(mut packed)) if field.is_list() => {
                while let Some(Ok(number)) = (!packed.is_empty()).then(|| decode_varint(&mut packed)) {
                    self.add_number(&kind, number);
                }
            }
            (kind, Value::Varint(number)) if field.is_list() => self.add_number(&kind, number),
            (kind, Value::Varint(number)) => self.set_value("", write_number(&kind, number)),
            _ => {}
        }
    }

    /// Reads an entry of a map of texts, which has its key and its value as the fields 1 and 2.
    fn read_entry(&mut self, descriptor: &MessageDescriptor, entry: &[u8]) {
        if descriptor.fields().all(|part| part.kind() == Kind::String) {
            let [key, value] = [1, 2].map(|part| Fields(entry).bytes(part).unwrap_or_default());
            let value = if ERASED_ARGUMENTS.contains(&key) { "…".to_owned() } else { shorten_text(value) };
            self.set_value(&shorten_text(key), value);
        }
    }

    /// Reads a message's name, or the paths of an update mask. Of a receiver's address only the host is kept: the rest may be a secret.
    fn read_message(&mut self, descriptor: &MessageDescriptor, message: &[u8]) {
        for field in Fields(message).map_while(Result::ok) {
            match (descriptor.name(), field) {
                ("FieldMask", (1, Value::Bytes(path))) => self.add_text(path),
                ("Receiver", (2, Value::Bytes(url))) => self.set_value("url", describe_host(url)),
                (kind, (1, Value::Bytes(name))) if NAMED_MESSAGES.contains(&kind) => {
                    self.set_value("name", shorten_text(name))
                }
                // In `ApplyShow`, the name of each resource and the id of each date is the first field of its message.
                (kind, (number, Value::Bytes(inner)))
                    if (kind, number) == ("DateGroup", 3) || (kind.starts_with("Stated") && number == 1) =>
                {
                    self.add_text(Fields(inner).bytes(1).unwrap_or_default());
                }
                _ => {}
            }
        }
    }

    fn set_value(&mut self, key: &str, value: String) {
        match self.values.iter().position(|(known, _)| known == key) {
            Some(place) => self.values[place].1 = value,
            None if self.values.len() < TEXTS_MAX => self.values.push((key.to_owned(), value)),
            None => self.left_out += 1,
        }
    }

    /// One that is there twice takes no room from the others.
    fn add_text(&mut self, text: &[u8]) {
        let text = shorten_text(text);
        self.set_value(&text, text.clone());
    }

    fn add_number(&mut self, kind: &Kind, number: u64) {
        if self.values.len() < NUMBERS_MAX {
            self.values.push((String::new(), write_number(kind, number)));
        } else {
            self.left_out += 1;
        }
    }

    fn write_field(&self, field: &FieldDescriptor) -> String {
        let name = field.name();
        let text = if field.is_map() {
            let entries = self.values.iter().map(|(key, value)| format!("{name}.{key}: {value}"));
            entries.collect::<Vec<_>>().join(", ")
        } else {
            let values: Vec<&str> = self.values.iter().map(|(_, value)| value.as_str()).collect();
            format!("{name}: {}", values.join(" "))
        };
        if self.left_out == 0 {
            text
        } else {
            format!("{text} … ({} in all)", self.values.len() + self.left_out)
        }
    }
}

/// The first message of a body, once all of it is there. Before it stand a byte that says whether it is compressed, which no service takes, and
/// four with its length.
pub(super) fn find_message(body: &[u8]) -> Option<&[u8]> {
    let ([_, length @ ..], rest) = body.split_first_chunk::<5>()?;
    rest.get(..u32::from_be_bytes(*length) as usize)
}

/// A number as a field of this type takes it: what is too large for it is cut off.
fn write_number(kind: &Kind, number: u64) -> String {
    match kind {
        Kind::Bool => (number != 0).to_string(),
        Kind::Uint32 => (number as u32).to_string(),
        Kind::Int32 | Kind::Enum(_) => (number as i32).to_string(),
        _ => number.cast_signed().to_string(),
    }
}

/// The beginning of a text.
fn shorten_text(text: &[u8]) -> String {
    String::from_utf8_lossy(&text[..text.len().min(4 * VALUE_CHARS_MAX)])
        .chars()
        .take(VALUE_CHARS_MAX)
        .collect()
}

/// Scheme, host and port of an address.
fn describe_host(address: &[u8]) -> String {
    let url = url::Url::parse(&String::from_utf8_lossy(address));
    url.map(|url| shorten_text(url.origin().ascii_serialization().as_bytes())).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use earlybird_proto::methods::METHODS;
    use earlybird_proto::v1;
    use prost::Message;

    use super::*;

    fn describe(method: &str, message: &[u8]) -> String {
        describe_request(METHODS.iter().find(|known| known.name == method).unwrap(), message)
    }

    #[track_caller]
    fn check(method: &str, request: &impl Message, expected: &str) {
        assert_eq!(describe(method, &request.encode_to_vec()), expected);
    }

    #[test]
    fn a_request_is_written_without_what_is_private() {
        let block = v1::BlockSeatsRequest {
            performance: "performances/carmen".into(),
            seats: vec![1, 200],
            request_id: "a secret".into(),
        };
        check("Admin/BlockSeats", &block, "performance: performances/carmen, seats: 1 200");
        let many = v1::BlockSeatsRequest { seats: vec![7; 101], ..Default::default() };
        check("Admin/BlockSeats", &many, &format!("seats: {}… (101 in all)", "7 ".repeat(100)));
        let refund = v1::RefundOrderRequest {
            name: "performances/carmen/orders/7".into(),
            refund_account: Some(v1::RefundAccount::default()),
            ..Default::default()
        };
        check("Orders/RefundOrder", &refund, "name: performances/carmen/orders/7");
        let cancel = v1::StartJobRequest {
            kind: "performance-cancellation".into(),
            arguments: [("performance".to_owned(), "carmen".to_owned())].into(),
            request_id: "a secret".into(),
        };
        check("Jobs/StartJob", &cancel, "kind: performance-cancellation, arguments.performance: carmen");
        let erase = v1::StartJobRequest {
            kind: "buyer-erasure".into(),
            arguments: [("buyer".to_owned(), "ann".to_owned())].into(),
            request_id: "a secret".into(),
        };
        check("Jobs/StartJob", &erase, "kind: buyer-erasure, arguments.buyer: …");
        let performance =
            v1::Performance { name: "performances/carmen".into(), etag: "7".into(), ..Default::default() };
        let update = v1::UpdatePerformanceRequest {
            performance: Some(performance),
            update_mask: Some(prost_types::FieldMask { paths: vec!["phases".into(), "prices".into()] }),
            request_id: "a secret".into(),
            ..Default::default()
        };
        let expected = "performance: performances/carmen, update_mask: phases prices";
        check("Admin/UpdatePerformance", &update, expected);
        let rename = v1::UpdateVenueRequest {
            venue: Some(v1::Venue { name: "venues/club".into(), ..Default::default() }),
            update_mask: Some(prost_types::FieldMask { paths: vec!["display_name".into()] }),
            request_id: "a secret".into(),
            ..Default::default()
        };
        check("Catalog/UpdateVenue", &rename, "venue: venues/club, update_mask: display_name");
    }

    #[test]
    fn applied_show_is_told_by_its_resources_without_their_codes() {
        let date = |id: &str| v1::StatedDate { id: id.into(), ..Default::default() };
        let (parent, codes) = ("accessCodeSets/fans".into(), vec!["a secret".into()]);
        let code_set = Some(v1::CreateAccessCodesRequest { parent, codes, ..Default::default() });
        let show = Some(v1::Show { name: "shows/aida".into(), ..Default::default() });
        let request = v1::ApplyShowRequest {
            show: Some(v1::StatedShow { show, stated: None }),
            groups: vec![v1::DateGroup { dates: vec![date("gala"), date("aida")], ..Default::default() }],
            code_sets: vec![v1::StatedCodeSet { code_set, stated: None }],
            correction: true,
            ..Default::default()
        };
        let expected =
            "show: shows/aida, groups: gala aida, code_sets: accessCodeSets/fans, correction: true";
        check("Productions/ApplyShow", &request, expected);
    }

    #[test]
    fn promo_code_of_a_campaign_is_left_out() {
        let campaign = v1::Campaign {
            name: "campaigns/spring".into(),
            promo_code: "SPRING10".into(),
            ..Default::default()
        };
        let update = v1::UpdateCampaignRequest { campaign: Some(campaign), ..Default::default() };
        check("Coupons/UpdateCampaign", &update, "campaign: campaigns/spring");
    }

    #[test]
    fn nothing_hides_what_the_service_understands() {
        let to = |member: &str| {
            v1::IssueCouponRequest { member_id: member.into(), ..Default::default() }.encode_to_vec()
        };
        let mut unknown = Vec::new();
        prost::encoding::bytes::encode(999, &vec![0_u8; 100_000], &mut unknown);
        let message = [to("innocent").repeat(500), unknown, to("friend")].concat();
        assert_eq!(v1::IssueCouponRequest::decode(&*message).expect("a request").member_id, "friend");
        assert_eq!(describe("Coupons/IssueCoupon", &message), "member_id: friend");
    }

    #[test]
    fn of_a_choice_the_last_counts_and_of_a_number_what_fits() {
        use v1::issue_coupons_request::Audience;
        let to =
            |whom| v1::IssueCouponsRequest { audience: Some(whom), ..Default::default() }.encode_to_vec();
        let message = [to(Audience::Grade("vip".into())), to(Audience::Members(Default::default()))].concat();
        assert_eq!(describe("Coupons/IssueCoupons", &message), "");
        let mut seats = Vec::new();
        prost::encoding::uint64::encode(2, &((1 << 32) + 40), &mut seats);
        assert_eq!(describe("Admin/BlockSeats", &seats), "seats: 40");
    }

    #[test]
    fn map_entries_keep_their_order_and_a_malformed_end_is_ignored() {
        let entry = |key: &str| {
            let arguments = [(key.to_owned(), "1".to_owned())].into();
            v1::StartJobRequest { arguments, ..Default::default() }.encode_to_vec()
        };
        let message = [entry("z"), entry("a"), b"\x0a\x05cut".to_vec()].concat();
        assert_eq!(describe("Jobs/StartJob", &message), "arguments.z: 1, arguments.a: 1");
    }

    #[test]
    fn a_receiver_is_told_with_its_host() {
        let (name, url) = ("receivers/mails".into(), "https://kim:secret@mails.example/secret".into());
        let put = v1::PutReceiverRequest {
            receiver: Some(v1::Receiver { name, url, ..Default::default() }),
            ..Default::default()
        };
        check("Webhooks/PutReceiver", &put, "receiver: receivers/mails https://mails.example");
    }

    #[test]
    fn a_message_is_found_once_it_is_whole() {
        let body = [0, 0, 0, 0, 2, 7, 8, 9];
        let found = [3, 6, 7, 8].map(|length| find_message(&body[..length]));
        assert_eq!(found, [None, None, Some(&body[5..7]), Some(&body[5..7])]);
    }
}
