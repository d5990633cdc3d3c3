//! Declares the replicas, clients and keys, and builds the skeleton of the scenario.
//!
//! The skeleton has fixed delays and long timeouts, so that nothing is random and nothing times out between two
//! lines.
//! A *manager* is a node without data that chooses a new leader in a failover. A *preset* is the settings of a real database.

use replication::scenario::limits;
use serde_json::{Value as Json, json};

use super::settings::Settings;
use super::symbols::MANAGER;
use super::{Program, SymbolTable, preset, regions, symbols};
use crate::diagnostic::{Diagnostic, Span, quoted};
use crate::parse::{self, ClientAction, Fault, Ident, IdentList, Spanned, Statement, System};

/// How long each message takes, in ms.
const HOP_MS: u64 = 20;
/// The most failover managers that are declared. The scenario's reader rejects a larger number with its own message.
const MANAGERS_MAX: u64 = 3;

/// Returns a program with a complete symbol table and no events, and the settings to apply after lowering.
pub(super) fn declare(
    statements: &[Spanned<Statement>],
) -> Result<(Program, Settings<'_>), Diagnostic> {
    let mut system_lines = parse::system_lines(statements);
    let Some((line, span)) = system_lines.next() else {
        return Err(statements.first().map_or_else(Span::default, |first| first.span).error(
            "no line names the replicas. Begin with one like “leaderless Oslo, Lima, Pune”, “leader Oslo followers \
             Lima, Pune”, “leaders Oslo, Lima” or “chain Oslo, Lima, Pune”",
        ));
    };
    if let Some((_, duplicate)) = system_lines.next() {
        return Err(duplicate.error(format!(
            "line {} names the replicas already. A figure has one system",
            span.line
        )));
    }
    let (system, replicas) = (line.system, &line.replicas);
    let mut symbols = declare_names(system, replicas, statements)?;
    let may_fail_over = |statement: &Spanned<Statement>| {
        matches!(
            statement.value,
            Statement::Wait(_) | Statement::Fault(_, Fault::TakeOver)
        )
    };
    preset::check_system(statements, system, &symbols, span.to(replicas.span))?;
    let settings = Settings::new(statements)?;
    // A failover needs a manager, unless a preset decides or the replicas elect their leader.
    let needs_manager = system == System::OneLeader
        && statements.iter().any(may_fail_over)
        && !settings.has_preset()
        && !settings.has_switch("majority")
        && !settings.has_switch("raft");
    let promotion = settings.field("/protocol/promotion");
    // With the promotion rule "reachable", a manager picks among the followers that it can reach.
    let is_promoted_by_manager = promotion.map_or(needs_manager, |rule| rule == "reachable");
    if is_promoted_by_manager || system == System::Chain {
        let count = settings.field("/protocol/managers").and_then(Json::as_u64);
        let others =
            (2..=count.unwrap_or(1).min(MANAGERS_MAX)).map(|number| format!("{MANAGER} {number}"));
        symbols.managers = [MANAGER.to_owned()].into_iter().chain(others).collect();
    }
    let region_fields = regions::resolve_regions(system, &mut symbols, statements)?;
    let first = symbols.replicas[0].clone();
    let last = symbols.replicas[symbols.replicas.len() - 1].clone();
    symbols.roles = match system {
        System::OneLeader => vec![("leader", first)],
        System::Chain => vec![("head", first), ("tail", last)],
        _ => Vec::new(),
    };
    let mut program = Program {
        document: skeleton(system, &symbols, needs_manager, settings.has_preset()),
        wait_ms: settings.wait_ms(),
        has_default_timeouts: system == System::OneLeader
            && !settings.has_preset()
            && settings.field("/protocol/failure_timeout_ms").is_none(),
        cuts: Vec::new(),
        refuses_conflicts: settings
            .field("/protocol/conflicts")
            .is_some_and(|rule| rule == "refuse"),
        crosses_a_cut: false,
        // The empty JSON pointer is the whole document, so any error without a closer source is reported at the system line.
        source_map: vec![(String::new(), span)],
        events: Vec::new(),
        expect_lines: Vec::new(),
        system,
        symbols,
    };
    let names_pointer = if system == System::ManyLeaders {
        "/regions"
    } else {
        "/protocol/names"
    };
    program
        .source_map
        .push((names_pointer.to_owned(), replicas.span));
    for field in region_fields {
        program.put(&field.pointer, field.value, field.span)?;
    }
    Ok((program, settings))
}

