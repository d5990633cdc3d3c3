//! The sentences above flowing traffic: the words for a [`Headline`], and its reason.

use replication::protocol::write_wait::write_quorum;
use replication::run::Run;
use replication::scenario::{Ack, MemberWait, ProtocolKind, QuorumScope, ReadPolicy, Scenario};
use scene::narration::news;
use scene::quantity::{listed, wait_words};
use scene::{Caption, PICTURED, SceneIndex};
use text::language::sentences;
use text::{tr, trn};

use super::{Finding, Headline, LiveRates, SEEDS, lane_caption};
use crate::{Mode, Playground, RateCache, Selection, Setup, Share, Status, arrangement, harm};

/// The caption at the cursor of a round.
pub fn caption(
    status: &Status,
    selection: &Selection,
    run: &dyn Run,
    index: &SceneIndex,
    cache: &RateCache,
) -> Caption {
    let (round, faults) = (run.scenario(), news::faults(run, index));
    let rates = cache.complete_live(&status.settings);
    let (headline, reason) = match (Headline::at(status, (run, index), rates), rates) {
        (Headline::CrashWillCome, _) => (coming_crash(status.settings.setup.mode), String::new()),
        (Headline::WritesAreLost, _) if let [only] = status.losses[..] => {
            let Caption { headline, text } = harm::caption(run, index, &run.violations()[only]);
            let text = sentences(&[&*text, &faults, arrangement(round)]);
            return Caption { headline, text };
        }
        (Headline::WritesAreLost, _) => (
            trn!(
                status.losses.len(),
                "{count} saved write is lost.",
                "{count} saved writes are lost.",
                count = status.losses.len()
            ),
            String::new(),
        ),
        (Headline::Counting, _) | (_, None) => {
            (tr!("Counting stale reads…").to_owned(), String::new())
        }
        (Headline::NoLeader, Some(rates)) => {
            (tr!("Writes pause.").to_owned(), resumption(status, rates))
        }
        (Headline::WriteFailed(writer), Some(rates)) => {
            let who = round.names.client(writer);
            let headline = tr!("{who}’s last write got no “done”.");
            (headline, resumption(status, rates))
        }
        (Headline::Waits(client), Some(rates)) => {
            let who = round.names.client(client);
            let headline = tr!("{who} is still waiting for an answer.");
            (headline, resumption(status, rates))
        }
        (Headline::ReadWasStale, Some(_)) => (
            tr!("A read in this run was stale.").to_owned(),
            match status.changed_at {
                Some(_) => tr!("Just after a fault or a repair, a copy can be behind.").to_owned(),
                None => tr!("With these settings, none was in {SEEDS} other runs."),
            },
        ),
        (Headline::Now(finding) | Headline::Will(finding), Some(rates))
            if finding.is_about_reads()
                && selection.lanes.is_some()
                && let Some(of_lanes) = lane_caption::caption(
                    &selection.shown_lanes(),
                    status,
                    rates,
                    (run, index),
                ) =>
        {
            let reason = faults.is_empty().then_some(of_lanes.text);
            (of_lanes.headline, reason.unwrap_or_default())
        }
        (Headline::Now(finding), Some(rates)) => (
            present(&finding, status, rates, round),
            reason(&finding, status, rates, run, cache),
        ),
        (Headline::Will(finding), Some(rates)) => (
            prediction(&finding).unwrap_or_else(|| present(&finding, status, rates, round)),
            reason(&finding, status, rates, run, cache),
        ),
    };
    let text = sentences(&[&*faults, &reason, arrangement(round)]);
    Caption { headline, text }
}

fn present(finding: &Finding, status: &Status, rates: &LiveRates, round: &Scenario) -> String {
    match finding {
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
        Finding::NoneSeen if status.settings.has_lasting_fault() => {
            tr!("With this fault, no read was stale in {SEEDS} runs.")
        }
        Finding::NoneSeen => tr!("No read was stale in {SEEDS} runs."),
    }
}

/// `None` for a finding that claims no event.
fn prediction(finding: &Finding) -> Option<String> {
    Some(match finding {
        Finding::NoService => tr!("Writes and reads will fail.").to_owned(),
        Finding::NoWrites => tr!("Writes will fail.").to_owned(),
        Finding::NoReads => tr!("Reads will fail.").to_owned(),
        Finding::AliceCutOff => tr!("Alice’s writes will fail.").to_owned(),
        Finding::RequestsFail(percent) => tr!("{percent} of the requests will fail."),
        Finding::Stale(percent) => tr!("{percent} of all reads will be stale."),
        _ => return None,
    })
}

fn coming_crash(mode: Mode) -> String {
    match mode {
        Mode::Leaderless => tr!("After the next “done”, a copy will lose its disk."),
        Mode::MultiLeader => tr!("After the next “done”, a leader will crash."),
        _ => tr!("After the next “done”, the leader will crash."),
    }
    .to_owned()
}

