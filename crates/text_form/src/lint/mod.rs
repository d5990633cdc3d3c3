//! Lints: warnings about text that compiles, but probably does not mean what its author thinks.
//!
//! Almost any sequence of words is a valid name, and clients and keys are declared by using them. So a typo is often
//! no error: "Alcie" is a second client, and in "leader Oslo followers Pune sycn" the misspelled setting becomes
//! part of a replica's name. Since any such name may be intended, a lint never stops compilation, and quotation
//! marks silence it.
//!
//! Lints need only the statements, so they also work on a text that has errors. [`usages`] counts how each name is
//! used, and most lints look for a name that occurs once and resembles another name, a keyword or a setting.

mod misread_settings;
mod punctuation;
mod run_on_names;
mod usages;

use serde_json::Value as Json;
use text::suggestion::edit_distance;

use crate::diagnostic::{Diagnostic, Span, quoted};
use crate::parse::{self, ClientAction, Link, Setting, Spanned, Statement, is_digit};
use crate::resolve::settings;
use usages::{NameKind, Usage, Usages};

/// More warnings than this would not help the author.
const WARNINGS_MAX: usize = 10;

/// Returns the lint warnings of a text, in source order. Lines with syntax errors are skipped, and nothing is simulated.
pub fn lint(text: &str) -> Vec<Diagnostic> {
    let statements = Vec::from_iter(parse::valid_statements(text).take(usages::STATEMENTS_MAX));
    let usages = Usages::new(text, &statements);
    // A run-on is a name that has swallowed the words after it, such as "Pune sycn".
    let run_ons = run_on_names::check(text, &statements, &usages);
    let run_on_at = |span: Span| run_ons.iter().find(|run_on| run_on.span == span.range());
    // Each name gets at most one warning.
    let declared = usages.iter().filter(|usage| usage.is_declared);
    let mut warnings = Vec::from_iter(declared.filter_map(|usage| {
        punctuation::check(usage, &usages)
            .or_else(|| run_on_at(usage.span).cloned())
            .or_else(|| similar_name(usage, &usages))
            .or_else(|| ambiguous_literal(usage, &usages))
    }));
    warnings.extend(overridden_settings(&statements));
    for statement in &statements {
        warnings.extend(ineffective_cut(statement, &usages));
        warnings.extend(
            fractional_amount(text, statement).or_else(|| ineffective_removal(statement, &usages)),
        );
    }
    // A misread setting replaces any other warning about the same name.
    let misread = misread_settings::check(text, &statements, &usages);
    warnings.retain(|warning| misread.iter().all(|other| other.span != warning.span));
    warnings.extend(misread);
    warnings.sort_by_key(|warning| warning.span.start);
    warnings.truncate(WARNINGS_MAX);
    warnings
}

/// Warns of a name, a key or a value that differs from another one only by a typo or a stray word.
fn similar_name(usage: &Usage, usages: &Usages) -> Option<Diagnostic> {
    let name = quoted(&usage.text);
    let is_meant = |other: &&Usage| {
        let is_client_or_replica = matches!(usage.kind, NameKind::Client | NameKind::Replica);
        let has_stray_word =
            is_client_or_replica && has_more_words(&usage.lowercase, &other.lowercase);
        let is_misspelled = usage.count == 1 && is_typo(&usage.text, &other.text);
        is_confusable(usage, other) && (has_stray_word || is_misspelled)
    };
    let other = usages.iter().find(is_meant)?;
    let (meant, line) = (quoted(&other.text), other.span.line);
    let noun = match usage.kind {
        NameKind::Key => "key",
        NameKind::Value => "value",
        _ => "client",
    };
    Some(usage.span.error(if other.is_declared {
        format!(
            "{name} counts as another {noun} than {meant} (line {line}). If you mean two, put this one in quotation marks"
        )
    } else {
        format!("line {line} has {meant}, and this line {name}. Is that the same?")
    }))
}

/// Whether the declared name `usage` could have been meant as `other`, apart from their spelling.
fn is_confusable(usage: &Usage, other: &Usage) -> bool {
    // An undeclared name is an error at its own line, but the typo may be here, in the declaration.
    if !other.is_declared {
        return usage.kind.shares_namespace_with(other.kind);
    }
    // Quotation marks show that the author means two different names.
    let is_deliberate = usage.is_quoted || (other.is_quoted && other.count == 1);
    match usage.kind {
        _ if usage.kind != other.kind || is_deliberate => false,
        NameKind::Replica => false,
        NameKind::Value => other.count > 1,
        NameKind::Client | NameKind::Key => true,
    }
}

