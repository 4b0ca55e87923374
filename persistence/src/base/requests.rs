//! Idempotent requests: one `request_id` has one effect (I8).

/// The client's id of one mutation (a UUID): the same id has one effect and one answer (I8).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct RequestId(pub [u8; 16]);

/// A hash of the request's body: it tells a repetition from another request under the same id.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Fingerprint(pub u64);

impl Fingerprint {
    /// What a job keeps of it once a name in its arguments was erased: too little to find the name by trying, and enough to tell nearly every
    /// other request from a repetition.
    pub(crate) fn shortened(self) -> Self {
        Self(self.0 & 255)
    }
}

/// What became of a creation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum CreateOutcome<Row> {
    /// It was created now.
    Created,
    /// The same request created it before: this is the row of then.
    Replayed(Row),
    /// The request id belongs to another request (its fingerprint differs).
    RequestIdReused,
    /// The name is taken by another request.
    AlreadyExists,
}

impl<Row> CreateOutcome<Row> {
    /// The outcome of an insert that met a conflict. `earlier` is the row with its request id.
    pub(crate) fn of_conflict(earlier: Option<Row>, is_same: impl Fn(&Row) -> bool) -> Self {
        earlier.map_or(Self::AlreadyExists, |row| {
            if is_same(&row) { Self::Replayed(row) } else { Self::RequestIdReused }
        })
    }
}
