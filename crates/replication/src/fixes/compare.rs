//! Compares a run before and after a fix: the effect on the promises, on the cost, and on the final values.
//!
//! A *promise* is a consistency guarantee, and a run *tests* it if something in the run could have broken it. A `Trial` is the result
//! of one run, and its `price` is what the run cost in latency, failed requests and load.
//!
//! A change that leaves a promise untested does not count as keeping it, except if it stops writes from conflicting.

use serde::{Deserialize, Serialize};
use text::number::count;
use text::time::duration;
use text::{msg, tr};

use super::cost::{Price, failure_increase, operation_count};
use super::trial::{PromiseStatus, Trial};
use crate::measure::{Latency, Operations};
use crate::promise::{Promise, State};

/// What a change did to a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Comparison {
    /// The effect on the promise.
    pub effect: FixEffect,
    /// In a few words: "still broken (3 of 12 times)", "kept (checked 14 times)", "no longer tested: every
    /// read was refused".
    pub verdict: String,
    /// Promises that only the changed run breaks.
    pub now_broken: Vec<Promise>,
    /// Other promises that were broken, and that the change keeps.
    pub also_kept: Vec<Promise>,
    /// The differences in cost, one phrase each: "half of the writes took up to 345 ms (before: 26 ms)".
    pub price: Vec<String>,
    /// The differences in the final values, one phrase each: "in the end balance is 40, and -20 without the
    /// change".
    pub truth: Vec<String>,
}

/// What a change did to a promise.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FixEffect {
    /// The promise is tested and kept. No other promise is newly broken.
    Kept,
    /// The promise is tested and kept, but another promise is newly broken.
    KeptBut,
    /// The promise is broken.
    Broken,
    /// Nothing tests the promise any more. That does not count as keeping it.
    Untested,
}

/// Compares a run with the same run after a change that should keep a promise.
pub fn compare(before: &Trial, after: &Trial, promise: Promise) -> Comparison {
    let is_broken = |trial: &Trial, promise| trial.of(promise).state == State::Broken;
    let others = || {
        Promise::STANDARD
            .into_iter()
            .filter(|other| promise != *other)
    };
    let now_broken: Vec<Promise> = others()
        .filter(|other| is_broken(after, *other) && !is_broken(before, *other))
        .collect();
    let also_kept: Vec<Promise> = others()
        .filter(|other| is_broken(before, *other))
        .filter(|other| matches!(after.of(*other).state, State::Kept | State::AtRisk))
        .collect();
    let status = after.of(promise);
    let effect = match effect(before, after, promise) {
        FixEffect::Kept if !now_broken.is_empty() => FixEffect::KeptBut,
        effect => effect,
    };
    let mut verdict = match effect {
        FixEffect::Broken => broken_text(status),
        FixEffect::Untested => {
            tr!(context: "said of a promise", "no longer tested: {why}", why = why_untested(&after.price))
        }
        _ if let Some(how) = untested_cure(before, after, promise) => format!("kept: {how}"),
        FixEffect::Kept | FixEffect::KeptBut => kept_text(status),
    };
    if !now_broken.is_empty() {
        let and = if effect == FixEffect::KeptBut {
            "but"
        } else {
            "and"
        };
        let titles: Vec<String> = now_broken
            .iter()
            .map(|promise| format!("“{}”", promise.title()))
            .collect();
        let are = if titles.len() == 1 { "is" } else { "are" };
        verdict += &format!(", {and} now {} {are} broken", titles.join(" and "));
    }
    Comparison {
        effect,
        verdict,
        now_broken,
        also_kept,
        price: price_changes(&before.price, &after.price),
        truth: final_value_changes(before, after),
    }
}

/// How a change keeps a promise that nothing tests any more.
pub(super) fn untested_cure(
    before: &Trial,
    after: &Trial,
    promise: Promise,
) -> Option<&'static str> {
    // Only conflicting writes test this promise. So leaving it untested is a cure, provided that as many writes succeed as before,
    // and at least the two that a conflict needs.
    let is_cure = promise == Promise::NoSilentOverwrite
        && after.price.writes.ok >= before.price.writes.ok.max(2)
        && is_tested(before.of(promise))
        && !is_tested(after.of(promise));
    is_cure.then_some(msg!("the writes no longer conflict"))
}

/// What a change did to a promise, whatever it did to the others.
pub(super) fn effect(before: &Trial, after: &Trial, promise: Promise) -> FixEffect {
    let status = after.of(promise);
    match status.state {
        State::Broken => FixEffect::Broken,
        _ if is_tested(status) || untested_cure(before, after, promise).is_some() => {
            FixEffect::Kept
        }
        _ => FixEffect::Untested,
    }
}

fn is_tested(status: &PromiseStatus) -> bool {
    status.checked > 0 && status.state != State::Unknown
}

fn broken_text(status: &PromiseStatus) -> String {
    let PromiseStatus {
        checked,
        violations,
        ..
    } = status;
    if violations <= checked {
        format!("still broken ({violations} of {})", times(*checked))
    } else {
        format!("still broken ({})", times(*violations))
    }
}

fn kept_text(status: &PromiseStatus) -> String {
    let at_risk = match status.state {
        State::AtRisk => "; one more crash could break it",
        _ => "",
    };
    match status.checked {
        1 => format!("kept (checked once{at_risk})"),
        checked => format!("kept (checked {}{at_risk})", times(checked)),
    }
}

