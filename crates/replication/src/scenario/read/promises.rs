//! Reads the lists of promises (consistency guarantees): `watch`, `expect`, and a goal's `keep`.
//!
//! *Standard* promises are checked in every run, and `watch` adds others. `expect` lists those that the run must break and keep.
//! `keep` lists those that the solution of an exercise must keep.

use serde_json::Value as Json;

use super::reader::{Input, Object};
use crate::primitives::promise::Promise;
use crate::scenario::error::ReadResult;
use crate::scenario::{Expect, Scenario};

impl Scenario {
    /// Whether runs of this scenario check a promise: a standard one, or one that `watch` names.
    pub fn watches(&self, promise: Promise) -> bool {
        promise.is_standard()
            || promises_in(&self.document["watch"]).any(|watched| watched == promise)
    }

    /// Returns the promises that are checked, in display order.
    pub fn promises(&self) -> impl Iterator<Item = Promise> + Clone {
        Promise::all().filter(|promise| self.watches(*promise))
    }
}

fn promises_in(list: &Json) -> impl Iterator<Item = Promise> {
    let names = list.as_array().map_or(&[][..], Vec::as_slice).iter();
    names.filter_map(|name| Promise::named(name.as_str()?))
}

/// Reads `expect`, and validates `watch`.
pub(super) fn expect(root: &Object<'_>) -> ReadResult<Expect> {
    // Any promise may be watched. The call collects the listed ones in `watched`.
    let mut watched = Vec::new();
    list(root, "watch", &Promise::ALL, &mut watched)?;
    let Some(input) = root.optional("expect") else {
        return Ok(Expect::default());
    };
    let object = input.object(&["broken", "kept"])?;
    let mut seen = Vec::new();
    Ok(Expect {
        broken: list(&object, "broken", &watched, &mut seen)?,
        kept: list(&object, "kept", &watched, &mut seen)?,
    })
}

/// Reads the list in the field `name`. Each promise must be standard or in `allowed`, and not yet in `seen`, to which it is added.
pub(super) fn list(
    object: &Object<'_>,
    name: &str,
    allowed: &[Promise],
    seen: &mut Vec<Promise>,
) -> ReadResult<Vec<Promise>> {
    let mut promises = Vec::new();
    let Some(input) = object.optional(name) else {
        return Ok(promises);
    };
    let mut choices = Vec::new();
    for promise in Promise::all() {
        if promise.is_standard() || allowed.contains(&promise) {
            choices.push((promise.name(), promise));
        }
    }
    for input in input.list(0..=choices.len(), "promises")? {
        let promise = read_promise(&input, &choices, name)?;
        if seen.contains(&promise) {
            return Err(input.refuse(match name {
                "watch" => "each promise only once",
                _ => "each promise only once, as broken or as kept",
            }));
        }
        seen.push(promise);
        promises.push(promise);
    }
    Ok(promises)
}

fn read_promise(
    input: &Input<'_>,
    choices: &[(&str, Promise)],
    list_name: &str,
) -> ReadResult<Promise> {
    // A promise that exists but is not watched gets a hint, except in a goal, which allows only standard ones.
    let known = input.as_str().and_then(Promise::named);
    input.one_of(choices).map_err(|error| match known {
        Some(_) if list_name != "keep" => {
            input.refuse("a standard promise, or one that /watch names")
        }
        _ => error,
    })
}
