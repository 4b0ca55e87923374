//! Scripts, styles and pictures: the built-in ones, and those of the venue's folder `public/`.

use std::collections::{BTreeMap, HashMap};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, ensure};
use bytes::Bytes;
use data_encoding::HEXLOWER;
use earlybird_text::colours::{choose_text_colour, parse_colour};
use http::header::{CACHE_CONTROL, ETAG};
use ring::digest::{Context, SHA256, digest};

use crate::answer::Answer;
use crate::settings::Settings;

pub(crate) const IMMUTABLE: &str = "public, max-age=31536000, immutable";
const HASHED_FOLDER: &str = "/files-";
const FILE_BYTES_MAX: u64 = 10 << 20;
/// All files are kept in memory.
const FOLDER_BYTES_MAX: u64 = 1 << 30;

macro_rules! embed {
    ($($folder:literal: $($name:literal),*;)*) => {
        &[$($((concat!("/", $name), include_bytes!(concat!($folder, $name))),)*)*]
    };
}

pub(crate) const BUILT_IN_FILES: &[(&str, &[u8])] = embed! {
    "../public/": "shop.css", "deposit.js", "exchange.js", "print.js", "queue.js", "retry.js";
    "../public/": "seats.js", "sign-in.js", "turn.js", "waitlist.js";
    "../public/": "posters/first-light.svg", "posters/neon-tide.svg", "posters/paper-orchard.svg";
    "../../web/dist/checkout/": "pay.js", "pay-form.js", "payment.js", "stripe.js";
    "../../web/dist/demo/": "icon.svg";
    "../../web/dist/element/": "earlybird-seat-map.js";
    "../../web/dist/waiting-room/": "earlybird-waiting-room.js";
};

/// The answers by path.
pub(crate) fn load_files(settings: &Settings) -> anyhow::Result<HashMap<String, Answer>> {
    let mut files: HashMap<String, Bytes> =
        BUILT_IN_FILES.iter().map(|&(path, content)| (path.to_owned(), content.into())).collect();
    if let Some(folder) =
        settings.files_dir.as_ref().map(|folder| folder.join("public")).filter(|folder| folder.is_dir())
    {
        let mut listed = Vec::new();
        let bytes = list_folder(&folder, "", &mut listed)?;
        ensure!(bytes <= FOLDER_BYTES_MAX, "{} has more than 1 GiB of files", folder.display());
        for (address, path) in listed {
            files.insert(
                address,
                std::fs::read(&path).with_context(|| format!("cannot read {}", path.display()))?.into(),
            );
        }
    }
    Ok(files.into_iter().map(|(path, content)| (path.clone(), serve_file(&path, content))).collect())
}

/// The folder under which all files have a second address, which browsers keep for good. It is the same for all, so that relative imports work.
pub(crate) fn name_hashed_folder(files: &HashMap<String, Answer>) -> String {
    let mut hash = Context::new(&SHA256);
    for (path, file) in BTreeMap::from_iter(files) {
        hash.update(path.as_bytes());
        hash.update(file.body());
    }
    format!("{HASHED_FOLDER}{}", HEXLOWER.encode(&hash.finish().as_ref()[..6]))
}

/// During an upgrade, a page may name the folder of another shop. It gets this shop's file, which no cache keeps.
pub(crate) fn find_file(files: &HashMap<String, Answer>, hashed_folder: &str, path: &str) -> Option<Answer> {
    files.get(path).cloned().or_else(|| {
        let (folder, path) =
            path.split_at_checked(hashed_folder.len()).filter(|_| path.starts_with(HASHED_FOLDER))?;
        let file = files.get(path)?.clone();
        Some(if folder == hashed_folder { file.with(CACHE_CONTROL, IMMUTABLE) } else { file })
    })
}

pub(crate) fn serve_file(path: &str, content: Bytes) -> Answer {
    let etag = format!("W/\"{}\"", HEXLOWER.encode(&digest(&SHA256, &content).as_ref()[..8]));
    Answer::new(find_type(path), content).with(CACHE_CONTROL, "no-cache").with(ETAG, &etag)
}

/// A rule of CSS; none for a text that is no colour. Its selector loses against any rule of the venue's own styles.
pub(crate) fn write_accent(colour: &str) -> Option<String> {
    let text_colour = choose_text_colour(parse_colour(colour)?);
    Some(format!(":where(:root) {{ --accent: {colour}; --onaccent: {text_colour}; }}\n"))
}

/// Adds the address and the path of each file, and returns their size.
fn list_folder(folder: &Path, prefix: &str, files: &mut Vec<(String, PathBuf)>) -> anyhow::Result<u64> {
    let mut bytes = 0;
    for entry in std::fs::read_dir(folder).with_context(|| format!("cannot read {}", folder.display()))? {
        let entry = entry?;
        let (path, name) = (entry.path(), entry.file_name().to_string_lossy().into_owned());
        if name.starts_with('.') {
            continue;
        }
        let (address, cannot_read) =
            (format!("{prefix}/{name}"), || format!("cannot read {}", path.display()));
        let metadata = path.metadata().with_context(cannot_read)?;
        if metadata.is_dir() {
            bytes += list_folder(&path, &address, files)?;
        } else {
            ensure!(metadata.len() <= FILE_BYTES_MAX, "{} is larger than 10 MiB", path.display());
            bytes += metadata.len();
            files.push((address, path));
        }
    }
    Ok(bytes)
}

fn find_type(path: &str) -> &'static str {
    match path.rsplit('.').next().unwrap_or_default().to_lowercase().as_str() {
        "css" => "text/css; charset=utf-8",
        "js" => "text/javascript; charset=utf-8",
        "txt" => "text/plain; charset=utf-8",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "jpg" | "jpeg" => "image/jpeg",
        "gif" => "image/gif",
        "webp" => "image/webp",
        "avif" => "image/avif",
        "ico" => "image/x-icon",
        "woff2" => "font/woff2",
        "pdf" => "application/pdf",
        _ => "application/octet-stream",
    }
}
