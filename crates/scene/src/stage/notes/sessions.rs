//! What a client holds against the copies: a token, a budget for lag, a copy that it stays with, a write sent again.

use narration::Wording;
use narration::quantity::{duration, listed};
use narration::role_names::stage_name;
use replication::primitives::ids::{ClientId, NodeId, OpId, Place, Position, WriteId};
use replication::run::{ClientView, NodeView, Role};
use replication::scenario::{Does, ReadPath, ReadPolicy};
use replication::trace::{Action, Kind, MessageKind, Outcome};
use run_index::{Moment, Request, entry_at};
use text::tr;

use super::icons::Icon;
use super::timers::ring;
use super::{Fate, Note, Piece};
use crate::appearance::Appearance;
use crate::shapes::tone::Tone;
use crate::stage::Context;
use crate::stage::people::aside;

/// How many of a client's operations are searched for its last writes.
const OPS_BACK_MAX: usize = 8;

/// The notes of a client.
pub(super) fn of_client(moment: &Moment<'_>, client: &ClientView) -> Vec<Note> {
    let carried = aside(moment, client).map(|(texts, said)| {
        let texts: Vec<&str> = texts.iter().map(String::as_str).collect();
        // A copy says itself who avoids it.
        if client.evicted != 0 {
            return Note::new("session", Tone::Client, &[]).said(said);
        }
        let note = Note::new("session", Tone::Client, &texts)
            .object()
            .icon(Icon::Token);
        let value = token(moment, client)
            .and_then(|(write, _)| Some(Piece::of(moment, write?, Fate::Kept)));
        value.into_iter().fold(note, Note::with).said(said)
    });
    let all = [
        sent_again(moment, client.id),
        carried,
        routing(moment, client.id),
        budget(moment, client.id),
    ];
    all.into_iter().flatten().collect()
}

/// The token and the budget of the client that has acted last, held against a replica's log.
pub(super) fn of_node(context: &Context<'_>, node: &NodeView) -> Option<Note> {
    let moment = context.moment;
    if !node.up || node.logs.is_empty() {
        return None;
    }
    let last = context.last.iter().flatten();
    if matches!(moment.run.settings().reads, ReadPolicy::SessionToken { .. }) {
        let client = last.max_by_key(|it| it.invoked)?.op.client;
        let (_, position) = token(moment, &moment.clients()[usize::from(client.0)])?;
        let log = node.logs.first().filter(|_| node.logs.len() == 1)?;
        // An entry before the visible end of the log is old enough.
        let is_same = entry_at(log, position.index).is_none_or(|entry| entry.position == position);
        let (tone, icon, wordings) = if log.applied >= position.index && is_same {
            (
                Tone::Ok,
                Icon::Check,
                [
                    tr!("has it, and may answer"),
                    tr!(context: "a replica, about a write", "has it"),
                ],
            )
        } else {
            (
                Tone::Warn,
                Icon::Cross,
                [
                    tr!("lacks it, and may not answer"),
                    tr!(context: "a replica, about a write", "lacks it"),
                ],
            )
        };
        return Some(
            Note::new("token", tone, &wordings)
                .read_out()
                .object()
                .icon(Icon::Token)
                .icon(icon)
                .verdict(),
        );
    }
    let reads = last.filter(|it| it.write().is_none() && limit_us(moment, it.op).is_some());
    let read = reads.max_by_key(|it| (context.focus.op == Some(it.op), it.invoked))?;
    let late_us = moment
        .replica_lag(node)
        .filter(|_| node.role == Role::Follower)?
        .us;
    let limit_us = limit_us(moment, read.op)?;
    let tone = if late_us > limit_us {
        Tone::Warn
    } else {
        Tone::Ok
    };
    let words = if late_us == 0 {
        tr!("up to date").to_owned()
    } else {
        tr!("{time} late", time = duration(late_us))
    };
    let mut note = Note::new("budget", tone, &[&words])
        .object()
        .with(Piece::Bar(late_us as f64 / limit_us.max(1) as f64));
    if moment.polls_lag() && late_us > limit_us {
        let report = moment.last_delivery(node.id, Place::Client(read.op.client), |it| {
            it.kind == MessageKind::Told
        });
        let words = report.map(|it| {
            tr!(
                "last report: {time} ago",
                time = duration(moment.elapsed_us(it.at.0))
            )
        });
        note.rows
            .extend(words.map(|words| vec![Piece::Words(words)]));
    }
    Some(note.verdict())
}

