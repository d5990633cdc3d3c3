//! The one function that is called from outside: by a worker, which runs the same binary, by tests and by benchmarks.

use wasm_bindgen::prelude::*;

use crate::app::late::Later;
use crate::workers::requests::{
    ExportRun, JudgeHistory, ListResults, MeasureRates, RunSurvey, SearchOrders, WorkerRequest,
};

/// Answers the [`WorkerRequest`] of this name. It fails if the request is refused, or if its part of the program does not load.
#[wasm_bindgen]
pub async fn answer(name: String, request: JsValue) -> Result<JsValue, JsValue> {
    let part = match name.as_str() {
        JudgeHistory::NAME => Later::Judge,
        ExportRun::NAME => Later::Authoring,
        MeasureRates::NAME => Later::Common,
        RunSurvey::NAME => Later::Surveys,
        SearchOrders::NAME | ListResults::NAME => Later::Searches,
        _ => Later::Tools,
    };
    (part.offered().await?.answer)(&name, request)
}
