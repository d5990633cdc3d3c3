//! A mode's result over many seeds, in a few words.

use text::tr;

/// What a mode's button and a cell of the table say.
#[derive(Clone, Debug, PartialEq)]
pub struct Summary {
    /// The class of its colour.
    pub tone: &'static str,
    /// ✓ if it is guaranteed, (✓) if no run went wrong, ✗ for harm, and ‖ for a failed request.
    pub sign: &'static str,
    /// As "fresh" or "stale in 64 %".
    pub words: String,
    /// The same without the need for the sign.
    pub(crate) spoken: String,
    /// The median wait of a write.
    pub wait: Option<String>,
}

impl Summary {
    /// For a tooltip and a screen reader.
    pub fn description(&self) -> String {
        let result = &self.spoken;
        self.wait.as_ref().map_or(result.clone(), |time| {
            tr!("{result}. A write waits {time}.")
        })
    }
}
