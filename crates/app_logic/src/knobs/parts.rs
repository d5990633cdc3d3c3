//! The parts that knobs are made of.
//!
//! A knob is plain data: what it shows, and a [`KnobChange`] for each thing that a visitor can do with it. Most knobs set
//! one place in the scenario. These follow from the declaration of that setting: see `Board::knobs`.

use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::fields::{self, Control, Field, KnobSpec};
use replication::scenario::{ProtocolKind, Scenario, Settings, Structure};
use serde_json::{Value as Json, json};
use text::language::tr_in;
use text::tr;

use crate::scenario_changes::reshape::Reshape;

/// The change that a knob makes.
#[derive(Clone, Debug, PartialEq)]
pub enum KnobChange {
    /// Sets places of the scenario to these values: from the cursor on, or from the start if the cursor is there.
    Set(Vec<(String, Json)>),
    /// The same for places that can't change within a run. It starts a new run.
    Renew(Vec<(String, Json)>),
    /// Gives the whole scenario another shape, in a new run.
    Reshape(Reshape),
}

impl KnobChange {
    /// Sets a setting to a value, in a new run if it can't change within one.
    pub fn of(field: &Field, value: impl Into<Json>) -> Self {
        if field.is_fixed {
            KnobChange::renew(field.pointer, value)
        } else {
            KnobChange::set(field.pointer, value)
        }
    }

    /// Sets one place to a value.
    pub fn set(pointer: &str, value: impl Into<Json>) -> Self {
        KnobChange::Set(vec![(pointer.to_owned(), value.into())])
    }

    /// Sets one place to a value, in a new run.
    pub fn renew(pointer: &str, value: impl Into<Json>) -> Self {
        KnobChange::Renew(vec![(pointer.to_owned(), value.into())])
    }
}

/// The options of a choice: the value, its text, and what it means in a sentence. They are English, unlike other words of knobs.
pub(crate) type ChoiceOptions = &'static [(&'static str, &'static str, &'static str)];

/// The text of an option, as it is shown.
pub(super) fn option_words(words: &str) -> &str {
    tr_in("option of a setting", words)
}

/// One element of the panel of knobs.
#[derive(Clone, Debug, PartialEq)]
pub enum Knob {
    /// A choice between a few options.
    Choice(Choice),
    /// A place on a scale.
    Slider(Slider),
    /// On or off.
    Switch(Switch),
    /// A choice from a list.
    List(List),
    /// A setting that an exercise has locked.
    Locked(Locked),
    /// A sentence about the knobs beside it.
    Words(Words),
    /// The source of some numbers: a few words, then a link.
    Source {
        /// The words before the link.
        says: &'static str,
        /// The name of the source.
        title: &'static str,
        /// Its address.
        link: &'static str,
    },
    /// A place to paste rows of `pg_stat_replication`, which then give the lag.
    PastedLag,
    /// Knobs that belong together, under an English name.
    Group(&'static str, Vec<Knob>),
}

impl Knob {
    /// Its id in the page, its name and its value in words, if it is a setting.
    pub fn reading(&self) -> Option<(&str, &str, &str)> {
        Some(match self {
            Knob::Choice(it) => {
                let chosen = it.options.iter().find(|(value, ..)| *value == it.chosen);
                (
                    it.id,
                    it.legend,
                    chosen.map_or("", |(_, words, _)| option_words(words)),
                )
            }
            Knob::Slider(it) => {
                let now = it.places.get(it.value.saturating_sub(it.first) as usize);
                (&it.id, &it.name, now.map_or("", |place| &place.words))
            }
            Knob::Switch(it) => (
                &it.id,
                &it.name,
                if it.is_on {
                    tr!(context: "state of a switch", "on")
                } else {
                    tr!(context: "state of a switch", "off")
                },
            ),
            Knob::List(it) => {
                let chosen = it.entries.iter().find(|entry| entry.value == it.chosen);
                (&it.id, &it.name, chosen.map_or("", |entry| &entry.words))
            }
            Knob::Locked(it) => (&it.id, &it.name, &it.value),
            _ => return None,
        })
    }

