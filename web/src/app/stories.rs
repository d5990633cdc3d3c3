//! The part of the page's address after the `#` names a story, or describes a whole run.
//!
//! Choosing a story only changes the address, and each change of the address opens what it names. So there is a single
//! way to open a story, and a link to a story is the page's address with its name.

use std::cell::{Cell, RefCell};

use controls::judged::EXAMPLE_NAMES;
use controls::playground;
use text::tr;
use yew::Callback;

use crate::app::catalogue;
use crate::app::context::AppContext;
use crate::app::drafts::tried_runs;
use crate::app::late::{self, Later};
use crate::app::store::{PanelTab, Stopped};
use crate::pages::EXAMPLE_ADDRESS;
use crate::platform;

/// The name under which a tab keeps the visitor's run in the playground. `web/js/manual/docs.js` reads it, too.
const PLAYGROUND: &str = "replicascope.playground";

thread_local! {
    /// The address of the open run, when it was opened or when the run was last written into the address. If the
    /// current address differs, either another page is open, or another run is loading.
    static SHOWN: RefCell<String> = const { RefCell::new(String::new()) };
    /// The address that was last opened. The current address follows what the visitor does since.
    static OPENED: RefCell<String> = const { RefCell::new(String::new()) };
    /// Whether this is a figure whose story could not be opened.
    static HAS_FAILED: Cell<bool> = const { Cell::new(false) };
    /// Whether the story that is loading is to play at once.
    static PLAYS: Cell<bool> = const { Cell::new(false) };
    /// The entries of the browser's history that only the panel tells from the present one, each with its tab.
    static PANEL_STEPS: RefCell<Vec<(String, Option<PanelTab>)>> = const { RefCell::new(Vec::new()) };
}

/// After a name, this starts the story at once. The gallery's cards have it. It does not stay in the address, so a link
/// that the visitor passes on waits for Play.
const PLAY: &str = "?play";

/// The address of the place “Compare”.
const COMPARE: &str = "compare";
/// What it is short for.
const REAL_SYSTEMS: &str = "everyone-reads-and-writes?often=designs";

/// The address of the run that is open.
pub fn shown() -> String {
    SHOWN.with_borrow(String::clone)
}

/// Notes that the open run is the one in the address.
pub fn note_address() {
    SHOWN.set(platform::fragment());
}

/// The address of the visitor's run in the playground.
pub fn playground_address() -> String {
    let kept = platform::tab_storage().and_then(|storage| platform::kept_in(&storage, PLAYGROUND));
    kept.unwrap_or_else(|| catalogue::PLAYGROUND.to_owned())
}

/// Notes that address, for as long as the tab is open.
pub fn note_playground(address: &str) {
    if let Some(storage) = platform::tab_storage() {
        platform::keep_in(&storage, PLAYGROUND, address);
    }
}

/// Call this when a story was opened. It brings back the runs that the visitor has tried in it before.
pub fn arrive(app: &AppContext) {
    note_address();
    HAS_FAILED.set(false);
    PANEL_STEPS.take();
    if PLAYS.take() && !platform::prefers_still() && !app.store().scenario.is_puzzle() {
        app.play_on();
    }
    if keeps_runs(app) && !tried_runs().is_empty() {
        let app = app.clone();
        late::with(Later::Pages, move |links| (links.recall_runs)(&app));
    }
}

/// Says why the story in the address can't be opened. A figure then shows no run: readers would take it for the one that the
/// author means. Its host page is told `why`, too, so what a figure can say here stays English.
pub fn fail(app: &AppContext, why: String) {
    if is_small() {
        HAS_FAILED.set(true);
        SHOWN.take();
    }
    app.complain(why);
}

