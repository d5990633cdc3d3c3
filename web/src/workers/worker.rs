//! A typed handle to a web worker. It runs `web/js/page/worker.js` with the WebAssembly module that this page has compiled.

use ::exports::Format;
use app_logic::store::PageState;
use app_logic::worker_api::RunSpec;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_wasm_bindgen::{from_value, preserve};
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::prelude::*;
use web_sys::{MessageEvent, WorkerOptions, WorkerType};
use yew::Callback;

use crate::platform;
use crate::workers::requests::{ExportRun, ExportedRun, WorkerRequest, to_js};

/// The worker's script, which is next to the page.
const SCRIPT: &str = "worker.js";

/// The worker. If this is dropped, the worker stops at once.
pub struct Worker {
    worker: web_sys::Worker,
    /// The URL of the page's JavaScript, from the `data-js` attribute of its tag.
    js: String,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    _on_error: Closure<dyn FnMut()>,
}

/// A request, and the program that answers it.
#[derive(Serialize)]
struct Envelope<'a> {
    js: &'a str,
    #[serde(with = "preserve")]
    module: JsValue,
    name: &'a str,
    #[serde(with = "preserve")]
    request: JsValue,
}

impl Drop for Worker {
    fn drop(&mut self) {
        // An answer may still be on its way. It is ignored.
        self.worker.set_onmessage(None);
        self.worker.set_onerror(None);
        self.worker.terminate();
    }
}

impl Worker {
    /// Starts a worker for requests of the type `R`. `on_response` gets the responses in the order of the requests, and `None`
    /// if something went wrong. This returns `None` if the page has no script of its own, or may not have workers, for
    /// example in a sandboxed frame.
    pub fn spawn<R>(on_response: Callback<Option<R::Response>>) -> Option<Self>
    where
        R: WorkerRequest<Response: DeserializeOwned + 'static>,
    {
        Self::spawn_untyped(on_response.reform(|response| from_value(response).ok()))
    }

    /// `on_response` gets `null` if something went wrong.
    fn spawn_untyped(on_response: Callback<JsValue>) -> Option<Self> {
        let document = web_sys::window()?.document()?;
        let js = document.query_selector("script[data-js]").ok().flatten()?;
        let js = js.get_attribute("data-js")?;
        let options = WorkerOptions::new();
        options.set_type(WorkerType::Module);
        let worker = web_sys::Worker::new_with_options(SCRIPT, &options).ok()?;
        let on_response = on_response.reform(|response: JsValue| {
            // A worker loads the program again. After an update of the site, that fails.
            if response.is_null() {
                platform::reload_if_outdated();
            }
            response
        });
        let on_failure = on_response.clone();
        let on_message = Closure::new(move |event: MessageEvent| on_response.emit(event.data()));
        let on_error = Closure::new(move || on_failure.emit(JsValue::NULL));
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        Some(Worker {
            worker,
            js,
            _on_message: on_message,
            _on_error: on_error,
        })
    }

    /// Sends a request of the type that the worker was started for.
    ///
    /// # Errors
    /// If it can't be sent.
    pub fn send<R: WorkerRequest + Serialize>(&self, request: &R) -> Result<(), JsValue> {
        self.worker.post_message(&to_js(&Envelope {
            js: &self.js,
            module: wasm_bindgen::module(),
            name: R::NAME,
            request: to_js(request)?,
        })?)
    }
}

/// Exports the whole open run in this format. A worker does that, because a run may be long.
/// `on_response` gets `None` if something
/// went wrong. If there can be no worker, the page writes the file itself.
pub fn export_run(
    store: &PageState,
    format: Format,
    on_response: Callback<Option<ExportedRun>>,
) -> Option<Worker> {
    let request = ExportRun {
        run: RunSpec::new(&store.scenario, store.seed),
        format: format.name().to_owned(),
    };
    let worker = Worker::spawn::<ExportRun>(on_response.clone());
    let worker = worker.filter(|worker| worker.send(&request).is_ok());
    if worker.is_none() {
        on_response.emit(request.answer().ok());
    }
    worker
}
