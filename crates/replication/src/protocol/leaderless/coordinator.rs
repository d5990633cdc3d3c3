//! Quorum writes: the coordinator assigns a version, sends it to the key's copies, and acknowledges after W have stored it.
//!
//! A *copy*, or *home*, is one of the N nodes that store a key. With a sloppy quorum, a *stand-in* stores a hint for a copy that
//! is down. A *dot* is a coordinator's id and a counter, and identifies a write under version vectors.
//! A write *covers* the dots that its writer had seen, and replaces their values. Values that nobody has replaced are *siblings*.

use smallvec::SmallVec;

use crate::primitives::ids::{
    Change, Held, KeyId, NodeId, OpId, Place, Value, Vector, Version, WriteId,
};
use crate::primitives::time::LocalTime;
use crate::protocol::defect::{self, Defect};
use crate::protocol::leaderless::siblings::{Siblings, copied, merge_version};
use crate::protocol::leaderless::stamp::Stamps;
use crate::protocol::leaderless::store::{NewVersion, Waiter};
use crate::protocol::leaderless::wire::{Body, Payload, Subject};
use crate::protocol::leaderless::{Envelope, Leaderless, PARTITION, StoreChange, Timer};
use crate::protocol::{Ctx, Reply, RequestOptions};
use crate::scenario::{Quorum, Settings, Structure, Versions};
use crate::trace::{DetailKind, Kind};
use crate::view::Waiting;

/// With the bug `Defect::StampsTied`, which tests inject, all writes within this time get the same timestamp.
const TIED_WITHIN_US: i64 = 100_000;

/// A write that waits for its quorum, or is acknowledged and only counts late answers.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct PendingWrite {
    key: KeyId,
    write: WriteId,
    version: Version,
    /// The versions that are sent.
    versions: Siblings,
    need: Quorum,
    /// The copies that have the write, or for which a stand-in has it, as a bitmask. Each copy counts once.
    acked: u16,
    is_done: bool,
    /// Where the write was sent, for each copy. Empty until it is sent.
    targets: SmallVec<Target, 3>,
}

/// A copy, and the node that was asked to store the write for it: the copy itself, or a stand-in.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Target {
    home: NodeId,
    node: NodeId,
}

impl PendingWrite {
    /// The write's progress, for display.
    pub(super) fn waiting(&self, op: OpId) -> Waiting {
        Waiting {
            op,
            write: Some(self.write),
            have: self.need.have(self.acked),
            need: self.need.need(),
        }
    }

    /// Whether the write was acknowledged to its client.
    pub(super) fn is_done(&self) -> bool {
        self.is_done
    }

    /// Whether to return siblings to the writer, who has not seen some earlier writes of this coordinator.
    ///
    /// The coordinator's writes up to the counter `lost_upto` may have been lost with its disk. If the writer has missed one of
    /// those, it gets no siblings, or its next write could replace a value that it never got.
    fn should_return_siblings(&self, lost_upto: u16) -> bool {
        let Version::Dotted { dot, seen } = self.version else {
            return false;
        };
        let has_missed_writes = !seen.covers_before(dot);
        has_missed_writes && seen.0[usize::from(dot.node.0)] >= lost_upto
    }

    fn payload(&self, op: OpId) -> Payload {
        let subject = Subject {
            op,
            key: self.key,
            write: Some(self.write),
        };
        Payload {
            subject,
            versions: copied(&self.versions),
        }
    }

    /// The targets that have not acknowledged the write.
    fn unacked_targets(&self) -> SmallVec<Target, 3> {
        let lacks = |target: &Target| self.acked & target.home.bit() == 0;
        self.targets.iter().copied().filter(lacks).collect()
    }
}

