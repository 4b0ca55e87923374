//! The one rule by which a typed text finds a buyer, in lists of orders and of contacts.

use crate::names::{Matching, comparison_key};

const PHONE_DIGITS_MIN: usize = 3;
/// A longer number may have a country code or a trunk prefix, so only its end is compared.
const PHONE_DIGITS_COMPARED: usize = 9;
/// Shorter texts would be a part of most booking references.
const REFERENCE_PART_MIN: usize = 4;

/// A typed text in the forms that are compared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BuyerSearch {
    /// The comparison key of the text.
    pub key: String,
    /// The digits, if the text looks like a phone number; otherwise the key.
    pub phone_key: String,
}

impl BuyerSearch {
    #[must_use]
    pub fn new(typed: &str) -> Self {
        let key = comparison_key(typed, Matching::Search);
        let digits: String = key.chars().filter(char::is_ascii_digit).collect();
        let is_phone = digits.len() >= PHONE_DIGITS_MIN
            && !key.contains(|sign: char| sign.is_alphabetic() || sign == '@');
        let end = &digits[digits.len().saturating_sub(PHONE_DIGITS_COMPARED)..];
        Self { phone_key: if is_phone { end.to_owned() } else { key.clone() }, key }
    }

    /// Whether it finds the contact with this [`contact_search_text`].
    #[must_use]
    pub fn finds_contact(&self, search_text: &str) -> bool {
        search_text.contains(&self.key) || search_text.contains(&self.phone_key)
    }

    /// The key, if it is compared with booking references.
    #[must_use]
    pub fn reference_part(&self) -> Option<&str> {
        let has_letter = self.key.contains(|sign: char| sign.is_ascii_alphabetic());
        (has_letter && self.key.len() >= REFERENCE_PART_MIN).then_some(&self.key)
    }
}

/// The text in which a search looks for a contact. No key has a line break, so a match stays within one field.
#[must_use]
pub fn contact_search_text(name: &str, email: &str, phone: &str) -> String {
    let digits: String = phone.chars().filter(char::is_ascii_digit).collect();
    format!(
        "{}\n{}\n{digits}",
        comparison_key(name, Matching::Search),
        comparison_key(email, Matching::Search)
    )
}

#[must_use]
pub fn write_booking_reference(letters: &str, order: u64) -> String {
    format!("{letters}-{order}")
}

/// The letters and the order number of a booking reference, typed in any case and with or without its hyphen.
#[must_use]
pub fn parse_booking_reference(typed: &str) -> Option<(String, u64)> {
    let key = comparison_key(typed, Matching::Search).replace([' ', '-'], "");
    let (letters, number) = key.split_at(key.find(|sign: char| !sign.is_ascii_alphabetic())?);
    let is_formed = letters.len() >= REFERENCE_PART_MIN && number.bytes().all(|byte| byte.is_ascii_digit());
    Some((letters.to_ascii_uppercase(), number.parse().ok().filter(|_| is_formed)?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn part_of_a_name_an_address_or_a_phone_number_finds_a_contact() {
        for phone in ["010-1234-5678", "+82 10 1234 5678"] {
            let text = contact_search_text("José 김민지", "Jose.K@Example.com", phone);
            for typed in
                ["JOSE", "민지", "k@exam", "5678", "1234 5678", "01012345678", "+82-10-1234-5678", "１２３４"]
            {
                assert!(BuyerSearch::new(typed).finds_contact(&text), "{typed} in {phone}");
            }
            for typed in ["김민지 jose", "9999", "room 1234", "%"] {
                assert!(!BuyerSearch::new(typed).finds_contact(&text), "{typed} in {phone}");
            }
        }
    }

    #[test]
    fn booking_reference_is_read_as_it_is_said() {
        for typed in ["CMRT-17", "cmrt 17", "C M R T 1 7", "ｃｍｒｔ17"] {
            assert_eq!(parse_booking_reference(typed), Some(("CMRT".to_owned(), 17)), "{typed}");
        }
        for typed in ["", "CMRT", "17", "A-17", "CMRT+17", "CMRT-17b", "CMRT-99999999999999999999", "cmrt김"]
        {
            assert_eq!(parse_booking_reference(typed), None, "{typed}");
        }
    }
}
