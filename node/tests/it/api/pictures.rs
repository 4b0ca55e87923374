//! Small files that ask their decoder for much memory.

use earlybird_proto::v1::UploadPictureRequest;
use earlybird_proto::v1::catalog_client::CatalogClient;
use flate2::{Compress, Compression, Crc, FlushCompress};
use futures::future::join_all;

use crate::support::Server;

const MIB: usize = 1 << 20;

/// A zlib stream of zeros, made of one packed mebibyte that is repeated.
fn pack_zeros(count: usize) -> Vec<u8> {
    let pack = |count, flush| {
        let mut block = Vec::with_capacity(MIB);
        Compress::new(Compression::best(), false)
            .compress_vec(&vec![0; count], &mut block, flush)
            .expect("it fits");
        block
    };
    let checksum = (((count % 65_521) as u32) << 16) | 1;
    let (full, last) = (pack(MIB, FlushCompress::Full), pack(count % MIB, FlushCompress::Finish));
    [&[0x78, 0xda][..], &full.repeat(count / MIB), &last, &checksum.to_be_bytes()].concat()
}

/// A square with four channels of 16 bits.
fn write_png(side: u32, profile_bytes: usize) -> Vec<u8> {
    let chunk = |tag: &[u8], content: &[u8]| {
        let mut crc = Crc::new();
        crc.update(&[tag, content].concat());
        [&(content.len() as u32).to_be_bytes(), tag, content, &crc.sum().to_be_bytes()].concat()
    };
    let header = [&side.to_be_bytes()[..], &side.to_be_bytes(), &[16, 6, 0, 0, 0]].concat();
    [
        b"\x89PNG\r\n\x1a\n".to_vec(),
        chunk(b"IHDR", &header),
        chunk(b"iCCP", &[b"profile\0\0", &pack_zeros(profile_bytes)[..]].concat()),
        chunk(b"IDAT", &pack_zeros((side as usize * 8 + 1) * side as usize)),
        chunk(b"IEND", &[]),
    ]
    .concat()
}

/// A grey square with three full planes, in a file of almost 10 MiB. Each zero bit is a code for "no change".
fn write_jpeg(side: u16, is_progressive: bool) -> Vec<u8> {
    let segment = |marker: u8, content: &[u8]| {
        [&[0xff, marker], &(content.len() as u16 + 2).to_be_bytes()[..], content].concat()
    };
    let (frame, last_coefficient) = if is_progressive { (0xc2, 0) } else { (0xc0, 63) };
    let planes = [3, 1, 0x11, 0, 2, 0x11, 0, 3, 0x11, 0];
    let one_code = |class: u8| segment(0xc4, &[&[class, 1][..], &[0; 16]].concat());
    [
        vec![0xff, 0xd8],
        segment(0xdb, &[&[0][..], &[1; 64]].concat()),
        segment(frame, &[&[8][..], &side.to_be_bytes(), &side.to_be_bytes(), &planes].concat()),
        one_code(0x00),
        one_code(0x10),
        segment(0xda, &[3, 1, 0, 2, 0, 3, 0, 0, last_coefficient, 0]),
        vec![0; 10 * MIB - 1_000],
        vec![0xff, 0xd9],
    ]
    .concat()
}

fn write_riff_chunk(tag: &[u8], content: &[u8]) -> Vec<u8> {
    [tag, &(content.len() as u32).to_le_bytes(), content, &[0][..content.len() % 2]].concat()
}

fn write_webp(chunks: &[&[u8]]) -> Vec<u8> {
    write_riff_chunk(b"RIFF", &[b"WEBP", &chunks.concat()[..]].concat())
}

/// A black square, whose five Huffman codes have one symbol each.
fn write_lossless_frame(side: u32, padding_bytes: usize) -> Vec<u8> {
    let size = ((side - 1) | ((side - 1) << 14)).to_le_bytes();
    write_riff_chunk(b"VP8L", &[&[0x2f][..], &size, &[0x88, 0x88, 0x08], &vec![0; padding_bytes]].concat())
}

/// The header of an extended file, with a canvas of one pixel.
fn write_canvas(flags: u8) -> Vec<u8> {
    write_riff_chunk(b"VP8X", &[flags, 0, 0, 0, 0, 0, 0, 0, 0, 0])
}

fn read_peak_bytes(server: &Server) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{}/status", server.id())).ok()?;
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:"))?;
    peak.trim().trim_end_matches(" kB").parse().ok().map(|kib: u64| kib * 1_024)
}

#[tokio::test]
async fn four_hostile_pictures_at_once_add_at_most_300_mb() {
    let huge_frame = write_riff_chunk(b"VP8 ", &[0x10, 0, 0, 0x9d, 0x01, 0x2a, 0xff, 0x3f, 0xff, 0x3f, 0, 0]);
    let huge_exif = b"EXIF\xf0\xff\xff\x7f";
    for (what, file, is_accepted) in [
        ("PNG with a profile of 500 MiB", write_png(10, 500 * MIB), true),
        ("PNG of 49 million pixels", write_png(7_000, 0), false),
        ("largest PNG", write_png(3_800, 7 * MIB), true),
        ("progressive JPEG of 49 million pixels", write_jpeg(7_000, true), false),
        ("largest progressive JPEG", write_jpeg(3_370, true), true),
        ("largest JPEG", write_jpeg(5_960, false), true),
        ("small WebP", write_webp(&[&write_lossless_frame(10, 0)]), true),
        ("WebP of 49 million pixels", write_webp(&[&write_lossless_frame(7_000, 0)]), false),
        ("WebP with room for 65,536 Huffman tables", write_webp(&[&write_lossless_frame(1, MIB)]), false),
        ("WebP with a frame beyond its canvas", write_webp(&[&write_canvas(0), &huge_frame]), false),
        (
            "WebP with 2 GiB of Exif",
            write_webp(&[&write_canvas(8), &write_lossless_frame(1, 0), huge_exif]),
            false,
        ),
    ] {
        let server = Server::start().await;
        let before = read_peak_bytes(&server);
        let upload = async |_| {
            let request = UploadPictureRequest { content: file.clone() };
            CatalogClient::new(server.channel()).upload_picture(request).await
        };
        for answer in join_all((0..4).map(upload)).await {
            let refusal = answer.err().map(|status| status.message().to_owned());
            assert_eq!(refusal.is_none(), is_accepted, "{what}: {refusal:?}");
            assert!(refusal.as_ref().is_none_or(|text| text.contains("at most 112")), "{what}: {refusal:?}");
        }
        let growth = read_peak_bytes(&server).zip(before).map_or(0, |(peak, before)| peak - before);
        println!("{what}: {growth} bytes");
        assert!(growth <= 300_000_000, "{what}: {growth} bytes");
    }
}
