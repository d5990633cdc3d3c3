//! Warns of replicas that no other line uses, and whose names look like a negation, a setting, a preset or a range.
//!
//! The *system line* declares the replicas, and then the settings: `leader A followers B, C  sync`. A name may have several
//! words. So a setting that the parser does not recognize, such as "no fencing", becomes a part of a replica's name.
//! A *switch* is a setting without a value, such as `sync`. A *preset* is the settings of a real database.

use replication::scenario::presets::Preset;

use super::usages::Usages;
use crate::diagnostic::{Diagnostic, quoted};
use crate::parse::{self, Ident, Setting, Spanned, Statement, System, is_digit, keywords};

/// Words that try to turn a setting off, besides [`keywords::NEGATIONS`].
const OFF_WORDS: &[&str] = &[
    "non", "none", "nobody", "nothing", "neither", "nor", "except", "don't", "w/o", "off",
    "disable", "disabled",
];
/// Common names of settings that the text form has under another name, or only with `set`.
#[rustfmt::skip]
const OTHER_SETTINGS: &[&str] = &[
    "lag", "delay", "latency", "jitter", "timeout", "ttl", "crdt", "crdts", "rf", "acks", "hints", "consistency", "strict",
    "lease", "leases", "gossip", "enable", "enabled",
];

/// Words that people put before a setting, as in "using raft".
const INTRODUCERS: &[&str] = &[
    "using", "use", "uses", "with", "mode", "fully", "full", "skip", "always", "only", "plus",
    "protocol",
];

/// Returns a warning for each such name.
pub(super) fn check(
    text: &str,
    statements: &[Spanned<Statement>],
    usages: &Usages,
) -> Vec<Diagnostic> {
    let Some((line, _)) = parse::system_lines(statements).next() else {
        return Vec::new();
    };
    let replicas = &line.replicas.value;
    // One name such as "A-C" may be meant as a range of replicas. Several names with a dash are a naming scheme.
    let is_dashed = |replica: &&Ident| range_ends(&replica.value).is_some();
    let may_have_range = replicas.iter().filter(is_dashed).count() <= 1;
    let warning = |replica: &Ident| {
        let follows_after_one_space = |setting: &Spanned<Setting>| {
            let gap = text.get(replica.span.end..setting.span.start);
            gap.is_some_and(|gap| gap.chars().count() == 1 && gap.trim().is_empty())
        };
        let name = ReplicaName {
            text: &replica.value,
            first_in_list: &replicas[0].value,
            touches_a_setting: line.settings.iter().any(follows_after_one_space),
        };
        let advice = if name.is_negation() {
            "It turns nothing off: a setting that is not named is off, unless a preset has it. Leave it out, or use “set”."
        } else if name.has_number_setting(line.system) {
            "Settings follow the last name, and a space stands before their number, as in “w 3  r 1”."
        } else if name.is_switch() {
            "For the setting, leave out the comma before it."
        } else if name.has_other_setting() {
            "The text form has no such setting. Lines such as “x = 1 reaches Pune” make a copy late, “merge” gives CRDTs, and “set” sets any field."
        } else if name.introduces_setting() {
            "A setting needs no word before it, and one that is not named is off."
        } else if name.is_preset() {
            "For the real system, write “preset” before its name."
        } else if may_have_range && is_range(name.text) {
            "For several, put commas between their names, or write their number in digits."
        } else {
            return None;
        };
        let name = quoted(&replica.value);
        Some(replica.span.error(format!("{name} counts as the name of a replica here. {advice} If you mean this name, put it in quotation marks")))
    };
    replicas
        .iter()
        .filter(|replica| usages.is_unconfirmed(replica))
        .filter_map(warning)
        .collect()
}

struct ReplicaName<'a> {
    text: &'a str,
    /// The first name of its list, which shows how the author writes names.
    first_in_list: &'a str,
    /// Whether a setting follows after a single space.
    touches_a_setting: bool,
}

fn is_in_list(word: &str, list: &[&str]) -> bool {
    list.iter().any(|known| known.eq_ignore_ascii_case(word))
}

/// Whether the words spell a setting without a value, such as "read repair".
fn is_switch(words: &str) -> bool {
    let normalize = |words: &str| words.replace([' ', '-', '_'], "").to_lowercase();
    let mut spellings = keywords::SWITCHES
        .iter()
        .flat_map(|switch| switch.spellings);
    spellings.any(|spelling| normalize(spelling) == normalize(words))
}

