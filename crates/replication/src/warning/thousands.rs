//! Warns about a time that seems to have a point as its thousands separator, as in many countries. In JSON, `1.500` is one and a half.

use super::{Warning, WarningKind};

/// Returns a warning about the first `_ms` value that seems to have a thousands separator. Parsing would lose the trailing zeros,
/// so this needs the scenario's text.
pub fn for_text(text: &str) -> Option<Warning> {
    // Each `rest` is what follows the name of a time field, as `": 1.500, …` follows `"at_ms`.
    text.split("_ms").skip(1).find_map(|rest| {
        let value = rest.trim_start_matches(['"', '\'', ' ']).strip_prefix(':')?.trim_start();
        let number = value.split(|next: char| next != '.' && !next.is_ascii_digit()).next()?;
        let (whole, decimals) = number.split_once('.')?;
        // Nobody would end three real decimals with a zero.
        let looks_like_thousands = whole.len() <= 3 && whole != "0" && decimals.len() == 3 && decimals.ends_with('0');
        looks_like_thousands.then(|| {
            let short = number.trim_end_matches('0').trim_end_matches('.');
            let message = format!("{number} counts as {short} ms. If you mean {whole}{decimals} ms, leave out the point.");
            let whole_scenario = "";
            Warning::new(WarningKind::Thousands, whole_scenario, message)
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_time_that_looks_like_thousands_is_warned_of() {
        let warning = for_text("{ \"peer_ms\": 5, at_ms : 30.000 }").unwrap();
        assert_eq!(warning.kind, WarningKind::Thousands);
        assert!(warning.message.contains("30000 ms"), "{warning}");
        for clear in ["1.5", "0.500", "1500", "1.125", "1500.000"] {
            assert_eq!(
                for_text(&format!("\"peer_ms\": {clear}, \"x\": 1.500")),
                None
            );
        }
    }
}
