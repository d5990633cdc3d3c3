//! From an address to a run, and back.

use std::rc::Rc;
use std::sync::Arc;

use playback::cached_run::FigureCaption;
use playback::violations::violation_at;
use playground::{Activity, Playground, Selection};

use crate::store::Branches;
use replication::fixes::{self, Locks, from_the_start};
use replication::primitives::time::SimTime;
use replication::run::ENGINE;
use replication::scenario::{Scenario, ScenarioError};
use replication::trace::{Record, fingerprint};
use serde_json::{Value as Json, json};
use text::address::{PLAYGROUND, refusal};
use text::tr;

use super::changes::between;
use super::{
    Address, CHANGES_MAX, LinkedMoment, Made, Patch, StorySource, captions, in_ms, open_saved,
    selection, unused, written_change,
};
use crate::edit::story::without_narration;
use crate::edit::{CursorTarget, Edit, Start};
use crate::store::{
    Comparison, NewRun, NewStory, NextRun, PageState, SecondRun, normalized_traffic,
};
use crate::writing;

/// If its changes take more characters than this, an address has the whole scenario, packed.
const READABLE: usize = 400;
/// Where a scenario names the knobs that its story is about.
const KNOBS: &str = "/knobs";
/// What is told of a run, which two runs side by side don't show. So an address does not say it of the second one.
pub(super) const TOLD: [&str; 4] = ["title", "story", "narration", "expect"];
/// How many records before the moment of a link speak for the run. Each has its number and its time, so that they differ, too,
/// if something differed before them.
const RECORDS: usize = 500;
/// The key moments that the library names, by story, in microseconds.
const KEY_MOMENTS: &[(&str, u64)] = &include!(concat!(env!("OUT_DIR"), "/key_moments.rs"));

/// The runs that an address names.
pub struct Opened {
    /// The run.
    pub scenario: Arc<Scenario>,
    /// The value that it was made from, if the address has one.
    pub playground: Option<Playground>,
    /// What it is called: [`Branches::ORIGINAL_NAME`], or how it differs from that.
    pub name: String,
    /// The one beside it, if two are compared.
    pub beside: Option<Comparison>,
    /// The story, if it has a narration and the run does not, because the address changes it.
    pub told: Option<Arc<Scenario>>,
    /// Where it stands at first. A key moment that the library names is a time here.
    pub at: Option<LinkedMoment>,
    /// The author's captions, for this run and for changes of it.
    pub captions: Vec<FigureCaption>,
    /// The author's choice of the playground's controls and lanes.
    pub selection: Selection,
    /// An error for each parameter that the story rejects. The others apply.
    pub problems: Vec<String>,
    /// A warning for each valid parameter that is not used.
    pub warnings: Vec<String>,
}

