//! Starts and stops the workers that run the Compare page's designs under many seeds, and shows their progress.
//!
//! A *design* is a replication configuration. The *lab* is the page's global model, which holds the designs and their results.

use std::rc::Rc;

use app_logic::survey::DesignTable;
use text::tr;
use yew::prelude::*;

use crate::workers::pool::{WorkerPool, with_lab};

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum RunsState {
    /// Workers are making runs.
    Running,
    /// The user has stopped them.
    Stopped,
    /// All runs that were asked for are made.
    Done,
    /// A worker did not answer.
    Failed,
}

/// Keeps a worker pool busy while the state is `Running`. Each change of a design returns the state to `Running`.
#[hook]
pub fn use_runs(rerender: &UseForceUpdateHandle) -> UseStateHandle<RunsState> {
    let runs_state = use_state_eq(|| RunsState::Running);
    let pool = use_mut_ref(|| None::<Rc<WorkerPool>>);
    let is_running = *runs_state == RunsState::Running;
    // Dropping the pool stops the workers. That must happen during the render: Yew runs effects only when no render is pending,
    // and on a slow machine new results would keep one pending.
    if !is_running {
        pool.take();
    }
    {
        let (runs_state, rerender) = (runs_state.clone(), rerender.clone());
        use_effect(move || {
            if !is_running {
                return;
            }
            let (done, total) = with_lab(|lab| lab.progress());
            if done == total {
                return runs_state.set(RunsState::Done);
            }
            if let Some(pool) = &*pool.borrow() {
                return pool.wake();
            }
            let state = runs_state.setter();
            let on_report = Callback::from(move |continues: bool| {
                let (done, total) = with_lab(|lab| lab.progress());
                if !continues && done < total {
                    state.set(RunsState::Failed);
                } else if !continues {
                    state.set(RunsState::Done);
                }
                rerender.force_update();
            });
            match WorkerPool::spawn(on_report) {
                Some(started) => _ = pool.replace(Some(started)),
                None => runs_state.set(RunsState::Failed),
            }
        });
    }
    let newest_design = with_lab(|lab| lab.rows().iter().map(|design| design.id).max());
    // A changed design has a new ID. This is not checked in an effect, which could run late and undo the user's Stop.
    let newest_at_last_render = use_mut_ref(|| newest_design).replace(newest_design);
    if newest_at_last_render != newest_design {
        runs_state.set(RunsState::Running);
    }
    runs_state
}

/// The progress of the runs, and the button that stops them or makes more.
pub fn controls(lab: &DesignTable, runs_state: &UseStateHandle<RunsState>) -> Html {
    let toggle = {
        let runs_state = runs_state.clone();
        Callback::from(move |_: MouseEvent| {
            if *runs_state == RunsState::Done {
                with_lab(|lab| lab.request_all_seeds());
            }
            runs_state.set(match *runs_state {
                RunsState::Running => RunsState::Stopped,
                _ => RunsState::Running,
            });
        })
    };
    let button_label = match **runs_state {
        RunsState::Running => Some(tr!(context: "button", "Stop")),
        RunsState::Done => lab.can_run_more().then_some(tr!("More runs")),
        _ => Some(tr!(context: "button", "Go on")),
    };
    let (done, total) = lab.progress();
    let runs = lab.status(**runs_state == RunsState::Running);
    let status = match **runs_state {
        RunsState::Failed => {
            tr!("{runs}. Then a part of the program did not answer. Try again.")
        }
        _ => runs,
    };
    html! {
        <div class="runs-made">
            if **runs_state != RunsState::Done {
                <progress max={total.to_string()} value={done.to_string()} aria-label={tr!("Runs made")}></progress>
            }
            // While runs are made, the number changes faster than a screen reader can speak it.
            <span role={(**runs_state != RunsState::Running).then_some("status")}>{ status }</span>
            if let Some(button_label) = button_label { <button type="button" onclick={toggle}>{ button_label }</button> }
        </div>
    }
}