/// The write that a client's token names, unless that is a new leader's first entry, and its position.
fn token(moment: &Moment<'_>, client: &ClientView) -> Option<(Option<WriteId>, Position)> {
    let tokens = moment.partitions().zip(&client.tokens);
    let (partition, position) = tokens.max_by_key(|(_, position)| **position)?;
    Some((
        moment
            .index
            .writes
            .first_append(partition, *position)?
            .write,
        *position,
    ))
}

/// The read path of an operation, if the scenario has any.
fn read_path<'a>(moment: &Moment<'a>, op: OpId) -> Option<&'a ReadPath> {
    let scenario = moment.run.scenario();
    if !moment.polls_lag() && scenario.document.pointer("/reads/paths").is_none() {
        return None;
    }
    // A client without steps uses the first path. The path of an operation in the script is not shown.
    let path = match &scenario.clients[usize::from(op.client.0)].does {
        _ if op.number >= OpId::SCRIPTED => return None,
        Does::Steps(steps) => steps.get(op.number as usize)?.act.path,
        Does::Random { .. } => 0,
    };
    moment.run.settings().paths.get(usize::from(path))
}

fn limit_us(moment: &Moment<'_>, op: OpId) -> Option<u64> {
    read_path(moment, op)?.max_us
}

/// How old the answer to a client's last read may be.
fn budget(moment: &Moment<'_>, client: ClientId) -> Option<Note> {
    let mut ops = moment
        .index
        .requests
        .newest_first(client, moment.happened)
        .take(OPS_BACK_MAX);
    let path = ops.find_map(|facts| match moment.record(facts.invoked)?.kind {
        Kind::Invoked {
            op,
            action: Action::Read { .. },
        } => Some(read_path(moment, op)),
        _ => None,
    })??;
    let limit = match path.max_us? {
        0 => tr!("must be the newest").to_owned(),
        us => tr!("may be {time} old", time = duration(us)),
    };
    let long = tr!("{path}: {limit}", path = text::language::name(&path.name));
    Some(
        Note::new("budget", Tone::Client, &[&long, &limit])
            .object()
            .icon(Icon::Clock)
            .said(tr!("the answer {may_be_how_old}", may_be_how_old = limit)),
    )
}

/// A client's last writes, the newest first.
fn writes<'a>(
    moment: &Moment<'a>,
    client: ClientId,
) -> impl Iterator<Item = (WriteId, &'a Request)> {
    let ops = moment
        .index
        .requests
        .newest_first(client, moment.happened)
        .take(OPS_BACK_MAX);
    ops.filter_map(|facts| match facts.action {
        Action::Write { write, .. } => Some((write, facts)),
        Action::Read { .. } => None,
    })
}

/// How an operation has ended up to the cursor, and when.
fn outcome(moment: &Moment<'_>, facts: &Request) -> Option<(Outcome, u64)> {
    let end = facts.end_within(moment.happened)?;
    Some((end.outcome, end.at_us))
}

