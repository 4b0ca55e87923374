//! Checks the form of each field of a request. Whether it makes sense for a performance, the engine decides.

use earlybird_core::members::{LONG_BUYER_BYTES_MAX, stored_buyer_id};
use earlybird_engine::{
    BuyerId, Grade, Millis, Receipt, RefundBy, RequestId, SeatIndex, Seats, Ticket, Timestamp,
};
use earlybird_persistence::RefundAccount;
use earlybird_proto::v1;
use earlybird_text::banks::{BANKS, find_bank};
use earlybird_text::names::{Matching, comparison_key};
use uuid::Uuid;

use super::time::{parse_span, parse_time};
use crate::api::errors::{Problem, Reason};

/// The highest amount in minor units. It is exact in a JavaScript number as well.
pub const AMOUNT_MINOR_MAX: i64 = 1_000_000_000_000;
pub const GRADE_BYTES_MAX: usize = 32;
/// The longest spelling of a grade. Decomposed Hangul has three times the bytes of its syllables.
const GRADE_SPELLING_BYTES_MAX: usize = 4 * GRADE_BYTES_MAX;
/// Room for any spelling of a code of 64 characters.
const TYPED_CODE_BYTES_MAX: usize = 1_024;
const CODE_KEY_BYTES_MAX: usize = 256;
const DISPLAY_NAME_CHARS_MAX: usize = 200;
const PAYMENT_KEY_CHARS_MAX: usize = 200;
/// Texts that are other resources in the provider's URLs, where a payment's key would stand.
const PAYMENT_KEYS_RESERVED: [&str; 4] = [".", "..", "confirm", "orders"];
/// How long a caller may take to say what became of a payment, if they do not say, and the longest.
const SETTLE_WITHIN_USUAL: Millis = Millis(15 * 60_000);
const SETTLE_WITHIN_MAX: Millis = Millis(31 * 24 * 3_600_000);
const RECEIPT_URL_BYTES_MAX: usize = 1_000;
const REASON_CHARS_MAX: usize = 200;
const OPTIONAL_TEXT_CHARS_MAX: usize = 200;
const ACCOUNT_DIGITS_MAX: usize = 20;
const HOLDER_CHARS_MAX: usize = 60;
/// The length of a UUID with its hyphens.
const UUID_BYTES: usize = 36;
/// Most seats in the request of a hold or a refund. It is above any `seats_per_hold_max`, so that callers get the error
/// of that limit. This one only bounds the work on a hostile request.
pub const SEATS_NAMED_MAX: usize = 1_000;
pub const SEATS_BLOCKED_MAX: usize = 10_000;

/// Checks a `buyer_id`, and returns the id under which the buyer is stored.
///
/// # Errors
/// `INVALID_FIELD` when it is empty, too long, or has control characters.
pub fn buyer(text: String) -> Result<BuyerId, Problem> {
    buyer_form(&text).map_err(|what| Problem::invalid_field("buyer_id", what))?;
    // Shrunk first: if the field was sent twice, the string still has the capacity of the longer value.
    Ok(BuyerId(stored_buyer_id(text).into_owned().into_boxed_str().into()))
}

/// Checks a `member_id`, which has the form of a `buyer_id`.
///
/// # Errors
/// `INVALID_FIELD` as for [`buyer`].
pub fn member(text: String) -> Result<earlybird_persistence::BuyerId, Problem> {
    buyer_form(&text).map_err(|what| Problem::invalid_field("member_id", what))?;
    Ok(stored_buyer_id(text).into_owned().into())
}

/// Checks the form of a `buyer_id`.
///
/// # Errors
/// The description for the invalid field.
#[inline]
pub fn buyer_form(text: &str) -> Result<(), String> {
    if text.is_empty() {
        return Err("required".to_owned());
    }
    if text.len() > LONG_BUYER_BYTES_MAX {
        return Err(format!("must have at most {LONG_BUYER_BYTES_MAX} bytes"));
    }
    if has_control_characters(text) {
        return Err("must not have control characters".to_owned());
    }
    Ok(())
}