/// If the site has no story with this name, but the library has a history, this leads there and returns true. `file` is
/// what the site has answered. Some servers answer with a page if there is no such file.
pub fn turns_to_history(app: &AppContext, name: &str, file: Option<&[u8]>) -> bool {
    let is_missing = file.is_none_or(|file| file.trim_ascii_start().starts_with(b"<"));
    if !is_missing || !EXAMPLE_NAMES.contains(&name) {
        return false;
    }
    match is_small() {
        true => fail(
            app,
            format!(
                "“{name}” is a history, and a figure can only show a story. Link to the history instead."
            ),
        ),
        false => platform::redirect(&format!("{EXAMPLE_ADDRESS}{name}")),
    }
    true
}

/// Why a figure shows no run, if it shows none.
pub fn failure(app: &AppContext) -> Option<&String> {
    app.store().refused.as_ref().filter(|_| HAS_FAILED.get())
}

/// Keeps the runs of this story, if there are several or were some before. While another story is loading, the open one
/// may not have its runs yet.
pub fn keep_runs(app: &AppContext) {
    let is_worth_it = || app.store().branches.count() > 1 || !tried_runs().is_empty();
    if is_shown() && keeps_runs(app) && is_worth_it() {
        let app = app.clone();
        late::with(Later::Pages, move |links| (links.keep_runs)(&app));
    }
}

/// A figure has only the run that its address names, and the runs of the playground last for one round.
fn keeps_runs(app: &AppContext) -> bool {
    !is_small() && !playground::is_round(&app.store().scenario)
}

/// Whether the open run is the one in the address.
pub fn is_shown() -> bool {
    SHOWN.with_borrow(|shown| *shown == platform::fragment())
}

/// Whether the address is that of the home page, whose run is part of the program.
pub fn is_opening() -> bool {
    platform::fragment().is_empty()
}

/// Whether another run is loading: a story, or one that the address describes. Until then, the playground should not be
/// visible.
pub fn is_awaited() -> bool {
    !is_opening() && !platform::is_here(&platform::fragment())
}

/// Whether a visitor who has seen stories before is on the home page again.
pub fn is_return() -> bool {
    is_opening() && platform::kept(platform::SEEN).is_some()
}

/// The part of an address that turns the page into a figure for other pages.
const SMALL: &str = "view=figure";

/// Whether the address asks for a figure.
pub fn is_small() -> bool {
    has_part(SMALL)
}

/// Whether the author of a figure has chosen which settings it offers.
pub fn has_chosen_knobs() -> bool {
    let names_them = |part: &str| part.starts_with("knobs=");
    is_small() && OPENED.with_borrow(|address| address.split(['?', '&']).any(names_them))
}

fn has_part(meant: &str) -> bool {
    platform::fragment()
        .split(['?', '&'])
        .any(|part| part == meant)
}

/// Opens or leaves the lecture view, as the address says. A lecture goes on with another story.
pub fn follow_lecture(app: &AppContext) {
    let name = |address: String| address.split('?').next().map(str::to_owned);
    // After a reload, the visitor may go back before the story has loaded.
    let last = Some(shown()).filter(|shown| !shown.is_empty());
    let last = last.unwrap_or_else(|| OPENED.with_borrow(String::clone));
    let is_other_story = name(last) != name(platform::fragment());
    let is_wanted = has_part("view=lecture") || app.store().lecture && is_other_story;
    if is_wanted != app.store().lecture {
        app.show_lecture(is_wanted);
    }
}

/// Adds an entry to the browser's history. “Back” then opens the run that the address names now.
pub fn push_place() {
    PANEL_STEPS.take();
    platform::push_place();
}

/// Adds an entry for another tab of the panel. “Back” then leads to the tab `left`, and the run stays as it is.
pub fn push_panel(left: Option<PanelTab>) {
    PANEL_STEPS.with_borrow_mut(|steps| steps.push((platform::fragment(), left)));
    platform::push_place();
}

