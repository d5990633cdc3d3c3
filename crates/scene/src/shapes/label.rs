//! Labels, and an estimate of the width of their text. With it, text can be shortened or wrapped without a screen to measure it.
//!
//! The widths are those of DejaVu Sans, one of the widest fonts that a page may fall back to. Any other font leaves a
//! little more space.

use crate::shapes::geometry::{Point, Rect};
use crate::shapes::tone::Tone;

/// A text with its position.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Label {
    /// A point on the baseline.
    pub at: Point,
    /// Whether that point is at the start, the middle or the end of the text.
    pub anchor: TextAnchor,
    /// The text, already shortened to the available width.
    pub text: String,
    /// The font weight.
    pub face: Face,
    /// The font size in pixels.
    pub size: f64,
    /// The colour.
    pub tone: Tone,
}

/// The part of a text that is at its position, like SVG's `text-anchor`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum TextAnchor {
    /// The start of the text.
    #[default]
    Start,
    /// The middle of the text.
    Middle,
    /// The end of the text.
    End,
}

impl TextAnchor {
    /// Returns the value of SVG's attribute `text-anchor`.
    pub fn name(self) -> &'static str {
        match self {
            TextAnchor::Start => "start",
            TextAnchor::Middle => "middle",
            TextAnchor::End => "end",
        }
    }
}

/// The font weight of a label.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Face {
    /// Semi-bold, as for names.
    Title,
    /// Regular.
    #[default]
    Plain,
}

impl Face {
    /// Returns the CSS class.
    pub fn class(self) -> &'static str {
        match self {
            Face::Title => "f-title",
            Face::Plain => "f-plain",
        }
    }

    /// Returns the face of a text with these CSS classes, of which the face's own is the first.
    pub(crate) fn from_classes(classes: &str) -> Face {
        if classes.starts_with(Face::Title.class()) {
            Face::Title
        } else {
            Face::Plain
        }
    }
}

/// Returns the estimated width of `text` in pixels, at a font size.
pub fn width(text: &str, face: Face, size: f64) -> f64 {
    /// How much wider bold text is. A font without semi-bold uses bold.
    const BOLD_FACTOR: f64 = 1.13;
    let regular_em: f64 = text.chars().map(char_width_em).sum();
    match face {
        Face::Plain => regular_em * size,
        Face::Title => regular_em * BOLD_FACTOR * size,
    }
}

/// Returns `text`, or as much of it as fits into `available_w` pixels, with an ellipsis.
pub fn fit(text: &str, face: Face, size: f64, available_w: f64) -> String {
    if width(text, face, size) <= available_w {
        return text.to_owned();
    }
    let mut kept: Vec<char> = text.chars().collect();
    // Names often differ only in a number at their end, so that is kept after the ellipsis.
    let stem = text.trim_end_matches(|c: char| c.is_ascii_digit());
    let number = &text[stem.len()..];
    let is_name = number.len() <= 3 && !stem.is_empty() && !text.contains(' ');
    while kept.pop().is_some() {
        let mut shorter: String = kept.iter().collect();
        shorter.truncate(shorter.trim_end().len());
        shorter.push('…');
        if is_name && kept.len() > 2 {
            shorter.push_str(number);
        }
        if width(&shorter, face, size) <= available_w {
            return shorter;
        }
    }
    String::new()
}

/// Wraps `text` into lines that are at most `available_w` pixels wide. A word that is wider has a line of its own.
pub fn wrap_lines(text: &str, face: Face, size: f64, available_w: f64) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for mut rest in text.split_whitespace() {
        // Only the first part of a word is preceded by a space.
        let mut space = " ";
        while !rest.is_empty() {
            // A line may also break before a Chinese or Japanese character, but not before their punctuation.
            let mut later = rest.char_indices().skip(1);
            let next_break = later.find(|(_, c)| matches!(c, '\u{3040}'..='\u{9fff}'));
            let word;
            (word, rest) = rest.split_at(next_break.map_or(rest.len(), |(offset, _)| offset));
            match lines.last_mut() {
                Some(line) if width(&format!("{line}{space}{word}"), face, size) <= available_w => {
                    *line += space;
                    *line += word;
                }
                _ => lines.push(word.to_owned()),
            }
            space = "";
        }
    }
    lines
}

