//! Formats numbers for people, without floating point.

use std::fmt::{Display, from_fn};

/// Formats a fraction without trailing zeros: "1.5", "20". The denominator is a power of ten.
pub fn decimal(mut numerator: u64, mut denominator: u64) -> impl Display {
    while denominator > 1 && numerator.is_multiple_of(10) {
        numerator /= 10;
        denominator /= 10;
    }
    from_fn(move |f| match denominator.ilog10() as usize {
        0 => write!(f, "{parts}", parts = numerator),
        places => write!(
            f,
            "{}.{:0places$}",
            numerator / denominator,
            numerator % denominator
        ),
    })
}

/// Formats parts per million as a percentage: "0.5 %".
pub fn percent(ppm: u64) -> String {
    format!("{} %", decimal(ppm, 10_000))
}

/// Formats a number with thousands separators: "2,000,000".
pub fn grouped(number: u64) -> String {
    match number {
        0..1_000 => number.to_string(),
        _ => {
            let (thousands, rest) = (grouped(number / 1_000), format!("{:03}", number % 1_000));
            crate::tr!(context: "digits of a large number", "{thousands},{rest}")
        }
    }
}

/// "1 entry", "2 entries".
pub fn count(number: u64, one: &str, many: &str) -> String {
    format!("{number} {}", if number == 1 { one } else { many })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_decimal_has_no_zeros_at_its_end() {
        let fractions = [(15, 10), (200, 10), (1, 10_000), (0, 10), (50, 1)];
        let written = fractions.map(|(parts, of)| decimal(parts, of).to_string());
        assert_eq!(written, ["1.5", "20", "0.0001", "0", "50"]);
        assert_eq!([5_000, 1_000_000].map(percent), ["0.5 %", "100 %"]);
    }

    #[test]
    fn thousands_have_three_digits_each() {
        let written = [0, 999, 1_000, 2_030_004].map(grouped);
        assert_eq!(written, ["0", "999", "1,000", "2,030,004"]);
    }
}