impl Opened {
    /// The edit that opens the run, paused at the link's time or else at its start. `text` is the source of its story.
    pub fn edit(&self, text: Rc<str>) -> Edit {
        let at = match self.at {
            Some(LinkedMoment::Time(at)) => at,
            _ => playground::start_of(&self.scenario),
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

/// Opens the run that an address names. `text` is that of its story.
///
/// # Errors
/// As [`open_saved`], and if any parameter is rejected.
pub fn open(address: &Address, text: &str) -> Result<Opened, String> {
    let opened = open_saved(address, text)?.opened;
    opened.problems.first().cloned().map_or(Ok(opened), Err)
}

/// The same for a story that has been read. It skips the parameters that the story rejects.
///
/// # Errors
/// If the story can't be changed at all.
pub fn open_story(address: &Address, story: Scenario) -> Result<Opened, String> {
    let mut problems = Vec::new();
    let playground =
        (address.sets_up_playground()).then(|| super::playground::read(address, &mut problems));
    let story = playground.as_ref().map_or(story, Playground::scenario);
    let mut scenario = story.clone();
    if !address.changes.is_empty() && playground.is_none() {
        let untold = without_narration(&scenario).map_err(in_words)?;
        scenario = with_valid("set", &address.changes, &mut problems, &|changes| {
            changed(&untold, changes)
        })
        .unwrap_or(scenario);
    }
    if let Some(seed) = address.seed {
        scenario = scenario.with("/seed", json!(seed)).map_err(in_words)?;
    }
    let activity = Activity::of(&scenario);
    let selection = selection::read(address, &scenario, &mut problems);
    if let Some(knobs) = address.knobs.as_ref().filter(|_| activity.is_none()) {
        let mut knobs = knobs.clone();
        // Only the exercise itself can open a knob.
        if let Some(locks) = Locks::of(&story).filter(|_| scenario.goal.is_some()) {
            knobs.retain(|it| story.knobs.contains(it) || !locks.forbid(std::slice::from_ref(it)));
        }
        match scenario.with(KNOBS, json!(knobs)) {
            Ok(offering) => scenario = offering,
            Err(why) => problems.push(refusal("knobs", &knobs.join(","), &why.message)),
        }
    }
    let beside = match address.beside.as_deref() {
        None => None,
        Some([]) => Some(Comparison::Choosing),
        Some(changes) => {
            let untold = without_narration(&scenario).map_err(in_words)?;
            with_valid("beside", changes, &mut problems, &|changes| {
                changed(&untold, changes)
            })
            .map(|mut rival| {
                let name = if rival.seed != story.seed || fixes::differs(&story, &rival) {
                    difference(&scenario, &rival)
                } else {
                    // With its own words.
                    rival = story.clone();
                    tr(Branches::ORIGINAL_NAME).to_owned()
                };
                Comparison::With(SecondRun {
                    name,
                    seed: rival.seed,
                    scenario: Arc::new(rival),
                    branch: None,
                })
            })
        }
    };
    let differs = fixes::differs(&story, &scenario);
    let is_story = !differs && story.seed == scenario.seed;
    let name = match differs {
        _ if is_story => tr(Branches::ORIGINAL_NAME).to_owned(),
        false => narration::describe_change(&story, &scenario, (story.seed, scenario.seed)),
        // Another setting says more than another seed.
        true => narration::describe_change(&story, &scenario, (0, 0)),
    };
    let is_untold = !scenario.is_narrated() && story.is_narrated();
    let listed = match (&address.story, address.at) {
        (StorySource::Named(file), Some(LinkedMoment::Key)) if is_story => listed_key_moment(file),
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
        let end = in_ms(scenario.limits.time);
        let allowed =
            format!("a time up to {end} is allowed, where this round of live traffic ends");
        problems.push(refusal("at", &in_ms(at), &allowed));
    }
    let captions = address.captions.as_ref().map_or_else(Vec::new, |lines| {
        let value = (playground.clone()).or_else(|| Playground::of_document(&scenario, 0));
        let subject = value.as_ref().and_then(normalized_traffic);
        captions::read(subject.as_ref().unwrap_or(&scenario), lines, &mut problems)
    });
    let mut warnings = captions::warnings(&captions, &scenario);
    if activity.is_some() {
        warnings.extend(unused::parameters(address, &scenario, &selection));
    }
    Ok(Opened {
        warnings,
        captions,
        selection,
        problems,
        playground,
        at: listed.map(LinkedMoment::Time).or(address.at),
        scenario: Arc::new(scenario),
        name,
        beside,
        told: is_untold.then(|| Arc::new(story)),
    })
}

/// The key moment of a built-in story, if the library names one.
pub fn listed_key_moment(name: &str) -> Option<SimTime> {
    let (_, us) = KEY_MOMENTS.iter().find(|(story, _)| *story == name)?;
    Some(SimTime(*us))
}

/// Applies the valid changes of a parameter, and adds an error for each of the others to `problems`. `None` if none is valid.
pub(super) fn with_valid<T>(
    parameter: &str,
    changes: &[Patch],
    problems: &mut Vec<String>,
    apply: &dyn Fn(&[Patch]) -> Result<T, String>,
) -> Option<T> {
    let why = match apply(changes) {
        Ok(changed) => return Some(changed),
        Err(why) => why,
    };
    let mut report =
        |change, why: &str| problems.push(refusal(parameter, &written_change(change), why));
    // Some changes are valid only together, so first look for a single bad one.
    for (index, change) in changes.iter().enumerate().rev() {
        let others = [&changes[..index], &changes[index + 1..]].concat();
        if let Ok(changed) = apply(&others) {
            report(change, &why);
            return (!others.is_empty()).then_some(changed);
        }
    }
    let (mut valid, mut result) = (Vec::new(), None);
    for change in changes {
        valid.push(change.clone());
        match apply(&valid) {
            Ok(changed) => result = Some(changed),
            Err(why) => {
                valid.pop();
                report(change, &why);
            }
        }
    }
    result
}

/// What a run is called beside another one: as in the page's list of runs to compare with, if it is there.
fn difference(scenario: &Scenario, rival: &Scenario) -> String {
    let variant = fixes::variant_to(scenario, rival).filter(|_| scenario.seed == rival.seed);
    let words = || narration::describe_change(scenario, rival, (scenario.seed, rival.seed));
    variant.map_or_else(words, |fix| fix.name)
}

pub(super) fn changed(scenario: &Scenario, changes: &[Patch]) -> Result<Scenario, String> {
    let changes = changes.iter();
    let changes = changes.map(|(pointer, value)| (pointer.as_str(), value.clone()));
    scenario.with_all(changes).map_err(in_words)
}

fn in_words(refused: ScenarioError) -> String {
    refused.to_string()
}

/// The address of the store's run at a moment. `base` is where its story came from, if that has an address. `records` are all up
/// to that moment.
pub fn of_run(
    store: &PageState,
    base: Option<StorySource>,
    now: SimTime,
    records: &[Record],
) -> Address {
    let run = seeded(&store.scenario, store.seed);
    // A run that is packed whole becomes a story of its own, with its values as the locked ones.
    let is_locked = store.scenario.goal.is_some() && Locks::of(&writing::story_of(store)).is_some();
    let base = base.or_else(|| is_locked.then(|| StorySource::Text(store.story_text.to_string())));
    // A round that has come as a document keeps that until the next click.
    let value = store
        .run
        .playground
        .as_ref()
        .filter(|value| value.scenario().document == run);
    let based = base
        .filter(|_| value.is_none())
        .and_then(|base| from_story(base, &store.story_text, &run));
    let based = based.filter(|it| {
        if is_locked {
            it.changes.len() <= CHANGES_MAX
        } else {
            it.changes.is_empty() || it.to_string().len() <= READABLE
        }
    });
    let story = || {
        let mut run = run.clone();
        if is_locked {
            run["goal"] = Json::Null;
        }
        Address {
            story: StorySource::Text(run.to_string()),
            ..Address::default()
        }
    };
    let beside = store.comparison.as_ref().map(|beside| match beside {
        Comparison::Choosing => Vec::new(),
        Comparison::With(rival) => {
            let mut rival = seeded(&rival.scenario, rival.seed);
            for field in TOLD {
                rival[field] = run[field].clone();
            }
            between(&run, &rival).unwrap_or_default()
        }
    });
    // If nothing happens around the time limit, the cursor passes it before the run notices.
    let now = now.min(store.scenario.limits.time);
    let is_at_start = now == SimTime::ZERO;
    let write = |(subject, seed): (Arc<Scenario>, u64)| {
        let mut reached = store.captions.to_vec();
        reached.retain(|caption| caption.at <= captions::end(caption, &store.scenario));
        captions::write(&reached, &subject, &seeded(&subject, seed))
    };
    let address = Address {
        beside,
        captions: store.captioned_run().and_then(write),
        at: (!is_at_start).then_some(LinkedMoment::Time(now)),
        made: (!is_at_start).then(|| Made::of(records)),
        ..value
            .map(|value| Address::of_playground(value))
            .or(based)
            .unwrap_or_else(story)
    };
    let Some(activity) = Activity::of(&store.scenario) else {
        return address;
    };
    let mut selection = Selection::clone(&store.selection);
    // A link to the moment of a violation is about that one's promise, unless it names another.
    if store.run.with(|run, _| violation_at(run, now)).is_some() {
        selection.promise = Some(selection.chosen());
    }
    address.with_selection(&selection, activity)
}

/// The address of the store's run from its start, with the visitor's settings in force from there on. `base` is as for
/// [`of_run`].
pub fn of_whole_run(store: &PageState, base: Option<StorySource>) -> Address {
    if store.playground().is_some() {
        return of_run(store, base, SimTime::ZERO, &[]);
    }
    let settled = |scenario: &Arc<Scenario>| {
        from_the_start(scenario).map_or_else(|_| Arc::clone(scenario), Arc::new)
    };
    let mut whole = PageState::open(
        settled(&store.scenario),
        store.seed,
        store.story_text.clone(),
    );
    whole.comparison.clone_from(&store.comparison);
    whole.captions.clone_from(&store.captions);
    if let Some(Comparison::With(rival)) = &mut whole.comparison {
        rival.scenario = settled(&rival.scenario);
        // Two runs may differ only in the moment of a change.
        if rival.seed == store.seed
            && !fixes::differs(&rival.scenario, &whole.branches.current().scenario)
        {
            return of_run(store, base, SimTime::ZERO, &[]);
        }
    }
    of_run(&whole, base, SimTime::ZERO, &[])
}

/// The run as its story with changes; `None` if no changes lead there.
fn from_story(story: StorySource, written: &str, run: &Json) -> Option<Address> {
    let mut read = writing::read(written).ok()?;
    let seed = run["seed"].as_u64().filter(|seed| *seed != read.seed);
    if let Some(seed) = seed {
        read = read.with("/seed", json!(seed)).ok()?;
    }
    let knobs = (run["knobs"] != read.document["knobs"]).then(|| run["knobs"].clone());
    if let Some(knobs) = &knobs {
        read = read.with(KNOBS, knobs.clone()).ok()?;
    }
    let mut changes = if read.document == *run {
        Vec::new()
    } else {
        between(&without_narration(&read).ok()?.document, run)?
    };
    if changes.is_empty() && story == StorySource::Named(PLAYGROUND.to_owned()) {
        // Only a diff opens the round of 1.0 and 1.1.
        changes.push(("/title".to_owned(), run["title"].clone()));
    }
    Some(Address {
        story: match story {
            StorySource::Text(text) => StorySource::of_text(&text),
            elsewhere => elsewhere,
        },
        changes,
        seed,
        knobs: knobs.and_then(|knobs| serde_json::from_value(knobs).ok()),
        ..Address::default()
    })
}

/// The document of a run: its seed may be another than the scenario's own.
pub(crate) fn seeded(scenario: &Scenario, seed: u64) -> Json {
    let mut document = scenario.document.clone();
    if seed != scenario.seed {
        document["seed"] = json!(seed);
    }
    document
}

impl Made {
    /// By this version, which saw these records up to the moment of the link.
    pub fn of(records: &[Record]) -> Self {
        let last = &records[records.len().saturating_sub(RECORDS)..];
        let seen = u32::from_str_radix(&fingerprint(last)[..8], 16);
        Made {
            engine: ENGINE,
            seen: seen.unwrap_or_default(),
        }
    }

    /// Why a run is not the one that the maker of the link saw, if it isn't.
    pub fn differs(self, records: &[Record]) -> Option<RunChange> {
        let change = if self.engine < ENGINE {
            RunChange::Corrected
        } else {
            RunChange::Edited
        };
        (self.seen != Made::of(records).seen).then_some(change)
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
    /// What to tell the visitor.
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
