//! Names in the system's line that may have swallowed a setting, or the next name.

use super::mentions::Mentions;
use crate::error::{TextError, quoted};
use crate::syntax::{Spanned, Statement, System, Word, words};

pub(super) fn questions(
    text: &str,
    statements: &[Spanned<Statement>],
    mentions: &Mentions,
) -> Vec<TextError> {
    let mut systems = statements
        .iter()
        .filter_map(|statement| match &statement.it {
            Statement::System(system, copies, _) => Some((*system, &copies.it)),
            _ => None,
        });
    let Some((system, copies)) = systems.next() else {
        return Vec::new();
    };
    let question = |copy: &Word| {
        let why = swallowed_setting(copy, copies)
            .or_else(|| several_names(copy, system, copies.len()))
            .or_else(|| stray_word(copy, &text[copy.span.range()], copies))?;
        let name = quoted(&copy.it);
        Some(copy.span.error(format!("{name} is the name of one replica. {why} If you mean this name, put it in quotation marks")))
    };
    copies
        .iter()
        .filter(|copy| mentions.is_unconfirmed(copy))
        .filter_map(question)
        .collect()
}

fn is_lower_case(word: &str) -> bool {
    word.starts_with(char::is_lowercase) && !word.contains(|it: char| it.is_ascii_digit())
}

fn swallowed_setting(copy: &Word, copies: &[Word]) -> Option<String> {
    let parts: Vec<&str> = copy.it.split(' ').collect();
    // "Follower 1" and "Rain" are names.
    let may_be_setting = |at: &usize| {
        *at > 0 || is_lower_case(parts[0]) && (parts[0].len() > 5 || !is_lower_case(&copies[0].it))
    };
    let meant = |at: usize| {
        let is_role = |word: &&str| at == 0 && words::FOLLOWERS.contains(word);
        words::meant(
            &parts[at..],
            words::of_settings().filter(|word| word.len() > 3 && !is_role(word)),
        )
    };
    let (_, meant) = (0..parts.len()).filter(may_be_setting).find_map(meant)?;
    Some(format!("Did you mean “{meant}”?"))
}

/// "A B C", "F1 F2", or the only replica of a system that is about several.
fn several_names(copy: &Word, system: System, replicas: usize) -> Option<String> {
    let parts: Vec<&str> = copy.it.split(' ').collect();
    let is_label = |part: &&str| {
        part.starts_with(char::is_alphabetic)
            && (part.len() == 1 || part.ends_with(|it: char| it.is_ascii_digit()))
    };
    let is_alone = replicas == 1
        && system != System::OneLeader
        && parts.last().is_none_or(|it| it.parse::<u64>().is_err());
    (parts.len() > 1 && (parts.iter().all(is_label) || is_alone)).then(|| {
        "For several, put commas between their names, or write their number in digits.".to_owned()
    })
}

/// Words after a wide gap, or a last word in small letters that no other name has.
fn stray_word(copy: &Word, typed: &str, copies: &[Word]) -> Option<String> {
    let tail = |copy: &Word| {
        copy.it
            .rsplit_once(' ')
            .map(|(_, last)| last.to_owned())
            .filter(|it| is_lower_case(it))
    };
    let after_gap = typed
        .split_once("  ")
        .map(|(_, rest)| rest.trim().to_owned());
    let is_last = copies.len() > 1 && copies.last().is_some_and(|last| last.span == copy.span);
    let is_only = copies.iter().filter_map(tail).count() == 1;
    let stray = after_gap.or_else(|| tail(copy).filter(|_| is_last && is_only))?;
    Some(format!("{} is not a setting.", quoted(&stray)))
}
