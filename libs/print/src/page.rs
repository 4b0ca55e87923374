//! The layout of a ticket: the stub of the shop's ticket page, as wide as the screen of a phone. Lengths are in points.

use std::sync::Arc;

use krilla::Document;
use krilla::color::rgb;
use krilla::geom::{Path, PathBuilder, Point, Rect, Size, Transform};
use krilla::image::Image;
use krilla::page::PageSettings;
use krilla::paint::Fill;
use krilla::surface::Surface;
use qrcodegen::{Mask, QrCode, QrCodeEcc, QrSegment, Version};

use crate::typeset::{TextLine, Typesetter, measure_line};
use crate::{PrintError, TicketBrand, TicketPage};

const WIDTH: f32 = 320.0;
const MARGIN: f32 = 14.0;
/// The edges of the text on the stub.
const LEFT: f32 = 34.0;
const RIGHT: f32 = 292.0;
const GAP: f32 = 14.0;
const STRIPE_WIDTH: f32 = 6.0;
const RADIUS: f32 = 10.0;
const CODE_SIDE: f32 = 180.0;
/// Scanners need four blank modules around a code.
const CODE_MARGIN: f32 = 18.0;
const LINE_HEIGHT: f32 = 1.3;
const INK: [u8; 3] = [0x17, 0x16, 0x1d];
const QUIET: [u8; 3] = [0x56, 0x55, 0x64];
const SOFT: [u8; 3] = [0xf3, 0xf3, 0xf7];

#[derive(Clone, Copy)]
struct TextStyle {
    size: f32,
    is_bold: bool,
    colour: [u8; 3],
}

const TITLE: TextStyle = TextStyle { size: 16.0, is_bold: true, colour: INK };
const VALUE: TextStyle = TextStyle { size: 10.5, ..TITLE };
const SUBTITLE: TextStyle = TextStyle { size: 9.5, is_bold: false, colour: QUIET };
const LABEL: TextStyle = TextStyle { size: 8.0, ..SUBTITLE };

/// The texts and pictures of a page, from the top down. Long texts make the page higher, so nothing is cut off.
struct PageContent<'t, 'f> {
    typesetter: &'t mut Typesetter<'f>,
    /// Each line with the start of its baseline.
    lines: Vec<(TextLine<'f>, TextStyle, Point)>,
    pictures: Vec<(Image, Size, Point)>,
    bottom: f32,
}

impl PageContent<'_, '_> {
    fn add_text(&mut self, text: &str, style: TextStyle, left: f32, right: f32) {
        for line in self.typesetter.set_text(text, style.is_bold, (right - left) / style.size) {
            self.lines.push((line, style, Point::from_xy(left, self.bottom + style.size)));
            self.bottom += style.size * LINE_HEIGHT;
        }
    }

    /// Values under their labels, side by side as far as they fit.
    fn add_facts(&mut self, facts: &[(String, String)], style: TextStyle) {
        let (mut left, mut top, mut lowest) = (LEFT, self.bottom + GAP * 0.75, self.bottom);
        for (label, value) in facts {
            let mut measure = |text, style: TextStyle| {
                self.typesetter.set_text(text, style.is_bold, f32::MAX).first().map_or(0.0, measure_line)
                    * style.size
            };
            let width = measure(label, LABEL).max(measure(value, style));
            if left > LEFT && left + width > RIGHT {
                (left, top) = (LEFT, lowest + GAP / 2.0);
            }
            self.bottom = top;
            self.add_text(label, LABEL, left, RIGHT);
            self.add_text(value, style, left, RIGHT);
            (left, lowest) = (left + width + 1.5 * GAP, lowest.max(self.bottom));
        }
        self.bottom = lowest;
    }

    /// Texts beside a picture of at most this size.
    fn add_heading(
        &mut self,
        (jpeg, [width, height]): (Option<&Arc<Vec<u8>>>, [f32; 2]),
        mut left: f32,
        texts: &[(&str, TextStyle)],
    ) {
        let (top, first_line, mut picture_height) = (self.bottom, self.lines.len(), 0.0);
        if let Some(image) = jpeg.and_then(|file| Image::from_jpeg(Arc::clone(file).into(), true).ok()) {
            let (across, down) = (image.size().0 as f32, image.size().1 as f32);
            let scale = (width / across).min(height / down);
            self.pictures.extend(
                Size::from_wh(across * scale, down * scale)
                    .map(|size| (image, size, Point::from_xy(left, top))),
            );
            (left, picture_height) = (left + across * scale + GAP * 0.75, down * scale);
        }
        texts.iter().for_each(|&(text, style)| self.add_text(text, style, left, RIGHT));
        let spare = (top + picture_height - self.bottom).max(0.0);
        self.lines[first_line..].iter_mut().for_each(|(.., start)| start.y += spare / 2.0);
        self.bottom += spare;
    }

