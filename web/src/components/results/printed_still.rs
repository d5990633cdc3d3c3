//! The printed form of a story that has not been played: a still picture of its key moment, with a caption and the settings.
//!
//! A *story* is a hand-written scenario. With the URL parameter `print`, the picture always shows the time and the settings that
//! the parameter names. A `Still` is the picture exporter's copy of a run, and `Frames` draws it.

use std::sync::Arc;

use app_logic::knobs::{KnobContext, featured_knobs};
use app_logic::links::address::{StorySource, listed_key_moment, still_for_print};
use app_logic::store::RunPicture;
use app_logic::writing::still_time;
use narration::Caption;
use replication::primitives::time::SimTime;
use scene::export::frames::{Frames, PictureStyle, Subject};
use scene::export::shots::pause;
use scene::export::still::Still;
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, TickProps, use_ticks};
use crate::app::{language, routing, url_writer};

/// The width and height of a printed figure. At this size, the stage's text is not scaled down.
pub(super) const FULL_SIZE: (u32, u32) = (720, 420);
/// The size of one of two runs side by side.
const HALF_SIZE: (u32, u32) = (420, 420);

/// Renders the printed form ahead of time, because a browser does not wait for an iframe when it prints.
#[component]
pub fn PrintedStill(props: &TickProps) -> Html {
    let app = &use_ticks(&props.app, props.group);
    let store = app.store();
    let is_unplayed = app.run().now() == app.start_time() && !store.can_pause();
    let print = routing::print_parameter();
    let memo_key = (is_unplayed || print.is_some()).then(|| {
        // With `print`, only the original story matters. Otherwise the open run does, which has its captions once fully simulated.
        let is_complete = || app.run().is_fully_simulated();
        let run_key = match print {
            Some(_) => (Some(Arc::as_ptr(&store.branches.first().scenario)), None),
            None => (None, Some((store.generation, is_complete()))),
        };
        let tag = language::requested_tag(app);
        (run_key, print, store.picture, app.is_exam, tag)
    });
    let drawn = use_memo(memo_key, |memo_key| memo_key.as_ref().map(|_| draw(app)));
    (*drawn).clone().unwrap_or_default()
}

fn draw(app: &AppContext) -> Html {
    let store = app.store();
    let chosen = routing::print_parameter().and_then(|state| still_for_print(&store, &state));
    let chosen_at = chosen.as_ref().map(|still| still.run().now());
    let mut still = chosen.unwrap_or_else(|| app.with_run(Still::from_run));
    let at = chosen_at
        .or_else(|| chosen_moment(app))
        .unwrap_or_else(|| still.key_moment());
    still.seek(at);
    // The settings that the story is about, with their values at that moment.
    let knobs = featured_knobs(&KnobContext::at_cursor(still.run().scenario(), still.run()));
    let readings = knobs.iter().filter_map(|knob| knob.id_name_value());
    let settings = readings
        .map(|(_, name, value)| tr!("{name}: {value}"))
        .reduce(|one, next| tr!("{one} · {next}"))
        .unwrap_or_default();
    // A diagram's built-in caption sums up the whole run, and not the chosen state.
    let is_chosen_diagram = chosen_at.is_some() && store.picture == RunPicture::Diagram;
    let caption = (is_chosen_diagram && !app.is_exam).then(|| still.caption());
    let size = if !routing::is_embedded() {
        None
    } else if app.is_read_only() {
        // This is one of two runs side by side.
        Some(HALF_SIZE)
    } else {
        (store.picture == RunPicture::Stage).then_some(FULL_SIZE)
    };
    let mut frames = frames_at_cursor(app, still, caption.is_none(), size);
    html! {
        <div class="printed-still">
            { for caption.map(caption_view) }
            { svg_picture(&mut frames, at) }
            <p class="printed-settings">{ settings }</p>
        </div>
    }
}

/// The exporter's renderer for the stage or the diagram, at the cursor of `still`.
pub(super) fn frames_at_cursor(
    app: &AppContext,
    mut still: Still,
    has_text: bool,
    size: Option<(u32, u32)>,
) -> Frames {
    let style = PictureStyle {
        subject: match app.store().picture {
            RunPicture::Stage | RunPicture::AllModes => Subject::Stage,
            // Without a span, the diagram shows the time around the cursor.
            RunPicture::Diagram => Subject::Diagram(still.diagram_view(None)),
        },
        has_text,
        hides_verdicts: app.is_exam,
        promise: Some(app.store().selection.chosen_promise()),
        size,
    };
    let at = still.run().now();
    // A shot is one frame of an export. Its duration does not matter on paper.
    let has_reading_time = true;
    let shot = pause(&mut still, at, has_reading_time);
    Frames::new(still, &[shot], style)
}

/// The picture of a moment, which scales to the paper.
pub(super) fn svg_picture(frames: &mut Frames, at: SimTime) -> Html {
    let (width, height) = frames.size();
    // This is safe as raw HTML, because the exporter escapes the author's text.
    let svg = format!(
        "<svg viewBox=\"0 0 {width} {height}\">{}</svg>",
        frames.svg(at)
    );
    Html::from_html_unchecked(svg.into())
}

/// A caption above the picture.
pub(super) fn caption_view(caption: Caption) -> Html {
    html! { <p><b>{ caption.headline }</b>{ " " }{ caption.text }</p> }
}

/// The key moment that the site's list of stories or the story's own text names, if the story is unchanged.
fn chosen_moment(app: &AppContext) -> Option<SimTime> {
    // The second of two runs has no text.
    if app.store().story_text.is_empty() {
        return None;
    }
    let at_cursor = true;
    let address = url_writer::current_address(app, at_cursor);
    let listed = match &address.story {
        StorySource::Named(name) if address.changes.is_empty() && address.seed.is_none() => {
            listed_key_moment(name)
        }
        _ => None,
    };
    listed.or_else(|| still_time(&app.store().story_text, &app.store().scenario))
}
