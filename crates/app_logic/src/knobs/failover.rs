//! Knobs (controls of the settings panel) for a single leader's failover: who takes over, and how the old leader is fenced.
//!
//! `ctx.declared_knobs` builds the standard knob of each given setting, and skips those that have no effect. A knob is *featured*
//! if the open scenario lists its setting as one to try.

use replication::scenario::{Fencing, LeaderReads, fields};
use serde_json::{Value as Json, json};
use text::{msg, tr};

use super::context::KnobContext;
use super::knob::{Knob, KnobChange, Slider, Switch, count_slider};
use super::regions::region_list;

pub fn group(ctx: &KnobContext) -> Knob {
    let mut knobs = ctx.declared_knobs(&[&fields::PROMOTION]);
    knobs.extend(
        ctx.has_effect(&fields::MANAGERS)
            .then(|| manager_count(ctx)),
    );
    knobs.extend(manager_region(ctx));
    knobs.extend(ctx.declared_knobs(&[
        &fields::REPLACED_LEADER,
        &fields::RESTARTED_LEADER,
        &fields::PRE_VOTE,
        &fields::BACKLOG,
        &fields::STEPS_DOWN,
    ]));
    knobs.push(fencing_switch(ctx));
    if let Some(leases) = ctx.settings.fencing {
        knobs.push(ctx.knob_with_value(&fields::LEASE_MS, leases.lease_us / 1000));
        knobs.extend(ctx.declared_knobs(&[&fields::CLOCK_ERROR_MS]));
    }
    knobs.extend(timer_knobs(ctx));
    knobs.extend(ctx.declared_knobs(&[&fields::NOTICE_CRASHES, &fields::CRASH_TIMEOUT_MS]));
    Knob::Group(msg!(context: "group of settings", "Failover"), knobs)
}

/// The failure timeout, and the time between two heartbeats.
pub(super) fn timer_knobs(ctx: &KnobContext) -> Vec<Knob> {
    let mut knobs = ctx.declared_knobs(&[&fields::FAILURE_TIMEOUT_MS]);
    if ctx.has_effect(&fields::HEARTBEAT_MS) {
        knobs.push(ctx.knob_with_value(&fields::HEARTBEAT_MS, ctx.settings.heartbeat_us / 1000));
    }
    knobs
}

/// The value of the setting `fencing` that the user gets by turning it on.
pub fn usual_leases(ctx: &KnobContext) -> Json {
    let usual = Fencing::for_heartbeat(ctx.settings.heartbeat_us);
    json!({ "lease_ms": usual.lease_us / 1000, "clock_error_ms": usual.clock_error_us / 1000 })
}

fn fencing_switch(ctx: &KnobContext) -> Knob {
    let is_on = ctx.settings.fencing.is_some();
    let fencing = if is_on {
        Json::Bool(false)
    } else {
        usual_leases(ctx)
    };
    let mut changes = vec![(fields::FENCING.pointer.to_owned(), fencing)];
    // Lease reads need leases, so turning fencing off also turns them off.
    if is_on && ctx.settings.leader_reads == LeaderReads::Lease {
        changes.push((fields::LEADER_READS.pointer.to_owned(), "local".into()));
    }
    Knob::Switch(Switch {
        id: "fencing".to_owned(),
        name: tr!("Stop old leaders (lease)").to_owned(),
        is_on,
        note: tr!(
            "If this is off, a replaced leader that does not know it yet goes on saying “done”. If it is on, it may do so only while it holds a lease."
        ),
        is_featured: ctx.features(&fields::FENCING),
        change: KnobChange::Set(changes),
    })
}

/// How many failover managers there are.
fn manager_count(ctx: &KnobContext) -> Knob {
    let count = ctx.structure().managers.into();
    let change = |count: u32| KnobChange::for_field(&fields::MANAGERS, count);
    Knob::Slider(Slider {
        starts_new_run: true,
        is_featured: ctx.features(&fields::MANAGERS),
        note: Some(
            tr!("If there are several, most of them must agree that the leader can’t be reached.")
                .to_owned(),
        ),
        ..count_slider("managers", tr!("Failover managers"), (1, 3), count, change)
    })
}

/// The menu for the region of the failover manager. `None` unless there are several regions, and the setting has an effect.
pub(super) fn manager_region(ctx: &KnobContext) -> Option<Knob> {
    let pointer = fields::MANAGER_REGION.pointer;
    let regions = &ctx.scenario.names.regions;
    if regions.len() < 2 || !ctx.has_effect(&fields::MANAGER_REGION) {
        return None;
    }
    let configured = fields::MANAGER_REGION.raw_value(&ctx.document);
    let chosen = configured.and_then(Json::as_str).unwrap_or(&regions[0]);
    let list = region_list(
        ctx,
        "manager-region",
        tr!("Place of the manager"),
        pointer,
        chosen,
    );
    Some(Knob::List(list))
}
