//! Terms of the field, explained where they are met: a word in a text, and the card that says what it means.

use narration::glossary::{Term, is_unspaced, marked_after};
use text::language::is_translating;
use text::tr;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use crate::platform;
use crate::platform::listeners::use_listener;

/// Between a word and its card, and between the card and the edges of the window, in pixels.
const GAP: f64 = 6.0;

/// A text.
#[derive(PartialEq, Properties)]
pub struct Props {
    /// As it is written.
    pub text: AttrValue,
    /// What stands before it: the terms in that are not marked once more.
    #[prop_or_default]
    pub after: AttrValue,
}

/// A text in which each term of the field is a button that says what it means.
#[component]
pub fn Prose(props: &Props) -> Html {
    let pieces = marked_after(&props.after, &props.text);
    let is_term = |place: usize| pieces.get(place).is_some_and(|piece| piece.term.is_some());
    // What stands close to a term, as a comma does, stays on its line: browsers break lines beside any button.
    let close = |place: usize| {
        let Some(piece) = pieces.get(place).filter(|piece| piece.term.is_none()) else {
            return ("", "", "");
        };
        let after = place.checked_sub(1).is_some_and(&is_term);
        let (head, rest) = piece
            .text
            .split_at(if after { close_length(piece.text) } else { 0 });
        let before = is_term(place + 1);
        let tail = if before { close_length_back(rest) } else { 0 };
        let (rest, tail) = rest.split_at(rest.len() - tail);
        (head, rest, tail)
    };
    let drawn = pieces.iter().enumerate().map(|(place, piece)| match piece.term {
        None => html! { { close(place).1 } },
        Some(term) => {
            let before = place.checked_sub(1).map_or("", |before| close(before).2);
            let (after, _, _) = close(place + 1);
            html! { <span class="kept-whole">{ before }{ word(term, piece.text) }{ after }</span> }
        }
    });
    html! { <>{ for drawn }</> }
}

fn word(term: &'static Term, written: &str) -> Html {
    html! {
        <button type="button" class="term" aria-haspopup="dialog" data-term={term.id}>{ written }</button>
    }
}

/// Whether a line may end at a character.
fn allows_break(character: char) -> bool {
    character.is_whitespace() || is_unspaced(character)
}

/// How much of a text's beginning stays on the line of what is before it.
fn close_length(text: &str) -> usize {
    text.find(allows_break).unwrap_or(text.len())
}

/// How much of its end stays on the line of what comes after it.
fn close_length_back(text: &str) -> usize {
    let last = text
        .char_indices()
        .rev()
        .find(|(_, each)| allows_break(*each));
    text.len() - last.map_or(0, |(at, each)| at + each.len_utf8())
}

/// The card beside the word that was chosen last. One for the whole page: it hears every click.
#[component]
pub fn TermCard() -> Html {
    let card = use_node_ref();
    // With the time of the click: the same word again is another choice.
    let chosen = use_state(|| None::<(f64, &'static Term, Element)>);
    let chooses = chosen.setter();
    let body = || platform::document()?.body();
    use_listener(body, "click", move |event| {
        let word = platform::around(event, "[data-term]");
        let id = word
            .as_ref()
            .and_then(|word| word.get_attribute("data-term"));
        let term = id.and_then(|id| Term::find(&id));
        if let (Some(term), Some(word)) = (term, word) {
            chooses.set(Some((event.time_stamp(), term, word)));
        }
    });
    {
        let card = card.clone();
        use_effect_with(chosen.clone(), move |chosen| {
            if let (Some((_, _, word)), Some(card)) = (&**chosen, card.cast::<HtmlElement>()) {
                // Where one came from has the focus again when it closes: the browser sees to that.
                let _ = card.show_popover();
                place(&card, word);
                platform::focus(Some(card.into()));
            }
        });
    }
    let term = chosen.as_ref().map(|(_, term, _)| *term);
    html! {
        <div id="term-card" class="term-card" ref={card} popover="auto" role="dialog" tabindex="-1" aria-labelledby="term-name">
            // A tap beside the card does not close it on every iPhone.
            <button type="button" class="icon quiet close" aria-label={tr!(context: "button", "Close")} popovertarget="term-card" popovertargetaction="hide">{ "✕" }</button>
            if let Some(term) = term {
                <h3 id="term-name">{ term_name(term) }</h3>
                <p>{ tr(term.means) }</p>
                <p class="more"><a href="#glossary">{ tr!("All words") }</a></p>
            } else {
                <h3 id="term-name">{ tr!("A word") }</h3>
            }
        </div>
    }
}

/// Puts a card below a word, or above it where there is no room, within the window.
fn place(card: &HtmlElement, word: &Element) {
    let (width, height) = platform::window_size();
    let at = platform::place_of(word);
    let (w, h) = platform::size_of(card);
    let left = at.left.min(width - w - GAP).max(GAP);
    let below = at.bottom + GAP;
    let top = if below + h + GAP <= height {
        below
    } else {
        (at.top - GAP - h).max(GAP)
    };
    platform::put_at(card, left, top);
}

/// The name of a term. In another language, its English names stand beside it, because books and manuals use these.
pub fn term_name(term: &Term) -> Html {
    let shown = term.shown_name();
    let names = [term.name].into_iter().chain(term.synonyms.iter().copied());
    let english = Vec::from_iter(names.filter(|name| is_translating() && *name != shown));
    html! {
        <>
            { shown }
            if !english.is_empty() { <small lang="en" data-english="">{ format!(" ({})", english.join(", ")) }</small> }
        </>
    }
}
