//! Members: buyers of whom more is known.

pub(crate) mod queries;

use std::fmt::Debug;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, UnixMillis};

/// The most members of one [`MemberStore::put_members`], and the most ids of one [`MemberStore::grades_of`].
pub const MEMBERS_MAX: usize = 10_000;

/// A birth date. That there is such a day is checked where it enters the system.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct BirthDate {
    pub year: u16,
    /// The day of the year.
    pub day: MonthDay,
}

/// A day of any year, 29 February included.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct MonthDay {
    /// 1 to 12.
    pub month: u8,
    /// 1 to 31.
    pub day: u8,
}

impl MonthDay {
    pub(crate) fn column(self) -> i64 {
        i64::from(self.month) * 100 + i64::from(self.day)
    }
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MemberRow {
    pub id: BuyerId,
    /// The grade that presales name, in lower case.
    pub grade: Option<Box<str>>,
    /// When the member was born.
    pub birth: Option<BirthDate>,
    /// When this was written last.
    pub updated_at: UnixMillis,
}

/// Which members to list or to count.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum MemberFilter {
    /// All of them.
    All,
    /// Those of a grade, in every spelling that is stored.
    Grade(Box<str>),
    /// Those who were born on this day of a year.
    Birthday(MonthDay),
}

/// Other nodes' imports wait until it is dropped.
pub type ImportTurn = Box<dyn Send>;

/// `by` is who causes a change: see [`PersonChange::by`](crate::PersonChange::by).
#[async_trait]
pub trait MemberStore: Debug + Send + Sync {
    /// Waits until no other node imports. An import reads rows before it replaces them, so two could lose a field.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn wait_for_import_turn(&self) -> Result<ImportTurn, StoreError>;

    /// Adds members, or replaces what is known of them; the last of several with one id counts. At most [`MEMBERS_MAX`].
    /// Returns how many rows were written: one that is as it was is not. May be repeated.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Invalid`].
    async fn put_members(&self, members: &[MemberRow], by: &str) -> Result<u64, StoreError>;

    /// The member of that id.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn member(&self, id: &BuyerId) -> Result<Option<MemberRow>, StoreError>;

    /// The members with these ids, by id. An id with `@` also finds those that have capitals of ASCII where it has
    /// none, or the reverse. At most [`MEMBERS_MAX`].
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Invalid`], [`StoreError::Corrupt`].
    async fn members_of(&self, ids: &[BuyerId]) -> Result<Vec<MemberRow>, StoreError>;

    /// The grades of these members, in no order; those who are no members are left out. At most [`MEMBERS_MAX`].
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Invalid`].
    async fn grades_of(&self, ids: &[BuyerId]) -> Result<Vec<(BuyerId, Option<Box<str>>)>, StoreError>;

    /// Up to `limit` members by id, those after the given one (exclusive).
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn list_members(
        &self,
        filter: &MemberFilter,
        after: Option<&BuyerId>,
        limit: usize,
    ) -> Result<Vec<MemberRow>, StoreError>;

    /// How many members there are.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn count_members(&self, filter: &MemberFilter) -> Result<u64, StoreError>;

    /// Forgets a member. Returns whether there was one. The member's coupons stay.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn delete_member(&self, id: &BuyerId, by: &str) -> Result<bool, StoreError>;
}
