//! Values in the few words that fit on a copy, a message or a screen: "$40", "milk, eggs".

use replication::primitives::ids::{Change, Function, KeyId, Value, WriteId};
use replication::scenario::ShownAs;
use text::{tr, trn};

use crate::options::Values;
use crate::picture::label::{Face, width};
use crate::picture::tone::Hue;
use crate::query::moment::Moment;

/// The most characters of a set whose items are listed.
const LISTED_MAX: usize = 32;
/// The first key of live traffic. The other one holds the answers.
const QUESTION: KeyId = KeyId(0);

/// The class that gives something a colour, or the grey of no write.
pub(crate) fn class_of(hue: Option<Hue>) -> &'static str {
    hue.map_or("v-none", Hue::class)
}

/// Whether these words are a change, as [`Moment::change`] puts it.
fn is_change(words: &str) -> bool {
    words.starts_with("+ ") || words.starts_with("− ")
}

impl Moment<'_> {
    /// The colour of a write. Where stale values are amber, no write is yellow.
    pub fn hue(&self, write: WriteId) -> Hue {
        match Hue::of(write) {
            Hue::YELLOW if self.shows.amber_stale => Hue::BLUE,
            hue => hue,
        }
    }

    /// The class that gives something the colour of a write, or the grey of no write.
    pub fn hue_class(&self, write: Option<WriteId>) -> &'static str {
        class_of(write.map(|write| self.hue(write)))
    }

    /// A value of a key.
    pub fn shown(&self, key: KeyId, value: Value) -> String {
        let is_money =
            self.run.scenario().shown_as.get(usize::from(key.0)) == Some(&ShownAs::Money);
        match value {
            Value::Number(number) if self.shows.values == Values::Posts && key == QUESTION => {
                tr!(context: "short for a numbered question", "Q{number}")
            }
            Value::Number(number) if self.shows.values == Values::Posts => {
                tr!(context: "short for a numbered answer", "A{number}")
            }
            Value::Number(number) if is_money => {
                let sign = if number < 0 { "−" } else { "" };
                format!("{sign}${}", number.unsigned_abs())
            }
            Value::Set(items) if self.is_counted(value) => {
                let count = items.iter().count();
                trn!(count, "{count} item", "{count} items")
            }
            Value::Set(items) if items.iter().next().is_some() => {
                let items: Vec<&str> = items.iter().map(|item| self.item(item)).collect();
                items.join(", ")
            }
            Value::Absent | Value::Set(_) => tr!(context: "a value", "empty").to_owned(),
            _ => self.value(value),
        }
    }

    /// What the values of a key are, such as "room". `None` if keys are not shown.
    pub fn label(&self, key: KeyId) -> Option<&str> {
        (self.shows.values == Values::WithKeys).then(|| self.names.key(key))
    }

    /// "room: Alice" or "balance − $60", or only the value if that would be wider than `room`, in type of size 1.
    pub fn labelled(&self, key: KeyId, value: String, room: f64) -> String {
        self.with_label(key, &value)
            .filter(|whole| width(whole, Face::Title, 1.0) <= room)
            .unwrap_or(value)
    }

    /// A change always names what it changes. A value does so only if keys are shown.
    fn with_label(&self, key: KeyId, value: &str) -> Option<String> {
        if is_change(value) {
            Some(self.named(key, value))
        } else {
            self.label(key).map(|name| tr!("{name}: {value}"))
        }
    }

    /// "x = 1", or "cart + milk".
    pub(crate) fn named(&self, key: KeyId, value: &str) -> String {
        let key = self.names.key(key);
        if is_change(value) {
            tr!(context: "a key and its value", "{key} {value}")
        } else {
            tr!("{key} = {value}")
        }
    }

    /// A question or an answer of live traffic in full, where there is room for that.
    pub fn post(&self, key: KeyId, value: Value) -> Option<String> {
        match value {
            Value::Number(number) if self.shows.values == Values::Posts && key == QUESTION => {
                Some(tr!("Question {number}"))
            }
            Value::Number(number) if self.shows.values == Values::Posts => {
                Some(tr!("Answer {number}"))
            }
            _ => None,
        }
    }

    /// A value of a key in a sentence. Words are in quotes.
    pub fn cited(&self, key: KeyId, value: Value) -> String {
        match value {
            Value::Number(_) => self
                .post(key, value)
                .unwrap_or_else(|| self.shown(key, value)),
            Value::Absent => tr!("nothing").to_owned(),
            _ => tr!("“{value}”", value = self.shown(key, value)),
        }
    }

    /// A write in a sentence, by what the stage shows of it.
    pub fn cited_write(&self, write: WriteId) -> String {
        self.cite_write(write, self.written(write))
    }

    /// The same for a write that may have no result yet.
    pub(crate) fn cited_request(&self, write: WriteId) -> String {
        self.cite_write(write, self.requested(write))
    }

    fn cite_write(&self, write: WriteId, value: String) -> String {
        let Some(facts) = self.index.write(write) else {
            return value;
        };
        match facts.change {
            Change::Set(value) if let Some(post) = self.post(facts.key, value) => post,
            // A bare value would not say what it is.
            Change::Set(Value::Number(_) | Value::Text(_)) | Change::Add(_)
                if let Some(value) = self.with_label(facts.key, &value) =>
            {
                tr!("“{value}”")
            }
            Change::Set(Value::Number(_)) | Change::Add(_) | Change::Call(_) => value,
            _ => tr!("“{value}”"),
        }
    }

    /// Whether a value is a set that is too long to be listed.
    pub fn is_counted(&self, value: Value) -> bool {
        let (count, chars) = (value.items().iter()).fold((0, 0), |(count, chars), item| {
            (count + 1, chars + self.item(item).chars().count() + 2)
        });
        count > 1 && chars > LISTED_MAX
    }

    /// What a write asks for: "$40", "− $60", "+ milk". A blank follows the sign of a change, so that it can't be taken for a value.
    pub fn requested(&self, write: WriteId) -> String {
        let facts = self.index.write(write);
        facts.map_or_else(String::new, |facts| self.change(facts.key, facts.change))
    }

    /// The same for a write that may not have begun.
    pub fn change(&self, key: KeyId, change: Change) -> String {
        match change {
            Change::Set(Value::Absent) => tr!(context: "a write that deletes", "erase").to_owned(),
            Change::Set(value) => self.shown(key, value),
            Change::Add(by @ ..0) => self.shown(key, Value::Number(by)).replacen('−', "− ", 1),
            Change::Add(by) => format!("+ {}", self.shown(key, Value::Number(by))),
            Change::Insert(item) => format!("+ {}", self.item(item)),
            Change::Remove(item) => format!("− {}", self.item(item)),
            Change::Call(Function::Now) => "NOW()".to_owned(),
            Change::Call(Function::Rand) => "RAND()".to_owned(),
            Change::Call(Function::Uuid) => "UUID()".to_owned(),
            Change::Call(Function::NextId) => "NEXT_ID()".to_owned(),
        }
    }

    /// The value that a write has made. If each copy computes its own, what the write asked for.
    pub fn written(&self, write: WriteId) -> String {
        let facts = self
            .index
            .write(write)
            .filter(|facts| matches!(facts.change, Change::Add(_)) && !self.has_many_leaders());
        let made = facts.and_then(|facts| Some(self.shown(facts.key, facts.value?)));
        made.unwrap_or_else(|| self.requested(write))
    }
}
