//! The order in which a crate's modules can be read, as data, and a check of the real imports.
//!
//! If a module uses only earlier modules, it can be understood without the later ones. To check another crate, add
//! its order to [`ORDERS`].

use std::collections::BTreeSet;
use std::fs;

use proc_macro2::{Delimiter, TokenStream, TokenTree};

use crate::project::Project;

/// The order of one crate.
struct Order {
    /// The crate, by its folder under `crates/`.
    name: &'static str,
    /// Its modules from the ground up. A module may use itself and the rows before its own, but not its neighbours in
    /// the same row. `outer::inner` gives an inner module its own place.
    rows: &'static [&'static [&'static str]],
}

const ORDERS: &[Order] = &[
    Order {
        name: "replication",
        rows: &[
            &["primitives"],
            &["trace", "view"],
            &["scenario", "faults"],
            &["facts"],
            // A monitor can't look into a replica, and no replica knows about the promises.
            &["protocol", "promise"],
            &["engine"],
            &["run"],
            &["measure", "history", "warning"],
            &["root_cause", "guarantees"],
            &["fixes", "survey", "explore", "custom"],
        ],
    },
    Order {
        name: "scene",
        rows: &[
            &["shapes"],
            &["appearance", "stage::layout"],
            &["index"],
            &["stage", "diagram", "survey"],
            &["stage::messages", "timeline", "traffic"],
            &["charts", "puzzle_board"],
            &["export"],
        ],
    },
    Order {
        name: "exports",
        rows: &[
            &["row", "kinds"],
            &["rows"],
            &["trace", "csv", "shiviz", "edn", "log"],
        ],
    },
    Order {
        name: "app_logic",
        rows: &[
            &["scenario_changes", "history_report", "worker_api", "bidi"],
            &["knobs"],
            &["store"],
            &["texts", "searches", "settings_tab"],
            &["writing"],
            &["edit"],
            &["links", "fix_list"],
            &["survey", "storage", "puzzles"],
            &["slider_map"],
        ],
    },
];

/// Reads the sources of the crates that have an order, and checks them.
///
/// # Errors
/// If a source can't be read, or a module uses one that comes after it: each breach on a line.
pub fn check(project: &Project) -> Result<String, String> {
    let mut modules = 0;
    let mut breaches = Vec::new();
    for order in ORDERS {
        let folder = format!("crates/{}/src", order.name);
        let read = |file: &str| fs::read_to_string(project.root().join(&folder).join(file)).ok();
        let sources = Sources::read(&read).map_err(|why| format!("{folder}/{why}"))?;
        modules += sources.modules.len();
        let found = breaches_of(order, &sources);
        breaches.extend(found.iter().map(|breach| format!("{folder}/{breach}")));
    }
    if breaches.is_empty() {
        Ok(format!("{modules} modules"))
    } else {
        Err(breaches.join("\n"))
    }
}

// Every breach, in a sentence. Most begin with file and line.
fn breaches_of(order: &Order, sources: &Sources) -> Vec<String> {
    let mut breaches = Vec::new();
    for name in order.rows.iter().copied().flatten() {
        if !sources.modules.contains(*name) {
            breaches.push(format!(
                "lib.rs: the order names {name}, which is no module"
            ));
        }
    }
    // The crate's root only re-exports.
    for used in sources.uses.iter().filter(|used| !used.by.is_empty()) {
        let Use { file, line, .. } = used;
        let Some((user_row, user)) = place(order, &used.by) else {
            breaches.push(format!("{file}:{line}: {} is not in the order", used.by));
            continue;
        };
        let Some((row, name)) = place(order, &used.path) else {
            breaches.push(format!(
                "{file}:{line}: crate::{} is not in the order: name it where it is defined",
                used.path
            ));
            continue;
        };
        if name != user && row >= user_row {
            breaches.push(format!(
                "{file}:{line}: {user} may not use {name} (crate::{})",
                used.path
            ));
        }
    }
    breaches
}

// The row of a module or of something in it, and the name that the order has for it.
fn place(order: &Order, path: &str) -> Option<(usize, &'static str)> {
    let rows = order.rows.iter().enumerate();
    rows.flat_map(|(row, names)| names.iter().map(move |name| (row, *name)))
        .filter(|(_, name)| is_within(path, name))
        .max_by_key(|(_, name)| name.len())
}

fn is_within(path: &str, module: &str) -> bool {
    path.strip_prefix(module)
        .is_some_and(|rest| rest.is_empty() || rest.starts_with("::"))
}

/// What the modules of a crate use of one another. Code that is only for tests is left out.
struct Sources<'a> {
    read: &'a dyn Fn(&str) -> Option<String>,
    /// All modules, as `engine::world`; the name of the crate's root is empty.
    modules: BTreeSet<String>,
    uses: Vec<Use>,
}

