//! API keys.

use earlybird_proto::v1::ApiKey;
use serde::Serialize;

use super::times::write_utc;
use crate::names::id_of;
use crate::output::{Row, Shown};

#[derive(Serialize)]
pub(crate) struct KeyRow {
    name: String,
    roles: Vec<String>,
    organiser: String,
    created_by: String,
    create_time: String,
    expire_time: String,
    revoke_time: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    secret: String,
}

impl From<ApiKey> for KeyRow {
    fn from(key: ApiKey) -> Self {
        let [create_time, expire_time, revoke_time] =
            [key.create_time, key.expire_time, key.revoke_time].map(write_utc);
        let ApiKey { name, roles, organiser, created_by, secret, .. } = key;
        Self { name, roles, organiser, created_by, create_time, expire_time, revoke_time, secret }
    }
}

impl Row for KeyRow {
    const HEADER: &'static [&'static str] =
        &["key", "roles", "organiser", "created by", "created", "expires", "revoked"];

    fn cells(&self) -> Vec<String> {
        let texts =
            [&self.organiser, &self.created_by, &self.create_time, &self.expire_time, &self.revoke_time];
        [id_of(&self.name), self.roles.join(", ")].into_iter().chain(texts.map(String::clone)).collect()
    }
}

/// A new key prints only its secret, so that the output can be saved as a token file.
impl Shown for KeyRow {
    fn text(&self) -> String {
        self.secret.clone()
    }
}
