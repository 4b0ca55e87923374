//! Turns an uploaded logo or poster into small, upright files without metadata.

use std::io::Cursor;

use image::codecs::jpeg::JpegEncoder;
use image::{
    DynamicImage, ImageDecoder as _, ImageError, ImageFormat, ImageReader, Limits, Rgba, RgbaImage, imageops,
};

use crate::picture_memory::estimate_decoding_bytes;

const FILE_BYTES_MAX: usize = 10 << 20;
const PIXELS_MAX: u64 = 50_000_000;
/// Enough for a camera's JPEG file with 35 million pixels.
const DECODING_BYTES_MAX: u64 = 112 << 20;
/// For the texts, the unpacked colour profile and one row of a PNG file. A larger profile is ignored.
const METADATA_BYTES_MAX: u64 = 8 << 20;
const SIDE_MAX: u32 = 1_200;
/// Even noise with transparency then fits gRPC's default limit of 4 MiB.
const TRANSPARENT_SIDE_MAX: u32 = 800;
const THUMBNAIL_SIDE_MAX: u32 = 280;
const JPEG_QUALITY: u8 = 85;

pub struct PreparedPicture {
    pub media_type: &'static str,
    pub content: Vec<u8>,
    /// A JPEG on white, which a PDF file embeds without decoding it.
    pub thumbnail: Vec<u8>,
}

#[derive(Debug, thiserror::Error)]
pub enum PictureError {
    #[error("the file is too large: at most 10 MiB are accepted")]
    TooLarge,
    #[error("the picture has {0} × {1} pixels: at most 50 million are accepted")]
    TooManyPixels(u32, u32),
    #[error(
        "decoding the picture may need {0} MiB, and at most 112 are allowed: save it with fewer pixels, as JPEG or PNG"
    )]
    TooMuchMemory(u64),
    #[error("the picture has more than 8 MiB of metadata, or in one row: save it without metadata")]
    TooMuchMetadata,
    #[error("the file is not a JPEG, PNG or WebP picture")]
    OtherFormat,
    #[error("the picture is cut off")]
    CutOff,
    #[error("the picture is damaged: {0}")]
    Damaged(#[from] ImageError),
}

/// # Errors
/// See [`PictureError`].
pub fn prepare_picture(file: &[u8]) -> Result<PreparedPicture, PictureError> {
    let format = match image::guess_format(file) {
        _ if file.len() > FILE_BYTES_MAX => return Err(PictureError::TooLarge),
        Ok(ImageFormat::Jpeg) if is_cut_off(file) => return Err(PictureError::CutOff),
        Ok(format @ (ImageFormat::Jpeg | ImageFormat::Png | ImageFormat::WebP)) => format,
        _ => return Err(PictureError::OtherFormat),
    };
    let picture = decode_shrunk(format, file)?;
    let mut on_white = RgbaImage::from_pixel(picture.width(), picture.height(), Rgba([u8::MAX; 4]));
    imageops::overlay(&mut on_white, &picture, 0, 0);
    let thumbnail = write_jpeg(&shrink(&on_white, THUMBNAIL_SIDE_MAX))?;
    if picture.pixels().all(|Rgba([.., alpha])| *alpha == u8::MAX) {
        return Ok(PreparedPicture { media_type: "image/jpeg", content: write_jpeg(&picture)?, thumbnail });
    }
    let mut content = Vec::new();
    shrink(&picture, TRANSPARENT_SIDE_MAX)
        .write_with_encoder(image::codecs::png::PngEncoder::new(&mut content))?;
    Ok(PreparedPicture { media_type: "image/png", content, thumbnail })
}

