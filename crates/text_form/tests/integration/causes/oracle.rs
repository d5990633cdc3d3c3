//! Checks a cause against a fresh run of the compiled scenario. It uses only the core's records and state snapshots, and
//! finds the operation, the replica and the time of a line by itself.

use std::ops::RangeInclusive;

use replication::primitives::ids::{Change, Held, NodeId, OpId, Place, WriteId};
use replication::primitives::time::SimTime;
use replication::promise::State;
use replication::promise::explain::custody::Detour;
use replication::run::Run;
use replication::scenario::{Ack, Promotion, ProtocolKind, QuorumScope};
use replication::trace::{Action, DetailKind, Kept, Kind, MessageKind, Outcome, Record};
use replication::view::{NodeView, Role};
use text_form::{Cause, Compiled, Diagnostic, Obstacle, ObstacleKind, Quorum, WriteStatus};

use crate::played;

/// Whether any of some records matches a pattern.
macro_rules! any {
    ($records:expr, $($pattern:tt)+) => {
        $records.iter().any(|record| matches!(record.kind, $($pattern)+))
    };
}

/// Panics if the cause of a diagnostic is false. Returns the kind of the cause, if there is one.
pub fn check(text: &str, figure: &Compiled, diagnostic: &Diagnostic) -> Option<String> {
    let cause = diagnostic.cause.as_deref()?;
    let run = played(&figure.scenario, figure.scenario.seed);
    let ends = figure.line_ends.iter();
    let end_of = |line| {
        ends.clone()
            .rfind(|(other, _)| *other <= line)
            .map_or(SimTime(0), |(_, at)| *at)
    };
    let line = Line {
        figure,
        run: run.as_ref(),
        text: text.lines().nth(diagnostic.line - 1).expect("its line"),
        marked: &text[diagnostic.span.clone()],
        start: end_of(diagnostic.line - 1),
        end: end_of(diagnostic.line),
    };
    assert!(line.is_true(cause), "{diagnostic}\n{cause:?}\n{text}");
    let name = match cause {
        Cause::Write(_, _, fate) => format!("{fate:?}"),
        _ => format!("{cause:?}"),
    };
    name.split('(').next().map(str::to_owned)
}

/// The line that a diagnostic is about.
struct Line<'a> {
    figure: &'a Compiled,
    run: &'a dyn Run,
    text: &'a str,
    marked: &'a str,
    start: SimTime,
    end: SimTime,
}

/// A message, and the record of its arrival or loss.
struct Message {
    sent: Record,
    from: Place,
    to: Place,
    kind: MessageKind,
    op: Option<OpId>,
    write: Option<WriteId>,
    outcome: Option<Record>,
}

impl Message {
    fn has_arrived(&self, by: SimTime) -> bool {
        self.outcome
            .is_some_and(|record| record.kind == Kind::Delivered && record.at <= by)
    }

    fn replicates(&self) -> bool {
        self.write.is_some()
            && (self.kind.brings_data()
                || [MessageKind::Write, MessageKind::Hint].contains(&self.kind))
    }
}

