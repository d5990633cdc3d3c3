//! Escapes user text for each kind of output: a terminal, JSON, XML or CSV.
//!
//! A title or a name can have any characters. Some of them are [unsafe](is_unsafe): they move a terminal's cursor, begin a
//! new line, or make an XML file invalid. Every output shows such a character as its code, such as `\n` or `\u{1b}`.
//! `docs/exports.md` describes the rule for users.

use std::borrow::Cow;

/// Whether a character has an effect instead of being shown: a control character, a line or paragraph separator, a
/// bidirectional override, or one that XML forbids.
pub fn is_unsafe(character: char) -> bool {
    character.is_control()
        || matches!(
            character,
            '\u{2028}' | '\u{2029}' | '\u{202d}' | '\u{202e}' | '\u{fffe}' | '\u{ffff}'
        )
}

/// Whether a character is [unsafe](is_unsafe) or invisible, so that two words that differ only in it look the same.
/// Error messages show all of these as codes, because they may be the mistake.
pub fn is_hidden(character: char) -> bool {
    character.is_control()
        || matches!(character,
            '\u{ad}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{2069}'
                | '\u{feff}' | '\u{fffe}' | '\u{ffff}')
}

/// Returns the text on one line, with a code for each unsafe character.
pub fn line(text: &str) -> Cow<'_, str> {
    escape_unsafe(text, &[], push_code)
}

/// Like [`line()`], but keeps line breaks. It is for a text whose line breaks are not the user's.
pub fn lines(text: &str) -> Cow<'_, str> {
    escape_unsafe(text, &['\n'], push_code)
}

/// How many characters of a user's text a message quotes.
const QUOTED_CHARS_MAX: usize = 40;

/// A text in quotes that fits into one line. It is cut short, and control characters and invisible ones appear as
/// codes.
pub fn quoted(text: &str) -> String {
    let mut quoted = String::from("\"");
    for (index, character) in text.chars().enumerate() {
        if index == QUOTED_CHARS_MAX {
            quoted.push('…');
            break;
        }
        match character {
            '"' | '\\' => quoted.extend(['\\', character]),
            _ if is_hidden(character) => quoted.extend(character.escape_unicode()),
            _ => quoted.push(character),
        }
    }
    quoted.push('"');
    quoted
}

/// Escapes the unsafe characters in serialised JSON or EDN, whose writers only escape those below U+0020. The result means
/// the same, and is safe on a terminal. Tabs and line ends stay.
pub fn json(text: &str) -> Cow<'_, str> {
    escape_unsafe(text, &['\t', '\n', '\r'], |character, json| {
        *json += &format!("\\u{:04x}", u32::from(character));
    })
}

/// Escapes a text for XML or HTML, between tags or in double quotation marks. Unsafe characters need [`line()`] first.
pub fn markup(text: &str) -> String {
    let text = text.replace('&', "&amp;").replace('"', "&quot;");
    text.replace('<', "&lt;").replace('>', "&gt;")
}

/// A cell of CSV, in quotation marks if it needs them. See [`quoted_csv_cell`].
pub fn csv_cell(text: &str) -> String {
    if text.contains([',', '"', '\n']) {
        quoted_csv_cell(text)
    } else {
        defuse_formula(text)
    }
}

/// A cell of CSV in quotation marks, as RFC 4180 describes it. A cell may have tabs and line breaks, so they stay.
pub fn quoted_csv_cell(text: &str) -> String {
    format!("\"{}\"", defuse_formula(text).replace('"', "\"\""))
}

/// Puts an apostrophe before a text that a spreadsheet would read as a formula. Quotation marks don't prevent that.
///
/// A text that already begins with an apostrophe gets another one. So a reader can always remove the first apostrophe.
fn defuse_formula(text: &str) -> String {
    // Some spreadsheets skip blanks, and some accept the wide signs of East Asian keyboards.
    const SIGNS: [char; 8] = ['=', '+', '-', '@', '＝', '＋', '－', '＠'];
    let is_formula = text.starts_with(['\t', '\r', '\'']) || text.trim_start().starts_with(SIGNS);
    let apostrophe = if is_formula { "'" } else { "" };
    format!(
        "{apostrophe}{}",
        escape_unsafe(text, &['\t', '\n'], push_code)
    )
}

