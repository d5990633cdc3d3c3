//! Writes the settings of a text into the scenario's JSON document.
//!
//! A preset gives the values of a real system. Switches such as `sync`, numbers such as `w 2`, and `set /pointer = value`
//! lines override them.

use replication::scenario::presets::{Preset, named_quorum, presets, without_edition};
use serde_json::{Value as Json, json};
use text::suggestion::nearest;

use super::{Event, Operation, Program, client_step_mut};
use crate::diagnostic::{Diagnostic, Span, quoted};
use crate::parse::keywords::{NUMERIC_SETTINGS, canonical};
use crate::parse::{ClientAction, Ident, IdentList, Setting, Spanned, Statement, System};

/// The default of [`Program::wait_ms`]. It outlasts the default timeouts of the text form.
const WAIT_MS: u64 = 15_000;
/// With a preset, `wait` lasts for so many of its timeouts: one to notice a fault, and the others for elections that fail.
const WAIT_TIMEOUTS: u64 = 3;

pub(super) struct Settings<'a> {
    statements: &'a [Spanned<Statement>],
    /// The preset in a line such as "preset patroni". A text can also name one with "set /preset = patroni". That counts as an
    /// ordinary field, leaves this `None`, and keeps the default timeouts.
    preset: Option<Spanned<Preset>>,
    /// The fields that the preset sets, whether `preset` or `set /preset` names it.
    preset_fields: Vec<(String, Json)>,
}

/// All settings of a text, in source order.
pub(crate) fn all(statements: &[Spanned<Statement>]) -> impl Iterator<Item = &Spanned<Setting>> {
    statements
        .iter()
        .flat_map(|statement| match &statement.value {
            Statement::System(line) => &line.settings[..],
            Statement::Settings(settings) => settings,
            _ => &[],
        })
}

/// The name of the preset that is named last.
pub(crate) fn preset_name(statements: &[Spanned<Statement>]) -> Option<String> {
    all(statements).filter_map(preset_in).last()
}

/// The name of the preset that a setting names, with `preset` or with `set`.
pub(super) fn preset_in(setting: &Spanned<Setting>) -> Option<String> {
    match &setting.value {
        Setting::Field(pointer, name) if pointer == "/preset" => name.as_str().map(str::to_owned),
        Setting::Preset(word) => Some(word.value.to_lowercase()),
        _ => None,
    }
}

/// Looks up a preset. The error suggests a similar name.
fn resolve_preset(ident: &Ident) -> Result<Spanned<Preset>, Diagnostic> {
    let name = ident.value.to_lowercase();
    let value = Preset::named(&name).map_err(|error| {
        let all = presets();
        let ids: Vec<&str> = all.iter().map(|preset| &*preset.id).collect();
        let given = quoted(&ident.value);
        ident.span.error(match nearest(&name, &ids) {
            // The preset exists, but not in this edition (the "2" of "patroni@2").
            _ if ids.contains(&without_edition(&name)) => error.message,
            Some(meant) => format!("{given} is not a preset. Did you mean “{meant}”?"),
            None => format!("{given} is not a preset. Allowed: {}", ids.join(", ")),
        })
    })?;
    let span = ident.span;
    Ok(Spanned { value, span })
}

/// The error for a setting that only the `allowed` systems support.
pub(super) fn unsupported_setting(
    word: &str,
    system: System,
    allowed: &[System],
    span: Span,
) -> Diagnostic {
    let allowed = Vec::from_iter(allowed.iter().map(|system| quoted(system.keyword())));
    span.error(format!(
        "“{word}” is not allowed with “{}”: only with {}",
        system.keyword(),
        allowed.join(" or ")
    ))
}

