//! Checks that our own code uses no path that only a `compat.rs` keeps for other programs.

use std::collections::BTreeSet;

use proc_macro2::{TokenStream, TokenTree};

use super::{RustFiles, read_path};

/// The libraries that have a `compat.rs`.
const LIBRARIES: [&str; 2] = ["replication", "history"];

/// An old name, after the last segment of its module's path: `("engine", "time")`.
type OldName = (String, String);

/// Each use of an old path, with its file and line.
pub fn breaches(sources: &RustFiles) -> Result<Vec<String>, String> {
    let mut old = BTreeSet::new();
    for library in LIBRARIES {
        let file = format!("crates/{library}/src/compat.rs");
        let compat = sources.get(&file).ok_or(format!("{file} is missing"))?;
        old_names(compat.clone(), library, library, &mut old);
    }
    let mut breaches = Vec::new();
    for (file, tokens) in sources {
        // The tests of releases are programs that were written against the old paths.
        if file.ends_with("compat.rs") || file.contains("/released/") {
            continue;
        }
        let library = file.split('/').nth(1).unwrap_or_default();
        for (line, path) in old_paths(tokens.clone(), library, &old) {
            breaches.push(format!("{file}:{line}: {path} is only for other programs"));
        }
    }
    Ok(breaches)
}

// An old name is defined there, or re-exported: then `,`, `;` or the end of a list follows it.
// A module of `compat` is named after its place,
// with `_` for `::`. So each ending of that name may be the last segment.
fn old_names(tokens: TokenStream, library: &str, module: &str, old: &mut BTreeSet<OldName>) {
    let tokens: Vec<TokenTree> = tokens.into_iter().collect();
    for (at, token) in tokens.iter().enumerate() {
        let text = |at: usize| tokens.get(at).map(TokenTree::to_string);
        let is_old = matches!(text(at + 1).as_deref(), None | Some("," | ";"))
            || at > 0 && matches!(text(at - 1).as_deref(), Some("fn" | "struct"));
        match token {
            TokenTree::Group(inner) if at > 1 && text(at - 2).as_deref() == Some("mod") => {
                let name = text(at - 1).filter(|name| name != "root");
                old_names(
                    inner.stream(),
                    library,
                    name.as_deref().unwrap_or(library),
                    old,
                );
            }
            TokenTree::Group(list) if at > 0 && text(at - 1).as_deref() == Some(":") => {
                old_names(list.stream(), library, module, old);
            }
            TokenTree::Ident(name) if is_old => {
                let starts = module.match_indices('_').map(|(at, _)| at + 1).chain([0]);
                old.extend(starts.map(|start| (module[start..].to_owned(), name.to_string())));
            }
            _ => {}
        }
    }
}

fn old_paths(tokens: TokenStream, library: &str, old: &BTreeSet<OldName>) -> Vec<(usize, String)> {
    let tokens: Vec<TokenTree> = tokens.into_iter().collect();
    let mut breaches = Vec::new();
    let mut paths = Vec::new();
    let mut rest = tokens.as_slice();
    while let [first, after @ ..] = rest {
        rest = match first {
            TokenTree::Ident(_) => read_path(rest, &[], &mut paths),
            TokenTree::Group(group) => {
                breaches.extend(old_paths(group.stream(), library, old));
                after
            }
            _ => after,
        };
    }
    for (mut path, line) in paths {
        if path[0] == "crate" {
            library.clone_into(&mut path[0]);
        }
        let is_old = |pair: &[String]| old.contains(&(pair[0].clone(), pair[1].clone()));
        if LIBRARIES.contains(&path[0].as_str()) && path.windows(2).any(is_old) {
            breaches.push((line, path.join("::")));
        }
    }
    breaches
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn old_paths_are_found_and_new_ones_are_not() {
        let compat = "mod root { pub use crate::primitives as ground; }
            mod engine { pub use crate::primitives::{rng as chance, time}; }";
        let mut old = BTreeSet::new();
        old_names(
            compat.parse().unwrap(),
            "replication",
            "replication",
            &mut old,
        );
        let found = |code: &str, library| old_paths(code.parse().unwrap(), library, &old);
        let code = "use replication::{engine::{time::SimTime, world}, primitives::time};";
        let time = "replication::engine::time::SimTime".to_owned();
        assert_eq!(found(code, "scene"), [(1, time)]);
        let code = "fn f() { crate::ground::f(crate::primitives::rng::X) }";
        assert_eq!(found(code, "replication").len(), 1);
        assert_eq!(found(code, "scene"), []);
    }
}
