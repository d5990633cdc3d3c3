//! The one function that JavaScript calls in the WebAssembly: from a worker (which runs the same binary), a test or a benchmark.

use wasm_bindgen::prelude::*;

use crate::app::chunks::Chunk;
use crate::workers::requests::{
    ExportRun, JudgeHistory, ListResults, MeasureRates, RunSurvey, SearchOrders, WorkerRequest,
};

/// Answers the [`WorkerRequest`] of this name. It fails if the request is refused, or if the chunk with its code does not load.
#[wasm_bindgen]
pub async fn answer(name: String, request: JsValue) -> Result<JsValue, JsValue> {
    let chunk = match name.as_str() {
        JudgeHistory::NAME => Chunk::Judge,
        ExportRun::NAME => Chunk::Authoring,
        MeasureRates::NAME => Chunk::Common,
        RunSurvey::NAME | SearchOrders::NAME | ListResults::NAME => Chunk::Surveys,
        _ => Chunk::Tools,
    };
    (chunk.load_functions().await?.serve_request)(&name, request)
}
