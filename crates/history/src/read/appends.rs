//! Decides which keys hold texts and which hold lists in a file with appends, and normalizes the lists.
//!
//! An append adds to the end of a text or of a list. A list is stored as a `Scalar::Text` with its JSON, such as `[1,2]`, so that
//! equal lists are equal values. A key without appends or lists is a plain register.

use super::builder::{HistoryBuilder, RawAction};
use super::error::ParseError;
use super::form::Kind;
use super::record::list_as_text;
use crate::json::{self, Json, Scalar};

/// The normalized form of a list that is written in a text, as the cell of a table may have it.
fn list_in(value: &Scalar) -> Option<Scalar> {
    match value {
        Scalar::Text(text) if text.starts_with('[') => match json::parse(text) {
            Ok(Json::List(items)) => list_as_text(&items),
            _ => None,
        },
        _ => None,
    }
}

impl HistoryBuilder {
    /// Finds the kind of each key, and writes all lists in one way.
    pub(super) fn settle_appends(&mut self) -> Result<(), ParseError> {
        let form = &mut self.unused.form;
        if form.appends.is_empty() {
            // Without appends, no value may be a list. `first_list` has the error for the first one.
            return self.first_list.take().map_or(Ok(()), Err);
        }
        form.appends.sort_unstable();
        // Each use of a value: its line (`None` for an initial value), its key, its index in `values`, and whether it is
        // appended.
        let initial = self
            .initial
            .iter()
            .map(|(key, index)| (None, *key as usize, *index, false));
        let in_operations = self.operations.iter().filter_map(|raw| match raw.action {
            RawAction::Write(index) | RawAction::Read(index) => {
                let is_append = form.appends.binary_search(&raw.line).is_ok();
                Some((Some(raw.line), raw.key as usize, index, is_append))
            }
            RawAction::Swap(..) | RawAction::NoSwap(_) => None,
        });
        let values: Vec<_> = initial.chain(in_operations).collect();
        let mut kinds = vec![Kind::Register; self.keys.len()];
        // A key with appends holds a text, unless one of its other values looks like a list. But if an append begins with `[`,
        // such a value may be a text that got its brackets from appends.
        let mut has_brackets = vec![false; kinds.len()];
        for (_, key, index, _) in values.iter().filter(|(.., is_append)| *is_append) {
            kinds[*key] = Kind::Text;
            has_brackets[*key] |=
                matches!(&self.values[*index], Scalar::Text(text) if text.starts_with('['));
        }
        for (_, key, index, is_append) in &values {
            if !is_append
                && !has_brackets[*key]
                && kinds[*key] != Kind::List
                && list_in(&self.values[*index]).is_some()
            {
                kinds[*key] = Kind::List;
            }
        }
        let refuse = |line: Option<u32>, field: &str, value: String, allowed: &str| {
            // In the notation `P1: W(x)a`, `line` is the number of an operation, and `form.written` has its real line.
            let written = line.and_then(|number| form.written.get(number as usize - 1));
            let line = written
                .map(|(line, _)| *line)
                .or(line.map(|line| line as usize));
            ParseError {
                line,
                field: field.to_owned(),
                value,
                allowed: allowed.to_owned(),
            }
        };
        for (line, key, index, is_append) in values {
            let value = &mut self.values[index];
            let is_empty = *value == Scalar::Null || *value == Scalar::Text(String::new());
            let field = if line.is_some() { "value" } else { "initial" };
            let normalized = match kinds[key] {
                Kind::List if is_append => list_as_text(&[Json::Scalar(value.clone())]),
                Kind::List if !is_empty => Some(list_in(value).ok_or_else(|| {
                    refuse(
                        line,
                        field,
                        value.to_string(),
                        "a list, because this key has one elsewhere",
                    )
                })?),
                Kind::Text if is_append && is_empty => {
                    return Err(refuse(
                        line,
                        field,
                        value.to_string(),
                        "a value that adds something",
                    ));
                }
                _ => None,
            };
            if let Some(normalized) = normalized {
                *value = normalized;
            }
        }
        let is_cas =
            |action: &RawAction| matches!(action, RawAction::Swap(..) | RawAction::NoSwap(_));
        let mut swaps = self.operations.iter().filter(|raw| is_cas(&raw.action));
        if let Some(raw) = swaps.find(|raw| kinds[raw.key as usize] != Kind::Register) {
            return Err(refuse(
                Some(raw.line),
                "op",
                "\"cas\"".to_owned(),
                "write, read or append, because this key has appends",
            ));
        }
        if !self.version_order.is_empty() {
            return Err(refuse(
                None,
                "the file",
                "version_order".to_owned(),
                "no such order beside append. The reads show the order",
            ));
        }
        form.kinds = kinds;
        Ok(())
    }
}
