//! The colours of writes and values, and value labels that fit their space.
//!
//! A `Moment` is a simulated run at its *cursor*, the playback position. Each write has a colour (`Hue`), which all its values
//! share. `held` is what a replica holds for a key: a value, its version, and the write that made it.

use narration::Wording;
use replication::primitives::ids::{Held, KeyId, WriteId};
use run_index::Moment;

use crate::shapes::label::{Face, width};
use crate::shapes::tone::Hue;

/// How the values of a [`Moment`] look, in every picture.
pub(crate) trait Appearance {
    /// Returns the colour of a write. If the picture marks stale values in amber, blue replaces the similar yellow.
    fn hue(&self, write: WriteId) -> Hue;

    /// Returns the CSS class of a write's colour, or that of grey for no write.
    fn hue_class(&self, write: Option<WriteId>) -> &'static str;

    /// Returns a value with its key, as in "balance − $60", or only the value if that would be wider than `available_em` ems.
    fn fitted_value_label(&self, key: KeyId, value: String, available_em: f64) -> String;

    /// Returns the colour of a value that was read. It is amber (stale) if a newer write was acknowledged to its client within the
    /// first `record_count` records.
    fn hue_of_answer(&self, key: KeyId, held: Held, record_count: usize) -> Option<Hue>;
}

impl Appearance for Moment<'_> {
    fn hue(&self, write: WriteId) -> Hue {
        match Hue::of_write(write) {
            Hue::YELLOW if self.display.marks_stale => Hue::BLUE,
            hue => hue,
        }
    }

    fn hue_class(&self, write: Option<WriteId>) -> &'static str {
        hue_class_or_grey(write.map(|write| self.hue(write)))
    }

    fn fitted_value_label(&self, key: KeyId, value: String, available_em: f64) -> String {
        self.with_key_label(key, &value)
            .filter(|label| width(label, Face::Title, 1.0) <= available_em)
            .unwrap_or(value)
    }

    fn hue_of_answer(&self, key: KeyId, held: Held, record_count: usize) -> Option<Hue> {
        if self.is_marked_stale(key, held, record_count) {
            return Some(Hue::STALE);
        }
        held.write.map(|write| self.hue(write))
    }
}

/// Returns the CSS class of a colour, or that of grey for no write.
pub(crate) fn hue_class_or_grey(hue: Option<Hue>) -> &'static str {
    hue.map_or("v-none", Hue::class)
}
