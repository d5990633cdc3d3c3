//! Words that the form accepts, but that look like mistakes. The text runs all the same, since each may be meant. Quotation
//! marks say that a name is meant.

mod mentions;
mod misread;
mod replicas;
mod signs;

use serde_json::Value as Json;
use text::suggestion::typos;

use crate::BYTES_MAX;
use crate::error::{TextError, quoted};
use crate::plot::settings;
use crate::syntax::{self, ClientAction, Setting, Spanned, Statement};
use mentions::{Mentions, Role, Spelling};

/// So many are enough to show that something is wrong.
const QUESTIONS_MAX: usize = 10;

/// The questions about a text, in the order of its lines. Lines that can't be read are left out, and nothing runs.
pub fn questions(text: &str) -> Vec<TextError> {
    let statements = readable_statements(text);
    let mentions = Mentions::of(text, &statements);
    let of_replicas = replicas::questions(text, &statements, &mentions);
    let given = mentions.all().filter(|spelling| spelling.is_given);
    let mut all = Vec::from_iter(given.filter_map(|spelling| {
        signs::question(spelling, &mentions)
            .or_else(|| {
                of_replicas
                    .iter()
                    .find(|asked| asked.span == spelling.first.range())
                    .cloned()
            })
            .or_else(|| like_another(spelling, &mentions))
            .or_else(|| odd(spelling, &mentions))
    }));
    all.extend(overruled(&statements));
    all.extend(
        statements
            .iter()
            .filter_map(|it| cuts_nothing(it, &mentions)),
    );
    all.extend(
        statements
            .iter()
            .filter_map(|it| removes_nothing(it, &mentions)),
    );
    let misread = misread::all(text, &statements, &mentions);
    all.retain(|question| misread.iter().all(|other| other.span != question.span));
    all.extend(misread);
    all.sort_by_key(|question| question.span.start);
    all.truncate(QUESTIONS_MAX);
    all
}

fn readable_statements(text: &str) -> Vec<Spanned<Statement>> {
    let lines = syntax::lines(text).take_while(|line| line.span.end <= BYTES_MAX);
    let statements = lines.filter_map(|line| syntax::parse(line).statement.ok()?);
    statements.take(mentions::STATEMENTS_MAX).collect()
}

/// A name, a key or a value that may be another one, with a typing mistake or a stray word.
fn like_another(own: &Spelling, mentions: &Mentions) -> Option<TextError> {
    let name = quoted(&own.text);
    mentions.all().find_map(|other| {
        // What nothing defines is an error at its own line. The cause may still be here.
        let is_rival = match (other.is_given, own.role) {
            (false, role) => role.shares_names_with(other.role),
            _ if own.role != other.role || own.is_quoted || other.is_quoted && other.uses == 1 => false,
            (true, Role::Replica) => false,
            (true, Role::Value) => other.uses > 1,
            (true, Role::Client | Role::Key) => true,
        };
        let is_extended = Role::Client.shares_names_with(own.role) && has_more_words(&own.lower, &other.lower);
        let is_near = own.uses == 1 && is_typo(&own.text, &other.text);
        let (meant, line) = (quoted(&other.text), other.first.line);
        (is_rival && (is_extended || is_near)).then(|| {
            own.first.error(match other.is_given {
                false => format!("line {line} has {meant}, and this line {name}. Is that the same?"),
                true => format!(
                    "{name} counts as another {} than {meant} (line {line}). If you mean two, put this one in quotation marks",
                    match own.role { Role::Key => "key", Role::Value => "value", _ => "client" }
                ),
            })
        })
    })
}

/// Whether a name has all words of another, in their order, and a further one.
fn has_more_words(name: &str, other: &str) -> bool {
    let mut wanted = other.split(' ').peekable();
    let further: Vec<&str> = name
        .split(' ')
        .filter(|word| wanted.next_if_eq(word).is_none())
        .collect();
    // "Reader" and "Reader 2" are two on purpose.
    let is_word = |word: &&str| !(["2", "3"].contains(word) && name.ends_with(word));
    wanted.next().is_none() && further.iter().any(is_word)
}

/// Whether one slip of a finger makes one of the other. "Node 2", "Client B" and "y" differ from their neighbours on purpose.
fn is_typo(one: &str, other: &str) -> bool {
    fn stem(name: &str) -> &str {
        let name = name
            .split_once(". ")
            .map_or(name, |(_, after_initial)| after_initial);
        let stem = name.trim_end_matches(|it: char| it.is_ascii_digit() || it == '\'');
        let lettered = name
            .strip_suffix(|it: char| it.is_ascii_alphabetic())
            .filter(|stem| {
                stem.ends_with([' ', '_', '-'])
                    || stem.ends_with(char::is_lowercase) && name.ends_with(char::is_uppercase)
            });
        lettered.unwrap_or(stem).trim_end_matches([' ', '_', '-'])
    }
    let (length, other_length) = (one.chars().count(), other.chars().count());
    let is_replaced = length == other_length && one.chars().rev().ne(other.chars());
    // In scripts without an alphabet, one character is a whole word.
    let has_letters = one.chars().any(|it| it.is_lowercase() || it.is_uppercase());
    has_letters
        && length.abs_diff(other_length) <= 1
        && !(is_replaced && length < 3)
        && (stem(one).to_lowercase() != stem(other).to_lowercase()
            || one.replace(' ', "") == other.replace(' ', ""))
        && typos(&one.to_lowercase(), &other.to_lowercase()) == 1
}

