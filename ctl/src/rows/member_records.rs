//! Stored members.

use earlybird_proto::v1::Member;
use serde_json::{Value, json};

use super::times::write_utc;
use crate::output::{JsonFields, MessageRow, Row};

pub(crate) type MemberRow = MessageRow<Member>;

impl JsonFields for Member {
    fn json_fields(&self) -> Vec<(&'static str, Value)> {
        vec![
            ("member_id", json!(self.member_id)),
            ("grade", json!(self.grade)),
            ("birth_date", json!(self.birth_date)),
            ("update_time", json!(write_utc(self.update_time))),
        ]
    }
}

impl Row for MemberRow {
    const HEADER: &'static [&'static str] = &["member", "grade", "birth date"];

    fn cells(&self) -> Vec<String> {
        vec![self.member_id.clone(), self.grade.clone(), self.birth_date.clone()]
    }
}
