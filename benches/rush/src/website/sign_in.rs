//! Signs the crowd in by mailed codes, before the sale.

use std::fs::File;
use std::io::Write as _;
use std::os::unix::fs::OpenOptionsExt as _;
use std::sync::Arc;

use anyhow::{Context as _, ensure};
use earlybird_proto::v1;
use earlybird_proto::v1::members_client::MembersClient;
use futures::{StreamExt as _, stream};
use serde::{Deserialize, Serialize};
use tokio::time::timeout;

use super::browser::{Browser, Cookies};
use super::mailbox::{Mailbox, write_address};
use super::network::Network;
use super::options::WebsiteOptions;
use super::tally::Step;
use crate::connect::Wire;
use crate::ids::Buyer;

/// Enough to keep the servers busy, since each buyer waits for a mail.
const AT_ONCE_MAX: u32 = 400;
const MEMBERS_PER_MESSAGE: usize = 500;

#[derive(Default, Deserialize, Serialize)]
pub(super) struct Accounts {
    /// Buyers below this number are members with the grade `vip`.
    pub(super) members: u32,
    pub(super) cookies: Vec<Cookies>,
}

pub(super) async fn sign_in_crowd(
    network: &Arc<Network>,
    mailbox: &Arc<Mailbox>,
    wire: &Wire,
    options: &WebsiteOptions,
    buyers: u32,
    vip_share: f64,
) -> anyhow::Result<Accounts> {
    // A form without an address sends no mail.
    let first = Browser::new(Arc::clone(network), Buyer(0), Cookies::new())
        .post_form(&network.shop.join("/sign-in")?, &Vec::new())
        .await;
    let status = first
        .with_context(|| {
            format!("--shop: cannot reach {} (a private certificate needs --ca-file)", network.shop)
        })?
        .status();
    ensure!(status != http::StatusCode::FORBIDDEN, "--shop: must be the address in the shop's setting url");
    ensure!(
        status.is_success(),
        "--shop: /sign-in has status {status}; the shop needs sign_in = \"optional\" or \"required\""
    );
    let mut accounts = match options.accounts.as_ref().filter(|path| path.exists()) {
        Some(path) => serde_json::from_slice(&std::fs::read(path)?)
            .with_context(|| format!("--accounts: {} is not a file of rush", path.display()))?,
        None => Accounts::default(),
    };
    let save = |accounts: &Accounts| {
        options.accounts.iter().try_for_each(|path| {
            // The file has the buyers' session cookies.
            let created = File::options().write(true).create(true).truncate(true).mode(0o600).open(path);
            let content = serde_json::to_vec(accounts)?;
            created
                .and_then(|mut file| file.write_all(&content))
                .with_context(|| format!("--accounts: cannot write {}", path.display()))
        })
    };
    let (mark, known, members) = (
        rand::random::<u32>(),
        accounts.cookies.len() as u32,
        (f64::from(buyers) * vip_share).round() as u32,
    );
    if known == 0 {
        save(&accounts)?;
        import_members(wire, mark, members).await.context("the members were not imported")?;
        accounts.members = members;
    }
    let begin = |number| {
        tokio::spawn(sign_in(
            Browser::new(Arc::clone(network), Buyer(number), Cookies::new()),
            Arc::clone(mailbox),
            mark,
        ))
    };
    let mut signed_in =
        stream::iter(known..buyers).map(begin).buffered(AT_ONCE_MAX.min(options.connected) as usize);
    while let Some(cookies) = signed_in.next().await {
        accounts.cookies.push(cookies?.context("a buyer cannot sign in")?);
    }
    if known < buyers {
        save(&accounts)?;
    }
    accounts.cookies.truncate(buyers as usize);
    Ok(Accounts { members: accounts.members.min(members), ..accounts })
}

async fn sign_in(browser: Browser, mailbox: Arc<Mailbox>, mark: u32) -> anyhow::Result<Cookies> {
    let (tally, code) = (&browser.network.tally, mailbox.expect_code(browser.buyer));
    let ask = async {
        let form = browser
            .open_page("/sign-in?next=/", None)
            .await?
            .fill_in(&[("email", &write_address(mark, browser.buyer))]);
        browser.open_page("/sign-in", Some(form)).await
    };
    let page = tally.time_step(Step::AskForCode, ask).await?;
    let code = tally.time_step(Step::ReceiveCode, timeout(browser.network.patience, code)).await;
    let code = code.context("no code has come; the node's mail.smtp_url must name --smtp-listen")??;
    tally
        .time_step(
            Step::EnterCode,
            browser.open_page("/sign-in/code", Some(page.fill_in(&[("code", &code)]))),
        )
        .await?;
    let cookies = browser.cookies.into_inner();
    ensure!(cookies.contains_key("session"), "the shop has refused the code");
    Ok(cookies)
}

async fn import_members(wire: &Wire, mark: u32, count: u32) -> anyhow::Result<()> {
    let members = Vec::from_iter((0..count).map(|number| v1::Member {
        member_id: format!("rush-{mark:08x}-{number}"),
        grade: "vip".into(),
        contact: Some(v1::MemberContact { email: write_address(mark, Buyer(number)), ..Default::default() }),
        ..Default::default()
    }));
    let requests = Vec::from_iter(
        members
            .chunks(MEMBERS_PER_MESSAGE)
            .map(|members| v1::ImportMembersRequest { members: members.to_vec() }),
    );
    let mut replies =
        MembersClient::new(wire.clone()).import_members(stream::iter(requests)).await?.into_inner();
    while replies.message().await?.is_some() {}
    Ok(())
}
