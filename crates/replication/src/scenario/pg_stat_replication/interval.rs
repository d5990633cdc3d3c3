//! Parses PostgreSQL's `interval` type, in the formats that its clients print.

const SECOND_US: u64 = 1_000_000;
const MINUTE_US: u64 = 60 * SECOND_US;
const HOUR_US: u64 = 60 * MINUTE_US;
const DAY_US: u64 = 24 * HOUR_US;

/// Reads `00:00:00.000512`, `1 day 02:03:04`, `@ 1 min 0.5 secs` or `PT0.5S` into microseconds. A number alone is in
/// seconds, as PostgreSQL reads it.
pub fn parse_us(text: &str) -> Option<u64> {
    if let Some(iso) = text.strip_prefix("PT") {
        return parse_iso_8601(iso);
    }
    let mut words = text.trim_start_matches('@').split_whitespace().peekable();
    // An empty text is no interval.
    words.peek()?;
    let mut sum: u64 = 0;
    while let Some(word) = words.next() {
        let us = if word.contains(':') {
            parse_clock(word)?
        } else {
            let unit = match words.next() {
                Some(unit_name) => unit_us(unit_name)?,
                None => SECOND_US,
            };
            parse_scaled(word, unit)?
        };
        sum = sum.checked_add(us)?;
    }
    Some(sum)
}

/// Whether a cell is a whole number above 0 without a unit: `56`, `56.0`, `16,384` or `1.6E+07`.
pub fn may_be_a_count(cell: &str) -> bool {
    let has_thousands_separator = cell
        .split_once(',')
        .is_some_and(|(_, last)| last.len() == 3);
    // Parsed in millionths, to see the fraction. `parse_scaled` takes a thousands separator for a decimal comma.
    const ONE: u64 = 1_000_000;
    parse_scaled(cell, ONE).is_some_and(|millionths| {
        millionths >= ONE && (millionths % ONE == 0 || has_thousands_separator)
    })
}

fn unit_us(word: &str) -> Option<u64> {
    Some(match word.trim_end_matches('s') {
        "year" => 360 * DAY_US,
        "mon" => 30 * DAY_US,
        "day" => DAY_US,
        "hour" => HOUR_US,
        "min" => MINUTE_US,
        "sec" => SECOND_US,
        _ => return None,
    })
}

/// Parses `HH:MM:SS`, with optional decimals.
fn parse_clock(word: &str) -> Option<u64> {
    let (hours, rest) = word.split_once(':')?;
    let (minutes, seconds) = rest.split_once(':')?;
    let us = parse_scaled(hours, HOUR_US)?.checked_add(parse_scaled(minutes, MINUTE_US)?)?;
    us.checked_add(parse_scaled(seconds, SECOND_US)?)
}

/// Parses what follows `PT`, such as `1H2M0.5S`.
fn parse_iso_8601(mut rest: &str) -> Option<u64> {
    let mut sum: Option<u64> = None;
    for (letter, unit_us) in [('H', HOUR_US), ('M', MINUTE_US), ('S', SECOND_US)] {
        if let Some((number, after)) = rest.split_once(letter) {
            sum = Some(
                sum.unwrap_or(0)
                    .checked_add(parse_scaled(number, unit_us)?)?,
            );
            rest = after;
        }
    }
    if rest.is_empty() { sum } else { None }
}

/// Parses a decimal such as `0.0025`, `0,0025` or `2.5E-03`, multiplies it by `unit`, and rounds down.
pub fn parse_scaled(number: &str, unit: u64) -> Option<u64> {
    let (mantissa, exponent) = number.split_once(['e', 'E']).unwrap_or((number, "0"));
    let exponent: i8 = exponent.parse().ok()?;
    let (whole, fraction) = mantissa.split_once(['.', ',']).unwrap_or((mantissa, ""));
    // The digits are padded with zeros on both sides, so that applying the exponent only moves the decimal point among them.
    let zeros = "0".repeat(exponent.unsigned_abs().into());
    let padded = [&zeros, whole, fraction, &zeros].concat();
    if whole.is_empty() || !padded.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let point = (zeros.len() + whole.len()).checked_add_signed(exponent.into())?;
    let (whole, fraction) = padded.split_at(point);
    // Computes 0.fraction × unit in integers, by Horner's method from the last digit.
    let digits = fraction.bytes().rev().map(|digit| u64::from(digit - b'0'));
    let scaled_fraction = digits.fold(0, |carry, digit| (carry + digit * unit) / 10);
    let scaled_whole = whole.parse::<u64>().ok()?.checked_mul(unit)?;
    scaled_whole.checked_add(scaled_fraction)
}
