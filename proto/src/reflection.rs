//! The API's descriptors, and messages as JSON.

use std::error::Error;
use std::sync::LazyLock;

use prost::Message as _;
use prost_reflect::{DescriptorPool, DynamicMessage, MessageDescriptor, SerializeOptions};
use serde_json::Value;

use crate::v1::BuyerExport;

/// The descriptors of the API, decoded on first use. They lack the comments, which would take most of that time.
pub static DESCRIPTORS: LazyLock<DescriptorPool> = LazyLock::new(|| {
    let encoded: &[u8] = include_bytes!("generated/without_comments.bin");
    DescriptorPool::decode(encoded).expect("the generated descriptors are valid")
});

/// An encoded `Change` as the JSON of webhooks and `earlybirdctl`. Fields have their proto names, and defaults are omitted.
///
/// # Errors
/// The bytes are not a `Change`, or it has a time outside the years 1 to 9999.
pub fn write_change_json(change: &[u8]) -> Result<Value, Box<dyn Error + Send + Sync>> {
    static CHANGE: LazyLock<MessageDescriptor> = LazyLock::new(|| {
        DESCRIPTORS.get_message_by_name("earlybird.v1.Change").expect("the API defines Change")
    });
    write_json(CHANGE.clone(), change)
}

/// A buyer's data as JSON, in the form of [`write_change_json`].
///
/// # Errors
/// It has a time outside the years 1 to 9999.
pub fn write_export_json(export: &BuyerExport) -> Result<Value, Box<dyn Error + Send + Sync>> {
    write_json(
        DESCRIPTORS.get_message_by_name("earlybird.v1.BuyerExport").expect("the API defines BuyerExport"),
        &export.encode_to_vec(),
    )
}

fn write_json(descriptor: MessageDescriptor, message: &[u8]) -> Result<Value, Box<dyn Error + Send + Sync>> {
    let options = SerializeOptions::new().use_proto_field_name(true).stringify_64_bit_integers(false);
    let decoded = DynamicMessage::decode(descriptor, message)?;
    Ok(decoded.serialize_with_options(serde_json::value::Serializer, &options)?)
}

#[cfg(test)]
mod tests {
    use prost_reflect::{Kind, Value as Field};

    use super::*;
    use crate::v1::Change;
    use crate::v1::change::Type;

    /// Something that each field may have.
    fn value_of(kind: &Kind) -> Field {
        match kind {
            Kind::Bool => Field::Bool(true),
            Kind::Uint32 => Field::U32(3),
            Kind::Uint64 => Field::U64(u64::MAX),
            Kind::Int64 => Field::I64(-7),
            Kind::String => Field::String("text \"quoted\"".into()),
            Kind::Enum(values) => Field::EnumNumber(if values.get_value(8).is_some() { 8 } else { 1 }),
            Kind::Message(other) if !matches!(other.name(), "Timestamp" | "Duration") => {
                Field::Message(fill(other))
            }
            Kind::Message(time) => {
                let mut message = DynamicMessage::new(time.clone());
                message.set_field_by_name("seconds", Field::I64(1_800_000_000));
                message.set_field_by_name("nanos", Field::I32(5_000_000));
                Field::Message(message)
            }
            other => panic!("no example of {other:?}"),
        }
    }

    /// A message with something in each field.
    fn fill(described: &MessageDescriptor) -> DynamicMessage {
        let mut full = DynamicMessage::new(described.clone());
        for field in described.fields() {
            let value = value_of(&field.kind());
            full.set_field(&field, if field.is_list() { Field::List(vec![value]) } else { value });
        }
        full
    }

    /// Receivers of webhooks and readers of `earlybirdctl changes` depend on this text. A new field adds to it.
    #[test]
    fn it_is_the_json_of_protobuf() {
        let full = fill(&DESCRIPTORS.get_message_by_name("earlybird.v1.Change").expect("a message"));
        let expected = concat!(
            r#"{"allotment":$,"amount_minor":-7,"buyer_id":$,"category":$,"caused_by":$,"change_time":"2027-01-15T08:00:00.005Z","#,
            r#""channel":"BOX_OFFICE_CASH","#,
            r#""charges":[{"discount_minor":-7,"fee_minor":-7,"price_minor":-7,"ticket_type":$}],"count":3,"coupon":$,"#,
            r#""currency_code":$,"#,
            r#""expire_time":"2027-01-15T08:00:00.005Z","former_start_time":"2027-01-15T08:00:00.005Z","#,
            r#""hold":$,"hold_over":true,"hold_shift":"1800000000.005s","#,
            r#""holds_wait":true,"id":$,"incomplete":true,"old_seats":[3],"order":$,"performance":$,"reason":$,"#,
            r#""refund":18446744073709551615,"#,
            r#""scan":{"by_hand":true,"conflict":"DOUBLE_ENTRY","direction":"ENTRY","entry_number":3,"entry_scanner":3,"#,
            r#""entry_time":"2027-01-15T08:00:00.005Z","id":$,"offline_verdict":"VALID","#,
            r#""record_time":"2027-01-15T08:00:00.005Z","scan_time":"2027-01-15T08:00:00.005Z","scanner":3,"seat":3,"#,
            r#""seat_label":$,"ticket_type":$,"undone":true,"verdict":"VALID"},"#,
            r#""seat_labels":[$],"seats":[3],"start_time":"2027-01-15T08:00:00.005Z","#,
            r#""taxes":[{"basis_point_tenths":3,"basis_points":3,"gross_minor":-7,"rate":$,"tax_minor":-7}],"#,
            r#""type":"PAID","waited_for":3}"#,
        );
        let write = |change: Vec<u8>| write_change_json(&change).expect("JSON").to_string();
        assert_eq!(write(full.encode_to_vec()), expected.replace('$', r#""text \"quoted\"""#));

        let paid = Change { r#type: Type::Paid.into(), waited_for: Some(0), ..Default::default() };
        assert_eq!(write(paid.encode_to_vec()), r#"{"type":"PAID","waited_for":0}"#);
    }
}
