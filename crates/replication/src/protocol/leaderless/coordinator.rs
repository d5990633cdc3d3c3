//! The coordinator of a write.

use smallvec::SmallVec;

use crate::primitives::ids::{
    Change, Held, KeyId, NodeId, OpId, Place, Value, Vector, Version, WriteId,
};
use crate::primitives::time::LocalTime;
use crate::protocol::defect::{self, Defect};
use crate::protocol::leaderless::stamp::Stamps;
use crate::protocol::leaderless::store::{MadeOne, Siblings, Waiter, copied, take_in};
use crate::protocol::leaderless::wire::{About, Leg, Sent};
use crate::protocol::leaderless::{Envelope, Leaderless, PARTITION, StoreChange, Timer};
use crate::protocol::{Ctx, Reply, Terms};
use crate::scenario::{Quorum, Settings, Structure, Versions};
use crate::trace::{DetailKind, Kind};
use crate::view::Waiting;

/// A defect for tests gives all writes within a tenth of a second the same timestamp.
const TIED_WITHIN_US: i64 = 100_000;

/// A write that waits for answers, or is done and only counts late ones.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct WriteUnderWay {
    key: KeyId,
    write: WriteId,
    version: Version,
    /// The versions that are sent.
    versions: Siblings,
    need: Quorum,
    /// The copies that have it, or for which another node keeps it, as bits. Each copy counts once.
    acked: u16,
    is_done: bool,
    /// For each copy, the node that was asked to store the write. Empty until the write is sent.
    places: SmallVec<(NodeId, NodeId), 3>,
}

impl WriteUnderWay {
    /// What the page shows while it waits.
    pub(super) fn waiting(&self, op: OpId) -> Waiting {
        Waiting {
            op,
            write: Some(self.write),
            have: self.need.have(self.acked),
            need: self.need.need(),
        }
    }

    /// Whether its client was told "done".
    pub(super) fn is_done(&self) -> bool {
        self.is_done
    }

    /// Whether its writer has not seen some earlier writes of this coordinator, and none of those can be lost here.
    /// Otherwise the writer's next write could replace a value that it never got.
    fn has_all_that_its_writer_lacks(&self, lost_upto: u16) -> bool {
        matches!(self.version, Version::Dotted { dot, seen }
            if !seen.covers_before(dot) && seen.0[usize::from(dot.node.0)] >= lost_upto)
    }

    fn sent(&self, op: OpId) -> Sent {
        let about = About {
            op,
            key: self.key,
            write: Some(self.write),
        };
        Sent {
            about,
            versions: copied(&self.versions),
        }
    }

    /// The copies that lack it as far as is known, and the nodes that were asked to store it.
    fn lacking(&self) -> SmallVec<(NodeId, NodeId), 3> {
        let lacks = |(home, _): &(NodeId, NodeId)| self.acked & home.bit() == 0;
        self.places.iter().copied().filter(lacks).collect()
    }
}

impl Leaderless {
    pub(super) fn write(
        &mut self,
        op: OpId,
        write: WriteId,
        key: KeyId,
        change: Change,
        terms: Terms,
        ctx: &mut Ctx<'_, Self>,
    ) {
        let Settings {
            write_quorum, w, ..
        } = *ctx.settings;
        let need = match terms.quorum {
            Some(w) => Quorum::any(w),
            None => Quorum::new(write_quorum, w, key, self.stands_at(op, ctx), ctx.structure),
        };
        if !self.within_reach(key, &need, ctx) {
            ctx.reply(op.client, Reply::Refused { op });
            return;
        }
        let version = match ctx.structure.versions {
            Versions::Timestamps if defect::is(ctx.structure, Defect::StampsTied) => {
                let tenth = LocalTime(ctx.now.0 / TIED_WITHIN_US);
                Stamps::default().next(NodeId(0), tenth)
            }
            Versions::Timestamps if ctx.settings.options.last_to_arrive => {
                self.stamps.by_arrival(self.id, ctx.now)
            }
            Versions::Timestamps => self.stamps.next(self.id, ctx.now),
            Versions::Dotted => {
                let mut seen = terms.context();
                if defect::is(ctx.structure, Defect::ConflictCovered) {
                    let here = &self.disk.held[usize::from(key.0)];
                    seen.join(&dots_of(here));
                }
                Version::Dotted {
                    dot: self.next_dot(key, &seen),
                    seen: if ctx.settings.options.blind_writes {
                        Default::default()
                    } else {
                        seen
                    },
                }
            }
        };
        // Clients only set values. To add, a client computes the sum from what it last saw.
        let value = change.applied_to(Value::Absent);
        let held = Held {
            version: Some(version),
            value,
            write: Some(write),
        };
        let mut under_way = WriteUnderWay {
            key,
            write,
            version,
            versions: Siblings::from([held]),
            need,
            acked: 0,
            is_done: false,
            places: SmallVec::new(),
        };
        if let Version::Dotted { dot, .. } = version {
            let made = &mut self.made[usize::from(key.0)];
            made.settle(&self.disk.held[usize::from(key.0)]);
            take_in(&mut made.versions, held);
            debug_assert!(
                dot.counter > made.counter || dot.counter == u16::MAX,
                "no dot is used twice, until the counter is full"
            );
            made.counter = dot.counter;
            under_way.versions = made.versions.clone();
        }
        debug_assert!(!self.writes.contains(op), "a request arrives at most once");
        self.writes.insert(op, under_way);
        ctx.set_timer(Timer::Forget(op), ctx.settings.client_timeout_us);
        match ctx.structure.versions {
            Versions::Timestamps => self.send_out(op, ctx),
            // The dot is on disk before any other replica hears of it, so it is never used again.
            Versions::Dotted => {
                let made = self.made[usize::from(key.0)].clone();
                ctx.persist(StoreChange::Make(MadeOne { op, key, made }));
            }
        }
    }

