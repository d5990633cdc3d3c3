//! What is in the box of the page, and the worker that judges it.

use std::cell::RefCell;
use std::rc::Rc;

use ::exports::Format;
use app_logic::history_report::{Judged, SAVE_AS_CSV, text_in};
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

/// A history, and where it comes from: the name of a file, or a sentence about the run. That is empty if the history is in
/// the box already.
type Given = (String, Uint8Array);

/// Judges histories. All clones share one worker. The page passes on the bytes of a history without reading them, because
/// it may be long.
#[derive(Clone)]
pub struct Judging {
    app: AppContext,
    /// The box with the text.
    pub area: NodeRef,
    /// The last result, with what is said of the history. It stays until there is a new one, so that the page does not jump.
    pub outcome: UseStateHandle<Option<Result<(Judged, String), FileError>>>,
    /// Whether the worker is at it.
    pub is_judging: UseStateHandle<bool>,
    /// Whether the history in the box has changed since that result.
    pub is_outdated: UseStateHandle<bool>,
    /// Whether the store has one primary.
    has_one_primary: Rc<RefCell<bool>>,
    /// The bytes of what was judged, if it is too long for the box.
    pub long: UseStateHandle<Option<JsValue>>,
    /// Whether another text has taken the place of one that the visitor has typed.
    pub is_replaced: UseStateHandle<bool>,
    /// Whether the browser has refused to keep the text in the box.
    pub is_unsaved: UseStateHandle<bool>,
    /// Whether there is a verdict that the page has not shown yet.
    is_new: Rc<RefCell<bool>>,
    /// Whether the page goes to the next verdict.
    shows_verdict: Rc<RefCell<bool>>,
    /// If the worker is dropped, it stops.
    worker: Rc<RefCell<Option<Worker>>>,
    /// What it judges now. It is not in the box yet.
    at_hand: Rc<RefCell<Option<Given>>>,
}

/// A judge with the visitor's own text in the box.
#[hook]
pub fn use_judging(app: &AppContext) -> Judging {
    let judging = Judging {
        app: app.clone(),
        area: use_node_ref(),
        outcome: use_state(|| None),
        is_judging: use_state_eq(|| false),
        is_outdated: use_state_eq(|| false),
        has_one_primary: use_mut_ref(|| false),
        long: use_state_eq(|| None),
        is_replaced: use_state_eq(|| false),
        is_unsaved: use_state_eq(|| false),
        is_new: use_mut_ref(|| false),
        shows_verdict: use_mut_ref(|| true),
        worker: use_mut_ref(|| None),
        at_hand: use_mut_ref(|| None),
    };
    use_effect_with((), {
        let judging = judging.clone();
        move |()| {
            if HISTORY_DRAFT.current_text().is_none() {
                HISTORY_DRAFT.restore_previous_text();
            }
            judging.show_own();
            judging.judge_link();
        }
    });
    use_listener(web_sys::window, "hashchange", {
        let judging = judging.clone();
        move |_| judging.judge_link()
    });
    let is_new = Rc::clone(&judging.is_new);
    use_effect(move || {
        if is_new.take() {
            platform::go_to("verdict");
        }
    });
    judging
}

impl Judging {
    /// A function for an event.
    pub fn does<E>(&self, act: impl Fn(&Judging) + 'static) -> Callback<E> {
        let judging = self.clone();
        Callback::from(move |_| act(&judging))
    }

    /// Shows the visitor's own text.
    fn show_own(&self) {
        platform::set_value(
            &self.area,
            &HISTORY_DRAFT.current_text().unwrap_or_default(),
        );
        self.follow_draft();
    }

    /// Brings back the text that another one has replaced.
    pub fn turn(&self) {
        self.forget();
        HISTORY_DRAFT.restore_previous_text();
        self.show_own();
    }

    /// Keeps what the visitor types.
    pub fn keep_typed(&self) {
        self.forget();
        HISTORY_DRAFT.save(&platform::value_of(&self.area));
        self.follow_draft();
    }

    fn follow_draft(&self) {
        self.is_replaced.set(HISTORY_DRAFT.has_previous_text());
        self.is_unsaved.set(HISTORY_DRAFT.is_unsaved());
    }

    /// When the visitor changes the text, the verdict on the old text is no longer needed.
    fn forget(&self) {
        self.worker.take();
        self.at_hand.take();
        self.is_judging.set(false);
        self.is_outdated.set(true);
        self.long.set(None);
        leave_link();
    }

    /// Whether the store has one primary.
    pub fn has_one_primary(&self) -> bool {
        *self.has_one_primary.borrow()
    }

    /// Says so, or takes it back. A history that has a verdict gets a new one, and the visitor stays where they are.
    pub fn set_one_primary(&self, has_one_primary: bool) {
        self.has_one_primary.replace(has_one_primary);
        if *self.is_judging || matches!(*self.outcome, Some(Ok(_))) && !*self.is_outdated {
            self.judge_box();
            self.shows_verdict.replace(false);
        }
    }

    /// The history in the box, unless it is too long for a link.
    pub fn linked(&self) -> Option<LinkedHistory> {
        let text = platform::value_of(&self.area);
        (self.long.is_none() && !drafts::is_long(&text)).then(|| LinkedHistory {
            text,
            has_one_primary: self.has_one_primary(),
        })
    }

