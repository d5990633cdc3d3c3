//! Applies the settings. Keywords such as `sync` and `set` lines override the values of a preset.

use replication::scenario::presets::Preset;
use replication::scenario::presets::named_quorum;
use serde_json::{Value as Json, json};

use super::{Event, Program, preset};
use crate::diagnostic::{Diagnostic, Span, quoted};
use crate::parse::keywords::NUMBERS;
use crate::parse::{ClientAction, Setting, Spanned, Statement, System};

/// The default of [`Program::wait_ms`]. It outlasts the default timeouts of the text form.
const WAIT_MS: u64 = 15_000;
/// With a preset, `wait` lasts for so many of its timeouts: one to notice a fault, and the others for elections that fail.
const WAIT_TIMEOUTS: u64 = 3;

pub(super) struct Settings<'a> {
    statements: &'a [Spanned<Statement>],
    /// The preset that the keyword `preset` names. `set /preset` is an ordinary field, and keeps the default
    /// timeouts.
    preset: Option<Spanned<Preset>>,
    /// The fields that the preset sets, whether `preset` or `set /preset` names it.
    preset_fields: Vec<(String, Json)>,
}

/// All settings of a text, in source order.
pub(crate) fn all(statements: &[Spanned<Statement>]) -> impl Iterator<Item = &Spanned<Setting>> {
    statements
        .iter()
        .flat_map(|statement| match &statement.value {
            Statement::System { settings, .. } | Statement::Settings(settings) => &settings[..],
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

pub(super) fn unsupported_setting(
    word: &str,
    system: System,
    allowed: &[System],
    span: Span,
) -> Diagnostic {
    let allowed: Vec<String> = allowed
        .iter()
        .map(|system| quoted(system.keyword()))
        .collect();
    span.error(format!(
        "“{word}” is not allowed with “{}”: only with {}",
        system.keyword(),
        allowed.join(" or ")
    ))
}

impl<'a> Settings<'a> {
    pub fn of(statements: &'a [Spanned<Statement>]) -> Result<Self, Diagnostic> {
        let mut presets = all(statements).filter_map(|setting| match &setting.value {
            Setting::Preset(word) => Some(word),
            _ => None,
        });
        let preset = presets.next().map(preset::named).transpose()?;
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
        all(self.statements)
            .find(|setting| matches!(setting.value, Setting::Switch(switch) if switch.spellings[0] == word))
    }

    pub fn has_switch(&self, word: &str) -> bool {
        self.switch(word).is_some()
    }

    /// What `set`, a number or the preset gives this field.
    pub fn field(&self, pointer: &str) -> Option<&Json> {
        let explicit = all(self.statements).filter_map(|setting| match &setting.value {
            Setting::Field(field, value) if field == pointer => Some(value),
            _ => None,
        });
        // A preset that is named with `set` does not decide the timeouts, or how a leader is promoted.
        let preset_applies =
            self.has_preset() || matches!(pointer, "/protocol/managers" | "/protocol/conflicts");
        let preset = self
            .preset_fields
            .iter()
            .find(|(field, _)| preset_applies && field == pointer);
        explicit.last().or(preset.map(|(_, value)| value))
    }

    pub fn wait_ms(&self) -> u64 {
        let timeouts = [
            self.field("/protocol/failure_timeout_ms"),
            self.field("/protocol/gossip_ms"),
            self.field("/protocol/ack").map(|ack| &ack["timeout_ms"]),
        ];
        let timeouts = timeouts.into_iter().filter_map(|timeout| timeout?.as_u64());
        let longest = timeouts.max().filter(|_| self.has_preset()).unwrap_or(0);
        longest
            .saturating_mul(WAIT_TIMEOUTS)
            .clamp(WAIT_MS, super::WAIT_MS_MAX)
    }

    /// Writes the settings into the document, after all events are lowered.
    pub fn apply(&self, program: &mut Program) -> Result<(), Diagnostic> {
        let statements = self.statements;
        let reads = statements
            .iter()
            .filter_map(|statement| match &statement.value {
                // A read with its own R says nothing about that of the others.
                Statement::Operation(operation) if operation.level.is_none() => {
                    operation.read_from.as_ref()
                }
                _ => None,
            });
        let smallest_read = reads.min_by_key(|from| from.value.len());
        let is_unrouted_read = |statement: &Spanned<Statement>| match &statement.value {
            Statement::Operation(operation) => {
                matches!(operation.action, ClientAction::Read(_)) && operation.read_from.is_none()
            }
            _ => false,
        };
        if program.system == System::OneLeader
            && smallest_read.is_some()
            && !statements.iter().any(is_unrouted_read)
        {
            // Every read names its replica. With that as the policy, "read from the leader" can be offered as a fix.
            program.document["reads"] = json!({ "policy": "any" });
            program.document["knobs"] = json!(["/reads/policy"]);
        }
        if let Some(Spanned {
            value: preset,
            span,
        }) = &self.preset
        {
            program.put("/preset", preset.id.clone().into(), *span)?;
            if preset.nodes().is_some() {
                program.document["protocol"]["nodes"] = program.symbols.replicas.len().into();
            }
        }
        if program.system == System::Leaderless {
            let is_routed = |statement: &Spanned<Statement>| matches!(&statement.value, Statement::Operation(operation) if operation.via.is_some());
            // A version vector counts the writes that each replica has coordinated.
            if statements.iter().any(is_routed)
                || self.has_switch("version vectors")
                || self.has_preset()
            {
                program.document["protocol"]["coordinator"] = "node".into();
                choose_coordinators(program);
            }
            if !self.has_switch("sloppy quorum") && !self.has_preset() {
                program.document["protocol"]["doubt_after_ms"] = 60_000.into();
            }
            program.document["knobs"] = json!(["/protocol/w", "/protocol/r"]);
            if let Some(from) = smallest_read.filter(|_| !self.has_preset()) {
                program.put("/protocol/r", from.value.len().into(), from.span)?;
            }
            self.check_replication_factor(program.symbols.replicas.len() as u64)?;
        }
        for Spanned {
            value: setting,
            span,
        } in all(statements)
        {
            for (pointer, value) in fields(program, setting, *span)? {
                program.put(pointer, value, *span)?;
            }
        }
        self.complete_ack(program);
        let r = program
            .document
            .pointer("/protocol/r")
            .or(self.field("/protocol/r"));
        let replication_factor = program
            .document
            .pointer("/protocol/copies")
            .or(self.field("/protocol/copies"));
        let replication_factor = replication_factor.and_then(Json::as_u64);
        if let Some((from, r)) = smallest_read
            .zip(r.and_then(|r| r.as_u64().or_else(|| named_quorum(r, replication_factor?))))
            && (from.value.len() as u64) < r
            && r <= program.symbols.replicas.len() as u64
        {
            return Err(from.span.error(format!(
                "R is {r}, so a read asks at least {r} copies. Name more, or lower r"
            )));
        }
        let is_in_document = |event: &Spanned<Event>| match &event.value {
            Event::Operation(operation) => program
                .document
                .pointer(&format!(
                    "/clients/{}/does/{}",
                    operation.op.client.0, operation.op.number
                ))
                .is_some(),
            Event::Scripted(entry) => program
                .document
                .pointer(&format!("/script/{entry}"))
                .is_some(),
            _ => true,
        };
        match program.events.iter().find(|event| !is_in_document(event)) {
            Some(event) => Err(event
                .span
                .error("a line with “set” has replaced this event")),
            None => Ok(()),
        }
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
        let replicas = self
            .field("/protocol/nodes")
            .filter(|_| !self.has_preset())
            .and_then(Json::as_u64)
            .unwrap_or(replicas);
        let replication_factor = self.field("/protocol/copies").and_then(Json::as_u64);
        let preset = self.preset.as_ref().map(|preset| preset.span);
        let is_sloppy = self
            .field("/protocol/quorum")
            .is_some_and(|quorum| quorum == "sloppy");
        let sloppy = self
            .switch("sloppy quorum")
            .map(|setting| setting.span)
            .or(preset.filter(|_| is_sloppy));
        let has_other_preset = !self.has_preset() && !self.preset_fields.is_empty();
        match (replication_factor.unwrap_or(replicas), sloppy, preset) {
            (replication_factor, Some(span), _) if replication_factor >= replicas && !has_other_preset => Err(span.error(format!(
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
    let mut last = vec![json!(program.symbols.replicas[0]); program.symbols.clients.len()];
    for event in &program.events {
        let Event::Operation(operation) = &event.value else {
            continue;
        };
        let client = usize::from(operation.op.client.0);
        let step = &mut program.document["clients"][client]["does"][operation.op.number as usize];
        let reached = operation
            .reaching
            .as_ref()
            .and_then(|replicas| replicas.value.first());
        let reached = reached.map(|replica| json!(program.symbols.replica_name(replica.value)));
        let named = step
            .get("via")
            .or(step.pointer("/ask/0"))
            .cloned()
            .or(reached);
        last[client] = named.unwrap_or_else(|| last[client].take());
        step["via"] = last[client].clone();
    }
}

/// The setting to recommend to an author who writes `w` for a system with a leader.
fn ack_mode(w: u64, replicas: u64) -> &'static str {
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
            let word = NUMBERS
                .iter()
                .find(|(_, field)| field == pointer)
                .map(|(word, _)| word[0]);
            match (word, program.system) {
                (Some("partitions"), System::OneLeader | System::Chain) | (None, _) => {}
                (Some(word @ "partitions"), _) => {
                    return Err(unsupported_setting(word, &[System::OneLeader]));
                }
                (Some(_), System::Leaderless) => {}
                (Some("w"), System::OneLeader) => {
                    let replicas = program.symbols.replicas.len() as u64;
                    let w = value.as_u64().or_else(|| named_quorum(value, replicas));
                    let mode = ack_mode(w.unwrap_or(0), replicas);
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
            let mut systems: Vec<System> = switch
                .sets
                .iter()
                .map(|assignment| assignment.system)
                .collect();
            systems.dedup();
            if !systems.contains(&program.system) {
                return Err(unsupported_setting(switch.spellings[0], &systems));
            }
            let assignments = switch
                .sets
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
