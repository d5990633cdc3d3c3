//! The names of a text. Letter case makes no difference: the first spelling counts.

use replication::primitives::ids::{ClientId, NodeId};
use replication::scenario::limits;
use text::suggestion::nearest;

use super::Copies;
use crate::error::{TextError, quoted};
use crate::syntax::{Spanned, Word, Words};

#[derive(Default)]
pub(crate) struct Cast {
    pub copies: Vec<String>,
    pub clients: Vec<String>,
    pub keys: Vec<String>,
    /// Nodes that hold no data.
    pub helpers: Vec<String>,
}

pub(super) fn position(names: &[String], name: &str) -> Option<usize> {
    let name = name.to_lowercase();
    names.iter().position(|known| known.to_lowercase() == name)
}

fn known(names: &[String], word: &Word, what: &str) -> Result<usize, TextError> {
    position(names, &word.it).ok_or_else(|| {
        let lower: Vec<String> = names.iter().map(|name| name.to_lowercase()).collect();
        let lower: Vec<&str> = lower.iter().map(String::as_str).collect();
        let meant = nearest(&word.it, &lower).and_then(|meant| position(names, meant));
        let allowed = match meant {
            Some(index) => format!("Did you mean “{}”?", names[index]),
            None => format!("Allowed: {}", names.join(", ")),
        };
        word.span
            .error(format!("{} is not {what}. {allowed}", quoted(&word.it)))
    })
}

impl Cast {
    pub(super) fn add_client(&mut self, word: &Word) -> Result<(), TextError> {
        if position(&self.copies, &word.it).is_some() {
            let name = quoted(&word.it);
            return Err(word.span.error(format!(
                "{name} is a replica. Only clients read and write: give this one a name of its own"
            )));
        }
        add(&mut self.clients, word, *limits::CLIENTS.end(), "client")
    }

    pub(super) fn add_key(&mut self, word: &Word) -> Result<(), TextError> {
        add(&mut self.keys, word, limits::KEYS, "key")
    }

    pub fn name(&self, copy: NodeId) -> &str {
        &self.copies[usize::from(copy.0)]
    }

    pub(super) fn client(&self, word: &Word) -> Result<ClientId, TextError> {
        Ok(ClientId(known(&self.clients, word, "a client")? as u8))
    }

    pub(super) fn copy(&self, word: &Word) -> Result<NodeId, TextError> {
        Ok(NodeId(known(&self.copies, word, "a replica")? as u8))
    }

    pub(super) fn copies(&self, words: &Words) -> Result<Copies, TextError> {
        let one = |word: &Word| {
            Ok(Spanned {
                it: self.copy(word)?,
                span: word.span,
            })
        };
        let it = words.it.iter().map(one).collect::<Result<_, _>>()?;
        Ok(Spanned {
            it,
            span: words.span,
        })
    }

    pub(super) fn copy_names(&self, words: &[Word]) -> Result<Vec<String>, TextError> {
        words
            .iter()
            .map(|word| Ok(self.name(self.copy(word)?).to_owned()))
            .collect()
    }

    pub(super) fn key(&self, word: &Word) -> Result<String, TextError> {
        Ok(self.keys[known(&self.keys, word, "a key of this figure")?].clone())
    }

    pub(super) fn node(&self, word: &Word) -> Result<String, TextError> {
        let all = [&self.copies[..], &self.helpers].concat();
        Ok(all[known(&all, word, "a replica")?].clone())
    }

    pub(super) fn place(&self, word: &Word) -> Result<String, TextError> {
        let all = [&self.copies[..], &self.helpers, &self.clients].concat();
        Ok(all[known(&all, word, "a replica or a client")?].clone())
    }

    pub(super) fn places(&self, words: &Words) -> Result<Vec<String>, TextError> {
        words.it.iter().map(|word| self.place(word)).collect()
    }
}

pub(super) fn add(
    names: &mut Vec<String>,
    word: &Word,
    most: usize,
    what: &str,
) -> Result<(), TextError> {
    if position(names, &word.it).is_none() {
        if names.len() == most {
            return Err(word
                .span
                .error(format!("one {what} too many: at most {most} are allowed")));
        }
        names.push(word.it.clone());
    }
    Ok(())
}
