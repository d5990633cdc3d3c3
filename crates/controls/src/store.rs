//! What the visitor has chosen: which run, whether it plays, and what is open.
//!
//! The store decides which run is the current one: a scenario and a seed, kept as a branch. The page's player opens
//! that run and owns it.

use std::ops::Deref;
use std::rc::Rc;
use std::sync::Arc;

use replication::primitives::ids::Place;
use replication::primitives::time::SimTime;
use replication::promise::PromiseId;
use replication::scenario::Scenario;
use replication::trace::Seq;
use scene::{Branch, Branches};
use text::{tr, trn};

use crate::notice::Notice;
use crate::playback::anchor::Anchor;
use crate::playback::lamps::EarlierBreaks;
use crate::playback::speed::Speed;
pub use crate::playback::stops::Stopped;
use crate::playground::{PlayedModes, is_round};

/// What the visitor wants.
#[derive(Clone)]
pub struct PageState {
    /// Counts the visitor's actions. Two states of one store with the same number are the same.
    pub revision: u32,
    /// The text of the story that was opened last, as it was written.
    pub written: Rc<str>,
    /// Whether time runs.
    pub playing: bool,
    /// The revision with which it began to.
    pub played: u32,
    /// The revision with which the visitor last asked to see something on the stage, or 0: they played, went to a broken
    /// promise or made another run. Only this may scroll the page.
    pub asked_to_see: u32,
    /// Where time must stop, if anywhere. `None` once the visitor has stopped it.
    pub until: Option<SimTime>,
    /// Why time stopped, if it stopped by itself.
    pub stopped: Option<Stopped>,
    /// How fast.
    pub speed: Speed,
    /// Whether a told story goes on by itself once it could be read, or waits for its reader.
    pub flows: bool,
    /// Whether the playground goes on by itself whenever time has stopped: the visitor has not paused it.
    pub resumes: bool,
    /// Whether it does so only up to the result of a replay, because the visitor had paused it before that.
    pub pauses_at_result: bool,
    /// What the earlier rounds of the playground have broken.
    pub tally: Rc<EarlierBreaks>,
    /// What the payment has given in the modes that were played.
    pub modes: PlayedModes,
    /// The event that the picture holds while settings change. Anything else that the visitor does lets it go.
    pub held: Option<HeldEvent>,
    /// The open tab of the panel beside the stage, if the panel is open.
    pub panel: Option<PanelTab>,
    /// What shows the run.
    pub picture: RunPicture,
    /// The violation that is lit on the stage, by its place among the run's.
    pub focus: Option<usize>,
    /// The one thing that is open over the page.
    pub open: Open,
    /// Whether the pictures leave out what went wrong. Anything else that the visitor does ends this.
    pub is_exam: bool,
    /// Why the last change was refused.
    pub refused: Option<String>,
    /// If that is about a story's text: the address at which Write shows it.
    pub refused_text: Option<Rc<str>>,
    /// What the last change did to the run, in words.
    pub notice: Option<String>,
    /// Whether it says no more than that a new run has started.
    pub is_notice_routine: bool,
    /// All runs of this story that the visitor has been in, the current one among them.
    pub branches: Branches,
    /// What a link compares with this story in “Compare”.
    pub compared: Vec<Arc<Scenario>>,
    /// What is compared with this run, if anything is.
    pub beside: Option<Beside>,
    /// Whether the lecture view is open: only the run, and large.
    pub lecture: bool,
    /// Whether the page shows what many runs gave, in place of the one.
    pub shows_survey: bool,
}

/// The two pictures of a run. They take the same place.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum RunPicture {
    /// The stage.
    #[default]
    Stage,
    /// The space-time diagram.
    Diagram,
}

/// A tab of the panel beside the stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PanelTab {
    /// The settings that the toolbar lacks.
    Settings,
    /// How a promise was broken.
    Why,
    /// What would keep it.
    Fixes,
    /// How often it breaks, by the positions of two sliders.
    Often,
}

impl PanelTab {
    /// All tabs, in their order.
    pub const ALL: [PanelTab; 4] = [Self::Settings, Self::Why, Self::Fixes, Self::Often];

