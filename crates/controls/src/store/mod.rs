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
use crate::playback::cached_run::FigureCaption;
use crate::playback::lamps::EarlierBreaks;
use crate::playback::speed::Speed;
pub use crate::playback::state::Playback;
pub use crate::playback::stops::Stopped;
use crate::playground::Playground;

/// What the visitor wants.
#[derive(Clone)]
pub struct PageState {
    /// Counts the visitor's actions. Two states of one store with the same number are the same.
    pub revision: u32,
    /// The text of the story that was opened last, as it was written.
    pub written: Rc<str>,
    /// The author's captions, for this run and for changes of it.
    pub captions: Rc<[FigureCaption]>,
    /// Whether time runs.
    pub playback: Playback,
    /// The revision with which the visitor last asked to see something on the stage, or 0: they played, went to a broken
    /// promise or made another run. Only this may scroll the page.
    pub asked_to_see: u32,
    /// How fast.
    pub speed: Speed,
    /// Whether a told story goes on by itself once it could be read, or waits for its reader.
    pub flows: bool,
    /// What the earlier rounds of the playground have broken.
    pub tally: Rc<EarlierBreaks>,
    /// The value behind each branch that is a round of the playground.
    pub playgrounds: Vec<(Arc<Scenario>, Rc<Playground>)>,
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

/// The pictures of a run. They take the same place.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum RunPicture {
    /// The stage.
    #[default]
    Stage,
    /// The space-time diagram.
    Diagram,
    /// In the playground: the table of all modes in all situations.
    AllModes,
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

/// How a round of the playground begins.
pub enum RoundStart {
    /// It plays up to its result.
    Plays,
    /// It shows the same event as the round before, where this violation is lit.
    Holds(HeldEvent, Option<usize>),
    /// It is the next scene of the tour, whose lamps go on counting.
    Tours(Rc<EarlierBreaks>),
}

/// What the visitor does.
pub enum Intent {
    /// Lets time run: up to a moment, or on and on.
    Play(Option<SimTime>),
    /// Lets time run on and on, although the visitor has not asked for it.
    PlayOn,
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
    /// A click in the playground has led to this value.
    Round {
        /// The value.
        playground: Rc<Playground>,
        /// Its run.
        new: NewRun,
        /// Where the cursor of the run that is left stood.
        left: SimTime,
        /// What else has changed for it.
        notice: Option<String>,
        /// What happens next.
        then: RoundStart,
    },
    /// Another story, with nothing to go back to. The page shows its run.
    Load(Arc<Scenario>, Rc<str>),
    /// The round that a link has just loaded was made from this value.
    Adopt(Rc<Playground>),
    /// That link has these captions.
    Captions(Rc<[FigureCaption]>),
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
            captions: Rc::default(),
            speed: Speed::USUAL,
            branches: Branches::of(scenario, seed),
            flows: false,

            tally: Rc::default(),
            playgrounds: Vec::new(),
            held: None,
            panel: None,
            picture: RunPicture::Stage,
            playback: Playback::Paused(None),
            asked_to_see: 0,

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
        .with_playgrounds()
    }

    /// Whether the run is a round of the playground, and is not one of two that are compared.
    pub fn is_playground(&self) -> bool {
        self.playground().is_some()
    }

    /// The value of that round.
    pub fn playground(&self) -> Option<&Rc<Playground>> {
        self.playground_of(&self.scenario)
            .filter(|_| self.beside.is_none() && !self.shows_survey)
    }

    /// The value behind the scenario of any branch.
    pub fn playground_of(&self, round: &Arc<Scenario>) -> Option<&Rc<Playground>> {
        let (_, playground) = self
            .playgrounds
            .iter()
            .rfind(|(known, _)| Arc::ptr_eq(known, round))?;
        Some(playground)
    }

    /// Whether it is the playground as it begins, which goes from scene to scene by itself.
    pub fn can_tour(&self) -> bool {
        self.branches.count() == 1
            && self.panel.is_none()
            && self
                .playground()
                .is_some_and(|playground| playground.is_untouched())
    }

