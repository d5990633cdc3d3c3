//! Thin wrappers around browser APIs: the clock, the theme, local storage, focus, the URL, iframes, files and element geometry.
//! Most of them do nothing, or return a default, where the browser lacks or forbids an API.
//! A *site* is one deployment of the app. Several may share an origin, and so its storage.

pub(crate) mod files;
pub(crate) mod listeners;
pub(crate) mod observers;

use std::iter::successors;
use std::str::FromStr;

use js_sys::{Array, Reflect, Uint8Array};
use text::address::Fragment;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{
    Blob, Document, Element, Event, FileReader, FocusOptions, HtmlDocument, HtmlElement,
    HtmlInputElement, KeyboardEvent, MediaQueryList, MouseEvent, Performance,
    ScrollIntoViewOptions, ScrollLogicalPosition, Storage, Window,
};
use yew::{Callback, NodeRef};

const THEME_KEY: &str = "replicascope.theme";
/// The storage key of whether a story resumes by itself after each pause for reading.
pub const AUTO_RESUME_KEY: &str = "replicascope.flow";
/// The storage key of the stories that were played to their end, by the names of their files.
pub const SEEN_STORIES_KEY: &str = "replicascope.seen";
/// The storage key of the solved puzzles.
pub const SOLVED_PUZZLES_KEY: &str = "replicascope.puzzles";

// Defined in `web/js/page/boot.js`.
#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = replicascopeSite, js_name = read)]
    fn read_from_site(path: &str, done: &JsValue);

    #[wasm_bindgen(js_namespace = replicascopeSite, js_name = read)]
    fn read_from_site_as(path: &str, done: &JsValue, form: &str);

    /// Returns this site's own form of a storage key, so that sites on the same origin don't share their data.
    #[wasm_bindgen(js_namespace = replicascopeSite, js_name = key)]
    fn key_of_site(key: &str) -> String;

    /// Loads the page again if the server has another version by now, and so no longer has the files of this one.
    #[wasm_bindgen(js_namespace = replicascopeSite, js_name = renew)]
    pub fn reload_if_outdated();
}

/// Milliseconds since the page was opened, or since 1970 where there is no `Performance` clock.
pub fn now_ms() -> f64 {
    with_clock(|clock| clock.map_or_else(js_sys::Date::now, Performance::now))
}

/// Converts a time of [`now_ms`] to milliseconds since 1970, which workers share although their clocks start later.
pub fn to_unix_ms(now_ms: f64) -> f64 {
    now_ms + with_clock(|clock| clock.map_or(0.0, Performance::time_origin))
}

/// Calls `read` with the page's clock, which is cached because each frame needs it.
fn with_clock<T>(read: impl FnOnce(Option<&Performance>) -> T) -> T {
    thread_local! {
        static CLOCK: Option<Performance> =
            web_sys::window().and_then(|window| window.performance());
    }
    CLOCK.with(|clock| read(clock.as_ref()))
}

/// Whether the user prefers reduced motion. The media query is cached because each frame needs it.
pub fn prefers_reduced_motion() -> bool {
    thread_local! {
        static QUERY: Option<MediaQueryList> = media_query("(prefers-reduced-motion: reduce)");
    }
    QUERY.with(|query| query.as_ref().is_some_and(MediaQueryList::matches))
}

/// Whether the dark theme is in use.
pub fn is_dark() -> bool {
    thread_local! {
        static QUERY: Option<MediaQueryList> = media_query("(prefers-color-scheme: dark)");
    }
    match theme() {
        Some(theme) => theme == "dark",
        None => QUERY.with(|query| query.as_ref().is_some_and(MediaQueryList::matches)),
    }
}

