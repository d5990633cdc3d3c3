//! Generates the reference and the JSON Schema of scenarios, and checks what they say against the reader.
//!
//! `UPDATE_EXPECT=1` writes both files.

mod needs;
mod page;
mod schema;
mod validator;

use std::collections::{BTreeMap, BTreeSet};

use expect_test::expect_file;
use replication::scenario::fields::{self, Control, Field, FieldDoc, FieldForm};
use replication::scenario::{ProtocolKind, Scenario};
use serde_json::{Value as Json, json};

use crate::documentation::{documents, root};
use validator::satisfies;

const KINDS: [ProtocolKind; 3] = [
    ProtocolKind::SingleLeader,
    ProtocolKind::MultiLeader,
    ProtocolKind::Leaderless,
];

fn meaning_of(row: &FieldDoc) -> String {
    let meaning = row.meaning.trim();
    match row.field.need() {
        Some(need) => format!("{meaning} Applies only if {need}."),
        None => meaning.to_owned(),
    }
}

/// The default of a field, as a file would have it.
fn default_of(field: &Field) -> Option<Json> {
    let default = field.default?;
    Some(match field.form {
        FieldForm::Flag => (default == 1).into(),
        FieldForm::Choice(names) => names[default as usize].into(),
        _ => default.into(),
    })
}

#[test]
fn the_page_is_up_to_date() {
    expect_file![root().join("docs/reference/scenario.md")].assert_eq(&page::page());
}

#[test]
fn the_schema_is_up_to_date() {
    let text = format!("{:#}\n", schema::schema());
    expect_file![root().join("docs/reference/scenario.schema.json")].assert_eq(&text);
}

#[test]
fn all_stories_and_examples_satisfy_the_schema() {
    let schema = schema::schema();
    for (source, document) in documents() {
        assert!(satisfies(&document, &schema), "{source}");
    }
}

#[test]
fn a_scenario_may_name_its_schema() {
    let (_, mut document) = documents().swap_remove(0);
    let plain = Scenario::from_document(document.clone()).unwrap();
    document["$schema"] = "scenario.schema.json".into();
    assert!(satisfies(&document, &schema::schema()));
    assert_eq!(
        Scenario::from_document(document).unwrap().settings,
        plain.settings
    );
}

/// For each declared field that a story or an example has: the smallest such document, and the place there. A pointer
/// with a slash at its end stands for an object that is spelled out.
fn examples() -> BTreeMap<String, (Json, String)> {
    fn walk(value: &Json, place: String, declared: String, found: &mut Vec<(String, String)>) {
        found.push((declared.clone(), place.clone()));
        let row = fields::reference().find(|row| row.field.pointer == declared);
        let declared = match row.map(|row| row.field.form) {
            Some(FieldForm::Like(other)) => other.to_owned(),
            _ => declared,
        };
        if value.is_object() {
            found.push((format!("{declared}/"), place.clone()));
        }
        for (name, inner) in value.as_object().into_iter().flatten() {
            let name = name.replace('~', "~0").replace('/', "~1");
            let field = format!("{declared}/{name}");
            let is_declared = fields::reference().any(|row| row.field.pointer == field);
            let field = if is_declared {
                field
            } else {
                format!("{declared}/KEY")
            };
            walk(inner, format!("{place}/{name}"), field, found);
        }
        for (number, inner) in value.as_array().into_iter().flatten().enumerate() {
            walk(
                inner,
                format!("{place}/{number}"),
                format!("{declared}/N"),
                found,
            );
        }
    }
    let mut documents = documents();
    // A preset would fill in what a test takes away.
    let has_preset = |document: &Json| document.get("preset").is_some();
    documents
        .sort_by_cached_key(|(_, document)| (has_preset(document), document.to_string().len()));
    let mut examples = BTreeMap::new();
    for (_, document) in documents {
        let mut found = Vec::new();
        walk(&document, String::new(), String::new(), &mut found);
        for (declared, place) in found {
            examples
                .entry(declared)
                .or_insert_with(|| (document.clone(), place));
        }
    }
    examples
}

/// A valid document in which a field can stand, and the place of its object there.
fn around(field: &Field, examples: &BTreeMap<String, (Json, String)>) -> (Json, String) {
    if let Some((document, place)) = examples.get(field.pointer) {
        let (object, _) = place.rsplit_once('/').expect("a pointer");
        return (document.clone(), object.to_owned());
    }
    let example = examples.get(&format!("{}/", field.object()));
    let example = example.unwrap_or_else(|| panic!("no example has {}", field.object()));
    let (mut document, place) = example.clone();
    if place == "/protocol" && !field.is_for(ProtocolKind::SingleLeader) {
        document["regions"] = json!([{ "name": "east" }, { "name": "west" }]);
    }
    if place == "/protocol" {
        let kind = KINDS.into_iter().find(|kind| field.is_for(*kind));
        document["protocol"] = json!({ "kind": kind.and_then(|kind| fields::KIND.name_of(kind)) });
    }
    (document, place)
}

fn with(document: &Json, object: &str, name: &str, value: Option<Json>) -> Json {
    let mut document = document.clone();
    let object = document.pointer_mut(object).and_then(Json::as_object_mut);
    let object = object.expect("an object");
    match value {
        Some(value) => object.insert(name.to_owned(), value),
        None => object.shift_remove(name),
    };
    document
}

