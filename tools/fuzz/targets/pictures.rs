//! Uploaded logos and posters, and a seller's colour.

#![cfg_attr(feature = "libfuzzer", no_main)]

use earlybird_print::prepare_picture;
use earlybird_text::colours::parse_colour;
use image::{ImageFormat, RgbImage};

fn draw_seed(format: ImageFormat) -> Vec<u8> {
    let mut file = std::io::Cursor::new(Vec::new());
    RgbImage::new(9, 5).write_to(&mut file, format).expect("memory takes the file");
    file.into_inner()
}

const FORMATS: [ImageFormat; 3] = [ImageFormat::Jpeg, ImageFormat::Png, ImageFormat::WebP];

fn seeds() -> impl Iterator<Item = Vec<u8>> {
    FORMATS.map(draw_seed).into_iter().chain(["#7a1f3d".into()])
}

earlybird_fuzz::target!(seeds(), |input| {
    if let Some([red, green, blue]) = parse_colour(&String::from_utf8_lossy(input)) {
        assert!(format!("#{red:02x}{green:02x}{blue:02x}").as_bytes().eq_ignore_ascii_case(input));
    }
    if let Ok(prepared) = prepare_picture(input) {
        let format = image::guess_format(&prepared.content).expect("a prepared picture has a format");
        assert_eq!(format.to_mime_type(), prepared.media_type);
        assert!(prepare_picture(&prepared.thumbnail).is_ok());
    }
});
