//! Phase 2: resolves names, and lowers the statements to a [`Program`], the intermediate representation.
//!
//! 1. [`pronouns`] replaces "she" and "he" by the name of the client.
//! 2. [`system`] fills the [`SymbolTable`]. Replicas are declared in the system line, but clients and keys are
//!    declared by using them, so this takes a pass of its own over all statements.
//! 3. [`events`] lowers each statement, in order, to [`Event`]s and to fields of the scenario's JSON document.
//! 4. [`settings`] are applied last, so that `set` can override whatever the other lines have generated.
//!    Only the [`levels`] of single operations follow them, since `all` depends on N.
//!
//! The document is an ordinary scenario whose times are placeholders. Its validation is left to the scenario's own
//! reader. A source map from JSON pointers to spans leads the errors of that reader back to the text.

mod events;
mod levels;
mod preset;
mod pronouns;
mod regions;
mod scenario_errors;
pub(crate) mod settings;
mod symbols;
mod system;
mod writes;

use replication::primitives::ids::{ClientId, NodeId, OpId};
use replication::primitives::names::MessageKind;
use replication::scenario::{Scenario, pointer};
use serde_json::{Value as Json, json};

use crate::diagnostic::{Diagnostic, Span};
use crate::parse::{
    self, DeliveryOutcome, Reply, Spanned, Statement, System, Verdict, canonical, keywords,
    print_name,
};
use crate::{BYTES_MAX, EVENTS_MAX, VERSION};
pub(crate) use symbols::SymbolTable;

/// The placeholder time of everything that is not scheduled yet, in ms. No run lasts this long.
pub(crate) const UNSCHEDULED_MS: u64 = 3_000_000;
/// The longest `wait`, in ms.
const WAIT_MS_MAX: u64 = 600_000;

/// The intermediate representation: a scenario without times, and the events that need one.
pub(crate) struct Program {
    pub system: System,
    pub symbols: SymbolTable,
    /// In source order. Everywhere in this crate, an event is identified by its index here.
    pub events: Vec<Spanned<Event>>,
    /// The verdicts of each `expect` line: which promises, such as linearizability, it says are kept or broken.
    pub expect_lines: Vec<Spanned<Vec<Spanned<Verdict>>>>,
    /// How long a `wait` without a duration runs at most, and how long replicas get to converge at the end.
    pub wait_ms: u64,
    /// Whether the leader has the default timeouts of the text form, and not those of a preset or of `set`.
    pub has_default_timeouts: bool,
    /// The scenario as JSON. Every client step and every script entry has the time [`UNSCHEDULED_MS`].
    pub document: Json,
    /// For each JSON pointer into the document, the span from which that part was generated.
    pub source_map: Vec<(String, Span)>,
    /// The pairs of endpoints whose link is cut after the statements that are lowered so far.
    cuts: Vec<[String; 2]>,
    /// With many leaders: whether they refuse conflicting writes and apply one common log, as Galera does.
    refuses_conflicts: bool,
    /// With many leaders: whether a client sends a request to a leader that is cut off from the client's own leader.
    crosses_a_cut: bool,
}

/// Something that happens or is asserted at one point of the run. One statement may give several events, or none.
pub(crate) enum Event {
    Operation(Operation),
    /// A fault, a recovery or a `say`: the index of its entry in the scenario's `script`.
    Scripted(usize),
    /// An earlier write arrives at some replicas, or is lost. `write` is the index of that write's event.
    Delivery {
        write: usize,
        outcome: DeliveryOutcome,
        replicas: ReplicaList,
        /// The line names no replica, so it applies to all to which the write is sent.
        applies_to_all: bool,
    },
    /// One message arrives or is lost.
    Message {
        id: MessageId,
        /// Whether the line has an ordinal, as in "the 2nd ack".
        is_numbered: bool,
        outcome: DeliveryOutcome,
    },
    /// Asserts what a replica holds.
    Has {
        replica: NodeId,
        key: String,
        values: Spanned<Vec<Json>>,
    },
    /// Waits for a number of ms, or without one until nothing changes any more.
    Wait(Option<u64>),
}

