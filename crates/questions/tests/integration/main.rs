//! Tests of the questions, as students and teachers get them. They are one program, because each program takes time to link.

mod brute_force;
mod files;
mod golden;
mod guessing;
mod names;
mod runs;

use std::sync::LazyLock;

use questions::{Question, QuestionKind};
use serde_json::Value as Json;

const SEEDS: u64 = 1_000;

/// The questions of a kind for the first [`SEEDS`] seeds, each with its facts as JSON has them.
fn all(kind: QuestionKind) -> &'static [(Question, Json)] {
    static ALL: LazyLock<[Vec<(Question, Json)>; 4]> = LazyLock::new(|| {
        QuestionKind::ALL.map(|kind| Vec::from_iter((0..SEEDS).map(|seed| with_facts(kind, seed))))
    });
    &ALL[kind as usize]
}

fn with_facts(kind: QuestionKind, seed: u64) -> (Question, Json) {
    let question = Question::new(kind, seed);
    let facts = serde_json::to_value(&question.facts).expect("plain data");
    (question, facts)
}

fn number(json: &Json) -> usize {
    json.as_u64().expect("a number") as usize
}

fn list(json: &Json) -> &[Json] {
    json.as_array().expect("a list")
}

/// The numbers that a text names.
fn numbers(words: &str) -> Vec<usize> {
    let words = words.split(|it: char| !it.is_ascii_digit());
    words.filter_map(|word| word.parse().ok()).collect()
}
