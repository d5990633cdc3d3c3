//! Gives arbitrary bytes to the reader and the judge of histories.

#![no_main]

#[path = "../../../history/tests/integration/any_bytes/held.rs"]
mod held;

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| held::history(bytes));
