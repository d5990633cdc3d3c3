//! Writes that compute their value, and hand-overs.

use crate::scenario;

const BEGIN: &str = "leader Oslo followers Lima\nstart x = 10\nMia reads x\n";

#[test]
fn a_write_computes_its_value_from_what_was_read() {
    for (formula, value) in [
        ("x + 1", "11"),
        ("X × 2", "20"),
        ("x * -3 - 4", "-34"),
        ("x+1", "11"),
        ("x*2 -1", "19"),
        ("\"x+1\"", "\"x+1\""),
        ("order-1", "order-1"),
    ] {
        scenario(&format!(
            "{BEGIN}Mia writes y = {formula} reaching nobody\nLima has y = nothing\ny = {formula} reaches Lima\nLima has y = {value}"
        ));
    }
}

#[test]
fn a_line_with_a_hand_over_still_follows_the_line_before_it() {
    scenario(&format!(
        "{BEGIN}Zoe writes x = 1\nZoe writes x = 2\nNoah reads x from Lima after hearing from Mia gets 2"
    ));
}

#[test]
fn each_mistake_is_named_at_its_line() {
    for (line, error) in [
        (
            "Noah writes x = x + 1",
            "Noah computes with x, but has not read it",
        ),
        ("Mia writes x = z + 1", "“z” is not a key"),
        ("Mia writes x = x * two", "a whole number"),
        (
            "Noah reads x after hearing from Noah",
            "no read or write above",
        ),
        ("Mia reads x after hearing from Mia", "another client"),
    ] {
        let said = text_form::read(&format!("{BEGIN}{line}"))
            .unwrap_err()
            .to_string();
        assert!(said.contains("line 4") && said.contains(error), "{said}");
    }
}
