//! Detects times and values that a program has rounded.
//!
//! A spreadsheet may show a long number as `1.7E+12` and a date without its seconds, and it saves what it shows. Then
//! operations that followed one another seem simultaneous, or different values seem equal, and a violation can't be seen.

use crate::Operation;

/// Whether a number is written with an exponent and has fewer digits than its whole part, as `1.7E+12`.
pub(crate) fn has_power(number: &str) -> bool {
    let Some((digits, power)) = number.split_once(['e', 'E']) else {
        return false;
    };
    let count = digits.bytes().filter(u8::is_ascii_digit).count();
    let mut others = digits.bytes().filter(|byte| !byte.is_ascii_digit());
    let power = power.strip_prefix('+').map(str::parse::<usize>);
    let is_number = count > 0 && others.all(|byte| b".,-".contains(&byte));
    // With one digit before the point, the whole part has `power + 1` digits.
    is_number && matches!(power, Some(Ok(power)) if power >= count)
}

/// How many digits of a number a spreadsheet keeps. It replaces the others with zeros.
const KEPT_DIGITS: usize = 15;

/// Whether a whole number has only zeros after the digits that a spreadsheet keeps.
pub(crate) fn has_zeros(number: &str) -> bool {
    let is_whole = number.bytes().all(|byte| byte.is_ascii_digit());
    let rest = number.get(KEPT_DIGITS..).unwrap_or("");
    is_whole && !rest.is_empty() && rest.bytes().all(|digit| digit == b'0')
}

/// An example, with its line, if a spreadsheet may have cut off all of these times. A clock that only knows milliseconds also
/// gives zeros, but they begin within the kept digits. So the example is the first time whose kept digits don't end with `00`.
pub(crate) fn all_cut_off<'a>(
    times: impl Iterator<Item = (usize, &'a str)>,
) -> Option<(usize, &'a str)> {
    let mut first = None;
    for (line, time) in times.filter(|(_, time)| !time.is_empty()) {
        if !has_zeros(time) {
            return None;
        }
        if !time[..KEPT_DIGITS].ends_with("00") {
            first = first.or(Some((line, time)));
        }
    }
    first
}

/// A warning about two neighbouring operations that both begin and end at one moment, if there are any. The operations must
/// be sorted by invocation, as in a `History`.
pub(crate) fn rounded(operations: &[Operation]) -> Option<String> {
    let (before, after) = operations.array_windows().find_map(|[before, operation]| {
        let moment = Some(operation.begins);
        let is_same = before.begins == operation.begins
            && before.ends == moment
            && operation.ends == moment
            && before.line != operation.line;
        is_same.then_some((before.line, operation.line))
    })?;
    Some(format!(
        "All times of lines {before} and {after} are the same. If a program has rounded the times, a broken promise can look kept. Then save the history again with all digits."
    ))
}

/// A sentence about an operation that begins at the very time at which another one ends, if there is one. This is for
/// times in whole seconds: with the rest of the digits, the two may not have touched.
pub(crate) fn in_one_second(operations: &[Operation]) -> Option<String> {
    let ended = operations
        .iter()
        .filter_map(|before| Some((before.ends?, before.line)));
    let mut ended: Vec<(u32, u32)> = ended.collect();
    ended.sort_unstable();
    let (before, after) = operations.iter().find_map(|after| {
        let first = ended.partition_point(|(ends, _)| *ends < after.begins);
        // Two candidates are enough: at most one of them is `after` itself.
        let candidates = ended[first..].iter().take(2);
        let mut others =
            candidates.filter(|(ends, line)| *ends == after.begins && *line != after.line);
        let (_, before_line) = others.next()?;
        Some((*before_line, after.line))
    })?;
    Some(format!(
        "All times are whole seconds, and line {after} begins in the second in which line {before} ends. If a program has cut off the rest, a broken promise can look kept. Then save the history again with all digits."
    ))
}
