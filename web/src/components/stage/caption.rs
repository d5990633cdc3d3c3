//! The caption above the stage: a headline and a sentence or two that say what the picture shows at the cursor.
//!
//! The *cursor* is the position of playback. A run is a *story* (a hand-written scenario) or the *playground's*, which shows one
//! *payment* or continuous *live traffic*. `common` is a lazily loaded chunk of the WebAssembly.

use app_logic::edit::playground::is_at_result;
use app_logic::store::{PageState, RunPicture};
use narration::story_language::declared_tag;
use narration::{Caption, CaptionTime};
use text::language::{ENGLISH, sentences};
use text::tr;
use yew::prelude::*;

use crate::app::chunks::loaded_common;
use crate::app::context::AppContext;
use crate::app::language;
use crate::components::dialogs::terms::Prose;
use crate::platform;

/// The caption of a story or of the playground: a headline, and one or two more sentences.
pub fn caption(app: &AppContext) -> Html {
    let store = app.store();
    if !store.is_playground() {
        let time = loaded_common().and_then(|common| (common.caption_time)(app));
        let caption = at_cursor(app);
        let languages = [&caption.headline, &caption.text].map(|text| language_of(app, text));
        return caption_view(app, caption, time, languages);
    }
    // The playground's captions need no time label, and are in the page's language.
    let (time, languages) = (None, [None, None]);
    if app.is_exam {
        // What happens would give the answer away, so the caption only says when a write is acknowledged.
        let headline = app.with_run(|run, _| playground::describe_ack_rule(run));
        let caption = Caption {
            headline,
            ..Caption::default()
        };
        return caption_view(app, caption, time, languages);
    }
    let mut caption = at_cursor(app);
    // The playground has no row for notices, so they go into the caption. They replace its text, unless that explains a result.
    if let Some(notice) = &store.current_notice() {
        let retained = if is_at_result(&app.run()) {
            &caption.text
        } else {
            // Usually empty. It says if the run delays a message on purpose.
            playground::arrangement_note(&store.scenario)
        };
        caption.text = sentences(&[retained, notice]);
    }
    caption_view(app, caption, time, languages)
}

/// The caption at the cursor. The initial chunk has only those of a payment and of a violation, so the others are empty until
/// the `common` chunk has loaded.
pub fn at_cursor(app: &AppContext) -> Caption {
    let store = app.store();
    let shows_traffic_rates = store.live_traffic().is_some()
        && app.with_highlighted(|_, _, violation| violation.is_none());
    if store.is_playground() && !shows_traffic_rates {
        let mut caption = app.with_highlighted(|_, _, violation| {
            playground::caption(&store.run, violation, store.cited_rates())
        });
        caption.text = sentences(&[&*caption.text, example_note(&store)]);
        return caption;
    }
    loaded_common().map_or_else(Caption::default, |common| (common.caption)(app))
}

/// A note that the picture is a replay or an example, and not the user's own live traffic. Otherwise empty.
fn example_note(store: &PageState) -> &'static str {
    // `own_round` keeps the user's own run while an example is open.
    match (&store.own_round, store.replay) {
        (Some(_), _) => tr!("This is from another run with the same settings."),
        (None, Some(_)) => tr!("This is a replay. The traffic will go on where it was."),
        (None, None) => "",
    }
}

/// The caption of a story, or the one that reports live traffic's rates.
pub fn of_story_or_traffic(app: &AppContext) -> Caption {
    let store = app.store();
    let status = store.live_traffic().and_then(|_| store.status());
    app.with_highlighted(|run, index, violation| match &status {
        Some(_) if store.replay.is_some() && store.playback.is_playing() => Caption {
            headline: tr!("Once more, slowly…").to_owned(),
            text: example_note(&store).to_owned(),
        },
        Some(status) => narration::figure_caption(run, index).unwrap_or_else(|| {
            let mut caption =
                playground::live::caption(status, &store.selection, (run, index), &store.rates);
            caption.text = sentences(&[&*caption.text, example_note(&store)]);
            caption
        }),
        None if store.picture == RunPicture::Diagram => {
            narration::diagram_caption(run, index, violation)
        }
        None => narration::caption(run, index, violation),
    })
}

/// The tag of the story's language, if a text is shown as its author wrote it and the page is in another language.
pub fn language_of(app: &AppContext, shown: &str) -> Option<String> {
    let store = app.store();
    let scenario = &store.branches.first().scenario;
    let tag = declared_tag(scenario).unwrap_or(ENGLISH);
    // A headline has a full stop added, which the author's text lacks.
    let shown = shown.trim_end_matches('.');
    if shown.is_empty() || tag == language::requested_tag(app) {
        return None;
    }
    let steps = scenario.step_captions();
    let mut original_texts = [&*scenario.title, &*scenario.story]
        .into_iter()
        .chain(scenario.narration.iter().map(|line| &*line.say))
        .chain(steps.iter().map(|line| line.say));
    original_texts
        .any(|text| text.contains(shown))
        .then(|| tag.to_owned())
}

/// Renders a caption. `time` adds a label if the caption is not about the cursor's moment.
fn caption_view(
    app: &AppContext,
    caption: Caption,
    time: Option<CaptionTime>,
    [headline_lang, text_lang]: [Option<String>; 2],
) -> Html {
    let when = time.map(|time| match time {
        CaptionTime::WholeStory => tr!("The story"),
        CaptionTime::Earlier => tr!("A moment ago"),
    });
    let is_long = scene::shapes::label::is_long_headline(&caption.headline);
    let headline = AttrValue::from(caption.headline);
    html! {
        <div class={classes!("caption", is_long.then_some("long"))} onclick={pause_on_term_click(app)}>
            <div class="words">
                if let Some(when) = when { <span class="when">{ when }</span> }
                <h2 lang={headline_lang}><Prose text={&headline}/></h2>
                <p lang={text_lang}><Prose text={caption.text} after={headline}/></p>
            </div>
        </div>
    }
}

/// A click handler that pauses when the user opens a glossary term. Otherwise the sentence would be gone when they return.
pub fn pause_on_term_click(app: &AppContext) -> Callback<MouseEvent> {
    let app = app.clone();
    Callback::from(move |event: MouseEvent| {
        let store = app.store();
        if (store.can_pause() || store.auto_resumes) && platform::closest(&event, ".term").is_some()
        {
            app.pause();
        }
    })
}
