//! What paper shows of a figure of the playground: the outcome of its round, the results of its modes, and its settings. If the reader
//! has paused at another moment, it shows that.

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

use super::printed_still::{WHOLE, caption, frames, picture};
use crate::app::context::{AppContext, TickProps, use_ticks};
use crate::app::language;
use crate::components::player::cards::is_compact;

/// The height of live traffic without copies, and what each copy adds.
const HEIGHT: (u32, u32) = (200, 32);

/// A round at the printed moment.
struct Drawn {
    playground: Rc<Playground>,
    frames: Frames,
    picture: Html,
    /// The caption of a payment. That of live traffic waits for the rates.
    film_caption: Option<Caption>,
}

/// It is drawn ahead of time, because a browser does not wait for a frame when it prints.
#[component]
pub fn PrintedRound(props: &TickProps) -> Html {
    let app = &use_ticks(&props.app, props.group);
    let store = app.store();
    let paused_at =
        Some(app.run().now()).filter(|now| *now != app.start_time() && !store.can_pause());
    // One round of live traffic stands for all that follow it, which saves a run while the picture moves.
    let traffic = store.live_traffic().filter(|_| paused_at.is_none());
    let settings = traffic.map(|playground| playground.with_lasting_faults().with_seed(0));
    let run = settings.is_none().then_some((store.generation, paused_at));
    let shown = (
        settings,
        run,
        store.picture,
        store.selection.chosen(),
        app.is_exam,
        language::requested_tag(app).to_string(),
    );
    let drawn = use_memo(shown.clone(), |_| draw(app, paused_at));
    let printed = use_memo((shown, store.rates.batches), |_| {
        Option::as_ref(&drawn).map(|drawn| view(app, drawn))
    });
    (*printed).clone().unwrap_or_default()
}

/// `None` for the table of all modes, which prints itself.
fn draw(app: &AppContext, paused_at: Option<SimTime>) -> Option<Drawn> {
    let store = app.store();
    let playground = Rc::clone(
        (store.playground().and(store.run.playground.as_ref()))
            .filter(|_| store.picture != RunPicture::AllModes)?,
    );
    let mut still = app.with(Still::again);
    still.seek(SimTime(u64::MAX));
    let at = paused_at.unwrap_or_else(|| key_moment(still.run(), &store.selection));
    still.seek(at);
    let film_caption = store.live_traffic().is_none().then(|| {
        let film = Simulation::of(store.open_unattached(&store.scenario, store.seed));
        film.simulate_to_end();
        film.seek(at);
        playground::caption(&film, None, None)
    });
    let size = store
        .live_traffic()
        .map(|_| (WHOLE.0, HEIGHT.0 + HEIGHT.1 * playground.setup.n));
    let mut frames = frames(app, still, false, size);
    let picture = picture(&mut frames, at);
    Some(Drawn {
        playground,
        frames,
        picture,
        film_caption,
    })
}

fn view(app: &AppContext, drawn: &Drawn) -> Html {
    let (store, still) = (app.store(), drawn.frames.still());
    let (run, index) = (still.run(), still.index());
    let (selection, rates) = (&store.selection, &store.rates);
    let status = Status::at(&drawn.playground, run, index);
    let words = (drawn.film_caption.clone())
        .or_else(|| narration::figure_caption(run, index))
        .unwrap_or_else(|| live::caption(&status, selection, (run, index), rates));
    let has_cards = store.live_traffic().is_some() && !is_compact(&store);
    let cards = has_cards.then(|| live::cards(&status, selection, run, rates, &[]));
    let has_modes = selection.offers(&Control::Mode);
    html! {
        <div class="printed-still">
            if !app.is_exam { { caption(words) } }
            { drawn.picture.clone() }
            <p class="printed-settings">{ status.settings.settings_line() }</p>
            if !app.is_exam {
                if let Some(cards) = cards {
                    <ul>for card in cards { <li><b>{ tr(card.promise.title()) }</b>{ card.rate }</li> }</ul>
                }
                if has_modes { { results(&ModeRows::at(&status, selection, rates)) } }
            }
        </div>
    }
}

/// A column for each mode.
fn results(modes: &ModeRows) -> Html {
    let line = |(index, question): (usize, Question)| {
        let cells = modes.rows.iter().map(|row| match &row.cells[index] {
            Some(cell) => html! { <td class={cell.tone.class()}>{ cell.text() }</td> },
            None => html! { <td>{ "…" }</td> },
        });
        html! { <tr><th>{ question.head() }</th>{ for cells }</tr> }
    };
    html! {
        <table>
            <tr><td></td>for row in &modes.rows { <th>{ row.mode.name() }if let Some(quorums) = &row.quorums { <small>{ quorums }</small> }</th> }</tr>
            { for modes.questions.into_iter().enumerate().map(line) }
        </table>
    }
}
