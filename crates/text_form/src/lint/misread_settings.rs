//! Warns of replicas that no other line uses, and whose names look like a negation, a setting, a preset or a range.

use replication::scenario::presets::Preset;

use super::usages::Usages;
use crate::diagnostic::{Diagnostic, quoted};
use crate::parse::{Ident, Setting, Spanned, Statement, System, keywords};

/// Words that try to turn a setting off, besides [`keywords::NEGATIONS`].
const OFF: &[&str] = &[
    "non", "none", "nobody", "nothing", "neither", "nor", "except", "don't", "w/o", "off",
    "disable", "disabled",
];
/// Common names of settings that the text form has under another name, or only with `set`.
#[rustfmt::skip]
const OTHER_SETTINGS: &[&str] = &[
    "lag", "delay", "latency", "jitter", "timeout", "ttl", "crdt", "crdts", "rf", "acks", "hints", "consistency", "strict",
    "lease", "leases", "gossip", "enable", "enabled",
];

/// Words that people put before a setting.
const INTRODUCERS: &[&str] = &[
    "using", "use", "uses", "with", "mode", "fully", "full", "skip", "always", "only", "plus",
    "protocol",
];

/// A warning for each such name.
pub(super) fn check(
    text: &str,
    statements: &[Spanned<Statement>],
    usages: &Usages,
) -> Vec<Diagnostic> {
    let mut lines = statements.iter().map(|statement| &statement.value);
    let Some(Statement::System {
        system,
        replicas,
        settings,
    }) = lines.find(|line| matches!(line, Statement::System { .. }))
    else {
        return Vec::new();
    };
    let warning = |replica: &Ident| {
        let touches = |setting: &Spanned<Setting>| {
            let gap = text.get(replica.span.end..setting.span.start);
            gap.is_some_and(|gap| gap.chars().count() == 1 && gap.trim().is_empty())
        };
        let name = Name {
            text: &replica.value,
            first: &replicas.value[0].value,
            touches_a_setting: settings.iter().any(touches),
        };
        let advice = if name.is_negation() {
            "It turns nothing off: a setting that is not named is off, unless a preset has it. Leave it out, or use “set”."
        } else if name.has_number_setting(*system) {
            "Settings follow the last name, and a space stands before their number, as in “w 3  r 1”."
        } else if name.is_switch() {
            "For the setting, leave out the comma before it."
        } else if name.has_other_setting() {
            "The text form has no such setting. Lines such as “x = 1 reaches Pune” make a copy late, “merge” gives CRDTs, and “set” sets any field."
        } else if name.introduces_setting() {
            "A setting needs no word before it, and one that is not named is off."
        } else if name.is_preset() {
            "For the real system, write “preset” before its name."
        } else if is_range(name.text)
            && replicas
                .value
                .iter()
                .filter(|other| range_ends(&other.value).is_some())
                .count()
                <= 1
        {
            "For several, put commas between their names, or write their number in digits."
        } else {
            return None;
        };
        let name = quoted(&replica.value);
        Some(replica.span.error(format!("{name} counts as the name of a replica here. {advice} If you mean this name, put it in quotation marks")))
    };
    replicas
        .value
        .iter()
        .filter(|replica| usages.is_unconfirmed(replica))
        .filter_map(warning)
        .collect()
}

struct Name<'a> {
    text: &'a str,
    /// The first name of its list, which shows how the author writes names.
    first: &'a str,
    /// Whether a setting follows after a single space.
    touches_a_setting: bool,
}

fn is_among(word: &str, list: &[&str]) -> bool {
    list.iter().any(|known| known.eq_ignore_ascii_case(word))
}

fn is_switch(words: &str) -> bool {
    let normalize = |words: &str| words.replace([' ', '-', '_'], "").to_lowercase();
    let mut spellings = keywords::SWITCHES
        .iter()
        .flat_map(|switch| switch.spellings);
    spellings.any(|spelling| normalize(spelling) == normalize(words))
}

fn is_digit(character: char) -> bool {
    character.is_ascii_digit()
}

