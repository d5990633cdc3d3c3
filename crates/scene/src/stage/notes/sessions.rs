//! Notes on client sessions: session tokens, staleness budgets, read routing and retried writes.
//!
//! A `Note` is a small card beside a node or a client. `Note::new` takes its subject (a CSS class), its colour, and its
//! *wordings*: alternative texts, the longest first. `aria` is its phrase for screen readers. A `verdict` note is hidden in
//! exams. A session *token* is the log position that a replica must have reached to answer a client. A *read path* is a named
//! class of reads, with a *budget*: the most lag that it accepts.

use narration::quantity::{duration, listed};
use narration::role_names::stage_name;
use replication::primitives::ids::{ClientId, NodeId, OpId, Place, Position, WriteId};
use replication::run::{ClientView, NodeView, Role};
use replication::scenario::{ClientWorkload, ReadPath, ReadPolicy};
use replication::trace::{Action, Kind, MessageKind, Outcome, Record};
use run_index::{Moment, Request, entry_at};
use text::tr;

use super::icons::Icon;
use super::note::{Element, Note, ValueState};
use crate::shapes::tone::Tone;
use crate::stage::context::Context;
use crate::stage::people::session_text;

/// How many of a client's requests are searched for its last reads and writes.
const REQUESTS_SEARCHED_MAX: usize = 8;

/// The notes beside a client.
pub(super) fn of_client(moment: &Moment<'_>, client: &ClientView) -> Vec<Note> {
    let notes = [
        unanswered_or_retried(moment, client.id),
        session_state(moment, client),
        routing(moment, client.id),
        staleness_budget(moment, client.id),
    ];
    notes.into_iter().flatten().collect()
}

/// The note beside a replica: whether it is fresh enough for the client that has acted last.
pub(super) fn of_node(context: &Context<'_>, node: &NodeView) -> Option<Note> {
    if !node.up || node.logs.is_empty() {
        return None;
    }
    let note = match context.moment.run.settings().reads {
        ReadPolicy::SessionToken { .. } => token_check(context, node),
        _ => lag_check(context, node),
    };
    Some(note?.indicator().verdict())
}

/// Whether a replica has applied the write that the latest client's token names.
fn token_check(context: &Context<'_>, node: &NodeView) -> Option<Note> {
    let (moment, requests) = (context.moment, context.last_requests.iter().flatten());
    let client = requests.max_by_key(|request| request.invoked)?.op.client;
    let (position, _) = newest_token(moment, &moment.clients()[usize::from(client.0)])?;
    // This is only shown with a single partition.
    let [log] = &node.logs[..] else { return None };
    // `log` has only the last entries. An older one is taken to match the token.
    let is_same_entry =
        entry_at(log, position.index).is_none_or(|entry| entry.position == position);
    let (tone, icon, wordings) = if log.applied >= position.index && is_same_entry {
        let long = tr!("has it, and may answer");
        let short = tr!(context: "a replica, about a write", "has it");
        (Tone::Ok, Icon::Check, [long, short])
    } else {
        let long = tr!("lacks it, and may not answer");
        let short = tr!(context: "a replica, about a write", "lacks it");
        (Tone::Warn, Icon::Cross, [long, short])
    };
    let note = Note::new("token", tone, &wordings).aria_from_wording();
    Some(note.icon(Icon::Token).icon(icon))
}

/// A follower's lag, as a bar against the staleness budget of a read: the selected one, or else the latest.
fn lag_check(context: &Context<'_>, node: &NodeView) -> Option<Note> {
    if node.role != Role::Follower {
        return None;
    }
    let moment = context.moment;
    let budget_of = |op| read_path(moment, op)?.max_us;
    let read = context
        .last_requests
        .iter()
        .flatten()
        .filter(|request| request.write().is_none() && budget_of(request.op).is_some())
        .max_by_key(|read| (context.focus.wrong_read == Some(read.op), read.invoked))?;
    let (lag_us, budget_us) = (moment.replica_lag(node)?.age_us, budget_of(read.op)?);
    let is_too_stale = lag_us > budget_us;
    let tone = if is_too_stale { Tone::Warn } else { Tone::Ok };
    let text = match lag_us {
        0 => tr!("up to date").to_owned(),
        _ => tr!("{time} late", time = duration(lag_us)),
    };
    let bar = Element::Bar(lag_us as f64 / budget_us.max(1) as f64);
    let mut note = Note::new("budget", tone, &[&text]).with(bar);
    let reader = Place::Client(read.op.client);
    if moment.polls_lag()
        && is_too_stale
        && let Some(lag_report) =
            moment.last_delivery(node.id, reader, |message| message.kind == MessageKind::Told)
    {
        let time = duration(moment.elapsed_us(lag_report.at.0));
        let text = tr!("last report: {time} ago");
        note.rows.push(vec![Element::Text(text)]);
    }
    Some(note)
}

