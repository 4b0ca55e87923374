//! Prints tickets as a PDF file, with one page for each. The file follows from the texts and the fonts alone.

mod fonts;
mod page;
mod picture;
mod picture_memory;
mod typeset;

use std::collections::BTreeSet;
use std::sync::Arc;

use krilla::Document;
use krilla::metadata::Metadata;

pub use fonts::Fonts;
pub use picture::{PictureError, PreparedPicture, prepare_picture};
use typeset::Typesetter;

/// The texts of one ticket, from the top of its page to the bottom.
pub struct TicketPage {
    pub title: String,
    /// Lines such as the date and the venue.
    pub subtitles: Vec<String>,
    /// The zone, the row and the number, each with its label.
    pub place: Vec<(String, String)>,
    /// The content of the QR code.
    pub code: String,
    /// Labels with their values.
    pub facts: Vec<(String, String)>,
    pub notes: Vec<String>,
}

/// The parts that all tickets of a file share. The pictures are JPEG files.
#[derive(Default)]
pub struct TicketBrand {
    pub seller: String,
    pub colour: Option<[u8; 3]>,
    pub logo: Option<Arc<Vec<u8>>>,
    pub poster: Option<Arc<Vec<u8>>>,
}

pub struct TicketFile {
    pub bytes: Vec<u8>,
    /// The scripts, such as `Hangul`, whose characters no font has. Each is printed as a box.
    pub missing_scripts: BTreeSet<&'static str>,
}

#[derive(Debug, thiserror::Error)]
pub enum PrintError {
    #[error("the code is too long for a QR code")]
    Code,
    #[error("cannot write the PDF file: {0}")]
    Pdf(String),
}

/// # Errors
/// A code is too long, or a font is damaged.
pub fn print_tickets(
    fonts: &Fonts,
    brand: &TicketBrand,
    pages: &[TicketPage],
) -> Result<TicketFile, PrintError> {
    let (mut document, mut typesetter) = (Document::new(), Typesetter::new(fonts));
    if let Some(first) = pages.first() {
        document.set_metadata(Metadata::new().title(first.title.clone()));
    }
    for page in pages {
        page::add_page(&mut document, &mut typesetter, brand, page)?;
    }
    let bytes = document.finish().map_err(|error| PrintError::Pdf(format!("{error:?}")))?;
    Ok(TicketFile { bytes, missing_scripts: typesetter.missing_scripts })
}