impl<'a> Settings<'a> {
    pub fn new(statements: &'a [Spanned<Statement>]) -> Result<Self, Diagnostic> {
        let mut presets = all(statements).filter_map(|setting| match &setting.value {
            Setting::Preset(word) => Some(word),
            _ => None,
        });
        let preset = presets.next().map(resolve_preset).transpose()?;
        if let Some(duplicate) = presets.next() {
            return Err(duplicate.span.error("a figure has one preset"));
        }
        let named = preset_name(statements).and_then(|name| Preset::named(&name).ok());
        Ok(Settings {
            statements,
            preset,
            preset_fields: named.map(|preset| preset.changes).unwrap_or_default(),
        })
    }

    pub fn has_preset(&self) -> bool {
        self.preset.is_some()
    }

    fn switch(&self, word: &str) -> Option<&Spanned<Setting>> {
        all(self.statements).find(
            |setting| matches!(setting.value, Setting::Switch(switch) if switch.name() == word),
        )
    }

    pub fn has_switch(&self, word: &str) -> bool {
        self.switch(word).is_some()
    }

    /// The value that `set`, a numeric setting or else the preset gives the field at this JSON pointer.
    pub fn field(&self, pointer: &str) -> Option<&Json> {
        let explicit = all(self.statements).filter_map(|setting| match &setting.value {
            Setting::Field(field, value) if field == pointer => Some(value),
            _ => None,
        });
        // Of a preset that is named with `set /preset`, only these two fields count here: not its timeouts or its promotion rule.
        let preset_applies =
            self.has_preset() || matches!(pointer, "/protocol/managers" | "/protocol/conflicts");
        let preset = self
            .preset_fields
            .iter()
            .find(|(field, _)| preset_applies && field == pointer);
        explicit.last().or(preset.map(|(_, value)| value))
    }

    /// The value for [`Program::wait_ms`].
    pub fn wait_ms(&self) -> u64 {
        if !self.has_preset() {
            return WAIT_MS;
        }
        let timeouts = [
            self.field("/protocol/failure_timeout_ms"),
            self.field("/protocol/gossip_ms"),
            self.field("/protocol/ack").map(|ack| &ack["timeout_ms"]),
        ];
        let timeouts = timeouts.into_iter().filter_map(|timeout| timeout?.as_u64());
        let longest = timeouts.max().unwrap_or(0);
        longest
            .saturating_mul(WAIT_TIMEOUTS)
            .clamp(WAIT_MS, super::WAIT_MS_MAX)
    }

    /// Writes the settings into the document, after all events are lowered.
    pub fn apply(&self, program: &mut Program) -> Result<(), Diagnostic> {
        let operations = self
            .statements
            .iter()
            .filter_map(|statement| match &statement.value {
                Statement::Operation(operation) => Some(operation),
                _ => None,
            });
        // The shortest list of replicas in a read such as "reads x from Oslo, Lima".
        // Reads with their own quorum ("with r 1") don't count.
        let smallest_read = operations
            .clone()
            .filter(|operation| operation.level.is_none())
            .filter_map(|operation| operation.read_from.as_ref())
            .min_by_key(|from| from.value.len());
        let has_unrouted_read = operations.clone().any(|operation| {
            matches!(operation.action, ClientAction::Read(_)) && operation.read_from.is_none()
        });
        if program.system == System::OneLeader && smallest_read.is_some() && !has_unrouted_read {
            // Every read names its replica. With that as the policy, "read from the leader" can be offered as a fix.
            program.document["reads"] = json!({ "policy": "any" });
            program.document["knobs"] = json!(["/reads/policy"]);
        }
        if let Some(preset) = &self.preset {
            program.put("/preset", preset.value.id.clone().into(), preset.span)?;
            if preset.value.nodes().is_some() {
                program.document["protocol"]["nodes"] = program.symbols.replicas.len().into();
            }
        }
        if program.system == System::Leaderless {
            let has_via = operations.clone().any(|operation| operation.via.is_some());
            // A version vector counts the writes that each replica has coordinated.
            if has_via || self.has_switch("version vectors") || self.has_preset() {
                program.document["protocol"]["coordinator"] = "node".into();
                choose_coordinators(program);
            }
            if !self.has_switch("sloppy quorum") && !self.has_preset() {
                // A coordinator considers a silent replica down only after a minute.
                program.document["protocol"]["doubt_after_ms"] = 60_000.into();
            }
            program.document["knobs"] = json!(["/protocol/w", "/protocol/r"]);
            if let Some(from) = smallest_read
                && !self.has_preset()
            {
                program.put("/protocol/r", from.value.len().into(), from.span)?;
            }
            self.check_replication_factor(program.symbols.replicas.len() as u64)?;
        }
        for setting in all(self.statements) {
            for (pointer, value) in fields(program, &setting.value, setting.span)? {
                program.put(pointer, value, setting.span)?;
            }
        }
        self.complete_ack(program);
        if let Some(from) = smallest_read {
            self.check_read_quorum(program, from)?;
        }

        let is_replaced = |event: &&Spanned<Event>| {
            let pointer = match &event.value {
                Event::Operation(Operation { op, .. }) => {
                    format!("/clients/{}/does/{}", op.client.0, op.number)
                }
                Event::Scripted(entry) => format!("/script/{entry}"),
                _ => return false,
            };
            program.document.pointer(&pointer).is_none()
        };
        match program.events.iter().find(is_replaced) {
            Some(Spanned { span, .. }) => {
                Err(span.error("a line with “set” has replaced this event"))
            }
            None => Ok(()),
        }
    }

