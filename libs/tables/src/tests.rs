//! Tests of the reader, through seat lists.

use std::io::{Cursor, Write as _};

use encoding_rs::{EUC_KR, Encoding, SHIFT_JIS, UTF_8, WINDOWS_1251, WINDOWS_1252};

use super::*;

/// Each seat as `line zone/row/seat/category`, or the error.
fn read(file: impl AsRef<[u8]>) -> String {
    read_with(file, &ListOptions::default())
}

fn read_with(file: impl AsRef<[u8]>, options: &ListOptions) -> String {
    let show = |s: &ListedSeat| format!("{} {}/{}/{}/{}", s.line, s.zone, s.row, s.seat, s.category);
    match read_seat_list(file.as_ref(), options, 10_000) {
        Ok(list) => list.seats.iter().map(show).collect::<Vec<_>>().join(", "),
        Err(error) => error.to_string(),
    }
}

fn notes(file: impl AsRef<[u8]>) -> Vec<String> {
    read_seat_list(file.as_ref(), &ListOptions::default(), 10_000).unwrap().notes
}

fn with_columns(columns: &[&str]) -> ListOptions {
    ListOptions { columns: columns.iter().map(ToString::to_string).collect(), ..ListOptions::default() }
}

const IDS: ListKind<1> = ListKind {
    columns: [Column { field: "id", names: &["id", "member"], is_required: true }],
    key: 0,
    bytes_max: 1 << 20,
};

/// The ids of a list with one column and then the notes, or the error.
fn read_ids(file: impl AsRef<[u8]>, options: &ListOptions) -> String {
    let mut ids = Vec::new();
    let report = read_table(Cursor::new(file), &IDS, options, |row| {
        ids.push(row.cells.and_then(|[id]| id.text().map(str::to_owned)).unwrap_or_else(|cause| cause));
        Ok::<(), TableError>(())
    });
    report.map_or_else(
        |error| error.to_string(),
        |report| [vec![ids.join(" ")], report.notes].concat().join("; "),
    )
}