/// Checks a member grade, and puts its ASCII letters into lower case, as terms store them. A blank text means none.
///
/// # Errors
/// `INVALID_FIELD` when it is too long or has control characters.
pub fn grade(mut text: String) -> Result<Option<Grade>, Problem> {
    if text.trim().is_empty() {
        return Ok(None);
    }
    grade_form(&text).map_err(|what| Problem::invalid_field("grade", what))?;
    text.make_ascii_lowercase();
    Ok(Some(Grade(text.into_boxed_str())))
}

/// Checks the form of a member grade. A longer spelling of a valid grade is valid too.
///
/// # Errors
/// The description for the invalid field.
pub fn grade_form(text: &str) -> Result<(), String> {
    let is_too_long = text.len() > GRADE_BYTES_MAX
        && (text.len() > GRADE_SPELLING_BYTES_MAX
            || comparison_key(text, Matching::Name).len() > GRADE_BYTES_MAX);
    if is_too_long {
        return Err(format!("must have at most {GRADE_BYTES_MAX} bytes"));
    }
    if has_control_characters(text) {
        return Err("must not have control characters".to_owned());
    }
    Ok(())
}

/// Checks an access code as a buyer typed it, and returns its comparison key. A blank text means none.
///
/// # Errors
/// `INVALID_FIELD` for `field` when it is too long or has control characters.
pub fn access_code(field: &'static str, typed: &str) -> Result<Option<Box<str>>, Problem> {
    let typed = typed.trim();
    let key = (typed.len() <= TYPED_CODE_BYTES_MAX).then(|| earlybird_text::codes::code_key(typed));
    let Some(key) = key.filter(|key| key.len() <= CODE_KEY_BYTES_MAX) else {
        return Err(Problem::invalid_field(field, "is too long: a code has at most 64 characters"));
    };
    if has_control_characters(&key) {
        return Err(Problem::invalid_field(field, "must not have control characters"));
    }
    Ok((!typed.is_empty()).then(|| key.into()))
}

/// Checks a `request_id`, which makes retries safe: a UUID with hyphens, in any case, not all zeros.
///
/// # Errors
/// `INVALID_FIELD` otherwise.
pub fn request_id(text: &str) -> Result<RequestId, Problem> {
    if let Some(id) = parse_request_id(text.as_bytes()) {
        return Ok(id);
    }
    match Uuid::try_parse(text) {
        Ok(id) if id.is_nil() => Err(Problem::invalid_field("request_id", "must not be the zero UUID")),
        _ if text.is_empty() => {
            Err(Problem::invalid_field("request_id", "required: a UUID, a new one for each request"))
        }
        _ => Err(Problem::invalid_field(
            "request_id",
            "must be a UUID such as 6f1c2a34-58d7-4b0e-9a3c-2f6d1e0b7c55",
        )),
    }
}

/// A valid `request_id`. None for any other bytes.
#[inline]
#[must_use]
pub fn parse_request_id(text: &[u8]) -> Option<RequestId> {
    // The parser accepts other forms as well; only the one with hyphens has this length.
    let id = Uuid::try_parse_ascii(text).ok().filter(|id| text.len() == UUID_BYTES && !id.is_nil())?;
    Some(RequestId(id.into_bytes()))
}

/// Checks a `request_id`, and returns it as the type of the store.
///
/// # Errors
/// As for [`request_id`].
pub fn stored_request_id(text: &str) -> Result<earlybird_persistence::RequestId, Problem> {
    Ok(earlybird_persistence::RequestId(request_id(text)?.0))
}

/// Checks which fields a request is to change: some of the `accepted` ones.
///
/// # Errors
/// `INVALID_FIELD` when it names none, or another.
pub fn update_mask(mask: Option<prost_types::FieldMask>, accepted: &[&str]) -> Result<Vec<String>, Problem> {
    let fields = mask.unwrap_or_default().paths;
    if fields.is_empty() || fields.iter().any(|field| !accepted.contains(&field.as_str())) {
        let what = format!("must name some of {}", accepted.join(", "));
        return Err(Problem::invalid_field("update_mask", what));
    }
    Ok(fields)
}