/// Whether `name` has all words of `shorter`, in their order, and a further one.
fn has_more_words(name: &str, shorter: &str) -> bool {
    let mut unmatched = shorter.split(' ').peekable();
    let mut extra = Vec::new();
    for word in name.split(' ') {
        if unmatched.next_if_eq(&word).is_none() {
            extra.push(word);
        }
    }
    // "Reader" and "Reader 2" are two on purpose.
    let is_numbering = |word: &&str| ["2", "3"].contains(word) && name.ends_with(word);
    unmatched.next().is_none() && !extra.iter().all(is_numbering)
}

/// Whether two names are one edit apart. Names in a series, such as "Node 2", "Client B" and "y", differ on purpose.
fn is_typo(a: &str, b: &str) -> bool {
    let (a_length, b_length) = (a.chars().count(), b.chars().count());
    // Between names of one or two letters, only a swap ("ab" and "ba") counts as a typo.
    let is_swap = a.chars().rev().eq(b.chars());
    let is_short_substitution = a_length == b_length && a_length < 3 && !is_swap;
    // In scripts without an alphabet, one character is a whole word.
    let has_letters = a.contains(|c: char| c.is_lowercase() || c.is_uppercase());
    let is_series = || series_stem(a) == series_stem(b) && a.replace(' ', "") != b.replace(' ', "");
    has_letters
        && a_length.abs_diff(b_length) <= 1
        && !is_short_substitution
        && !is_series()
        && edit_distance(&a.to_lowercase(), &b.to_lowercase()) == 1
}

/// A name in lower case, without an initial ("J. Doe"), a number ("Node 2") or a letter ("Client B", "nodeB").
fn series_stem(name: &str) -> String {
    const SEPARATORS: [char; 3] = [' ', '_', '-'];
    let name = name.split_once(". ").map_or(name, |(_, rest)| rest);
    let without_number = name.trim_end_matches(|c| is_digit(c) || c == '\'');
    let without_letter = name
        .strip_suffix(|c: char| c.is_ascii_alphabetic())
        .filter(|stem| {
            stem.ends_with(SEPARATORS)
                || stem.ends_with(char::is_lowercase) && name.ends_with(char::is_uppercase)
        });
    let stem = without_letter.unwrap_or(without_number);
    stem.trim_end_matches(SEPARATORS).to_lowercase()
}

/// Warns of a key that looks like a number or a replica, and of a string that looks like a number.
fn ambiguous_literal(usage: &Usage, usages: &Usages) -> Option<Diagnostic> {
    let name = quoted(&usage.text);
    let digits = usage.text.trim_start_matches('-');
    let is_number = !digits.is_empty() && digits.chars().all(is_digit);
    let is_same_replica = |other: &Usage| other.is_replica() && other.text == usage.text;
    let advice = match usage.kind {
        _ if usage.is_quoted => return None,
        NameKind::Key if is_number => format!(
            "{name} is a key here, not a value. Write, for example, “writes x = 1” or “reads x gets 1”"
        ),
        NameKind::Key if usage.text.len() > 1 && usages.iter().any(is_same_replica) => {
            format!(
                "{name} is a key here, not the replica. Write, for example, “writes x = 1 at {0}” or “reads x from {0}”",
                usage.text
            )
        }
        NameKind::Value if is_number => {
            format!("{name} is too large for a number, so it is a text")
        }
        NameKind::Value if !digits.is_empty() && digits.chars().all(char::is_numeric) => {
            format!("{name} is a text, because a number has only the digits 0 to 9")
        }
        _ => return None,
    };
    Some(usage.span.error(format!(
        "{advice}. If you mean that, put it in quotation marks"
    )))
}

