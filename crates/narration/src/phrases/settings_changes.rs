//! Describes the differences between two sets of settings, as clauses that can follow "From now on": "reads go to the leader".
//!
//! A scenario's *script* is its list of planned interventions. An entry of the kind `Set` holds all settings from then on.

use replication::primitives::delay::Delay;
use replication::scenario::fields::{self, FieldForm, Unit};
use replication::scenario::{Intervention, Scenario, Settings, Visible};
use run_index::Moment;
use serde_json::Value as Json;
use text::language::tr_with;
use text::{tr, trn};

use super::settings::{ack_name, quorum_scope_name, read_policy_name};
use crate::quantity::{decimal, duration, listed};

/// Describes the change that the script's entry `entry_id` makes: "From now on reads go to the leader."
pub(crate) fn describe_settings_change(moment: &Moment<'_>, entry_id: u16) -> String {
    let scenario = moment.run.scenario();
    let mut entries = scenario.script.iter();
    let index = entries.position(|scripted| scripted.entry == entry_id);
    let changes = index.map_or_else(Vec::new, |index| describe_script_entry(scenario, index));
    if changes.is_empty() {
        tr!("The settings change.").to_owned()
    } else {
        tr!("From now on {changes}.", changes = listed(&changes))
    }
}

/// Returns a clause for each setting that `scenario.script[index]` changes.
pub(crate) fn describe_script_entry(scenario: &Scenario, index: usize) -> Vec<String> {
    let settings_after = |entries: usize| {
        let mut earlier = scenario.script[..entries].iter().rev();
        let set = earlier.find_map(|scripted| match &scripted.intervention {
            Intervention::Set(settings) => Some(settings.as_ref()),
            _ => None,
        });
        set.unwrap_or(&scenario.settings)
    };
    // `in_force_after` gives the same settings as JSON.
    describe_differences(
        (settings_after(index), &scenario.in_force_after(index)),
        (
            settings_after(index + 1),
            &scenario.in_force_after(index + 1),
        ),
    )
}

/// Translates an English constant, and puts an amount in the place of its `{}`.
/// `steps` is the amount as an integer: millionths for a percentage, and otherwise whole units. See [`Unit::steps`].
pub fn with_amount(text: &str, unit: Unit, steps: u64) -> String {
    let amount = match unit {
        Unit::Ms => duration(steps * 1000),
        Unit::Percent => format!("{} %", decimal(steps, unit.steps())),
        Unit::Entries => {
            trn!(context: "of a log", steps, "{count} entry", "{count} entries", count = steps)
        }
        _ => steps.to_string(),
    };
    // The placeholder `{}` has the empty name.
    tr_with(text, &[("", &amount)])
}

/// Returns a clause for each difference. Each side has its settings, and the JSON document that they were read from.
pub(crate) fn describe_differences(
    (before, before_json): (&Settings, &Json),
    (after, after_json): (&Settings, &Json),
) -> Vec<String> {
    let mut changes = describe_compound_changes(before, after);
    // The replicas that have stopped applying writes.
    let [stopped_before, stopped_after] = [before_json, after_json].map(|document| {
        let list = fields::NOT_APPLYING
            .raw_value(document)
            .and_then(Json::as_array);
        Vec::from_iter(list.into_iter().flatten().filter_map(Json::as_str))
    });
    for who in stopped_after
        .iter()
        .filter(|who| !stopped_before.contains(who))
    {
        changes.push(tr!("{who} stops applying"));
    }
    for who in stopped_before
        .iter()
        .filter(|who| !stopped_after.contains(who))
    {
        changes.push(tr!("{who} applies again"));
    }
    // Each simple setting comes with the texts for its change. `steps` reads its value as an integer.
    for (field, texts) in fields::changes() {
        let value = field.steps(after_json);
        if value == field.steps(before_json) {
            continue;
        }
        let index = match field.form {
            // A flag or a choice has a text for each value.
            FieldForm::Flag | FieldForm::Choice(_) => value.unwrap_or(0) as usize,
            // A number has a text for an amount, and perhaps a second one for `null`.
            _ if value.is_some() => 0,
            _ => 1,
        };
        let sentence = texts.get(index);
        changes.extend(sentence.map(|text| with_amount(text, field.unit, value.unwrap_or(0))));
    }
    changes
}

