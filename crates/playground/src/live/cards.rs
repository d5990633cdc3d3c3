//! Builds the cards below live traffic, which say how often each promise (consistency guarantee) breaks over many runs.
//!
//! *Live traffic* is the playground's continuous workload, in which Alice posts questions, Bob answers, and Carol reads. *Rates*
//! are statistics over many runs with the same settings. An [`Outlook`] is the verdict that they give on a promise. A *lane* is a
//! promise's index in `READ_PROMISES`.

use replication::promise::Promise;
use replication::run::Run;
use scene::traffic::DrawnViolation;
use text::tr;

use super::{LiveRates, Outlook, lane_of};
use crate::summary::non_breaking;
use crate::{Card, CardVerdict, RateCache, Selection, Status};

/// Returns the selected cards at the cursor, for the page or a saved picture. `visible_violations` are the violations in the picture.
pub fn cards(
    status: &Status,
    selection: &Selection,
    run: &dyn Run,
    cache: &RateCache,
    visible_violations: &[DrawnViolation],
) -> Vec<Card> {
    let playground = &status.settings;
    let rates = cache.live(playground);
    // During a fault: the rates without it, for comparison.
    let fault_free = (playground.has_lasting_fault())
        .then(|| cache.complete_live(&playground.fault_free_traffic()))
        .flatten();
    let card = |promise: Promise| {
        let outlook = rates.map(|rates| Outlook::at_cursor(promise, rates, status));
        let (verdict, rate) = match &outlook {
            Some(outlook) => (verdict_for(outlook), rate_text(promise, outlook)),
            None => (CardVerdict::Untested, "…".to_owned()),
        };
        // The rates, if they are complete, and the run is not recovering from a fault.
        let steady = rates.filter(|rates| rates.is_complete() && !status.is_recovering);
        let note = steady
            .zip(fault_free)
            .and_then(|(rates, fault_free)| why_rarer(promise, rates, fault_free, status));
        let newest = visible_violations
            .iter()
            .rfind(|drawn| drawn.promise == promise);
        let victim = newest.map(|drawn| run.scenario().names.client(drawn.victim));
        Card {
            promise,
            verdict,
            short_rate: outlook.and_then(short_rate).unwrap_or_else(|| rate.clone()),
            rate,
            rule: note.unwrap_or(Card::default_rule(promise)).to_owned(),
            is_chosen: promise == selection.chosen_promise(),
            recent_violation: victim.map(|who| tr!("Just broken, for {who}.")),
        }
    };
    selection.cards().into_iter().map(card).collect()
}

fn rate_text(promise: Promise, outlook: &Outlook) -> String {
    let is_alices = promise == Promise::ReadYourWrites;
    match outlook {
        Outlook::Breaks(percent) | Outlook::WillBreak(percent) => {
            let percent = non_breaking(percent);
            match outlook {
                Outlook::Breaks(_) if is_alices => tr!("broken in {percent} of Alice’s reads"),
                Outlook::Breaks(_) => tr!("broken in {percent} of Carol’s reads"),
                _ if is_alices => tr!("will break in {percent} of Alice’s reads"),
                _ => tr!("will break in {percent} of Carol’s reads"),
            }
        }
        Outlook::BrokenHere => tr!("broken in this run").to_owned(),
        Outlook::Guaranteed => tr!("✓ always kept").to_owned(),
        Outlook::Unseen => tr!("kept so far, but no guarantee").to_owned(),
        Outlook::Untested => tr!("no read is answered").to_owned(),
    }
}

fn verdict_for(outlook: &Outlook) -> CardVerdict {
    match outlook {
        Outlook::Guaranteed => CardVerdict::Guaranteed,
        Outlook::Unseen => CardVerdict::Lucky,
        Outlook::Untested => CardVerdict::Untested,
        _ => CardVerdict::Broken,
    }
}

/// The rate for a narrow card. It leaves out whose reads are counted, which the headline says. `None` if the rate is short already.
fn short_rate(outlook: Outlook) -> Option<String> {
    Some(match outlook {
        Outlook::Breaks(percent) => tr!("broken in {percent}", percent = non_breaking(&percent)),
        Outlook::WillBreak(_) => tr!(context: "a promise", "will break").to_owned(),
        Outlook::BrokenHere => tr!(context: "a promise", "broken here").to_owned(),
        Outlook::Unseen => tr!(context: "a promise", "kept so far").to_owned(),
        Outlook::Untested => tr!(context: "result of a mode", "no reads").to_owned(),
        Outlook::Guaranteed => return None,
    })
}

/// Gives the reason if a fault has made violations rarer. Students don't expect that.
fn why_rarer(
    promise: Promise,
    rates: &LiveRates,
    fault_free: &LiveRates,
    status: &Status,
) -> Option<&'static str> {
    let lane = lane_of(promise);
    let share = rates.lanes[lane];
    // `part` is the number of reads that break the promise.
    if share.part == 0 || !share.is_clearly_below(fault_free.lanes[lane]) {
        None
    } else if rates.write_wait_us().is_none() {
        Some(tr!("Rarer than usual, because writes fail."))
    } else {
        (status.has_copy_down).then(|| tr!("Rarer than usual: fewer copies can lag."))
    }
}