    /// Its name for visitors.
    pub fn title(self) -> &'static str {
        match self {
            Self::Settings => tr!(context: "tab", "Settings"),
            Self::Why => tr!(context: "tab", "Why"),
            Self::Fixes => tr!(context: "tab", "Fixes"),
            Self::Often => tr!(context: "tab", "How often"),
        }
    }
}

/// An event that stays in the picture while settings change.
#[derive(Clone)]
pub struct HeldEvent {
    /// The event.
    pub anchor: Anchor,
    /// The slider that has made the last change, if a slider has.
    pub slider: Option<Rc<str>>,
}

/// What a run is compared with.
#[derive(Clone)]
pub enum Beside {
    /// Nothing yet.
    Nothing,
    /// Another run: a branch, or this one with a change.
    Run(Rival),
}

/// A run to compare with.
#[derive(Clone)]
pub struct Rival {
    /// What it is called.
    pub name: String,
    /// What is run.
    pub scenario: Arc<Scenario>,
    /// With which seed.
    pub seed: u64,
    /// Which branch it is, if it is one.
    pub branch: Option<u32>,
}

impl Rival {
    /// A text that is different for each run.
    pub fn key(&self) -> String {
        format!("{}-{}", Arc::as_ptr(&self.scenario) as usize, self.seed)
    }
}

/// Equal if they are the same run under the same name.
impl PartialEq for Rival {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.scenario, &other.scenario)
            && (self.seed, &self.name) == (other.seed, &other.name)
    }
}

/// What is open over the page.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Open {
    /// Nothing.
    #[default]
    Nothing,
    /// What one can do to a replica, or have a client do.
    Menu(Place),
    /// What one can do to the link between two places.
    Link(Place, Place),
    /// What one can do to a message on the wire, by the record of its sending.
    Message(Seq),
    /// The question of a lamp: whether the mode may change, so that its promise can break.
    Lamp(PromiseId),
    /// What the keys do.
    Keys,
    /// What leads to the run from elsewhere.
    Share,
}

/// A run that takes the place of another.
#[derive(Clone)]
pub struct NewRun {
    /// What is run.
    pub scenario: Arc<Scenario>,
    /// With which seed.
    pub seed: u64,
    /// What made it: the name of its branch.
    pub name: String,
}

/// What the visitor does.
pub enum Intent {
    /// Lets time run: up to a moment, or on and on.
    Play(Option<SimTime>),
    /// Lets time run on and on, although the visitor has not asked for it.
    PlayOn,
    /// Lets time run for a replay. After its result, the playground goes on only if the visitor has not paused it.
    Replay,
    /// The payment has been played in these modes.
    Played(PlayedModes),
    /// Shows the run to a room, or no more.
    Lecture(bool),
    /// Shows what many runs gave, or the one run again.
    Survey(bool),
    /// A link has led to several settings. These are those besides the current ones.
    Compared(Vec<Arc<Scenario>>),
    /// Stops it.
    Pause,
    /// Time stopped by itself.
    Stop(Stopped),
    /// Another speed.
    Pace(Speed),
    /// Whether a told story goes on by itself.
    Flow(bool),
    /// Opens a tab of the panel, or closes the panel.
    Panel(Option<PanelTab>),
    /// Shows the stage, or the diagram.
    Picture(RunPicture),
    /// Lights a violation, or none.
    Focus(Option<usize>),
    /// Leaves out of the pictures what went wrong, or shows it again.
    Exam(bool),
    /// Opens one thing, or closes it.
    Show(Open),
    /// Another run takes the place of this one, which is kept.
    Replace {
        /// The run.
        new: NewRun,
        /// Where the cursor of the run that is left stood.
        left: SimTime,
        /// Up to where it is the same run.
        forked_at: SimTime,
        /// What that means.
        notice: Notice,
        /// Whether it goes on from the same moment. If time runs, it then goes on running.
        goes_on: bool,
    },
    /// A run with other settings takes the place of this one, and shows the same event. If the same slider moves again,
    /// only its last run is kept.
    Adjust {
        /// The run.
        new: NewRun,
        /// Where the cursor of the run that is left stood.
        left: SimTime,
        /// What the visitor should know besides.
        notice: Option<String>,
        /// The event.
        held: HeldEvent,
    },
    /// Lights the violation of the event that is held.
    Light(usize),
    /// Another round of the playground, with nothing to go back to.
    Round {
        /// The round.
        round: Arc<Scenario>,
        /// Its seed.
        seed: u64,
        /// What the rounds before it have broken.
        tally: Rc<EarlierBreaks>,
        /// What had to change for it.
        notice: Option<String>,
    },
    /// Another story, with nothing to go back to. The page shows its run.
    Load(Arc<Scenario>, Rc<str>),
    /// The runs that the visitor has tried in this story before, and the story's text. The current run stays.
    Recall(Branches, Rc<str>),
    /// To a branch. Where the cursor of the run that is left stood is kept.
    GoTo(u32, SimTime),
    /// Another name for a branch.
    Rename(u32, String),
    /// Forgets a branch.
    Remove(u32),
    /// Puts another run beside this one, or none: `None` is not to compare any more.
    Compare(Option<Beside>),
    /// A change was refused, and why.
    Refuse(String),
    /// That refusal is about the text that Write shows at this address.
    OfferText(Rc<str>),
    /// The refusal was read.
    Accept,
}

