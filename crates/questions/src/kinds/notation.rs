//! Draws the histories in the lessons, which are written in the notation of textbooks, as [`lanes`].
//!
//! ```text
//! sequential 2,1
//! Alice: W(x)a---
//! Bob:             R(x)NIL
//! ```
//!
//! `W(x)a` writes a to x, and `R(x)NIL` reads the initial value. Each character is a unit of time, so dashes prolong an operation.
//!
//! The first line names the strongest consistency model that the history satisfies, and then some operations, numbered from 1 in
//! reading order. For "linearizable" and "sequential", they are the order that explains the history: here Bob's read, and then
//! Alice's write. For the weaker models, they are the surprising reads.

use super::consistency::fits_choice;
use super::lanes::{self, END_TIME, Marks, Operation};
use crate::Illustration;

/// From the strongest, like the choices of a consistency question.
const MODELS: [&str; 4] = ["linearizable", "sequential", "causal", "eventual"];
const VALUES: [&str; 4] = ["NIL", "a", "b", "c"];
/// The column at which time begins.
const MARGIN: usize = "Alice: ".len();

/// Parses and draws a history. `None` if it is malformed, or if the claim in its first line is false.
pub fn textbook_history(text: &str) -> Option<Illustration> {
    let (claim, rows) = text.split_once('\n')?;
    let (model, numbers) = claim.split_once(' ')?;
    let (mut names, mut history) = (Vec::new(), Vec::new());
    for (person, row) in rows.lines().enumerate() {
        let (name, lane) = row.split_at_checked(MARGIN)?;
        names.push(name.trim_end_matches([':', ' ']));
        for (begins, _) in lane.match_indices(['W', 'R']) {
            let bar = lane[begins..].split(' ').next()?;
            history.push(parse_operation(person, begins, bar)?);
        }
    }
    let parse_index = |number: &str| {
        let index = number.parse::<usize>().ok()?.checked_sub(1)?;
        (index < history.len()).then_some(index)
    };
    let marked: Vec<usize> = numbers.split(',').map(parse_index).collect::<Option<_>>()?;
    let in_real_time = model == "linearizable";
    let marks = match model {
        "linearizable" => {
            explains(&history, &marked, in_real_time).then_some(Marks::Linearization(&marked))?
        }
        "sequential" => {
            explains(&history, &marked, in_real_time).then_some(Marks::Order(&marked))?
        }
        _ => Marks::Anomalies(&marked),
    };
    // The description for screen readers is the rows without their dashes.
    let words = rows.split([' ', '-', '\n']).filter(|word| !word.is_empty());
    let picture = Illustration::new(Vec::from_iter(words).join(" "));
    let model_index = MODELS.iter().position(|known| *known == model)?;
    let is_strongest_model = fits_choice(&history, model_index);
    is_strongest_model.then(|| lanes::draw_lanes(picture, &history, marks, &names, label))
}

/// Parses a bar such as `W(x)a---`.
fn parse_operation(person: usize, begins: usize, bar: &str) -> Option<Operation> {
    let (call, value) = bar.trim_end_matches('-').split_once(')')?;
    Some(Operation {
        person,
        writes: call.starts_with('W'),
        key: call.chars().last()?,
        value: VALUES.iter().position(|known| *known == value)?,
        begins,
        ends: Some(begins + bar.len()).filter(|ends| *ends <= END_TIME)?,
    })
}

fn label(operation: Operation) -> String {
    let letter = if operation.writes { 'W' } else { 'R' };
    format!("{letter}({}){}", operation.key, VALUES[operation.value])
}

/// Whether `order` has all operations, each read returns the last write before it, and no operation comes after one that began
/// after it had ended. Without `in_real_time`, the last rule applies only among the operations of one person.
fn explains(history: &[Operation], order: &[usize], in_real_time: bool) -> bool {
    let ordered = Vec::from_iter(order.iter().map(|index| history[*index]));
    let is_valid_at = |step: usize| {
        let (op, mut before) = (ordered[step], ordered[..step].iter());
        let last_write = (before.clone()).rfind(|earlier| earlier.writes && earlier.key == op.key);
        let is_misplaced = before.any(|earlier| {
            (in_real_time || earlier.person == op.person) && op.ends < earlier.begins
        });
        !is_misplaced && (op.writes || op.value == last_write.map_or(0, |write| write.value))
    };
    (0..history.len()).all(|index| order.contains(&index)) && (0..order.len()).all(is_valid_at)
}
