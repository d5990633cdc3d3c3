//! The page that asks questions without end, one at a time.

mod class;

use std::cell::Cell;

use controls::links::address::{self as links, Play, StorySource};
use questions::{Question, QuestionAddress, QuestionKind, Witness};
use yew::prelude::*;

use crate::pages::{Back, Page};
use crate::platform;
use crate::platform::listeners::use_listener;
use class::ForClass;

/// A series without a seed begins below this one, so that its address is short.
const FIRST_SEEDS: u64 = 100_000;

/// What the student has done.
#[derive(Clone, Copy, PartialEq)]
struct Progress {
    address: QuestionAddress,
    /// The first choice, which counts, and the choice whose evidence is shown.
    chosen: Option<(usize, usize)>,
    right: u32,
    answered: u32,
}

thread_local! {
    /// It outlives the page, so that a student can watch a run and come back.
    static KEPT: Cell<Option<Progress>> = const { Cell::new(None) };
}

impl Progress {
    /// Goes on where the page's address says. If that is damaged, it goes on elsewhere and says why.
    fn at_address() -> (Progress, Option<String>) {
        let (kept, fragment) = (KEPT.get(), platform::fragment());
        let seed = platform::since_1970_ms(platform::now_ms()) as u64 % FIRST_SEEDS;
        let usual = kept.map_or(QuestionAddress::new(seed), |kept| kept.address);
        let asked = match fragment.contains('?') {
            true => QuestionAddress::read(&fragment, seed),
            false => Ok(usual),
        };
        let address = *asked.as_ref().unwrap_or(&usual);
        let new = Progress {
            address,
            chosen: None,
            right: 0,
            answered: 0,
        };
        (kept.unwrap_or(new).at(address), asked.err())
    }

    fn at(self, address: QuestionAddress) -> Progress {
        let chosen = self.chosen.filter(|_| address == self.address);
        Progress {
            address,
            chosen,
            ..self
        }
    }

    fn choosing(mut self, choice: usize, key: usize) -> Progress {
        if self.chosen.is_none() {
            self.answered += 1;
            self.right += u32::from(choice == key);
        }
        self.chosen = Some((self.chosen.map_or(choice, |(first, _)| first), choice));
        self
    }
}

/// The page.
#[component]
pub fn Practice(props: &Back) -> Html {
    let state = use_state(Progress::at_address);
    let (progress, damage) = &*state;
    let (progress, address) = (*progress, progress.address);
    KEPT.set(Some(progress));
    let question = use_memo(address, |address| address.question());
    {
        let state = state.setter();
        use_listener(web_sys::window, "hashchange", move |_| {
            if Page::asked() == Some(Page::Practice) {
                state.set(Progress::at_address());
            }
        });
    }
    use_effect(move || {
        if Page::asked() == Some(Page::Practice) {
            platform::replace_fragment(&address.to_string());
        }
    });
    let go = {
        let state = state.setter();
        Callback::from(move |progress| state.set((progress, None)))
    };
    let onnext = go.reform(move |_: MouseEvent| {
        // The button disappears, and a screen reader should begin with the new question.
        platform::focus_on(".practice h3");
        progress.at(address.next())
    });
    let kinds = [None]
        .into_iter()
        .chain(QuestionKind::ALL.map(Some))
        .map(|kind| {
            // With the same seed, a question could come again whose answer was just shown.
            let onchange = go.reform(move |_: Event| {
                progress.at(QuestionAddress {
                    kind,
                    ..address.next()
                })
            });
            html! {
                <label>
                    <input type="radio" name="kind" checked={kind == address.kind} {onchange}/>
                    <span>{ kind.map_or("All", QuestionKind::title) }</span>
                </label>
            }
        });
    let evidence = progress
        .chosen
        .map(|(_, shown)| (shown == question.key, &question.choices[shown].evidence));
    let picture = evidence.map_or(&question.picture, |(_, evidence)| &evidence.picture);
    html! {
        <main class="practice" id="practice" tabindex="-1" lang="en" translate="no">
            <div class="practice-head">
                <h2>{ Page::Practice.title() }</h2>
                if progress.answered > 0 { <p class="score">{ format!("{} of {} right", progress.right, progress.answered) }</p> }
                <nav aria-label="Back"><a class="back" href={props.back.clone()}>{ "← Back to the run" }</a></nav>
            </div>
            <div class="modes" role="radiogroup" aria-label="Kind of question">{ for kinds }</div>
            if let Some(why) = damage {
                <p class="refused" role="alert">{ format!("This link is damaged, so you see another question. {why}.") }</p>
            }
            <div class="question">
                <div class="asking">
                    <h3 tabindex="-1">{ question.ask }</h3>
                    <p>{ &question.given }</p>
                </div>
                // A picture has no text of a user in it.
                <div class="drawing">{ Html::from_html_unchecked(picture.themed().into()) }</div>
                <div class="answering">
                    <div class="answers" role="group" aria-label="Choices">{ choices(&question, progress, &go) }</div>
                    <p class="reason" role="status">
                        if let Some((is_right, evidence)) = evidence {
                            <b class={if is_right { "is-right" } else { "is-wrong" }}>{ if is_right { "Right. " } else { "No. " } }</b>
                            { &evidence.words }
                        }
                    </p>
                    if let Some((_, evidence)) = evidence {
                        <div class="what-next">
                            <button type="button" class="primary" onclick={onnext}>{ "Next" }</button>
                            if let Some(Witness::Run(run)) = &evidence.proof { <a class="quiet" href={link_to(run)}>{ "Watch this run" }</a> }
                        </div>
                    }
                </div>
            </div>
            <div class="defined" role="group" aria-label="Definitions">
                for term in question.terms {
                    <p><b>{ term.name }{ ": " }</b>{ term.means }</p>
                }
            </div>
            <ForClass/>
        </main>
    }
}

/// After the answer, each choice shows its own evidence.
fn choices(question: &Question, progress: Progress, go: &Callback<Progress>) -> Html {
    let key = question.key;
    let buttons = question.choices.iter().enumerate().map(|(place, choice)| {
        let onclick = go.reform(move |_: MouseEvent| progress.choosing(place, key));
        let verdict = progress.chosen.and_then(|(first, shown)| match place {
            _ if place == key => Some(("is-right", "✓", "right: ")),
            _ if place == first || place == shown => Some(("is-wrong", "✗", "wrong: ")),
            _ => None,
        });
        let is_shown = progress.chosen.is_some_and(|(_, shown)| shown == place);
        html! {
            <button type="button" class={verdict.map(|(class, ..)| class)} aria-current={is_shown.then_some("true")} {onclick}>
                if let Some((_, sign, spoken)) = verdict {
                    <i aria-hidden="true">{ sign }</i><span class="unseen">{ spoken }</span>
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