impl PageState {
    /// What a visitor of this scenario starts with, under this seed.
    pub fn open(scenario: Arc<Scenario>, seed: u64, written: Rc<str>) -> Self {
        PageState {
            revision: 0,
            written,
            speed: Speed::USUAL,
            branches: Branches::of(scenario, seed),
            flows: false,
            resumes: false,
            pauses_at_result: false,
            tally: Rc::default(),
            modes: PlayedModes::default(),
            held: None,
            panel: None,
            picture: RunPicture::Stage,
            playing: false,
            played: 0,
            asked_to_see: 0,
            until: None,
            stopped: None,
            focus: None,
            open: Open::Nothing,
            is_exam: false,
            refused: None,
            refused_text: None,
            notice: None,
            is_notice_routine: false,
            compared: Vec::new(),
            beside: None,
            lecture: false,
            shows_survey: false,
        }
    }

    /// Whether the run is a round of the playground, and is not one of two that are compared.
    pub fn is_playground(&self) -> bool {
        is_round(&self.scenario) && self.beside.is_none()
    }

    /// Whether time runs, or will go on by itself in a moment. Then the visitor can pause it.
    pub fn is_going(&self) -> bool {
        self.playing || self.resumes
    }

    /// Whether a change by this slider continues the last one.
    pub fn is_dragged_on(&self, slider: Option<&str>) -> bool {
        let last = self.held.as_ref().and_then(|held| held.slider.as_deref());
        slider.is_some() && last == slider
    }

    /// The scenario's text: as it was written, if it is a story that nobody has changed.
    ///
    /// After a change, the page no longer tells the story. But the text still has the story's words, for visitors who copy
    /// it to write a story of their own.
    pub fn text(&self) -> String {
        let Ok(read) = Scenario::from_bytes(self.written.as_bytes()) else {
            return self.scenario.to_text();
        };
        if read.document == self.scenario.document {
            // An address has all of it on one line, which nobody can read.
            return match self.written.trim().contains('\n') {
                true => self.written.to_string(),
                false => self.scenario.to_text(),
            };
        }
        let is_untold = self.scenario.story.is_empty() && self.scenario.narration.is_empty();
        let words = ["/story", "/narration"].into_iter().filter_map(|place| {
            let words = read.document.pointer(place)?.clone();
            (is_untold && read.title == self.scenario.title).then_some((place, words))
        });
        let copy = self.scenario.with_all(words);
        copy.as_ref().unwrap_or(&self.scenario).to_text()
    }

