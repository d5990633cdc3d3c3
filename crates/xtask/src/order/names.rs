//! Checks that two public types share a name only if they are the same idea.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use proc_macro2::{TokenStream, TokenTree};

use super::without_tests;
use crate::site;

/// The names that several types may have.
#[rustfmt::skip]
const SAME_IDEA: &[&str] = &[
    // Each component or protocol has its own.
    "Props", "Envelope", "Store", "StoreChange", "Timer",
    // The judge of histories shares no types with the core.
    "Action", "History", "KeyId", "Verdict",
    // The command shares no options or messages with the page.
    "ByPromise", "Theme",
];

/// Each name that is shared without a reason, with its files.
pub fn breaches(root: &Path) -> Result<Vec<String>, String> {
    let mut sources = Vec::new();
    for folder in ["crates", "web/src"] {
        for name in site::files_of(&root.join(folder))? {
            let file = format!("{folder}/{name}");
            if is_product(&file) {
                let text = fs::read_to_string(root.join(&file));
                let text = text.map_err(|why| format!("{file}: {why}"))?;
                let tokens = text.parse().map_err(|why| format!("{file}: {why}"))?;
                sources.push((file, tokens));
            }
        }
    }
    Ok(shared(sources))
}

fn is_product(file: &str) -> bool {
    let is_source = file.contains("/src/") && file.ends_with(".rs");
    is_source && !file.contains("/tests") && !file.ends_with("/compat.rs")
}

fn shared(sources: Vec<(String, TokenStream)>) -> Vec<String> {
    let mut files: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (file, tokens) in sources {
        for three in without_tests(tokens).windows(3) {
            if let [TokenTree::Ident(public), TokenTree::Ident(kind), name] = three
                && public == "pub"
                && ["struct", "enum", "trait", "type"]
                    .iter()
                    .any(|it| kind == it)
            {
                files
                    .entry(name.to_string())
                    .or_default()
                    .push(file.clone());
            }
        }
    }
    files.retain(|name, files| files.len() > 1 && !SAME_IDEA.contains(&name.as_str()));
    let breach = |(name, files): (String, Vec<String>)| {
        let files = files.join(", ");
        format!(
            "{files}: each has a type {name}. Rename one, or add it to SAME_IDEA in {}",
            file!()
        )
    };
    files.into_iter().map(breach).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shared_by(one: &str, other: &str) -> Vec<String> {
        let source = |file: &str, code: &str| (file.to_owned(), code.parse().unwrap());
        shared(vec![source("a.rs", one), source("b.rs", other)])
    }

    #[test]
    fn a_shared_name_is_found_with_its_files() {
        let found = shared_by("pub struct Plan;", "pub enum Plan {} pub type Row = u8;");
        assert_eq!(found.len(), 1);
        assert!(
            ["a.rs", "b.rs", "Plan"]
                .iter()
                .all(|it| found[0].contains(it))
        );
    }

    #[test]
    fn private_types_types_of_tests_and_listed_names_are_free() {
        for other in [
            "struct Plan;",
            "pub(crate) struct Plan;",
            "#[cfg(test)] pub struct Plan;",
            "pub struct Props;",
        ] {
            assert!(
                shared_by("pub struct Plan; pub struct Props;", other).is_empty(),
                "{other}"
            );
        }
    }
}
