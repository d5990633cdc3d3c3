//! A template has a control character for each placeholder: a hole. Each hole has a number.

use std::fmt::{Display, Write};

/// The hole with the number 0. `text_macros` writes the same.
const FIRST_HOLE: u8 = 0x10;
/// How many numbers there are.
pub const HOLES_MAX: usize = 16;

/// The hole with this number, which is below [`HOLES_MAX`].
pub fn hole(number: usize) -> char {
    char::from(FIRST_HOLE + (number % HOLES_MAX) as u8)
}

/// The number of a hole. `None` for any other character.
pub fn number(character: char) -> Option<usize> {
    let number = (character as usize).checked_sub(FIRST_HOLE.into());
    number.filter(|number| *number < HOLES_MAX)
}

/// The template for a text with `{placeholders}`, and their names. The holes are numbered in their order.
pub fn read(text: &str) -> (String, Vec<&str>) {
    let mut pieces = text.split('{');
    let mut template = pieces.next().unwrap_or_default().to_owned();
    let mut names = Vec::new();
    for piece in pieces {
        match piece.split_once('}') {
            Some((name, after)) => {
                template.push(hole(names.len()));
                template += after;
                names.push(name);
            }
            None => template.extend(["{", piece]),
        }
    }
    (template, names)
}

/// The text with each argument in the holes of its number. What an argument contains stays as it is.
pub(super) fn fill(template: &str, arguments: &[&dyn Display]) -> String {
    let mut text = String::with_capacity(template.len() + 12 * arguments.len());
    let mut start = 0;
    for (at, byte) in template.bytes().enumerate() {
        if let Some(argument) = number(byte.into()).and_then(|number| arguments.get(number)) {
            let _ = write!(text, "{}{argument}", &template[start..at]);
            start = at + 1;
        }
    }
    text + &template[start..]
}

/// The template with its holes numbered in their order, as [`read`] makes it, and the number that each hole had.
pub(super) fn in_order(template: &str) -> (String, Vec<usize>) {
    let mut numbers = Vec::new();
    let renumbered = template.chars().map(|character| match number(character) {
        Some(number) => {
            numbers.push(number);
            hole(numbers.len() - 1)
        }
        None => character,
    });
    (renumbered.collect(), numbers)
}
