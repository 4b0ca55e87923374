//! The fields of every message of the API, in tables that are cheaper to ask than the descriptors.

use std::sync::LazyLock;

use prost_reflect::{FieldDescriptor, Kind, MessageDescriptor};

use crate::methods::{ApiMethod, METHODS};
use crate::reflection::DESCRIPTORS;

/// In the order of `DescriptorPool::all_messages`.
static MESSAGES: LazyLock<Vec<MessageShape>> =
    LazyLock::new(|| DESCRIPTORS.all_messages().map(MessageShape::new).collect());

/// In the order of [`METHODS`].
static METHOD_SHAPES: LazyLock<Vec<Option<MethodShape>>> =
    LazyLock::new(|| METHODS.iter().map(MethodShape::new).collect());

/// The request and the response of a method.
#[derive(Clone, Copy, Debug)]
pub struct MethodShape {
    pub request: &'static MessageShape,
    pub response: &'static MessageShape,
}

impl MethodShape {
    #[must_use]
    pub fn of_method(method: &'static ApiMethod) -> Option<Self> {
        METHOD_SHAPES[METHODS.element_offset(method)?]
    }

    fn new(method: &ApiMethod) -> Option<Self> {
        let (service, name) = method.path.strip_prefix('/')?.split_once('/')?;
        let method =
            DESCRIPTORS.get_service_by_name(service)?.methods().find(|method| method.name() == name)?;
        let [request, response] = [method.input(), method.output()].map(|message| find_index(&message));
        Some(Self { request: MessageShape::at(request?), response: MessageShape::at(response?) })
    }
}

#[derive(Debug)]
pub struct MessageShape {
    pub descriptor: MessageDescriptor,
    pub(super) fields: Vec<FieldShape>,
}

#[derive(Debug)]
pub(super) struct FieldShape {
    pub(super) number: u32,
    pub(super) name: String,
    pub(super) json_name: String,
    pub(super) kind: FieldKind,
    pub(super) is_list: bool,
    /// Whether a default value is left out. It is kept in a list, and in a field that tells it from no value.
    pub(super) omits_default: bool,
    /// A bit that the field shares only with the other members of its `oneof`, to notice a second value.
    pub(super) bit: u128,
}

#[derive(Debug)]
pub(super) enum FieldKind {
    Text,
    Bytes,
    Bool,
    Int32,
    Uint32,
    Int64,
    Uint64,
    Enum(Vec<(i32, String)>),
    /// The index of its shape.
    Message(usize),
    Timestamp,
    Duration,
    /// Maps, fractions, and the other well-known types.
    Other,
}

impl FieldKind {
    /// Whether a list of this kind is packed.
    pub(super) fn is_number(&self) -> bool {
        matches!(self, Self::Bool | Self::Int32 | Self::Uint32 | Self::Int64 | Self::Uint64 | Self::Enum(_))
    }

    fn of_field(field: &FieldDescriptor) -> Self {
        match field.kind() {
            _ if field.is_map() => Self::Other,
            Kind::String => Self::Text,
            Kind::Bytes => Self::Bytes,
            Kind::Bool => Self::Bool,
            Kind::Int32 => Self::Int32,
            Kind::Uint32 => Self::Uint32,
            Kind::Int64 => Self::Int64,
            Kind::Uint64 => Self::Uint64,
            Kind::Enum(values) => {
                Self::Enum(values.values().map(|value| (value.number(), value.name().to_owned())).collect())
            }
            Kind::Message(message) => match message.full_name().strip_prefix("google.protobuf.") {
                Some("Timestamp") => Self::Timestamp,
                Some("Duration") => Self::Duration,
                Some(_) => Self::Other,
                None => find_index(&message).map_or(Self::Other, Self::Message),
            },
            _ => Self::Other,
        }
    }
}

impl MessageShape {
    pub(super) fn at(index: usize) -> &'static Self {
        &MESSAGES[index]
    }

    fn new(descriptor: MessageDescriptor) -> Self {
        let describe = |field: FieldDescriptor| {
            let first = field.containing_oneof().and_then(|oneof| oneof.fields().next());
            // Two fields that share a bit by chance only cost the fast way.
            let bit = 1 << (first.map_or(field.number(), |first| first.number()) % u128::BITS);
            FieldShape {
                number: field.number(),
                name: field.name().to_owned(),
                json_name: field.json_name().to_owned(),
                kind: FieldKind::of_field(&field),
                is_list: field.is_list(),
                omits_default: !field.is_list() && !field.supports_presence(),
                bit,
            }
        };
        Self { fields: descriptor.fields().map(describe).collect(), descriptor }
    }
}

fn find_index(message: &MessageDescriptor) -> Option<usize> {
    DESCRIPTORS.all_messages().position(|other| other == *message)
}
