//! The run that is drawn: a story, or a round of the playground.

use std::path::Path;

use app_logic::links::address::{self, LinkedMoment};
use app_logic::store::{Intent, RunPicture};
use playground::picture::{RoundSurround, key_moment};
use replication::fixes::differs;
use replication::promise::Promise;
use replication::scenario::Scenario;
use scene::export::frames::Surround;
use scene::export::still::Still;
use serde_json::json;
use text::address::refusal;

use super::language;
use super::moments::Moments;
use crate::arguments::SeedChoice;
use crate::arguments::picture::{PictureArguments, Theme};
use crate::input::source::load;
use crate::input::url::PlaygroundUrl;
use crate::input::{no_effect, stories};
use crate::{changed, shown, warn_of};

/// A run, and what its file or its URL says about its picture.
pub struct Model {
    pub still: Still,
    pub moments: Moments,
    pub surround: Option<Box<dyn Surround>>,
    /// The promise that a picture of live traffic explains.
    pub promise: Option<Promise>,
    pub is_diagram: bool,
    pub theme: Option<Theme>,
}

impl Model {
    /// Opens the run, and chooses the language. Options come before what a URL says.
    pub fn open(arguments: &PictureArguments) -> Result<Self, String> {
        match PlaygroundUrl::read(&arguments.file)? {
            Some(url) => Model::of_round(&url, arguments),
            None => Model::of_story(arguments),
        }
    }

    fn of_story(arguments: &PictureArguments) -> Result<Self, String> {
        let source = load(&arguments.file)?;
        let story = &source.scenario;
        let seed = arguments.seed.map(|seed| ("/seed".to_owned(), json!(seed)));
        let changes: Vec<_> = arguments.changes.iter().cloned().chain(seed).collect();
        let scenario = changed(story, &changes)?;
        language::choose(arguments.lang.as_deref(), &scenario)?;
        let seeds = SeedChoice::One(scenario.seed);
        let idle = no_effect::of_changes(story, &arguments.changes, &[], &seeds);
        source.warn(&shown(&arguments.file), &scenario, &seeds);
        warn_of(&shown(&arguments.file), idle);

        let is_changed = differs(story, &scenario);
        let is_same_run = !is_changed && story.seed == scenario.seed;
        let key = stories::key_moment(&arguments.file)
            .or(source.still())
            .filter(|_| is_same_run);
        let mut still = if is_changed {
            retold(scenario, story)?
        } else {
            Still::of(scenario, None)
        };
        Ok(Model {
            moments: Moments::of(&mut still, story, key),
            still,
            surround: None,
            promise: None,
            is_diagram: arguments.diagram,
            theme: arguments.theme,
        })
    }

    fn of_round(url: &PlaygroundUrl, arguments: &PictureArguments) -> Result<Self, String> {
        PlaygroundUrl::reject_overrides(&arguments.changes, arguments.seed)?;
        let address = &url.address;
        let lacks_view = address.picture == RunPicture::AllModes || address.panel.is_some();
        let lacking = lacks_view.then(|| {
            "show=modes and panel are not drawn: a picture has the stage or the diagram".to_owned()
        });
        let mut warnings = Vec::from_iter(url.warnings().into_iter().chain(lacking));
        let mut tag = (address.language.as_deref()).filter(|_| arguments.lang.is_none());
        if let Some(unknown) = tag.take_if(|tag| language::shipped(tag).is_none()) {
            let allowed =
                "not used; allowed are en, es, zh, or --lang with the file of a catalogue";
            warnings.push(refusal("lang", unknown, allowed));
        }
        let lang = arguments.lang.as_deref().or(tag.map(Path::new));
        language::choose(lang, &url.opened.scenario)?;
        warn_of(&shown(&arguments.file), warnings);

        let mut state = url.state();
        if let Some(LinkedMoment::Time(at)) = url.opened.at {
            // As in the page, a link to the moment of a violation is about that one's promise.
            state.run.seek(at);
            state = state.after(Intent::Highlight(state.linked_violation()));
        }
        let mut still = state.run.with(Still::again);
        let key = state.run.with(|run, _| key_moment(run, &state.selection));
        let linked = match url.opened.at {
            Some(LinkedMoment::Time(at)) => Some(at),
            _ => None,
        };
        let surround = state.playground().map(|playground| -> Box<dyn Surround> {
            Box::new(RoundSurround::of(
                playground,
                &state.selection,
                still.run(),
                &state.rates,
            ))
        });
        Ok(Model {
            moments: Moments::of_round(&mut still, key, linked),
            still,
            surround,
            promise: Some(state.selection.chosen()),
            is_diagram: arguments.diagram || address.picture == RunPicture::Diagram,
            theme: arguments.theme.or(address.theme.map(|theme| match theme {
                address::Theme::Light => Theme::Light,
                address::Theme::Dark => Theme::Dark,
            })),
        })
    }
}

/// A story after a change. Its words describe another run, so it gets new ones, as on the page. Words from `--set` stay.
fn retold(scenario: Scenario, story: &Scenario) -> Result<Still, String> {
    let told = [
        ("story", json!("")),
        ("narration", json!([])),
        ("expect", json!({})),
    ];
    let untold: Vec<_> = (told.into_iter())
        .filter(|(field, _)| scenario.document.get(field) == story.document.get(field))
        .map(|(field, nothing)| (format!("/{field}"), nothing))
        .collect();
    let mut scenario = changed(&scenario, &untold)?;
    if scenario.step_lines() == story.step_lines() {
        scenario.remove_step_lines();
    }
    let has_lost_its_lines = !scenario.is_narrated() && story.is_narrated();
    let is_comparable = has_lost_its_lines && scenario.clients == story.clients;
    let mut still = Still::of(scenario, None);
    if is_comparable {
        still.tell_like(&Still::of(story.clone(), None));
    }
    Ok(still)
}
