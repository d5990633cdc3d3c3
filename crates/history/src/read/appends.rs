//! Which keys hold texts and which hold lists, in a file with appends.

use super::form::Kind;
use super::{File, ParseError, RawAction, error_at};
use crate::json::{self, Json, Scalar};

/// A list as the text that stands for it; `None` if it has more than plain values.
pub(super) fn list(items: &[Json]) -> Option<Scalar> {
    let item = |item: &Json| match item {
        Json::Scalar(Scalar::Text(text)) => Some(json::text(text)),
        Json::Scalar(other) => Some(other.to_string()),
        Json::List(_) | Json::Object(_) => None,
    };
    let items: Vec<String> = items.iter().map(item).collect::<Option<_>>()?;
    Some(Scalar::Text(format!("[{}]", items.join(","))))
}

/// The same for a text that has a list, as the cell of a table may.
fn list_in(value: &Scalar) -> Option<Scalar> {
    match value {
        Scalar::Text(text) if text.starts_with('[') => match json::parse(text) {
            Ok(Json::List(items)) => list(&items),
            _ => None,
        },
        _ => None,
    }
}

impl File {
    /// Finds the kind of each key, and writes all lists in one way.
    pub(super) fn settle_appends(&mut self) -> Result<(), ParseError> {
        let form = &mut self.unused.form;
        if form.appends.is_empty() {
            return self.first_list.take().map_or(Ok(()), Err);
        }
        form.appends.sort_unstable();
        // The line if it has one, the key, the place of the value, and whether it is appended.
        let first = self
            .initial
            .iter()
            .map(|(key, place)| (None, *key as usize, *place, false));
        let others = self.operations.iter().filter_map(|raw| match raw.action {
            RawAction::Write(place) | RawAction::Read(place) => {
                let is_append = form.appends.binary_search(&raw.line).is_ok();
                Some((Some(raw.line), raw.key as usize, place, is_append))
            }
            RawAction::Swap(..) | RawAction::NoSwap(_) => None,
        });
        let values: Vec<_> = first.chain(others).collect();
        let mut kinds = vec![Kind::Register; self.keys.len()];
        // A text may get its brackets from appends.
        let mut has_brackets = vec![false; kinds.len()];
        for (_, key, place, _) in values.iter().filter(|(.., is_append)| *is_append) {
            kinds[*key] = Kind::Text;
            has_brackets[*key] |=
                matches!(&self.values[*place], Scalar::Text(text) if text.starts_with('['));
        }
        for (_, key, place, is_append) in &values {
            if !is_append
                && !has_brackets[*key]
                && kinds[*key] != Kind::List
                && list_in(&self.values[*place]).is_some()
            {
                kinds[*key] = Kind::List;
            }
        }
        let refuse = |line: Option<u32>, field: &str, value: String, allowed: &str| {
            let written = line.and_then(|number| form.written.get(number as usize - 1));
            let line = written
                .map(|(line, _)| *line)
                .or(line.map(|line| line as usize));
            ParseError {
                line,
                ..error_at(0, field, value, allowed)
            }
        };
        for (line, key, place, is_append) in values {
            let value = &mut self.values[place];
            let is_empty = *value == Scalar::Null || *value == Scalar::Text(String::new());
            let field = if line.is_some() { "value" } else { "initial" };
            let settled = match kinds[key] {
                Kind::List if is_append => list(&[Json::Scalar(value.clone())]),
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
            if let Some(settled) = settled {
                *value = settled;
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
