//! Each claim about the cursor agrees with the trace up to there.

use std::collections::{BTreeMap, BTreeSet};

use narration::Caption;
use playback::episode::{ALICE, BOB};
use playground::ModeRows;
use playground::live::{FIRST_VISIBLE, Finding, Headline, LiveRates, Outlook};
use replication::primitives::ids::{ClientId, NodeId, OpId};
use replication::scenario::ProtocolKind;
use replication::scenario::presets::presets;
use replication::trace::{Action, Outcome, Record};
use run_index::{READ_PROMISES, ReplicaRole, Vacancy};
use scene::SceneIndex;
use scene::traffic::is_drawn_read;
use test_support::Random;

use super::captions::{said, watch};
use super::live::live;
use super::*;

/// What some records say, read without the product's views.
#[derive(Default)]
struct Trace {
    down: BTreeSet<NodeId>,
    wiped: BTreeSet<NodeId>,
    is_cut: bool,
    changed_at: SimTime,
    /// The requests that are under way, and when they began.
    pending: Vec<(OpId, SimTime)>,
    /// For each partition and running copy that believes that it leads: its epoch.
    terms: BTreeMap<(u8, NodeId), u32>,
    /// The requests that have ended: whether each is a write, its client, and whether it succeeded.
    requests: Vec<(bool, ClientId, bool)>,
}

impl Trace {
    fn of(records: &[Record]) -> Self {
        let (mut trace, mut writes) = (Trace::default(), Vec::<OpId>::new());
        for record in records {
            let faults = (trace.down.len(), trace.is_cut);
            match record.kind {
                Kind::Crashed { node, disk_lost } => {
                    trace.down.insert(node);
                    trace.wiped.extend(disk_lost.then_some(node));
                    trace.terms.retain(|(_, leader), _| *leader != node);
                }
                Kind::Restarted { node } => {
                    trace.down.remove(&node);
                    trace.wiped.remove(&node);
                }
                Kind::Cut { .. } => trace.is_cut = true,
                Kind::Healed { .. } => trace.is_cut = false,
                Kind::Promoted {
                    node,
                    partition,
                    epoch,
                    ..
                } => _ = trace.terms.insert((partition.0, node), epoch),
                Kind::SteppedDown {
                    node, partition, ..
                } => _ = trace.terms.remove(&(partition.0, node)),
                Kind::Invoked { op, action } => {
                    trace.pending.push((op, record.at));
                    writes.extend(matches!(action, Action::Write { .. }).then_some(op));
                }
                Kind::Ended { op, outcome } => {
                    trace.pending.retain(|(other, _)| *other != op);
                    let succeeded = matches!(outcome, Outcome::Written { .. } | Outcome::Answered);
                    (trace.requests).push((writes.contains(&op), op.client, succeeded));
                }
                _ => {}
            }
            if faults != (trace.down.len(), trace.is_cut) {
                trace.changed_at = record.at;
            }
        }
        trace
    }

    fn leader(&self, partition: u8) -> Option<NodeId> {
        let terms = self.terms.iter().filter(|((of, _), _)| *of == partition);
        let ((_, leader), _) = terms.max_by_key(|(_, epoch)| **epoch)?;
        Some(*leader)
    }

    fn has_failed(&self, is_write: bool, client: Option<ClientId>) -> bool {
        let mut requests = self.requests.iter().rev();
        let last = requests.find(|it| it.0 == is_write && client.is_none_or(|own| own == it.1));
        last.is_some_and(|(.., succeeded)| !succeeded)
    }
}

