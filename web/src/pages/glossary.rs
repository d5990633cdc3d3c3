//! The glossary: every technical term in alphabetical order, or those that a search finds.

use narration::glossary::{FoundTerms, Term};
use text::address::{Page, percent_decode, percent_encode};
use text::language::is_translating;
use text::tr;
use yew::prelude::*;

use crate::components::dialogs::terms::{Prose, term_name};
use crate::pages::back::back_link;
use crate::pages::heading;
use crate::platform;
use crate::platform::listeners::use_listener;

/// The URL parameter that has the query.
const QUERY_PARAM: &str = "q";

#[component]
pub fn Glossary() -> Html {
    let query = use_state_eq(query_in_url);

    let set_query = query.setter();
    use_listener(web_sys::window, "hashchange", move |_| {
        set_query.set(query_in_url());
    });
    let set_query = query.setter();
    let search = Callback::from(move |query: String| {
        platform::replace_fragment(
            &platform::fragment().with_param(QUERY_PARAM, &percent_encode(&query)),
        );
        set_query.set(query);
    });
    let oninput =
        search.reform(|event: InputEvent| platform::event_value(&event).unwrap_or_default());
    let onclick = search.reform(|_: MouseEvent| {
        // The button disappears, so the focus moves to the page. In the search field, it would open a phone's keyboard.
        platform::jump_to_element(Page::Glossary.name());
        String::new()
    });
    let (found, is_search) = (FoundTerms::search(&query), !query.trim().is_empty());
    let intro = if is_search {
        found.describe_count()
    } else {
        tr!("What the words mean on this page. Some entries also name the words that other systems use.").to_owned()
    };
    html! {
        <main class="limits glossary" id="glossary" tabindex="-1">
            { back_link() }
            <h2>{ heading(Page::Glossary) }</h2>
            <div role="search">
                <input type="search" aria-label={tr!("Search for a word")} placeholder={tr!("Search for a word")} autocapitalize="none" spellcheck="false" value={(*query).clone()} {oninput}/>
            </div>
            <p class="intro" role="status">{ intro }</p>
            if let Some(term) = found.exact_match { <dl class="answer">{ row(term) }</dl> }
            if !found.others.is_empty() { <dl class="terms">{ for found.others.iter().copied().map(row) }</dl> }
            if is_search { <p><button type="button" {onclick}>{ tr!("All words") }</button></p> }
        </main>
    }
}

fn query_in_url() -> String {
    let url = platform::fragment();
    let query = url.param(QUERY_PARAM).unwrap_or_default();
    percent_decode(query).unwrap_or_else(|_| query.to_owned())
}

fn row(term: &Term) -> Html {
    html! {
        <div key={term.id}>
            <dt>{ term_name(term) }</dt>
            <dd>
                <Prose text={tr(term.definition)} after={term.translated_name()}/>
                if !term.synonyms.is_empty() && !is_translating() { <span class="also">{ format!(" Also: {}.", term.synonyms.join(", ")) }</span> }
            </dd>
        </div>
    }
}
