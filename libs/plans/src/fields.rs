//! Field types that read what editors write, and that refuse an oversized list while it is parsed.

use std::fmt;
use std::marker::PhantomData;

use serde::de::value::MapAccessDeserializer;
use serde::de::{Error, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};

/// A text on one line. A number is read as its digits, and `null` as empty.
#[derive(Clone, Debug, Default, derive_more::Deref)]
#[deref(forward)]
pub(crate) struct Label(Box<str>);

impl From<&str> for Label {
    fn from(text: &str) -> Self {
        Self(text.replace("\r\n", " ").replace(['\n', '\r', '\t'], " ").into())
    }
}

impl<'de> Deserialize<'de> for Label {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(LabelVisitor)
    }
}

struct LabelVisitor;

impl Visitor<'_> for LabelVisitor {
    type Value = Label;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a string")
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Label, E> {
        Ok(text.into())
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<Label, E> {
        self.visit_str(&number.to_string())
    }

    fn visit_i64<E: Error>(self, number: i64) -> Result<Label, E> {
        self.visit_str(&number.to_string())
    }

    fn visit_unit<E: Error>(self) -> Result<Label, E> {
        Ok(Label::default())
    }
}

/// A list of at most `MAX` items. `null` is read as empty.
#[derive(Debug, derive_more::Deref)]
#[deref(forward)]
pub(crate) struct List<T, const MAX: usize>(pub(crate) Vec<T>);

impl<T, const MAX: usize> Default for List<T, MAX> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<'de, T: Deserialize<'de>, const MAX: usize> Deserialize<'de> for List<T, MAX> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(Self::default())
    }
}

impl<'de, T: Deserialize<'de>, const MAX: usize> Visitor<'de> for List<T, MAX> {
    type Value = Self;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a sequence")
    }

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut items: A) -> Result<Self, A::Error> {
        while let Some(Object(item)) = items.next_element()? {
            if self.0.len() == MAX {
                return Err(A::Error::custom(format!("more than {MAX} of them, which is the limit")));
            }
            self.0.push(item);
        }
        self.0.shrink_to_fit();
        Ok(self)
    }

    fn visit_unit<E: Error>(self) -> Result<Self, E> {
        Ok(self)
    }
}

/// A `T` that is written as a JSON object. serde would also read a struct from an array, and arrays are not counted
/// against the limit on objects.
struct Object<T>(T);

impl<'de, T: Deserialize<'de>> Deserialize<'de> for Object<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        match deserializer.deserialize_map(TextOrVisitor(PhantomData, "an object"))? {
            TextOr::Object(object) => Ok(Self(object)),
            TextOr::Text(_) => Err(D::Error::custom("expected an object")),
        }
    }
}

/// A string or an object.
#[derive(Debug)]
pub(crate) enum TextOr<T> {
    Text(Label),
    Object(T),
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for TextOr<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(TextOrVisitor(PhantomData, "a string or an object"))
    }
}

/// With the words for what it expects.
struct TextOrVisitor<T>(PhantomData<T>, &'static str);

impl<'de, T: Deserialize<'de>> Visitor<'de> for TextOrVisitor<T> {
    type Value = TextOr<T>;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.1)
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<TextOr<T>, E> {
        Ok(TextOr::Text(text.into()))
    }

    fn visit_map<A: MapAccess<'de>>(self, fields: A) -> Result<TextOr<T>, A::Error> {
        T::deserialize(MapAccessDeserializer::new(fields)).map(TextOr::Object)
    }
}

/// A value of any type. Earlier releases ignored the fields of this type, so no value of them may make a plan unreadable.
#[derive(Debug)]
pub(crate) enum AnyValue {
    /// A string, or a number or boolean as it is written.
    Text(Label),
    Other,
}

impl AnyValue {
    /// The text without surrounding spaces, unless it is empty.
    pub(crate) fn text(&self) -> Option<&str> {
        let Self::Text(text) = self else { return None };
        Some(text.trim()).filter(|text| !text.is_empty())
    }
}

impl<'de> Deserialize<'de> for AnyValue {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(AnyValueVisitor)
    }
}

struct AnyValueVisitor;

impl<'de> Visitor<'de> for AnyValueVisitor {
    type Value = AnyValue;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("any value")
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<AnyValue, E> {
        Ok(AnyValue::Text(text.into()))
    }

    fn visit_bool<E: Error>(self, value: bool) -> Result<AnyValue, E> {
        self.visit_str(&value.to_string())
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<AnyValue, E> {
        self.visit_str(&number.to_string())
    }

    fn visit_i64<E: Error>(self, number: i64) -> Result<AnyValue, E> {
        self.visit_str(&number.to_string())
    }

    /// The text of a fraction, such as 1.125, could be read as grouped thousands.
    fn visit_f64<E: Error>(self, number: f64) -> Result<AnyValue, E> {
        if number.fract() == 0.0 { self.visit_str(&number.to_string()) } else { Ok(AnyValue::Other) }
    }

    fn visit_seq<A: SeqAccess<'de>>(self, items: A) -> Result<AnyValue, A::Error> {
        IgnoredAny.visit_seq(items).map(|_| AnyValue::Other)
    }

    fn visit_map<A: MapAccess<'de>>(self, fields: A) -> Result<AnyValue, A::Error> {
        IgnoredAny.visit_map(fields).map(|_| AnyValue::Other)
    }
}
