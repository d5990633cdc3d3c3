//! The name and the status of each client and replica in live traffic, at the cursor: "Follower 1", "stale".
//!
//! A list of texts holds alternatives, the longest first. The first one that fits is drawn.
//! *Live traffic* is a space-time diagram that scrolls left as time passes, with a row for each client and replica.
//! Alice writes questions to one key, Bob writes answers to a second key, and Carol only reads. The *cursor* is the playback
//! position.

use narration::Wording;
use narration::role_names::{current_role_name, partition_leader_names};
use replication::primitives::ids::{ClientId, NodeId, Place, WriteId};
use replication::protocol::write_wait::write_quorum;
use replication::scenario::{Ack, ProtocolKind};
use replication::trace::Outcome;
use run_index::timelines::ReplicaStatus;
use run_index::{Moment, ReplicaRole, Request, has_default_names};
use text::language::joined;
use text::{tr, trn};

use super::context::Context;
use super::scope::{ALICE, BOB, reader_of};

/// The colour of a status that reports no problem.
pub(super) const NEUTRAL_TONE: &str = "t-muted";

pub(super) struct RowStatus {
    /// The CSS class of the colour.
    pub tone: &'static str,
    pub texts: Vec<String>,
}

pub(super) fn names(moment: &Moment<'_>, place: Place) -> Vec<String> {
    match place {
        Place::Client(client) => vec![moment.names.client(client).to_owned()],
        Place::Node(node) => replica_names(moment, node),
    }
}

pub(super) fn status(context: &Context<'_>, place: Place) -> Option<RowStatus> {
    let (tone, texts) = match place {
        Place::Client(client) if let Some(write) = newest_lost_write(context, client) => {
            let value = context.moment.result_label(write);
            ("t-bad", vec![tr!("{value} lost"), format!("✗ {value}")])
        }
        Place::Node(node) if let Some((tone, text)) = replica_problem(context, node) => {
            (tone, vec![text.to_owned()])
        }
        _ if is_cut_off(context, place) => {
            let text = tr!(context: "state of a copy or a person", "cut off");
            ("t-ink", vec![text.to_owned()])
        }
        Place::Client(client) => (NEUTRAL_TONE, client_activity(context, client)),
        Place::Node(node) => (NEUTRAL_TONE, vec![leader_ack_rule(context.moment, node)?]),
    };
    Some(RowStatus { tone, texts })
}

fn newest_lost_write(context: &Context<'_>, client: ClientId) -> Option<WriteId> {
    let moment = context.moment;
    // `verdicts` says whether the picture marks what is stale or lost.
    if !moment.display.verdicts {
        return None;
    }
    moment.lost_writes().map(|(_, id)| id).find(|id| {
        context.scope.has_write(moment, *id)
            && (moment.index.writes.get(*id)).is_some_and(|write| write.op.client == client)
    })
}

/// Returns the tone and the text for a replica that is down, paused, replaced as leader, or stale.
fn replica_problem(context: &Context<'_>, node: NodeId) -> Option<(&'static str, &'static str)> {
    let (replica, moment) = (context.timelines.replicas.history(node), context.moment);
    let mut drawn_keys = (replica.keys.iter().take(context.scope.key_count.into())).flatten();
    let is_stale =
        moment.display.verdicts && drawn_keys.any(|key| key.state.at(moment.now_us).is_stale);
    let is_deposed = moment.role(node) == ReplicaRole::Deposed;
    Some(match replica.status.at(moment.now_us) {
        ReplicaStatus::Down { .. } => ("t-ink", tr!(context: "state of a replica", "down")),
        ReplicaStatus::Paused => ("t-ink", tr!(context: "state of a replica", "paused")),
        ReplicaStatus::Up if is_deposed => ("t-ink", tr!(context: "a leader", "replaced")),
        ReplicaStatus::Up if is_stale => ("t-warn", tr!(context: "a value", "stale")),
        ReplicaStatus::Up => return None,
    })
}