/// If the browser has gone back to such an entry, this opens its tab and returns true.
pub fn follow_panel(app: &AppContext) -> bool {
    let fragment = platform::fragment();
    let step = PANEL_STEPS.with_borrow_mut(|steps| {
        let place = steps
            .iter()
            .rposition(|(address, _)| *address == fragment)?;
        steps.drain(place..).next()
    });
    if let Some((_, tab)) = step {
        note_address();
        app.show_panel(tab);
    }
    step.is_some()
}

/// The address of the same run in the whole page.
pub fn whole_page() -> String {
    format!("#{}", platform::fragment().replace(SMALL, "view=page"))
}

/// Whether the visitor has changed or moved something that the address does not contain. If the story has only played
/// by itself, that does not count.
pub fn has_moved(app: &AppContext) -> bool {
    let store = app.store();
    let is_made = store.branches.count() > 1 || store.beside.is_some();
    let is_elsewhere = app.player().now() > app.start() && store.stopped.is_none();
    let is_between_rounds = store.resumes && store.stopped == Some(Stopped::End);
    let stands = !store.playing && !is_between_rounds;
    is_shown() && stands && (is_made || is_elsewhere || platform::fragment().contains('?'))
}

/// Makes the address say what is shown, once the code for links has loaded.
pub fn write_address(app: &AppContext) {
    let app = app.clone();
    late::with(Later::Pages, move |pages| (pages.follow)(&app));
}

/// Opens what was opened last, as it was then.
pub fn open_again(app: &AppContext) {
    platform::replace_fragment(&OPENED.with_borrow(String::clone));
    open_named(app);
}

/// Opens the story or run in the address, or the playground if the address is empty.
pub fn open_named(app: &AppContext) {
    let mut fragment = platform::fragment();
    PLAYS.set(fragment.ends_with(PLAY));
    if let Some(name) = fragment.strip_suffix(PLAY) {
        platform::replace_fragment(name);
        fragment = name.to_owned();
    }
    if fragment == COMPARE {
        fragment = REAL_SYSTEMS.to_owned();
        platform::replace_fragment(&fragment);
    }
    if fragment.contains('=') && !fragment.contains('?') {
        // Without a name, people leave out the "?" too.
        fragment.insert(0, '?');
        platform::replace_fragment(&fragment);
    }
    OPENED.set(fragment.clone());
    if fragment.contains('?') {
        return open_as_link(app);
    }
    let name = fragment.as_str();
    if ["", catalogue::PLAYGROUND].contains(&name) {
        return open(app, playground::OPENING, fragment);
    }
    if platform::is_here(name) {
        // The link led to a part of the page. The browser is there now, and the run stays the same.
        return platform::replace_fragment(&shown());
    }
    let (app, name) = (app.clone(), name.to_owned());
    let path = catalogue::address_of(&name);
    let heard = Callback::from(move |text: Option<String>| {
        // If several stories are loading, only the one that was chosen last is opened.
        if platform::fragment() != fragment
            || turns_to_history(&app, &name, text.as_deref().map(str::as_bytes))
        {
            return;
        }
        match text {
            Some(text) if !text.trim_start().starts_with(['{', '<']) => open_as_link(&app),
            Some(text) => open(&app, &text, fragment.clone()),
            None => app.complain(tr!(
                "There is no story called “{name}” here, or it did not load. Check the link and your connection."
            )),
        }
    });
    platform::read_file(&path, heard);
}

/// The code for links reads the parts of an address, and the text form.
fn open_as_link(app: &AppContext) {
    let app = app.clone();
    late::with(Later::Pages, move |links| (links.open)(&app));
}

fn open(app: &AppContext, text: &str, fragment: String) {
    let (app, text) = (app.clone(), text.to_owned());
    late::with(Later::Rest, move |rest| {
        if platform::fragment() == fragment {
            (rest.load)(&app, &text);
            arrive(&app);
            if app.store().is_playground() && !platform::prefers_still() {
                app.play_on();
            }
        }
    });
}
