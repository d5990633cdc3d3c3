//! The puzzle page: the player makes moves, such as delivering a message, to break a promise (consistency guarantee).
//! Any scenario with a `puzzle` field opens like this, also in an embedded figure. [`PuzzleSession`] has the game's state.
//!
//! Some puzzles are impossible. The player solves those by *claiming* so, and perhaps choosing the right *reason*. A solved puzzle
//! has a *grade*. The site's own puzzles are the *levels*.

mod board;
mod note;

use std::cell::RefCell;
use std::rc::Rc;

use app_logic::links::host::HostEvent;
use app_logic::puzzles::levels::{self, Grade, LEVELS};
use app_logic::puzzles::{HintTarget, PuzzleSession};
use gloo_timers::callback::Interval;
use text::address::Fragment;
use text::language::{sentences, tr_in};
use text::{msg, tr};
use yew::prelude::*;

use crate::app::context::AppProps;
use crate::app::routing;
use crate::app::saved_work::progress_not_saved_message;
use crate::components::dialogs::terms::Prose;
use crate::components::host::post_event;
use crate::components::panels::places::LEARN;
use crate::platform;
use crate::platform::observers::use_size;

/// How long the search for hints may keep the page busy at a time, and how many states it explores between two looks at the clock.
const SEARCH_SLICE_MS: f64 = 6.0;
const SEARCH_STEP_STATES: u32 = 100;
/// What gets the focus when a move has taken it away.
const FOCUS_FALLBACK_SELECTOR: &str = ".puzzle :is(.hit, .reasons button, .actions > *)";

/// The puzzle of the open scenario.
#[component]
pub fn Puzzle(props: &AppProps) -> Html {
    let store = props.app.store();
    // `generation` changes whenever a scenario opens. That includes a URL of the same puzzle with other moves.
    let opened = use_memo(store.generation, |_| {
        let mut session = PuzzleSession::new(&store.scenario)?;
        let link_error = session.restore(&platform::fragment()).err();
        Ok::<_, String>((Rc::new(RefCell::new(session)), link_error))
    });
    let (app, opened_in_effect) = (props.app.clone(), opened.clone());
    use_effect_with(store.generation, move |_| {
        if let Ok((session, Some(link_error))) = &*opened_in_effect {
            save_in_url(&session.borrow());
            app.show_error((*link_error).to_owned());
        }
    });
    match &*opened {
        Ok((session, _)) => {
            html! { <PuzzleGame key={store.generation.0} session={session.clone()}/> }
        }
        Err(why) => html! {
            <main><div class="error" role="alert"><p>{ sentences(&[tr!("This puzzle can’t be played."), why]) }</p></div></main>
        },
    }
}

#[derive(Properties)]
struct Props {
    session: Rc<RefCell<PuzzleSession>>,
}

impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.session, &other.session)
    }
}

/// Changes the session, saves it in the URL, and renders it again.
type ChangeSession = Callback<Rc<dyn Fn(&mut PuzzleSession)>>;

/// The buttons and links under the board. `level` is the puzzle's index in `LEVELS`, if it is one of them.
fn actions(
    session: &PuzzleSession,
    change: &ChangeSession,
    level: Option<usize>,
    is_last: bool,
) -> Vec<Html> {
    let button = |label: &'static str, class: Option<&'static str>, run: fn(&mut PuzzleSession)| {
        let onclick = change.reform(move |_: MouseEvent| Rc::new(run) as _);
        html! { <button key={label} type="button" {class} {onclick}>{ tr_in("button of a puzzle", label) }</button> }
    };
    let hint_class = |target| (session.hint_target() == Some(target)).then_some("hinted");
    let mut actions = Vec::new();
    let is_solved = session.grade().is_some();
    if is_solved {
        if let Some(next) = level.and_then(|level| LEVELS.get(level + 1))
            && !routing::is_embedded()
        {
            actions.push(html! { <a key="next" class="next" href={format!("#{next}")}>{ tr!("Next level") }</a> });
        }
        actions.extend(is_last.then(|| {
            html! { <a key="learn" class="next" href={LEARN.address}>{ tr!("To the lessons") }</a> }
        }));
        actions.extend(session.solution().map(|run| {
            let target = routing::is_embedded().then_some("_blank");
            html! { <a key="run" href={format!("#{run}")} {target}>{ tr!("Watch this run") }</a> }
        }));
        let label = msg!(context: "button of a puzzle", "Play again");
        actions.push(button(label, None, PuzzleSession::restart));
    } else if !session.reasons().is_empty() {
        let label = msg!(context: "button of a puzzle", "Back to the puzzle");
        actions.push(button(label, None, PuzzleSession::withdraw_claim));
    } else {
        if session.game().played().len() > 0 {
            let label = msg!(context: "button of a puzzle", "Undo");
            let class = hint_class(HintTarget::Undo);
            actions.push(button(label, class, PuzzleSession::undo));
            let label = msg!(context: "button of a puzzle", "Start again");
            actions.push(button(label, None, PuzzleSession::restart));
        }
        let label = msg!(context: "button of a puzzle", "Hint");
        actions.push(button(
            label,
            Some("ask-for-hint"),
            PuzzleSession::request_hint,
        ));
        if session.can_claim() {
            let label = msg!(context: "button of a puzzle", "It can’t be done");
            let class = hint_class(HintTarget::Claim);
            actions.push(button(label, class, PuzzleSession::claim));
        }
    }
    actions
}