fn is_cut_off(context: &Context<'_>, place: Place) -> bool {
    let cuts = context.timelines.cuts.at(context.moment.now_us);
    cuts.minority_of(place).is_some()
}

/// Returns alternative texts for a client: what it has last read (except for Alice), and what it does, such as "asks".
fn client_activity(context: &Context<'_>, client: ClientId) -> Vec<String> {
    let part = match client {
        ALICE if reader_of(context.scope.promise) == ALICE => {
            tr!(context: "what a person does", "asks, and reads")
        }
        ALICE => tr!(context: "what a person does", "asks"),
        BOB => tr!(context: "what a person does", "answers"),
        _ => tr!(context: "what a person does", "reads"),
    };
    let last_read = last_read_text(context, client);
    last_read.into_iter().chain([part.to_owned()]).collect()
}

/// Returns the values of a client's last answered read. `None` for Alice, whose values are written beside her reads.
fn last_read_text(context: &Context<'_>, client: ClientId) -> Option<String> {
    if client == ALICE {
        return None;
    }
    let moment = context.moment;
    let is_answered =
        |read: &Request| matches!(read.outcome_by(moment.now_us), Some((_, Outcome::Answered)));
    let mut reads = moment.index.requests.reads();
    let read = reads.rfind(|read| read.op.client == client && is_answered(read))?;
    let results = (context.scope.keys())
        .filter_map(|key| read.results.iter().find(|result| result.key == key));
    let values = Vec::from_iter(results.map(|result| moment.value_label(result.key, result.value)));
    let value = joined(&values, &|one, next| tr!("{one} · {next}"));
    Some(tr!(context: "a reader", "sees {value}"))
}

/// Returns whom a replica waits for before it acknowledges a write, if it is the single leader.
fn leader_ack_rule(moment: &Moment<'_>, node: NodeId) -> Option<String> {
    let scenario = moment.run.scenario();
    if moment.role(node) != ReplicaRole::Leader
        || moment.structure.kind != ProtocolKind::SingleLeader
        || scenario.is_chain()
    {
        return None;
    }
    Some(match scenario.settings.ack {
        Ack::Async => tr!(context: "a leader", "does not wait").to_owned(),
        Ack::SemiSync { .. } => {
            // The write quorum includes the leader itself.
            let count = write_quorum(scenario).saturating_sub(1);
            trn!(context: "a leader", count, "waits for {count} other", "waits for {count} others")
        }
        Ack::Sync => tr!(context: "a leader", "waits for all").to_owned(),
        Ack::Quorum => tr!(context: "a leader", "needs a majority").to_owned(),
        _ => return None,
    })
}

/// Returns a replica's names, from its current role to its name in the scenario. A leader of one partition says what it leads.
fn replica_names(moment: &Moment<'_>, node: NodeId) -> Vec<String> {
    let name = moment.names.node(node).to_owned();
    let role = match partition_leader_names(moment, node) {
        Some([long, short]) => return vec![long.to_owned(), short.to_owned(), name],
        None if moment.is_leaderless() => tr!(context: "the name of a copy", "Copy {name}"),
        None if has_default_names(moment.run.scenario()) => current_role_name(moment, node),
        None => return vec![name],
    };
    // A short form of the role, because the replica's own name ("L", "F1") tells its initial role, which a failover changes.
    // Replica 0 is the initial leader.
    let short_role = match (moment.role(node), node) {
        _ if moment.is_leaderless() || moment.run.scenario().is_chain() => None,
        (ReplicaRole::Deposed, _) | (ReplicaRole::Follower, NodeId(0)) => {
            Some(tr!(context: "short for: the old leader", "Ex-leader"))
        }
        (ReplicaRole::Follower, _) => None,
        _ => Some(tr!(context: "the name of a copy", "Leader")),
    };
    let names = [Some(role), short_role.map(str::to_owned), Some(name)];
    names.into_iter().flatten().collect()
}
