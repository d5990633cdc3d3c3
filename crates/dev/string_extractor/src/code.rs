//! The texts that `tr!`, `trn!` and `msg!` mark in the Rust code.

use std::path::Path;

use proc_macro2::{Delimiter, TokenStream, TokenTree};
use text::catalogue::CatalogueEntry;

use crate::{files_in, read};

/// The code that the page and its build are made of.
const FOLDERS: [&str; 10] = [
    "web/src",
    "crates/app_logic/src",
    "crates/playback/src",
    "crates/playground/src",
    "crates/narration/src",
    "crates/scene/src",
    "crates/replication/src",
    "crates/questions/src",
    "crates/text/src",
    "crates/dev/xtask/src/documents",
];

/// All of them, in the order of the files. Tests have none.
pub fn texts() -> Result<Vec<CatalogueEntry>, String> {
    let mut texts = Vec::new();
    for folder in FOLDERS {
        for file in files_in(Path::new(folder))? {
            let is_test = file
                .iter()
                .any(|part| part == "tests" || part == "tests.rs");
            if !is_test && file.extension().is_some_and(|ending| ending == "rs") {
                let found = texts_in(&read(&file)?);
                texts.extend(found.map_err(|why| format!("{}: {why}", file.display()))?);
            }
        }
    }
    Ok(texts)
}

fn texts_in(source: &str) -> Result<Vec<CatalogueEntry>, String> {
    let mut texts = Vec::new();
    collect(source.parse().map_err(|why| format!("{why}"))?, &mut texts)?;
    Ok(texts)
}

fn collect(tokens: TokenStream, texts: &mut Vec<CatalogueEntry>) -> Result<(), String> {
    let tokens = Vec::from_iter(tokens);
    // From `#[cfg(test)]` to the end of its item.
    let mut is_test = false;
    for (place, token) in tokens.iter().enumerate() {
        let TokenTree::Group(group) = token else {
            is_test &= !is_mark(token, ';');
            continue;
        };
        match &tokens[..place] {
            _ if is_test => is_test = group.delimiter() != Delimiter::Brace,
            [.., hash] if is_mark(hash, '#') => {
                is_test = group.stream().to_string().replace(' ', "") == "cfg(test)";
            }
            before => {
                if let [.., TokenTree::Ident(name), bang] = before
                    && is_mark(bang, '!')
                    && ["tr", "trn", "msg"].iter().any(|each| name == each)
                {
                    let text = marked(name == "trn", group.stream());
                    texts.push(text.ok_or_else(|| format!("{name}!{group} has no plain literal"))?);
                }
                collect(group.stream(), texts)?;
            }
        }
    }
    Ok(())
}

/// The text in the input of a macro.
fn marked(has_count: bool, input: TokenStream) -> Option<CatalogueEntry> {
    let tokens = Vec::from_iter(input);
    let mut parts = tokens.split(|token| is_mark(token, ',')).peekable();
    let is_context = |part: &&[TokenTree]| matches!(part, [TokenTree::Ident(word), colon, _] if word == "context" && is_mark(colon, ':'));
    let context = parts.next_if(is_context);
    let context = context.map_or(Some(String::new()), |part| string(&part[2..]))?;
    let forms = parts
        .skip(has_count.into())
        .take(1 + usize::from(has_count));
    let mut forms = forms.map(string).collect::<Option<Vec<_>>>()?;
    // A translation names its placeholders, so those without a name get a number.
    let mut number = 0;
    for form in &mut forms {
        while form.contains("{}") {
            number += 1;
            *form = form.replacen("{}", &format!("{{{number}}}"), 1);
        }
    }
    Some(CatalogueEntry {
        context,
        english: forms.last()?.clone(),
        forms,
    })
}

fn string(tokens: &[TokenTree]) -> Option<String> {
    let [literal] = tokens else { return None };
    let literal = litrs::StringLit::parse(literal.to_string()).ok()?;
    Some(literal.value().to_owned())
}

fn is_mark(token: &TokenTree, mark: char) -> bool {
    matches!(token, TokenTree::Punct(found) if found.as_char() == mark)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(source: &str) -> Vec<String> {
        let line = |it: CatalogueEntry| format!("{}|{}", it.context, it.forms.join("|"));
        texts_in(source).unwrap().into_iter().map(line).collect()
    }

    #[test]
    fn a_sentence_that_is_added_to_the_code_is_added_to_the_catalogue() {
        let source = include_str!("../../../scene/src/stage/notes/timers.rs");
        let added = r#"fn lost() -> String { tr!("{name} has lost {n} of the writes") }"#;
        let mut expected = found(source);
        assert!(!expected.is_empty());
        expected.push("|{name} has lost {n} of the writes".to_owned());
        assert_eq!(found(&format!("{source}\n{added}")), expected);
    }

    #[test]
    fn exactly_the_marked_texts_are_found() {
        let source = r#"
            /// Not tr!("this").
            const TITLE: &str = msg!(context: "term", "say \"done\"\u{a0}\
                now");
            #[cfg(test)]
            mod tests { fn a() { tr!("nor this"); } }
            #[cfg(test)]
            use other::thing;
            fn f() -> Html {
                format!("nor {this}");
                html! { <p title={text::tr!("{} asks {}", tr!("the leader"), b)}/> };
                trn!(count(a, b), "one write", "{n} writes")
            }"#;
        let expected = [
            "term|say \"done\"\u{a0}now",
            "|{1} asks {2}",
            "|the leader",
            "|one write|{n} writes",
        ];
        assert_eq!(found(source), expected);
        assert!(texts_in("tr!(TITLE)").is_err());
    }
}
