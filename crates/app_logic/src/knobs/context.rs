//! The input from which knobs (controls for settings) are built, and the builders for those that need no code of their own.
//!
//! Each setting of a scenario is declared as a [`Field`]. Most declarations also describe a knob, in a [`KnobSpec`].
//! A knob's value is a whole number of *steps*: a rounded amount (in millionths for a percentage), the index of an option, or 0
//! or 1 for a switch. A *story* (a hand-written scenario) *features* the settings in its list `knobs`.

use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::fields::{self, Control, Field, KnobSpec};
use replication::scenario::{ProtocolKind, Scenario, Settings, Structure};
use serde_json::Value as Json;
use text::language::tr_in;
use text::tr;

use super::knob::{Choice, Knob, KnobChange, Slider, Switch, json_ratio, scale_slider};

/// Everything that the knobs depend on: a scenario, and the settings in force at the cursor (the playback position) of its run.
pub struct KnobContext<'a> {
    /// The scenario that is run.
    pub scenario: &'a Scenario,
    /// The settings in force, as JSON in the layout of a scenario file.
    pub document: Json,
    /// The settings in force, parsed.
    pub settings: Settings,
}

/// Which of a protocol's optional settings a group of the panel shows.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum OptionSet {
    Network,
    NonNetwork,
}

impl<'a> KnobContext<'a> {
    /// The context at the cursor of a run.
    pub fn at_cursor(scenario: &'a Scenario, run: &dyn Run) -> Self {
        KnobContext {
            scenario,
            document: scenario.in_force(run.now()),
            settings: run.settings().clone(),
        }
    }

    /// The context before the run begins.
    pub fn at_start(scenario: &'a Scenario) -> Self {
        KnobContext {
            scenario,
            document: scenario.in_force(SimTime::ZERO),
            settings: scenario.settings.clone(),
        }
    }

