//! The web pages have their own table of currency decimals. It must agree with this crate.

use std::collections::BTreeMap;

use earlybird_text::money::all_currencies;

const MODULE: &str = include_str!("../../../web/src/money.mjs");

#[test]
fn table_of_the_web_pages_has_the_decimals_of_iso_4217() {
    let mut codes_by_decimals = BTreeMap::<u32, Vec<String>>::new();
    for (code, decimals) in all_currencies().filter(|(_, decimals)| *decimals != 2) {
        codes_by_decimals.entry(decimals).or_default().push(code);
    }
    let expected: Vec<String> = codes_by_decimals
        .iter()
        .map(|(decimals, codes)| format!("  {decimals}: \"{}\",", codes.join(" ")))
        .collect();
    let table: Vec<&str> = MODULE
        .lines()
        .skip_while(|line| !line.starts_with("const CURRENCIES_BY_DECIMALS"))
        .skip(1)
        .take_while(|line| *line != "};")
        .collect();
    assert_eq!(table, expected, "write this table into web/src/money.mjs:\n{}", expected.join("\n"));
}
