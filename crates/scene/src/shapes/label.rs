//! Labels, and an estimate of the width of their text. With it, a text can be made to fit without a screen to measure
//! it.
//!
//! The widths are those of DejaVu Sans, one of the widest fonts that a page may fall back to. Any other font leaves a
//! little more room.

use crate::shapes::geometry::{Point, Rect};
use crate::shapes::tone::Tone;

/// A text with its position.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Label {
    /// The beginning, the middle or the end of its baseline.
    pub at: Point,
    /// Which of these the point is.
    pub anchor: TextAnchor,
    /// The text, already shortened to its room.
    pub text: String,
    /// Its font.
    pub face: Face,
    /// Its font size in pixels.
    pub size: f64,
    /// Its colour.
    pub tone: Tone,
}

/// What a label's point refers to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum TextAnchor {
    /// The beginning of the text.
    #[default]
    Start,
    /// Its middle.
    Middle,
    /// Its end.
    End,
}

impl TextAnchor {
    /// What SVG calls it.
    pub fn name(self) -> &'static str {
        match self {
            TextAnchor::Start => "start",
            TextAnchor::Middle => "middle",
            TextAnchor::End => "end",
        }
    }
}

/// The style of a label's text. The class is [`Face::class`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Face {
    /// A name: semi-bold.
    Title,
    /// Plain.
    #[default]
    Plain,
}

impl Face {
    /// Its class in style sheets.
    pub fn class(self) -> &'static str {
        match self {
            Face::Title => "f-title",
            Face::Plain => "f-plain",
        }
    }
}

/// The width of `text` in pixels.
pub fn width(text: &str, face: Face, size: f64) -> f64 {
    let em: f64 = match face {
        Face::Plain => text.chars().map(em).sum(),
        // This is semi-bold. A font without that weight uses bold.
        Face::Title => text.chars().map(em).sum::<f64>() * 1.13,
    };
    em * size
}

/// `text`, or as much of it as fits into `room` pixels, with an ellipsis.
pub fn fit(text: &str, face: Face, size: f64, room: f64) -> String {
    if width(text, face, size) <= room {
        return text.to_owned();
    }
    let mut kept: Vec<char> = text.chars().collect();
    // Names often differ only in a number at their end.
    let number = &text[text
        .trim_end_matches(|next: char| next.is_ascii_digit())
        .len()..];
    let is_name = number.len() <= 3 && number != text && !text.contains(' ');
    while kept.pop().is_some() {
        let mut shorter: String = kept.iter().collect();
        shorter.truncate(shorter.trim_end().len());
        shorter.push('…');
        if is_name && kept.len() > 2 {
            shorter.push_str(number);
        }
        if width(&shorter, face, size) <= room {
            return shorter;
        }
    }
    String::new()
}

/// `text` in lines that are at most `room` pixels wide. A word that is wider has a line of its own.
pub fn lines(text: &str, face: Face, size: f64, room: f64) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for mut rest in text.split_whitespace() {
        let mut space = " ";
        while !rest.is_empty() {
            // A line may also end before a square character, unless that is a mark.
            let mut later = rest.char_indices().skip(1);
            let end = later.find(|(_, next)| matches!(next, '\u{3040}'..='\u{9fff}'));
            let word;
            (word, rest) = rest.split_at(end.map_or(rest.len(), |(end, _)| end));
            match lines.last_mut() {
                Some(line) if width(&format!("{line}{space}{word}"), face, size) <= room => {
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
    /// A label in plain ink that begins at `at`.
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

    /// The same label with another anchor.
    pub fn anchored(self, anchor: TextAnchor) -> Label {
        Label { anchor, ..self }
    }

    /// The same label in another colour.
    pub fn toned(self, tone: Tone) -> Label {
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

/// A character's width as a part of the font size.
fn em(c: char) -> f64 {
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

/// Whether a caption's headline needs smaller type to fit above the stage.
pub fn is_long_headline(headline: &str) -> bool {
    /// The available width, in type of size 1.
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
        let broken = lines(text, Face::Plain, 12.0, 100.0);
        assert!(broken.len() > 1);
        assert_eq!(broken.join(" "), text);
        assert!(
            broken
                .iter()
                .all(|line| width(line, Face::Plain, 12.0) <= 100.0)
        );
        assert_eq!(lines(text, Face::Plain, 12.0, 0.0).len(), 7);
        assert_eq!(lines(text, Face::Plain, 12.0, 999.0), [text]);
    }

    #[test]
    fn chinese_has_no_spaces_and_its_lines_begin_with_no_comma() {
        assert_eq!(
            lines("她看到，旧值", Face::Plain, 10.0, 30.0),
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
