//! The page that asks a round of questions, one at a time.

mod class;

use std::cell::RefCell;

use app_logic::links::address::{self as links, Play, StorySource};
use app_logic::links::sharing::Shareable;
use questions::{
    DefinedTerm, Illustration, LessonChapter, PracticeProgress, Question, QuestionAddress,
    QuestionSeries, QuestionVersion, ROUND_QUESTIONS, Witness,
};
use text::address::{Fragment, Page};
use text::language::sentences;
use text::tr;
use yew::prelude::*;

use crate::app::saved_work::progress_not_saved_message;
use crate::app::sharing::{self, use_shareable};
use crate::components::panels::places;
use crate::components::panels::topbar::is_one_file;
use crate::pages::back::way_back;
use crate::pages::heading;
use crate::platform;
use crate::platform::listeners::use_listener;
use class::ForClass;

/// A series without a seed begins below this one, so that its address is short.
const FIRST_SEEDS: u64 = 100_000;

/// Under this key, the browser keeps what the student has done.
const KEY: &str = "replicascope.practice";

thread_local! {
    /// It outlives the page even if the browser keeps nothing, so that a student can watch a run and come back.
    static KEPT: RefCell<Option<PracticeProgress>> = const { RefCell::new(None) };
}

fn stored() -> Option<PracticeProgress> {
    PracticeProgress::read(&platform::kept(KEY)?)
}

/// Keeps the progress, and returns it with what other tabs have scored meanwhile.
fn keep(progress: PracticeProgress) -> PracticeProgress {
    let progress = stored().iter().fold(progress, PracticeProgress::joined);
    platform::keep(KEY, &progress.text());
    KEPT.set(Some(progress.clone()));
    progress
}

/// Goes on where the page's address says. If that is damaged, it goes on elsewhere and says why.
fn at_address() -> (PracticeProgress, Option<String>) {
    let seed = platform::since_1970_ms(platform::now_ms()) as u64 % FIRST_SEEDS;
    let progress = KEPT
        .take()
        .or_else(stored)
        .unwrap_or_else(|| PracticeProgress::new(seed));
    let usual = progress.address();
    let asked = progress.address_for(&platform::fragment(), seed);
    (
        keep(progress.at(*asked.as_ref().unwrap_or(&usual))),
        asked.err(),
    )
}

/// The page.
#[component]
pub fn Practice() -> Html {
    let state = use_state(at_address);
    let (progress, damage) = &*state;
    let address = progress.address();
    let shareable = move || Shareable::Question(Fragment::read(&address.to_string()));
    use_shareable(shareable);
    let presentation = sharing::presentation(None);
    let class_link = shareable().class_link(&platform::site(), &presentation);
    let question = use_memo(address, |address| address.question());
    {
        let state = state.setter();
        use_listener(web_sys::window, "hashchange", move |_| {
            if platform::fragment().page() == Some(Page::Practice) {
                state.set(at_address());
            }
        });
    }
    let list = use_node_ref();
    use_effect({
        let list = list.clone();
        move || {
            platform::set_value(&list, &address.series.to_string());
            if platform::fragment().page() == Some(Page::Practice) {
                platform::replace_fragment(&platform::fragment().moved_to(&address.to_string()));
            }
        }
    });
    let change = |state: &UseStateHandle<(PracticeProgress, Option<String>)>,
                  how: &dyn Fn(PracticeProgress) -> PracticeProgress| {
        state.set((keep(how(state.0.clone())), None));
    };
    let choose = {
        let (state, key) = (state.clone(), question.key);
        Callback::from(move |choice| change(&state, &|it| it.choosing(choice, key)))
    };
    let go = {
        let state = state.clone();
        Callback::from(move |series| {
            // With the same seed, a question could come again whose answer was just shown.
            let mut next = QuestionAddress {
                series,
                ..address.next()
            };
            if series != address.series {
                next.version = QuestionVersion::NEWEST;
            }
            change(&state, &|it| it.at(next));
        })
    };
    let advance = {
        let (state, key) = (state.clone(), question.key);
        Callback::from(move |_: MouseEvent| {
            focus_on_heading();
            change(&state, &|progress| progress.advancing(key));
        })
    };
    let onchange = go.reform(move |event: Event| {
        let chosen: Option<String> = platform::changed(&event);
        let found = QuestionSeries::all().find(|it| Some(it.to_string()) == chosen);
        found.unwrap_or(address.series)
    });
    // Only an address leads to a series that is no chapter.
    let listed = QuestionSeries::all().filter(|it| it.chapter().is_some() || *it == address.series);
    let (right, answered) = progress.score(address.series);
    let is_unsaved = stored().map_or(0, |stored| stored.score(address.series).1) < answered;
    let explanation = progress
        .chosen()
        .map(|(_, shown)| (shown == question.key, question.explanation(shown)));
    let evidence = explanation
        .as_ref()
        .map(|(is_right, evidence)| (*is_right, evidence));
    let picture = evidence.map_or(&question.picture, |(_, evidence)| {
        evidence.asked.as_ref().unwrap_or(&evidence.picture)
    });
    let result = progress.result();
    let (title, subtitle) = match result {
        Some(right_in_round) => (
            tr!(
                "This round: {right} of {all} right",
                right = right_in_round,
                all = ROUND_QUESTIONS
            ),
            tr!("All rounds: {right} of {answered} right"),
        ),
        None => (question.ask.to_owned(), question.given.clone()),
    };
    let has_lessons = !is_one_file();
    html! {
        <main class="practice" id="practice" tabindex="-1">
            <div class="practice-head">
                <h2>{ heading(Page::Practice) }</h2>
                if result.is_none() {
                    <p class="round">{ tr!("Question {number} of {all}", number = progress.question_number(), all = ROUND_QUESTIONS) }</p>
                }
                { way_back() }
            </div>
            <div class="practice-chapter">
                <select aria-label={tr!("Chapter")} ref={list} {onchange}>
                    for series in listed {
                        <option key={series.to_string()} value={series.to_string()}>{ series.title() }</option>
                    }
                </select>
                if let Some(chapter) = address.series.chapter().filter(|_| has_lessons) {
                    <a class="quiet" href={chapter.lesson()}>{ tr!("Read the lesson") }</a>
                }
            </div>
            if let Some(why) = damage {
                <p class="refused" role="alert">{ sentences(&[tr!("This link is damaged, so you see another question."), &format!("{why}.")]) }</p>
            }
            if is_unsaved { <p class="refused" role="alert">{ progress_not_saved_message() }</p> }
            <div class={classes!("question", result.map(|_| "round-result"))}>
                <div class="asking">
                    <h3 tabindex="-1">{ title }</h3>
                    <p>{ subtitle }</p>
                </div>
                if result.is_some() {
                    { after_round(address.series, &go) }
                } else {
                    <div class="drawing">{ drawn(picture) }</div>
                    <div class="answering">
                        <div class="answers" role="group" aria-label={tr!(context: "answers to choose from", "Choices")}>{ choices(&question, progress.chosen(), &choose) }</div>
                        <p class="reason" role="status">
                            if let Some((is_right, evidence)) = evidence {
                                <b class={if is_right { "is-right" } else { "is-wrong" }}>{ if is_right { tr!(context: "verdict on an answer", "Right.") } else { tr!(context: "verdict on an answer", "No.") } }{ " " }</b>
                                { &evidence.words }
                            }
                        </p>
                        if let Some((is_right, evidence)) = evidence {
                            <div class="what-next">
                                <button type="button" class="primary" onclick={advance}>{ tr!(context: "button: next question", "Next") }</button>
                                if !is_right && has_lessons { <a class="quiet" href={evidence.lesson.address()}>{ tr!("Read why") }</a> }
                                if let Some(Witness::Run(run)) = &evidence.proof { <a class="quiet" href={link_to(run)}>{ tr!("Watch this run") }</a> }
                            </div>
                            if evidence.asked.is_some() { <div class="evidence">{ drawn(&evidence.picture) }</div> }
                        }
                    </div>
                }
            </div>
            if result.is_none() {
                <div class="defined" role="group" aria-label={tr!("Definitions")}>
                    for (term, means) in question.terms.iter().map(DefinedTerm::shown) {
                        <p><b>{ tr!("{term}:") }{ " " }</b>{ means }</p>
                    }
                </div>
            }
            <ForClass link={class_link.unwrap_or_default()}/>
        </main>
    }
}

