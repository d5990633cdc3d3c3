//! Quorum reads and read repair: the coordinator queries a key's copies, merges R responses, and updates stale copies.
//!
//! The setting [`Repair`] decides whether the repair comes before the answer, after it, or never. Sets of nodes are bitmasks.
//! A `Held` is a value with its version. One version *covers* another if it is the same or supersedes it.

use smallvec::SmallVec;

use crate::primitives::ids::{Held, KeyId, KeySet, NodeId, OpId, PartitionId, Position, covers};
use crate::primitives::ordered::sort_by_key;
use crate::primitives::rng::{ClientChoice, DrawAddress};
use crate::protocol::defect::{self, Defect};
use crate::protocol::leaderless::coordinator::copies_of;
use crate::protocol::leaderless::siblings::{Siblings, are_siblings, has_all, merge_version, rank};
use crate::protocol::leaderless::store::Waiter;
use crate::protocol::leaderless::wire::{Body, Payload, Subject};
use crate::protocol::leaderless::{Envelope, Leaderless, PARTITION, Timer};
use crate::protocol::{Ctx, NODES_MAX, ReadItems, Reply, RequestOptions};
use crate::scenario::{Quorum, ReadsSentTo, Repair, Settings};
use crate::view::Waiting;

/// A read that waits for answers, or has answered and only repairs copies.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct PendingRead {
    repair: Repair,
    phase: Phase,
    keys: Vec<KeyRead>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    /// Waiting for R responses.
    Querying,
    /// Repairing copies before the answer.
    Repairing,
    /// Answered, and repairing copies that respond late.
    Answered,
}

/// A read's progress for one of its keys.
#[derive(Clone, Debug, PartialEq)]
struct KeyRead {
    key: KeyId,
    /// The read quorum.
    need: Quorum,
    /// The nodes that were queried.
    asked: u16,
    /// The versions that each node had, in the order of arrival. Responses that arrive after the quorum is met do not count.
    responses: SmallVec<(NodeId, Siblings), 3>,
    /// The versions to return, and the node that had each of them. None of them covers another.
    newest: SmallVec<(NodeId, Held), 1>,
    /// If there is no version to return: the latest deletion whose tombstone has expired at a node, and that node.
    forgotten: Option<(NodeId, Held)>,
    /// The nodes that are known to have the versions to return.
    up_to_date: u16,
    /// [`Repair::Contacted`]: the nodes that must have those versions before the answer.
    must_repair: u16,
    /// [`Repair::WriteBack`]: the quorum that must have those versions before the answer.
    write_back: Quorum,
}

impl PendingRead {
    /// The progress of the read's slowest key, for display.
    pub(super) fn waiting(&self, op: OpId) -> Option<Waiting> {
        // How many nodes a key has heard from in this phase, and how many it needs.
        let progress = |key: &KeyRead| match self.phase {
            Phase::Querying => Some((key.need.have(key.answered()), key.need.need())),
            Phase::Repairing if key.write_back.need() > 0 => {
                Some((key.write_back.have(key.up_to_date), key.write_back.need()))
            }
            Phase::Repairing => Some((
                (key.up_to_date & key.must_repair).count_ones() as u8,
                key.must_repair.count_ones() as u8,
            )),
            Phase::Answered => None,
        };
        let per_key = self.keys.iter().filter_map(progress);
        // Keys that still wait come first, and among those the one with the fewest answers.
        let (have, need) = per_key.min_by_key(|(have, need)| (have >= need, *have))?;
        Some(Waiting {
            op,
            write: None,
            have,
            need,
        })
    }

    fn key_state(&mut self, key: KeyId) -> Option<&mut KeyRead> {
        self.keys.iter_mut().find(|state| state.key == key)
    }
}

/// For the model checker: erases the order in which copies responded, and which copy was the first to have each version.
pub(super) fn erase_response_order(read: &mut PendingRead) {
    let only_senders_matter = read.phase == Phase::Repairing || read.repair == Repair::Off;
    for state in &mut read.keys {
        for (from, _) in &mut state.newest {
            *from = NodeId(0);
        }
        state.responses.sort_unstable_by_key(|(from, _)| *from);
        if only_senders_matter {
            for (_, versions) in &mut state.responses {
                versions.clear();
            }
        }
    }
}

impl KeyRead {
    fn has_response_from(&self, node: NodeId) -> bool {
        self.responses.iter().any(|(from, _)| *from == node)
    }

    fn answered(&self) -> u16 {
        let responses = self.responses.iter();
        responses.fold(0, |all, (from, _)| all | from.bit())
    }

