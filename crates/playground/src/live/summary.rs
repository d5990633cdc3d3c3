//! The rates in words: the caption, the modes' buttons, and the lanes' names. Failed requests come before wrong reads.

use replication::promise::PromiseId;
use replication::scenario::{ProtocolKind, QuorumScope, ReadPolicy, Scenario, Visible};
use scene::quantity::wait_words;
use scene::{Caption, PICTURED};
use text::language::sentences;
use text::{tr, trn};

use super::{LiveRates, SEEDS};
use crate::Summary;

/// The caption of flowing traffic. It waits for the complete rates, so it changes only with the settings or a fault.
pub fn caption(round: &Scenario, rates: Option<&LiveRates>) -> Caption {
    let rates = rates.filter(|rates| rates.is_complete());
    Caption {
        headline: rates.map_or_else(|| tr!("Counting wrong reads…").to_owned(), headline),
        text: rates
            .and_then(|rates| surprise(round, rates))
            .unwrap_or_else(|| read_rule(round)),
    }
}

fn headline(rates: &LiveRates) -> String {
    let wrong = rates.wrong;
    match (rates.write_wait_us(), rates.read_wait_us()) {
        (None, None) => tr!("Nobody can write or read.").to_owned(),
        (None, _) => tr!("Nobody can write.").to_owned(),
        (_, None) => tr!("Nobody can read.").to_owned(),
        _ if let Some(percent) = failures(rates) => tr!("{percent} of the requests fail."),
        _ if wrong.part == 0 => tr!("No read was wrong in {SEEDS} runs."),
        _ if 100 * wrong.part > 60 * wrong.whole => tr!("Most reads are wrong.").to_owned(),
        _ => {
            let exact = (wrong.whole + wrong.part / 2) / wrong.part;
            // The sample is small, so this rounds to tens from 20 on, and to hundreds from 200 on.
            let step = 10_u32.pow((exact / 2).max(1).ilog10());
            tr!(
                "About 1 read in {count} is wrong.",
                count = (exact + step / 2) / step * step
            )
        }
    }
}

/// The share of failed requests, if it is at least 1 %.
fn failures(rates: &LiveRates) -> Option<String> {
    let failed = rates.failed;
    failed
        .percent()
        .filter(|_| 100 * failed.part >= failed.whole)
}

/// Explains a result that students don't expect.
fn surprise(round: &Scenario, rates: &LiveRates) -> Option<String> {
    let [misses_own, goes_back, _] = rates.lanes.map(|share| share.part > 0);
    let [guarantees_own_writes, ..] = rates.guaranteed;
    let has_leader = round.structure.kind == ProtocolKind::SingleLeader;
    let text = if goes_back && rates.write_wait_us().is_none() {
        tr!("A write that never gets “done” can already be seen at some copies.")
    } else if rates.runs_with_loss > 0 {
        return Some(tr!(
            "This fault lost a “done” write in {count} of {SEEDS} runs.",
            count = rates.runs_with_loss
        ));
    } else if goes_back && guarantees_own_writes && round.settings.reads == ReadPolicy::Any {
        tr!("While a write is on its way, one read can see it and the next can miss it.")
    } else if misses_own
        && has_leader
        && round.settings.visible == Visible::OnCommit
        && round.script.is_empty()
    {
        tr!(
            "A follower shows a write only after the leader confirms it. That is later than with Semi-sync."
        )
    } else {
        return None;
    };
    Some(text.to_owned())
}

/// How reads are served.
fn read_rule(round: &Scenario) -> String {
    let reads = match (round.structure.kind, round.settings.reads, round.settings.r) {
        // Sloppy and regional quorums count otherwise.
        (ProtocolKind::Leaderless, ..)
            if round.settings.sloppy.is_some()
                || [round.settings.write_quorum, round.settings.read_quorum]
                    != [QuorumScope::All; 2] =>
        {
            String::new()
        }
        (ProtocolKind::Leaderless, _, r) => {
            let spare = |quorum| round.structure.copies.saturating_sub(quorum);
            return sentences(&[
                &trn!(
                    r,
                    "A read waits for {r} copy.",
                    "A read waits for {r} copies."
                ),
                &tr!(
                    "Copies that may be down: {writes} for a write, {reads} for a read.",
                    writes = spare(round.settings.w),
                    reads = spare(r)
                ),
            ]);
        }
        (_, ReadPolicy::Any, _) => tr!("A read goes to any copy.").to_owned(),
        _ => String::new(),
    };
    sentences(&[tr!("Alice asks, Bob answers, Carol reads."), &reads])
}

/// What a mode's button says.
pub fn mode_summary(rates: &LiveRates) -> Summary {
    let wait = rates.write_wait_us().map(wait_words);
    let (is_bad, words) = match rates.wrong.percent() {
        _ if wait.is_none() => (true, tr!("no writes").to_owned()),
        None => (true, tr!("no reads").to_owned()),
        _ if let Some(percent) = failures(rates) => (true, tr!("{percent} fail")),
        Some(percent) => (rates.wrong.part > 0, tr!("{percent} wrong")),
    };
    Summary {
        tone: if is_bad { "t-bad" } else { "t-muted" },
        sign: "",
        spoken: words.clone(),
        words,
        wait,
    }
}

/// The accessible name of a promise's lane. It says what the rate is a share of.
pub fn lane_name(lane: usize, rates: Option<&LiveRates>) -> String {
    let promise = tr(PICTURED[lane].title());
    let Some(rates) = rates else {
        return promise.to_owned();
    };
    let word = match rates.lanes[lane].percent() {
        None => tr!(context: "a promise", "not tested yet").to_owned(),
        Some(percent) if rates.guaranteed[lane] => tr!("{percent}, guaranteed"),
        Some(percent) if PICTURED[lane] == PromiseId::ReadYourWrites => {
            tr!("{percent} of Alice’s reads break it")
        }
        Some(percent) => tr!("{percent} of all reads break it"),
    };
    tr!("{promise}: {word}")
}
