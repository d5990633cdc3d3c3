//! Converts between an [`Address`] (a parsed URL fragment) and a run: opens the run that a URL names, and builds a run's URL.
//!
//! A *story* is a scenario as its author wrote it. A URL names or contains a story, and lists the changes to it.
//! Its *narration* is the text that accompanies its run, and is dropped if the run changes. The *playground* generates scenarios
//! from a mode and sliders instead. A *knob* is the control for one setting, and the *cursor* is the playback position.

use std::rc::Rc;
use std::sync::Arc;

use playback::cached_run::FigureCaption;
use playback::violations::violation_at;
use playground::{Activity, Playground, Selection};

use replication::fixes::{self, Locks, with_settings_from_start};
use replication::primitives::time::SimTime;
use replication::run::ENGINE;
use replication::scenario::Scenario;
use replication::trace::{Record, fingerprint};
use serde_json::{Value as Json, json};
use text::address::{PLAYGROUND, param_error};
use text::tr;

use super::changes::{NARRATIVE_FIELDS, apply_valid_changes, between, patched};
use super::{
    Address, CHANGES_MAX, LinkedMoment, RunFingerprint, StorySource, captions, format_ms,
    open_saved, selection, unused,
};
use crate::edit::story::without_narration;
use crate::edit::{CursorTarget, Edit, Start};
use crate::store::{
    Branches, Comparison, NewRun, NewStory, NextRun, PageState, SecondRun, normalized_traffic,
};
use crate::writing;

/// If a URL with changes would be longer than this, it contains the whole scenario instead, packed.
const READABLE_CHARS_MAX: usize = 400;
/// Where a scenario lists the settings whose controls are shown beside the stage.
const KNOBS_POINTER: &str = "/knobs";
/// How many trace records before the moment of a link go into its fingerprint. Each has its number and its time, so an
/// earlier difference shows in them too.
const FINGERPRINT_RECORDS: usize = 500;
/// The *key moment* of each built-in story that has one: the time that its picture in the gallery shows, in microseconds.
/// `build.rs` takes them from the index of the stories.
const KEY_MOMENTS: &[(&str, u64)] = &include!(concat!(env!("OUT_DIR"), "/key_moments.rs"));

/// The run that a URL names, with everything else that the URL sets up.
pub struct OpenedLink {
    /// The run's scenario, with the URL's changes and seed.
    pub scenario: Arc<Scenario>,
    /// The playground that has generated the scenario, if the URL describes one.
    pub playground: Option<Playground>,
    /// The run's name: [`Branches::ORIGINAL_NAME`], or how it differs from the story.
    pub name: String,
    /// The second run, if two are shown side by side.
    pub comparison: Option<Comparison>,
    /// The unchanged story, if the run has lost the story's narration because the URL changes it.
    pub narrated_story: Option<Arc<Scenario>>,
    /// Where the cursor starts. A key moment that the library lists is already resolved to a time.
    pub at: Option<LinkedMoment>,
    /// The author's captions, for this run and for changes of it.
    pub captions: Vec<FigureCaption>,
    /// The author's choice of the playground's controls and promise cards.
    pub selection: Selection,
    /// An error for each parameter that the story rejects. The others apply.
    pub problems: Vec<String>,
    /// A warning for each valid parameter that is not used.
    pub warnings: Vec<String>,
}

impl OpenedLink {
    /// The edit that opens the run, paused at the link's time or else at its start. `text` is the source of its story.
    pub fn edit(&self, text: Rc<str>) -> Edit {
        let at = match self.at {
            Some(LinkedMoment::Time(at)) => at,
            _ => playground::playback_start(&self.scenario),
        };
        let story = NewStory {
            run: NewRun {
                name: self.name.clone(),
                scenario: self.scenario.clone(),
                seed: self.scenario.seed,
                playground: self.playground.clone().map(Rc::new),
            },
            text,
            captions: self.captions.as_slice().into(),
            selection: self.selection.clone().into(),
        };
        Edit::new(NextRun::Story(story), Start::Paused(CursorTarget::At(at)))
    }
}

/// Opens the run that an address names. `text` is the source of its story.
///
/// # Errors
/// As [`open_saved`], and if any parameter is rejected.
pub fn open(address: &Address, text: &str) -> Result<OpenedLink, String> {
    let opened = open_saved(address, text)?.opened;
    match opened.problems.first() {
        Some(problem) => Err(problem.clone()),
        None => Ok(opened),
    }
}