    /// Sends a write to all copies, or to the nodes that stand in for them.
    pub(super) fn send_out(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let Some(under_way) = self.writes.get(op).filter(|write| write.places.is_empty()) else {
            return;
        };
        let (key, sent) = (under_way.key, under_way.sent(op));
        let mut places = SmallVec::<(NodeId, NodeId), 3>::new();
        let mut used = copies_of(key, ctx.structure);
        for home in ctx.structure.copies_of(key) {
            let stand_in = if self.detector.is_doubted(home) && ctx.settings.sloppy {
                self.stand_in(key, used, ctx.structure)
            } else {
                None
            };
            let at = stand_in.unwrap_or(home);
            used |= at.bit();
            places.push((home, at));
        }
        let asked = || places.iter().fold(0, |bits, (_, at)| bits | at.bit());
        debug_assert!(
            asked().count_ones() as usize == places.len(),
            "a write quorum counts distinct nodes"
        );
        if let Some(under_way) = self.writes.get_mut(op) {
            under_way.places = places.clone();
        }
        if ctx.settings.sloppy {
            ctx.set_timer(Timer::Replace(op), ctx.settings.doubt_after_us);
        }
        for &(home, at) in &places {
            if at != home {
                self.ask_to_keep(sent.clone(), home, at, ctx);
            } else if self.keeps_hints(ctx) && self.detector.is_doubted(home) {
                self.keep_hint(sent.clone(), home, None, ctx);
            } else if home == self.id {
                let waiter = Waiter::Writer(home, op, sent.about.write.unwrap_or(WriteId(0)));
                self.persist_versions(key, sent.versions.clone(), waiter, ctx);
            } else {
                ctx.send(home, Envelope(Leg::Store(sent.clone())));
            }
        }
    }

    /// A copy has the write, or another node keeps it for that copy.
    pub(super) fn count_ack(&mut self, home: NodeId, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let Some(under_way) = self.writes.get_mut(op) else {
            return;
        };
        if under_way.places.iter().all(|(copy, _)| *copy != home) {
            return;
        }
        under_way.acked |= home.bit();
        let (write, version) = (under_way.write, under_way.version);
        let mut places = under_way.places.iter();
        let has_all = places.all(|(home, _)| under_way.acked & home.bit() != 0);
        if !under_way.is_done && under_way.need.is_met(under_way.acked) {
            under_way.is_done = true;
            let node = self.id;
            let partition = PARTITION;
            ctx.note(Kind::Acknowledged {
                node,
                op,
                write,
                partition,
                version,
                epoch: 0,
            });
            ctx.reply(op.client, Reply::Done { op, version });
            let lost_upto = self.made[usize::from(under_way.key.0)].lost_upto;
            if ctx.settings.options.return_siblings
                && under_way.has_all_that_its_writer_lacks(lost_upto)
            {
                let values = under_way.versions.to_vec();
                self.details.push(DetailKind::Returned { node, op, values });
            }
        }
        if has_all {
            self.writes.remove(op);
            ctx.cancel_timer(Timer::Forget(op));
            ctx.cancel_timer(Timer::Replace(op));
        }
    }

