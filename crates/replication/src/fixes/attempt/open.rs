//! The open settings of an exercise (those that visitors may change), and the combinations of values to try for them.
//!
//! An exercise names such settings in `knobs` (those that get a control) and in its goal's `least` (those to minimise).
//! A setting is named by its JSON pointer into the scenario's document.

use serde_json::{Value as Json, json};

use super::locks::Locks;
use crate::fixes::is_inside;
use crate::scenario::Scenario;
use crate::scenario::fields::{self, Control, Field, FieldForm};

/// JSON pointers, and the value for each.
pub(super) type Changes = Vec<(String, Json)>;

/// The values for a number that has no slider of its own, and too many values to try them all.
#[rustfmt::skip]
const SAMPLE_VALUES: [u32; 15] = [0, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000, 60_000];
/// Whole numbers are all tried if they go no higher than this.
const EXHAUSTIVE_MAX: f64 = 32.0;

/// Open settings, each with the other values that it can have.
pub(super) struct OpenSettings(Vec<(String, Vec<Json>)>);

impl OpenSettings {
    /// The settings that the exercise names in `knobs` and `least`.
    pub fn named(exercise: &Scenario) -> Self {
        Self::inside(exercise, &named(exercise))
    }

    /// All settings that are not locked.
    pub fn all(exercise: &Scenario) -> Self {
        let whole_document = "";
        Self::inside(exercise, &[named(exercise), vec![whole_document]].concat())
    }

    fn inside(exercise: &Scenario, pointers: &[&str]) -> Self {
        let locks = Locks::of(exercise);
        let mut open: Vec<(String, Vec<Json>)> = Vec::new();
        for parent in pointers {
            for (pointer, mut values) in settings_inside(exercise, parent) {
                let current = value_at(exercise, &pointer);
                values.retain(|value| *value != current);
                let is_locked = |locks: &Locks| locks.forbid(std::slice::from_ref(&pointer));
                let is_new = open.iter().all(|(other, _)| *other != pointer);
                if is_new && !values.is_empty() && !locks.as_ref().is_some_and(is_locked) {
                    open.push((pointer, values));
                }
            }
        }
        OpenSettings(open)
    }

    /// The JSON pointers of the settings.
    pub fn pointers(&self) -> Vec<String> {
        self.0.iter().map(|(pointer, _)| pointer.clone()).collect()
    }

    /// The first `max` combinations of changes, breadth first: those with fewer changes come first.
    pub fn combinations(&self, max: usize) -> Vec<Changes> {
        // Each combination comes with the index of the first setting that may still be added to it.
        let mut queue: Vec<(Changes, usize)> = vec![(Vec::new(), 0)];
        let mut next = 0;
        while queue.len() <= max
            && let Some((changes, first)) = queue.get(next).cloned()
        {
            for (index, (pointer, values)) in self.0.iter().enumerate().skip(first) {
                let with = |value: &Json| [&*changes, &[(pointer.clone(), value.clone())]].concat();
                queue.extend(values.iter().map(|value| (with(value), index + 1)));
            }
            next += 1;
        }
        // The first entry has no changes.
        let queue = queue.into_iter().skip(1).take(max);
        queue.map(|(changes, _)| changes).collect()
    }
}

/// The exercise with these changes; `None` if they do not fit it.
pub(super) fn changed(exercise: &Scenario, changes: &mut Changes) -> Option<Scenario> {
    // As on the page, raising the number of copies also raises the number of nodes.
    let number = |field: &Field| {
        let change = changes.iter().find(|(pointer, _)| pointer == field.pointer);
        change.and_then(|(_, value)| value.as_u64())
    };
    if let (Some(copies), None) = (number(&fields::COPIES), number(&fields::NODES))
        && copies > exercise.structure.nodes.into()
    {
        changes.push((fields::NODES.pointer.to_owned(), copies.into()));
    }
    exercise.with_throughout(changes).ok()
}

