//! The table of modes. Each row is a radio button, and each of its cells plays the case that it reports.

use app_logic::edit::playground::Click;
use playground::{Cell, ModeRow, ModeRows, PlaygroundScene, Question, Setup};
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::{recording, routing};

/// What a cell has shown last, and whether that is its result under the open settings.
#[derive(Clone, Default, PartialEq)]
struct Shown {
    contents: Html,
    is_current: bool,
}

/// The table as it was rendered last.
struct LastTable {
    questions: [Question; 5],
    /// By the index of the mode in [`playground::Mode::ALL`].
    rows: [[Shown; 5]; 6],
}

/// The modes with their results. While new ones are measured, the old ones stay, dimmed. An exam has none.
#[component]
pub fn Modes(props: &AppProps) -> Html {
    let (app, store) = (&props.app, props.app.store());
    let last = use_mut_ref(|| None);
    let on_click = use_memo((), |()| {
        let app = app.clone();
        Callback::from(move |click| app.click(click))
    });
    let Some(status) = store.status() else {
        return Html::default();
    };
    if app.is_exam {
        last.take();
    }
    // Looking the results up would slow a slider down.
    let table = if app.is_exam || store.is_dragging() {
        ModeRows::empty(&status.settings, &store.selection)
    } else {
        ModeRows::at(&status, &store.selection, &store.rates)
    };
    let questions = table.questions;
    let mut last = last.borrow_mut();
    let last = last.get_or_insert_with(|| LastTable::of_recording(app, questions));
    last.set_questions(questions);
    let chosen = Setup::of(&store.scenario).mode;
    // A figure with only some controls could not undo a case.
    let has_buttons = store.selection.controls.is_none();
    let is_opening =
        status.settings.is_untouched() && status.settings.scene() == PlaygroundScene::NothingFails;
    let is_busy = (table.rows.iter()).any(|row| row.cells.contains(&None));
    let rows = table.rows.into_iter().map(|row| {
        let cells = last.update(&row, is_opening);
        let mode = row.mode;
        html! { <Row {row} {questions} {cells} is_chosen={mode == chosen} {has_buttons} on_click={(*on_click).clone()}/> }
    });
    let head = |question: Question| {
        let is_playing = question.situation().is_some() && question.situation() == status.chosen;
        html! { <span class={is_playing.then_some("in-force")} title={question.meaning()}>{ question.head() }</span> }
    };
    html! {
        <div class="mode-table" role="radiogroup" aria-label={tr!(context: "of replication", "Mode")} aria-busy={is_busy.to_string()}>
            <p class="heads" aria-hidden="true"><b>{ tr!(context: "of replication", "Mode") }</b>{ for questions.map(head) }</p>
            { for rows }
        </div>
    }
}

impl LastTable {
    /// The recording that the page takes over from has the results of the opening, so they don't blink.
    fn of_recording(app: &AppContext, questions: [Question; 5]) -> Self {
        let mut rows: [[Shown; 5]; 6] = Default::default();
        if routing::is_default_playground() && !app.is_exam {
            for (shown, contents) in rows
                .as_flattened_mut()
                .iter_mut()
                .zip(recording::table_cells())
            {
                *shown = Shown {
                    contents,
                    is_current: true,
                };
            }
        }
        LastTable { questions, rows }
    }

    /// An old answer to another question would be wrong, even dimmed.
    fn set_questions(&mut self, questions: [Question; 5]) {
        for column in
            (0..questions.len()).filter(|index| questions[*index] != self.questions[*index])
        {
            for row in &mut self.rows {
                row[column] = Shown::default();
            }
        }
        self.questions = questions;
    }

    fn update(&mut self, row: &ModeRow, is_opening: bool) -> [Shown; 5] {
        let cells = &mut self.rows[row.mode as usize];
        for (shown, cell) in cells.iter_mut().zip(&row.cells) {
            match cell {
                Some(cell) => {
                    *shown = Shown {
                        contents: contents(cell),
                        is_current: true,
                    }
                }
                None => shown.is_current &= is_opening,
            }
        }
        cells.clone()
    }
}

#[derive(PartialEq, Properties)]
struct RowProps {
    row: ModeRow,
    questions: [Question; 5],
    cells: [Shown; 5],
    is_chosen: bool,
    has_buttons: bool,
    on_click: Callback<Click>,
}

/// It is a component, so that it is not rendered again under a moving slider.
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
        let (question, shown) = (questions[index], &props.cells[index]);
        let class = classes!("mode-cell", (!shown.is_current).then_some("outdated"));
        if !props.has_buttons {
            return html! { <div {class} aria-hidden="true">{ shown.contents.clone() }</div> };
        }
        let case = tr!("{one} · {next}", one = mode.name(), next = question.head());
        let onclick = on_click.reform(move |_| Click::Cell(mode, question));
        // The arrow keys choose a row, and Tab leads through its cells.
        let tabindex = (!is_chosen).then_some("-1");
        html! { <button type="button" {class} title={question.meaning()} {tabindex} {onclick}><b class="unseen">{ tr!("{name}: {value}", name = case, value = "") }</b>{ shown.contents.clone() }</button> }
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

fn contents(cell: &Cell) -> Html {
    html! {
        <span class={cell.tone.class()}>
            { &cell.words }
            if let Some(detail) = &cell.detail { <small>{ detail }</small> }
            if let Some(percent) = cell.bar { <svg width={format!("{percent}%")} height="4" aria-hidden="true"/> }
        </span>
    }
}
