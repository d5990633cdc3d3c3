//! The requests that the page sends to a web worker, and their responses. Both cross as JavaScript values, by `serde-wasm-bindgen`.
//!
//! To add a request, implement [`WorkerRequest`], and offer it in a lazily loaded chunk (`app/chunks.rs`). If that chunk is not
//! `tools`, name it in [`exports`](crate::workers::exports).
//! A `document` is a scenario's JSON. A *promise* is a consistency guarantee.

use std::cell::RefCell;
use std::ops::Range;

use ::exports::Format;
use app_logic::history_report::{self, HistoryReport};
use app_logic::links::address::Address;
use app_logic::searches::explore::{SearchReport, Searcher};
use app_logic::searches::results::{PossibleResults, ResultLister};
use app_logic::worker_api::{RunSpec, SeekTimes, Throughput};
use js_sys::Uint8Array;
use playground::{Batch, Rates};
use replication::fixes::TaskResult;
use replication::primitives::time::SimTime;
use replication::run;
use replication::survey::Survey;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_wasm_bindgen::{Serializer, from_value, preserve};
use text::language::in_english;
use wasm_bindgen::JsValue;
use web_sys::Blob;

use crate::platform::{self, files};

/// A message to a worker.
pub trait WorkerRequest: DeserializeOwned {
    /// The request's name in [`answer`](crate::workers::exports::answer).
    const NAME: &str;

    /// The message that comes back.
    type Response: Serialize;

    /// Does the work. The error is for the console.
    fn answer(self) -> Result<Self::Response, String>;

    /// Calls [`Self::answer`], converting from and to JavaScript.
    fn serve(request: JsValue) -> Result<JsValue, JsValue> {
        to_js(&from_value::<Self>(request)?.answer()?)
    }
}

/// A message for JavaScript. Integers of 64 bits and more become `BigInt`, so that they stay exact.
pub fn to_js(message: &impl Serialize) -> Result<JsValue, JsValue> {
    let serializer = Serializer::new().serialize_large_number_types_as_bigints(true);
    Ok(message.serialize(&serializer)?)
}

/// Answers the requests of the chunk `tools`.
pub fn serve_tools(name: &str, request: JsValue) -> Result<JsValue, JsValue> {
    match name {
        RunTrial::NAME => RunTrial::serve(request),
        Fingerprint::NAME => Fingerprint::serve(request),
        BenchMessages::NAME => BenchMessages::serve(request),
        BenchSeek::NAME => BenchSeek::serve(request),
        _ => Err("there is no such request".into()),
    }
}

/// Makes the runs of a [`Task`](replication::fixes::Task): under this many `seeds`, or with 0 a single run in detail.
#[derive(Serialize, Deserialize)]
pub struct RunTrial {
    pub run: RunSpec,
    pub seeds: u32,
}

impl WorkerRequest for RunTrial {
    const NAME: &str = "trial";
    type Response = TaskResult;

    fn answer(self) -> Result<TaskResult, String> {
        self.run.trial(self.seeds)
    }
}

/// Measures a playground, given as its URL fragment, under the seeds `[first, end]`, of which `end` is excluded.
#[derive(Serialize, Deserialize)]
pub struct MeasureRates(pub String, pub [u32; 2]);

impl WorkerRequest for MeasureRates {
    const NAME: &str = "rates";
    type Response = Rates;

    fn answer(self) -> Result<Rates, String> {
        let MeasureRates(address, [first, end]) = self;
        let settings = Address::read(&address)?.to_playground()?;
        let seeds = first..end;
        Ok(Batch { settings, seeds }.measure())
    }
}

/// Runs a scenario under many seeds.
#[derive(Serialize, Deserialize)]
pub struct RunSurvey {
    pub document: String,
    pub seeds: Range<u64>,
}

impl WorkerRequest for RunSurvey {
    const NAME: &str = "survey";
    type Response = Survey;

    fn answer(self) -> Result<Survey, String> {
        app_logic::survey::run_batch(&self.document, self.seeds)
    }
}

/// How long a worker searches before it returns what is known.
const SEARCH_MS: f64 = 250.0;

/// Searches through every order of events for a run that breaks the promise. If the document is empty, this continues
/// the last search.
#[derive(Serialize, Deserialize)]
pub struct SearchOrders {
    pub document: String,
    pub promise: String,
}

