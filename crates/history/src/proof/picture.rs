//! Lays out operations as bars over time, with a lane for each session.
//!
//! Between two neighbouring times of these operations there is always one column, however much time that was. This is
//! enough, because a verdict depends only on which bars overlap.

use text::bidi::isolate;
use text::phrase::shorten;

use crate::{Action, History, Operation, Scalar, ValueId};

/// The operations of some lines, side by side in time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Picture {
    /// The sessions' names, in the order in which they begin.
    pub lanes: Vec<String>,
    /// How many columns there are.
    pub columns: usize,
    /// The operations.
    pub bars: Vec<Bar>,
}

/// One operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bar {
    /// The line of the file.
    pub line: u32,
    /// The operation's session, by its index in [`Picture::lanes`].
    pub lane: usize,
    /// The column in which it begins.
    pub from: usize,
    /// The column before which it ends. `None` if its outcome is unknown; then the bar stays open.
    pub to: Option<usize>,
    /// What it did: `x = 1`, `x += "a"`, `reads x: 1`, `x: 1 → 2`, `x is not 1`.
    pub words: String,
}

/// Draws the operations of these lines.
pub fn picture(history: &History, lines: &[u32]) -> Picture {
    short_picture(history, lines, usize::MAX)
}

/// Like [`picture`], but the words of a bar have about this many characters at most. Long names lose their middle, because
/// they often differ at their end.
pub fn short_picture(history: &History, lines: &[u32], chars: usize) -> Picture {
    let operations = history.operations.iter();
    let chosen: Vec<&Operation> = operations
        .filter(|operation| lines.contains(&operation.line))
        .collect();
    // Operations that a session did within one moment are drawn side by side. So a moment may take several
    // columns.
    // This counts the earlier operations of the session that began and ended at the moment when this one begins.
    let done_by_then = |index: usize| {
        let operation = chosen[index];
        let is_done = |other: &&&Operation| {
            other.session == operation.session
                && other.begins == operation.begins
                && other.ends == Some(other.begins)
        };
        chosen[..index].iter().filter(is_done).count()
    };
    // Each moment, with a number of columns that it needs.
    let mut times: Vec<(u32, usize)> = Vec::new();
    for (index, operation) in chosen.iter().enumerate() {
        times.push((operation.begins, done_by_then(index) + 1));
        times.extend(operation.ends.map(|ends| (ends, 1)));
    }
    times.sort_unstable();
    // The first column of a moment is the sum of the widths of all earlier moments.
    let column = |time: u32| -> usize {
        let moments = times.chunk_by(|(a, _), (b, _)| a == b);
        // The last entry of each moment is the widest.
        let widest = moments.filter_map(|entries| entries.last());
        let earlier = widest.filter(|(moment, _)| *moment < time);
        earlier.map(|(_, width)| width).sum()
    };
    let mut sessions = Vec::new();
    let mut bars = Vec::new();
    for (index, operation) in chosen.iter().enumerate() {
        let found = sessions
            .iter()
            .position(|other| *other == operation.session);
        let lane = found.unwrap_or_else(|| {
            sessions.push(operation.session);
            sessions.len() - 1
        });
        let from = column(operation.begins) + done_by_then(index);
        bars.push(Bar {
            line: operation.line,
            lane,
            from,
            // An operation that returned at once must still be visible.
            to: operation.ends.map(|ends| column(ends).max(from + 1)),
            words: label(history, operation, chars),
        });
    }
    // `isolate` keeps a right-to-left name from reordering the text around it.
    let lanes = sessions
        .iter()
        .map(|session| isolate(&history.sessions[session.0 as usize]));
    let ends = bars.iter().map(|bar| bar.to.unwrap_or(bar.from + 1));
    Picture {
        lanes: lanes.collect(),
        columns: ends.max().unwrap_or(0),
        bars,
    }
}

