//! The one function that is called from outside: by a worker, which runs the same binary, by tests and by benchmarks.

use wasm_bindgen::prelude::*;

use crate::app::late::Later;
use crate::workers::requests::{ExportRun, JudgeHistory, Request, RunSurvey, SearchOrders};

/// Answers the [`Request`] of this name. It fails if the request is refused, or if its part of the program does not load.
#[wasm_bindgen]
pub async fn answer(name: String, request: JsValue) -> Result<JsValue, JsValue> {
    let parts: &[Later] = match name.as_str() {
        JudgeHistory::NAME => &[Later::Judge],
        RunSurvey::NAME => &[Later::Surveys],
        SearchOrders::NAME => &[Later::Searches],
        // The run may need any protocol and monitor.
        ExportRun::NAME => &[Later::Rest, Later::Pages],
        _ => &[Later::Rest],
    };
    let mut last = None;
    for part in parts {
        last = Some(part.offered().await?);
    }
    (last.ok_or(JsValue::NULL)?.answer)(&name, request)
}
