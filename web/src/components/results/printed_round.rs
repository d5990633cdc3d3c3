//! The printed form of an embedded playground: a still picture, the results of the replication modes, and the settings.
//!
//! The picture shows the key moment of the current *round* (one run of the playground), or the moment where the reader paused.
//! A round is either one *payment*, or a stretch of *live traffic*. *Rates* are statistics over many runs, which workers report in
//! batches. A `Still` is the picture exporter's copy of a run, and `Frames` draws it.

use std::rc::Rc;

use app_logic::store::RunPicture;
use narration::Caption;
use playback::simulation::Simulation;
use playground::picture::key_moment;
use playground::{Control, ModeRows, Playground, Question, Status, live};
use replication::primitives::time::SimTime;
use scene::export::frames::Frames;
use scene::export::still::Still;
use text::tr;
use yew::prelude::*;

use super::printed_still::{FULL_SIZE, caption_view, frames_at_cursor, svg_picture};
use crate::app::context::{AppContext, TickProps, use_ticks};
use crate::app::language;
use crate::components::player::cards::is_compact;

/// The picture of live traffic is this high, plus a row for each replica.
const BASE_HEIGHT_PX: u32 = 200;
const REPLICA_HEIGHT_PX: u32 = 32;

/// A round at the printed moment.
struct Snapshot {
    playground: Rc<Playground>,
    frames: Frames,
    picture: Html,
    /// The caption of a payment. That of live traffic waits for the rates.
    payment_caption: Option<Caption>,
}

/// Renders the printed form ahead of time, because a browser does not wait for an iframe when it prints.
#[component]
pub fn PrintedRound(props: &TickProps) -> Html {
    let app = &use_ticks(&props.app, props.group);
    let store = app.store();
    let paused_at =
        Some(app.run().now()).filter(|now| *now != app.start_time() && !store.can_pause());
    // The snapshot is taken again when `memo_key` changes. Unless paused, live traffic is identified by its settings without
    // the seed, so that playback does not simulate a snapshot for each new round. Otherwise the run and the moment identify it.
    let traffic = paused_at.is_none().then(|| store.live_traffic()).flatten();
    let settings = traffic.map(|playground| playground.with_lasting_faults().with_seed(0));
    let run_key = settings.is_none().then_some((store.generation, paused_at));
    let memo_key = (
        settings,
        run_key,
        store.picture,
        store.selection.chosen_promise(),
        app.is_exam,
        language::requested_tag(app).to_string(),
    );
    let snapshot = use_memo(memo_key.clone(), |_| take_snapshot(app, paused_at));
    let printed = use_memo((memo_key, store.rates.batches), |_| {
        Option::as_ref(&snapshot).map(|snapshot| view(app, snapshot))
    });
    (*printed).clone().unwrap_or_default()
}

/// `None` for the table of all modes, which prints itself.
fn take_snapshot(app: &AppContext, paused_at: Option<SimTime>) -> Option<Snapshot> {
    let store = app.store();
    if store.playground().is_none() || store.picture == RunPicture::AllModes {
        return None;
    }
    let playground = store.run.playground.clone()?;
    let mut still = app.with_run(Still::from_run);
    // Finding the key moment needs the whole run.
    still.seek(SimTime(u64::MAX));
    let at = paused_at.unwrap_or_else(|| key_moment(still.run(), &store.selection));
    still.seek(at);
    let payment_caption = store.live_traffic().is_none().then(|| {
        let payment = Simulation::new(store.open_unattached(&store.scenario, store.seed));
        payment.simulate_to_end();
        payment.seek(at);
        let (highlighted, rates) = (None, None);
        playground::caption(&payment, highlighted, rates)
    });
    let height = BASE_HEIGHT_PX + REPLICA_HEIGHT_PX * playground.setup.n;
    let (width, _) = FULL_SIZE;
    let size = store.live_traffic().map(|_| (width, height));
    let has_text = false;
    let mut frames = frames_at_cursor(app, still, has_text, size);
    let picture = svg_picture(&mut frames, at);
    Some(Snapshot {
        playground,
        frames,
        picture,
        payment_caption,
    })
}

fn view(app: &AppContext, snapshot: &Snapshot) -> Html {
    let (store, still) = (app.store(), snapshot.frames.still());
    let (run, index) = (still.run(), still.index());
    let (selection, rates) = (&store.selection, &store.rates);
    let status = Status::at_cursor(&snapshot.playground, run, index);
    let caption = (snapshot.payment_caption.clone())
        .or_else(|| narration::figure_caption(run, index))
        .unwrap_or_else(|| live::caption(&status, selection, (run, index), rates));
    let has_cards = store.live_traffic().is_some() && !is_compact(&store);
    let visible_violations = [];
    let cards = has_cards.then(|| live::cards(&status, selection, run, rates, &visible_violations));
    let has_modes = selection.offers(&Control::Mode);
    html! {
        <div class="printed-still">
            if !app.is_exam { { caption_view(caption) } }
            { snapshot.picture.clone() }
            <p class="printed-settings">{ status.settings.settings_line() }</p>
            if !app.is_exam {
                if let Some(cards) = cards {
                    <ul>for card in cards { <li><b>{ tr(card.promise.title()) }</b>{ card.rate }</li> }</ul>
                }
                if has_modes { { mode_table(&ModeRows::at_cursor(&status, selection, rates)) } }
            }
        </div>
    }
}

/// A column for each mode.
fn mode_table(modes: &ModeRows) -> Html {
    let table_row = |(index, question): (usize, Question)| {
        let cells = modes.rows.iter().map(|row| match &row.cells[index] {
            Some(cell) => html! { <td class={cell.tone.class()}>{ cell.text() }</td> },
            None => html! { <td>{ "…" }</td> },
        });
        html! { <tr><th>{ question.heading() }</th>{ for cells }</tr> }
    };
    html! {
        <table>
            <tr><td></td>for row in &modes.rows { <th>{ row.mode.name() }if let Some(quorums) = &row.quorums { <small>{ quorums }</small> }</th> }</tr>
            { for modes.questions.into_iter().enumerate().map(table_row) }
        </table>
    }
}
