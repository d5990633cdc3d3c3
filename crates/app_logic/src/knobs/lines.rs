//! Flattens the tree of knobs (controls for settings) into what the settings panel shows: groups with one line for each setting.

use text::tr;

use super::knob::{Choice, Knob, List, ListEntry, Note, NoteKind, explanation, option_label};
use super::real_names::{self, RealName};

/// Settings that belong together.
#[derive(Clone, Debug, PartialEq)]
pub struct KnobGroup {
    /// The group's English name, which is also its ID. The context of the translation is "group of settings".
    pub name: &'static str,
    /// The settings in the group.
    pub lines: Vec<KnobLine>,
}

/// One setting, with the explanation that the user can open.
#[derive(Clone, Debug, PartialEq)]
pub struct KnobLine {
    /// The control. Never a group or a choice, and without nested knobs.
    pub knob: Knob,
    /// The explanation: sentences and citations.
    pub notes: Vec<Knob>,
    /// Whether the value differs from the one with which the scenario was opened.
    pub is_changed: bool,
}

impl KnobLine {
    /// What real systems call this setting.
    pub fn real_names(&self) -> &'static [RealName] {
        self.knob.id().map_or(&[], real_names::for_knob)
    }

    /// The texts that the panel's search looks at: the ID, the name, the options, the explanation and the real names.
    pub fn search_texts(&self) -> Vec<&str> {
        let mut texts = Vec::from_iter(
            self.knob
                .id_name_value()
                .into_iter()
                .flat_map(|(id, name, _)| [id, name]),
        );
        match &self.knob {
            Knob::List(list) => texts.extend(list.entries.iter().map(|entry| &*entry.label)),
            Knob::PastedLag => texts.push("PostgreSQL pg_stat_replication lag"),
            _ => {}
        }
        for note in &self.notes {
            if let Knob::Note(sentence) = note {
                texts.push(&sentence.text);
            }
        }
        texts.extend(
            self.real_names()
                .iter()
                .flat_map(|&(system, name)| [system, name]),
        );
        texts
    }
}

/// Flattens each [`Knob::Group`] among these knobs into lines.
pub fn groups(knobs: Vec<Knob>) -> Vec<KnobGroup> {
    let group = |knob| {
        let Knob::Group(name, knobs) = knob else {
            return None;
        };
        let mut lines = Vec::new();
        knobs
            .into_iter()
            .for_each(|knob| add_lines(knob, &mut lines));
        Some(KnobGroup { name, lines })
    };
    knobs.into_iter().filter_map(group).collect()
}

/// Adds the line of a knob, and then those of its children. An explanation or a citation is attached to the line before it.
fn add_lines(mut knob: Knob, lines: &mut Vec<KnobLine>) {
    // These are moved out of the knob, because its line shows them separately.
    let (mut note, mut starts_new_run, mut children) = (None, false, Vec::new());
    match &mut knob {
        Knob::Note(Note {
            kind: NoteKind::Explanation,
            ..
        })
        | Knob::Source { .. } => {
            if let Some(last) = lines.last_mut() {
                last.notes.push(knob);
                return;
            }
        }
        Knob::Choice(choice) => {
            let chosen = choice
                .options
                .iter()
                .find(|(value, ..)| *value == choice.chosen);
            note = (choice.description.take())
                .or(chosen.map(|(.., description)| tr(description).to_owned()));
            starts_new_run = choice.starts_new_run;
            children = std::mem::take(&mut choice.children);
            knob = Knob::List(as_list(std::mem::take(choice)));
        }
        Knob::Slider(slider) => {
            note = slider.note.take();
            starts_new_run = slider.starts_new_run;
        }
        Knob::Switch(switch) => note = Some(switch.note.to_owned()),
        Knob::Locked(locked) => children = std::mem::take(&mut locked.children),
        _ => {}
    }
    let note = note.filter(|note| !note.is_empty()).map(explanation);
    lines.push(KnobLine {
        knob,
        notes: note
            .into_iter()
            .chain(starts_new_run.then(|| explanation(tr!("A change starts a new run."))))
            .collect(),
        is_changed: false,
    });
    children.into_iter().for_each(|knob| add_lines(knob, lines));
}

fn as_list(choice: Choice) -> List {
    let options = choice.options.iter().zip(choice.changes);
    let entries = options.map(|(&(value, label, _), change)| ListEntry {
        value: value.to_owned(),
        label: option_label(label).to_owned(),
        change: Some(change),
    });
    List {
        id: choice.id.to_owned(),
        name: choice.label.to_owned(),
        entries: entries.collect(),
        chosen: choice.chosen,
        is_featured: choice.is_featured,
    }
}
