//! One leader at a time: once a leader has acknowledged a write, no leader of a lower epoch acknowledges one.
//!
//! The promise is per partition. The moment when the leader acknowledges counts, not when the client hears
//! it: other promises cover what clients see. Two replicas may *think* that they lead, as long as one of them
//! stays silent. If a system has several leaders or none, the promise stays unknown.
//!
//! The monitor keeps a high-water mark for each partition: the last `Acknowledged` record of the highest epoch so far. An
//! `Acknowledged` record of a lower epoch is a violation, as in the check of a fencing token. Any other becomes the new mark.
//! Records with epoch 0 are ignored.

use text::language::sentences;
use text::{msg, tr};

use crate::primitives::ids::PartitionId;
use crate::promise::declaration::SearchRequest::Write;
use crate::promise::declaration::{Declaration, Declared, GlossaryEntry, SearchNeeds, SystemClass};
use crate::promise::explain::evidence::in_order;
use crate::promise::explain::words;
use crate::promise::{Case, Monitor, Promise, RecordFilter, Violation};
use crate::scenario::{ProtocolKind, Scenario};
use crate::trace::{Kind, Record, Seq};

/// The highest epoch in which each partition has acknowledged a write.
#[derive(Clone, Debug)]
pub(crate) struct OneLeaderAtATime {
    /// By partition: the last acknowledgement in the highest epoch so far.
    highest: Vec<Option<Acknowledgement>>,
    checked: u32,
    /// Whether the system has one leader. If not, the promise stays unknown.
    one_leads: bool,
}

/// An acknowledgement by a leader.
#[derive(Clone, Copy, Debug)]
struct Acknowledgement {
    epoch: u32,
    acknowledged: Seq,
}

/// A leader acknowledged a write after a leader of a higher epoch had.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Finding {
    higher: Acknowledgement,
    lower: Acknowledgement,
    partition: PartitionId,
}

impl OneLeaderAtATime {
    /// A monitor that has seen nothing yet.
    pub fn new(scenario: &Scenario) -> Self {
        OneLeaderAtATime {
            highest: vec![None; usize::from(scenario.structure.partitions)],
            checked: 0,
            one_leads: scenario.structure.kind == ProtocolKind::SingleLeader,
        }
    }
}

impl Monitor for OneLeaderAtATime {
    type Finding = Finding;
    const HEARS: RecordFilter = RecordFilter::DONE;

    fn observe(&mut self, what: &[Record], found: &mut Vec<Finding>) {
        let record = &what[0];
        let Kind::Acknowledged {
            partition, epoch, ..
        } = record.kind
        else {
            return;
        };
        if epoch == 0 || self.is_idle() {
            return;
        }
        self.checked += 1;
        let said = Acknowledgement {
            epoch,
            acknowledged: record.seq,
        };
        match &mut self.highest[usize::from(partition.0)] {
            Some(higher) if higher.epoch > epoch => found.push(Finding {
                higher: *higher,
                lower: said,
                partition,
            }),
            highest => *highest = Some(said),
        }
    }

    fn is_idle(&self) -> bool {
        !self.one_leads
    }

    fn checked(&self) -> u32 {
        self.checked
    }

    fn explain(&self, finding: &Finding, case: &Case<'_>) -> Violation {
        let Finding {
            higher,
            lower,
            partition,
        } = *finding;
        let mut evidence = vec![higher.acknowledged, lower.acknowledged];
        let mut sentence = String::new();
        if let (Some(before), Some(after)) = (
            case.record(higher.acknowledged),
            case.record(lower.acknowledged),
        ) && let Kind::Acknowledged {
            node: leader,
            write: newer,
            ..
        } = before.kind
            && let Kind::Acknowledged {
                node: deposed,
                write: older,
                ..
            } = after.kind
        {
            let names = case.names();
            let mut who = tr!(
                "{replica}, leader of epoch {epoch}",
                replica = names.node(leader),
                epoch = higher.epoch
            );
            if let Some(promotion) = case.index.promotion(partition, higher.epoch) {
                evidence.push(promotion.seq);
                let time = words::moment(case.at(promotion.seq));
                who = words::continued(
                    &who,
                    &tr!(context: "leader from this moment on", "since {time}"),
                );
            }
            sentence = sentences(&[
                tr!(
                    "{who}, said “done” for {write} at {time}.",
                    write = words::chip(newer),
                    time = words::moment(before.at)
                ),
                tr!(
                    "{duration} later {replica}, still leading epoch {epoch}, said “done” for {write}.",
                    duration = words::span(after.at.since_us(before.at)),
                    replica = names.node(deposed),
                    epoch = lower.epoch,
                    write = words::chip(older),
                ),
            ]);
        }
        Violation::new(
            Promise::OneLeaderAtATime,
            lower.acknowledged,
            in_order(evidence),
            tr!("Two leaders said “done”").to_owned(),
            sentence,
        )
    }
}

