//! What the browser knows: the clock on the wall, wishes about motion and themes, a place to keep them.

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
/// Whether stories go on by themselves.
pub const FLOW: &str = "replicascope.flow";
/// The stories that were played to their end, by the names of their files.
pub const SEEN: &str = "replicascope.seen";
/// Where the browser keeps the solved puzzles.
pub const PUZZLES: &str = "replicascope.puzzles";

// `web/js/page/boot.js` has these.
#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = replicascopeSite, js_name = read)]
    fn read_from_site(path: &str, done: &JsValue);

    #[wasm_bindgen(js_namespace = replicascopeSite, js_name = read)]
    fn read_from_site_as(path: &str, done: &JsValue, form: &str);

    /// The name under which this site keeps something. Other sites on the same origin have other names for it.
    #[wasm_bindgen(js_namespace = replicascopeSite, js_name = key)]
    fn key_of_site(key: &str) -> String;

    /// Loads the page again if the server has another version by now, and so no longer has the files of this one.
    #[wasm_bindgen(js_namespace = replicascopeSite, js_name = renew)]
    pub fn reload_if_outdated();
}

/// Milliseconds since the page was opened, or 0 where there is no such clock.
pub fn now_ms() -> f64 {
    with_clock(|clock| clock.map_or_else(js_sys::Date::now, Performance::now))
}

/// A moment of [`now_ms`], in milliseconds since 1970: workers have the same clock from another start.
pub fn since_1970_ms(now_ms: f64) -> f64 {
    now_ms + with_clock(|clock| clock.map_or(0.0, Performance::time_origin))
}

/// The page's clock. It is asked for each frame, so it is kept.
fn with_clock<T>(ask: impl FnOnce(Option<&Performance>) -> T) -> T {
    thread_local! {
        static CLOCK: Option<Performance> =
            web_sys::window().and_then(|window| window.performance());
    }
    CLOCK.with(|clock| ask(clock.as_ref()))
}

/// Whether the visitor asks for less motion. It is asked for each frame, so the browser's own answer is kept.
pub fn prefers_still() -> bool {
    thread_local! {
        static ASKED: Option<MediaQueryList> = web_sys::window().and_then(|window| {
            let asked = window.match_media("(prefers-reduced-motion: reduce)");
            asked.ok().flatten()
        });
    }
    ASKED.with(|asked| asked.as_ref().is_some_and(MediaQueryList::matches))
}

/// Whether the page is dark now.
pub fn is_dark() -> bool {
    match theme() {
        Some(theme) => theme == "dark",
        None => matches_media("(prefers-color-scheme: dark)"),
    }
}

/// Does something while the page is dark, or light on white paper. Nobody sees that: it is as before when the browser draws again.
pub fn on_paper<T>(dark: bool, act: impl FnOnce() -> T) -> T {
    let before = theme();
    show_dark(dark);
    let style = root().map(|root| root.unchecked_into::<HtmlElement>().style());
    if let Some(style) = style.as_ref().filter(|_| !dark) {
        let _ = style.set_property("--bg", "#fff");
    }
    let done = act();
    let _ = style.map(|style| style.remove_property("--bg"));
    match (before, root()) {
        (Some(theme), _) => mark_theme(&theme),
        (None, Some(root)) => _ = root.remove_attribute("data-theme"),
        _ => {}
    }
    done
}

/// Makes the page dark or light for this visit.
pub fn show_dark(dark: bool) {
    mark_theme(if dark { "dark" } else { "light" });
}

/// Makes the page dark or light, and keeps that where the browser lets it.
pub fn set_dark(dark: bool) {
    let theme = if dark { "dark" } else { "light" };
    show_dark(dark);
    prefer(THEME_KEY, theme);
}

/// What lasts as long as the tab. Figures in one tab may differ, so they have none.
pub fn tab_storage() -> Option<web_sys::Storage> {
    let window = web_sys::window().filter(|_| !is_framed())?;
    window.session_storage().ok().flatten()
}

/// Keeps a choice for later visits, where the browser lets it.
pub fn keep_choice(key: &str, is_on: bool) {
    prefer(key, if is_on { "on" } else { "off" });
}

/// A choice that an earlier visit has kept.
pub fn is_chosen(key: &str) -> bool {
    preferred(key).is_some_and(|kept| kept == "on")
}