/// Checks a name that people see.
///
/// # Errors
/// `INVALID_FIELD` for `field` when it is blank, too long, or has control characters.
pub fn display_name(field: &'static str, name: &str) -> Result<(), Problem> {
    let is_short = name.len() <= DISPLAY_NAME_CHARS_MAX * 4 && name.chars().count() <= DISPLAY_NAME_CHARS_MAX;
    if name.trim().is_empty() || !is_short || has_control_characters(name) {
        let what = format!("must have 1 to {DISPLAY_NAME_CHARS_MAX} characters and no control characters");
        return Err(Problem::invalid_field(field, what));
    }
    Ok(())
}

/// Checks the code of a currency.
///
/// # Errors
/// `INVALID_FIELD` for `field` when there is none of that code.
pub fn currency_code(field: &'static str, code: &str) -> Result<(), Problem> {
    if earlybird_text::money::currency_decimals(code).is_none() {
        return Err(Problem::invalid_field(field, "must be an ISO 4217 code such as KRW"));
    }
    Ok(())
}

/// Checks a list of at most `max` seats.
///
/// # Errors
/// `INVALID_SEATS` when they are more.
pub fn seats(named: &[u32], max: usize) -> Result<Seats, Problem> {
    if named.len() > max {
        let what = format!("{} seats are too many for one request: at most {max}", named.len());
        return Err(Problem::new(Reason::InvalidSeats, "").with_field("seats", what));
    }
    Ok(named.iter().copied().map(SeatIndex).collect())
}

/// Checks the ticket types that were chosen for seats. Which there are, the engine knows.
///
/// # Errors
/// `INVALID_FIELD` when there are too many, or one has a name that no type can have.
pub fn tickets(named: Vec<v1::Ticket>) -> Result<Box<[Ticket]>, Problem> {
    if named.len() > SEATS_NAMED_MAX {
        return Err(Problem::invalid_field("tickets", format!("must be at most {SEATS_NAMED_MAX}")));
    }
    let check = |ticket: v1::Ticket| {
        if !ticket.ticket_type.is_empty() {
            display_name("tickets.ticket_type", &ticket.ticket_type)?;
        }
        Ok(Ticket { seat: SeatIndex(ticket.seat), ticket_type: ticket.ticket_type.into() })
    };
    named.into_iter().map(check).collect()
}

/// Checks an amount in minor units.
///
/// # Errors
/// `INVALID_FIELD` when it is negative.
pub fn amount_minor(amount: i64) -> Result<i64, Problem> {
    if amount < 0 {
        return Err(Problem::invalid_field("amount_minor", "must be 0 or more"));
    }
    Ok(amount)
}

/// Checks the payment provider's key of a payment.
///
/// # Errors
/// `INVALID_FIELD` when it is empty, too long, has other characters than keys have, or is a part of the provider's
/// addresses.
pub fn payment_key(text: String) -> Result<Box<str>, Problem> {
    let field = "payment_key";
    let is_fit = |byte: u8| byte.is_ascii_alphanumeric() || b"_.=-".contains(&byte);
    if !(1..=PAYMENT_KEY_CHARS_MAX).contains(&text.len()) || !text.bytes().all(is_fit) {
        let what =
            format!("must have 1 to {PAYMENT_KEY_CHARS_MAX} ASCII letters, digits, `_`, `.`, `=` and `-`");
        return Err(Problem::invalid_field(field, what));
    }
    // The key becomes a part of the provider's URLs.
    if PAYMENT_KEYS_RESERVED.contains(&text.as_str()) {
        return Err(Problem::invalid_field(field, "is not a valid payment key"));
    }
    Ok(text.into_boxed_str())
}