/// Calls `render` while the page is dark, or light on a white background. The theme is restored before the browser paints.
pub fn with_export_theme<T>(dark: bool, render: impl FnOnce() -> T) -> T {
    let previous = theme();
    show_dark(dark);
    let style = root().map(|root| root.unchecked_into::<HtmlElement>().style());
    if !dark && let Some(style) = &style {
        let _ = style.set_property("--bg", "#fff");
    }
    let result = render();
    let _ = style.map(|style| style.remove_property("--bg"));
    match (previous, root()) {
        (Some(theme), _) => set_theme_attribute(&theme),
        (None, Some(root)) => _ = root.remove_attribute("data-theme"),
        _ => {}
    }
    result
}

/// Makes the page dark or light for this visit.
pub fn show_dark(dark: bool) {
    set_theme_attribute(if dark { "dark" } else { "light" });
}

/// Makes the page dark or light, and stores that for later visits.
pub fn set_dark(dark: bool) {
    let theme = if dark { "dark" } else { "light" };
    show_dark(dark);
    store_preference(THEME_KEY, theme);
}

/// The tab's session storage. `None` in a frame, because embedded figures in one tab may differ.
pub fn tab_storage() -> Option<web_sys::Storage> {
    if is_framed() {
        return None;
    }
    web_sys::window()?.session_storage().ok().flatten()
}

/// Stores an on/off preference for later visits.
pub fn store_flag(key: &str, is_on: bool) {
    store_preference(key, if is_on { "on" } else { "off" });
}

/// Whether an on/off preference is stored as on.
pub fn load_flag(key: &str) -> bool {
    load_preference(key).is_some_and(|value| value == "on")
}

/// Stores a preference, for all sites on this origin.
fn store_preference(key: &str, value: &str) {
    if let Some(storage) = local_storage() {
        let _ = storage.set_item(key, value);
    }
}

fn load_preference(key: &str) -> Option<String> {
    local_storage()?.get_item(key).ok().flatten()
}

/// Writes to this site's local storage, replacing what any tab has stored. Returns whether that worked.
pub fn store(key: &str, value: &str) -> bool {
    local_storage().is_some_and(|storage| store_in(&storage, key, value))
}

/// Reads from this site's local storage.
pub fn load(key: &str) -> Option<String> {
    load_from(&local_storage()?, key)
}

/// Writes to `storage` under this site's form of the key. Returns whether that worked.
pub fn store_in(storage: &Storage, key: &str, value: &str) -> bool {
    storage.set_item(&key_of_site(key), value).is_ok()
}

/// Reads from `storage`. If this site has no value yet, falls back to the one that version 1 stored for the whole origin.
pub fn load_from(storage: &Storage, key: &str) -> Option<String> {
    let item = |key: &str| storage.get_item(key).ok().flatten();
    item(&key_of_site(key)).or_else(|| item(key))
}

fn local_storage() -> Option<Storage> {
    // A sandboxed frame has no storage, and asking for it throws.
    web_sys::window()?.local_storage().ok().flatten()
}

/// Applies the theme that an earlier visit has stored.
pub fn restore_theme() {
    if let Some(theme @ ("dark" | "light")) = load_preference(THEME_KEY).as_deref() {
        set_theme_attribute(theme);
    }
}

/// Focuses an element. In a frame, this never takes the focus from the parent page, and never scrolls that.
pub fn focus(element: Option<Element>) {
    let is_framed = is_framed();
    let is_elsewhere = || document().is_some_and(|page| !page.has_focus().unwrap_or_default());
    if is_framed && is_elsewhere() {
        return;
    }
    let options = FocusOptions::new();
    options.set_prevent_scroll(is_framed);
    // The cast also works for SVG elements, which have the same `focus` method.
    let element = element.map(|element| element.unchecked_into::<HtmlElement>());
    let _ = element.map(|element| element.focus_with_options(&options));
}

/// Focuses the first element that matches a selector, if there is one.
pub fn focus_on(selector: &str) {
    focus(document().and_then(|document| document.query_selector(selector).ok().flatten()));
}

/// The event's target, or its nearest ancestor, that matches a selector.
pub fn closest(event: &Event, selector: &str) -> Option<Element> {
    let target: Element = event.target()?.dyn_into().ok()?;
    target.closest(selector).ok().flatten()
}

