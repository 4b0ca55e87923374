//! Staff accounts.

use earlybird_proto::v1::StaffAccount;
use serde::Serialize;

use super::times::write_utc;
use crate::names::id_of;
use crate::output::Row;

#[derive(Serialize)]
pub(crate) struct StaffRow {
    name: String,
    display_name: String,
    email: String,
    role: String,
    organiser: String,
    api_keys: Vec<String>,
    remove_time: String,
}

impl From<StaffAccount> for StaffRow {
    fn from(account: StaffAccount) -> Self {
        let StaffAccount { name, display_name, email, role, organiser, api_keys, remove_time, .. } = account;
        Self { name, display_name, email, role, organiser, api_keys, remove_time: write_utc(remove_time) }
    }
}

impl Row for StaffRow {
    const HEADER: &'static [&'static str] =
        &["account", "name", "address", "role", "organiser", "keys", "removed"];

    fn cells(&self) -> Vec<String> {
        let keys = self.api_keys.iter().map(|key| id_of(key)).collect::<Vec<_>>().join(", ");
        let texts = [&self.display_name, &self.email, &self.role, &self.organiser, &keys, &self.remove_time];
        std::iter::once(id_of(&self.name)).chain(texts.map(String::clone)).collect()
    }
}
