//! The fields of a contact. Each parser returns the form to store, in which an empty text means that the field is not known. An error
//! completes a sentence that begins with the field's name, and never quotes the value.

use unicode_normalization::UnicodeNormalization as _;

use crate::names::is_invisible;

const NAME_CHARS_MAX: usize = 200;
/// The limits of RFC 5321.
const EMAIL_BYTES_MAX: usize = 254;
const LOCAL_PART_BYTES_MAX: usize = 64;
const PHONE_CHARS_MAX: usize = 40;
const LANGUAGE_BYTES_MAX: usize = 35;
/// Longer input is refused before it is normalised.
const TYPED_BYTES_MAX: usize = 4_096;

/// A person's name on one line, without the characters that would change the direction of the text around it.
///
/// # Errors
/// It is too long, or has control characters other than white space.
pub fn parse_name(typed: &str) -> Result<String, &'static str> {
    const TOO_LONG: &str = "must have at most 200 characters";
    if typed.len() > TYPED_BYTES_MAX {
        return Err(TOO_LONG);
    }
    // Persian and Indic names need the two joiners.
    let is_kept = |sign: &char| {
        matches!(sign, '\u{200c}' | '\u{200d}')
            || !(is_invisible(*sign) || matches!(sign, '\u{2066}'..='\u{2069}'))
    };
    let visible: String = typed.chars().filter(is_kept).nfc().collect();
    let name = visible.split_whitespace().collect::<Vec<_>>().join(" ");
    if name.contains(char::is_control) {
        return Err("must not have control characters");
    }
    if name.chars().count() > NAME_CHARS_MAX { Err(TOO_LONG) } else { Ok(name) }
}

/// An address with its domain in lower case and in Unicode.
///
/// # Errors
/// It is not one address with an unquoted local part and a domain name.
pub fn parse_email(typed: &str) -> Result<String, &'static str> {
    const INVALID: &str = "must be one e-mail address, such as kim@example.com";
    const TOO_LONG: &str = "must have at most 254 bytes, and at most 64 before the @";
    if typed.len() > TYPED_BYTES_MAX {
        return Err(TOO_LONG);
    }
    let visible = straighten(typed);
    if visible.trim().is_empty() {
        return Ok(String::new());
    }
    let (local, domain) = visible.trim().split_once('@').ok_or(INVALID)?;
    let is_allowed = |sign: char| match sign {
        _ if sign.is_ascii() => sign.is_ascii_alphanumeric() || "!#$%&'*+-/=?^_`{|}~".contains(sign),
        // Quotes, brackets and symbols come from the text around a copied address.
        '\u{a1}'..='\u{bf}' | '\u{2000}'..='\u{2bff}' | '\u{3001}' | '\u{3008}'..='\u{301f}' | '\u{fffd}' => {
            false
        }
        _ => !sign.is_control() && !sign.is_whitespace(),
    };
    if !local.split('.').all(|atom| !atom.is_empty() && atom.chars().all(is_allowed)) {
        return Err(INVALID);
    }
    let ascii = idna::domain_to_ascii_strict(domain).map_err(|_| INVALID)?;
    if ascii.rsplit_once('.').is_none_or(|(_, top)| top.bytes().all(|byte| byte.is_ascii_digit())) {
        return Err(INVALID);
    }
    let email = format!("{local}@{}", idna::domain_to_unicode(&ascii).0);
    let bytes = email.len().max(local.len() + 1 + ascii.len());
    if local.len() > LOCAL_PART_BYTES_MAX || bytes > EMAIL_BYTES_MAX { Err(TOO_LONG) } else { Ok(email) }
}

/// Undoes what keyboards and word processors make of ASCII: full-width forms, ligatures, curly apostrophes and dashes.
fn straighten(typed: &str) -> String {
    let plain = |sign: char| match sign {
        '’' | '‘' | 'ʼ' | '´' | '′' => '\'',
        '\u{2010}'..='\u{2015}' | '\u{2212}' => '-',
        '。' => '.',
        other => other,
    };
    // Other compatibility forms, such as those of Thai, spell another mailbox.
    let unfold = |sign: char| {
        Some(String::from_iter([plain(sign)].into_iter().nfkc().map(plain)))
            .filter(|text| text.is_ascii())
            .unwrap_or(sign.into())
    };
    String::from_iter(typed.chars().filter(|sign| !is_invisible(*sign)).nfc().map(unfold)).nfc().collect()
}

/// The form in which parsed addresses are compared.
#[must_use]
pub fn email_key(email: &str) -> String {
    email.to_lowercase()
}

/// The mailbox that a parsed address most likely reaches: without case, a `+tag`, and the dots of Gmail. Two people can have one key, so it
/// counts purchases and never grants access. The migration `mailboxes.sql` has the same rule.
#[must_use]
pub fn mailbox_key(email: &str) -> String {
    let key = email_key(email);
    let Some((local, domain)) = key.split_once('@') else { return key };
    let name = local.split_once('+').map(|(name, _)| name).filter(|name| !name.is_empty()).unwrap_or(local);
    match domain {
        "gmail.com" | "googlemail.com" => format!("{}@gmail.com", name.replace('.', "")),
        _ => format!("{name}@{domain}"),
    }
}

/// A parsed address with its domain in Punycode, which every mail server accepts.
#[must_use]
pub fn email_for_smtp(email: &str) -> String {
    let parts =
        email.split_once('@').and_then(|(local, domain)| Some((local, idna::domain_to_ascii(domain).ok()?)));
    parts.map_or_else(|| email.to_owned(), |(local, domain)| format!("{local}@{domain}"))
}

