//! The settings: the words of the form, `set`, and a preset under both.

use replication::scenario::presets::named_quorum;
use replication::scenario::presets::{Preset, presets, without_edition};
use serde_json::{Value as Json, json};
use text::suggestion::nearest;

use super::{Event, Plot};
use crate::error::{Span, TextError, quoted};
use crate::syntax::words::NUMBERS;
use crate::syntax::{ClientAction, Setting, Spanned, Statement, System, Word};

/// How long `wait` lets the form's own timeouts run out, and how long copies get to come to rest.
const WAIT_MS: u64 = 15_000;
/// With a preset, `wait` lasts for so many of its timeouts: one to notice a fault, and the others for elections that fail.
const WAIT_TIMEOUTS: u64 = 3;

pub(super) struct Settings<'a> {
    statements: &'a [Spanned<Statement>],
    /// What `preset` names. `set /preset` keeps the form's own timeouts, so it is only a field.
    preset: Option<Spanned<Preset>>,
    /// The settings of the preset that is named in either way.
    of_preset: Vec<(String, Json)>,
}

pub(crate) fn all(statements: &[Spanned<Statement>]) -> impl Iterator<Item = &Spanned<Setting>> {
    statements.iter().flat_map(|statement| match &statement.it {
        Statement::System(_, _, settings) | Statement::Settings(settings) => &settings[..],
        _ => &[],
    })
}

/// The name of the preset that is named last.
pub(crate) fn preset_name(statements: &[Spanned<Statement>]) -> Option<String> {
    let named = all(statements).filter_map(|setting| match &setting.it {
        Setting::Field(pointer, name) if pointer == "/preset" => name.as_str().map(str::to_owned),
        Setting::Preset(word) => Some(word.it.to_lowercase()),
        _ => None,
    });
    named.last()
}

fn preset(word: &Word, system: System) -> Result<Spanned<Preset>, TextError> {
    let name = word.it.to_lowercase();
    let it = Preset::named(&name).map_err(|error| {
        let all = presets();
        let ids: Vec<&str> = all.iter().map(|preset| &*preset.id).collect();
        let given = quoted(&word.it);
        word.span.error(match nearest(&name, &ids) {
            _ if ids.contains(&without_edition(&name)) => error.message,
            Some(meant) => format!("{given} is not a preset. Did you mean “{meant}”?"),
            None => format!("{given} is not a preset. Allowed: {}", ids.join(", ")),
        })
    })?;
    let needed = match &*it.kind {
        "single_leader" => System::OneLeader,
        "multi_leader" => System::ManyLeaders,
        _ => System::Leaderless,
    };
    match system == needed {
        true => Ok(Spanned {
            it,
            span: word.span,
        }),
        false => Err(only_with(&name, system, &[needed], word.span)),
    }
}

fn only_with(word: &str, system: System, allowed: &[System], span: Span) -> TextError {
    let allowed: Vec<String> = allowed.iter().map(|system| quoted(system.word())).collect();
    span.error(format!(
        "“{word}” is not allowed with “{}”: only with {}",
        system.word(),
        allowed.join(" or ")
    ))
}

impl<'a> Settings<'a> {
    pub fn of(statements: &'a [Spanned<Statement>], system: System) -> Result<Self, TextError> {
        let mut words = all(statements).filter_map(|setting| match &setting.it {
            Setting::Preset(word) => Some(word),
            _ => None,
        });
        let preset = words.next().map(|word| preset(word, system)).transpose()?;
        if let Some(again) = words.next() {
            return Err(again.span.error("a figure has one preset"));
        }
        let named = preset_name(statements).and_then(|name| Preset::named(&name).ok());
        Ok(Settings {
            statements,
            preset,
            of_preset: named.map(|it| it.changes).unwrap_or_default(),
        })
    }

    pub fn has_preset(&self) -> bool {
        self.preset.is_some()
    }

    fn word(&self, word: &str) -> Option<&Spanned<Setting>> {
        all(self.statements)
            .find(|it| matches!(it.it, Setting::Switch(switch) if switch.word[0] == word))
    }

    pub fn has_word(&self, word: &str) -> bool {
        self.word(word).is_some()
    }

    /// What `set`, a number or the preset gives this field.
    pub fn field(&self, pointer: &str) -> Option<&Json> {
        let own = all(self.statements).filter_map(|setting| match &setting.it {
            Setting::Field(it, value) if it == pointer => Some(value),
            _ => None,
        });
        // Without `preset`, the form decides itself who promotes.
        let counts = self.has_preset() || pointer == "/protocol/managers";
        let preset = self
            .of_preset
            .iter()
            .find(|(it, _)| counts && it == pointer);
        own.last().or(preset.map(|(_, value)| value))
    }