    /// The client no longer waits. Nodes that have not answered may be down. With a strict quorum, this node keeps
    /// hints for them.
    pub(super) fn forget_write(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let Some(under_way) = self.writes.remove(op) else {
            return;
        };
        for (home, at) in under_way.lacking() {
            self.suspect(at, ctx);
            if self.keeps_hints(ctx) && home != self.id && !self.disk.hints.contains(home, op) {
                self.keep_hint(under_way.sent(op), home, None, ctx);
            }
        }
        ctx.cancel_timer(Timer::Replace(op));
    }

    /// Sloppy quorum: asks other nodes to stand in for those that have not answered.
    pub(super) fn replace_in_write(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let Some(under_way) = self.writes.get(op) else {
            return;
        };
        if !ctx.settings.sloppy {
            return;
        }
        let (key, sent, lacking) = (under_way.key, under_way.sent(op), under_way.lacking());
        let asked = under_way
            .places
            .iter()
            .fold(0, |used, (_, at)| used | at.bit());
        let mut used = copies_of(key, ctx.structure) | asked;
        lacking.iter().for_each(|(_, at)| self.mark_down(*at, ctx));
        let mut is_sent = false;
        for (home, _) in lacking {
            let Some(at) = self.stand_in(key, used, ctx.structure) else {
                break;
            };
            used |= at.bit();
            is_sent = true;
            let places = self
                .writes
                .get_mut(op)
                .map(|under_way| &mut under_way.places);
            if let Some(place) = places.into_iter().flatten().find(|(copy, _)| *copy == home) {
                place.1 = at;
            }
            self.ask_to_keep(sent.clone(), home, at, ctx);
        }
        if is_sent {
            ctx.set_timer(Timer::Replace(op), ctx.settings.doubt_after_us);
        }
    }

    fn ask_to_keep(&mut self, sent: Sent, home: NodeId, at: NodeId, ctx: &mut Ctx<'_, Self>) {
        if at == self.id {
            self.keep_hint(sent, home, Some(at), ctx);
        } else {
            ctx.send(at, Envelope(Leg::Hint(sent, home)));
        }
    }

    /// Whether it keeps hints for copies that are down without counting them. Only with a strict quorum.
    fn keeps_hints(&self, ctx: &Ctx<'_, Self>) -> bool {
        !self.is_proxy && !ctx.settings.sloppy
    }
}

/// Which nodes can be reached.
impl Leaderless {
    /// A node in the region from which an operation is coordinated.
    pub(super) fn stands_at(&self, op: OpId, ctx: &Ctx<'_, Self>) -> NodeId {
        let structure = ctx.structure;
        if ctx.settings.options.clients_coordinate {
            structure.leader_of(structure.region_of(Place::Client(op.client)))
        } else {
            self.id
        }
    }

    /// Whether enough copies are not considered down. With a sloppy quorum, other nodes count too.
    pub(super) fn within_reach(&self, key: KeyId, need: &Quorum, ctx: &Ctx<'_, Self>) -> bool {
        let nodes = if ctx.settings.sloppy {
            (1 << ctx.structure.nodes) - 1
        } else {
            copies_of(key, ctx.structure)
        };
        need.is_met(self.detector.without_doubted(nodes))
    }

    /// The next node on the ring, from the key's first copy on, that is not used yet and not considered
    /// down.
    pub(super) fn stand_in(&self, key: KeyId, used: u16, structure: &Structure) -> Option<NodeId> {
        let first = structure.copies_of(key).next()?.0;
        let ring = (0..structure.nodes).map(|i| NodeId((first + i) % structure.nodes));
        let mut free =
            ring.filter(|node| used & node.bit() == 0 && !self.detector.is_doubted(*node));
        free.next()
    }
}

/// A key's copies, as bits.
pub(super) fn copies_of(key: KeyId, structure: &Structure) -> u16 {
    // They follow each other on the ring, so those past its end come round to its start.
    let in_a_row = ((1_u32 << structure.copies) - 1) << (key.0 % structure.nodes);
    ((in_a_row | in_a_row >> structure.nodes) & ((1 << structure.nodes) - 1)) as u16
}

/// The dots of these versions.
fn dots_of(versions: &Siblings) -> Vector {
    let mut dots = Vector::default();
    for held in versions {
        if let Some(Version::Dotted { dot, seen }) = held.version {
            dots.join(&seen);
            dots.cover(dot);
        }
    }
    dots
}