/// The token that a client carries, or the replicas that it avoids.
fn session_state(moment: &Moment<'_>, client: &ClientView) -> Option<Note> {
    let text = session_text(moment, client)?;
    // `evicted` has a bit for each replica that the client avoids. Those have notes of their own, so this one is only for screen
    // readers.
    if client.evicted != 0 {
        return Some(Note::new("session", Tone::Client, &[]).aria(text.aria));
    }
    let wordings: Vec<&str> = text.wordings.iter().map(String::as_str).collect();
    let write = newest_token(moment, client).and_then(|(_, write)| write);
    let note = Note::new("session", Tone::Client, &wordings)
        .icon(Icon::Token)
        .with_all(write.map(|write| Element::value(moment, write, ValueState::Present)));
    Some(note.indicator().aria(text.aria))
}

/// The log position in a client's newest token, and the write there. A new leader's first entry has no write.
fn newest_token(moment: &Moment<'_>, client: &ClientView) -> Option<(Position, Option<WriteId>)> {
    let tokens = moment.partitions().zip(&client.tokens);
    let (partition, &position) = tokens.max_by_key(|(_, position)| **position)?;
    let append = moment.index.writes.first_append(partition, position)?;
    Some((position, append.write))
}

/// The read path of an operation, which has its staleness budget, if the scenario has read paths.
fn read_path<'a>(moment: &Moment<'a>, op: OpId) -> Option<&'a ReadPath> {
    let scenario = moment.run.scenario();
    if !moment.polls_lag() && scenario.document.pointer("/reads/paths").is_none() {
        return None;
    }
    // Each step in a client's list names its path, and random requests use the first. Numbers from `SCRIPTED` on are requests that
    // the scenario's script injects, whose path is not shown.
    let index = match &scenario.clients[usize::from(op.client.0)].workload {
        _ if op.number >= OpId::SCRIPTED => return None,
        ClientWorkload::Steps(steps) => steps.get(op.number as usize)?.act.path,
        ClientWorkload::Random { .. } => 0,
    };
    moment.run.settings().paths.get(usize::from(index))
}

/// A client's last requests, the newest first.
fn recent_requests<'a>(moment: &Moment<'a>, client: ClientId) -> impl Iterator<Item = &'a Request> {
    let requests = moment.index.requests.newest_first(client, moment.happened);
    requests.take(REQUESTS_SEARCHED_MAX)
}

fn recent_writes<'a>(
    moment: &Moment<'a>,
    client: ClientId,
) -> impl Iterator<Item = (WriteId, &'a Request)> {
    recent_requests(moment, client).filter_map(|request| match request.action {
        Action::Write { write, .. } => Some((write, request)),
        Action::Read { .. } => None,
    })
}

/// How old the answer to a client's last read may be.
fn staleness_budget(moment: &Moment<'_>, client: ClientId) -> Option<Note> {
    let last_read = recent_requests(moment, client).find_map(|request| {
        match moment.record(request.invoked)?.kind {
            Kind::Invoked {
                op,
                action: Action::Read { .. },
            } => Some(op),
            _ => None,
        }
    })?;
    let path = read_path(moment, last_read)?;
    let limit = match path.max_us? {
        0 => tr!("must be the newest").to_owned(),
        us => tr!("may be {time} old", time = duration(us)),
    };
    let long = tr!(
        "{path}: {limit}",
        path = text::language::tr_name(&path.name)
    );
    let aria = tr!("the answer {may_be_how_old}", may_be_how_old = limit);
    let note = Note::new("budget", Tone::Client, &[&long, &limit]);
    Some(note.indicator().icon(Icon::Clock).aria(aria))
}

/// What has become of a write that got no answer: a replica has it anyway, or the client has sent it again.
fn unanswered_or_retried(moment: &Moment<'_>, client: ClientId) -> Option<Note> {
    let given_up_us = |request: &Request| {
        let end = request.end_within(moment.happened)?;
        (end.outcome == Outcome::Unknown).then_some(end.at_us)
    };
    let mut writes = recent_writes(moment, client);
    let (last, request) = writes.next()?;
    if let Some(end_us) = given_up_us(request) {
        return stored_without_answer(moment, last, end_us);
    }
    let (previous, previous_request) = writes.next()?;
    let effect = |id| {
        moment
            .index
            .writes
            .get(id)
            .map(|write| (write.key, write.change))
    };
    let is_retry = given_up_us(previous_request).is_some() && effect(previous) == effect(last);
    is_retry.then(|| retried(moment, previous, last).since(moment.record(request.invoked)))
}

