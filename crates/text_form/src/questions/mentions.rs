//! Each name, key and text that the lines have, and how they use it.

use serde_json::Value as Json;

use crate::EVENTS_MAX;
use crate::error::Span;
use crate::syntax::{self, ClientAction, Gets, Reply, Setting, Spanned, Statement, Word, Words};

/// A text with more than these is refused anyway.
pub(super) const STATEMENTS_MAX: usize = 4 * EVENTS_MAX;
const SPELLINGS_MAX: usize = 400;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    Replica,
    Client,
    Key,
    /// A text, or an item of a set.
    Value,
}

impl Role {
    /// Replicas and clients share their names.
    pub fn shares_names_with(self, other: Role) -> bool {
        let is_place = |role| matches!(role, Role::Replica | Role::Client);
        self == other || is_place(self) && is_place(other)
    }
}

pub(super) struct Spelling {
    pub text: String,
    pub lower: String,
    pub role: Role,
    /// Whether a line brings it in. Otherwise lines only refer to it.
    pub is_given: bool,
    /// Where it is brought in, or else first used.
    pub first: Span,
    pub uses: usize,
    /// Whether it stands in quotation marks somewhere.
    pub is_quoted: bool,
}

impl Spelling {
    pub fn is_replica(&self) -> bool {
        self.role == Role::Replica && self.is_given
    }
}

pub(super) struct Mentions(Vec<Spelling>);

impl Mentions {
    pub fn of(text: &str, statements: &[Spanned<Statement>]) -> Self {
        let mut reader = Reader {
            text,
            all: Vec::new(),
        };
        statements
            .iter()
            .for_each(|statement| reader.statement(statement));
        Mentions(reader.all)
    }

    pub fn all(&self) -> impl Iterator<Item = &Spelling> {
        self.0.iter()
    }

    /// A name is meant if it has quotation marks, or if another line spells it in the same way.
    pub fn is_unconfirmed(&self, name: &Word) -> bool {
        self.all()
            .any(|it| it.first == name.span && it.uses == 1 && !it.is_quoted)
    }

    pub fn is_key(&self, name: &str) -> bool {
        is_key(&self.0, name)
    }
}

fn is_key(all: &[Spelling], name: &str) -> bool {
    let lower = name.to_lowercase();
    all.iter()
        .any(|spelling| spelling.role == Role::Key && spelling.lower == lower)
}

struct Reader<'a> {
    text: &'a str,
    all: Vec<Spelling>,
}

