//! `init`, which needs no node. `make test-packages` applies its sample to one.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use super::{DONE, UNREACHABLE, USAGE, check, check_unsent, run};

#[test]
fn sample_is_a_valid_plan_and_sale_file() {
    let parent = tempfile::tempdir().unwrap();
    let folder = parent.path().join("new/folder").display().to_string();
    let output = run(&["init", &folder]);
    assert_eq!(output.status.code(), Some(DONE));
    let (plan, sale) = (format!("{folder}/hall.csv"), format!("{folder}/sale.toml"));
    assert!(String::from_utf8_lossy(&output.stdout).contains(&format!("earlybirdctl apply {sale}")));

    let output = run(&["check-plan", &plan, "--output", "json"]);
    let shown: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(shown["seats"], 120);
    assert_eq!(shown["warnings"], serde_json::json!([]));
    // An error in the file would be reported before the missing node.
    check_unsent(&["apply", &sale, "--dry-run"], UNREACHABLE, "cannot reach");
}

#[test]
fn existing_file_is_kept_and_nothing_is_written() {
    for name in ["hall.csv", "sale.toml"] {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join(name);
        fs::write(&file, "mine").unwrap();
        check(&["init", folder.path().to_str().unwrap(), "--yes"], 1, &format!("{name} already exists"));
        check(&["init", file.to_str().unwrap()], 1, "cannot create the folder");
        assert_eq!(fs::read_to_string(file).unwrap(), "mine");
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1);
    }
}

#[test]
fn live_settings_have_the_domain_and_one_provider() {
    for (provider, other) in [("toss", "stripe"), ("stripe", "toss")] {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().to_str().unwrap();
        let output = run(&["init", path, "--live", "--domain", "Hall.Example", "--provider", provider]);
        assert_eq!(output.status.code(), Some(DONE));
        let backup_settings = fs::metadata(folder.path().join("pgbackrest.conf")).unwrap();
        assert_eq!(backup_settings.permissions().mode() & 0o777, 0o600);
        for name in ["earlybird.toml", "shop.toml", "Caddyfile", "nginx.conf"] {
            let text = fs::read_to_string(folder.path().join(name)).unwrap();
            assert!(text.contains("tickets.hall.example") && text.contains(provider), "{text}");
            assert!(!text.to_lowercase().contains(other) && !text.contains("\n@"), "{text}");
            assert!(!name.ends_with(".toml") || text.parse::<toml_edit::DocumentMut>().is_ok(), "{text}");
            assert!(name != "earlybird.toml" || text.contains("\nlanguage = "), "{text}");
        }
    }
}

#[test]
fn live_settings_need_a_plain_domain_and_replace_no_file() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().to_str().unwrap();
    for domain in ["https://hall.example", "hall.example:443", "a..b", "localhost", "a\"\nb", "극장.kr", ""]
    {
        check(&["init", path, "--live", "--domain", domain], USAGE, "a name such as example.com");
    }
    check(&["init", path, "--domain", "hall.example"], USAGE, "--live");
    fs::write(folder.path().join("Caddyfile"), "mine").unwrap();
    check(&["init", path, "--live"], 1, "Caddyfile already exists");
    assert_eq!(fs::read_dir(path).unwrap().count(), 1);
}
