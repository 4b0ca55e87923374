//! Sign-in by a mailed code.

use earlybird_persistence::{MailBatch, MailRow, SignInRow, SqliteStore, Store, StoreOptions, UnixMillis};
use serde_json::{Value, json};

use super::{ANN, Theatre, text_of};

const INVALID: &str = "SIGN_IN_CODE_INVALID";

impl Theatre {
    /// Returns the request that completes the sign-in.
    async fn begin_sign_in(&self, email: &str, purpose: &str) -> Value {
        self.call("SignIn/BeginSignIn", json!({"email": email, "purpose": purpose})).await;
        let code: String =
            self.inbox.take(email, "sign-in code").await.text.chars().filter(char::is_ascii_digit).collect();
        assert_eq!(code.len(), 6);
        json!({"email": email, "purpose": purpose, "code": code})
    }

    async fn sign_in(&self, email: &str) -> Value {
        self.call("SignIn/CompleteSignIn", self.begin_sign_in(email, "SIGN_IN_BUYER").await).await["buyer_id"]
            .clone()
    }
}

#[tokio::test]
async fn code_works_once_for_its_purpose_and_is_shown_nowhere() {
    let Some(mut theatre) = Theatre::open().await else { return };
    let request = theatre.begin_sign_in(ANN, "SIGN_IN_BUYER").await;
    let message = theatre.wait_for_state("", "SIGN_IN", "SENT").await;
    let preview = theatre.call("Mail/PreviewMail", json!({"name": message["name"]})).await;
    assert!(
        text_of(&preview["text"]).contains("******")
            && !preview.to_string().contains(text_of(&request["code"]))
    );
    assert_eq!(
        theatre.refusal_of("Mail/ResendMail", json!({"name": message["name"]})).await,
        "MAIL_NOT_SENDABLE"
    );
    let as_staff = json!({"email": ANN, "purpose": "SIGN_IN_STAFF", "code": request["code"]});
    assert_eq!(theatre.refusal_of("SignIn/CompleteSignIn", as_staff).await, INVALID);

    theatre.server.kill9().await;
    theatre.server.restart().await;
    let buyer = theatre.call("SignIn/CompleteSignIn", request.clone()).await["buyer_id"].clone();
    assert_eq!(theatre.refusal_of("SignIn/CompleteSignIn", request).await, INVALID);
    assert_eq!(theatre.call("Contacts/GetContact", json!({"buyer_id": buyer})).await["email"], ANN);
    assert_eq!(theatre.sign_in("Ann@example.com").await, buyer);
    let staff =
        theatre.call("SignIn/CompleteSignIn", theatre.begin_sign_in(ANN, "SIGN_IN_STAFF").await).await;
    assert_eq!([&staff["buyer_id"], &staff["email"]], ["", ANN]);
}

#[tokio::test]
async fn used_code_works_again_only_with_its_retry_secret() {
    let Some(theatre) = Theatre::open().await else { return };
    let code = theatre.begin_sign_in(ANN, "SIGN_IN_BUYER").await["code"].clone();
    let request = json!({"email": ANN, "code": code, "retry_secret": "first"});
    let session = theatre.call("SignIn/CompleteSignIn", request.clone()).await;
    assert_eq!(theatre.call("SignIn/CompleteSignIn", request.clone()).await, session);
    for (code, secret) in [(&code, "second"), (&code, ""), (&json!("1"), "first")] {
        let other = json!({"email": ANN, "code": code, "retry_secret": secret});
        assert_eq!(theatre.refusal_of("SignIn/CompleteSignIn", other).await, INVALID);
    }
    assert_eq!(theatre.sign_in(ANN).await, session["buyer_id"]);
    assert_eq!(theatre.refusal_of("SignIn/CompleteSignIn", request).await, INVALID);
}

