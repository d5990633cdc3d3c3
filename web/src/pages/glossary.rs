//! The glossary: every technical term in alphabetical order, or those that a search finds.

use scene::glossary::{FoundTerms, Term};
use text::language::is_translating;
use text::tr;
use yew::prelude::*;

use crate::components::dialogs::terms::{Prose, term_name};
use crate::pages::{Back, Page};
use crate::platform;
use crate::platform::listeners::use_listener;

/// What stands before the query in the address.
const QUERY: &str = "q=";

/// The page.
#[component]
pub fn Glossary(props: &Back) -> Html {
    let query = use_state_eq(query_in_address);

    let follows = query.setter();
    use_listener(web_sys::window, "hashchange", move |_| {
        follows.set(query_in_address());
    });
    let asks = query.setter();
    let ask = Callback::from(move |query: String| {
        platform::replace_fragment(&address_of(&query));
        asks.set(query);
    });
    let oninput = ask.reform(|event: InputEvent| platform::changed(&event).unwrap_or_default());
    let onclick = ask.reform(|_: MouseEvent| {
        // The button disappears. In the field, the focus would open a phone's keyboard.
        platform::go_to(Page::Glossary.name());
        String::new()
    });
    let (found, is_search) = (FoundTerms::of(&query), !query.trim().is_empty());
    let said = match is_search {
        true => found.said(),
        false => tr!("What the words mean on this page. Some entries also name the words that other systems use.").to_owned(),
    };
    html! {
        <main class="limits glossary" id="glossary" tabindex="-1">
            <nav aria-label={tr!(context: "link to the page before", "Back")}>{ back(&props.back) }</nav>
            <h2>{ Page::Glossary.title() }</h2>
            <div role="search">
                <input type="search" aria-label={tr!("Search for a word")} placeholder={tr!("Search for a word")} autocapitalize="none" spellcheck="false" value={(*query).clone()} {oninput}/>
            </div>
            <p class="intro" role="status">{ said }</p>
            if let Some(term) = found.answer { <dl class="answer">{ row(term) }</dl> }
            if !found.others.is_empty() { <dl class="terms">{ for found.others.iter().copied().map(row) }</dl> }
            if is_search { <p><button type="button" {onclick}>{ tr!("All words") }</button></p> }
        </main>
    }
}

/// The way back. Somebody who has come from another page of the site, such as a lesson, has no run to go back to.
fn back(to_the_run: &str) -> Html {
    let from = platform::document().map(|page| page.referrer());
    let site = platform::site();
    let folder = &site[..site.rfind('/').map_or(0, |slash| slash + 1)];
    let Some(from) = from.filter(|from| to_the_run == "#" && from.starts_with(folder)) else {
        return html! { <a class="back" href={to_the_run.to_owned()}>{ tr!("← Back to the run") }</a> };
    };
    // The history also knows how far that page was scrolled. A new tab has none.
    let onclick = Callback::from(|event: MouseEvent| {
        let history = web_sys::window().and_then(|window| window.history().ok());
        if let Some(history) = history.filter(|it| it.length().is_ok_and(|length| length > 1)) {
            event.prevent_default();
            _ = history.back();
        }
    });
    html! { <a class="back" href={from} {onclick}>{ tr!("← Back") }</a> }
}

fn query_in_address() -> String {
    let address = platform::fragment();
    let mut parts = address.split(['?', '&']);
    let query = parts.find_map(|part| part.strip_prefix(QUERY));
    let query = query.unwrap_or_default();
    js_sys::decode_uri_component(query).map_or_else(|_| query.to_owned(), String::from)
}

fn address_of(query: &str) -> String {
    let name = Page::Glossary.name();
    match String::from(js_sys::encode_uri_component(query)).as_str() {
        "" => name.to_owned(),
        query => format!("{name}?{QUERY}{query}"),
    }
}

fn row(term: &Term) -> Html {
    html! {
        <div key={term.id}>
            <dt>{ term_name(term) }</dt>
            <dd>
                <Prose text={tr(term.means)} after={term.name}/>
                if !term.synonyms.is_empty() && !is_translating() { <span class="also">{ format!(" Also: {}.", term.synonyms.join(", ")) }</span> }
            </dd>
        </div>
    }
}
