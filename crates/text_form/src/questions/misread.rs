//! What stands among the names of the replicas, but is plainly no name: a negation, a setting or a range.

use super::mentions::Mentions;
use crate::error::{TextError, quoted};
use crate::syntax::{Setting, Spanned, Statement, System, Word, words};

/// Besides [`words::NEGATIONS`].
const OFF: &[&str] = &[
    "non", "none", "nobody", "nothing", "neither", "nor", "except", "don't", "w/o", "off",
    "disable", "disabled",
];
/// The field's words for settings that the form has under another name, or only with `set`.
#[rustfmt::skip]
const OTHER_SETTINGS: &[&str] = &[
    "lag", "delay", "latency", "jitter", "timeout", "ttl", "crdt", "crdts", "rf", "acks", "hints", "consistency", "strict",
    "lease", "leases", "gossip", "enable", "enabled",
];

/// An error for each such name.
pub(super) fn all(
    text: &str,
    statements: &[Spanned<Statement>],
    mentions: &Mentions,
) -> Vec<TextError> {
    let mut lines = statements.iter().map(|statement| &statement.it);
    let Some(Statement::System(system, copies, settings)) =
        lines.find(|line| matches!(line, Statement::System(..)))
    else {
        return Vec::new();
    };
    let error = |copy: &Word| {
        let touches = |setting: &Spanned<Setting>| {
            let gap = text.get(copy.span.end..setting.span.start);
            matches!(setting.it, Setting::Switch(_))
                && gap.is_some_and(|gap| gap.chars().count() == 1 && gap.trim().is_empty())
        };
        let name = Name {
            text: &copy.it,
            first: &copies.it[0].it,
            touches_a_switch: settings.iter().any(touches),
        };
        let why = if name.is_negation() {
            "It turns nothing off: a setting that is not named is off, unless a preset has it. Leave it out, or use “set”."
        } else if name.has_number_setting(*system) {
            "Settings follow the last name, and a space stands before their number, as in “w 3  r 1”."
        } else if name.is_switch() {
            "For the setting, leave out the comma before it."
        } else if name.has_other_setting() {
            "The text form has no such setting. Lines such as “x = 1 reaches Pune” make a copy late, “merge” gives CRDTs, and “set” sets any field."
        } else if name.is_range() {
            "For several, put commas between their names, or write their number in digits."
        } else {
            return None;
        };
        let name = quoted(&copy.it);
        Some(copy.span.error(format!("{name} counts as the name of a replica here. {why} If you mean this name, put it in quotation marks")))
    };
    copies
        .it
        .iter()
        .filter(|copy| mentions.is_unconfirmed(copy))
        .filter_map(error)
        .collect()
}

struct Name<'a> {
    text: &'a str,
    /// The first name of its list, which shows how the author writes names.
    first: &'a str,
    /// Whether a setting without a number follows after a single space.
    touches_a_switch: bool,
}

fn is_among(word: &str, list: &[&str]) -> bool {
    list.iter().any(|known| known.eq_ignore_ascii_case(word))
}

fn is_switch(words: &str) -> bool {
    let plain = |words: &str| words.replace([' ', '-', '_'], "").to_lowercase();
    let mut spellings = words::SWITCHES.iter().flat_map(|switch| switch.word);
    spellings.any(|spelling| plain(spelling) == plain(words))
}

fn is_digit(sign: char) -> bool {
    sign.is_ascii_digit()
}

impl Name<'_> {
    /// Whether it begins with a small letter, unlike the first name.
    fn stands_out(&self) -> bool {
        self.text.starts_with(char::is_lowercase) && !self.first.starts_with(char::is_lowercase)
    }

    /// "no", "none", "No hints", "fencing off" or "no-fencing". But "NO" may be Norway, and "Dr No" and "No 1" are names.
    fn is_negation(&self) -> bool {
        let negates =
            |word: &str| is_among(&word.replace('’', "'"), words::NEGATIONS) || is_among(word, OFF);
        let is_setting = |words: &str| is_switch(words) || is_among(words, OTHER_SETTINGS);
        let is_joined = |word: &&str| {
            let mut splits = word.char_indices().map(|(at, _)| word.split_at(at));
            splits.any(|(head, tail)| {
                negates(head) && is_setting(tail.trim_start_matches(['-', '_']))
            })
        };
        let parts = Vec::from_iter(self.text.split(' '));
        parts.iter().any(is_joined)
            || match parts[..] {
                [.., last] if negates(last) && self.touches_a_switch => true,
                [only] => negates(only) && (self.stands_out() || only.len() > 3),
                [first, .., last] => {
                    negates(first) && !last.contains(is_digit) || is_among(last, OFF)
                }
                [] => false,
            }
    }

    /// "Pune W:3 R:1", or "w2" after a comma. "R1" is a usual name.
    fn has_number_setting(&self, system: System) -> bool {
        self.text.split(' ').any(|word| {
            let rest = word
                .strip_prefix(['w', 'r', 'n', 'W', 'R', 'N'])
                .unwrap_or_default();
            let is_odd = system == System::Leaderless
                && (self.stands_out()
                    || word.starts_with(['w', 'W']) && !self.first.contains(is_digit));
            rest.starts_with([':', '：']) || is_odd && rest.parse::<u8>().is_ok()
        })
    }

    /// After a comma, "Repair" is a name.
    fn is_switch(&self) -> bool {
        self.text.starts_with(char::is_lowercase) && is_switch(self.text)
    }

    /// "Pune lag 200ms" or "Lima CRDT", but not "Lease Holder".
    fn has_other_setting(&self) -> bool {
        let parts = Vec::from_iter(self.text.split([' ', ':']));
        parts.iter().enumerate().any(|(index, word)| {
            let is_proper = word.starts_with(char::is_uppercase)
                && word.chars().skip(1).all(char::is_lowercase);
            let unit = word.trim_start_matches(is_digit);
            let has_number =
                unit.len() < word.len() || index > 0 && parts[index - 1].chars().all(is_digit);
            has_number
                && words::UNITS
                    .iter()
                    .any(|(spellings, _)| spellings.contains(&unit))
                || !is_proper && is_among(word.trim_end_matches(is_digit), OTHER_SETTINGS)
        })
    }

    /// "F1-F4", "F1..4", "A–E" or "…". But "db1-2" and "eu-1" are names.
    fn is_range(&self) -> bool {
        let has_ends = |(from, to): (&str, &str)| {
            let [from, to] = [from, to].map(str::trim);
            let stems = [from, to].map(|end| end.trim_end_matches(is_digit));
            let is_letter = |end: &str| end.len() == 1 && end.starts_with(char::is_uppercase);
            is_letter(from) && is_letter(to) && from < to
                || from.ends_with(is_digit)
                    && to.ends_with(is_digit)
                    && (stems[0] == stems[1] || stems[0].len() == 1 && stems[1].is_empty())
        };
        self.text.contains("..")
            || self.text.contains('…')
            || self.text.split_once(['-', '–', '—']).is_some_and(has_ends)
    }
}
