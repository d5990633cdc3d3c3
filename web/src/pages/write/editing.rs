//! The state of the scenario editor on the page "Write your own": it parses the text as the user types, lists the problems,
//! suggests a correction, and keeps the preview of the run up to date.

use std::cell::{Ref, RefCell};
use std::rc::{Rc, Weak};

use app_logic::edit::{CursorTarget, story};
use app_logic::storage::drafts;
use app_logic::writing::{
    self, NamedMoment, ParsedSource, Problem, Suggestion, SuggestionSearch, arrivals,
};
use gloo_timers::callback::Timeout;
use text::language::in_english;
use yew::Callback;

use super::field::EditorField;
use crate::app::context::AppContext;
use crate::components::diagram::arrivals::MoveEvent;
use crate::platform;

/// A half-typed line is no mistake yet, so problems are shown only once typing has paused for this long.
const DEBOUNCE_MS: u32 = 400;
/// The search for a correction yields to the browser after this long.
const SEARCH_TASK_MS: f64 = 8.0;

/// The editor: a text in its field, and the preview of its run.
pub struct Editing {
    pub field: EditorField,
    /// The context of the preview. While the user types, it has the last text without an error.
    pub preview: AppContext,
    state: RefCell<EditorState>,
    redraw: Callback<()>,
    /// The timer of the next deferred step. Dropping it cancels the step.
    timer: RefCell<Option<Timeout>>,
    this: Weak<Self>,
}

/// The text, and what is known about it.
#[derive(Default)]
pub struct EditorState {
    pub text: Rc<str>,
    pub problems: Vec<Problem>,
    /// Why a file or a link was not opened as it is, or why a drag in the preview's diagram had no effect.
    pub notice: Option<String>,
    pub preview_content: PreviewContent,
    /// A suggested edit that makes the rejected line valid.
    pub suggestion: Option<Suggestion>,
    /// The text from before such an edit, until the next change.
    pub before_suggestion: Option<Rc<str>>,
    /// `None` while a long text waits to be parsed.
    parsed: Option<Result<ParsedSource, Problem>>,
    /// The caret's byte offset. `None` until the user has been in this text.
    cursor: Option<usize>,
    /// The text from before the user began to drag a message's arrival in the diagram. Each move of the drag starts from it again.
    before_drag: Rc<str>,
}

impl EditorState {
    /// A summary of how the text was understood, if it runs and is in the text form (not JSON).
    pub fn summary(&self) -> Option<&str> {
        self.parsed.as_ref()?.as_ref().ok()?.summary()
    }
}

/// What the preview shows.
#[derive(Default, PartialEq, Eq)]
pub enum PreviewContent {
    /// The run of the text.
    #[default]
    Whole,
    /// The run up to the rejected line, with that line's number and text.
    UpTo(usize, String),
    /// The run of an older text in JSON.
    Older,
    /// Nothing, since nothing happens above the rejected line.
    Nothing,
    /// Nothing, since there is no text.
    Blank,
}

impl Editing {
    /// Creates an empty editor. `redraw` is called when the state has changed.
    pub fn new(preview: AppContext, redraw: Callback<()>) -> Rc<Self> {
        Rc::new_cyclic(|this| Editing {
            field: EditorField::default(),
            preview,
            state: RefCell::default(),
            redraw,
            timer: RefCell::default(),
            this: this.clone(),
        })
    }

