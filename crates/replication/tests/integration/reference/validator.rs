//! The part of JSON Schema (draft 7) that the schema of scenarios uses. Any other keyword fails the test.

use serde_json::Value as Json;

pub fn satisfies(document: &Json, schema: &Json) -> bool {
    is_valid(document, schema, schema)
}

fn is_valid(value: &Json, schema: &Json, root: &Json) -> bool {
    let Some(keywords) = schema.as_object() else {
        return *schema == true;
    };
    let fits = |value: &Json, schema: &Json| is_valid(value, schema, root);
    let fields = || value.as_object().into_iter().flatten();
    let length = value.as_str().map(|text| text.chars().count() as f64);
    let count = value.as_array().map(|items| items.len() as f64);
    keywords.iter().all(|(keyword, rule)| {
        let mut listed = rule.as_array().into_iter().flatten();
        let at_least = |number: Option<f64>| number.is_none() || number >= rule.as_f64();
        let at_most = |number: Option<f64>| number <= rule.as_f64();
        match keyword.as_str() {
            "$schema" | "$comment" | "title" | "description" | "default" | "then" => true,
            "$ref" => {
                let target = rule.as_str().and_then(|target| root.pointer(&target[1..]));
                fits(value, target.expect("a reference leads somewhere"))
            }
            "type" => match value {
                Json::Null => rule == "null",
                Json::Bool(_) => rule == "boolean",
                Json::Number(number) => {
                    let is_whole = number.as_f64().is_some_and(|number| number.fract() == 0.0);
                    rule == "number" || rule == "integer" && is_whole
                }
                Json::String(_) => rule == "string",
                Json::Array(_) => rule == "array",
                Json::Object(_) => rule == "object",
            },
            "enum" => listed.any(|allowed| allowed == value),
            "minimum" => at_least(value.as_f64()),
            "maximum" => at_most(value.as_f64()),
            "minLength" => at_least(length),
            "maxLength" => at_most(length),
            "minItems" => at_least(count),
            "maxItems" => at_most(count),
            "items" => value
                .as_array()
                .into_iter()
                .flatten()
                .all(|item| fits(item, rule)),
            "required" => {
                !value.is_object() || listed.all(|name| fields().any(|(has, _)| name == has))
            }
            "properties" => {
                fields().all(|(name, inner)| rule.get(name).is_none_or(|rule| fits(inner, rule)))
            }
            "additionalProperties" => fields()
                .all(|(name, inner)| schema["properties"].get(name).is_some() || fits(inner, rule)),
            "propertyNames" => fields().all(|(name, _)| fits(&name.as_str().into(), rule)),
            "anyOf" => listed.any(|rule| fits(value, rule)),
            "allOf" => listed.all(|rule| fits(value, rule)),
            "if" => !fits(value, rule) || fits(value, &schema["then"]),
            unknown => panic!("the keyword {unknown} is not checked"),
        }
    })
}