impl WorkerRequest for SearchOrders {
    const NAME: &str = "search";
    type Response = SearchReport;

    fn answer(self) -> Result<SearchReport, String> {
        thread_local! {
            static SEARCHER: RefCell<Searcher> = RefCell::default();
        }
        SEARCHER.with_borrow_mut(|searcher| {
            searcher.advance(&self.document, &self.promise, SEARCH_MS, &platform::now_ms)
        })
    }
}

/// Lists the results that a scenario can have. If the document is empty, this continues the last list.
#[derive(Serialize, Deserialize)]
pub struct ListResults {
    pub document: String,
}

impl WorkerRequest for ListResults {
    const NAME: &str = "results";
    type Response = PossibleResults;

    fn answer(self) -> Result<PossibleResults, String> {
        thread_local! {
            static LISTER: RefCell<ResultLister> = RefCell::default();
        }
        LISTER
            .with_borrow_mut(|lister| lister.advance(&self.document, SEARCH_MS, &platform::now_ms))
    }
}

/// Answers the requests of the chunk `surveys`.
pub fn serve_surveys(name: &str, request: JsValue) -> Result<JsValue, JsValue> {
    match name {
        RunSurvey::NAME => RunSurvey::serve(request),
        ListResults::NAME => ListResults::serve(request),
        _ => SearchOrders::serve(request),
    }
}

/// Judges a history. The page passes on its bytes without reading them, because it may be long.
#[derive(Serialize, Deserialize)]
pub struct JudgeHistory {
    #[serde(with = "preserve")]
    pub file: Uint8Array,
    /// Whether the store has one primary, which applies writes in the order in which they are acknowledged.
    pub has_one_primary: bool,
}

impl WorkerRequest for JudgeHistory {
    const NAME: &str = "judge";
    /// The error is for the user: it says why the file is not a history.
    type Response = Result<HistoryReport, String>;

    fn answer(self) -> Result<Self::Response, String> {
        let bytes = self.file.to_vec();
        Ok(history_report::judge_file(&bytes, self.has_one_primary))
    }
}

/// Writes a whole run for other programs, in the format of this name.
#[derive(Serialize, Deserialize)]
pub struct ExportRun {
    pub run: RunSpec,
    pub format: String,
}

/// A run that was written. The page never reads the file, which may be long.
#[derive(Serialize, Deserialize)]
pub struct ExportedRun {
    /// What the format leaves out, in sentences.
    pub gaps: String,
    #[serde(with = "preserve")]
    pub file: Blob,
}

impl WorkerRequest for ExportRun {
    const NAME: &str = "export";
    type Response = ExportedRun;

    fn answer(self) -> Result<ExportedRun, String> {
        let format = Format::from_name(&self.format).ok_or("there is no such format")?;
        let mut run = run::open(self.run.scenario()?, self.run.seed);
        run.seek(SimTime(u64::MAX));
        // The page writes the file itself if it can have no worker.
        let (export, gaps) = in_english(|| {
            let export = ::exports::export(run.as_ref(), format);
            let gaps = export.warnings(&run.scenario().names).join(". ");
            (export, gaps)
        });
        let file = files::text_blob(&export.text).map_err(|_| "the browser makes no file")?;
        Ok(ExportedRun { gaps, file })
    }
}

/// For tests: the fingerprint of a whole run.
#[derive(Deserialize)]
struct Fingerprint {
    run: RunSpec,
}

impl WorkerRequest for Fingerprint {
    const NAME: &str = "fingerprint";
    type Response = String;

    fn answer(self) -> Result<String, String> {
        self.run.fingerprint()
    }
}

/// For benchmarks: how many messages a second are delivered.
#[derive(Deserialize)]
struct BenchMessages {
    run: RunSpec,
}

impl WorkerRequest for BenchMessages {
    const NAME: &str = "bench_messages";
    type Response = Throughput;

    fn answer(self) -> Result<Throughput, String> {
        self.run.throughput(&platform::now_ms)
    }
}

/// For benchmarks: how long a seek takes.
#[derive(Deserialize)]
struct BenchSeek {
    run: RunSpec,
    seeks: u32,
}

impl WorkerRequest for BenchSeek {
    const NAME: &str = "bench_seek";
    type Response = SeekTimes;

    fn answer(self) -> Result<SeekTimes, String> {
        self.run.seek_times(self.seeks, &platform::now_ms)
    }
}
