//! Finds out what the page on the screen shares. A page whose URL does not say all tells it through [`use_shareable`].

use std::cell::RefCell;
use std::rc::Rc;

use app_logic::links::sharing::{Opening, Presentation, Shareable};
use narration::story_language::of_story;
use replication::scenario::Scenario;
use text::address::Page;
use text::language::ENGLISH;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::url_writer;
use crate::platform;

type Offer = Rc<dyn Fn() -> Shareable>;

thread_local! {
    /// What the open page has offered.
    static OFFER: RefCell<Option<Offer>> = const { RefCell::new(None) };
}

/// Offers what a page shares, for as long as the page is there.
#[hook]
pub fn use_shareable<F: Fn() -> Shareable + 'static>(shareable: F) {
    let offer: Offer = Rc::new(shareable);
    use_effect(move || {
        OFFER.set(Some(Rc::clone(&offer)));
        // The next page may have made its offer already.
        move || drop(OFFER.with_borrow_mut(|open| open.take_if(|open| Rc::ptr_eq(open, &offer))))
    });
}

/// What the page shares. In Write, `app` is the context of the text's run.
pub fn shareable(app: &AppContext) -> Shareable {
    let of_run = || {
        let address = |opening| url_writer::current_address(app, opening == Opening::Cursor);
        Shareable::of_run(&app.store(), url_writer::current_source(app), address)
    };
    let url = platform::fragment();
    match (url.page(), OFFER.with_borrow(Option::clone)) {
        (None, _) => of_run(),
        (Some(Page::Write), _) => of_run().in_editor(),
        (Some(_), Some(offer)) => offer(),
        (Some(_), None) => Shareable::Page(url),
    }
}

/// The theme that the URL asks for, and the language on the screen, unless a reader of this `story` would get that anyway.
pub fn presentation(story: Option<&Scenario>) -> Presentation {
    let (asked, _errors) = platform::fragment().shared();
    let shown =
        platform::document().and_then(|page| page.document_element()?.get_attribute("lang"));
    let usual = story.and_then(of_story).unwrap_or(ENGLISH);
    Presentation {
        theme: asked.theme,
        language: shown.filter(|tag| asked.language.is_some() || tag != usual),
    }
}
