//! Reads the lists of promises: `watch`, `expect`, and those of a goal.
//!
//! [`Scenario`] has fields only for the standard promises. The others stay in its document.

use serde_json::Value as Json;

use super::reader::{At, Object, Read};
use crate::primitives::names::Promise;
use crate::primitives::promise_id::PromiseId;
use crate::scenario::{Expect, Scenario};

impl Scenario {
    /// Whether its runs judge a promise: a standard one, or one that `watch` names.
    pub fn watches(&self, promise: PromiseId) -> bool {
        promise.standard().is_some() || named(&self.document["watch"]).any(|it| it == promise)
    }

    /// The promises that it watches, in the order of the screen.
    pub fn promises(&self) -> impl Iterator<Item = PromiseId> + Clone {
        PromiseId::all().filter(|promise| self.watches(*promise))
    }

    /// All promises that it expects to be broken. [`Scenario::expect`] has only the standard ones.
    pub fn expected_broken(&self) -> impl Iterator<Item = PromiseId> {
        named(&self.document["expect"]["broken"])
    }

    /// All promises that it expects to be kept.
    pub fn expected_kept(&self) -> impl Iterator<Item = PromiseId> {
        named(&self.document["expect"]["kept"])
    }
}

fn named(list: &Json) -> impl Iterator<Item = PromiseId> {
    let names = list.as_array().map_or(&[][..], Vec::as_slice).iter();
    names.filter_map(|name| PromiseId::named(name.as_str()?))
}

/// Checks `watch` too.
pub(super) fn expect(root: &Object<'_>) -> Read<Expect> {
    let mut watched = Vec::new();
    list(root, "watch", PromiseId::ALL, &mut watched)?;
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

/// A list of promises that are standard or `watched`, and not yet `named`. Returns the standard ones.
pub(super) fn list(
    object: &Object<'_>,
    name: &str,
    watched: &[PromiseId],
    named: &mut Vec<PromiseId>,
) -> Read<Vec<Promise>> {
    let mut standard = Vec::new();
    let Some(at) = object.optional(name) else {
        return Ok(standard);
    };
    let mut choices = Vec::new();
    for promise in PromiseId::all() {
        if promise.standard().is_some() || watched.contains(&promise) {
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
        standard.extend(promise.standard());
    }
    Ok(standard)
}

fn one(at: &At<'_>, choices: &[(&str, PromiseId)], list: &str) -> Read<PromiseId> {
    let known = at.as_str().and_then(PromiseId::named);
    at.one_of(choices).map_err(|error| match known {
        Some(_) if list != "keep" => at.refuse("a standard promise, or one that /watch names"),
        _ => error,
    })
}