/// Keeps a preference, for all sites on this origin.
fn prefer(key: &str, value: &str) {
    if let Some(storage) = local_storage() {
        let _ = storage.set_item(key, value);
    }
}

fn preferred(key: &str) -> Option<String> {
    local_storage()?.get_item(key).ok().flatten()
}

/// Keeps a text for later visits to this site, in place of what any tab has kept before. Returns whether the browser
/// took it.
pub fn keep(key: &str, value: &str) -> bool {
    local_storage().is_some_and(|storage| keep_in(&storage, key, value))
}

/// A text that an earlier visit to this site has kept.
pub fn kept(key: &str) -> Option<String> {
    kept_in(&local_storage()?, key)
}

/// Keeps a text of this site in a storage. Returns whether the browser took it.
pub fn keep_in(storage: &Storage, key: &str, value: &str) -> bool {
    storage.set_item(&key_of_site(key), value).is_ok()
}

/// A text of this site in a storage. Until the site has its own, it is the one that version 1 kept for the whole origin.
pub fn kept_in(storage: &Storage, key: &str) -> Option<String> {
    let item = |key: &str| storage.get_item(key).ok().flatten();
    item(&key_of_site(key)).or_else(|| item(key))
}

fn local_storage() -> Option<Storage> {
    // A sandboxed frame has no storage, and asking for it throws.
    web_sys::window()?.local_storage().ok().flatten()
}

/// Puts the theme back that was kept by an earlier visit.
pub fn restore_theme() {
    if let Some(theme) = preferred(THEME_KEY).filter(|theme| theme == "dark" || theme == "light") {
        mark_theme(&theme);
    }
}

/// Gives an element the focus, where it is there. A page in a frame never takes it from the page around it, and never scrolls that.
pub fn focus(element: Option<Element>) {
    let is_framed = is_framed();
    let is_elsewhere = || document().is_some_and(|page| !page.has_focus().unwrap_or_default());
    if is_framed && is_elsewhere() {
        return;
    }
    let options = FocusOptions::new();
    options.set_prevent_scroll(is_framed);
    // HTML and SVG elements both have it, by the same name.
    let element = element.map(|element| element.unchecked_into::<HtmlElement>());
    let _ = element.map(|element| element.focus_with_options(&options));
}

/// Gives the first element that a selector names the focus, where there is one.
pub fn focus_on(selector: &str) {
    focus(document().and_then(|document| document.query_selector(selector).ok().flatten()));
}

/// The element in which something happened, or the one around it, that a selector names.
pub fn around(event: &Event, selector: &str) -> Option<Element> {
    let part: Element = event.target()?.dyn_into().ok()?;
    part.closest(selector).ok().flatten()
}

/// Who has used a control that goes with what it does goes on at the player of the same figure.
pub fn focus_on_player(figure: Option<Element>) {
    focus(figure.and_then(|figure| figure.query_selector(".play").ok().flatten()));
}

/// What is typed into a field, or chosen in a list.
pub fn value_of(field: &NodeRef) -> String {
    as_field(field)
        .map(|field| field.value())
        .unwrap_or_default()
}

/// Puts a text into a field, or chooses it in a list.
pub fn set_value(field: &NodeRef, value: &str) {
    if let Some(field) = as_field(field) {
        field.set_value(value);
    }
}

fn as_field(field: &NodeRef) -> Option<HtmlInputElement> {
    // All kinds of fields have a value, by the same name.
    Some(field.get()?.unchecked_into())
}

/// The same of the one in which something happened, if it can be read as a `T`.
pub fn changed<T: FromStr>(event: &Event) -> Option<T> {
    let field: HtmlInputElement = event.target()?.unchecked_into();
    field.value().parse().ok()
}

/// The page.
pub fn document() -> Option<Document> {
    web_sys::window()?.document()
}

/// Whether nobody can see the page: another tab is shown.
pub fn is_hidden() -> bool {
    document().is_some_and(|document| document.hidden())
}

/// Brings an element into sight, where it is not. In a frame that would scroll the page around it, too.
pub fn bring_into_sight(element: &Element) {
    if is_framed() {
        return;
    }
    let options = ScrollIntoViewOptions::new();
    options.set_block(ScrollLogicalPosition::Nearest);
    element.scroll_into_view_with_scroll_into_view_options(&options);
}

