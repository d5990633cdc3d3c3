//! Looks back into the trace: which replicas answered a read, and what happened to a write or to a message.
//!
//! It says only what the trace proves. It looks back only a limited number of records, so that a run with
//! very many violations stays cheap. If it reaches the limit, it leaves the cause out and never guesses.

use smallvec::SmallVec;

use crate::primitives::ids::{
    Change, Held, KeyId, NodeId, OpId, PartitionId, Place, Places, Position, Version, WriteId,
    covers,
};
use crate::primitives::ordered::sort_by_key;
use crate::primitives::time::SimTime;
use crate::promise::explain::diagnosis::tolerated_lag_us;
use crate::promise::explain::words;
use crate::promise::read_value::{self, Shown};
use crate::scenario::{Names, ProtocolKind, Scenario};
use crate::trace::{Action, Kind, MessageKind, Outcome, Record, Seq};

/// The largest number of records that one look back visits.
pub(crate) const STEPS_MAX: usize = 4_000;

/// Everything that is needed to explain a violation.
#[derive(Clone, Copy, Debug)]
pub struct Case<'a> {
    /// The records up to the one that completes the violation, which is included.
    pub trace: &'a [Record],
    /// Where to look in them.
    pub index: &'a Index,
    /// The scenario of the run.
    pub scenario: &'a Scenario,
}

/// Finds records quickly: for each replica and log, those that tell what it has of the log.
#[derive(Clone, Debug)]
pub struct Index {
    partitions: usize,
    /// By write, from #1.
    writes: Vec<Write>,
    /// By node and partition: what was sent to the node, and what happened to it there.
    replicas: Vec<Vec<Seq>>,
    /// By partition.
    promotions: Vec<Vec<Promotion>>,
    /// By partition: each change of the followers that a leader waits for.
    sets: Vec<Vec<Seq>>,
    /// Each record that sets a clock.
    skews: Vec<Seq>,
    /// Each record that drops or delays a message.
    disturbed: Vec<Seq>,
    /// Each record that cuts or heals links.
    cuts: Vec<Seq>,
    /// Each record that crashes or restarts a node.
    crashes: Vec<Seq>,
    /// See [`tolerated_lag_us`]. It is read from the document, which is too slow for each violation.
    pub(super) tolerated_lag_us: u64,
}

/// The records that begin and acknowledge a write.
#[derive(Clone, Copy, Debug, Default)]
struct Write {
    invoked: Option<Seq>,
    acknowledged: Option<Seq>,
}

/// A replica became leader.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Promotion {
    /// The new leader.
    pub node: NodeId,
    /// Its epoch.
    pub epoch: u32,
    /// The record that says so.
    pub seq: Seq,
    /// Whether it had the highest epoch so far. If not, it comes too late and leads nobody.
    pub is_highest: bool,
    /// The record in which it crashed or stepped down.
    ended: Option<Seq>,
}

/// A replica at a moment: usually when it looks up a key for a read.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Look {
    /// The replica.
    pub node: NodeId,
    /// The record of that moment.
    pub served: Seq,
}

/// The answer to a read.
#[derive(Clone, Copy, Debug)]
struct Answer {
    by: NodeId,
    sent: Seq,
    delivered: Seq,
}

/// A replica's response to a coordinator.
#[derive(Clone, Copy, Debug)]
struct Response {
    /// The delivery of the request.
    request: Seq,
    sent: Seq,
    delivered: Seq,
}