    /// Its id in the page, if it is a setting.
    pub fn id(&self) -> Option<&str> {
        self.reading().map(|(id, ..)| id)
    }

    /// Whether the story is about it.
    pub fn is_told(&self) -> bool {
        match self {
            Knob::Choice(Choice { is_told, .. })
            | Knob::Slider(Slider { is_told, .. })
            | Knob::Switch(Switch { is_told, .. })
            | Knob::List(List { is_told, .. }) => *is_told,
            _ => false,
        }
    }

    /// The changes that it offers.
    pub fn changes(&self) -> Vec<&KnobChange> {
        match self {
            Knob::Choice(it) => it.changes.iter().collect(),
            Knob::Slider(it) => it.places.iter().map(|place| &place.change).collect(),
            Knob::Switch(it) => vec![&it.change],
            Knob::List(it) => it.entries.iter().flat_map(|entry| &entry.change).collect(),
            _ => Vec::new(),
        }
    }
}

/// A choice between a few options.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Choice {
    /// Its id in the page, which no other knob has.
    pub id: &'static str,
    /// What is chosen.
    pub legend: &'static str,
    /// Whether a choice starts a new run.
    pub starts_new_run: bool,
    /// The options.
    pub options: ChoiceOptions,
    /// The change for each of the options.
    pub changes: Vec<KnobChange>,
    /// The value that is chosen now; empty if none is.
    pub chosen: String,
    /// What the current choice means, if the options themselves do not say it.
    pub means: Option<String>,
    /// Whether the story is about it.
    pub is_told: bool,
    /// The knobs that belong to the chosen option.
    pub more: Vec<Knob>,
}

/// A place on a scale.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Slider {
    /// Its id in the page, which no other knob has.
    pub id: String,
    /// Its name for visitors.
    pub name: String,
    /// Whether a change of the slider starts a new run.
    pub starts_new_run: bool,
    /// The number of the first place.
    pub first: u32,
    /// The places in their order, at least one.
    pub places: Vec<SliderStop>,
    /// The number of the current place.
    pub value: u32,
    /// A remark about it.
    pub note: Option<String>,
    /// Whether the story is about it.
    pub is_told: bool,
}

impl Slider {
    /// The number of the last place.
    pub fn last(&self) -> u32 {
        self.first + self.places.len() as u32 - 1
    }
}

/// A place of a slider.
#[derive(Clone, Debug, PartialEq)]
pub struct SliderStop {
    /// How it is written.
    pub words: String,
    /// The change if the slider is moved there.
    pub change: KnobChange,
}

/// On or off.
#[derive(Clone, Debug, PartialEq)]
pub struct Switch {
    /// Its id in the page, which no other knob has.
    pub id: String,
    /// What it switches.
    pub name: String,
    /// Whether it is on.
    pub is_on: bool,
    /// What that means; may be empty.
    pub note: &'static str,
    /// Whether the story is about it.
    pub is_told: bool,
    /// The change if it is flipped.
    pub change: KnobChange,
}

/// A choice from a list.
#[derive(Clone, Debug, PartialEq)]
pub struct List {
    /// Its id in the page, which no other knob has.
    pub id: String,
    /// What the list chooses.
    pub name: String,
    /// The entries.
    pub entries: Vec<ListEntry>,
    /// The value of the entry that is chosen now.
    pub chosen: String,
    /// Whether the story is about it.
    pub is_told: bool,
}

/// An entry of a list.
#[derive(Clone, Debug, PartialEq)]
pub struct ListEntry {
    /// Its value, which no other entry of the list has.
    pub value: String,
    /// Its text.
    pub words: String,
    /// The change if it is chosen; `None` if the entry only shows the value in the scenario's own text.
    pub change: Option<KnobChange>,
}

/// A setting that an exercise has locked.
#[derive(Clone, Debug, PartialEq)]
pub struct Locked {
    /// Its id in the page, which no other knob has.
    pub id: String,
    /// Its name for visitors.
    pub name: String,
    /// Its value, in words.
    pub value: String,
    /// The knobs that belong to that value.
    pub more: Vec<Knob>,
}

