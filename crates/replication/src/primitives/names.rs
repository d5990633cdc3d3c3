//! The kinds of messages, and their names in scenario files. Scenarios, trace records and the web app share them.
//!
//! In leaderless systems, a *copy* is a replica that holds the key. A request has four *legs* between its coordinator and the copies:
//! the write (W), its acknowledgement (A), the read (R) and its response (S).

use serde::Serialize;

/// The kind of a message, which also decides how it is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub enum MessageKind {
    /// Client to leader or coordinator: a write.
    Write,
    /// Client to replica or coordinator: a read.
    Read,
    /// To the client: "Done."
    Done,
    /// The result of a read.
    Answer,
    /// "I am not the leader", or "I can't be sure that I still am".
    NotLeader,
    /// Client to any replica: who leads?
    Ask,
    /// The reply to [`MessageKind::Ask`].
    Told,
    /// Leader to follower: log entries.
    Append,
    /// Follower to leader: my log is on disk up to here. Or: please send from here.
    Ack,
    /// Leader to follower: I am alive.
    Heartbeat,
    /// Candidate to all: please vote for me in this epoch.
    VoteRequest,
    /// The vote, and how far the voter's log goes.
    Vote,
    /// To the most caught-up voter: become the leader of this epoch.
    Appoint,
    /// Coordinator to copy: store this (the leg W).
    Store,
    /// Copy to coordinator: stored (the leg A).
    Stored,
    /// Coordinator to copy: what do you have (the leg R)?
    Fetch,
    /// Copy to coordinator: I have this (the leg S).
    Fetched,
    /// Follower to leader: I have heard you. Used for leases, confirmed reads and lists of
    /// standbys.
    Alive,
    /// Leader to follower: the whole state at once, because the log no longer goes back far enough.
    Snapshot,
    /// Failover manager to replica: how far is your log?
    Inspect,
    /// The reply to [`MessageKind::Inspect`].
    Inspected,
    /// Coordinator to a substitute: keep this for a replica that is away.
    Hint,
    /// Substitute to coordinator: I keep it.
    Hinted,
    /// Substitute to the replica that was away: this is for you.
    Handoff,
    /// Reply to [`MessageKind::Handoff`]: it is on my disk now.
    HandedOff,
    /// Coordinator to copy, after a read: you miss this.
    Repair,
    /// Reply to [`MessageKind::Repair`]: it is on my disk now.
    Repaired,
    /// Anti-entropy: this is what I have; what do you have?
    Compare,
    /// Anti-entropy: these are the versions that you miss.
    Differ,
    /// Are you there?
    Ping,
    /// Reply to [`MessageKind::Ping`]: I am.
    Pong,
    /// Leader to another leader, or to a follower of its region: updates.
    Replicate,
    /// Reply to [`MessageKind::Replicate`]: I have these.
    Replicated,
    /// Replica to client: I have not reached the log position in your session token.
    TooStale,
    /// Replica to client: a failover has lost the log position in your session token.
    PositionLost,
    /// To the client: too few replicas are available, so I did nothing.
    Refused,
    /// Multi-leader, to the leader that orders the writes: which position does this write get?
    Certify,
    /// Reply to [`MessageKind::Certify`]: the position, or that another write to the same key came first.
    Certified,
}

impl MessageKind {
    /// Whether messages of this kind bring data to a replica.
    #[doc(hidden)]
    pub fn brings_data(self) -> bool {
        matches!(
            self,
            Self::Append
                | Self::Snapshot
                | Self::Store
                | Self::Repair
                | Self::Handoff
                | Self::Differ
                | Self::Replicate
        )
    }

    /// All kinds, by their names in scenarios.
    pub const NAMED: [(&str, MessageKind); 38] = [
        ("write", MessageKind::Write),
        ("read", MessageKind::Read),
        ("done", MessageKind::Done),
        ("answer", MessageKind::Answer),
        ("not_leader", MessageKind::NotLeader),
        ("ask", MessageKind::Ask),
        ("told", MessageKind::Told),
        ("append", MessageKind::Append),
        ("ack", MessageKind::Ack),
        ("heartbeat", MessageKind::Heartbeat),
        ("vote_request", MessageKind::VoteRequest),
        ("vote", MessageKind::Vote),
        ("appoint", MessageKind::Appoint),
        ("store", MessageKind::Store),
        ("stored", MessageKind::Stored),
        ("fetch", MessageKind::Fetch),
        ("fetched", MessageKind::Fetched),
        ("alive", MessageKind::Alive),
        ("snapshot", MessageKind::Snapshot),
        ("inspect", MessageKind::Inspect),
        ("inspected", MessageKind::Inspected),
        ("hint", MessageKind::Hint),
        ("hinted", MessageKind::Hinted),
        ("handoff", MessageKind::Handoff),
        ("handed_off", MessageKind::HandedOff),
        ("repair", MessageKind::Repair),
        ("repaired", MessageKind::Repaired),
        ("compare", MessageKind::Compare),
        ("differ", MessageKind::Differ),
        ("ping", MessageKind::Ping),
        ("pong", MessageKind::Pong),
        ("replicate", MessageKind::Replicate),
        ("replicated", MessageKind::Replicated),
        ("too_stale", MessageKind::TooStale),
        ("position_lost", MessageKind::PositionLost),
        ("refused", MessageKind::Refused),
        ("certify", MessageKind::Certify),
        ("certified", MessageKind::Certified),
    ];

    /// Returns the kind's name in scenario files.
    pub fn name(self) -> &'static str {
        let mut named = MessageKind::NAMED.iter();
        named
            .find(|(_, kind)| *kind == self)
            .map_or("", |(name, _)| name)
    }
}
