//! What a declaration says for others than the reader: the reference, the knob, and the draw in the swarm.

use super::Field;

/// A row of the reference.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct FieldDoc {
    /// The field.
    pub field: &'static Field,
    /// What it means, in Markdown.
    pub meaning: &'static str,
    /// Its default in words. Empty if [`Field::default`] says it.
    pub default: &'static str,
}

/// The knob of a setting.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct KnobSpec {
    /// Its id in the page, which no other knob has.
    pub id: &'static str,
    /// Its name for visitors.
    pub label: &'static str,
    /// What visitors use.
    pub control: Control,
    /// A remark about it; may be empty.
    pub note: &'static str,
    /// How a place of a slider is written, with `{}` for the amount.
    pub written: &'static str,
    /// If this is not empty, the slider's place 0 has these words, and turns the setting off.
    pub off: &'static str,
}

/// The kind of a knob.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum Control {
    /// A slider with these places, in [steps](Field::steps).
    Slider(&'static [u64]),
    /// A choice. Each option has its name in files, its label, and what it means.
    Options(&'static [(&'static str, &'static str, &'static str)]),
    /// On or off.
    Switch,
    /// The page has code of its own for it.
    Custom,
    /// There is no knob. The note says why.
    Absent,
}

pub(super) const CUSTOM: KnobSpec = knob("", "", Control::Custom);

pub(super) const fn no_knob(why: &'static str) -> KnobSpec {
    knob("", "", Control::Absent).note(why)
}

pub(super) const fn slider(
    id: &'static str,
    label: &'static str,
    places: &'static [u64],
) -> KnobSpec {
    knob(id, label, Control::Slider(places))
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
        written: "{}",
        off: "",
    }
}

impl KnobSpec {
    pub(super) const fn note(self, note: &'static str) -> Self {
        KnobSpec { note, ..self }
    }

    pub(super) const fn written(self, written: &'static str) -> Self {
        KnobSpec { written, ..self }
    }

    pub(super) const fn off(self, off: &'static str) -> Self {
        KnobSpec { off, ..self }
    }
}

/// How the swarm draws a setting.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct SwarmDraw {
    /// In this percentage of scenarios. The others leave it out.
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
    pub(super) const fn in_percent(self, percent: u8) -> Self {
        SwarmDraw { percent, ..self }
    }
}