pub(crate) type ReplicaList = Spanned<Vec<Spanned<NodeId>>>;

impl ReplicaList {
    pub fn ids(&self) -> impl Iterator<Item = NodeId> {
        self.value.iter().map(|replica| replica.value)
    }

    pub fn contains(&self, replica: NodeId) -> bool {
        self.ids().any(|id| id == replica)
    }
}

/// A client's read or write.
pub(crate) struct Operation {
    pub op: OpId,
    pub keys: Vec<String>,
    /// For a write: its kind ("write", "add", "insert" or "remove", as in the scenario's JSON), and its value. `None` for a read.
    pub change: Option<(&'static str, Json)>,
    /// Whether the line names the replicas that get the request, with `via` or `from`.
    pub is_routed: bool,
    /// The replicas after `from`, which a read asks.
    pub read_from: Vec<NodeId>,
    /// The replicas that a write reaches at once. Its messages to the others are held back.
    pub reaching: Option<ReplicaList>,
    /// The W or R of this operation alone, from "with w 1".
    pub quorum: Option<u8>,
    /// The client in "after hearing from".
    pub predecessor: Option<ClientId>,
    /// The reply that the text asserts.
    pub expected_reply: Option<Spanned<Reply>>,
}

/// Identifies a message as the scenario's `deliveries` do: the `number`th of its kind on its link.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct MessageId {
    pub kind: MessageKind,
    pub from: String,
    pub to: String,
    pub number: u32,
}

impl MessageId {
    /// Prints the line that says that this message arrives or is lost.
    pub fn print_line(&self, outcome: DeliveryOutcome) -> String {
        let verb = if outcome == DeliveryOutcome::Arrives {
            keywords::ARRIVES
        } else {
            keywords::IS_LOST
        };
        let (from, to) = (print_name(&self.from), print_name(&self.to));
        format!(
            "the {} {} from {from} to {to} {}",
            keywords::ordinal(self.number),
            self.kind.name(),
            canonical(verb)
        )
    }
}

/// Resolves only the declarations. This works even if an event has an error.
pub(crate) fn declarations_only(statements: &[Spanned<Statement>]) -> Option<Program> {
    system::declare(statements).ok().map(|(program, _)| program)
}

/// Parses a text and lowers it. Fails with the first error.
pub(crate) fn parse_and_resolve(text: &str) -> Result<Program, Diagnostic> {
    if text.len() > BYTES_MAX {
        let size = text.len();
        return Err(Span::default().error(format!(
            "the text has {size} bytes: at most {BYTES_MAX} are allowed"
        )));
    }
    check_version(text)?;
    let mut statements = parse::statements(text)?;
    pronouns::resolve(&mut statements)?;
    let (mut program, settings) = system::declare(&statements)?;
    for statement in &statements {
        program.lower_statement(statement)?;
        if program.events.len() > EVENTS_MAX {
            return Err(statement.span.error(format!(
                "one event too many: at most {EVENTS_MAX} are allowed"
            )));
        }
    }
    if program.symbols.clients.is_empty() {
        let last = statements
            .last()
            .map_or_else(Span::default, |last| last.span);
        return Err(
            last.error("nobody reads or writes yet. Add a line such as “Alice writes x = 1”")
        );
    }
    if program.crosses_a_cut {
        program.separate_leaders_from_regions();
    }
    settings.apply(&mut program)?;
    program.lower_levels(&statements)?;
    Ok(program)
}

/// Runs before parsing the whole text, since a later version may have syntax that this one rejects.
fn check_version(text: &str) -> Result<(), Diagnostic> {
    for line in parse::lines(text) {
        if let Ok(Some(statement)) = parse::parse_line(line).statement
            && let Statement::Version(Spanned {
                value: version,
                span,
            }) = statement.value
            && version != VERSION
        {
            return Err(span.error(format!(
                "version {version} is not allowed: this Replicascope reads version {VERSION}"
            )));
        }
    }
    Ok(())
}

