//! What a puzzle says below its board: the rules, what the last move did, or the answer to a question. And its reasons.

use std::rc::Rc;

use app_logic::puzzles::levels::LEVELS;
use app_logic::puzzles::rules::{rules, travel};
use app_logic::puzzles::{Pointed, PuzzleSession};
use replication::explore::game::Game;
use replication::scenario::Scenario;
use scene::puzzle_board::PuzzleBoard;
use text::language::{sentences, story_text};
use text::tr;
use yew::prelude::*;

use crate::app::story_list;
use crate::components::dialogs::terms::Prose;
use crate::platform;

/// The note. `before` is the level before this one.
pub fn view(
    session: &PuzzleSession,
    board: Option<&PuzzleBoard>,
    before: Option<&Game>,
    is_last: bool,
) -> Html {
    let is_open = session.mark().is_none();
    let mut pieces = board.iter().flat_map(|it| &it.pieces);
    let hinted = pieces.find(|it| session.pointed() == Some(Pointed::Move(it.does)));
    let note = if let Some(answer) = session.answer() {
        html! {
            <p><Prose text={answer}/>if let Some(piece) = hinted { <span class="unseen">{ " " }{ &piece.aria }</span> }</p>
        }
    } else if is_last && !is_open {
        html! { <p>{ tr!("That was the last puzzle. The lessons explain what you have seen.") }</p> }
    } else if !session.reasons().is_empty() {
        html! { <p>{ tr!("Choose the right reason at the first try to earn the star.") }</p> }
    } else if session.game().played().len() > 0 {
        html! {
            <>
                <p><Prose text={board.map(|it| it.happened.clone()).unwrap_or_default()}/></p>
                if is_open && session.is_kept() {
                    <p class="lost-game">{ tr!("That did not work. Undo, or start again. Some puzzles can’t be done.") }</p>
                }
            </>
        }
    } else if !is_open {
        Html::default()
    } else {
        let (new, old): (Vec<_>, Vec<_>) =
            (rules(session.game(), before).into_iter()).partition(|it| it.is_new);
        let [new, old] = [new, old].map(|it| Vec::from_iter(it.into_iter().map(|it| it.words)));
        html! {
            <p>
                <Prose text={sentences(&old)}/>
                if !new.is_empty() {
                    { " " }{ as_new(sentences(&new)) }
                }
            </p>
        }
    };
    html! { <div class="move-note" role="status">{ note }</div> }
}

/// The rule that stays below the task.
pub fn standing_rule(game: &Game, before: Option<&Game>) -> Html {
    let rule = travel(game, before);
    html! { <p class="standing-rule">if rule.is_new { { as_new(rule.words) } } else { { rule.words } }</p> }
}

/// Rules that the level before did not have.
fn as_new(words: String) -> Html {
    html! { <><mark>{ tr!(context: "mark on a rule", "New") }</mark>{ " " }<span class="new"><Prose text={words}/></span></> }
}

/// The reasons why it can't be done, to choose from.
pub fn reasons(session: &PuzzleSession, on_reason: &Callback<usize>) -> Html {
    let buttons = session.reasons().iter().enumerate().map(|(place, reason)| {
        let is_wrong = reason.but.is_some() && session.chosen() == Some(reason);
        let onclick = on_reason.reform(move |_: MouseEvent| place);
        html! { <button type="button" class={is_wrong.then_some("wrong")} {onclick}>{ story_text(&reason.say) }</button> }
    });
    html! {
        <div class="reasons" role="group" aria-labelledby="why-not">
            <h3 id="why-not">{ tr!("Why can’t it be done?") }</h3>
            { for buttons }
        </div>
    }
}

/// The level before this one, once its file has loaded.
#[hook]
pub fn use_level_before(level: Option<usize>) -> Option<Rc<Game>> {
    let before = use_state(|| None);
    let loaded = before.setter();
    use_effect_with(level, move |level| {
        if let Some(place) = level.and_then(|it| it.checked_sub(1)) {
            let heard = Callback::from(move |file: Option<Vec<u8>>| {
                let level = file.and_then(|it| Scenario::from_bytes(&it).ok());
                loaded.set(level.and_then(|it| Game::new(&it).ok()).map(Rc::new));
            });
            platform::read_file_bytes(&story_list::story_url(LEVELS[place]), heard);
        }
    });
    (*before).clone()
}
