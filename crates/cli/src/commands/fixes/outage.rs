//! The part of `replicascope fixes` that is about requests that fail or stall: their causes, and the cures.
//!
//! A *cure* is a change of settings that is tried against such an outage. Its `Relief` says whether it ends the outage, only
//! helps, or does not help. The *advised* ones are those to recommend.

use std::sync::Arc;

use replication::fixes::RealSystem;
use replication::fixes::outage::{Cure, Downtime, OutageCures, Relief};
use replication::measure::outage::failure::failures;
use replication::scenario::Scenario;
use serde::Serialize;
use text::language::listed;
use text::number::count;
use text::time::duration;

use crate::output::failure::FailedRequests;
use crate::output::violation::Explainer;
use crate::output::{FAINT, GOOD, TITLE, Text, UNSURE};
use crate::run_to_end;

/// Why requests fail or stall, and what was tried against that.
#[derive(Debug, Serialize)]
pub struct Outage {
    failed_requests: Vec<FailedRequests>,
    #[serde(flatten)]
    cures: OutageCures,
}

impl Outage {
    /// `None` if no request fails or stalls.
    pub fn of(scenario: &Arc<Scenario>, system: &RealSystem, seed: u64) -> Option<Self> {
        let run = run_to_end(scenario, seed);
        Some(Outage {
            cures: OutageCures::of(run.as_ref(), system)?,
            failed_requests: Explainer::of(run.as_ref()).failures(),
        })
    }

    /// Whether any request fails or stalls.
    pub fn occurs(scenario: &Arc<Scenario>, seed: u64) -> bool {
        let run = run_to_end(scenario, seed);
        !failures(scenario, run.records(), run.now()).is_empty()
    }

    /// Writes the report. Without `lists_all`, it has only the advised cures.
    pub fn write(&self, text: &mut Text, lists_all: bool) {
        writeln!(text);
        for failed in &self.failed_requests {
            text.styled(TITLE, &failed.headline());
            writeln!(text, ". {}", failed.sentence);
        }
        let OutageCures { before, tried, .. } = &self.cures;
        if !tried.iter().any(|cure| cure.advised) {
            writeln!(
                text,
                "None of the settings that Replicascope knows for this system helps here."
            );
        }
        for cure in tried.iter().filter(|cure| cure.advised) {
            write_row(text, cure.relief, &cure.fix.name, details(cure, before));
        }
        if let Some(recovery_us) = before.recovery_us {
            let success = format!(
                "A client that keeps trying succeeds after {}",
                duration(recovery_us)
            );
            let mut details = vec!["In the application".to_owned(), success];
            if self.cures.is_retry_unsafe {
                details.push(
                    "Price: A write without an answer may have happened, so it can be done twice."
                        .to_owned(),
                );
            }
            write_row(text, Relief::Helps, "Send the request again", details);
        }
        for cure in tried.iter().filter(|cure| lists_all && !cure.advised) {
            write_row(text, cure.relief, &cure.fix.name, details(cure, before));
        }
    }
}

fn write_row(text: &mut Text, relief: Relief, name: &str, details: Vec<String>) {
    let (style, word) = match relief {
        Relief::Cures => (GOOD, "cures"),
        Relief::Helps => (UNSURE, "helps"),
        Relief::NoHelp => (FAINT, "no help"),
    };
    write!(text, "  ");
    text.label(style, word, 10);
    writeln!(text, "{name}");
    for detail in details {
        writeln!(text, "            {detail}");
    }
}

/// The lines below a cure's name: its setting in the real system, its effect and its drawbacks.
fn details(cure: &Cure, before: &Downtime) -> Vec<String> {
    let mut details = Vec::from_iter(cure.in_system.iter().map(ToString::to_string));
    if cure.relief == Relief::NoHelp {
        return details;
    }
    details.extend(effects(cure, before));
    details.push(format!("Price: {}", cure.fix.why));
    if let Some(holder) = &cure.sole_holder {
        details.push(format!(
            "Tested: if {holder} then loses its disk, an acknowledged write is lost."
        ));
    }
    if !cure.breaks.is_empty() {
        let titles = Vec::from_iter(cure.breaks.iter().map(|promise| promise.title()));
        details.push(format!("Tested: it breaks {}.", listed(&titles)));
    }
    let (if_no_cost, has_outage) = (Some(String::new()), false);
    let measured = narration::describe_fix_cost(&cure.cost, if_no_cost, has_outage);
    details.extend((!measured.is_empty()).then_some(measured));
    details
}

/// How a cure changes the failures, the stalls and the time to recover.
fn effects(cure: &Cure, before: &Downtime) -> Vec<String> {
    let after = &cure.after;
    let runs = count(after.runs.into(), "run", "runs");
    if after.failed + after.stalled == 0 {
        return vec![format!("No request fails or stalls in {runs}")];
    }
    if let (Relief::Cures, Some(recovery_us)) = (cure.relief, after.recovery_us) {
        let time = duration(recovery_us);
        return vec![format!(
            "In {runs}, a request fails only if it goes to the old leader. Its client then finds the new one, after {time}"
        )];
    }
    let mut effects = Vec::new();
    if after.has_fewer_failures(before) {
        effects.push(if before.failed > 0 {
            format!(
                "In {runs}, {} requests fail instead of {}, and {} stall",
                after.failed, before.failed, after.stalled
            )
        } else {
            let [new, old] =
                [after, before].map(|total| duration(total.waited_us / u64::from(total.runs)));
            format!("Requests stall for {new} in a run, instead of {old}")
        });
    }
    if let Some(recovery_us) = after.recovery_us
        && after.recovers_sooner(before)
    {
        let new = duration(recovery_us);
        let old = before.recovery_us.map_or("never".to_owned(), duration);
        effects.push(format!("Requests still fail, but a client that keeps trying succeeds after {new}, instead of {old}"));
    }
    effects
}