    fn has_enough(&self) -> bool {
        self.need.is_met(self.answered())
    }

    /// The nodes that were queried and have not answered.
    fn unanswered(&self) -> u16 {
        self.asked & !self.answered()
    }

    /// Merges a response into the versions to return. If two nodes have the same version, the first one counts.
    fn merge(&mut self, from: NodeId, versions: &[Held]) {
        let newest = &mut self.newest;
        for held in versions {
            if newest
                .iter()
                .any(|(_, old)| covers(old.version, held.version))
            {
                continue;
            }
            newest.retain(|(_, old)| !covers(held.version, old.version));
            // Keeps the versions sorted by `rank`.
            let index = newest
                .iter()
                .take_while(|(_, old)| rank(old) < rank(held))
                .count();
            newest.insert(index, (from, *held));
        }
    }

    fn result(&self) -> Siblings {
        self.newest.iter().map(|(_, held)| *held).collect()
    }

    fn is_repaired(&self) -> bool {
        let still_stale = self.must_repair & !self.up_to_date;
        still_stale == 0 && self.write_back.is_met(self.up_to_date)
    }
}

impl Leaderless {
    pub(super) fn read(
        &mut self,
        op: OpId,
        keys: KeySet,
        options: RequestOptions,
        ctx: &mut Ctx<'_, Self>,
    ) {
        let Settings { read_quorum, r, .. } = *ctx.settings;
        let (coordinator, required_copies) =
            (self.coordinating_node(op, ctx), options.named_copies());
        let need = |key| match options.quorum {
            Some(r) => Quorum::any(r),
            None => Quorum::new(read_quorum, r, key, coordinator, ctx.structure),
        };
        let is_refused = |key| !self.is_quorum_reachable(key, &need(key), ctx);
        if keys.iter().any(is_refused) {
            ctx.reply(op.client, Reply::Refused { op });
            return;
        }
        let states = keys.iter().map(|key| KeyRead {
            key,
            need: need(key),
            asked: 0,
            responses: SmallVec::new(),
            newest: SmallVec::new(),
            forgotten: None,
            up_to_date: 0,
            must_repair: 0,
            write_back: Quorum::default(),
        });
        let (repair, phase) = (ctx.settings.repair, Phase::Querying);
        let mut key_states = Vec::with_capacity(keys.0.count_ones() as usize);
        key_states.extend(states);
        self.reads.insert(
            op,
            PendingRead {
                repair,
                phase,
                keys: key_states,
            },
        );
        ctx.set_timer(Timer::Expire(op), ctx.settings.client_timeout_us);
        if ctx.settings.sloppy {
            ctx.set_timer(Timer::Replace(op), ctx.settings.doubt_after_us);
        }
        if let Some(after_us) = ctx.settings.speculative_retry_us
            && ctx.settings.reads_sent_to == ReadsSentTo::R
        {
            ctx.set_timer(Timer::SpeculativeRetry(op), after_us);
        }
        for key in keys.iter() {
            let asked = match options.quorum {
                Some(r) if required_copies != 0 => {
                    self.named_and_more(required_copies, r, key, ctx)
                }
                _ => self.nodes_to_query(op, key, ctx),
            };
            if let Some(state) = self.reads.get_mut(op).and_then(|read| read.key_state(key)) {
                state.asked = asked.iter().fold(0, |bits, node| bits | node.bit());
            }
            for &node in &asked {
                self.query(node, op, key, ctx);
            }
        }
    }

    fn query(&mut self, node: NodeId, op: OpId, key: KeyId, ctx: &mut Ctx<'_, Self>) {
        if node == self.id {
            let versions = self.look_up(op, key, ctx);
            let (write, forgotten) = (None, self.disk.forgotten(key));
            self.count_response(node, Subject { op, key, write }, versions, forgotten, ctx);
        } else {
            ctx.send(
                node,
                Envelope(Body::Fetch(Subject {
                    op,
                    key,
                    write: None,
                })),
            );
        }
    }

    /// Speculative retry: too few copies have answered for a while, so this queries one more, which may be quicker.
    pub(super) fn retry_speculatively(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let waiting = self.reads.get_mut(op);
        let Some(read) = waiting.filter(|read| read.phase == Phase::Querying) else {
            return;
        };
        let mut more: SmallVec<(NodeId, KeyId), 2> = SmallVec::new();
        for state in read.keys.iter_mut().filter(|state| !state.has_enough()) {
            let (asked, need) = (state.asked, &state.need);
            let may_help = |copy: &NodeId| asked & copy.bit() == 0 && need.counts(copy.bit(), 0);
            let is_down = |copy: &NodeId| self.detector.is_down(*copy);
            let others = ctx.structure.copies_of(state.key).filter(may_help);
            if let Some(copy) = others.min_by_key(is_down) {
                state.asked |= copy.bit();
                more.push((copy, state.key));
            }
        }
        for (copy, key) in more {
            self.query(copy, op, key, ctx);
        }
    }

