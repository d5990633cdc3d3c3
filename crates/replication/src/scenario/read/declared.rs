//! Checks settings against their declarations in [`fields`]. After that, reading one can't fail.

use std::fmt::Display;

use serde_json::Value as Json;

use super::reader::{At, Object, Read, ScenarioError, listed};
use crate::scenario::fields::{self, Field, FieldForm};

/// The settings that are declared directly inside the object at this pointer.
pub(crate) fn inside(object: &str) -> Vec<&'static Field> {
    let inside = fields::settings().filter(|field| field.object() == object);
    inside.collect()
}

pub(crate) fn names(fields: &[&'static Field]) -> Vec<&'static str> {
    fields.iter().map(|field| field.name()).collect()
}

/// Checks an object of settings, if there is one.
pub(crate) fn check_object(at: Option<At<'_>>) -> Read<()> {
    let Some(at) = at else { return Ok(()) };
    let inside = inside(&at.pointer);
    check_fields(&at.object(&names(&inside))?, &inside)
}

/// Checks these fields of an object, in their order. Lists and the like are left to their own readers.
pub(crate) fn check_fields(object: &Object<'_>, fields: &[&'static Field]) -> Read<()> {
    for field in fields.iter().filter(|field| !field.has_own_reader) {
        let at = match (field.is_required, field.is_nullable) {
            (true, _) => Some(object.at(field.name())),
            (_, true) => object.unless_null(field.name()),
            _ => object.optional(field.name()),
        };
        let Some(at) = at else { continue };
        match field.form {
            FieldForm::Flag => drop(at.boolean()?),
            FieldForm::Whole(least, most) => drop(at.whole(least as u64..=most as u64)?),
            FieldForm::Number(least, most) => drop(at.number(least..=most)?),
            FieldForm::Choice(names) if !at.as_str().is_some_and(|name| names.contains(&name)) => {
                return Err(at.refuse(listed(names)));
            }
            FieldForm::Object => check_object(Some(at))?,
            _ => {}
        }
    }
    Ok(())
}

impl Field {
    /// Its place, if the document has a value there.
    pub(crate) fn place<'a>(&self, document: &'a Json) -> Option<At<'a>> {
        let written = self.written(document)?;
        Some(At::new(self.pointer, Some(written)))
    }

    /// Refuses its value because of a rule across fields. `allowed` says what could stand here instead.
    pub(crate) fn refuse(&self, document: &Json, allowed: &dyn Display) -> ScenarioError {
        At::new(self.pointer, self.written(document)).refuse(allowed)
    }

    /// Reads a count from 1 to `most`, if there is one. `why` says where that limit comes from, as " (the copies)".
    pub(crate) fn count(&self, document: &Json, most: u8, why: &str) -> Read<Option<u8>> {
        let Some(at) = self.place(document) else {
            return Ok(self.default.map(|default| default as u8));
        };
        Ok(Some(at.whole_of(1..=most.into(), why)? as u8))
    }
}