impl<'a> Case<'a> {
    /// The record with this number, if the trace has it.
    pub(crate) fn record(&self, seq: Seq) -> Option<&'a Record> {
        find(self.trace, seq)
    }

    pub(crate) fn names(&self) -> &'a Names {
        &self.scenario.names
    }

    /// The time of a record that must be in the trace.
    pub(crate) fn at(&self, seq: Seq) -> SimTime {
        self.record(seq)
            .expect("findings and indices name records of the trace")
            .at
    }

    /// The write and what it does, from the record of its invocation.
    pub(crate) fn write(&self, invoked: Seq) -> Option<(WriteId, KeyId, Change)> {
        match self.record(invoked)?.kind {
            Kind::Invoked {
                action: Action::Write { write, key, change },
                ..
            } => Some((write, key, change)),
            _ => None,
        }
    }

    /// The write in words, as `words::write` puts it. If its invocation is unknown, only its number.
    pub(crate) fn write_in_words(&self, write: WriteId, invoked: Seq) -> String {
        match self.write(invoked) {
            Some((write, key, change)) => words::write(self.names(), write, key, change),
            None => words::chip(write).to_string(),
        }
    }

    /// The values that a read returned for a key.
    pub(crate) fn held(&self, shown: Shown) -> impl Iterator<Item = Held> + use<'a> {
        let trace = self.trace;
        let records = shown.seqs().filter_map(move |seq| find(trace, seq));
        records.filter_map(read_value::held_in)
    }

    /// The replicas whose answers were shown to the client, in the order in which they looked the key up.
    /// Also the records which prove that the coordinator had the answers of those whose own value was not
    /// shown.
    ///
    /// With one leader, this is the replica that answered. In a leaderless system, these are all replicas
    /// whose responses had arrived when the coordinator answered.
    pub(crate) fn looks(&self, shown: Shown) -> (SmallVec<Look, 3>, SmallVec<Seq, 4>) {
        let (mut looks, mut routes) = (SmallVec::new(), SmallVec::new());
        let Some(saw) = self.record(shown.last) else {
            return (looks, routes);
        };
        let Kind::Saw { op, key, from, .. } = saw.kind else {
            return (looks, routes);
        };
        let is_shown = |held: Held| {
            let mut shown = self.held(shown);
            shown.any(|shown| covers(shown.version, held.version))
        };
        let answer = self.answer(op, saw.seq);
        let leaderless = self.scenario.structure.kind == ProtocolKind::Leaderless;
        // The responses that had arrived.
        let mut heard: Vec<Response> = Vec::new();
        // Each look, with the records of its response if the value shown does not prove it.
        let mut found: SmallVec<(Look, Option<[Seq; 2]>), 3> = SmallVec::new();
        // Whether everything that the last of them served was shown to the client.
        let mut all_shown = true;
        for record in self.back_from(answer.map_or(saw.seq, |answer| answer.sent)) {
            match record.kind {
                Kind::Invoked { op: begun, .. } if begun == op => break,
                Kind::Served {
                    node,
                    op: served,
                    key: of,
                    held,
                } if served == op && of == key => {
                    let route = || {
                        let response = heard
                            .iter()
                            .find(|response| Some(response.request) == record.cause);
                        match answer.filter(|answer| answer.by == node) {
                            Some(answer) => Some([answer.sent, answer.delivered]),
                            None => Some([response?.sent, response?.delivered]),
                        }
                    };
                    // A response that came after the R-th may hold something newer, but it did not count.
                    // Siblings are served one after another, and the first of them sets the moment.
                    if let Some((look, _)) = found.last_mut()
                        && look.node == node
                        && look.served.0 == record.seq.0 + 1
                    {
                        look.served = record.seq;
                        all_shown &= is_shown(held);
                        continue;
                    }
                    let route = match node == from {
                        true => None,
                        false if leaderless => match route() {
                            None => continue,
                            route => route,
                        },
                        false => continue,
                    };
                    if !all_shown {
                        found.pop();
                    }
                    all_shown = is_shown(held);
                    let served = record.seq;
                    found.push((Look { node, served }, route));
                }
                // In systems with a leader, only one replica answers. Earlier records are from before it
                // looked the key up.
                _ if !leaderless && !found.is_empty() && all_shown => break,
                Kind::Delivered if leaderless => heard.extend(self.response(record, op)),
                _ => {}
            }
        }
        if !all_shown {
            found.pop();
        }
        for (look, route) in found.into_iter().rev() {
            looks.push(look);
            routes.extend(route.into_iter().flatten());
        }
        (looks, routes)
    }

    /// The answer that brought this record of a seen value.
    fn answer(&self, op: OpId, saw: Seq) -> Option<Answer> {
        for record in self.back_from(saw) {
            match record.kind {
                Kind::Invoked { op: begun, .. } if begun == op => return None,
                Kind::Delivered => {
                    let sent = record.cause.and_then(|sent| self.record(sent));
                    if let Some(sent) = sent
                        && let Kind::Sent {
                            message: MessageKind::Answer,
                            from: Place::Node(by),
                            carries,
                            ..
                        } = sent.kind
                        && carries.op == Some(op)
                    {
                        return Some(Answer {
                            by,
                            sent: sent.seq,
                            delivered: record.seq,
                        });
                    }
                }
                _ => {}
            }
        }
        None
    }

    /// The response to this read, if this is its delivery.
    fn response(&self, delivered: &Record, op: OpId) -> Option<Response> {
        let sent = self.record(delivered.cause?)?;
        match sent.kind {
            Kind::Sent {
                message: MessageKind::Fetched,
                carries,
                ..
            } if carries.op == Some(op) => Some(Response {
                request: sent.cause?,
                sent: sent.seq,
                delivered: delivered.seq,
            }),
            _ => None,
        }
    }

    /// The last record before `before` in which somebody dropped or delayed this message.
    pub(crate) fn disturbed(&self, sent: Seq, before: Seq) -> Option<&'a Record> {
        let disturbed = self.index.disturbed.iter().rev();
        disturbed
            .filter(|seq| **seq < before)
            .filter_map(|seq| self.record(*seq))
            .find(|record| record.cause == Some(sent))
    }

    /// Whether a message arrived at `at` or later. If it would have arrived earlier without a delay, the
    /// inner value is the record of that delay.
    pub(crate) fn arrived_by(&self, sent: Seq, at: SimTime, before: Seq) -> Option<Option<Seq>> {
        let Kind::Sent { arrives, .. } = self.record(sent)?.kind else {
            return None;
        };
        if arrives >= Some(at) {
            return Some(None);
        }
        let disturbed = self.disturbed(sent, before)?;
        match disturbed.kind {
            Kind::Delayed { ends } if ends >= at => Some(Some(disturbed.seq)),
            _ => None,
        }
    }

    /// Whether a message was delivered between two records.
    pub(crate) fn delivered_since(&self, after: Seq, sent: Seq, before: Seq) -> bool {
        self.back_from(before)
            .take_while(|record| record.seq > after)
            .any(|record| record.cause == Some(sent) && matches!(record.kind, Kind::Delivered))
    }

    /// The first promotion between two records whose leader missed an entry of a lower epoch.
    pub(crate) fn left_behind(
        &self,
        partition: PartitionId,
        position: Position,
        after: Seq,
        before: Seq,
    ) -> Option<Seq> {
        self.index.promotions[usize::from(partition.0)]
            .iter()
            .filter(|promotion| promotion.is_highest && promotion.epoch > position.epoch)
            .filter(|promotion| after < promotion.seq && promotion.seq < before)
            .find(|promotion| !self.had(promotion.node, partition, position, after, promotion.seq))
            .map(|promotion| promotion.seq)
    }

    /// Whether a replica had an entry in its log just before a record. If the trace does not tell, yes.
    fn had(
        &self,
        node: NodeId,
        partition: PartitionId,
        position: Position,
        after: Seq,
        before: Seq,
    ) -> bool {
        let (mut in_memory, mut on_disk) = (false, false);
        for (step, record) in self.of_replica(node, partition, after, before).enumerate() {
            if step == STEPS_MAX {
                return true;
            }
            match record.kind {
                Kind::Appended { position: at, .. } if at == position => in_memory = true,
                Kind::Persisted { position: at, .. } if at == position => on_disk = true,
                Kind::Discarded { position: at, .. } if at == position => {
                    (in_memory, on_disk) = (false, false)
                }
                Kind::Crashed {
                    disk_lost: true, ..
                }
                | Kind::Restored { .. } => (in_memory, on_disk) = (false, false),
                Kind::Crashed { .. } => in_memory = false,
                _ => {}
            }
        }
        in_memory || on_disk
    }

    /// The record in which a replica wrote a write to its disk.
    pub(crate) fn persisted(
        &self,
        node: NodeId,
        (write, key): (WriteId, KeyId),
        before: Seq,
    ) -> Option<Seq> {
        let partition = self.scenario.partition_of(key);
        self.of_replica(node, partition, self.index.invoked(write)?, before)
            .take(STEPS_MAX)
            .find(|record| match record.kind {
                Kind::Persisted { write: of, .. } => of == Some(write),
                Kind::Stored { write: of, .. } => of == write,
                _ => false,
            })
            .map(|record| record.seq)
    }

    /// The last crash between two records from which a replica has not recovered: it lost its disk, or it has
    /// not been restarted.
    pub(crate) fn crashed(
        &self,
        node: NodeId,
        partition: PartitionId,
        after: Seq,
        before: Seq,
    ) -> Option<Seq> {
        let mut restarted = false;
        let records = self.of_replica(node, partition, after, before).rev();
        for record in records.take(STEPS_MAX) {
            match record.kind {
                Kind::Crashed { disk_lost, .. } if disk_lost || !restarted => {
                    return Some(record.seq);
                }
                Kind::Restarted { .. } => restarted = true,
                _ => {}
            }
        }
        None
    }

    /// The crash of a node that was down just before a record.
    pub(crate) fn down_since(&self, of: NodeId, before: Seq) -> Option<Seq> {
        self.latest(&self.index.crashes, before)
            .find_map(|record| match record.kind {
                Kind::Crashed { node, .. } if node == of => Some(Some(record.seq)),
                Kind::Restarted { node } if node == of => Some(None),
                _ => None,
            })?
    }

    /// The record that cut the link from one node to another, if it was still cut just before a record.
    pub(crate) fn cut_since(&self, link: [NodeId; 2], before: Seq) -> Option<Seq> {
        let [sender, receiver] = link.map(Place::Node);
        let joins = |from: Places, to: Places| from.contains(sender) && to.contains(receiver);
        self.latest(&self.index.cuts, before)
            .find_map(|record| match record.kind {
                Kind::Cut {
                    from,
                    to,
                    both_ways,
                } if joins(from, to) || both_ways && joins(to, from) => Some(Some(record.seq)),
                Kind::Healed { from, to } if joins(from, to) || joins(to, from) => Some(None),
                _ => None,
            })?
    }

    /// The promotion of a replica that still took itself for the leader just before a record.
    pub(crate) fn leads_since(
        &self,
        node: NodeId,
        partition: PartitionId,
        before: Seq,
    ) -> Option<Promotion> {
        let mut promotions = self.index.promotions[usize::from(partition.0)]
            .iter()
            .copied();
        let last =
            promotions.rfind(|promotion| promotion.node == node && promotion.seq < before)?;
        last.ended
            .is_none_or(|ended| ended > before)
            .then_some(last)
    }

    /// Those of these records that came before one, newest first.
    fn latest(&self, seqs: &[Seq], before: Seq) -> impl Iterator<Item = &'a Record> {
        let earlier = &seqs[..seqs.partition_point(|seq| *seq < before)];
        earlier
            .iter()
            .rev()
            .take(STEPS_MAX)
            .filter_map(|seq| self.record(*seq))
    }

    /// How far a replica's clock was ahead of true time before a record, in microseconds, and the record that
    /// set it. `None` if the clock was right.
    pub(crate) fn skew(&self, of: NodeId, before: Seq) -> Option<(Seq, i64)> {
        let skews = self.index.skews.iter().rev();
        let mut skews = skews.filter(|seq| **seq < before);
        skews
            .find_map(|seq| match self.record(*seq)?.kind {
                Kind::Skewed { node, by_us } if node == of => Some((*seq, by_us)),
                _ => None,
            })
            .filter(|(_, by_us)| *by_us != 0)
    }

    /// The version of a write that a record shows.
    pub(crate) fn version_in(&self, seq: Seq, write: WriteId) -> Option<Version> {
        match self.record(seq)?.kind {
            Kind::Stored {
                version, write: of, ..
            } if of == write => Some(version),
            Kind::Persisted {
                position,
                write: Some(of),
                ..
            } if of == write => Some(Version::Log(position)),
            Kind::Saw { held, .. } if held.write == Some(write) => held.version,
            Kind::Ended {
                outcome: Outcome::Written { version },
                ..
            } => Some(version),
            _ => None,
        }
    }

    /// If the clock that gave a timestamp was wrong: the record that set it, whose clock it is, and by how
    /// many microseconds it was ahead of true time. `None` if it was right. The timestamp was given after the
    /// write had `begun`, and before the record by which it is `known`.
    pub(crate) fn clock_of(
        &self,
        stamp: Version,
        begun: Option<Seq>,
        known: Seq,
    ) -> Option<(Seq, NodeId, i64)> {
        let Version::Stamp {
            at_us, coordinator, ..
        } = stamp
        else {
            return None;
        };
        let begun = begun.map_or(SimTime::ZERO, |begun| self.at(begun));
        let skews = self.index.skews.iter().rev();
        let mut skews = skews.filter(|seq| **seq < known);
        let (set, by_us) = skews.find_map(|seq| {
            let record = self.record(*seq)?;
            let Kind::Skewed { node, by_us } = record.kind else {
                return None;
            };
            // A clock may be set more than once. This setting is the right one if it could give that timestamp
            // in that time.
            let from = record.at.max(begun).0 as i64;
            let may_be = from..=self.at(known).0 as i64;
            let is_it = node == coordinator && may_be.contains(&(at_us - by_us));
            is_it.then_some((*seq, by_us))
        })?;
        (by_us != 0).then_some((set, coordinator, by_us))
    }

    /// The records before this one, newest first.
    fn back_from(&self, seq: Seq) -> impl Iterator<Item = &'a Record> + use<'a> {
        let end = match self.trace.get(seq.index()) {
            Some(record) if record.seq == seq => seq.index(),
            _ => self.trace.partition_point(|record| record.seq < seq),
        };
        self.trace[..end].iter().rev().take(STEPS_MAX)
    }

    /// The records between `after` and `before` that tell what a replica has of a log, oldest first.
    pub(crate) fn of_replica(
        &self,
        node: NodeId,
        partition: PartitionId,
        after: Seq,
        before: Seq,
    ) -> impl DoubleEndedIterator<Item = &'a Record> + use<'a> {
        let seqs = &self.index.replicas[self.index.replica(node, partition)];
        let start = seqs.partition_point(|seq| *seq <= after);
        let end = seqs.partition_point(|seq| *seq < before);
        let trace = self.trace;
        seqs[start..end.max(start)]
            .iter()
            .filter_map(move |seq| find(trace, *seq))
    }
}