    /// Rejects a read that asks fewer than R replicas.
    fn check_read_quorum(&self, program: &Program, from: &IdentList) -> Result<(), Diagnostic> {
        let field = |pointer| program.document.pointer(pointer).or(self.field(pointer));
        let replication_factor = field("/protocol/copies").and_then(Json::as_u64);
        if let Some(r) = field("/protocol/r")
            && let Some(r) = r.as_u64().or_else(|| named_quorum(r, replication_factor?))
            && (from.value.len() as u64) < r
            && r <= program.symbols.replicas.len() as u64
        {
            return Err(from.span.error(format!(
                "R is {r}, so a read asks at least {r} copies. Name more, or lower r"
            )));
        }
        Ok(())
    }

    /// A scenario's `ack` replaces the whole of its preset's. So if `set` has changed only a detail, the rest is copied.
    fn complete_ack(&self, program: &mut Program) {
        const ACK: &str = "/protocol/ack";
        if let Some(Json::Object(ack)) = program.document.pointer_mut(ACK)
            && !ack.contains_key("mode")
            && let Some((_, Json::Object(preset))) = self
                .preset_fields
                .iter()
                .find(|(pointer, _)| pointer == ACK)
        {
            for (name, value) in preset {
                ack.entry(name).or_insert_with(|| value.clone());
            }
        }
    }

    /// Rejects a replication factor that does not fit the number of replicas.
    fn check_replication_factor(&self, replicas: u64) -> Result<(), Diagnostic> {
        let replicas = match self.field("/protocol/nodes").and_then(Json::as_u64) {
            Some(nodes) if !self.has_preset() => nodes,
            _ => replicas,
        };
        let replication_factor = self.field("/protocol/copies").and_then(Json::as_u64);
        let preset_span = self.preset.as_ref().map(|preset| preset.span);
        let is_sloppy = self
            .field("/protocol/quorum")
            .is_some_and(|quorum| quorum == "sloppy");
        let sloppy_span = match self.switch("sloppy quorum") {
            None if is_sloppy => preset_span,
            switch => switch.map(|setting| setting.span),
        };
        let has_preset_by_set = !self.has_preset() && !self.preset_fields.is_empty();
        match (replication_factor.unwrap_or(replicas), sloppy_span, preset_span) {
            (replication_factor, Some(span), _) if replication_factor >= replicas && !has_preset_by_set => Err(span.error(format!(
                "a sloppy quorum needs a replica that can stand in, so N must be below the number of replicas. Here N is \
                 {replication_factor}, with {replicas} replicas. Write, for example, “leaderless 5 copies  n 3”"
            ))),
            (replication_factor, _, Some(span)) if replication_factor > replicas => Err(span.error(format!(
                "N is {replication_factor}, but there are only {replicas} replicas. Name more, or write “n {replicas}”"
            ))),
            _ => Ok(()),
        }
    }
}