/// A workbook with these sheets, of which those that start with a space are hidden. Style 1 is a date, style 2 shows three digits,
/// style 3 shows FAN and five digits, and style 4 is struck through.
fn workbook(sheets: &[&str]) -> Vec<u8> {
    const TYPES: &str = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
    let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
    let mut add = |name: &str, xml: &str| {
        zip.start_file(name, zip::write::SimpleFileOptions::default()).unwrap();
        zip.write_all(xml.as_bytes()).unwrap();
    };
    let (mut list, mut links) = (String::new(), String::new());
    for (n, sheet) in sheets.iter().enumerate() {
        let state = if sheet.starts_with(' ') { "hidden" } else { "visible" };
        list += &format!(r#"<sheet name="S{n}" state="{state}" sheetId="{n}" r:id="r{n}"/>"#);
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
        r#"<styleSheet><numFmts><numFmt numFmtId="164" formatCode="000"/><numFmt numFmtId="165" formatCode="&quot;FAN&quot;00000"/></numFmts><fonts><font><b/></font><font><strike/></font></fonts><cellXfs><xf numFmtId="0"/><xf numFmtId="14"/><xf numFmtId="164"/><xf numFmtId="165"/><xf numFmtId="0" fontId="1"/></cellXfs></styleSheet>"#,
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

fn save_seat(encoding: &'static Encoding, category: &str) -> Vec<u8> {
    encoding.encode(&format!("row,seat,category\r\nA,1,{category}\r\n")).0.into_owned()
}

#[test]
fn one_word_shows_a_korean_or_western_code_page() {
    for (encoding, words) in [
        (EUC_KR, &["R석", "1층", "가열", "김민준", "허희철", "홍훈", "똠방각하"][..]),
        (WINDOWS_1252, &["Größe", "Ángel’s", "Café", "AÇÃO", "Ibáñez", "£20", "O’Brien", "Anaïs Bœuf"]),
    ] {
        for word in words {
            let (file, name) = (save_seat(encoding, word), encoding.name());
            assert_eq!(read(&file), format!("2 /A/1/{word}"));
            assert!(notes(file)[0].starts_with(&format!("the text is read as {name}, as in [{word:?}]")));
        }
    }
    assert!(notes(save_seat(UTF_8, "R석")).is_empty());
}

#[test]
fn text_that_fits_two_code_pages_needs_a_named_encoding() {
    for (encoding, name, word) in [
        (EUC_KR, "CP949", "A석"),
        (EUC_KR, "cp949", "가"),
        (WINDOWS_1252, "latin1", "Álvaro Ruiz"),
        (encoding_rs::WINDOWS_1250, "cp1250", "Łukasz Wałęsa Małgorzata Dąbrowska"),
        (WINDOWS_1251, "cp1251", "Партер"),
        (SHIFT_JIS, "shift_jis", "指定席"),
    ] {
        let file = encoding.encode(&format!("id\n{word}\n")).0.into_owned();
        let refusal = read_ids(&file, &ListOptions::default());
        assert!(refusal.starts_with("the text can be Korean (CP949) or "), "{refusal}");
        let options = ListOptions { encoding: Some(name.parse().unwrap()), ..ListOptions::default() };
        assert_eq!(read_ids(&file, &options), word);
    }
}

#[test]
fn long_list_in_another_latin_code_page_is_not_taken_for_western() {
    for (encoding, names) in [
        (encoding_rs::WINDOWS_1250, "Łukasz Wiśniewski\nŻaneta Dąbrowska\nPaweł Zieliński\n"),
        (encoding_rs::WINDOWS_1254, "Ayşe Yılmaz\nÇağla Doğan\nİbrahim Kılıç\n"),
    ] {
        let file = encoding.encode(&format!("id\n{}", names.repeat(10))).0.into_owned();
        let refusal = read_ids(file, &ListOptions::default());
        assert!(refusal.starts_with("the text can be windows-1252 or "), "{refusal}");
    }
}

#[test]
fn utf8_beside_a_code_page_is_refused() {
    for (encoding, in_code_page, in_utf8) in
        [(WINDOWS_1252, "François\nMüller\nZoë", "José"), (EUC_KR, "김민준\n최수진\n박서연", "골드")]
    {
        let file = [b"id\n", &*encoding.encode(in_code_page).0, b"\n", in_utf8.as_bytes()].concat();
        let refusal = read_ids(file, &ListOptions::default());
        assert_eq!(refusal, "line 5 is UTF-8, but other lines are not; save the file as UTF-8");
    }
}

#[test]
fn encoding_is_guessed_from_the_first_text_outside_ascii() {
    let ascii = format!("id\n{}", "ann\n".repeat(30_000));
    let late = read_ids(EUC_KR.encode(&format!("{ascii}김민준\n")).0, &ListOptions::default());
    assert!(late.contains("ann 김민준; the text is read as EUC-KR"));
    let damaged = [format!("id\n{}", "Zoé\n".repeat(30_000)).as_bytes(), b"Zo\xe9\n"].concat();
    assert_eq!(
        read_ids(damaged, &ListOptions::default()),
        "line 30002 is not valid UTF-8; save the file as UTF-8"
    );
}

#[test]
fn coordinates_have_a_decimal_point_or_comma() {
    let positions = |rows: &str| {
        let seats = read_seat_list(format!("row;seat;x;y\n{rows}").as_bytes(), &ListOptions::default(), 9)
            .unwrap()
            .seats;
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
        ("row;chair\nA;1", "no header row has the column \"seat\": line 1 has [\"row\", \"chair\"]"),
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
    let error = read_ids(file, &ListOptions::default());
    assert!(error.starts_with("the workbook unpacks to more than 1 MiB"), "{error}");
    let file = workbook(&[&sheet(&[(1, &"a".repeat(3 << 20))])]);
    assert!(read(file).starts_with("one value of the workbook unpacks to more than 1 MiB"));
}

#[test]
fn file_that_is_slow_to_read_is_refused_early() {
    let (unclosed, bomb, many) = ("<a>".repeat(400_000), "<a/>".repeat(2_200_000), vec![""; 513]);
    for (file, cause) in [
        (workbook(&[&unclosed]), "more than 100000 unclosed tags"),
        (workbook(&[&bomb]), "the workbook unpacks to more than 8 MiB"),
        (workbook(&many), "the workbook has 513 sheets"),
        (format!("{}\n", ",".repeat(100_000)).repeat(30).into_bytes(), "no header"),
    ] {
        let error = read(file);
        assert!(error.contains(cause), "{error}");
    }
}

#[test]
fn heading_with_a_remark_is_in_doubt_beside_another_for_its_field() {
    let file = "Row,Seat,Category (old),Grade\nA,1,S,R";
    assert!(read(file).ends_with("may have the category; choose one with --column category=HEADING"));
    assert_eq!(read_with(file, &with_columns(&["category=Grade"])), "2 /A/1/R");
    assert_eq!(read("Row,Seat,Category (old)\nA,1,S"), "2 /A/1/S");
}

#[test]
fn formula_error_in_a_csv_file_makes_the_row_wrong() {
    for error in ["#N/A", "#VALUE!", "#NAME?", "#NV", "#BEZUG!"] {
        let found = read(format!("row,seat\nA,{error}"));
        assert!(found.contains(&format!("line 2: seat has the formula error {error}")), "{found}");
    }
    assert_eq!(read("row,seat\nA,#12"), "2 /A/#12/");
}

#[test]
fn every_sheet_is_read_or_named() {
    let stalls = sheet(&[(1, "zone|row|seat|category|capacity"), (2, "1F|A|1|R|")]);
    let balcony = sheet(&[(1, "zone|row|seat|category"), (2, "2F|A|1|S")]);
    let both = workbook(&[&stalls, &balcony]);
    assert!(
        read(&both).starts_with(r#"the sheets ["S0", "S1"] each have"#) && read(&both).ends_with("--sheet")
    );
    assert_eq!(
        read_with(&both, &ListOptions { sheet: Some("s1".into()), ..ListOptions::default() }),
        "2 2F/A/1/S"
    );
    let file = workbook(&[&sheet(&[(1, "2F|A|1|S")]), &stalls, &format!(" {balcony}"), &sheet(&[])]);
    assert_eq!(notes(file), [r#"sheets that are not read (2): "S0", "S2" (hidden)"#]);
    let refusal = read(workbook(&[&sheet(&[(1, "Read me")]), &format!(" {balcony}")]));
    assert!(
        refusal.starts_with(r#"sheet "S0": no header row"#) && refusal.contains(r#""S1" (hidden)"#),
        "{refusal}"
    );
}

#[test]
fn every_column_and_row_is_read_or_named() {
    let file = "Town hall,,,\nzone,row,seat,price,\nStalls,A,1,9,aisle\nStalls,Total,1,9\n구역,열,좌석,,\nCircle,A,1,9,\n\
                Total seats,,2,18\nPrices include VAT,,,,\n";
    assert_eq!(read(file), "3 Stalls/A/1/, 6 Circle/A/1/");
    assert_eq!(
        notes(file),
        [
            r#"columns that are not read (2): "price", column E"#,
            r#"lines above the header, which are not read (1): line 1 "Town hall""#,
            r#"lines that look like totals or notes, and are not read (3): line 4 "Stalls, Total, 1, 9", line 7 "Total seats, 2, 18", line 8 "Prices include VAT""#,
            r#"lines that repeat the header, and are not read (1): line 5 "구역, 열, 좌석""#,
        ]
    );
    assert_eq!(read("zone,row,seat\nTotal Stand,1,1"), "2 Total Stand/1/1/");
    assert!(
        read("row,seat\nA,1\nUpper circle\nA,1").starts_with("line 3: a text stands above further seats")
    );
    let joined = format!("row,seat\n{}seat,row\n1,B", "A,1\n".repeat(60));
    assert!(read(joined).starts_with("line 62: another table starts here"));
}

#[test]
fn row_that_is_unlike_the_others_is_named() {
    for (last, is_named) in
        [("734", true), ("Ende", true), ("ann@example.org", true), ("ABCDEF", false), ("AB9999", false)]
    {
        let found = read_ids(format!("id\nAB1001\nAB1002\nAB1003\n{last}"), &ListOptions::default());
        let note = if is_named {
            format!("; lines that are unlike the others, but are read (1): line 5 {last:?}")
        } else {
            String::new()
        };
        assert_eq!(found, format!("AB1001 AB1002 AB1003 {last}{note}"));
    }
    let struck = workbook(&[&sheet(&[(1, "id"), (2, "7"), (3, r#"<c s="4"><v>8</v></c>"#)])]);
    assert!(read_ids(&struck, &ListOptions::default()).starts_with("7 a value is struck through"));
    assert_eq!(read_ids(struck, &ListOptions { reads_all_rows: true, ..ListOptions::default() }), "7 8");
    let numbers: String = (1..=1_000).map(|number| format!("{number}\n")).collect();
    assert!(read_ids(format!("id\n{numbers}"), &ListOptions::default()).ends_with("999 1000"));
    assert_eq!(read_ids("id\nAnn Lee\nBob Ray", &ListOptions::default()), "Ann Lee Bob Ray");
}

#[test]
fn header_in_doubt_is_refused_until_its_line_is_named() {
    for (file, line, expected) in [
        ("id,kind\nann,Member\nbob,Guest", 1, "ann bob"),
        ("Member,Spring\nname,id\nAnn,m1", 2, "m1"),
        ("id,\nm1,note\nm2,note", 1, "m1 m2"),
        ("m1\nid\nm2", 2, "m2"),
        ("id,m1,m2\nname,Ann,Bob\nmember,yes,no", 1, "name"),
    ] {
        let refusal = read_ids(file, &ListOptions::default());
        assert!(
            refusal.starts_with("the header is in doubt") && refusal.contains("--header-line"),
            "{refusal}"
        );
        let found = read_ids(file, &ListOptions { header_line: Some(line), ..ListOptions::default() });
        assert_eq!(found.split(';').next(), Some(expected));
    }
    assert!(read_ids("id,kind\nann,Member\nbob,Member", &ListOptions::default()).starts_with("ann bob;"));
    let nowhere = ListOptions { header_line: Some(2), ..ListOptions::default() };
    assert_eq!(read_ids("id\n\nm1", &nowhere), "line 2 is empty, so it is not the header");
}

#[test]
fn headings_are_known_or_chosen() {
    for header in ["Bereich;Reihe;Platz;Kategorie", "section_name;row_name;seat_num;price_zone_name"] {
        assert_eq!(read(format!("{header}\nParkett;A;1;PK1")), "2 Parkett/A/1/PK1");
    }
    let file = "Tier,Row,Chair (old),Chair (new),Grade\nCircle,A,9,1,R";
    for (columns, expected) in [
        (&["zone=tier", "seat=Chair (new)"][..], "2 Circle/A/1/R"),
        (&["seat=chair (old)", "category="], "2 /A/9/"),
        (&["seat=chair"], "line 1: two columns are named"),
        (&["seat=Stool"], "no header row has the column \"Stool\""),
        (
            &["chair=seat"],
            "the column \"chair=seat\" must be FIELD=HEADING, with one of the fields zone, row",
        ),
        (&["seat="], "the column \"seat=\" needs a heading"),
        (&["zone=Tier", "category=Tier"], "the column \"category=Tier\" repeats"),
    ] {
        let found = read_with(file, &with_columns(columns));
        assert!(found.starts_with(expected), "{found}");
    }
    assert!(read(file).ends_with("--column seat=HEADING names another"));
}

#[test]
fn id_has_the_text_of_its_number_format() {
    let rows = [
        (1, "id"),
        (2, r#"<c s="3"><v>734</v></c>"#),
        (3, r#"<c s="3"><v>7.5</v></c>"#),
        (4, "<c><f>A2+1</f><v/></c>"),
    ];
    let found = read_ids(workbook(&[&sheet(&rows)]), &ListOptions::default());
    assert!(found.starts_with("FAN00734 is the number 7.5 with the format"), "{found}");
    assert!(found.contains("is a formula without a saved result"), "{found}");
}

#[test]
fn fraction_is_no_capacity_and_no_thousands() {
    let capacity = |file: &[u8]| {
        let list = read_seat_list(file, &ListOptions::default(), 9).map_err(|error| error.to_string());
        list.map(|list| list.standing_areas[0].capacity)
            .map_err(|error| error.starts_with("line 2: capacity"))
    };
    for number in ["125.125", "1.125"] {
        let file = workbook(&[&sheet(&[(1, "category|capacity"), (2, &format!("GA|{number}"))])]);
        assert_eq!(capacity(&file), Err(true));
    }
    for (separator, text, expected) in [
        (',', "125.125", Err(true)),
        (';', "125.125", Err(true)),
        (',', "1.125", Err(true)),
        (';', "1,125", Err(true)),
        (',', "1,125", Ok(1_125)),
        (';', "1.125", Ok(1_125)),
        (',', "1.500", Ok(1_500)),
    ] {
        assert_eq!(
            capacity(format!("category{separator}capacity\nGA{separator}\"{text}\"").as_bytes()),
            expected,
            "{text}"
        );
    }
    let file = workbook(&[&sheet(&[(1, "row|seat|x|y"), (2, "A|1|125.125|0,5")])]);
    assert_eq!(
        read_seat_list(&file, &ListOptions::default(), 9).unwrap().seats[0].position,
        Some((125.125, 0.5))
    );
}
