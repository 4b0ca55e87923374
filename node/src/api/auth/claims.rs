//! Reads the claims of a token under the names that `[auth]` gives them.

use earlybird_core::config::{AuthConfig, ROLE_NAMES};
use earlybird_engine::Timestamp;
use earlybird_proto::names::is_organiser;
use serde_json::{Map, Value};
use tonic::Status;

use super::{Role, permission_denied, unauthenticated};
use crate::api::errors::{Problem, Reason};

/// In the order of [`ROLE_NAMES`].
const ROLES: [Role; ROLE_NAMES.len()] = [Role::Buyer, Role::Bff, Role::Cashier, Role::Admin];

/// Claims whose text is a list separated by spaces (RFC 8693, section 4.2). Other text is one name, so that a group
/// called "Shop admin" does not grant `admin`.
const SCOPE_CLAIMS: [&str; 2] = ["scope", "scp"];

pub(super) struct Claims {
    pub(super) subject: String,
    pub(super) roles: Vec<Role>,
    pub(super) organiser: Option<String>,
    pub(super) allotments: Vec<String>,
    pub(super) not_before: Timestamp,
    pub(super) expires_at: Timestamp,
}

/// Checks every claim but the times, which the verifier checks at each call.
///
/// # Errors
/// `UNAUTHENTICATED` if a claim is missing or does not fit. `PERMISSION_DENIED` without a role, with an invalid
/// organiser, or with neither an organiser nor a name of the house.
pub(super) fn read_claims(claims: &Map<String, Value>, config: &AuthConfig) -> Result<Claims, Status> {
    let names = read_role_names(claims, config)?;
    let roles = grant_roles(&names, config);
    let organiser = read_organiser(claims, config)?;
    let require = |name: &str| find_claim(claims, name).ok_or_else(|| missing_claim(config));
    let subject = require(&config.subject_claim)?.as_str().ok_or_else(malformed)?.to_owned();
    let expires_at = read_time(require("exp")?)?;
    let not_before = claims.get("nbf").filter(|time| !time.is_null()).map_or(Ok(Timestamp(0)), read_time)?;
    let (issuers, audiences) = (read_texts(require("iss")?)?, read_texts(require(&config.audience_claim)?)?);
    if !issuers.contains(&config.issuer.as_str()) {
        return Err(unauthenticated("the token has another issuer"));
    }
    if !audiences.iter().any(|audience| config.audience.contains(audience)) {
        return Err(unauthenticated("the token is for another audience"));
    }
    if roles.is_empty() {
        return Err(permission_denied("the token's roles hold none of buyer, bff, cashier and admin").into());
    }
    if organiser.as_deref().is_some_and(|organiser| !is_organiser(organiser)) {
        return Err(permission_denied("the token's organiser is not a valid organiser name").into());
    }
    // A missing claim may be a misspelt one, so it does not open all organisers. A buyer acts only for that buyer.
    if organiser.is_none() && roles != [Role::Buyer] && !config.grants_house(&names) {
        return Err(
            permission_denied("the token has no organiser claim, and none of auth.role_names.house").into()
        );
    }
    // A claim of another type opens nothing. It is no error, because an issuer may use the name for its own purposes.
    let allotments = claims.get("allotment").and_then(|claim| read_texts(claim).ok()).unwrap_or_default();
    let allotments = allotments.into_iter().map(str::to_owned).collect();
    Ok(Claims { subject, roles, organiser, allotments, not_before, expires_at })
}

/// Finds a claim by its name, or by a path such as `realm_access.roles`. Names may contain dots themselves, as
/// `https://shop.example/roles` does, so each dot is tried as a separator.
fn find_claim<'token>(claims: &'token Map<String, Value>, path: &str) -> Option<&'token Value> {
    claims.get(path).or_else(|| {
        path.match_indices('.')
            .find_map(|(dot, _)| find_claim(claims.get(&path[..dot])?.as_object()?, &path[dot + 1..]))
    })
}

fn read_role_names<'token>(
    claims: &'token Map<String, Value>,
    config: &AuthConfig,
) -> Result<Vec<&'token str>, Status> {
    let mut names = Vec::new();
    for path in config.role_claims.iter() {
        match find_claim(claims, path) {
            Some(Value::String(scopes)) if SCOPE_CLAIMS.contains(&path) => names.extend(scopes.split(' ')),
            Some(claim) => names.extend(read_texts(claim)?),
            None => {}
        }
    }
    Ok(names)
}

fn grant_roles(names: &[&str], config: &AuthConfig) -> Vec<Role> {
    let is_granted = |role: &str| match config.role_names.get(role) {
        Some(granting) => names.iter().any(|name| granting.contains(name)),
        // With a mapping, the provider's own `admin` may mean something else.
        None => config.role_names.is_empty() && names.contains(&role),
    };
    ROLES.into_iter().zip(ROLE_NAMES).filter_map(|(role, name)| is_granted(name).then_some(role)).collect()
}

/// A claim that is present must be one text. Treating another value as absent would grant access to all organisers.
fn read_organiser(claims: &Map<String, Value>, config: &AuthConfig) -> Result<Option<String>, Status> {
    let mut found = config.organiser_claims.iter().filter_map(|path| find_claim(claims, path));
    match (found.next(), found.next()) {
        (None, _) => Ok(None),
        (Some(Value::String(organiser)), None) => Ok(Some(organiser.clone())),
        _ => Err(malformed()),
    }
}

/// Reads `"a"` or `["a", "b"]`.
fn read_texts(claim: &Value) -> Result<Vec<&str>, Status> {
    let values = claim.as_array().map_or(std::slice::from_ref(claim), Vec::as_slice);
    values.iter().map(|value| value.as_str().ok_or_else(malformed)).collect()
}

/// Reads seconds since 1970, which may have a fraction. Values out of range saturate.
fn read_time(claim: &Value) -> Result<Timestamp, Status> {
    claim.as_f64().map(|seconds| Timestamp((seconds * 1000.0) as u64)).ok_or_else(malformed)
}

fn missing_claim(config: &AuthConfig) -> Status {
    let AuthConfig { audience_claim, subject_claim, .. } = config;
    let message = format!("the token lacks one of exp, iss, {audience_claim} and {subject_claim}");
    Problem::new(Reason::Unauthenticated, message).into()
}

pub(super) fn malformed() -> Status {
    unauthenticated("the token is malformed")
}