    pub fn wait_ms(&self) -> u64 {
        let timeouts = [
            self.field("/protocol/failure_timeout_ms"),
            self.field("/protocol/ack").map(|ack| &ack["timeout_ms"]),
        ];
        let timeouts = timeouts.into_iter().filter_map(|it| it?.as_u64());
        let longest = timeouts.max().filter(|_| self.has_preset()).unwrap_or(0);
        longest
            .saturating_mul(WAIT_TIMEOUTS)
            .clamp(WAIT_MS, super::WAIT_MS_MAX)
    }

    /// Adds them to the plot. They come last, so that `set` can change all that the other lines have made.
    pub fn finish(&self, plot: &mut Plot) -> Result<(), TextError> {
        let statements = self.statements;
        let reads = statements
            .iter()
            .filter_map(|statement| match &statement.it {
                Statement::Operation(operation) => operation.from.as_ref(),
                _ => None,
            });
        let fewest = reads.min_by_key(|from| from.it.len());
        let is_free_read = |it: &Spanned<Statement>| matches!(&it.it, Statement::Operation(it) if matches!(it.action, ClientAction::Read(_)) && it.from.is_none());
        if plot.system == System::OneLeader
            && fewest.is_some()
            && !statements.iter().any(is_free_read)
        {
            // That is what these reads do, so reading from the leader is a fix that can be tried.
            plot.document["reads"] = json!({ "policy": "any" });
            plot.document["knobs"] = json!(["/reads/policy"]);
        }
        if let Some(Spanned { it, span }) = &self.preset {
            plot.put("/preset", it.id.clone().into(), *span)?;
            if it.nodes().is_some() {
                plot.document["protocol"]["nodes"] = plot.cast.copies.len().into();
            }
        }
        if plot.system == System::Leaderless {
            let is_routed = |it: &Spanned<Statement>| matches!(&it.it, Statement::Operation(it) if it.via.is_some());
            // A version vector counts the writes that each replica has coordinated.
            if statements.iter().any(is_routed)
                || self.has_word("version vectors")
                || self.has_preset()
            {
                plot.document["protocol"]["coordinator"] = "node".into();
                choose_coordinators(plot);
            }
            if !self.has_word("sloppy quorum") && !self.has_preset() {
                plot.document["protocol"]["doubt_after_ms"] = 60_000.into();
            }
            plot.document["knobs"] = json!(["/protocol/w", "/protocol/r"]);
            if let Some(from) = fewest.filter(|_| !self.has_preset()) {
                plot.put("/protocol/r", from.it.len().into(), from.span)?;
            }
            self.check_copies(plot.cast.copies.len() as u64)?;
        }
        for Spanned { it, span } in all(statements) {
            for (pointer, value) in fields(plot, it, *span)? {
                plot.put(pointer, value, *span)?;
            }
        }
        self.complete_ack(plot);
        let r = plot
            .document
            .pointer("/protocol/r")
            .or(self.field("/protocol/r"));
        let copies = plot
            .document
            .pointer("/protocol/copies")
            .or(self.field("/protocol/copies"));
        let copies = copies.and_then(Json::as_u64);
        if let Some((from, r)) =
            fewest.zip(r.and_then(|r| r.as_u64().or_else(|| named_quorum(r, copies?))))
            && (from.it.len() as u64) < r
            && r <= plot.cast.copies.len() as u64
        {
            return Err(from.span.error(format!(
                "R is {r}, so a read asks at least {r} copies. Name more, or lower r"
            )));
        }
        let has_place = |event: &Spanned<Event>| match &event.it {
            Event::Operation(it) => plot
                .document
                .pointer(&format!(
                    "/clients/{}/does/{}",
                    it.op.client.0, it.op.number
                ))
                .is_some(),
            Event::Scripted(entry) => plot.document.pointer(&format!("/script/{entry}")).is_some(),
            _ => true,
        };
        match plot.events.iter().find(|event| !has_place(event)) {
            Some(event) => Err(event
                .span
                .error("a line with “set” has replaced this event")),
            None => Ok(()),
        }
    }

    /// A scenario's `ack` replaces the whole of its preset's. So if `set` has changed only a detail, the rest is copied.
    fn complete_ack(&self, plot: &mut Plot) {
        const ACK: &str = "/protocol/ack";
        if let Some(Json::Object(own)) = plot.document.pointer_mut(ACK)
            && !own.contains_key("mode")
            && let Some((_, Json::Object(preset))) =
                self.of_preset.iter().find(|(pointer, _)| pointer == ACK)
        {
            for (name, value) in preset {
                own.entry(name).or_insert_with(|| value.clone());
            }
        }
    }

