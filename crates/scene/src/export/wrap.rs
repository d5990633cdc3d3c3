//! Line wrapping for the text around a picture, also in scripts that have no spaces.

use text::language::is_full_width;

use crate::shapes::label::{Face, width};

/// No line begins with one of these.
const CLOSING: &str = "。，、；：！？）」』》】”’…ー.,;:!?)";
/// No line ends with one of these.
const OPENING: &str = "（「『《【“‘(";

/// Wraps `text` into lines of at most `width_max` pixels. A line ends at a space, or beside a Chinese, Japanese or Korean
/// character. A word that is wider than a line is divided.
pub fn wrap(text: &str, face: Face, font_size: f64, width_max: f64) -> Vec<String> {
    let mut lines = Vec::new();
    let mut line = String::new();
    // The byte offset of the last point at which the line may break.
    let mut break_at = 0;
    for next in text.chars() {
        let previous = line.chars().next_back().unwrap_or(' ');
        if next.is_whitespace() {
            if previous != ' ' {
                line.push(' ');
            }
            continue;
        }
        let forbids_break = CLOSING.contains(next) || OPENING.contains(previous);
        let is_beside_cjk = is_full_width(previous) || is_full_width(next);
        if previous == ' ' || (is_beside_cjk && !forbids_break) {
            break_at = line.len();
        }
        let old_len = line.len();
        line.push(next);
        if old_len > 0 && width(&line, face, font_size) > width_max {
            let rest = line.split_off(if break_at > 0 { break_at } else { old_len });
            lines.push(line.trim_end().to_owned());
            (line, break_at) = (rest, 0);
        }
    }
    if !line.is_empty() {
        lines.push(line.trim_end().to_owned());
    }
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
