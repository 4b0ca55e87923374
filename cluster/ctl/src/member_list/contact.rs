//! The columns of a member list that make a contact.

use earlybird_proto::v1::MemberContact;
use earlybird_tables::{Cell, Column};

const fn optional(field: &'static str, names: &'static [&'static str]) -> Column {
    Column { field, names, is_required: false }
}

#[rustfmt::skip]
pub(super) const CONTACT_COLUMNS: [Column; 6] = [
    optional("name", &["full name", "member name", "customer name", "name", "성명", "회원명", "고객명", "이름", "nom", "nombre", "naam", "氏名", "名前"]),
    optional("first_name", &["first name", "given name", "forename", "vorname", "prénom", "voornaam"]),
    optional("last_name", &["last name", "family name", "surname", "성", "nachname", "nom de famille", "apellidos", "achternaam"]),
    optional("email", &[
        "email", "email address", "mail", "이메일", "이메일 주소", "메일", "email adresse", "courriel", "adresse email", "correo electrónico",
        "メールアドレス",
    ]),
    optional("phone", &[
        "mobile", "mobile phone", "mobile number", "phone", "phone number", "telephone", "tel", "휴대폰", "휴대폰 번호", "휴대전화", "핸드폰",
        "전화번호", "연락처", "telefon", "teléfono", "telefoon", "電話番号",
    ]),
    optional("language", &["language", "locale", "언어", "sprache", "langue", "idioma", "taal", "言語"]),
];

/// The contact of a row, if it has one. A cell without a text is left out, and `report` gets its cause.
pub(super) fn read_contact(cells: &[Cell], mut report: impl FnMut(String)) -> Option<MemberContact> {
    let [name, first, last, email, phone, language] = std::array::from_fn(|index| {
        cells[index]
            .text()
            .map_err(|cause| report(format!("{} {cause}", CONTACT_COLUMNS[index].field)))
            .unwrap_or_default()
    });
    let language = match language.to_lowercase().as_str() {
        "english" | "영어" => "en",
        "korean" | "한국어" => "ko",
        _ => language,
    };
    let contact = MemberContact {
        name: join_name(name, first, last),
        email: email.into(),
        phone: phone.into(),
        language: language.into(),
    };
    Some(contact).filter(|contact| *contact != MemberContact::default())
}

/// Beside a column for one part, the column "name" has the other part or the whole name. A Korean name starts with the family name.
fn join_name(name: &str, first: &str, last: &str) -> String {
    let [given, family] = [first, last].map(|part| if part.is_empty() { name } else { part });
    if name.contains(given) && name.contains(family) {
        return name.to_owned();
    }
    let is_korean = given.chars().chain(family.chars()).all(|sign| matches!(sign, '가'..='힣'));
    if is_korean { format!("{family}{given}") } else { format!("{given} {family}").trim().to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_of_a_name_are_joined_as_its_language_does() {
        for (name, first, last, whole) in [
            ("Ada King", "", "", "Ada King"),
            ("", "Ada", "King", "Ada King"),
            ("Müller", "Jörg", "", "Jörg Müller"),
            ("Dr Ada King", "Ada", "King", "Dr Ada King"),
            ("민지", "", "김", "김민지"),
            ("", "Ada", "", "Ada"),
        ] {
            assert_eq!(join_name(name, first, last), whole);
        }
    }
}
