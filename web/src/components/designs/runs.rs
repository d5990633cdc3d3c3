//! Making the runs of all designs: starting, stopping, and how many there are.

use std::rc::Rc;

use app_logic::survey::Lab;
use text::tr;
use yew::prelude::*;

use crate::workers::pool::{WorkerPool, with_lab};

/// The state of the work.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum RunsState {
    /// Workers are making runs.
    Going,
    /// The visitor has stopped them.
    Stopped,
    /// All runs that were asked for are made.
    Done,
    /// A worker did not answer.
    Failed,
}

/// Has workers make the runs while the work goes on. It goes on again after each change of a design.
#[hook]
pub fn use_runs(redraw: &UseForceUpdateHandle) -> UseStateHandle<RunsState> {
    let work = use_state_eq(|| RunsState::Going);
    let pool = use_mut_ref(|| None::<Rc<WorkerPool>>);
    let is_going = *work == RunsState::Going;
    // This can't be left to the effect. Yew draws new results first, and on a slow machine there always are some.
    if !is_going {
        pool.take();
    }
    {
        let (work, redraw) = (work.clone(), redraw.clone());
        use_effect(move || {
            if !is_going {
                return;
            }
            let (made, of) = with_lab(|lab| lab.progress());
            if made == of {
                return work.set(RunsState::Done);
            }
            if let Some(pool) = &*pool.borrow() {
                return pool.wake();
            }
            let state = work.setter();
            let tell = Callback::from(move |goes_on| {
                let (made, of) = with_lab(|lab| lab.progress());
                match goes_on {
                    false if made < of => state.set(RunsState::Failed),
                    false => state.set(RunsState::Done),
                    true => {}
                }
                redraw.force_update();
            });
            match WorkerPool::hire(tell) {
                Some(hired) => _ = pool.replace(Some(hired)),
                None => work.set(RunsState::Failed),
            }
        });
    }
    let newest = with_lab(|lab| lab.lines().iter().map(|line| line.id).max());
    // Nor can this: a late effect would undo the visitor's Stop.
    if use_mut_ref(|| newest).replace(newest) != newest {
        work.set(RunsState::Going);
    }
    work
}

/// How many runs are made, and the button that stops them or makes more.
pub fn controls(lab: &Lab, work: &UseStateHandle<RunsState>) -> Html {
    let toggle = {
        let work = work.clone();
        Callback::from(move |_: MouseEvent| {
            if *work == RunsState::Done {
                with_lab(|lab| lab.run_all());
            }
            work.set(match *work {
                RunsState::Going => RunsState::Stopped,
                _ => RunsState::Going,
            });
        })
    };
    let go = match **work {
        RunsState::Going => Some(tr!(context: "button", "Stop")),
        RunsState::Done => lab.has_more().then_some(tr!("More runs")),
        _ => Some(tr!(context: "button", "Go on")),
    };
    let (made, of) = lab.progress();
    let runs = lab.status(**work == RunsState::Going);
    let status = match **work {
        RunsState::Failed => {
            tr!("{runs}. Then a part of the program did not answer. Try again.")
        }
        _ => runs,
    };
    html! {
        <div class="runs-made">
            if **work != RunsState::Done {
                <progress max={of.to_string()} value={made.to_string()} aria-label={tr!("Runs made")}></progress>
            }
            // While it counts, the number changes faster than anybody can hear it.
            <span role={(**work != RunsState::Going).then_some("status")}>{ status }</span>
            if let Some(go) = go { <button type="button" onclick={toggle}>{ go }</button> }
        </div>
    }
}