/// Focuses a figure's play button. Use this after a control that disappears when it is used.
pub fn focus_on_player(figure: Option<Element>) {
    focus(figure.and_then(|figure| figure.query_selector(".play").ok().flatten()));
}

/// The value of an `<input>`, `<textarea>` or `<select>`.
pub fn value_of(field: &NodeRef) -> String {
    as_field(field)
        .map(|field| field.value())
        .unwrap_or_default()
}

/// Sets the value of an `<input>`, `<textarea>` or `<select>`.
pub fn set_value(field: &NodeRef, value: &str) {
    if let Some(field) = as_field(field) {
        field.set_value(value);
    }
}

fn as_field(field: &NodeRef) -> Option<HtmlInputElement> {
    // The cast works for all kinds of fields, because they have the same `value` property.
    Some(field.get()?.unchecked_into())
}

/// Parses the value of the field that is the event's target.
pub fn event_value<T: FromStr>(event: &Event) -> Option<T> {
    let field: HtmlInputElement = event.target()?.unchecked_into();
    field.value().parse().ok()
}

pub fn document() -> Option<Document> {
    web_sys::window()?.document()
}

/// Whether nobody can see the page: another tab is shown.
pub fn is_hidden() -> bool {
    document().is_some_and(|document| document.hidden())
}

/// Scrolls an element into view if needed. Does nothing in a frame, where it would scroll the parent page too.
pub fn scroll_into_view(element: &Element) {
    if is_framed() {
        return;
    }
    let options = ScrollIntoViewOptions::new();
    options.set_block(ScrollLogicalPosition::Nearest);
    element.scroll_into_view_with_scroll_into_view_options(&options);
}

/// How far the page is scrolled down, in pixels.
pub fn scroll_y() -> f64 {
    let scroll_y = web_sys::window().and_then(|window| window.scroll_y().ok());
    scroll_y.unwrap_or_default()
}

/// Scrolls the page to a vertical offset in pixels.
pub fn scroll_to(y: f64) {
    if let Some(window) = web_sys::window() {
        window.scroll_to_with_x_and_y(0.0, y);
    }
}

/// The element that has the focus.
pub fn focused_element() -> Option<Element> {
    document()?.active_element()
}

/// The part of the URL after `#`.
pub fn fragment() -> Fragment {
    let hash = web_sys::window().and_then(|window| window.location().hash().ok());
    Fragment::from_hash(&hash.unwrap_or_default())
}

/// Rewrites the URL in its normal form. Call it before anything reads a new URL.
pub fn normalize_url() -> Option<()> {
    let window = web_sys::window()?;
    let (search, typed) = (window.location().search().ok()?, fragment());
    let (query, normal) =
        app_logic::links::address::normalize(search.trim_start_matches('?'), &typed);
    if normal == typed {
        return None;
    }
    let mark = if query.is_empty() { "" } else { "?" };
    let url = format!("{}{mark}{query}#{normal}", page_url().split('?').next()?);
    window
        .history()
        .ok()?
        .replace_state_with_url(&JsValue::NULL, "", Some(&url))
        .ok()
}

/// The page's URL without the fragment.
pub fn page_url() -> String {
    let location = web_sys::window().and_then(|window| window.location().href().ok());
    let address = location.unwrap_or_default();
    address.split('#').next().unwrap_or_default().to_owned()
}

pub fn reload() {
    if let Some(window) = web_sys::window() {
        _ = window.location().reload();
    }
}

/// Whether a click on a link asks for another tab or window.
pub fn opens_elsewhere(click: &MouseEvent) -> bool {
    click.ctrl_key() || click.meta_key() || click.shift_key()
}

/// Whether a key is pressed with a modifier that makes it a shortcut of the browser or the system.
pub fn is_shortcut(key: &KeyboardEvent) -> bool {
    key.ctrl_key() || key.meta_key() || key.alt_key()
}

/// The tags of the languages that the browser asks for, the favourite first.
pub fn languages() -> Vec<String> {
    let tags = web_sys::window().map(|window| window.navigator().languages());
    tags.iter()
        .flat_map(Array::iter)
        .filter_map(|tag| tag.as_string())
        .collect()
}

