//! The state of the page "Judge a history", which checks a log of client operations against consistency models in a worker.
//! The history is typed into a text box, or comes from a file, a link or the open run. Typed text is saved as a draft.

use std::cell::RefCell;
use std::rc::Rc;

use ::exports::Format;
use app_logic::history_report::{HistoryReport, SAVE_AS_CSV, decode_file};
use app_logic::links::history::LinkedHistory;
use app_logic::storage::drafts;
use js_sys::Uint8Array;
use text::address::Page;
use text::language::in_english;
use wasm_bindgen::{JsCast, JsValue};
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::saved_work::HISTORY_DRAFT;
use crate::components::widgets::text_file::FileError;
use crate::platform;
use crate::platform::listeners::use_listener;
use crate::workers::requests::{ExportedRun, JudgeHistory, WorkerRequest};
use crate::workers::worker::{self, Worker};

const FAILED: &str =
    "The judge stopped before it reached a verdict. Check your connection, then judge it again.";

/// A history's source and its bytes. The source is a file name or a sentence about the run, and empty for the text box.
type HistoryInput = (String, Uint8Array);

/// Judges histories. All clones share one worker. The page passes on the bytes of a history without reading them, because
/// it may be long.
#[derive(Clone)]
pub struct Judging {
    app: AppContext,
    pub text_box: NodeRef,
    /// The last result, with the history's source. It stays until there is a new one, so that the page does not jump.
    pub outcome: UseStateHandle<Option<Result<(HistoryReport, String), FileError>>>,
    pub is_judging: UseStateHandle<bool>,
    /// Whether the history in the box has changed since that result.
    pub is_outdated: UseStateHandle<bool>,
    /// Whether the user says that the history's database has a single primary.
    has_one_primary: Rc<RefCell<bool>>,
    /// The bytes of what was judged, if it is too long for the box.
    pub long_history: UseStateHandle<Option<JsValue>>,
    /// Whether another text has replaced the user's draft, which can be restored.
    pub is_replaced: UseStateHandle<bool>,
    /// Whether the browser has refused to store the draft.
    pub is_unsaved: UseStateHandle<bool>,
    /// Whether to scroll to the verdict after the next render. It is set when a verdict arrives.
    should_jump: Rc<RefCell<bool>>,
    /// Whether the judgement in progress will set `should_jump`.
    jumps_to_verdict: Rc<RefCell<bool>>,
    /// If the worker is dropped, it stops.
    worker: Rc<RefCell<Option<Worker>>>,
    /// The history that the worker is judging. It is not in the box yet.
    pending: Rc<RefCell<Option<HistoryInput>>>,
}

/// Creates the page's state, restores the user's draft, and judges any history in the URL.
#[hook]
pub fn use_judging(app: &AppContext) -> Judging {
    let judging = Judging {
        app: app.clone(),
        text_box: use_node_ref(),
        outcome: use_state(|| None),
        is_judging: use_state_eq(|| false),
        is_outdated: use_state_eq(|| false),
        has_one_primary: use_mut_ref(|| false),
        long_history: use_state_eq(|| None),
        is_replaced: use_state_eq(|| false),
        is_unsaved: use_state_eq(|| false),
        should_jump: use_mut_ref(|| false),
        jumps_to_verdict: use_mut_ref(|| true),
        worker: use_mut_ref(|| None),
        pending: use_mut_ref(|| None),
    };
    use_effect_with((), {
        let judging = judging.clone();
        move |()| {
            if HISTORY_DRAFT.current_text().is_none() {
                HISTORY_DRAFT.restore_previous_text();
            }
            judging.show_draft();
            judging.judge_link();
        }
    });
    use_listener(web_sys::window, "hashchange", {
        let judging = judging.clone();
        move |_| judging.judge_link()
    });
    let should_jump = Rc::clone(&judging.should_jump);
    use_effect(move || {
        if should_jump.take() {
            platform::jump_to_element("verdict");
        }
    });
    judging
}

impl Judging {
    /// Wraps a method as an event handler.
    pub fn callback<E>(&self, method: impl Fn(&Judging) + 'static) -> Callback<E> {
        let judging = self.clone();
        Callback::from(move |_| method(&judging))
    }

