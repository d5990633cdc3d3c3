//! A second judge, which tries everything. It gets the facts and the words of each choice, and shares no code with the first.

use std::collections::BTreeSet;

use questions::{Question, QuestionKind, QuestionVersion, Witness};
use serde::Deserialize;
use serde_json::Value as Json;

use crate::{all, list, number, numbers, of_all_versions};

fn assert_key(question: &Question, is_right: impl Fn(&str) -> bool) {
    let right = question
        .choices
        .iter()
        .enumerate()
        .filter(|(_, it)| is_right(&it.words));
    assert_eq!(
        Vec::from_iter(right.map(|(place, _)| place)),
        [question.key],
        "seed {}",
        question.seed
    );
    for (place, choice) in question.choices.iter().enumerate() {
        assert!(place == question.key || choice.evidence.proof.is_some());
    }
}

/// All ways to take `size` of `count` things.
fn subsets(count: usize, size: usize) -> Vec<BTreeSet<usize>> {
    let sets = (0..1_u32 << count).filter(|bits| bits.count_ones() as usize == size);
    sets.map(|bits| (0..count).filter(|it| (bits >> it) & 1 == 1).collect())
        .collect()
}

fn results(store: &Json) -> BTreeSet<usize> {
    let mut results = BTreeSet::new();
    let copies = list(&store["copies"]);
    for arrived in (0..=copies.len()).flat_map(|size| subsets(copies.len(), size)) {
        let version = |place: &usize| match &copies[*place]["coming"] {
            Json::Number(_) if arrived.contains(place) => number(&copies[*place]["coming"]),
            _ => number(&copies[*place]["version"]),
        };
        for asked in subsets(copies.len(), number(&store["r"])) {
            if asked.iter().all(|place| copies[*place]["is_down"] == false) {
                results.extend(
                    asked
                        .iter()
                        .map(version)
                        .max()
                        .map(|it| number(&store["values"][it])),
                );
            }
        }
    }
    results
}

#[test]
fn the_key_of_a_read_is_all_that_any_quorum_returns() {
    for (question, store) in of_all_versions(QuestionKind::Read) {
        let results = results(store);
        assert_key(question, |words| {
            BTreeSet::from_iter(numbers(words)) == results
        });
        // The evidence is about a value on which the choice errs.
        for (place, choice) in question.choices.iter().enumerate() {
            let value = numbers(&choice.evidence.words)[0];
            let has_run = matches!(choice.evidence.proof, Some(Witness::Run(_)));
            assert_eq!(has_run, results.contains(&value));
            assert_eq!(
                numbers(&choice.words).contains(&value) == has_run,
                place == question.key
            );
        }
    }
}

