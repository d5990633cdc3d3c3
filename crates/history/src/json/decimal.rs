//! Exact decimal numbers.

use std::cmp::Ordering;
use std::fmt;

/// How many digits [`Decimal::head`] holds: all numbers of that length fit into a `u64`.
const HEAD_DIGITS: usize = 19;

/// An exact decimal number: `0.<head><tail>` times ten to the power of `exponent`. So 12.5 has the head `125000…` and the
/// exponent 2.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decimal {
    negative: bool,
    exponent: i32,
    /// The first digits, with zeros added up to [`HEAD_DIGITS`]. The very first is not 0, unless the number is.
    head: u64,
    /// The digits after those, if there are any. The last one is not 0.
    tail: Box<str>,
}

impl Decimal {
    /// A number from the digits before and after its point, times ten to the power of `power`.
    pub(super) fn new(negative: bool, whole: &str, fraction: &str, power: i32) -> Self {
        let digits = || whole.bytes().chain(fraction.bytes());
        let leading = digits().take_while(|digit| *digit == b'0').count();
        let mut head = 0;
        let mut length = 0;
        for digit in digits().skip(leading).take(HEAD_DIGITS) {
            head = head * 10 + u64::from(digit - b'0');
            length += 1;
        }
        if head == 0 {
            return Decimal {
                negative: false,
                exponent: 0,
                head,
                tail: Box::default(),
            };
        }
        for _ in length..HEAD_DIGITS {
            head *= 10;
        }
        let tail: String = if whole.len() + fraction.len() > leading + HEAD_DIGITS {
            (digits().skip(leading + HEAD_DIGITS).map(char::from)).collect()
        } else {
            String::new()
        };
        // How many places the point is to the right of the first digit that is not 0. The fallbacks are never used, because the
        // size of a file is limited.
        let point = i32::try_from(whole.len()).unwrap_or(i32::MAX / 4)
            - i32::try_from(leading).unwrap_or(i32::MAX / 4);
        Decimal {
            negative,
            exponent: point + power,
            head,
            tail: tail.trim_end_matches('0').into(),
        }
    }

    /// How many digits the number has before its point, without zeros at the beginning.
    pub(crate) fn whole_digits(&self) -> usize {
        usize::try_from(self.exponent).unwrap_or(0)
    }

    /// The digits, from the first to the last that is not 0.
    fn digits(&self) -> String {
        let digits = self.head.to_string() + &self.tail;
        digits.trim_end_matches('0').to_owned()
    }
}

impl Ord for Decimal {
    fn cmp(&self, other: &Self) -> Ordering {
        let sign = |decimal: &Self| match (decimal.head, decimal.negative) {
            (0, _) => 0,
            (_, true) => -1,
            (_, false) => 1,
        };
        let cmp_magnitude = |a: &Self, b: &Self| {
            let exponents = a.exponent.cmp(&b.exponent);
            let heads = exponents.then(a.head.cmp(&b.head));
            heads.then_with(|| a.tail.cmp(&b.tail))
        };
        sign(self).cmp(&sign(other)).then_with(|| {
            if self.negative {
                cmp_magnitude(other, self)
            } else {
                cmp_magnitude(self, other)
            }
        })
    }
}

impl PartialOrd for Decimal {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl fmt::Display for Decimal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let digits = self.digits();
        let length = i32::try_from(digits.len()).unwrap_or(i32::MAX);
        if self.negative {
            f.write_str("-")?;
        }
        if digits.is_empty() {
            f.write_str("0")
        } else if (1..=length.clamp(20, 100)).contains(&self.exponent) {
            // As `12.5` or `1200`: with up to 20 digits before the point, or up to 100 if none of them is padding.
            let whole = self.exponent.min(length) as usize;
            f.write_str(&digits[..whole])?;
            for _ in length..self.exponent {
                f.write_str("0")?;
            }
            if whole < digits.len() {
                f.write_str(".")?;
                f.write_str(&digits[whole..])?;
            }
            Ok(())
        } else if (-6..=0).contains(&self.exponent) {
            // As `0.00125`.
            f.write_str("0.")?;
            for _ in self.exponent..0 {
                f.write_str("0")?;
            }
            f.write_str(&digits)
        } else {
            // As `1.25e30`.
            let (first, rest) = digits.split_at(1);
            let point = if rest.is_empty() { "" } else { "." };
            write!(f, "{first}{point}{rest}e{}", self.exponent - 1)
        }
    }
}
