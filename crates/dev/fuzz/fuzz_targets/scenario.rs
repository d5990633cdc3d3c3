//! Gives arbitrary bytes to the reader of scenarios.

#![no_main]

#[path = "../../../replication/tests/integration/any_bytes/held.rs"]
mod held;

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| held::scenario(bytes));