#[test]
fn the_key_of_quorums_alone_holds_for_all_sets_of_copies() {
    for (question, facts) in of_all_versions(QuestionKind::Quorum) {
        let n = number(&facts["n"]);
        assert_key(question, |words| {
            let [writes, reads] = [0, 1].map(|place| subsets(n, numbers(words)[place]));
            list(&facts["needs"]).iter().all(|need| {
                let failed = || subsets(n, number(&need["copies"])).into_iter();
                match need["need"].as_str().unwrap() {
                    "fresh_reads" => writes
                        .iter()
                        .all(|w| reads.iter().all(|r| !w.is_disjoint(r))),
                    "writes_without" => {
                        failed().all(|down| writes.iter().any(|w| w.is_disjoint(&down)))
                    }
                    "reads_without" => {
                        failed().all(|down| reads.iter().any(|r| r.is_disjoint(&down)))
                    }
                    "survives_loss_of" => {
                        failed().all(|lost| writes.iter().all(|w| !w.is_subset(&lost)))
                    }
                    other => panic!("{other}"),
                }
            })
        });
    }
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
struct Operation {
    person: u8,
    writes: bool,
    key: char,
    value: u8,
    begins: u8,
    ends: u8,
}

type Precedes<'a> = &'a dyn Fn(Operation, Operation) -> bool;

fn is_legal(order: &[Operation], precedes: Precedes) -> bool {
    let mut memory = [0; 2];
    order.iter().enumerate().all(|(place, it)| {
        let cell = &mut memory[usize::from(it.key == 'y')];
        if it.writes {
            *cell = it.value;
        }
        *cell == it.value && order[place..].iter().all(|later| !precedes(*later, *it))
    })
}

fn has_order(all: &mut [Operation], fixed: usize, precedes: Precedes) -> bool {
    is_legal(&all[..fixed], precedes)
        && (fixed == all.len()
            || (fixed..all.len()).any(|next| {
                all.swap(fixed, next);
                let has = has_order(all, fixed + 1, precedes);
                all.swap(fixed, next);
                has
            }))
}

fn in_time(one: Operation, other: Operation) -> bool {
    one.ends < other.begins
}

fn in_session(one: Operation, other: Operation) -> bool {
    one.person == other.person && in_time(one, other)
}

fn happened_before(all: &[Operation], one: Operation, other: Operation) -> bool {
    let mut reached = Vec::new();
    let mut left = vec![one];
    while let Some(from) = left.pop() {
        for to in all {
            let is_read = from.writes && !to.writes && (from.key, from.value) == (to.key, to.value);
            if (is_read || in_session(from, *to)) && !reached.contains(to) {
                reached.push(*to);
                left.push(*to);
            }
        }
    }
    reached.contains(&other)
}

fn view(all: &[Operation], person: u8) -> Vec<Operation> {
    all.iter()
        .copied()
        .filter(|it| it.writes || it.person == person)
        .collect()
}

/// Whether it is linearizable, sequential and causal.
fn models(all: &[Operation]) -> [bool; 3] {
    let causes = |one, other| happened_before(all, one, other);
    [
        has_order(&mut all.to_vec(), 0, &in_time),
        has_order(&mut all.to_vec(), 0, &in_session),
        (0..3).all(|person| has_order(&mut view(all, person), 0, &causes)),
    ]
}

#[test]
#[ignore = "slow"]
fn the_key_of_a_history_follows_from_all_orders_and_each_proof_holds() {
    for (question, facts) in of_all_versions(QuestionKind::Consistency) {
        let all = Vec::<Operation>::deserialize(&facts["operations"]).unwrap();
        let [linearizable, sequential, causal] = models(&all);
        assert_key(question, |words| match words {
            "Linearizable" => linearizable,
            "Sequential, not linearizable" => sequential && !linearizable,
            "Causal, not sequential" => causal && !sequential,
            "Not even causal" => !causal,
            other => panic!("{other}"),
        });
        let at = |places: &Vec<usize>| Vec::from_iter(places.iter().map(|place| all[*place]));
        let causes = |one, other| happened_before(&all, one, other);
        let is_all_of = |order: &[Operation], all: &[Operation]| {
            order.len() == all.len() && all.iter().all(|it| order.contains(it))
        };
        for (place, choice) in question.choices.iter().enumerate() {
            let holds = match choice.evidence.proof.as_ref().unwrap() {
                Witness::Witness(places) => {
                    // It fails by itself, and not because a value lacks its write.
                    let part = at(places);
                    let is_written = |read: &Operation| {
                        part.iter().any(|it| it.writes && it.value == read.value)
                    };
                    let is_whole = part.iter().all(|it| it.value == 0 || is_written(it));
                    is_whole && !models(&part)[place.min(2)]
                }
                Witness::Orders(orders) if question.key == 2 => {
                    all.iter().filter(|it| !it.writes).all(|read| {
                        let mut orders = orders.iter().map(at);
                        orders.any(|order| {
                            is_all_of(&order, &view(&all, read.person)) && is_legal(&order, &causes)
                        })
                    })
                }
                Witness::Orders(orders) => {
                    let precedes = [in_time, in_session][question.key];
                    is_all_of(&at(&orders[0]), &all) && is_legal(&at(&orders[0]), &precedes)
                }
                other => panic!("{other:?}"),
            };
            assert!(holds, "seed {}: {}", question.seed, choice.words);
        }
    }
}

#[test]
fn all_histories_of_version_2_have_one_size_and_no_lane_alone_rules_out_causal() {
    for (question, facts) in all(QuestionVersion::Two, QuestionKind::Consistency) {
        let all = Vec::<Operation>::deserialize(&facts["operations"]).unwrap();
        let people = BTreeSet::from_iter(all.iter().map(|it| it.person));
        assert_eq!((all.len(), people.len()), (6, 3));
        for person in people {
            // The writes of the others may come at any moment.
            let own = |one: Operation, other| one.person == person && in_session(one, other);
            assert!(
                has_order(&mut view(&all, person), 0, &own),
                "seed {}",
                question.seed
            );
        }
        // "Not even causal" takes as many operations to prove as "not sequential" does in a causal history.
        if question.key >= 2 {
            let proof = &question.choices[question.key - 1].evidence.proof;
            assert!(
                matches!(proof, Some(Witness::Witness(places)) if places.len() >= 4),
                "seed {}",
                question.seed
            );
        }
    }
}

/// The weakest meaning of "causal" (Bouajjani et al., 2017): no read returns a write that one of its causes has replaced.
#[test]
fn a_history_of_version_2_that_is_not_even_causal_is_so_under_the_weakest_definition() {
    for (question, facts) in all(QuestionVersion::Two, QuestionKind::Consistency) {
        let all = Vec::<Operation>::deserialize(&facts["operations"]).unwrap();
        let is_replaced = |read: &Operation| {
            let writes = || all.iter().filter(|it| it.writes && it.key == read.key);
            let source = writes().find(|it| it.value == read.value);
            writes().any(|newer| {
                happened_before(&all, *newer, *read)
                    && source.is_none_or(|it| happened_before(&all, *it, *newer))
            })
        };
        let is_broken = all.iter().filter(|it| !it.writes).any(is_replaced);
        assert_eq!(is_broken, question.key == 3, "seed {}", question.seed);
    }
}

/// Plays the steps with a set of keys for each copy and each person, as Terry et al. define the guarantees.
fn broken_guarantees(steps: &[Json]) -> BTreeSet<&'static str> {
    let mut broken = BTreeSet::new();
    let [mut copies, mut written, mut seen]: [[BTreeSet<&str>; 3]; 3] = Default::default();
    let mut before_write = std::collections::BTreeMap::new();
    for step in steps {
        let (person, key) = (
            number(&step["person"]),
            step["key"].as_str().expect("a key"),
        );
        let copy = &mut copies[number(&step["copy"])];
        if step["action"] == "read" {
            assert_eq!(copy.contains(key), step["value"] != 0);
            if copy.contains(key) {
                seen[person].insert(key);
                continue;
            }
            broken.extend(written[person].contains(key).then_some("Read your writes"));
            broken.extend(seen[person].contains(key).then_some("Monotonic reads"));
            continue;
        }
        if step["action"] == "write" {
            before_write.insert(key, (written[person].clone(), seen[person].clone()));
            written[person].insert(key);
        }
        let (own, read) = &before_write[key];
        broken.extend((!own.is_subset(copy)).then_some("Monotonic writes"));
        broken.extend((!read.is_subset(copy)).then_some("Writes follow reads"));
        copy.insert(key);
    }
    broken
}

#[test]
fn the_key_of_a_run_on_keys_is_the_only_guarantee_that_breaks() {
    for (question, facts) in all(QuestionVersion::One, QuestionKind::Promise) {
        let broken = broken_guarantees(list(&facts["steps"]));
        assert_key(question, |words| broken.contains(words));
    }
}
