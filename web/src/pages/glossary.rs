//! The glossary: every technical term, in alphabetical order.

use scene::glossary::{TERMS, Term};
use yew::prelude::*;

use crate::components::dialogs::terms::Prose;
use crate::pages::{Back, Page};

/// The page.
#[component]
pub fn Glossary(props: &Back) -> Html {
    html! {
        <main class="limits glossary" id="glossary" tabindex="-1">
            <nav aria-label="Back"><a class="back" href={props.back.clone()}>{ "← Back to the run" }</a></nav>
            <h2>{ Page::Glossary.title() }</h2>
            <p class="intro">{ "What the words mean on this page. Some entries also name the words that other systems use." }</p>
            <dl class="terms">{ for TERMS.iter().map(row) }</dl>
        </main>
    }
}

fn row(term: &Term) -> Html {
    let also: Vec<&str> = term
        .also
        .iter()
        .copied()
        .filter(|also| is_another_word(term.name, also))
        .collect();
    html! {
        <div key={term.id}>
            <dt>{ term.name }</dt>
            <dd>
                <Prose text={term.means} after={term.name}/>
                if !also.is_empty() { <span class="also">{ format!(" Also: {}.", also.join(", ")) }</span> }
            </dd>
        </div>
    }
}

/// Whether `also` is more than another form of a name. Plurals and verb forms are not worth listing.
fn is_another_word(name: &str, also: &str) -> bool {
    let stem = |word: &str| -> String {
        let letters = word.chars().filter(|letter| letter.is_alphanumeric());
        letters.flat_map(char::to_lowercase).take(5).collect()
    };
    stem(name) != stem(also) && !also.contains('“')
}