#[rustfmt::skip]
impl Declared for OneLeaderAtATime {
    const PROMISE: Declaration = Declaration {
        title: msg!("One leader at a time"),
        meaning: msg!("Only one leader says “done”."),
        term: GlossaryEntry {
            id: "one-leader-at-a-time", name: msg!(context: "term", "one leader at a time"), also: &[],
            means: msg!("After a leader of a later epoch has said “done”, no leader of an earlier epoch says it any more. Two replicas may both believe that they lead: that alone does not break the promise."),
        },
        tested_by: "A leader says “done”, in a system with a single leader.",
        details: &[
            "It is judged for each partition.",
            "If only the old leader takes writes, it is kept, although these writes will be lost.",
        ],
        source: None,
        story: "split-brain",
        harm: msg!("An old leader still said “done”, although a new one had taken its place."),
        harm_to_reader: None,
        counted: ["“done”", "“done”s"],
        tally: "{share} by a replaced leader",
        fixes: &[
            ("fencing", msg!("A leader stops by itself if no majority answers it. The new leader waits until then.")),
            ("steps_down", msg!("A leader that is cut off stops at about the time of the failover. But a paused one notices nothing.")),
            ("majority_promotion", msg!("A majority can’t choose two leaders for one epoch. But the old leader still does not know that it was replaced.")),
            ("quorum", msg!("A leader that reaches no majority can’t say “done”.")),
            ("quorum_and_fencing", msg!("A leader that reaches no majority can’t say “done”, and stops by itself.")),
            ("sync", msg!("A leader that can’t reach every follower can’t say “done”.")),
            ("semi_sync", msg!("A leader that reaches no follower waits. But after a while it stops waiting.")),
            ("more_managers", msg!("A leader keeps its place if only one manager can’t reach it. But if most can’t, there may still be two leaders.")),
            ("patience", msg!("A leader that is only slow keeps its place.")),
        ],
        search: Some(SearchNeeds { system: SystemClass::SingleLeader, clients: [&[Write(1)], &[Write(2)]] }),
    };
}

#[cfg(test)]
mod tests {
    use crate::promise::tests::histories::*;
    use crate::promise::{Promise, State};

    const PROMISE: Promise = Promise::OneLeaderAtATime;

    #[test]
    fn done_from_a_lower_epoch_after_done_from_a_higher_one_breaks_it() {
        let mut history = HistoryBuilder::of(one_leader(3));
        let writes = [ALICE, BOB].map(|client| history.at(4_200).writes(client, BALANCE));
        history.at(4_350).promoted(F1, 2, 0);
        history.at(5_000).acknowledged(F1, writes[0], 2);
        history.at(5_210).acknowledged(L, writes[1], 1);
        let violation = history.violation(PROMISE);
        assert_eq!(violation.title, "Two leaders said “done”");
        assert_eq!(
            violation.sentence,
            "F1, leader of epoch 2 since 4.350 s, said “done” for #1 at 5.000 s. 210 ms later L, still leading \
             epoch 1, said “done” for #2."
        );
    }

    #[test]
    fn a_deposed_leader_that_spoke_first_or_of_another_partition_keeps_it() {
        let mut history = HistoryBuilder::of(one_leader(3));
        let [first, second] = [ALICE, BOB].map(|client| history.at(10).writes(client, BALANCE));
        let other = history.writes(CAROL, PHOTO);
        history.at(20).promoted(F1, 2, 0);
        history.at(30).acknowledged(L, first, 1);
        history.at(40).acknowledged(F1, second, 2);
        history.at(50).acknowledged(L, other, 1);
        let verdict = history.verdict(PROMISE);
        assert_eq!((verdict.state, verdict.checked), (State::Kept, 3));
    }

    #[test]
    fn where_nobody_leads_or_several_do_it_is_unknown() {
        let mut history = HistoryBuilder::of(leaderless(1, 1));
        let write = history.at(10).writes(ALICE, BALANCE);
        history.at(20).acknowledged(L, write, 0);
        assert_eq!(history.verdict(PROMISE).state, State::Unknown);
        let mut history = HistoryBuilder::of(many_leaders());
        let write = history.at(10).writes(ALICE, BALANCE);
        history.at(20).acknowledged(L, write, 1);
        assert_eq!(history.verdict(PROMISE).state, State::Unknown);
    }
}