/// Checks how long a caller may take to say what became of a payment.
///
/// # Errors
/// `INVALID_FIELD` when it is too short or too long.
pub fn settle_within(span: Option<&prost_types::Duration>) -> Result<Millis, Problem> {
    let Some(span) = span else { return Ok(SETTLE_WITHIN_USUAL) };
    let span = parse_span(span, Millis(1_000), SETTLE_WITHIN_MAX, "1 second to 31 days");
    span.map_err(|what| Problem::invalid_field("settle_within", what))
}

/// Checks what a caller says of a payment that they have taken.
///
/// # Errors
/// `INVALID_FIELD` for the first text that is too long, or is no link where one is wanted: pages show it to buyers.
pub fn receipt(merchant_account: &str, url: String) -> Result<Receipt, Problem> {
    let merchant_account = optional_text("merchant_account", merchant_account)?.unwrap_or_default().into();
    let is_link = url.starts_with("https://") && url.bytes().all(|byte| byte.is_ascii_graphic());
    let is_receipt = url.is_empty() || (is_link && url.len() <= RECEIPT_URL_BYTES_MAX);
    if !is_receipt {
        let what = format!("must begin with https:// and have at most {RECEIPT_URL_BYTES_MAX} characters");
        return Err(Problem::invalid_field("receipt_url", what));
    }
    Ok(Receipt { merchant_account, url: url.into() })
}

/// Checks where a provider sends the buyer after a redirect. Any scheme is accepted, because apps have their own.
///
/// # Errors
/// `INVALID_FIELD`.
pub fn return_url(url: String) -> Result<Option<String>, Problem> {
    if url.is_empty() {
        return Ok(None);
    }
    let is_plain = url.len() <= RECEIPT_URL_BYTES_MAX && url.bytes().all(|byte| byte.is_ascii_graphic());
    if !is_plain || !url::Url::parse(&url).is_ok_and(|parsed| parsed.has_authority()) {
        let what = format!(
            "must be an absolute URL of at most {RECEIPT_URL_BYTES_MAX} ASCII characters, without spaces"
        );
        return Err(Problem::invalid_field("return_url", what));
    }
    Ok(Some(url))
}

/// Checks who asks for a refund: a buyer, or an administrator, who alone may set a fee.
///
/// # Errors
/// `INVALID_FIELD` when the buyer has no valid name, a buyer names a fee, or the fee is negative.
pub fn refund_by(buyer_id: String, fee_minor: Option<i64>) -> Result<RefundBy, Problem> {
    match (buyer_id.as_str(), fee_minor) {
        ("", Some(fee_minor)) if fee_minor < 0 => {
            Err(Problem::invalid_field("fee_minor", "must be 0 or more"))
        }
        ("", fee_minor) => Ok(RefundBy::Admin { fee_minor: fee_minor.unwrap_or(0) }),
        (_, Some(_)) => {
            Err(Problem::invalid_field("fee_minor", "is for administrators; leave it out with a buyer_id"))
        }
        (_, None) => buyer(buyer_id).map(RefundBy::Buyer),
    }
}

/// Checks whether a refund is only to be booked, and which way its money has gone.
///
/// # Errors
/// `INVALID_FIELD` when a buyer books a refund, or both ways are named.
pub fn refund_way(by: RefundBy, paid_outside: bool, paid_by_provider: bool) -> Result<RefundBy, Problem> {
    match (by, paid_outside, paid_by_provider) {
        (by, false, false) => Ok(by),
        (_, true, true) => {
            Err(Problem::invalid_field("paid_by_provider", "must not be set together with paid_outside"))
        }
        (RefundBy::Admin { fee_minor }, true, _) => Ok(RefundBy::Outside { fee_minor }),
        (RefundBy::Admin { fee_minor }, _, true) => Ok(RefundBy::AtProvider { fee_minor }),
        _ => {
            let field = if paid_outside { "paid_outside" } else { "paid_by_provider" };
            Err(Problem::invalid_field(field, "is for administrators; leave it out with a buyer_id"))
        }
    }
}

