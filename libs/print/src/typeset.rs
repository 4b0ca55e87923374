//! Turns a text into lines of glyphs: it breaks lines, orders right-to-left text, and changes the font where needed.

use std::collections::BTreeSet;
use std::ops::Range;

use earlybird_text::names::is_invisible;
use krilla::text::{GlyphId, KrillaGlyph};
use rustybuzz::{Direction, UnicodeBuffer};
use unicode_bidi::BidiInfo;
use unicode_normalization::UnicodeNormalization as _;
use unicode_script::{Script, UnicodeScript as _};

use crate::fonts::{Fonts, LoadedFont};

/// Glyphs of one font and one direction. Lengths are in units of the font size.
pub(crate) struct GlyphRun<'f> {
    pub(crate) font: &'f LoadedFont,
    pub(crate) text: String,
    pub(crate) glyphs: Vec<KrillaGlyph>,
    pub(crate) width: f32,
}

/// Runs from left to right.
pub(crate) type TextLine<'f> = Vec<GlyphRun<'f>>;

pub(crate) struct Typesetter<'f> {
    fonts: &'f Fonts,
    pub(crate) missing_scripts: BTreeSet<&'static str>,
}

impl<'f> Typesetter<'f> {
    pub(crate) fn new(fonts: &'f Fonts) -> Self {
        Self { fonts, missing_scripts: BTreeSet::new() }
    }

    /// Breaks a text at spaces, or within a word that is wider than a line.
    pub(crate) fn set_text(&mut self, text: &str, is_bold: bool, width_max: f32) -> Vec<TextLine<'f>> {
        let printable: String = text.nfc().filter_map(|sign| self.find_printable(sign, is_bold)).collect();
        let printable = printable.split_whitespace().collect::<Vec<_>>().join(" ");
        let (mut rest, mut lines) = (printable.as_str(), Vec::new());
        while !rest.is_empty() {
            let whole = self.shape_line(rest, is_bold);
            if measure_line(&whole) <= width_max {
                lines.push(whole);
                break;
            }
            let ends: Vec<usize> = rest.char_indices().map(|(at, sign)| at + sign.len_utf8()).collect();
            let fitting = ends
                .partition_point(|&end| measure_line(&self.shape_line(&rest[..end], is_bold)) <= width_max);
            let end = ends[fitting.saturating_sub(1)];
            let end = if rest[end..].starts_with(' ') { end } else { rest[..end].rfind(' ').unwrap_or(end) };
            lines.push(self.shape_line(&rest[..end], is_bold));
            rest = rest[end..].trim_start();
        }
        lines
    }

    /// A character without a font leaves a visible gap, and its script is recorded.
    fn find_printable(&mut self, sign: char, is_bold: bool) -> Option<char> {
        if sign.is_whitespace() || self.fonts.choose_font(sign, is_bold).is_some() {
            return Some(sign);
        }
        match sign.script() {
            _ if is_invisible(sign) => return None,
            Script::Inherited => return None,
            Script::Common | Script::Unknown => drop(self.missing_scripts.insert("Symbols")),
            script => drop(self.missing_scripts.insert(script.full_name())),
        }
        ['□', '?'].into_iter().find(|&gap| self.fonts.choose_font(gap, is_bold).is_some())
    }

    fn shape_line(&self, text: &str, is_bold: bool) -> TextLine<'f> {
        let (bidi, mut line) = (BidiInfo::new(text, None), Vec::new());
        for paragraph in &bidi.paragraphs {
            let (levels, runs) = bidi.visual_runs(paragraph, paragraph.range.clone());
            for run in runs {
                let (is_rtl, text) = (levels[run.start].is_rtl(), &text[run]);
                let mut parts = self.split_by_font(text, is_bold);
                if is_rtl {
                    parts.reverse();
                }
                line.extend(parts.into_iter().map(|(font, range)| shape_run(font, &text[range], is_rtl)));
            }
        }
        line
    }

    /// An accent or a joiner stays in the font of its letter, if that font has it.
    fn split_by_font(&self, text: &str, is_bold: bool) -> Vec<(&'f LoadedFont, Range<usize>)> {
        let mut parts: Vec<(&LoadedFont, Range<usize>)> = Vec::new();
        for (at, sign) in text.char_indices() {
            let (Some(font), end) = (self.fonts.choose_font(sign, is_bold), at + sign.len_utf8()) else {
                continue;
            };
            let stays_in = |last: &LoadedFont| {
                std::ptr::eq(last, font)
                    || (sign.script() == Script::Inherited && last.shaper.glyph_index(sign).is_some())
            };
            match parts.last_mut() {
                Some((last, range)) if range.end == at && stays_in(last) => range.end = end,
                _ => parts.push((font, at..end)),
            }
        }
        parts
    }
}

pub(crate) fn measure_line(line: &TextLine<'_>) -> f32 {
    line.iter().map(|run| run.width).sum()
}

fn shape_run<'f>(font: &'f LoadedFont, text: &str, is_rtl: bool) -> GlyphRun<'f> {
    let mut buffer = UnicodeBuffer::new();
    buffer.push_str(text);
    buffer.set_direction(if is_rtl { Direction::RightToLeft } else { Direction::LeftToRight });
    let shaped = font.shape(buffer);
    let scale = |units: i32| units as f32 / font.shaper.units_per_em() as f32;
    // Each glyph names the characters that it shows, so that the text can be copied and read aloud.
    let starts: BTreeSet<usize> = shaped.glyph_infos().iter().map(|glyph| glyph.cluster as usize).collect();
    let glyphs = shaped.glyph_infos().iter().zip(shaped.glyph_positions()).map(|(glyph, place)| {
        let start = glyph.cluster as usize;
        let signs = start..starts.range(start + 1..).next().copied().unwrap_or(text.len());
        KrillaGlyph::new(
            GlyphId::new(glyph.glyph_id),
            scale(place.x_advance),
            scale(place.x_offset),
            scale(place.y_offset),
            0.0,
            signs,
            None,
        )
    });
    let width = scale(shaped.glyph_positions().iter().map(|place| place.x_advance).sum());
    GlyphRun { font, text: text.to_owned(), glyphs: glyphs.collect(), width }
}
