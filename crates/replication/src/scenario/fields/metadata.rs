//! The parts of a field's declaration that validation does not use: its row in the reference manual, its UI control ("knob"), and
//! the values that the randomised tests (the "swarm") draw for it.

use super::Field;

/// A row of the reference.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct FieldDoc {
    /// The field.
    pub field: &'static Field,
    /// The description, in Markdown.
    pub meaning: &'static str,
    /// The default in words. Empty if it is the plain value in [`Field::default`].
    pub default: &'static str,
}

/// The UI control of a setting.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct KnobSpec {
    /// A unique id in the page.
    pub id: &'static str,
    /// The label that visitors see.
    pub label: &'static str,
    /// The kind of widget.
    pub control: Control,
    /// An explanation; may be empty.
    pub note: &'static str,
    /// The template for a slider's value, with `{}` for the amount.
    pub template: &'static str,
    /// If not empty, the slider's value 0 has this label, and turns the setting off.
    pub off: &'static str,
}

/// The kind of a knob.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum Control {
    /// A slider with these stops, in the field's unit. A percentage is in millionths: see [`Field::steps`].
    Slider(&'static [u64]),
    /// A choice. Each option is `(name in files, label, description)`.
    Options(&'static [(&'static str, &'static str, &'static str)]),
    /// On or off.
    Switch,
    /// The web app has a hand-written control.
    Custom,
    /// There is no knob. The note says why.
    Absent,
}

/// A hand-written control. It has its own id and label, so both are empty here.
pub(super) const CUSTOM: KnobSpec = knob("", "", Control::Custom);

pub(super) const fn no_knob(why: &'static str) -> KnobSpec {
    knob("", "", Control::Absent).note(why)
}

pub(super) const fn slider(
    id: &'static str,
    label: &'static str,
    stops: &'static [u64],
) -> KnobSpec {
    knob(id, label, Control::Slider(stops))
}

pub(super) const fn pick(
    id: &'static str,
    label: &'static str,
    options: &'static [(&'static str, &'static str, &'static str)],
) -> KnobSpec {
    knob(id, label, Control::Options(options))
}

pub(super) const fn switch(id: &'static str, label: &'static str) -> KnobSpec {
    knob(id, label, Control::Switch)
}

const fn knob(id: &'static str, label: &'static str, control: Control) -> KnobSpec {
    KnobSpec {
        id,
        label,
        control,
        note: "",
        template: "{}",
        off: "",
    }
}

impl KnobSpec {
    pub(super) const fn note(self, note: &'static str) -> Self {
        KnobSpec { note, ..self }
    }

    pub(super) const fn template(self, template: &'static str) -> Self {
        KnobSpec { template, ..self }
    }

    pub(super) const fn off(self, off: &'static str) -> Self {
        KnobSpec { off, ..self }
    }
}

/// How the swarm picks a value for a setting.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct SwarmDraw {
    /// The percentage of scenarios that have the setting. The others leave it out.
    pub percent: u8,
    /// The values, all equally likely.
    pub values: DrawnValues,
}

/// The values that the swarm draws.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum DrawnValues {
    /// Each name of a choice, or both values of a flag.
    Each,
    /// These numbers.
    Among(&'static [u32]),
    /// The whole numbers from the first to the second.
    Between(u32, u32),
}

pub(super) const EACH: SwarmDraw = always(DrawnValues::Each);

pub(super) const fn among(numbers: &'static [u32]) -> SwarmDraw {
    always(DrawnValues::Among(numbers))
}

pub(super) const fn between(first: u32, last: u32) -> SwarmDraw {
    always(DrawnValues::Between(first, last))
}

const fn always(values: DrawnValues) -> SwarmDraw {
    SwarmDraw {
        percent: 100,
        values,
    }
}

impl SwarmDraw {
    /// Gives the setting to only this percentage of the random scenarios.
    pub(super) const fn in_percent(self, percent: u8) -> Self {
        SwarmDraw { percent, ..self }
    }
}
