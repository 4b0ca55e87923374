//! Amounts of money in major units, as people and spreadsheets write them. The decimals of a currency come from ISO 4217.

use iso_currency::Currency;
use unicode_normalization::UnicodeNormalization as _;

use crate::decimals::{DecimalFault, scale_decimal};

/// The signs that are written after an amount in place of its symbol.
const UNIT_WORDS: [(&str, &str); 4] = [("KRW", "원"), ("JPY", "円"), ("CNY", "元"), ("TWD", "元")];

/// The currencies that Toss Payments charges.
pub const TOSS_CURRENCIES: [&str; 3] = ["KRW", "USD", "JPY"];

/// Why a text is not an amount.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AmountError {
    #[error("{0:?} is not an ISO 4217 currency code")]
    Currency(String),
    #[error("{0:?} is not an amount; write digits with an optional decimal point, such as 1250 or 25.50")]
    Syntax(String),
    #[error("{0:?} may have thousands or decimals; write it like 1250 or 1.25")]
    Ambiguous(String),
    #[error("{text:?} has too many decimals: {currency} has {decimals}")]
    Decimals { text: String, currency: String, decimals: u32 },
    #[error("{0:?} is too large")]
    TooLarge(String),
}

/// The number of decimals of a currency; none for an unknown code. Units without a minor unit, such as gold, have 0.
#[must_use]
pub fn currency_decimals(currency: &str) -> Option<u32> {
    Some(Currency::from_code(currency)?.exponent().unwrap_or(0).into())
}

/// Every currency code with its decimals, in alphabetical order.
pub fn all_currencies() -> impl Iterator<Item = (String, u32)> {
    let letters = || 'A'..='Z';
    let codes = letters()
        .flat_map(move |a| letters().flat_map(move |b| letters().map(move |c| String::from_iter([a, b, c]))));
    codes.filter_map(|code| currency_decimals(&code).map(|decimals| (code, decimals)))
}

/// An amount in major units, with all its decimals and no grouping: 2550 in USD is `25.50`. An unknown currency has no
/// decimals.
#[must_use]
pub fn format_amount(amount_minor: impl Into<i128>, currency: &str) -> String {
    let (amount_minor, decimals) = (amount_minor.into(), currency_decimals(currency).unwrap_or(0));
    if decimals == 0 {
        return amount_minor.to_string();
    }
    let (sign, size, unit) =
        (if amount_minor < 0 { "-" } else { "" }, amount_minor.unsigned_abs(), 10_u128.pow(decimals));
    format!("{sign}{}.{:02$}", size / unit, size % unit, decimals as usize)
}

/// The reverse of [`format_amount`]. It also reads `12,50` and `€1.250,00`, but not `1,250`, which differs between countries.
///
/// # Errors
/// See [`AmountError`].
pub fn parse_amount(text: &str, currency: &str) -> Result<i64, AmountError> {
    let decimals = currency_decimals(currency).ok_or_else(|| AmountError::Currency(currency.to_owned()))?;
    let (plain, symbol) = (
        String::from_iter(text.nfkc()),
        Currency::from_code(currency).map(|found| found.symbol().symbol).unwrap_or_default(),
    );
    let word = UNIT_WORDS.iter().find(|(code, _)| *code == currency).map_or("", |(_, word)| word);
    let bare = [currency, &symbol, word].iter().fold(plain.trim(), |rest, unit| {
        rest.strip_prefix(unit).or(rest.strip_suffix(unit)).unwrap_or(rest).trim()
    });
    // Price lists write `12,-` for a whole amount.
    let bare = bare.strip_suffix(['-', '–']).and_then(|rest| rest.strip_suffix([',', '.'])).unwrap_or(bare);
    let (sign, number) = bare.strip_prefix('-').map_or(("", bare), |number| ("-", number));
    let digits = scale_decimal(number, decimals as usize).map_err(|fault| match fault {
        DecimalFault::Syntax => AmountError::Syntax(text.to_owned()),
        DecimalFault::Ambiguous => AmountError::Ambiguous(text.to_owned()),
        DecimalFault::Decimals => {
            AmountError::Decimals { text: text.to_owned(), currency: currency.to_owned(), decimals }
        }
    })?;
    format!("{sign}{digits}").parse().map_err(|_| AmountError::TooLarge(text.to_owned()))
}

/// The sentence that tells a venue how much its balance at the provider lacks, from the waiting refunds with their currencies.
pub fn describe_top_up<'c>(refunds: impl Iterator<Item = (i64, &'c str)>) -> Option<String> {
    let mut sums = std::collections::BTreeMap::<&str, i64>::new();
    for (amount_minor, currency) in refunds {
        let sum = sums.entry(currency).or_default();
        *sum = sum.saturating_add(amount_minor);
    }
    let sums: Vec<_> = sums
        .into_iter()
        .map(|(currency, sum)| format!("{} {currency}", format_amount(sum, currency)))
        .collect();
    (!sums.is_empty())
        .then(|| format!("Refunds wait for funds. Top up your balance at the provider: {}", sums.join(", ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_have_the_decimals_of_iso_4217() {
        for (minor, currency, text) in [
            (2_550, "USD", "25.50"),
            (-5, "EUR", "-0.05"),
            (50_000_000, "IDR", "500000.00"),
            (99_000, "KRW", "99000"),
            (1_005, "KWD", "1.005"),
        ] {
            assert_eq!(format_amount(minor, currency), text);
        }
        assert_eq!(parse_amount(" 600000 ", "IDR"), Ok(60_000_000));
        assert_eq!(parse_amount("25.5", "USD"), Ok(2_550));
    }

    #[test]
    fn typed_number_is_read_if_it_has_one_meaning() {
        for line in include_str!("../tests/typed_numbers.tsv").lines() {
            let [typed, unit, expected] = line.split('\t').collect::<Vec<_>>()[..] else { panic!("{line}") };
            let read = if unit == "%" {
                crate::decimals::parse_percent(typed, 3).map(i64::from)
            } else {
                parse_amount(typed, unit).ok()
            };
            assert_eq!(read, expected.parse().ok(), "{line}");
        }
    }

    #[test]
    fn every_currency_round_trips() {
        assert!(all_currencies().count() > 150);
        let mut state = 36_i64;
        for (currency, _) in all_currencies() {
            let drawn = (0..64).map(|shift| {
                state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
                state >> shift
            });
            for minor in drawn.chain([0, i64::MIN, i64::MAX]) {
                assert_eq!(
                    parse_amount(&format_amount(minor, &currency), &currency),
                    Ok(minor),
                    "{currency}"
                );
            }
        }
    }

    #[test]
    fn ambiguous_or_impossible_amount_is_refused() {
        for (text, currency, cause) in [
            ("1,250", "USD", "thousands or decimals"),
            ("", "USD", "not an amount"),
            ("0.125", "EUR", "EUR has 2"),
            ("99.5", "KRW", "KRW has 0"),
            ("99999999999999999999", "KRW", "too large"),
            ("1", "WON", "ISO 4217"),
        ] {
            assert!(parse_amount(text, currency).unwrap_err().to_string().contains(cause), "{text}");
        }
    }
}
