//! Uploaded logos and posters, and a seller's colour.

#![no_main]

// Its crate would bring the PDF writer into every target.
#[path = "../../print/src/picture.rs"]
mod picture;

use earlybird_text::colours::parse_colour;
use image::{ImageFormat, RgbImage};

fn draw_seed(format: ImageFormat) -> Vec<u8> {
    let mut file = std::io::Cursor::new(Vec::new());
    RgbImage::new(9, 5).write_to(&mut file, format).expect("memory takes the file");
    file.into_inner()
}

const FORMATS: [ImageFormat; 3] = [ImageFormat::Jpeg, ImageFormat::Png, ImageFormat::WebP];

libfuzzer_sys::fuzz_target!(init: earlybird_fuzz::seed_corpus(FORMATS.map(draw_seed).into_iter().chain(["#7a1f3d".into()])), |input: &[u8]| {
    if let Some([red, green, blue]) = parse_colour(&String::from_utf8_lossy(input)) {
        assert!(format!("#{red:02x}{green:02x}{blue:02x}").as_bytes().eq_ignore_ascii_case(input));
    }
    if let Ok(prepared) = picture::prepare_picture(input) {
        assert_eq!(image::guess_format(&prepared.content).unwrap().to_mime_type(), prepared.media_type);
        assert!(picture::prepare_picture(&prepared.thumbnail).is_ok());
    }
});
