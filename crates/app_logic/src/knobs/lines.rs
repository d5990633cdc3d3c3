//! The knobs as the panel shows them: in groups, with one line for each setting.

use text::tr;

use super::parts::{Choice, Knob, List, ListEntry, NoteKind, Words, option_words, why};
use super::real_names::{self, RealName};

/// Settings that belong together.
#[derive(Clone, Debug, PartialEq)]
pub struct KnobGroup {
    /// Its name in English, which is also its id. The context of the translation is "group of settings".
    pub name: &'static str,
    /// Its lines.
    pub lines: Vec<KnobLine>,
}

/// One setting, with what is said about it on request.
#[derive(Clone, Debug, PartialEq)]
pub struct KnobLine {
    /// Its control. It is never a group or a choice, and has no knobs inside.
    pub knob: Knob,
    /// Its explanation: sentences and sources.
    pub notes: Vec<Knob>,
    /// Whether it has another value than it had at first.
    pub is_changed: bool,
}

impl KnobLine {
    /// What real systems call it.
    pub fn real_names(&self) -> &'static [RealName] {
        self.knob.id().map_or(&[], real_names::of)
    }

    /// All that a search may find it by: its id, its name, its options, its explanation and its real names.
    pub fn texts(&self) -> Vec<&str> {
        let mut texts = Vec::from_iter(
            self.knob
                .reading()
                .into_iter()
                .flat_map(|(id, name, _)| [id, name]),
        );
        match &self.knob {
            Knob::List(list) => texts.extend(list.entries.iter().map(|entry| &*entry.words)),
            Knob::PastedLag => texts.push("PostgreSQL pg_stat_replication lag"),
            _ => {}
        }
        for note in &self.notes {
            if let Knob::Words(words) = note {
                texts.push(&words.text);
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

/// The lines of each group among these knobs.
pub fn groups(knobs: Vec<Knob>) -> Vec<KnobGroup> {
    let group = |knob| {
        let Knob::Group(name, knobs) = knob else {
            return None;
        };
        let mut lines = Vec::new();
        knobs.into_iter().for_each(|knob| add(knob, &mut lines));
        Some(KnobGroup { name, lines })
    };
    knobs.into_iter().filter_map(group).collect()
}

/// Adds the line of a knob, and then those of the knobs inside it. A sentence explains the line before it.
fn add(mut knob: Knob, lines: &mut Vec<KnobLine>) {
    let (mut note, mut is_new_run, mut inside) = (None, false, Vec::new());
    match &mut knob {
        Knob::Words(Words {
            role: NoteKind::Why,
            ..
        })
        | Knob::Source { .. } => {
            if let Some(last) = lines.last_mut() {
                return last.notes.push(knob);
            }
        }
        Knob::Choice(choice) => {
            let chosen = choice
                .options
                .iter()
                .find(|(value, ..)| *value == choice.chosen);
            note = (choice.means.take()).or(chosen.map(|(.., means)| tr(means).to_owned()));
            (is_new_run, inside) = (choice.starts_new_run, std::mem::take(&mut choice.more));
            knob = Knob::List(as_list(std::mem::take(choice)));
        }
        Knob::Slider(slider) => (note, is_new_run) = (slider.note.take(), slider.starts_new_run),
        Knob::Switch(switch) => note = Some(switch.note.to_owned()),
        Knob::Locked(locked) => inside = std::mem::take(&mut locked.more),
        _ => {}
    }
    let note = note.filter(|note| !note.is_empty()).map(why);
    lines.push(KnobLine {
        knob,
        notes: note
            .into_iter()
            .chain(is_new_run.then(|| why(tr!("A change starts a new run."))))
            .collect(),
        is_changed: false,
    });
    inside.into_iter().for_each(|knob| add(knob, lines));
}

fn as_list(choice: Choice) -> List {
    let options = choice.options.iter().zip(choice.changes);
    let entries = options.map(|(&(value, words, _), change)| ListEntry {
        value: value.to_owned(),
        words: option_words(words).to_owned(),
        change: Some(change),
    });
    List {
        id: choice.id.to_owned(),
        name: choice.legend.to_owned(),
        entries: entries.collect(),
        chosen: choice.chosen,
        is_told: choice.is_told,
    }
}
