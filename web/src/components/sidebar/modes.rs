//! The modes as a small table, whose rows are radio buttons.

use controls::edit::playground::Click;
use controls::store::RunPicture;
use playground::{Cell, ModeRow, ModeRows, RateCache, Setup};
use text::tr;
use yew::prelude::*;

use crate::app::context::AppProps;

/// The length of the longest bar, in pixels.
const BAR_PX: u32 = 48;

/// The modes, each with its two results. An exam and the table of all modes leave those out.
#[component]
pub fn Modes(props: &AppProps) -> Html {
    let (app, store) = (&props.app, props.app.store());
    let Some((playground, status)) = store.playground().zip(store.status()) else {
        return Html::default();
    };
    let has_results =
        status.settings.has_mode_results() && !app.is_exam && store.picture != RunPicture::AllModes;
    let unmeasured = RateCache::default();
    let rates = if has_results {
        &store.rates
    } else {
        &unmeasured
    };
    let ModeRows {
        heads,
        rows,
        conflicts,
    } = ModeRows::at(&status, playground, &store.selection, rates);
    let chosen = Setup::of(&store.scenario).mode;
    let row = |row: ModeRow| {
        let mode = row.mode;
        let title = Some(row.description(heads)).filter(|title| !title.is_empty());
        html! {
            <label>
                <input type="radio" name="mode" checked={mode == chosen} {title} onclick={app.callback(move |app| app.click(Click::Mode(mode)))}/>
                <strong>{ mode.name() }</strong>
                if let Some(quorums) = row.quorums { <small aria-hidden="true">{ quorums }</small> }
                { for row.cells.iter().flatten().map(cell) }
                for note in row.notes { <em class={note.tone.class()} aria-hidden="true">{ note.words }</em> }
            </label>
        }
    };
    html! {
        <div class="mode-table" role="radiogroup" aria-label={tr!(context: "of replication", "Mode")}>
            <p class="heads" aria-hidden="true">
                <b>{ tr!(context: "of replication", "Mode") }</b>
                if has_results { for head in heads { <span>{ head }</span> } }
            </p>
            { for rows.into_iter().map(row) }
            // Where the rows are too narrow for notes, the last two share this one.
            if let Some(conflicts) = conflicts {
                <p class={classes!("conflicts", conflicts.tone.class())} aria-hidden="true">{ conflicts.words }</p>
            }
        </div>
    }
}

fn cell(cell: &Cell) -> Html {
    html! {
        <span class={cell.tone.class()} aria-hidden="true">
            if let Some(percent) = cell.bar { <svg width={(BAR_PX * percent / 100).to_string()} height="8"/> }
            { &cell.words }
        </span>
    }
}