/// Opens the run that an address names, given its parsed story. Parameters that the story rejects are skipped.
///
/// # Errors
/// If the story can't be changed at all.
pub fn open_story(address: &Address, story: Scenario) -> Result<OpenedLink, String> {
    let mut problems = Vec::new();
    let playground =
        (address.sets_up_playground()).then(|| super::playground::read(address, &mut problems));
    let story = playground.as_ref().map_or(story, Playground::scenario);
    let mut scenario = story.clone();
    if !address.changes.is_empty() && playground.is_none() {
        let unnarrated = without_narration(&scenario).map_err(|error| error.to_string())?;
        scenario = apply_valid_changes("set", &address.changes, &mut problems, &|changes| {
            patched(&unnarrated, changes)
        })
        .unwrap_or(scenario);
    }
    if let Some(seed) = address.seed {
        scenario = scenario
            .with("/seed", json!(seed))
            .map_err(|error| error.to_string())?;
    }
    // Only the playground's scenarios have an activity. Their knobs are part of the selection.
    let activity = Activity::from_scenario(&scenario);
    let selection = selection::read(address, &scenario, &mut problems);
    if activity.is_none()
        && let Some(knobs) = &address.knobs
    {
        let mut knobs = knobs.clone();
        // A scenario with a goal is an exercise. A URL can't add the knob for a setting that the exercise has locked.
        if scenario.goal.is_some()
            && let Some(locks) = Locks::of(&story)
        {
            knobs.retain(|knob| {
                story.knobs.contains(knob) || !locks.forbid(std::slice::from_ref(knob))
            });
        }
        match scenario.with(KNOBS_POINTER, json!(knobs)) {
            Ok(with_knobs) => scenario = with_knobs,
            Err(why) => problems.push(param_error("knobs", &knobs.join(","), &why.message)),
        }
    }
    let comparison = match address.second_run_changes.as_deref() {
        None => None,
        Some([]) => Some(Comparison::Choosing),
        Some(changes) => {
            let unnarrated = without_narration(&scenario).map_err(|error| error.to_string())?;
            apply_valid_changes("beside", changes, &mut problems, &|changes| {
                patched(&unnarrated, changes)
            })
            .map(|mut second| {
                let name = if second.seed != story.seed || fixes::differs(&story, &second) {
                    second_run_name(&scenario, &second)
                } else {
                    // The second run is the unchanged story, so it keeps its narration.
                    second = story.clone();
                    tr(Branches::ORIGINAL_NAME).to_owned()
                };
                Comparison::With(SecondRun {
                    name,
                    seed: second.seed,
                    scenario: Arc::new(second),
                    branch: None,
                })
            })
        }
    };
    let has_other_settings = fixes::differs(&story, &scenario);
    let is_unchanged = !has_other_settings && story.seed == scenario.seed;
    let name = if is_unchanged {
        tr(Branches::ORIGINAL_NAME).to_owned()
    } else if has_other_settings {
        // Another setting says more than another seed, so the seeds are passed as equal.
        narration::describe_change(&story, &scenario, (0, 0))
    } else {
        narration::describe_change(&story, &scenario, (story.seed, scenario.seed))
    };
    let has_lost_narration = !scenario.is_narrated() && story.is_narrated();
    let key_moment = match (&address.story, address.at) {
        (StorySource::Named(file), Some(LinkedMoment::Key)) if is_unchanged => {
            listed_key_moment(file)
        }
        _ => None,
    };
    problems.extend(
        address
            .print
            .as_ref()
            .and_then(|print| super::print::problem(&scenario, print)),
    );
    if let Some(LinkedMoment::Time(at)) = address.at
        && activity == Some(Activity::Live)
        && at > scenario.limits.time
    {
        let end = format_ms(scenario.limits.time);
        let allowed =
            format!("a time up to {end} is allowed, where this round of live traffic ends");
        problems.push(param_error("at", &format_ms(at), &allowed));
    }
    let captions = address.captions.as_ref().map_or_else(Vec::new, |lines| {
        let generator = (playground.clone()).or_else(|| Playground::from_document(&scenario, 0));
        let normalized = generator.as_ref().and_then(normalized_traffic);
        captions::read(
            normalized.as_ref().unwrap_or(&scenario),
            lines,
            &mut problems,
        )
    });
    let mut warnings = captions::warnings(&captions, &scenario);
    if activity.is_some() {
        warnings.extend(unused::parameters(address, &scenario, &selection));
    }
    Ok(OpenedLink {
        warnings,
        captions,
        selection,
        problems,
        playground,
        at: key_moment.map(LinkedMoment::Time).or(address.at),
        scenario: Arc::new(scenario),
        name,
        comparison,
        narrated_story: has_lost_narration.then(|| Arc::new(story)),
    })
}

