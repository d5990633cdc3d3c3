//! The text of the file. It is in every download, so it has each licence's terms only once.

use std::collections::{BTreeMap, BTreeSet};

use super::licences::Attribution;

const INTRODUCTION: &str = "\
Replicascope is under the MIT License or the Apache License 2.0, as you choose. Their texts come
first. The rest of this file is about the work of others in the page and in the command. Each licence
follows the packages that it covers, and their copyright lines. A package is from crates.io, unless
it is marked (npm). If it offers several licences, only the one that we chose is here.

`cargo xtask notices` writes this file.
";

/// What stands before each subject.
const BULLET: &str = "- ";

/// The longest line of terms, in characters.
const WIDTH: usize = 100;

/// The whole file, with our own MIT licence first. The order of the attributions does not matter.
pub fn file(own: &str, attributions: &[Attribution]) -> String {
    // Terms are the same if their letters and digits are.
    let mut sections: BTreeMap<(&str, String), Vec<&Attribution>> = BTreeMap::new();
    for it in attributions {
        let letters = it.terms.chars().filter(|sign| sign.is_alphanumeric());
        sections
            .entry((&it.licence, letters.collect()))
            .or_default()
            .push(it);
    }
    let mut text = format!("{INTRODUCTION}\n{}", reflow(own));
    for ((licence, _), mut covered) in sections {
        covered.sort_by_key(|it| (&it.subject, &it.terms));
        let rule = "=".repeat(WIDTH);
        text += &format!(
            "\n{rule}\n{licence}\n\n{}\n{}",
            subjects(&covered),
            reflow(&covered[0].terms)
        );
    }
    text
}

/// The packages that a file names, with their versions. Other subjects have no number as their second word.
pub fn packages(text: &str) -> BTreeSet<&str> {
    let is_package = |subject: &&str| {
        let second = subject.split(' ').nth(1);
        second.is_some_and(|word| word.starts_with(|first: char| first.is_ascii_digit()))
    };
    text.lines()
        .filter_map(|line| line.strip_prefix(BULLET))
        .filter(is_package)
        .collect()
}

// Subjects with the same lines stand together, above those lines.
fn subjects(covered: &[&Attribution]) -> String {
    let mut by_lines: BTreeMap<&[String], BTreeSet<&str>> = BTreeMap::new();
    for it in covered {
        by_lines.entry(&it.lines).or_default().insert(&it.subject);
    }
    let mut groups: Vec<_> = by_lines
        .into_iter()
        .map(|(lines, subjects)| (subjects, lines))
        .collect();
    groups.sort();
    let group = |(subjects, lines): (BTreeSet<&str>, &[String])| {
        let subjects = subjects.into_iter().map(|it| format!("{BULLET}{it}\n"));
        subjects
            .chain(lines.iter().map(|it| format!("  {it}\n")))
            .collect::<String>()
    };
    groups.into_iter().map(group).collect::<Vec<_>>().join("\n")
}

// The same words and paragraphs, without indentation and underlines.
fn reflow(terms: &str) -> String {
    let lines: Vec<&str> = terms.lines().map(str::trim).collect();
    let paragraphs = lines.split(|line| line.chars().all(|sign| sign == '-'));
    let paragraphs = paragraphs
        .filter(|it| !it.is_empty())
        .map(|it| wrap(&it.join(" ")));
    paragraphs.collect::<Vec<_>>().join("\n")
}

fn wrap(paragraph: &str) -> String {
    let mut lines: Vec<String> = Vec::new();
    for word in paragraph.split_whitespace() {
        match lines.last_mut() {
            Some(line) if line.chars().count() + word.chars().count() < WIDTH => {
                *line += &format!(" {word}")
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines.join("\n") + "\n"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn terms_that_differ_in_white_space_are_printed_once_and_other_terms_are_not_lost() {
        let mut all = [
            (
                "b 1.0.0",
                "Copyright Bob\nPermission is hereby granted\r\n  to all.",
            ),
            (
                "a 1.0.0",
                "Copyright Ada\nPermission is hereby granted to all.",
            ),
            (
                "c 1.0.0 (npm)",
                "Copyright Ada\nPermission is hereby granted to all.",
            ),
            (
                "d 1.0.0",
                "Copyright Dan\nPermission is hereby granted to some.",
            ),
        ]
        .map(|(subject, text)| Attribution::read(subject, "MIT", text).unwrap());
        let text = file("Ours", &all);
        assert!(text.contains(
            "MIT\n\n- a 1.0.0\n- c 1.0.0 (npm)\n  Copyright Ada\n\n- b 1.0.0\n  Copyright Bob\n\n\
             Permission is hereby granted to all.\n"
        ));
        assert!(text.ends_with(
            "MIT\n\n- d 1.0.0\n  Copyright Dan\n\nPermission is hereby granted to some.\n"
        ));
        assert_eq!(
            packages(&text),
            ["a 1.0.0", "b 1.0.0", "c 1.0.0 (npm)", "d 1.0.0"].into()
        );
        all.reverse();
        assert_eq!(file("Ours", &all), text);
    }
}
