//! What paper shows of a figure that nobody has played: its key moment, with its words.

use controls::links::address::{StorySource, listed_key_moment};
use controls::playback::simulation::Simulation;
use controls::playback::violations::moment_of;
use controls::playground;
use controls::writing::still_of;
use replication::primitives::time::SimTime;
use scene::export::frames::{Frames, PictureStyle, Subject};
use scene::export::shots::rest;
use scene::export::still::Still;
use scene::own_violation;
use yew::prelude::*;

use crate::app::context::{AppContext, Turning, use_turns};
use crate::app::{language, links, stories};
use controls::store::RunPicture;

/// The size of one of two runs side by side.
const HALF: (u32, u32) = (420, 420);

/// It is drawn ahead of time, because a browser does not wait for a frame when it prints.
#[component]
pub fn PrintedStill(props: &Turning) -> Html {
    let app = &use_turns(&props.app, props.part);
    let store = app.store();
    let is_unplayed = app.run().now() == app.start()
        && !store.is_going()
        && store.picture != RunPicture::AllModes;
    let shown = is_unplayed.then(|| {
        // A changed story gets its words only when it is known to its end.
        let run = (store.generation, app.run().is_known());
        (
            run,
            store.picture,
            app.is_exam,
            language::wanted(app).to_string(),
        )
    });
    let printed = use_memo(shown, |shown| shown.as_ref().map(|_| draw(app)));
    (*printed).clone().unwrap_or_default()
}

fn draw(app: &AppContext) -> Html {
    let store = app.store();
    let mut still = app.with(Still::again);
    let round = store.is_playground().then(|| at_result(app));
    let at = (round.as_ref().map(Simulation::now))
        .or_else(|| chosen_moment(app))
        .or_else(|| Some(moment_of(still.run(), own_violation(still.run())?)))
        .unwrap_or(still.run().now());
    still.seek(at);
    let words = round
        .filter(|_| !app.is_exam)
        .map(|round| playground::caption(&round, None, None));
    let look = PictureStyle {
        subject: match store.picture {
            RunPicture::Stage | RunPicture::AllModes => Subject::Stage,
            RunPicture::Diagram => Subject::Diagram(still.diagram_view(None)),
        },
        has_words: words.is_none(),
        is_exam: app.is_exam,
        size: (app.is_only_watched() && stories::is_small()).then_some(HALF),
    };
    let shot = rest(&mut still, at, true);
    let mut frames = Frames::new(still, &[shot], look);
    let (width, height) = frames.size();
    // The author's words are escaped in it.
    let svg = format!(
        "<svg viewBox=\"0 0 {width} {height}\">{}</svg>",
        frames.svg(at)
    );
    html! {
        <div class="printed-still">
            if let Some(words) = words { <p><b>{ words.headline }</b>{ " " }{ words.text }</p> }
            { Html::from_html_unchecked(svg.into()) }
        </div>
    }
}

/// The playground's round once more, with its cursor at the result.
fn at_result(app: &AppContext) -> Simulation {
    let round = Simulation::of(app.store().simulate(&app.run().scenario, app.run().seed));
    round.seek(SimTime(u64::MAX));
    if let Some(episode) = round.episode() {
        round.seek(episode.end);
    }
    round
}

/// The key moment that the author of a text or the library has chosen, if the story is unchanged.
fn chosen_moment(app: &AppContext) -> Option<SimTime> {
    // The second of two runs has no text.
    if app.store().written.is_empty() {
        return None;
    }
    still_of(&app.store().written, &app.store().scenario).or_else(|| {
        let address = links::address(app, true);
        match &address.story {
            StorySource::Named(name) if address.changes.is_empty() && address.seed.is_none() => {
                listed_key_moment(name)
            }
            _ => None,
        }
    })
}
