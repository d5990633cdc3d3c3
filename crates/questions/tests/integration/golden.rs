//! Teachers keep keys and links. If these tests fail, a seed has become another question.

use std::fmt::Write;

use questions::{
    ClassPlan, ClassSeed, Question, QuestionAddress, QuestionKind, QuestionSeries, QuestionVersion,
    SEED_MAX,
};
use serde_json::Value as Json;

use crate::{all, with_facts};

pub fn line((question, facts): &(Question, Json)) -> String {
    let choices = Vec::from_iter(question.choices.iter().map(|it| it.words.as_str())).join(" | ");
    format!(
        "{} {}: {choices}; key {}; {facts}\n",
        question.kind.name(),
        question.seed,
        question.key
    )
}

fn golden(version: QuestionVersion) -> String {
    let mut golden = String::new();
    for kind in QuestionKind::USUAL {
        golden.extend([0, 1, 2, 3, SEED_MAX].map(|seed| line(&with_facts(version, kind, seed))));
        let bytes = all(version, kind)
            .iter()
            .flat_map(|it| line(it).into_bytes());
        let fnv = bytes.fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
            (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3)
        });
        writeln!(golden, "{} 0..1000: {fnv:016x}", kind.name()).expect("a string grows");
    }
    let plan = ClassPlan {
        list_rules: questions::ListRules::Newest,
        title: String::new(),
        kinds: QuestionKind::USUAL.to_vec(),
        per_kind: 2,
        seed: ClassSeed { version, number: 7 },
    };
    for variant in plan.variants(&["Zoë", "Variant 1", "Zoë"].map(String::from)) {
        let seeds = Vec::from_iter(variant.questions.iter().map(|it| it.seed));
        writeln!(golden, "{}: {seeds:?}", variant.student).expect("a string grows");
    }
    golden
}

#[test]
fn a_seed_of_version_1_gives_the_same_question_for_ever() {
    test_support::assert_released(
        &golden(QuestionVersion::One),
        include_str!("../golden/version-1.txt"),
    );
}

#[test]
fn a_seed_of_version_2_gives_the_same_question_for_ever() {
    test_support::assert_released(
        &golden(QuestionVersion::Two),
        include_str!("../golden/version-2.txt"),
    );
}

#[test]
fn a_seed_of_version_3_gives_the_same_question_for_ever() {
    let usual = QuestionKind::USUAL.map(|kind| (kind, 0));
    let failovers = [0, 1, 2, 95].map(|seed| (QuestionKind::Failover, seed));
    let all = usual.into_iter().chain(failovers);
    let lines = all.map(|(kind, seed)| line(&with_facts(QuestionVersion::Three, kind, seed)));
    test_support::assert_released(
        &String::from_iter(lines),
        include_str!("../golden/version-3.txt"),
    );
}

#[test]
fn the_seed_of_a_class_names_its_version() {
    for (text, version) in [
        ("7", QuestionVersion::One),
        ("v2-7", QuestionVersion::Two),
        ("v3-7", QuestionVersion::Three),
    ] {
        let seed = ClassSeed { version, number: 7 };
        assert_eq!((text.parse(), &*seed.to_string()), (Ok(seed), text));
    }
    for bad in ["", "v2-", "v4-7", "-7", "v2-9007199254740992"] {
        assert!(bad.parse::<ClassSeed>().is_err(), "{bad}");
    }
}

#[test]
fn an_address_names_a_kind_a_seed_and_a_version() {
    let read = |fragment| QuestionAddress::read(fragment, 5).map(|it| it.to_string());
    for (asked, meant) in [
        ("practice", "practice?kind=all&seed=5&version=3"),
        ("practice?kind=read", "practice?kind=read&seed=5&version=3"),
        (
            "practice?chapter=lag",
            "practice?chapter=lag&seed=5&version=3",
        ),
        ("practice?version=1", "practice?kind=all&seed=5"),
        ("practice?kind=read&seed=7", "practice?kind=read&seed=7"),
        (
            "practice?seed=7&version=1&kind=read",
            "practice?kind=read&seed=7",
        ),
        (
            "practice?version=2&seed=7",
            "practice?kind=all&seed=7&version=2",
        ),
    ] {
        assert_eq!(read(asked).unwrap(), meant);
    }
    for bad in [
        "kind=reed",
        "chapter=3",
        "seed=-1",
        "seed=9007199254740992",
        "version=4",
        "sead=1",
    ] {
        let error = QuestionAddress::read(&format!("practice?{bad}"), 5).unwrap_err();
        assert!(
            error.starts_with(&format!("\"{bad}\" is not allowed: ")),
            "{error}"
        );
    }
    let last = QuestionAddress {
        series: QuestionSeries::Usual,
        seed: SEED_MAX,
        is_review: false,
        version: QuestionVersion::Two,
    };
    assert_eq!(
        last.question(),
        Question::new(last.version, QuestionKind::Promise, SEED_MAX)
    );
    assert_eq!(
        last.next().question(),
        Question::new(last.version, QuestionKind::Read, 0)
    );
}
