//! Collects how each name, key and string value is used. Unlike the symbol table, this accepts undeclared names.

use serde_json::Value as Json;

use crate::EVENTS_MAX;
use crate::diagnostic::Span;
use crate::parse::{
    self, ClientAction, Gets, Ident, IdentList, Reply, Setting, Spanned, Statement,
};

/// A text with more statements is rejected anyway, so linting stops there.
pub(super) const STATEMENTS_MAX: usize = 4 * EVENTS_MAX;
const USAGES_MAX: usize = 400;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum NameKind {
    Replica,
    Client,
    Key,
    /// A text, or an item of a set.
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
    pub lower: String,
    pub kind: NameKind,
    /// Whether some line declares it. Otherwise lines only refer to it.
    pub is_declared: bool,
    /// The span of its declaration, or else of its first use.
    pub first: Span,
    pub uses: usize,
    /// Whether it stands in quotation marks somewhere.
    pub is_quoted: bool,
}

impl Usage {
    pub fn is_replica(&self) -> bool {
        self.kind == NameKind::Replica && self.is_declared
    }
}

pub(super) struct Usages(Vec<Usage>);

impl Usages {
    pub fn of(text: &str, statements: &[Spanned<Statement>]) -> Self {
        let mut collector = Collector {
            text,
            all: Vec::new(),
        };
        statements
            .iter()
            .for_each(|statement| collector.visit_statement(statement));
        Usages(collector.all)
    }

    pub fn all(&self) -> impl Iterator<Item = &Usage> {
        self.0.iter()
    }

    /// Whether a name occurs only here and without quotation marks, so that nothing shows that it is intended.
    pub fn is_unconfirmed(&self, name: &Ident) -> bool {
        self.all()
            .any(|usage| usage.first == name.span && usage.uses == 1 && !usage.is_quoted)
    }

    pub fn is_key(&self, name: &str) -> bool {
        is_key(&self.0, name)
    }
}

fn is_key(all: &[Usage], name: &str) -> bool {
    let lower = name.to_lowercase();
    all.iter()
        .any(|usage| usage.kind == NameKind::Key && usage.lower == lower)
}

struct Collector<'a> {
    text: &'a str,
    all: Vec<Usage>,
}

