//! Why a plan is refused.

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}{message}", if path.is_empty() { String::new() } else { format!("{path}: ") })]
pub struct PlanError {
    /// Such as `zones[2].rows[0].seats[5].category`; empty when it is the document as a whole.
    pub path: String,
    pub message: String,
}

impl PlanError {
    /// `message` about the field at `path`.
    pub(crate) fn at(path: impl Into<String>, message: impl Into<String>) -> Self {
        Self { path: path.into(), message: message.into() }
    }

    /// `message` about the document as a whole.
    pub(crate) fn document(message: impl Into<String>) -> Self {
        Self::at("", message)
    }

    /// The file is of a known kind that is not imported.
    pub(crate) fn unsupported(kind: &str) -> Self {
        Self::document(format!(
            "the file is {kind}, which cannot be imported; use a JSON plan from pretix's editor, or a seat list as CSV or xlsx"
        ))
    }
}