    /// The copies that a read names (a bitmask) and others if these are fewer than `r`.
    fn named_and_more(
        &self,
        named: u16,
        r: u8,
        key: KeyId,
        ctx: &Ctx<'_, Self>,
    ) -> SmallVec<NodeId, NODES_MAX> {
        let mut copies: Vec<NodeId> = ctx.structure.copies_of(key).collect();
        sort_by_key(&mut copies, |copy| match named & copy.bit() {
            0 => (1 + u64::from(self.detector.is_down(*copy)), copy.0.into()),
            _ => (0, copy.0.into()),
        });
        copies.truncate(named.count_ones().max(r.into()) as usize);
        copies.into()
    }

    /// The nodes that a read asks, unless it names them.
    fn nodes_to_query(
        &self,
        op: OpId,
        key: KeyId,
        ctx: &mut Ctx<'_, Self>,
    ) -> SmallVec<NodeId, NODES_MAX> {
        let mut copies: SmallVec<NodeId, NODES_MAX> = ctx.structure.copies_of(key).collect();
        let asks_only_r = ctx.settings.reads_sent_to == ReadsSentTo::R;
        if asks_only_r {
            // The coordinator queries itself first, if it is a copy. The order of the others is drawn for this read.
            let first = copies.iter().position(|copy| *copy == self.id);
            let fixed = first.map_or(0, |index| {
                copies.swap(0, index);
                1
            });
            // A Fisher-Yates shuffle that takes all its choices from one draw.
            let mut entropy = ctx
                .draw(DrawAddress::choice(
                    ClientChoice::Copies,
                    op,
                    PartitionId(key.0),
                ))
                .size;
            for index in fixed..copies.len() {
                let rest = (copies.len() - index) as u64;
                copies.swap(index, index + (entropy % rest) as usize);
                entropy /= rest;
            }
        }
        let is_down = |copy: &NodeId| self.detector.is_down(*copy);
        if copies.iter().any(is_down) && (asks_only_r || ctx.settings.sloppy) {
            let mut used = copies_of(key, ctx.structure);
            let mut down: SmallVec<NodeId, NODES_MAX> =
                copies.iter().copied().filter(is_down).collect();
            if ctx.settings.sloppy {
                for copy in &mut down {
                    *copy = self.stand_in(key, used, ctx.structure).unwrap_or(*copy);
                    used |= copy.bit();
                }
            }
            copies.retain(|copy| !is_down(copy));
            copies.extend(down);
        }
        let states = self.reads.get(op).into_iter().flat_map(|read| &read.keys);
        if let Some(KeyRead { need, .. }) = states.into_iter().find(|state| state.key == key) {
            let mut chosen = 0;
            copies.retain(|copy| {
                let others = if asks_only_r { chosen } else { 0 };
                let counts = need.counts(copy.bit() & !others, others);
                chosen |= if counts { copy.bit() } else { 0 };
                counts
            });
        }
        copies
    }

    pub(super) fn count_response(
        &mut self,
        from: NodeId,
        Subject { op, key, .. }: Subject,
        versions: Siblings,
        forgotten: Option<Held>,
        ctx: &mut Ctx<'_, Self>,
    ) {
        let Some(read) = self.reads.get_mut(op) else {
            return;
        };
        let (repair, phase) = (read.repair, read.phase);
        let Some(state) = read
            .key_state(key)
            .filter(|state| !state.has_response_from(from))
        else {
            return;
        };
        debug_assert!(
            state.asked & from.bit() != 0,
            "only a node that was asked responds"
        );
        let counts = phase == Phase::Querying && !state.has_enough();
        if !counts && matches!(repair, Repair::Off | Repair::Contacted) {
            return;
        }
        if counts {
            state.merge(from, &versions);
            let version = |held: &Option<(NodeId, Held)>| held.and_then(|(_, held)| held.version);
            let forgotten = forgotten.map(|held| (from, held));
            if !covers(version(&state.forgotten), version(&forgotten)) {
                state.forgotten = forgotten;
            }
        } else if phase == Phase::Repairing && has_all(&versions, &state.result()) {
            state.up_to_date |= from.bit();
        }
        state.responses.push((from, versions));
        match phase {
            Phase::Querying if read.keys.iter().all(KeyRead::has_enough) => {
                self.on_read_quorum(op, ctx);
            }
            Phase::Querying => {}
            Phase::Repairing => self.answer_once_repaired(op, ctx),
            Phase::Answered => self.repair_in_background(op, key, ctx),
        }
    }

