//! Teachers keep keys and links. If these tests fail, a seed of version 1 has become another question.

use std::fmt::Write;

use expect_test::expect_file;
use questions::{ClassPlan, Question, QuestionAddress, QuestionKind, SEED_MAX};
use serde_json::Value as Json;

use crate::{all, with_facts};

fn line((question, facts): &(Question, Json)) -> String {
    let choices = Vec::from_iter(question.choices.iter().map(|it| it.words.as_str())).join(" | ");
    format!(
        "{} {}: {choices}; key {}; {facts}\n",
        question.kind.name(),
        question.seed,
        question.key
    )
}

#[test]
fn a_seed_of_version_1_gives_the_same_question_for_ever() {
    let mut golden = String::new();
    for kind in QuestionKind::ALL {
        golden.extend([0, 1, 2, 3, SEED_MAX].map(|seed| line(&with_facts(kind, seed))));
        let bytes = all(kind).iter().flat_map(|it| line(it).into_bytes());
        let fnv = bytes.fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
            (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3)
        });
        writeln!(golden, "{} 0..1000: {fnv:016x}", kind.name()).unwrap();
    }
    let plan = ClassPlan {
        title: String::new(),
        kinds: QuestionKind::ALL.to_vec(),
        each: 2,
        seed: 7,
    };
    for variant in plan.variants(&["Zoë", "Variant 1", "Zoë"].map(String::from)) {
        let seeds = Vec::from_iter(variant.questions.iter().map(|it| it.seed));
        writeln!(golden, "{}: {seeds:?}", variant.student).unwrap();
    }
    expect_file!["../golden/version-1.txt"].assert_eq(&golden);
}

#[test]
fn an_address_names_a_kind_and_a_seed() {
    let read = |fragment| QuestionAddress::read(fragment, 5).map(|it| it.to_string());
    assert_eq!(read("practice").unwrap(), "practice?kind=all&seed=5");
    assert_eq!(
        read("practice?seed=7&version=1&kind=read").unwrap(),
        "practice?kind=read&seed=7"
    );
    for bad in [
        "kind=reed",
        "seed=-1",
        "seed=9007199254740992",
        "version=2",
        "sead=1",
    ] {
        let error = QuestionAddress::read(&format!("practice?{bad}"), 5).unwrap_err();
        assert!(
            error.starts_with(&format!("\"{bad}\" is not allowed: ")),
            "{error}"
        );
    }
    let last = QuestionAddress {
        kind: None,
        seed: SEED_MAX,
    };
    assert_eq!(
        last.question(),
        Question::new(QuestionKind::Promise, SEED_MAX)
    );
    assert_eq!(last.next().question(), Question::new(QuestionKind::Read, 0));
}
