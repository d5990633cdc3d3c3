//! Validates settings against their declarations in [`fields`]. After that, reading one can't fail.
//!
//! An `Input` is a value of the scenario's JSON document, with its pointer. `refuse` makes an error from a text that says what is
//! allowed there.

use std::fmt::Display;

use serde_json::Value as Json;

use super::reader::{Input, Object};
use crate::scenario::error::{ReadResult, ScenarioError};
use crate::scenario::fields::{self, Field, FieldForm};

/// The settings that are declared directly inside the object at this pointer.
pub(crate) fn fields_of(object: &str) -> Vec<&'static Field> {
    fields::settings()
        .filter(|field| field.object() == object)
        .collect()
}

pub(crate) fn names(fields: &[&'static Field]) -> Vec<&'static str> {
    fields.iter().map(|field| field.name()).collect()
}

/// Checks an object of settings, if there is one.
pub(crate) fn check_object(input: Option<Input<'_>>) -> ReadResult<()> {
    let Some(input) = input else { return Ok(()) };
    let fields = fields_of(&input.pointer);
    check_fields(&input.object(&names(&fields))?, &fields)
}

/// Checks these fields of an object, in their order. Lists and the like are left to their own readers.
pub(crate) fn check_fields(object: &Object<'_>, fields: &[&'static Field]) -> ReadResult<()> {
    for field in fields.iter().filter(|field| !field.is_checked_by_hand) {
        let input = if field.is_required {
            Some(object.field(field.name()))
        } else if field.is_nullable {
            object.unless_null(field.name())
        } else {
            object.optional(field.name())
        };
        let Some(input) = input else { continue };
        // Reading a value validates it. The value itself is not needed.
        match field.form {
            FieldForm::Flag => drop(input.boolean()?),
            FieldForm::Whole(min, max) => drop(input.uint(min as u64..=max as u64)?),
            FieldForm::Number(min, max) => drop(input.number(min..=max)?),
            FieldForm::Choice(names)
                if !input.as_str().is_some_and(|name| names.contains(&name)) =>
            {
                return Err(input.refuse(names.join(", ")));
            }
            FieldForm::Object => check_object(Some(input))?,
            _ => {}
        }
    }
    Ok(())
}

impl Field {
    /// Returns the field's value for reading by hand, if the document has one.
    pub(crate) fn input<'a>(&self, document: &'a Json) -> Option<Input<'a>> {
        Some(Input::new(self.pointer, Some(self.raw_value(document)?)))
    }

    /// Builds the error for a value that breaks a rule across fields. `allowed` describes the values that would be accepted.
    pub(crate) fn refuse(&self, document: &Json, allowed: &dyn Display) -> ScenarioError {
        Input::new(self.pointer, self.raw_value(document)).refuse(allowed)
    }

    /// Reads a count from 1 to `max`, or returns the default. `hint` explains that limit in an error, as " (the copies)".
    pub(crate) fn count(&self, document: &Json, max: u8, hint: &str) -> ReadResult<Option<u8>> {
        let Some(input) = self.input(document) else {
            return Ok(self.default.map(|default| default as u8));
        };
        Ok(Some(input.uint_with_hint(1..=max.into(), hint)? as u8))
    }
}
