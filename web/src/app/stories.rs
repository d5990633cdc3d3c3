//! The part of the page's address after the `#` names a story, or describes a whole run.
//!
//! Choosing a story only changes the address, and each change of the address opens what it names. So there is a single
//! way to open a story, and a link to a story is the page's address with its name.

use controls::store::Intent;
use std::cell::{Cell, RefCell};

use controls::links::address::Address;
use controls::links::visit;
use text::address::{self, Fragment};

use crate::app::context::AppContext;
use crate::app::drafts::{progress_not_saved, tried_runs};
use crate::app::{late, opening, recording};
use crate::platform;
use controls::store::PanelTab;

/// The name under which a tab keeps the visitor's run in the playground. `web/js/manual/docs.js` reads it, too.
const PLAYGROUND: &str = "replicascope.playground";
/// The name under which a tab keeps the run that the visitor has left for a page. That script removes it on its own pages.
const LEFT_RUN: &str = "replicascope.left-run";

thread_local! {
    /// The address of the open run, when it was opened or when the run was last written into the address. If the
    /// current address differs, either another page is open, or another run is loading.
    static SHOWN: RefCell<Option<Fragment>> = const { RefCell::new(None) };
    /// The address that was last opened. The current address follows what the visitor does since.
    static OPENED: RefCell<Fragment> = RefCell::default();
    /// Whether this is a figure whose story could not be opened.
    static HAS_FAILED: Cell<bool> = const { Cell::new(false) };
    static HAS_REPORTED_UNSAVED: Cell<bool> = const { Cell::new(false) };
    /// The entries of the browser's history that only the panel tells from the present one, each with its tab.
    static PANEL_STEPS: RefCell<Vec<(Fragment, Option<PanelTab>)>> = const { RefCell::new(Vec::new()) };
}

/// The address of the run that is open.
pub fn shown() -> Fragment {
    SHOWN.with_borrow(Option::clone).unwrap_or_default()
}

/// Notes that the open run is the one in the address.
pub fn note_address() {
    SHOWN.set(Some(platform::fragment()));
}

/// Notes that the run in the address is being opened.
pub fn note_opened() {
    OPENED.set(platform::fragment());
}

/// The address of the visitor's run in the playground.
pub fn playground_address() -> Fragment {
    kept(PLAYGROUND).unwrap_or_else(|| Fragment::read(address::PLAYGROUND))
}

/// Notes that address, for as long as the tab is open.
pub fn note_playground(address: &Fragment) {
    keep(PLAYGROUND, address);
}

/// The address of the run that the visitor has left for this page, if they came from one.
pub fn left_run() -> Option<Fragment> {
    SHOWN.with_borrow(Option::clone).or_else(|| kept(LEFT_RUN))
}

fn kept(key: &str) -> Option<Fragment> {
    platform::kept_in(&platform::tab_storage()?, key).map(|kept| Fragment::read(&kept))
}

fn keep(key: &str, address: &Fragment) {
    if let Some(storage) = platform::tab_storage() {
        platform::keep_in(&storage, key, address.as_str());
    }
}

/// Call this when a story was opened. It brings back the runs that the visitor has tried in it before.
pub fn arrive(app: &AppContext) {
    note_address();
    HAS_FAILED.set(false);
    PANEL_STEPS.take();
    if keeps_runs(app) && !tried_runs().is_empty() {
        let app = app.clone();
        late::with_tools(move |tools| (tools.recall_runs)(&app));
    }
}

/// Says why the story in the address can't be opened. A figure then shows no run: readers would take it for the one that the
/// author means. Its host page is told `why`, too, so what a figure can say here stays English.
pub fn fail(app: &AppContext, why: String) {
    if is_small() {
        HAS_FAILED.set(true);
        SHOWN.take();
    }
    app.show_error(why);
}

/// Why a figure shows no run, if it shows none.
pub fn failure(app: &AppContext) -> Option<String> {
    app.store().refused.clone().filter(|_| HAS_FAILED.get())
}

/// Keeps the runs of this story, if there are several or were some before. While another story is loading, the open one
/// may not have its runs yet.
pub fn keep_runs(app: &AppContext) {
    let is_worth_it = || app.store().branches.count() > 1 || !tried_runs().is_empty();
    if is_shown() && keeps_runs(app) && is_worth_it() {
        let app = app.clone();
        late::with_tools(move |tools| (tools.keep_runs)(&app));
    }
}

/// Says that the browser has refused to keep the visitor's progress. Once is enough, and a figure promises to keep none.
pub fn report_unsaved(app: &AppContext) {
    if !is_small() && !HAS_REPORTED_UNSAVED.replace(true) {
        app.show_error(progress_not_saved().to_owned());
    }
}

/// A figure has only the run that its address names, and the runs of the playground last for one round.
fn keeps_runs(app: &AppContext) -> bool {
    !is_small() && !playground::is_round(&app.store().scenario)
}

/// Whether the open run is the one in the address.
pub fn is_shown() -> bool {
    SHOWN.with_borrow(|shown| *shown == Some(platform::fragment()))
}

/// Whether the address asks for the playground as it begins, which is the run that the program starts with.
pub fn is_opening() -> bool {
    visit::is_opening(&platform::fragment())
}

/// Whether a visitor who has seen stories before is on the home page again.
pub fn is_return() -> bool {
    platform::fragment().is_empty() && platform::kept(platform::SEEN).is_some()
}