/// A sentence about the knobs beside it.
#[derive(Clone, Debug, PartialEq)]
pub struct Words {
    /// Whether it explains, approves or warns.
    pub role: NoteKind,
    /// The sentence.
    pub text: String,
}

/// The kind of a sentence beside knobs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoteKind {
    /// It explains.
    Why,
    /// It says that every read quorum meets every write quorum.
    Overlap,
    /// It says that a read quorum can miss a write.
    Miss,
}

/// A sentence that explains.
pub fn why(text: impl Into<String>) -> Knob {
    Knob::Words(Words {
        role: NoteKind::Why,
        text: text.into(),
    })
}

/// Everything that the knobs depend on: a scenario, and the settings at the cursor of its run.
pub struct Board<'a> {
    /// The scenario that is run.
    pub scenario: &'a Scenario,
    /// The parts of the document that decide the settings.
    pub document: Json,
    /// The settings.
    pub settings: Settings,
}

impl<'a> Board<'a> {
    /// The board at the cursor of a run.
    pub fn of(scenario: &'a Scenario, run: &dyn Run) -> Self {
        Board {
            scenario,
            document: scenario.in_force(run.now()),
            settings: run.settings().clone(),
        }
    }

    /// The board before the run begins.
    pub fn at_start(scenario: &'a Scenario) -> Self {
        Board {
            scenario,
            document: scenario.in_force(SimTime::ZERO),
            settings: scenario.settings.clone(),
        }
    }