/// Decodes a picture, and returns it upright and within [`SIDE_MAX`]. The full picture is never copied.
fn decode_shrunk(format: ImageFormat, file: &[u8]) -> Result<RgbaImage, PictureError> {
    let (mut reader, mut limits) = (ImageReader::with_format(Cursor::new(file), format), Limits::no_limits());
    limits.max_alloc = Some(METADATA_BYTES_MAX);
    reader.limits(limits);
    let mut decoder = reader.into_decoder().map_err(|error| match error {
        ImageError::Limits(_) => PictureError::TooMuchMetadata,
        error => error.into(),
    })?;
    let (width, height) = decoder.dimensions();
    if u64::from(width) * u64::from(height) > PIXELS_MAX {
        return Err(PictureError::TooManyPixels(width, height));
    }
    let bytes = estimate_decoding_bytes(format, file, &decoder);
    if bytes > DECODING_BYTES_MAX {
        return Err(PictureError::TooMuchMemory(bytes.div_ceil(1 << 20)));
    }
    let orientation = decoder.orientation()?;
    let mut picture = DynamicImage::from_decoder(decoder)?;
    if let Some((width, height)) = find_shrunk_size((width, height), SIDE_MAX) {
        picture = picture.thumbnail_exact(width, height);
    }
    picture.apply_orientation(orientation);
    Ok(picture.into_rgba8())
}

/// The decoder would fill the rest with grey. Phones append videos to whole files, so only a file that ends within a scan counts.
fn is_cut_off(jpeg: &[u8]) -> bool {
    const START_OF_SCAN: u8 = 0xda;
    let is_marker = |pair: &&[u8]| pair[0] == 0xff && !matches!(pair[1], 0 | 0xd0..=0xd7 | 0xff);
    let last = jpeg.windows(4).rfind(is_marker);
    !jpeg.windows(2).rev().take(2).any(|pair| pair == [0xff, 0xd9])
        && matches!(last, Some([_, START_OF_SCAN, 0, 8..=14]))
}

/// None if the picture is small enough.
fn find_shrunk_size((width, height): (u32, u32), side_max: u32) -> Option<(u32, u32)> {
    let longest = width.max(height);
    let scale = |side: u32| (u64::from(side) * u64::from(side_max) / u64::from(longest)).max(1) as u32;
    (longest > side_max).then(|| (scale(width), scale(height)))
}

fn shrink(picture: &RgbaImage, side_max: u32) -> RgbaImage {
    find_shrunk_size(picture.dimensions(), side_max)
        .map_or_else(|| picture.clone(), |(width, height)| imageops::thumbnail(picture, width, height))
}

fn write_jpeg(picture: &RgbaImage) -> Result<Vec<u8>, ImageError> {
    let mut file = Vec::new();
    JpegEncoder::new_with_quality(&mut file, JPEG_QUALITY).encode_image(picture)?;
    Ok(file)
}

#[cfg(test)]
mod tests {
    use image::ImageEncoder as _;

    use super::*;

    fn size(file: &[u8]) -> (u32, u32) {
        image::load_from_memory(file).unwrap().into_rgba8().dimensions()
    }

    #[test]
    fn photo_is_turned_upright_and_shrunk_and_loses_its_metadata() {
        let mut photo = Vec::new();
        let mut encoder = JpegEncoder::new(&mut photo);
        encoder
            .set_exif_metadata(b"MM\0*\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0\x06\0\0\0\0\0\0".into())
            .unwrap();
        encoder.encode_image(&RgbaImage::new(2_400, 60)).unwrap();
        for tail in [&b""[..], b"\n", b"a video"] {
            let prepared = prepare_picture(&[&photo, tail].concat()).unwrap();
            assert_eq!(
                (prepared.media_type, size(&prepared.content), size(&prepared.thumbnail)),
                ("image/jpeg", (30, 1_200), (7, 280))
            );
            assert!(!prepared.content.windows(4).any(|part| part == b"Exif"));
        }
    }

    #[test]
    fn wrong_file_is_refused_with_its_cause() {
        let jpeg = write_jpeg(&RgbaImage::from_fn(64, 64, |x, y| Rgba([(x * y) as u8; 4]))).unwrap();
        let (mut huge, frame) =
            (jpeg.clone(), jpeg.windows(2).position(|pair| pair == [0xff, 0xc0]).unwrap());
        huge[frame + 5..frame + 9].fill(0x30);
        for (file, cause) in [
            (&b"<svg/>"[..], "not a JPEG"),
            (b"", "not a JPEG"),
            (&vec![0; FILE_BYTES_MAX + 1], "10 MiB"),
            (&jpeg[..jpeg.len() - 200], "cut off"),
            (&huge, "50 million"),
            (b"\x89PNG\r\n\x1a\n", "damaged"),
        ] {
            assert!(prepare_picture(file).is_err_and(|error| error.to_string().contains(cause)), "{cause}");
        }
    }
}
