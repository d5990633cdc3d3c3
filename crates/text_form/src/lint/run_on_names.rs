//! Warns of names in the system line that may have swallowed a misspelled setting, or the next name.
//!
//! The system line declares the replicas and their settings, and a name may have several words. So in
//! `leaderless A B, C slopy`, the replicas are "A B" and "C slopy".

use super::usages::Usages;
use crate::diagnostic::{Diagnostic, quoted};
use crate::parse::{self, Ident, Spanned, Statement, System, is_digit, keywords};

/// Returns a warning for each such name that is unconfirmed: it has no quotation marks, and no other line uses it.
pub(super) fn check(
    text: &str,
    statements: &[Spanned<Statement>],
    usages: &Usages,
) -> Vec<Diagnostic> {
    let Some((line, _)) = parse::system_lines(statements).next() else {
        return Vec::new();
    };
    let replicas = &line.replicas.value;
    let warning = |replica: &Ident| {
        let advice = swallowed_setting(replica, replicas)
            .or_else(|| several_names(replica, line.system, replicas.len()))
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

fn is_lowercase_word(word: &str) -> bool {
    word.starts_with(char::is_lowercase) && !word.contains(is_digit)
}

/// The advice for a name with words that resemble a setting.
fn swallowed_setting(replica: &Ident, replicas: &[Ident]) -> Option<String> {
    let words: Vec<&str> = replica.value.split(' ').collect();
    // The first word can be a setting only if it is in lower case, so "Follower 1" and "Rain" are names. A short lowercase
    // word is a name too, if the name of the first replica also begins with a lowercase word.
    let may_begin_with_setting = is_lowercase_word(words[0])
        && (words[0].len() > 5 || !is_lowercase_word(&replicas[0].value));
    let setting_at = |index: usize| {
        let is_role = |setting: &&str| index == 0 && keywords::FOLLOWERS.contains(setting);
        let settings =
            keywords::setting_spellings().filter(|setting| setting.len() > 3 && !is_role(setting));
        keywords::nearest_keyword(&words[index..], settings)
    };
    let start = if may_begin_with_setting { 0 } else { 1 };
    let meant = (start..words.len()).find_map(setting_at)?.keyword;
    Some(format!("Did you mean “{meant}”?"))
}

/// The advice for a name that is probably several names without commas: all its words are labels ("A B C", "F1 F2"), or it
/// is the only replica of a system that usually has several.
fn several_names(replica: &Ident, system: System, replica_count: usize) -> Option<String> {
    let words: Vec<&str> = replica.value.split(' ').collect();
    let is_label = |word: &&str| {
        word.starts_with(char::is_alphabetic) && (word.len() == 1 || word.ends_with(is_digit))
    };
    let ends_with_number = words.last().is_some_and(|last| last.parse::<u64>().is_ok());
    let is_oddly_alone = replica_count == 1 && system != System::OneLeader && !ends_with_number;
    (words.len() > 1 && (words.iter().all(is_label) || is_oddly_alone)).then(|| {
        "For several, put commas between their names, or write their number in digits.".to_owned()
    })
}

/// The advice for words that stand where a setting would: after two spaces, or as a lowercase word at the end of the last
/// name, if no other name ends with one. `source` is the name as it was typed, with its spaces.
fn stray_word(replica: &Ident, source: &str, replicas: &[Ident]) -> Option<String> {
    fn lowercase_tail(replica: &Ident) -> Option<&str> {
        let (_, last_word) = replica.value.rsplit_once(' ')?;
        is_lowercase_word(last_word).then_some(last_word)
    }
    let is_last = matches!(replicas, [_, .., last] if last.span == replica.span);
    let has_one_tail = replicas.iter().filter_map(lowercase_tail).count() == 1;
    let stray = match source.split_once("  ") {
        Some((_, after_gap)) => after_gap.trim(),
        None if is_last && has_one_tail => lowercase_tail(replica)?,
        None => return None,
    };
    Some(format!("{} is not a setting.", quoted(stray)))
}
