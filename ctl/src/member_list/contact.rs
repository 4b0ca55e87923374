//! The columns of a member list that make a contact.

use earlybird_proto::v1::MemberContact;
use earlybird_tables::{Cell, Column};
use earlybird_text::contacts::{parse_email, parse_phone};
use earlybird_text::names::{Matching, comparison_key};

use super::full_name::NameParts;

const fn optional(field: &'static str, names: &'static [&'static str]) -> Column {
    Column { field, names, is_required: false }
}

/// Mobile numbers come first. Each of the four fields takes the best column that is left.
#[rustfmt::skip]
const PHONE_HEADINGS: &[&str] = &[
    "mobile", "mobile phone", "mobile number", "mobile phone number", "mobile no", "cell", "cell phone", "cell number", "cell phone number",
    "portable", "téléphone portable", "handy", "handynummer", "mobil", "mobiltelefon", "mobiel", "móvil", "celular", "cellulare", "携帯電話",
    "phone", "phone number", "telephone", "tel", "휴대폰", "휴대폰 번호", "휴대전화", "핸드폰", "전화번호", "연락처", "telefon", "teléfono",
    "telefoon", "電話番号", "phone no", "telephone number", "contact number", "telefonnummer", "telefoonnummer", "telefone", "primary phone",
    "phone 1", "phone 1 value", "home phone", "day phone", "evening phone", "landline", "phone 2", "phone 2 value", "work phone",
    "business phone", "billing phone", "default address phone", "telefon privat", "telefon geschäftlich",
];

#[rustfmt::skip]
pub(super) const CONTACT_COLUMNS: [Column; 10] = [
    optional("name", &[
        "full name", "member name", "customer name", "name", "성명", "회원명", "고객명", "이름", "nom", "nombre", "naam", "氏名", "名前", "nome",
        "contact name",
    ]),
    optional("first_name", &[
        "first name", "given name", "forename", "vorname", "prénom", "voornaam", "first", "fname", "first names", "given names", "forenames",
        "customer first name", "billing first name", "fornavn", "förnamn", "imię", "名",
    ]),
    optional("middle_name", &["middle name", "middle names", "middle initial", "middle", "tussenvoegsel"]),
    optional("last_name", &[
        "last name", "family name", "surname", "성", "nachname", "nom de famille", "apellidos", "achternaam", "last", "lname",
        "customer last name", "billing last name", "familienname", "apellido", "cognome", "sobrenome", "efternavn", "etternavn", "efternamn",
        "nazwisko", "姓",
    ]),
    optional("email", &[
        "email", "email address", "mail", "이메일", "이메일 주소", "메일", "email adresse", "courriel", "adresse email", "correo electrónico",
        "メールアドレス", "primary email", "customer email", "contact email", "email 1", "email 1 value", "billing email", "emailadres",
        "adresse mail", "correo", "e-post",
    ]),
    optional("phone", PHONE_HEADINGS),
    optional("phone_2", PHONE_HEADINGS),
    optional("phone_3", PHONE_HEADINGS),
    optional("phone_4", PHONE_HEADINGS),
    optional("language", &["language", "locale", "언어", "sprache", "langue", "idioma", "taal", "言語", "lingua", "preferred language"]),
];

/// The place of the address in [`CONTACT_COLUMNS`].
pub(super) const EMAIL_COLUMN: usize = 4;

/// Each tag with the search keys of its language's names.
#[rustfmt::skip]
const LANGUAGES: [(&str, &[&str]); 9] = [
    ("en", &["english", "영어", "englisch", "anglais"]), ("ko", &["korean", "한국어"]), ("de", &["german", "deutsch"]),
    ("fr", &["french", "francais"]), ("es", &["spanish", "espanol"]), ("it", &["italian", "italiano"]), ("nl", &["dutch", "nederlands"]),
    ("pt", &["portuguese", "portugues"]), ("ja", &["japanese", "日本語"]),
];

/// The contact of a row, if it has one. A cell without a text is left out, and `report` gets its field and its cause.
pub(super) fn read_contact(
    cells: &[Cell],
    has_both_name_parts: bool,
    mut report: impl FnMut(&'static str, String),
) -> Option<MemberContact> {
    let [name, first, middle, last, email, phones @ .., language]: [&str; CONTACT_COLUMNS.len()] =
        std::array::from_fn(|index| {
            remove_export_marks(
                cells[index]
                    .text()
                    .map_err(|cause| report(CONTACT_COLUMNS[index].field, cause))
                    .unwrap_or_default(),
            )
        });
    let language_key = comparison_key(language, Matching::Search);
    let tag =
        LANGUAGES.iter().find(|(_, names)| names.contains(&&*language_key)).map_or(language, |(tag, _)| tag);
    let phones = phones.into_iter().map(unwrap_phone).filter(|phone| !phone.is_empty());
    let contact = MemberContact {
        name: NameParts { name, first, middle, last }.join(has_both_name_parts),
        email: unwrap_email(email).into(),
        phone: phones.min_by_key(|phone| parse_phone(phone).is_err()).unwrap_or_default().into(),
        language: tag.into(),
        overrides_sign_in: false,
    };
    Some(contact).filter(|contact| *contact != MemberContact::default())
}

/// Empty for the words that exports write for a missing value.
pub(super) fn remove_export_marks(text: &str) -> &str {
    match remove_formula_guard(text) {
        "NULL" | "\\N" | "N/A" | "n/a" | "-" => "",
        text => text,
    }
}

/// Exports write `'+44…` or `="020…"` to keep a spreadsheet from computing.
pub(super) fn remove_formula_guard(text: &str) -> &str {
    let is_guarded =
        |rest: &&str| rest.starts_with(|first: char| first.is_ascii_digit() || "+-=@(".contains(first));
    let guarded = text.strip_prefix(['\'', '’']).filter(is_guarded).map(|rest| rest.trim_end_matches('\''));
    guarded.or_else(|| text.strip_prefix("=\"")?.strip_suffix('"')).unwrap_or(text)
}

/// Programs that keep numbers as fractions write `1001` as `1001.0`.
pub(super) fn remove_zero_fraction(text: &str) -> &str {
    text.strip_suffix(".0").filter(|whole| whole.bytes().all(|byte| byte.is_ascii_digit())).unwrap_or(text)
}

fn unwrap_phone(text: &str) -> &str {
    text.strip_prefix("tel:").unwrap_or_else(|| remove_zero_fraction(text))
}

/// The id of a row whose address is its id. Its letter case stays, because a backend may send it so.
pub(super) fn read_address_as_id(text: &str) -> Result<&str, String> {
    let address = unwrap_email(remove_export_marks(text));
    match parse_email(address) {
        Ok(parsed) if !parsed.is_empty() => Ok(address),
        _ => Err(format!("{text:?} is not one e-mail address; --column email= reads it only as an id")),
    }
}

/// The address in `mailto:ada@example.org` or `Ada <ada@example.org>`.
fn unwrap_email(text: &str) -> &str {
    let bracketed =
        text.strip_suffix('>').and_then(|rest| rest.split_once('<')).filter(|(name, _)| !name.contains('@'));
    bracketed.map_or(text, |(_, address)| address).trim_start_matches("mailto:")
}
