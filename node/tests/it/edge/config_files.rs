//! `serve --check-config` reads every file that a node reads at its start, as editors on Windows save them too.

use std::path::Path;

use serde_json::json;

use crate::support::run;

const AUTH: &str = "[auth]\nenabled = true\nissuer = \"a\"\naudience = \"b\"\nrole_names.admin = \"c\"\n";

/// The exit code and the error stream for a configuration file with this content.
async fn check(folder: &Path, content: impl AsRef<[u8]>) -> (Option<i32>, String) {
    let file = folder.join("earlybird.toml");
    std::fs::write(&file, content).expect("a file");
    let output = run(&["serve", "--check-config", "--config", file.to_str().expect("a path")]).await;
    (output.status.code(), String::from_utf8_lossy(&output.stderr).into_owned())
}

#[tokio::test]
async fn every_unusable_file_is_named() {
    let folder = tempfile::tempdir().expect("a folder");
    let cut = folder.path().join("cut");
    std::fs::write(&cut, "{\"keys\": [").expect("a file");
    let config = format!(
        "{AUTH}jwks_file = {cut:?}\nhs256_secret_file = {cut:?}\n[tls]\ncert_file = {cut:?}\nkey_file = {cut:?}\n\
         [cluster]\nkey_file = {cut:?}\n[payments]\ngateway = \"toss\"\ntoss.secret_key_file = {:?}\n",
        folder.path().join("missing")
    );
    let (code, said) = check(folder.path(), config).await;
    assert_eq!(code, Some(2), "{said}");
    for key in [
        "auth.jwks_file",
        "auth.hs256_secret_file",
        "tls.cert_file",
        "cluster.key_file",
        "toss.secret_key_file",
    ] {
        assert!(said.contains(key), "{key}: {said}");
    }
}

#[tokio::test]
async fn configuration_and_key_set_may_be_saved_on_windows() {
    let folder = tempfile::tempdir().expect("a folder");
    let key_set = folder.path().join("jwks.json");
    // A modulus of 2,064 bits, all of them set.
    let keys = format!("{:#}", json!({"keys": [{"kty": "RSA", "n": "_".repeat(344), "e": "AQAB"}]}));
    let config = format!("{AUTH}jwks_file = {key_set:?}\n");
    let encodings: [fn(&str) -> Vec<u8>; 2] = [
        |text| format!("\u{feff}{}", text.replace('\n', "\r\n")).into(),
        |text| format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect(),
    ];
    for encode in encodings {
        std::fs::write(&key_set, encode(&keys)).expect("a file");
        assert_eq!(check(folder.path(), encode(&config)).await, (Some(0), String::new()));
    }
    for (content, advice) in [
        (&b"# R\xbc\xae\n"[..], "line 1 is not valid UTF-8; save the file as UTF-8"),
        (b"[auth]\renabled =\xc2\xa0true\r", "a special space"),
        (b"[auth]\njwks_file = \"C:\\keys\\jwks.json\"\n", "in single quotes"),
    ] {
        let (code, said) = check(folder.path(), content).await;
        assert!(code == Some(2) && said.contains(advice), "{said}");
    }
}

#[tokio::test]
async fn shared_port_and_unused_mail_language_are_named() {
    let folder = tempfile::tempdir().expect("a folder");
    let config = "grpc.listen = '127.0.0.1:7001'\nbrowsers.listen = '0.0.0.0:7001'\nmail.language = 'fr'\n\
                  auth.allow_insecure = true\n";
    let (code, said) = check(folder.path(), config).await;
    assert!(code == Some(2) && said.contains("browsers.listen: grpc.listen has the same port"), "{said}");
    let (code, said) = check(folder.path(), config.replace("0.0.0.0", "127.0.0.2")).await;
    assert!(code == Some(0) && said.contains("no texts for \"fr\""), "{said}");
}
