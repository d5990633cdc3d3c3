//! Templates: texts in which each `{placeholder}` is replaced by a *hole*, a control character that encodes a number.
//!
//! So "{who} reads {key}." becomes "\x10 reads \x11.", and a template does not depend on the names of its placeholders.

use std::fmt::{Display, Write};

/// The hole with the number 0. `text_macros` writes the same.
const FIRST_HOLE: u8 = 0x10;
/// How many different holes there are.
pub const HOLES_MAX: usize = 16;

/// The hole with this number, which is below [`HOLES_MAX`].
pub(crate) fn hole(number: usize) -> char {
    char::from(FIRST_HOLE + (number % HOLES_MAX) as u8)
}

/// The number of a hole. `None` for any other character.
pub(crate) fn hole_number(character: char) -> Option<usize> {
    let number = (character as usize).checked_sub(FIRST_HOLE.into());
    number.filter(|number| *number < HOLES_MAX)
}

/// Converts a text with `{placeholders}` to a template, and returns their names too. The holes are numbered in order.
pub fn parse(text: &str) -> (String, Vec<&str>) {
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

/// Replaces each hole with the argument of its number. Holes within an argument stay as they are.
pub(super) fn fill(template: &str, arguments: &[&dyn Display]) -> String {
    // The capacity is a guess of 12 bytes for each argument.
    let mut text = String::with_capacity(template.len() + 12 * arguments.len());
    let mut start = 0;
    for (offset, byte) in template.bytes().enumerate() {
        if let Some(argument) = hole_number(byte.into()).and_then(|number| arguments.get(number)) {
            let literal = &template[start..offset];
            push_joined(&mut text, literal);
            let argument_start = text.len();
            let _ = write!(text, "{argument}");
            // As in `push_joined`, no space stays between two Chinese (Han) characters.
            let follows_han_and_space =
                (literal.strip_suffix(' ')).is_some_and(|before| before.ends_with(is_han));
            if follows_han_and_space && text[argument_start..].starts_with(is_han) {
                text.remove(argument_start - 1);
            }
            start = offset + 1;
        }
    }
    push_joined(&mut text, &template[start..]);
    text
}

/// Appends `piece`, without its leading space if that would stand between two Chinese characters. A Chinese template
/// has spaces around its holes, for Latin names.
fn push_joined(text: &mut String, piece: &str) {
    let joined = piece
        .strip_prefix(' ')
        .filter(|rest| rest.starts_with(is_han) && text.ends_with(is_han));
    text.push_str(joined.unwrap_or(piece));
}

fn is_han(character: char) -> bool {
    ('\u{4e00}'..='\u{9fff}').contains(&character)
}

/// The template with its holes numbered in their order, as [`parse`] makes it, and the number that each hole had.
pub(super) fn renumber_holes(template: &str) -> (String, Vec<usize>) {
    let mut numbers = Vec::new();
    let renumbered = template
        .chars()
        .map(|character| match hole_number(character) {
            Some(number) => {
                numbers.push(number);
                hole(numbers.len() - 1)
            }
            None => character,
        });
    (renumbered.collect(), numbers)
}