#[tokio::test]
async fn attempts_codes_and_minutes_are_limited() {
    let Some(mut theatre) = Theatre::open_unreachable(&[("SIGN_INS_PER_MINUTE_MAX", "7")]).await else {
        return;
    };
    theatre.inbox.start(&[]).await;
    for (wrong_attempts, is_open) in [(4, true), (5, false)] {
        let request = theatre.begin_sign_in(ANN, "SIGN_IN_BUYER").await;
        for _ in 0..wrong_attempts {
            assert_eq!(
                theatre.refusal_of("SignIn/CompleteSignIn", json!({"email": ANN, "code": "1"})).await,
                INVALID
            );
        }
        assert_eq!(
            crate::released::calls::try_call(&theatre.server, "SignIn/CompleteSignIn", request).await.is_ok(),
            is_open
        );
    }
    let valid = theatre.begin_sign_in(ANN, "SIGN_IN_BUYER").await;
    for _ in 2..5 {
        assert_eq!(theatre.begin_sign_in(ANN, "SIGN_IN_BUYER").await, valid);
    }
    // These send nothing, and so leave the minute's last code to the next address.
    for _ in 0..3 {
        theatre.call("SignIn/BeginSignIn", json!({"email": ANN})).await;
    }
    let proof = theatre.call("SignIn/CompleteSignIn", valid).await["browser_proof"].clone();
    let request = theatre.begin_sign_in("bob@example.com", "SIGN_IN_BUYER").await;
    assert_eq!(
        theatre
            .refusal_of("SignIn/BeginSignIn", json!({"email": "cat@example.com", "browser_proofs": [proof]}))
            .await,
        "LIMIT_REACHED"
    );
    theatre.call("SignIn/BeginSignIn", json!({"email": ANN, "browser_proofs": [proof]})).await;
    theatre.begin_sign_in("cat@example.com", "SIGN_IN_STAFF").await;

    let Some(library) = crate::faketime::library() else { return };
    theatre.server.kill9().await;
    for (name, value) in
        [("LD_PRELOAD", library), ("FAKETIME", "+10m"), ("FAKETIME_DONT_FAKE_MONOTONIC", "1")]
    {
        theatre.server.set_variable(name, value);
    }
    theatre.server.restart().await;
    assert_eq!(theatre.refusal_of("SignIn/CompleteSignIn", request).await, INVALID);
}

#[tokio::test]
async fn imported_address_signs_in_as_its_member_and_an_edited_one_does_not() {
    let Some(theatre) = Theatre::open().await else { return };
    let member = json!({"member_id": "ann", "grade": "vip", "contact": {"email": "ANN@example.com"}});
    theatre.call("Members/ImportMembers", json!({"members": [member]})).await;
    theatre.update_contact(json!({"buyer_id": "ann", "email": "eve@example.com"})).await;
    assert_eq!(theatre.sign_in(ANN).await, "ann");
    assert_ne!(theatre.sign_in("eve@example.com").await, "ann");
}

#[tokio::test]
async fn identity_joins_the_buyer_of_a_verified_address_and_keeps_that_buyer() {
    let Some(theatre) = Theatre::open().await else { return };
    let identify = async |issuer: &str, subject: &str, email: &str| {
        let request = json!({"issuer": issuer, "subject": subject, "verified_email": email});
        theatre.call("SignIn/SignInWithIdentity", request).await["buyer_id"].clone()
    };
    let ann = theatre.sign_in(ANN).await;
    assert_eq!(identify("a", "1", "Ann@example.com").await, ann);
    assert_eq!(identify("a", "1", "new@example.com").await, ann);
    assert_eq!(identify("a", "1", "").await, ann);
    assert_ne!(identify("b", "1", "").await, ann);
    assert_ne!(identify("a", "2", "").await, ann);
    let export = theatre.call("Contacts/ExportBuyer", json!({"buyer_id": ann})).await;
    assert_eq!(export["sign_in_emails"], json!([ANN]));
    assert_eq!(
        theatre.refusal_of("SignIn/SignInWithIdentity", json!({"issuer": "a"})).await,
        "INVALID_FIELD"
    );
}