impl Index {
    /// An empty index.
    pub fn new(scenario: &Scenario) -> Self {
        let partitions = usize::from(scenario.structure.partitions);
        let structure = &scenario.structure;
        let nodes = structure.replicas().chain(structure.extras()).count();
        Index {
            tolerated_lag_us: tolerated_lag_us(scenario),
            partitions,
            writes: Vec::new(),
            replicas: vec![Vec::new(); nodes * partitions],
            promotions: vec![Vec::new(); partitions],
            sets: vec![Vec::new(); partitions],
            skews: Vec::new(),
            disturbed: Vec::new(),
            cuts: Vec::new(),
            crashes: Vec::new(),
        }
    }

    /// Adds the next record of `trace`.
    pub(crate) fn observe(&mut self, record: &Record, trace: &[Record]) {
        let seq = record.seq;
        match record.kind {
            Kind::Invoked {
                action: Action::Write { write, .. },
                ..
            } => {
                self.write(write).invoked = Some(seq);
            }
            Kind::Acknowledged { write, .. } => {
                self.write(write).acknowledged.get_or_insert(seq);
            }
            Kind::Sent {
                to: Place::Node(node),
                message,
                carries,
                ..
            } if message.brings_data() => {
                self.push(node, carries.partition.unwrap_or(PartitionId(0)), seq);
            }
            Kind::Undelivered | Kind::Lost { cut: true } => {
                let sent = record.cause.and_then(|sent| find(trace, sent));
                if let Some(Kind::Sent {
                    to: Place::Node(node),
                    message,
                    carries,
                    ..
                }) = sent.map(|sent| sent.kind)
                    && message.brings_data()
                {
                    self.push(node, carries.partition.unwrap_or(PartitionId(0)), seq);
                }
            }
            Kind::Appended {
                node, partition, ..
            }
            | Kind::Persisted {
                node, partition, ..
            }
            | Kind::Discarded {
                node, partition, ..
            } => self.push(node, partition, seq),
            Kind::Stored { node, .. } | Kind::TombstoneGone { node, .. } => {
                self.push(node, PartitionId(0), seq);
            }
            // A hint concerns the replica that it is for, and the replica that keeps it.
            Kind::HintKept { node, home, .. } | Kind::HintGone { node, home, .. } => {
                self.push(home, PartitionId(0), seq);
                if node != home {
                    self.push(node, PartitionId(0), seq);
                }
            }
            Kind::Crashed { node, .. }
            | Kind::Restarted { node }
            | Kind::Restored { node, .. }
            | Kind::Paused { node }
            | Kind::Stopped { node, .. }
            | Kind::Resumed { node } => {
                if matches!(record.kind, Kind::Crashed { .. } | Kind::Restarted { .. }) {
                    self.crashes.push(seq);
                    self.promotions
                        .iter_mut()
                        .for_each(|promotions| end_lead(promotions, node, seq));
                }
                (0..self.partitions as u8)
                    .for_each(|partition| self.push(node, PartitionId(partition), seq));
            }
            Kind::InSync { partition, .. }
            | Kind::FellBack { partition, .. }
            | Kind::BackInSync { partition, .. } => self.sets[usize::from(partition.0)].push(seq),
            Kind::SteppedDown {
                node, partition, ..
            } => end_lead(&mut self.promotions[usize::from(partition.0)], node, seq),
            Kind::Cut { .. } | Kind::Healed { .. } => self.cuts.push(seq),
            Kind::Skewed { .. } => self.skews.push(seq),
            Kind::Dropped | Kind::Delayed { .. } => self.disturbed.push(seq),
            Kind::Promoted {
                node,
                partition,
                epoch,
                ..
            } => {
                let promotions = &mut self.promotions[usize::from(partition.0)];
                let leader = promotions.iter().rfind(|promotion| promotion.is_highest);
                let is_highest = leader.is_none_or(|leader| leader.epoch < epoch);
                promotions.push(Promotion {
                    node,
                    epoch,
                    seq,
                    is_highest,
                    ended: None,
                });
            }
            _ => {}
        }
    }

