//! Names that are written from right to left, as Arabic and Hebrew are.

/// A character without width that is written from left to right.
const LEFT_TO_RIGHT: char = '\u{200e}';

/// Whether a text has characters that are written from right to left, or that turn others round.
pub fn has_rtl(text: &str) -> bool {
    text.chars().any(|char| {
        matches!(
            char,
            '\u{590}'..='\u{8FF}'
                | '\u{200F}'
                | '\u{202A}'..='\u{202E}'
                | '\u{2066}'..='\u{2069}'
                | '\u{FB1D}'..='\u{FDFF}'
                | '\u{FE70}'..='\u{FEFC}'
                | '\u{10800}'..='\u{10FFF}'
                | '\u{1E800}'..='\u{1EFFF}'
        )
    })
}

/// The text with an arrow for each of the two characters that turn all letters after them round.
pub fn without_overrides(text: String) -> String {
    if text.contains(['\u{202d}', '\u{202e}']) {
        text.replace('\u{202d}', "⇒").replace('\u{202e}', "⇐")
    } else {
        text
    }
}

/// The name for a line from left to right. It does not turn round what stands next to it: `x: 1 → 7` would otherwise say
/// "from 7 to 1".
pub fn in_line(name: &str) -> String {
    if !has_rtl(name) {
        return name.to_owned();
    }
    let mut name = without_overrides(name.to_owned());
    name.retain(|letter| !matches!(letter, '\u{202a}'..='\u{202c}' | '\u{2066}'..='\u{2069}'));
    name.push(LEFT_TO_RIGHT);
    name
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_names_that_would_turn_their_neighbours_change() {
        assert_eq!(in_line("price"), "price");
        assert_eq!(in_line("מחיר"), "מחיר\u{200e}");
        assert_eq!(in_line("x\u{202e}yz"), "x⇐yz\u{200e}");
    }
}
