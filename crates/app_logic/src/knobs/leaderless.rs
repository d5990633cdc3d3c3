//! Knobs (controls of the settings panel) for leaderless replication: the coordinator, read repair, sloppy quorums and versions.
//!
//! `ctx.declared_knobs` builds the standard knob of each given setting, and skips those that have no effect. A choice has one
//! entry in `changes` for each option. Some are replaced here, because the option needs another setting to change too.

use replication::scenario::{Versions, fields};
use text::{msg, tr};

use super::context::{KnobContext, OptionSet};
use super::knob::{Knob, KnobChange};
use crate::scenario_changes::reshape::Reshape;

// The indexes of some options in the declarations of their settings.
const CLIENT_COORDINATOR: usize = 2;
const DOTTED_VERSIONS: usize = 1;
const SLOPPY_QUORUM: usize = 1;

/// The knobs for the panel's group "Writes".
pub fn write_knobs(ctx: &KnobContext) -> Vec<Knob> {
    let mut knobs = vec![coordinator_choice(ctx)];
    if ctx.structure().regions > 1 {
        knobs.extend(ctx.declared_knobs(&[&fields::WRITE_QUORUM]));
    }
    knobs
}

/// The knobs for the panel's group "Reads".
pub fn read_knobs(ctx: &KnobContext) -> Vec<Knob> {
    let mut knobs = ctx.declared_knobs(&[&fields::REPAIR]);
    if ctx.structure().regions > 1 {
        knobs.extend(ctx.declared_knobs(&[&fields::READ_QUORUM]));
    }
    knobs
}

/// The panel's groups that only leaderless replication has.
pub fn groups(ctx: &KnobContext) -> Vec<Knob> {
    let mut sloppy_knobs = vec![sloppy_quorum_choice(ctx)];
    sloppy_knobs.extend(ctx.declared_knobs(&[&fields::HINT_EXPIRES_MS, &fields::DOUBT_AFTER_MS]));
    let mut storage_knobs =
        ctx.declared_knobs(&[&fields::READS_SENT_TO, &fields::SPECULATIVE_RETRY_MS]);
    let versions = ctx.structure().versions;
    let versions_name = fields::VERSIONS.name_of(versions).unwrap_or_default();
    let mut choice = ctx.choice(&fields::VERSIONS, versions_name);
    if ctx.scenario.clients_coordinate() {
        choice.changes[DOTTED_VERSIONS] = set_coordinator_and_versions("node", "dotted");
    }
    // If the write that arrives last wins, versions have no effect, so their knob is left out.
    if ctx.value(&fields::LAST_TO_ARRIVE) != true {
        storage_knobs.push(Knob::Choice(choice));
    }
    storage_knobs.extend(ctx.declared_knobs(&[
        &fields::ANTI_ENTROPY_MS,
        &fields::TOMBSTONE_EXPIRES_MS,
        &fields::LAST_TO_ARRIVE,
    ]));
    // Measured message delays ("legs") already include the disk, so its own delay is shown as 0.
    let is_disk_in_delays =
        ctx.value(&fields::LEGS).is_string() && ctx.value(&fields::DISK_MS).is_null();
    storage_knobs.extend(if is_disk_in_delays {
        vec![ctx.knob_with_value(&fields::DISK_MS, 0)]
    } else {
        ctx.declared_knobs(&[&fields::DISK_MS])
    });
    storage_knobs.extend(ctx.declared_knobs(&[&fields::FLUSH_MS]));
    storage_knobs.extend(ctx.option_knobs(OptionSet::NonNetwork));
    vec![
        Knob::Group(
            msg!(context: "group of settings", "Stand-ins and hints"),
            sloppy_knobs,
        ),
        Knob::Group(
            msg!(context: "group of settings", "Versions, repair, disks"),
            storage_knobs,
        ),
    ]
}

fn coordinator_choice(ctx: &KnobContext) -> Knob {
    let mut choice = ctx.choice(&fields::COORDINATOR, ctx.chosen_name(&fields::COORDINATOR));
    if ctx.structure().versions == Versions::Dotted {
        choice.changes[CLIENT_COORDINATOR] = set_coordinator_and_versions("client", "timestamps");
    }
    Knob::Choice(choice)
}

/// Clients that coordinate can't have version vectors. So choosing either one also changes the other setting.
fn set_coordinator_and_versions(coordinator: &str, versions: &str) -> KnobChange {
    KnobChange::SetAndRestart(vec![
        (fields::COORDINATOR.pointer.to_owned(), coordinator.into()),
        (fields::VERSIONS.pointer.to_owned(), versions.into()),
    ])
}

fn sloppy_quorum_choice(ctx: &KnobContext) -> Knob {
    let mut choice = ctx.choice(&fields::SLOPPY, ctx.chosen_name(&fields::SLOPPY));
    // A sloppy quorum needs spare nodes that can stand in.
    if ctx.structure().nodes == ctx.structure().copies {
        choice.changes[SLOPPY_QUORUM] = KnobChange::Reshape(Reshape::StandIns);
        choice.description = Some(tr(NO_SPARE_NOTE).to_owned());
    }
    Knob::Choice(choice)
}

const NO_SPARE_NOTE: &str = msg!(
    "Only the key’s own copies count, and every node holds one. “Sloppy” adds two nodes to stand in, in a new run."
);
