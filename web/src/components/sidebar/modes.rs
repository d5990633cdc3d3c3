//! The playground's table of replication modes. Each row is a radio button, and each column is a [`Question`] about the mode.
//!
//! A cell's answer comes from *rates*, statistics over many runs of a *case*: the playground in that mode, as the question needs it.
//! A click on the cell plays that case.

use app_logic::edit::playground::Click;
use playground::{Cell, ModeRow, ModeRows, PlaygroundScene, Question, Setup};
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::{recording, routing};

/// What a cell showed last, and whether that is its result under the current settings.
#[derive(Clone, Default, PartialEq)]
struct CachedCell {
    contents: Html,
    is_current: bool,
}

/// The table as it was rendered last.
struct TableCache {
    questions: [Question; 5],
    /// By the index of the mode in [`playground::Mode::ALL`].
    rows: [[CachedCell; 5]; 6],
}

/// The modes with their results. While new results are measured, the old ones stay, dimmed. An exam question shows no results.
#[component]
pub fn Modes(props: &AppProps) -> Html {
    let (app, store) = (&props.app, props.app.store());
    let cache = use_mut_ref(|| None);
    let on_click = use_memo((), |()| {
        let app = app.clone();
        Callback::from(move |click| app.click(click))
    });
    let Some(status) = store.status() else {
        return Html::default();
    };
    if app.is_exam {
        cache.take();
    }
    let table = if app.is_exam {
        ModeRows::empty(&status.settings, &store.selection)
    } else {
        ModeRows::at_cursor(&status, &store.selection, &store.rates)
    };
    let questions = table.questions;
    let mut cache = cache.borrow_mut();
    let cache = cache.get_or_insert_with(|| TableCache::of_recording(app, questions));
    cache.set_questions(questions);
    let chosen = Setup::from_scenario(&store.scenario).mode;
    // Playing a case changes settings, which the reader of an embedded figure with only some controls could not undo.
    let has_buttons = store.selection.controls.is_none();
    let has_initial_settings =
        status.settings.is_untouched() && status.settings.scene() == PlaygroundScene::NothingFails;
    let is_busy = table.rows.iter().any(|row| row.cells.contains(&None));
    let rows = table.rows.into_iter().map(|row| {
        let cells = cache.update(&row, has_initial_settings);
        let mode = row.mode;
        html! { <Row {row} {questions} {cells} is_chosen={mode == chosen} {has_buttons} on_click={(*on_click).clone()}/> }
    });
    let column_header = |question: Question| {
        // Whether the question is about the fault that the user has chosen under “What if”.
        let is_in_force =
            question.situation().is_some() && question.situation() == status.selected_situation;
        html! { <span class={is_in_force.then_some("in-force")} title={question.meaning()}>{ question.heading() }</span> }
    };
    html! {
        <div class="mode-table" role="radiogroup" aria-label={tr!(context: "of replication", "Mode")} aria-busy={is_busy.to_string()}>
            <p class="heads" aria-hidden="true"><b>{ tr!(context: "of replication", "Mode") }</b>{ for questions.map(column_header) }</p>
            { for rows }
        </div>
    }
}

impl TableCache {
    /// Starts with the cells of the recording (the SVG that plays while the app loads), so that they don't blink at the handover.
    fn of_recording(app: &AppContext, questions: [Question; 5]) -> Self {
        let mut rows: [[CachedCell; 5]; 6] = Default::default();
        if routing::is_default_playground() && !app.is_exam {
            let cells = rows.as_flattened_mut().iter_mut();
            for (cached, contents) in cells.zip(recording::table_cells()) {
                *cached = CachedCell {
                    contents,
                    is_current: true,
                };
            }
        }
        TableCache { questions, rows }
    }

    /// Clears the columns whose question has changed. An answer to another question would be wrong, even dimmed.
    fn set_questions(&mut self, questions: [Question; 5]) {
        for column in 0..questions.len() {
            if questions[column] != self.questions[column] {
                self.rows
                    .iter_mut()
                    .for_each(|row| row[column] = CachedCell::default());
            }
        }
        self.questions = questions;
    }

    /// Stores the row's new results, and returns its cells. A cell without a new result is outdated, except under the
    /// initial settings, for which the recording's cells hold.
    fn update(&mut self, row: &ModeRow, has_initial_settings: bool) -> [CachedCell; 5] {
        let cells = &mut self.rows[row.mode as usize];
        for (cached, cell) in cells.iter_mut().zip(&row.cells) {
            match cell {
                Some(cell) => {
                    *cached = CachedCell {
                        contents: cell_view(cell),
                        is_current: true,
                    }
                }
                None if has_initial_settings => {}
                None => cached.is_current = false,
            }
        }
        cells.clone()
    }
}

#[derive(PartialEq, Properties)]
struct RowProps {
    row: ModeRow,
    questions: [Question; 5],
    cells: [CachedCell; 5],
    is_chosen: bool,
    has_buttons: bool,
    on_click: Callback<Click>,
}

/// A row of the table. As a component, it is rendered again only if it has changed.
#[component]
fn Row(props: &RowProps) -> Html {
    let RowProps {
        row,
        questions,
        is_chosen,
        on_click,
        ..
    } = props;
    let mode = row.mode;
    let cell = |index: usize| {
        let (question, cached) = (questions[index], &props.cells[index]);
        let class = classes!("mode-cell", (!cached.is_current).then_some("outdated"));
        if !props.has_buttons {
            return html! { <div {class} aria-hidden="true">{ cached.contents.clone() }</div> };
        }
        let case = tr!(
            "{one} · {next}",
            one = mode.name(),
            next = question.heading()
        );
        let onclick = on_click.reform(move |_| Click::Cell(mode, question));
        // The arrow keys choose a row, and Tab leads through its cells.
        let tabindex = (!is_chosen).then_some("-1");
        html! { <button type="button" {class} title={question.meaning()} {tabindex} {onclick}><b class="unseen">{ tr!("{name}: {value}", name = case, value = "") }</b>{ cached.contents.clone() }</button> }
    };
    let description = Some(row.description(*questions)).filter(|text| !text.is_empty());
    html! {
        <div class="mode-row">
            <label>
                <input type="radio" name="mode" checked={*is_chosen} aria-description={description} onclick={on_click.reform(move |_| Click::Mode(mode))}/>
                <strong>{ mode.name() }</strong>
                if let Some(quorums) = &row.quorums { <small aria-hidden="true">{ quorums }</small> }
            </label>
            { for (0..questions.len()).map(cell) }
        </div>
    }
}

fn cell_view(cell: &Cell) -> Html {
    html! {
        <span class={cell.tone.class()}>
            { &cell.label }
            if let Some(detail) = &cell.detail { <small>{ detail }</small> }
            if let Some(percent) = cell.bar { <svg width={format!("{percent}%")} height="4" aria-hidden="true"/> }
        </span>
    }
}
