//! The coordinator of a read, and how it repairs copies that lack what it found.

use smallvec::SmallVec;

use crate::primitives::ids::{Held, KeyId, KeySet, NodeId, OpId, PartitionId, Position};
use crate::primitives::ordered::sort_by_key;
use crate::primitives::rng::{ClientChoice, DrawAddress};
use crate::protocol::defect::{self, Defect};
use crate::protocol::leaderless::coordinator::copies_of;
use crate::protocol::leaderless::store::{Siblings, Waiter, are_siblings, has_all, rank, take_in};
use crate::protocol::leaderless::wire::{About, Leg, Sent};
use crate::protocol::leaderless::{Envelope, Leaderless, PARTITION, Timer};
use crate::protocol::{Ctx, Items, NODES_MAX, Reply, Terms};
use crate::scenario::{Quorum, ReadsSentTo, Repair, Settings};
use crate::view::Waiting;

/// A read that waits for answers, or has answered and only repairs copies.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct ReadUnderWay {
    repair: Repair,
    phase: Phase,
    keys: Vec<KeyUnderWay>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    /// It waits for R responses.
    Asks,
    /// It repairs copies, and answers after that.
    Repairs,
    /// It has answered, and repairs copies that respond late.
    Answered,
}

#[derive(Clone, Debug, PartialEq)]
struct KeyUnderWay {
    key: KeyId,
    /// The responses that it waits for.
    need: Quorum,
    /// The nodes that were asked, as bits.
    asked: u16,
    /// What each node had, in the order of arrival. Only responses that came before there were enough count.
    responses: SmallVec<(NodeId, Siblings), 3>,
    /// The versions to return, and the node that had each of them. None of them covers another.
    newest: SmallVec<(NodeId, Held), 1>,
    /// If there is no version to return: the last deletion that one of the nodes has forgotten.
    forgotten: Option<(NodeId, Held)>,
    /// The nodes that have these versions, as bits.
    have: u16,
    /// The nodes that must have them before the answer, as bits.
    must: u16,
    /// The quorum that must have them before the answer.
    want: Quorum,
}

impl ReadUnderWay {
    /// What the page shows while it waits.
    pub(super) fn waiting(&self, op: OpId) -> Option<Waiting> {
        let state = |key: &KeyUnderWay| match self.phase {
            Phase::Asks => Some((key.need.have(key.answered()), key.need.need())),
            Phase::Repairs if key.want.need() > 0 => {
                Some((key.want.have(key.have), key.want.need()))
            }
            Phase::Repairs => Some((
                (key.have & key.must).count_ones() as u8,
                key.must.count_ones() as u8,
            )),
            Phase::Answered => None,
        };
        let states = self.keys.iter().filter_map(state);
        let (have, need) = states.min_by_key(|(have, need)| (have >= need, *have))?;
        Some(Waiting {
            op,
            write: None,
            have,
            need,
        })
    }

    fn of(&mut self, key: KeyId) -> Option<&mut KeyUnderWay> {
        self.keys.iter_mut().find(|of| of.key == key)
    }
}

/// Forgets in which order copies responded, and which copy was the first to have each version.
pub(super) fn tidy_read(read: &mut ReadUnderWay) {
    let is_repairing = read.phase == Phase::Repairs || read.repair == Repair::Off;
    for of in &mut read.keys {
        of.newest.iter_mut().for_each(|(from, _)| *from = NodeId(0));
        of.responses.sort_unstable_by_key(|(from, _)| *from);
        if is_repairing {
            // Only which nodes have answered matters now.
            of.responses
                .iter_mut()
                .for_each(|(_, versions)| versions.clear());
        }
    }
}

impl KeyUnderWay {
    fn has_answer_of(&self, node: NodeId) -> bool {
        self.responses.iter().any(|(from, _)| *from == node)
    }

    /// The nodes that have answered, as bits.
    fn answered(&self) -> u16 {
        let responses = self.responses.iter();
        responses.fold(0, |all, (from, _)| all | from.bit())
    }

