//! Determines what the Share dialog shares: the open run, or the content of a page.
//!
//! A page whose content is not all in its URL registers a provider with [`use_shareable`].

use std::cell::RefCell;
use std::rc::Rc;

use app_logic::links::sharing::{LinkStart, Presentation, Shareable};
use narration::story_language::declared_tag;
use replication::scenario::Scenario;
use text::address::Page;
use text::language::ENGLISH;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::url_writer;
use crate::platform;

type Provider = Rc<dyn Fn() -> Shareable>;

thread_local! {
    /// The provider that the open page has registered.
    static PROVIDER: RefCell<Option<Provider>> = const { RefCell::new(None) };
}

/// Registers a provider of what the page shares, for as long as the component is mounted.
#[hook]
pub fn use_shareable<F: Fn() -> Shareable + 'static>(shareable: F) {
    let provider: Provider = Rc::new(shareable);
    use_effect(move || {
        PROVIDER.set(Some(Rc::clone(&provider)));
        // The next page may have registered its own provider already.
        move || {
            drop(PROVIDER.with_borrow_mut(|slot| slot.take_if(|open| Rc::ptr_eq(open, &provider))))
        }
    });
}

/// Returns what the open page shares. In the editor, `app` is the context of the edited story's run.
pub fn shareable(app: &AppContext) -> Shareable {
    let of_run = || {
        let address = |start| url_writer::current_address(app, start == LinkStart::Cursor);
        Shareable::from_open_run(&app.store(), url_writer::current_source(app), address)
    };
    let url = platform::fragment();
    // A URL without a page shows a run. `Page::Write` is the editor.
    match (url.page(), PROVIDER.with_borrow(Option::clone)) {
        (None, _) => of_run(),
        (Some(Page::Write), _) => of_run().in_editor(),
        (Some(_), Some(provider)) => provider(),
        (Some(_), None) => Shareable::Page(url),
    }
}

/// The theme and the language for a shared link. The language is omitted if it is the default of `story`, the shared
/// scenario, and the URL names none.
pub fn presentation(story: Option<&Scenario>) -> Presentation {
    let (parameters, _errors) = platform::fragment().shared_params();
    let shown_language =
        platform::document().and_then(|page| page.document_element()?.get_attribute("lang"));
    let default_language = story.and_then(declared_tag).unwrap_or(ENGLISH);
    Presentation {
        theme: parameters.theme,
        language: shown_language
            .filter(|tag| parameters.language.is_some() || tag != default_language),
    }
}