/// A path in a source that leads to something of the same crate.
struct Use {
    file: String,
    line: usize,
    /// The module that has the path.
    by: String,
    /// Where it leads, from the crate's root.
    path: String,
}

/// The file and the module that are being read.
struct Place<'a> {
    file: &'a str,
    module: &'a [String],
}

impl<'a> Sources<'a> {
    /// Reads a crate from `lib.rs` on. `read` gives the text of a file, if there is one.
    fn read(read: &'a dyn Fn(&str) -> Option<String>) -> Result<Self, String> {
        let mut sources = Sources {
            read,
            modules: BTreeSet::new(),
            uses: Vec::new(),
        };
        sources.read_file("lib.rs", &[])?;
        Ok(sources)
    }

    fn read_file(&mut self, file: &str, module: &[String]) -> Result<(), String> {
        let text = (self.read)(file).ok_or(format!("{file}: can't be read"))?;
        let tokens: TokenStream = text
            .parse()
            .map_err(|error| format!("{file}: is no Rust: {error}"))?;
        self.read_module(tokens, &Place { file, module })
    }

    fn read_module(&mut self, tokens: TokenStream, at: &Place) -> Result<(), String> {
        self.modules.insert(at.module.join("::"));
        // Inner modules come first, because a path may begin with the name of one that is declared further down.
        let tokens: Vec<TokenTree> = without_tests(tokens);
        let mut children = Vec::new();
        for three in tokens.windows(3) {
            if let [TokenTree::Ident(word), TokenTree::Ident(name), body] = three
                && word == "mod"
            {
                let module = [at.module, &[name.to_string()]].concat();
                match body {
                    TokenTree::Group(body) => {
                        let file = at.file;
                        let module = &module;
                        self.read_module(body.stream(), &Place { file, module })?;
                    }
                    _ => {
                        let path = module.join("/");
                        let files = [format!("{path}.rs"), format!("{path}/mod.rs")];
                        let file = files.iter().find(|file| (self.read)(file).is_some());
                        self.read_file(file.unwrap_or(&files[0]), &module)?;
                    }
                }
                children.push(name.to_string());
            }
        }
        self.read_paths(&tokens, &children, at);
        Ok(())
    }

    fn read_paths(&mut self, tokens: &[TokenTree], children: &[String], at: &Place) {
        let mut rest = tokens;
        // The last two tokens, if they are words.
        let mut words = [String::new(), String::new()];
        while let [first, after @ ..] = rest {
            rest = after;
            match first {
                // The body of an inner module has already been read.
                TokenTree::Group(_) if words[0] == "mod" => {}
                TokenTree::Group(group) => {
                    self.read_paths(&without_tests(group.stream()), children, at);
                }
                TokenTree::Ident(_) => {
                    let mut found = Vec::new();
                    let start = &tokens[tokens.len() - after.len() - 1..];
                    rest = read_path(start, &[], &mut found);
                    for (path, line) in found {
                        let path = from_root(&path, children, at.module);
                        self.uses.extend(path.map(|path| Use {
                            file: at.file.to_owned(),
                            line,
                            by: at.module.join("::"),
                            path,
                        }));
                    }
                }
                _ => {}
            }
            let word = match first {
                TokenTree::Ident(word) => word.to_string(),
                _ => String::new(),
            };
            words = [std::mem::take(&mut words[1]), word];
        }
    }
}

