//! Tests of the reader, through seat lists.

use std::io::{Cursor, Write as _};

use encoding_rs::{EUC_KR, SHIFT_JIS, WINDOWS_1251, WINDOWS_1252};

use super::*;

/// Each seat as `line zone/row/seat/category`, or the error.
fn read(file: impl AsRef<[u8]>) -> String {
    let show = |s: &ListedSeat| format!("{} {}/{}/{}/{}", s.line, s.zone, s.row, s.seat, s.category);
    match read_seat_list(file.as_ref(), 10_000) {
        Ok(list) => list.seats.iter().map(show).collect::<Vec<_>>().join(", "),
        Err(error) => error.to_string(),
    }
}

/// A workbook with these sheets. Style 1 is a date and style 2 shows three digits.
fn workbook(sheets: &[&str]) -> Vec<u8> {
    const TYPES: &str = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
    let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
    let mut add = |name: &str, xml: &str| {
        zip.start_file(name, zip::write::SimpleFileOptions::default()).unwrap();
        zip.write_all(xml.as_bytes()).unwrap();
    };
    let (mut list, mut links) = (String::new(), String::new());
    for (n, sheet) in sheets.iter().enumerate() {
        list += &format!(r#"<sheet name="S{n}" sheetId="{n}" r:id="r{n}"/>"#);
        links +=
            &format!(r#"<Relationship Id="r{n}" Type="{TYPES}/worksheet" Target="worksheets/{n}.xml"/>"#);
        add(
            &format!("xl/worksheets/{n}.xml"),
            &format!(r#"<worksheet><dimension ref="A1:XFD1048576"/>{sheet}</worksheet>"#),
        );
    }
    add(
        "_rels/.rels",
        &format!(
            r#"<Relationships><Relationship Id="r" Type="{TYPES}/officeDocument" Target="xl/workbook.xml"/></Relationships>"#
        ),
    );
    add("xl/workbook.xml", &format!(r#"<workbook xmlns:r="{TYPES}"><sheets>{list}</sheets></workbook>"#));
    add("xl/_rels/workbook.xml.rels", &format!("<Relationships>{links}</Relationships>"));
    add(
        "xl/styles.xml",
        r#"<styleSheet><numFmts><numFmt numFmtId="164" formatCode="000"/></numFmts><cellXfs><xf numFmtId="0"/><xf numFmtId="14"/><xf numFmtId="164"/></cellXfs></styleSheet>"#,
    );
    zip.finish().unwrap().into_inner()
}

/// Sheet data from numbered rows with `|` between cells. A cell that starts with `<` is XML.
fn sheet(rows: &[(u32, &str)]) -> String {
    let cell = |text: &str| match text {
        _ if text.starts_with('<') => text.to_owned(),
        _ if text.parse::<f64>().is_ok() => format!("<c><v>{text}</v></c>"),
        _ => format!(r#"<c t="inlineStr"><is><t>{text}</t></is></c>"#),
    };
    let row = |(n, row): &(u32, &str)| {
        format!(r#"<row r="{n}">{}</row>"#, row.split('|').map(cell).collect::<String>())
    };
    format!("<sheetData>{}</sheetData>", rows.iter().map(row).collect::<String>())
}

#[test]
fn separators_line_ends_and_encodings_give_the_same_seats_and_lines() {
    let clean =
        "좌석 배치\n\n구역,열,좌석 번호,등급,비고\n1층,A,1,R석,\"two\nlines\"\n\n,,,,\n 1층 , \"B\",2,S석,";
    for separator in [",", ";", "\t"] {
        for line_end in ["\n", "\r\n", "\r"] {
            let text = clean.replace(',', separator).replace('\n', line_end);
            let marked = format!("\u{feff}{text}");
            for file in [
                text.clone().into_bytes(),
                marked.clone().into_bytes(),
                marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
                marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
                EUC_KR.encode(&text).0.into_owned(),
            ] {
                assert_eq!(read(file), "4 1층/A/1/R석, 8 1층/B/2/S석", "{separator:?} {line_end:?}");
            }
        }
    }
}

#[test]
fn lines_are_counted_across_buffers() {
    let file = format!("row,seat\r\n{}B,\r\n", "가,12\r\n".repeat(9_000));
    assert_eq!(read(file), "line 9002: seat is empty");
}

#[test]
fn header_is_found_in_its_usual_forms() {
    for (file, expected) in [
        ("sep=:\nROW:Seat No.\nA:1", "3 /A/1/"),
        ("Exported,today\nSeat,all\nNo,Seat_Number,Section,Row (front first)\n9,1,Left,A", "4 Left/A/1/"),
        ("```csv\nrow,seat\nA,=\"01\"\nrow,seat\nB,2\n```", "3 /A/01/, 5 /B/2/"),
    ] {
        assert_eq!(read(file), expected);
    }
}

#[test]
fn code_page_is_told_by_evidence() {
    for (encoding, category, expected) in [
        (EUC_KR, "R석", "2 /A/1/R석"),
        (WINDOWS_1252, "Größe", "2 /A/1/Größe"),
        (WINDOWS_1252, "Ángel’s", "2 /A/1/Ángel’s"),
        (WINDOWS_1252, "Café", "2 /A/1/Café"),
        (
            WINDOWS_1252,
            "AÇÃO",
            "line 2 can be Korean (CP949) or Western (CP1252) text; save the file as UTF-8",
        ),
        (WINDOWS_1251, "Партер", "line 2 is not UTF-8, and the file does not look like"),
        (SHIFT_JIS, "指定席", "line 2 is not UTF-8, and the file does not look like"),
    ] {
        let found = read(encoding.encode(&format!("row,seat,category\nA,1,{category}\n")).0);
        assert!(found.starts_with(expected), "{found}");
    }
    assert!(read(b"row,seat\n\xc3\xa9,1\n\xe9,2").starts_with("line 3 is not UTF-8, although"));
}

#[test]
fn coordinates_have_a_decimal_point_or_comma() {
    let positions = |rows: &str| {
        let seats = read_seat_list(format!("row;seat;x;y\n{rows}").as_bytes(), 9).unwrap().seats;
        seats.into_iter().map(|seat| seat.position).collect::<Vec<_>>()
    };
    assert_eq!(positions("A;1;1,5;-2\nA;2;1,250;1.250"), [Some((1.5, -2.0)), Some((1.25, 1250.0))]);
    assert_eq!(positions("A;1;1,250;1,000.5"), [Some((1250.0, 1000.5))]);
    assert_eq!(positions("A;1;1.250;1e2"), [Some((1.25, 100.0))]);
    assert_eq!(positions("A;1;;"), [None]);
}

#[test]
fn wrong_files_are_refused_with_line_and_cause() {
    let long = format!("row,seat\nA,\"{}", "1\n".repeat(1 << 20));
    for (file, expected) in [
        ("", "the file has no rows"),
        ("row,seat\n", "line 1: no seats follow the header"),
        ("row;place\nA;1", "no header row has the column \"seat\": line 1 has [\"row\", \"place\"]"),
        ("row,seat,Seat\nA,1,2", "line 1: two columns are named \"seat\""),
        ("row,seat,x\nA,1,2", "line 1: the header must have both x and y"),
        ("row,seat\nA,1\n\nB,\"2\nC,3\n", "line 4: a double quote is not closed"),
        (&long, "line 2: the row is longer than 1 MiB"),
        ("row,seat,x,y\nA,1,1,5,2,5", "line 2: 6 cells, but the header has 4"),
        ("row;seat;x;y\nA;1;1,250;2", "line 2: x \"1,250\" is ambiguous; write 1250 or 1.250"),
        (
            "row,seat,x,y\nA,1,NaN,1\n,2,1,1\nA,3,1,",
            "line 2: x \"NaN\" is not a number; line 3: row is empty; line 4: y is empty",
        ),
        (&format!("row,seat\n{}", "A,1\n".repeat(10_001)), "line 10002: the list has more than 10000 seats"),
        ("PK\x03\x04cut off", "the file is damaged or is not an xlsx workbook"),
    ] {
        assert!(read(file).starts_with(expected), "{}", read(file));
    }
}

#[test]
fn workbook_is_read_as_it_is_shown() {
    let notes = sheet(&[(1, "Read me")]);
    let seats = sheet(&[
        (1, "Hall"),
        (3, "Zone|Row|Seat"),
        (4, "Stalls|A|1"),
        (5, r#"|A|<c s="2"><v>2</v></c>"#),
        (1_048_576, "|B|3"),
    ]) + r#"<mergeCells><mergeCell ref="A4:A5"/></mergeCells>"#;
    assert_eq!(read(workbook(&[&notes, &seats])), "4 Stalls/A/1/, 5 Stalls/A/002/, 1048576 /B/3/");
    assert!(read(workbook(&[&seats, &seats])).starts_with("the sheets [\"S0\", \"S1\"] each have"));
}

#[test]
fn values_that_a_spreadsheet_has_changed_are_named() {
    let rows = [
        (1, "row|seat"),
        (2, r#"A|<c s="1"><v>38046</v></c>"#),
        (3, r#"A|<c t="e"><v>#N/A</v></c>"#),
        (4, "A|1e17"),
    ];
    let found = read(workbook(&[&sheet(&rows)]));
    for expected in [
        "2: seat is stored as the date 2004-02-29",
        "3: seat has the formula error #N/A",
        "4: seat is a number of more",
    ] {
        assert!(found.contains(expected), "{found}");
    }
}

#[test]
fn workbook_that_unpacks_beyond_the_limit_is_refused() {
    let file = workbook(&[&"<row/>".repeat(400_000)]);
    let options = TableOptions { encoding: None, sheet: None, bytes_max: 1 << 20 };
    let columns = [Column { names: &["row"], is_required: true }];
    let error = read_table(Cursor::new(file), options, &columns, |_| Ok::<(), TableError>(())).unwrap_err();
    assert!(error.to_string().starts_with("the workbook unpacks to more than 1 MiB"), "{error}");
    let file = workbook(&[&sheet(&[(1, &"a".repeat(3 << 20))])]);
    assert!(read(file).starts_with("one value of the workbook unpacks to more than 1 MiB"));
}

#[test]
fn formula_error_in_a_csv_file_makes_the_row_wrong() {
    for error in ["#N/A", "#VALUE!", "#NAME?", "#NV", "#BEZUG!"] {
        let found = read(format!("row,seat\nA,{error}"));
        assert!(found.contains(&format!("line 2: seat has the formula error {error}")), "{found}");
    }
    assert_eq!(read("row,seat\nA,#12"), "2 /A/#12/");
}