#[tokio::test]
async fn unverified_address_joins_no_buyer_and_stores_no_identity() {
    let Some(theatre) = Theatre::open().await else { return };
    let identify = async |field: &str, email: &str| {
        theatre.call("SignIn/SignInWithIdentity", json!({"issuer": "a", "subject": "1", field: email})).await
    };
    let ann = theatre.sign_in(ANN).await;
    assert_ne!(identify("unverified_email", ANN).await["buyer_id"], ann);
    assert_eq!(identify("verified_email", ANN).await["buyer_id"], ann);
    assert_eq!(identify("unverified_email", ANN).await["email"], ANN);
    let renamed = identify("unverified_email", "bo@example.com").await;
    assert_eq!(renamed["buyer_id"], ann);
    assert_ne!(renamed["email"], "bo@example.com");
}

/// Before format 11, a sign-in stored only the address, and not the first account of its mailbox.
#[tokio::test]
async fn accounts_of_format_10_keep_their_mailbox_against_a_new_spelling() {
    let Some(mut theatre) = Theatre::open().await else { return };
    theatre.server.kill9().await;
    let store = earlybird_persistence::open(&theatre.server.store()).await.expect("a store");
    for (number, email) in ["ann+22@example.com", "ann+1@example.com"].into_iter().enumerate() {
        store.claim_address(email, &format!("buyer-{number:032}").into()).await.expect("it is stored");
    }
    store.close().await;
    theatre.server.restart().await;

    let find_first = async |theatre: &Theatre, email: &str| {
        let session = theatre
            .call(
                "SignIn/SignInWithIdentity",
                json!({"issuer": "a", "subject": email, "verified_email": email}),
            )
            .await;
        theatre.call("SignIn/CheckSession", json!({"session": session})).await["first_email"].clone()
    };
    assert_eq!(find_first(&theatre, "ann+22@example.com").await, "ann+1@example.com");
    assert_eq!(find_first(&theatre, ANN).await, "ann+1@example.com");
    assert_eq!(find_first(&theatre, "ann+1@example.com").await, "");
}

#[tokio::test]
async fn ten_minutes_of_a_code_start_when_it_is_sent() {
    let Some(mut theatre) = Theatre::open_unreachable(&[]).await else { return };
    theatre.call("SignIn/BeginSignIn", json!({"email": ANN})).await;
    let name = theatre.wait_for_state("", "SIGN_IN", "WAITING").await["name"].clone();
    theatre.server.kill9().await;

    // The request is moved eleven minutes into the past.
    let file = theatre.server.store().replace("sqlite://", "");
    let store: Box<dyn Store> = Box::new(
        SqliteStore::open(std::path::Path::new(&file), StoreOptions::default()).await.expect("a store"),
    );
    let mail = store.mail(text_of(&name).rsplit('/').next().unwrap()).await.unwrap().expect("the message");
    let (details, asked_at): (Value, _) =
        (serde_json::from_str(&mail.details).unwrap(), UnixMillis(mail.created_at.0 - 660_000));
    let row = store.sign_in(text_of(&details["sign_in"])).await.unwrap().expect("the code");
    assert!(
        store
            .put_sign_in(text_of(&details["sign_in"]), &SignInRow { issued_at: asked_at, ..row })
            .await
            .unwrap()
    );
    let rows =
        vec![MailRow { id: "0".repeat(32), created_at: asked_at, progress: Default::default(), ..mail }];
    store.queue_mail(&MailBatch { rows, ..MailBatch::default() }).await.unwrap();
    store.close().await;
    drop(store);

    theatre.inbox.start(&[]).await;
    theatre.server.restart().await;
    let code: String =
        theatre.inbox.take(ANN, "sign-in code").await.text.chars().filter(char::is_ascii_digit).collect();
    assert_eq!(
        theatre.call("SignIn/CompleteSignIn", json!({"email": ANN, "code": code})).await["email"],
        ANN
    );
}
