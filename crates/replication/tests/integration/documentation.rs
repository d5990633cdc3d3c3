//! Checks the examples in the pages about scenarios against the reader.
//!
//! The fence of a code block says what it contains:
//!
//! - `json`: a whole scenario.
//! - `json POINTER [KIND]`: a fragment. The test puts it at this pointer of a small scenario for this kind of
//!   protocol, which is `single_leader` by default. A pointer that ends with `/-` appends to a list, and `/`
//!   alone puts each field of the fragment at the top.
//! - If the fence ends with `refused`, the reader must refuse the block. The next block with the fence `text`
//!   is the error.

use std::path::Path;
use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::promise::State;
use replication::run;
use replication::scenario::Scenario;
use serde_json::{Value as Json, json};

const PAGES: [&str; 4] = [
    "docs/scenarios.md",
    "docs/your-cluster.md",
    "docs/reference/scenario.md",
    "crates/replication/tests/integration/reference/examples.md",
];

struct Block {
    fence: Vec<String>,
    text: String,
    /// Its page and its line.
    line: String,
}

impl Block {
    fn is(&self, language: &str) -> bool {
        self.fence.first().is_some_and(|word| word == language)
    }

    fn is_refused(&self) -> bool {
        self.fence.last().is_some_and(|word| word == "refused")
    }

    /// The whole scenario: the block itself, or the small scenario with this fragment.
    fn document(&self) -> Json {
        let json: Json = serde_json::from_str(&self.text)
            .unwrap_or_else(|error| panic!("{}: {error}", self.line));
        let Some(pointer) = self.fence.get(1) else {
            let whole = json.get("version").is_some();
            assert!(
                whole,
                "{}: a fragment whose fence names no place",
                self.line
            );
            return json;
        };
        let kind = self.fence.get(2).filter(|word| *word != "refused");
        let mut document = base(kind.map_or("single_leader", String::as_str));
        if pointer == "/" {
            for (name, value) in json.as_object().expect("an object for the top") {
                document[name] = value.clone();
            }
            return document;
        }
        let (parent, name) = pointer.rsplit_once('/').expect("a JSON pointer");
        let parent = document
            .pointer_mut(parent)
            .unwrap_or_else(|| panic!("{}: {pointer} leads nowhere", self.line));
        match (name, parent) {
            ("-", Json::Array(list)) => list.push(json),
            (name, parent) => parent[name] = json,
        }
        document
    }
}

/// The small scenario for fragments.
fn base(kind: &str) -> Json {
    let mut document = json!({
        "version": 1,
        "title": "For fragments",
        "protocol": { "kind": kind },
        "clients": [
            { "name": "Alice", "does": [ { "add": { "balance": 100 } }, { "read": ["balance", "cart"] } ] },
            { "name": "Bob", "does": [ { "insert": { "cart": "tea" } }, { "write": { "name": "Bob" } } ] },
        ],
        "script": [],
    });
    if kind == "multi_leader" {
        document["regions"] = json!([{ "name": "us-east", "nodes": 2 }, { "name": "eu-west" }]);
    }
    document
}

pub fn root() -> &'static Path {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(3);
    root.expect("the package of the tests stands three folders deep")
}

fn blocks() -> Vec<Block> {
    PAGES.into_iter().flat_map(blocks_of).collect()
}

fn blocks_of(path: &str) -> Vec<Block> {
    let page = std::fs::read_to_string(root().join(path)).expect("the page");
    let mut blocks = Vec::new();
    let mut open: Option<Block> = None;
    for (number, line) in page.lines().enumerate() {
        match (open.take(), line.strip_prefix("```")) {
            (Some(block), Some(_)) => blocks.push(block),
            (Some(mut block), None) => {
                block.text.push_str(line);
                block.text.push('\n');
                open = Some(block);
            }
            (None, Some(fence)) => {
                open = Some(Block {
                    fence: fence.split_whitespace().map(str::to_owned).collect(),
                    text: String::new(),
                    line: format!("{path}:{}", number + 1),
                });
            }
            (None, None) => {}
        }
    }
    assert!(open.is_none(), "a fence is not closed");
    blocks
}

/// The shipped scenarios, and those in the documentation, each with its source.
pub fn documents() -> Vec<(String, Json)> {
    let mut documents = Vec::new();
    for path in test_support::files(root().join("scenarios")) {
        let bytes = std::fs::read(&path).expect("readable");
        let json = serde_json::from_slice(&bytes).expect("JSON");
        documents.push((path.display().to_string(), json));
    }
    documents.sort_by(|(one, _), (other, _)| one.cmp(other));
    assert!(!documents.is_empty(), "no shipped scenarios");
    for block in blocks() {
        if block.is("json") && !block.is_refused() {
            documents.push((block.line.clone(), block.document()));
        }
    }
    documents
}

#[test]
fn every_example_is_read_and_runs_to_its_end() {
    let mut examples = 0;
    for block in blocks() {
        if !block.is("json") || block.is_refused() {
            continue;
        }
        let line = &block.line;
        let bytes = serde_json::to_vec(&block.document()).unwrap();
        let scenario = Scenario::from_bytes(&bytes).unwrap_or_else(|e| panic!("{line}: {e}"));
        let (expect, seed) = (scenario.expect.clone(), scenario.seed);
        let mut run = run::open(Arc::new(scenario), seed);
        run.seek(SimTime(u64::MAX));
        assert!(run.ended().is_some(), "{line} does not end");
        for promise in expect.broken {
            let state = run.verdict(promise).state;
            assert_eq!(state, State::Broken, "{line}: {}", promise.name());
        }
        for promise in expect.kept {
            let verdict = run.verdict(promise);
            let kept = verdict.state != State::Broken && verdict.checked > 0;
            assert!(kept, "{line}: {} is not kept", promise.name());
        }
        examples += 1;
    }
    assert!(examples > 0, "the page has no examples");
}

#[test]
fn every_error_is_the_one_that_the_page_shows() {
    let blocks = blocks();
    let mut refused = 0;
    for (number, block) in blocks.iter().enumerate() {
        if !block.is_refused() {
            continue;
        }
        let error = Scenario::from_document(block.document()).expect_err("it is to be refused");
        let shown = blocks.get(number + 1).filter(|next| next.is("text"));
        let shown = shown.unwrap_or_else(|| panic!("{}: no error is shown", block.line));
        assert_eq!(shown.text.trim(), error.to_string(), "{}", shown.line);
        refused += 1;
    }
    assert!(refused > 0, "the page shows no error");
}
