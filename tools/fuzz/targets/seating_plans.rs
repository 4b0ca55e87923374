//! Seating plans as JSON, and seat lists as CSV and xlsx.

#![cfg_attr(feature = "libfuzzer", no_main)]

use std::io::{Cursor, Write as _};

use earlybird_engine::SeatIndex;
use earlybird_plans::{SeatingHints, Venue, import_plan};
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

earlybird_fuzz::target!(SEEDS, |file| {
    // A changed zip file fails its checksum, so the fuzzer changes the sheet and the workbook is packed here.
    if file.starts_with(b"<sheetData>") {
        check_import(&pack_workbook(file, b"000"));
    } else if let Some(format) = file.strip_prefix(b"format:") {
        check_import(&pack_workbook(SHEET.as_bytes(), format));
    } else {
        check_import(file);
    }
});

/// A file is refused with a reason, or gives a venue that the engine accepts and that a node reads back from the store.
fn check_import(file: &[u8]) {
    let venue = match import_plan(file, &SeatingHints::default()) {
        Ok(imported) => imported.venue,
        Err(error) => return assert!(!error.message.is_empty()),
    };
    assert_eq!(venue.layout.0.check(), Ok(()));
    assert!((0..).map(SeatIndex).take(venue.capacity()).all(|seat| venue.seat(seat).is_some()));
    let stored = postcard::to_vec(&venue).expect("a venue can be written");
    let body: Venue = postcard::from_bytes(&stored).expect("a venue can be read");
    let mut read = Venue { areas: venue.areas.clone(), extension: venue.extension.clone(), ..body };
    assert_eq!(read.complete_layout(), Ok(()));
    assert_eq!(read, venue);
}

/// `format` is the number format of style 2.
fn pack_workbook(sheet: &[u8], format: &[u8]) -> Vec<u8> {
    const TYPES: &str = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
    let link = |kind: &str, target: &str| {
        format!(
            r#"<Relationships><Relationship Id="r" Type="{TYPES}/{kind}" Target="{target}"/></Relationships>"#
        )
    };
    let workbook = format!(
        r#"<workbook xmlns:r="{TYPES}"><sheets><sheet name="S" sheetId="1" r:id="r"/></sheets></workbook>"#
    );
    let before_format = r#"<styleSheet><numFmts><numFmt numFmtId="164" formatCode=""#;
    let after_format = r#""/></numFmts>
        <cellXfs><xf numFmtId="0"/><xf numFmtId="14"/><xf numFmtId="164"/></cellXfs></styleSheet>"#;
    let parts: [(&str, Vec<u8>); 5] = [
        ("_rels/.rels", link("officeDocument", "xl/workbook.xml").into()),
        ("xl/_rels/workbook.xml.rels", link("worksheet", "worksheets/1.xml").into()),
        ("xl/workbook.xml", workbook.into()),
        ("xl/styles.xml", [before_format.as_bytes(), format, after_format.as_bytes()].concat()),
        ("xl/worksheets/1.xml", [b"<worksheet>", sheet, b"</worksheet>"].concat()),
    ];
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in parts {
        let options = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
        zip.start_file(name, options).expect("the name is new");
        zip.write_all(&content).expect("a vector takes bytes");
    }
    zip.finish().expect("a vector takes bytes").into_inner()
}

const SEEDS: [&str; 9] = [
    include_str!("../../../venues/club.json"),
    r#"{"front":{"x":0,"y":-9},"wheelchair_categories":["W"],"categories":[{"name":"R"},{"name":"W"}],"zones":[{"name":"Stalls","rows":[
        {"row_number":"A","row_label":"Row %s","position":{"x":0,"y":70},"seats":[
        {"seat_guid":"a","seat_number":"1","position":{"x":0,"y":0},"category":"W"},
        {"seat_guid":"b","seat_number":2,"position":{"x":25,"y":0},"category":"R","companion":true}]},
        {"row_number":"B","seats":[{"seat_number":"1","position":{"x":0,"y":99.5}}]}]}]}"#,
    r#"{"front":"Stage","zones":[{"name":"Hall","position":{"x":1,"y":2},"areas":[
        {"shape":"rectangle","rotation":30,"rectangle":{"width":75,"height":20},"text":{"text":"Stage","size":10}},
        {"shape":"circle","text":"Floor","position":{"x":900,"y":0},"circle":{"radius":100},"capacity":9,"category":"GA"},
        {"shape":"ellipse","ellipse":{"radius":{"x":9,"y":5}}},
        {"shape":"polygon","name":"Pit","capacity":5,"category":"GA","polygon":{"points":[{"x":0,"y":0},{"x":90,"y":0},{"x":0,"y":90}]}}]}]}"#,
    "zone,row,seat,category,capacity\nStalls,A,1,VIP,\nStalls,A,3,Wheelchair,\nBalcony,10,1,R,\nFloor,,,GA,9\n",
    "row;seat;x;y;companion\r\nA;1;0;50;\r\nA;2;10,5;50;yes\r\n\"B\";1;21;90;\r\n",
    "\u{feff}[Seats]\n구역\t열\t좌석\t등급\n1층\t가\t1\tR석\n",
    "Hall\nBereich;Reihe;Platz;Rollstuhl\nSaal;1;1;x\nSaal;1;2;\nSumme;;2\nStand: Mai 2027\n",
    r"format:[Red]&quot;FAN&quot;\-00#_ ;0.0E+0;General;@",
    SHEET,
];

const SHEET: &str = r#"<sheetData><row r="1"><c t="inlineStr"><is><t>row</t></is></c><c t="inlineStr"><is><t>seat</t></is></c></row>
        <row r="2"><c r="A2" t="str"><v>A</v></c><c s="2"><v>1</v></c></row><row><c/><c s="0"><v>2</v></c></row></sheetData>
        <mergeCells><mergeCell ref="A2:A3"/></mergeCells>"#;