impl ReplicaName<'_> {
    /// Whether the name begins with a lowercase letter, unlike the first name.
    fn is_oddly_lowercase(&self) -> bool {
        self.text.starts_with(char::is_lowercase)
            && !self.first_in_list.starts_with(char::is_lowercase)
    }

    /// Matches "no", "none", "No hints", "fencing off" or "no-fencing". But "NO" may be Norway, and "Dr No" and "No 1" are names.
    fn is_negation(&self) -> bool {
        let negates = |word: &str| {
            is_in_list(&word.replace('’', "'"), keywords::NEGATIONS) || is_in_list(word, OFF_WORDS)
        };
        let is_setting = |words: &str| is_switch(words) || is_in_list(words, OTHER_SETTINGS);
        // One word that is a negation and then a setting: "no-fencing", "nofencing".
        let is_negated_setting = |word: &&str| {
            let mut splits = word.char_indices().map(|(offset, _)| word.split_at(offset));
            splits.any(|(head, tail)| {
                negates(head) && is_setting(tail.trim_start_matches(['-', '_']))
            })
        };
        let parts = Vec::from_iter(self.text.split(' '));
        parts.iter().any(is_negated_setting)
            || match parts[..] {
                // "Pune no fencing": the name ends with the negation of the setting after it.
                [.., last] if negates(last) && self.touches_a_setting => true,
                // A short capitalized word, such as "NO", passes as a name.
                [only] => negates(only) && (self.is_oddly_lowercase() || only.len() > 3),
                // "No hints" or "fencing off".
                [first, .., last] => {
                    negates(first)
                        && (self.is_oddly_lowercase() || is_setting(&parts[1..].join(" ")))
                        || is_in_list(last, OFF_WORDS)
                }
                [] => false,
            }
    }

    /// Whether the name contains a quorum size, as "Pune W:3 R:1" or "w2" do. But "R1" is a usual name for a replica.
    fn has_number_setting(&self, system: System) -> bool {
        self.text.split(' ').any(|word| {
            let after_letter = word
                .strip_prefix(['w', 'r', 'n', 'W', 'R', 'N'])
                .unwrap_or_default();
            let is_unlikely_name = system == System::Leaderless
                && (self.is_oddly_lowercase()
                    || word.starts_with(['w', 'W']) && !self.first_in_list.contains(is_digit));
            after_letter.starts_with([':', '：'])
                || (is_unlikely_name && after_letter.parse::<u8>().is_ok())
        })
    }

    /// Matches "repair". With a capital letter, "Repair" is a name.
    fn is_switch(&self) -> bool {
        self.text.starts_with(char::is_lowercase) && is_switch(self.text)
    }

    /// Matches "Pune lag 200ms" or "Lima CRDT", but not "Lease Holder".
    fn has_other_setting(&self) -> bool {
        let parts = Vec::from_iter(self.text.split([' ', ':']));
        parts.iter().enumerate().any(|(index, word)| {
            let is_capitalized = word.starts_with(char::is_uppercase)
                && word.chars().skip(1).all(char::is_lowercase);
            let unit = word.trim_start_matches(is_digit);
            let has_number =
                unit.len() < word.len() || index > 0 && parts[index - 1].chars().all(is_digit);
            let is_unit = keywords::UNITS
                .iter()
                .any(|(units, _)| units.contains(&unit));
            has_number && is_unit
                || !is_capitalized && is_in_list(word.trim_end_matches(is_digit), OTHER_SETTINGS)
        })
    }

    /// Matches "using" in "B, C, using raft". But "C" in "B, C raft" is a name.
    fn introduces_setting(&self) -> bool {
        self.touches_a_setting
            && (self.is_oddly_lowercase() || is_in_list(self.last_word(), INTRODUCERS))
    }

    fn last_word(&self) -> &str {
        self.text.rsplit(' ').next().unwrap_or_default()
    }

    /// Matches "postgresql" or "C etcd", unless it is the first name.
    fn is_preset(&self) -> bool {
        let last = self.last_word().to_lowercase();
        !self.first_in_list.to_lowercase().contains(&last)
            && last.len() > 3
            && (is_in_list(&last, &["postgres", "mongo", "redis"]) || Preset::named(&last).is_ok())
    }
}

/// Matches "F1-F4", "F1..4", "A–E" or "…". But "db1-2", "eu-1" and "N1-1" are names.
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