impl Collector<'_> {
    fn visit_statement(
        &mut self,
        Spanned {
            value: statement,
            span,
        }: &Spanned<Statement>,
    ) {
        match statement {
            Statement::System {
                replicas, settings, ..
            } => {
                replicas.value.iter().for_each(|replica| {
                    self.add(&replica.value, replica.span, NameKind::Replica, true)
                });
                self.visit_settings(settings);
            }
            Statement::Settings(settings) => self.visit_settings(settings),
            Statement::Start(values) => {
                for (key, value) in values {
                    self.visit_key(key, true);
                    self.visit_value(&value.value, value.span, true);
                }
            }
            Statement::Operation(operation) => {
                self.add(
                    &operation.client.value,
                    operation.client.span,
                    NameKind::Client,
                    true,
                );
                match &operation.action {
                    ClientAction::Change { field, key, value } => {
                        self.visit_key(key, true);
                        // In "tea = tea", the value only repeats its key.
                        if *field != "write" || *value != key.value {
                            self.visit_value(value, *span, *field != "remove");
                        }
                    }
                    ClientAction::Read(keys) => {
                        keys.iter().for_each(|key| self.visit_key(key, true))
                    }
                }
                operation
                    .via
                    .iter()
                    .chain(&operation.after)
                    .for_each(|ident| self.visit_endpoint(ident));
                operation
                    .read_from
                    .iter()
                    .chain(&operation.reaching)
                    .for_each(|idents| self.visit_endpoints(idents));
                operation.gets.iter().for_each(|gets| self.visit_gets(gets));
            }
            Statement::Gets(client, gets) => {
                self.visit_endpoint(client);
                self.visit_gets(gets);
            }
            Statement::Region(_, visit_endpoints) | Statement::Fault(visit_endpoints, _) => {
                self.visit_endpoints(visit_endpoints)
            }
            Statement::Has(replicas, held) => {
                self.visit_endpoints(replicas);
                for (key, values) in held {
                    self.visit_key(key, false);
                    values
                        .value
                        .iter()
                        .for_each(|value| self.visit_value(value, values.span, false));
                }
            }
            Statement::Cut { one, other, .. } => [one]
                .into_iter()
                .chain(other)
                .for_each(|end| self.visit_endpoints(end)),
            Statement::Heal(one, other) => one
                .iter()
                .chain(other)
                .for_each(|end| self.visit_endpoints(end)),
            Statement::Delivery {
                which, replicas, ..
            } => {
                which
                    .client
                    .iter()
                    .for_each(|client| self.visit_endpoint(client));
                which.key.iter().for_each(|key| self.visit_key(key, false));
                which
                    .value
                    .iter()
                    .for_each(|value| self.visit_value(value, *span, false));
                replicas
                    .iter()
                    .for_each(|replicas| self.visit_endpoints(replicas));
            }
            Statement::Message { from, to, .. } => [from, to]
                .into_iter()
                .for_each(|end| self.visit_endpoint(end)),
            Statement::Version(_)
            | Statement::Title(_)
            | Statement::Story(_)
            | Statement::Say(_)
            | Statement::Expect(_)
            | Statement::Wait(_) => {}
        }
    }

    fn visit_settings(&mut self, settings: &[Spanned<Setting>]) {
        for setting in settings {
            if let Setting::WaitingFor(idents) = &setting.value {
                idents.iter().for_each(|ident| self.visit_endpoint(ident));
            }
        }
    }

    fn visit_gets(&mut self, gets: &Gets) {
        if let Reply::Values(values) = &gets.reply.value {
            values
                .iter()
                .for_each(|value| self.visit_value(value, gets.reply.span, false));
        }
    }

    fn visit_endpoints(&mut self, idents: &IdentList) {
        idents
            .value
            .iter()
            .for_each(|ident| self.visit_endpoint(ident));
    }

    fn visit_endpoint(&mut self, ident: &Ident) {
        self.add(&ident.value, ident.span, NameKind::Replica, false);
    }

    fn visit_key(&mut self, ident: &Ident, is_declared: bool) {
        self.add(&ident.value, ident.span, NameKind::Key, is_declared);
    }

    /// The AST has no span for a single value, so this searches for it in the enclosing span, `around`.
    fn visit_value(&mut self, value: &Json, around: Span, is_declared: bool) {
        match value {
            Json::Array(items) => items
                .iter()
                .for_each(|item| self.visit_value(item, around, is_declared)),
            // "z+1" is a text if there is no key z.
            Json::Object(formula)
                if let Some(text) = formula.get("text")
                    && !is_key(&self.all, value["saw"].as_str().unwrap_or_default()) =>
            {
                self.visit_value(text, around, is_declared)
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
                self.add(
                    text,
                    Span {
                        start,
                        end,
                        ..around
                    },
                    NameKind::Value,
                    is_declared,
                );
            }
            _ => {}
        }
    }

    fn add(&mut self, text: &str, span: Span, kind: NameKind, is_declared: bool) {
        let (lower, is_quoted) = (
            text.to_lowercase(),
            parse::is_quoted(&self.text[span.start..]),
        );
        let is_full = self.all.len() == USAGES_MAX;
        match self
            .all
            .iter_mut()
            .find(|usage| usage.lower == lower && usage.kind.shares_namespace_with(kind))
        {
            Some(known) => {
                known.uses += 1;
                known.is_quoted |= is_quoted;
                if is_declared && !known.is_declared {
                    (known.kind, known.is_declared, known.first) = (kind, true, span);
                }
            }
            None if is_full => {}
            None => self.all.push(Usage {
                text: text.to_owned(),
                lower,
                kind,
                is_declared,
                first: span,
                uses: 1,
                is_quoted,
            }),
        }
    }
}