/// Checks the reason of a refund, a pause or a cancellation.
///
/// # Errors
/// `INVALID_FIELD` when it is too long, or has control characters.
pub fn reason(text: &str) -> Result<(), Problem> {
    if text.len() > REASON_CHARS_MAX * 4 || text.chars().count() > REASON_CHARS_MAX {
        return Err(Problem::invalid_field(
            "reason",
            format!("must have at most {REASON_CHARS_MAX} characters"),
        ));
    }
    if has_control_characters(text) {
        return Err(Problem::invalid_field("reason", "must not have control characters"));
    }
    Ok(())
}

/// Checks a short text that may be left out: an empty one means none.
///
/// # Errors
/// `INVALID_FIELD` for `field` when it is too long, or has control characters.
pub fn optional_text<'t>(field: &'static str, text: &'t str) -> Result<Option<&'t str>, Problem> {
    let is_short =
        text.len() <= OPTIONAL_TEXT_CHARS_MAX * 4 && text.chars().count() <= OPTIONAL_TEXT_CHARS_MAX;
    if !is_short || has_control_characters(text) {
        let what =
            format!("must have at most {OPTIONAL_TEXT_CHARS_MAX} characters, and no control characters");
        return Err(Problem::invalid_field(field, what));
    }
    Ok(Some(text).filter(|text| !text.is_empty()))
}

/// A text of any number of lines.
pub(crate) fn lines(field: &'static str, text: &str, chars_max: usize) -> Result<(), Problem> {
    if text.chars().nth(chars_max).is_some() {
        return Err(Problem::invalid_field(field, format!("must have at most {chars_max} characters")));
    }
    if text.split(['\n', '\r', '\t']).any(has_control_characters) {
        return Err(Problem::invalid_field(
            field,
            "must have no control characters besides line breaks and tabs",
        ));
    }
    Ok(())
}

/// Checks a period from `from_time` until just before `to_time`, each of which may be left out.
///
/// # Errors
/// `INVALID_FIELD` for the first of them that is not a time, or for the end of a period without a moment.
pub fn period(
    from: Option<&prost_types::Timestamp>,
    to: Option<&prost_types::Timestamp>,
) -> Result<(Option<Timestamp>, Option<Timestamp>), Problem> {
    let parse = |field, time: Option<&prost_types::Timestamp>| {
        time.map(parse_time).transpose().map_err(|what| Problem::invalid_field(field, what))
    };
    let (from, to) = (parse("from_time", from)?, parse("to_time", to)?);
    if from.zip(to).is_some_and(|(from, to)| to <= from) {
        return Err(Problem::invalid_field("to_time", "must be after from_time"));
    }
    Ok((from, to))
}

/// Checks the bank account for a refund.
///
/// # Errors
/// `INVALID_FIELD` for the first part that is invalid.
pub fn refund_account(wire: v1::RefundAccount) -> Result<RefundAccount, Problem> {
    let v1::RefundAccount { bank_code, account_number, holder_name } = wire;
    let Some(bank) = find_bank(&bank_code) else {
        let known = Vec::from_iter(
            BANKS.iter().map(|bank| format!("{} ({}, {})", bank.english, bank.korean, bank.code)),
        );
        let what =
            format!("must be the code, or the English or Korean name, of one of: {}", known.join(", "));
        return Err(Problem::invalid_field("refund_account.bank_code", what));
    };
    let is_number = account_number.bytes().all(|byte| byte.is_ascii_digit());
    if !is_number || !(1..=ACCOUNT_DIGITS_MAX).contains(&account_number.len()) {
        let what = format!("must have 1 to {ACCOUNT_DIGITS_MAX} digits, without spaces or hyphens");
        return Err(Problem::invalid_field("refund_account.account_number", what));
    }
    let is_short =
        holder_name.len() <= HOLDER_CHARS_MAX * 4 && holder_name.chars().count() <= HOLDER_CHARS_MAX;
    if holder_name.trim().is_empty() || !is_short || has_control_characters(&holder_name) {
        let what = format!("must have 1 to {HOLDER_CHARS_MAX} characters, none of them a control character");
        return Err(Problem::invalid_field("refund_account.holder_name", what));
    }
    Ok(RefundAccount {
        bank_code: bank.code.as_str().into(),
        account_number: account_number.into(),
        holder_name: holder_name.into(),
    })
}

