//! Times that may have a point after their thousands, as many countries write them. In JSON, `1.500` is one and a half.

/// A sentence about the first such time in the text of a scenario. Nobody ends three decimals with a zero.
pub fn thousands(text: &str) -> Option<String> {
    text.split("_ms").skip(1).find_map(|rest| {
        let value = rest.trim_start_matches(['"', '\'', ' ']).strip_prefix(':')?.trim_start();
        let number = value.split(|next: char| next != '.' && !next.is_ascii_digit()).next()?;
        let (whole, decimals) = number.split_once('.')?;
        let is_it = whole.len() <= 3 && whole != "0" && decimals.len() == 3 && decimals.ends_with('0');
        is_it.then(|| {
            let short = number.trim_end_matches('0').trim_end_matches('.');
            format!("{number} counts as {short} ms. If you mean {whole}{decimals} ms, leave out the point.")
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_time_that_looks_like_thousands_is_doubted() {
        let said = thousands("{ \"peer_ms\": 5, at_ms : 30.000 }");
        assert_eq!(
            said.as_deref(),
            Some("30.000 counts as 30 ms. If you mean 30000 ms, leave out the point.")
        );
        for clear in ["1.5", "0.500", "1500", "1.125", "1500.000"] {
            assert_eq!(
                thousands(&format!("\"peer_ms\": {clear}, \"x\": 1.500")),
                None
            );
        }
    }
}
