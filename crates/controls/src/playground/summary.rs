//! A situation's result over many seeds, in words. It is guaranteed, or was never seen to go wrong, or has a rate.

use scene::quantity::wait_words;
use text::tr;

use super::{ModeResult, Rates};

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
    pub(super) spoken: String,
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

    /// `None` if no run has a result.
    pub fn of(rates: &Rates) -> Option<Summary> {
        let (verdict, share) = rates.worst()?;
        let (word, percent, runs) = (verdict.word(), share.percent()?, share.whole);
        let (tone, sign) = match verdict {
            _ if verdict.is_harm() => ("t-bad", "✗"),
            _ if !verdict.is_good() => ("t-warn", "‖"),
            _ if rates.is_unproven => ("t-ok", "(✓)"),
            _ => ("t-ok", "✓"),
        };
        let has_rate = !verdict.is_good() && share.part < runs;
        Some(Summary {
            tone,
            sign,
            wait: rates.write_wait_us().map(wait_words),
            words: if has_rate {
                tr!("{word} in {percent}", percent = unbroken(&percent))
            } else {
                word.to_owned()
            },
            spoken: if rates.is_unproven {
                tr!("{word} in {count} of {runs} runs", count = share.part)
            } else {
                tr!("{word}, guaranteed")
            },
        })
    }
}

/// How common a run's result is, unless it is guaranteed. A good result is luck only if another seed goes wrong.
pub(super) fn frequency(result: ModeResult, rates: &Rates) -> Option<String> {
    let (worst, bad) = rates.worst()?;
    let (count, runs) = (rates.share_of(result.verdict).part, bad.whole);
    if !result.verdict.is_good() {
        Some(match count {
            0 => tr!("This is rare.").to_owned(),
            _ if count == runs => tr!("Same in all {runs} runs."),
            _ => tr!("This happens in {count} of {runs} runs."),
        })
    } else if !worst.is_good() {
        Some(tr!(
            "That was luck: {count} of {runs} runs go wrong.",
            count = runs - count
        ))
    } else {
        (!result.is_guaranteed).then(|| tr!("None of {runs} runs went wrong."))
    }
}

/// A number with its unit, which a narrow cell must not wrap.
pub(super) fn unbroken(quantity: &str) -> String {
    quantity.replace(' ', "\u{a0}")
}
