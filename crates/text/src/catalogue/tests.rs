use serde_json::{Value as Json, json};

use super::*;
use crate::language::{catalogues_for, set_translations};
use crate::{tr, trn};

const POLISH: &str =
    "nplurals=3; plural=(n==1 ? 0 : n%10>=2 && n%10<=4 && (n%100<10 || n%100>=20) ? 1 : 2);";

fn speak_file(file: &[u8]) {
    set_translations(Box::leak(Box::new(Catalogue::parse(file).unwrap())));
}

fn speak_json(file: &Json) {
    speak_file(file.to_string().as_bytes());
}

fn lost(n: u64) -> String {
    trn!(
        n,
        "{} has lost a write",
        "{who} has lost {n} writes",
        "F1",
        who = "F1"
    )
}

#[test]
fn a_story_s_sentence_with_the_earlier_names_is_still_translated() {
    let story = json!({ "L crashes. L’s link to F2 (Lima) is cut.": "L cae." });
    let contexts = json!({ "story title": { "T": "T" }, "story": story });
    speak_json(&json!({ "version": 2, "texts": {}, "contexts": contexts }));
    crate::language::open_story("T", &mut std::iter::empty());
    let today = "The leader crashes. The leader’s link to Follower 2 (Lima) is cut.";
    assert_eq!(crate::language::story_text(today), "L cae.");
}

#[test]
fn a_language_has_its_own_plural_forms() {
    let forms = [
        "{who} utracił zapis",
        "{who} utracił {n} zapisy",
        "{n} zapisów utracił {who}",
    ];
    speak_json(
        &json!({ "version": 2, "plural": POLISH, "texts": { "{who} has lost {n} writes": forms } }),
    );
    assert_eq!(
        [1, 2, 5, 12, 22, 0].map(lost),
        [
            "F1 utracił zapis",
            "F1 utracił 2 zapisy",
            "5 zapisów utracił F1",
            "12 zapisów utracił F1",
            "F1 utracił 22 zapisy",
            "0 zapisów utracił F1"
        ]
    );
}

#[test]
fn one_translation_serves_all_counts_and_an_empty_form_leaves_the_text_english() {
    let with = |forms: Json| {
        speak_json(&json!({ "version": 2, "texts": { "{a} has lost {b} writes": forms } }))
    };
    with(json!("{a} 丢失了 {b} 次写入"));
    assert_eq!(
        [1, 3].map(lost),
        ["F1 丢失了 1 次写入", "F1 丢失了 3 次写入"]
    );
    with(json!(["", "{a} perdió {b} escrituras"]));
    assert_eq!(
        [1, 3].map(lost),
        ["F1 has lost a write", "F1 has lost 3 writes"]
    );
}

#[test]
fn a_text_with_a_context_takes_no_other_translation() {
    let contexts = json!({ "button": { "Read": "Leer" } });
    speak_json(
        &json!({ "version": 2, "texts": { "Read": "Lectura", "Hint": "Encargo" }, "contexts": contexts }),
    );
    assert_eq!(
        [tr!("Read"), tr!(context: "button", "Read")],
        ["Lectura", "Leer"]
    );
    assert_eq!(tr!(context: "help", "Hint"), "Hint");
}

#[test]
fn version_1_needs_neither_contexts_nor_plural_forms() {
    let texts = json!({
        "Read": "Leer",
        "entries": "entradas",
        "{1} has lost a write": "{1} perdió una escritura",
        "{1} has lost {2} writes": "{1} perdió {2} escrituras",
        "{1} leads. {2} does not know it.": "{1} es líder. {2} no lo sabe.",
    });
    speak_json(&json!({ "version": 1, "texts": texts }));
    assert_eq!(tr!(context: "button", "Read"), "Leer");
    assert_eq!(
        [1, 3].map(lost),
        ["F1 perdió una escritura", "F1 perdió 3 escrituras"]
    );
    assert_eq!(tr!("{} does not know it.", "L"), "L no lo sabe.");
    assert_eq!([tr!("read"), tr!("Read.")], ["leer", "Leer."]);
    assert_eq!(trn!(2_u8, "{n} entry", "{n} entries", n = 2), "2 entradas");
}

#[test]
fn a_catalogue_may_be_typed_and_saved_as_a_scenario_may() {
    let typed = "```json\r// German\r{\"version\": 1, \"texts\": {\"Back\": \"Zurück\",},}\r```";
    let wide = Vec::from_iter(
        format!("\u{feff}{typed}")
            .encode_utf16()
            .flat_map(u16::to_le_bytes),
    );
    for file in [typed.as_bytes(), &wide] {
        speak_file(file);
        assert_eq!(tr!("Back"), "Zurück");
    }
    let windows_1252 = b"{\"version\": 1,\n\"texts\": {\"Back\": \"Zur\xfcck\"}}";
    assert_eq!(
        Catalogue::parse(windows_1252).unwrap_err(),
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
        (&large, "it is too large, and at most 4 MiB are allowed"),
        (
            r#"{"version":3}"#,
            "“version” is 3, and only 1 or 2 is allowed",
        ),
        (
            r#"{"version":1,"text":{}}"#,
            "it has a field “text”, and version 1 allows only these: version, note, texts",
        ),
        (
            r#"{"version":1,"texts":{"Play":1}}"#,
            "the translation of “Play” is 1, and only a text, or a list of plural forms, is allowed",
        ),
        (
            r#"{"version":1,"texts":{"{a} of {b}":"{a} de {c}"}}"#,
            "the translation of “{a} of {b}” has the placeholder {c}, and only these are allowed: {a}, {b}",
        ),
        (
            r#"{"version":2,"texts":{},"contexts":{"button":{"Read":"{x}"}}}"#,
            "the translation of “Read” in the context “button” has the placeholder {x}, and this text has none",
        ),
        (
            r#"{"version":2,"texts":{},"contexts":{"button":[]}}"#,
            "the context “button” is [], and only an object of English texts, each with its translation, is allowed",
        ),
        (
            r#"{"version":2,"texts":{"{n} writes":["a","b","c"]}}"#,
            "the translation of “{n} writes” has 3 forms, and “plural” says that the language has 2",
        ),
        (
            r#"{"version":2,"texts":{},"plural":"nplurals=2; plural=n"}"#,
            "“plural” is “nplurals=2; plural=n”, but for n = 2 it gives the form 2. Only 0 to 1 are allowed",
        ),
        (
            r#"{"version":2,"texts":{},"plural":"nplurals=2; plural=(n%0"}"#,
            "“plural” is “nplurals=2; plural=(n%0”, but only a rule of gettext is allowed, such as “nplurals=2; plural=(n != 1);”",
        ),
    ] {
        assert_eq!(Catalogue::parse(file.as_bytes()).unwrap_err(), error);
    }
}

#[test]
fn only_a_tag_names_a_catalogue() {
    assert_eq!(catalogues_for("es-MX"), Ok(vec!["es-MX", "es"]));
    for bad in ["", "Spanish", "../es", "es-", "es/x"] {
        assert!(catalogues_for(bad).is_err(), "{bad}");
    }
}
