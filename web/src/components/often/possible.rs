//! "Which results are possible?": a row of values for each result of the present settings. A click opens its run.

use std::cell::RefCell;
use std::rc::Rc;

use app_logic::searches::results::{Chip, Listed, ResultRow, ResultTable};
use text::language::{joined, name};
use text::tr;
use yew::prelude::*;

use super::{Subject, SubjectProps};
use crate::workers::requests::ListResults;
use crate::workers::worker::Worker;

#[derive(Default)]
struct Work {
    listed: Option<Rc<Listed>>,
    /// If this is dropped, the worker stops at once.
    worker: Option<Worker>,
    /// Whether the worker did not answer.
    has_failed: bool,
}

impl Work {
    /// Asks for a piece of the search: the first one of a document, or else the next one.
    fn ask(&mut self, document: String) {
        let request = ListResults { document };
        self.worker.take_if(|worker| worker.send(&request).is_err());
        self.has_failed = self.worker.is_none();
    }

    fn hear(&mut self, listed: Option<Listed>) {
        self.has_failed = listed.is_none();
        match &listed {
            Some(listed) if !listed.is_over => self.ask(String::new()),
            _ => self.worker = None,
        }
        self.listed = listed.map(Rc::new);
    }
}

/// A fold with a button, and the results once they are listed.
#[component]
pub fn Possible(props: &SubjectProps) -> Html {
    let redraw = use_force_update();
    let work = use_memo(props.subject.clone(), |_| RefCell::<Work>::default());
    let onclick = {
        let (work, scenario) = (work.clone(), props.subject.scenario.clone());
        Callback::from(move |_: MouseEvent| {
            if work.take().worker.is_none() {
                let heard = {
                    let (work, redraw) = (Rc::downgrade(&work), redraw.clone());
                    let scenario = scenario.clone();
                    Callback::from(move |mut listed: Option<Listed>| {
                        if let Some(listed) = &mut listed {
                            listed.translate(&scenario.names);
                        }
                        if let Some(work) = work.upgrade() {
                            work.borrow_mut().hear(listed);
                            redraw.force_update();
                        }
                    })
                };
                let mut work = work.borrow_mut();
                work.worker = Worker::spawn::<ListResults>(heard);
                work.ask(scenario.document.to_string());
            }
            redraw.force_update();
        })
    };
    let work = work.borrow();
    let is_listing = work.worker.is_some();
    let over = work.listed.as_ref().filter(|listed| listed.is_over);
    html! {
        <details class="possible" aria-label={tr!("Which results are possible?")}>
            <summary>{ tr!("Which results are possible?") }</summary>
            <div class="row">
                <button type="button" {onclick}>{ if is_listing { tr!("Stop listing") } else { tr!("List them") } }</button>
                <span role="status">
                    if is_listing { { tr!("Trying every order of events…") } }
                    if work.has_failed { { tr!("A part of the program did not answer. Try again.") } }
                    if let Some(listed) = over {
                        if listed.is_complete {
                            <b class="complete"><span aria-hidden="true">{ "✓ " }</span>{ tr!(context: "a list", "Complete") }</b>
                        } else {
                            <b class="partial"><span aria-hidden="true">{ "… " }</span>{ tr!(context: "a list", "Not complete") }</b>
                        }
                    }
                </span>
            </div>
            if let Some(listed) = over {
                { table(tr!("The reads can return"), listed, |it| &it.reads, &props.subject) }
                { table(tr!("The final values can be"), listed, |it| &it.finals, &props.subject) }
            }
            if let Some(listed) = &work.listed {
                <p>
                    if listed.has_stand_ins { { tr!("These clients do too much for a search, so {alice} writes once and {bob} reads twice.", alice = name("Alice"), bob = name("Bob")) }{ " " } }
                    if listed.is_refused() { <span lang="en">{ &listed.says }</span> } else { { &listed.says } }
                </p>
            }
        </details>
    }
}

fn table(
    title: &'static str,
    listed: &Rc<Listed>,
    of: fn(&Listed) -> &ResultTable,
    subject: &Subject,
) -> Html {
    let ResultTable { columns, rows } = of(listed);
    let row = |(place, row): (usize, &ResultRow)| {
        let (listed, subject) = (Rc::clone(listed), subject.clone());
        // A click on the button reaches its row too.
        let onclick = Callback::from(move |_| {
            if let Some((scenario, at)) = of(&listed).rows[place].run() {
                subject.show(&scenario, scenario.seed);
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
    let column = |(who, key): &(String, String)| {
        html! { <th scope="col">if !who.is_empty() { <bdi>{ who }</bdi>{ " " } }<small><bdi>{ key }</bdi></small></th> }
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
    let chip = |(place, chip): (usize, &Chip)| {
        html! {
            <>
                if place > 0 { { " ≠ " } }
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
