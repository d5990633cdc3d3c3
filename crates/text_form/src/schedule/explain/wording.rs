//! Formats a [`Cause`], the reason why the run contradicts a line of the text, as a clause of the error message.
//!
//! The clause follows a colon, as in "Bob gets refused: Lima does not lead". So it has no capital letter and no full stop.

use replication::primitives::ids::{NodeId, Place, WriteId};
use replication::primitives::time::SimTime;
use replication::promise::explain::custody::{Detour, Holder};
use replication::scenario::Ack;
use replication::trace::MessageKind;
use text::phrase::listed;

use crate::cause::{Cause, Obstacle, ObstacleKind, Quorum, WriteStatus};
use crate::diagnostic::{Diagnostic, Span};
use crate::parse::{System, canonical, keywords, print_key, print_name, print_value};
use crate::resolve::Operation;
use crate::schedule::verify::Verifier;

enum Tense {
    Present,
    Past,
}

impl Verifier<'_> {
    /// A diagnostic that says `what` happens instead, and why if that is known.
    pub fn error_with_cause(&self, span: Span, what: &str, cause: Option<Cause>) -> Diagnostic {
        let because = cause
            .as_ref()
            .map(|cause| format!(": {}", self.describe_cause(cause)));
        Diagnostic {
            cause: cause.map(Box::new),
            ..span.error(format!("{what}{}", because.unwrap_or_default()))
        }
    }

    fn describe_cause(&self, cause: &Cause) -> String {
        let scenario = self.schedule.run.scenario();
        let name = |node: &NodeId| scenario.names.node(*node);
        match cause {
            // Messages that the line needs don't arrive, perhaps so many that a quorum is missed.
            Cause::Blocked(quorum, obstacles) => {
                let quorum = quorum
                    .as_ref()
                    .and_then(|quorum| self.describe_quorum(quorum));
                quorum.unwrap_or_default() + &self.describe_obstacles(obstacles, Tense::Present)
            }
            Cause::NoSuccessor(leader_outage, absent) => {
                // A clause that says that the leader is down or paused.
                let leader = self.describe_obstacles(&[*leader_outage], Tense::Present);
                if absent.is_empty() {
                    format!("{leader}, and nobody has taken over")
                } else {
                    format!(
                        "{leader}, and nobody can take over, since {}",
                        self.describe_absent_voters(absent)
                    )
                }
            }
            Cause::CrashedBeforeAnswer(node, at) => format!(
                "{} crashes {}, before it has answered",
                name(node),
                self.describe_time(*at)
            ),
            Cause::SteppedDownBeforeAnswer(node, at) => format!(
                "{} stops leading {}, before it has answered",
                name(node),
                self.describe_time(*at)
            ),
            Cause::Unsent => "nobody has sent it there yet".to_owned(),
            Cause::Acknowledged(at) => {
                format!("enough copies have the write {}", self.describe_time(*at))
            }
            Cause::FellBack(node) => {
                format!("{} has stopped waiting for its followers", name(node))
            }
            Cause::NotLeader(node) => format!("{} does not lead", name(node)),
            Cause::NoLease(node) => format!(
                "{} has lost its lease, and with fencing it may not lead without one",
                name(node)
            ),
            Cause::TooFewInSync(members, min) => format!(
                "a write needs {min} replicas in the in-sync set, which has only {}",
                self.list_replicas(members)
            ),
            Cause::Doubted(node, doubted) => format!(
                "{} treats {} as down, so too few copies are left",
                name(node),
                self.list_replicas(doubted)
            ),
            Cause::Refusal(from, MessageKind::NotLeader) => format!(
                "{} answers that the request must go to another replica",
                scenario.names.place(*from)
            ),
            Cause::Refusal(from, message) => format!(
                "{} answers “{}”",
                scenario.names.place(*from),
                message.name()
            ),
            Cause::LeadsAlready => "it leads already".to_owned(),
            Cause::OutOfSync(members) => format!(
                "it is outside the in-sync set, which has only {}. To allow that, write “set /protocol/ack/unclean = true”",
                self.list_replicas(members)
            ),
            Cause::TooFewVoters(absent) => self.describe_absent_voters(absent),
            Cause::VotesRefused(voters) => format!(
                "it gets no vote from {}, whose log is newer",
                self.list_replicas(voters)
            ),
            Cause::Appointed => {
                "with “majority”, the winner of the votes appoints the voter with the best log"
                    .to_owned()
            }
            Cause::NeverWritten(key) => {
                let key = scenario.names.key(*key);
                if self.program.document["start"][key].is_null() {
                    format!(
                        "no line above writes {key}. “start {} = …” gives it a first value",
                        print_key(key)
                    )
                } else {
                    format!("no line above writes {key}, so it still has its first value")
                }
            }
            Cause::Sibling(old, new) => format!(
                "{} does not replace {}, since {} had not read that",
                self.describe_write_id(*new),
                self.describe_write_id(*old),
                self.writer_name(*new)
            ),
            Cause::Write(write, replica, status) => {
                self.describe_status(*write, name(replica), status)
            }
            Cause::Violated(index) => {
                let sentence = &self.schedule.run.violations()[*index].sentence;
                sentence.trim_end_matches('.').to_owned()
            }
            Cause::Guaranteed => {
                "these settings guarantee it, as long as there are no other faults".to_owned()
            }
            Cause::FreshReads(write, replica, arrival) => format!(
                "each read gets the newest write. For example, {}",
                self.describe_status(*write, name(replica), arrival)
            ),
            Cause::StillStored(write, holders) => self.describe_holders(*write, holders),
            Cause::CompleteSuccessor(node) => format!(
                "each acknowledged write has reached the new leader, {}",
                name(node)
            ),
            Cause::Tested(promise, times) => {
                let times = Vec::from_iter(times.iter().map(|at| self.describe_time(*at)));
                let meaning = promise.meaning().trim_end_matches('.');
                format!(
                    "it is tested only {}, and holds there. It means: {meaning}",
                    listed(&times)
                )
            }
        }
    }

    /// Describes what has happened to a write at the replica called `name`.
    fn describe_status(&self, write: WriteId, name: &str, status: &WriteStatus) -> String {
        let what = self.describe_write_id(write);
        let when = |at: &SimTime| self.describe_time(*at);
        let name_of = |node: &NodeId| self.program.symbols.replica_name(*node);
        match status {
            WriteStatus::Arrived(at) => {
                let event = self.trace.event_of(write);
                let operation = event.and_then(|event| self.program.operation(event));
                let although =
                    if operation.is_some_and(|operation| self.is_unanswered(operation.op)) {
                        format!(", although {} gets no answer", self.writer_name(write))
                    } else {
                        String::new()
                    };
                format!("{what} has reached {name} {}{although}", when(at))
            }
            WriteStatus::Relayed(detour, at) => {
                let when = when(at);
                match detour {
                    Detour::Hint(keeper) => format!(
                        "{} kept {what} as a hint, and has handed it over to {name} {when}",
                        name_of(keeper)
                    ),
                    Detour::ReadRepair => format!("a read has repaired {name} with {what} {when}"),
                    Detour::AntiEntropy(peer) => format!(
                        "{name} has compared its data with {} {when} (anti-entropy), and got {what}",
                        name_of(peer)
                    ),
                }
            }
            WriteStatus::Computed(value) => format!(
                "{what} sets it to {0}, since {1} computes that from the last value that {1} knew",
                print_value(&self.to_json(*value)),
                self.writer_name(write)
            ),
            WriteStatus::NotArrived(replicas, obstacles) => {
                let since = if obstacles.is_empty() { "" } else { ", since " };
                format!(
                    "{what} has not reached {}{since}{}",
                    self.list_replicas(replicas),
                    self.describe_obstacles(obstacles, Tense::Past)
                )
            }
            WriteStatus::MissedLeader(leader) => {
                format!("{what} was not sent to the new leader, {}", name_of(leader))
            }
            WriteStatus::Refused => format!("{what} was refused"),
            WriteStatus::Duplicate(leader, earlier) => format!(
                "{what} has the same id as {}, so {} recognised it as a duplicate and did not apply it",
                self.describe_write_id(*earlier),
                name_of(leader)
            ),
            WriteStatus::HeldBack => {
                format!("{name} holds {what} back until it has the writes that this one depends on")
            }
            WriteStatus::Unapplied(None) => {
                format!("{name} has {what} in its log, but has not applied it yet")
            }
            WriteStatus::Unapplied(Some(cause)) => format!(
                "{name} has {what} in its log, but it is not acknowledged: {}",
                self.describe_cause(cause)
            ),
            WriteStatus::Outdated(at) => format!(
                "{name} dropped {what} {}, since it had a write that counts as newer",
                when(at)
            ),
            WriteStatus::LostConflict(winner) => format!(
                "{what} is in conflict with {}, which wins",
                self.describe_write_id(*winner)
            ),
            WriteStatus::Discarded(at) => format!(
                "{name} had {what}, but threw it away {}, since the new leader does not have it",
                when(at)
            ),
            WriteStatus::DiskLost(at) => {
                format!("{name} had {what}, but lost its disk {}", when(at))
            }
            WriteStatus::Unflushed(at) => format!(
                "{name} had {what}, but lost it {}, since it was not flushed to the disk",
                when(at)
            ),
            WriteStatus::HintDropped(home, at) => format!(
                "{name} kept {what} only as a hint for {}, and dropped that {}",
                name_of(home),
                when(at)
            ),
        }
    }

    fn describe_holders(&self, write: WriteId, holders: &[Holder]) -> String {
        let name = |node: NodeId| self.program.symbols.replica_name(node);
        let places = Vec::from_iter(holders.iter().map(|holder| match holder.hint_for {
            Some(home) => format!("{} (as a hint for {})", name(holder.node), name(home)),
            None => name(holder.node).to_owned(),
        }));
        let disks = if places.len() == 1 { "disk" } else { "disks" };
        let (what, places) = (self.describe_write_id(write), listed(&places));
        let stored = format!("{what} is still on the {disks} of {places}");
        match holders {
            [first, ..] if holders.iter().all(|holder| holder.is_down) => format!(
                "{stored}. A crash keeps the disk. To lose it, write “{} {}” in place of the crash",
                print_name(name(first.node)),
                canonical(keywords::LOSES_DISK)
            ),
            _ => stored,
        }
    }

    /// "a write waits for 2 copies, but ". `None` if the operation asks one replica.
    fn describe_quorum(&self, quorum: &Quorum) -> Option<String> {
        let Quorum {
            is_write,
            needed,
            among,
        } = quorum;
        let count = self.program.symbols.replicas.len();
        let awaited = match (self.program.system, self.schedule.run.settings().ack) {
            (System::Leaderless, _) if among.len() == 1 && *needed == 1 => return None,
            (System::Leaderless, _) => text::number::count((*needed).into(), "copy", "copies"),
            (_, ack) if !is_write || ack == Ack::Quorum => {
                format!("{} of the {count} replicas", needed + 1)
            }
            (_, Ack::Sync) => "all followers".to_owned(),
            (_, Ack::InSync { .. }) => "the whole in-sync set".to_owned(),
            _ if among.len() == usize::from(*needed) => self.list_replicas(among),
            _ => format!("{needed} of {}", self.list_replicas(among)),
        };
        let operation = if *is_write { "write" } else { "read" };
        Some(format!("a {operation} waits for {awaited}, but "))
    }

    /// Obstacles of one kind share a clause: "Y and Z are down".
    fn describe_obstacles(&self, obstacles: &[Obstacle], tense: Tense) -> String {
        let name = |place: Place| self.schedule.run.scenario().names.place(place);
        let (mut clauses, mut rest) = (Vec::new(), obstacles.to_vec());
        while let Some(&Obstacle { kind, from, .. }) = rest.first() {
            let mut receivers = Vec::new();
            rest.retain(|other| {
                let is_alike = other.kind == kind
                    && (other.from == from
                        || matches!(kind, ObstacleKind::Down | ObstacleKind::Paused));
                receivers.extend(is_alike.then(|| name(other.to)));
                !is_alike
            });
            let (from, to, is_plural) = (name(from), listed(&receivers), receivers.len() > 1);
            let is = match tense {
                Tense::Present => ["is", "are"],
                Tense::Past => ["was", "were"],
            }[usize::from(is_plural)];
            let s = if is_plural { "s" } else { "" };
            clauses.push(match kind {
                ObstacleKind::Down => format!("{to} {is} down"),
                ObstacleKind::Paused => format!("{to} {is} paused"),
                ObstacleKind::Cut => format!("the link{s} from {from} to {to} {is} cut"),
                ObstacleKind::Lost(message) => format!(
                    "the “{}” message{s} from {from} to {to} {is} lost",
                    message.name()
                ),
                ObstacleKind::Late(message) => format!(
                    "the “{}” message{s} from {from} to {to} {is} still on the way",
                    message.name()
                ),
                ObstacleKind::Queued => format!(
                    "{from} sends its writes in order, and an earlier one has not reached {to} yet"
                ),
            });
        }
        clauses.join(", and ")
    }

    fn describe_absent_voters(&self, absent: &[NodeId]) -> String {
        let count = self.program.symbols.replicas.len();
        format!(
            "an election needs {} of the {count} replicas, and {} can't vote",
            count / 2 + 1,
            self.list_replicas(absent)
        )
    }

    fn list_replicas(&self, replicas: &[NodeId]) -> String {
        let names = &self.schedule.run.scenario().names;
        listed(&Vec::from_iter(
            replicas.iter().map(|node| names.node(*node)),
        ))
    }

    fn writer_name(&self, write: WriteId) -> &str {
        let operation = self
            .trace
            .event_of(write)
            .and_then(|event| self.program.operation(event));
        operation.map_or("its client", |operation| {
            self.program.symbols.client_name(operation.op.client)
        })
    }

    /// A write that `set` has added to the scenario has no line.
    fn describe_write_id(&self, write: WriteId) -> String {
        (self.trace.event_of(write)).map_or("another write".to_owned(), |event| {
            self.describe_write(event)
        })
    }

    pub fn describe_write(&self, event: usize) -> String {
        let line = self.program.events[event].span.line;
        match self.program.operation(event) {
            Some(Operation {
                keys,
                change: Some(("write", value)),
                ..
            }) => format!("{} = {} (line {line})", keys[0], print_value(value)),
            _ => format!("the write of line {line}"),
        }
    }

    /// Names the line that is running at a moment, as in "line 7".
    pub fn describe_line_at(&self, at: SimTime) -> String {
        let event = self.schedule.ends.iter().position(|end| at <= *end);
        event.map_or("the last line".to_owned(), |event| {
            format!("line {}", self.program.events[event].span.line)
        })
    }

    /// Names a moment relative to the text, as in "in line 7".
    pub fn describe_time(&self, at: SimTime) -> String {
        let is_after = self.schedule.ends.last().is_some_and(|end| at > *end);
        format!(
            "{} {}",
            if is_after { "after" } else { "in" },
            self.describe_line_at(at)
        )
    }
}