/// The pressed button disappears, and a screen reader should begin with the new question or the result.
fn focus_on_heading() {
    platform::focus_on(".practice h3");
}

/// Where to go after a round. Without lessons, the next chapter begins with its questions.
fn after_round(series: QuestionSeries, go: &Callback<QuestionSeries>) -> Html {
    let start = |series: QuestionSeries| {
        go.reform(move |_: MouseEvent| {
            focus_on_heading();
            series
        })
    };
    let onward = match series.chapter().and_then(LessonChapter::next) {
        Some(next) => {
            let label = tr!(
                "Go on to chapter {number}: {title}",
                number = next.number(),
                title = next.title()
            );
            if is_one_file() {
                html! { <button type="button" class="primary" onclick={start(QuestionSeries::Chapter(next))}>{ label }</button> }
            } else {
                html! { <a href={next.lesson()}>{ label }</a> }
            }
        }
        None if is_one_file() => Html::default(),
        None => html! { <a href={places::LEARN.address}>{ tr!("All chapters") }</a> },
    };
    html! {
        <div class="after-round">
            { onward }
            <button type="button" onclick={start(series)}>{ tr!("Another round") }</button>
        </div>
    }
}

fn drawn(picture: &Illustration) -> Html {
    // A picture has no text of a user in it.
    Html::from_html_unchecked(picture.themed().into())
}

/// After the answer, each choice shows its own evidence.
fn choices(question: &Question, chosen: Option<(usize, usize)>, choose: &Callback<usize>) -> Html {
    let key = question.key;
    let buttons = question.choices.iter().enumerate().map(|(place, choice)| {
        let onclick = choose.reform(move |_: MouseEvent| place);
        let verdict = chosen.and_then(|(first, shown)| match place {
            _ if place == key => Some(("is-right", "✓", tr!(context: "verdict on an answer", "right:"))),
            _ if place == first || place == shown => Some(("is-wrong", "✗", tr!(context: "verdict on an answer", "wrong:"))),
            _ => None,
        });
        let is_shown = chosen.is_some_and(|(_, shown)| shown == place);
        html! {
            <button type="button" class={verdict.map(|(class, ..)| class)} aria-current={is_shown.then_some("true")} {onclick}>
                if let Some((_, sign, spoken)) = verdict {
                    <i aria-hidden="true">{ sign }</i><span class="unseen">{ spoken }{ " " }</span>
                }
                { &choice.words }
            </button>
        }
    });
    buttons.collect()
}

fn link_to(run: &str) -> String {
    let address = links::Address {
        story: StorySource::Text(run.to_owned()),
        play: Play::Seen,
        ..links::Address::default()
    };
    format!("#{address}")
}