    pub(super) fn structure(&self) -> &'a Structure {
        &self.scenario.structure
    }

    pub(super) fn kind(&self) -> ProtocolKind {
        self.structure().kind
    }

    pub(super) fn is(&self, kind: ProtocolKind) -> bool {
        self.kind() == kind
    }

    /// The value of a setting, or `null`.
    pub(super) fn at(&self, field: &Field) -> Json {
        field.written(&self.document).cloned().unwrap_or_default()
    }

    /// The name that a choice has now.
    pub(super) fn chosen(&self, field: &Field) -> &'static str {
        field.chosen(&self.document).unwrap_or_default()
    }

    /// Whether the story is about one of these places, or about something inside them.
    pub(super) fn is_story_about(&self, pointers: &[&str]) -> bool {
        let knobs = &self.scenario.knobs;
        // `/protocol/repair` is not inside `/protocol/r`.
        let about = |pointer: &&str| {
            let mut rests = knobs.iter().filter_map(|knob| knob.strip_prefix(*pointer));
            rests.any(|rest| rest.is_empty() || rest.starts_with('/'))
        };
        pointers.iter().any(about)
    }

    /// Whether the story is about this setting.
    pub(super) fn is_told(&self, field: &Field) -> bool {
        self.is_story_about(&[field.pointer])
    }

    /// Whether a setting can have an effect now.
    pub(super) fn counts(&self, field: &Field) -> bool {
        field.counts(self.scenario, &self.document)
    }

    /// The knobs that these settings declare, without those that don't count now.
    pub(super) fn knobs(&self, fields: &[&Field]) -> Vec<Knob> {
        let knob = |field: &&Field| self.knob_at(field, field.steps(&self.document).unwrap_or(0));
        let counting = fields.iter().filter(|field| self.counts(field));
        counting.map(knob).collect()
    }

    /// The knob of a setting that counts, at a value in [steps](Field::steps).
    pub(super) fn knob_at(&self, field: &Field, value: u64) -> Knob {
        let spec = spec_of(field);
        match spec.control {
            Control::Slider(places) => Knob::Slider(self.slider(field, places, value)),
            Control::Options(_) => {
                Knob::Choice(self.choice(field, field.choices()[value as usize]))
            }
            Control::Switch => Knob::Switch(Switch {
                id: spec.id.to_owned(),
                name: tr(spec.label).to_owned(),
                is_on: value == 1,
                note: tr(spec.note),
                is_told: self.is_told(field),
                change: KnobChange::of(field, value != 1),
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
        let changes = changes.map(|(value, ..)| KnobChange::of(field, *value));
        Choice {
            id: spec.id,
            legend: tr(spec.label),
            starts_new_run: field.is_fixed,
            options,
            changes: changes.collect(),
            chosen: chosen.to_owned(),
            is_told: self.is_told(field),
            ..Choice::default()
        }
    }

    fn slider(&self, field: &Field, places: &[u64], value: u64) -> Slider {
        let spec = spec_of(field);
        let is_off = |value| value == 0 && !spec.off.is_empty();
        let written = |value| {
            if is_off(value) {
                tr_in("value of a setting", spec.off).to_owned()
            } else {
                narration::with_amount(spec.written, field.unit, value)
            }
        };
        let change = |value| match is_off(value) {
            true if field.is_nullable => KnobChange::of(field, Json::Null),
            // It is turned off together with all that belongs to it.
            true => KnobChange::set(field.object(), Json::Null),
            false => KnobChange::of(field, fraction(value, field.unit.steps())),
        };
        Slider {
            starts_new_run: field.is_fixed,
            note: (!spec.note.is_empty()).then(|| tr(spec.note).to_owned()),
            is_told: self.is_told(field),
            ..scaled(spec.id, tr(spec.label), places, value, written, change)
        }
    }

    /// The plain knobs of the [`Options`](replication::scenario::Options): either those of the network, or all others.
    pub(super) fn options(&self, of_network: bool) -> Vec<Knob> {
        let is_shown = |field: &&Field| {
            // A fixed one has a place of its own.
            !field.is_fixed
                && field.pointer.starts_with("/network/") == of_network
                && (self.kind() != ProtocolKind::SingleLeader || !is_placed(field))
                && !matches!(spec_of(field).control, Control::Custom | Control::Absent)
        };
        self.knobs(&Vec::from_iter(fields::options().filter(is_shown)))
    }
}

/// With one leader: whether an option stands beside the setting that it depends on.
fn is_placed(field: &Field) -> bool {
    let placed: [&Field; 7] = [
        &fields::FOLLOWERS_CONFIRM,
        &fields::NOTICE_CRASHES,
        &fields::CRASH_TIMEOUT_MS,
        &fields::RESTARTED_LEADER,
        &fields::BACKLOG,
        &fields::STEPS_DOWN,
        &fields::PRE_VOTE,
    ];
    field.object() == fields::ACK.pointer || placed.iter().any(|it| it.pointer == field.pointer)
}

fn spec_of(field: &Field) -> &'static KnobSpec {
    let declared = fields::knobs().find(|(of, _)| of.pointer == field.pointer);
    let (_, spec) = declared.expect("each setting declares a knob, or why it has none");
    spec
}

/// A slider over an uneven scale. The scenario's own value is added to the scale.
pub(super) fn scaled(
    id: impl Into<String>,
    name: impl Into<String>,
    scale: &[u64],
    value: u64,
    written: impl Fn(u64) -> String,
    change: impl Fn(u64) -> KnobChange,
) -> Slider {
    let mut scale = scale.to_vec();
    let place = scale.binary_search(&value).unwrap_or_else(|between| {
        scale.insert(between, value);
        between
    });
    let place_of = |value: u64| SliderStop {
        words: written(value),
        change: change(value),
    };
    Slider {
        id: id.into(),
        name: name.into(),
        places: scale.into_iter().map(place_of).collect(),
        value: place as u32,
        ..Slider::default()
    }
}

/// A slider over whole numbers.
pub(super) fn counted(
    id: impl Into<String>,
    name: impl Into<String>,
    (first, last): (u32, u32),
    value: u32,
    change: impl Fn(u32) -> KnobChange,
) -> Slider {
    let place_of = |value: u32| SliderStop {
        words: value.to_string(),
        change: change(value),
    };
    Slider {
        id: id.into(),
        name: name.into(),
        first,
        places: (first..=last.max(first)).map(place_of).collect(),
        value,
        ..Slider::default()
    }
}

/// An amount as JSON: a whole number if possible.
pub(super) fn fraction(parts: u64, of: u64) -> Json {
    match parts % of {
        0 => json!(parts / of),
        _ => json!(parts as f64 / of as f64),
    }
}

/// Milliseconds, as people write them.
pub(super) fn ms(ms: u64) -> String {
    match ms {
        0 => "0 ms".to_owned(),
        _ => narration::quantity::duration(ms * 1000),
    }
}