/// How far the page is scrolled down, in pixels.
pub fn scrolled() -> f64 {
    let window = web_sys::window();
    window
        .and_then(|window| window.scroll_y().ok())
        .unwrap_or_default()
}

/// Scrolls the page so far down, in pixels.
pub fn scroll_to(down: f64) {
    if let Some(window) = web_sys::window() {
        window.scroll_to_with_x_and_y(0.0, down);
    }
}

/// The element that has the focus.
pub fn focused() -> Option<Element> {
    document()?.active_element()
}

/// What stands after the address of the page and its `#`.
pub fn fragment() -> Fragment {
    let hash = web_sys::window().and_then(|window| window.location().hash().ok());
    Fragment::of_hash(&hash.unwrap_or_default())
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
    let url = format!("{}{mark}{query}#{normal}", site().split('?').next()?);
    window
        .history()
        .ok()?
        .replace_state_with_url(&JsValue::NULL, "", Some(&url))
        .ok()
}

/// The address of the page without that.
pub fn site() -> String {
    let location = web_sys::window().and_then(|window| window.location().href().ok());
    let address = location.unwrap_or_default();
    address.split('#').next().unwrap_or_default().to_owned()
}

/// Loads the page again, at the same address.
pub fn reload() {
    if let Some(window) = web_sys::window() {
        _ = window.location().reload();
    }
}

/// Whether a click on a link asks for another tab or window.
pub fn opens_elsewhere(click: &MouseEvent) -> bool {
    click.ctrl_key() || click.meta_key() || click.shift_key()
}

/// Whether a key is pressed together with one that makes it the browser's or the system's.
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

/// Has the browser print the page.
pub fn print() {
    if let Some(window) = web_sys::window() {
        // Some windows may not, as those in a frame.
        _ = window.print();
    }
}

/// Copies what is selected, and says whether the browser did.
pub fn copy_selected() -> bool {
    let document = document().map(|document| document.unchecked_into::<HtmlDocument>());
    // The newer way needs a secure address, which a page from one's own machine or course may not have.
    document.is_some_and(|document| document.exec_command("copy").unwrap_or_default())
}

/// Changes that without a new entry in the browser's history, and without anybody being told.
pub fn replace_fragment(fragment: &Fragment) {
    let history = web_sys::window().and_then(|window| window.history().ok());
    if let Some(history) = history {
        // A page that stands within another's text has no address.
        let _ = history.replace_state_with_url(&JsValue::NULL, "", Some(&format!("#{fragment}")));
    }
}

/// Goes to another address of this page. “Back” does not lead to the old one.
pub fn redirect(fragment: &Fragment) {
    if let Some(window) = web_sys::window() {
        _ = window.location().replace(&format!("{}#{fragment}", site()));
    }
}

/// Adds an entry to the browser's history, with the same address. So “Back” leads here, whatever the address says then.
pub fn push_place() {
    let history = web_sys::window().and_then(|window| window.history().ok());
    if let Some(history) = history {
        // A page that stands within another's text has no address.
        let _ = history.push_state_with_url(&JsValue::NULL, "", Some(&format!("#{}", fragment())));
    }
}

/// The page around this one, if this stands in a frame.
pub fn around_the_page() -> Option<Window> {
    let window = web_sys::window()?;
    let around = window.parent().ok()??;
    (around != window).then_some(around)
}

/// Messages that came before the program could listen, which `boot.js` has kept.
pub fn early_messages() -> Vec<Event> {
    let window = web_sys::window();
    let kept = window.and_then(|window| Reflect::get(&window, &"earlyMessages".into()).ok());
    let kept = kept.filter(Array::is_array).map(|kept| Array::from(&kept));
    let messages = kept.iter().flat_map(Array::iter);
    messages.filter_map(|event| event.dyn_into().ok()).collect()
}

/// Whether this page stands in a frame of another.
pub fn is_framed() -> bool {
    around_the_page().is_some()
}

/// Changes what stands after the address of the page; without the `#`.
pub fn set_fragment(fragment: &Fragment) {
    if let Some(window) = web_sys::window() {
        let _ = window.location().set_hash(fragment.as_str());
    }
}