impl Name<'_> {
    /// Whether it begins with a small letter, unlike the first name.
    fn stands_out(&self) -> bool {
        self.text.starts_with(char::is_lowercase) && !self.first.starts_with(char::is_lowercase)
    }

    /// "no", "none", "No hints", "fencing off" or "no-fencing". But "NO" may be Norway, and "Dr No" and "No 1" are names.
    fn is_negation(&self) -> bool {
        let negates = |word: &str| {
            is_among(&word.replace('’', "'"), keywords::NEGATIONS) || is_among(word, OFF)
        };
        let is_setting = |words: &str| is_switch(words) || is_among(words, OTHER_SETTINGS);
        let is_joined = |word: &&str| {
            let mut splits = word.char_indices().map(|(offset, _)| word.split_at(offset));
            splits.any(|(head, tail)| {
                negates(head) && is_setting(tail.trim_start_matches(['-', '_']))
            })
        };
        let parts = Vec::from_iter(self.text.split(' '));
        parts.iter().any(is_joined)
            || match parts[..] {
                [.., last] if negates(last) && self.touches_a_setting => true,
                [only] => negates(only) && (self.stands_out() || only.len() > 3),
                [first, .., last] => {
                    negates(first) && (self.stands_out() || is_setting(&parts[1..].join(" ")))
                        || is_among(last, OFF)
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
            let is_unlikely_name = system == System::Leaderless
                && (self.stands_out()
                    || word.starts_with(['w', 'W']) && !self.first.contains(is_digit));
            rest.starts_with([':', '：']) || is_unlikely_name && rest.parse::<u8>().is_ok()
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
            let is_capitalized = word.starts_with(char::is_uppercase)
                && word.chars().skip(1).all(char::is_lowercase);
            let unit = word.trim_start_matches(is_digit);
            let has_number =
                unit.len() < word.len() || index > 0 && parts[index - 1].chars().all(is_digit);
            has_number
                && keywords::UNITS
                    .iter()
                    .any(|(spellings, _)| spellings.contains(&unit))
                || !is_capitalized && is_among(word.trim_end_matches(is_digit), OTHER_SETTINGS)
        })
    }

    /// "using" in "B, C, using raft". But "C" in "B, C raft" is a name.
    fn introduces_setting(&self) -> bool {
        self.touches_a_setting
            && (self.stands_out()
                || self
                    .text
                    .rsplit(' ')
                    .next()
                    .is_some_and(|last| is_among(last, INTRODUCERS)))
    }

    /// "postgresql" or "C etcd", unless it is the first name.
    fn is_preset(&self) -> bool {
        let last = self
            .text
            .rsplit(' ')
            .next()
            .unwrap_or_default()
            .to_lowercase();
        !self.first.to_lowercase().contains(&last)
            && last.len() > 3
            && (is_among(&last, &["postgres", "mongo", "redis"]) || Preset::named(&last).is_ok())
    }
}

/// "F1-F4", "F1..4", "A–E" or "…". But "db1-2", "eu-1" and "N1-1" are names.
fn is_range(name: &str) -> bool {
    name.contains("..")
        || name.contains('…')
        || range_ends(name).is_some_and(|[from, to]| from < to)
}

/// The two letters or numbers around a dash.
fn range_ends(name: &str) -> Option<[u32; 2]> {
    let (from, to) = name.split_once(['-', '–', '—'])?;
    let [from, to] = [from, to].map(str::trim);
    if let ([from @ b'A'..=b'Z'], [to @ b'A'..=b'Z']) = (from.as_bytes(), to.as_bytes()) {
        return Some([*from, *to].map(u32::from));
    }
    let stems = [from, to].map(|end| end.trim_end_matches(is_digit));
    let numbers = [
        from[stems[0].len()..].parse().ok()?,
        to[stems[1].len()..].parse().ok()?,
    ];
    (stems[0] == stems[1] || stems[0].len() == 1 && stems[1].is_empty()).then_some(numbers)
}
