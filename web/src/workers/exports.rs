//! The one function that is called from outside: by a worker, which runs the same binary, by tests and by benchmarks.

use wasm_bindgen::prelude::*;

use crate::app::late::Later;
use crate::workers::requests::{
    ExportRun, JudgeHistory, ListResults, RunSurvey, SearchOrders, WorkerRequest,
};

/// Answers the [`WorkerRequest`] of this name. It fails if the request is refused, or if its part of the program does not load.
#[wasm_bindgen]
pub async fn answer(name: String, request: JsValue) -> Result<JsValue, JsValue> {
    let (part, needs_rest) = match name.as_str() {
        JudgeHistory::NAME => (Later::Judge, false),
        RunSurvey::NAME => (Later::Surveys, false),
        SearchOrders::NAME | ListResults::NAME => (Later::Searches, false),
        // These open runs, which may need any protocol and monitor.
        ExportRun::NAME => (Later::Pages, true),
        _ => (Later::Trials, true),
    };
    if needs_rest {
        Later::Rest.offered().await?;
    }
    (part.offered().await?.answer)(&name, request)
}
