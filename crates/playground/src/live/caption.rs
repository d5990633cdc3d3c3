//! The caption above live traffic: turns the [`Headline`] that applies at the playback position into a sentence, and adds a reason.
//! [`Status`] describes the run on the screen, and [`LiveRates`] the statistics of many runs with the same settings.
//! *Live traffic* is the playground's continuous workload, in which Alice posts questions, Bob answers, and Carol reads. A
//! *round* is one scenario that the playground generates. A *promise* is a consistency guarantee. On the screen, “done” means
//! acknowledged.

use narration::quantity::rounded_duration;
use narration::{Caption, fault_captions};
use playback::episode::ALICE;
use replication::promise::Promise;
use replication::run::Run;
use replication::scenario::{Ack, MemberWait, ProtocolKind, Scenario};
use replication::trace::{Kind, Record};
use scene::SceneIndex;
use text::language::sentences;
use text::{tr, trn};

use super::{FIRST_VISIBLE, Finding, Headline, LiveRates, Outlook, SEEDS, promise_caption};
use crate::{
    Mode, RateCache, RequestOutcome, Selection, Setup, Situation, Status, arrangement_note, harm,
};

/// The caption at the cursor of a round.
pub fn caption(
    status: &Status,
    selection: &Selection,
    (run, index): (&dyn Run, &SceneIndex),
    cache: &RateCache,
) -> Caption {
    let (round, promise) = (run.scenario(), selection.chosen_promise());
    let (faults, mode) = (
        fault_captions::describe_faults(run, index),
        status.settings.setup.mode,
    );
    // `None` until all runs are measured.
    let rates = cache.complete_live(&status.settings);
    let subject = Headline::at_cursor(status, selection, run, rates);
    // If lost writes are the headline, that takes this caption. Otherwise it is added to the text below the headline.
    let mut loss = loss_caption(status, run, index);
    let (headline, reason) = match (&subject, rates) {
        (Headline::FaultWillCome(situation), _) => {
            (announce_fault(*situation, mode), String::new())
        }
        (Headline::WritesAreLost, _) => {
            let Caption { headline, text } = loss.take().unwrap_or_default();
            (headline, text)
        }
        (Headline::Counting, _) | (_, None) => {
            (tr!("Counting wrong reads…").to_owned(), String::new())
        }
        (Headline::NoLeader, Some(rates)) => (
            tr!("Writes pause.").to_owned(),
            resumption_note(status, rates),
        ),
        (Headline::WriteFailed, Some(rates)) => {
            let who = round.names.client(ALICE);
            let headline = tr!("{who}’s last write got no “done”.");
            (headline, resumption_note(status, rates))
        }
        (Headline::WriteWaits(client), Some(rates)) => {
            let who = round.names.client(*client);
            let headline = tr!("{who} is still waiting for “done”.");
            (headline, resumption_note(status, rates))
        }
        (Headline::ReadWaits(client), Some(rates)) => {
            let who = round.names.client(*client);
            let headline = tr!("{who}’s read is still waiting.");
            (headline, resumption_note(status, rates))
        }
        (Headline::Now(finding), Some(rates)) => (
            present_tense(finding, rates),
            finding_reason(finding, promise, status, rates, round),
        ),
        (Headline::Will(finding), Some(rates)) => (
            future_tense(finding).unwrap_or_else(|| present_tense(finding, rates)),
            finding_reason(finding, promise, status, rates, round),
        ),
        (Headline::Promise(outlook), Some(rates)) => {
            // The usual reason is left out while the text reports a new round, a coming fault, a cut link or a loss.
            let reason = match outlook {
                _ if status.is_new_round || status.coming.is_some() => String::new(),
                Outlook::BrokenHere if status.changed_at.is_some() => {
                    tr!("Just after a fault or a repair, a copy can be behind.").to_owned()
                }
                _ if run.links().iter().any(|link| link.cut) || loss.is_some() => String::new(),
                _ => promise_caption::reason(promise, outlook, rates, round),
            };
            (promise_caption::headline(promise, outlook), reason)
        }
    };
    let text = sentences(&[
        new_round_note(status, &subject),
        faults,
        loss.map(|loss| loss.headline).unwrap_or_default(),
        reason,
        bob_hears_alice_note(status, promise).to_owned(),
        arrangement_note(round).to_owned(),
    ]);
    Caption { headline, text }
}

/// Says that a round is new, and which fault it will meet, unless the headline does.
fn new_round_note(status: &Status, headline: &Headline) -> String {
    let begins = if !status.is_new_round {
        ""
    } else if status.has_coming_action {
        tr!("A new round has begun, and your faults will strike again.")
    } else {
        tr!("A new round has begun.")
    };
    let fault = match (headline, status.coming) {
        (Headline::FaultWillCome(_), _) | (_, None) => String::new(),
        (_, Some(coming)) => announce_fault(coming.situation, status.settings.setup.mode),
    };
    sentences(&[begins, &fault])
}

