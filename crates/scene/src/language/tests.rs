use serde_json::json;

use super::*;
use crate::picture::label::{Face, fit, lines, width};

fn spanish() -> Catalogue {
    let texts = json!({
        "Play": "Reproducir",
        "Stop": "",
        "the leader": "el líder",
        "{name} reads {key}.": "{key} lo lee {name}.",
        "waits for {1}": "espera a {1}",
        "{1} and {2}": "{1} y {2}",
        "{1}, {2}": "{1}, {2}",
        "{1}: {2}": "{1}: {2}",
        "Try: {1}": "Prueba: {1}",
        "{1} leads. {2} does not know it.": "{1} es líder. {2} no lo sabe.",
    });
    Catalogue::read(
        json!({ "version": 1, "texts": texts })
            .to_string()
            .as_bytes(),
    )
    .unwrap()
}

#[test]
fn a_placeholder_holds_a_name_or_another_text() {
    for (english, translation) in [
        ("Alice reads cart.", "cart lo lee Alice."),
        (
            "Alice reads “{name} is here”.",
            "“{name} is here” lo lee Alice.",
        ),
        ("Waits for the leader and F1", "Espera a el líder y F1"),
        ("L, waits for F1, play ", "L, espera a F1, reproducir "),
        ("Try: waits for F1", "Prueba: espera a F1"),
        ("F1 does not know it.", "F1 no lo sabe."),
        ("Nobody has this. L leads.", "Nobody has this. L es líder."),
    ] {
        assert_eq!(spanish().translate(english).as_deref(), Some(translation));
    }
}

#[test]
fn a_missing_text_stays_english_as_a_whole() {
    let long = "a and ".repeat(300);
    for text in [
        "Stop",
        "Share",
        "Alice reads her old mail.",
        "The disk fails and the cache is empty",
        "",
        &long,
    ] {
        assert_eq!(spanish().translate(text), None, "{text}");
    }
}

#[test]
fn the_names_of_a_story_stay_unless_the_catalogue_has_the_story() {
    let mut spanish = spanish();
    spanish.open("Mine", ["Play", "her old mail"].into_iter());
    assert_eq!(spanish.translate("Play"), None);
    assert_eq!(
        spanish.translate("Play reads her old mail.").unwrap(),
        "her old mail lo lee Play."
    );
    spanish.open("the leader", ["Play"].into_iter());
    assert_eq!(
        spanish.translate("Play reads x.").unwrap(),
        "x lo lee Reproducir."
    );
}

#[test]
fn a_catalogue_may_be_typed_and_saved_as_a_scenario_may() {
    let typed = "```json\r// German\r{\"version\": 1, \"texts\": {\"Back\": \"Zurück\",},}\r```";
    let wide = Vec::from_iter(typed.encode_utf16().flat_map(u16::to_le_bytes));
    for file in [typed.as_bytes(), &wide] {
        let german = Catalogue::read(file).unwrap();
        assert_eq!(german.translate("Back").unwrap(), "Zurück");
    }
    let windows_1252 = b"{\"version\": 1,\n\"texts\": {\"Back\": \"Zur\xfcck\"}}";
    assert_eq!(
        Catalogue::read(windows_1252).unwrap_err(),
        "line 2: not UTF-8. Save the file as UTF-8"
    );
}

#[test]
fn a_bad_catalogue_gets_one_error() {
    let large = " ".repeat(BYTES_MAX + 1);
    for (file, error) in [
        (
            "{",
            "line 1, column 2: the file ends in the middle of the document. Allowed: the name of a field, or }",
        ),
        (&large, "it is too large, and at most 1 MiB is allowed"),
        (r#"{"version":2}"#, "“version” is 2, and only 1 is allowed"),
        (
            r#"{"version":1,"text":{}}"#,
            "it has a field “text”, and only these are allowed: version, note, texts",
        ),
        (
            r#"{"version":1,"texts":{"Play":1}}"#,
            "the translation of “Play” is 1, and only a text is allowed",
        ),
        (
            r#"{"version":1,"texts":{"{a} of {b}":"{a} de {c}"}}"#,
            "the translation of “{a} of {b}” has the placeholder {c}, and only these are allowed: {a}, {b}",
        ),
    ] {
        assert_eq!(Catalogue::read(file.as_bytes()).unwrap_err(), error);
    }
}

#[test]
fn a_label_is_measured_and_shortened_in_its_translation() {
    let wide = width("Reproducir", Face::Plain, 10.0);
    speak(spanish());
    assert_eq!(width("Play", Face::Plain, 10.0), wide);
    assert_eq!(fit("Play", Face::Plain, 10.0, 40.0), "Repr…");
    speak(Catalogue::default());
    assert_eq!(fit("Play", Face::Plain, 10.0, 40.0), "Play");
}

#[test]
fn chinese_has_no_spaces_and_its_lines_begin_with_no_comma() {
    let file = json!({ "version": 1, "texts": { "One. Two.": "一。二。" } });
    let chinese = Catalogue::read(file.to_string().as_bytes()).unwrap();
    assert_eq!(chinese.translate("Two. One.").unwrap(), "二。一。");
    assert_eq!(
        lines("她看到，旧值", Face::Plain, 10.0, 30.0),
        ["她看", "到，旧", "值"]
    );
    assert_eq!(width("旧值", Face::Mono, 10.0), 20.0);
}

#[test]
fn only_a_tag_names_a_catalogue() {
    assert_eq!(catalogues_for("es-MX"), Ok(vec!["es-MX", "es"]));
    for bad in ["", "Spanish", "../es", "es-", "es/x"] {
        assert!(catalogues_for(bad).is_err(), "{bad}");
    }
}