    fn has_enough(&self) -> bool {
        self.need.is_met(self.answered())
    }

    /// The nodes that were asked and have not answered, as bits.
    fn silent(&self) -> u16 {
        self.asked & !self.answered()
    }

    /// Merges a response into the versions to return. If two nodes have the same version, the first one counts.
    fn merge(&mut self, from: NodeId, versions: &[Held]) {
        for held in versions {
            let covers = |one: &Held, other: &Held| {
                crate::primitives::ids::covers(one.version, other.version)
            };
            if self.newest.iter().any(|(_, one)| covers(one, held)) {
                continue;
            }
            self.newest.retain(|(_, one)| !covers(held, one));
            let place = self
                .newest
                .iter()
                .take_while(|(_, one)| rank(one) < rank(held))
                .count();
            self.newest.insert(place, (from, *held));
        }
    }

    fn found(&self) -> Siblings {
        self.newest.iter().map(|(_, held)| *held).collect()
    }

    fn is_repaired(&self) -> bool {
        self.have & self.must == self.must && self.want.is_met(self.have)
    }
}

impl Leaderless {
    pub(super) fn read(&mut self, op: OpId, keys: KeySet, terms: Terms, ctx: &mut Ctx<'_, Self>) {
        let Settings { read_quorum, r, .. } = *ctx.settings;
        let (at, named) = (self.stands_at(op, ctx), terms.named_copies());
        let need = |key| match terms.quorum {
            Some(r) => Quorum::any(r),
            None => Quorum::new(read_quorum, r, key, at, ctx.structure),
        };
        let is_refused = |key| !self.within_reach(key, &need(key), ctx);
        if keys.iter().any(is_refused) {
            ctx.reply(op.client, Reply::Refused { op });
            return;
        }
        let waiting = keys.iter().map(|key| KeyUnderWay {
            key,
            need: need(key),
            asked: 0,
            responses: SmallVec::new(),
            newest: SmallVec::new(),
            forgotten: None,
            have: 0,
            must: 0,
            want: Quorum::default(),
        });
        let (repair, phase) = (ctx.settings.repair, Phase::Asks);
        let mut keys_under_way = Vec::with_capacity(keys.0.count_ones() as usize);
        keys_under_way.extend(waiting);
        self.reads.insert(
            op,
            ReadUnderWay {
                repair,
                phase,
                keys: keys_under_way,
            },
        );
        ctx.set_timer(Timer::Forget(op), ctx.settings.client_timeout_us);
        if ctx.settings.sloppy {
            ctx.set_timer(Timer::Replace(op), ctx.settings.doubt_after_us);
        }
        if let (Some(after_us), ReadsSentTo::R) = (
            ctx.settings.speculative_retry_us,
            ctx.settings.reads_sent_to,
        ) {
            ctx.set_timer(Timer::AskOneMore(op), after_us);
        }
        for key in keys.iter() {
            let asked = match terms.quorum {
                Some(r) if named != 0 => self.named_and_more(named, r, key, ctx),
                _ => self.asked(op, key, ctx),
            };
            if let Some(of) = self.reads.get_mut(op).and_then(|read| read.of(key)) {
                of.asked = asked.iter().fold(0, |bits, node| bits | node.bit());
            }
            for &node in &asked {
                self.ask(node, op, key, ctx);
            }
        }
    }

    fn ask(&mut self, node: NodeId, op: OpId, key: KeyId, ctx: &mut Ctx<'_, Self>) {
        if node == self.id {
            let versions = self.look_up(op, key, ctx);
            let (write, forgotten) = (None, self.disk.forgotten(key));
            self.count_response(node, About { op, key, write }, versions, forgotten, ctx);
        } else {
            ctx.send(
                node,
                Envelope(Leg::Fetch(About {
                    op,
                    key,
                    write: None,
                })),
            );
        }
    }

