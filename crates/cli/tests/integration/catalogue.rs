//! `catalogue`: what is out of date, PO and back, and the catalogues of earlier releases.

use std::fs;
use std::path::Path;
use std::process::Command;

use serde_json::{Value as Json, json};

use crate::common::{Given, given_by, replicascope};

/// The Spanish catalogue of that release.
const RELEASED: &str = "crates/cli/tests/catalogue-bf5733b5.json";

const RUSSIAN: &str = "nplurals=3; plural=(n%10==1 && n%100!=11 ? 0 : n%10>=2 && n%10<=4 && (n%100<10 || n%100>=20) ? 1 : 2);";
const ARABIC: &str = "nplurals=6; plural=(n==0 ? 0 : n==1 ? 1 : n==2 ? 2 : n%100>=3 && n%100<=10 ? 3 : n%100>=11 ? 4 : 5);";
const JAPANESE: &str = "nplurals=1; plural=0;";

fn converted(catalogue: &str, format: &str) -> Given {
    replicascope(
        &["catalogue", "-", "--format", format],
        catalogue.as_bytes(),
    )
}

fn read(json: &str) -> Json {
    serde_json::from_str(json).expect("it is JSON")
}

/// Copies of the English catalogue, each with its language's tag and plural rule, and one translated text.
fn just_begun() -> [(&'static str, Json); 3] {
    let russian = json!(["{count} запись", "{count} записи", "{count} записей"]);
    let arabic = json!([
        "لا سجلات",
        "سجل واحد",
        "سجلان",
        "{count} سجلات",
        "{count} سجلًا",
        "{count} سجل"
    ]);
    let languages = [
        ("ru", RUSSIAN, russian),
        ("ar", ARABIC, arabic),
        ("ja", JAPANESE, json!("{count} 件")),
    ];
    languages.map(|(tag, plural, forms)| {
        let mut copy = read(include_str!("../../../../web/languages/en.json"));
        copy["plural"] = json!(plural);
        copy["texts"]["{count} entries"] = forms;
        (tag, copy)
    })
}

#[test]
fn a_copy_of_the_english_catalogue_may_have_another_plural_rule() {
    for (tag, copy) in just_begun() {
        let given = converted(&copy.to_string(), "json");
        assert_eq!((given.exit, &*given.stderr), (Some(0), ""), "{tag}");
        let texts = &read(&given.stdout)["texts"];
        assert_eq!(texts["{count} entries"], copy["texts"]["{count} entries"]);
        assert!(texts["any {count} copies"].is_null());
    }
}

#[test]
#[ignore = "needs gettext: cargo xtask test --only gettext"]
fn with_gettext_each_po_file_is_valid_and_the_same_after_a_merge() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("gettext");
    fs::create_dir_all(&folder).unwrap();
    let gettext = |program: &str, arguments: &[&str]| {
        let given = given_by(
            Command::new(program).args(arguments).current_dir(&folder),
            b"",
        );
        assert_eq!(given.exit, Some(0), "{program}: {}", given.stderr);
        given
    };
    let mut catalogues = Vec::from(["en", "es", "zh"].map(|tag| (tag, tag.to_owned())));
    for (tag, copy) in just_begun() {
        let path = folder.join(format!("{tag}.json"));
        fs::write(&path, copy.to_string()).unwrap();
        catalogues.push((tag, path.display().to_string()));
    }
    for (tag, name) in catalogues {
        let po = replicascope(&["catalogue", &name, "--format", "po"], b"").stdout;
        let file = format!("{tag}.po");
        fs::write(folder.join(&file), &po).unwrap();
        let warnings = gettext("msgfmt", &["--check", &file]).stderr;
        // The template has no language yet, and gettext warns of that.
        if tag != "en" {
            assert_eq!(warnings, "");
            assert!(po.contains(&format!("\"Language: {tag}\\n\"")));
        }
        let merged = gettext("msgmerge", &["--quiet", &file, "en.po"]).stdout;
        let [before, after] = [po, merged].map(|po| read(&converted(&po, "json").stdout));
        assert!(before == after, "the merge has changed {file}");
    }
}

#[test]
fn a_singular_may_also_be_a_text_of_its_own() {
    // Version 1.0.0 wrote both without a context.
    let released = "msgid \"any copy\"\nmsgid_plural \"any {count} copies\"\nmsgstr[0] \"eine\"\nmsgstr[1] \"{count}\"\n\n\
        msgid \"any copy\"\nmsgstr \"beliebig\"\n";
    let today = converted(released, "po").stdout;
    assert!(today.contains("#, python-brace-format\nmsgctxt \"[plural: any {count} copies]\"\n"));
    for po in [released, today.as_str()] {
        assert_eq!(
            read(&converted(po, "json").stdout)["texts"],
            json!({ "any {count} copies": ["eine", "{count}"], "any copy": "beliebig" })
        );
    }
}

#[test]
fn a_dropped_placeholder_is_reported_and_is_no_error() {
    for (texts, complaint) in [
        (
            json!({ "{most} or {last}": "{most} или" }),
            "” leaves out {",
        ),
        (
            json!({ "any {count} copies": "любые" }),
            "leaves out {count}",
        ),
        // The first form is also that for 21.
        (
            json!({ "any {count} copies": ["любая", "{count}", "{count}"] }),
            "leaves out {count} in form 1 of 3",
        ),
    ] {
        let file = json!({ "version": 2, "plural": RUSSIAN, "texts": texts });
        let given = converted(&file.to_string(), "json");
        assert_eq!(given.exit, Some(0));
        assert!(
            matches!(given.complaints()[..], [only] if only.contains(complaint)),
            "{given:?}"
        );
    }
}

