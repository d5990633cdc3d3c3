//! A mode's result over many seeds, in a few words.

use narration::quantity::wait_words;
use text::tr;

/// What a cell of All modes says.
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
    /// What stands below the result.
    pub detail: Option<Detail>,
}

/// The price of a result.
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
        let result = &self.spoken;
        match &self.detail {
            None => result.clone(),
            Some(Detail::WriteWait(us)) => {
                tr!("{result}. A write waits {time}.", time = wait_words(*us))
            }
            Some(Detail::Waits(waits_us)) => {
                let [write, read] = waits_us.map(wait_words);
                tr!("{result}. A write waits {write}, and a read {read}.")
            }
            Some(Detail::Service(service)) => tr!("{result}, {service}"),
        }
    }
}

/// A number with its unit, which a narrow cell must not wrap.
pub(crate) fn unbroken(quantity: &str) -> String {
    quantity.replace(' ', "\u{a0}")
}
