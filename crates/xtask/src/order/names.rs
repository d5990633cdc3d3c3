//! Checks that two public types share a name only if they are the same idea.

use std::collections::BTreeMap;

use proc_macro2::TokenTree;

use super::{RustFiles, without_tests};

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

fn is_product(file: &str) -> bool {
    file.contains("/src/") && !file.contains("/tests") && !file.ends_with("/compat.rs")
}

/// Each name that is shared without a reason, with its files.
pub fn breaches(sources: &RustFiles) -> Vec<String> {
    let mut files: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (file, tokens) in sources.iter().filter(|(file, _)| is_product(file)) {
        for three in without_tests(tokens.clone()).windows(3) {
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
        breaches(&[source("web/src/a.rs", one), source("web/src/b.rs", other)].into())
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
