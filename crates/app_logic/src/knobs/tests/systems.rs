//! Tests that choose the presets of real systems one after the other.

use std::collections::BTreeSet;

use replication::primitives::time::SimTime;
use replication::scenario::presets::presets;
use test_support::shipped;

use crate::edit::common::{Scope, apply_preset};
use crate::scenario_changes::presets::unchanged_preset;
use crate::store::PageState;

#[test]
fn from_each_system_to_the_next_the_run_has_its_settings() {
    let scenario = shipped::one("double-transfer");
    let mut store = PageState::open(scenario.clone(), scenario.seed, "".into());
    for preset in presets() {
        let applied = apply_preset(&store, &preset, Scope::FromCursor);
        store = applied
            .unwrap_or_else(|why| panic!("{}: {why:?}", preset.id))
            .state;
        let document = store.scenario.in_force(SimTime::ZERO);
        assert_eq!(unchanged_preset(&document), Some(preset));
    }
}

/// Two systems may have the same settings, but each has its own description.
#[test]
fn no_two_systems_have_the_same_description() {
    let presets = presets();
    let claims: BTreeSet<&str> = presets.iter().map(|preset| &*preset.claims).collect();
    assert_eq!(claims.len(), presets.len());
}
