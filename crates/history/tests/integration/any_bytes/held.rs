//! What must be true of every history, whatever bytes its file has. The fuzzer in `crates/dev/fuzz` uses this, too.

use history::{Budget, History, Verdict};

/// Reads and judges a file.
///
/// # Panics
/// If something is not true.
pub fn history(bytes: &[u8]) {
    let history = match history::read(bytes) {
        Ok(history) => history,
        Err(refused) => {
            let refused = refused.to_string();
            assert!(!refused.chars().any(char::is_control), "{refused:?}");
            return;
        }
    };
    let report = history::judge(&history, Budget { steps: 2_000_000 });
    let json = report.to_json();
    serde_json::from_str::<serde_json::Value>(&json).expect("a report is JSON");
    for (name, verdict) in report.verdicts() {
        let Verdict::No(lines) = verdict else {
            continue;
        };
        let mut alone = history.clone();
        alone
            .operations
            .retain(|one| lines.binary_search(&one.line).is_ok());
        if let Some(initial) = report.initial(name) {
            begin_with(&mut alone, initial);
        }
        let again = history::judge(&alone, Budget { steps: 20_000_000 });
        let again = again.verdicts().find(|entry| entry.0 == name);
        let is_kept = again.is_none_or(|(_, verdict)| *verdict == Verdict::Yes);
        assert!(!is_kept, "{name} is proved by {lines:?}: {json}");
    }
}

/// Gives a history the initial values that a proof needs.
fn begin_with(history: &mut History, initial: &str) {
    let first = format!("{{\"initial\":{initial}}}");
    let first = history::read(first.as_bytes()).expect("the initial of a proof can be read");
    for (key, value) in first.keys.iter().zip(&first.initial) {
        let value = &first.values[value.0 as usize];
        let key = history.keys.iter().position(|other| other == key);
        let value = history.values.iter().position(|other| other == value);
        let (key, value) = key
            .zip(value)
            .expect("the history has the key and the value");
        history.initial[key] = history::ValueId(value as u32);
    }
}
