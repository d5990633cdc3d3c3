//! Renders a multiple-choice question of the page "Practice" with the explanation of the answer, or the result of a round.
//!
//! A *round* is a fixed number of questions from one *series*, such as a chapter. A question's `key` is the index of its right choice.
//! The student's first choice counts. After that, they can click other choices to see why those are wrong.

use app_logic::links::address::{self as links, PlayTrigger, StorySource};
use questions::{
    Illustration, LessonChapter, PracticeProgress, Question, QuestionSeries, ROUND_QUESTIONS,
    Witness,
};
use text::tr;
use yew::prelude::*;

use crate::components::panels::places;
use crate::components::panels::topbar::is_one_file;
use crate::platform;

/// What the student can do.
pub struct Actions {
    /// Picks the choice with this index.
    pub choose: Callback<usize>,
    /// Goes to the next question, or to the round's result.
    pub advance: Callback<MouseEvent>,
    pub start_round: Callback<QuestionSeries>,
}

/// The current question, or the score once the round has ended. `has_lessons` is whether the site has lessons to link to.
pub fn question_or_result(
    question: &Question,
    progress: &PracticeProgress,
    actions: &Actions,
    has_lessons: bool,
) -> Html {
    let (series, result) = (progress.address().series, progress.result());
    // Once the student has answered: whether the shown choice is right, and the evidence for that.
    let explanation = (progress.chosen())
        .map(|(_first, shown)| (shown == question.key, question.explanation(shown)));
    // If the evidence has `asked`, the question's picture with marks, its own picture goes below the answers instead.
    let picture = match &explanation {
        Some((_, evidence)) => evidence.asked.as_ref().unwrap_or(&evidence.picture),
        None => &question.picture,
    };
    let (title, subtitle) = if let Some(right) = result {
        let all = ROUND_QUESTIONS;
        let title = tr!("This round: {right} of {all} right");
        let (right, answered) = progress.score(series);
        (title, tr!("All rounds: {right} of {answered} right"))
    } else {
        (question.ask.to_owned(), question.given.clone())
    };
    html! {
        <div class={classes!("question", result.map(|_| "round-result"))}>
            <div class="asking">
                <h3 tabindex="-1">{ title }</h3>
                <p>{ subtitle }</p>
            </div>
            if result.is_some() {
                { after_round(series, &actions.start_round) }
            } else {
                <div class="drawing">{ illustration(picture) }</div>
                <div class="answering">
                    <div class="answers" role="group" aria-label={tr!(context: "answers to choose from", "Choices")}>{ choices(question, progress.chosen(), &actions.choose) }</div>
                    <p class="reason" role="status">
                        if let Some((is_right, evidence)) = &explanation {
                            <b class={if *is_right { "is-right" } else { "is-wrong" }}>{ if *is_right { tr!(context: "verdict on an answer", "Right.") } else { tr!(context: "verdict on an answer", "No.") } }{ " " }</b>
                            { &evidence.words }
                        }
                    </p>
                    if let Some((is_right, evidence)) = &explanation {
                        <div class="what-next">
                            <button type="button" class="primary" onclick={&actions.advance}>{ tr!(context: "button: next question", "Next") }</button>
                            if !is_right && has_lessons { <a class="quiet" href={evidence.lesson.address()}>{ tr!("Read why") }</a> }
                            if let Some(Witness::Run(run)) = &evidence.proof { <a class="quiet" href={run_link(run)}>{ tr!("Watch this run") }</a> }
                        </div>
                        if evidence.asked.is_some() { <div class="evidence">{ illustration(&evidence.picture) }</div> }
                    }
                </div>
            }
        </div>
    }
}

/// Call this when the pressed button disappears: a screen reader should begin with the new question or the result.
pub fn focus_on_heading() {
    platform::focus_on(".practice h3");
}

/// Where to go after a round. Without lessons, the next chapter begins with its questions.
fn after_round(series: QuestionSeries, start_round: &Callback<QuestionSeries>) -> Html {
    let start = |series: QuestionSeries| {
        start_round.reform(move |_: MouseEvent| {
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
                html! { <a href={next.lesson_url()}>{ label }</a> }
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

fn illustration(picture: &Illustration) -> Html {
    // This is safe, because a picture has no user input in it.
    Html::from_html_unchecked(picture.themed_svg().into())
}

/// A button for each choice. After the first answer, each shows its own explanation. `chosen` is the first choice and the shown one.
fn choices(question: &Question, chosen: Option<(usize, usize)>, choose: &Callback<usize>) -> Html {
    let right_index = question.key;
    let buttons = question.choices.iter().enumerate().map(|(index, choice)| {
        let onclick = choose.reform(move |_: MouseEvent| index);
        let verdict = chosen.and_then(|(first, shown)| match index {
            _ if index == right_index => Some(("is-right", "✓", tr!(context: "verdict on an answer", "right:"))),
            _ if index == first || index == shown => Some(("is-wrong", "✗", tr!(context: "verdict on an answer", "wrong:"))),
            _ => None,
        });
        let is_shown = chosen.is_some_and(|(_, shown)| shown == index);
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

fn run_link(run: &str) -> String {
    let address = links::Address {
        story: StorySource::Text(run.to_owned()),
        play: PlayTrigger::Visible,
        ..links::Address::default()
    };
    format!("#{address}")
}
