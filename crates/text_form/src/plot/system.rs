//! The replicas, clients and keys. Nothing is random, and nothing times out between two lines.

use replication::scenario::limits;
use serde_json::{Value as Json, json};

use super::cast::MANAGER;
use super::settings::Settings;
use super::{Cast, Plot, cast, regions};
use crate::error::{Span, TextError, quoted};
use crate::syntax::{ClientAction, Fault, Spanned, Statement, System, Word, Words};

/// How long each message takes, in ms.
const HOP_MS: u64 = 20;
/// The scenario refuses more, with its own message.
const MANAGERS_MAX: u64 = 3;

/// A plot with its replicas, clients and keys, and no event yet.
pub(super) fn plot(statements: &[Spanned<Statement>]) -> Result<(Plot, Settings<'_>), TextError> {
    let mut systems = statements
        .iter()
        .filter_map(|statement| match &statement.it {
            Statement::System(system, copies, _) => Some((*system, copies, statement.span)),
            _ => None,
        });
    let Some((system, copies, span)) = systems.next() else {
        return Err(statements.first().map_or_else(Span::default, |first| first.span).error(
            "no line names the replicas. Begin with one like “leaderless Oslo, Lima, Pune”, “leader Oslo followers \
             Lima, Pune”, “leaders Oslo, Lima” or “chain Oslo, Lima, Pune”",
        ));
    };
    if let Some((_, _, again)) = systems.next() {
        return Err(again.error(format!(
            "line {} names the replicas already. A figure has one system",
            span.line
        )));
    }
    let mut cast = Cast {
        copies: names(system, copies)?,
        ..Cast::default()
    };
    for statement in statements {
        if let Statement::Operation(operation) = &statement.it {
            cast.add_client(&operation.client)?;
            match &operation.action {
                ClientAction::Change(_, key, _) => cast.add_key(key)?,
                ClientAction::Read(keys) => keys.iter().try_for_each(|key| cast.add_key(key))?,
            }
        }
    }
    for statement in statements {
        if let Statement::Start(values) = &statement.it {
            values.iter().try_for_each(|(key, _)| cast.add_key(key))?;
        }
    }
    let (count, most) = (cast.copies.len(), *limits::REGIONS.end());
    if system == System::ManyLeaders && !(2..=most).contains(&count) {
        return Err(copies
            .span
            .error(format!("“leaders” takes 2 to {most} names, not {count}")));
    }
    if count == 0 {
        return Err(copies.span.error("0 replicas are not allowed: at least 1"));
    }
    let fails_over = |it: &Spanned<Statement>| {
        matches!(
            it.it,
            Statement::Wait(_) | Statement::Node(_, Fault::TakeOver)
        )
    };
    let settings = Settings::of(statements, system)?;
    let gets_manager = system == System::OneLeader
        && statements.iter().any(fails_over)
        && !settings.has_preset()
        && !settings.has_word("majority")
        && !settings.has_word("raft");
    let promotion = settings.field("/protocol/promotion");
    if promotion.map_or(gets_manager, |it| it == "reachable") || system == System::Chain {
        let count = settings.field("/protocol/managers").and_then(Json::as_u64);
        let others =
            (2..=count.unwrap_or(1).min(MANAGERS_MAX)).map(|number| format!("{MANAGER} {number}"));
        cast.managers = [MANAGER.to_owned()].into_iter().chain(others).collect();
    }
    let regions = regions::arrange(system, &mut cast, statements)?;
    let (first, last) = (cast.copies[0].clone(), cast.copies[count - 1].clone());
    cast.roles = match system {
        System::OneLeader => vec![("leader", first)],
        System::Chain => vec![("head", first), ("tail", last)],
        _ => Vec::new(),
    };
    let mut plot = Plot {
        document: document(system, &cast, gets_manager, settings.has_preset()),
        wait_ms: settings.wait_ms(),
        has_own_timeouts: system == System::OneLeader
            && !settings.has_preset()
            && settings.field("/protocol/failure_timeout_ms").is_none(),
        cuts: Vec::new(),
        crosses_a_cut: false,
        sources: vec![(String::new(), span)],
        events: Vec::new(),
        expected: Vec::new(),
        system,
        cast,
    };
    let list = if system == System::ManyLeaders {
        "/regions"
    } else {
        "/protocol/names"
    };
    plot.sources.push((list.to_owned(), copies.span));
    for (pointer, value, span) in regions {
        plot.put(&pointer, value, span)?;
    }
    Ok((plot, settings))
}

/// A number stands for so many replicas with the usual names.
fn names(system: System, copies: &Words) -> Result<Vec<String>, TextError> {
    let most = *limits::NODES.end() as usize;
    let mut names = Vec::new();
    for word in &copies.it {
        let count = word
            .it
            .parse::<usize>()
            .ok()
            .filter(|_| copies.it.len() == 1 || system == System::OneLeader);
        for _ in 0..count.unwrap_or(1).min(most + 1) {
            let it = match (count, system, names.len()) {
                (None, ..) => word.it.clone(),
                (_, System::OneLeader, 0) => "L".to_owned(),
                (_, System::OneLeader, index) => format!("F{index}"),
                (_, _, index) => char::from(b'A' + index as u8).to_string(),
            };
            if cast::is_reserved(&it) {
                return Err(word.span.error(format!(
                    "{} has a meaning of its own. Give the replica another name, or begin this one with a capital letter",
                    quoted(&it)
                )));
            }
            if cast::position(&names, &it).is_some() {
                return Err(word.span.error(format!(
                    "{} is there twice. Each replica needs a name of its own",
                    quoted(&it)
                )));
            }
            cast::add(
                &mut names,
                &Word {
                    it,
                    span: word.span,
                },
                most,
                "replica",
            )?;
        }
    }
    Ok(names)
}

fn document(system: System, cast: &Cast, has_manager: bool, has_preset: bool) -> Json {
    let clients: Vec<Json> = cast
        .clients
        .iter()
        .map(|name| json!({ "name": name, "does": [] }))
        .collect();
    let mut document = json!({ "version": 1, "title": "A figure" });
    let mut network = json!({ "replication_lag_ms": HOP_MS, "peer_ms": HOP_MS, "client_ms": HOP_MS, "jitter": 1 });
    if system != System::Leaderless {
        network["lag_split"] = json!({ "on_wire": 1 });
    }
    document["protocol"] = match system {
        System::OneLeader if has_preset => json!({ "kind": "single_leader", "names": cast.copies }),
        System::OneLeader | System::Chain => {
            let mut protocol = json!({ "kind": "single_leader", "names": cast.copies, "heartbeat_ms": 2500, "failure_timeout_ms": 5000 });
            let switches: &[&str] = if system == System::Chain {
                &["chain"]
            } else {
                &["announce_commits", "refuses_waiting_reads"]
            };
            switches
                .iter()
                .for_each(|name| protocol[name] = true.into());
            if has_manager {
                protocol["promotion"] = "reachable".into();
            }
            protocol
        }
        System::ManyLeaders => {
            document["regions"] = cast
                .copies
                .iter()
                .map(|name| json!({ "name": name }))
                .collect();
            network["distance_ms"] = 0.into();
            json!({ "kind": "multi_leader" })
        }
        System::Leaderless if has_preset => json!({ "kind": "leaderless", "names": cast.copies }),
        System::Leaderless => {
            json!({ "kind": "leaderless", "names": cast.copies, "coordinator": "client" })
        }
    };
    document["network"] = network;
    document["clients"] = clients.into();
    document
}
