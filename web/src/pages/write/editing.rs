//! The text that the visitor works on, and how the picture follows it.

use std::cell::{Ref, RefCell};
use std::rc::{Rc, Weak};

use app_logic::edit::{CursorTarget, story};
use app_logic::storage::drafts;
use app_logic::writing::{
    self, NamedMoment, Problem, Suggestion, SuggestionSearch, Written, arrivals,
};
use gloo_timers::callback::Timeout;
use text::language::in_english;
use yew::Callback;

use super::field::EditorField;
use crate::app::context::AppContext;
use crate::components::diagram::arrivals::Moved;
use crate::platform;

/// A half-typed line is no mistake yet. Problems are shown once the keys have rested this long, in milliseconds.
const REST_MS: u32 = 400;
/// The search for an edit lets the browser take keys after so long.
const SEARCH_TASK_MS: f64 = 8.0;

/// A text in its field, and the context that shows its run.
pub struct Editing {
    /// The field.
    pub field: EditorField,
    /// The context of the picture. While keys come, it has the last text without an error.
    pub picture: AppContext,
    state: RefCell<EditorState>,
    redraw: Callback<()>,
    /// What happens next, if the keys rest. If it is dropped, it never fires.
    waiting: RefCell<Option<Timeout>>,
    this: Weak<Self>,
}

/// What is known about the text.
#[derive(Default)]
pub struct EditorState {
    /// The text.
    pub text: Rc<str>,
    /// The problems that are shown.
    pub problems: Vec<Problem>,
    /// Why a file or a link was not opened as it is, or a message was not moved.
    pub refusal: Option<String>,
    /// What the picture has to do with the text.
    pub drawn: DrawnPart,
    /// The edit that makes the refused line true.
    pub mend: Option<Suggestion>,
    /// The text from before such an edit, until the next change.
    pub before_mend: Option<Rc<str>>,
    /// The text, read. `None` while a long one waits for that.
    read: Option<Result<Written, Problem>>,
    /// `None` until the visitor has been in this text.
    cursor: Option<usize>,
    /// The text from before the last drag. Each move of a drag starts from it again.
    before_drag: Rc<str>,
}

impl EditorState {
    /// How the text was read, if it runs and is in the text form.
    pub fn summary(&self) -> Option<&str> {
        self.read.as_ref()?.as_ref().ok()?.summary()
    }
}

/// What the picture shows.
#[derive(Default, PartialEq, Eq)]
pub enum DrawnPart {
    /// The run of the text.
    #[default]
    Whole,
    /// The run up to the line that is refused: its number, and its words.
    UpTo(usize, String),
    /// The run of an older text in JSON.
    Older,
    /// Nothing, since nothing happens above the line that is refused.
    Nothing,
    /// Nothing, since there is no text.
    Blank,
}

impl Editing {
    /// Without a text. `redraw` is called when the state has changed.
    pub fn new(picture: AppContext, redraw: Callback<()>) -> Rc<Self> {
        Rc::new_cyclic(|this| Editing {
            field: EditorField::default(),
            picture,
            state: RefCell::default(),
            redraw,
            waiting: RefCell::default(),
            this: this.clone(),
        })
    }

