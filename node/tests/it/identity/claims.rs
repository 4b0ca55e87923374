//! Settings that name claims and roles.

use serde_json::{Value, json};

use super::signing::{SigningKey, key_set};
use super::{auth_section, buyer_claims, find_role, start_node, write_file};
use crate::support::Options;

const NO_ROLE: &str = "the token's roles hold none of buyer, bff, cashier and admin";

/// Each case has the claims that are added to a token without roles, and the resulting role or refusal.
async fn check(settings: &str, options: Options, cases: &[(Value, &str)]) {
    let key = SigningKey::new("RS256", "one");
    let file = write_file(&key_set(&[&key]));
    let config = auth_section("login", &format!("jwks_file = {:?}\n{settings}", file.path()));
    let server = start_node(&config, options).await;
    for (added, expected) in cases {
        let mut claims = buyer_claims("login");
        let fields = claims.as_object_mut().expect("an object");
        fields.remove("roles");
        fields.extend(added.as_object().expect("an object").clone());
        assert_eq!(find_role(&server, &key.sign(&claims)).await, *expected, "{added}");
    }
}

#[tokio::test]
async fn roles_come_from_every_named_claim() {
    let claims = r#"["scope", "group", "https://shop.example/roles", "resource_access.shop.example.roles"]"#;
    let cases = [
        (json!({"scope": "openid bff email"}), "bff"),
        (json!({"scope": ["openid", "bff"]}), "bff"),
        (json!({"https://shop.example/roles": ["admin"], "scope": "buyer"}), "admin"),
        (json!({"resource_access": {"shop": {}, "shop.example": {"roles": ["buyer"]}}}), "buyer"),
        (json!({"resource_access": {"other": {"roles": ["admin"]}}}), NO_ROLE),
        (json!({"group": "Shop admin"}), NO_ROLE),
        (json!({"roles": ["admin"]}), NO_ROLE),
        (json!({"group": 7}), "the token is malformed"),
    ];
    check("", Options::default().with("EARLYBIRD_AUTH__ROLE_CLAIMS", claims), &cases).await;
}

#[tokio::test]
async fn only_mapped_names_grant_a_role() {
    let cases = [
        (json!({"roles": ["Box office"]}), "bff"),
        (json!({"roles": "member"}), "buyer"),
        (json!({"roles": ["admin", "buyer"]}), NO_ROLE),
    ];
    check(
        "[auth.role_names]\nbuyer = \"member\"\nbff = [\"shop\", \"Box office\"]\nhouse = \"Box office\"",
        Options::default(),
        &cases,
    )
    .await;
}

#[tokio::test]
async fn misspelt_organiser_claim_opens_no_organiser() {
    const NO_HOUSE: &str = "the token has no organiser claim, and none of auth.role_names.house";
    let cases = [
        (json!({"roles": ["manager"], "organiser": "blue"}), NO_HOUSE),
        (json!({"roles": ["manager", "member"]}), NO_HOUSE),
        (json!({"roles": ["manager"], "organsier": "blue"}), "admin"),
        (json!({"roles": ["manager", "venue"]}), "admin"),
        (json!({"roles": ["venue"]}), NO_ROLE),
        (json!({"roles": ["member"]}), "buyer"),
    ];
    let names = r#"role_names = { buyer = "member", admin = "manager", house = "venue" }"#;
    check(&format!("organiser_claims = \"organsier\"\n{names}"), Options::default(), &cases).await;
}

#[tokio::test]
async fn renamed_claims_are_checked_as_strictly_as_the_standard_ones() {
    let cases = [
        (json!({"roles": "admin", "client_id": "seats", "aud": "other", "org": {"name": "blue"}}), "admin"),
        (json!({"roles": "admin", "client_id": "other"}), "the token is for another audience"),
        (json!({"roles": "admin"}), "the token lacks one of exp, iss, client_id and sub"),
        (
            json!({"roles": "admin", "client_id": "seats", "org": {"name": ["blue"]}}),
            "the token is malformed",
        ),
    ];
    check("audience_claim = \"client_id\"\norganiser_claims = \"org.name\"", Options::default(), &cases)
        .await;
}
