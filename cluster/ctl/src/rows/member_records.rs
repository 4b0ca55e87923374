//! Stored members.

use earlybird_proto::v1::Member;
use serde::Serialize;

use super::times::write_utc;
use crate::output::{Row, Shown, table};

#[derive(Debug, Serialize)]
pub(crate) struct MemberRow {
    member_id: String,
    grade: String,
    birth_date: String,
    update_time: String,
}

impl From<Member> for MemberRow {
    fn from(member: Member) -> Self {
        let Member { member_id, grade, birth_date, update_time, .. } = member;
        Self { member_id, grade, birth_date, update_time: write_utc(update_time) }
    }
}

impl Row for MemberRow {
    const HEADER: &'static [&'static str] = &["member", "grade", "birth date"];

    fn cells(&self) -> Vec<String> {
        vec![self.member_id.clone(), self.grade.clone(), self.birth_date.clone()]
    }
}

impl Shown for MemberRow {
    fn text(&self) -> String {
        table(std::slice::from_ref(self), "")
    }
}
