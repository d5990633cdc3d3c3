//! The table beside the picture that compares the replication modes. Each mode is a row, and each [`Question`] a column.
//!
//! A cell answers its question from the rates (statistics over many seeds) of a *case*, which is a variant of the playground.
//! The larger table "All modes" shares these runs through the [`RateCache`].
//! A *promise* is a consistency guarantee. A [`Selection`] says which controls and modes an embedded figure shows. The *cursor*
//! is the playback position.

mod cells;
mod questions;

use replication::promise::Promise;
use scene::Tone;
use text::tr;

use crate::live::{Outlook, lane_of};
use crate::setup::majority;
use crate::{Activity, Batch, Control, Mode, Playground, RateCache, Selection, Setup, Status};
pub use cells::Cell;
pub(crate) use cells::is_stall;
pub use questions::Question;

/// The table. The author of an embedded figure may limit it to some modes.
#[derive(Clone, Debug, PartialEq)]
pub struct ModeRows {
    /// The columns.
    pub questions: [Question; 5],
    /// In the order of the screen.
    pub rows: Vec<ModeRow>,
}

/// The row of one mode.
#[derive(Clone, Debug, PartialEq)]
pub struct ModeRow {
    /// The mode.
    pub mode: Mode,
    /// W and R, if neither the mode's name nor a slider says them.
    pub quorums: Option<String>,
    /// The mode's answer to each question, once that is measured.
    pub cells: [Option<Cell>; 5],
}

impl ModeRows {
    /// The table under some settings, without its results.
    pub fn empty(settings: &Playground, selection: &Selection) -> Self {
        let questions = Question::columns(settings, selection);
        let row = |mode| {
            let Setup { n, w, r, .. } = settings.in_mode(mode).setup;
            let is_chosen = mode == settings.setup.mode;
            // With all controls shown, the sliders tell the chosen mode's W and R. Majorities need no mention either.
            let are_quorums_obvious =
                selection.controls.is_none() && (is_chosen || [w, r] == [majority(n); 2]);
            ModeRow {
                mode,
                quorums: (mode == Mode::Leaderless && !are_quorums_obvious)
                    .then(|| format!("W={w} R={r}")),
                cells: Default::default(),
            }
        };
        let modes = selection.shown_modes(settings.setup.mode);
        ModeRows {
            questions,
            rows: modes.into_iter().map(row).collect(),
        }
    }

    /// The table with the results that are in the `cache`.
    pub fn from_cache(settings: &Playground, selection: &Selection, cache: &RateCache) -> Self {
        let mut table = Self::empty(settings, selection);
        for row in &mut table.rows {
            let (in_mode, is_chosen) =
                (settings.in_mode(row.mode), row.mode == settings.setup.mode);
            row.cells = (table.questions)
                .map(|question| Cell::from_cache(question, &in_mode, cache, is_chosen));
        }
        table
    }

    /// The table at the cursor of a run. A case has only one fault, but the run on the screen may also have a repair or a second
    /// fault. So it may go wrong although no run of the case does. The row of the chosen mode then says so.
    pub fn at_cursor(status: &Status, selection: &Selection, cache: &RateCache) -> Self {
        let mut table = Self::from_cache(&status.settings, selection, cache);
        let is_chosen = |row: &&mut ModeRow| row.mode == status.settings.setup.mode;
        let cells = table.rows.iter_mut().filter(is_chosen);
        for (question, cell) in (table.questions.iter()).zip(cells.flat_map(|row| &mut row.cells)) {
            if let Some(cell) = cell {
                correct_cell(*question, cell, status, cache);
            }
        }
        table
    }

    /// The next runs that the page needs: those behind the headline and the cards, and then the table's, column by column.
    pub fn next_batch(
        settings: &Playground,
        selection: &Selection,
        cache: &RateCache,
    ) -> Option<Batch> {
        let mut modes = selection.shown_modes(settings.setup.mode);
        if !selection.offers(&Control::Mode) {
            modes.clear();
        }
        let mut questions = Question::columns(settings, selection);
        // Live traffic takes much longer to measure than a single payment. If the second column (the promise's rate) needs live
        // traffic, the first two columns are measured last.
        if questions[1].cases(settings)[0].activity == Activity::Live {
            questions.rotate_left(2);
        }
        let cases = |question: Question| {
            (modes.iter()).flat_map(move |mode| question.cases(&settings.in_mode(*mode)))
        };
        cache.next_batch(settings).or_else(|| {
            let mut all = questions.into_iter().flat_map(cases);
            all.find_map(|case| cache.batch_for(&case))
        })
    }
}

impl ModeRow {
    /// The row as one text under these questions, for a screen reader.
    pub fn description(&self, questions: [Question; 5]) -> String {
        let cells = questions.into_iter().zip(&self.cells);
        let cells = cells.filter_map(|(question, cell)| Some(cell.as_ref()?.description(question)));
        let all = self.quorums.clone().into_iter().chain(cells);
        all.reduce(|one, next| tr!("{one} · {next}"))
            .unwrap_or_default()
    }
}

/// Corrects a cell of the chosen mode that the run on the screen contradicts.
fn correct_cell(question: Question, cell: &mut Cell, status: &Status, cache: &RateCache) {
    let harm_here = |label| {
        Cell::new(Tone::Bad, label).with_detail(tr!(context: "in the run on the screen", "here"))
    };
    let has_lost = match question {
        Question::LeaderCrashes => status.has_new_loss && status.has_copy_down,
        Question::AfterSplit => status.has_new_loss,
        _ => false,
    };
    match question {
        // The cell already shows harm, or a measured quantity.
        _ if cell.tone == Tone::Bad || cell.bar.is_some() => {}
        _ if has_lost => *cell = harm_here(tr!(context: "result of a mode", "data lost")),
        Question::Rate(promise) if is_broken_here(promise, status, cache) => {
            *cell = harm_here(tr!(context: "a promise", "broken"));
        }
        Question::Rate(promise) if cell.tone == Tone::Ok => {
            *cell = Cell::kept_promise(!status.violations[lane_of(promise)].has_any);
        }
        _ => {}
    }
}

fn is_broken_here(promise: Promise, status: &Status, cache: &RateCache) -> bool {
    match cache.live(&status.settings) {
        Some(rates) => Outlook::at_cursor(promise, rates, status) == Outlook::BrokenHere,
        None => status.violations[lane_of(promise)].last_shown_at.is_some(),
    }
}