    /// A write's invocation.
    pub(crate) fn invoked(&self, write: WriteId) -> Option<Seq> {
        self.writes.get((write.0 as usize).checked_sub(1)?)?.invoked
    }

    /// The first acknowledgement of a write.
    pub(crate) fn acknowledged(&self, write: WriteId) -> Option<Seq> {
        self.writes
            .get((write.0 as usize).checked_sub(1)?)?
            .acknowledged
    }

    /// The entry of a write. Makes room for it if needed.
    fn write(&mut self, write: WriteId) -> &mut Write {
        let number = write.0 as usize;
        if self.writes.len() < number {
            self.writes.resize(number, Write::default());
        }
        &mut self.writes[number - 1]
    }

    /// The promotion of the leader of an epoch.
    pub(crate) fn promotion(&self, partition: PartitionId, epoch: u32) -> Option<Promotion> {
        self.promotions[usize::from(partition.0)]
            .iter()
            .rev()
            .find(|promotion| promotion.epoch == epoch)
            .copied()
    }

    /// The first promotion that replaced the leader of an epoch.
    pub(crate) fn successor(&self, partition: PartitionId, epoch: u32) -> Option<Promotion> {
        self.promotions[usize::from(partition.0)]
            .iter()
            .find(|it| it.epoch > epoch)
            .copied()
    }

