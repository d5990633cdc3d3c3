//! The texts around a puzzle's board: the rules, what the last move did, a hint, and the reasons why a puzzle may be impossible.
//!
//! The player tries to break a *promise* (a consistency guarantee), or *claims* that this can't be done. A *piece* is a move on the
//! board, and a *level* is one of the site's own puzzles.

use std::rc::Rc;

use app_logic::puzzles::levels::LEVELS;
use app_logic::puzzles::rules::{client_message_rule, rules};
use app_logic::puzzles::{HintTarget, PuzzleSession};
use replication::explore::game::Game;
use replication::scenario::Scenario;
use scene::puzzle_board::PuzzleBoard;
use text::language::{sentences, story_text};
use text::tr;
use yew::prelude::*;

use crate::app::story_list;
use crate::components::dialogs::terms::Prose;
use crate::platform;

/// The note below the board. Rules that `previous_level` did not have are marked as new.
pub fn view(
    session: &PuzzleSession,
    board: Option<&PuzzleBoard>,
    previous_level: Option<&Game>,
    is_last: bool,
) -> Html {
    let is_solved = session.grade().is_some();
    let mut pieces = board.iter().flat_map(|board| &board.pieces);
    let hinted = pieces.find(|piece| session.hint_target() == Some(HintTarget::Move(piece.action)));
    // The answer is the reply to a request for a hint, or to a claim. There are reasons to choose from only after a claim.
    let note = if let Some(answer) = session.answer() {
        html! {
            <p><Prose text={answer}/>if let Some(piece) = hinted { <span class="unseen">{ " " }{ &piece.aria_label }</span> }</p>
        }
    } else if is_last && is_solved {
        html! { <p>{ tr!("That was the last puzzle. The lessons explain what you have seen.") }</p> }
    } else if !session.reasons().is_empty() {
        html! { <p>{ tr!("Choose the right reason at the first try to earn the star.") }</p> }
    } else if session.game().played().len() > 0 {
        html! {
            <>
                <p><Prose text={board.map(|board| board.last_move_text.clone()).unwrap_or_default()}/></p>
                if !is_solved && session.has_promise_held() {
                    <p class="lost-game">{ tr!("That did not work. Undo, or start again. Some puzzles can’t be done.") }</p>
                }
            </>
        }
    } else if is_solved {
        Html::default()
    } else {
        let (new, old): (Vec<_>, Vec<_>) =
            (rules(session.game(), previous_level).into_iter()).partition(|rule| rule.is_new);
        let [new, old] =
            [new, old].map(|rules| Vec::from_iter(rules.into_iter().map(|rule| rule.text)));
        html! {
            <p>
                <Prose text={sentences(&old)}/>
                if !new.is_empty() {
                    { " " }{ marked_new(sentences(&new)) }
                }
            </p>
        }
    };
    html! { <div class="move-note" role="status">{ note }</div> }
}

/// The rule about the clients' messages, which stays visible below the task.
pub fn delivery_rule(game: &Game, previous_level: Option<&Game>) -> Html {
    let rule = client_message_rule(game, previous_level);
    html! { <p class="standing-rule">if rule.is_new { { marked_new(rule.text) } } else { { rule.text } }</p> }
}

fn marked_new(text: String) -> Html {
    html! { <><mark>{ tr!(context: "mark on a rule", "New") }</mark>{ " " }<span class="new"><Prose {text}/></span></> }
}

/// A button for each reason why the puzzle can't be solved. The player has to choose the right one.
pub fn reasons(session: &PuzzleSession, on_reason: &Callback<usize>) -> Html {
    let buttons = session.reasons().iter().enumerate().map(|(index, reason)| {
        // `but` says why a reason is wrong, so the right one has none.
        let is_wrong = reason.but.is_some() && session.chosen_reason() == Some(reason);
        let onclick = on_reason.reform(move |_: MouseEvent| index);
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
    let previous_level = use_state(|| None);
    let set_previous = previous_level.setter();
    use_effect_with(level, move |level| {
        if let Some(index) = level.and_then(|level| level.checked_sub(1)) {
            let on_loaded = Callback::from(move |file: Option<Vec<u8>>| {
                let scenario = file.and_then(|bytes| Scenario::from_bytes(&bytes).ok());
                let game = scenario.and_then(|scenario| Game::new(&scenario).ok());
                set_previous.set(game.map(Rc::new));
            });
            platform::read_file_bytes(&story_list::story_url(LEVELS[index]), on_loaded);
        }
    });
    (*previous_level).clone()
}