/// Warns of each setting, title or initial value that overrides an earlier one.
fn overridden_settings(statements: &[Spanned<Statement>]) -> Vec<Diagnostic> {
    /// Something that a line sets, such as a field of the scenario or the title.
    struct Definition {
        target: String,
        value: String,
        span: Span,
    }

    let mut definitions = Vec::new();
    let mut define = |target: &str, value: String, span: Span| {
        definitions.push(Definition {
            target: target.to_owned(),
            value,
            span,
        });
    };
    for Spanned { value, span } in settings::all(statements) {
        match value {
            Setting::Switch(switch) => {
                for assignment in switch.assignments {
                    define(assignment.pointer, assignment.json.to_owned(), *span);
                }
            }
            Setting::Field(pointer, value) => define(pointer, value.to_string(), *span),
            // The offset serves as a value that differs from that of every other setting.
            Setting::WaitingFor(_) => define("/protocol/ack/mode", span.start.to_string(), *span),
            Setting::Preset(_) => {}
        }
    }
    for Spanned { value, span } in statements {
        match value {
            Statement::Title(text) => define("title", text.value.clone(), *span),
            Statement::Story(text) => define("story", text.value.clone(), *span),
            Statement::Start(values) => {
                for (key, value) in values {
                    let target = format!("start {}", key.value.to_lowercase());
                    define(
                        &target,
                        Json::to_string(&value.value),
                        key.span.to(value.span),
                    );
                }
            }
            _ => {}
        }
    }
    let mut warnings: Vec<Diagnostic> = Vec::new();
    for (index, definition) in definitions.iter().enumerate() {
        let (mut earlier, span) = (definitions[..index].iter(), definition.span);
        let is_reported = warnings
            .last()
            .is_some_and(|last| last.span == span.range());
        if let Some(earlier) = earlier.rfind(|other| other.target == definition.target)
            && earlier.value != definition.value
            && !is_reported
        {
            warnings.push(span.error(format!(
                "this replaces what line {} says before it. Remove one of the two",
                earlier.span.line
            )));
        }
    }
    warnings
}

/// Warns of "cut Oslo and Lima" if these are all replicas: it isolates them together, and not from each other.
fn ineffective_cut(statement: &Spanned<Statement>, usages: &Usages) -> Option<Diagnostic> {
    let Statement::Cut(Link { from, to: None, .. }) = &statement.value else {
        return None;
    };
    let replicas: Vec<&Usage> = usages.iter().filter(|usage| usage.is_replica()).collect();
    let is_named = |replica: &&Usage| {
        let mut names = from.value.iter();
        names.any(|name| name.value.to_lowercase() == replica.lowercase)
    };
    let [first, second, ..] = replicas[..] else {
        return None;
    };
    replicas.iter().all(is_named).then(|| {
        from.span.error(format!(
            "these stay connected to one another, and lose only their other links. For the link between them, write “cut {} from {}”",
            first.text, second.text
        ))
    })
}

/// Warns of "adds 1.5 to x", which inserts a string into a set.
fn fractional_amount(text: &str, statement: &Spanned<Statement>) -> Option<Diagnostic> {
    let Statement::Operation(operation) = &statement.value else {
        return None;
    };
    let ClientAction::Change {
        field: "insert" | "remove",
        value: Json::String(item),
        ..
    } = &operation.action
    else {
        return None;
    };
    let is_digits = |part: &str| part.chars().all(is_digit);
    let is_fraction = item
        .split_once('.')
        .is_some_and(|(whole, rest)| is_digits(whole) && is_digits(rest));
    let is_unquoted = text[operation.action_span.range()].contains(&format!(" {item} "));
    (is_fraction && is_unquoted).then(|| {
        operation.action_span.error(format!(
            "the text form computes only with whole numbers, so “{item}” is an item of a set. If you mean that, put it in quotation marks"
        ))
    })
}

/// Warns of the removal of an item that no line adds.
fn ineffective_removal(statement: &Spanned<Statement>, usages: &Usages) -> Option<Diagnostic> {
    let Statement::Operation(operation) = &statement.value else {
        return None;
    };
    let ClientAction::Change {
        field: "remove",
        value: Json::String(item),
        ..
    } = &operation.action
    else {
        return None;
    };
    let lowercase = item.to_lowercase();
    let is_added = usages.iter().any(|usage| {
        usage.kind == NameKind::Value && usage.is_declared && usage.lowercase == lowercase
    });
    (!is_added).then(|| {
        statement.span.error(format!(
            "no line adds {}, so this removes nothing",
            quoted(item)
        ))
    })
}
