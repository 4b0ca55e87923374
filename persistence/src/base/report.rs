//! The result of inspecting a database.

/// A database that a node could open.
#[derive(Clone, Debug)]
pub struct StoreReport {
    /// The kind of database, for people.
    pub description: String,
    /// Whether the database archives its write-ahead log, which a continuous backup needs.
    pub archives_log: bool,
    /// The log file at which the archiving fails now.
    pub unarchived_file: Option<String>,
}
