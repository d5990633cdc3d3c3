//! Gives arbitrary text to the reader of the text form.

#![no_main]

#[path = "../../../text_form/tests/integration/any_text/held.rs"]
mod held;

libfuzzer_sys::fuzz_target!(|text: &str| {
    held::text_form(text);
});