/// The promise's status indicator: its CSS class, its sign, and its state for screen readers.
fn lamp(session: &PuzzleSession) -> (&'static str, &'static str, &'static str) {
    if session.game().position().is_won {
        let state = tr!(context: "before the name of a promise", "Broken:");
        ("lamp broken lit", "✗", state)
    } else if session.grade().is_none() && !session.has_promise_held() {
        let state = tr!(context: "before the name of a promise", "To break:");
        ("lamp", "–", state)
    } else {
        let state = tr!(context: "before the name of a promise", "Kept:");
        ("lamp kept", "✓", state)
    }
}

#[component]
fn PuzzleGame(props: &Props) -> Html {
    let redraw = use_force_update();
    let area = use_node_ref();
    let size = use_size(&area, |_is_visible| {});
    let was_pressed = use_mut_ref(|| false);
    let change = {
        let (session, redraw) = (props.session.clone(), redraw.clone());
        let was_pressed = was_pressed.clone();
        Callback::from(move |change: Rc<dyn Fn(&mut PuzzleSession)>| {
            change(&mut session.borrow_mut());
            save_in_url(&session.borrow());
            was_pressed.replace(true);
            redraw.force_update();
        })
    };
    use_search(&props.session, redraw);
    use_focus(was_pressed);

    let mut session = props.session.borrow_mut();
    let (grade, pointed) = (session.grade(), session.hint_target());
    let played = session.game().played().len();
    let address = routing::synced_url();
    let level = LEVELS.iter().position(|level| is_level(&address, level));
    let previous_level = note::use_level_before(if routing::is_embedded() { None } else { level });
    let grades = use_memo(session.earned_grade(), |grade| store_grade(level, *grade));
    let (grades, is_saved) = (*grades).clone();
    use_effect_with(session.earned_grade().is_some(), move |is_solved| {
        if *is_solved {
            post_event(&HostEvent::solved(played));
        }
    });

    let on_move = change
        .reform(|chosen| Rc::new(move |session: &mut PuzzleSession| session.play(chosen)) as _);
    let on_reason = change.reform(|index| {
        Rc::new(move |session: &mut PuzzleSession| session.choose_reason(index)) as _
    });
    let has_reasons = !session.reasons().is_empty();
    let board = (size.0 > 0.0).then(|| session.board(size).clone());
    let board_view = board.as_ref().map(|board| {
        let on_move = (grade.is_none() && !has_reasons).then_some(&on_move);
        board::view(board, played, pointed, on_move)
    });
    let is_last = level == Some(LEVELS.len() - 1) && !routing::is_embedded();
    let actions = actions(&session, &change, level, is_last);
    let (headline, line) = session.caption();
    let (lamp, sign, state) = lamp(&session);
    html! {
        <main class={classes!("puzzle", grade.map(|_| "solved"))} tabindex="-1" data-moves={played.to_string()}>
            <div class="task">
                <div class="caption" role="status">
                    <h2>{ headline }if grade == Some(Grade::Star) { <span class="star" role="img" aria-label={tr!(context: "reward", "A star")}>{ " ★" }</span> }</h2>
                    <p><Prose text={line}/></p>
                    if !is_saved && !routing::is_embedded() { <p class="refused">{ progress_not_saved_message() }</p> }
                    if grade.is_none() && !has_reasons { { note::delivery_rule(session.game(), previous_level.as_deref()) } }
                </div>
                <span class={lamp}><i aria-hidden="true">{ sign }</i><small class="unseen">{ state }{ " " }</small><Prose text={tr(session.game().puzzle().promise.title())}/></span>
            </div>
            <div class="stage" ref={area} data-stage-ready={board_view.is_some().then_some("")}>{ board_view }</div>
            if has_reasons { { note::reasons(&session, &on_reason) } }
            { note::view(&session, board.as_ref(), previous_level.as_deref(), is_last) }
            <div class="actions">{ for actions }</div>
            if !routing::is_embedded() { { level_links(level, &grades) } }
        </main>
    }
}

