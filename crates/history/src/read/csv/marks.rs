//! Detects the decimal mark of a table's times: `1.5`, `1,5`, `1,000.5` or `1.000,5`.
//!
//! Programs write numbers as their country does. `1.001` may be a little more than one, or a thousand and one. Other
//! times of the table, and its column separator, usually show which. If they don't, and the order of the times
//! depends on it, the table can't be judged.

use crate::json::{self, Decimal, Json, Scalar};
use crate::read::numbering::ranks;

/// The possible decimal marks. The other one separates thousands.
const MARKS: [char; 2] = ['.', ','];

/// The decimal mark of the times in a table. Each time comes with its line, `invoke` before `return`.
///
/// # Errors
/// The first time that can be read in two ways, if that matters, or a time that contradicts another one.
pub fn decimal_mark<'a>(
    separator: char,
    times: impl Iterator<Item = (usize, &'a str)> + Clone,
) -> Result<char, (usize, &'a str)> {
    // Both are indexed like `MARKS`. `sure` has the first time that is a number only with that mark. `ambiguous` has the first
    // that contains the mark and would be another number with the other one.
    let (mut sure, mut ambiguous) = ([None; 2], [None; 2]);
    // The length of the longest time that is the same number with either mark.
    let mut whole_digits = 0;
    for (line, time) in times.clone() {
        let (by_point, by_comma) = (to_json_number(time, '.'), to_json_number(time, ','));
        let index = usize::from(time.contains(','));
        match (&by_point, &by_comma) {
            (Some(_), None) => sure[0] = sure[0].or(Some((line, time))),
            (None, Some(_)) => sure[1] = sure[1].or(Some((line, time))),
            (Some(a), Some(b)) if a != b => {
                ambiguous[index] = ambiguous[index].or(Some((line, time)));
            }
            (Some(whole), _) => whole_digits = whole_digits.max(whole.len()),
            _ => {}
        }
    }
    // The reading matters only if there are plain whole numbers of up to three digits. Without any, both readings give the same
    // order. With a longer one, such as 1500, the table evidently does not separate thousands.
    let matters = (1..=3).contains(&whole_digits);
    match (sure, separator, ambiguous) {
        // Each array is `[point, comma]`. If two times contradict each other, the later one is the error.
        ([Some(a), Some(b)], ..) => Err(a.max(b)),
        ([Some(_), None], ..) => Ok('.'),
        ([None, Some(_)], ..) => Ok(','),
        // No time settles it. If commas separate the columns, a point is a decimal point.
        (_, ',', [_, None]) => Ok('.'),
        (_, ',' | ';', [_, Some(time)]) => mark_by_order(separator, times).ok_or(time),
        // Otherwise the only mark that occurs is the decimal mark, unless the reading matters.
        (_, _, [Some(_), Some(time)]) => Err(time),
        (_, _, [Some(time), None] | [None, Some(time)]) if matters => Err(time),
        (_, _, [None, Some(_)]) => Ok(','),
        _ => Ok('.'),
    }
}

/// A warning that `mark` is a guess: if no time shows the decimal mark, and the other mark would give another order.
pub fn guessed<'a>(
    separator: char,
    mark: char,
    times: impl Iterator<Item = (usize, &'a str)> + Clone,
) -> Option<String> {
    // Between commas, a point is a decimal point.
    let is_ambiguous = |time: &str| time.contains(',') || (separator != ',' && time.contains('.'));
    let (line, time) = times.clone().find(|(_, time)| is_ambiguous(time))?;
    let number = to_json_number(time, mark)?;
    let matters = || ranked_times(MARKS[0], times.clone()) != ranked_times(MARKS[1], times.clone());
    (sure_mark(times.clone()).is_none() && matters()).then(|| {
        let (name, what) = if time.contains(mark) {
            (
                "decimals",
                "thousands, save the table without marks for them",
            )
        } else {
            ("thousands", "decimals, write them after a point")
        };
        format!(
            "The time {time} in line {line} is read with {name}, as {number}. If it has {what}."
        )
    })
}

/// The decimal mark that some of these values must have; `None` if there is none, or if they contradict each other.
pub fn sure_mark<'a>(values: impl Iterator<Item = (usize, &'a str)>) -> Option<char> {
    let (mut needs_point, mut needs_comma) = (false, false);
    for (_, value) in values.filter(|(_, value)| value.contains(MARKS)) {
        let [fits_point, fits_comma] = MARKS.map(|mark| to_json_number(value, mark).is_some());
        needs_point |= fits_point && !fits_comma;
        needs_comma |= fits_comma && !fits_point;
    }
    match (needs_point, needs_comma) {
        (true, false) => Some('.'),
        (false, true) => Some(','),
        _ => None,
    }
}

/// The decimal mark by the order of the times; `None` if it shows none. A log mostly has its operations in the order of
/// time, and none returns before it begins.
fn mark_by_order<'a>(
    separator: char,
    times: impl Iterator<Item = (usize, &'a str)> + Clone,
) -> Option<char> {
    let [by_point, by_comma] = MARKS.map(|mark| ranked_times(mark, times.clone()));
    let (point, comma) = (count_disorder(&by_point), count_disorder(&by_comma));
    if separator == ';' {
        // A program separates columns with semicolons if its decimal mark is the comma.
        (by_point == by_comma || comma < point).then_some(',')
    } else if by_point == by_comma || point < comma {
        Some('.')
    } else {
        // The comma wins only if the point makes an operation return before it begins, and the comma does not.
        let ((impossible_by_point, _), (impossible_by_comma, _)) = (point, comma);
        (impossible_by_point > 0 && impossible_by_comma == 0).then_some(',')
    }
}

