//! An edited text that can map its line numbers back to those of the original.

use crate::diagnostic::Span;
use crate::parse;

/// An insertion: edits never delete. Line numbers start at 1, and refer to the draft that is edited.
pub(super) enum Edit {
    LineBefore(usize, String),
    LineAfter(usize, String),
    /// More words at the end of a statement, with the spaces before them.
    Append(Span, String),
}

#[derive(Clone)]
pub(super) struct Draft {
    pub text: String,
    /// A description of each edit so far.
    pub edits: Vec<String>,
    pub cost: u32,
    /// The numbers of the lines that edits have added.
    added: Vec<usize>,
}

impl Draft {
    pub fn of(text: &str) -> Self {
        Draft {
            text: text.to_owned(),
            edits: Vec::new(),
            cost: 0,
            added: Vec::new(),
        }
    }

    /// The number that a line had before the edits. `None` if one of them has added it.
    pub fn original_line(&self, line: usize) -> Option<usize> {
        let above = self.added.iter().filter(|added| **added < line).count();
        (!self.added.contains(&line)).then_some(line - above)
    }

    pub fn has_new_line(&self) -> bool {
        !self.added.is_empty()
    }

    pub fn with(&self, edit: &Edit, cost: u32) -> Draft {
        let mut edited = self.clone();
        edited.cost += cost;
        edited.edits.push(self.describe(edit));
        match edit {
            Edit::LineBefore(line, new) => edited.add_line(*line, new),
            Edit::LineAfter(line, new) => edited.add_line(line + 1, new),
            Edit::Append(span, addition) => edited.text.insert_str(span.end, addition),
        }
        edited
    }

    fn add_line(&mut self, number: usize, new: &str) {
        let (offset, inserted) = parse::line_after(&self.text, number - 1, new);
        self.text.insert_str(offset, &inserted);
        for added in &mut self.added {
            *added += usize::from(*added >= number);
        }
        self.added.push(number);
    }

    fn describe(&self, edit: &Edit) -> String {
        let named = |line| {
            self.original_line(line)
                .map_or("that".to_owned(), |line| format!("line {line}"))
        };
        let description = match edit {
            // Both would be "before line 7", which does not say their order.
            Edit::LineBefore(line, new) if self.added.contains(&(line - 1)) => {
                format!("add “{new}” after that")
            }
            Edit::LineBefore(line, new) => format!("add “{new}” before {}", named(*line)),
            Edit::LineAfter(line, new) => format!("add “{new}” after {}", named(*line)),
            Edit::Append(span, new) => format!("add “{}” to {}", new.trim(), named(span.line)),
        };
        text::escape::line(&description).into_owned()
    }
}