    /// The store after the visitor has done something.
    #[must_use]
    pub fn after(&self, action: Intent) -> Self {
        let mut store = self.clone();
        store.revision = store.revision.wrapping_add(1);
        store.is_exam = false;
        store.held = None;
        let asks_to_see = matches!(
            action,
            Intent::Play(_) | Intent::Replay | Intent::Focus(Some(_))
        );
        match action {
            Intent::Play(until) => store.play(until),
            Intent::PlayOn => store.play(None),
            Intent::Replay => {
                store.play(None);
                store.pauses_at_result = !self.plays_for_ever();
                store.notice.clone_from(&self.notice);
            }
            Intent::Played(modes) => store.modes = modes,
            Intent::Pause => {
                store.halt();
                // Otherwise, a story that continues by itself would soon play again.
                store.stopped = store.stopped.filter(|why| *why != Stopped::Told);
            }
            Intent::Lecture(lecture) => {
                store.halt();
                store.open = Open::Nothing;
                store.lecture = lecture;
                store.panel = None;
                store.shows_survey = false;
            }
            Intent::Survey(shows_survey) => {
                store.halt();
                store.open = Open::Nothing;
                store.beside = None;
                store.panel = store.panel.filter(|_| shows_survey == store.shows_survey);
                store.shows_survey = shows_survey;
            }
            Intent::Compared(compared) => store.compared = compared,
            Intent::Stop(why) => {
                store.playing = false;
                store.stopped = Some(why);
            }
            Intent::Pace(speed) => store.speed = speed,
            Intent::Flow(flows) => store.flows = flows,
            Intent::Panel(tab) => {
                // The lecture view has no room for it.
                store.lecture &= tab.is_none();
                store.panel = tab;
            }
            Intent::Picture(picture) => {
                // Menus belong to things on the stage.
                store.open = Open::Nothing;
                store.picture = picture;
            }
            Intent::Focus(focus) => {
                store.focus = focus;
                store.stopped = None;
            }
            Intent::Show(open) => {
                // What is open is about this moment, so the moment waits.
                if open != Open::Nothing {
                    store.halt();
                }
                store.open = open;
            }
            Intent::Exam(is_exam) => store.is_exam = is_exam,
            Intent::Replace {
                new,
                left,
                forked_at,
                notice,
                goes_on,
            } => {
                let NewRun {
                    scenario,
                    seed,
                    name,
                } = new;
                let forgotten = store.branches.grow(name, scenario, seed, left, forked_at);
                store.is_notice_routine = forgotten.is_none() && notice.more.is_none();
                store.notice = forgotten
                    .map(|branch| forgot(&branch.name))
                    .or_else(|| notice.words());
                store.begin();
                if goes_on {
                    (store.playing, store.resumes) = (self.playing, self.resumes);
                    store.modes = self.modes;
                }
            }
            Intent::Adjust {
                new,
                left,
                notice,
                held,
            } => {
                (store.notice, store.is_notice_routine) = (notice, false);
                if self.is_dragged_on(held.slider.as_deref()) {
                    store.branches.amend(new.name, new.scenario);
                } else {
                    let (branches, start) = (&mut store.branches, SimTime::ZERO);
                    let forgotten = branches.grow(new.name, new.scenario, new.seed, left, start);
                    store.notice = forgotten.map(|it| forgot(&it.name)).or(store.notice);
                }
                store.begin();
                store.tally = Rc::default();
                store.resumes = self.plays_for_ever();
                // Under a slider, the picture has to stand still to be compared.
                store.playing = self.playing && held.slider.is_none();
                store.held = (!store.playing).then_some(held);
            }
            Intent::Light(number) => {
                store.focus = Some(number);
                store.held.clone_from(&self.held);
            }
            Intent::Round {
                round,
                seed,
                tally,
                notice,
            } => {
                store.branches = Branches::of(round, seed);
                store.begin();
                if notice.is_none() && store.scenario.names == self.scenario.names {
                    store.modes = self.modes;
                }
                (store.tally, store.notice) = (tally, notice);
            }
            Intent::Load(scenario, written) => {
                store.written = written;
                store.compared.clear();
                store.picture = RunPicture::Stage;
                store.panel = None;
                store.tally = Rc::default();
                store.beside = None;
                store.shows_survey = false;
                store.notice = None;
                store.speed = Speed::USUAL;
                let seed = scenario.seed;
                store.branches = Branches::of(scenario, seed);
                store.begin();
            }
            Intent::Recall(branches, written) => {
                store.branches = branches;
                store.written = written;
            }
            Intent::GoTo(id, left) => {
                store.branches.go_to(id, left);
                store.notice = Some(tr!("Back in “{run}”.", run = store.name));
                store.begin();
            }
            Intent::Rename(id, name) => store.branches.rename(id, &name),
            Intent::Remove(id) => {
                store.branches.remove(id);
            }
            Intent::Compare(beside) => {
                store.halt();
                store.open = Open::Nothing;
                store.beside = beside;
                store.panel = None;
                store.shows_survey = false;
            }
            Intent::Refuse(why) => (store.refused, store.refused_text) = (Some(why), None),
            Intent::OfferText(address) => store.refused_text = Some(address),
            Intent::Accept => store.refused = None,
        }
        // A slider must stay under the finger that holds it.
        let is_slid = store
            .held
            .as_ref()
            .is_some_and(|held| held.slider.is_some());
        if asks_to_see || store.branches.count() > self.branches.count() && !is_slid {
            store.asked_to_see = store.revision;
        }
        store
    }