/// The line and the rank of each time, with this decimal mark.
fn ranked_times<'a>(
    mark: char,
    times: impl Iterator<Item = (usize, &'a str)>,
) -> (Vec<usize>, Vec<u32>) {
    let times = times.filter_map(
        |(line, time)| match json::parse(&to_json_number(time, mark)?) {
            Ok(Json::Scalar(Scalar::Number(time))) => Some((line, time)),
            _ => None,
        },
    );
    let (lines, times): (Vec<usize>, Vec<Decimal>) = times.unzip();
    let (ranks, _) = ranks(&times);
    (lines, ranks)
}

/// How many operations return before they begin, and how often a line has an earlier time than the line before it.
fn count_disorder((lines, times): &(Vec<usize>, Vec<u32>)) -> (usize, usize) {
    let (mut impossible, mut back) = (0, 0);
    let (mut last_invoke, mut last_return) = (0, 0);
    let mut offset = 0;
    for line in lines.chunk_by(|a, b| a == b) {
        let (invoke, returns) = (times[offset], times[offset + line.len() - 1]);
        offset += line.len();
        impossible += usize::from(returns < invoke);
        back += usize::from(invoke < last_invoke) + usize::from(returns < last_return);
        (last_invoke, last_return) = (invoke, returns);
    }
    (impossible, back)
}

/// What some countries write between thousands, besides the other decimal mark.
const GROUP_SEPARATORS: [char; 6] = [' ', '\u{a0}', '\u{2009}', '\u{202f}', '\'', '’'];

/// A number as JSON writes it; `None` if the text is not a number with this decimal mark.
pub fn to_json_number(time: &str, decimal: char) -> Option<String> {
    let thousands = if decimal == MARKS[0] {
        MARKS[1]
    } else {
        MARKS[0]
    };
    let time = &*time.replace(GROUP_SEPARATORS, thousands.encode_utf8(&mut [0; 4]));
    let digits = time.trim_start_matches('-');
    let end = digits.find(['e', 'E']).unwrap_or(digits.len());
    let (digits, power) = digits.split_at(end);
    let (whole, decimals) = digits.split_once(decimal).unwrap_or((digits, "0"));
    let is_number = |text: &str| !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
    let mut groups = whole.split(thousands);
    let first = groups.next().unwrap_or("");
    let is_grouped = whole.len() > first.len();
    let is_first = !is_grouped || (first.len() <= 3 && !first.starts_with('0'));
    let is_valid = is_first
        && [first, decimals].into_iter().all(is_number)
        && groups.all(|group| group.len() == 3 && is_number(group));
    let sign = if time.starts_with('-') { "-" } else { "" };
    let point = if digits.contains(decimal) { "." } else { "" };
    let decimals = if point.is_empty() { "" } else { decimals };
    is_valid.then(|| [sign, &whole.replace(thousands, ""), point, decimals, power].concat())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The times as numbers, or the one that is unclear.
    fn read(separator: char, times: &str) -> Result<String, &str> {
        let lines = times.split(' ').enumerate();
        let mark = decimal_mark(separator, lines.map(|(place, time)| (place / 2, time)));
        let mark = mark.map_err(|(_, time)| time)?;
        let read = times.split(' ').map(|time| to_json_number(time, mark));
        Ok(read
            .map(|time| time.unwrap_or("?".to_owned()))
            .collect::<Vec<_>>()
            .join(" "))
    }

    #[test]
    fn numbers_are_read_as_their_country_writes_them() {
        for (separator, times, expected) in [
            (';', "0,5 1,5", "0.5 1.5"),
            (';', "0,5 1,125 999 1.001", "0.5 1.125 999 1001"),
            (';', "1 1,125", "1 1.125"),
            (';', "1,998 1,999 2 2,001", "1.998 1.999 2 2.001"),
            (';', "0,100 0,500 0,200 0,300", "0.100 0.500 0.200 0.300"),
            (';', "999 1.000,5", "999 1000.5"),
            (';', "1.700.000 999", "1700000 999"),
            (';', "1,7E+12 -0,5", "1.7E+12 -0.5"),
            (';', "999 1\u{202f}000 1'000'000,5", "999 1000 1000000.5"),
            (';', "0.5 1.125 2", "0.5 1.125 2"),
            (';', "1700.125 1700", "1700.125 1700"),
            (';', "1.001 1.002", "1.001 1.002"),
            (';', "1001 1.002", "1001 1.002"),
            (';', "01.05.2024 2", "? 2"),
            (',', "999 1.001", "999 1.001"),
            (',', "999 1,001", "999 1001"),
            (',', "990 999 1,001 1,002", "990 999 1001 1002"),
            (',', "990 1,003 995 1,001", "990 1003 995 1001"),
            (',', "5 1,000 10 20", "5 1000 10 20"),
            (',', "0 1,125 1,250 1,375", "0 1125 1250 1375"),
            (',', "0,5 1,125 2 3", "0.5 1.125 2 3"),
            (',', "1,125 3 4 5", "1.125 3 4 5"),
            ('\t', "0,5 1,125 3", "0.5 1.125 3"),
        ] {
            assert_eq!(read(separator, times).as_deref(), Ok(expected), "{times}");
        }
    }

    #[test]
    fn a_time_that_may_be_a_thousand_times_larger_is_unclear() {
        assert_eq!(read(';', "990 999 1.001"), Err("1.001"));
        assert_eq!(read(';', "0 1 1 2 1,000 1,100"), Err("1,000"));
        assert_eq!(read(';', "1.001 1,002"), Err("1,002"));
        assert_eq!(read('\t', "999 1,001"), Err("1,001"));
        assert_eq!(read(',', "1 1,125 2 3 4 5"), Err("1,125"));
        assert_eq!(read(';', "0.5 1,5"), Err("1,5"));
    }
}