impl Reader<'_> {
    fn statement(&mut self, Spanned { it, span }: &Spanned<Statement>) {
        match it {
            Statement::System(_, copies, settings) => {
                copies
                    .it
                    .iter()
                    .for_each(|copy| self.add(&copy.it, copy.span, Role::Replica, true));
                self.settings(settings);
            }
            Statement::Settings(settings) => self.settings(settings),
            Statement::Start(values) => {
                for (key, value) in values {
                    self.key(key, true);
                    self.value(&value.it, value.span, true);
                }
            }
            Statement::Operation(it) => {
                self.add(&it.client.it, it.client.span, Role::Client, true);
                match &it.action {
                    ClientAction::Change(field, key, value) => {
                        self.key(key, true);
                        // In "tea = tea", the value only repeats its key.
                        if *field != "write" || *value != key.it {
                            self.value(value, *span, *field != "remove");
                        }
                    }
                    ClientAction::Read(keys) => keys.iter().for_each(|key| self.key(key, true)),
                }
                it.via
                    .iter()
                    .chain(&it.after)
                    .for_each(|word| self.place(word));
                it.from
                    .iter()
                    .chain(&it.reaching)
                    .for_each(|words| self.places(words));
                it.gets.iter().for_each(|gets| self.gets(gets));
            }
            Statement::Gets(client, gets) => {
                self.place(client);
                self.gets(gets);
            }
            Statement::Region(_, places) | Statement::Node(places, _) => self.places(places),
            Statement::Has(copies, held) => {
                self.places(copies);
                for (key, values) in held {
                    self.key(key, false);
                    values
                        .it
                        .iter()
                        .for_each(|value| self.value(value, values.span, false));
                }
            }
            Statement::Cut { one, other, .. } => [one]
                .into_iter()
                .chain(other)
                .for_each(|it| self.places(it)),
            Statement::Heal(one, other) => one.iter().chain(other).for_each(|it| self.places(it)),
            Statement::Write { which, copies, .. } => {
                which.client.iter().for_each(|client| self.place(client));
                which.key.iter().for_each(|key| self.key(key, false));
                which
                    .value
                    .iter()
                    .for_each(|value| self.value(value, *span, false));
                copies.iter().for_each(|copies| self.places(copies));
            }
            Statement::Message { from, to, .. } => {
                [from, to].into_iter().for_each(|it| self.place(it))
            }
            Statement::Version(_)
            | Statement::Title(_)
            | Statement::Story(_)
            | Statement::Say(_)
            | Statement::Expect(_)
            | Statement::Wait(_) => {}
        }
    }

    fn settings(&mut self, settings: &[Spanned<Setting>]) {
        for setting in settings {
            if let Setting::WaitingFor(words) = &setting.it {
                words.iter().for_each(|word| self.place(word));
            }
        }
    }

    fn gets(&mut self, gets: &Gets) {
        if let Reply::Values(values) = &gets.reply.it {
            values
                .iter()
                .for_each(|value| self.value(value, gets.reply.span, false));
        }
    }

    fn places(&mut self, words: &Words) {
        words.it.iter().for_each(|word| self.place(word));
    }

    fn place(&mut self, word: &Word) {
        self.add(&word.it, word.span, Role::Replica, false);
    }

    fn key(&mut self, word: &Word, is_given: bool) {
        self.add(&word.it, word.span, Role::Key, is_given);
    }

    /// A value has no place of its own, so this looks for it in the words around it.
    fn value(&mut self, value: &Json, around: Span, is_given: bool) {
        match value {
            Json::Array(items) => items
                .iter()
                .for_each(|item| self.value(item, around, is_given)),
            // "z+1" is a text if there is no key z.
            Json::Object(formula)
                if let Some(text) = formula.get("text")
                    && !is_key(&self.all, value["saw"].as_str().unwrap_or_default()) =>
            {
                self.value(text, around, is_given)
            }
            Json::String(text) => {
                let words = &self.text[around.range()];
                let at = words.rfind(text.as_str()).unwrap_or(0);
                let quote = words[..at]
                    .chars()
                    .next_back()
                    .filter(|it| syntax::is_quoted(it.encode_utf8(&mut [0; 4])));
                let start = around.start + at - quote.map_or(0, char::len_utf8);
                let end = (around.start + at + text.len()).min(around.end);
                self.add(
                    text,
                    Span {
                        start,
                        end,
                        ..around
                    },
                    Role::Value,
                    is_given,
                );
            }
            _ => {}
        }
    }

    fn add(&mut self, text: &str, span: Span, role: Role, is_given: bool) {
        let (lower, is_quoted) = (
            text.to_lowercase(),
            syntax::is_quoted(&self.text[span.start..]),
        );
        let is_full = self.all.len() == SPELLINGS_MAX;
        match self
            .all
            .iter_mut()
            .find(|it| it.lower == lower && it.role.shares_names_with(role))
        {
            Some(known) => {
                known.uses += 1;
                known.is_quoted |= is_quoted;
                if is_given && !known.is_given {
                    (known.role, known.is_given, known.first) = (role, true, span);
                }
            }
            None if is_full => {}
            None => self.all.push(Spelling {
                text: text.to_owned(),
                lower,
                role,
                is_given,
                first: span,
                uses: 1,
                is_quoted,
            }),
        }
    }
}