// Reads one path, or all paths that a `use` with braces names, each with its line. Returns what comes after.
fn read_path<'a>(
    mut tokens: &'a [TokenTree],
    before: &[String],
    found: &mut Vec<(Vec<String>, usize)>,
) -> &'a [TokenTree] {
    let mut path = before.to_vec();
    let mut line = 0;
    while let [TokenTree::Ident(name), after @ ..] = tokens {
        // `self` in `use crate::engine::{self, world}` is the module itself.
        if before.is_empty() || name != "self" {
            path.push(name.to_string());
        }
        line = name.span().start().line;
        tokens = after;
        match after {
            [one, other, after @ ..] if is(one, ':') && is(other, ':') => tokens = after,
            _ => break,
        }
        if let [TokenTree::Group(group), after @ ..] = tokens {
            let inner: Vec<TokenTree> = group.stream().into_iter().collect();
            for part in inner.split(|token| is(token, ',')) {
                read_path(part, &path, found);
            }
            return after;
        }
    }
    if line > 0 {
        found.push((path, line));
    }
    tokens
}

// A path as seen from the crate's root; `None` if it leads out of the crate, or is no path.
fn from_root(path: &[String], children: &[String], module: &[String]) -> Option<String> {
    let mut module = module;
    let mut path = path;
    match path {
        [_] => return None,
        [first, ..] if first == "crate" => (module, path) = (&[], &path[1..]),
        [first, ..] if first == "self" => path = &path[1..],
        [first, ..] if first == "super" => {}
        [first, ..] if children.contains(first) => {}
        _ => return None,
    }
    while let [first, after @ ..] = path
        && first == "super"
    {
        (module, path) = (module.split_last()?.1, after);
    }
    Some([module, path].concat().join("::"))
}

/// Leaves out each item, field or statement that is marked `#[cfg(test)]`.
fn without_tests(tokens: TokenStream) -> Vec<TokenTree> {
    let tokens: Vec<TokenTree> = tokens.into_iter().collect();
    let mut kept = Vec::new();
    let mut rest = tokens.as_slice();
    while let [first, after @ ..] = rest {
        rest = after;
        match after {
            [TokenTree::Group(attribute), item @ ..]
                if is(first, '#') && is_cfg_test(attribute.stream()) =>
            {
                rest = after_item(item);
            }
            _ => kept.push(first.clone()),
        }
    }
    kept
}

fn is_cfg_test(attribute: TokenStream) -> bool {
    let mut tokens = attribute.into_iter();
    let name = tokens.next().map(|token| token.to_string());
    let condition = tokens.next().map(|token| token.to_string());
    name.as_deref() == Some("cfg") && condition.as_deref() == Some("(test)")
}

// An item ends with a semicolon, a comma or a block.
fn after_item(item: &[TokenTree]) -> &[TokenTree] {
    let mut in_angles = 0;
    let mut is_arrow = false;
    for (at, token) in item.iter().enumerate() {
        let after = &item[at + 1..];
        match token {
            TokenTree::Group(group) if group.delimiter() == Delimiter::Brace => {
                let ends_later = after
                    .first()
                    .is_some_and(|next| is(next, ';') || is(next, ','));
                return &after[usize::from(ends_later)..];
            }
            token if is(token, ';') || is(token, ',') && in_angles == 0 => return after,
            token if is(token, '<') => in_angles += 1,
            token if is(token, '>') && !is_arrow => in_angles -= 1,
            _ => {}
        }
        is_arrow = is(token, '-') || is(token, '=');
    }
    &[]
}

fn is(token: &TokenTree, sign: char) -> bool {
    matches!(token, TokenTree::Punct(punct) if punct.as_char() == sign)
}

#[cfg(test)]
mod tests {
    use super::*;

    const ORDER: Order = Order {
        name: "example",
        rows: &[&["ground"], &["stage::types"], &["stage", "words"]],
    };