fn random_traffic(random: &mut Random) -> Playground {
    let mut playground = live("").with_seed(random.below(1000).into());
    playground = playground.in_mode(Mode::ALL[random.below(6) as usize]);
    if random.percent(30) {
        let all = presets();
        let preset = &all[random.below(all.len() as u32) as usize];
        playground = playground.with_preset(preset).unwrap();
    }
    for parameter in [Parameter::Copies, Parameter::Write, Parameter::Lag] {
        let [first, _, last] = playground.setup.slider_range(parameter);
        if random.percent(40) {
            let last = if parameter == Parameter::Lag {
                15
            } else {
                last.min(7)
            };
            playground = playground.with_slider(parameter, random.between(first, last));
        }
    }
    let mut at_ms = 9_000;
    for _ in 0..random.between(1, 4) {
        at_ms += u64::from(random.between(50, 6_000));
        let situation = Situation::ALL[random.below(4) as usize];
        playground = playground.with_injection(situation, SimTime(1000 * at_ms));
    }
    // Without this setting, each partition elects its own leader.
    if playground.extras.is_empty() && random.percent(30) {
        let separate = vec![("/protocol/shares_leader".to_owned(), json!(false))];
        playground.extras.push(Extra::from_settings(separate));
    }
    playground
}

fn check_situation(status: &Status, trace: &Trace, future: &[Record]) {
    let expected = match trace {
        _ if trace.is_cut => Situation::NetworkSplits,
        _ if !trace.wiped.is_empty() => Situation::LeaderCrashes,
        _ if !trace.down.is_empty() => Situation::FollowerDown,
        _ => Situation::NothingFails,
    };
    assert_eq!(status.settings.situation(), expected);
    assert_eq!(status.has_copy_down, !trace.down.is_empty());
    let Some(coming) = status.coming else {
        return assert_eq!(
            status.selected_situation.unwrap_or(Situation::NothingFails),
            expected
        );
    };
    assert_eq!(expected, Situation::NothingFails);
    assert_eq!(
        status.selected_situation,
        coming.is_imminent.then_some(coming.situation)
    );
    let strikes = |record: &Record| match record.kind {
        Kind::Crashed { disk_lost, .. } => {
            disk_lost == (coming.situation == Situation::LeaderCrashes)
        }
        Kind::Cut { .. } => coming.situation == Situation::NetworkSplits,
        _ => false,
    };
    assert!(future.iter().any(strikes));
}

fn check_leaders(status: &Status, trace: &Trace, run: &dyn Run, index: &SceneIndex) {
    let leaders =
        Vec::from_iter((0..run.scenario().structure.partitions).map(|it| trace.leader(it)));
    let vacancy = match leaders.iter().filter(|leader| leader.is_none()).count() {
        0 => None,
        count if count == leaders.len() => Some(Vacancy::Total),
        _ => Some(Vacancy::Partial),
    };
    assert_eq!(status.leadership.vacancy, vacancy);
    let names = narration::stage_names(run, index);
    for (node, role) in (0..).map(NodeId).zip(&status.leadership.roles) {
        let led = leaders.iter().filter(|it| **it == Some(node)).count();
        let believes = trace.terms.keys().any(|(_, leader)| *leader == node);
        let (is_true, allowed): (bool, &[&str]) = match role {
            ReplicaRole::Leader => (led == leaders.len(), &["Leader", "New leader"]),
            ReplicaRole::PartitionLeader(partition) => (
                led == 1 && leaders[usize::from(partition.0)] == Some(node),
                &[["Question leader", "Answer leader"][usize::from(partition.0)]],
            ),
            ReplicaRole::CrashedLeader => (
                trace.down.contains(&node) && vacancy == Some(Vacancy::Total),
                &["Leader", "New leader"],
            ),
            ReplicaRole::Deposed => (led == 0 && believes, &["Old leader"]),
            ReplicaRole::Follower => (!believes, &["Old leader", "Follower"]),
        };
        let name = &names.nodes[usize::from(node.0)];
        assert!(is_true, "{name} is {role:?}");
        assert!(
            allowed.iter().any(|it| name.starts_with(it)),
            "{name} is {role:?}"
        );
    }
}