/// Keeps the keyboard's focus in the puzzle, since a move may remove the button that had it.
#[hook]
fn use_focus(was_pressed: Rc<RefCell<bool>>) {
    let is_lost = || platform::focused_element().is_none_or(|element| element.tag_name() == "BODY");
    use_effect(move || {
        if was_pressed.take() && is_lost() {
            platform::focus_on(FOCUS_FALLBACK_SELECTOR);
        }
    });
    // So Tab leads to the first move, and not through the bar.
    use_effect_with((), move |()| {
        if is_lost() && !platform::is_framed() {
            platform::focus_on(".puzzle");
        }
    });
}

/// Writes the moves into the URL, unless that already leads elsewhere, and notifies the page that embeds this one.
fn save_in_url(session: &PuzzleSession) {
    if routing::is_url_in_sync() {
        platform::replace_fragment(&session.save_to(&routing::synced_url()));
        routing::mark_url_in_sync();
        let (address, seed) = (
            routing::synced_url().to_string(),
            session.game().position().run.seed(),
        );
        post_event(&HostEvent::Changed { address, seed });
    }
}

/// Whether an address names a level, and changes nothing in it.
fn is_level(address: &Fragment, level: &str) -> bool {
    address.name() == level && address.param("set").is_none()
}

/// Stores the grade of a level. Returns the grades of all levels as text, and whether the browser has stored them.
fn store_grade(level: Option<usize>, grade: Option<Grade>) -> (String, bool) {
    let grades = platform::load(platform::SOLVED_PUZZLES_KEY).unwrap_or_default();
    let Some((level, grade)) = level.zip(grade) else {
        return (grades, true);
    };
    let grades = levels::with_grade(&grades, LEVELS[level], grade);
    let is_saved = platform::store(platform::SOLVED_PUZZLES_KEY, &grades);
    (grades, is_saved)
}

/// Lets the search work between the frames, so that a hint is usually known before anybody asks.
#[hook]
fn use_search(session: &Rc<RefCell<PuzzleSession>>, redraw: UseForceUpdateHandle) {
    let session = session.clone();
    use_effect(move || {
        let is_thinking = session.borrow().has_pending_work();
        let thinking = is_thinking.then(|| {
            Interval::new(0, move || {
                let until = platform::now_ms() + SEARCH_SLICE_MS;
                while session.borrow().has_pending_work() {
                    if platform::now_ms() > until {
                        return;
                    }
                    session.borrow_mut().advance_search(SEARCH_STEP_STATES);
                }
                redraw.force_update();
            })
        });
        move || drop(thinking)
    });
}

/// A link to each level, with its grade.
fn level_links(current_level: Option<usize>, grades: &str) -> Html {
    let link = |(index, level): (usize, &&str)| {
        let number = index + 1;
        let (class, sign, label) = match levels::grade_of(grades, level) {
            None => (None, "", tr!(context: "of a game", "Level {number}")),
            Some(Grade::Solved) => (Some("done"), "✓", tr!("Level {number}, solved")),
            Some(Grade::Star) => (Some("done"), "★", tr!("Level {number}, solved with a star")),
        };
        let current = (current_level == Some(index)).then_some("page");
        html! {
            <a {class} href={format!("#{level}")} aria-current={current} aria-label={label}>
                { number }<i>{ sign }</i>
            </a>
        }
    };
    html! { <nav class="levels" aria-label={tr!(context: "of a game", "Levels")}>{ for LEVELS.iter().enumerate().map(link) }</nav> }
}