    // The files of a crate, each after a line `-- file`.
    fn breaches(files: &str) -> Vec<String> {
        let read = |file: &str| {
            let mut files = files.split("-- ").filter_map(|text| text.split_once('\n'));
            let found = files.find(|(name, _)| *name == file);
            found.map(|(_, text)| text.to_owned())
        };
        breaches_of(&ORDER, &Sources::read(&read).unwrap())
    }

    const GOOD: &str = "\
-- lib.rs
mod ground;
mod stage;
pub mod words;
pub use ground::Number;
-- ground.rs
-- stage/mod.rs
mod types;
use types::Shape;
use crate::ground::{self, Number};
-- stage/types.rs
use crate::ground::Number;
-- words.rs
use std::fmt;
";

    #[test]
    fn modules_may_use_themselves_and_those_before_them() {
        assert_eq!(breaches(GOOD), Vec::<String>::new());
    }

    // Adds something to one of the files of `GOOD`, and expects this breach.
    #[track_caller]
    fn check_breach(file: &str, added: &str, breach: &str) {
        let start = format!("-- {file}\n");
        let files = GOOD.replace(&start, &format!("{start}{added}\n"));
        assert_eq!(breaches(&files), [breach], "{added}");
    }

    #[test]
    fn an_import_of_a_later_module_is_a_breach_with_its_file_and_line() {
        check_breach(
            "ground.rs",
            "// A comment: crate::words.\nuse crate::stage::Stage;",
            "ground.rs:2: ground may not use stage (crate::stage::Stage)",
        );
        check_breach(
            "ground.rs",
            "use crate::{\n    ground::Number,\n    words::{self},\n};",
            "ground.rs:3: ground may not use words (crate::words)",
        );
    }

    #[test]
    fn so_is_a_neighbour_and_a_module_around_ones_own() {
        check_breach(
            "words.rs",
            "use crate::stage::Stage;",
            "words.rs:1: words may not use stage (crate::stage::Stage)",
        );
        check_breach(
            "stage/types.rs",
            "use super::Stage;",
            "stage/types.rs:1: stage::types may not use stage (crate::stage::Stage)",
        );
    }

    #[test]
    fn a_path_in_code_counts_as_an_import_does() {
        for code in [
            "fn f() { crate::words::say(1) }",
            "struct S { word: Option<crate::words::say> }",
            "fn f() -> bool { matches!(1, crate::words::say) }",
            "mod inner { fn f() { super::super::words::say(1) } }",
        ] {
            check_breach(
                "ground.rs",
                code,
                "ground.rs:1: ground may not use words (crate::words::say)",
            );
        }
    }

    #[test]
    fn what_only_tests_use_is_no_breach() {
        for code in [
            "#[cfg(test)] mod tests;",
            "#[cfg(test)] mod tests { use crate::words::say; }",
            "#[cfg(test)] use crate::words::{say, shout};",
            "#[cfg(test)] fn f<A, B>() -> crate::words::Said { crate::words::say() }",
            "struct S { #[cfg(test)] said: Vec<crate::words::Said>, number: u8 }",
        ] {
            let start = "-- ground.rs\n";
            let files = GOOD.replace(start, &format!("{start}{code}\n"));
            assert_eq!(breaches(&files), Vec::<String>::new(), "{code}");
        }
        check_breach(
            "ground.rs",
            "#[cfg(test)] use crate::words::{say, shout}; use crate::words::whisper;",
            "ground.rs:1: ground may not use words (crate::words::whisper)",
        );
    }

    #[test]
    fn each_module_needs_a_place_and_each_place_a_module() {
        check_breach(
            "words.rs",
            "use crate::Number;",
            "words.rs:1: crate::Number is not in the order: name it where it is defined",
        );
        check_breach(
            "lib.rs",
            "mod surprise { use crate::ground::Number; }",
            "lib.rs:1: surprise is not in the order",
        );
        let fewer = GOOD.replace("mod types;\nuse types::Shape;\n", "");
        assert_eq!(
            breaches(&fewer),
            ["lib.rs: the order names stage::types, which is no module"]
        );
    }
}