fn check_headline(
    headline: &Headline,
    chosen: &Card,
    status: &Status,
    trace: &Trace,
    run: &dyn Run,
) {
    let is_past_loss = |number: &usize| {
        let violation = &run.violations()[*number];
        violation.promise == Promise::NoAckedWriteLost && violation.at.index() < run.happened()
    };
    let losses = Vec::from_iter((0..run.violations().len()).filter(is_past_loss));
    assert_eq!(status.losses, losses);
    let is_true = match headline {
        Headline::FaultWillCome(situation) => status.selected_situation == Some(*situation),
        Headline::WritesAreLost => !losses.is_empty(),
        Headline::NoLeader => status.leadership.vacancy.is_some(),
        Headline::WriteFailed | Headline::Now(Finding::NoWrites) => {
            trace.has_failed(true, Some(ALICE))
        }
        Headline::Now(Finding::NoService) => {
            trace.has_failed(true, Some(ALICE)) && trace.has_failed(false, None)
        }
        Headline::Now(Finding::NoReads) => trace.has_failed(false, None),
        Headline::Now(Finding::AliceCutOff) => trace.is_cut && trace.has_failed(true, Some(ALICE)),
        Headline::Now(Finding::SurvivesCrash) => !trace.wiped.is_empty() && losses.is_empty(),
        Headline::Will(_) => trace.changed_at > SimTime::ZERO,
        Headline::WriteWaits(client) | Headline::ReadWaits(client) => (trace.pending.iter())
            .any(|(op, start)| op.client == *client && start.after_us(1_000_000) <= run.now()),
        // This is about other runs, and must give way to a loss in this one.
        Headline::Now(Finding::LosesWrites) => !status.has_new_loss,
        Headline::Now(Finding::RequestsFail(_)) => {
            !status.settings.has_lasting_fault() || trace.requests.iter().any(|(.., ok)| !ok)
        }
        Headline::Promise(outlook) => {
            let is_ticked = *outlook == Outlook::Guaranteed;
            outlook.is_broken() == (chosen.verdict == CardVerdict::Broken)
                && is_ticked == (chosen.verdict == CardVerdict::Guaranteed)
        }
        Headline::Now(Finding::Stale(_) | Finding::NeverStale | Finding::NoneSeen)
        | Headline::Counting => false,
    };
    assert!(is_true, "{headline:?}");
}

/// A ✓ has no violation in the whole run, "kept so far" has none in the picture, and "broken" has one since the last fault.
fn check_cards(cards: &[Card], trace: &Trace, run: &dyn Run) {
    for card in cards {
        let violations = run.violations().iter().enumerate();
        let own = violations.filter(|(_, violation)| violation.promise == card.promise);
        let has_drawn = |from: SimTime| {
            own.clone().any(|(number, violation)| {
                is_drawn_read(run, violation)
                    && (from..=run.now()).contains(&violation_time(run, number))
            })
        };
        let is_true = match card.verdict {
            CardVerdict::Guaranteed => own.clone().next().is_none(),
            CardVerdict::Lucky | CardVerdict::Untested => !has_drawn(FIRST_VISIBLE),
            CardVerdict::Broken if card.rate == "broken in this run" => has_drawn(FIRST_VISIBLE),
            CardVerdict::Broken if card.rate.starts_with("broken in") => {
                trace.changed_at == SimTime::ZERO || has_drawn(trace.changed_at)
            }
            CardVerdict::Broken => trace.changed_at > SimTime::ZERO,
        };
        assert!(is_true, "{card:?}");
    }
}

#[test]
fn each_claim_agrees_with_the_trace_up_to_the_cursor() {
    let mut kinds = BTreeSet::new();
    for seed in test_support::sweep(0..200) {
        let mut random = Random::of(seed << 16);
        let playground = random_traffic(&mut random);
        let (mut run, mut index) = (playground.run(), SceneIndex::new());
        index.update(run.as_ref());
        let mut cache = RateCache::default();
        for step in 0..24 {
            let at_ms = 10_000 + 800 * step + u64::from(random.below(800));
            println!("{}&at={at_ms}", Address::from_playground(&playground));
            run.seek(SimTime(1000 * at_ms));
            let run = run.as_ref();
            let (past, future) = run.records().split_at(run.happened());
            let (status, trace) = (Status::at_cursor(&playground, run, &index), Trace::of(past));
            check_situation(&status, &trace, future);
            if run.scenario().structure.kind == ProtocolKind::SingleLeader {
                check_leaders(&status, &trace, run, &index);
            }
            if cache.live(&status.settings).is_none() {
                let first = cache.next_batch(&status.settings).unwrap();
                cache.add(&first, first.measure());
            }
            let rates = cache.live(&status.settings).unwrap();
            let selection = Selection {
                promise: Some(READ_PROMISES[random.below(3) as usize]),
                ..Selection::default()
            };
            let cards = playground::live::cards(&status, &selection, run, &cache, &[]);
            check_cards(&cards, &trace, run);
            let table = ModeRows::at_cursor(&status, &selection, &cache);
            let row = (table.rows.iter()).find(|row| row.mode == playground.setup.mode);
            let rate = row.unwrap().cells[1].as_ref().unwrap();
            let is_kept = (run.violations().iter())
                .all(|violation| violation.promise != selection.chosen_promise());
            assert!(is_kept || rate.label != "never", "{rate:?}");
            let headline = Headline::at_cursor(&status, &selection, run, Some(rates));
            let chosen = cards.iter().find(|card| card.is_chosen).unwrap();
            check_headline(&headline, chosen, &status, &trace, run);
            kinds.extend(format!("{headline:?}").split('(').next().map(str::to_owned));
        }
    }
    assert!(kinds.len() >= 5, "{kinds:?}");
}

