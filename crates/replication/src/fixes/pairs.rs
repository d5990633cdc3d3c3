//! Combines two fixes (changes of settings), for a promise (a consistency guarantee) that neither of them keeps alone.
//!
//! `fixes.json` is the catalogue of all fixes. A `Finding` says how a fix did alone. `Finding::Luck` means that it worked in some
//! runs.

use text::language::uncapitalised;
use text::tr;

use super::{Finding, Fix, fix_entries, is_inside};
use crate::primitives::ordered::sort_by_key;

/// How many pairs are offered for a promise.
pub(super) const PAIRS_OFFERED: usize = 2;
/// How many pairs are tried. Most fail within a few runs.
const PAIRS_TRIED: usize = 40;

/// The most promising pairs that fit together, the best last. `halves` are the single fixes in the order of `fixes.json`.
pub(super) fn ranked(halves: &[(Finding, Fix)]) -> Vec<Fix> {
    let mut pairs = Vec::new();
    for (later, (second_finding, second)) in halves.iter().enumerate() {
        for (earlier, (first_finding, first)) in halves[..later].iter().enumerate() {
            // A change that helps by luck is more likely to help in a pair than one that does not
            // help at all.
            let penalty = |finding: &Finding| u64::from(*finding != Finding::Luck);
            let penalties = penalty(first_finding) + penalty(second_finding);
            // Among equals, fixes that come earlier in the list go first.
            let rank = (penalties, (earlier + later) as u64);
            pairs.extend(combine(first, second).map(|fix| (rank, fix)));
        }
    }
    sort_by_key(&mut pairs, |(rank, _)| *rank);
    pairs.truncate(PAIRS_TRIED);
    pairs.into_iter().rev().map(|(_, fix)| fix).collect()
}

/// Both changes as one; `None` if they give one field two values.
fn combine(a: &Fix, b: &Fix) -> Option<Fix> {
    // The name lists them in the order of `fixes.json`: first where a write must be stored, then which replica
    // leads next.
    let (first, second) = if catalogue_index(a) <= catalogue_index(b) {
        (a, b)
    } else {
        (b, a)
    };
    let mut added = second.changes.clone();
    added.retain(|change| !first.changes.contains(change));
    let is_taken = |pointer| first.changes.iter().any(|(set, _)| overlap(set, pointer));
    if added.iter().any(|(pointer, _)| is_taken(pointer)) {
        return None;
    }

    Some(Fix {
        id: format!("{}+{}", first.id, second.id),
        name: tr!(
            "{one}, and {other}",
            one = first.name,
            other = uncapitalised(&second.name)
        ),
        why: tr!(
            "Neither is enough alone. {one} {other}",
            one = first.why,
            other = second.why
        ),
        changes: [first.changes.clone(), added].concat(),
    })
}

/// Whether one of two JSON pointers leads to the other, or into it.
fn overlap(a: &str, b: &str) -> bool {
    is_inside(a, b) || is_inside(b, a)
}

fn catalogue_index(fix: &Fix) -> Option<usize> {
    fix_entries().iter().position(|entry| entry["id"] == fix.id)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value as Json, json};

    use super::*;

    fn fix(id: &str, name: &str, changes: &[(&str, Json)]) -> Fix {
        let changes = changes.iter().cloned();
        Fix {
            id: id.to_owned(),
            name: name.to_owned(),
            why: format!("{id} helps."),
            changes: changes
                .map(|(pointer, value)| (pointer.to_owned(), value))
                .collect(),
        }
    }

    #[test]
    fn a_pair_is_named_by_both_in_the_order_of_the_data() {
        let ack = ("/protocol/ack", json!({ "mode": "quorum" }));
        let promotion = ("/protocol/promotion", json!("majority"));
        let quorum = fix("quorum", "Wait for a majority", std::slice::from_ref(&ack));
        let name = "Let a majority choose the next leader";
        let elect = fix("majority_promotion", name, std::slice::from_ref(&promotion));
        let pair = combine(&elect, &quorum).unwrap();
        assert_eq!(pair.id, "quorum+majority_promotion");
        let name = "Wait for a majority, and let a majority choose the next leader";
        assert_eq!(pair.name, name);
        let why = "Neither is enough alone. quorum helps. majority_promotion helps.";
        assert_eq!(pair.why, why);
        let changes = [ack, promotion].map(|(pointer, value)| (pointer.to_owned(), value));
        assert_eq!(pair.changes, changes);
    }

    #[test]
    fn changes_of_the_same_place_do_not_go_together() {
        let ack = fix("sync", "", &[("/protocol/ack", json!({ "mode": "sync" }))]);
        let inside = fix(
            "remote_apply",
            "",
            &[("/protocol/ack/when", json!("applied"))],
        );
        assert_eq!(combine(&ack, &inside), None);
        assert_eq!(combine(&inside, &ack), None);
        let policy = |policy: &str| fix(policy, "x", &[("/reads/policy", json!(policy))]);
        assert_eq!(combine(&policy("any"), &policy("leader")), None);
        let path = fix("path", "x", &[("/reads/path", json!(1))]);
        assert!(combine(&policy("any"), &path).is_some());
    }

    #[test]
    fn those_that_help_by_luck_are_tried_first() {
        let one = |pointer: &str| fix(pointer, pointer, &[(pointer, json!(1))]);
        let (a, b, c) = (one("/a"), one("/b"), one("/c"));
        let halves = [(Finding::Broken, a), (Finding::Luck, b), (Finding::Luck, c)];
        let mut ids: Vec<String> = ranked(&halves).into_iter().map(|fix| fix.id).collect();
        ids.reverse();
        assert_eq!(ids, ["/b+/c", "/a+/b", "/a+/c"]);
    }
}