/// Describes the writes that this round has lost. A write is named only if it is Alice's only loss, and the picture has shown it.
fn loss_caption(status: &Status, run: &dyn Run, index: &SceneIndex) -> Option<Caption> {
    let violations = status.losses.iter().map(|loss| &run.violations()[*loss]);
    let lost_by_alice = |violation| {
        let write = harm::lost_post(run, violation)?.op;
        let ends_write =
            |record: &&Record| matches!(record.kind, Kind::Ended { op, .. } if op == write);
        let end = run.records().iter().find(ends_write);
        let was_visible = end.is_none_or(|end| end.at >= FIRST_VISIBLE);
        (write.client == ALICE).then_some((violation, was_visible))
    };
    let alices_losses = Vec::from_iter(violations.filter_map(lost_by_alice));
    let mut caption = match &alices_losses[..] {
        _ if status.losses.is_empty() => return None,
        [(only, was_visible)] if *was_visible => harm::caption(run, index, only),
        [] | [_] => Caption {
            headline: tr!("A saved write is lost.").to_owned(),
            text: String::new(),
        },
        _ => Caption {
            headline: trn!(
                alices_losses.len(),
                "{count} of Alice’s questions is lost.",
                "{count} of Alice’s questions are lost.",
                count = alices_losses.len()
            ),
            text: tr!("They were “done”, but the copies that go on do not have them.").to_owned(),
        },
    };
    if !status.settings.has_lasting_fault() && status.changed_at.is_some() {
        caption.text = tr!("A repair brings no lost write back.").to_owned();
    }
    Some(caption)
}

/// Explains why Bob can answer a question during a network split, although no replica on his side has it.
fn bob_hears_alice_note(status: &Status, promise: Promise) -> &'static str {
    let is_answering = status.settings.situation() == Situation::NetworkSplits
        && status.availability.last_write == Some(RequestOutcome::Succeeded);
    if promise == Promise::ConsistentPrefix && is_answering {
        tr!("Bob hears each question from Alice herself.")
    } else {
        ""
    }
}

fn present_tense(finding: &Finding, rates: &LiveRates) -> String {
    match finding {
        Finding::LosesWrites => tr!("A saved write can get lost.").to_owned(),
        Finding::NoService => tr!("Nobody can write or read.").to_owned(),
        Finding::NoWrites => tr!("Nobody can write.").to_owned(),
        Finding::NoReads => tr!("Nobody can read.").to_owned(),
        Finding::AliceCutOff => tr!("Alice can’t write.").to_owned(),
        Finding::RequestsFail(percent) => tr!("{percent} of these requests fail."),
        _ if rates.is_durable => tr!("No saved write is lost.").to_owned(),
        _ => tr!("No saved write was lost in {SEEDS} runs."),
    }
}

/// `None` for a finding that claims no event.
fn future_tense(finding: &Finding) -> Option<String> {
    Some(match finding {
        Finding::NoService => tr!("Writes and reads will fail.").to_owned(),
        Finding::NoWrites => tr!("Writes will fail.").to_owned(),
        Finding::NoReads => tr!("Reads will fail.").to_owned(),
        Finding::AliceCutOff => tr!("Alice’s writes will fail.").to_owned(),
        Finding::RequestsFail(percent) => tr!("{percent} of these requests will fail."),
        _ => return None,
    })
}

fn announce_fault(situation: Situation, mode: Mode) -> String {
    match (situation, mode) {
        (Situation::NetworkSplits, _) => tr!("The network will split."),
        (Situation::LeaderCrashes, Mode::Leaderless) => {
            tr!("Just after a “done”, a copy will lose its disk.")
        }
        (Situation::LeaderCrashes, Mode::MultiLeader) => {
            tr!("Just after a “done”, a leader will crash.")
        }
        (Situation::LeaderCrashes, _) => tr!("Just after a “done”, the leader will crash."),
        _ => tr!("A copy will go down."),
    }
    .to_owned()
}

/// Says that writes will go on, if they do in this run.
fn resumption_note(status: &Status, rates: &LiveRates) -> String {
    match rates.outage_us() {
        _ if !status.availability.has_later_write => String::new(),
        Some(us @ 1..) if status.leadership.vacancy.is_some() => {
            tr!(
                "Writes will go on, usually after {time}.",
                time = rounded_duration(us)
            )
        }
        _ => tr!("Writes will go on.").to_owned(),
    }
}

/// The smaller line below a finding.
fn finding_reason(
    finding: &Finding,
    promise: Promise,
    status: &Status,
    rates: &LiveRates,
    round: &Scenario,
) -> String {
    let goes_back = promise == Promise::MonotonicReads
        && matches!(
            Outlook::at_cursor(promise, rates, status),
            Outlook::Breaks(_)
        );
    match finding {
        Finding::LosesWrites => tr!(
            "{count} of {SEEDS} runs lost a write.",
            count = rates.runs_with_loss
        ),
        Finding::AliceCutOff => tr!("Only the other side has enough copies.").to_owned(),
        Finding::NoWrites if goes_back => {
            tr!("Only some copies show a write that is never “done”, so reads go back in time.")
                .to_owned()
        }
        Finding::NoService | Finding::NoWrites | Finding::NoReads => {
            quorum_reason(status, round, finding)
        }
        Finding::SurvivesCrash => match rates.outage_us() {
            Some(0) => tr!("The other copies go on without a pause.").to_owned(),
            Some(us) => tr!(
                "Such a crash usually stops writes for {time}.",
                time = rounded_duration(us)
            ),
            None => String::new(),
        },
        _ => String::new(),
    }
}

/// Why requests stop, if too few replicas are the reason.
fn quorum_reason(status: &Status, round: &Scenario, finding: &Finding) -> String {
    let Setup { w, r, .. } = Setup::from_scenario(round);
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

/// Whether a write never settles for fewer than W replicas.
fn ack_rule_is_strict(round: &Scenario) -> bool {
    match round.settings.ack {
        _ if round.structure.kind == ProtocolKind::Leaderless => true,
        Ack::SemiSync { .. } | Ack::InSync { .. } => false,
        // A group that waits for all its members goes on without those that it has expelled.
        _ => round.settings.options.waits_for_members == MemberWait::Majority,
    }
}
