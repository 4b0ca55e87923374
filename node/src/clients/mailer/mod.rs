//! Everything that depends on the feature `mail`: the mailer, and the conversion of pictures.
//!
//! The build of the tests compiles both variants, so the demo's variant is linted and tested without a second build.

#[cfg(feature = "mail")]
mod with_mail;
#[cfg(any(test, not(feature = "mail")))]
mod without_mail;

use std::sync::Arc;

use earlybird_core::mail::Mailer;

#[cfg(feature = "mail")]
pub(crate) use with_mail::{convert_picture, open_mailer, try_mailer};
#[cfg(not(feature = "mail"))]
pub(crate) use without_mail::{convert_picture, open_mailer, try_mailer};

/// The mailer, the faults of its templates, links and fonts, and warnings about them.
pub(crate) type OpenedMailer = (Option<Arc<dyn Mailer>>, Vec<String>, Vec<String>);

/// Why an uploaded file did not become a picture.
#[derive(Debug, PartialEq, Eq)]
#[allow(dead_code, reason = "each variant of the program gives one of the reasons")]
pub(crate) enum PictureRefusal {
    /// The program was built without the feature `mail`.
    NotBuilt,
    /// The file is no usable picture, for this reason.
    Invalid(String),
}