    /// Refuses a number of copies that these replicas can't hold.
    fn check_copies(&self, replicas: u64) -> Result<(), TextError> {
        let replicas = self
            .field("/protocol/nodes")
            .filter(|_| !self.has_preset())
            .and_then(Json::as_u64)
            .unwrap_or(replicas);
        let copies = self.field("/protocol/copies").and_then(Json::as_u64);
        let preset = self.preset.as_ref().map(|it| it.span);
        let is_sloppy = self
            .field("/protocol/quorum")
            .is_some_and(|it| it == "sloppy");
        let sloppy = self
            .word("sloppy quorum")
            .map(|it| it.span)
            .or(preset.filter(|_| is_sloppy));
        let has_other_preset = !self.has_preset() && !self.of_preset.is_empty();
        match (copies.unwrap_or(replicas), sloppy, preset) {
            (copies, Some(span), _) if copies >= replicas && !has_other_preset => Err(span.error(format!(
                "a sloppy quorum needs a replica that can stand in, so N must be below the number of replicas. Here N is \
                 {copies}, with {replicas} replicas. Write, for example, “leaderless 5 copies  n 3”"
            ))),
            (copies, _, Some(span)) if copies > replicas => Err(span.error(format!(
                "N is {copies}, but there are only {replicas} replicas. Name more, or write “n {replicas}”"
            ))),
            _ => Ok(()),
        }
    }
}

/// Without `via`, a request goes to the first copy that its line names, or to where the client's last one went.
fn choose_coordinators(plot: &mut Plot) {
    let mut last = vec![json!(plot.cast.copies[0]); plot.cast.clients.len()];
    for event in &plot.events {
        let Event::Operation(it) = &event.it else {
            continue;
        };
        let client = usize::from(it.op.client.0);
        let step = &mut plot.document["clients"][client]["does"][it.op.number as usize];
        let reached = it.reaching.as_ref().and_then(|copies| copies.it.first());
        let reached = reached.map(|copy| json!(plot.cast.name(copy.it)));
        let named = step
            .get("via")
            .or(step.pointer("/ask/0"))
            .cloned()
            .or(reached);
        last[client] = named.unwrap_or_else(|| last[client].take());
        step["via"] = last[client].clone();
    }
}

/// The words with which a leader waits until `w` of its replicas have a write.
fn ack_mode(w: u64, replicas: u64) -> &'static str {
    match w {
        0 | 1 => "“async”: the leader waits for no follower",
        _ if w >= replicas => "“sync”: the leader waits for all followers",
        2 => "“semi-sync”: the leader waits for one follower",
        _ if w == replicas / 2 + 1 => "“majority”",
        _ => "“waiting for”, and the names of the followers",
    }
}

fn fields<'a>(
    plot: &Plot,
    setting: &'a Setting,
    span: Span,
) -> Result<Vec<(&'a str, Json)>, TextError> {
    let only_with = |word: &str, allowed: &[System]| only_with(word, plot.system, allowed, span);
    match setting {
        Setting::Field(pointer, value) => {
            let word = NUMBERS
                .iter()
                .find(|(_, it)| it == pointer)
                .map(|(word, _)| word[0]);
            match (word, plot.system) {
                (Some("partitions"), System::OneLeader | System::Chain) | (None, _) => {}
                (Some(word @ "partitions"), _) => {
                    return Err(only_with(word, &[System::OneLeader]));
                }
                (Some(_), System::Leaderless) => {}
                (Some("w"), System::OneLeader) => {
                    let mode = ack_mode(value.as_u64().unwrap_or(0), plot.cast.copies.len() as u64);
                    return Err(span.error(format!(
                        "“w” is allowed only with “leaderless”. With “leader”, write {mode}"
                    )));
                }
                (Some(word), _) => return Err(only_with(word, &[System::Leaderless])),
            }
            Ok(vec![(pointer, value.clone())])
        }
        Setting::Preset(_) => Ok(Vec::new()),
        Setting::WaitingFor(_) if plot.system != System::OneLeader => {
            Err(only_with("waiting for", &[System::OneLeader]))
        }
        Setting::WaitingFor(words) => {
            let followers = plot.cast.copy_names(words)?;
            let ack = json!({ "mode": "standbys", "any": followers.len(), "of": followers });
            Ok(vec![("/protocol/ack", ack)])
        }
        Setting::Switch(switch) => {
            let mut systems: Vec<System> = switch.sets.iter().map(|(system, ..)| *system).collect();
            systems.dedup();
            if !systems.contains(&plot.system) {
                return Err(only_with(switch.word[0], &systems));
            }
            let own = switch
                .sets
                .iter()
                .filter(|(system, ..)| *system == plot.system);
            let read = |value| serde_json::from_str(value).expect("the table of switches has JSON");
            Ok(own
                .map(|(_, pointer, value)| (*pointer, read(value)))
                .collect())
        }
    }
}