/// The changes whose sentence depends on more than one field.
fn describe_compound_changes(before: &Settings, after: &Settings) -> Vec<String> {
    let mut changes = Vec::new();
    let mut add_if = |has_changed: bool, clause: String| {
        if has_changed {
            changes.push(clause);
        }
    };
    add_if(
        before.ack != after.ack,
        tr!("“done” waits for {whom}", whom = ack_name(after.ack)),
    );
    add_if(
        before.reads != after.reads,
        tr!("reads go to {whom}", whom = read_policy_name(after.reads)),
    );
    add_if(before.w != after.w, format!("W = {}", after.w));
    add_if(before.r != after.r, format!("R = {}", after.r));
    add_if(
        before.write_quorum != after.write_quorum,
        tr!(
            "a write waits for {whom}",
            whom = quorum_scope_name(after.write_quorum, after.w)
        ),
    );
    add_if(
        before.read_quorum != after.read_quorum,
        tr!(
            "a read waits for {whom}",
            whom = quorum_scope_name(after.read_quorum, after.r)
        ),
    );
    let (old, new) = (&before.network, &after.network);
    let median_us = |delay: &Delay| match *delay {
        Delay::LogNormal { median_ms: ms, .. } | Delay::Constant { ms } => {
            Some((ms * 1000.0).round() as u64)
        }
        _ => None,
    };
    let new_lag_us =
        median_us(&new.replication).filter(|us| median_us(&old.replication) != Some(*us));
    add_if(
        new_lag_us.is_some(),
        tr!(
            "the replication lag is {time}",
            time = duration(new_lag_us.unwrap_or(0))
        ),
    );
    let delays = [
        (
            new_lag_us.is_none()
                && (&old.replication, old.lag.spikes) != (&new.replication, new.lag.spikes),
            tr!("the replication lag"),
        ),
        (old.peer != new.peer, tr!("the delay between replicas")),
        (old.client != new.client, tr!("the delay of clients")),
        (
            (&old.w, &old.a, &old.r, &old.s) != (&new.w, &new.a, &new.r, &new.s)
                && old.replication == new.replication,
            tr!("the delay of copies"),
        ),
    ];
    let changed_delays: Vec<&str> = delays
        .iter()
        .filter_map(|(changed, name)| changed.then_some(*name))
        .collect();
    add_if(
        !changed_delays.is_empty(),
        tr!(
            "there is a new value for {delays}",
            delays = listed(&changed_delays)
        ),
    );
    add_if(
        before.failure_timeout_us != after.failure_timeout_us
            && before.fencing == after.fencing
            // Among many leaders, the timeout grows with the distances by itself.
            && before.network == after.network,
        tr!(
            "a leader is replaced after {time} of silence",
            time = duration(after.failure_timeout_us)
        ),
    );
    add_if(
        before.rates != after.rates,
        tr!("the clients work at a new rate").to_owned(),
    );
    let visible = match after.visible {
        Visible::OnAppend => tr!("replicas show a write as soon as they have it"),
        Visible::OnAck => tr!("the leader shows a write only when it can say “done”"),
        Visible::OnCommit => tr!("replicas show a write only when a majority has it"),
    };
    add_if(
        // Visibility follows from the ack mode, whose change is listed already.
        before.visible != after.visible && before.ack == after.ack,
        visible.to_owned(),
    );
    let fencing = match after.fencing {
        Some(fencing) => tr!(
            "leaders hold leases of {time}",
            time = duration(fencing.lease_us)
        ),
        None => tr!("leaders hold no leases").to_owned(),
    };
    add_if(before.fencing != after.fencing, fencing);
    add_if(
        before.upgraded != after.upgraded,
        tr!("other replicas have the other storage version").to_owned(),
    );
    let backups = match after.backups {
        None => tr!("no backups are made").to_owned(),
        Some(backups) if backups.failing => tr!("backups fail, and nobody is told").to_owned(),
        Some(backups) => tr!(
            "a backup is made every {time}",
            time = duration(backups.every_us)
        ),
    };
    add_if(before.backups != after.backups, backups);
    add_if(
        before.paths != after.paths,
        tr!("the kinds of reads have new budgets").to_owned(),
    );
    add_if(
        before.network.distances_us != after.network.distances_us,
        tr!("the regions have new distances").to_owned(),
    );
    changes
}
