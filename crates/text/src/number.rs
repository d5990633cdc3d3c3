//! Numbers as people write them.

use std::fmt::{Display, from_fn};

/// `parts / of` without the zeros at its end: "1.5", "20". `of` is a power of ten.
pub fn decimal(mut parts: u64, mut of: u64) -> impl Display {
    while of > 1 && parts.is_multiple_of(10) {
        parts /= 10;
        of /= 10;
    }
    from_fn(move |f| match of.ilog10() as usize {
        0 => write!(f, "{parts}"),
        places => write!(f, "{}.{:0places$}", parts / of, parts % of),
    })
}

/// Parts in a million as a percentage: "0.5 %".
pub fn percent(ppm: u64) -> String {
    format!("{} %", decimal(ppm, 10_000))
}

/// With a mark between the thousands: "2,000,000".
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