impl Line<'_> {
    fn is_true(&self, cause: &Cause) -> bool {
        let (records, structure) = (self.run.records(), &self.figure.scenario.structure);
        match cause {
            Cause::Blocked(Some(quorum), obstacles) => self.lacks_quorum(self.op(), quorum, obstacles),
            Cause::Blocked(None, obstacles) => !obstacles.is_empty() && self.is_blocked(obstacles),
            Cause::NoSuccessor(obstacle, absent) => {
                let window = self.window(self.op());
                let request = self.messages(|message| message.op == Some(self.op()) && message.to == obstacle.to).pop();
                let promoted = self.until(*window.end()).iter().rev().find_map(|record| match record.kind {
                    Kind::Promoted { node, .. } => Some(Place::Node(node)),
                    _ => None,
                });
                self.is_blocked(&[*obstacle]) && promoted == Some(obstacle.to) && (absent.is_empty()
                    || self.lacks_voters(absent, request.expect("a request").sent.at))
            }
            Cause::CrashedBeforeAnswer(node, at) | Cause::SteppedDownBeforeAnswer(node, at) => {
                let view = self.view(*node, *at);
                let own = self.messages(|message| message.op == Some(self.op()));
                self.window(self.op()).contains(at)
                    && view.up == matches!(cause, Cause::SteppedDownBeforeAnswer(..))
 && (!view.up || view.logs.iter().any(|log| log.role != Role::Leader))
                    && own.iter().any(|message| message.to == Place::Node(*node) && message.has_arrived(*at))
                    && own.iter().all(|message| !matches!(message.kind, MessageKind::Done | MessageKind::Answer))
            }
            Cause::Unsent => {
                let (to, write) = (Place::Node(self.replica(self.marked)), self.delivered_write());
                let carriers = self.messages(|message| message.to == to && message.replicates() && message.write == Some(write));
                carriers.iter().all(|message| message.sent.at > self.end)
            }
            Cause::Acknowledged(at) => {
                let write = self.write_of(self.op());
                let holders = structure.replicas().filter(|node| self.has_received(*node, write, *at)).count();
                any!(self.at(*at), Kind::Acknowledged { op, .. } if op == self.op())
                    && (holders >= self.least_copies(self.op()) || any!(records, Kind::Recognised { op, .. } if op == self.op()))
            }
            Cause::FellBack(node) => records.iter().any(|record| {
                matches!(record.kind, Kind::Acknowledged { op, .. } if op == self.op())
                    && any!(self.until(record.at), Kind::FellBack { node: other, .. } if other == *node)
                    && structure.replicas().filter(|node| any!(self.until(record.at), Kind::Appended { node: other, write, .. } if (other, write) == (*node, Some(self.write_of(self.op()))))).count() < self.least_copies(self.op())
            }),
            Cause::NotLeader(node) => {
                let view = self.view(*node, self.refused_at(Place::Node(*node)));
                view.logs.iter().any(|log| log.role != Role::Leader)
            }
            Cause::NoLease(node) => {
                let at = self.refused_at(Place::Node(*node));
                self.view(*node, at).logs.iter().any(|log| log.role == Role::Leader && !log.serving)
                    && any!(self.until(at), Kind::LeaseLost { node: other, .. } if other == *node)
            }
            Cause::TooFewInSync(members, min) => {
                members.len() < usize::from(*min)
                    && matches!(self.run.settings().ack, Ack::InSync { min: own, .. } if own == *min)
                    && self.is_in_sync_set(members, *self.window(self.op()).end())
            }
            Cause::Doubted(coordinator, doubted) => {
                let until = self.until(self.refused_at(Place::Node(*coordinator)));
                doubted.iter().all(|replica| {
                    let last = until.iter().rfind(|record| matches!(record.kind, Kind::Doubted { node, of, .. }
                        if (node, of) == (*coordinator, *replica)));
                    last.is_some_and(|record| matches!(record.kind, Kind::Doubted { gone: true, .. }))
                })
            }
            Cause::Refusal(from, kind) => !self.messages(|message| (message.from, message.kind, message.op) == (*from, *kind, Some(self.op()))).is_empty(),
            Cause::LeadsAlready => self.view(self.subject(), self.start).logs.iter().any(|log| log.role == Role::Leader),
            Cause::OutOfSync(members) => !members.contains(&self.subject()) && self.is_in_sync_set(members, self.end),
            Cause::TooFewVoters(absent) => self.lacks_voters(absent, self.end),
            Cause::VotesRefused(voters) => {
                let last = |node| self.until(self.end).iter().rev().find_map(|record| match record.kind {
                    Kind::Appended { node: other, position, .. } if other == node => Some(position),
                    _ => None,
                });
                !voters.is_empty() && voters.iter().all(|voter| last(*voter) > last(self.subject()))
            }
            Cause::Appointed => {
                structure.promotion == Promotion::Majority
                    && !self.messages(|message| message.kind == MessageKind::Appoint
                        && message.from == Place::Node(self.subject())).is_empty()
            }
            Cause::NeverWritten(wanted) => {
                !any!(self.until(self.end), Kind::Invoked { action: Action::Write { key, .. }, .. } if key == *wanted)
            }
            Cause::Sibling(old, new) => {
                let (writer, invoked) = self.invocation(*new);
                self.shows(*old) && self.shows(*new)
                    && !any!(self.until(invoked), Kind::Saw { op, held, .. } if op.client == writer.client
                        && held.write == Some(*old))
            }
            Cause::Write(write, replica, fate) => self.is_fate(*write, *replica, fate),
            Cause::Violated(index) => self.run.violations()[*index].promise == self.promise(),
            Cause::Guaranteed => (0..5).all(|seed| {
                let jittery = self.figure.scenario.with("/network/jitter", 1.into()).expect("a valid setting");
                played(&jittery, seed).verdict(self.promise()).state != State::Broken
            }),
            Cause::StillStored(write, holders) => {
                let nodes = self.run.nodes();
                !holders.is_empty() && holders.iter().all(|holder| {
                    let node = &nodes[usize::from(holder.node.0)];
                    let has_it = match holder.hint_for {
                        Some(home) => any!(records, Kind::HintKept { node, home: of, write: kept, .. }
                            if (node, of, kept) == (holder.node, home, *write)),
                        None => self.has_received(holder.node, *write, self.run.now()),
                    };
                    has_it && node.up != holder.is_down
                })
            }
            Cause::FreshReads(write, replica, arrival) => {
                let (WriteStatus::Arrived(at) | WriteStatus::Relayed(_, at)) = arrival else {
                    return false;
                };
                let is_fresh = |record: &Record| {
                    let Kind::Saw { key: wanted, held, .. } = record.kind else {
                        return true;
                    };
                    !any!(self.until(record.at), Kind::Invoked { action: Action::Write { write, key, .. }, .. }
                        if key == wanted && Some(write) > held.write)
                };
                records.iter().all(is_fresh) && self.arrives_at(*replica, *write, *at)
            }
            Cause::CompleteSuccessor(leader) => {
                any!(records[1..], Kind::Promoted { node, .. } if node == *leader)
                    && !any!(records, Kind::Acknowledged { write, .. } if !self.has_received(*leader, write, self.run.now())
                        && any!(records, Kind::Ended { op, outcome: Outcome::Written { .. } } if op == self.invocation(write).0))
            }
            Cause::Tested(promise, times) => {
                let checked = |at| self.run_at(at).verdict(self.promise()).checked;
                let counts = Vec::from_iter([0].into_iter().chain(times.iter().map(|at| checked(*at))));
                *promise == self.promise() && !times.is_empty() && counts.is_sorted_by(|one, next| one < next)
                    && counts.last() == Some(&checked(self.run.now()))
            }
        }
    }

    fn is_fate(&self, write: WriteId, replica: NodeId, fate: &WriteStatus) -> bool {
        let (at, (op, invoked)) = (self.looked_up_at(replica), self.invocation(write));
        let (until, own) = (self.until(at), (replica, Some(write)));
        let is_present = matches!(
            fate,
            WriteStatus::Arrived(_) | WriteStatus::Relayed(..) | WriteStatus::Computed(_)
        );
        let is_as_said = match fate {
            WriteStatus::Arrived(when) => {
                *when <= at
                    && self.arrives_at(replica, write, *when)
                    && (self.shows(write) || !self.sets(write))
            }
            WriteStatus::Relayed(detour, when) => {
                let is_its_message = |message: MessageKind, from: Place| match *detour {
                    Detour::Hint(keeper) => {
                        (message, from) == (MessageKind::Handoff, Place::Node(keeper))
                    }
                    Detour::ReadRepair => message == MessageKind::Repair,
                    Detour::AntiEntropy(peer) => {
                        from == Place::Node(peer)
                            && matches!(message, MessageKind::Compare | MessageKind::Differ)
                    }
                };
                self.is_fate(write, replica, &WriteStatus::Arrived(*when))
                    && any!(until, Kind::Sent { message, from, to, .. }
                        if to == Place::Node(replica) && is_its_message(message, from))
            }
            WriteStatus::Computed(value) => {
                any!(until, Kind::Invoked { op: other, action: Action::Write { change, .. } }
                if other == op && change == Change::Set(*value))
            }
            WriteStatus::NotArrived(replicas, obstacles) => {
                let is_about_it = |obstacle| {
                    self.happens(obstacle, &(invoked..=at), |message| {
                        message.write == Some(write)
                    })
                };
                replicas.contains(&replica)
                    && replicas
                        .iter()
                        .all(|node| !self.has_received(*node, write, self.looked_up_at(*node)))
                    && obstacles.iter().all(is_about_it)
                    && !any!(until, Kind::Recognised { write: other, .. } if other == write)
            }
            WriteStatus::MissedLeader(leader) => {
                any!(self.until(invoked)[1..], Kind::Promoted { node, .. } if node == *leader)
                    && self
                        .messages(|message| {
                            message.op == Some(op) && message.to == Place::Node(*leader)
                        })
                        .is_empty()
            }
            WriteStatus::Refused => {
                any!(self.run.records(), Kind::Ended { op: other, outcome: Outcome::Refused } if other == op)
            }
            WriteStatus::Duplicate(leader, first) => {
                let id = |op: OpId| &self.step(op)["idempotency_key"];
                id(op).is_string()
                    && id(op) == id(self.invocation(*first).0)
                    && self.has_received(*leader, write, at)
                    && !any!(until, Kind::Appended { write: Some(other), .. } if other == write)
            }
            WriteStatus::HeldBack => {
                self.run.details().iter().any(|detail| {
                    matches!(detail.kind, DetailKind::HeldBack { node, write, .. }
                    if (node, Some(write)) == own)
                }) && !any!(until, Kind::Stored { node, write, .. } if (node, Some(write)) == own)
            }
            WriteStatus::Unapplied(cause) => {
                let logs = self.view(replica, at).logs;
                any!(until, Kind::Appended { node, write, partition, position } if (node, write) == own
                    && logs.iter().any(|log| log.partition == partition
                        && (log.applied + 1..=log.length).contains(&position.index)))
                    && cause.as_deref().is_none_or(|cause| {
                        matches!(cause, Cause::Blocked(Some(quorum), obstacles)
                        if self.lacks_quorum(op, quorum, obstacles))
                    })
            }
            WriteStatus::Outdated(when) => {
                let view = self.view(replica, *when);
                any!(self.at(*when), Kind::Stored { node, write, key, .. } if (node, Some(write)) == own
                    && view.held[usize::from(key.0)].write != Some(write))
                    && !any!(until, Kind::Stored { node, write, newest: true, .. } if (node, Some(write)) == own)
            }
            WriteStatus::LostConflict(winner) => {
                any!(until, Kind::Conflict { node, there, came, kept, .. } if node == replica
                && [(Kept::There, *winner, write), (Kept::Came, write, *winner)].contains(&(kept, there, came)))
            }
            WriteStatus::Discarded(when) => {
                *when <= at
                    && any!(self.at(*when), Kind::Discarded { node, write, .. }
                if (node, write) == own)
            }
            WriteStatus::DiskLost(when) => {
                *when <= at
                    && self.has_received(replica, write, *when)
                    && any!(self.at(*when), Kind::Crashed { node, disk_lost: true } if node == replica)
            }
            WriteStatus::Unflushed(when) => {
                *when <= at
                    && self.has_received(replica, write, *when)
                    && any!(self.at(*when), Kind::Restored { node, as_of } if node == replica
                        && !any!(self.until(as_of), Kind::Persisted { node, write, .. } if (node, write) == own))
            }
            WriteStatus::HintDropped(home, when) => {
                *when <= at
                    && any!(self.at(*when), Kind::HintGone { node, write, home: other, .. }
                    if (node, Some(write)) == own && other == *home)
            }
        };
        is_as_said && (is_present || !self.shows(write))
    }

    /// Whether the obstacles stop what the line needs: an election, a delivery, or a request or its reply.
    fn is_blocked(&self, obstacles: &[Obstacle]) -> bool {
        let all_happen = |window: RangeInclusive<SimTime>, is_needed: &dyn Fn(&Message) -> bool| {
            obstacles
                .iter()
                .all(|obstacle| self.happens(obstacle, &window, is_needed))
        };
        if self.text.contains(" takes over") {
            let candidate = Place::Node(self.subject());
            let spare = usize::from(self.figure.scenario.structure.nodes - 1) / 2;
            let is_stopped = obstacles
                .iter()
                .all(|obstacle| obstacle.to == candidate && obstacle.from == candidate);
            (is_stopped || obstacles.len() > spare)
                && all_happen(self.start..=self.end, &|message| {
                    [message.from, message.to].contains(&candidate)
                })
        } else if self.text.contains(" arrives") {
            all_happen(SimTime(0)..=self.end, &|message| {
                self.text.contains(message.kind.name())
            })
        } else if self
            .figure
            .scenario
            .names
            .nodes
            .iter()
            .any(|name| name == self.marked)
        {
            let (to, write) = (
                Place::Node(self.replica(self.marked)),
                self.delivered_write(),
            );
            all_happen(SimTime(0)..=self.end, &|message| {
                message.write == Some(write)
                    && (message.to == to || message.kind == MessageKind::Write)
            })
        } else {
            let (op, is_chain) = (self.op(), self.figure.scenario.is_chain());
            all_happen(self.window(op), &|message| {
                message.op == Some(op)
                    && [message.from, message.to].contains(&Place::Client(op.client))
                    || is_chain && message.kind == MessageKind::Append
            })
        }
    }

    /// Whether an obstacle stops a needed message within a time.
    fn happens(
        &self,
        obstacle: &Obstacle,
        window: &RangeInclusive<SimTime>,
        is_needed: impl Fn(&Message) -> bool,
    ) -> bool {
        let (start, end) = (*window.start(), *window.end());
        let on_link = self.messages(|message| {
            (message.from, message.to) == (obstacle.from, obstacle.to) && message.sent.at <= end
        });
        let receiver = |at| match obstacle.to {
            Place::Node(node) => Some(self.view(node, at)),
            Place::Client(_) => None,
        };
        let is_stopped = |at| {
            receiver(at).is_some_and(|view| {
                if obstacle.kind == ObstacleKind::Down {
                    !view.up
                } else {
                    view.up && view.paused
                }
            })
        };
        if obstacle.from == obstacle.to {
            return is_stopped(start);
        }
        if obstacle.kind == ObstacleKind::Queued {
            let last = self
                .messages(|message| {
                    is_needed(message) && message.replicates() && message.sent.at <= end
                })
                .into_iter()
                .filter_map(|message| message.write)
                .max();
            return on_link.iter().any(|other| {
                other.replicates()
                    && other.write < last
                    && other.outcome.is_none_or(|record| record.at > end)
            });
        }
        let mut failed = on_link.iter().filter(|message| {
            message.sent.at >= start && is_needed(message) && !message.has_arrived(end)
        });
        failed.any(|message| {
            let outcome = message.outcome.map(|record| record.kind);
            let is_in_flight = message.outcome.is_none_or(|record| record.at > end);
            match obstacle.kind {
                ObstacleKind::Down | ObstacleKind::Paused => {
                    is_stopped(message.outcome.map_or(end, |record| record.at.min(end)))
                }
                ObstacleKind::Cut => outcome == Some(Kind::Lost { cut: true }),
                ObstacleKind::Lost(kind) => {
                    kind == message.kind
                        && matches!(outcome, Some(Kind::Lost { cut: false } | Kind::Dropped))
                }
                ObstacleKind::Late(kind) => kind == message.kind && is_in_flight,
                ObstacleKind::Queued => unreachable!(),
            }
        })
    }

    /// Whether an operation is never answered, each obstacle keeps a replica from answering, the others are too few, and
    /// no replica that is down throughout goes unmentioned.
    fn lacks_quorum(&self, op: OpId, quorum: &Quorum, obstacles: &[Obstacle]) -> bool {
        let (start, deadline) = self.window(op).into_inner();
        // A leader or coordinator waits no longer than it lasts.
        let stop = self.until(deadline).iter().find(|record| {
            record.at > start && matches!(record.kind, Kind::Crashed { node, .. } | Kind::SteppedDown { node, .. } if Some(Place::Node(node)) == self.server(op))
        });
        let end = stop.map_or(deadline, |record| SimTime(record.at.0 - 1));
        let window = start..=end;
        let is_named = |node: &NodeId| {
            obstacles.iter().any(|obstacle| {
                let ends = [obstacle.to, obstacle.from];
                let peer = ends.iter().find(|end| {
                    quorum.among.iter().any(|node| **end == Place::Node(*node))
                        && Some(**end) != self.server(op)
                });
                peer.unwrap_or(&obstacle.to) == &Place::Node(*node)
            })
        };
        let has_answered = |node: &NodeId| {
            self.messages(|message| message.from == Place::Node(*node) && message.has_arrived(end))
                .iter()
                .any(|message| match message.kind {
                    MessageKind::Stored | MessageKind::Fetched => message.op == Some(op),
                    MessageKind::Ack => {
                        quorum.is_write
                            && Some(message.to) == self.server(op)
                            && self.has_received(*node, self.write_of(op), message.sent.at)
                    }
                    _ => false,
                })
        };
        let is_leaderless = self.figure.scenario.structure.kind == ProtocolKind::Leaderless;
        let settings = self.run.settings();
        let by_region =
            is_leaderless && [settings.write_quorum, settings.read_quorum] != [QuorumScope::All; 2];
        let needed = usize::from(quorum.needed) + usize::from(!is_leaderless);
        let is_size = match (is_leaderless, quorum.is_write, settings.ack) {
            (true, false, _) => {
                by_region
                    || needed as u64 == self.step(op)["r"].as_u64().unwrap_or(settings.r.into())
            }
            (false, false, _) => needed == self.figure.scenario.structure.majority(),
            (false, true, Ack::InSync { .. }) => usize::from(quorum.needed) >= quorum.among.len(),
            (false, true, Ack::SemiSync { k, .. }) => quorum.needed == k,
            _ => by_region || needed == self.least_copies(op),
        };
        let is_down = |node: &NodeId| {
            !self.view(*node, start).up
                && !any!(self.until(end), Kind::Restarted { node: other } if other == *node)
        };
        is_size
            && !any!(self.run.records(), Kind::Ended { op: other, outcome } if other == op && outcome != Outcome::Unknown)
            && obstacles.iter().all(|obstacle| {
                self.happens(obstacle, &window, |message| {
                    obstacle.kind != ObstacleKind::Queued || message.op == Some(op)
                })
            })
            && quorum.among.iter().all(|node| {
                if is_named(node) {
                    !has_answered(node)
                } else {
                    by_region || !is_down(node)
                }
            })
            && (by_region
                || quorum.among.iter().filter(|node| !is_named(node)).count()
                    < quorum.needed.into())
    }

    /// The fewest replicas that have a write when it is acknowledged.
    fn least_copies(&self, op: OpId) -> usize {
        let (scenario, settings) = (&self.figure.scenario, self.run.settings());
        let nodes = scenario.structure.nodes;
        usize::from(match (scenario.structure.kind, settings.ack) {
            (ProtocolKind::Leaderless, _) => {
                self.step(op)["w"].as_u64().map_or(settings.w, |w| w as u8)
            }
            _ if scenario.is_chain() => 1,
            (ProtocolKind::MultiLeader, _) | (_, Ack::Async | Ack::InSync { .. }) => 1,
            (_, Ack::Sync) => nodes,
            (_, Ack::Quorum) => nodes / 2 + 1,
            (_, Ack::SemiSync { k: count, .. } | Ack::Standbys { count, .. }) => count + 1,
        })
    }

    fn lacks_voters(&self, absent: &[NodeId], at: SimTime) -> bool {
        let structure = &self.figure.scenario.structure;
        let stopped = structure
            .replicas()
            .filter(|node| !self.view(*node, at).up || self.view(*node, at).paused);
        structure.promotion == Promotion::Majority
            && stopped.eq(absent.iter().copied())
            && 2 * absent.len() >= structure.nodes.into()
    }

    fn is_in_sync_set(&self, nodes: &[NodeId], at: SimTime) -> bool {
        let last = self
            .until(at)
            .iter()
            .rfind(|record| matches!(record.kind, Kind::InSync { .. }));
        any!(last, Kind::InSync { members, .. } if members == nodes.iter().map(|node| node.bit()).sum::<u16>())
    }

    fn has_received(&self, replica: NodeId, wanted: WriteId, by: SimTime) -> bool {
        let own = (replica, Some(wanted));
        any!(self.until(by), Kind::Appended { node, write, .. } if (node, write) == own)
            || any!(self.until(by), Kind::Stored { node, write, .. } if (node, Some(write)) == own)
            || !self
                .messages(|message| {
                    message.to == Place::Node(replica)
                        && message.write == Some(wanted)
                        && message.replicates()
                        && message.has_arrived(by)
                })
                .is_empty()
    }

    /// Whether a write reaches a replica within the line that runs at a time.
    fn arrives_at(&self, replica: NodeId, write: WriteId, at: SimTime) -> bool {
        let before = self.figure.line_ends.iter().rfind(|(_, end)| *end < at);
        let is_kept = |by| any!(self.until(by), Kind::Appended { node, write: Some(other), .. } | Kind::Stored { node, write: other, .. } if (node, other) == (replica, write));
        self.has_received(replica, write, at) && before.is_none_or(|(_, end)| !is_kept(*end))
    }

    fn is_has(&self) -> bool {
        self.text.contains(" has ") || self.text.contains(" have ")
    }

    /// Whether a write is among the values that the line finds.
    fn shows(&self, write: WriteId) -> bool {
        if !self.is_has() {
            return any!(self.run.records(), Kind::Saw { op, held, .. } if op == self.op() && held.write == Some(write));
        }
        let view = self.view(self.subject(), self.end);
        let mut held = view
            .held
            .iter()
            .chain(view.siblings.iter().map(|(_, held)| held));
        held.any(|Held { write: other, .. }| *other == Some(write))
    }

    fn sets(&self, wanted: WriteId) -> bool {
        self.step(self.invocation(wanted).0).get("write").is_some()
    }

    /// When the line looks at a replica. It must do so.
    fn looked_up_at(&self, replica: NodeId) -> SimTime {
        if self.is_has() {
            assert_eq!(replica, self.subject());
            return self.end;
        }
        let mut records = self.run.records().iter();
        let served = records.rfind(|record| {
            matches!(record.kind, Kind::Served { node, op, .. }
            if (node, op) == (replica, self.op()))
        });
        served.expect("the read asks this replica").at
    }

    /// When a replica has refused the line's operation. It must do so.
    fn refused_at(&self, from: Place) -> SimTime {
        assert!(
            any!(self.run.records(), Kind::Ended { op, outcome: Outcome::Refused } if op == self.op())
        );
        let replies =
            self.messages(|message| message.from == from && message.op == Some(self.op()));
        replies.last().expect("it replies").sent.at
    }

    /// The write that the line delivers: its own, or the last one with its key and value.
    fn delivered_write(&self) -> WriteId {
        if self.text.contains(" reaching ") {
            return self.write_of(self.op());
        }
        let (names, subject) = (
            &self.figure.scenario.names,
            self.text.split(" reaches ").next().expect("a subject"),
        );
        let found = self
            .until(self.end)
            .iter()
            .rev()
            .find_map(|record| match record.kind {
                Kind::Invoked {
                    op,
                    action: Action::Write { write, key, .. },
                } => {
                    let (key, step) = (names.key(key), self.step(op));
                    let value = ["write", "add", "insert"]
                        .iter()
                        .find_map(|field| step[field].get(key));
                    let full = value.map(|value| format!("{key} = {value}").replace('"', ""));
                    (subject.starts_with("the ")
                        || subject == key
                        || full == Some(subject.replace('"', "").replace("nothing", "null")))
                    .then_some(write)
                }
                _ => None,
            });
        found.expect("a write")
    }

    /// The last operation so far of the client with whose name the line begins.
    fn op(&self) -> OpId {
        let found = self
            .until(self.end)
            .iter()
            .rev()
            .find_map(|record| match record.kind {
                Kind::Invoked { op, .. }
                    if self.text.starts_with(&format!(
                        "{} ",
                        self.figure.scenario.names.client(op.client)
                    )) =>
                {
                    Some(op)
                }
                _ => None,
            });
        found.unwrap_or_else(|| panic!("no operation in “{}”", self.text))
    }

    fn step(&self, op: OpId) -> &serde_json::Value {
        &self.figure.scenario.document["clients"][usize::from(op.client.0)]["does"]
            [op.number as usize]
    }

    /// The leader or coordinator of an operation.
    fn server(&self, op: OpId) -> Option<Place> {
        let requests = self.messages(|message| {
            message.op == Some(op)
                && [MessageKind::Write, MessageKind::Read].contains(&message.kind)
        });
        requests.last().map(|message| message.to)
    }

    /// From the beginning of an operation to its end.
    fn window(&self, wanted: OpId) -> RangeInclusive<SimTime> {
        let is_own = |record: &&Record| matches!(record.kind, Kind::Invoked { op, .. } | Kind::Ended { op, .. } if op == wanted);
        let mut times = self
            .run
            .records()
            .iter()
            .filter(is_own)
            .map(|record| record.at);
        times.next().expect("an invocation")..=times.next().unwrap_or(self.run.now())
    }

    fn write_of(&self, wanted: OpId) -> WriteId {
        let found = self
            .run
            .records()
            .iter()
            .find_map(|record| match record.kind {
                Kind::Invoked {
                    op,
                    action: Action::Write { write, .. },
                } if op == wanted => Some(write),
                _ => None,
            });
        found.expect("a write")
    }

    fn invocation(&self, wanted: WriteId) -> (OpId, SimTime) {
        let found = self
            .run
            .records()
            .iter()
            .find_map(|record| match record.kind {
                Kind::Invoked {
                    op,
                    action: Action::Write { write, .. },
                } if write == wanted => Some((op, record.at)),
                _ => None,
            });
        found.expect("a write")
    }

    fn promise(&self) -> replication::promise::Promise {
        let alone = text_form::read_playable(&format!(
            "leader A\nAnn reads x\nexpect kept {}",
            self.marked
        ))
        .expect("a promise");
        replication::promise::Promise::named(
            alone.scenario.document["expect"]["kept"][0]
                .as_str()
                .expect("a name"),
        )
        .expect("a promise")
    }

    /// The replica with whose name the line begins.
    fn subject(&self) -> NodeId {
        self.replica(
            self.text
                .split(" has ")
                .next()
                .expect("a subject")
                .trim_end_matches(" takes over"),
        )
    }

    fn replica(&self, name: &str) -> NodeId {
        let index = self
            .figure
            .scenario
            .names
            .nodes
            .iter()
            .position(|node| node == name);
        NodeId(index.unwrap_or_else(|| panic!("no replica in “{}”", self.text)) as u8)
    }

    fn messages(&self, is_wanted: impl Fn(&Message) -> bool) -> Vec<Message> {
        let mut all = Vec::<Message>::new();
        for record in self.run.records() {
            match record.kind {
                Kind::Sent {
                    from,
                    to,
                    message: kind,
                    carries,
                    ..
                } => {
                    all.push(Message {
                        sent: *record,
                        from,
                        to,
                        kind,
                        op: carries.op,
                        write: carries.write,
                        outcome: None,
                    });
                }
                Kind::Delivered | Kind::Undelivered | Kind::Lost { .. } | Kind::Dropped => {
                    let index =
                        all.binary_search_by_key(&record.cause, |message| Some(message.sent.seq));
                    all[index.expect("a sent message")]
                        .outcome
                        .get_or_insert(*record);
                }
                _ => {}
            }
        }
        all.retain(is_wanted);
        all
    }

    fn until(&self, at: SimTime) -> &[Record] {
        let records = self.run.records();
        &records[..records.partition_point(|record| record.at <= at)]
    }

    fn at(&self, at: SimTime) -> &[Record] {
        let until = self.until(at);
        &until[until.partition_point(|record| record.at < at)..]
    }

    fn run_at(&self, at: SimTime) -> Box<dyn Run> {
        let scenario = self.run.scenario();
        let mut run = replication::run::open(scenario.clone(), scenario.seed);
        run.seek(at);
        run
    }

    fn view(&self, node: NodeId, at: SimTime) -> NodeView {
        self.run_at(at).nodes().swap_remove(node.0.into())
    }
}