    fn plays_for_ever(&self) -> bool {
        self.resumes && !self.pauses_at_result
    }

    fn play(&mut self, until: Option<SimTime>) {
        self.playing = true;
        self.resumes = self.is_playground();
        self.played = self.revision;
        self.until = until;
        self.stopped = None;
        self.focus = None;
        self.open = Open::Nothing;
        self.notice = None;
    }

    /// The visitor stops time. So it must not go on by itself.
    fn halt(&mut self) {
        self.pauses_at_result = false;
        self.playing = false;
        self.resumes = false;
        self.until = None;
    }

    /// Another run becomes the current one. Messages about the last run are removed.
    fn begin(&mut self) {
        self.pauses_at_result = false;
        self.modes = PlayedModes::default();
        self.playing = false;
        self.resumes = false;
        self.stopped = None;
        self.focus = None;
        self.open = Open::Nothing;
        self.refused = None;
    }
}

/// `store.scenario` and `store.seed` are those of the current run's branch, so there is no second copy.
impl Deref for PageState {
    type Target = Branch;

    fn deref(&self) -> &Branch {
        self.branches.current()
    }
}

fn forgot(name: &str) -> String {
    let most = Branches::MAX;
    trn!(
        most,
        "{most} run is kept: to make room, “{name}” was forgotten.",
        "{most} runs are kept: to make room, “{name}” was forgotten."
    )
}

#[cfg(test)]
mod tests {
    use serde_json::{Value as Json, json};

    use super::*;
    use crate::edits::untold;
    use crate::tests::shipped;

    fn open() -> PageState {
        let scenario = shipped::one("double-transfer");
        let seed = scenario.seed;
        PageState::open(scenario, seed, "".into())
    }

    fn replace(seed: u64, goes_on: bool) -> Intent {
        Intent::Replace {
            new: NewRun {
                scenario: shipped::one("double-transfer"),
                seed,
                name: format!("seed {seed}"),
            },
            left: SimTime(5),
            forked_at: SimTime(3),
            notice: Some("New.".to_owned()).into(),
            goes_on,
        }
    }

    #[test]
    fn whatever_the_visitor_does_gives_the_store_another_revision() {
        let store = open();
        assert_eq!(store.after(Intent::Accept).revision, store.revision + 1);
        let played = store.after(Intent::Play(None));
        assert_eq!(played.played, played.revision);
    }

    #[test]
    fn only_the_visitor_asks_to_see_the_stage() {
        let store = open();
        for asked in [Intent::Play(None), Intent::Focus(Some(0))] {
            assert_eq!(store.after(asked).asked_to_see, 1);
        }
        let store = store.after(Intent::PlayOn);
        assert!(store.playing);
        assert_eq!(store.after(Intent::Light(0)).asked_to_see, 0);
    }

    #[test]
    fn a_run_that_takes_the_place_of_another_can_be_gone_back_from() {
        let before = open();
        let store = before.after(replace(8, false));
        assert_eq!((store.seed, store.branches.count()), (8, 2));
        assert_eq!(store.notice.as_deref(), Some("New."));
        let parent = store.branches.parent().unwrap();
        assert_eq!((parent.seed, parent.cursor), (before.seed, SimTime(5)));
        let back = store.after(Intent::GoTo(parent.id, SimTime(9)));
        assert_eq!(back.seed, before.seed);
        assert!(Arc::ptr_eq(&back.scenario, &before.scenario));
        assert_eq!(
            back.notice.as_deref(),
            Some("Back in “the story as it was”.")
        );
    }