    fn show_draft(&self) {
        let draft = HISTORY_DRAFT.current_text().unwrap_or_default();
        platform::set_value(&self.text_box, &draft);
        self.sync_draft_flags();
    }

    /// Brings back the text that another one has replaced.
    pub fn restore_draft(&self) {
        self.invalidate();
        HISTORY_DRAFT.restore_previous_text();
        self.show_draft();
    }

    pub fn save_draft(&self) {
        self.invalidate();
        HISTORY_DRAFT.save(&platform::value_of(&self.text_box));
        self.sync_draft_flags();
    }

    fn sync_draft_flags(&self) {
        self.is_replaced.set(HISTORY_DRAFT.has_previous_text());
        self.is_unsaved.set(HISTORY_DRAFT.is_unsaved());
    }

    /// Stops the worker, and marks the verdict as outdated. Call this when the text changes.
    fn invalidate(&self) {
        self.worker.take();
        self.pending.take();
        self.is_judging.set(false);
        self.is_outdated.set(true);
        self.long_history.set(None);
        remove_history_from_url();
    }

    pub fn has_one_primary(&self) -> bool {
        *self.has_one_primary.borrow()
    }

    /// Sets whether the database has a single primary. A history that has a verdict is judged again, without jumping to the new verdict.
    pub fn set_one_primary(&self, has_one_primary: bool) {
        self.has_one_primary.replace(has_one_primary);
        let has_current_verdict = matches!(*self.outcome, Some(Ok(_))) && !*self.is_outdated;
        if *self.is_judging || has_current_verdict {
            self.judge_box();
            self.jumps_to_verdict.replace(false);
        }
    }

    /// The history in the box, unless it is too long for a link.
    pub fn linked(&self) -> Option<LinkedHistory> {
        let text = platform::value_of(&self.text_box);
        (self.long_history.is_none() && !drafts::is_long(&text)).then(|| LinkedHistory {
            text,
            has_one_primary: self.has_one_primary(),
        })
    }

    /// Judges what is in the box, or restarts the judgement that is in progress.
    pub fn judge_box(&self) {
        let (source, bytes) = self.pending.take().unwrap_or_else(|| {
            let long_history = (*self.long_history).clone().map(JsCast::unchecked_into);
            let typed = || bytes_of(&platform::value_of(&self.text_box));
            (String::new(), long_history.unwrap_or_else(typed))
        });
        self.judge((source, Ok(bytes)));
    }

    /// Judges the history of the page's URL, if that has one.
    fn judge_link(&self) {
        let url = platform::fragment();
        let name = url.history_example().unwrap_or_default().to_owned();
        match LinkedHistory::read(&url) {
            _ if url.page() != Some(Page::History) => {}
            Ok(Some(linked)) => {
                self.has_one_primary.replace(linked.has_one_primary);
                self.judge((name, Ok(bytes_of(&linked.text))));
            }
            Ok(None) => {}
            Err(why) => self.judge((name, Err(why))),
        }
    }

    /// Judges the user's file. It becomes their text, which a reload brings back.
    pub fn judge_file(&self, file: (String, Result<Uint8Array, String>)) {
        if let Some(text) = file.1.as_ref().ok().and_then(text_for_box) {
            self.invalidate();
            if HISTORY_DRAFT.current_text().as_ref() != Some(&text) {
                HISTORY_DRAFT.set_aside();
            }
            HISTORY_DRAFT.save(&text);
            self.show_draft();
        }
        self.judge(file);
    }

    /// Judges a history, or says why it can't be read.
    pub fn judge(&self, (source, file): (String, Result<Uint8Array, String>)) {
        let input = file.clone().ok().map(|file| (source.clone(), file));
        self.pending.replace(input.clone());
        let judging = self.clone();
        let on_done = Callback::from(move |judged: Option<Result<HistoryReport, String>>| {
            judging.worker.take();
            judging.pending.take();
            judging.is_judging.set(false);
            match judged {
                Some(judged) => judging.show_result(judged, source.clone(), input.as_ref()),
                None => judging.app.show_error(FAILED.to_owned()),
            }
        });
        self.worker.take();
        self.is_judging.set(true);
        self.jumps_to_verdict.replace(true);
        let worker = match file {
            Ok(file) => spawn_judge(file, self.has_one_primary(), on_done),
            Err(why) => {
                on_done.emit(Some(Err(why)));
                None
            }
        };
        self.worker.replace(worker);
    }

