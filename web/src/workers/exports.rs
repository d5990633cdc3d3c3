//! The functions that are called from outside: by a worker, which runs the same binary, by tests and by benchmarks. See
//! [`controls::worker_api`] for their results.
//!
//! All of them need later parts of the program, and fail if these do not load.

use controls::worker_api::Question;
use js_sys::JSON;
use wasm_bindgen::prelude::*;

use crate::app::late::Later;

async fn ask(question: Question, document: &str, seed: f64) -> Result<String, JsValue> {
    let rest = Later::Rest.offered().await?;
    Ok((rest.answer)(question, document, seed)?)
}

/// The fingerprint of a whole run.
#[wasm_bindgen]
pub async fn fingerprint(document: String, seed: f64) -> Result<String, JsValue> {
    ask(Question::Fingerprint, &document, seed).await
}

/// The result of a run, as JSON. If `seeds` is not 0, a summary of the runs under this many seeds, from this one on.
#[wasm_bindgen]
pub async fn trial(document: String, seed: f64, seeds: u32) -> Result<String, JsValue> {
    ask(Question::Trial(seeds), &document, seed).await
}

/// Judges the bytes of a history, and returns the page's words about it as JSON. `has_one_primary` says that the store has one
/// primary, which applies writes in the order in which they are acknowledged.
#[wasm_bindgen]
pub async fn judge(file: Vec<u8>, has_one_primary: bool) -> Result<String, JsValue> {
    let part = Later::Judge.offered().await?;
    Ok((part.judge)(&file, has_one_primary))
}

/// The results of many runs of a scenario, as JSON, under the seeds from `from` up to but not including `to`.
#[wasm_bindgen]
pub async fn survey(document: String, from: f64, to: f64) -> Result<String, JsValue> {
    let part = Later::Surveys.offered().await?;
    Ok((part.survey)(&document, from, to)?)
}

/// Searches through every order of events for a run of `document` that breaks the promise. If `document` is empty, this
/// continues the last search. After a short time it returns what is known, as JSON.
#[wasm_bindgen]
pub async fn search(document: String, promise: String) -> Result<String, JsValue> {
    let part = Later::Searches.offered().await?;
    Ok((part.search)(&document, &promise)?)
}

/// Writes a whole run for other programs, in the format of this name. Returns a list: what is left out, and the file.
#[wasm_bindgen]
pub async fn exported(document: String, seed: f64, format: String) -> Result<JsValue, JsValue> {
    // The run may need any protocol and monitor.
    Later::Rest.offered().await?;
    let part = Later::Pages.offered().await?;
    (part.export)(&document, seed, &format)
}

/// Measures how many messages a second are delivered.
#[wasm_bindgen]
pub async fn bench_messages(document: String, seed: f64) -> Result<JsValue, JsValue> {
    JSON::parse(&ask(Question::Messages, &document, seed).await?)
}

/// Measures how long a seek takes.
#[wasm_bindgen]
pub async fn bench_seek(document: String, seed: f64, seeks: u32) -> Result<JsValue, JsValue> {
    JSON::parse(&ask(Question::Seeks(seeks), &document, seed).await?)
}
