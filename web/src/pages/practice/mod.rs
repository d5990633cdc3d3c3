//! The page "Practice", which asks a round of generated multiple-choice questions, one at a time.
//! A question's *address* has a series (such as one chapter of the lessons) and a seed, and is kept in the URL.

mod class;
mod storage;
mod url;
mod view;

use app_logic::links::sharing::Shareable;
use questions::{
    DefinedTerm, PracticeProgress, QuestionAddress, QuestionSeries, QuestionVersion,
    ROUND_QUESTIONS,
};
use text::address::{Fragment, Page};
use text::language::sentences;
use text::tr;
use yew::prelude::*;

use crate::app::saved_work::progress_not_saved_message;
use crate::app::sharing::{self, use_shareable};
use crate::components::panels::topbar::is_one_file;
use crate::pages::back::back_link;
use crate::pages::heading;
use crate::platform;
use crate::platform::listeners::use_listener;
use class::ClassForm;
use view::Actions;

/// The student's progress, and the error of a damaged link.
type State = UseStateHandle<(PracticeProgress, Option<String>)>;

#[component]
pub fn Practice() -> Html {
    let state = use_state(url::open);
    let (progress, link_error) = &*state;
    let address = progress.address();
    let shareable = move || Shareable::Question(Fragment::parse(&address.to_string()));
    use_shareable(shareable);
    // The theme and the language for a teacher's link. This page has no story whose language could be the default.
    let presentation = sharing::presentation(None);
    let class_link = shareable().class_link(&platform::page_url(), &presentation);
    let question = use_memo(address, |address| address.question());
    let set_state = state.setter();
    use_listener(web_sys::window, "hashchange", move |_| {
        if url::is_on_page() {
            set_state.set(url::open());
        }
    });
    let series_menu = use_node_ref();
    use_effect({
        let series_menu = series_menu.clone();
        move || {
            platform::set_value(&series_menu, &address.series.to_string());
            url::write(address);
        }
    });

    let right_index = question.key;
    let actions = actions(&state, address, right_index);
    let onchange = actions.start_round.reform(move |event: Event| {
        let chosen: Option<String> = platform::event_value(&event);
        let found = QuestionSeries::all().find(|series| Some(series.to_string()) == chosen);
        found.unwrap_or(address.series)
    });
    // The menu lists the chapters, and the current series if a URL has led to another one.
    let listed = QuestionSeries::all()
        .filter(|series| series.chapter().is_some() || *series == address.series);
    // The single-file build of the app has no lessons.
    let has_lessons = !is_one_file();
    let chapter = has_lessons.then(|| address.series.chapter()).flatten();
    let is_asking = progress.result().is_none();
    html! {
        <main class="practice" id="practice" tabindex="-1">
            <div class="practice-head">
                <h2>{ heading(Page::Practice) }</h2>
                if is_asking {
                    <p class="round">{ tr!("Question {number} of {all}", number = progress.question_number(), all = ROUND_QUESTIONS) }</p>
                }
                { back_link() }
            </div>
            <div class="practice-chapter">
                <select aria-label={tr!("Chapter")} ref={series_menu} {onchange}>
                    for series in listed {
                        <option key={series.to_string()} value={series.to_string()}>{ series.title() }</option>
                    }
                </select>
                if let Some(chapter) = chapter {
                    <a class="quiet" href={chapter.lesson_url()}>{ tr!("Read the lesson") }</a>
                }
            </div>
            if let Some(why) = link_error {
                <p class="refused" role="alert">{ sentences(&[tr!("This link is damaged, so you see another question."), &format!("{why}.")]) }</p>
            }
            if storage::is_unsaved(progress) { <p class="refused" role="alert">{ progress_not_saved_message() }</p> }
            { view::question_or_result(&question, progress, &actions, has_lessons) }
            if is_asking {
                <div class="defined" role="group" aria-label={tr!("Definitions")}>
                    for (term, means) in question.terms.iter().map(DefinedTerm::translated) {
                        <p><b>{ tr!("{term}:") }{ " " }</b>{ means }</p>
                    }
                </div>
            }
            <ClassForm link={class_link.unwrap_or_default()}/>
        </main>
    }
}

/// The callbacks that change the progress and save it. `right_index` is the index of the current question's right choice.
fn actions(state: &State, address: QuestionAddress, right_index: usize) -> Actions {
    let [on_choose, on_advance, on_start] = [state; 3].map(State::clone);
    Actions {
        choose: Callback::from(move |choice| {
            update(&on_choose, &|progress| {
                progress.with_choice(choice, right_index)
            })
        }),
        advance: Callback::from(move |_| {
            view::focus_on_heading();
            update(&on_advance, &|progress| progress.advanced(right_index));
        }),
        start_round: Callback::from(move |series| {
            // With the same seed, a question could come again whose answer was just shown.
            let mut next = address.next();
            next.series = series;
            if series != address.series {
                next.version = QuestionVersion::NEWEST;
            }
            update(&on_start, &|progress| progress.moved_to(next));
        }),
    }
}

fn update(state: &State, change: &dyn Fn(PracticeProgress) -> PracticeProgress) {
    let (progress, _) = &**state;
    let link_error = None;
    state.set((storage::save(change(progress.clone())), link_error));
}
