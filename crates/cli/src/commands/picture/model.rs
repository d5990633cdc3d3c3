//! Opens the run that `picture` draws: a story from a file, or a round (one run) of the playground from a URL.
//!
//! A *story* is a hand-written scenario. The *playground* generates scenarios from a mode and sliders, and its *live traffic* is
//! a stream of requests. A *promise* is a consistency guarantee, and the *key* time is the one that best represents a run.

use std::path::Path;

use app_logic::links::address::{self, LinkedMoment};
use app_logic::store::{Intent, RunPicture};
use playground::picture::{RoundAnnotations, key_moment};
use replication::fixes::differs;
use replication::promise::Promise;
use replication::scenario::Scenario;
use scene::export::frames::Annotations;
use scene::export::still::Still;
use serde_json::json;
use text::address::param_error;

use super::language;
use super::moments::Moments;
use crate::arguments::SeedChoice;
use crate::arguments::picture::{PictureArguments, Theme};
use crate::input::source::load;
use crate::input::url::PlaygroundUrl;
use crate::input::{no_effect, stories};
use crate::{apply_changes, display_name, warn};

/// A run, and what its file or its URL says about its picture.
pub struct PictureSource {
    /// The run, ready to be drawn at any time.
    pub still: Still,
    pub moments: Moments,
    /// What the playground draws around the run, such as its settings.
    pub surround: Option<Box<dyn Annotations>>,
    /// The promise that a picture of live traffic explains.
    pub promise: Option<Promise>,
    pub is_diagram: bool,
    pub theme: Option<Theme>,
}

impl PictureSource {
    /// Opens the run, and chooses the language. Options take precedence over a URL.
    pub fn open(arguments: &PictureArguments) -> Result<Self, String> {
        match PlaygroundUrl::read(&arguments.file)? {
            Some(url) => PictureSource::from_url(&url, arguments),
            None => PictureSource::from_story(arguments),
        }
    }

    fn from_story(arguments: &PictureArguments) -> Result<Self, String> {
        let source = load(&arguments.file)?;
        let story = &source.scenario;
        let seed = arguments.seed.map(|seed| ("/seed".to_owned(), json!(seed)));
        let changes: Vec<_> = arguments.changes.iter().cloned().chain(seed).collect();
        let scenario = apply_changes(story, &changes)?;
        language::choose(arguments.lang.as_deref(), &scenario)?;
        let seeds = SeedChoice::One(scenario.seed);
        // Warns about each `--set` that changes nothing. This command has no `--also`, hence the empty list.
        let warnings = no_effect::warnings(story, &arguments.changes, &[], &seeds);
        source.warn(&display_name(&arguments.file), &scenario, &seeds);
        warn(&display_name(&arguments.file), warnings);

        let is_changed = differs(story, &scenario);
        let is_same_run = !is_changed && story.seed == scenario.seed;
        // The moment that the story names applies only to its own run.
        let key_time = if is_same_run {
            stories::key_moment(&arguments.file).or(source.picture_time())
        } else {
            None
        };
        let mut still = if is_changed {
            renarrate(scenario, story)?
        } else {
            Still::new(scenario, None)
        };
        Ok(PictureSource {
            moments: Moments::of(&mut still, story, key_time),
            still,
            surround: None,
            promise: None,
            is_diagram: arguments.diagram,
            theme: arguments.theme,
        })
    }

    fn from_url(url: &PlaygroundUrl, arguments: &PictureArguments) -> Result<Self, String> {
        PlaygroundUrl::reject_overrides(&arguments.changes, arguments.seed)?;
        let address = &url.address;
        let has_unsupported_view =
            address.picture == RunPicture::AllModes || address.panel.is_some();
        let view_warning = has_unsupported_view.then(|| {
            "show=modes and panel are not drawn: a picture has the stage or the diagram".to_owned()
        });
        let mut warnings = Vec::from_iter(url.warnings().into_iter().chain(view_warning));
        let mut tag = if arguments.lang.is_none() {
            address.language.as_deref()
        } else {
            None
        };
        if let Some(unknown) = tag.take_if(|tag| language::shipped(tag).is_none()) {
            let allowed =
                "not used; allowed are en, es, zh, or --lang with the file of a catalogue";
            warnings.push(param_error("lang", unknown, allowed));
        }
        let lang = arguments.lang.as_deref().or(tag.map(Path::new));
        language::choose(lang, &url.opened.scenario)?;
        warn(&display_name(&arguments.file), warnings);

        let mut state = url.state();
        let linked_time = match url.opened.at {
            Some(LinkedMoment::Time(at)) => Some(at),
            _ => None,
        };
        if let Some(at) = linked_time {
            // As in the web app, a link to the time of a violation selects that violation's promise.
            state.run.seek(at);
            state = state.after(Intent::Highlight(state.linked_violation()));
        }
        let mut still = state.run.with_run(Still::from_run);
        let key_time = state
            .run
            .with_run(|run, _| key_moment(run, &state.selection));
        let surround = state
            .playground()
            .map(|playground| -> Box<dyn Annotations> {
                Box::new(RoundAnnotations::new(
                    playground,
                    &state.selection,
                    still.run(),
                    &state.rates,
                ))
            });
        Ok(PictureSource {
            moments: Moments::of_round(&mut still, key_time, linked_time),
            still,
            surround,
            promise: Some(state.selection.chosen_promise()),
            is_diagram: arguments.diagram || address.picture == RunPicture::Diagram,
            theme: arguments.theme.or(address.theme.map(|theme| match theme {
                address::Theme::Light => Theme::Light,
                address::Theme::Dark => Theme::Dark,
            })),
        })
    }
}

/// Opens `scenario`, a changed version of `story`. The story's narration describes another run, so it is removed and generated
/// anew, as in the web app. Texts that `--set` has changed are kept.
fn renarrate(scenario: Scenario, story: &Scenario) -> Result<Still, String> {
    let text_fields = [
        ("story", json!("")),
        ("narration", json!([])),
        ("expect", json!({})),
    ];
    let resets: Vec<_> = (text_fields.into_iter())
        .filter(|(field, _)| scenario.document.get(field) == story.document.get(field))
        .map(|(field, empty)| (format!("/{field}"), empty))
        .collect();
    let mut scenario = apply_changes(&scenario, &resets)?;
    if scenario.step_captions() == story.step_captions() {
        scenario.remove_step_captions();
    }
    let has_lost_narration = !scenario.is_narrated() && story.is_narrated();
    let is_comparable = has_lost_narration && scenario.clients == story.clients;
    let mut still = Still::new(scenario, None);
    if is_comparable {
        still.adapt_narration(&Still::new(story.clone(), None));
    }
    Ok(still)
}