/// Without `via`, a request goes to the first replica that its line names, or to where the client's last one went.
fn choose_coordinators(program: &mut Program) {
    let mut last_coordinator =
        vec![json!(program.symbols.replicas[0]); program.symbols.clients.len()];
    for event in &program.events {
        let Event::Operation(operation) = &event.value else {
            continue;
        };
        let client = usize::from(operation.op.client.0);
        let step = client_step_mut(&mut program.document, operation.op);
        let reached = operation.reaching.iter().flat_map(|list| list.ids()).next();
        let reached = reached.map(|replica| json!(program.symbols.replica_name(replica)));
        let named = step
            .get("via")
            .or(step.pointer("/ask/0"))
            .cloned()
            .or(reached);
        last_coordinator[client] = named.unwrap_or_else(|| last_coordinator[client].take());
        step["via"] = last_coordinator[client].clone();
    }
}

/// The setting to recommend to an author who writes `w` for a system with a leader.
fn recommended_ack_mode(w: u64, replicas: u64) -> &'static str {
    match w {
        0 | 1 => "“async”: the leader waits for no follower",
        _ if w >= replicas => "“sync”: the leader waits for all followers",
        2 => "“semi-sync”: the leader waits for one follower",
        _ if w == replicas / 2 + 1 => "“majority”",
        _ => "“waiting for”, and the names of the followers",
    }
}

/// The JSON pointers and values that a setting stands for. Fails if the system does not support it.
fn fields<'a>(
    program: &Program,
    setting: &'a Setting,
    span: Span,
) -> Result<Vec<(&'a str, Json)>, Diagnostic> {
    let unsupported_setting =
        |word: &str, allowed: &[System]| unsupported_setting(word, program.system, allowed, span);
    match setting {
        Setting::Field(pointer, value) => {
            let word = NUMERIC_SETTINGS
                .iter()
                .find(|(_, field)| field == pointer)
                .map(|(keyword, _)| canonical(keyword));
            match (word, program.system) {
                (Some("partitions"), System::OneLeader | System::Chain) | (None, _) => {}
                (Some(word @ "partitions"), _) => {
                    return Err(unsupported_setting(word, &[System::OneLeader]));
                }
                (Some(_), System::Leaderless) => {}
                (Some("w"), System::OneLeader) => {
                    let replicas = program.symbols.replicas.len() as u64;
                    let w = value.as_u64().or_else(|| named_quorum(value, replicas));
                    let mode = recommended_ack_mode(w.unwrap_or(0), replicas);
                    return Err(span.error(format!(
                        "“w” is allowed only with “leaderless”. With “leader”, write {mode}"
                    )));
                }
                (Some(word), _) => return Err(unsupported_setting(word, &[System::Leaderless])),
            }
            Ok(vec![(pointer, value.clone())])
        }
        Setting::Preset(_) => Ok(Vec::new()),
        Setting::WaitingFor(_) if program.system != System::OneLeader => {
            Err(unsupported_setting("waiting for", &[System::OneLeader]))
        }
        Setting::WaitingFor(names) => {
            let followers = program.symbols.resolve_replica_names(names)?;
            let ack = json!({ "mode": "standbys", "any": followers.len(), "of": followers });
            Ok(vec![("/protocol/ack", ack)])
        }
        Setting::Switch(switch) => {
            let mut systems = Vec::from_iter(switch.assignments.iter().map(|set| set.system));
            systems.dedup();
            if !systems.contains(&program.system) {
                return Err(unsupported_setting(switch.name(), &systems));
            }
            let assignments = switch
                .assignments
                .iter()
                .filter(|assignment| assignment.system == program.system);
            let parse_json =
                |value| serde_json::from_str(value).expect("the table of switches has JSON");
            Ok(assignments
                .map(|assignment| (assignment.pointer, parse_json(assignment.json)))
                .collect())
        }
    }
}