    /// Too few copies have answered for a while. Asks one more, which may be quicker.
    pub(super) fn ask_one_more(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let waiting = self.reads.get_mut(op);
        let Some(read) = waiting.filter(|read| read.phase == Phase::Asks) else {
            return;
        };
        let mut more: SmallVec<(NodeId, KeyId), 2> = SmallVec::new();
        for of in read.keys.iter_mut().filter(|of| !of.has_enough()) {
            let (asked, need) = (of.asked, &of.need);
            let may_help = |copy: &NodeId| asked & copy.bit() == 0 && need.counts(copy.bit(), 0);
            let is_gone = |copy: &NodeId| self.detector.is_doubted(*copy);
            let others = ctx.structure.copies_of(of.key).filter(may_help);
            if let Some(copy) = others.min_by_key(is_gone) {
                of.asked |= copy.bit();
                more.push((copy, of.key));
            }
        }
        for (copy, key) in more {
            self.ask(copy, op, key, ctx);
        }
    }

    /// The copies that a read names, as bits, and others if these are fewer than `r`.
    fn named_and_more(
        &self,
        named: u16,
        r: u8,
        key: KeyId,
        ctx: &Ctx<'_, Self>,
    ) -> SmallVec<NodeId, NODES_MAX> {
        let mut copies: Vec<NodeId> = ctx.structure.copies_of(key).collect();
        sort_by_key(&mut copies, |copy| match named & copy.bit() {
            0 => (
                1 + u64::from(self.detector.is_doubted(*copy)),
                copy.0.into(),
            ),
            _ => (0, copy.0.into()),
        });
        copies.truncate(named.count_ones().max(r.into()) as usize);
        copies.into()
    }

