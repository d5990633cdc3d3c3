//! Reads the lists of promises: `watch`, `expect`, and those of a goal.

use serde_json::Value as Json;

use super::reader::{At, Object, Read};
use crate::primitives::promise::Promise;
use crate::scenario::{Expect, Scenario};

impl Scenario {
    /// Whether its runs judge a promise: a standard one, or one that `watch` names.
    pub fn watches(&self, promise: Promise) -> bool {
        promise.is_standard() || named(&self.document["watch"]).any(|it| it == promise)
    }

    /// The promises that it watches, in the order of the screen.
    pub fn promises(&self) -> impl Iterator<Item = Promise> + Clone {
        Promise::all().filter(|promise| self.watches(*promise))
    }
}

fn named(list: &Json) -> impl Iterator<Item = Promise> {
    let names = list.as_array().map_or(&[][..], Vec::as_slice).iter();
    names.filter_map(|name| Promise::named(name.as_str()?))
}

/// Checks `watch` too.
pub(super) fn expect(root: &Object<'_>) -> Read<Expect> {
    let mut watched = Vec::new();
    list(root, "watch", &Promise::ALL, &mut watched)?;
    let Some(at) = root.optional("expect") else {
        return Ok(Expect::default());
    };
    let object = at.object(&["broken", "kept"])?;
    let mut named = Vec::new();
    Ok(Expect {
        broken: list(&object, "broken", &watched, &mut named)?,
        kept: list(&object, "kept", &watched, &mut named)?,
    })
}

/// A list of promises that are standard or `watched`, and not yet `named`.
pub(super) fn list(
    object: &Object<'_>,
    name: &str,
    watched: &[Promise],
    named: &mut Vec<Promise>,
) -> Read<Vec<Promise>> {
    let mut promises = Vec::new();
    let Some(at) = object.optional(name) else {
        return Ok(promises);
    };
    let mut choices = Vec::new();
    for promise in Promise::all() {
        if promise.is_standard() || watched.contains(&promise) {
            choices.push((promise.name(), promise));
        }
    }
    for at in at.list(0..=choices.len(), "promises")? {
        let promise = one(&at, &choices, name)?;
        if named.contains(&promise) {
            return Err(at.refuse(match name {
                "watch" => "each promise only once",
                _ => "each promise only once, as broken or as kept",
            }));
        }
        named.push(promise);
        promises.push(promise);
    }
    Ok(promises)
}

fn one(at: &At<'_>, choices: &[(&str, Promise)], list: &str) -> Read<Promise> {
    let known = at.as_str().and_then(Promise::named);
    at.one_of(choices).map_err(|error| match known {
        Some(_) if list != "keep" => at.refuse("a standard promise, or one that /watch names"),
        _ => error,
    })
}
