//! The types of knobs, which are the controls for settings: sliders, switches and menus.
//!
//! A knob is plain data: what it shows, and a [`KnobChange`] for each value that the user can choose. The crate `web` draws it.
//! A knob is *featured* if the open story (a hand-written scenario) lists its setting in `knobs`, as one that the story is about.

use replication::scenario::fields::Field;
use serde_json::{Value as Json, json};
use text::language::tr_in;
use text::tr;

use crate::scenario_changes::reshape::Reshape;

/// The change that a knob makes.
#[derive(Clone, Debug, PartialEq)]
pub enum KnobChange {
    /// Writes these values at these JSON pointers of the scenario: from the playback position on, or for the whole run if that is
    /// at 0.
    Set(Vec<(String, Json)>),
    /// Like `Set`, for settings that can't change within a run. Starts a new run.
    SetAndRestart(Vec<(String, Json)>),
    /// Changes the scenario's structure, such as its protocol or its number of replicas. Starts a new run.
    Reshape(Reshape),
}

impl KnobChange {
    /// Sets a setting to a value, in a new run if it can't change within one.
    pub fn for_field(field: &Field, value: impl Into<Json>) -> Self {
        if field.is_fixed {
            KnobChange::set_and_restart(field.pointer, value)
        } else {
            KnobChange::set(field.pointer, value)
        }
    }

    /// Writes one value at a JSON pointer.
    pub fn set(pointer: &str, value: impl Into<Json>) -> Self {
        KnobChange::Set(vec![(pointer.to_owned(), value.into())])
    }

    /// Writes one value at a JSON pointer, in a new run.
    pub fn set_and_restart(pointer: &str, value: impl Into<Json>) -> Self {
        KnobChange::SetAndRestart(vec![(pointer.to_owned(), value.into())])
    }
}

/// The options of a choice: the value, the label, and a description of each. Unlike other texts of knobs, these are untranslated.
pub(crate) type ChoiceOptions = &'static [(&'static str, &'static str, &'static str)];

/// Translates the label of an option.
pub(super) fn option_label(english: &str) -> &str {
    tr_in("option of a setting", english)
}

/// One element of the settings panel.
#[derive(Clone, Debug, PartialEq)]
pub enum Knob {
    /// A choice between a few options.
    Choice(Choice),
    /// A slider.
    Slider(Slider),
    /// An on/off switch.
    Switch(Switch),
    /// A choice from a list.
    List(List),
    /// A setting that an exercise has locked.
    Locked(Locked),
    /// A sentence about the knobs beside it.
    Note(Note),
    /// A citation for some numbers: a few words, then a link.
    Source {
        /// The words before the link.
        intro: &'static str,
        /// The name of the source.
        title: &'static str,
        /// The source's URL.
        link: &'static str,
    },
    /// A text box for rows of `pg_stat_replication`, from which the lag is computed.
    PastedLag,
    /// Knobs that belong together, under an English name.
    Group(&'static str, Vec<Knob>),
}

impl Knob {
    /// The knob's element ID, its name and its current value as text. `None` if it is not the control for a setting.
    pub fn id_name_value(&self) -> Option<(&str, &str, &str)> {
        Some(match self {
            Knob::Choice(choice) => {
                let chosen = choice
                    .options
                    .iter()
                    .find(|(value, ..)| *value == choice.chosen);
                (
                    choice.id,
                    choice.label,
                    chosen.map_or("", |(_, label, _)| option_label(label)),
                )
            }
            Knob::Slider(slider) => {
                // `value` is the slider's position, and `first` is the position of its first stop.
                let index = slider.value.saturating_sub(slider.first) as usize;
                let value = slider.stops.get(index).map_or("", |stop| &stop.label);
                (&slider.id, &slider.name, value)
            }
            Knob::Switch(switch) => {
                let value = if switch.is_on {
                    tr!(context: "state of a switch", "on")
                } else {
                    tr!(context: "state of a switch", "off")
                };
                (&switch.id, &switch.name, value)
            }
            Knob::List(list) => {
                let chosen = list.entries.iter().find(|entry| entry.value == list.chosen);
                (
                    &list.id,
                    &list.name,
                    chosen.map_or("", |entry| &entry.label),
                )
            }
            Knob::Locked(locked) => (&locked.id, &locked.name, &locked.value),
            _ => return None,
        })
    }

    /// The knob's element ID. `None` if it is not the control for a setting.
    pub fn id(&self) -> Option<&str> {
        self.id_name_value().map(|(id, ..)| id)
    }

    /// Whether the open story features this knob.
    pub fn is_featured(&self) -> bool {
        match self {
            Knob::Choice(Choice { is_featured, .. })
            | Knob::Slider(Slider { is_featured, .. })
            | Knob::Switch(Switch { is_featured, .. })
            | Knob::List(List { is_featured, .. }) => *is_featured,
            _ => false,
        }
    }

    /// All changes that the knob offers.
    pub fn changes(&self) -> Vec<&KnobChange> {
        match self {
            Knob::Choice(choice) => choice.changes.iter().collect(),
            Knob::Slider(slider) => slider.stops.iter().map(|stop| &stop.change).collect(),
            Knob::Switch(switch) => vec![&switch.change],
            Knob::List(list) => list
                .entries
                .iter()
                .flat_map(|entry| &entry.change)
                .collect(),
            _ => Vec::new(),
        }
    }
}

/// A choice between a few options.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Choice {
    /// The element ID, which no other knob has.
    pub id: &'static str,
    /// What is chosen.
    pub label: &'static str,
    /// Whether a choice starts a new run.
    pub starts_new_run: bool,
    /// The options.
    pub options: ChoiceOptions,
    /// The change for each of the options.
    pub changes: Vec<KnobChange>,
    /// The value that is chosen now; empty if none is.
    pub chosen: String,
    /// What the current choice means, if the options themselves do not say it.
    pub description: Option<String>,
    /// Whether the open story features this knob.
    pub is_featured: bool,
    /// The knobs that belong to the chosen option.
    pub children: Vec<Knob>,
}