/// A phone number as it was written, in ASCII.
///
/// # Errors
/// It has other characters, or too few or too many digits.
pub fn parse_phone(typed: &str) -> Result<String, &'static str> {
    const INVALID: &str = "must have 3 to 20 digits, with only spaces and + - . / ( ) between them";
    if typed.len() > TYPED_BYTES_MAX {
        return Err(INVALID);
    }
    let phone = straighten(typed).split_whitespace().collect::<Vec<_>>().join(" ");
    let is_valid = phone.len() <= PHONE_CHARS_MAX
        && phone.chars().all(|sign| sign.is_ascii_digit() || " +-./()".contains(sign))
        && (3..=20).contains(&phone.chars().filter(char::is_ascii_digit).count());
    if phone.is_empty() || is_valid { Ok(phone) } else { Err(INVALID) }
}

/// A language tag with its first part in lower case.
///
/// # Errors
/// It does not have the form of a tag.
pub fn parse_language(typed: &str) -> Result<String, &'static str> {
    const INVALID: &str = "must be a language tag, such as ko or en-GB";
    let tag =
        Some(typed.trim()).filter(|tag| tag.len() <= LANGUAGE_BYTES_MAX).ok_or(INVALID)?.replace('_', "-");
    let (language, rest) = tag.split_at(tag.find('-').unwrap_or(tag.len()));
    let is_part =
        |part: &str| (1..=8).contains(&part.len()) && part.bytes().all(|byte| byte.is_ascii_alphanumeric());
    let is_valid = (2..=3).contains(&language.len())
        && language.bytes().all(|byte| byte.is_ascii_alphabetic())
        && rest.split('-').skip(1).all(is_part);
    if tag.is_empty() || is_valid { Ok(language.to_ascii_lowercase() + rest) } else { Err(INVALID) }
}

/// Panics if a parser accepts a text that could leave its line, or changes its own result.
#[cfg(any(test, feature = "fuzzing"))]
pub fn check_typed_field(typed: &str) {
    for parse in [parse_name, parse_email, parse_phone, parse_language] {
        if let Ok(stored) = parse(typed) {
            assert!(!stored.contains(char::is_control), "{stored:?}");
            assert_eq!(parse(&stored).as_ref(), Ok(&stored));
        }
    }
    let mailbox = mailbox_key(&parse_email(typed).unwrap_or_default());
    assert_eq!(mailbox_key(&mailbox), mailbox);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn name_stays_on_one_line_and_keeps_its_markup_as_text() {
        assert_eq!(parse_name(" Kim\r\nBcc:  x ").unwrap(), "Kim Bcc: x");
        assert_eq!(parse_name("<b>Jose\u{301}</b>\u{202e}").unwrap(), "<b>José</b>");
        assert_eq!(parse_name("\u{2067}محمد\u{200c}علی").unwrap(), "محمد\u{200c}علی");
        assert!(parse_name("a\0b").is_err());
        assert!(parse_name(&"김".repeat(200)).is_ok() && parse_name(&"김".repeat(201)).is_err());
    }

    #[test]
    fn spellings_of_a_domain_give_one_address() {
        for typed in ["Kim@예시.한국", " Kim@XN--VV4B11D.xn--3e0b707e\u{200b} "] {
            let email = parse_email(typed).unwrap();
            assert_eq!(email, "Kim@예시.한국");
            assert_eq!(email_for_smtp(&email), "Kim@xn--vv4b11d.xn--3e0b707e");
        }
        assert_eq!(email_key(&parse_email("José+1@Example.com").unwrap()), "josé+1@example.com");
    }

    #[test]
    fn address_is_straightened() {
        for (typed, email) in [
            ("o’dwyer@example.org", "o'dwyer@example.org"),
            ("ｉｄａ＠ｅｘａｍｐｌｅ。ｏｒｇ", "ida@example.org"),
            ("oﬃce–1@a‐b.example", "office-1@a-b.example"),
        ] {
            assert_eq!(parse_email(typed).as_deref(), Ok(email));
        }
        assert!(parse_email("“ida@example.org").is_err() && parse_email("ida，x@example.org").is_err());
    }

    #[test]
    fn anything_but_one_address_is_refused() {
        let long = format!("{}@example.com", "a".repeat(65));
        for typed in [
            "kim",
            "@example.com",
            "kim@",
            "kim@example",
            "kim@example.com.",
            "a..b@example.com",
            "kim@127.0.0.1",
            &long,
            "a@example.com,b@example.com",
            "Kim <kim@example.com>",
            "kim@example.com\r\nBcc: x",
            "a b@example.com",
        ] {
            assert!(parse_email(typed).is_err(), "{typed}");
        }
    }

    #[test]
    fn phones_and_languages_are_read_as_people_write_them() {
        assert_eq!(parse_phone("０１０–1234–5678").unwrap(), "010-1234-5678");
        assert_eq!(parse_phone("+44 (0)20  7946 0018").unwrap(), "+44 (0)20 7946 0018");
        assert!(parse_phone("1.01235E+9").is_err() && parse_phone("-").is_err());
        assert_eq!(parse_language(" KO_KR").unwrap(), "ko-KR");
        assert!(parse_language("Korean").is_err() && parse_language("en-").is_err());
    }

    #[test]
    fn parsing_a_stored_field_changes_nothing() {
        for typed in
            ["", " ", "a\u{301}\u{200b}\u{301}", "É@Ü.de", "+８２ 10", "EN_gb", "a\u{85}b", "İ@example.com"]
        {
            check_typed_field(typed);
        }
    }
}