/// Goes to an element as a browser goes to the page that it stands for: to its top, with the focus in it.
pub fn go_to(id: &str) {
    let element = document().and_then(|document| document.get_element_by_id(id));
    match &element {
        // Only the frame itself scrolls.
        Some(_) if is_framed() => scroll_to(0.0),
        Some(element) => element.scroll_into_view(),
        None => {}
    }
    focus(element);
}

/// Reads a file that stands beside the page, as the server has it now; `None` if it does not come.
pub fn read_file(path: &str, done: Callback<Option<String>>) {
    let over = Closure::once_into_js(move |text: JsValue| done.emit(text.as_string()));
    read_from_site(path, &over);
}

/// The same as bytes, for a file that may be in any encoding.
pub fn read_file_bytes(path: &str, done: Callback<Option<Vec<u8>>>) {
    let over = Closure::once_into_js(move |buffer: JsValue| {
        done.emit((!buffer.is_undefined()).then(|| Uint8Array::new(&buffer).to_vec()));
    });
    read_from_site_as(path, &over, "arrayBuffer");
}

/// Reads a file that the visitor chose; where that fails it is as if it were empty.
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

fn mark_theme(theme: &str) {
    if let Some(root) = root() {
        let _ = root.set_attribute("data-theme", theme);
    }
}

fn root() -> Option<Element> {
    document()?.document_element()
}

/// How wide and how high an element is, in pixels.
pub fn size_of(element: &HtmlElement) -> (f64, f64) {
    let (width, height) = (element.offset_width(), element.offset_height());
    (width.into(), height.into())
}

/// Puts an element somewhere, if the style sheet has it stand at `--left` and `--top`.
pub fn put_at(element: &HtmlElement, left: f64, top: f64) {
    // The policy forbids style attributes, not styles that a script sets.
    for (name, length) in [("--left", left), ("--top", top)] {
        let _ = (element.style()).set_property(name, &format!("{}px", length as i32));
    }
}

/// How wide and how high the window is inside, in pixels.
pub fn window_size() -> (f64, f64) {
    let root = root();
    let size = root.map(|root| (root.client_width(), root.client_height()));
    size.map_or((0.0, 0.0), |(width, height)| (width.into(), height.into()))
}

/// How many pixels of the screen are as long as one of the page's.
pub fn pixels_per_length() -> f64 {
    web_sys::window().map_or(1.0, |window| window.device_pixel_ratio())
}

/// How much larger than the page a style sheet shows an element.
pub fn zoom(element: &Element) -> f64 {
    told_zoom(element).unwrap_or_else(|| computed_zoom(element))
}

/// Where an element is in the window, in pixels of the page.
pub struct ClientRect {
    /// Its left edge.
    pub left: f64,
    /// Its right edge.
    pub right: f64,
    /// Its upper edge.
    pub top: f64,
    /// Its lower edge.
    pub bottom: f64,
}

/// Where an element is in the window, even if a style sheet zooms it.
pub fn place_of(element: &Element) -> ClientRect {
    let at = element.get_bounding_client_rect();
    // Browsers that can't tell the zoom, as Safari, measure in lengths of the zoomed element.
    let scale = match told_zoom(element) {
        Some(_) => 1.0,
        None => computed_zoom(element),
    };
    ClientRect {
        left: at.left() * scale,
        right: at.right() * scale,
        top: at.top() * scale,
        bottom: at.bottom() * scale,
    }
}

/// The zoom of an element, if the browser tells it.
fn told_zoom(element: &Element) -> Option<f64> {
    let zoom = Reflect::get(element, &"currentCSSZoom".into());
    zoom.ok()?.as_f64()
}

/// The zoom of an element, from the styles of everything that it is in.
fn computed_zoom(element: &Element) -> f64 {
    let around = successors(Some(element.clone()), |element| element.parent_element());
    let zoom_of = |element: Element| {
        let style = web_sys::window()?.get_computed_style(&element).ok()??;
        // The browser's own reader of numbers: ours would be large.
        let zoom = js_sys::parse_float(&style.get_property_value("zoom").ok()?);
        zoom.is_finite().then_some(zoom)
    };
    around.filter_map(zoom_of).product()
}

/// Whether a media query holds now.
pub fn matches_media(query: &str) -> bool {
    web_sys::window()
        .and_then(|window| window.match_media(query).ok().flatten())
        .is_some_and(|list| list.matches())
}
