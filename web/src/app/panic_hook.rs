//! The panic hook. Without it, a panic would leave a frozen page and no explanation.

use std::panic::PanicHookInfo;

/// Installs a hook that logs a panic to the console, and shows an alert at the top of the page.
pub fn install_hook() {
    yew::set_custom_panic_hook(Box::new(report_panic));
}

fn report_panic(panic: &PanicHookInfo<'_>) {
    web_sys::console::error_1(&panic.to_string().into());
    let Some(document) = web_sys::window().and_then(|window| window.document()) else {
        return;
    };
    let Ok(notice) = document.create_element("div") else {
        return;
    };
    notice.set_class_name("notice");
    let _ = notice.set_attribute("role", "alert");
    notice.set_text_content(Some(
        "Replicascope crashed. This is a bug. Reload the page to go on: the run will be the same.",
    ));
    if let Some(app) = document.get_element_by_id("app") {
        let _ = app.prepend_with_node_1(&notice);
    }
}
