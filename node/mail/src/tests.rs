use earlybird_proto::v1::mail_message::Kind;
use tempfile::TempDir;

use super::*;

const NOW_MS: u64 = 4_102_482_600_000;

fn open_mailer(templates: &[(&str, &[u8])]) -> (SmtpMailer, Vec<String>) {
    let folder = TempDir::new().unwrap();
    for (name, content) in templates {
        std::fs::write(folder.path().join(name), content).unwrap();
    }
    let templates_dir = (!templates.is_empty()).then(|| folder.path().to_owned());
    SmtpMailer::open(&MailConfig {
        from: "tickets@hall.example".into(),
        templates_dir,
        ..MailConfig::default()
    })
    .unwrap()
}

fn sample_in(language: &str, kind: Kind) -> Letter {
    Letter { email: "ann@example.com".into(), language: language.into(), ..Letter::sample(kind, NOW_MS) }
}

#[test]
fn every_kind_has_texts_of_its_own_in_both_languages() {
    let (mailer, _) = open_mailer(&[]);
    for kind in (1..).map_while(|number| Kind::try_from(number).ok()) {
        let [english, korean] =
            ["en", "ko"].map(|language| mailer.preview(&sample_in(language, kind)).unwrap());
        assert_eq!(english.subject == korean.subject, kind == Kind::Announcement, "{kind:?}");
        assert!(!korean.text.contains("Hello") && korean.html.contains(r#"lang="ko""#), "{}", korean.text);
        assert_eq!(mailer.preview(&sample_in("fr-CA", kind)).unwrap(), english);
    }
}

#[test]
fn cancellation_and_its_refund_can_arrive_in_either_order() {
    let (mailer, _) = open_mailer(&[]);
    for (language, cause, order) in
        [("en", "is cancelled", "reached you already"), ("ko", "공연이 취소", "먼저 도착")]
    {
        let mut refund = sample_in(language, Kind::Refund);
        assert!(!mailer.preview(&refund).unwrap().text.contains(cause));
        refund.refund.as_mut().unwrap().reason = "PERFORMANCE_CANCELLED";
        assert!(mailer.preview(&refund).unwrap().text.contains(cause), "{language}");
        assert!(
            mailer.preview(&sample_in(language, Kind::Cancelled)).unwrap().text.contains(order),
            "{language}"
        );
    }
}

#[test]
fn title_stays_text_in_html_headers_and_the_calendar() {
    let mut letter = sample_in("en", Kind::Confirmation);
    letter.performance.as_mut().unwrap().title = "<script>a,b;\r\nBcc: eve".into();
    let (mailer, _) = open_mailer(&[]);
    let preview = mailer.preview(&letter).unwrap();
    assert_eq!(preview.subject, "Your booking TEST-1: <script>a,b; Bcc: eve");
    assert!(!preview.html.contains("<script>") && preview.html.contains("&lt;script&gt;"));
    let entry = mailer.write_calendar(&letter).unwrap();
    assert!(entry.contains(r"SUMMARY:<script>a\,b\;") && !entry.contains("\nBcc"), "{entry}");
}

#[test]
fn calendar_entry_of_each_order_is_published_moved_and_cancelled() {
    let config = MailConfig {
        from: "tickets@hall.example".into(),
        order_url: "https://hall.example/{order}?key={key}".into(),
        ..MailConfig::default()
    };
    let (mailer, _) = SmtpMailer::open(&config).unwrap();
    let write = |kind, number, revision| {
        let mut letter = sample_in("en", kind);
        let (order, performance) = (letter.order.as_mut().unwrap(), letter.performance.as_mut().unwrap());
        (order.number, order.name) = (number, format!("orders/{number}"));
        (performance.revision, performance.created_at) = (revision, NOW_MS);
        letter.ended_orders.extend((kind == Kind::Cancelled).then_some(number));
        let file = mailer.write_calendar_files(&letter).unwrap().remove(0);
        let message = String::from_utf8(mailer.render(&letter).unwrap().bytes).unwrap();
        assert!(message.contains(&format!("text/calendar; method={}", file.method)), "{message}");
        file.content
    };
    let (first, second) = ("UID:sample.1@hall.example", "UID:sample.2@hall.example");
    for (file, lines) in [
        (
            write(Kind::Confirmation, 1, 0),
            ["METHOD:PUBLISH", first, "SEQUENCE:0", "URL:https://hall.example/orders/1"],
        ),
        (
            write(Kind::Confirmation, 2, 0),
            ["METHOD:PUBLISH", second, "SEQUENCE:0", "URL:https://hall.example/orders/2"],
        ),
        (write(Kind::Postponed, 1, 1), ["METHOD:PUBLISH", first, "SEQUENCE:1", "LOCATION:Sample hall"]),
        (write(Kind::Cancelled, 1, 1), ["METHOD:CANCEL", first, "SEQUENCE:2", "STATUS:CANCELLED"]),
    ] {
        for line in lines.into_iter().chain(["ORGANIZER:mailto:tickets@hall.example"]) {
            assert!(file.lines().any(|other| other == line), "{line} is not in:\n{file}");
        }
    }
}

#[test]
fn place_of_a_date_is_the_address_of_its_hall_and_never_the_sellers() {
    let (mailer, _) = open_mailer(&[]);
    let mut letter = sample_in("en", Kind::Confirmation);
    (letter.seller.name, letter.seller.address) = ("Touring Opera".into(), "Bristol".into());
    assert!(mailer.write_calendar(&letter).unwrap().contains("LOCATION:Sample hall\r\n"));
    letter.performance.as_mut().unwrap().address = "Leeds".into();
    assert!(mailer.write_calendar(&letter).unwrap().contains("LOCATION:Sample hall\\, Leeds\r\n"));
    let preview = mailer.preview(&letter).unwrap();
    assert!(preview.text.contains("Address: Leeds") && preview.html.contains("Leeds"), "{}", preview.text);
    let pages = mailer.write(&letter, |language| write_ticket_pages(language, &letter)).unwrap();
    assert_eq!(pages[0].subtitles[1..], ["Sample hall", "Leeds"]);
}

#[test]
fn seat_note_is_text_in_the_confirmation_and_on_the_ticket() {
    let (mailer, _) = open_mailer(&[]);
    let mut letter = sample_in("en", Kind::Confirmation);
    letter.order.as_mut().unwrap().lines[0].seat.note = "<Pillar>".into();
    letter.tickets[0].line.seat.note = "<Pillar>".into();
    let preview = mailer.preview(&letter).unwrap();
    assert!(preview.text.contains("About this seat: <Pillar>"), "{}", preview.text);
    assert!(preview.html.contains("&lt;Pillar&gt;"));
    let pages = mailer.write(&letter, |language| write_ticket_pages(language, &letter)).unwrap();
    assert_eq!(pages[0].facts[0], ("About this seat".into(), "<Pillar>".into()));
}

#[test]
fn files_as_editors_save_them_replace_single_texts_and_add_a_language() {
    let text = "[confirmation]\r\nsubject = 'Billets {{ order.booking_reference }} à {{ order.total_minor | money }}'\r\n";
    let utf_16: Vec<u8> = format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    for content in [text.as_bytes(), format!("\u{feff}{text}").as_bytes(), &utf_16] {
        let (mailer, faults) = open_mailer(&[("fr.toml", content), ("._fr.toml", b"\0")]);
        assert_eq!(faults, [""; 0]);
        let preview = mailer.preview(&sample_in("fr-CA", Kind::Confirmation)).unwrap();
        assert_eq!(preview.subject, "Billets TEST-1 à ₩50,000");
        assert!(preview.text.contains("Your booking is confirmed"));
    }
}

#[test]
fn broken_template_is_reported_and_the_built_in_text_is_sent() {
    let letter = sample_in("en", Kind::Offer);
    let built_in = open_mailer(&[]).0.preview(&letter).unwrap();
    for (name, content, cause) in [
        ("en.toml", "[offer", "en.toml"),
        ("en.toml", "[offer]\nbody = '{% if %}'", "offer.body"),
        ("en.toml", "[offer]\nbody = '{{ nmae }}'", "offer.body"),
        ("en.toml", "[ofer]\nbody = 'Hello'", "no text named ofer.body"),
        ("en.toml", "[offer]\nbody = '{% include \"offer.body\" %}'", "offer.body"),
        ("english.toml", "", "language tag"),
        (
            "layout.html",
            "{% for a in range(9999) %}{% for b in range(9999) %}{% endfor %}{% endfor %}",
            "fuel",
        ),
    ] {
        let (mailer, faults) = open_mailer(&[(name, content.as_bytes())]);
        assert!(faults.iter().any(|fault| fault.contains(cause)), "{content}: {faults:?}");
        assert_eq!(mailer.preview(&letter).unwrap(), built_in, "{content}");
    }
}

#[test]
fn missing_script_is_reported_and_the_ticket_is_still_made() {
    let empty = TempDir::new().unwrap();
    let (mailer, faults) =
        SmtpMailer::open(&MailConfig { fonts_dir: Some(empty.path().into()), ..MailConfig::default() })
            .unwrap();
    assert!(faults[0].contains("has no TrueType or OpenType font"), "{faults:?}");
    let file = mailer.print_tickets(&sample_in("en", Kind::Tickets)).unwrap();
    assert_eq!(file.missing_scripts, ["Hangul", "Latin", "Symbols"]);
    assert!(file.content.starts_with(b"%PDF"));
}

#[test]
fn amounts_have_the_decimals_of_their_currency() {
    let english = Texts::built_in(&BUILT_IN).choose(&["en"]).templates;
    for (minor, currency, written) in
        [(123_456_789, "GBP", "£1,234,567.89"), (-100_000, "KRW", "₩-100,000"), (5, "EUR", "€0.05")]
    {
        assert_eq!(formats::write_money(&english, minor, currency).unwrap(), written);
    }
}

#[test]
fn sign_in_mail_without_its_code_is_reported_and_replaced() {
    let letter = Letter { sign_in_code: "481527".into(), ..sample_in("en", Kind::SignIn) };
    for (name, content, part) in [
        ("layout.txt", "Hello", "layout.txt"),
        ("layout.html", "<p>Hello</p>", "layout.html"),
        ("en.toml", "sign_in.body = 'Hello'", "sign_in.body"),
    ] {
        let (mailer, faults) = open_mailer(&[(name, content.as_bytes())]);
        assert!(faults.concat().contains(&format!("{part} leaves the sign-in code out")), "{faults:?}");
        assert_eq!(mailer.preview(&letter).unwrap(), open_mailer(&[]).0.preview(&letter).unwrap());
    }
    let spaced = b"sign_in.body = '{{ sign_in_code[:3] }} {{ sign_in_code[3:] }}'";
    assert!(open_mailer(&[("en.toml", spaced)]).0.preview(&letter).unwrap().text.contains("481 527"));
}

#[test]
fn wrong_links_and_files_without_effect_are_named() {
    let folder = TempDir::new().unwrap();
    let mut config = MailConfig { templates_dir: Some(folder.path().into()), ..MailConfig::default() };
    assert_eq!(SmtpMailer::open(&config).unwrap().0.list_warnings(), [""; 0]);
    for (name, content) in
        [("fr.toml.txt", ""), ("layout.txt", "{{ paragraphs }} {{ tables }}"), (".password", "\n")]
    {
        std::fs::write(folder.path().join(name), content).unwrap();
    }
    (config.language, config.password_file) = ("fr".into(), Some(folder.path().join(".password")));
    config.order_url = "https://a.example/{oder}?key={key}".into();
    config.organisers.entry("blue".into()).or_default().transfer_url =
        "https://a.example/{performance}".into();
    let (mailer, faults) = SmtpMailer::open(&config).unwrap();
    let named = [faults, mailer.list_warnings()].concat().concat();
    for cause in [
        "mail.order_url: has an unknown placeholder",
        "blue.transfer_url: needs {token}",
        "no texts for \"fr\"",
        ".password is empty",
        "layout.txt does not use `link`",
        "fr.toml.txt is not used",
    ] {
        assert!(named.contains(cause), "{cause}: {named}");
    }
}
