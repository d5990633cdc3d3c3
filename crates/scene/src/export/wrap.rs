//! Breaks the words around a picture into lines, also in scripts that have no spaces.

use text::language::is_square;

use crate::shapes::label::{Face, width};

/// No line begins with one of these.
const CLOSING: &str = "。，、；：！？）」』》】”’…ー.,;:!?)";
/// No line ends with one of these.
const OPENING: &str = "（「『《【“‘(";

/// `text` in lines that are at most `room` pixels wide. A line ends at a space, or beside a Chinese, Japanese or Korean
/// character. A word that is wider than a line is divided.
pub fn wrap(text: &str, face: Face, size: f64, room: f64) -> Vec<String> {
    let mut lines = Vec::new();
    let mut line = String::new();
    // The last place at which the line may end.
    let mut end = 0;
    for next in text.chars() {
        let last = line.chars().next_back().unwrap_or(' ');
        if next.is_whitespace() {
            line.extend((last != ' ').then_some(' '));
            continue;
        }
        let is_joined = CLOSING.contains(next) || OPENING.contains(last);
        if last == ' ' || (is_square(last) || is_square(next)) && !is_joined {
            end = line.len();
        }
        let before = line.len();
        line.push(next);
        if before > 0 && width(&line, face, size) > room {
            let rest = line.split_off(if end > 0 { end } else { before });
            lines.push(line.trim_end().to_owned());
            (line, end) = (rest, 0);
        }
    }
    lines.extend((!line.is_empty()).then(|| line.trim_end().to_owned()));
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    fn within_five_squares(text: &str) -> Vec<String> {
        wrap(text, Face::Plain, 10.0, 50.0)
    }

    #[test]
    fn words_stay_whole_unless_they_are_wider_than_a_line() {
        assert_eq!(
            within_five_squares(" one  two\nthree "),
            ["one two", "three"]
        );
        assert_eq!(within_five_squares("a mmmmmmm"), ["a", "mmmmm", "mm"]);
        assert!(within_five_squares(" ").is_empty());
    }

    #[test]
    fn chinese_wraps_and_its_punctuation_stays_with_its_words() {
        assert_eq!(
            within_five_squares("她看到旧值。然后「再读」Alice"),
            ["她看到旧", "值。然后", "「再读」", "Alice"]
        );
    }
}
