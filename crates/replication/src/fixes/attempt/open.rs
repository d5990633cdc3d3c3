//! The settings that visitors may change in an exercise, and the ways to change them.

use serde_json::{Value as Json, json};

use super::locks::{Locks, is_inside};
use crate::scenario::Scenario;
use crate::scenario::fields::{self, Control, Field, FieldForm};

/// JSON pointers, and the value for each.
pub(super) type Changes = Vec<(String, Json)>;

/// The values for a number that has no slider of its own, and too many values to try them all.
#[rustfmt::skip]
const SCALE: [u32; 15] = [0, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000, 60_000];
/// Whole numbers are all tried if they go no higher than this.
const COUNTED_MAX: f64 = 32.0;

/// Open settings, each with the other values that it can have.
pub(super) struct OpenSettings(Vec<(String, Vec<Json>)>);

impl OpenSettings {
    /// Those that the exercise names in `knobs` and `least`.
    pub fn named(exercise: &Scenario) -> Self {
        Self::inside(exercise, &named(exercise))
    }

    /// All that are not locked.
    pub fn all(exercise: &Scenario) -> Self {
        Self::inside(exercise, &[named(exercise), vec![""]].concat())
    }

    fn inside(exercise: &Scenario, pointers: &[&str]) -> Self {
        let locks = Locks::of(exercise);
        let mut open: Vec<(String, Vec<Json>)> = Vec::new();
        for parent in pointers {
            for (pointer, mut values) in settings_inside(exercise, parent) {
                let now = value_at(exercise, &pointer);
                values.retain(|value| *value != now);
                let is_locked = |locks: &Locks| locks.forbid(std::slice::from_ref(&pointer));
                let is_new = open.iter().all(|(other, _)| *other != pointer);
                if is_new && !values.is_empty() && !locks.as_ref().is_some_and(is_locked) {
                    open.push((pointer, values));
                }
            }
        }
        OpenSettings(open)
    }

    /// Their JSON pointers.
    pub fn pointers(&self) -> Vec<String> {
        self.0.iter().map(|(pointer, _)| pointer.clone()).collect()
    }

    /// The first `most` ways to change them. Those with fewer changes come first.
    pub fn ways(&self, most: usize) -> Vec<Changes> {
        // Each way is followed by the number of the first setting that may still be added to it.
        let mut ways: Vec<(Changes, usize)> = vec![(Vec::new(), 0)];
        let mut next = 0;
        while let Some((way, first)) = ways.get(next).filter(|_| ways.len() <= most).cloned() {
            for (number, (pointer, values)) in self.0.iter().enumerate().skip(first) {
                let with = |value: &Json| [&*way, &[(pointer.clone(), value.clone())]].concat();
                ways.extend(values.iter().map(|value| (with(value), number + 1)));
            }
            next += 1;
        }
        let ways = ways.into_iter().skip(1).take(most);
        ways.map(|(way, _)| way).collect()
    }
}

/// The exercise with these changes; `None` if they do not fit it.
pub(super) fn changed(exercise: &Scenario, changes: &mut Changes) -> Option<Scenario> {
    // As on the page, more copies bring their nodes along.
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
    let least = exercise.goal.iter().flat_map(|goal| &goal.least);
    least.chain(&exercise.knobs).map(String::as_str).collect()
}

/// The value at a JSON pointer, or its default if the document leaves it out; `null` if it has none.
pub(super) fn value_at(scenario: &Scenario, pointer: &str) -> Json {
    let document = &scenario.document;
    let field = fields::settings().find(|field| field.pointer == pointer);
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

/// The settings at a pointer or inside it, with their values. A pointer into the story, such as a client's rate, is one too.
fn settings_inside(exercise: &Scenario, pointer: &str) -> Vec<(String, Vec<Json>)> {
    let declared = fields::settings()
        .filter(|field| is_inside(field.pointer, pointer) && field.is_for(exercise.structure.kind));
    let declared = declared.map(|field| (field.pointer.to_owned(), values_of(field)));
    let declared: Vec<_> = declared.collect();
    let form = match exercise.document.pointer(pointer) {
        _ if !declared.is_empty() => return declared,
        Some(Json::Bool(_)) => FieldForm::Flag,
        Some(Json::Number(_)) => FieldForm::Number(0.0, f64::MAX),
        _ => return Vec::new(),
    };
    vec![(pointer.to_owned(), values_in(form))]
}

fn values_of(field: &Field) -> Vec<Json> {
    let knob = fields::knobs().find(|(of, _)| of.pointer == field.pointer);
    let steps = field.unit.steps();
    match knob.map(|(_, knob)| (knob.control, knob.off)) {
        Some((Control::Absent, _)) => Vec::new(),
        Some((Control::Slider(positions), off)) => {
            let value = |position: &u64| match position {
                0 if !off.is_empty() => Json::Null,
                _ if position.is_multiple_of(steps) => json!(position / steps),
                _ => json!(*position as f64 / steps as f64),
            };
            positions.iter().map(value).collect()
        }
        _ => values_in(field.form),
    }
}

fn values_in(form: FieldForm) -> Vec<Json> {
    match form {
        FieldForm::Flag => vec![true.into(), false.into()],
        FieldForm::Choice(names) => names.iter().map(|name| json!(name)).collect(),
        FieldForm::Whole(least, most) if most <= COUNTED_MAX => {
            (least as u32..=most as u32).map(Json::from).collect()
        }
        FieldForm::Whole(least, most) | FieldForm::Number(least, most) => {
            let fits = |value: &u32| (least..=most).contains(&f64::from(*value));
            SCALE.into_iter().filter(fits).map(Json::from).collect()
        }
        // The names of quorums only repeat their numbers.
        FieldForm::Either([number @ FieldForm::Whole(..), FieldForm::Choice(_)]) => {
            values_in(*number)
        }
        FieldForm::Either(forms) => forms.iter().copied().flat_map(values_in).collect(),
        _ => Vec::new(),
    }
}