/// Declares the replicas of the system line, and the clients and keys that the statements use.
fn declare_names(
    system: System,
    replicas: &IdentList,
    statements: &[Spanned<Statement>],
) -> Result<SymbolTable, Diagnostic> {
    let mut symbols = SymbolTable {
        replicas: replica_names(system, replicas)?,
        ..SymbolTable::default()
    };
    for statement in statements {
        if let Statement::Operation(operation) = &statement.value {
            symbols.add_client(&operation.client)?;
            match &operation.action {
                ClientAction::Change { key, .. } => symbols.add_key(key)?,
                ClientAction::Read(keys) => keys.iter().try_for_each(|key| symbols.add_key(key))?,
            }
        }
    }
    for statement in statements {
        if let Statement::Start(values) = &statement.value {
            for (key, _) in values {
                symbols.add_key(key)?;
            }
        }
    }
    let (count, leaders_max) = (symbols.replicas.len(), *limits::REGIONS.end());
    if system == System::ManyLeaders && !(2..=leaders_max).contains(&count) {
        return Err(replicas.span.error(format!(
            "“leaders” takes 2 to {leaders_max} names, not {count}"
        )));
    }
    if count == 0 {
        return Err(replicas
            .span
            .error("0 replicas are not allowed: at least 1"));
    }
    Ok(symbols)
}

/// The names that the system line declares. A number stands for that many replicas with default names.
fn replica_names(system: System, replicas: &IdentList) -> Result<Vec<String>, Diagnostic> {
    let replicas_max = *limits::NODES.end() as usize;
    // A number may be the whole list ("leaderless 3"), or stand beside a single leader ("leader L followers 2").
    let allows_counts = replicas.value.len() == 1 || system == System::OneLeader;
    let mut names = Vec::new();
    for ident in &replicas.value {
        let count = allows_counts
            .then(|| ident.value.parse::<usize>().ok())
            .flatten();
        // One name more than the limit is enough to cause its error.
        for _ in 0..count.unwrap_or(1).min(replicas_max + 1) {
            let name = match (count, system, names.len()) {
                (None, ..) => ident.value.clone(),
                (_, System::OneLeader, 0) => "L".to_owned(),
                (_, System::OneLeader, index) => format!("F{index}"),
                (_, _, index) => char::from(b'A' + index as u8).to_string(),
            };
            if symbols::is_reserved(&name) {
                return Err(ident.span.error(format!(
                    "{} has a meaning of its own. Give the replica another name, or begin this one with a capital letter",
                    quoted(&name)
                )));
            }
            if symbols::find_name(&names, &name).is_some() {
                return Err(ident.span.error(format!(
                    "{} is there twice. Each replica needs a name of its own",
                    quoted(&name)
                )));
            }
            let replica = Ident {
                value: name,
                span: ident.span,
            };
            symbols::declare(&mut names, &replica, replicas_max, "replica")?;
        }
    }
    Ok(names)
}

/// The JSON document of a scenario without any events.
fn skeleton(system: System, symbols: &SymbolTable, has_manager: bool, has_preset: bool) -> Json {
    let clients: Vec<Json> = symbols
        .clients
        .iter()
        .map(|name| json!({ "name": name, "does": [] }))
        .collect();
    let mut document = json!({ "version": 1, "title": text::language::UNTITLED });
    let mut network = json!({ "replication_lag_ms": HOP_MS, "peer_ms": HOP_MS, "client_ms": HOP_MS, "jitter": 1 });
    if system != System::Leaderless {
        network["lag_split"] = json!({ "on_wire": 1 });
    }
    document["protocol"] = match system {
        System::OneLeader if has_preset => {
            json!({ "kind": "single_leader", "names": symbols.replicas })
        }
        System::OneLeader | System::Chain => {
            let mut protocol = json!({ "kind": "single_leader", "names": symbols.replicas, "heartbeat_ms": 2500, "failure_timeout_ms": 5000 });
            let switches: &[&str] = if system == System::Chain {
                &["chain"]
            } else {
                &["announce_commits", "refuses_waiting_reads"]
            };
            for name in switches {
                protocol[name] = true.into();
            }
            if has_manager {
                protocol["promotion"] = "reachable".into();
            }
            protocol
        }
        System::ManyLeaders => {
            document["regions"] = symbols
                .replicas
                .iter()
                .map(|name| json!({ "name": name }))
                .collect();
            network["distance_ms"] = 0.into();
            json!({ "kind": "multi_leader" })
        }
        System::Leaderless if has_preset => {
            json!({ "kind": "leaderless", "names": symbols.replicas })
        }
        System::Leaderless => {
            json!({ "kind": "leaderless", "names": symbols.replicas, "coordinator": "client" })
        }
    };
    document["network"] = network;
    document["clients"] = clients.into();
    document
}