/// A slider with a fixed list of stops.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Slider {
    /// The element ID, which no other knob has.
    pub id: String,
    /// The name on the screen.
    pub name: String,
    /// Whether a change of the slider starts a new run.
    pub starts_new_run: bool,
    /// The number of the first stop.
    pub first: u32,
    /// The stops in their order, at least one.
    pub stops: Vec<SliderStop>,
    /// The number of the current stop.
    pub value: u32,
    /// An explanation of the setting.
    pub note: Option<String>,
    /// Whether the open story features this knob.
    pub is_featured: bool,
}

impl Slider {
    /// The number of the last stop.
    pub fn last(&self) -> u32 {
        self.first + self.stops.len() as u32 - 1
    }
}

/// A position at which a slider can stop.
#[derive(Clone, Debug, PartialEq)]
pub struct SliderStop {
    /// The value as text.
    pub label: String,
    /// The change if the slider is moved there.
    pub change: KnobChange,
}

/// An on/off switch.
#[derive(Clone, Debug, PartialEq)]
pub struct Switch {
    /// The element ID, which no other knob has.
    pub id: String,
    /// The name on the screen.
    pub name: String,
    /// Whether the switch is on.
    pub is_on: bool,
    /// An explanation of the setting. May be empty.
    pub note: &'static str,
    /// Whether the open story features this knob.
    pub is_featured: bool,
    /// The change that flips the switch.
    pub change: KnobChange,
}

/// A choice from a list.
#[derive(Clone, Debug, PartialEq)]
pub struct List {
    /// The element ID, which no other knob has.
    pub id: String,
    /// What the list chooses.
    pub name: String,
    /// The entries.
    pub entries: Vec<ListEntry>,
    /// The value of the entry that is chosen now.
    pub chosen: String,
    /// Whether the open story features this knob.
    pub is_featured: bool,
}

/// An entry of a list.
#[derive(Clone, Debug, PartialEq)]
pub struct ListEntry {
    /// A value that no other entry of the list has.
    pub value: String,
    /// The text on the screen.
    pub label: String,
    /// The change if it is chosen; `None` if the entry only shows the value in the scenario's own text.
    pub change: Option<KnobChange>,
}

/// A setting that an exercise has locked.
#[derive(Clone, Debug, PartialEq)]
pub struct Locked {
    /// The element ID, which no other knob has.
    pub id: String,
    /// The name on the screen.
    pub name: String,
    /// The value as text.
    pub value: String,
    /// The knobs that belong to that value.
    pub children: Vec<Knob>,
}

/// A sentence about the knobs beside it.
#[derive(Clone, Debug, PartialEq)]
pub struct Note {
    /// Whether the sentence explains, approves or warns.
    pub kind: NoteKind,
    /// The sentence.
    pub text: String,
}

/// The kind of a sentence beside knobs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoteKind {
    /// An explanation of the knob before it.
    Explanation,
    /// A confirmation that every read quorum meets every write quorum.
    Overlap,
    /// A warning that a read quorum can miss a write.
    Miss,
}

/// A note that explains the knob before it.
pub fn explanation(text: impl Into<String>) -> Knob {
    Knob::Note(Note {
        kind: NoteKind::Explanation,
        text: text.into(),
    })
}

/// A slider whose stops are the values in `scale`. The current `value` is added if it is not among them.
pub(super) fn scale_slider(
    id: impl Into<String>,
    name: impl Into<String>,
    scale: &[u64],
    value: u64,
    label: impl Fn(u64) -> String,
    change: impl Fn(u64) -> KnobChange,
) -> Slider {
    let mut scale = scale.to_vec();
    let index = scale.binary_search(&value).unwrap_or_else(|between| {
        scale.insert(between, value);
        between
    });
    let stop = |value: u64| SliderStop {
        label: label(value),
        change: change(value),
    };
    Slider {
        id: id.into(),
        name: name.into(),
        stops: scale.into_iter().map(stop).collect(),
        value: index as u32,
        ..Slider::default()
    }
}

/// A slider over the whole numbers from `first` to `last`.
pub(super) fn count_slider(
    id: impl Into<String>,
    name: impl Into<String>,
    (first, last): (u32, u32),
    value: u32,
    change: impl Fn(u32) -> KnobChange,
) -> Slider {
    let stop = |value: u32| SliderStop {
        label: value.to_string(),
        change: change(value),
    };
    Slider {
        id: id.into(),
        name: name.into(),
        first,
        stops: (first..=last.max(first)).map(stop).collect(),
        value,
        ..Slider::default()
    }
}

/// A ratio as a JSON number: a whole number if possible.
pub(super) fn json_ratio(numerator: u64, denominator: u64) -> Json {
    match numerator % denominator {
        0 => json!(numerator / denominator),
        _ => json!(numerator as f64 / denominator as f64),
    }
}

/// Formats milliseconds for the screen.
pub(super) fn format_ms(ms: u64) -> String {
    match ms {
        0 => "0 ms".to_owned(),
        _ => narration::quantity::duration(ms * 1000),
    }
}