/// What has become of a write that got no answer: it was sent again, or a copy has it anyway.
fn sent_again(moment: &Moment<'_>, client: ClientId) -> Option<Note> {
    let mut writes = writes(moment, client);
    let (write, facts) = writes.next()?;
    let is_unanswered =
        |facts| outcome(moment, facts).is_some_and(|(outcome, _)| outcome == Outcome::Unknown);
    let change = |write| {
        moment
            .index
            .writes
            .get(write)
            .map(|facts| (facts.key, facts.change))
    };
    if is_unanswered(facts) {
        let has_it = |node: &&NodeView| {
            moment.is_leaderless() && node.held.iter().any(|held| held.write == Some(write))
        };
        let names: Vec<&str> = moment
            .replicas()
            .filter(has_it)
            .map(|node| moment.names.node(node.id))
            .collect();
        let long = tr!(
            "no “done”, but it is on {replicas}",
            replicas = listed(&names)
        );
        let note = Note::new(
            "unanswered",
            Tone::Warn,
            &[&long, tr!("no “done”, but stored")],
        );
        let is_it = |kind: Kind| matches!(kind, Kind::Stored { write: of, .. } if of == write);
        let stored_us = moment
            .recent_records()
            .find(|it| is_it(it.kind))
            .map_or(0, |it| it.at.0);
        let note = note
            .read_out()
            .since_us(outcome(moment, facts)?.1.max(stored_us));
        return (!names.is_empty())
            .then(|| note.with(Piece::of(moment, write, Fate::Awaited)).verdict());
    }
    let (first, _) = writes
        .next()
        .filter(|(first, facts)| is_unanswered(facts) && change(*first) == change(write))?;
    let is_acked = |of| {
        moment
            .recent_records()
            .any(|record| matches!(record.kind, Kind::Acknowledged { write, .. } if write == of))
    };
    let fate = |write| {
        if is_acked(write) {
            Fate::Kept
        } else {
            Fate::Awaited
        }
    };
    let (tone, second, wordings) = match moment.index.writes.original_of(write, moment.happened) {
        Some(_) => (
            Tone::Ok,
            Fate::Lost,
            [tr!("same key: counted once"), tr!("counted once")],
        ),
        None if is_acked(first) && is_acked(write) => (
            Tone::Warn,
            Fate::Kept,
            [tr!("sent again: done twice"), tr!("done twice")],
        ),
        None => (
            Tone::Client,
            fate(write),
            [
                tr!("sent again"),
                tr!(context: "a write is sent again", "again"),
            ],
        ),
    };
    let value =
        |write, fate| Piece::Value(moment.request_label(write), Some(moment.hue(write)), fate);
    let note = Note::new("retry", tone, &wordings)
        .object()
        .since(moment.record(facts.invoked))
        .with(value(first, fate(first)))
        .icon(Icon::Again);
    Some(note.with(value(write, second)).said(wordings[0]).verdict())
}

/// Where a client's reads go, if that depends on what it did before.
fn routing(moment: &Moment<'_>, client: ClientId) -> Option<Note> {
    match moment.run.settings().reads {
        ReadPolicy::LeaderAfterWrite { window_us } => {
            let passed_us = moment.elapsed_us(outcome(moment, writes(moment, client).next()?.1)?.1);
            let (open, over) = (
                [tr!("reads from the leader"), tr!("leader only")],
                tr!(
                    "the {time} at the leader are over",
                    time = duration(window_us)
                ),
            );
            let wordings = if passed_us < window_us {
                open
            } else {
                [&*over, tr!("any copy again")]
            };
            let note = Note::new("session", Tone::Client, &wordings).object();
            Some(
                note.since_us(moment.now_us - passed_us)
                    .with(ring(passed_us, window_us)),
            )
        }
        ReadPolicy::Sticky if !moment.is_leaderless() => {
            let answers = moment
                .recent_records()
                .filter_map(|it| Some((answered_by(&it.kind, client)?, it)));
            let mut answers = answers.peekable();
            let (copy, _) = *answers.peek()?;
            let name = &stage_name(moment, copy);
            let first = std::iter::from_fn(|| answers.next_if(|(of, _)| *of == copy)).last();
            let (long, moved) = match answers.next() {
                Some((before, _)) => (
                    tr!(
                        "had to move from {before} to {name}",
                        before = stage_name(moment, before)
                    ),
                    first,
                ),
                None => (tr!("always reads from {name}"), None),
            };
            let who = moment.names.client(client);
            let short = tr!(context: "a person, and the copy that she always reads from", "{who} asks {name}");
            let note = Note::new("session", Tone::Client, &[&long, &short, name]).icon(Icon::Pin);
            Some(
                note.object()
                    .read_out()
                    .since(moved.map(|(_, record)| record)),
            )
        }
        _ => None,
    }
}

fn answered_by(kind: &Kind, client: ClientId) -> Option<NodeId> {
    match *kind {
        Kind::Saw { op, from, .. } if op.client == client => Some(from),
        _ => None,
    }
}
