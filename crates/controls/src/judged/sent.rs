//! The format in which a worker sends a judged history to the page: JSON lists, with the fields in their order.
//!
//! It is written by hand, because derived code for these types would add several kilobytes to the page.

use std::vec;

use serde_json::Value as Json;

use super::{Drawing, Judged, JudgedOperation, Proof, VerdictRow};

/// Writes the worker's message: the judged history, or why the text is not a history.
pub fn write(judged: &Result<Judged, String>) -> String {
    let sent = match judged {
        Ok(Judged { said, rows }) => Json::from([text(said), list(rows, row)]),
        Err(why) => text(why),
    };
    sent.to_string()
}

/// Reads a worker's message; `None` if it is something else.
pub fn read(sent: &str) -> Option<Result<Judged, String>> {
    match serde_json::from_str(sent).ok()? {
        Json::String(why) => Some(Err(why)),
        sent => Some(Ok(Fields::of(sent)?.judged()?)),
    }
}

fn text(text: &str) -> Json {
    text.into()
}

fn list<T>(all: &[T], write: fn(&T) -> Json) -> Json {
    Json::Array(all.iter().map(write).collect())
}

fn row(row: &VerdictRow) -> Json {
    Json::from([
        text(&row.verdict),
        text(&row.mark),
        text(&row.title),
        text(&row.state),
        text(&row.meaning),
        list(row.proof.as_slice(), proof),
        list(&row.notes, |note| text(note)),
    ])
}

fn proof(proof: &Proof) -> Json {
    Json::from([
        text(&proof.said),
        list(proof.drawing.as_slice(), drawing),
        list(&proof.lines, |(line, words)| {
            Json::from([(*line).into(), text(words)])
        }),
    ])
}

fn drawing(drawing: &Drawing) -> Json {
    Json::from([
        text(&drawing.words),
        drawing.width.into(),
        drawing.height.into(),
        list(&drawing.lanes, |(name, y)| {
            Json::from([text(name), (*y).into()])
        }),
        list(&drawing.bars, bar),
    ])
}

fn bar(bar: &JudgedOperation) -> Json {
    Json::from([
        bar.line.into(),
        bar.x.into(),
        bar.y.into(),
        bar.width.into(),
        bar.is_open.into(),
        text(&bar.words),
    ])
}

/// The fields of one value, read one after the other.
struct Fields(vec::IntoIter<Json>);

impl Fields {
    fn of(sent: Json) -> Option<Self> {
        match sent {
            Json::Array(fields) => Some(Fields(fields.into_iter())),
            _ => None,
        }
    }

    fn text(&mut self) -> Option<String> {
        match self.0.next()? {
            Json::String(text) => Some(text),
            _ => None,
        }
    }

    fn number(&mut self) -> Option<usize> {
        usize::try_from(self.0.next()?.as_u64()?).ok()
    }

    fn all<T>(&mut self, read: fn(Fields) -> Option<T>) -> Option<Vec<T>> {
        let all = Fields::of(self.0.next()?)?;
        all.0.map(|each| read(Fields::of(each)?)).collect()
    }

    fn judged(mut self) -> Option<Judged> {
        Some(Judged {
            said: self.text()?,
            rows: self.all(Fields::row)?,
        })
    }

    fn row(mut self) -> Option<VerdictRow> {
        Some(VerdictRow {
            verdict: self.text()?,
            mark: self.text()?,
            title: self.text()?,
            state: self.text()?,
            meaning: self.text()?,
            proof: self.all(Fields::proof)?.pop(),
            notes: Fields::of(self.0.next()?)?.texts()?,
        })
    }

    fn texts(mut self) -> Option<Vec<String>> {
        (0..self.0.len()).map(|_| self.text()).collect()
    }

    fn proof(mut self) -> Option<Proof> {
        Some(Proof {
            said: self.text()?,
            drawing: self.all(Fields::drawing)?.pop(),
            lines: self.all(|mut line| Some((line.number()?, line.text()?)))?,
        })
    }

    fn drawing(mut self) -> Option<Drawing> {
        Some(Drawing {
            words: self.text()?,
            width: self.number()?,
            height: self.number()?,
            lanes: self.all(|mut lane| Some((lane.text()?, lane.number()?)))?,
            bars: self.all(Fields::bar)?,
        })
    }

    fn bar(mut self) -> Option<JudgedOperation> {
        Some(JudgedOperation {
            line: self.number()?,
            x: self.number()?,
            y: self.number()?,
            width: self.number()?,
            is_open: self.0.next()?.as_bool()?,
            words: self.text()?,
        })
    }
}
