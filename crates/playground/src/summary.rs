//! The content of one cell in the table "All modes": a replication mode's result over many seeds, in a few words.

use narration::quantity::rounded_duration;
use text::tr;

/// The sign, the colour and the text of a cell.
#[derive(Clone, Debug, PartialEq)]
pub struct Summary {
    /// The CSS class of the colour.
    pub tone: &'static str,
    /// ✓ if the result is guaranteed, (✓) if no run went wrong, ✗ for harm, and ‖ for a failed request.
    pub sign: &'static str,
    /// For example, "fresh" or "stale in 64 %".
    pub label: String,
    /// The result as text that needs no sign, for [`Self::description`].
    pub(crate) full_text: String,
    /// The line below the result.
    pub detail: Option<Detail>,
}

/// What a result costs in latency or availability.
#[derive(Clone, Debug, PartialEq)]
pub enum Detail {
    /// The median wait of a write, in microseconds.
    WriteWait(u64),
    /// The median waits of a write and of a read, in microseconds.
    Waits([u64; 2]),
    /// What a fault does to the service, as "1.6 s pause".
    Service(String),
}

impl Summary {
    /// For a tooltip and a screen reader.
    pub fn description(&self) -> String {
        let result = &self.full_text;
        match &self.detail {
            None => result.clone(),
            Some(Detail::WriteWait(us)) => {
                tr!(
                    "{result}. A write waits {time}.",
                    time = rounded_duration(*us)
                )
            }
            Some(Detail::Waits(waits_us)) => {
                let [write, read] = waits_us.map(rounded_duration);
                tr!("{result}. A write waits {write}, and a read {read}.")
            }
            Some(Detail::Service(service)) => tr!("{result}, {service}"),
        }
    }
}

/// Joins a number and its unit with a no-break space, so that a narrow cell does not wrap them.
pub(crate) fn non_breaking(quantity: &str) -> String {
    quantity.replace(' ', "\u{a0}")
}
