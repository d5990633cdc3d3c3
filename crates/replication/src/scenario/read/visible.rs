//! Names that can't be seen, or that change the direction of the text around them. A saved file may have them, and
//! still opens.
//!
//! Nobody could tell two such names apart, or find them on a screen. So they are read as their code points: if a
//! client's name is a zero-width space, it becomes "U+200B". The same text becomes the same name everywhere.
//!
//! Two characters make all letters after them run from right to left, or from left to right. In a name, they would
//! change the sentences of the page. So each is read as an arrow.

pub(crate) use text::escape::hides;

/// The text, or its code points if it can't be seen.
pub(crate) fn visible(text: String) -> String {
    let text = text::bidi::without_overrides(text);
    if text.is_empty() || text.chars().any(is_visible) {
        return text;
    }
    let points = text
        .chars()
        .map(|hidden| format!("U+{:04X}", u32::from(hidden)));
    let (first, others) = (
        points.clone().take(4),
        text.chars().count().saturating_sub(4),
    );
    let first = first.collect::<Vec<_>>().join(" ");
    match others {
        0 => first,
        // All of them would be too long for a name.
        _ => format!("{first} +{others}"),
    }
}

/// Whether a character can be seen: neither blank, nor one that only says how others are drawn.
fn is_visible(character: char) -> bool {
    let is_hidden = matches!(character,
        '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{115f}' | '\u{1160}' | '\u{17b4}' | '\u{17b5}' | '\u{180b}'..='\u{180f}'
            | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{2800}' | '\u{3164}'
            | '\u{fe00}'..='\u{fe0f}' | '\u{feff}' | '\u{ffa0}' | '\u{e0000}'..='\u{e0fff}');
    !is_hidden && !character.is_whitespace() && !character.is_control()
}