    /// Shows a result, and puts the judged history into the box.
    fn show_result(
        &self,
        judged: Result<HistoryReport, String>,
        name: String,
        input: Option<&HistoryInput>,
    ) {
        let text = input.and_then(|(_, file)| text_for_box(file));
        // A refused text is there to be corrected, unless it is too long for that.
        let is_in_box = judged.is_ok() || text.is_some();
        if is_in_box && text.as_ref() != Some(&platform::value_of(&self.text_box)) {
            platform::set_value(&self.text_box, text.as_deref().unwrap_or_default());
            let long_history = if text.is_none() { input } else { None };
            self.long_history
                .set(long_history.map(|(_, file)| file.clone().into()));
            HISTORY_DRAFT.set_aside();
            self.sync_draft_flags();
        }
        let linked = LinkedHistory::read(&platform::fragment()).ok().flatten();
        if is_in_box && linked.map(|linked| linked.text) != text {
            remove_history_from_url();
        }
        self.is_outdated.set(false);
        self.should_jump
            .replace(judged.is_ok() && *self.jumps_to_verdict.borrow());
        self.outcome.set(Some(match judged {
            Ok(judged) => Ok((judged, name)),
            Err(why) if name.is_empty() => Err(FileError::Text(why)),
            Err(why) if is_in_box => Err(FileError::Text(format!("{name}: {why}"))),
            Err(why) => Err(FileError::File { name, why }),
        }));
    }

    /// Judges the history of the whole run.
    pub fn judge_run(&self) {
        self.is_judging.set(true);
        let judging = self.clone();
        let on_done = Callback::from(move |exported: Option<HistoryInput>| match exported {
            Some((source, file)) => judging.judge((source, Ok(file))),
            None => {
                judging.is_judging.set(false);
                judging.app.show_error(FAILED.to_owned());
            }
        });
        self.worker.replace(export_run_history(&self.app, on_done));
    }
}

/// Removes a history from the page's URL. Otherwise a reload would replace the user's draft with it.
fn remove_history_from_url() {
    let url = platform::fragment();
    if url.page() == Some(Page::History) {
        platform::replace_fragment(&url.moved_to(Page::History.name()));
    }
}

pub fn bytes_of(text: &str) -> Uint8Array {
    text.as_bytes().into()
}

/// The text of a history; `None` if it is too long for the box.
fn text_for_box(file: &Uint8Array) -> Option<String> {
    let is_short = file.length() as usize <= drafts::SHOWN_BYTES_MAX;
    let text = is_short
        .then(|| decode_file(&file.to_vec(), SAVE_AS_CSV).ok())
        .flatten();
    text.filter(|text| !drafts::is_long(text))
}

/// Lets a worker judge a history, so that the page stays responsive. If there can be no worker, the page judges the
/// history itself.
fn spawn_judge(
    file: Uint8Array,
    has_one_primary: bool,
    on_done: Callback<Option<Result<HistoryReport, String>>>,
) -> Option<Worker> {
    let request = JudgeHistory {
        file,
        has_one_primary,
    };
    let worker = Worker::spawn::<JudgeHistory>(on_done.clone());
    let worker = worker.filter(|worker| worker.send(&request).is_ok());
    if worker.is_none() {
        on_done.emit(in_english(|| request.answer()).ok());
    }
    worker
}

/// Has a worker write the history of the whole run. `done` gets a remark about it and the history, or `None` if something
/// went wrong.
fn export_run_history(app: &AppContext, on_done: Callback<Option<HistoryInput>>) -> Option<Worker> {
    let title = app.store().scenario.title.clone();
    let on_exported = Callback::from(move |exported| {
        let Some(ExportedRun { gaps, file }) = exported else {
            return on_done.emit(None);
        };
        let source = format!("{title}, to its end. {gaps}");
        let on_done = on_done.clone();
        platform::read_bytes(&file, move |bytes| on_done.emit(Some((source, bytes))));
    });
    worker::export_run(&app.store(), Format::History, on_exported)
}