    /// What is known about the text.
    pub fn state(&self) -> Ref<'_, EditorState> {
        self.state.borrow()
    }

    /// Puts a text into the field.
    pub fn show(&self, text: &str) {
        // A field has only one kind of line end.
        self.take(writing::tidy(text).into(), None);
        self.fill_field();
    }

    /// Gives the field all that it shows.
    pub fn fill_field(&self) {
        let state = self.state();
        self.field.set_text(&state.text);
        self.field.hint(&state.text, state.cursor);
        self.field.mark(&state.text, &state.problems);
    }

    /// Call this when the visitor has typed, or moved the cursor. Returns whether the text has changed.
    pub fn follow_field(&self) -> bool {
        let text = self.field.text();
        // A text that is pasted from a chat has a fence around it.
        if text.contains('\n') && writing::tidy(&text) != text {
            self.show(&text);
            return true;
        }
        let cursor = self.field.cursor(&text);
        self.field.hint(&text, cursor);
        if *self.state().text != text {
            self.take(text.into(), cursor);
            return true;
        }
        if std::mem::replace(&mut self.state.borrow_mut().cursor, cursor) != cursor
            && let Some(moment) = self.moment()
        {
            self.picture.show_named_moment(moment);
        }
        false
    }

    /// Moves the arrival of a message. Returns whether the text has changed.
    pub fn move_arrival(&self, moved: Moved) -> bool {
        if self.moment().is_none() {
            self.refuse("The text has an error. Correct that first.".to_owned());
            return false;
        }
        let text = self.state().text.clone();
        if !moved.continues {
            self.state.borrow_mut().before_drag = text.clone();
        }
        let before = self.state().before_drag.clone();
        let after = (self.picture)
            .with(|run, _| in_english(|| arrivals::moved(&before, run, moved.sent, moved.to)));
        match after {
            Ok(after) if after != *text => {
                self.show(&after);
                return true;
            }
            Ok(_) => {}
            Err(why) => self.refuse(why),
        }
        false
    }

    /// Makes the edit that is offered.
    pub fn apply_mend(&self) {
        let (before, mend) = (self.state().text.clone(), self.state().mend.clone());
        if let Some(mend) = mend {
            self.show(&mend.text);
            self.state.borrow_mut().before_mend = Some(before);
            self.redraw.emit(());
        }
    }

    /// Takes it back.
    pub fn undo_mend(&self) {
        let before = self.state().before_mend.clone();
        if let Some(before) = before {
            self.show(&before);
        }
    }

    /// Draws the page again.
    pub fn redraw(&self) {
        self.redraw.emit(());
    }

    /// Says why something was not done.
    pub fn refuse(&self, why: String) {
        self.state.borrow_mut().refusal = Some(why);
        self.redraw.emit(());
    }

    /// Whether the picture shows the text as it is now. If it can't, the error is shown at once.
    pub fn is_valid(&self) -> bool {
        if self.state().read.is_none() {
            self.read();
        }
        let is_valid = self.moment().is_some();
        if !is_valid {
            self.show_problems();
        }
        is_valid
    }

    fn take(&self, text: Rc<str>, cursor: Option<usize>) {
        let is_long = drafts::is_long(&text);
        let mut state = self.state.borrow_mut();
        (state.text, state.cursor) = (text, cursor);
        (state.read, state.refusal) = (None, None);
        (state.mend, state.before_mend) = (None, None);
        if cursor.is_none() {
            state.problems.clear();
        }
        drop(state);
        if is_long {
            self.after(REST_MS, Self::read_in_two_tasks)
        } else {
            self.read()
        }
        self.redraw.emit(());
    }

    fn read(&self) {
        let read = in_english(|| Written::read(&self.state().text));
        self.show_read(read);
    }

    /// Both reading a long text and drawing it take long, so the browser gets a turn between them.
    fn read_in_two_tasks(&self) {
        let read = in_english(|| Written::read(&self.state().text));
        self.after(0, |it| it.show_read(read));
    }

    fn show_read(&self, read: Result<Written, Problem>) {
        let (text, cursor) = (self.state().text.clone(), self.state().cursor);
        let shown = (read.as_ref().ok()).map(|it| (it.scenario.clone(), it.moment(&text, cursor)));
        self.state.borrow_mut().read = Some(read);
        if let Some((scenario, moment)) = shown {
            self.state.borrow_mut().drawn = DrawnPart::Whole;
            if self.state().problems.iter().any(|problem| problem.is_error) {
                self.set_problems(Vec::new());
            }
            self.picture
                .open(story::load(scenario, text, CursorTarget::Named(moment)));
        }
        self.after(REST_MS, Self::show_problems);
    }

    /// The moment of the cursor, if the text has no error.
    fn moment(&self) -> Option<NamedMoment> {
        let state = self.state();
        let written = state.read.as_ref()?.as_ref().ok()?;
        Some(written.moment(&state.text, state.cursor))
    }

    fn show_problems(&self) {
        // An empty field is where each story begins.
        if self.state().text.trim().is_empty() {
            self.state.borrow_mut().drawn = DrawnPart::Blank;
            return self.set_problems(Vec::new());
        }
        let state = self.state();
        let read = state.read.as_ref();
        let problems = read.map_or(Vec::new(), |read| {
            in_english(|| writing::problems(&state.text, read))
        });
        let (text, error) = (
            state.text.clone(),
            read.and_then(|read| read.as_ref().err()).cloned(),
        );
        let is_false = read.is_some_and(|read| read.as_ref().map_or(true, Written::has_unmet_line));
        drop(state);
        if let Some(error) = error {
            let drawn = self.draw_refused(&text, &error);
            self.state.borrow_mut().drawn = drawn;
        }
        if is_false && writing::is_text_form(&text) {
            self.search(SuggestionSearch::new(&text));
        }
        self.set_problems(problems);
    }

    fn draw_refused(&self, text: &Rc<str>, error: &Problem) -> DrawnPart {
        if !writing::is_text_form(text) {
            return DrawnPart::Older;
        }
        let Some(scenario) = writing::true_part(text) else {
            return DrawnPart::Nothing;
        };
        let end = NamedMoment::At(scenario.limits.time);
        self.picture.open(story::load(
            scenario.into(),
            text.clone(),
            CursorTarget::Named(end),
        ));
        let (number, words) = error.line(text);
        DrawnPart::UpTo(number, words.to_owned())
    }

    /// Searches in short tasks. The next key ends that.
    fn search(&self, mut search: SuggestionSearch) {
        self.after(0, move |editing| {
            let since_ms = platform::now_ms();
            while search.step() {
                if platform::now_ms() - since_ms > SEARCH_TASK_MS {
                    return editing.search(search);
                }
            }
            editing.state.borrow_mut().mend = search.into_suggestion();
            editing.redraw.emit(());
        });
    }

    fn set_problems(&self, problems: Vec<Problem>) {
        self.field.mark(&self.state().text, &problems);
        self.state.borrow_mut().problems = problems;
        self.redraw.emit(());
    }

    /// Waits to do something. This cancels what was waiting before.
    fn after(&self, ms: u32, act: impl FnOnce(&Self) + 'static) {
        let this = self.this.clone();
        let timeout = Timeout::new(ms, move || {
            if let Some(this) = this.upgrade() {
                act(&this);
            }
        });
        self.waiting.replace(Some(timeout));
    }
}
