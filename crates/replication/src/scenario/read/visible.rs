//! Sanitises the strings of a scenario that are invisible, or that change the direction of the text around them. They are
//! replaced and not refused, so that a saved file with them still opens.
//!
//! Nobody could tell two invisible names apart, or find them on a screen. So they are replaced by their code points: a zero-width
//! space becomes "U+200B". The same text becomes the same name everywhere.
//!
//! The two Unicode bidi overrides would change the direction of the sentence around a name. So each is replaced by an arrow.

/// How many code points are spelled out. All of them would be too long for a name.
const SHOWN_POINTS: usize = 4;

/// Returns the text without bidi overrides, or its code points if none of its characters is visible.
pub(crate) fn make_visible(text: String) -> String {
    let text = text::bidi::without_overrides(text);
    if text.is_empty() || text.chars().any(is_visible) {
        return text;
    }
    let points = text
        .chars()
        .map(|hidden| format!("U+{:04X}", u32::from(hidden)));
    let first = points.take(SHOWN_POINTS).collect::<Vec<_>>().join(" ");
    let others = text.chars().count().saturating_sub(SHOWN_POINTS);
    match others {
        0 => first,
        _ => format!("{first} +{others}"),
    }
}

/// Whether a character is neither blank nor a control or formatting character.
fn is_visible(character: char) -> bool {
    // The soft hyphen, fillers, zero-width and bidi marks, the blank Braille pattern, variation selectors and tags.
    let is_hidden = matches!(character,
        '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{115f}' | '\u{1160}' | '\u{17b4}' | '\u{17b5}' | '\u{180b}'..='\u{180f}'
            | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{2800}' | '\u{3164}'
            | '\u{fe00}'..='\u{fe0f}' | '\u{feff}' | '\u{ffa0}' | '\u{e0000}'..='\u{e0fff}');
    !is_hidden && !character.is_whitespace() && !character.is_control()
}