/// Values just outside of what a form allows.
fn outside(form: &FieldForm) -> Vec<Json> {
    match *form {
        FieldForm::Whole(least, most) => vec![
            json!(least - 1.0),
            json!(most + 1.0),
            json!(least.max(-1.0) + 0.5),
            json!("1"),
        ],
        FieldForm::Number(least, most) => {
            vec![json!(least - 1e-7), json!(most + 0.001), json!("1")]
        }
        FieldForm::Text(_, most) => vec!["x".repeat(most + 1).into(), json!(1)],
        FieldForm::List(..) => vec![json!({}), json!([true, true])],
        FieldForm::Object => vec![json!({ "no such name": 1 }), json!([])],
        FieldForm::Flag | FieldForm::Choice(_) | FieldForm::Named(_) => {
            vec![json!("no such name"), json!(1)]
        }
        FieldForm::Any => Vec::new(),
        _ => vec![json!([[]])],
    }
}

#[test]
fn what_the_reference_does_not_allow_is_refused_by_the_reader_and_by_the_schema() {
    let (schema, examples) = (schema::schema(), examples());
    let mut accepted = BTreeSet::new();
    for field in fields::reference().map(|row| row.field) {
        let (document, object) = around(field, &examples);
        let mut wrong: Vec<Option<Json>> = outside(&field.form).into_iter().map(Some).collect();
        if !field.is_nullable && !matches!(field.form, FieldForm::Any) {
            wrong.push(Some(Json::Null));
        }
        if field.is_required {
            wrong.push(None);
        }
        for value in wrong {
            let wrong = with(&document, &object, field.name(), value.clone());
            if satisfies(&wrong, &schema) {
                accepted.insert(format!("by the schema: {} = {value:?}", field.pointer));
            }
            if Scenario::from_document(wrong).is_ok() {
                accepted.insert(format!("by the reader: {} = {value:?}", field.pointer));
            }
        }
    }
    assert_eq!(accepted, BTreeSet::new());
}

#[test]
fn the_schema_refuses_a_field_of_another_kind() {
    let schema = schema::schema();
    let (_, mut document) = documents().swap_remove(0);
    for (kind, is_valid) in [("leaderless", true), ("single_leader", false)] {
        document["protocol"] = json!({ "kind": kind, "w": 2 });
        assert_eq!(satisfies(&document, &schema), is_valid, "{kind}");
    }
}

/// The reader's errors name what it allows, so they show if it allows more than the reference says.
#[test]
fn the_reference_has_the_fields_and_the_ranges_that_errors_name() {
    let examples = examples();
    let error = |document| Scenario::from_document(document).unwrap_err().message;
    let mut wrong = BTreeSet::new();
    for field in fields::reference().map(|row| row.field) {
        let (document, object) = around(field, &examples);
        let unknown = error(with(&document, &object, "no such name", Some(json!(1))));
        let (_, allowed) = unknown.split_once("; allowed: ").expect(field.pointer);
        let allowed: Vec<&str> = allowed.split(", ").collect();
        let is_declared = |name: &&str| {
            fields::reference()
                .any(|row| row.field.object() == field.object() && row.field.name() == *name)
        };
        if !allowed.contains(&field.name()) || !allowed.iter().all(is_declared) {
            wrong.insert(format!("{}: {unknown}", field.pointer));
        }
        if let FieldForm::Whole(least, most) | FieldForm::Number(least, most) = field.form {
            let said = error(with(&document, &object, field.name(), Some(json!(true))));
            // Another field has narrowed the range, and the error says which.
            let is_narrower = said.ends_with(')');
            if !is_narrower && least < most && !said.ends_with(&format!("from {least} to {most}")) {
                wrong.insert(format!("{}: {said}", field.pointer));
            }
        }
    }
    assert_eq!(wrong, BTreeSet::new());
}

#[test]
fn to_write_a_default_is_the_same_as_to_leave_it_out() {
    let examples = examples();
    let read = |document| {
        let scenario = Scenario::from_document(document).ok()?;
        let document = Json::Null;
        Some(Scenario {
            document,
            ..scenario
        })
    };
    let mut compared = 0;
    for row in fields::reference().filter(|row| row.default.is_empty()) {
        let Some(default) = default_of(row.field) else {
            continue;
        };
        let (document, object) = around(row.field, &examples);
        let [written, left_out] = [Some(default), None]
            .map(|value| read(with(&document, &object, row.field.name(), value)));
        // A rule across fields may refuse one of the two.
        if written.is_some() && left_out.is_some() {
            assert!(written == left_out, "{}", row.field.pointer);
            compared += 1;
        }
    }
    assert!(compared > 60, "only {compared}");
}

#[test]
fn knobs_and_sentences_fit_the_form_of_their_setting() {
    for field in fields::settings() {
        let has_knob = fields::knobs().any(|(of, _)| of.pointer == field.pointer);
        assert!(
            has_knob,
            "{} needs a knob, or a reason for none",
            field.pointer
        );
    }
    for (field, knob) in fields::knobs() {
        let fits = match (knob.control, field.form) {
            (Control::Slider(places), FieldForm::Whole(..) | FieldForm::Number(..)) => {
                places.is_sorted()
            }
            (Control::Options(options), FieldForm::Choice(names)) => {
                options.iter().all(|(name, ..)| names.contains(name))
            }
            (Control::Switch, FieldForm::Flag) | (Control::Custom | Control::Absent, _) => true,
            _ => false,
        };
        assert!(fits, "{}", field.pointer);
    }
    for (field, sentences) in fields::changes() {
        let needed = match field.form {
            FieldForm::Flag => 2,
            FieldForm::Choice(names) => names.len(),
            _ => 1 + usize::from(field.default.is_none()),
        };
        assert_eq!(sentences.len(), needed, "{}", field.pointer);
    }
}