/// Whether the address asks for a figure.
pub fn is_small() -> bool {
    platform::fragment().part("view") == Some("figure")
}

/// The tag of a landmark. A figure in a frame has none, because the page around it has its own, and may have several figures.
pub fn landmark(tag: &'static str) -> &'static str {
    if is_embedded() { "div" } else { tag }
}

/// The role of a `section` with a name. In such a figure, it is only a group.
pub fn section_role() -> Option<&'static str> {
    is_embedded().then_some("group")
}

fn is_embedded() -> bool {
    is_small() && platform::is_framed()
}

/// Whether the author of a figure has chosen which settings it offers.
pub fn has_chosen_knobs() -> bool {
    is_small() && OPENED.with_borrow(|address| address.part("knobs").is_some())
}

/// The values that the author of a figure lets its menus offer.
pub fn chosen_choices() -> Option<String> {
    OPENED.with_borrow(|opened| {
        Address::read(&format!("?choices={}", opened.part("choices")?))
            .ok()?
            .choices
    })
}

/// The parameter `print` of the address that was opened.
pub fn chosen_print() -> Option<String> {
    OPENED.with_borrow(|opened| {
        Address::read(&format!("?print={}", opened.part("print")?))
            .ok()?
            .print
    })
}

/// Whether that address says `play=click`, so that not even its slide starts the figure.
pub fn waits_for_click() -> bool {
    OPENED.with_borrow(|opened| opened.part("play") == Some("click"))
}

/// Opens or leaves the lecture view, as the address says. A lecture goes on with another story.
pub fn follow_lecture(app: &AppContext) {
    let asked = platform::fragment();
    // After a reload, the visitor may go back before the story has loaded.
    let last = Some(shown()).filter(|shown| !shown.is_empty());
    let last = last.unwrap_or_else(|| OPENED.with_borrow(Fragment::clone));
    let is_other_story = last.name() != asked.name();
    let is_wanted = asked.part("view") == Some("lecture") || app.store().lecture && is_other_story;
    if is_wanted != app.store().lecture {
        app.dispatch(Intent::Lecture(is_wanted));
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

/// The address of the same run in the whole page. There the playground has all its controls, modes and lanes.
pub fn whole_page(app: &AppContext) -> String {
    let mut page = platform::fragment().with("view", "page");
    if app.store().is_playground() && is_shown() {
        page = page.with("knobs", "").with("choices", "").with("lanes", "");
    }
    format!("#{page}")
}

/// Whether the visitor has changed or moved something that the address does not contain. If the story has only played
/// by itself, that does not count.
pub fn has_moved(app: &AppContext) -> bool {
    let store = app.store();
    let is_made = store.branches.count() > 1 || store.beside.is_some();
    let is_elsewhere = app.run().now() > app.start() && store.playback.stopped().is_none();

    let stands = !store.is_going() && !recording::covers_page();
    is_shown() && stands && (is_made || is_elsewhere || platform::fragment().has_own_parts())
}

/// Makes the address say what is shown, once the code for links has loaded.
pub fn write_address(app: &AppContext) {
    let app = app.clone();
    late::with_tools(move |tools| (tools.follow)(&app));
}

/// Call this when the program starts. It already has the playground's run.
pub fn start(app: &AppContext) {
    if !is_opening() {
        return open(app);
    }
    note_opened();
    arrive(app);
    opening::follow_shared_parts(app);
}

/// Opens what the address names, once the code for that has loaded.
pub fn open(app: &AppContext) {
    opening::follow_shared_parts(app);
    let (app, asked) = (app.clone(), platform::fragment());
    if let Some(run) = asked.page().and_then(|_| left_run()) {
        // So the way back outlasts a reload.
        keep(LEFT_RUN, &run);
    }
    late::with_common(move |common| {
        // A page may have written its own parts meanwhile.
        let now = platform::fragment();
        if now == asked || now.page().is_some() {
            (common.open)(&app);
        }
    });
}

/// Opens what was opened last, as it was then.
pub fn open_again(app: &AppContext) {
    let app = app.clone();
    late::with_tools(move |tools| {
        // The address follows the run with a delay. If it caught up while the story is loading, that would cancel the load.
        (tools.follow)(&app);
        platform::replace_fragment(&OPENED.with_borrow(Fragment::clone));
        open(&app);
    });
}

/// Opens the playground as it begins. “Back” then leads to what the visitor had made of it.
pub fn start_afresh(app: &AppContext) {
    let store = app.store();

    if store
        .playground()
        .is_some_and(|playground| playground.is_untouched())
    {
        // There is nothing to go back to.
        return open_fresh_playground(app);
    }
    leave_round(app, open_fresh_playground);
}

/// Calls `go`, which opens another round of the playground. “Back” then leads to the one that is open now.
fn leave_round(app: &AppContext, go: impl Fn(&AppContext) + 'static) {
    if is_small() {
        // The history belongs to the page around the figure.
        return go(app);
    }
    let app = app.clone();
    late::with_tools(move |tools| {
        // The visitor may have gone elsewhere while that part was loading.
        if is_shown() && playground::is_round(&app.store().scenario) {
            (tools.follow)(&app);
            push_place();
            go(&app);
        }
    });
}

fn open_fresh_playground(app: &AppContext) {
    let fresh = shown().moved_to(address::PLAYGROUND);
    platform::replace_fragment(&fresh);
    note_playground(&fresh);
    open(app);
}
