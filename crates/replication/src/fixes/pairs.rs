//! Combines two changes, for a promise that neither of them keeps alone.

use serde_json::Value as Json;
use text::language::uncapitalised;
use text::tr;

use super::Finding;
use super::{Fix, data};
use crate::primitives::ordered::sort_by_key;

/// How many pairs are offered for a promise.
pub(super) const PAIRS_OFFERED: usize = 2;
/// How many pairs are tried. Most fail within a few runs.
const PAIRS_TRIED: usize = 40;

/// All pairs that fit together, the most likely last. `halves` are the single changes in the order of the
/// data, each with what is known about it.
pub(super) fn of(halves: &[(Finding, Fix)]) -> Vec<Fix> {
    let mut pairs = Vec::new();
    for (later, (found, second)) in halves.iter().enumerate() {
        for (earlier, (also_found, first)) in halves[..later].iter().enumerate() {
            // A change that helps by luck is more likely to help in a pair than one that does not
            // help at all.
            let hopeless = [found, also_found].map(|found| u64::from(*found != Finding::Luck));
            let rank = (hopeless.iter().sum(), (earlier + later) as u64);
            pairs.extend(both(first, second).map(|fix| (rank, fix)));
        }
    }
    sort_by_key(&mut pairs, |(rank, _)| *rank);
    pairs.truncate(PAIRS_TRIED);
    pairs.into_iter().rev().map(|(_, fix)| fix).collect()
}

/// Both changes as one; `None` if they give one place two values.
fn both(one: &Fix, other: &Fix) -> Option<Fix> {
    // The name lists them in the order of the data: first where a write must be stored, then which replica
    // leads next.
    let (one, other) = if place(one) <= place(other) {
        (one, other)
    } else {
        (other, one)
    };
    let mut added = other.changes.clone();
    added.retain(|change| !one.changes.contains(change));
    let is_taken = |pointer: &str| one.changes.iter().any(|it| overlap(&it.0, pointer));
    if added.iter().any(|it| is_taken(&it.0)) {
        return None;
    }

    Some(Fix {
        id: format!("{}+{}", one.id, other.id),
        name: tr!(
            "{one}, and {other}",
            one = one.name,
            other = uncapitalised(&other.name)
        ),
        why: tr!(
            "Neither is enough alone. {one} {other}",
            one = one.why,
            other = other.why
        ),
        changes: [one.changes.clone(), added].concat(),
    })
}

/// Whether one of two JSON pointers leads to the other, or into it.
fn overlap(one: &str, other: &str) -> bool {
    let leads_into = |from: &str, to: &str| {
        let rest = to.strip_prefix(from);
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    leads_into(one, other) || leads_into(other, one)
}

fn place(fix: &Fix) -> Option<usize> {
    let data = data();
    let known = data["fixes"].as_array().map(Vec::as_slice)?;
    known
        .iter()
        .position(|entry: &Json| entry["id"] == fix.id.as_str())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn fix(id: &str, name: &str, changes: &[(&str, Json)]) -> Fix {
        let changes = changes.iter().cloned();
        Fix {
            id: id.to_owned(),
            name: name.to_owned(),
            why: format!("{id} helps."),
            changes: changes
                .map(|(place, value)| (place.to_owned(), value))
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
        let pair = both(&elect, &quorum).unwrap();
        assert_eq!(pair.id, "quorum+majority_promotion");
        let name = "Wait for a majority, and let a majority choose the next leader";
        assert_eq!(pair.name, name);
        let why = "Neither is enough alone. quorum helps. majority_promotion helps.";
        assert_eq!(pair.why, why);
        let changes = [ack, promotion].map(|(place, value)| (place.to_owned(), value));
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
        assert_eq!(both(&ack, &inside), None);
        assert_eq!(both(&inside, &ack), None);
        let policy = |policy: &str| fix(policy, "x", &[("/reads/policy", json!(policy))]);
        assert_eq!(both(&policy("any"), &policy("leader")), None);
        let path = fix("path", "x", &[("/reads/path", json!(1))]);
        assert!(both(&policy("any"), &path).is_some());
    }

    #[test]
    fn those_that_help_by_luck_are_tried_first() {
        let one = |place: &str| fix(place, place, &[(place, json!(1))]);
        let (a, b, c) = (one("/a"), one("/b"), one("/c"));
        let halves = [(Finding::Broken, a), (Finding::Luck, b), (Finding::Luck, c)];
        let mut ids: Vec<String> = of(&halves).into_iter().map(|fix| fix.id).collect();
        ids.reverse();
        assert_eq!(ids, ["/b+/c", "/a+/b", "/a+/c"]);
    }
}
