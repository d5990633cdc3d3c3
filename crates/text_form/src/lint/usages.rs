//! Collects how each name, key and string value is used. Unlike the symbol table, this accepts undeclared names.

use serde_json::Value as Json;

use self::Occurrence::{Declaration, Reference};
use crate::EVENTS_MAX;
use crate::diagnostic::Span;
use crate::parse::{
    self, ClientAction, ExpectedReply, Ident, IdentList, Link, Reply, Setting, Spanned, Statement,
};

/// A text with more statements is rejected anyway, so linting stops there.
pub(super) const STATEMENTS_MAX: usize = 4 * EVENTS_MAX;
/// Further distinct names are ignored.
const USAGES_MAX: usize = 400;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum NameKind {
    Replica,
    Client,
    Key,
    /// A string value, or an item of a set.
    Value,
}

impl NameKind {
    /// Whether both kinds are in one namespace. Replicas and clients share theirs.
    pub fn shares_namespace_with(self, other: NameKind) -> bool {
        let is_endpoint = |kind| matches!(kind, NameKind::Replica | NameKind::Client);
        self == other || is_endpoint(self) && is_endpoint(other)
    }
}

/// All occurrences of one name in one namespace, ignoring letter case.
pub(super) struct Usage {
    pub text: String,
    pub lowercase: String,
    pub kind: NameKind,
    /// Whether some line declares the name. Otherwise lines only refer to it.
    pub is_declared: bool,
    /// The span of the declaration, or else of the first use.
    pub span: Span,
    pub count: usize,
    /// Whether the name is in quotation marks somewhere.
    pub is_quoted: bool,
}

impl Usage {
    pub fn is_replica(&self) -> bool {
        self.kind == NameKind::Replica && self.is_declared
    }
}

pub(super) struct Usages(Vec<Usage>);

impl Usages {
    pub fn new(text: &str, statements: &[Spanned<Statement>]) -> Self {
        let mut collector = Collector {
            text,
            usages: Vec::new(),
        };
        for statement in statements {
            collector.visit_statement(&statement.value, statement.span);
        }
        Usages(collector.usages)
    }

    pub fn iter(&self) -> impl Iterator<Item = &Usage> {
        self.0.iter()
    }

    /// Whether a name occurs only here and without quotation marks, so that nothing shows that it is intended.
    pub fn is_unconfirmed(&self, name: &Ident) -> bool {
        self.iter()
            .any(|usage| usage.span == name.span && usage.count == 1 && !usage.is_quoted)
    }

    pub fn is_key(&self, name: &str) -> bool {
        is_key(&self.0, name)
    }
}

fn is_key(usages: &[Usage], name: &str) -> bool {
    let lowercase = name.to_lowercase();
    usages
        .iter()
        .any(|usage| usage.kind == NameKind::Key && usage.lowercase == lowercase)
}

/// Whether an occurrence introduces a name, or only refers to one.
#[derive(Clone, Copy, PartialEq)]
enum Occurrence {
    Declaration,
    Reference,
}

/// A visitor of the AST. Its *endpoints* are the names that can be either a replica or a client.
struct Collector<'a> {
    text: &'a str,
    usages: Vec<Usage>,
}