    #[test]
    fn time_goes_on_running_only_in_a_run_that_goes_on_from_the_same_moment() {
        let playing = open().after(Intent::Play(None));
        assert!(playing.after(replace(8, true)).playing);
        assert!(!playing.after(replace(8, false)).playing);
        assert!(!open().after(replace(8, true)).playing);
    }

    #[test]
    fn whoever_pauses_at_a_sentence_stays_there() {
        let told = open().after(Intent::Stop(Stopped::Told));
        assert_eq!(told.after(Intent::Pause).stopped, None);
        let broken = open().after(Intent::Stop(Stopped::Violation));
        assert_eq!(broken.after(Intent::Pause).stopped, broken.stopped);
    }

    #[test]
    fn a_refusal_and_a_lit_violation_end_with_the_run_that_they_are_about() {
        let store = open().after(Intent::Refuse("No.".to_owned()));
        let store = store.after(Intent::Focus(Some(1))).after(replace(8, true));
        assert_eq!((store.refused.clone(), store.focus), (None, None));
    }

    #[test]
    fn time_waits_while_something_is_open_and_playing_closes_it() {
        let store = open().after(Intent::Play(None));
        assert!(store.after(Intent::Show(Open::Nothing)).playing);
        let store = store.after(Intent::Show(Open::Keys));
        assert!(!store.playing);
        assert_eq!(store.after(Intent::Play(None)).open, Open::Nothing);
    }

    #[test]
    fn when_no_more_runs_can_be_kept_the_visitor_is_told_which_one_was_forgotten() {
        let runs = 1..=Branches::MAX as u64;
        let store = runs.fold(open(), |store, seed| store.after(replace(seed, false)));
        let notice = store.notice.as_deref();
        let words = "50 runs are kept: to make room, “seed 1” was forgotten.";
        assert_eq!(notice, Some(words));
    }

    #[test]
    fn the_diagram_does_not_stop_time_and_stays_until_another_story_opens() {
        let store = open().after(Intent::Play(None));
        let store = store.after(Intent::Picture(RunPicture::Diagram));
        assert!(store.playing);
        let store = store.after(replace(8, false));
        assert_eq!(store.picture, RunPicture::Diagram);
        let store = store.after(Intent::Load(shipped::one("split-brain"), "".into()));
        assert_eq!(store.picture, RunPicture::Stage);
    }

    #[test]
    fn another_story_has_no_branches_to_go_back_to() {
        let store = open()
            .after(replace(8, false))
            .after(Intent::Compare(Some(Beside::Nothing)));
        let other = shipped::one("split-brain");
        let store = store.after(Intent::Load(other.clone(), "".into()));
        assert_eq!((store.seed, store.branches.count()), (other.seed, 1));
        assert!(store.beside.is_none());
    }

    #[test]
    fn a_story_keeps_its_own_text_until_somebody_changes_it() {
        let scenario = shipped::one("double-transfer");
        // With a line more than a program would write.
        let written = scenario.to_text() + "\n\n";
        let store = PageState::open(scenario.clone(), 1, written.as_str().into());
        assert_eq!(store.text(), written);
        // An address has it on one line.
        let address = scenario.document.to_string();
        let linked = PageState::open(scenario.clone(), 1, address.as_str().into());
        assert_eq!(linked.text(), scenario.to_text());
        let open = |scenario| PageState::open(Arc::new(scenario), 1, written.as_str().into());
        let own = open(scenario.with("/title", json!("Another")).unwrap());
        assert_eq!(own.text(), own.scenario.to_text());
        // Whoever turns a knob and copies the text has the whole story.
        let changed = untold(&scenario)
            .unwrap()
            .with("/reads/policy", json!("leader"));
        let copy: Json = serde_json::from_str(&open(changed.unwrap()).text()).unwrap();
        assert_eq!(copy["narration"], scenario.document["narration"]);
        assert_eq!(
            (&copy["story"], &copy["expect"]),
            (&scenario.document["story"], &json!({}))
        );
    }
}
