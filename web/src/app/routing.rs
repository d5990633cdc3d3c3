//! Routing: keeps the URL, the browser history and the open run in sync. “URL” here means the fragment, after the `#`.
//!
//! A URL names either a run, or a *tool page* without one, such as the glossary or the editor. Choosing a story (a hand-written
//! scenario) only changes the URL, and the `hashchange` listener then opens it. This module is in the initial chunk, and leaves
//! the large code to lazily loaded ones: [`url_reader`] reads URLs, and `url_writer` writes them.
//!
//! A *figure* is the compact view (`view=figure`) that authors embed in their own site, the *host*. The *playground* is the home
//! page, whose run is set up with sliders. *Compare* is a page with a table of replication designs.
//!
//! | URL that is remembered | Used to |
//! |---|---|
//! | Synced: the open run's, as last read or written | Tell whether the user has navigated away |
//! | Original: as last opened, before any edit | Reset a figure |
//! | Return: the last run's, in `sessionStorage` | Link from a tool page back to the run, even after a reload |
//! | The playground's, in `sessionStorage` | Return to the playground as the user left it |
//! | Compare's, in `sessionStorage` | Return to its table. The user's own table is in `localStorage`, too |

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use app_logic::links::address::Address;
use app_logic::links::following::UrlFollower;
use app_logic::links::visit;
use app_logic::store::{Frontend, Intent, PageState, PanelTab};
use text::address::{self, Fragment, SiteRoute};

use crate::app::context::AppContext;
use crate::app::saved_work::{progress_not_saved_message, saved_runs};
use crate::app::{chunks, recording, url_reader};
use crate::platform;

/// The `sessionStorage` key of the playground's last URL. `web/js/manual/docs.js` reads it, too.
const PLAYGROUND_URL_KEY: &str = "replicascope.playground";
/// The `sessionStorage` key of the URL of the run that the user has left for a tool page. `web/js/manual/docs.js` clears it.
const RETURN_URL_KEY: &str = "replicascope.left-run";

/// The key of the last URL of Compare's table.
const TABLE_URL_KEY: &str = "replicascope.compare";

/// The circumstances in which the user has opened the Compare page from the site's navigation, and not by a link to a table.
pub struct TableArrival {
    /// Whether the user has made the restored table themselves.
    pub is_own: bool,
    /// The run that the user has left, if the table may offer its settings as a new row.
    pub left_run: Option<Rc<PageState>>,
}

/// The history entry from before the user opened, closed or switched the side panel. Going back to it keeps the run.
struct PanelEntry {
    url: Fragment,
    /// `None` if the panel was closed.
    tab: Option<PanelTab>,
}

thread_local! {
    /// The URL that the open run was last read from or written to. If the browser's URL differs, either a tool page is open
    /// or another run is loading.
    static SYNCED_URL: RefCell<Option<Fragment>> = const { RefCell::new(None) };
    /// The last URL that was opened, without the changes that the user has made since.
    static ORIGINAL_URL: RefCell<Fragment> = RefCell::default();
    /// Kept until the Compare page takes it.
    static TABLE_ARRIVAL: RefCell<Option<TableArrival>> = const { RefCell::new(None) };
    /// The state for which the URL was last read or written.
    static URL_FOLLOWER: Cell<UrlFollower> = Cell::default();
    /// Whether this is a figure whose story could not be opened.
    static HAS_FIGURE_FAILED: Cell<bool> = const { Cell::new(false) };
    static HAS_REPORTED_UNSAVED: Cell<bool> = const { Cell::new(false) };
    /// The history entries, oldest first, to which Back can return without reopening the run.
    static PANEL_ENTRIES: RefCell<Vec<PanelEntry>> = const { RefCell::new(Vec::new()) };
}

/// Opens the URL at startup. The app starts with the default playground's run, so that needs no loading.
pub fn open_initial_url(app: &AppContext) {
    if !is_default_playground() {
        return open_current_url(app);
    }
    remember_url_for_reset();
    on_story_opened(app);
    url_reader::apply_theme_and_language(app);
}

/// Opens the current URL, once the `common` chunk has loaded.
pub fn open_current_url(app: &AppContext) {
    url_reader::apply_theme_and_language(app);
    let requested = platform::fragment();
    let is_tool_page = requested.page().is_some();
    if is_tool_page && let Some(run_url) = return_url() {
        // The tool page's link back to the run must survive a reload.
        save_url(RETURN_URL_KEY, &run_url);
    }
    let app = app.clone();
    chunks::with_common(move |common| {
        // Skip a URL that the user has left during the load. A tool page may have changed its own parameters, though.
        let current = platform::fragment();
        if current == requested || current.page().is_some() {
            (common.open_url)(&app);
        }
    });
}