/// The words of a bar, in about `chars` characters.
fn label(history: &History, operation: &Operation, chars: usize) -> String {
    // The first piece of text goes before the key, and each other piece before a value.
    let (pieces, values): (&[&str], Vec<ValueId>) = match operation.action {
        Action::Write(new) if history.is_append(operation) => (&["", " += "], vec![new]),
        Action::Write(new) => (&["", " = "], vec![new]),
        Action::Read(seen) => (&["reads ", ": "], vec![seen]),
        Action::Swap(from, to) => (&["", ": ", " → "], vec![from, to]),
        Action::NoSwap(not) => (&["", " is not "], vec![not]),
    };
    let key = history.keys[operation.key.0 as usize].clone();
    let values = values.into_iter();
    let values = values.map(|value| match &history.values[value.0 as usize] {
        // A list is stored as a text, and is shown without quotes.
        Scalar::Text(list) if history.unused.form.is_list(operation.key) => list.clone(),
        other => other.to_string(),
    });
    let mut names: Vec<String> = [key].into_iter().chain(values).collect();
    let taken: usize = pieces.iter().map(|piece| piece.chars().count()).sum();
    fit(&mut names, chars.saturating_sub(taken));
    let parts = pieces.iter().zip(names);
    parts
        .map(|(piece, name)| format!("{piece}{}", isolate(&name)))
        .collect()
}

/// Cuts the longest of these names until all fit into this many characters.
fn fit(names: &mut [String], mut chars: usize) {
    let mut by_length: Vec<&mut String> = names.iter_mut().collect();
    by_length.sort_by_key(|name| name.chars().count());
    let mut left = by_length.len();
    for name in by_length {
        *name = shorten(name, chars / left);
        chars -= name.chars().count().min(chars);
        left -= 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_become_columns_and_sessions_lanes() {
        let text = br#"{"session":"A","op":"write","key":"x","value":1,"invoke":0,"return":1000}
{"session":"B","op":"write","key":"x","value":2,"invoke":1,"return":null}
{"session":"C","op":"read","key":"x","value":0,"invoke":2,"return":3}
{"session":"A","op":"cas","key":"x","from":1,"to":3,"ok":false,"invoke":2000,"return":2001}"#;
        let history = crate::read(text).unwrap();
        let picture = picture(&history, &[1, 2, 4]);
        assert_eq!(picture.lanes, ["A", "B"]);
        let bars = picture
            .bars
            .iter()
            .map(|bar| (bar.line, bar.lane, bar.from, bar.to, bar.words.as_str()));
        let bars: Vec<_> = bars.collect();
        assert_eq!(
            bars,
            [
                (1, 0, 0, Some(2), "x = 1"),
                (2, 1, 1, None, "x = 2"),
                (4, 0, 3, Some(4), "x is not 1"),
            ]
        );
        assert_eq!(picture.columns, 4);
    }

    #[test]
    fn long_names_lose_their_middle_and_short_ones_nothing() {
        let text = br#"{"session":"A","op":"write","key":"customer:1001:balance","value":"pending payment 17","invoke":0,"return":1}
{"session":"A","op":"cas","key":"x","from":1,"to":"a very long value","ok":true,"invoke":2,"return":3}"#;
        let history = crate::read(text).unwrap();
        let words = |chars| {
            let bars = short_picture(&history, &[1, 2], chars).bars.into_iter();
            bars.map(|bar| bar.words).collect::<Vec<_>>()
        };
        assert_eq!(words(17), ["cus…nce = \"pe…17\"", "x: 1 → \"a ve…lue\""]);
        assert_eq!(
            words(60)[0],
            "customer:1001:balance = \"pending payment 17\""
        );
    }

    #[test]
    fn what_a_session_did_within_one_moment_stands_side_by_side() {
        let text = br#"{"session":"A","op":"write","key":"x","value":1,"invoke":5,"return":5}
{"session":"A","op":"write","key":"x","value":2,"invoke":5,"return":5}
{"session":"A","op":"read","key":"x","value":1,"invoke":5,"return":6}
{"session":"B","op":"read","key":"x","value":1,"invoke":6,"return":7}"#;
        let history = crate::read(text).unwrap();
        let picture = picture(&history, &[1, 2, 3, 4]);
        let bars: Vec<_> = picture.bars.iter().map(|bar| (bar.from, bar.to)).collect();
        assert_eq!(
            bars,
            [(0, Some(1)), (1, Some(2)), (2, Some(3)), (3, Some(4))]
        );
    }
}
