//! The licences that we may ship, and how to tell their terms from their copyright lines.

use spdx::{Expression, ParseMode};

/// The licences that we may ship, for crates and npm packages alike, each with the first words of its terms. If a
/// package offers a choice, we take the earliest.
const ALLOWED: [(&str, &str); 6] = [
    ("MIT", "Permission is hereby granted"),
    ("Apache-2.0", "Apache License"),
    ("BSD-2-Clause", "Redistribution and use"),
    ("BSD-3-Clause", "Redistribution and use"),
    ("Zlib", "This software is provided"),
    ("Unicode-3.0", "NOTICE TO USER"),
];

/// What follows this line in Apache's licence only explains how to apply it.
const END_OF_TERMS: &str = "END OF TERMS AND CONDITIONS";

/// What stands in a licence's template instead of a real year or name.
const PLACEHOLDERS: [&str; 4] = ["<year>", "[year]", "[yyyy]", "{yyyy}"];

/// The terms under which we ship one thing, and whose it is.
#[derive(Clone)]
pub struct Attribution {
    /// A package with its version, or a description.
    pub subject: String,
    /// The licence's name in SPDX.
    pub licence: String,
    /// Its copyright lines, and whatever else must be said about it.
    pub lines: Vec<String>,
    /// The licence without its title and its copyright lines.
    pub terms: String,
}

impl Attribution {
    /// Takes a licence file apart.
    ///
    /// # Errors
    /// If the text is not that of this licence, or the licence is not one of the allowed ones.
    pub fn read(subject: &str, licence: &str, text: &str) -> Result<Self, String> {
        let allowed = ALLOWED.iter().find(|(name, _)| *name == licence);
        let start = allowed.and_then(|(_, opening)| text.find(opening));
        let start = start.ok_or(format!(
            "{subject}: its licence file does not have the terms of '{licence}'"
        ))?;
        let (head, rest) = text.split_at(start);
        let (terms, appendix) = rest.split_at(
            rest.find(END_OF_TERMS)
                .map_or(rest.len(), |at| at + END_OF_TERMS.len()),
        );
        let is_title = |line: &str| {
            line == "COPYRIGHT AND PERMISSION NOTICE"
                || !line.starts_with("Copyright") && line.to_lowercase().contains("license")
        };
        let lines = real_lines(head)
            .filter(|line| !is_title(line))
            .chain(copyright_lines(appendix));
        Ok(Self {
            subject: subject.to_owned(),
            licence: licence.to_owned(),
            lines: lines.map(str::to_owned).collect(),
            terms: terms.to_owned(),
        })
    }
}

/// The copyright lines of a text, without those of a template.
pub fn copyright_lines(text: &str) -> impl Iterator<Item = &str> {
    real_lines(text).filter(|line| line.starts_with("Copyright"))
}

fn real_lines(text: &str) -> impl Iterator<Item = &str> {
    let lines = text.lines().map(str::trim);
    lines.filter(|line| !line.is_empty() && !PLACEHOLDERS.iter().any(|it| line.contains(it)))
}

/// The names of the allowed licences, the preferred one first.
pub fn names() -> [&'static str; ALLOWED.len()] {
    ALLOWED.map(|(name, _)| name)
}

/// Whether the allowed licences satisfy an expression such as `(MIT OR Apache-2.0) AND Unicode-3.0`.
pub fn allow(expression: &str) -> bool {
    // Older crates write `MIT/Apache-2.0`.
    let mode = ParseMode {
        allow_slash_as_or_operator: true,
        ..ParseMode::STRICT
    };
    Expression::parse_mode(expression, mode)
        .is_ok_and(|it| it.evaluate(|term| names().contains(&term.to_string().as_str())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_side_of_a_choice_is_enough_but_not_one_of_two_demands() {
        for allowed in [
            "GPL-3.0-only OR MIT",
            "Apache-2.0 / MIT",
            "(MIT OR Apache-2.0) AND Unicode-3.0",
        ] {
            assert!(allow(allowed), "{allowed}");
        }
        for refused in [
            "MIT AND GPL-3.0-only",
            "MPL-2.0",
            "SEE LICENSE IN terms.txt",
            "",
        ] {
            assert!(!allow(refused), "{refused}");
        }
    }

    #[test]
    fn real_copyright_lines_are_kept_and_titles_and_placeholders_are_not() {
        let text = "MIT License\n\nCopyright (c) <year> <copyright holders>\n  Copyright 2020 Ada\nAll rights reserved.\n\n\
                    Permission is hereby granted, and so on.";
        let read = Attribution::read("a 1.0.0", "MIT", text).unwrap();
        assert_eq!(read.lines, ["Copyright 2020 Ada", "All rights reserved."]);
        assert_eq!(read.terms, "Permission is hereby granted, and so on.");
        assert!(Attribution::read("a 1.0.0", "Zlib", text).is_err());
    }

    #[test]
    fn of_apaches_appendix_only_the_copyright_line_is_kept() {
        let text = "Apache License\nEND OF TERMS AND CONDITIONS\nAPPENDIX\n  Copyright 2020 Ada\n";
        let read = Attribution::read("a 1.0.0", "Apache-2.0", text).unwrap();
        assert_eq!(read.lines, ["Copyright 2020 Ada"]);
        assert_eq!(read.terms, "Apache License\nEND OF TERMS AND CONDITIONS");
    }
}