    /// The last record before this one that changes which followers a leader waits for.
    pub(crate) fn awaited_set(&self, partition: PartitionId, before: Seq) -> Option<Seq> {
        let sets = &self.sets[usize::from(partition.0)];
        sets[..sets.partition_point(|set| *set < before)]
            .last()
            .copied()
    }

    fn push(&mut self, node: NodeId, partition: PartitionId, seq: Seq) {
        let replica = self.replica(node, partition);
        self.replicas[replica].push(seq);
    }

    fn replica(&self, node: NodeId, partition: PartitionId) -> usize {
        usize::from(node.0) * self.partitions + usize::from(partition.0)
    }
}

fn end_lead(promotions: &mut [Promotion], node: NodeId, seq: Seq) {
    if let Some(last) = promotions
        .iter_mut()
        .rfind(|promotion| promotion.node == node)
    {
        last.ended.get_or_insert(seq);
    }
}

/// Evidence in order, with each record only once.
pub(crate) fn in_order(seqs: impl IntoIterator<Item = Seq>) -> Vec<Seq> {
    let mut seqs: Vec<Seq> = seqs.into_iter().collect();
    sort_by_key(&mut seqs, |seq| (0, seq.0.into()));
    seqs.dedup();
    seqs
}

/// A record by its number. In a whole trace the number is its index, but evidence has gaps.
fn find(trace: &[Record], seq: Seq) -> Option<&Record> {
    trace
        .get(seq.index())
        .filter(|record| record.seq == seq)
        .or_else(|| {
            let place = trace.binary_search_by_key(&seq, |record| record.seq).ok()?;
            Some(&trace[place])
        })
}
