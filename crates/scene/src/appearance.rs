//! The colours of writes and values, and value labels that fit their space.

use narration::Wording;
use replication::primitives::ids::{Held, KeyId, WriteId};
use run_index::Moment;

use crate::shapes::label::{Face, width};
use crate::shapes::tone::Hue;

/// How the values of a [`Moment`] look, in every picture.
pub(crate) trait Appearance {
    /// The colour of a write. Where stale values are amber, no write is yellow.
    fn hue(&self, write: WriteId) -> Hue;

    /// The class that gives something the colour of a write, or the grey of no write.
    fn hue_class(&self, write: Option<WriteId>) -> &'static str;

    /// "room: Alice" or "balance − $60", or only the value if that would be wider than `room`, in type of size 1.
    fn fitted_value_label(&self, key: KeyId, value: String, room: f64) -> String;

    /// The colour of a value that was read: amber if, within so many records, a writer has heard "done" for a newer one.
    fn hue_of_answer(&self, key: KeyId, held: Held, happened: usize) -> Option<Hue>;
}

impl Appearance for Moment<'_> {
    fn hue(&self, write: WriteId) -> Hue {
        match Hue::of(write) {
            Hue::YELLOW if self.display.amber_stale => Hue::BLUE,
            hue => hue,
        }
    }

    fn hue_class(&self, write: Option<WriteId>) -> &'static str {
        hue_class_or_grey(write.map(|write| self.hue(write)))
    }

    fn fitted_value_label(&self, key: KeyId, value: String, room: f64) -> String {
        self.with_key_label(key, &value)
            .filter(|whole| width(whole, Face::Title, 1.0) <= room)
            .unwrap_or(value)
    }

    fn hue_of_answer(&self, key: KeyId, held: Held, happened: usize) -> Option<Hue> {
        if self.is_marked_stale(key, held, happened) {
            return Some(Hue::STALE);
        }
        held.write.map(|write| self.hue(write))
    }
}

/// The class that gives something a colour, or the grey of no write.
pub(crate) fn hue_class_or_grey(hue: Option<Hue>) -> &'static str {
    hue.map_or("v-none", Hue::class)
}