    fn draw(self, surface: &mut Surface<'_>) {
        for (image, size, corner) in self.pictures {
            surface.push_transform(&Transform::from_translate(corner.x, corner.y));
            surface.draw_image(image, size);
            surface.pop();
        }
        for (line, style, mut start) in self.lines {
            set_colour(surface, style.colour);
            for run in line {
                surface.draw_glyphs(start, &run.glyphs, run.font.pdf.clone(), &run.text, style.size, false);
                start.x += run.width * style.size;
            }
        }
    }
}

pub(crate) fn add_page(
    document: &mut Document,
    typesetter: &mut Typesetter<'_>,
    brand: &TicketBrand,
    ticket: &TicketPage,
) -> Result<(), PrintError> {
    let mut content = PageContent { typesetter, lines: Vec::new(), pictures: Vec::new(), bottom: MARGIN };
    content.add_heading((brand.logo.as_ref(), [96.0, 26.0]), MARGIN, &[(&brand.seller, VALUE)]);
    let top = if content.bottom > MARGIN { content.bottom + GAP * 0.75 } else { MARGIN };
    content.bottom = top + GAP;
    let subtitles = ticket.subtitles.iter().map(|text| (text.as_str(), SUBTITLE));
    content.add_heading(
        (brand.poster.as_ref(), [48.0, 64.0]),
        LEFT,
        &Vec::from_iter([(ticket.title.as_str(), TITLE)].into_iter().chain(subtitles)),
    );
    content.add_facts(&ticket.place, TITLE);
    content.add_facts(&ticket.facts, VALUE);
    let (tear, plate_side) = (content.bottom + GAP, CODE_SIDE + 2.0 * CODE_MARGIN);
    let (plate_left, bottom) = ((WIDTH - plate_side) / 2.0, tear + plate_side + 2.0 * GAP);
    content.bottom = bottom + GAP / 2.0;
    for note in &ticket.notes {
        content.bottom += GAP / 4.0;
        content.add_text(note, LABEL, MARGIN, WIDTH - MARGIN);
    }
    let shapes = [
        (outline_box([MARGIN, top, MARGIN + RADIUS, bottom], [RADIUS, 0.0]), brand.colour.unwrap_or(INK)),
        (outline_box([MARGIN + STRIPE_WIDTH, top, WIDTH - MARGIN, bottom], [0.0, RADIUS]), SOFT),
        (outline_tear(tear), QUIET),
        (
            outline_box([plate_left, tear + GAP, plate_left + plate_side, bottom - GAP], [0.0; 2]),
            [u8::MAX; 3],
        ),
    ];
    let (code, modules) = outline_code(&ticket.code).ok_or(PrintError::Code)?;
    let mut page =
        document.start_page_with(PageSettings::from_wh(WIDTH, content.bottom + MARGIN).unwrap_or_default());
    let mut surface = page.surface();
    for (path, colour) in shapes {
        set_colour(&mut surface, colour);
        path.iter().for_each(|path| surface.draw_path(path));
    }
    let side = CODE_SIDE / modules;
    surface.push_transform(&Transform::from_row(
        side,
        0.0,
        0.0,
        side,
        plate_left + CODE_MARGIN,
        tear + GAP + CODE_MARGIN,
    ));
    set_colour(&mut surface, [0; 3]);
    surface.draw_path(&code);
    surface.pop();
    content.draw(&mut surface);
    Ok(())
}

fn set_colour(surface: &mut Surface<'_>, [red, green, blue]: [u8; 3]) {
    surface.set_fill(Some(Fill { paint: rgb::Color::new(red, green, blue).into(), ..Fill::default() }));
}

/// A rectangle with one radius for its left corners, and one for its right corners.
fn outline_box([left, top, right, bottom]: [f32; 4], [at_left, at_right]: [f32; 2]) -> Option<Path> {
    let mut path = PathBuilder::new();
    path.move_to(right - at_right, top);
    path.quad_to(right, top, right, top + at_right);
    path.line_to(right, bottom - at_right);
    path.quad_to(right, bottom, right - at_right, bottom);
    path.line_to(left + at_left, bottom);
    path.quad_to(left, bottom, left, bottom - at_left);
    path.line_to(left, top + at_left);
    path.quad_to(left, top, left + at_left, top);
    path.close();
    path.finish()
}

fn outline_tear(top: f32) -> Option<Path> {
    let mut path = PathBuilder::new();
    for left in ((MARGIN + STRIPE_WIDTH) as u16..(WIDTH - MARGIN) as u16).step_by(6) {
        path.push_rect(Rect::from_xywh(left.into(), top, 3.0, 0.6)?);
    }
    path.finish()
}

/// One path for all dark modules, since viewers draw pale seams between separate squares.
/// The unit is a module, because whole numbers make a shorter file. Also returns the modules of one side.
fn outline_code(text: &str) -> Option<(Path, f32)> {
    // Most of a ticket's code is a signature, which looks random under any mask. Rating all eight would take most of the time.
    let segments = QrSegment::make_segments(text);
    let code = QrCode::encode_segments_advanced(
        &segments,
        QrCodeEcc::Medium,
        Version::MIN,
        Version::MAX,
        Some(Mask::new(2)),
        true,
    )
    .ok()?;
    let mut path = PathBuilder::new();
    for y in 0..code.size() {
        for x in (0..code.size()).filter(|&x| code.get_module(x, y) && !code.get_module(x - 1, y)) {
            let length = (x..).take_while(|&x| code.get_module(x, y)).count();
            path.push_rect(Rect::from_xywh(x as f32, y as f32, length as f32, 1.0)?);
        }
    }
    Some((path.finish()?, code.size() as f32))
}
