//! A seller's colour, and the text on it.

/// The red, green and blue of `#rrggbb`.
#[must_use]
pub fn parse_colour(text: &str) -> Option<[u8; 3]> {
    let digits = text.strip_prefix('#').filter(|digits| digits.len() == 6 && !digits.starts_with('+'))?;
    let [_, colour @ ..] = u32::from_str_radix(digits, 16).ok()?.to_be_bytes();
    Some(colour)
}

/// Black or white, whichever has more contrast by WCAG. That is at least 4.5 on any colour.
#[must_use]
pub fn choose_text_colour(ground: [u8; 3]) -> &'static str {
    const EQUAL_CONTRAST_LUMINANCE: f64 = 0.179;
    let [red, green, blue] = ground.map(|part| match f64::from(part) / 255.0 {
        dark @ ..0.04045 => dark / 12.92,
        light => ((light + 0.055) / 1.055).powf(2.4),
    });
    if 0.2126 * red + 0.7152 * green + 0.0722 * blue > EQUAL_CONTRAST_LUMINANCE { "#000" } else { "#fff" }
}
