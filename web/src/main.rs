//! The entry point of the web app.
//!
//! The same binary serves a worker and the tests: see [`workers::exports`].

mod app;
mod components;
mod pages;
mod paint;
mod platform;
mod workers;

use pages::watch::Watch;

/// Faster and smaller than the standard library's allocator. Each move of a slider allocates a whole run.
#[cfg(target_family = "wasm")]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

fn main() {
    // A worker has no window, and draws nothing.
    let Some(document) = web_sys::window().and_then(|window| window.document()) else {
        return;
    };
    app::panic_hook::install_hook();
    platform::normalize_url();
    platform::restore_theme();
    let app = document
        .get_element_by_id("app")
        .expect("index.html has the element #app");
    yew::platform::spawn_local(async move {
        // Until the first render, the page plays a pre-rendered animation, the recording. These two calls keep it running smoothly.
        app::recording::warm_up().await;
        let root = app::recording::create_app_root(&document, app);
        yew::Renderer::<Watch>::with_root(root).render();
    });
}
