//! Times that may have a point after their thousands, as many countries write them. In JSON, `1.500` is one and a half.

use super::{Warning, WarningKind};

/// The warning that only the text of a scenario shows: about its first time that may have a point after its thousands.
pub fn of_text(text: &str) -> Option<Warning> {
    text.split("_ms").skip(1).find_map(|rest| {
        let value = rest.trim_start_matches(['"', '\'', ' ']).strip_prefix(':')?.trim_start();
        let number = value.split(|next: char| next != '.' && !next.is_ascii_digit()).next()?;
        let (whole, decimals) = number.split_once('.')?;
        // Nobody ends three decimals with a zero.
        let is_it = whole.len() <= 3 && whole != "0" && decimals.len() == 3 && decimals.ends_with('0');
        is_it.then(|| {
            let short = number.trim_end_matches('0').trim_end_matches('.');
            let said = format!("{number} counts as {short} ms. If you mean {whole}{decimals} ms, leave out the point.");
            Warning::new(WarningKind::Thousands, "", said)
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_time_that_looks_like_thousands_is_warned_of() {
        let warning = of_text("{ \"peer_ms\": 5, at_ms : 30.000 }").unwrap();
        assert_eq!(warning.kind, WarningKind::Thousands);
        assert!(warning.message.contains("30000 ms"), "{warning}");
        for clear in ["1.5", "0.500", "1500", "1.125", "1500.000"] {
            assert_eq!(
                of_text(&format!("\"peer_ms\": {clear}, \"x\": 1.500")),
                None
            );
        }
    }
}
