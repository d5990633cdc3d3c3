//! A worker that does long work outside the page's thread. It runs `web/worker.js` with the code that this page has
//! compiled.

use js_sys::{Array, Object, Reflect};
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::prelude::*;
use web_sys::{MessageEvent, Worker, WorkerOptions, WorkerType};
use yew::Callback;

use crate::app::late::{self, Later};
use crate::app::store::PageState;
use crate::platform;

/// The worker's script, which is next to the page.
const SCRIPT: &str = "worker.js";

/// The worker. If this is dropped, the worker stops at once.
pub struct Away {
    worker: Worker,
    /// The page's own script, as its tag names it.
    js: String,
    _heard: Closure<dyn FnMut(MessageEvent)>,
    _failed: Closure<dyn FnMut()>,
}

impl Drop for Away {
    fn drop(&mut self) {
        // An answer may still be on its way. It is ignored.
        self.worker.set_onmessage(None);
        self.worker.set_onerror(None);
        self.worker.terminate();
    }
}

impl Away {
    /// Starts a worker that answers with texts. `heard` gets them in the order of the questions, and `None` if something
    /// went wrong. This returns `None` if the page has no script of its own, or may not have workers, for example in a
    /// sandboxed frame.
    pub fn hire(heard: Callback<Option<String>>) -> Option<Self> {
        Self::hire_for(heard.reform(|answer: JsValue| answer.as_string()))
    }

    /// The same for answers of any kind. `heard` gets `null` if something went wrong.
    pub fn hire_for(heard: Callback<JsValue>) -> Option<Self> {
        let document = web_sys::window()?.document()?;
        let js = document.query_selector("script[data-js]").ok().flatten()?;
        let js = js.get_attribute("data-js")?;
        let options = WorkerOptions::new();
        options.set_type(WorkerType::Module);
        let worker = Worker::new_with_options(SCRIPT, &options).ok()?;
        let heard = heard.reform(|answer: JsValue| {
            // A worker loads the program again. After an update of the site, that fails.
            if answer.is_null() {
                platform::reload_if_outdated();
            }
            answer
        });
        let failed = heard.clone();
        let heard = Closure::new(move |event: MessageEvent| heard.emit(event.data()));
        let failed = Closure::new(move || failed.emit(JsValue::NULL));
        worker.set_onmessage(Some(heard.as_ref().unchecked_ref()));
        worker.set_onerror(Some(failed.as_ref().unchecked_ref()));
        Some(Away {
            worker,
            js,
            _heard: heard,
            _failed: failed,
        })
    }

    /// Asks the worker to call a function of [`exports`](crate::workers::exports).
    ///
    /// # Errors
    /// If the worker can't be asked.
    pub fn ask(&self, function: &str, arguments: &Array) -> Result<(), JsValue> {
        let message = Object::new();
        let fields: [(&str, &JsValue); 4] = [
            ("js", &JsValue::from(&self.js)),
            ("module", &wasm_bindgen::module()),
            ("function", &function.into()),
            ("arguments", arguments),
        ];
        for (name, value) in fields {
            Reflect::set(&message, &name.into(), value)?;
        }
        self.worker.post_message(&message)
    }
}

/// Has a worker write the whole run of a store in this format, because a run may be long. `heard` gets a list: what is left
/// out, and the file. It gets `null` if something went wrong. If there can be no worker, the page writes the file itself.
pub fn write_run(
    store: &PageState,
    format: &'static str,
    heard: Callback<JsValue>,
) -> Option<Away> {
    // With line breaks, a long scenario would be larger than a file may be.
    let document = store.scenario.document.to_string();
    let seed = store.seed as f64;
    let asked = Array::of3(&document.as_str().into(), &seed.into(), &format.into());
    let worker = Away::hire_for(heard.clone());
    let worker = worker.filter(|worker| worker.ask("exported", &asked).is_ok());
    if worker.is_none() {
        late::with(Later::Pages, move |pages| {
            heard.emit((pages.export)(&document, seed, format).unwrap_or_default());
        });
    }
    worker
}