/// Opens the last opened URL again, without the user's changes.
pub fn reopen_original_url(app: &AppContext) {
    let app = app.clone();
    chunks::with_tools(move |tools| {
        // URL updates are debounced. Flush now, because an update while the story is loading would cancel the load.
        (tools.write_url)(&app);
        platform::replace_fragment(&ORIGINAL_URL.with_borrow(Fragment::clone));
        open_current_url(&app);
    });
}

/// Opens the playground with its default settings. Back then returns to the user's settings.
pub fn reset_playground(app: &AppContext) {
    let is_untouched = app
        .store()
        .playground()
        .is_some_and(|playground| playground.is_untouched());
    // No history entry is added if there is nothing to return to, or if the history belongs to a figure's host.
    if is_untouched || is_embedded() {
        return open_default_playground(app);
    }
    let app = app.clone();
    chunks::with_tools(move |tools| {
        // The user may have left the playground while the chunk was loading.
        let is_playground_run = || playground::is_round(&app.store().scenario);
        if is_url_in_sync() && is_playground_run() {
            (tools.write_url)(&app);
            push_history_entry();
            open_default_playground(&app);
        }
    });
}

fn open_default_playground(app: &AppContext) {
    // The new URL keeps only the theme, the language and the view.
    let url = synced_url().moved_to(address::PLAYGROUND);
    platform::replace_fragment(&url);
    save_playground_url(&url);
    open_current_url(app);
}

/// Call this when a story has opened. It resets the routing state, and restores the runs that the user has tried in it.
pub fn on_story_opened(app: &AppContext) {
    mark_url_in_sync();
    URL_FOLLOWER.set(UrlFollower::opened(&app.store()));
    HAS_FIGURE_FAILED.set(false);
    PANEL_ENTRIES.take();
    if should_save_runs(app) && !saved_runs().is_empty() {
        let app = app.clone();
        chunks::with_tools(move |tools| (tools.restore_runs)(&app));
    }
}

/// Shows why the URL's story can't be opened. A figure then hides its run, which readers would mistake for the author's.
/// A figure also sends `message` to its host, so messages for figures stay in English.
pub fn report_open_failure(app: &AppContext, message: String) {
    if is_embedded() {
        HAS_FIGURE_FAILED.set(true);
        SYNCED_URL.take();
    }
    app.show_error(message);
}

/// The error message, if this is a figure whose story could not be opened.
pub fn figure_error(app: &AppContext) -> Option<String> {
    if !HAS_FIGURE_FAILED.get() {
        return None;
    }
    app.store().error.clone()
}

/// Writes the app's state to the URL, once the `tools` chunk has loaded.
pub fn write_url(app: &AppContext) {
    let app = app.clone();
    chunks::with_tools(move |tools| (tools.write_url)(&app));
}

/// Whether playback is paused in a state that is worth writing to the URL. A story that has only played by itself is not.
pub fn should_write_url(app: &AppContext) -> bool {
    let store = app.store();
    let has_other_runs = store.branches.count() > 1 || store.comparison.is_some();
    let user_moved_cursor =
        app.run().now() > app.start_time() && store.playback.stop_reason().is_none();
    let is_paused = !store.can_pause() && !recording::is_visible();
    let has_run_parameters = platform::fragment().has_route_params();
    is_url_in_sync() && is_paused && (has_other_runs || user_moved_cursor || has_run_parameters)
}

/// The URL that the open run was last read from or written to. Empty if no run has opened.
pub fn synced_url() -> Fragment {
    SYNCED_URL.with_borrow(Option::clone).unwrap_or_default()
}

/// Whether the browser's URL is that of the open run. False while a tool page is open or another run is loading.
pub fn is_url_in_sync() -> bool {
    SYNCED_URL.with_borrow(|url| *url == Some(platform::fragment()))
}

/// Records the browser's URL as the synced one.
pub fn mark_url_in_sync() {
    SYNCED_URL.set(Some(platform::fragment()));
}

/// The state for which the synced URL was read or written.
pub fn url_follower() -> UrlFollower {
    URL_FOLLOWER.get()
}

