//! Until the crate of the text form is there, every text is JSON.
#![allow(dead_code, missing_docs)]
use replication::{primitives::time::SimTime, scenario::Scenario};
use std::ops::Range;
pub const EXAMPLE: &str = "{\n  \"version\": 1,\n  \"title\": \"A read that misses\",\n  \"protocol\": { \"kind\": \"single_leader\" },\n  \"clients\": [{ \"name\": \"Alice\", \"does\": [{ \"write\": { \"x\": 1 } }] }]\n}";
pub const EXTENSION: &str = "replicascope";
pub struct Figure {
    pub scenario: Scenario,
    pub moments: Vec<(usize, SimTime)>,
}
pub struct TextError {
    pub span: Range<usize>,
}
impl std::fmt::Display for TextError {
    fn fmt(&self, _: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        Ok(())
    }
}
pub enum TokenKind {
    Keyword,
    Prose,
    Comment,
}
pub fn is_text_form(_: &str) -> bool {
    false
}
pub fn read(_: &str) -> Result<Figure, TextError> {
    Err(TextError { span: 0..0 })
}
pub fn tokens(_: &str) -> Vec<(Range<usize>, TokenKind)> {
    Vec::new()
}
pub fn completions(_: &str, _: usize) -> (usize, Vec<String>) {
    (0, Vec::new())
}
pub fn with_arrival(_: &str, _: usize, _: Option<SimTime>) -> Result<String, TextError> {
    Err(TextError { span: 0..0 })
}
