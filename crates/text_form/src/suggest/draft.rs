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

/// The author's text with the edits that the search for a suggestion has applied so far.
#[derive(Clone)]
pub(super) struct Draft {
    pub text: String,
    /// A description of each edit so far.
    pub edits: Vec<String>,
    /// The sum of the costs of the edits.
    pub cost: u32,
    /// The numbers of the lines that edits have added.
    added_lines: Vec<usize>,
}

impl Draft {
    pub fn new(text: &str) -> Self {
        Draft {
            text: text.to_owned(),
            edits: Vec::new(),
            cost: 0,
            added_lines: Vec::new(),
        }
    }

    /// The number that a line had before the edits. `None` if an edit has added it.
    pub fn original_line(&self, line: usize) -> Option<usize> {
        let above = self.added_lines.iter().filter(|n| **n < line).count();
        (!self.added_lines.contains(&line)).then_some(line - above)
    }

    pub fn has_new_line(&self) -> bool {
        !self.added_lines.is_empty()
    }

    /// Returns a copy with one more edit.
    pub fn with_edit(&self, edit: &Edit, cost: u32) -> Draft {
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
        for added in &mut self.added_lines {
            if *added >= number {
                *added += 1;
            }
        }
        self.added_lines.push(number);
    }

    fn describe(&self, edit: &Edit) -> String {
        // A line that an earlier edit has added has no number in the original, so it is called "that".
        let line_name = |line| {
            self.original_line(line)
                .map_or("that".to_owned(), |line| format!("line {line}"))
        };
        let description = match edit {
            // The line above is new too. To describe both edits as "before line 7" would not say their order.
            Edit::LineBefore(line, new) if self.added_lines.contains(&(line - 1)) => {
                format!("add “{new}” after that")
            }
            Edit::LineBefore(line, new) => format!("add “{new}” before {}", line_name(*line)),
            Edit::LineAfter(line, new) => format!("add “{new}” after {}", line_name(*line)),
            Edit::Append(span, new) => format!("add “{}” to {}", new.trim(), line_name(span.line)),
        };
        text::escape::line(&description).into_owned()
    }
}