    pub(super) fn structure(&self) -> &'a Structure {
        &self.scenario.structure
    }

    pub(super) fn protocol(&self) -> ProtocolKind {
        self.structure().kind
    }

    pub(super) fn has_protocol(&self, kind: ProtocolKind) -> bool {
        self.protocol() == kind
    }

    /// The value of a setting, or `null`.
    pub(super) fn value(&self, field: &Field) -> Json {
        field.raw_value(&self.document).cloned().unwrap_or_default()
    }

    /// The name of the current option, for a setting that is a choice.
    pub(super) fn chosen_name(&self, field: &Field) -> &'static str {
        field.chosen(&self.document).unwrap_or_default()
    }

    /// Whether the story lists one of these JSON pointers in its `knobs`, or a pointer inside one of them.
    pub(super) fn features_any(&self, pointers: &[&str]) -> bool {
        let knobs = &self.scenario.knobs;
        // `/protocol/repair` is not inside `/protocol/r`.
        let is_listed = |pointer: &&str| {
            let mut suffixes = knobs.iter().filter_map(|knob| knob.strip_prefix(*pointer));
            suffixes.any(|suffix| suffix.is_empty() || suffix.starts_with('/'))
        };
        pointers.iter().any(is_listed)
    }

    /// Whether the story lists this setting in its `knobs`.
    pub(super) fn features(&self, field: &Field) -> bool {
        self.features_any(&[field.pointer])
    }

    /// Whether a setting can have an effect, given the other settings.
    pub(super) fn has_effect(&self, field: &Field) -> bool {
        field.has_effect(self.scenario, &self.document)
    }

    /// The knobs that these settings declare, except for settings that have no effect.
    pub(super) fn declared_knobs(&self, fields: &[&Field]) -> Vec<Knob> {
        let knob =
            |field: &&Field| self.knob_with_value(field, field.steps(&self.document).unwrap_or(0));
        let effective = fields.iter().filter(|field| self.has_effect(field));
        effective.map(knob).collect()
    }

    /// The knob that a setting declares, showing `value`, which is in [steps](Field::steps).
    pub(super) fn knob_with_value(&self, field: &Field, value: u64) -> Knob {
        let spec = spec_of(field);
        match spec.control {
            Control::Slider(scale) => Knob::Slider(self.slider(field, scale, value)),
            Control::Options(_) => {
                Knob::Choice(self.choice(field, field.choices()[value as usize]))
            }
            // A click on a switch sets the opposite value.
            Control::Switch => Knob::Switch(Switch {
                id: spec.id.to_owned(),
                name: tr(spec.label).to_owned(),
                is_on: value == 1,
                note: tr(spec.note),
                is_featured: self.features(field),
                change: KnobChange::for_field(field, value != 1),
            }),
            _ => unreachable!("{} declares no plain knob", field.pointer),
        }
    }

    /// The choice that a setting declares, with this name chosen.
    pub(super) fn choice(&self, field: &Field, chosen: &str) -> Choice {
        let spec = spec_of(field);
        let Control::Options(options) = spec.control else {
            unreachable!("{} declares no choice", field.pointer);
        };
        let changes = options.iter();
        let changes = changes.map(|(value, ..)| KnobChange::for_field(field, *value));
        Choice {
            id: spec.id,
            label: tr(spec.label),
            starts_new_run: field.is_fixed,
            options,
            changes: changes.collect(),
            chosen: chosen.to_owned(),
            is_featured: self.features(field),
            ..Choice::default()
        }
    }

    fn slider(&self, field: &Field, scale: &[u64], value: u64) -> Slider {
        let spec = spec_of(field);
        // `spec.off` is the label for 0, if 0 turns the setting off.
        let is_off = |value| value == 0 && !spec.off.is_empty();
        let label = |value| {
            if is_off(value) {
                tr_in("value of a setting", spec.off).to_owned()
            } else {
                narration::with_amount(spec.template, field.unit, value)
            }
        };
        let change = |value| {
            if !is_off(value) {
                // Converts the steps to the unit of the JSON.
                KnobChange::for_field(field, json_ratio(value, field.unit.steps()))
            } else if field.is_nullable {
                KnobChange::for_field(field, Json::Null)
            } else {
                // The setting is turned off by removing the whole object that contains it.
                KnobChange::set(field.object(), Json::Null)
            }
        };
        Slider {
            starts_new_run: field.is_fixed,
            note: (!spec.note.is_empty()).then(|| tr(spec.note).to_owned()),
            is_featured: self.features(field),
            ..scale_slider(spec.id, tr(spec.label), scale, value, label, change)
        }
    }

    /// The declared knobs for some of the scenario's [`Options`](replication::scenario::Options).
    pub(super) fn option_knobs(&self, set: OptionSet) -> Vec<Knob> {
        let is_shown = |field: &&Field| {
            // An option that can't change within a run is listed elsewhere.
            !field.is_fixed
                && field.pointer.starts_with("/network/") == (set == OptionSet::Network)
                && (self.protocol() != ProtocolKind::SingleLeader
                    || !is_listed_with_its_parent(field))
                && !matches!(spec_of(field).control, Control::Custom | Control::Absent)
        };
        self.declared_knobs(&Vec::from_iter(fields::options().filter(is_shown)))
    }
}

/// With a single leader: whether an option's knob is shown beside the setting that it depends on.
fn is_listed_with_its_parent(field: &Field) -> bool {
    let placed: [&Field; 7] = [
        &fields::FOLLOWERS_CONFIRM,
        &fields::NOTICE_CRASHES,
        &fields::CRASH_TIMEOUT_MS,
        &fields::RESTARTED_LEADER,
        &fields::BACKLOG,
        &fields::STEPS_DOWN,
        &fields::PRE_VOTE,
    ];
    field.object() == fields::ACK.pointer
        || placed.iter().any(|other| other.pointer == field.pointer)
}

fn spec_of(field: &Field) -> &'static KnobSpec {
    let declared = fields::knobs().find(|(owner, _)| owner.pointer == field.pointer);
    let (_, spec) = declared.expect("each setting declares a knob, or why it has none");
    spec
}
