use clap::Parser;

use super::*;

#[derive(Parser)]
struct Flags {
    #[command(flatten)]
    list: MemberList,
}

/// Each member as `id|name|email|phone` with its grade and birth date, or the cause why its row is wrong.
fn read(text: &str, flags: &str) -> (Vec<String>, MemberListReport) {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, text).unwrap();
    let mut list = Flags::parse_from(
        ["import", file.path().to_str().unwrap()].into_iter().chain(flags.split_whitespace()),
    )
    .list;
    list.has_both_name_parts = list.read(|_| Ok(())).unwrap().has_both_name_parts;
    let mut rows = Vec::new();
    let report = list.read(|row| {
        rows.push(row.map_or_else(
            |fault| fault.cause,
            |(_, member)| {
                let contact = member.contact.unwrap_or_default();
                [member.member_id, contact.name, contact.email, contact.phone].join("|")
                    + &member.grade
                    + &member.birth_date
            },
        ));
        Ok(())
    });
    (rows, report.unwrap())
}

#[test]
fn one_column_is_the_id_and_the_address() {
    for flags in ["--id-column Email", "--id-column Email --column email=Email", "--column member_id=e-mail"]
    {
        assert_eq!(
            read("Name,Email,Tier\nAda,a@x.example,gold", flags).0,
            ["a@x.example|Ada|a@x.example|gold"]
        );
    }
    assert_eq!(read("Name,Mobile\nAda,555 0123", "--id-column Mobile").0, ["555 0123|Ada||555 0123"]);
    assert!(read("id,Name\na@x.example,Ada", "").1.notes.concat().contains("--column email="));
}

#[test]
fn parts_of_a_name_are_joined_as_its_language_does() {
    for (header, row, name) in [
        ("Vorname;Name", "Jan;Jansen", "Jan Jansen"),
        ("Vorname;Name", "Thomas;Thomas", "Thomas Thomas"),
        ("Vorname;Name", "Jan;JANSEN, JAN", "JANSEN, JAN"),
        ("Nombre;Apellidos", "Martina;Martin", "Martina Martin"),
        ("Name;First;Last", "Dr Ada King;Ada;King", "Dr Ada King"),
        ("Name;First;Last", "Ada;Ada;", "Ada"),
        ("Name;First;Last", ";Ada;NULL", "Ada"),
        ("Voornaam;Tussenvoegsel;Achternaam", "Olaf;van der;Berg", "Olaf van der Berg"),
        ("성;이름", "김;민지", "김민지"),
        ("성;이름", "김;김민지", "김민지"),
        ("성;이름", "정;유정", "정유정"),
        ("姓;名", "山田;太郎", "山田太郎"),
    ] {
        assert_eq!(read(&format!("id;{header}\n1;{row}"), "").0, [format!("1|{name}||")]);
    }
}

#[test]
fn cells_are_read_as_exports_write_them() {
    let list = "id,Phone,Cell Phone,Email\n1,555 0100,'+44 20 7946 0018,mailto:a@x.example\n2,=\"0205550100\",,B <b@x.example>\n3,2125550100.0,none,";
    assert_eq!(
        read(list, "").0,
        ["1||a@x.example|+44 20 7946 0018", "2||b@x.example|0205550100", "3|||2125550100"]
    );
    let outlook = "id,Business Phone,Home Phone,Mobile Phone,Primary Phone\n1,555 0111,,,";
    assert_eq!(read(outlook, "").0, ["1|||555 0111"]);
    assert_eq!(read(list, "--column phone=").0[0], "1||a@x.example|");
}

#[test]
fn cells_that_are_left_out_are_counted() {
    let rows = String::from_iter((0..137).map(|number| format!("a{number},#N/A\nb{number},none\n")));
    let (_, report) = read(&format!("id,email\nc1,a@x.example\nc1,a@x.example\nc2,A@x.example\n{rows}"), "");
    assert_eq!(Vec::from_iter(report.left_out), [("email", 274)]);
}

#[test]
fn rounded_id_is_refused_in_each_notation() {
    for id in ["4.81527E+11", "7.30264e+11", "7,30264e+11", "7.30264E11", "7e+11"] {
        assert!(read(&format!("id;tier\n{id};gold"), "").0[0].contains("rounded"), "{id}");
    }
    assert!(!["12E4", "1.5", "e.1", "1E-5"].into_iter().any(is_rounded_number));
}

#[test]
fn id_loses_the_marks_of_its_export() {
    assert_eq!(read("Customer ID\n'7302641234567\n'tHart7", "").0, ["7302641234567|||", "'tHart7|||"]);
    assert_eq!(read("id,tier\n1001.0,\nv1.0,", "").0, ["1001|||", "v1.0|||"]);
    let list = "Email,Tier\nmailto:a@x.example,gold\nCy <C@x.example>,gold\nN/A,gold\nInfo Requested,gold";
    let (rows, _) = read(list, "--id-column Email");
    assert_eq!(rows[..2], ["a@x.example||a@x.example|gold", "C@x.example||C@x.example|gold"]);
    assert_eq!(rows.iter().filter(|row| row.contains("is not one e-mail address")).count(), 2, "{rows:?}");
    assert_eq!(read(list, "--id-column Email --column email=").0[3], "Info Requested|||gold");
}

#[test]
fn missing_grade_or_year_keeps_no_member_out() {
    let file = "id,tier,birthday\n1,NULL,0/0/00\n2,-,0000-00-00\n3,N/A,03/25\n4,,--03-25\n5,,NULL";
    let (rows, report) = read(file, "");
    assert_eq!(rows, ["1|||", "2|||", "3|||", "4|||", "5|||"]);
    assert_eq!(Vec::from_iter(report.left_out), [("birth_date", 2)]);
    assert_eq!(read("id,tier,birthday\n1,gold,2004-02-29", "").0, ["1|||gold2004-02-29"]);
}
