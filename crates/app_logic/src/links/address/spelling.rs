//! Matches what somebody has typed in a URL to a known name, ignoring case, spaces and punctuation.

use text::address::percent_decode;

/// Other spellings of a name: a label from the screen or a word from a scenario's text, as [`folded`] returns it, and then the
/// name that a URL uses. For example, the label "Write W" stands for `w`.
const ALIASES: [(&str, &str); 21] = [
    ("copies", "n"),
    ("copiesn", "n"),
    ("writew", "w"),
    ("readr", "r"),
    ("asynchronous", "async"),
    ("semisynchronous", "semi-sync"),
    ("synchronous", "sync"),
    ("quorum", "majority"),
    ("theleadercrashes", "leader-crashes"),
    ("aleadercrashes", "leader-crashes"),
    ("acopylosesitsdisk", "leader-crashes"),
    ("afollowerisdown", "follower-down"),
    ("acopyisdown", "follower-down"),
    ("onepayment", "nothing-fails"),
    ("thenetworksplits", "network-splits"),
    ("twopayatonce", "two-pay"),
    ("bobreadstwice", "two-reads"),
    ("carolreadsachat", "chat"),
    ("livetraffic", "live"),
    ("allmodes", "modes"),
    ("howoften", "often"),
];

/// A text in lower case, without spaces, dashes and similar separators.
pub(super) fn folded(text: &str) -> String {
    join_words(&percent_decode(text).unwrap_or_default(), "")
}

/// The words of a text in lower case, with `separator` between them.
pub(super) fn join_words(text: &str, separator: &str) -> String {
    let words =
        text.split(|character: char| character.is_whitespace() || "+-_,/‐‑–—".contains(character));
    Vec::from_iter(words.filter(|word| !word.is_empty()))
        .join(separator)
        .to_ascii_lowercase()
}

/// The name in `all` that a text spells, if any.
pub(super) fn match_name(text: &str, all: &[&'static str]) -> Option<&'static str> {
    let text = folded(text);
    let is_meant = |name: &&str| {
        let without_dashes = name.bytes().filter(|byte| *byte != b'-');
        without_dashes.eq(text.bytes()) || ALIASES.contains(&(&text, name))
    };
    all.iter().copied().find(is_meant)
}