/// The fields that an exercise asks visitors to change.
pub(super) fn named(exercise: &Scenario) -> Vec<&str> {
    let minimised = exercise.goal.iter().flat_map(|goal| &goal.least);
    let pointers = minimised.chain(&exercise.knobs);
    pointers.map(String::as_str).collect()
}

/// The value at a JSON pointer, or its default if the document leaves it out; `null` if it has none.
pub(super) fn value_at(scenario: &Scenario, pointer: &str) -> Json {
    let document = &scenario.document;
    let field = fields::settings().find(|field| field.pointer == pointer);
    // W and R always come from the parsed settings. Anything else is as written, and only otherwise its default.
    match (pointer, document.pointer(pointer), field) {
        ("/protocol/w", ..) => scenario.settings.w.into(),
        ("/protocol/r", ..) => scenario.settings.r.into(),
        (_, Some(written), _) if !written.is_null() => written.clone(),
        ("/protocol/nodes", ..) => scenario.structure.nodes.into(),
        ("/protocol/copies", ..) => scenario.structure.copies.into(),
        (.., Some(field)) => match field.form {
            FieldForm::Flag => (field.default == Some(1)).into(),
            FieldForm::Choice(_) => field.chosen(document).into(),
            _ => field.default.into(),
        },
        _ => Json::Null,
    }
}

/// The declared settings at a pointer or inside it, each with the values to try. If there are none, any flag or number at the
/// pointer counts as a setting, such as a client's rate.
fn settings_inside(exercise: &Scenario, pointer: &str) -> Vec<(String, Vec<Json>)> {
    let declared = fields::settings()
        .filter(|field| is_inside(field.pointer, pointer) && field.is_for(exercise.structure.kind));
    let declared = declared.map(|field| (field.pointer.to_owned(), field_values(field)));
    let declared: Vec<_> = declared.collect();
    let form = match exercise.document.pointer(pointer) {
        _ if !declared.is_empty() => return declared,
        Some(Json::Bool(_)) => FieldForm::Flag,
        Some(Json::Number(_)) => FieldForm::Number(0.0, f64::MAX),
        _ => return Vec::new(),
    };
    vec![(pointer.to_owned(), form_values(form))]
}

fn field_values(field: &Field) -> Vec<Json> {
    let knob = fields::knobs().find(|(other, _)| other.pointer == field.pointer);
    // A slider's positions are integers, with this many for each unit of the field.
    let steps = field.unit.steps();
    match knob.map(|(_, knob)| (knob.control, knob.off)) {
        Some((Control::Absent, _)) => Vec::new(),
        Some((Control::Slider(positions), off)) => {
            let value = |position: &u64| match position {
                // If the slider has a label for "off", position 0 unsets the field.
                0 if !off.is_empty() => Json::Null,
                _ if position.is_multiple_of(steps) => json!(position / steps),
                _ => json!(*position as f64 / steps as f64),
            };
            positions.iter().map(value).collect()
        }
        _ => form_values(field.form),
    }
}

fn form_values(form: FieldForm) -> Vec<Json> {
    match form {
        FieldForm::Flag => vec![true.into(), false.into()],
        FieldForm::Choice(names) => names.iter().map(|name| json!(name)).collect(),
        FieldForm::Whole(min, max) if max <= EXHAUSTIVE_MAX => {
            (min as u32..=max as u32).map(Json::from).collect()
        }
        FieldForm::Whole(min, max) | FieldForm::Number(min, max) => {
            let fits = |value: &u32| (min..=max).contains(&f64::from(*value));
            Vec::from_iter(SAMPLE_VALUES.into_iter().filter(fits).map(Json::from))
        }
        // A quorum is a number or a name. The names stand for the same numbers, so they are not tried.
        FieldForm::Either([number @ FieldForm::Whole(..), FieldForm::Choice(_)]) => {
            form_values(*number)
        }
        FieldForm::Either(forms) => forms.iter().copied().flat_map(form_values).collect(),
        _ => Vec::new(),
    }
}