/// The key moment of a built-in story, if the library names one.
pub fn listed_key_moment(name: &str) -> Option<SimTime> {
    let (_, us) = KEY_MOMENTS.iter().find(|(story, _)| *story == name)?;
    Some(SimTime(*us))
}

/// The name of a second run. If it is one of the variants that the page offers for comparison, it has that variant's name.
fn second_run_name(scenario: &Scenario, second: &Scenario) -> String {
    if scenario.seed == second.seed
        && let Some(variant) = fixes::variant_to(scenario, second)
    {
        return variant.name;
    }
    narration::describe_change(scenario, second, (scenario.seed, second.seed))
}

/// The address of the open run at the time `now`. `base` is where its story came from, if a URL can name that. `records` is the
/// trace up to `now`.
pub fn address_of_run(
    state: &PageState,
    base: Option<StorySource>,
    now: SimTime,
    records: &[Record],
) -> Address {
    let document = document_with_seed(&state.scenario, state.seed);
    // A run that is packed whole becomes a story of its own, which would lock the user's values instead of the exercise's.
    let is_locked =
        state.scenario.goal.is_some() && Locks::of(&writing::original_story(state)).is_some();
    let base = base.or_else(|| is_locked.then(|| StorySource::Text(state.story_text.to_string())));
    // A round that was opened from a document may differ from what its playground generates, until the next click.
    let playground = state
        .run
        .playground
        .as_ref()
        .filter(|playground| playground.scenario().document == document);
    let changed_story = match base {
        Some(base) if playground.is_none() => as_changed_story(base, &state.story_text, &document),
        _ => None,
    };
    let changed_story = changed_story.filter(|address| {
        if is_locked {
            address.changes.len() <= CHANGES_MAX
        } else {
            address.changes.is_empty() || address.to_string().len() <= READABLE_CHARS_MAX
        }
    });
    let packed_story = || {
        let mut document = document.clone();
        if is_locked {
            document["goal"] = Json::Null;
        }
        Address {
            story: StorySource::Text(document.to_string()),
            ..Address::default()
        }
    };
    let second_run_changes =
        state
            .comparison
            .as_ref()
            .map(|second_run_changes| match second_run_changes {
                Comparison::Choosing => Vec::new(),
                Comparison::With(second) => {
                    let mut second = document_with_seed(&second.scenario, second.seed);
                    for field in NARRATIVE_FIELDS {
                        second[field] = document[field].clone();
                    }
                    between(&document, &second).unwrap_or_default()
                }
            });
    // If nothing happens around the time limit, the cursor passes it before the run notices.
    let now = now.min(state.scenario.limits.time);
    let is_at_start = now == SimTime::ZERO;
    let write_captions = |(captioned, seed): (Arc<Scenario>, u64)| {
        let mut reached = state.captions.to_vec();
        reached.retain(|caption| caption.at <= captions::run_end(caption, &state.scenario));
        captions::write(&reached, &captioned, &document_with_seed(&captioned, seed))
    };
    let address = Address {
        second_run_changes,
        captions: state.captioned_run().and_then(write_captions),
        at: (!is_at_start).then_some(LinkedMoment::Time(now)),
        fingerprint: (!is_at_start).then(|| RunFingerprint::new(records)),
        ..playground
            .map(|playground| Address::from_playground(playground))
            .or(changed_story)
            .unwrap_or_else(packed_story)
    };
    let Some(activity) = Activity::from_scenario(&state.scenario) else {
        return address;
    };
    let mut selection = Selection::clone(&state.selection);
    // A link to the moment of a violation is about that one's promise, unless it names another.
    if state
        .run
        .with_run(|run, _| violation_at(run, now))
        .is_some()
    {
        selection.promise = Some(selection.chosen_promise());
    }
    address.with_selection(&selection, activity)
}

