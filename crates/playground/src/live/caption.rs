//! The sentences above flowing traffic.
//!
//! They wait for the complete rates, so they change only with the settings, a fault, or a lost write.

use replication::primitives::time::SimTime;
use replication::promise::{AnyViolation, PromiseId};
use replication::protocol::write_wait::write_quorum;
use replication::run::Run;
use replication::scenario::{Ack, Intervention, ProtocolKind, QuorumScope, ReadPolicy, Scenario};
use scene::narration::news;
use scene::quantity::{listed, wait_words};
use scene::{Caption, PICTURED, SceneIndex};
use text::language::sentences;
use text::tr;

use super::summary::Finding;
use super::{LiveRates, SEEDS, WARM_UP, lane_caption};
use crate::{Mode, Playground, RateCache, Selection, Setup, Share, Situation, harm};

/// The caption at the cursor of a round.
pub fn caption(
    playground: &Playground,
    selection: &Selection,
    run: &dyn Run,
    index: &SceneIndex,
    cache: &RateCache,
) -> Caption {
    let faults = news::faults(run, index);
    let with_faults = |headline: String, text: &str| Caption {
        headline,
        text: sentences(&[&faults, text]),
    };
    if let Some(warning) = coming_crash(playground, run) {
        return with_faults(warning.to_owned(), "");
    }
    let losses = losses_in_sight(playground, run);
    if let [only] = losses[..] {
        let Caption { headline, text } = harm::caption(run, index, only);
        let text = sentences(&[&text, &faults]);
        return Caption { headline, text };
    }
    let Some(rates) = cache.complete_live(playground) else {
        return with_faults(tr!("Counting stale reads…").to_owned(), "");
    };
    let finding = rates.finding(playground.situation());
    if finding.is_about_reads()
        && selection.lanes.is_some()
        && let Some(of_lanes) =
            lane_caption::caption(&selection.shown_lanes(), rates, run.scenario())
    {
        let text = if faults.is_empty() {
            &*of_lanes.text
        } else {
            ""
        };
        return with_faults(of_lanes.headline, text);
    }
    let text = match finding {
        Finding::LosesWrites => tr!(
            "That happened in {count} of {SEEDS} runs.",
            count = rates.runs_with_loss
        ),
        Finding::AliceCutOff => tr!("Only the other side has enough copies.").to_owned(),
        Finding::NoService | Finding::NoWrites | Finding::NoReads => {
            needed_copies(playground, run.scenario(), &finding)
        }
        Finding::RequestsFail(_) => String::new(),
        Finding::SurvivesCrash => match rates.outage_us() {
            Some(us @ 1..) => tr!("Writes pause for about {time}.", time = wait_words(us)),
            _ => tr!("The other copies go on without a pause.").to_owned(),
        },
        _ if let Some(why) = why_fewer_stale(playground, cache) => why.to_owned(),
        _ if let Some(both) = kept_but_stale(playground, rates) => both,
        Finding::NeverStale | Finding::NoneSeen if is_just_repaired(run) => {
            tr!("But just after a repair, a copy can be behind.").to_owned()
        }
        _ if faults.is_empty() => read_rule(run.scenario(), rates),
        _ => String::new(),
    };
    with_faults(headline(&finding, rates, run.scenario()), &text)
}

fn headline(finding: &Finding, rates: &LiveRates, round: &Scenario) -> String {
    match finding {
        Finding::LosesWrites if rates.runs_with_loss == rates.runs => {
            tr!("Saved writes get lost.").to_owned()
        }
        Finding::LosesWrites => tr!("A saved write can get lost.").to_owned(),
        Finding::NoService => tr!("Nobody can write or read.").to_owned(),
        Finding::NoWrites => tr!("Nobody can write.").to_owned(),
        Finding::NoReads => tr!("Nobody can read.").to_owned(),
        Finding::AliceCutOff => tr!("Alice can’t write.").to_owned(),
        Finding::RequestsFail(percent) => tr!("{percent} of the requests fail."),
        Finding::SurvivesCrash if rates.is_durable => tr!("No saved write is lost.").to_owned(),
        Finding::SurvivesCrash => tr!("No saved write was lost in {SEEDS} runs."),
        Finding::Stale(percent) => tr!("{percent} of all reads are stale."),
        Finding::NeverStale => match Setup::of(round) {
            Setup { w: 2.., r: 2.., .. } => tr!("No read is stale, but writes and reads wait."),
            Setup { w: 2.., .. } => tr!("No read is stale, but writes wait."),
            Setup { r: 2.., .. } => tr!("No read is stale, but reads wait."),
            _ => tr!("No read is stale."),
        }
        .to_owned(),
        Finding::NoneSeen if quorums_overlap(round) == Some(false) => {
            tr!("A stale read is rare, but possible.").to_owned()
        }
        Finding::NoneSeen => tr!("No read was stale in {SEEDS} runs."),
    }
}

/// Announces the leader's crash while that waits for the next "done".
fn coming_crash(playground: &Playground, run: &dyn Run) -> Option<&'static str> {
    let is_coming = playground.situation() == Situation::LeaderCrashes
        && run.nodes().iter().all(|node| node.up);
    is_coming.then(|| match playground.setup.mode {
        Mode::Leaderless => tr!("After the next “done”, a copy will lose its disk."),
        Mode::MultiLeader => tr!("After the next “done”, a leader will crash."),
        _ => tr!("After the next “done”, the leader will crash."),
    })
}

