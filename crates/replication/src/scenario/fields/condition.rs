//! The conditions under which a setting has an effect. If its condition is not met, a setting is still accepted, but changes
//! nothing.
//!
//! A *choice* is a setting whose value is one of a few names. `in_force` is the scenario's JSON document with the settings as they
//! are at one moment, since the script can change them during a run.

use serde_json::Value as Json;

use super::{Field, FieldForm, KIND, READ_POLICY, Setting};
use crate::scenario::{Intervention, ProtocolKind, Scenario};

/// What a setting requires of the rest of a scenario. A setting's declaration gives it after `needs:`.
#[derive(Clone, Copy)]
pub(super) enum Condition {
    /// This choice has one of these names.
    Is(&'static Field, &'static [&'static str]),
    /// This choice does not have this name.
    IsNot(&'static Field, &'static str),
    /// This flag is on, or this number is given and above 0.
    On(&'static Field),
    /// This number is above 1.
    Several(&'static Field),
    /// Some reads have this policy: all of them, or those of a client or a step.
    Policy(&'static str),
    /// Some read has the field `ask`, which names the replicas that it goes to.
    Ask,
    /// There are two regions or more.
    Regions,
    /// At least one of these is met.
    AnyOf(&'static [Condition]),
}

pub(super) const fn is<T: Copy>(choice: Setting<T>, names: &'static [&'static str]) -> Condition {
    Condition::Is(choice.field, names)
}

pub(super) const fn is_not<T: Copy>(choice: Setting<T>, name: &'static str) -> Condition {
    Condition::IsNot(choice.field, name)
}

pub(super) const fn on<T: Copy>(setting: Setting<T>) -> Condition {
    Condition::On(setting.field)
}

pub(super) const fn several(count: Setting<u32>) -> Condition {
    Condition::Several(count.field)
}

impl Condition {
    fn is_met(self, scenario: &Scenario, in_force: &Json) -> bool {
        let chosen = |choice: &Field| choice.chosen(in_force).map_or("", canonical_choice);
        match self {
            Condition::Is(choice, names) => names
                .iter()
                .any(|name| canonical_choice(name) == chosen(choice)),
            Condition::IsNot(choice, name) => chosen(choice) != canonical_choice(name),
            Condition::On(field) => field.number(in_force) > Some(0.0),
            Condition::Several(count) => count.number(in_force) > Some(1.0),
            Condition::Policy(name) => {
                chosen(&READ_POLICY) == name
                    || read_requesters(scenario).any(|requester| requester["read_policy"] == name)
            }
            Condition::Ask => {
                read_requesters(scenario).any(|requester| requester.get("ask").is_some())
            }
            Condition::Regions => scenario.structure.regions > 1,
            Condition::AnyOf(conditions) => conditions
                .iter()
                .any(|condition| condition.is_met(scenario, in_force)),
        }
    }

    /// Returns the condition as a Markdown clause.
    fn describe(self) -> String {
        match self {
            Condition::Is(choice, names) => one_of_clause(names, choice),
            Condition::IsNot(choice, name) => format!("`{}` is not `{name}`", choice.pointer),
            Condition::On(field) => match field.form {
                FieldForm::Flag => format!("`{}` is `true`", field.pointer),
                _ => format!("`{}` is above 0", field.pointer),
            },
            Condition::Several(count) => format!("`{}` is above 1", count.pointer),
            Condition::Policy(name) => {
                format!("`{}` or a `read_policy` is `{name}`", READ_POLICY.pointer)
            }
            Condition::Ask => "a read has `ask`".to_owned(),
            Condition::Regions => "`/regions` has several entries".to_owned(),
            Condition::AnyOf(conditions) => {
                Vec::from_iter(conditions.iter().map(|condition| condition.describe()))
                    .join(", or ")
            }
        }
    }
}

fn one_of_clause(names: &[&str], choice: &Field) -> String {
    format!("`{}` is `{}`", choice.pointer, names.join("` or `"))
}

/// Maps the alternative spelling of a choice to the one used in comparisons.
pub(crate) fn canonical_choice(name: &str) -> &str {
    match name {
        "majority" => "quorum",
        "semi-sync" => "semi_sync",
        "version_vectors" => "dotted",
        _ => name,
    }
}

/// The objects that can choose where their reads go: clients, their steps, and the entries of the script.
fn read_requesters(scenario: &Scenario) -> impl Iterator<Item = &Json> {
    fn entries<'a>(object: &'a Json, list: &str) -> &'a [Json] {
        object[list].as_array().map_or(&[], Vec::as_slice)
    }
    let clients = entries(&scenario.document, "clients").iter();
    let steps = clients.clone().flat_map(|client| entries(client, "does"));
    clients
        .chain(steps)
        .chain(entries(&scenario.document, "script"))
}

impl Field {
    /// Whether this field can have an effect while these settings are [in force](Scenario::in_force).
    pub fn has_effect(&self, scenario: &Scenario, in_force: &Json) -> bool {
        let is_met = |condition: Condition| condition.is_met(scenario, in_force);
        self.is_for(scenario.structure.kind) && self.condition().is_none_or(is_met)
    }

    /// Returns the condition under which this field applies, for the kinds that it [is for](Field::is_for), as a Markdown clause
    /// such as "`/protocol/ack/mode` is `semi_sync`". `None` if it always applies there.
    pub fn need(&self) -> Option<String> {
        self.condition().map(Condition::describe)
    }

    /// Returns this field's condition as a Markdown clause, if it is met at no moment of the scenario. For a field of another kind
    /// of protocol, the clause names the kinds that have it.
    pub fn unmet_need(&self, scenario: &Scenario) -> Option<String> {
        if !self.is_for(scenario.structure.kind) {
            let kinds = [
                ProtocolKind::SingleLeader,
                ProtocolKind::MultiLeader,
                ProtocolKind::Leaderless,
            ];
            let kinds = kinds.into_iter().filter(|kind| self.is_for(*kind));
            let names = Vec::from_iter(kinds.filter_map(|kind| KIND.name_of(kind)));
            return Some(one_of_clause(&names, &KIND));
        }
        let condition = self.condition()?;
        // Checks the settings at the start, and after each script entry that changes them.
        let is_met_after =
            |entry_count| condition.is_met(scenario, &scenario.in_force_after(entry_count));
        let entries = (1..).zip(&scenario.script);
        let mut sets =
            entries.filter(|(_, entry)| matches!(entry.intervention, Intervention::Set(_)));
        let is_ever_met = is_met_after(0) || sets.any(|(entry_count, _)| is_met_after(entry_count));
        (!is_ever_met).then(|| condition.describe())
    }

    fn condition(&self) -> Option<Condition> {
        let declared = super::needs().find(|(field, _)| field.pointer == self.pointer);
        declared.map(|(_, condition)| *condition)
    }
}
