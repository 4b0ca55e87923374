//! The `ApiKeys` service.

use earlybird_core::runtime::time::{from_store, to_store};
use earlybird_engine::Timestamp;
use earlybird_persistence::{ApiKeyRow, ApiKeyStore, PAGE_ROWS_MAX, UnixMillis};
use earlybird_proto::names::{is_organiser, organiser_of, organiser_prefix};
use earlybird_proto::v1;
use tonic::Request;

use super::revocation::Revocation;
use crate::api::Api;
use crate::api::auth::{Caller, KEY_PREFIX, draw_secret, hash_token, parse_key_role};
use crate::api::errors::{Problem, Reason};
use crate::api::forwarding::Origin;
use crate::api::wire::names;
use crate::api::wire::time::{parse_time, wire_time};

/// Keys that are not revoked. Each node reads all of them every second.
const LIVE_KEYS_MAX: usize = 1_000;

impl Api {
    pub(super) async fn create_api_key(
        &self,
        caller: &Caller,
        request: v1::CreateApiKeyRequest,
    ) -> Result<v1::ApiKey, Problem> {
        self.require_unrevoked(caller).await?;
        create_key(&*self.node.store, caller, request, self.node.clock.now()).await
    }

    pub(super) async fn list_api_keys(
        &self,
        caller: &Caller,
        _: v1::ListApiKeysRequest,
    ) -> Result<v1::ListApiKeysResponse, Problem> {
        let rows = self.node.store.api_keys(true).await?;
        Ok(v1::ListApiKeysResponse {
            api_keys: rows.iter().filter(|row| caller.sees(&row.id)).map(wire_key).collect(),
        })
    }

    pub(super) async fn revoke_api_key(
        &self,
        caller: &Caller,
        request: Request<v1::RevokeApiKeyRequest>,
    ) -> Result<v1::ApiKey, Problem> {
        let (origin, request) = (Origin::of_request(&request, &self.node.cluster), request.into_inner());
        let id = request.name.strip_prefix("apiKeys/").filter(|id| names::is_id(id));
        let id = id.ok_or_else(|| Problem::invalid_field("name", "must have the form apiKeys/{key}"))?;
        caller.may_see(id)?;
        self.find_key(id).await?;
        let revocation = Revocation {
            subject: format!("{KEY_PREFIX}{id}"),
            choice: request.created_access(),
            validate_only: request.validate_only,
        };
        let outcome = self.revoke_access(&origin, revocation).await?;
        Ok(v1::ApiKey {
            remaining_access: Some(outcome.remaining),
            ended_access: Some(outcome.ended),
            ..self.find_key(id).await?
        })
    }

    async fn find_key(&self, id: &str) -> Result<v1::ApiKey, Problem> {
        let key = self.node.store.api_keys(true).await?.iter().find(|row| row.id == id).map(wire_key);
        key.ok_or_else(|| Problem::new(Reason::ApiKeyNotFound, format!("there is no API key named {id}")))
    }
}

/// Stores a new key, and returns it with its secret.
pub(crate) async fn create_key(
    store: &dyn ApiKeyStore,
    caller: &Caller,
    request: v1::CreateApiKeyRequest,
    now: Timestamp,
) -> Result<v1::ApiKey, Problem> {
    let v1::CreateApiKeyRequest { api_key_id, mut roles, organiser, expire_time } = request;
    let id = check_key_id(api_key_id, &caller.choose_organiser("organiser", organiser)?)?;
    roles.sort();
    roles.dedup();
    if roles.is_empty() || roles.iter().any(|role| parse_key_role(role).is_none()) {
        return Err(Problem::invalid_field("roles", "must be some of bff, cashier and admin"));
    }
    let expires_at = expire_time
        .as_ref()
        .map(parse_time)
        .transpose()
        .map_err(|what| Problem::invalid_field("expire_time", what))?;
    if expires_at.is_some_and(|at| at <= now) {
        return Err(Problem::invalid_field("expire_time", "must be in the future"));
    }
    if let Some(end) = caller.expires_at().filter(|end| expires_at > Some(*end)) {
        let what = format!("must not be after {}, when the caller's key or account ends", wire_time(end));
        return Err(Problem::invalid_field("expire_time", what));
    }
    let keys = store.api_keys(true).await?;
    if keys.len() >= PAGE_ROWS_MAX
        || keys.iter().filter(|key| key.revoked_at.is_none()).count() >= LIVE_KEYS_MAX
    {
        let what =
            format!("there can be {LIVE_KEYS_MAX} API keys that are not revoked, and {PAGE_ROWS_MAX} in all");
        return Err(Problem::limit_reached("api_keys", what));
    }
    let secret = draw_secret();
    let row = ApiKeyRow {
        id,
        hash: hash_token(&secret).to_vec(),
        roles: roles.join(" "),
        created_by: caller.subject().unwrap_or_default().to_owned(),
        created_at: to_store(now),
        expires_at: expires_at.or(caller.expires_at()).map(to_store),
        revoked_at: None,
    };
    if !store.add_api_key(&row).await? {
        return Err(Problem::new(
            Reason::ApiKeyExists,
            format!("an API key is or was named {}; choose another name", row.id),
        ));
    }
    Ok(v1::ApiKey { secret, ..wire_key(&row) })
}

/// The id with the prefix of its organiser, since the id alone decides whose key it is.
fn check_key_id(id: String, organiser: &str) -> Result<String, Problem> {
    names::chosen_id("api_key_id", &id)?;
    let id = match organiser_of(&id) {
        None if !organiser.is_empty() => organiser_prefix(organiser) + &id,
        Some(named) if !is_organiser(named) || (!organiser.is_empty() && named != organiser) => {
            return Err(Problem::invalid_field(
                "api_key_id",
                "may have -- only after the name of the key's organiser",
            ));
        }
        _ => id,
    };
    names::chosen_id("api_key_id", &id).map(|()| id)
}

fn wire_key(row: &ApiKeyRow) -> v1::ApiKey {
    let wire = |at: UnixMillis| wire_time(from_store(at));
    v1::ApiKey {
        name: format!("apiKeys/{}", row.id),
        roles: row.roles.split(' ').map(String::from).collect(),
        organiser: organiser_of(&row.id).unwrap_or_default().to_owned(),
        created_by: row.created_by.clone(),
        create_time: Some(wire(row.created_at)),
        expire_time: row.expires_at.map(wire),
        revoke_time: row.revoked_at.map(wire),
        secret: String::new(),
        remaining_access: None,
        ended_access: None,
    }
}
