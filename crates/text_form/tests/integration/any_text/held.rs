//! Checks that must hold for any text. The fuzzer in `crates/dev/fuzz` uses them too.

use replication::scenario::Scenario;

/// Returns whether the text is a figure.
///
/// # Panics
/// If a check fails.
pub fn text_form(text: &str) -> bool {
    let mut end = 0;
    for (range, _) in text_form::tokens(text) {
        assert!(end <= range.start && text.get(range.clone()).is_some());
        end = range.end;
    }
    let (start, _) = text_form::completions(text, text.len() / 2);
    assert!(start <= text.len() / 2);
    for warning in text_form::lint(text) {
        assert!(text.get(warning.span.clone()).is_some(), "{warning}");
    }
    match text_form::read(text) {
        Ok(figure) => {
            let again = Scenario::from_bytes(figure.scenario.to_text().as_bytes());
            assert_eq!(again, Ok(figure.scenario));
            true
        }
        Err(error) => {
            assert!(text.get(error.span.clone()).is_some(), "{error}");
            assert!(
                !error.to_string().chars().any(char::is_control),
                "{error:?}"
            );
            false
        }
    }
}