    /// Judges what is in the box, or what the worker is at, from the start.
    pub fn judge_box(&self) {
        let given = self.at_hand.take().unwrap_or_else(|| {
            let long = (*self.long).clone().map(JsCast::unchecked_into);
            let typed = || bytes_of(&platform::value_of(&self.area));
            (String::new(), long.unwrap_or_else(typed))
        });
        self.judge((given.0, Ok(given.1)));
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

    /// Judges the visitor's file. It becomes their text, which a reload brings back.
    pub fn judge_file(&self, file: (String, Result<Uint8Array, String>)) {
        if let Some(text) = file.1.as_ref().ok().and_then(shown) {
            self.forget();
            if HISTORY_DRAFT.current_text().as_ref() != Some(&text) {
                HISTORY_DRAFT.set_aside();
            }
            HISTORY_DRAFT.save(&text);
            self.show_own();
        }
        self.judge(file);
    }

    /// Judges a history, or says why it can't be read.
    pub fn judge(&self, (said, file): (String, Result<Uint8Array, String>)) {
        let given = file.clone().ok().map(|file| (said.clone(), file));
        self.at_hand.replace(given.clone());
        let judging = self.clone();
        let done = Callback::from(move |judged: Option<Result<Judged, String>>| {
            judging.worker.take();
            judging.at_hand.take();
            judging.is_judging.set(false);
            match judged {
                Some(judged) => judging.tell(judged, said.clone(), given.as_ref()),
                None => judging.app.show_error(FAILED.to_owned()),
            }
        });
        self.worker.take();
        self.is_judging.set(true);
        self.shows_verdict.replace(true);
        let hired = match file {
            Ok(file) => start(file, self.has_one_primary(), done),
            Err(why) => {
                done.emit(Some(Err(why)));
                None
            }
        };
        self.worker.replace(hired);
    }

    /// Shows a result, and what was judged.
    fn tell(&self, judged: Result<Judged, String>, name: String, given: Option<&Given>) {
        let shown = given.and_then(|(_, file)| shown(file));
        // A refused text is there to be corrected, unless it is too long for that.
        let is_in_box = judged.is_ok() || shown.is_some();
        if is_in_box && shown.as_ref() != Some(&platform::value_of(&self.area)) {
            platform::set_value(&self.area, shown.as_deref().unwrap_or_default());
            let long = given.filter(|_| shown.is_none());
            self.long.set(long.map(|(_, file)| file.clone().into()));
            HISTORY_DRAFT.set_aside();
            self.follow_draft();
        }
        let linked = LinkedHistory::read(&platform::fragment()).ok().flatten();
        if is_in_box && linked.map(|linked| linked.text) != shown {
            leave_link();
        }
        self.is_outdated.set(false);
        self.is_new
            .replace(judged.is_ok() && *self.shows_verdict.borrow());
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
        let done = Callback::from(move |written: Option<Given>| match written {
            Some((said, file)) => judging.judge((said, Ok(file))),
            None => {
                judging.is_judging.set(false);
                judging.app.show_error(FAILED.to_owned());
            }
        });
        self.worker.replace(of_the_run(&self.app, done));
    }
}

/// Removes a history from the page's URL. Otherwise a reload would put it in the place of the visitor's own.
fn leave_link() {
    let url = platform::fragment();
    if url.page() == Some(Page::History) {
        platform::replace_fragment(&url.moved_to(Page::History.name()));
    }
}

/// The bytes of a text.
pub fn bytes_of(text: &str) -> Uint8Array {
    text.as_bytes().into()
}

/// The text of a history; `None` if it is too long for the box.
fn shown(file: &Uint8Array) -> Option<String> {
    let is_short = file.length() as usize <= drafts::SHOWN_BYTES;
    let text = is_short
        .then(|| text_in(&file.to_vec(), SAVE_AS_CSV).ok())
        .flatten();
    text.filter(|text| !drafts::is_long(text))
}

/// Lets a worker judge a history, so that the page stays responsive. If there can be no worker, the page judges the
/// history itself.
fn start(
    file: Uint8Array,
    has_one_primary: bool,
    done: Callback<Option<Result<Judged, String>>>,
) -> Option<Worker> {
    let request = JudgeHistory {
        file,
        has_one_primary,
    };
    let worker = Worker::spawn::<JudgeHistory>(done.clone());
    let worker = worker.filter(|worker| worker.send(&request).is_ok());
    if worker.is_none() {
        done.emit(in_english(|| request.answer()).ok());
    }
    worker
}

/// Has a worker write the history of the whole run. `done` gets a remark about it and the history, or `None` if something
/// went wrong.
fn of_the_run(app: &AppContext, done: Callback<Option<(String, Uint8Array)>>) -> Option<Worker> {
    let title = app.store().scenario.title.clone();
    let heard = Callback::from(move |written| {
        let Some(ExportedRun { gaps, file }) = written else {
            return done.emit(None);
        };
        let said = format!("{title}, to its end. {gaps}");
        let done = done.clone();
        platform::read_bytes(&file, move |bytes| done.emit(Some((said, bytes))));
    });
    worker::write_run(&app.store(), Format::History, heard)
}