    pub fn state(&self) -> Ref<'_, EditorState> {
        self.state.borrow()
    }

    /// Puts a text into the field.
    pub fn show(&self, text: &str) {
        // The line ends are normalized, because a text field has only one kind.
        let cursor = None;
        self.set_text(writing::normalize(text).into(), cursor);
        self.fill_field();
    }

    /// Writes the text, the hints and the problems into the field.
    pub fn fill_field(&self) {
        let state = self.state();
        self.field.set_text(&state.text);
        self.field.hint(&state.text, state.cursor);
        self.field.mark(&state.text, &state.problems);
    }

    /// Call this when the user has typed, or moved the caret. Returns whether the text has changed.
    pub fn sync_from_field(&self) -> bool {
        let text = self.field.text();
        // A text that is pasted from a chat has a Markdown code fence around it.
        if text.contains('\n') && writing::normalize(&text) != text {
            self.show(&text);
            return true;
        }
        let cursor = self.field.cursor(&text);
        self.field.hint(&text, cursor);
        if *self.state().text != text {
            self.set_text(text.into(), cursor);
            return true;
        }
        // The preview follows the caret to the moment that its line describes.
        let previous_cursor = std::mem::replace(&mut self.state.borrow_mut().cursor, cursor);
        if previous_cursor != cursor
            && let Some(moment) = self.moment()
        {
            self.preview.show_named_moment(moment);
        }
        false
    }

    /// Edits the text after a message's arrival was dragged in the diagram. Returns whether the text has changed.
    pub fn move_arrival(&self, moved: MoveEvent) -> bool {
        let has_error = self.moment().is_none();
        if has_error {
            self.show_notice("The text has an error. Correct that first.".to_owned());
            return false;
        }
        let text = self.state().text.clone();
        if !moved.continues {
            self.state.borrow_mut().before_drag = text.clone();
        }
        let before = self.state().before_drag.clone();
        let edited = (self.preview).with_run(|run, _| {
            in_english(|| arrivals::text_after_move(&before, run, moved.sent, moved.to))
        });
        match edited {
            Ok(edited) if edited != *text => {
                self.show(&edited);
                return true;
            }
            Ok(_) => {}
            Err(why) => self.show_notice(why),
        }
        false
    }

    pub fn apply_suggestion(&self) {
        let (before, suggestion) = (self.state().text.clone(), self.state().suggestion.clone());
        if let Some(suggestion) = suggestion {
            self.show(&suggestion.text);
            self.state.borrow_mut().before_suggestion = Some(before);
            self.redraw.emit(());
        }
    }

    pub fn undo_suggestion(&self) {
        let before = self.state().before_suggestion.clone();
        if let Some(before) = before {
            self.show(&before);
        }
    }

    pub fn redraw(&self) {
        self.redraw.emit(());
    }

    /// Says why something was not done.
    pub fn show_notice(&self, why: String) {
        self.state.borrow_mut().notice = Some(why);
        self.redraw.emit(());
    }

    /// Whether the text has no error, so that the preview shows it. Otherwise the error is shown at once.
    pub fn is_valid(&self) -> bool {
        if self.state().parsed.is_none() {
            self.parse();
        }
        let is_valid = self.moment().is_some();
        if !is_valid {
            self.show_problems();
        }
        is_valid
    }

    fn set_text(&self, text: Rc<str>, cursor: Option<usize>) {
        let is_long = drafts::is_long(&text);
        let mut state = self.state.borrow_mut();
        (state.text, state.cursor) = (text, cursor);
        (state.parsed, state.notice) = (None, None);
        (state.suggestion, state.before_suggestion) = (None, None);
        if cursor.is_none() {
            state.problems.clear();
        }
        drop(state);
        if is_long {
            self.schedule(DEBOUNCE_MS, Self::parse_in_two_tasks)
        } else {
            self.parse()
        }
        self.redraw.emit(());
    }

    fn parse(&self) {
        let parsed = in_english(|| ParsedSource::read(&self.state().text));
        self.show_parsed(parsed);
    }

    /// Both parsing a long text and drawing its run take long, so this yields to the browser between them.
    fn parse_in_two_tasks(&self) {
        let parsed = in_english(|| ParsedSource::read(&self.state().text));
        self.schedule(0, |editing| editing.show_parsed(parsed));
    }

    fn show_parsed(&self, parsed: Result<ParsedSource, Problem>) {
        let (text, cursor) = (self.state().text.clone(), self.state().cursor);
        let shown = (parsed.as_ref().ok())
            .map(|written| (written.scenario.clone(), written.moment(&text, cursor)));
        self.state.borrow_mut().parsed = Some(parsed);
        if let Some((scenario, moment)) = shown {
            self.state.borrow_mut().preview_content = PreviewContent::Whole;
            if self.state().problems.iter().any(|problem| problem.is_error) {
                self.set_problems(Vec::new());
            }
            self.preview
                .open(story::load(scenario, text, CursorTarget::Named(moment)));
        }
        self.schedule(DEBOUNCE_MS, Self::show_problems);
    }

    /// The moment of the run that the line at the caret describes, if the text has no error.
    fn moment(&self) -> Option<NamedMoment> {
        let state = self.state();
        let written = state.parsed.as_ref()?.as_ref().ok()?;
        Some(written.moment(&state.text, state.cursor))
    }

    fn show_problems(&self) {
        // An empty field is where each story begins.
        if self.state().text.trim().is_empty() {
            self.state.borrow_mut().preview_content = PreviewContent::Blank;
            return self.set_problems(Vec::new());
        }
        let state = self.state();
        let parsed = state.parsed.as_ref();
        let problems = parsed.map_or(Vec::new(), |parsed| {
            in_english(|| writing::problems(&state.text, parsed))
        });
        let text = state.text.clone();
        let error = parsed.and_then(|parsed| parsed.as_ref().err()).cloned();
        let needs_correction =
            parsed.is_some_and(|parsed| parsed.as_ref().map_or(true, ParsedSource::has_unmet_line));
        drop(state);
        if let Some(error) = error {
            let preview_content = self.preview_valid_part(&text, &error);
            self.state.borrow_mut().preview_content = preview_content;
        }
        if needs_correction && writing::is_text_form(&text) {
            self.search(SuggestionSearch::new(&text));
        }
        self.set_problems(problems);
    }

    fn preview_valid_part(&self, text: &Rc<str>, error: &Problem) -> PreviewContent {
        if !writing::is_text_form(text) {
            return PreviewContent::Older;
        }
        let Some(scenario) = writing::true_part(text) else {
            return PreviewContent::Nothing;
        };
        let end = NamedMoment::At(scenario.limits.time);
        self.preview.open(story::load(
            scenario.into(),
            text.clone(),
            CursorTarget::Named(end),
        ));
        let (number, line) = error.line(text);
        PreviewContent::UpTo(number, line.to_owned())
    }

    /// Searches for a correction in short tasks. The next keystroke cancels that.
    fn search(&self, mut search: SuggestionSearch) {
        self.schedule(0, move |editing| {
            let since_ms = platform::now_ms();
            while search.step() {
                if platform::now_ms() - since_ms > SEARCH_TASK_MS {
                    return editing.search(search);
                }
            }
            editing.state.borrow_mut().suggestion = search.into_suggestion();
            editing.redraw.emit(());
        });
    }

    fn set_problems(&self, problems: Vec<Problem>) {
        self.field.mark(&self.state().text, &problems);
        self.state.borrow_mut().problems = problems;
        self.redraw.emit(());
    }

    /// Schedules a step, and cancels the one that was scheduled before.
    fn schedule(&self, ms: u32, step: impl FnOnce(&Self) + 'static) {
        let this = self.this.clone();
        let timeout = Timeout::new(ms, move || {
            if let Some(this) = this.upgrade() {
                step(&this);
            }
        });
        self.timer.replace(Some(timeout));
    }
}
