//! Converts amounts. This server counts in the minor units of ISO 4217, and Stripe differs for a few currencies.

use earlybird_text::money::currency_decimals;

/// Stripe's decimals less those of ISO 4217. It counts ISK and UGX in hundredths that must be 0, and MGA in whole units.
fn find_shift(currency: &str) -> Option<i32> {
    let ours = currency_decimals(currency)?;
    let theirs = match currency {
        "ISK" | "UGX" => 2,
        "MGA" => 0,
        _ => ours,
    };
    Some(theirs.cast_signed() - ours.cast_signed())
}

/// None if the result is no whole number, or too large.
fn shift_decimals(amount: i64, shift: i32) -> Option<i64> {
    let factor = 10_i64.pow(shift.unsigned_abs());
    if shift >= 0 { amount.checked_mul(factor) } else { (amount % factor == 0).then_some(amount / factor) }
}

/// `currency` is in capitals.
pub(super) fn to_stripe(amount_minor: i64, currency: &str) -> Option<i64> {
    shift_decimals(amount_minor, find_shift(currency)?)
}

/// `currency` is as Stripe writes it.
pub(super) fn from_stripe(amount: i64, currency: &str) -> Result<i64, String> {
    let minor = find_shift(&currency.to_ascii_uppercase()).and_then(|shift| shift_decimals(amount, -shift));
    minor.filter(|minor| *minor >= 0).ok_or_else(|| format!("{amount} {currency} is no amount"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_keep_their_value_both_ways() {
        for (currency, minor, theirs) in [
            ("EUR", 1_050, 1_050),
            ("JPY", 500, 500),
            ("KRW", 55_000, 55_000),
            ("HUF", 1_045, 1_045),
            ("ISK", 5, 500),
            ("UGX", 5, 500),
            ("MGA", 500, 5),
        ] {
            assert_eq!(to_stripe(minor, currency), Some(theirs), "{currency}");
            assert_eq!(from_stripe(theirs, &currency.to_lowercase()), Ok(minor), "{currency}");
        }
    }

    #[test]
    fn every_currency_without_decimals_at_stripe_is_sent_in_whole_units() {
        for currency in "BIF CLP DJF GNF JPY KMF KRW MGA PYG RWF VND VUV XAF XOF XPF".split(' ') {
            let unit = 10_i64.pow(currency_decimals(currency).unwrap());
            assert_eq!(to_stripe(7 * unit, currency), Some(7), "{currency}");
        }
    }

    #[test]
    fn fractions_and_unknown_currencies_are_refused() {
        assert_eq!([to_stripe(550, "MGA"), to_stripe(i64::MAX, "ISK"), to_stripe(1, "XYZ")], [None; 3]);
        assert!(
            [from_stripe(550, "isk"), from_stripe(-1, "eur"), from_stripe(1, "xyz")]
                .iter()
                .all(Result::is_err)
        );
    }
}
