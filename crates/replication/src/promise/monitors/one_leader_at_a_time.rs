//! One leader at a time: once a leader has acknowledged a write, no leader of a lower epoch acknowledges one.
//!
//! The promise is per partition. What counts is when the leader sends the acknowledgement, not when the client
//! gets it: other promises cover what clients see. Two replicas may *think* that they lead, as long as one of them
//! acknowledges nothing. If a system has several leaders or none, the promise stays unknown.
//!
//! The monitor keeps a high-water mark for each partition: the last `Acknowledged` record of the highest epoch so far. An
//! `Acknowledged` record of a lower epoch is a violation, as in the check of a fencing token. Any other becomes the new mark.
//! Records with epoch 0, which come from systems without leaders, are ignored.
//!
//! An *epoch* numbers the terms of leaders. A `Seq` is the number of a trace record. In the texts, "done" is an acknowledgement.

use text::language::sentences;
use text::{msg, tr};

use crate::primitives::ids::PartitionId;
use crate::promise::declaration::SearchRequest::Write;
use crate::promise::declaration::{Declaration, Declared, GlossaryEntry, SearchNeeds, SystemClass};
use crate::promise::explain::{sorted_unique, words};
use crate::promise::{Context, Monitor, Promise, RecordFilter, Violation};
use crate::scenario::{ProtocolKind, Scenario};
use crate::trace::{Kind, Record, Seq};

/// The highest epoch in which each partition has acknowledged a write.
#[derive(Clone, Debug)]
pub(crate) struct OneLeaderAtATime {
    /// By partition: the last acknowledgement in the highest epoch so far.
    highest: Vec<Option<Acknowledgement>>,
    times_tested: u32,
    /// Whether the system has one leader. If not, the promise stays unknown.
    is_single_leader: bool,
}

/// An acknowledgement by a leader.
#[derive(Clone, Copy, Debug)]
struct Acknowledgement {
    epoch: u32,
    seq: Seq,
}

/// A leader acknowledged a write after a leader of a higher epoch had.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Finding {
    higher: Acknowledgement,
    lower: Acknowledgement,
    partition: PartitionId,
}

impl OneLeaderAtATime {
    pub fn new(scenario: &Scenario) -> Self {
        OneLeaderAtATime {
            highest: vec![None; usize::from(scenario.structure.partitions)],
            times_tested: 0,
            is_single_leader: scenario.structure.kind == ProtocolKind::SingleLeader,
        }
    }
}

impl Monitor for OneLeaderAtATime {
    type Finding = Finding;
    const FILTER: RecordFilter = RecordFilter::ACKS;

    fn observe(&mut self, records: &[Record], findings: &mut Vec<Finding>) {
        let record = &records[0];
        let Kind::Acknowledged {
            partition, epoch, ..
        } = record.kind
        else {
            return;
        };
        if epoch == 0 || self.is_idle() {
            return;
        }
        self.times_tested += 1;
        let ack = Acknowledgement {
            epoch,
            seq: record.seq,
        };
        match &mut self.highest[usize::from(partition.0)] {
            Some(higher) if higher.epoch > epoch => findings.push(Finding {
                higher: *higher,
                lower: ack,
                partition,
            }),
            highest => *highest = Some(ack),
        }
    }

    fn is_idle(&self) -> bool {
        !self.is_single_leader
    }

    fn times_tested(&self) -> u32 {
        self.times_tested
    }

    fn explain(&self, finding: &Finding, ctx: &Context<'_>) -> Violation {
        let Finding {
            higher,
            lower,
            partition,
        } = *finding;
        let mut evidence = vec![higher.seq, lower.seq];
        let mut sentence = String::new();
        if let (Some(higher_record), Some(lower_record)) =
            (ctx.record(higher.seq), ctx.record(lower.seq))
            && let Kind::Acknowledged {
                node: leader,
                write: newer,
                ..
            } = higher_record.kind
            && let Kind::Acknowledged {
                node: deposed,
                write: older,
                ..
            } = lower_record.kind
        {
            let names = ctx.names();
            let mut who = tr!(
                "{replica}, leader of epoch {epoch}",
                replica = names.node(leader),
                epoch = higher.epoch
            );
            if let Some(promotion) = ctx.index.promotion(partition, higher.epoch) {
                evidence.push(promotion.seq);
                let time = words::time(ctx.time_of(promotion.seq));
                who = words::continued(
                    &who,
                    &tr!(context: "leader from this moment on", "since {time}"),
                );
            }
            sentence = sentences(&[
                tr!(
                    "{who}, said “done” for {write} at {time}.",
                    write = words::write_label(newer),
                    time = words::time(higher_record.at)
                ),
                tr!(
                    "{duration} later {replica}, still leading epoch {epoch}, said “done” for {write}.",
                    duration = words::duration(lower_record.at.since_us(higher_record.at)),
                    replica = names.node(deposed),
                    epoch = lower.epoch,
                    write = words::write_label(older),
                ),
            ]);
        }
        Violation::new(
            Promise::OneLeaderAtATime,
            lower.seq,
            sorted_unique(evidence),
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
            id: "one-leader-at-a-time", name: msg!(context: "term", "one leader at a time"), aliases: &[],
            definition: msg!("After a leader of a later epoch has said “done”, no leader of an earlier epoch says it any more. Two replicas may both believe that they lead: that alone does not break the promise."),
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
        let mut history = HistoryBuilder::new(one_leader(3));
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
        let mut history = HistoryBuilder::new(one_leader(3));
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
        let mut history = HistoryBuilder::new(leaderless(1, 1));
        let write = history.at(10).writes(ALICE, BALANCE);
        history.at(20).acknowledged(L, write, 0);
        assert_eq!(history.verdict(PROMISE).state, State::Unknown);
        let mut history = HistoryBuilder::new(many_leaders());
        let write = history.at(10).writes(ALICE, BALANCE);
        history.at(20).acknowledged(L, write, 1);
        assert_eq!(history.verdict(PROMISE).state, State::Unknown);
    }
}
