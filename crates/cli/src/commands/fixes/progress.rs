//! The progress of a search for fixes, on a terminal: the finding of each fix as soon as it is known, and a count below them.
//!
//! The result replaces all of it, because the fixes can be ranked only at the end.

use indicatif::ProgressBar;
use narration::fix_rows;
use replication::fixes::FixSearch;
use text::number::grouped;

use super::write_heading;
use crate::output::progress::spinner;
use crate::output::{Audience, Text};

/// The lines go away when this is dropped.
pub struct SearchProgress {
    spinner: ProgressBar,
    /// The numbers of the fixes that are judged, in the order in which that happened.
    judged: Vec<usize>,
}

impl SearchProgress {
    pub fn new() -> Self {
        SearchProgress {
            spinner: spinner(""),
            judged: Vec::new(),
        }
    }

    /// Shows the state of the search, which has made this many runs.
    pub fn update(&mut self, search: &FixSearch, runs: u64) {
        if self.spinner.is_hidden() {
            return;
        }
        let total = search.single_count();
        let is_new = |number: &usize| !self.judged.contains(number) && search.is_settled(*number);
        let new = Vec::from_iter((0..total).filter(is_new));
        if !new.is_empty() {
            let mut lines = Text::from(self.spinner.prefix());
            let rows = fix_rows(search).into_iter();
            rows.filter(|row| new.contains(&row.number))
                .for_each(|row| write_heading(&mut lines, &row));
            self.spinner.set_prefix(lines.plain(Audience::People));
            self.judged.extend(new);
        }
        let (title, judged, runs) = (search.promise().title(), self.judged.len(), grouped(runs));
        self.spinner.set_message(format!(
            "{title}: {judged} of {total} fixes are judged, after {runs} runs"
        ));
    }
}