/// Says that writes will go on, if they do in this run.
fn resumption(status: &Status, rates: &LiveRates) -> String {
    match rates.outage_us() {
        _ if !status.service.has_later_write => String::new(),
        Some(us @ 1..) if status.leadership.vacancy.is_some() => {
            tr!(
                "Writes will go on, usually after {time}.",
                time = wait_words(us)
            )
        }
        _ => tr!("Writes will go on.").to_owned(),
    }
}

/// The smaller line below a finding.
fn reason(
    finding: &Finding,
    status: &Status,
    rates: &LiveRates,
    run: &dyn Run,
    cache: &RateCache,
) -> String {
    let round = run.scenario();
    match finding {
        Finding::LosesWrites => tr!(
            "{count} of {SEEDS} runs lost a write.",
            count = rates.runs_with_loss
        ),
        Finding::AliceCutOff => tr!("Only the other side has enough copies.").to_owned(),
        Finding::NoService | Finding::NoWrites | Finding::NoReads => {
            needed_copies(status, round, finding)
        }
        Finding::RequestsFail(_) => String::new(),
        Finding::SurvivesCrash => match rates.outage_us() {
            Some(0) => tr!("The other copies go on without a pause.").to_owned(),
            Some(us) => tr!(
                "Such a crash usually stops writes for {time}.",
                time = wait_words(us)
            ),
            None => String::new(),
        },
        _ if status.is_recovering => String::new(),
        _ if let Some(why) = why_fewer_stale(status, cache) => why.to_owned(),
        _ if let Some(both) = kept_but_stale(&status.settings, rates) => both,
        _ if status.settings.has_lasting_fault() => String::new(),
        _ => read_rule(round, rates),
    }
}

/// Why requests stop, if too few copies are the reason.
fn needed_copies(status: &Status, round: &Scenario, finding: &Finding) -> String {
    let Setup { w, r, .. } = Setup::of(round);
    let needs_election = round.structure.kind == ProtocolKind::SingleLeader
        && round.structure.managers == 0
        && status.leadership.vacancy.is_some();
    match finding {
        Finding::NoReads if r > 1 => tr!("A read needs {count} copies.", count = r),
        Finding::NoWrites | Finding::NoService if w > 1 && ack_rule_is_strict(round) => {
            tr!("A write needs {count} copies.", count = w)
        }
        _ if needs_election => tr!("Only a majority can choose a new leader.").to_owned(),
        _ => String::new(),
    }
}

/// Whether a write never settles for fewer than W copies.
fn ack_rule_is_strict(round: &Scenario) -> bool {
    match round.settings.ack {
        _ if round.structure.kind == ProtocolKind::Leaderless => true,
        Ack::SemiSync { .. } | Ack::InSync { .. } => false,
        // A group that waits for all its members goes on without those that it has expelled.
        _ => round.settings.options.waits_for_members == MemberWait::Majority,
    }
}

/// Says why, if the headline is about stale reads, and a copy that is down has made them rarer.
pub(super) fn why_fewer_stale(status: &Status, cache: &RateCache) -> Option<&'static str> {
    let rates = cache.complete_live(&status.settings)?;
    let fault_free = cache.complete_live(&status.settings.fault_free_traffic())?;
    let is_headline = rates.finding(status.settings.situation()).is_about_reads();
    (is_headline && status.has_copy_down && rates.stale.is_clearly_below(fault_free.stale))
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
pub(crate) fn quorums_overlap(round: &Scenario) -> Option<bool> {
    let settings = &round.settings;
    let is_plain = round.structure.kind == ProtocolKind::Leaderless
        && settings.sloppy.is_none()
        && [settings.write_quorum, settings.read_quorum] == [QuorumScope::All; 2];
    is_plain.then(|| settings.overlap(&round.structure))
}

/// Why reads can be stale, or why they can't.
pub(super) fn read_rule(round: &Scenario, rates: &LiveRates) -> String {
    let is_leaderless = round.structure.kind == ProtocolKind::Leaderless;
    let Setup { n, w, r, .. } = Setup::of(round);
    let waits_for_all = rates.fewest_copies == Some(n);
    let rule = match (quorums_overlap(round), round.settings.reads) {
        (Some(true), _) if rates.is_never_stale => {
            return tr!(
                "W + R > N ({w} + {r} > {n}), so every read asks a copy with the last saved write."
            );
        }
        (Some(false), _) => {
            return tr!(
                "W + R ≤ N ({w} + {r} ≤ {n}), so a read can miss every copy with the write."
            );
        }
        _ if is_leaderless && round.settings.sloppy.is_some() => {
            tr!("With a sloppy quorum, even W + R > N is no guarantee.")
        }
        (_, ReadPolicy::Leader) if rates.is_never_stale => tr!("Every read goes to the leader."),
        _ if rates.is_never_stale && waits_for_all => {
            tr!("A write counts as saved only when every copy has it.")
        }
        _ if rates.is_never_stale => "",
        _ if rates.stale.part == 0 => tr!("That is a count, and not a guarantee."),
        _ if !is_leaderless && waits_for_all => {
            tr!("Every copy has stored a saved write, but may not show it yet.")
        }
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