/// Records the state for which the synced URL was read or written.
pub fn set_url_follower(follower: UrlFollower) {
    URL_FOLLOWER.set(follower);
}

/// Records the browser's URL as the original, to which a reset returns.
pub fn remember_url_for_reset() {
    ORIGINAL_URL.set(platform::fragment());
}

/// The playground's last URL in this tab, or else its default URL.
pub fn playground_url() -> Fragment {
    load_url(PLAYGROUND_URL_KEY).unwrap_or_else(|| Fragment::parse(address::PLAYGROUND))
}

/// Saves the playground's URL for as long as the tab is open.
pub fn save_playground_url(url: &Fragment) {
    save_url(PLAYGROUND_URL_KEY, url);
}

/// Replaces Compare's plain URL by that of the user's last table, and records a [`TableArrival`]. Other URLs stay as they are.
pub fn with_last_table(app: &AppContext, url: Fragment) -> Fragment {
    if url.route() != SiteRoute::Compare || url.has_route_params() {
        TABLE_ARRIVAL.take();
        return url;
    }
    let own_table = platform::load(TABLE_URL_KEY).filter(|url| !url.is_empty());
    let own_table = own_table.map(|url| Fragment::parse(&url));
    let last_table = load_url(TABLE_URL_KEY)
        .filter(|url| !url.is_empty())
        .or(own_table.clone());
    let store = app.store();
    let is_untouched = store.playground().is_some_and(|value| value.is_untouched());
    let has_design = !is_untouched && !store.shows_survey && !store.scenario.is_puzzle();
    TABLE_ARRIVAL.set(Some(TableArrival {
        is_own: own_table.is_some() && own_table == last_table,
        left_run: has_design.then_some(store),
    }));
    last_table.map_or(url.clone(), |last_table| url.moved_to(last_table.as_str()))
}

/// Takes the arrival that [`with_last_table`] has recorded.
pub fn take_table_arrival() -> Option<TableArrival> {
    TABLE_ARRIVAL.take()
}

/// Saves the URL of Compare's table for this tab. The user's own table is kept for later visits, too.
pub fn save_table_url(url: &Fragment, is_own: bool) {
    save_url(TABLE_URL_KEY, url);
    if is_own {
        platform::store(TABLE_URL_KEY, url.as_str());
    }
}

/// Forgets the user's own table.
pub fn forget_table_url() {
    platform::store(TABLE_URL_KEY, "");
}

/// The URL of the run that the user has left for the current tool page, if they came from one.
pub fn return_url() -> Option<Fragment> {
    SYNCED_URL
        .with_borrow(Option::clone)
        .or_else(|| load_url(RETURN_URL_KEY))
}

fn load_url(key: &str) -> Option<Fragment> {
    platform::load_from(&platform::tab_storage()?, key).map(|url| Fragment::parse(&url))
}

fn save_url(key: &str, url: &Fragment) {
    if let Some(storage) = platform::tab_storage() {
        platform::store_in(&storage, key, url.as_str());
    }
}

/// Adds a browser history entry. Back then reopens the run in the current URL.
pub fn push_history_entry() {
    PANEL_ENTRIES.take();
    platform::push_history_entry();
}

/// Adds a browser history entry for a change of the side panel. Back then shows `previous_tab`, and leaves the run as it is.
pub fn push_panel_entry(previous_tab: Option<PanelTab>) {
    let entry = PanelEntry {
        url: platform::fragment(),
        tab: previous_tab,
    };
    PANEL_ENTRIES.with_borrow_mut(|entries| entries.push(entry));
    platform::push_history_entry();
}

/// If the browser has gone back to an entry from [`push_panel_entry`], restores that entry's panel tab and returns true.
pub fn restore_panel_from_history(app: &AppContext) -> bool {
    let url = platform::fragment();
    let entry = PANEL_ENTRIES.with_borrow_mut(|entries| {
        let index = entries.iter().rposition(|entry| entry.url == url)?;
        // Removes the entry and all later ones.
        entries.drain(index..).next()
    });
    let Some(entry) = entry else {
        return false;
    };
    mark_url_in_sync();
    app.show_panel(entry.tab);
    true
}