/// The losses that the visitor has seen happen in this situation. Without a fault, only those of the last ten seconds.
fn losses_in_sight<'a>(playground: &Playground, run: &'a dyn Run) -> Vec<&'a AnyViolation> {
    let injected_ms = playground.injections.last().map_or(0, |last| last.from_ms);
    let mut since = WARM_UP.max(SimTime(1000 * injected_ms));
    if !playground.has_lasting_fault() {
        since = since.max(SimTime(run.now().0.saturating_sub(WARM_UP.0)));
    }
    Vec::from_iter(run.all_violations().iter().filter(|violation| {
        violation.promise == PromiseId::NoAckedWriteLost
            && (since..=run.now()).contains(&run.records()[violation.at.index()].at)
    }))
}

/// Whether there was a repair in the last ten seconds.
fn is_just_repaired(run: &dyn Run) -> bool {
    run.scenario().script.iter().any(|entry| {
        matches!(
            entry.does,
            Intervention::Restart(_) | Intervention::Heal { .. }
        ) && (entry.at..entry.at.after_us(WARM_UP.0)).contains(&run.now())
    })
}

/// Why requests stop, if too few copies are the reason.
fn needed_copies(playground: &Playground, round: &Scenario, finding: &Finding) -> String {
    let setup = playground.setup;
    match finding {
        Finding::NoReads if setup.r > 1 => tr!("A read needs {count} copies.", count = setup.r),
        Finding::NoWrites | Finding::NoService if setup.w > 1 && ack_rule_is_strict(round) => {
            tr!("A write needs {count} copies.", count = setup.w)
        }
        _ if round.structure.has_one_log() && round.structure.managers == 0 => {
            tr!("Only a majority can choose a new leader.").to_owned()
        }
        _ => String::new(),
    }
}

/// Whether a write never settles for fewer than W copies.
fn ack_rule_is_strict(round: &Scenario) -> bool {
    !matches!(
        round.settings.ack,
        Ack::SemiSync { .. } | Ack::InSync { .. }
    )
}

/// Says why, if the headline is about stale reads, and a fault has made them rarer.
pub(super) fn why_fewer_stale(playground: &Playground, cache: &RateCache) -> Option<&'static str> {
    let rates = cache.complete_live(playground)?;
    let fault_free = cache.complete_live(&playground.fault_free_traffic())?;
    let is_headline = rates.finding(playground.situation()).is_about_reads();
    (is_headline && rates.stale.is_clearly_below(fault_free.stale))
        .then(|| tr!("Fewer reads are stale, because fewer copies are left that can lag."))
}

/// Says both, if a fix or another setting has made a promise hold while reads stay stale.
fn kept_but_stale(playground: &Playground, rates: &LiveRates) -> Option<String> {
    let is_changed = playground.extras.iter().any(|extra| !extra.is_preset());
    let is_kept = |lane: &usize| {
        let Share { part, whole } = rates.lanes[*lane];
        is_changed && part == 0 && whole > 0
    };
    let title = |lane: usize| tr!("“{title}”", title = tr(PICTURED[lane].title()));
    let kept = Vec::from_iter((0..PICTURED.len()).filter(is_kept).map(title));
    (rates.stale.part > 0 && !kept.is_empty()).then(|| {
        tr!(
            "No read breaks {promises}. But reads still miss saved writes.",
            promises = listed(&kept)
        )
    })
}

/// Whether W + R > N. `None` if there is a leader, or if sloppy or regional quorums count otherwise.
fn quorums_overlap(round: &Scenario) -> Option<bool> {
    let settings = &round.settings;
    let is_plain = round.structure.kind == ProtocolKind::Leaderless
        && settings.sloppy.is_none()
        && [settings.write_quorum, settings.read_quorum] == [QuorumScope::All; 2];
    is_plain.then(|| settings.overlap(&round.structure))
}

/// Why reads can be stale, or why they can't.
pub(super) fn read_rule(round: &Scenario, rates: &LiveRates) -> String {
    let is_leaderless = round.structure.kind == ProtocolKind::Leaderless;
    let rule = match (quorums_overlap(round), round.settings.reads) {
        _ if is_leaderless && rates.is_never_stale => {
            tr!("W + R > N, so every read asks a copy that has the last saved write.")
        }
        (Some(false), _) => tr!("W + R ≤ N, so a read can miss every copy that has the write."),
        _ if is_leaderless && round.settings.sloppy.is_some() => {
            tr!("With a sloppy quorum, even W + R > N is no guarantee.")
        }
        (_, ReadPolicy::Leader) if rates.is_never_stale => tr!("Every read goes to the leader."),
        _ if rates.is_never_stale => tr!("A write counts as saved only when every copy has it."),
        _ if rates.stale.part == 0 => tr!("That is a count, and not a guarantee."),
        (_, ReadPolicy::Any) if !is_leaderless && write_quorum(round) > 1 => {
            tr!("A write waits for only some copies, and a read can go to another one.")
        }
        (_, ReadPolicy::Any) if !is_leaderless => {
            tr!("A read goes to any copy, so it can miss a saved write.")
        }
        _ => tr!("A stale read misses a write that was already saved."),
    };
    rule.to_owned()
}