    /// The nodes that a read asks, unless it names them.
    fn asked(&self, op: OpId, key: KeyId, ctx: &mut Ctx<'_, Self>) -> SmallVec<NodeId, NODES_MAX> {
        let mut copies: SmallVec<NodeId, NODES_MAX> = ctx.structure.copies_of(key).collect();
        let some = ctx.settings.reads_sent_to == ReadsSentTo::R;
        if some {
            // It asks itself first, if it is a copy. The order of the others is drawn for this read.
            let first = copies.iter().position(|copy| *copy == self.id);
            let kept = first.map_or(0, |at| {
                copies.swap(0, at);
                1
            });
            // A shuffle, dealt from one draw.
            let mut deal = ctx
                .draw(DrawAddress::choice(
                    ClientChoice::Copies,
                    op,
                    PartitionId(key.0),
                ))
                .size;
            for at in kept..copies.len() {
                let rest = (copies.len() - at) as u64;
                copies.swap(at, at + (deal % rest) as usize);
                deal /= rest;
            }
        }
        let is_gone = |copy: &NodeId| self.detector.is_doubted(*copy);
        if copies.iter().any(is_gone) && (some || ctx.settings.sloppy) {
            let mut used = copies_of(key, ctx.structure);
            let mut gone: SmallVec<NodeId, NODES_MAX> =
                copies.iter().copied().filter(is_gone).collect();
            if ctx.settings.sloppy {
                for copy in &mut gone {
                    *copy = self.stand_in(key, used, ctx.structure).unwrap_or(*copy);
                    used |= copy.bit();
                }
            }
            copies.retain(|copy| !is_gone(copy));
            copies.extend(gone);
        }
        let under_way = self.reads.get(op).into_iter().flat_map(|read| &read.keys);
        if let Some(KeyUnderWay { need, .. }) = under_way.into_iter().find(|of| of.key == key) {
            let mut chosen = 0;
            copies.retain(|copy| {
                let others = if some { chosen } else { 0 };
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
        About { op, key, .. }: About,
        versions: Siblings,
        forgotten: Option<Held>,
        ctx: &mut Ctx<'_, Self>,
    ) {
        let Some(read) = self.reads.get_mut(op) else {
            return;
        };
        let (repair, phase) = (read.repair, read.phase);
        let Some(of) = read.of(key).filter(|of| !of.has_answer_of(from)) else {
            return;
        };
        debug_assert!(
            of.asked & from.bit() != 0,
            "only a node that was asked responds"
        );
        let counts = phase == Phase::Asks && !of.has_enough();
        if !counts && matches!(repair, Repair::Off | Repair::Contacted) {
            return;
        }
        if counts {
            of.merge(from, &versions);
            let version = |held: &Option<(NodeId, Held)>| held.and_then(|(_, held)| held.version);
            let forgotten = forgotten.map(|held| (from, held));
            if !crate::primitives::ids::covers(version(&of.forgotten), version(&forgotten)) {
                of.forgotten = forgotten;
            }
        } else if phase == Phase::Repairs && has_all(&versions, &of.found()) {
            of.have |= from.bit();
        }
        of.responses.push((from, versions));
        match phase {
            Phase::Asks if read.keys.iter().all(KeyUnderWay::has_enough) => {
                self.found(op, ctx);
            }
            Phase::Asks => {}
            Phase::Repairs => self.answer_once_repaired(op, ctx),
            Phase::Answered => self.mend(op, key, ctx),
        }
    }

    /// R copies have responded for each key.
    fn found(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let Some(read) = self.reads.get_mut(op) else {
            return;
        };
        let repair = read.repair;
        let keys = KeySet::from_iter(read.keys.iter().map(|of| of.key));
        for of in &read.keys {
            let made = &mut self.made[usize::from(of.key.0)];
            if !made.versions.is_empty() {
                made.settle(&of.found());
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
                    self.mend(op, key, ctx);
                }
            }
            Repair::Contacted | Repair::WriteBack => self.repair_first(op, ctx),
        }
    }

    /// Sends the repairs that must be done before the answer.
    fn repair_first(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let at = self.stands_at(op, ctx);
        let Some(read) = self.reads.get_mut(op) else {
            return;
        };
        read.phase = Phase::Repairs;
        let repair = read.repair;
        let mut lacking: SmallVec<(NodeId, KeyId, Siblings), 4> = SmallVec::new();
        for of in &mut read.keys {
            let (found, copies) = (of.found(), copies_of(of.key, ctx.structure));
            if found.is_empty() {
                continue;
            }
            let has = |(_, versions): &&(NodeId, Siblings)| has_all(versions, &found);
            of.have = of
                .responses
                .iter()
                .filter(has)
                .fold(0, |have, (from, _)| have | from.bit());
            // All copies began with a first value, so it needs no write-back unless one has lost it.
            if found[0].version.is_none() && of.have == of.answered() {
                continue;
            }
            let whom = if repair == Repair::Contacted {
                of.must = copies & of.answered();
                of.must
            } else {
                // A sloppy quorum promises nothing, so it is not worth waiting for copies that are down.
                let is_there = |copy: &NodeId| !self.detector.is_doubted(*copy);
                let there = ctx.structure.copies_of(of.key).filter(is_there).count() as u8;
                let w = if defect::is(ctx.structure, Defect::WriteBackSkipped) {
                    0
                } else {
                    ctx.settings.w
                };
                of.want = if ctx.settings.sloppy {
                    Quorum::any(w.min(there))
                } else {
                    Quorum::new(ctx.settings.write_quorum, w, of.key, at, ctx.structure)
                };
                if of.is_repaired() { 0 } else { copies }
            };
            let nodes = (0..ctx.structure.nodes).map(NodeId);
            for node in nodes.filter(|node| whom & !of.have & node.bit() != 0) {
                lacking.push((node, of.key, found.clone()));
            }
        }
        for (node, key, versions) in lacking {
            self.repair(node, op, key, versions, 0, ctx);
        }
        self.answer_once_repaired(op, ctx);
    }

    /// A copy has stored a repair.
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
            .filter(|read| read.phase == Phase::Repairs);
        if let Some(of) = read.and_then(|read| read.of(key)) {
            of.have |= from.bit();
            self.answer_once_repaired(op, ctx);
        }
    }

    fn answer_once_repaired(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let read = self
            .reads
            .get(op)
            .filter(|read| read.phase == Phase::Repairs);
        if read.is_some_and(|read| read.keys.iter().all(KeyUnderWay::is_repaired)) {
            self.answer_and_end(op, ctx);
        }
    }

    /// After the answer: sends each copy that has responded the versions that it lacks and another one had.
    fn mend(&mut self, op: OpId, key: KeyId, ctx: &mut Ctx<'_, Self>) {
        let Some(read) = self.reads.get_mut(op) else {
            return;
        };
        let is_over = read.keys.iter().all(|of| of.silent() == 0);
        let Some(of) = read.of(key) else {
            return;
        };
        let mut all = Siblings::new();
        for held in of.responses.iter().flat_map(|(_, versions)| versions) {
            take_in(&mut all, *held);
        }
        let copies = copies_of(key, ctx.structure);
        let need = usize::from(of.need.need());
        let attempt = (of.responses.len() - need.min(of.responses.len())) as u32;
        let mut lacking: SmallVec<NodeId, 3> = SmallVec::new();
        for (from, versions) in &mut of.responses {
            if copies & from.bit() != 0 && !has_all(versions, &all) {
                lacking.push(*from);
                *versions = all.clone();
            }
        }
        for node in lacking {
            self.repair(node, op, key, all.clone(), attempt, ctx);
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
            let about = About {
                op,
                key,
                write: None,
            };
            ctx.send(
                node,
                Envelope(Leg::Repair(Sent { about, versions }, attempt)),
            );
        }
    }

    fn answer(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let Some(read) = self.reads.get(op) else {
            return;
        };
        let mut items = Items::new();
        for of in &read.keys {
            let key = of.key;
            debug_assert!(
                of.has_enough() && of.answered().count_ones() as usize == of.responses.len(),
                "a read answers after a quorum of distinct nodes"
            );
            debug_assert!(
                are_siblings(&of.found()),
                "a read returns only concurrent versions"
            );
            for &(from, held) in &of.newest {
                items.push((key, from, held));
            }
            if let (true, Some((from, _))) = (of.newest.is_empty(), of.responses.first()) {
                let (from, held) = of.forgotten.unwrap_or((*from, Held::default()));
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
        ctx.cancel_timer(Timer::Forget(op));
        ctx.cancel_timer(Timer::Replace(op));
    }

    /// The client no longer waits. Nodes that have not answered may be down.
    pub(super) fn forget_read(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let Some(read) = self.reads.remove(op) else {
            return;
        };
        for of in &read.keys {
            let silent = match read.phase {
                Phase::Asks | Phase::Answered => of.silent(),
                Phase::Repairs if of.want.need() > 0 => copies_of(of.key, ctx.structure) & !of.have,
                Phase::Repairs => of.must & !of.have,
            };
            for node in ctx
                .structure
                .replicas()
                .filter(|node| silent & node.bit() != 0)
            {
                self.suspect(node, ctx);
            }
        }
        ctx.cancel_timer(Timer::Replace(op));
    }

    /// Sloppy quorum: asks other nodes instead of those that have not answered.
    pub(super) fn replace_in_read(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let Some(read) = self.reads.get(op).filter(|read| read.phase == Phase::Asks) else {
            return;
        };
        if !ctx.settings.sloppy {
            return;
        }
        let waits = |of: &&KeyUnderWay| !of.has_enough();
        let silent = |of: &KeyUnderWay| (of.key, of.asked, of.silent());
        let silent: SmallVec<_, 2> = read.keys.iter().filter(waits).map(silent).collect();
        let mut is_asked = false;
        for (key, mut asked, silent) in silent {
            for node in ctx
                .structure
                .replicas()
                .filter(|node| silent & node.bit() != 0)
            {
                self.mark_down(node, ctx);
            }
            for _ in 0..silent.count_ones() {
                let Some(node) = self.stand_in(key, asked, ctx.structure) else {
                    break;
                };
                asked |= node.bit();
                is_asked = true;
                if let Some(of) = self.reads.get_mut(op).and_then(|read| read.of(key)) {
                    of.asked = asked;
                }
                self.ask(node, op, key, ctx);
            }
        }
        if is_asked {
            ctx.set_timer(Timer::Replace(op), ctx.settings.doubt_after_us);
        }
    }
}