/// The address of the open run at its start, with the user's settings in force from the start. `base` is as for [`address_of_run`].
pub fn address_of_whole_run(state: &PageState, base: Option<StorySource>) -> Address {
    if state.playground().is_some() {
        return address_of_run(state, base, SimTime::ZERO, &[]);
    }
    let with_settings_from_start = |scenario: &Arc<Scenario>| {
        with_settings_from_start(scenario).map_or_else(|_| Arc::clone(scenario), Arc::new)
    };
    let mut whole = PageState::open(
        with_settings_from_start(&state.scenario),
        state.seed,
        state.story_text.clone(),
    );
    whole.comparison.clone_from(&state.comparison);
    whole.captions.clone_from(&state.captions);
    if let Some(Comparison::With(second)) = &mut whole.comparison {
        second.scenario = with_settings_from_start(&second.scenario);
        // Two runs may differ only in the moment of a change.
        if second.seed == state.seed
            && !fixes::differs(&second.scenario, &whole.branches.current().scenario)
        {
            return address_of_run(state, base, SimTime::ZERO, &[]);
        }
    }
    address_of_run(&whole, base, SimTime::ZERO, &[])
}

/// The address that describes the document `run` as its story plus changes. `None` if no changes lead there.
fn as_changed_story(story: StorySource, story_text: &str, run: &Json) -> Option<Address> {
    let mut original = writing::read(story_text).ok()?;
    let seed = run["seed"].as_u64().filter(|seed| *seed != original.seed);
    if let Some(seed) = seed {
        original = original.with("/seed", json!(seed)).ok()?;
    }
    let knobs = (run["knobs"] != original.document["knobs"]).then(|| run["knobs"].clone());
    if let Some(knobs) = &knobs {
        original = original.with(KNOBS_POINTER, knobs.clone()).ok()?;
    }
    let mut changes = if original.document == *run {
        Vec::new()
    } else {
        between(&without_narration(&original).ok()?.document, run)?
    };
    if changes.is_empty() && story == StorySource::Named(PLAYGROUND.to_owned()) {
        // Only a URL with a change opens the round of releases 1.0 and 1.1, so this adds one without effect.
        changes.push(("/title".to_owned(), run["title"].clone()));
    }
    Some(Address {
        story: match story {
            StorySource::Text(text) => StorySource::from_text(&text),
            elsewhere => elsewhere,
        },
        changes,
        seed,
        knobs: knobs.and_then(|knobs| serde_json::from_value(knobs).ok()),
        ..Address::default()
    })
}

/// A scenario's document with this seed, which may differ from the scenario's own.
pub(crate) fn document_with_seed(scenario: &Scenario, seed: u64) -> Json {
    let mut document = scenario.document.clone();
    if seed != scenario.seed {
        document["seed"] = json!(seed);
    }
    document
}

impl RunFingerprint {
    /// The fingerprint of a trace up to the moment of a link, by this version of the simulator.
    pub fn new(records: &[Record]) -> Self {
        let last = &records[records.len().saturating_sub(FINGERPRINT_RECORDS)..];
        let seen = u32::from_str_radix(&fingerprint(last)[..8], 16);
        RunFingerprint {
            engine: ENGINE,
            trace_hash: seen.unwrap_or_default(),
        }
    }

    /// Why a run is not the one that the maker of the link saw, if it isn't.
    pub fn differs(self, records: &[Record]) -> Option<RunChange> {
        let change = if self.engine < ENGINE {
            RunChange::Corrected
        } else {
            RunChange::Edited
        };
        (self.trace_hash != RunFingerprint::new(records).trace_hash).then_some(change)
    }
}

/// Why a link no longer gives the run that its maker saw.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunChange {
    /// The simulation was corrected. That is nobody's mistake.
    Corrected,
    /// Somebody has changed the story or the link.
    Edited,
}

impl RunChange {
    /// What to tell the user.
    pub fn message(self) -> &'static str {
        match self {
            RunChange::Corrected => tr!(
                "The simulation was corrected after this link was made. You see the corrected run."
            ),
            RunChange::Edited => {
                tr!("The story has changed since this link was made, so the run is not the same.")
            }
        }
    }
}