fn times(times: u32) -> String {
    count(times.into(), "time", "times")
}

fn why_untested(price: &Price) -> &'static str {
    let none_done = |operations: &Operations| operations.ok == 0 && operation_count(operations) > 0;
    let all_refused = |operations: &Operations| operations.refused == operation_count(operations);
    let Price { reads, writes, .. } = price;
    if none_done(reads) && all_refused(reads) {
        tr!("every read was refused")
    } else if none_done(writes) && all_refused(writes) {
        tr!("every write was refused")
    } else if none_done(reads) {
        tr!("no read was answered")
    } else if none_done(writes) {
        tr!("no write heard “done”")
    } else {
        tr!("nothing that happens in the run tests it")
    }
}

/// A time that changed by less than one part in this many is not mentioned.
const LATENCY_DIVISOR: u64 = 20;
/// A change in fewer than one in this many operations is not mentioned.
const COUNT_DIVISOR: u32 = 100;
/// A share of the work that changed by fewer percentage points than this is not mentioned.
const LOAD_POINTS_MIN: u32 = 5;
/// The differences in the cost of runs, with a phrase for each. Small ones are left out, because any change
/// of a run changes all figures a little.
pub fn price_changes(before: &Price, after: &Price) -> Vec<String> {
    let mut phrases = Vec::new();
    // If many more fail, the others may seem faster only because the slow ones are missing.
    let unless_biased = |old: Option<Latency>, new: Option<Latency>, counts: [&Operations; 2]| {
        new.filter(|new| failure_increase(counts) == 0 || old.is_some_and(|old| new.p99 >= old.p99))
    };
    let (old, new) = (before.write_latency_us, after.write_latency_us);
    let new = unless_biased(old, new, [&before.writes, &after.writes]);
    add_latency_changes("writes", old, new, &mut phrases);
    let (old, new) = (before.read_latency_us, after.read_latency_us);
    let new = unless_biased(old, new, [&before.reads, &after.reads]);
    add_latency_changes("reads", old, new, &mut phrases);
    add_count_changes("write", &before.writes, &after.writes, &mut phrases);
    add_count_changes("read", &before.reads, &after.reads, &mut phrases);
    match (&before.busiest, &after.busiest) {
        (Some(old), Some(new)) if old.node != new.node => phrases.push(format!(
            "{} has most to do, {} % of it (before: {}, {} %)",
            new.node,
            new.percent(),
            old.node,
            old.percent()
        )),
        (Some(old), Some(new)) if old.percent().abs_diff(new.percent()) < LOAD_POINTS_MIN => {}
        (Some(old), Some(new)) => phrases.push(format!(
            "{} has {} % of the work (before: {} %)",
            new.node,
            new.percent(),
            old.percent()
        )),
        _ => {}
    }
    phrases
}

fn add_latency_changes(
    what: &str,
    was: Option<Latency>,
    is: Option<Latency>,
    phrases: &mut Vec<String>,
) {
    let (Some(was), Some(is)) = (was, is) else {
        return;
    };
    let mut add_phrase = |which: &str, was: u64, is: u64| {
        let has_changed = was.abs_diff(is) * LATENCY_DIVISOR >= was.max(1);
        let (was, is) = (duration(was), duration(is));
        if has_changed && was != is {
            phrases.push(format!("{which} {what} took up to {is} (before: {was})"));
        }
    };
    if (was.p50, is.p50) == (was.p99, is.p99) {
        add_phrase("the", was.p99, is.p99);
    } else {
        add_phrase("half of the", was.p50, is.p50);
        add_phrase("99 % of the", was.p99, is.p99);
    }
}

fn add_count_changes(what: &str, was: &Operations, is: &Operations, phrases: &mut Vec<String>) {
    let all = operation_count(is);
    let s = if all == 1 { "" } else { "s" };
    let mut add_phrase = |is: u32, was: u32, how: &str| {
        if is != was && is.abs_diff(was) >= all / COUNT_DIVISOR {
            phrases.push(format!("{is} of {all} {what}{s} {how} (before: {was})"));
        }
    };
    add_phrase(is.refused, was.refused, "refused");
    add_phrase(is.unknown, was.unknown, "without an answer in time");
    add_phrase(is.pending, was.pending, "still waiting at the end");
}

fn final_value_changes(before: &Trial, after: &Trial) -> Vec<String> {
    let changed = before.truth.iter().zip(&after.truth);
    changed
        .filter(|(was, is)| was != is)
        .map(|(was, is)| {
            let (was, values) = (was.values.join(" | "), is.values.join(" | "));
            tr!(
                "In the end, {key} is {values}. Without the change, it is {was}.",
                key = is.key
            )
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_latencies_that_read_the_same_are_no_change() {
        let changes = |was: u64, is: u64| {
            let [was, is] = [was, is].map(|us| Some(Latency { p50: us, p99: us }));
            let mut phrases = Vec::new();
            add_latency_changes("writes", was, is, &mut phrases);
            phrases.len()
        };
        assert_eq!([changes(10_500, 11_400), changes(10_400, 11_400)], [0, 1]);
    }
}