impl Leaderless {
    pub(super) fn write(
        &mut self,
        op: OpId,
        write: WriteId,
        key: KeyId,
        change: Change,
        options: RequestOptions,
        ctx: &mut Ctx<'_, Self>,
    ) {
        let Settings {
            write_quorum, w, ..
        } = *ctx.settings;
        let need = match options.quorum {
            Some(w) => Quorum::any(w),
            None => Quorum::new(
                write_quorum,
                w,
                key,
                self.coordinating_node(op, ctx),
                ctx.structure,
            ),
        };
        if !self.is_quorum_reachable(key, &need, ctx) {
            ctx.reply(op.client, Reply::Refused { op });
            return;
        }
        let version = match ctx.structure.versions {
            Versions::Timestamps if defect::is_active(ctx.structure, Defect::StampsTied) => {
                let coarse_time = LocalTime(ctx.now.0 / TIED_WITHIN_US);
                Stamps::default().next(NodeId(0), coarse_time)
            }
            Versions::Timestamps if ctx.settings.options.last_to_arrive => {
                self.stamps.by_arrival(self.id, ctx.now)
            }
            Versions::Timestamps => self.stamps.next(self.id, ctx.now),
            Versions::Dotted => {
                // The dots that the writer had seen.
                let mut seen = options.context();
                if defect::is_active(ctx.structure, Defect::ConflictCovered) {
                    let stored = &self.disk.held[usize::from(key.0)];
                    seen.join(&dots_of(stored));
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
        let mut pending = PendingWrite {
            key,
            write,
            version,
            versions: Siblings::from([held]),
            need,
            acked: 0,
            is_done: false,
            targets: SmallVec::new(),
        };
        if let Version::Dotted { dot, .. } = version {
            let own_versions = &mut self.own_versions[usize::from(key.0)];
            own_versions.drop_superseded(&self.disk.held[usize::from(key.0)]);
            merge_version(&mut own_versions.versions, held);
            debug_assert!(
                dot.counter > own_versions.counter || dot.counter == u16::MAX,
                "no dot is used twice, until the counter is full"
            );
            own_versions.counter = dot.counter;
            pending.versions = own_versions.versions.clone();
        }
        debug_assert!(!self.writes.contains(op), "a request arrives at most once");
        self.writes.insert(op, pending);
        ctx.set_timer(Timer::Expire(op), ctx.settings.client_timeout_us);
        match ctx.structure.versions {
            Versions::Timestamps => self.send_write(op, ctx),
            // The dot is on disk before any other replica hears of it, so it is never used again.
            Versions::Dotted => {
                let own_versions = self.own_versions[usize::from(key.0)].clone();
                ctx.persist(StoreChange::CreateVersion(NewVersion {
                    op,
                    key,
                    own_versions,
                }));
            }
        }
    }

    /// Sends a write to all copies, or to the nodes that stand in for them.
    pub(super) fn send_write(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let Some(pending) = self.writes.get(op).filter(|write| write.targets.is_empty()) else {
            return;
        };
        let (key, payload) = (pending.key, pending.payload(op));
        let mut targets = SmallVec::<Target, 3>::new();
        let mut used = copies_of(key, ctx.structure);
        for home in ctx.structure.copies_of(key) {
            let stand_in = if self.detector.is_down(home) && ctx.settings.sloppy {
                self.stand_in(key, used, ctx.structure)
            } else {
                None
            };
            let node = stand_in.unwrap_or(home);
            used |= node.bit();
            targets.push(Target { home, node });
        }
        let asked = || {
            targets
                .iter()
                .fold(0, |bits, target| bits | target.node.bit())
        };
        debug_assert!(
            asked().count_ones() as usize == targets.len(),
            "a write quorum counts distinct nodes"
        );
        if let Some(pending) = self.writes.get_mut(op) {
            pending.targets = targets.clone();
        }
        if ctx.settings.sloppy {
            ctx.set_timer(Timer::Replace(op), ctx.settings.doubt_after_us);
        }
        for &Target { home, node } in &targets {
            if node != home {
                self.send_hint(payload.clone(), home, node, ctx);
            } else if self.keeps_hints(ctx) && self.detector.is_down(home) {
                self.keep_hint(payload.clone(), home, None, ctx);
            } else if home == self.id {
                let waiter = Waiter::Writer(home, op, payload.subject.write.unwrap_or(WriteId(0)));
                self.persist_versions(key, payload.versions.clone(), waiter, ctx);
            } else {
                ctx.send(home, Envelope(Body::Store(payload.clone())));
            }
        }
    }

    /// Counts the acknowledgement of a copy, or of its stand-in.
    pub(super) fn count_ack(&mut self, home: NodeId, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let Some(pending) = self.writes.get_mut(op) else {
            return;
        };
        if pending.targets.iter().all(|target| target.home != home) {
            return;
        }
        pending.acked |= home.bit();
        let (write, version) = (pending.write, pending.version);
        let mut targets = pending.targets.iter();
        let is_on_all = targets.all(|target| pending.acked & target.home.bit() != 0);
        if !pending.is_done && pending.need.is_met(pending.acked) {
            pending.is_done = true;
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
            let lost_upto = self.own_versions[usize::from(pending.key.0)].lost_upto;
            if ctx.settings.options.return_siblings && pending.should_return_siblings(lost_upto) {
                let values = pending.versions.to_vec();
                self.details.push(DetailKind::Returned { node, op, values });
            }
        }
        if is_on_all {
            self.writes.remove(op);
            ctx.cancel_timer(Timer::Expire(op));
            ctx.cancel_timer(Timer::Replace(op));
        }
    }

    /// Drops a write after the client's timeout, and suspects the nodes that have not answered. With a strict quorum, this node
    /// keeps hints for them.
    pub(super) fn expire_write(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let Some(pending) = self.writes.remove(op) else {
            return;
        };
        for Target { home, node } in pending.unacked_targets() {
            self.suspect(node, ctx);
            if self.keeps_hints(ctx) && home != self.id && !self.disk.hints.contains(home, op) {
                self.keep_hint(pending.payload(op), home, None, ctx);
            }
        }
        ctx.cancel_timer(Timer::Replace(op));
    }

    /// Sloppy quorum: asks other nodes to stand in for those that have not answered.
    pub(super) fn write_to_stand_ins(&mut self, op: OpId, ctx: &mut Ctx<'_, Self>) {
        let Some(pending) = self.writes.get(op) else {
            return;
        };
        if !ctx.settings.sloppy {
            return;
        }
        let (key, payload, unacked) = (pending.key, pending.payload(op), pending.unacked_targets());
        let asked = pending
            .targets
            .iter()
            .fold(0, |used, target| used | target.node.bit());
        let mut used = copies_of(key, ctx.structure) | asked;
        unacked
            .iter()
            .for_each(|target| self.mark_down(target.node, ctx));
        let mut is_sent = false;
        for Target { home, .. } in unacked {
            let Some(node) = self.stand_in(key, used, ctx.structure) else {
                break;
            };
            used |= node.bit();
            is_sent = true;
            let targets = self.writes.get_mut(op).map(|pending| &mut pending.targets);
            if let Some(target) = targets
                .into_iter()
                .flatten()
                .find(|target| target.home == home)
            {
                target.node = node;
            }
            self.send_hint(payload.clone(), home, node, ctx);
        }
        if is_sent {
            ctx.set_timer(Timer::Replace(op), ctx.settings.doubt_after_us);
        }
    }

    fn send_hint(&mut self, payload: Payload, home: NodeId, node: NodeId, ctx: &mut Ctx<'_, Self>) {
        if node == self.id {
            self.keep_hint(payload, home, Some(node), ctx);
        } else {
            ctx.send(node, Envelope(Body::Hint(payload, home)));
        }
    }

    /// Whether this coordinator keeps hints for copies that are down, without counting them. Only with a strict quorum.
    fn keeps_hints(&self, ctx: &Ctx<'_, Self>) -> bool {
        !self.is_proxy && !ctx.settings.sloppy
    }
}

/// Which nodes can be reached.
impl Leaderless {
    /// A node in the region from which an operation is coordinated.
    pub(super) fn coordinating_node(&self, op: OpId, ctx: &Ctx<'_, Self>) -> NodeId {
        let structure = ctx.structure;
        if ctx.settings.options.clients_coordinate {
            structure.leader_of(structure.region_of(Place::Client(op.client)))
        } else {
            self.id
        }
    }

    /// Whether enough copies are not considered down. With a sloppy quorum, other nodes count too.
    pub(super) fn is_quorum_reachable(
        &self,
        key: KeyId,
        need: &Quorum,
        ctx: &Ctx<'_, Self>,
    ) -> bool {
        let nodes = if ctx.settings.sloppy {
            (1 << ctx.structure.nodes) - 1
        } else {
            copies_of(key, ctx.structure)
        };
        need.is_met(self.detector.without_down(nodes))
    }

    /// The next node on the ring, from the key's first copy on, that is not used yet and not considered
    /// down.
    pub(super) fn stand_in(&self, key: KeyId, used: u16, structure: &Structure) -> Option<NodeId> {
        let first = structure.copies_of(key).next()?.0;
        let ring = (0..structure.nodes).map(|i| NodeId((first + i) % structure.nodes));
        let mut candidates =
            ring.filter(|node| used & node.bit() == 0 && !self.detector.is_down(*node));
        candidates.next()
    }
}

/// A key's copies, as a bitmask.
pub(super) fn copies_of(key: KeyId, structure: &Structure) -> u16 {
    // The copies are consecutive on the ring, and wrap around at its end.
    let consecutive = ((1_u32 << structure.copies) - 1) << (key.0 % structure.nodes);
    ((consecutive | consecutive >> structure.nodes) & ((1 << structure.nodes) - 1)) as u16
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
