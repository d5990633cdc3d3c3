//! Writes `docs/reference/scenario.schema.json`.

use replication::scenario::fields::{self, FieldDoc, FieldForm};
use serde_json::{Map, Value as Json, json};

use super::{KINDS, default_of, meaning_of};

pub fn schema() -> Json {
    let mut schema = json!({
        "$schema": "http://json-schema.org/draft-07/schema#",
        "$comment": "Generated from crates/replication/src/scenario/fields/.",
        "title": "A scenario of Replicascope",
        "description": "Each field and its limits. `replicascope check` also knows the rules across fields.",
    });
    let root = object("");
    for (keyword, value) in root.as_object().expect("an object") {
        schema[keyword] = value.clone();
    }
    // A preset gives the kind.
    schema["anyOf"] = json!([
        { "required": ["preset"] },
        { "required": ["protocol"], "properties": { "protocol": { "required": ["kind"] } } },
    ]);
    let protocol = &mut schema["properties"]["protocol"];
    protocol
        .as_object_mut()
        .expect("an object")
        .shift_remove("required");
    let of_kind = |kind| {
        let own = inside("/protocol").filter(|row| row.field.is_for(kind));
        let own: Vec<&str> = own.map(|row| row.field.name()).collect();
        json!({
            "if": { "required": ["kind"], "properties": { "kind": { "enum": [fields::KIND.name_of(kind)] } } },
            "then": { "propertyNames": { "enum": own } },
        })
    };
    protocol["allOf"] = json!(KINDS.map(of_kind));
    schema
}

fn inside(pointer: &str) -> impl Iterator<Item = &'static FieldDoc> {
    fields::reference().filter(move |row| row.field.object() == pointer)
}

fn object(pointer: &str) -> Json {
    let properties = inside(pointer).map(|row| (row.field.name().to_owned(), property(row)));
    let properties: Map<String, Json> = properties.collect();
    assert!(!properties.is_empty(), "nothing is declared in {pointer}");
    let mut object =
        json!({ "type": "object", "additionalProperties": false, "properties": properties });
    let required = inside(pointer).filter(|row| row.field.is_required);
    let required: Vec<&str> = required.map(|row| row.field.name()).collect();
    if !required.is_empty() {
        object["required"] = required.into();
    }
    object
}

fn property(row: &FieldDoc) -> Json {
    let field = row.field;
    let mut property = of_form(&field.form, field.pointer);
    if field.is_nullable {
        property = json!({ "anyOf": [property, { "type": "null" }] });
    }
    property["description"] = meaning_of(row).into();
    if let (Some(default), "") = (default_of(field), row.default) {
        property["default"] = default;
    }
    property
}

fn of_form(form: &FieldForm, pointer: &str) -> Json {
    match *form {
        FieldForm::Flag => json!({ "type": "boolean" }),
        FieldForm::Whole(least, most) => {
            json!({ "type": "integer", "minimum": least as i64, "maximum": most as i64 })
        }
        FieldForm::Number(least, most) => {
            json!({ "type": "number", "minimum": least, "maximum": most })
        }
        FieldForm::Choice(names) => json!({ "enum": names }),
        FieldForm::Named(names) => json!({ "enum": names() }),
        FieldForm::Text(least, most) => {
            json!({ "type": "string", "minLength": least, "maxLength": most })
        }
        FieldForm::Object => object(pointer),
        FieldForm::Map(of) => {
            json!({ "type": "object", "additionalProperties": of_form(of, &format!("{pointer}/KEY")) })
        }
        FieldForm::List(least, most, of) => json!({
            "type": "array", "minItems": least, "maxItems": most, "items": of_form(of, &format!("{pointer}/N")),
        }),
        FieldForm::Either(forms) => {
            let forms: Vec<Json> = forms.iter().map(|form| of_form(form, pointer)).collect();
            json!({ "anyOf": forms })
        }
        FieldForm::Like(other) => {
            json!({ "allOf": [{ "$ref": format!("#{}", place_in_schema(other)) }] })
        }
        FieldForm::Null => json!({ "type": "null" }),
        FieldForm::Any => json!({}),
        _ => panic!("no schema for {form:?}"),
    }
}

/// The JSON pointer at which the schema describes a field.
fn place_in_schema(pointer: &str) -> String {
    let Some((object, name)) = pointer.rsplit_once('/') else {
        return String::new();
    };
    let around = fields::reference().find(|row| row.field.pointer == object);
    let alternative = match around.map(|row| row.field.form) {
        Some(FieldForm::Either(forms)) => {
            let place = forms
                .iter()
                .position(|form| matches!(form, FieldForm::Object));
            format!("/anyOf/{}", place.expect("one of them is the object"))
        }
        _ => String::new(),
    };
    match name {
        "N" => format!("{}/items", place_in_schema(object)),
        name => format!("{}{alternative}/properties/{name}", place_in_schema(object)),
    }
}
