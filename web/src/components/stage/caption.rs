//! The sentence above the stage, which says what it shows.

use app_logic::edit::playground::is_at_result;
use app_logic::store::{PageState, RunPicture};
use narration::story_language::of_story;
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
        let languages = [&caption.headline, &caption.text].map(|it| language_of(app, it));
        return view(app, caption, time, languages);
    }
    if app.is_exam {
        // What happens would give the answer away.
        let headline = app.with(|run, _| playground::ack_rule(run));
        return view(
            app,
            Caption {
                headline,
                ..Caption::default()
            },
            None,
            [None, None],
        );
    }
    let mut caption = at_cursor(app);
    // The playground has no row for notices, such as what a card has changed. They take the place of the rule, but not of a cause.
    if let Some(notice) = &store.current_notice() {
        let kept = if is_at_result(&app.run()) {
            &caption.text
        } else {
            playground::arrangement(&store.scenario)
        };
        caption.text = sentences(&[kept, notice]);
    }
    view(app, caption, None, [None, None])
}

/// What the picture shows. The first part of the program knows only the words of a payment and of a violation.
pub fn at_cursor(app: &AppContext) -> Caption {
    let store = app.store();
    let is_flowing =
        store.live_traffic().is_some() && app.with_highlighted(|_, _, lit| lit.is_none());
    if store.is_playground() && !is_flowing {
        let mut caption = app.with_highlighted(|_, _, lit| {
            playground::caption(&store.run, lit, store.cited_rates())
        });
        caption.text = sentences(&[&*caption.text, example_note(&store)]);
        return caption;
    }
    loaded_common().map_or_else(Caption::default, |common| (common.caption)(app))
}

/// Says that the picture is not where the visitor's traffic stands. It is empty if it is.
fn example_note(store: &PageState) -> &'static str {
    match (&store.own_round, store.replay) {
        (Some(_), _) => tr!("This is from another run with the same settings."),
        (None, Some(_)) => tr!("This is a replay. The traffic will go on where it was."),
        (None, None) => "",
    }
}

/// The caption of a story, or that of the rates of flowing traffic.
pub fn of_story_or_traffic(app: &AppContext) -> Caption {
    let store = app.store();
    let status = store.live_traffic().and_then(|_| store.status());
    app.with_highlighted(|run, index, lit| match &status {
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
        None if store.picture == RunPicture::Diagram => narration::diagram_caption(run, index, lit),
        None => narration::caption(run, index, lit),
    })
}

/// The tag of the story's language, if a text is shown as its author wrote it and the page is in another language.
pub fn language_of(app: &AppContext, shown: &str) -> Option<String> {
    let store = app.store();
    let scenario = &store.branches.first().scenario;
    let tag = of_story(scenario).unwrap_or(ENGLISH);
    // A headline gets a full stop.
    let shown = shown.trim_end_matches('.');
    if shown.is_empty() || tag == language::requested_tag(app) {
        return None;
    }
    let steps = scenario.step_lines();
    let mut written = [&*scenario.title, &*scenario.story]
        .into_iter()
        .chain(scenario.narration.iter().map(|line| &*line.say))
        .chain(steps.iter().map(|line| line.say));
    written.any(|it| it.contains(shown)).then(|| tag.to_owned())
}

/// A caption that is not about this moment says so.
fn view(
    app: &AppContext,
    caption: Caption,
    time: Option<CaptionTime>,
    [of_headline, of_text]: [Option<String>; 2],
) -> Html {
    let when = time.map(|time| match time {
        CaptionTime::WholeStory => tr!("The story"),
        CaptionTime::Earlier => tr!("A moment ago"),
    });
    let is_long = scene::shapes::label::is_long_headline(&caption.headline);
    let headline = AttrValue::from(caption.headline);
    // Looking for the glossary's terms would slow a slider down.
    let prose = |text: AttrValue, after: AttrValue| html! { if app.store().is_dragging() { { text } } else { <Prose {text} {after}/> } };
    html! {
        <div class={classes!("caption", is_long.then_some("long"))} onclick={pauses_for_words(app)}>
            <div class="words">
                if let Some(when) = when { <span class="when">{ when }</span> }
                <h2 lang={of_headline}>{ prose(headline.clone(), AttrValue::default()) }</h2>
                <p lang={of_text}>{ prose(caption.text.into(), headline) }</p>
            </div>
        </div>
    }
}

/// Pauses when a visitor looks a word up. Otherwise the sentence would be gone when they come back to it.
pub fn pauses_for_words(app: &AppContext) -> Callback<MouseEvent> {
    let app = app.clone();
    Callback::from(move |event: MouseEvent| {
        let store = app.store();
        if (store.can_pause() || store.auto_resumes) && platform::around(&event, ".term").is_some()
        {
            app.pause();
        }
    })
}
