//! Bidirectional text: keeps right-to-left names (Arabic, Hebrew) from reordering the text around them.

/// An invisible character that counts as left-to-right text.
const LEFT_TO_RIGHT_MARK: char = '\u{200e}';

/// Whether a text has right-to-left characters, or Unicode controls that change the direction.
pub fn has_rtl(text: &str) -> bool {
    // The blocks of right-to-left scripts (U+0590 on, U+FB1D on, and the last three), and the controls from U+200F to U+2069.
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

/// Replaces the two direction overrides (U+202D and U+202E) with visible arrows.
pub fn without_overrides(text: String) -> String {
    if text.contains(['\u{202d}', '\u{202e}']) {
        text.replace('\u{202d}', "⇒").replace('\u{202e}', "⇐")
    } else {
        text
    }
}

/// Makes a name safe within a left-to-right line. Without this, a right-to-left name `x` would make `x: 1 → 7` read
/// "from 7 to 1".
pub fn isolate(name: &str) -> String {
    if !has_rtl(name) {
        return name.to_owned();
    }
    let mut name = without_overrides(name.to_owned());
    // Embedding and isolate controls.
    name.retain(|letter| !matches!(letter, '\u{202a}'..='\u{202c}' | '\u{2066}'..='\u{2069}'));
    name.push(LEFT_TO_RIGHT_MARK);
    name
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_names_that_would_turn_their_neighbours_change() {
        assert_eq!(isolate("price"), "price");
        assert_eq!(isolate("מחיר"), "מחיר\u{200e}");
        assert_eq!(isolate("x\u{202e}yz"), "x⇐yz\u{200e}");
    }
}
