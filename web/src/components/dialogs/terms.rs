//! Glossary terms in running text: [`Prose`] turns each term into a button, and [`TermCard`] shows its definition in a popover.

use narration::glossary::{Term, is_unspaced, mark_new_terms};
use text::language::is_translating;
use text::tr;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use crate::platform;
use crate::platform::listeners::use_listener;

/// The gap between a term and its card, and between the card and the edges of the window.
const GAP_PX: f64 = 6.0;

#[derive(PartialEq, Properties)]
pub struct Props {
    pub text: AttrValue,
    /// The preceding text. Terms that occur in it are not marked again.
    #[prop_or_default]
    pub after: AttrValue,
}

/// A text in which each glossary term is a button that opens its definition.
#[component]
pub fn Prose(props: &Props) -> Html {
    // The text in pieces, each of which is either a term or plain text.
    let pieces = mark_new_terms(&props.after, &props.text);
    let is_term = |index: usize| pieces.get(index).is_some_and(|piece| piece.term.is_some());
    // Browsers break lines beside any button, so characters that touch a term, such as a comma, are wrapped with it. This splits
    // a plain piece into a head that stays with the previous term, a middle, and a tail that stays with the next term.
    let split_piece = |index: usize| {
        let Some(piece) = pieces.get(index).filter(|piece| piece.term.is_none()) else {
            return ("", "", "");
        };
        let follows_term = index.checked_sub(1).is_some_and(&is_term);
        let head_end = if follows_term {
            head_len(piece.text)
        } else {
            0
        };
        let (head, rest) = piece.text.split_at(head_end);
        let precedes_term = is_term(index + 1);
        let tail_bytes = if precedes_term { tail_len(rest) } else { 0 };
        let (middle, tail) = rest.split_at(rest.len() - tail_bytes);
        (head, middle, tail)
    };
    let views = pieces.iter().enumerate().map(|(index, piece)| match piece.term {
        None => {
            let (_, middle, _) = split_piece(index);
            html! { { middle } }
        }
        Some(term) => {
            let (_, _, before) = index.checked_sub(1).map(split_piece).unwrap_or_default();
            let (after, _, _) = split_piece(index + 1);
            html! { <span class="kept-whole">{ before }{ term_button(term, piece.text) }{ after }</span> }
        }
    });
    html! { <>{ for views }</> }
}

fn term_button(term: &'static Term, text: &str) -> Html {
    html! {
        <button type="button" class="term" aria-haspopup="dialog" data-term={term.id}>{ text }</button>
    }
}

/// Whether a line may end at a character.
fn allows_break(character: char) -> bool {
    character.is_whitespace() || is_unspaced(character)
}

/// The number of bytes before the first possible line break.
fn head_len(text: &str) -> usize {
    text.find(allows_break).unwrap_or(text.len())
}

/// The number of bytes after the last possible line break.
fn tail_len(text: &str) -> usize {
    text.rsplit(allows_break).next().map_or(0, str::len)
}

/// The popover beside the term that was clicked last. The page has only one, which listens to all clicks.
#[component]
pub fn TermCard() -> Html {
    let card = use_node_ref();
    // The click's timestamp is included, so that a second click on the same term opens the card again.
    let chosen = use_state(|| None::<(f64, &'static Term, Element)>);
    let set_chosen = chosen.setter();
    let body = || platform::document()?.body();
    use_listener(body, "click", move |event| {
        if let Some(word) = platform::closest(event, "[data-term]")
            && let Some(id) = word.get_attribute("data-term")
            && let Some(term) = Term::find(&id)
        {
            set_chosen.set(Some((event.time_stamp(), term, word)));
        }
    });
    {
        let card = card.clone();
        use_effect_with(chosen.clone(), move |chosen| {
            if let (Some((_, _, word)), Some(card)) = (&**chosen, card.cast::<HtmlElement>()) {
                // When the popover closes, the browser returns the focus to where it was.
                let _ = card.show_popover();
                position_card(&card, word);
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
                <p>{ tr(term.definition) }</p>
                <p class="more"><a href="#glossary">{ tr!("All words") }</a></p>
            } else {
                <h3 id="term-name">{ tr!("A word") }</h3>
            }
        </div>
    }
}

/// Puts a card below a word, or above it where there is no room, within the window.
fn position_card(card: &HtmlElement, word: &Element) {
    let (width, height) = platform::window_size();
    let bounds = platform::client_rect(word);
    let (w, h) = platform::size_of(card);
    let left = bounds.left.min(width - w - GAP_PX).max(GAP_PX);
    let below = bounds.bottom + GAP_PX;
    let top = if below + h + GAP_PX <= height {
        below
    } else {
        (bounds.top - GAP_PX - h).max(GAP_PX)
    };
    platform::set_position(card, left, top);
}

/// The name of a term. In another language, its English names follow, because books and manuals use these.
pub fn term_name(term: &Term) -> Html {
    let shown = term.translated_name();
    let names = [term.name].into_iter().chain(term.synonyms.iter().copied());
    let english = Vec::from_iter(names.filter(|name| is_translating() && *name != shown));
    html! {
        <>
            { shown }
            if !english.is_empty() { <small lang="en" data-english="">{ format!(" ({})", english.join(", ")) }</small> }
        </>
    }
}