fn push_code(character: char, text: &mut String) {
    text.extend(character.escape_default());
}

/// Rewrites each unsafe character with `write`, except those in `kept`.
fn escape_unsafe<'a>(text: &'a str, kept: &[char], write: fn(char, &mut String)) -> Cow<'a, str> {
    let is_escaped = |character| is_unsafe(character) && !kept.contains(&character);
    if !text.chars().any(is_escaped) {
        return text.into();
    }
    let mut escaped = String::with_capacity(text.len());
    for character in text.chars() {
        if is_escaped(character) {
            write(character, &mut escaped)
        } else {
            escaped.push(character)
        }
    }
    escaped.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_acts_is_shown_as_its_code() {
        let text = "a\n\t\r\u{1b}[1m\u{9b}\u{2028}\u{202e}\u{ffff}";
        assert_eq!(
            line(text),
            r"a\n\t\r\u{1b}[1m\u{9b}\u{2028}\u{202e}\u{ffff}"
        );
        assert_eq!(lines("a\n\rb"), "a\n\\rb");
        assert_eq!(json("\"\u{7f}\u{9b}\"\n"), "\"\\u007f\\u009b\"\n");
    }

    #[test]
    fn ordinary_text_stays_in_every_script() {
        for text in [
            "Zoë’s C:\\new",
            "\u{2068}מחיר\u{2069}",
            "東京",
            "👩\u{200d}💻",
        ] {
            assert_eq!([line(text), json(text), csv_cell(text).into()], [text; 3]);
        }
    }

    #[test]
    fn a_line_has_only_characters_that_xml_allows() {
        let all: String = (char::MIN..=char::MAX).collect();
        // This is the production `Char` of XML 1.0, without tabs and line ends.
        let is_allowed = |character| matches!(character, ' '..='\u{fffd}' | '\u{10000}'..);
        assert!(line(&all).chars().all(is_allowed));
        assert!(all.chars().filter(|one| is_unsafe(*one)).all(is_hidden));
    }

    #[test]
    fn a_quoted_text_is_one_line() {
        assert_eq!(quoted("a\n\"b\u{7}"), "\"a\\u{a}\\\"b\\u{7}\"");
        assert_eq!(quoted(&"x".repeat(50)).chars().count(), 43);
    }

    #[test]
    fn no_text_ends_a_tag_or_an_attribute() {
        assert_eq!(markup("\"><b>&lt;"), "&quot;&gt;&lt;b&gt;&amp;lt;");
        assert_eq!(markup("]]>"), "]]&gt;");
    }

    #[test]
    fn no_cell_is_a_formula() {
        for text in ["=1+1", "+1", "-1", "@SUM(A1)", "\t=1", " =1", "＝1", "'=1"] {
            assert_eq!(csv_cell(text), format!("'{text}"));
            assert_eq!(quoted_csv_cell(text), format!("\"'{text}\""));
        }
        assert_eq!(csv_cell("\n=1"), "\"'\n=1\"");
        assert_eq!(csv_cell("\r=1"), "'\\r=1");
        assert_eq!(csv_cell("a=b"), "a=b");
    }

    #[test]
    fn commas_quotation_marks_and_line_breaks_are_quoted() {
        assert_eq!(csv_cell("a,b"), "\"a,b\"");
        assert_eq!(csv_cell("say \"hi\""), "\"say \"\"hi\"\"\"");
        assert_eq!(csv_cell("a\nb"), "\"a\nb\"");
        assert_eq!(csv_cell("=\"x\""), "\"'=\"\"x\"\"\"");
    }
}
