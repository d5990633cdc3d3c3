//! The generators of each kind of question, and the names and helpers that they share.
//! Each draws the correct choice and random facts that fit it, and then builds the texts and pictures.

pub mod consistency;
mod lanes;
pub mod notation;
pub mod played;
pub mod promise;
pub mod quorum;
pub mod read;

use serde::Serialize;
use text::language::tr_in;
use text::msg;

use crate::DefinedTerm;

/// How many choices a question has.
pub const CHOICES: usize = 4;
const PEOPLE: [&str; 3] = [
    msg!(context: "name of a person or a city", "Mia"),
    msg!(context: "name of a person or a city", "Noah"),
    msg!(context: "name of a person or a city", "Zoe"),
];
/// The names of the replicas, which questions call copies.
const COPIES: [&str; 7] = [
    msg!(context: "name of a person or a city", "Oslo"),
    msg!(context: "name of a person or a city", "Lima"),
    msg!(context: "name of a person or a city", "Pune"),
    msg!(context: "name of a person or a city", "Kobe"),
    msg!(context: "name of a person or a city", "Baku"),
    msg!(context: "name of a person or a city", "Cork"),
    msg!(context: "name of a person or a city", "Suva"),
];
/// The names of the data items.
const KEYS: [char; 3] = ['x', 'y', 'z'];
const DOWN: DefinedTerm = term(
    msg!(context: "technical term", "Down"),
    msg!("A copy that is down does not answer, and no other machine stands in for it."),
);

/// The data that determines the answer, for programs to read as JSON.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Facts(Setting);

/// The situation that a question asks about, for each generator. `Played` is for those whose answer comes from a simulation.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(untagged)]
enum Setting {
    Read(read::StoreSetup),
    Consistency { operations: Vec<lanes::Operation> },
    Quorum(quorum::Needs),
    Played(played::Story),
    Promise { steps: Vec<promise::PromiseStep> },
    PromiseOnSet { steps: Vec<promise::SetStep> },
}

const fn term(name: &'static str, means: &'static str) -> DefinedTerm {
    DefinedTerm { name, means }
}

/// The English names of these copies, as a scenario has them.
fn names(copies: &[usize]) -> Vec<&'static str> {
    copies.iter().map(|copy| COPIES[*copy]).collect()
}

/// Translates the name of a person or a city.
fn display_name(english: &str) -> &str {
    tr_in("name of a person or a city", english)
}

/// The translated names of these copies.
fn display_names(copies: &[usize]) -> Vec<&'static str> {
    names(copies).into_iter().map(display_name).collect()
}

/// The first lines of a leaderless scenario of `count` copies, in the simulator's text format. `w` and `r` are its quorum sizes,
/// and `start` its initial values.
fn scenario_header(title: &str, count: usize, w: usize, r: usize, start: &str) -> String {
    let copies = COPIES[..count].join(", ");
    format!("version 1\ntitle {title}\nleaderless {copies}  w {w}  r {r}\nstart {start}\n")
}