impl Label {
    /// A label in the default colour that starts at `at`.
    pub fn new(at: Point, text: impl Into<String>, face: Face, size: f64) -> Label {
        Label {
            at,
            anchor: TextAnchor::Start,
            text: text.into(),
            face,
            size,
            tone: Tone::Ink,
        }
    }

    /// Returns the label with another anchor.
    pub fn anchored(self, anchor: TextAnchor) -> Label {
        Label { anchor, ..self }
    }

    /// Returns the label in another colour.
    pub fn with_tone(self, tone: Tone) -> Label {
        Label { tone, ..self }
    }

    /// The approximate rectangle that the text covers.
    pub fn bounds(&self) -> Rect {
        let w = width(&self.text, self.face, self.size);
        let x = match self.anchor {
            TextAnchor::Start => self.at.x,
            TextAnchor::Middle => self.at.x - w / 2.0,
            TextAnchor::End => self.at.x - w,
        };
        Rect {
            x,
            y: self.at.y - 0.76 * self.size,
            w,
            h: 0.98 * self.size,
        }
    }
}

/// A character's width in ems: as a fraction of the font size.
fn char_width_em(c: char) -> f64 {
    match c {
        'i' | 'j' | 'l' | 'I' | 'J' | '\'' => 0.29,
        ' ' | '.' | ',' | '·' | '|' => 0.32,
        'f' | 't' | ':' | ';' | '/' | '-' | '(' | ')' | '[' | ']' | '!' => 0.38,
        'r' | '"' => 0.44,
        's' | 'c' | 'z' | 'L' | '?' | '“' | '”' => 0.55,
        'v' | 'x' | 'y' | 'k' => 0.60,
        'w' | '+' | '=' | '<' | '>' | '−' | '#' | '×' | 'O' | 'Q' | 'G' | 'D' | '→' => 0.84,
        'm' | 'M' | 'W' | '%' | '@' | '…' => 1.0,
        '0'..='9' | 'a'..='z' | '$' | '_' => 0.64,
        'A'..='Z' => 0.72,
        // Some unknown scripts have characters that are a full square wide.
        c if c.is_ascii() => 0.64,
        c if c.is_alphabetic() && (c as u32) < 0x1100 => 0.72,
        _ => 1.0,
    }
}

/// Whether a caption's headline needs a smaller font to fit above the stage.
pub fn is_long_headline(headline: &str) -> bool {
    /// The available width, in ems.
    const WIDTH_MAX: f64 = 29.0;
    width(headline, Face::Title, 1.0) > WIDTH_MAX
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_fits_is_left_alone() {
        assert_eq!(fit("Alice", Face::Plain, 12.0, 100.0), "Alice");
    }

    #[test]
    fn what_does_not_fit_ends_in_an_ellipsis_and_then_fits() {
        let text = "waits for an answer that never comes";
        for room in [20.0, 40.0, 80.0] {
            let shorter = fit(text, Face::Plain, 12.0, room);
            assert!(shorter.ends_with('…'));
            assert!(width(&shorter, Face::Plain, 12.0) <= room);
        }
    }

    #[test]
    fn lines_have_all_words_and_fit_where_a_word_does() {
        let text = "waits for an answer that never comes";
        let broken = wrap_lines(text, Face::Plain, 12.0, 100.0);
        assert!(broken.len() > 1);
        assert_eq!(broken.join(" "), text);
        assert!(
            broken
                .iter()
                .all(|line| width(line, Face::Plain, 12.0) <= 100.0)
        );
        assert_eq!(wrap_lines(text, Face::Plain, 12.0, 0.0).len(), 7);
        assert_eq!(wrap_lines(text, Face::Plain, 12.0, 999.0), [text]);
    }

    #[test]
    fn chinese_has_no_spaces_and_its_lines_begin_with_no_comma() {
        assert_eq!(
            wrap_lines("她看到，旧值", Face::Plain, 10.0, 30.0),
            ["她看", "到，旧", "值"]
        );
        assert_eq!(width("旧值", Face::Plain, 10.0), 20.0);
    }

    #[test]
    fn no_room_is_no_text() {
        assert_eq!(fit("Alice", Face::Plain, 12.0, 0.0), "");
        assert!(fit("checkout-service-12", Face::Plain, 12.0, 70.0).ends_with("…12"));
    }
}