    /// Whether time runs, or will go on by itself in a moment. Then the visitor can pause it.
    pub fn is_going(&self) -> bool {
        !matches!(self.playback, Playback::Paused(_))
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
        let asks_to_see = matches!(action, Intent::Play(_) | Intent::Focus(Some(_)));
        match action {
            Intent::Play(until) => store.play(until, false),
            Intent::PlayOn => store.play(None, self.can_tour()),
            // A story that continues by itself would soon play again.
            Intent::Pause => {
                store.playback =
                    Playback::Paused(self.playback.stopped().filter(|why| *why != Stopped::Told))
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
            Intent::Stop(why) if self.playback.is_tour() => store.playback = Playback::Resting(why),
            Intent::Stop(why) => store.playback = Playback::Paused(Some(why)),
            Intent::Pace(speed) => store.speed = speed,
            Intent::Flow(flows) => store.flows = flows,
            Intent::Panel(tab) => {
                // The lecture view has no room for it.
                store.lecture &= tab.is_none();
                store.panel = tab;
                store.playback = self.playback.without_tour();
            }
            Intent::Picture(picture) => {
                // Menus belong to things on the stage.
                store.open = Open::Nothing;
                store.picture = picture;
                if picture == RunPicture::AllModes {
                    store.halt();
                }
            }
            Intent::Focus(focus) => {
                store.focus = focus;
                if !self.playback.is_playing() {
                    store.playback = Playback::Paused(None);
                }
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
                if goes_on && self.playback.is_playing() {
                    store.playback = self.playback.without_tour();
                }
            }
            Intent::Adjust {
                new,
                left,
                notice,
                held,
            } => {
                store.grow(
                    new,
                    left,
                    notice,
                    self.is_dragged_on(held.slider.as_deref()),
                );
                store.hold(held, self.playback);
            }
            Intent::Light(number) => {
                store.focus = Some(number);
                store.held.clone_from(&self.held);
            }
            Intent::Round {
                playground,
                new,
                left,
                notice,
                then,
            } => {
                store
                    .playgrounds
                    .push((Arc::clone(&new.scenario), playground));
                match then {
                    RoundStart::Plays => {
                        store.grow(new, left, notice, false);
                        store.playback = Playback::Playing {
                            since: store.revision,
                            until: None,
                        };
                        store.leave_table();
                    }
                    RoundStart::Holds(held, lit) => {
                        store.grow(
                            new,
                            left,
                            notice,
                            self.is_dragged_on(held.slider.as_deref()),
                        );
                        store.hold(held, self.playback);
                        store.focus = lit.filter(|_| store.held.is_some());
                    }
                    RoundStart::Tours(tally) => {
                        (store.branches, store.tally) =
                            (Branches::of(new.scenario, new.seed), tally);
                        store.play(None, true);
                    }
                }
            }
            Intent::Load(scenario, written) => {
                store.written = written;
                store.compared.clear();
                store.captions = Rc::default();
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
            Intent::Adopt(playground) => store
                .playgrounds
                .push((Arc::clone(&self.scenario), playground)),
            Intent::Captions(captions) => store.captions = captions,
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
        store.with_playgrounds()
    }

    /// Makes a run the current one. It `amends` the last one if the same slider has made both.
    fn grow(&mut self, new: NewRun, left: SimTime, notice: Option<String>, amends: bool) {
        (self.notice, self.is_notice_routine) = (notice, false);
        if amends {
            self.branches.amend(new.name, new.scenario);
        } else if let Some(forgotten) =
            self.branches
                .grow(new.name, new.scenario, new.seed, left, SimTime::ZERO)
            && !scene::is_round(&self.scenario)
        {
            self.notice = Some(forgot(&forgotten.name));
        }
        self.begin();
        self.tally = Rc::default();
    }

    /// Under a slider, the picture has to stand still to be compared.
    fn hold(&mut self, held: HeldEvent, before: Playback) {
        if before.is_playing() && held.slider.is_none() {
            self.playback = before.without_tour();
        } else {
            self.held = Some(held);
        }
    }

    fn leave_table(&mut self) {
        if self.picture == RunPicture::AllModes {
            self.picture = RunPicture::Stage;
        }
    }

    /// Reads the value of a round that has come as a document, and forgets those of removed branches.
    fn with_playgrounds(mut self) -> Self {
        let branches = self.branches.all();
        self.playgrounds.retain(|(round, _)| {
            branches
                .iter()
                .any(|branch| Arc::ptr_eq(&branch.scenario, round))
        });
        if self.playground_of(&self.scenario).is_none() {
            match Playground::of_document(&self.scenario, self.seed) {
                Some(playground) => self
                    .playgrounds
                    .push((Arc::clone(&self.scenario), playground.into())),
                None => self.leave_table(),
            }
        }
        self
    }

    fn play(&mut self, until: Option<SimTime>, tours: bool) {
        let since = self.revision;
        self.playback = if tours {
            Playback::Touring { since }
        } else {
            Playback::Playing { since, until }
        };
        self.focus = None;
        self.open = Open::Nothing;
        self.notice = None;
        self.leave_table();
    }

    /// The visitor stops time. So it must not go on by itself.
    fn halt(&mut self) {
        self.playback = Playback::Paused(self.playback.stopped());
    }

    /// Another run becomes the current one. Messages about the last run are removed.
    fn begin(&mut self) {
        self.playback = Playback::Paused(None);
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
        assert_eq!(
            played.playback,
            Playback::Playing {
                since: played.revision,
                until: None
            }
        );
    }

    #[test]
    fn only_the_visitor_asks_to_see_the_stage() {
        let store = open();
        for asked in [Intent::Play(None), Intent::Focus(Some(0))] {
            assert_eq!(store.after(asked).asked_to_see, 1);
        }
        let store = store.after(Intent::PlayOn);
        assert!(store.playback.is_playing());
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
        assert!(playing.after(replace(8, true)).playback.is_playing());
        assert!(!playing.after(replace(8, false)).playback.is_playing());
        assert!(!open().after(replace(8, true)).playback.is_playing());
    }

    #[test]
    fn whoever_pauses_at_a_sentence_stays_there() {
        let told = open().after(Intent::Stop(Stopped::Told));
        assert_eq!(told.after(Intent::Pause).playback.stopped(), None);
        let broken = open().after(Intent::Stop(Stopped::Violation));
        assert_eq!(
            broken.after(Intent::Pause).playback.stopped(),
            broken.playback.stopped()
        );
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
        assert!(
            store
                .after(Intent::Show(Open::Nothing))
                .playback
                .is_playing()
        );
        let store = store.after(Intent::Show(Open::Keys));
        assert!(!store.playback.is_playing());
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
        assert!(store.playback.is_playing());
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
