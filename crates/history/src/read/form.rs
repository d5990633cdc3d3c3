//! Facts about a history that depend on its file format, and for which an [`Operation`] has no field.
//!
//! The *notation of courses* is that of university courses and textbooks: a row for each session, as in `P1: W(x)a R(x)b`. There,
//! operations are numbered instead of lines. A `History` keeps its `Form` in `unused.form`.

use crate::{History, KeyId, Operation};

/// How a history was written.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Form {
    /// In the notation of courses, the line and the text (`P1: W(x)a`) of each operation. Number 1 is at index 0.
    pub(super) written: Vec<(usize, String)>,
    /// Whether the times only give the order within each session.
    pub(super) is_untimed: bool,
    /// Whether a key begins with 0 although the file does not say so.
    pub(crate) begins_with_zero: bool,
    /// The lines of the writes that append, sorted.
    pub(super) appends: Vec<u32>,
    /// For each key, what kind of value it has, if there are appends.
    pub(super) kinds: Vec<Kind>,
}

/// What a key holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Register,
    Text,
    /// A list, stored as a text with its JSON, such as `[1,2]`. An append adds a list of one item.
    List,
}

impl Form {
    pub(crate) fn is_append(&self, operation: &Operation) -> bool {
        self.appends.binary_search(&operation.line).is_ok()
    }

    /// Whether a key holds a text or a list that appends can make longer.
    pub(crate) fn grows(&self, key: KeyId) -> bool {
        self.kinds
            .get(key.0 as usize)
            .is_some_and(|kind| *kind != Kind::Register)
    }

    pub(crate) fn is_list(&self, key: KeyId) -> bool {
        self.kinds.get(key.0 as usize) == Some(&Kind::List)
    }
}

impl History {
    /// Whether the file says when the operations happened. If not, [`Operation::begins`] and [`Operation::ends`] only give the
    /// order within each session.
    pub fn has_times(&self) -> bool {
        !self.unused.form.is_untimed
    }

    /// Whether the file has a row for each session, as courses write it. Then [`Operation::line`] counts the operations in the
    /// order of reading.
    pub fn is_of_a_course(&self) -> bool {
        !self.unused.form.written.is_empty()
    }

    /// In such a file, the operation with this number: `P1: W(x)a`.
    #[doc(hidden)]
    pub fn written(&self, number: u32) -> Option<String> {
        let (_, text) = self
            .unused
            .form
            .written
            .get((number as usize).checked_sub(1)?)?;
        Some(text.clone())
    }

    /// Whether an operation adds its value to the end of a text or a list. The action of an append is
    /// [`Action::Write`](crate::Action::Write).
    pub(crate) fn is_append(&self, operation: &Operation) -> bool {
        self.unused.form.is_append(operation)
    }

    pub(crate) fn has_appends(&self) -> bool {
        !self.unused.form.appends.is_empty()
    }

    /// Rewrites sentences for the notation of courses: "line 3" becomes the text of operation 3, and any other "line" becomes
    /// "operation". What is in quotes stays as it is.
    pub(crate) fn reword_for_courses(&self, sentences: &str) -> String {
        if !self.is_of_a_course() {
            return sentences.to_owned();
        }
        // Each word includes the one character that ends it, such as a space or a quote.
        let mut words = sentences
            .split_inclusive(|next: char| !next.is_alphanumeric())
            .peekable();
        let (mut result, mut is_quoted) = (String::new(), false);
        while let Some(word) = words.next() {
            let precedes_number = !is_quoted && word.eq_ignore_ascii_case("line ");
            let number = if precedes_number { words.peek() } else { None };
            // For "line 3,": the text of operation 3, with what follows the digits (`after`).
            let operation_text = number.and_then(|next| {
                let after = next.trim_start_matches(|next: char| next.is_ascii_digit());
                Some(format!(
                    "“{}”{after}",
                    self.written(next.strip_suffix(after)?.parse().ok()?)?
                ))
            });
            match operation_text {
                Some(operation_text) => {
                    // The text replaces the number too.
                    words.next();
                    result += &operation_text;
                }
                None if !is_quoted
                    && ["line", "lines"].contains(&word.trim_end_matches([' ', ',', '.'])) =>
                {
                    result += &word.replace("line", "operation");
                }
                None => result += word,
            }
            if word.ends_with('"') {
                is_quoted = !is_quoted;
            }
        }
        result
    }
}