#[inline]
pub(crate) fn has_control_characters(text: &str) -> bool {
    // Unicode has some more that end a line, or turn round what stands behind them, also in the lists of operators.
    let is_control = |character: char| {
        character.is_control() || matches!(character, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
    };
    !is_printable_ascii(text.as_bytes()) && text.chars().any(is_control)
}

/// Nearly every text is. Eight bytes are checked at once, and the last eight may overlap the others.
#[inline]
fn is_printable_ascii(text: &[u8]) -> bool {
    const ONES: u64 = u64::from_ne_bytes([1; 8]);
    let Some(last) = text.last_chunk() else { return text.iter().all(|byte| matches!(byte, b' '..=b'~')) };
    // A byte below the space gets its top bit by the subtraction, and DEL by the addition.
    let is_printable = |bytes: &[u8; 8]| {
        let word = u64::from_ne_bytes(*bytes);
        (word | word.wrapping_sub(ONES * 0x20) | word.wrapping_add(ONES)) & (ONES * 0x80) == 0
    };
    is_printable(last) && text.as_chunks().0.iter().all(is_printable)
}

/// None for an empty id, which an administrator or the box office sends.
pub(crate) fn buyer_if_named(id: String) -> Result<Option<BuyerId>, Problem> {
    (!id.is_empty()).then(|| buyer(id)).transpose()
}

/// The order and the secret in the token of a transfer.
pub(crate) fn transfer_token(token: &str) -> Result<(earlybird_engine::OrderId, Box<str>), Problem> {
    let parsed = earlybird_proto::names::parse_transfer_token(token.trim());
    let (order, secret) =
        parsed.ok_or_else(|| Problem::invalid_field("token", "must be the token of a transfer"))?;
    Ok((earlybird_engine::OrderId(order), secret.into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_byte_that_is_not_printable_is_seen_at_any_place() {
        for (length, filler) in (1..26).flat_map(|length| [(length, b' '), (length, b'~')]) {
            for (place, byte) in (0..length).flat_map(|place| (0..=u8::MAX).map(move |byte| (place, byte))) {
                let mut text = vec![filler; length];
                text[place] = byte;
                assert_eq!(is_printable_ascii(&text), matches!(byte, b' '..=b'~'), "{text:?}");
            }
        }
    }

    #[test]
    fn buyers() {
        for good in ["a", "buyer-1", "구매자", "a b", &"x".repeat(64)] {
            assert_eq!(buyer(good.to_owned()).map(|buyer| buyer.0).ok().as_deref(), Some(good));
        }
        let roomy = String::with_capacity(100_000) + &"x".repeat(36);
        assert_eq!(buyer(roomy).map(|buyer| buyer.0.capacity()).ok(), Some(36));
        for bad in ["", "a\n", "\0", "\u{85}", "a\u{7f}", &"x".repeat(256), &"é".repeat(128)] {
            assert!(buyer(bad.to_owned()).is_err(), "{bad:?}");
        }
        // They would turn round what stands behind them.
        for control in ["\u{202a}", "\u{202e}", "\u{2066}", "\u{2069}"] {
            assert!(buyer(format!("a{control}b")).is_err(), "{control:?}");
        }
    }

    #[test]
    fn grades_are_lower_case() {
        assert_eq!(grade(String::new()).ok(), Some(None));
        assert_eq!(grade("VIP".to_owned()).ok(), Some(Some(Grade("vip".into()))));
        assert!(grade("x".repeat(33)).is_err());
        assert!(grade("v\tip".to_owned()).is_err());
    }

    #[test]
    fn masks() {
        let accepted = ["display_name", "time_zone"];
        let read = |paths: &[&str]| {
            let paths = paths.iter().map(|path| (*path).to_owned()).collect();
            update_mask(Some(prost_types::FieldMask { paths }), &accepted)
        };
        assert_eq!(read(&["time_zone"]).ok(), Some(vec!["time_zone".to_owned()]));
        for bad in [&[][..], &["capacity"], &["time_zone", "capacity"]] {
            assert!(read(bad).is_err(), "{bad:?}");
        }
        assert!(update_mask(None, &accepted).is_err());
    }

    #[test]
    fn request_ids() {
        let id = Uuid::from_u128(0x6f1c_2a34_58d7_4b0e_9a3c_2f6d_1e0b_7c55);
        let text = id.hyphenated().to_string();
        assert_eq!(request_id(&text).ok(), Some(RequestId(*id.as_bytes())));
        assert_eq!(request_id(&text.to_uppercase()).ok(), Some(RequestId(*id.as_bytes())));
        for bad in [
            "",
            "x",
            &id.simple().to_string(),
            &id.urn().to_string(),
            &id.braced().to_string(),
            &Uuid::nil().to_string(),
            &text[1..],
            &format!("{text} "),
        ] {
            assert!(request_id(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn receipts() {
        let check = |account: &str, url: &str| receipt(account, url.to_owned()).map_err(|it| it.message);
        let url = "https://pay.example/receipts/1";
        assert_eq!(check("hall-2", url), Ok(Receipt { merchant_account: "hall-2".into(), url: url.into() }));
        assert_eq!(check("", ""), Ok(Receipt::default()));
        for bad in [
            "javascript:alert(1)",
            "http://pay.example",
            "https://a b",
            &format!("{url}{}", "x".repeat(1_000)),
        ] {
            assert!(check("", bad).is_err(), "{bad}");
        }
        assert!(check(&"x".repeat(201), "").is_err());
    }

    #[test]
    fn refund_accounts() {
        let account = |bank_code: &str, account_number: &str, holder_name: &str| {
            let (bank_code, account_number) = (bank_code.to_owned(), account_number.to_owned());
            v1::RefundAccount { bank_code, account_number, holder_name: holder_name.to_owned() }
        };
        let kept = refund_account(account("우리은행", "00123456789", "김토스")).expect("it is fit");
        assert_eq!((&*kept.bank_code, &*kept.account_number), ("20", "00123456789"));
        for (field, bad) in [
            ("bank_code", account("", "1", "Ann")),
            ("bank_code", account("999", "1", "Ann")),
            ("bank_code", account(&"2".repeat(21), "1", "Ann")),
            ("account_number", account("20", "", "Ann")),
            ("account_number", account("20", "123-45", "Ann")),
            ("account_number", account("20", &"1".repeat(21), "Ann")),
            ("holder_name", account("20", "1", " ")),
            ("holder_name", account("20", "1", "A\nnn")),
            ("holder_name", account("20", "1", &"열".repeat(61))),
        ] {
            let problem = refund_account(bad).expect_err("it is not fit");
            assert!(format!("{problem:?}").contains(&format!("refund_account.{field}")), "{problem:?}");
        }
    }

    #[test]
    fn payment_keys() {
        for good in
            ["k", "tviva20240213121757MvuS8", "sim.done-REJECT_CARD_PAYMENT.1", "a=b_c", &"k".repeat(200)]
        {
            assert_eq!(payment_key(good.to_owned()).ok().as_deref(), Some(good));
        }
        for bad in
            ["", "k\n", "a/b", "a b", "a?b", "a%2Fb", "열", ".", "..", "confirm", "orders", &"k".repeat(201)]
        {
            assert!(payment_key(bad.to_owned()).is_err(), "{bad:?}");
        }
    }

    #[test]
    fn bounds() {
        assert!(seats(&vec![1; SEATS_NAMED_MAX], SEATS_NAMED_MAX).is_ok());
        assert!(seats(&vec![1; SEATS_NAMED_MAX + 1], SEATS_NAMED_MAX).is_err());
        assert!(amount_minor(0).is_ok() && amount_minor(i64::MAX).is_ok() && amount_minor(-1).is_err());
        assert!(reason("").is_ok() && reason(&"r".repeat(201)).is_err());
    }
}
