//! Checks that must hold for any file, whatever its bytes are. The fuzzer in `crates/dev/fuzz` uses them too.

use replication::scenario::Scenario;

/// Reads a file in two ways: as people type it, and as JSON.
///
/// # Panics
/// If a check fails.
pub fn scenario(bytes: &[u8]) {
    let typed = Scenario::from_lenient(bytes);
    if let Ok(strict) = Scenario::from_bytes(bytes) {
        assert_eq!(typed.as_ref(), Ok(&strict));
    }
    match typed {
        Ok(scenario) => {
            let again = Scenario::from_bytes(scenario.to_text().as_bytes());
            assert_eq!(again, Ok(scenario));
        }
        Err(refused) => {
            let refused = refused.to_string();
            assert!(!refused.chars().any(char::is_control), "{refused:?}");
        }
    }
}
