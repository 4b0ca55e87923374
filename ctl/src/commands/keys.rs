//! `keys`: creates, lists and revokes API keys.

use std::time::SystemTime;

use earlybird_proto::v1::{
    CreateApiKeyRequest, CreatedAccessChoice, ListApiKeysRequest, RemainingAccess, RevokeApiKeyRequest,
};

use crate::cli::{CreatedChoice, KeysCommand, Manner};
use crate::confirm::{ask, can_ask, confirm};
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
            if let Some(end) = key.expire_time.filter(|_| expires.is_none()) {
                eprintln!("It ends with your own key or account, at {end}.");
            }
            eprintln!("Created the key {}. Its secret is shown only now:", id_of(&key.name));
            return manner.output.print(&KeyRow::from(key));
        }
        KeysCommand::List => on.call(ListApiKeysRequest {}).await?.api_keys,
        KeysCommand::Revoke { name, created } => {
            can_ask(manner)?;
            let question = format!("Revoke the key {} for good?", id_of(&name));
            let mut request = RevokeApiKeyRequest { name, validate_only: true, ..Default::default() };
            let access = on.call(request.clone()).await?.remaining_access;
            request.set_created_access(confirm_revocation(&question, access, manner, &created)?);
            let mut key = on.call_patiently(RevokeApiKeyRequest { validate_only: false, ..request }).await?;
            print_outcome(key.ended_access.take(), key.remaining_access.take());
            vec![key]
        }
    };
    manner.output.print(&Listing::<KeyRow>::of(keys, "no keys"))
}

pub(super) fn confirm_revocation(
    question: &str,
    access: Option<RemainingAccess>,
    manner: Manner,
    flags: &CreatedChoice,
) -> Result<CreatedAccessChoice, Failure> {
    let choice = choose_about(access, manner, flags)?;
    confirm(manner, question).map(|()| choice)
}

/// Takes the choice about created access from the flags, or else asks for it. `--yes` is no answer.
fn choose_about(
    access: Option<RemainingAccess>,
    manner: Manner,
    flags: &CreatedChoice,
) -> Result<CreatedAccessChoice, Failure> {
    let listed = describe_access(access);
    if let Some(listed) = listed.as_ref().filter(|_| !manner.yes) {
        eprintln!("It has created access that still works: {listed}.");
    }
    match listed {
        _ if flags.end_created => Ok(CreatedAccessChoice::EndCreatedAccess),
        _ if flags.keep_created => Ok(CreatedAccessChoice::KeepCreatedAccess),
        None => Ok(CreatedAccessChoice::Unspecified),
        Some(listed) if manner.yes => Err(Failure::usage(format!(
            "it has created access that still works: {listed}. Pass --end-created or --keep-created"
        ))),
        Some(_) if ask("End that access too?")? => Ok(CreatedAccessChoice::EndCreatedAccess),
        Some(_) => confirm(manner, "Leave it working?").map(|()| CreatedAccessChoice::KeepCreatedAccess),
    }
}

pub(super) fn print_outcome(ended: Option<RemainingAccess>, remaining: Option<RemainingAccess>) {
    for (text, access) in [("Ended with it", ended), ("Still working", remaining)] {
        if let Some(listed) = describe_access(access) {
            eprintln!("{text}: {listed}.");
        }
    }
}

fn describe_access(access: Option<RemainingAccess>) -> Option<String> {
    let RemainingAccess { api_keys, staff, scanner_performances, receivers } = access?;
    let kinds = [
        ("the key", api_keys),
        ("the account", staff),
        ("scanners of", scanner_performances),
        ("the webhook receiver", receivers),
    ];
    let listed: Vec<String> = kinds
        .iter()
        .flat_map(|(kind, names)| names.iter().map(move |name| format!("{kind} {}", id_of(name))))
        .collect();
    (!listed.is_empty()).then(|| listed.join(", "))
}
