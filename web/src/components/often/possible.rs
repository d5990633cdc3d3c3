//! “Which results are possible?”: the values that reads can return, and that replicas can end with, under the current settings.
//!
//! A worker finds them by trying every order of events. Each result is a table row, and a click opens a run that produces it.
//! A cell shows each value as a coloured *chip*. The `Subject` is the scenario that is analysed.

use std::cell::RefCell;
use std::rc::Rc;

use app_logic::searches::results::{Chip, PossibleResults, ResultRow, ResultTable};
use text::language::{joined, tr_name};
use text::tr;
use yew::prelude::*;

use super::{Subject, SubjectProps};
use crate::workers::requests::ListResults;
use crate::workers::worker::Worker;

#[derive(Default)]
struct Search {
    /// The results so far.
    listed: Option<Rc<PossibleResults>>,
    /// If this is dropped, the worker stops at once.
    worker: Option<Worker>,
    /// Whether the worker did not answer.
    has_failed: bool,
}

impl Search {
    /// Requests a step of the search: the first one for a scenario's JSON, or the next one if `document` is empty.
    fn request(&mut self, document: String) {
        let request = ListResults { document };
        if let Some(worker) = &self.worker
            && worker.send(&request).is_err()
        {
            self.worker = None;
        }
        self.has_failed = self.worker.is_none();
    }

    fn receive(&mut self, listed: Option<PossibleResults>) {
        self.has_failed = listed.is_none();
        match &listed {
            Some(listed) if !listed.is_over => self.request(String::new()),
            _ => self.worker = None,
        }
        self.listed = listed.map(Rc::new);
    }
}

/// A collapsible section with a button that starts or stops the search, and the results once it has finished.
#[component]
pub fn PossibleResultsView(props: &SubjectProps) -> Html {
    let rerender = use_force_update();
    let search = use_memo(props.subject.clone(), |_| RefCell::<Search>::default());
    let onclick = {
        let (search, scenario) = (search.clone(), props.subject.scenario.clone());
        Callback::from(move |_: MouseEvent| {
            // Taking the state resets it, which stops a running search.
            let was_running = search.take().worker.is_some();
            if !was_running {
                let on_reply = {
                    let (search, rerender) = (Rc::downgrade(&search), rerender.clone());
                    let scenario = scenario.clone();
                    Callback::from(move |mut listed: Option<PossibleResults>| {
                        if let Some(listed) = &mut listed {
                            listed.translate(&scenario.names);
                        }
                        if let Some(search) = search.upgrade() {
                            search.borrow_mut().receive(listed);
                            rerender.force_update();
                        }
                    })
                };
                let mut search = search.borrow_mut();
                search.worker = Worker::spawn::<ListResults>(on_reply);
                search.request(scenario.document.to_string());
            }
            rerender.force_update();
        })
    };
    let search = search.borrow();
    let is_listing = search.worker.is_some();
    let finished = search.listed.as_ref().filter(|listed| listed.is_over);
    html! {
        <details class="possible" aria-label={tr!("Which results are possible?")}>
            <summary>{ tr!("Which results are possible?") }</summary>
            <div class="row">
                <button type="button" {onclick}>{ if is_listing { tr!("Stop listing") } else { tr!("List them") } }</button>
                <span role="status">
                    if is_listing { { tr!("Trying every order of events…") } }
                    if search.has_failed { { tr!("A part of the program did not answer. Try again.") } }
                    if let Some(listed) = finished {
                        if listed.is_complete {
                            <b class="complete"><span aria-hidden="true">{ "✓ " }</span>{ tr!(context: "a list", "Complete") }</b>
                        } else {
                            <b class="partial"><span aria-hidden="true">{ "… " }</span>{ tr!(context: "a list", "Not complete") }</b>
                        }
                    }
                </span>
            </div>
            if let Some(listed) = finished {
                { table(tr!("The reads can return"), listed, |listed| &listed.reads, &props.subject) }
                { table(tr!("The final values can be"), listed, |listed| &listed.finals, &props.subject) }
            }
            if let Some(listed) = &search.listed {
                <p>
                    if listed.has_stand_ins { { tr!("These clients do too much for a search, so {alice} writes once and {bob} reads twice.", alice = tr_name("Alice"), bob = tr_name("Bob")) }{ " " } }
                    // `says` tells whether the tables are complete, or else, in English, why there can be none.
                    if listed.is_refused() { <span lang="en">{ &listed.says }</span> } else { { &listed.says } }
                </p>
            }
        </details>
    }
}

fn table(
    title: &'static str,
    listed: &Rc<PossibleResults>,
    select_table: fn(&PossibleResults) -> &ResultTable,
    subject: &Subject,
) -> Html {
    let ResultTable { columns, rows } = select_table(listed);
    let row = |(index, row): (usize, &ResultRow)| {
        let (listed, subject) = (Rc::clone(listed), subject.clone());
        // A click on the button reaches its row too.
        let onclick = Callback::from(move |_| {
            if let Some((scenario, at)) = select_table(&listed).rows[index].run() {
                subject.open_example(&scenario, scenario.seed);
                subject.app.pause_at(at);
            }
        });
        let cells = row
            .cells
            .iter()
            .map(|cell| Vec::from_iter(cell.iter().map(|chip| &*chip.text)).join(" ≠ "));
        let values = joined(&Vec::from_iter(cells), &|a, b| tr!("{a}, {b}"));
        let label = tr!("Show a run. {title}: {values}");
        html! {
            <tr {onclick}>
                { for row.cells.iter().map(|cell| html! { <td>{ chips(cell) }</td> }) }
                <td><button type="button" class="link" aria-label={label}>{ tr!(context: "button", "Show") }</button></td>
            </tr>
        }
    };
    let column = |(client, key): &(String, String)| {
        html! { <th scope="col">if !client.is_empty() { <bdi>{ client }</bdi>{ " " } }<small><bdi>{ key }</bdi></small></th> }
    };
    html! {
        if !rows.is_empty() {
            <div class="scrolls">
                <table>
                    <caption>{ title }</caption>
                    <thead><tr>{ for columns.iter().map(column) }<td/></tr></thead>
                    <tbody>{ for rows.iter().enumerate().map(row) }</tbody>
                </table>
            </div>
        }
    }
}

fn chips(cell: &[Chip]) -> Html {
    let chip = |(index, chip): (usize, &Chip)| {
        html! {
            <>
                if index > 0 { { " ≠ " } }
                <bdi class={format!("value v{}", chip.colour)}>{ &chip.text }</bdi>
            </>
        }
    };
    html! {
        <>
            { for cell.iter().enumerate().map(chip) }
            if cell.len() > 1 { { " " }<small>{ tr!("copies differ") }</small> }
        </>
    }
}