    /// Called once R copies have responded for each key.
    fn on_read_quorum(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let Some(read) = self.reads.get_mut(op) else {
            return;
        };
        let repair = read.repair;
        let keys = KeySet::from_iter(read.keys.iter().map(|state| state.key));
        for state in &read.keys {
            let own_versions = &mut self.own_versions[usize::from(state.key.0)];
            if !own_versions.versions.is_empty() {
                own_versions.drop_superseded(&state.result());
            }
        }
        match repair {
            Repair::Off => self.answer_and_end(op, ctx),
            Repair::Background => {
                self.answer(op, ctx);
                if let Some(read) = self.reads.get_mut(op) {
                    read.phase = Phase::Answered;
                }
                for key in keys.iter() {
                    self.repair_in_background(op, key, ctx);
                }
            }
            Repair::Contacted | Repair::WriteBack => self.repair_first(op, ctx),
        }
    }

    /// Sends the repairs that must be done before the answer.
    fn repair_first(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let origin = self.coordinating_node(op, ctx);
        let Some(read) = self.reads.get_mut(op) else {
            return;
        };
        read.phase = Phase::Repairing;
        let repair = read.repair;
        let mut lacking: SmallVec<(NodeId, KeyId, Siblings), 4> = SmallVec::new();
        for state in &mut read.keys {
            let (found, copies) = (state.result(), copies_of(state.key, ctx.structure));
            if found.is_empty() {
                continue;
            }
            let has = |(_, versions): &&(NodeId, Siblings)| has_all(versions, &found);
            state.up_to_date = state
                .responses
                .iter()
                .filter(has)
                .fold(0, |have, (from, _)| have | from.bit());
            // All copies began with the initial value, so it needs no write-back unless one has lost it.
            if found[0].version.is_none() && state.up_to_date == state.answered() {
                continue;
            }
            let targets = if repair == Repair::Contacted {
                state.must_repair = copies & state.answered();
                state.must_repair
            } else {
                // A sloppy quorum promises nothing, so it is not worth waiting for copies that are down.
                let is_up = |copy: &NodeId| !self.detector.is_down(*copy);
                let up_count = ctx.structure.copies_of(state.key).filter(is_up).count() as u8;
                let w = if defect::is_active(ctx.structure, Defect::WriteBackSkipped) {
                    0
                } else {
                    ctx.settings.w
                };
                state.write_back = if ctx.settings.sloppy {
                    Quorum::any(w.min(up_count))
                } else {
                    Quorum::new(
                        ctx.settings.write_quorum,
                        w,
                        state.key,
                        origin,
                        ctx.structure,
                    )
                };
                if state.is_repaired() { 0 } else { copies }
            };
            let nodes = (0..ctx.structure.nodes).map(NodeId);
            for node in nodes.filter(|node| targets & !state.up_to_date & node.bit() != 0) {
                lacking.push((node, state.key, found.clone()));
            }
        }
        for (node, key, versions) in lacking {
            self.repair(node, op, key, versions, 0, ctx);
        }
        self.answer_once_repaired(op, ctx);
    }

    /// Records that a copy has stored a repair.
    pub(super) fn count_repaired(
        &mut self,
        from: NodeId,
        op: OpId,
        key: KeyId,
        ctx: &mut Ctx<'_, Self>,
    ) {
        let read = self
            .reads
            .get_mut(op)
            .filter(|read| read.phase == Phase::Repairing);
        if let Some(state) = read.and_then(|read| read.key_state(key)) {
            state.up_to_date |= from.bit();
            self.answer_once_repaired(op, ctx);
        }
    }

    fn answer_once_repaired(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let read = self
            .reads
            .get(op)
            .filter(|read| read.phase == Phase::Repairing);
        if read.is_some_and(|read| read.keys.iter().all(KeyRead::is_repaired)) {
            self.answer_and_end(op, ctx);
        }
    }

