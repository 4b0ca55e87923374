//! Amounts as the provider writes them: JSON numbers in major units, such as `15000` won or `25.5` dollars.

use std::ops::{Neg, Sub};

use earlybird_text::money::currency_decimals;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de, ser};
use serde_json::Number;

/// The most decimals that a currency has in ISO 4217.
const DECIMALS: u32 = 4;
const PARTS_PER_UNIT: i128 = 10_i128.pow(DECIMALS);

/// An exact amount, in ten-thousandths of a major unit. It has no currency, because most requests name none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Amount(i128);

impl Amount {
    pub const ZERO: Self = Self(0);

    /// The amount in minor units; none for an unknown currency, or if it has more decimals than the currency.
    #[must_use]
    pub fn to_minor(self, currency: &str) -> Option<i64> {
        let parts_per_minor = 10_i128.pow(DECIMALS.checked_sub(currency_decimals(currency)?)?);
        i64::try_from(self.0 / parts_per_minor).ok().filter(|_| self.0 % parts_per_minor == 0)
    }
}

impl From<i64> for Amount {
    fn from(major_units: i64) -> Self {
        Self(i128::from(major_units) * PARTS_PER_UNIT)
    }
}

impl Sub for Amount {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        Self(self.0 - other.0)
    }
}

impl Neg for Amount {
    type Output = Self;

    fn neg(self) -> Self {
        Self(-self.0)
    }
}

impl Serialize for Amount {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.0 % PARTS_PER_UNIT == 0 {
            return serializer
                .serialize_i64(i64::try_from(self.0 / PARTS_PER_UNIT).map_err(ser::Error::custom)?);
        }
        serializer.serialize_f64(format!("{}e-{DECIMALS}", self.0).parse().map_err(ser::Error::custom)?)
    }
}

impl<'de> Deserialize<'de> for Amount {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = Number::deserialize(deserializer)?.to_string();
        let (whole, fraction) = text.split_once('.').unwrap_or((&text, ""));
        let width = DECIMALS as usize;
        let parts = format!("{whole}{fraction:0<width$}").parse().ok().filter(|_| fraction.len() <= width);
        parts.map(Self).ok_or_else(|| de::Error::custom(format!("{text} is not an amount")))
    }
}
