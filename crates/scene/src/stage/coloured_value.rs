//! A value as the stage draws it: a text on the colour of the write that made it.
//!
//! The *stage* is the picture of nodes and clients. A `Moment` is a simulated run at its *cursor*, the playback position. `held`
//! is what a replica holds for a key: a value, its version, and the write that made it.

use narration::Wording;
use replication::primitives::ids::{Held, KeyId, Value, WriteId};
use run_index::Moment;
use text::tr;

use crate::appearance::Appearance;
use crate::shapes::tone::Hue;

/// The text and the colour of a value.
pub(crate) struct ColouredValue {
    pub text: String,
    /// `None` is grey: no write has made the value.
    pub hue: Option<Hue>,
}

impl ColouredValue {
    /// The value that a write results in.
    pub fn of_write(moment: &Moment<'_>, write: WriteId) -> ColouredValue {
        let (text, hue) = (moment.result_label(write), Some(moment.hue(write)));
        ColouredValue { text, hue }
    }

    /// The value that a read has returned for a key.
    pub fn of_answer(moment: &Moment<'_>, key: KeyId, held: Held) -> ColouredValue {
        let text = match held.value {
            Value::Absent if moment.structure.keys > 1 => {
                tr!(context: "a key has no value", "no {key}", key = moment.names.key(key))
            }
            value => moment.value_label(key, value),
        };
        let hue = moment.hue_of_answer(key, held, moment.happened);
        ColouredValue { text, hue }
    }
}