/// Enters or leaves the lecture view according to the URL. Opening another story during a lecture does not leave it.
pub fn apply_lecture_view(app: &AppContext) {
    let url = platform::fragment();
    let mut previous_url = synced_url();
    if previous_url.is_empty() {
        // After a reload, the user may press Back before the story has loaded.
        previous_url = ORIGINAL_URL.with_borrow(Fragment::clone);
    }
    let continues_lecture = app.store().is_lecture && previous_url.name() != url.name();
    let is_lecture = url.param("view") == Some("lecture") || continues_lecture;
    if is_lecture != app.store().is_lecture {
        app.dispatch(Intent::ShowLecture(is_lecture));
    }
}

/// Saves the runs that the user has tried in the open story. Does nothing while another story is loading.
pub fn save_runs(app: &AppContext) {
    // A single run is saved only to replace runs that were saved before.
    let has_work = || app.store().branches.count() > 1 || !saved_runs().is_empty();
    if is_url_in_sync() && should_save_runs(app) && has_work() {
        let app = app.clone();
        chunks::with_tools(move |tools| (tools.save_runs)(&app));
    }
}

/// Runs are saved only for stories in the full app, not for figures or the playground.
fn should_save_runs(app: &AppContext) -> bool {
    !is_embedded() && !playground::is_round(&app.store().scenario)
}

/// Warns that the user's progress could not be saved: once per page load, and never in a figure.
pub fn report_unsaved_progress(app: &AppContext) {
    if !is_embedded() && !HAS_REPORTED_UNSAVED.replace(true) {
        app.show_error(progress_not_saved_message().to_owned());
    }
}

/// Whether the URL asks for the playground with its default settings, which is the run that the app starts with.
pub fn is_default_playground() -> bool {
    visit::is_opening(&platform::fragment())
}

/// Whether the user is on the home page, and has finished a story before.
pub fn is_returning_user() -> bool {
    platform::fragment().is_empty() && platform::load(platform::SEEN_STORIES_KEY).is_some()
}

/// Whether the URL asks for an embedded figure rather than the full app.
pub fn is_embedded() -> bool {
    platform::fragment().param("view") == Some("figure")
}

/// Where the URL asks runs to be displayed.
pub fn frontend() -> Frontend {
    if is_embedded() {
        Frontend::Figure
    } else {
        Frontend::Page
    }
}

fn is_figure_in_iframe() -> bool {
    is_embedded() && platform::is_framed()
}

/// The HTML tag for an ARIA landmark such as `main`. A figure in an iframe uses `div`: its host has the landmarks.
pub fn landmark_tag(tag: &'static str) -> &'static str {
    if is_figure_in_iframe() { "div" } else { tag }
}

/// The ARIA role of a labelled `section`. A figure in an iframe uses `group`, so that the section is not a landmark.
pub fn section_role() -> Option<&'static str> {
    is_figure_in_iframe().then_some("group")
}

/// Whether this is a figure whose author has chosen its controls with the URL parameter `knobs`.
pub fn has_knobs_parameter() -> bool {
    is_embedded() && ORIGINAL_URL.with_borrow(|url| url.param("knobs").is_some())
}

/// The decoded parameter `choices` of the opened URL: the values that a figure's menus may offer.
pub fn choices_parameter() -> Option<String> {
    let query =
        ORIGINAL_URL.with_borrow(|url| Some(format!("?choices={}", url.param("choices")?)))?;
    Address::read(&query).ok()?.choices
}

/// The decoded parameter `print` of the opened URL: the time and settings that a figure shows on paper.
pub fn print_parameter() -> Option<String> {
    let query = ORIGINAL_URL.with_borrow(|url| Some(format!("?print={}", url.param("print")?)))?;
    Address::read(&query).ok()?.print
}

/// Whether the opened URL has `play=click`. A figure then stays paused even when a presentation reaches its slide.
pub fn waits_for_click() -> bool {
    ORIGINAL_URL.with_borrow(|url| url.param("play") == Some("click"))
}

/// The `href` that opens a figure's run in the full app. For the playground, it drops the author's limits on the controls.
pub fn full_app_href(app: &AppContext) -> String {
    let mut url = platform::fragment().with_param("view", "page");
    if app.store().is_playground() && is_url_in_sync() {
        // An empty value removes the parameter.
        url = url
            .with_param("knobs", "")
            .with_param("choices", "")
            .with_param("lanes", "");
        if app.store().live_traffic().is_some() {
            let chosen = app
                .store()
                .selection
                .chosen_promise()
                .name()
                .replace('_', "-");
            url = url.with_param("promise", &chosen);
        }
    }
    format!("#{url}")
}