/// A key or a value that is more likely something else.
fn odd(own: &Spelling, mentions: &Mentions) -> Option<TextError> {
    let name = quoted(&own.text);
    let digits = own.text.trim_start_matches('-');
    let is_number = !digits.is_empty() && digits.bytes().all(|it| it.is_ascii_digit());
    let is_replica = || {
        mentions
            .all()
            .any(|it| it.is_replica() && it.text == own.text)
    };
    let why = match own.role {
        _ if own.is_quoted => return None,
        Role::Key if is_number => format!(
            "{name} is a key here, not a value. Write, for example, “writes x = 1” or “reads x gets 1”"
        ),
        Role::Key if own.text.len() > 1 && is_replica() => {
            format!(
                "{name} is a key here, not the replica. Write, for example, “writes x = 1 at {0}” or “reads x from {0}”",
                own.text
            )
        }
        Role::Value if is_number => format!("{name} is too large for a number, so it is a text"),
        Role::Value if !digits.is_empty() && digits.chars().all(char::is_numeric) => {
            format!("{name} is a text, because a number has only the digits 0 to 9")
        }
        _ => return None,
    };
    Some(own.first.error(format!(
        "{why}. If you mean that, put it in quotation marks"
    )))
}

/// A setting or a first value that a later one replaces.
fn overruled(statements: &[Spanned<Statement>]) -> Vec<TextError> {
    let mut given = Vec::new();
    for Spanned { it, span } in settings::all(statements) {
        match it {
            Setting::Switch(switch) => {
                let fields = switch.sets.iter();
                given.extend(fields.map(|(_, pointer, value)| {
                    ((*pointer).to_owned(), (*value).to_owned(), *span)
                }));
            }
            Setting::Field(pointer, value) => {
                given.push((pointer.clone(), value.to_string(), *span))
            }
            Setting::WaitingFor(_) => given.push((
                "/protocol/ack/mode".to_owned(),
                span.start.to_string(),
                *span,
            )),
            Setting::Preset(_) => {}
        }
    }
    for Spanned { it, span } in statements {
        match it {
            Statement::Title(text) => given.push(("title".to_owned(), text.it.clone(), *span)),
            Statement::Story(text) => given.push(("story".to_owned(), text.it.clone(), *span)),
            Statement::Start(values) => given.extend(values.iter().map(|(key, value)| {
                (
                    format!("start {}", key.it.to_lowercase()),
                    Json::to_string(&value.it),
                    key.span.to(value.span),
                )
            })),
            _ => {}
        }
    }
    let mut all: Vec<TextError> = Vec::new();
    for (index, (field, value, span)) in given.iter().enumerate() {
        let earlier = given[..index].iter().rfind(|(other, ..)| other == field);
        if let Some((.., earlier)) = earlier.filter(|(_, other, _)| other != value)
            && all.last().is_none_or(|asked| asked.span != span.range())
        {
            all.push(span.error(format!(
                "this replaces what line {} says before it. Remove one of the two",
                earlier.line
            )));
        }
    }
    all
}

/// "cut Oslo and Lima", if there are no other replicas.
fn cuts_nothing(statement: &Spanned<Statement>, mentions: &Mentions) -> Option<TextError> {
    let Statement::Cut {
        one, other: None, ..
    } = &statement.it
    else {
        return None;
    };
    let replicas: Vec<&Spelling> = mentions.all().filter(|it| it.is_replica()).collect();
    let is_named = |replica: &&Spelling| {
        one.it
            .iter()
            .any(|it| it.it.to_lowercase() == replica.lower)
    };
    let [first, second, ..] = replicas[..] else {
        return None;
    };
    replicas.iter().all(is_named).then(|| {
        one.span.error(format!(
            "these stay connected to one another, and lose only their other links. For the link between them, write “cut {} from {}”",
            first.text, second.text
        ))
    })
}

fn removes_nothing(statement: &Spanned<Statement>, mentions: &Mentions) -> Option<TextError> {
    let Statement::Operation(operation) = &statement.it else {
        return None;
    };
    let ClientAction::Change("remove", _, Json::String(item)) = &operation.action else {
        return None;
    };
    let lower = item.to_lowercase();
    let is_added = mentions
        .all()
        .any(|it| it.role == Role::Value && it.is_given && it.lower == lower);
    (!is_added).then(|| {
        statement.span.error(format!(
            "no line adds {}, so this removes nothing",
            quoted(item)
        ))
    })
}
