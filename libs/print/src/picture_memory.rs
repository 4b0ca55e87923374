//! Estimates from a picture's headers the most memory that its decoder takes.
//!
//! The limits of the crate `image` cover only the finished pixels, which for JPEG and WebP can be the smaller part.

use image::{ImageDecoder, ImageFormat};
use zune_jpeg::JpegDecoder;
use zune_jpeg::zune_core::bytestream::ZCursor;
use zune_jpeg::zune_core::options::DecoderOptions;

/// The decoder keeps each text chunk, and the shortest has a seventh of the size of its record in memory.
const PNG_BYTES_PER_FILE_BYTE: u64 = 7;
/// A block of 64 samples has a coefficient of two bytes for each, and a mask.
const JPEG_BYTES_PER_BLOCK: u64 = 136;
/// The planes of the frame, its raw transparency and the finished pixels.
const LOSSY_WEBP_BYTES_PER_PIXEL: u64 = 7;
/// Lossless data and frames of animations pass through up to three full copies.
const OTHER_WEBP_BYTES_PER_PIXEL: u64 = 16;
/// Ten bytes of lossless data can declare a Huffman table of 6 KiB, and the decoder builds up to 65,536 of them before
/// it reads a pixel.
const WEBP_BYTES_PER_LOSSLESS_BYTE: u64 = 640;

pub(crate) fn estimate_decoding_bytes(format: ImageFormat, file: &[u8], decoder: &impl ImageDecoder) -> u64 {
    let (width, height) = decoder.dimensions();
    let pixels = u64::from(width) * u64::from(height);
    match format {
        ImageFormat::Jpeg => {
            let coefficient_bytes = count_buffered_planes(file) * pixels * JPEG_BYTES_PER_BLOCK / 64;
            // The decoder copies the file.
            decoder.total_bytes() + coefficient_bytes + file.len() as u64
        }
        ImageFormat::WebP => estimate_webp_bytes(file, pixels),
        _ => decoder.total_bytes() + file.len() as u64 * PNG_BYTES_PER_FILE_BYTE,
    }
}

/// A file with several scans, such as a progressive one, keeps the coefficients of each component to the end.
fn count_buffered_planes(jpeg: &[u8]) -> u64 {
    const COMPONENTS_MAX: u64 = 4;
    let options =
        DecoderOptions::default().set_strict_mode(false).set_max_width(usize::MAX).set_max_height(usize::MAX);
    let mut decoder = JpegDecoder::new_with_options(ZCursor::new(jpeg), options);
    if decoder.decode_headers().is_ok() && decoder.buffers_all_coefficients() == Some(false) {
        return 0;
    }
    decoder.info().map_or(COMPONENTS_MAX, |info| info.components.into())
}

/// The decoder believes the sizes that a frame and a chunk declare before it compares them with the canvas or the file.
fn estimate_webp_bytes(webp: &[u8], canvas_pixels: u64) -> u64 {
    const FILE_HEADER_BYTES: usize = 12;
    const FRAME_HEADER_BYTES: usize = 16;
    let chunks = || list_chunks(webp, FILE_HEADER_BYTES);
    // The decoder reads the first frame of an animation, which has a picture and perhaps its transparency.
    let frame = chunks().find(|chunk| chunk.tag == b"ANMF");
    let frame_parts = frame.iter().flat_map(|frame| list_chunks(frame.rest, FRAME_HEADER_BYTES).take(2));
    let (mut pixels, mut lossless_bytes, mut exif_bytes) = (canvas_pixels, 0, 0);
    for chunk in chunks().chain(frame_parts) {
        let is_compressed_alpha =
            chunk.tag == b"ALPH" && chunk.rest.first().is_some_and(|flags| flags & 3 != 0);
        if chunk.tag == b"VP8L" || is_compressed_alpha {
            lossless_bytes = lossless_bytes.max(chunk.size.min(chunk.rest.len() as u64));
        } else if chunk.tag == b"EXIF" {
            exif_bytes = exif_bytes.max(chunk.size);
        }
        pixels = pixels.max(read_lossy_pixels(chunk.rest).unwrap_or(0));
    }
    let is_plain = lossless_bytes == 0 && frame.is_none();
    let bytes_per_pixel = if is_plain { LOSSY_WEBP_BYTES_PER_PIXEL } else { OTHER_WEBP_BYTES_PER_PIXEL };
    pixels * bytes_per_pixel + lossless_bytes * WEBP_BYTES_PER_LOSSLESS_BYTE + exif_bytes
}

/// The pixels that a lossy frame declares; none if the data is no such frame.
fn read_lossy_pixels(data: &[u8]) -> Option<u64> {
    let &[_, _, _, 0x9d, 0x01, 0x2a, width_low, width_high, height_low, height_high, ..] = data else {
        return None;
    };
    let read_side = |bytes| u64::from(u16::from_le_bytes(bytes) & 0x3fff);
    Some(read_side([width_low, width_high]) * read_side([height_low, height_high]))
}

struct RiffChunk<'f> {
    tag: &'f [u8; 4],
    /// As the chunk declares it.
    size: u64,
    /// The file from the start of the chunk's content.
    rest: &'f [u8],
}

fn list_chunks(data: &[u8], start: usize) -> impl Iterator<Item = RiffChunk<'_>> {
    std::iter::successors(read_chunk(data, start as u64), |chunk| {
        read_chunk(chunk.rest, chunk.size.next_multiple_of(2))
    })
}

fn read_chunk(data: &[u8], start: u64) -> Option<RiffChunk<'_>> {
    let (tag, rest) = data.get(usize::try_from(start).ok()?..)?.split_first_chunk()?;
    let (size, rest) = rest.split_first_chunk()?;
    Some(RiffChunk { tag, size: u32::from_le_bytes(*size).into(), rest })
}
