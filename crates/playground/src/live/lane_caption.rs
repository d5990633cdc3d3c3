//! The sentences above a figure whose author has chosen its lanes. They are about those, and not about stale reads.

use replication::promise::Promise;
use replication::run::Run;
use replication::scenario::{ProtocolKind, Scenario};
use scene::quantity::listed;
use scene::{Caption, PICTURED, SceneIndex};
use text::tr;

use super::caption::read_rule;
use super::cards::last_break_beyond_rate;
use super::{LiveRates, SEEDS};
use crate::Status;

/// The caption of the first of these lanes that breaks, or else of them all. `None` if no read has tested one of them.
pub(super) fn caption(
    lanes: &[usize],
    status: &Status,
    rates: &LiveRates,
    (run, index): (&dyn Run, &SceneIndex),
) -> Option<Caption> {
    let round = run.scenario();
    let is_broken =
        |lane: &&usize| last_break_beyond_rate(**lane, rates, status, (run, index)).is_some();
    let has_rate = |lane: &&usize| rates.lanes[**lane].part > 0;
    if let Some(lane) = lanes.iter().find(has_rate).or(lanes.iter().find(is_broken)) {
        let (mut caption, title) = (Caption::default(), tr(PICTURED[*lane].title()));
        if is_broken(&lane) {
            caption.headline = tr!("“{title}” broke in this run.");
        } else if status.is_recovering {
            caption.headline = tr!("“{title}” will break.");
        } else {
            caption = broken(*lane, rates, round);
        }
        return Some(caption);
    }
    if lanes.is_empty() || lanes.iter().any(|lane| rates.lanes[*lane].whole == 0) {
        return None;
    }
    let is_guaranteed = lanes.iter().all(|lane| rates.guaranteed[*lane]);
    let title = |lane: &usize| tr!("“{title}”", title = tr(PICTURED[*lane].title()));
    let promises = listed(&Vec::from_iter(lanes.iter().map(title)));
    let headline = match lanes {
        _ if !is_guaranteed => tr!("No read broke {promises} in {SEEDS} runs."),
        [only] => kept(PICTURED[*only]).to_owned(),
        _ => tr!("No read breaks {promises}."),
    };
    let text = if !is_guaranteed {
        tr!("That is a count, and not a guarantee.").to_owned()
    } else if rates.stale.part > 0 {
        tr!("But reads still miss saved writes.").to_owned()
    } else {
        read_rule(round, rates)
    };
    Some(Caption { headline, text })
}

fn kept(promise: Promise) -> &'static str {
    match promise {
        Promise::ReadYourWrites => tr!("Alice always sees her own write."),
        Promise::MonotonicReads => tr!("No read goes back in time."),
        _ => tr!("No read shows an answer before its question."),
    }
}

fn broken(lane: usize, rates: &LiveRates, round: &Scenario) -> Caption {
    let percent = rates.lanes[lane].percent().unwrap_or_default();
    let structure = &round.structure;
    let (headline, text) = match PICTURED[lane] {
        Promise::ReadYourWrites => (
            tr!("{percent} of Alice’s reads miss her own write."),
            read_rule(round, rates),
        ),
        Promise::MonotonicReads => (
            tr!("{percent} of all reads go back in time."),
            tr!("One read sees a write, and the next one asks a copy that does not have it yet.")
                .to_owned(),
        ),
        _ => (
            tr!("{percent} of all reads show an answer before its question."),
            if structure.kind == ProtocolKind::SingleLeader && structure.partitions > 1 {
                tr!("Questions and answers are in 2 partitions, and each is copied on its own.")
            } else {
                tr!("An answer can overtake its question on the way to a copy.")
            }
            .to_owned(),
        ),
    };
    Caption { headline, text }
}
