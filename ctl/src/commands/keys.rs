//! `keys`: creates, lists and revokes API keys.

use std::time::SystemTime;

use earlybird_proto::v1::{CreateApiKeyRequest, ListApiKeysRequest, RemainingAccess, RevokeApiKeyRequest};

use crate::cli::{KeysCommand, Manner};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::id_of;
use crate::output::Listing;
use crate::rows::KeyRow;

pub(super) async fn keys(on: &Node, manner: Manner, command: KeysCommand) -> Result<(), Failure> {
    let keys = match command {
        KeysCommand::Create { name, roles, organiser, expires } => {
            let expire_time = expires.map(|span| {
                SystemTime::now()
                    .checked_add(span)
                    .ok_or_else(|| Failure::usage("--expires is too far ahead"))
            });
            let expire_time = expire_time.transpose()?.map(Into::into);
            let request = CreateApiKeyRequest {
                api_key_id: name,
                roles,
                organiser: organiser.unwrap_or_default(),
                expire_time,
            };
            let key = on.call(request).await?;
            eprintln!("Created the key {}. Its secret is shown only now:", id_of(&key.name));
            return manner.output.print(&KeyRow::from(key));
        }
        KeysCommand::List => on.call(ListApiKeysRequest {}).await?.api_keys,
        KeysCommand::Revoke { name } => {
            confirm(manner, &format!("Revoke the key {} for good?", id_of(&name)))?;
            let mut key = on.call_patiently(RevokeApiKeyRequest { name }).await?;
            warn_of_remaining(key.remaining_access.take());
            vec![key]
        }
    };
    manner.output.print(&Listing::<KeyRow>::of(keys, "no keys"))
}

pub(super) fn warn_of_remaining(access: Option<RemainingAccess>) {
    let RemainingAccess { api_keys, staff, scanner_performances } = access.unwrap_or_default();
    for (names, text) in [
        (api_keys, "Keys that it created still work"),
        (staff, "Staff accounts that it invited still work"),
        (scanner_performances, "Scanners that it paired may still work in these performances"),
    ] {
        if !names.is_empty() {
            eprintln!("{text}: {}", names.iter().map(|name| id_of(name)).collect::<Vec<_>>().join(", "));
        }
    }
}