    /// After the answer: sends each copy that has responded the versions that it lacks and another one had.
    fn repair_in_background(&mut self, op: OpId, key: KeyId, ctx: &mut Ctx<'_, Self>) {
        let Some(read) = self.reads.get_mut(op) else {
            return;
        };
        let is_over = read.keys.iter().all(|state| state.unanswered() == 0);
        let Some(state) = read.key_state(key) else {
            return;
        };
        let mut merged = Siblings::new();
        for held in state.responses.iter().flat_map(|(_, versions)| versions) {
            merge_version(&mut merged, *held);
        }
        let copies = copies_of(key, ctx.structure);
        let need = usize::from(state.need.need());
        let attempt = (state.responses.len() - need.min(state.responses.len())) as u32;
        let mut lacking: SmallVec<NodeId, 3> = SmallVec::new();
        for (from, versions) in &mut state.responses {
            if copies & from.bit() != 0 && !has_all(versions, &merged) {
                lacking.push(*from);
                *versions = merged.clone();
            }
        }
        for node in lacking {
            self.repair(node, op, key, merged.clone(), attempt, ctx);
        }
        if is_over {
            self.end_read(op, ctx);
        }
    }

    fn repair(
        &mut self,
        node: NodeId,
        op: OpId,
        key: KeyId,
        versions: Siblings,
        attempt: u32,
        ctx: &mut Ctx<'_, Self>,
    ) {
        if node == self.id {
            self.persist_versions(key, versions, Waiter::Reader(node, op), ctx);
        } else {
            let subject = Subject {
                op,
                key,
                write: None,
            };
            ctx.send(
                node,
                Envelope(Body::Repair(Payload { subject, versions }, attempt)),
            );
        }
    }

    fn answer(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let Some(read) = self.reads.get(op) else {
            return;
        };
        let mut items = ReadItems::new();
        for state in &read.keys {
            let key = state.key;
            debug_assert!(
                state.has_enough()
                    && state.answered().count_ones() as usize == state.responses.len(),
                "a read answers after a quorum of distinct nodes"
            );
            debug_assert!(
                are_siblings(&state.result()),
                "a read returns only concurrent versions"
            );
            for &(from, held) in &state.newest {
                items.push((key, from, held));
            }
            if state.newest.is_empty()
                && let Some((from, _)) = state.responses.first()
            {
                let (from, held) = state.forgotten.unwrap_or((*from, Held::default()));
                items.push((key, from, ctx.settings.options.or_first(key, held)));
            }
        }
        let upto = Position::default();
        ctx.reply(
            op.client,
            Reply::Answer {
                op,
                partition: PARTITION,
                items,
                upto,
            },
        );
    }

    fn answer_and_end(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        self.answer(op, ctx);
        self.end_read(op, ctx);
    }

    fn end_read(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        self.reads.remove(op);
        ctx.cancel_timer(Timer::Expire(op));
        ctx.cancel_timer(Timer::Replace(op));
    }

    /// Drops a read after the client's timeout, and suspects the nodes that have not answered.
    pub(super) fn expire_read(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let Some(read) = self.reads.remove(op) else {
            return;
        };
        for state in &read.keys {
            let unanswered = match read.phase {
                Phase::Querying | Phase::Answered => state.unanswered(),
                Phase::Repairing if state.write_back.need() > 0 => {
                    copies_of(state.key, ctx.structure) & !state.up_to_date
                }
                Phase::Repairing => state.must_repair & !state.up_to_date,
            };
            for node in ctx
                .structure
                .replicas()
                .filter(|node| unanswered & node.bit() != 0)
            {
                self.suspect(node, ctx);
            }
        }
        ctx.cancel_timer(Timer::Replace(op));
    }

    /// Sloppy quorum: asks other nodes instead of those that have not answered.
    pub(super) fn read_from_stand_ins(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let Some(read) = self
            .reads
            .get(op)
            .filter(|read| read.phase == Phase::Querying)
        else {
            return;
        };
        if !ctx.settings.sloppy {
            return;
        }
        let waits = |state: &&KeyRead| !state.has_enough();
        let unanswered = |state: &KeyRead| (state.key, state.asked, state.unanswered());
        let unanswered: SmallVec<_, 2> = read.keys.iter().filter(waits).map(unanswered).collect();
        let mut is_asked = false;
        for (key, mut asked, unanswered) in unanswered {
            for node in ctx
                .structure
                .replicas()
                .filter(|node| unanswered & node.bit() != 0)
            {
                self.mark_down(node, ctx);
            }
            for _ in 0..unanswered.count_ones() {
                let Some(node) = self.stand_in(key, asked, ctx.structure) else {
                    break;
                };
                asked |= node.bit();
                is_asked = true;
                if let Some(state) = self.reads.get_mut(op).and_then(|read| read.key_state(key)) {
                    state.asked = asked;
                }
                self.query(node, op, key, ctx);
            }
        }
        if is_asked {
            ctx.set_timer(Timer::Replace(op), ctx.settings.doubt_after_us);
        }
    }
}