#[test]
fn the_shipped_catalogues_drop_no_placeholder() {
    for tag in ["en", "es", "zh"] {
        assert_eq!(replicascope(&["catalogue", tag], b"").stderr, "");
    }
}

#[test]
fn a_catalogue_is_the_same_after_po_and_back() {
    let polish = include_str!("../catalogue-v2.json");
    for catalogue in [polish, include_str!("../../../../web/languages/es.json")] {
        let po = converted(catalogue, "po");
        let back = converted(&po.stdout, "json");
        assert_eq!((po.stderr, back.stderr), Default::default());
        assert_eq!(
            read(&back.stdout),
            read(&converted(catalogue, "json").stdout)
        );
    }
    assert_eq!(read(&converted(polish, "json").stdout), read(polish));
    let po = converted(polish, "po").stdout;
    let entry = "msgid \"{count} entry\"\nmsgid_plural \"{count} entries\"\nmsgstr[0] \"{count} wpis\"\nmsgstr[1] \"{count} wpisy\"\nmsgstr[2] \"{count} wpisów\"\n";
    assert!(po.contains(entry) && po.contains("\nmsgid \"Pause\"\nmsgstr \"\"\n"));
}

#[test]
fn po_is_read_as_translators_tools_save_it() {
    let po = "\u{feff}# A comment\r\nmsgid \"\"\r\nmsgstr \"\"\r\n\"Language: de\\n\"\r\n\r\n\
        #: somewhere\r\nmsgid \"\"\r\n\"Pl\"\r\n\"ay\"\r\nmsgstr \"\\\"Los\\\"\"\r\n\
        #, fuzzy\r\n#| msgid \"Paused\"\r\nmsgid \"Pause\"\r\nmsgstr \"Pausiert\"\r\n\r\n\
        #, fuzzy\r\n#~ msgid \"Old\"\r\n#~ msgstr \"Alt\"\r\n\r\nmsgid \"Language\"\r\nmsgstr \"Sprache\"";
    let given = converted(po, "json");
    assert_eq!(
        read(&given.stdout)["texts"],
        json!({ "Play": "\"Los\"", "Language": "Sprache" })
    );
    assert!(
        given
            .stderr
            .contains("1 translation is marked as fuzzy, and so left out")
    );
}

#[test]
fn a_bad_catalogue_gets_one_error_with_its_place() {
    for (file, error) in [
        (
            "msgid \"Play\"\nmsgstr \"Los",
            "line 2: “msgstr \"Los” needs one text in quotation marks",
        ),
        (
            "msgid \"Play\"\n\nmsgid \"Pause\"",
            "line 3: “msgid \"Pause\"” is unexpected here. Allowed: msgid_plural, msgstr",
        ),
        (
            "msgid \"a\"\nmsgid_plural \"b\"\nmsgstr[1] \"c\"",
            "line 3: “msgstr[1] \"c\"” is unexpected here. Allowed: msgstr[0]",
        ),
        (
            "msgid \"Play\"",
            "line 1: the file ends in the middle of an entry",
        ),
        (
            "msgid \"Play\"\nmsgstr \"{x}\"",
            "the translation of “Play” has the placeholder {x}, and this text has none",
        ),
    ] {
        let given = converted(file, "json");
        assert_eq!((given.exit, &*given.stdout), (Some(2), ""), "{file}");
        assert!(
            matches!(given.complaints()[..], [only] if only.contains(error)),
            "{given:?}"
        );
    }
}

#[test]
fn it_lists_what_is_out_of_date() {
    let file = json!({ "version": 2, "texts": { "Language": "Sprache", "Begin\nthe \u{1b}run": "Anfangen" } });
    let listed = replicascope(&["catalogue", "-"], file.to_string().as_bytes()).stdout;
    let has = |line| listed.lines().any(|each| each == line);
    assert!(has("missing  \"Copies N\"") && !has("missing  \"Language\""));
    assert!(has(r#"unused   "Begin\nthe \u{1b}run""#));
    let last = listed.lines().last().unwrap();
    assert!(
        last.contains(": 1 of ") && last.ends_with("Unused translations: 1."),
        "{last}"
    );
}

#[test]
fn a_released_catalogue_still_has_each_text_that_still_exists() {
    // A text without the names of its placeholders.
    let shape =
        |text: &str| String::from_iter(text.split(['{', '}']).step_by(2).flat_map(|it| [it, "|"]));
    let released = read(include_str!("../catalogue-bf5733b5.json"));
    let released = released["texts"].as_object().unwrap();
    let now = read(&replicascope(&["catalogue", RELEASED, "--format", "json"], b"").stdout);
    let english = read(include_str!("../../../../web/languages/en.json"));
    let contexts = english["contexts"].as_object().unwrap().iter();
    let contexts = contexts.map(|(name, texts)| (texts, &now["contexts"][name]));
    let released =
        std::collections::BTreeMap::from_iter(released.iter().map(|(text, it)| (shape(text), it)));
    let mut kept = 0;
    for (texts, translations) in contexts.chain([(&english["texts"], &now["texts"])]) {
        for text in texts
            .as_object()
            .unwrap()
            .iter()
            .filter(|it| it.1.is_string())
            .map(|it| it.0)
        {
            if let Some(old) = released.get(&shape(text)).and_then(|it| it.as_str()) {
                assert_eq!(
                    translations[text].as_str().map(shape),
                    Some(shape(old)),
                    "{text}"
                );
                kept += 1;
            }
        }
    }
    assert!(kept > released.len() / 2, "{kept}");
}
