//! Parses timestamps as logs write them (`2026-05-01T12:00:00.25Z`), and warns if a file mixes forms of times.
//!
//! Times in different forms, such as numbers and dates, may not be comparable.

use crate::json::{self, Decimal, Json, Scalar};

/// A date with a time.
pub struct Date {
    /// Nanoseconds since 1970. Without a zone, the date counts as UTC.
    pub ns: Decimal,
    has_zone: bool,
    has_seconds: bool,
    has_fraction: bool,
}

/// For each form of a time, the number of the first line that has it.
#[derive(Default)]
pub struct Forms {
    number: Option<usize>,
    /// By the number of digits before the point. Nanoseconds since 1970 have 19.
    by_digits: [Option<usize>; 20],
    with_zone: Option<usize>,
    without_zone: Option<usize>,
    without_seconds: Option<usize>,
    with_fraction: Option<usize>,
}

impl Forms {
    /// Adds a number on this line.
    pub fn number(&mut self, line: usize, time: &Decimal) {
        self.number.get_or_insert(line);
        if let Some(first) = self.by_digits.get_mut(time.whole_digits()) {
            first.get_or_insert(line);
        }
    }

    /// Adds a date on this line.
    pub fn date(&mut self, line: usize, date: &Date) {
        let zone = if date.has_zone {
            &mut self.with_zone
        } else {
            &mut self.without_zone
        };
        zone.get_or_insert(line);
        if !date.has_seconds {
            self.without_seconds.get_or_insert(line);
        }
        if date.has_fraction {
            self.with_fraction.get_or_insert(line);
        }
    }

    /// Whether all times are dates in whole seconds.
    pub fn are_whole_seconds(&self) -> bool {
        let has_dates = self.with_zone.is_some() || self.without_zone.is_some();
        has_dates && self.number.is_none() && self.with_fraction.is_none()
    }

    /// A sentence about dates without seconds, if there are any.
    pub fn rounded(&self) -> Option<String> {
        let line = self.without_seconds?;
        Some(format!(
            "Line {line} has a time without seconds. If a program has left them out, a broken promise can look kept. Then save the history again with all digits."
        ))
    }

    /// Sentences about times that perhaps can't be compared.
    pub fn mixed(&self) -> impl Iterator<Item = String> {
        let date = [self.with_zone, self.without_zone].into_iter().flatten();
        let kinds = self.number.zip(date.min()).map(|(number, date)| {
            format!("Line {number} has a number as its time, and line {date} has a date. They are compared as if the number were nanoseconds since 1970. If it is not, the verdicts are wrong.")
        });
        let zones = self.with_zone.zip(self.without_zone).map(|(with, without)| {
            format!("Line {with} has a time with a zone, and line {without} has one without. The one without counts as UTC. If it is not, the verdicts are wrong. Then write its zone, such as +02:00.")
        });
        kinds.into_iter().chain(zones).chain(self.far_apart())
    }

    /// A sentence if some times may count from 1970, and others are far smaller. Times with one digit or none before the point
    /// don't count: people give them to the writes of initial values.
    fn far_apart(&self) -> Option<String> {
        let sizes = self.by_digits.iter().enumerate().skip(2);
        let sizes = sizes.filter_map(|(digits, line)| Some((digits, (*line)?)));
        // Looks for a gap of three digits or more between neighbouring sizes. Seconds since 1970 have 10 digits.
        let mut pairs = sizes.clone().zip(sizes.skip(1));
        let ((few, line), (many, other)) =
            pairs.find(|((few, _), (many, _))| *many >= 10 && many - few >= 3)?;
        Some(format!(
            "Line {line} has a time with {few} digits, and line {other} has one with {many}. If they have different units or clocks, the verdicts are wrong."
        ))
    }
}

/// The date in a text; `None` if there is none.
pub fn date(text: &str) -> Option<Date> {
    let (date, time) = text.trim().split_once(['T', ' '])?;
    // The year must come first and have four digits, because `01-05-26` is ambiguous.
    if date.find('-') != Some(4) {
        return None;
    }
    let mut parts = date.splitn(3, '-').map(|part| part.parse::<i64>().ok());
    let (year, month, day) = (parts.next()??, parts.next()??, parts.next()??);
    let (clock, offset_s) = offset(time)?;
    let has_zone = clock.len() < time.len();
    let (clock, fraction) = clock.split_once(['.', ',']).unwrap_or((clock, ""));
    let has_fraction = !fraction.is_empty();
    let mut parts = clock.splitn(3, ':').map(|part| part.parse::<i64>().ok());
    let (hours, minutes) = (parts.next()??, parts.next()??);
    let (has_seconds, seconds) = match parts.next() {
        Some(parsed) => (true, parsed?),
        None => (false, 0),
    };
    let is_valid = (0..10_000).contains(&year)
        && (1..13).contains(&month)
        && (1..=month_days(year, month)).contains(&day)
        && (0..24).contains(&hours)
        && (0..60).contains(&minutes)
        && (0..61).contains(&seconds);
    // Some databases fill up with zeros.
    let fraction = fraction.trim_end_matches('0');
    let is_fraction = fraction.len() <= 9 && fraction.bytes().all(|digit| digit.is_ascii_digit());
    if !is_valid || !is_fraction {
        return None;
    }
    let s = days(year, month, day) * 86_400 + hours * 3_600 + minutes * 60 + seconds - offset_s;
    let ns = i128::from(s) * 1_000_000_000 + format!("{fraction:0<9}").parse::<i128>().ok()?;
    match json::parse(&ns.to_string()) {
        Ok(Json::Scalar(Scalar::Number(ns))) => Some(Date {
            ns,
            has_zone,
            has_seconds,
            has_fraction,
        }),
        _ => None,
    }
}

/// Splits the zone (`Z`, `+02`, `-05:30`) off a time. Returns the rest, and the zone's offset from UTC in seconds.
fn offset(time: &str) -> Option<(&str, i64)> {
    if let Some(clock) = time.strip_suffix(['Z', 'z']) {
        return Some((clock, 0));
    }
    let Some(sign) = time.rfind(['+', '-']) else {
        return Some((time, 0));
    };
    let (clock, offset) = time.split_at(sign);
    let digits: String = offset.chars().filter(char::is_ascii_digit).collect();
    let (hours, minutes) = match digits.len() {
        2 => (digits.parse::<i64>().ok()?, 0),
        4 => (digits[..2].parse().ok()?, digits[2..].parse::<i64>().ok()?),
        _ => return None,
    };
    let seconds = hours * 3_600 + minutes * 60;
    Some((
        clock,
        if offset.starts_with('-') {
            -seconds
        } else {
            seconds
        },
    ))
}

/// How many days a month has.
fn month_days(year: i64, month: i64) -> i64 {
    let next = if month == 12 {
        (year + 1, 1)
    } else {
        (year, month + 1)
    };
    days(next.0, next.1, 1) - days(year, month, 1)
}

/// The days from the first of January 1970 to a day of the Gregorian calendar.
fn days(year: i64, month: i64, day: i64) -> i64 {
    // Here a year begins in March, so that a leap day is the last day of its year.
    let year = if month <= 2 { year - 1 } else { year };
    let month = (month + 9) % 12;
    let day_of_year = (153 * month + 2) / 5 + day - 1;
    365 * year + year / 4 - year / 100 + year / 400 + day_of_year - 719_468
}
