//! The layout of a ticket: one centred column that fits the screen of a phone. Lengths are in points.

use krilla::Document;
use krilla::color::luma;
use krilla::geom::{Path, PathBuilder, Point, Rect};
use krilla::page::PageSettings;
use krilla::paint::Fill;
use qrcodegen::{QrCode, QrCodeEcc};

use crate::typeset::{TextLine, Typesetter, measure_line};
use crate::{PrintError, TicketPage};

const WIDTH: f32 = 320.0;
/// Long texts make the page higher, so nothing is cut off.
const HEIGHT_MIN: f32 = 500.0;
const MARGIN: f32 = 24.0;
const CODE_SIDE: f32 = 180.0;
/// Scanners need four blank modules around a code.
const CODE_MARGIN: f32 = 18.0;
const LINE_HEIGHT: f32 = 1.3;

#[derive(Clone, Copy)]
struct TextStyle {
    size: f32,
    is_bold: bool,
    brightness: u8,
    space_above: f32,
}

const TITLE: TextStyle = TextStyle { size: 17.0, is_bold: true, brightness: 0, space_above: 0.0 };
const SUBTITLE: TextStyle = TextStyle { size: 11.0, is_bold: false, brightness: 0, space_above: 3.0 };
const SEAT: TextStyle = TextStyle { size: 15.0, is_bold: true, brightness: 0, space_above: 14.0 };
const LABEL: TextStyle = TextStyle { size: 8.0, is_bold: false, brightness: 90, space_above: 6.0 };
const VALUE: TextStyle = TextStyle { size: 11.0, is_bold: false, brightness: 0, space_above: 0.0 };
const NOTE: TextStyle = TextStyle { space_above: 14.0, ..LABEL };

struct TextColumn<'t, 'f> {
    typesetter: &'t mut Typesetter<'f>,
    /// Each line with its baseline.
    lines: Vec<(TextLine<'f>, TextStyle, f32)>,
    bottom: f32,
}

impl TextColumn<'_, '_> {
    fn add_text(&mut self, text: &str, style: TextStyle) {
        self.bottom += style.space_above;
        for line in self.typesetter.set_text(text, style.is_bold, (WIDTH - 2.0 * MARGIN) / style.size) {
            self.lines.push((line, style, self.bottom + style.size));
            self.bottom += style.size * LINE_HEIGHT;
        }
    }
}

pub(crate) fn add_page(
    document: &mut Document,
    typesetter: &mut Typesetter<'_>,
    ticket: &TicketPage,
) -> Result<(), PrintError> {
    let mut column = TextColumn { typesetter, lines: Vec::new(), bottom: MARGIN };
    column.add_text(&ticket.title, TITLE);
    for subtitle in &ticket.subtitles {
        column.add_text(subtitle, SUBTITLE);
    }
    column.add_text(&ticket.seat, SEAT);
    let code = outline_code(&ticket.code, column.bottom + CODE_MARGIN).ok_or(PrintError::Code)?;
    column.bottom += CODE_SIDE + 2.0 * CODE_MARGIN - LABEL.space_above;
    for (label, value) in &ticket.facts {
        column.add_text(label, LABEL);
        column.add_text(value, VALUE);
    }
    column.add_text(&ticket.note, NOTE);

    let mut page = document.start_page_with(
        PageSettings::from_wh(WIDTH, HEIGHT_MIN.max(column.bottom + MARGIN)).unwrap_or_default(),
    );
    let mut surface = page.surface();
    surface.set_fill(Some(Fill::default()));
    surface.draw_path(&code);
    for (line, style, baseline) in column.lines {
        surface.set_fill(Some(Fill { paint: luma::Color::new(style.brightness).into(), ..Fill::default() }));
        let mut left = (WIDTH - measure_line(&line) * style.size) / 2.0;
        for run in line {
            surface.draw_glyphs(
                Point::from_xy(left, baseline),
                &run.glyphs,
                run.font.pdf.clone(),
                &run.text,
                style.size,
                false,
            );
            left += run.width * style.size;
        }
    }
    Ok(())
}

/// One path for all dark modules, since viewers draw pale seams between separate squares.
fn outline_code(text: &str, top: f32) -> Option<Path> {
    let code = QrCode::encode_text(text, QrCodeEcc::Medium).ok()?;
    let (side, left, mut path) =
        (CODE_SIDE / code.size() as f32, (WIDTH - CODE_SIDE) / 2.0, PathBuilder::new());
    for y in 0..code.size() {
        for x in (0..code.size()).filter(|&x| code.get_module(x, y) && !code.get_module(x - 1, y)) {
            let length = (x..).take_while(|&x| code.get_module(x, y)).count();
            path.push_rect(Rect::from_xywh(
                left + x as f32 * side,
                top + y as f32 * side,
                length as f32 * side,
                side,
            )?);
        }
    }
    path.finish()
}