/// The replicas of a leaderless system that have a write, although its client has got no answer.
fn stored_without_answer(moment: &Moment<'_>, unanswered: WriteId, end_us: u64) -> Option<Note> {
    let names: Vec<&str> = moment
        .replicas()
        .filter(|node| node.held.iter().any(|held| held.write == Some(unanswered)))
        .map(|node| moment.names.node(node.id))
        .collect();
    if !moment.is_leaderless() || names.is_empty() {
        return None;
    }
    let replicas = listed(&names);
    let long = tr!("no “done”, but it is on {replicas}");
    let wordings = [&*long, tr!("no “done”, but stored")];
    let is_store =
        |record: &&Record| matches!(record.kind, Kind::Stored { write, .. } if write == unanswered);
    let stored = moment.recent_records().find(is_store);
    let note = Note::new("unanswered", Tone::Warn, &wordings)
        .with(Element::value(moment, unanswered, ValueState::Pending))
        .since_us(end_us.max(stored.map_or(0, |record| record.at.0)));
    Some(note.aria_from_wording().verdict())
}

/// A write and its retry, and whether they have counted once or twice.
fn retried(moment: &Moment<'_>, original: WriteId, retry: WriteId) -> Note {
    let is_acked = |id| {
        moment
            .recent_records()
            .any(|record| matches!(record.kind, Kind::Acknowledged { write, .. } if write == id))
    };
    let state = |write| {
        if is_acked(write) {
            ValueState::Present
        } else {
            ValueState::Pending
        }
    };
    let is_deduplicated = moment
        .index
        .writes
        .original_of(retry, moment.happened)
        .is_some();
    let (tone, retry_state, wordings) = if is_deduplicated {
        let wordings = [tr!("same key: counted once"), tr!("counted once")];
        (Tone::Ok, ValueState::Lost, wordings)
    } else if is_acked(original) && is_acked(retry) {
        let wordings = [tr!("sent again: done twice"), tr!("done twice")];
        (Tone::Warn, ValueState::Present, wordings)
    } else {
        let short = tr!(context: "a write is sent again", "again");
        (Tone::Client, state(retry), [tr!("sent again"), short])
    };
    Note::new("retry", tone, &wordings)
        .with(Element::request(moment, original, state(original)))
        .icon(Icon::Retry)
        .with(Element::request(moment, retry, retry_state))
        .indicator()
        .aria_from_wording()
        .verdict()
}

/// Where a client's reads go, if that depends on what it did before.
fn routing(moment: &Moment<'_>, client: ClientId) -> Option<Note> {
    match moment.run.settings().reads {
        ReadPolicy::LeaderAfterWrite { window_us } => leader_window(moment, client, window_us),
        ReadPolicy::Sticky if !moment.is_leaderless() => sticky_replica(moment, client),
        _ => None,
    }
}

/// The time after a write in which the client reads only from the leader.
fn leader_window(moment: &Moment<'_>, client: ClientId, window_us: u64) -> Option<Note> {
    let (_, last_write) = recent_writes(moment, client).next()?;
    let elapsed_us = moment.elapsed_us(last_write.end_within(moment.happened)?.at_us);
    let time = duration(window_us);
    let over = tr!("the {time} at the leader are over");
    let wordings = if elapsed_us < window_us {
        [tr!("reads from the leader"), tr!("leader only")]
    } else {
        [&*over, tr!("any copy again")]
    };
    let note =
        Note::new("session", Tone::Client, &wordings).with(Element::timer(elapsed_us, window_us));
    Some(note.indicator().since_us(moment.now_us - elapsed_us))
}

/// The replica that a client always reads from, and the one that it had to leave, if any.
fn sticky_replica(moment: &Moment<'_>, client: ClientId) -> Option<Note> {
    let answer = |record: &Record| match record.kind {
        Kind::Saw { op, from, .. } if op.client == client => Some((from, record.at.0)),
        _ => None,
    };
    let mut answers = moment.recent_records().filter_map(answer).peekable();
    let (current, mut first_answer_us): (NodeId, _) = answers.next()?;
    while let Some((_, at_us)) = answers.next_if(|(replica, _)| *replica == current) {
        first_answer_us = at_us;
    }
    let (who, name) = (moment.names.client(client), &stage_name(moment, current));
    let (long, moved_us) = match answers.next() {
        Some((previous, _)) => {
            let before = stage_name(moment, previous);
            (tr!("had to move from {before} to {name}"), first_answer_us)
        }
        None => (tr!("always reads from {name}"), 0),
    };
    let short =
        tr!(context: "a person, and the copy that she always reads from", "{who} asks {name}");
    let note = Note::new("session", Tone::Client, &[&long, &short, name]).icon(Icon::Pin);
    Some(note.indicator().aria_from_wording().since_us(moved_us))
}