pub fn print() {
    if let Some(window) = web_sys::window() {
        // Some windows may not print, such as those in a frame.
        _ = window.print();
    }
}

/// Copies what is selected, and says whether the browser did.
pub fn copy_selected() -> bool {
    let document = document().map(|document| document.unchecked_into::<HtmlDocument>());
    // The Clipboard API needs a secure context, which a page on one's own machine or in a course may not have.
    document.is_some_and(|document| document.exec_command("copy").unwrap_or_default())
}

/// Changes the URL's fragment without a new history entry, and without a `hashchange` event.
pub fn replace_fragment(fragment: &Fragment) {
    let history = web_sys::window().and_then(|window| window.history().ok());
    if let Some(history) = history {
        // This fails for a page that is inlined in another one, and so has no URL.
        let _ = history.replace_state_with_url(&JsValue::NULL, "", Some(&format!("#{fragment}")));
    }
}

/// Navigates to another fragment. “Back” does not lead to the old one.
pub fn redirect(fragment: &Fragment) {
    if let Some(window) = web_sys::window() {
        _ = window
            .location()
            .replace(&format!("{}#{fragment}", page_url()));
    }
}

/// Adds an entry to the browser's history, with the same URL. So “Back” leads here, however the URL changes afterwards.
pub fn push_history_entry() {
    let history = web_sys::window().and_then(|window| window.history().ok());
    if let Some(history) = history {
        // This fails for a page that is inlined in another one, and so has no URL.
        let _ = history.push_state_with_url(&JsValue::NULL, "", Some(&format!("#{}", fragment())));
    }
}

/// The parent window, if this page is in a frame.
pub fn parent_window() -> Option<Window> {
    let window = web_sys::window()?;
    let parent = window.parent().ok()??;
    (parent != window).then_some(parent)
}

/// Messages that came before the program could listen, which `boot.js` has kept.
pub fn early_messages() -> Vec<Event> {
    let window = web_sys::window();
    let queue = window.and_then(|window| Reflect::get(&window, &"earlyMessages".into()).ok());
    let queue = queue.filter(Array::is_array).map(|list| Array::from(&list));
    let messages = queue.iter().flat_map(Array::iter);
    messages.filter_map(|event| event.dyn_into().ok()).collect()
}

/// Whether this page is in an `<iframe>`.
pub fn is_framed() -> bool {
    parent_window().is_some()
}

/// Navigates to a fragment, with a new history entry.
pub fn set_fragment(fragment: &Fragment) {
    if let Some(window) = web_sys::window() {
        let _ = window.location().set_hash(fragment.as_str());
    }
}

/// Scrolls to the top of an element and focuses it, as if it were a page that the browser has navigated to.
pub fn jump_to_element(id: &str) {
    let element = document().and_then(|document| document.get_element_by_id(id));
    match &element {
        // Only the frame itself scrolls.
        Some(_) if is_framed() => scroll_to(0.0),
        Some(element) => element.scroll_into_view(),
        None => {}
    }
    focus(element);
}

/// Fetches the server's current version of a text file next to the page. `done` gets `None` on failure.
pub fn read_file(path: &str, done: Callback<Option<String>>) {
    let callback = Closure::once_into_js(move |text: JsValue| done.emit(text.as_string()));
    read_from_site(path, &callback);
}

/// Like [`read_file`], but as bytes, for a file that may be in any encoding.
pub fn read_file_bytes(path: &str, done: Callback<Option<Vec<u8>>>) {
    let callback = Closure::once_into_js(move |buffer: JsValue| {
        done.emit((!buffer.is_undefined()).then(|| Uint8Array::new(&buffer).to_vec()));
    });
    read_from_site_as(path, &callback, "arrayBuffer");
}

