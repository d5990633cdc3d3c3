//! Names and values of a history that differ but look the same.

use text::confusables::{lookalike_warning, skeleton};

use crate::{History, Scalar};

impl History {
    /// A sentence about two names of sessions, or of keys, that look alike.
    pub(crate) fn alike(&self) -> Option<String> {
        lookalike_warning("sessions", &self.sessions)
            .or_else(|| lookalike_warning("keys", &self.keys))
    }
}

/// What a reader sees of a value. So a number and the same digits in quotes are the same, and so are texts that differ
/// in invisible characters, capital letters, accents, or marks between thousands.
pub(crate) fn looks(value: &Scalar) -> String {
    match value {
        Scalar::Text(text) if text.chars().all(|c| c.is_ascii_digit() || ",'".contains(c)) => {
            text.replace([',', '\''], "")
        }
        // `skeleton` makes texts equal that look alike. With `true`, all accented letters count as the same.
        Scalar::Text(text) => skeleton(text, true),
        other => skeleton(&other.to_string(), false),
    }
}

#[cfg(test)]
mod tests {
    use crate::read;

    #[test]
    fn names_that_look_alike_are_named() {
        let alike = |one: &str, other: &str| {
            let write = |session: &str| {
                format!(
                    r#"{{"session":"{session}","op":"write","key":"x","value":1,"invoke":0,"return":1}}"#
                )
            };
            let text = [write(one), write(other)].join("\n");
            read(text.as_bytes()).unwrap().alike()
        };
        for (one, other) in [
            ("A", "A "),
            ("A", "a"),
            ("A B", "A\u{a0}B"),
            ("A", "A\u{200b}"),
            ("Alice", "\u{410}lice"),
            ("x", "\u{445}"),
            ("1", "1.0"),
            ("7", "007"),
            ("0", "00.0"),
            ("A", "`A`"),
            ("A", "“A”"),
        ] {
            let said = alike(one, other).unwrap();
            assert!(said.contains("count as two sessions"), "{said}");
        }
        assert_eq!(alike("A", "B"), None);
        assert_eq!(alike("Zo\u{eb}", "Zo\u{e9}"), None);
        assert_eq!(alike("A", "A"), None);
        assert_eq!(alike("1.1", "1.10.0"), None);
        assert_eq!(alike("10", "1"), None);
        assert_eq!(alike("Вера", "Вова"), None);
    }
}
