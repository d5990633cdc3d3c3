//! Warns of names in the system line that may have swallowed a misspelled setting, or the next name.

use super::usages::Usages;
use crate::diagnostic::{Diagnostic, quoted};
use crate::parse::{Ident, Spanned, Statement, System, keywords};

pub(super) fn check(
    text: &str,
    statements: &[Spanned<Statement>],
    usages: &Usages,
) -> Vec<Diagnostic> {
    let mut systems = statements
        .iter()
        .filter_map(|statement| match &statement.value {
            Statement::System {
                system, replicas, ..
            } => Some((*system, &replicas.value)),
            _ => None,
        });
    let Some((system, replicas)) = systems.next() else {
        return Vec::new();
    };
    let warning = |replica: &Ident| {
        let advice = swallowed_setting(replica, replicas)
            .or_else(|| several_names(replica, system, replicas.len()))
            .or_else(|| stray_word(replica, &text[replica.span.range()], replicas))?;
        let name = quoted(&replica.value);
        Some(replica.span.error(format!("{name} is the name of one replica. {advice} If you mean this name, put it in quotation marks")))
    };
    replicas
        .iter()
        .filter(|replica| usages.is_unconfirmed(replica))
        .filter_map(warning)
        .collect()
}

fn is_lower_case(word: &str) -> bool {
    word.starts_with(char::is_lowercase)
        && !word.contains(|character: char| character.is_ascii_digit())
}

fn swallowed_setting(replica: &Ident, replicas: &[Ident]) -> Option<String> {
    let parts: Vec<&str> = replica.value.split(' ').collect();
    // "Follower 1" and "Rain" are names.
    let may_be_setting = |index: &usize| {
        *index > 0
            || is_lower_case(parts[0]) && (parts[0].len() > 5 || !is_lower_case(&replicas[0].value))
    };
    let meant = |index: usize| {
        let is_role = |word: &&str| index == 0 && keywords::FOLLOWERS.contains(word);
        keywords::nearest_keyword(
            &parts[index..],
            keywords::setting_spellings().filter(|word| word.len() > 3 && !is_role(word)),
        )
    };
    let meant = (0..parts.len())
        .filter(may_be_setting)
        .find_map(meant)?
        .keyword;
    Some(format!("Did you mean “{meant}”?"))
}

/// "A B C", "F1 F2", or the only replica of a system that is about several.
fn several_names(replica: &Ident, system: System, replica_count: usize) -> Option<String> {
    let parts: Vec<&str> = replica.value.split(' ').collect();
    let is_label = |part: &&str| {
        part.starts_with(char::is_alphabetic)
            && (part.len() == 1 || part.ends_with(|character: char| character.is_ascii_digit()))
    };
    let is_alone = replica_count == 1
        && system != System::OneLeader
        && parts.last().is_none_or(|last| last.parse::<u64>().is_err());
    (parts.len() > 1 && (parts.iter().all(is_label) || is_alone)).then(|| {
        "For several, put commas between their names, or write their number in digits.".to_owned()
    })
}

/// Words after a wide gap, or a last word in small letters that no other name has.
fn stray_word(replica: &Ident, typed: &str, replicas: &[Ident]) -> Option<String> {
    let tail = |replica: &Ident| {
        replica
            .value
            .rsplit_once(' ')
            .map(|(_, last)| last.to_owned())
            .filter(|last| is_lower_case(last))
    };
    let after_gap = typed
        .split_once("  ")
        .map(|(_, rest)| rest.trim().to_owned());
    let is_last = replicas.len() > 1
        && replicas
            .last()
            .is_some_and(|last| last.span == replica.span);
    let is_only = replicas.iter().filter_map(tail).count() == 1;
    let stray = after_gap.or_else(|| tail(replica).filter(|_| is_last && is_only))?;
    Some(format!("{} is not a setting.", quoted(&stray)))
}