impl Collector<'_> {
    fn visit_statement(&mut self, statement: &Statement, span: Span) {
        match statement {
            Statement::System(line) => {
                for replica in &line.replicas.value {
                    self.add(&replica.value, replica.span, NameKind::Replica, Declaration);
                }
                self.visit_settings(&line.settings);
            }
            Statement::Settings(settings) => self.visit_settings(settings),
            Statement::Start(values) => {
                for (key, value) in values {
                    self.visit_key(key, Declaration);
                    self.visit_value(&value.value, value.span, Declaration);
                }
            }
            Statement::Operation(operation) => self.visit_operation(operation, span),
            Statement::Gets(client, expected) => {
                self.visit_endpoint(client);
                self.visit_reply(expected);
            }
            Statement::Region(_, names) | Statement::Fault(names, _) => self.visit_endpoints(names),
            Statement::Has(replicas, assertions) => {
                self.visit_endpoints(replicas);
                for (key, values) in assertions {
                    self.visit_key(key, Reference);
                    for value in &values.value {
                        self.visit_value(value, values.span, Reference);
                    }
                }
            }
            Statement::Cut(Link { from, to, .. }) => {
                self.visit_endpoints(from);
                to.iter().for_each(|end| self.visit_endpoints(end));
            }
            Statement::Heal(from, to) => {
                for end in from.iter().chain(to) {
                    self.visit_endpoints(end);
                }
            }
            Statement::Delivery {
                write, replicas, ..
            } => {
                if let Some(client) = &write.client {
                    self.visit_endpoint(client);
                }
                if let Some(key) = &write.key {
                    self.visit_key(key, Reference);
                }
                if let Some(value) = &write.value {
                    self.visit_value(value, span, Reference);
                }
                replicas.iter().for_each(|list| self.visit_endpoints(list));
            }
            Statement::Message { from, to, .. } => {
                self.visit_endpoint(from);
                self.visit_endpoint(to);
            }
            Statement::Version(_)
            | Statement::Title(_)
            | Statement::Story(_)
            | Statement::Say(_)
            | Statement::Expect(_)
            | Statement::Wait(_) => {}
        }
    }

    fn visit_operation(&mut self, operation: &parse::Operation, span: Span) {
        let client = &operation.client;
        self.add(&client.value, client.span, NameKind::Client, Declaration);
        match &operation.action {
            ClientAction::Change { field, key, value } => {
                self.visit_key(key, Declaration);
                match *field {
                    // In "tea = tea", the value only repeats its key.
                    "write" if *value == key.value => {}
                    "remove" => self.visit_value(value, span, Reference),
                    _ => self.visit_value(value, span, Declaration),
                }
            }
            ClientAction::Read(keys) => {
                keys.iter().for_each(|key| self.visit_key(key, Declaration))
            }
        }
        for name in operation.via.iter().chain(&operation.after) {
            self.visit_endpoint(name);
        }
        for replicas in operation.read_from.iter().chain(&operation.reaching) {
            self.visit_endpoints(replicas);
        }
        if let Some(expected) = &operation.expected_reply {
            self.visit_reply(expected);
        }
    }

    fn visit_settings(&mut self, settings: &[Spanned<Setting>]) {
        for setting in settings {
            if let Setting::WaitingFor(idents) = &setting.value {
                idents.iter().for_each(|ident| self.visit_endpoint(ident));
            }
        }
    }

    fn visit_reply(&mut self, expected: &ExpectedReply) {
        if let Reply::Values(values) = &expected.reply.value {
            for value in values {
                self.visit_value(value, expected.reply.span, Reference);
            }
        }
    }

    fn visit_endpoints(&mut self, idents: &IdentList) {
        for ident in &idents.value {
            self.visit_endpoint(ident);
        }
    }

    /// Visits a reference to a replica or a client.
    fn visit_endpoint(&mut self, ident: &Ident) {
        self.add(&ident.value, ident.span, NameKind::Replica, Reference);
    }

    fn visit_key(&mut self, ident: &Ident, occurrence: Occurrence) {
        self.add(&ident.value, ident.span, NameKind::Key, occurrence);
    }

    /// The AST has no span for a single value, so this searches for it in the enclosing span, `around`.
    fn visit_value(&mut self, value: &Json, around: Span, occurrence: Occurrence) {
        match value {
            Json::Array(items) => items
                .iter()
                .for_each(|item| self.visit_value(item, around, occurrence)),
            // "z+1" is a text if there is no key z.
            Json::Object(formula)
                if let Some(text) = formula.get("text")
                    && !is_key(&self.usages, value["saw"].as_str().unwrap_or_default()) =>
            {
                self.visit_value(text, around, occurrence)
            }
            Json::String(text) => {
                let source = &self.text[around.range()];
                let offset = source.rfind(text.as_str()).unwrap_or(0);
                let quote = source[..offset]
                    .chars()
                    .next_back()
                    .filter(|character| parse::is_quoted(character.encode_utf8(&mut [0; 4])));
                let start = around.start + offset - quote.map_or(0, char::len_utf8);
                let end = (around.start + offset + text.len()).min(around.end);
                let span = Span {
                    start,
                    end,
                    ..around
                };
                self.add(text, span, NameKind::Value, occurrence);
            }
            _ => {}
        }
    }

    fn add(&mut self, text: &str, span: Span, kind: NameKind, occurrence: Occurrence) {
        let (lowercase, is_declared) = (text.to_lowercase(), occurrence == Declaration);
        let is_quoted = parse::is_quoted(&self.text[span.start..]);
        let is_full = self.usages.len() == USAGES_MAX;
        let mut usages = self.usages.iter_mut();
        match usages
            .find(|usage| usage.lowercase == lowercase && usage.kind.shares_namespace_with(kind))
        {
            Some(known) => {
                known.count += 1;
                known.is_quoted |= is_quoted;
                if is_declared && !known.is_declared {
                    (known.kind, known.is_declared, known.span) = (kind, true, span);
                }
            }
            None if is_full => {}
            None => self.usages.push(Usage {
                text: text.to_owned(),
                lowercase,
                kind,
                is_declared,
                span,
                count: 1,
                is_quoted,
            }),
        }
    }
}