/// The innermost entry of the source map that contains the JSON pointer `target`.
pub(crate) fn source_of<'a>(
    source_map: &'a [(String, Span)],
    target: &str,
) -> Option<&'a (String, Span)> {
    let is_within = |pointer: &str| {
        let rest = target.strip_prefix(pointer);
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    let enclosing = source_map.iter().filter(|(pointer, _)| is_within(pointer));
    enclosing.max_by_key(|(pointer, _)| pointer.len())
}

/// The step of an operation in a scenario's JSON document.
pub(crate) fn client_step(document: &Json, op: OpId) -> &Json {
    &document["clients"][usize::from(op.client.0)]["does"][op.number as usize]
}

pub(crate) fn client_step_mut(document: &mut Json, op: OpId) -> &mut Json {
    &mut document["clients"][usize::from(op.client.0)]["does"][op.number as usize]
}

impl Program {
    pub fn event(&self, event: usize) -> Option<&Event> {
        Some(&self.events.get(event)?.value)
    }

    pub fn operation(&self, event: usize) -> Option<&Operation> {
        match self.event(event)? {
            Event::Operation(operation) => Some(operation),
            _ => None,
        }
    }

    pub fn operations(&self) -> impl DoubleEndedIterator<Item = &Operation> {
        (0..self.events.len()).filter_map(|event| self.operation(event))
    }

    /// The [`Operation::change`] of an event, if it is a write.
    pub fn change(&self, event: usize) -> Option<&(&'static str, Json)> {
        self.operation(event)?.change.as_ref()
    }

    /// The [`Operation::reaching`] of an event, if it is a write that has that clause.
    pub fn reaching(&self, event: usize) -> Option<&ReplicaList> {
        self.operation(event)?.reaching.as_ref()
    }

    pub fn is_say(&self, event: usize) -> bool {
        matches!(self.events[event].value, Event::Scripted(entry) if self.document["script"][entry].get("say").is_some())
    }

    /// The last source line of an event. The line after a write belongs to it if it says which replicas it reaches.
    pub fn last_line_of(&self, event: usize) -> usize {
        let reaching = self.reaching(event);
        reaching.map_or(self.events[event].span.line, |replicas| replicas.span.line)
    }

    /// Validates a document that was derived from this program. An error points at the source text that caused it.
    pub fn scenario(&self, document: Json) -> Result<Scenario, Diagnostic> {
        let scenario =
            Scenario::from_document(document).map_err(|error| self.locate_error(&error))?;
        if !scenario.names.nodes.starts_with(&self.symbols.replicas) {
            let (_, last) = self.source_map[self.source_map.len() - 1];
            return Err(last
                .error("“set” can't remove or rename replicas. Change the line that names them"));
        }
        Ok(scenario)
    }

    /// Sets a field of the document, creating its parents, and records it in the source map.
    fn put(&mut self, pointer: &str, value: Json, source: Span) -> Result<(), Diagnostic> {
        pointer::put(&mut self.document, pointer, value)
            .map_err(|error| source.error(error.to_string()))?;
        self.source_map.push((pointer.to_owned(), source));
        Ok(())
    }

    /// Appends to a list in the document, records the entry in the source map, and returns its index.
    fn append(&mut self, pointer: &str, value: Json, source: Span) -> Result<usize, Diagnostic> {
        if !self.document.pointer(pointer).is_some_and(Json::is_array) {
            self.put(pointer, json!([]), source)?;
        }
        let mut index = 0;
        if let Some(Json::Array(list)) = self.document.pointer_mut(pointer) {
            index = list.len();
            list.push(value);
        }
        self.source_map.push((format!("{pointer}/{index}"), source));
        Ok(index)
    }
}
