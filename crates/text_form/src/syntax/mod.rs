//! From a text to a statement for each line. Nothing here knows which names exist.

mod grammar;
mod input;
mod lexer;
pub(crate) mod words;

use replication::primitives::names::MessageKind;
use replication::promise::PromiseId;
use serde_json::Value as Json;

use crate::error::{Span, TextError};
pub(crate) use input::Expected;
pub(crate) use lexer::{Line, begins_with_a_word, is_quoted, lines};
use words::Switch;

/// Something that the text says, and where.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Spanned<T> {
    pub it: T,
    pub span: Span,
}

pub(crate) type Word = Spanned<String>;
pub(crate) type Words = Spanned<Vec<Word>>;

#[derive(Clone, Debug)]
pub(crate) enum Statement {
    Version(Spanned<u64>),
    Title(Word),
    Story(Word),
    System(System, Words, Vec<Spanned<Setting>>),
    Settings(Vec<Spanned<Setting>>),
    Start(Vec<(Word, Spanned<Json>)>),
    /// A region, and the replicas and clients in it.
    Region(Word, Words),
    Expect(Vec<Spanned<Verdict>>),
    Say(Word),
    Operation(Box<Operation>),
    /// What a client gets for its last operation.
    Gets(Word, Gets),
    Node(Words, Fault),
    /// What some copies show of some keys.
    Has(Words, Vec<(Word, Spanned<Vec<Json>>)>),
    Cut {
        one: Words,
        other: Option<Words>,
        is_one_way: bool,
    },
    Heal(Option<Words>, Option<Words>),
    /// So many ms, or until nothing changes any more.
    Wait(Option<Spanned<u64>>),
    Write {
        which: WhichWrite,
        fate: Fate,
        /// Without a list: all copies that no other line is about.
        copies: Option<Words>,
    },
    Message {
        number: Option<u32>,
        kind: MessageKind,
        from: Word,
        to: Word,
        fate: Fate,
    },
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Verdict {
    pub promise: PromiseId,
    pub is_broken: bool,
}

/// The last write above that fits all of this.
#[derive(Clone, Debug, Default)]
pub(crate) struct WhichWrite {
    pub client: Option<Word>,
    pub kind: WriteKind,
    pub key: Option<Word>,
    pub value: Option<Json>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum WriteKind {
    #[default]
    Any,
    Delete,
    Add,
    Remove,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum System {
    OneLeader,
    Chain,
    ManyLeaders,
    Leaderless,
}

#[derive(Clone, Debug)]
pub(crate) enum Setting {
    Switch(&'static Switch),
    /// A JSON pointer, and its value.
    Field(String, Json),
    WaitingFor(Vec<Word>),
    Preset(Word),
}

#[derive(Clone, Debug)]
pub(crate) struct Operation {
    pub client: Word,
    pub action: ClientAction,
    pub via: Option<Word>,
    pub from: Option<Words>,
    pub reaching: Option<Words>,
    pub id: Option<Word>,
    /// The client whose last operation hands over to this one.
    pub after: Option<Word>,
    pub gets: Option<Gets>,
}

#[derive(Clone, Debug)]
pub(crate) struct Gets {
    pub reply: Spanned<Reply>,
    /// For each value, the key that the line puts before it, as in "gets x = 0".
    pub keys: Vec<Option<Word>>,
}

#[derive(Clone, Debug)]
pub(crate) enum ClientAction {
    /// The step's field in the scenario, the key and the value. A formula is an object, as in the scenario. If it
    /// could also be a text, as "x-1" could, it has that in `text`.
    Change(&'static str, Word, Json),
    /// Without keys, it reads those of the last operation.
    Read(Vec<Word>),
}

/// What a client gets.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Reply {
    Done,
    Refused,
    NoAnswer,
    /// A value for each key. With one key, its siblings.
    Values(Vec<Json>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fault {
    Crash,
    Restart,
    Pause,
    Resume,
    StopApplying,
    ApplyAgain,
    TakeOver,
    LoseDisk,
    SlowClock,
    FastClock,
}

/// What a line says of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fate {
    Arrives,
    /// The protocol may send it again.
    Lost,
    /// It is lost, and nothing makes up for that.
    Never,
}

/// One line, read as far as possible.
pub(crate) struct Parsed {
    /// `None` for a line without words.
    pub statement: Result<Option<Spanned<Statement>>, TextError>,
    pub keywords: Vec<Span>,
    pub prose: Option<Span>,
    pub comment: Option<Span>,
    /// What may follow at the end of the line.
    pub next: Vec<Expected>,
}

pub(crate) fn parse(line: Line<'_>) -> Parsed {
    grammar::line(line)
}

/// All statements, or the first error.
pub(crate) fn statements(text: &str) -> Result<Vec<Spanned<Statement>>, TextError> {
    let all = lines(text).map(|line| parse(line).statement);
    all.filter_map(Result::transpose).collect()
}

/// An error for a line that gives a fault a duration, as in “B crashes for 2 s”. It names the lines that end the fault.
pub(crate) fn fault_with_duration(text: &str, number: usize) -> Option<TextError> {
    let line = lines(text).nth(number - 1)?;
    let tokens = lexer::tokens(line);
    let word = tokens
        .iter()
        .rfind(|token| token.text.eq_ignore_ascii_case("for"))?
        .span;
    let statement = |text: &str| Some(statements(text).ok()?.pop()?.it);
    let ending = match statement(&text[line.span.start..word.start])? {
        Statement::Cut { .. } => "heal".to_owned(),
        Statement::Node(nodes, fault) => {
            let verb = match fault {
                Fault::Crash | Fault::LoseDisk => words::RESTARTS,
                Fault::Pause => words::RESUMES,
                Fault::StopApplying => words::APPLIES_AGAIN,
                _ => return None,
            };
            let names = Vec::from_iter(nodes.it.iter().map(|node| spelled_name(&node.it)));
            format!("{} {}", names.join(", "), verb[0])
        }
        _ => return None,
    };
    let wait = format!("wait{}", &text[word.end..line.span.end]);
    let wait = match statement(&wait) {
        Some(Statement::Wait(Some(duration))) => &wait[..duration.span.end],
        _ => "wait",
    };
    Some(word.to(line.span).error(format!(
        "a fault lasts until a later line ends it. Remove this, and write “{ending}” where it ends. “{wait}” before that lets time pass"
    )))
}

/// Where to insert what, for a new line after line `number`. It gets that line's indent, and the text's kind of line end.
pub(crate) fn line_after(text: &str, number: usize, new: &str) -> (usize, String) {
    let line_end = if text.contains("\r\n") { "\r\n" } else { "\n" };
    let Some(above) = lines(text).take(number).last() else {
        return (0, format!("{new}{line_end}"));
    };
    let indent = &above.text[..above.text.len() - above.text.trim_start().len()];
    (above.span.end, format!("{line_end}{indent}{new}"))
}

/// A name or a text as the form spells it: in quotation marks only if it needs them.
pub(crate) fn spelled(name: &str, is_whole: impl Fn(&str) -> bool) -> String {
    match (is_whole(name), name.contains('"')) {
        (true, _) => name.to_owned(),
        (false, false) => format!("\"{name}\""),
        (false, true) => format!("«{name}»"),
    }
}

pub(crate) fn spelled_name(name: &str) -> String {
    spelled(name, grammar::terms::is_name)
}

pub(crate) fn spelled_key(key: &str) -> String {
    spelled(key, grammar::terms::is_text)
}

pub(crate) fn spelled_value(value: &Json) -> String {
    match value {
        Json::Null => words::NOTHING[0].to_owned(),
        Json::String(text) => spelled_key(text),
        Json::Array(items) => format!("{{{}}}", spelled_values(items)),
        Json::Object(formula) => {
            let term = |name, sign| formula.get(name).map(|number| format!(" {sign} {number}"));
            let terms = [term("times", '*'), term("plus", '+')];
            spelled_value(&value["saw"]) + &String::from_iter(terms.into_iter().flatten())
        }
        _ => value.to_string(),
    }
}

pub(crate) fn spelled_values(values: &[Json]) -> String {
    let all: Vec<String> = values.iter().map(spelled_value).collect();
    all.join(", ")
}