#[test]
fn arranged_is_said_exactly_when_a_message_is_held_up() {
    let mut counts = [0; 2];
    for (mode, scene) in ["async", "majority", "leaderless", "multi-leader"]
        .into_iter()
        .flat_map(|mode| ["nothing-fails", "two-reads", "chat"].map(|scene| (mode, scene)))
    {
        for arranged in [0, 1] {
            let link = format!("mode={mode}&whatif={scene}&arranged={arranged}");
            let round = linked(&link).unwrap().scenario();
            let free = round.with("/deliveries", json!([])).unwrap();
            let is_held_up = whole(&round).records() != whole(&free).records();
            counts[usize::from(is_held_up)] += 1;
            for at in [ROUND_START, SimTime(u64::MAX)] {
                let text = said(&watch(&round, at)).text;
                assert_eq!(text.contains("arranged"), is_held_up, "{link}: {text}");
            }
        }
    }
    assert!(counts.iter().all(|count| *count > 0), "{counts:?}");
}

#[test]
fn a_stand_in_counts_towards_w_and_couchdb_hides_a_payment() {
    let at_end = |link: &str| watch(&linked(link).unwrap().scenario(), SimTime(u64::MAX));
    let stage = at_end("preset=dynamo&whatif=network-splits")
        .with_run(|run, index| scene::stage(run, index, 1440.0, 590.0, None));
    assert!(format!("{stage:?}").contains("W + R > N"));
    let caption = said(&at_end("preset=couchdb&whatif=two-pay"));
    assert_eq!(caption.headline, "One payment hides the other.");
}

#[test]
fn a_discarded_write_takes_no_effect_and_a_repair_releases_the_button() {
    let link =
        "mode=semi-sync&whatif=network-splits&do=(heal:L,from:F2,during:write,wait_us:8461210)";
    let playground = linked(link).unwrap();
    let film = watch(&playground.scenario(), SimTime(u64::MAX));
    let Caption { headline, text } = said(&film);
    assert_eq!(headline, "Alice gets no answer.");
    assert!(!text.contains("may still"), "{text}");
    let status = film.with_run(|run, index| Status::at_cursor(&playground, run, index));
    assert_eq!(status.selected_situation, None);
}

#[test]
fn a_picture_without_bob_does_not_name_him() {
    let playground = live("mode=majority&fault=leader-crashes");
    let rates = LiveRates::measure(&playground.with_lasting_faults(), 1);
    let names_bob = |promise| {
        let (mut run, mut index) = (playground.run(), SceneIndex::new());
        index.update(run.as_ref());
        let selection = Selection {
            promise: Some(promise),
            ..Selection::default()
        };
        (10_000..16_000).step_by(100).any(|at_ms| {
            run.seek(SimTime(1000 * at_ms));
            let status = Status::at_cursor(&playground, run.as_ref(), &index);
            Headline::at_cursor(&status, &selection, run.as_ref(), Some(&rates))
                == Headline::WriteWaits(BOB)
        })
    };
    assert_eq!(READ_PROMISES.map(names_bob), [false, true, true]);
}