/// Reads a blob, such as a file that the user has chosen. If the result is missing, it counts as empty.
pub fn read_bytes(file: &Blob, done: impl FnOnce(Uint8Array) + 'static) {
    let Ok(reader) = FileReader::new() else {
        return;
    };
    let read = reader.clone();
    let onload = Closure::once_into_js(move || {
        done(Uint8Array::new(&read.result().unwrap_or_default()));
    });
    reader.set_onload(Some(onload.unchecked_ref()));
    let _ = reader.read_as_array_buffer(file);
}

fn theme() -> Option<String> {
    root()?.get_attribute("data-theme")
}

fn set_theme_attribute(theme: &str) {
    if let Some(root) = root() {
        let _ = root.set_attribute("data-theme", theme);
    }
}

/// The tag of the language that the page is in.
pub fn page_language() -> Option<String> {
    root()?.get_attribute("lang")
}

/// Adds an attribute to the root element, or removes it.
pub fn set_root_flag(name: &str, is_on: bool) {
    let _ = root().map(|root| root.toggle_attribute_with_force(name, is_on));
}

fn root() -> Option<Element> {
    document()?.document_element()
}

/// An element's width and height in pixels.
pub fn size_of(element: &HtmlElement) -> (f64, f64) {
    let (width, height) = (element.offset_width(), element.offset_height());
    (width.into(), height.into())
}

/// Positions an element whose CSS uses the variables `--left` and `--top`.
pub fn set_position(element: &HtmlElement, left: f64, top: f64) {
    // The content security policy forbids style attributes, not styles that a script sets.
    for (name, length) in [("--left", left), ("--top", top)] {
        let _ = (element.style()).set_property(name, &format!("{}px", length as i32));
    }
}

/// The viewport's width and height in pixels.
pub fn window_size() -> (f64, f64) {
    let root = root();
    let size = root.map(|root| (root.client_width(), root.client_height()));
    size.map_or((0.0, 0.0), |(width, height)| (width.into(), height.into()))
}

/// Device pixels per CSS pixel.
pub fn device_pixel_ratio() -> f64 {
    web_sys::window().map_or(1.0, |window| window.device_pixel_ratio())
}

/// The CSS zoom in effect for an element.
pub fn zoom(element: &Element) -> f64 {
    reported_zoom(element).unwrap_or_else(|| computed_zoom(element))
}

/// Where an element is in the window, in pixels of the page.
pub struct ClientRect {
    pub left: f64,
    pub right: f64,
    pub top: f64,
    pub bottom: f64,
}

/// Where an element is in the window, even if a style sheet zooms it.
pub fn client_rect(element: &Element) -> ClientRect {
    let rect = element.get_bounding_client_rect();
    // Browsers that can't tell the zoom, as Safari, measure in lengths of the zoomed element.
    let scale = match reported_zoom(element) {
        Some(_) => 1.0,
        None => computed_zoom(element),
    };
    ClientRect {
        left: rect.left() * scale,
        right: rect.right() * scale,
        top: rect.top() * scale,
        bottom: rect.bottom() * scale,
    }
}

/// The zoom of an element, if the browser tells it.
fn reported_zoom(element: &Element) -> Option<f64> {
    let zoom = Reflect::get(element, &"currentCSSZoom".into());
    zoom.ok()?.as_f64()
}

/// The zoom of an element, from its own style and those of its ancestors.
fn computed_zoom(element: &Element) -> f64 {
    let ancestors = successors(Some(element.clone()), |element| element.parent_element());
    let zoom_of = |element: Element| {
        let style = web_sys::window()?.get_computed_style(&element).ok()??;
        // Rust's float parser would make the WebAssembly larger.
        let zoom = js_sys::parse_float(&style.get_property_value("zoom").ok()?);
        zoom.is_finite().then_some(zoom)
    };
    ancestors.filter_map(zoom_of).product()
}

/// Whether a media query holds now.
pub fn matches_media(query: &str) -> bool {
    media_query(query).is_some_and(|list| list.matches())
}

fn media_query(query: &str) -> Option<MediaQueryList> {
    web_sys::window()?.match_media(query).ok()?
}
