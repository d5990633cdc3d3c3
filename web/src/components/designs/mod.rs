//! “Compare”: designs in one world. A row has the results of many runs of one design.

mod charts;
mod folds;
mod rows;
mod runs;
mod world;

use std::sync::Arc;

use app_logic::edit::story;
use app_logic::links::address::Address;
use app_logic::links::visit::REAL_SYSTEMS;
use app_logic::store::Intent;
use app_logic::survey::{Design, Lab, Line, Unfolded};
use replication::promise::Promise;
use replication::scenario::Scenario;
use replication::scenario::presets::presets;
use scene::survey::scoreboard;
use text::language::{sentences, untranslated};
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::routing::{self, write_url};
use crate::app::url_writer;
use crate::components::results::caveat;
use crate::platform;
use crate::platform::files;
use crate::workers::pool::with_lab;
use runs::{RunsState, use_runs};

/// The row that the panel changes.
const EDITED_ROW: &str = ".design-row[aria-current]";

/// The way in which the controls of this page change the lab.
#[derive(Clone)]
struct LabHandle {
    app: AppContext,
    redraw: UseForceUpdateHandle,
}

impl LabHandle {
    /// Changes the lab, and has the store and the page follow.
    fn change(&self, change: impl FnOnce(&mut Lab)) {
        with_lab(change);
        open_current(&self.app);
        self.redraw.force_update();
    }

    /// The same for a change that can be refused. Then the visitor reads why.
    fn attempt(&self, change: impl FnOnce(&mut Lab) -> Result<(), String>) {
        let mut refused = None;
        self.change(|lab| refused = change(lab).err());
        if let Some(why) = refused {
            self.app.show_error(why);
        }
    }

    /// A callback that changes the lab for any event.
    fn does<E>(&self, change: impl Fn(&mut Lab) + 'static) -> Callback<E> {
        let handle = self.clone();
        Callback::from(move |_| handle.change(&change))
    }
}

/// The world, the table, and what opens below it. All are updated while the runs are made.
#[component]
pub fn Designs(props: &AppProps) -> Html {
    let app = &props.app;
    let handle = LabHandle {
        app: app.clone(),
        redraw: use_force_update(),
    };
    let presets = use_memo((), |()| presets());
    let menu = use_state_eq(|| None);
    use_lines(app);
    let work = use_runs(&handle.redraw);
    let address = use_address(app, *work == RunsState::Going);
    // On a phone, the panel leaves room for few rows.
    let edited = app.store().panel.map(|_| with_lab(|lab| lab.current()));
    use_effect_with(edited, |_| {
        let row = platform::document().and_then(|it| it.query_selector(EDITED_ROW).ok()?);
        row.iter().for_each(platform::bring_into_sight);
    });
    use_reveal(".design-row .changes", *menu);
    let unfolded = with_lab(|lab| lab.unfolded);
    use_reveal(".designs .figure-tools", unfolded.figures.then_some(0));
    use_reveal(".designs .assumed li", unfolded.assumptions.then_some(0));
    // What a change in the panel has done besides. That a new run begins goes without saying here.
    let notice = &app.store().notice;
    // That a run has restarted is no news on this page.
    let notice = notice
        .text()
        .filter(|_| !notice.details.is_empty() && app.store().panel.is_some());
    let add = {
        let handle = handle.clone();
        Callback::from(move |_: MouseEvent| {
            handle.attempt(Lab::add);
            if !with_lab(|lab| lab.has_room()) {
                platform::focus_on(".designs .opener");
            }
        })
    };
    let accept = {
        let handle = handle.clone();
        Callback::from(move |_: MouseEvent| {
            // This button disappears.
            platform::focus_on(".designs .opener");
            handle.attempt(Lab::accept_offer);
        })
    };
    with_lab(|lab| {
        let surveys = Vec::from_iter(lab.lines().iter().map(|line| &line.survey));
        let names = Vec::from_iter(lab.lines().iter().map(|line| &*line.label));
        let board = scoreboard(&surveys, &names, &lab.unsure());
        let mut caveats = Vec::new();
        for caveat in lab.lines().iter().map(|line| line.caveat.as_deref()) {
            if !caveats.contains(&caveat) {
                caveats.push(caveat);
            }
        }
        let unfolds = |name: &'static str, fold: fn(&mut Unfolded) -> &mut bool| {
            let is_open = *fold(&mut { lab.unfolded });
            let onclick = handle.does(move |lab| *fold(&mut lab.unfolded) = !is_open);
            html! { <button type="button" class="opener" aria-expanded={is_open.to_string()} {onclick}>{ name }</button> }
        };
        html! {
            <section class="designs" aria-label={tr!(context: "name of a page", "Compare")}>
                { world::controls(lab, &handle) }
                <div class="comparison">
                    <div class="finding">
                        <h2>{ &board.headline }</h2>
                        if lab.has_other_worlds() {
                            { world::differences(&handle) }
                        } else if lab.is_fault_late() {
                            <p class="caveat">{ tr!("The fault comes late in this story: nobody reads or writes after it.") }</p>
                        } else {
                            <p>{ &board.price }</p>
                        }
                    </div>
                    { rows::table(lab, &board, &presets, &menu, &handle) }
                    <div class="below">
                        if let Some(Design { label, .. }) = lab.offered() {
                            <button type="button" class="add-own" onclick={accept}>{ tr!("+ Add “{name}”", name = label) }</button>
                        }
                        if lab.has_room() { <button type="button" onclick={add}>{ tr!("+ Add a design") }</button> }
                        if lab.is_own() { <a class="start-again" href={format!("#compare?often={REAL_SYSTEMS}")} onclick={|_| routing::forget_table_url()}>{ tr!("Start again") }</a> }
                        { unfolds(tr!("Curves and all figures"), |it| &mut it.figures) }
                        { unfolds(tr!("What this assumes"), |it| &mut it.assumptions) }
                        { runs::controls(lab, &work) }
                    </div>
                    { for caveats.into_iter().map(caveat::paragraph) }
                    if let Some(notice) = notice { <p role="status">{ notice }</p> }
                    if lab.unfolded.figures { { folds::figures(lab, &surveys, &handle) } }
                    { folds::assumed(lab, &surveys, app) }
                    <a class="address" href={address}>{ tr!("Open this comparison at {address} (in a PDF, click here)", address = platform::site()) }</a>
                </div>
            </section>
        }
    })
}

/// Scrolls to what the visitor has just opened, because it may be below the window. `opened` says which one is open.
#[hook]
fn use_reveal(selector: &'static str, opened: Option<usize>) {
    let is_first_render = use_mut_ref(|| true).replace(false);
    use_effect_with(opened, move |opened| {
        if opened.is_some() && !is_first_render {
            let element =
                platform::document().and_then(|page| page.query_selector(selector).ok()?);
            element.iter().for_each(platform::bring_into_sight);
        }
    });
}

/// Has the lab begin with what the visitor comes with: a link, or a run. From then on, it follows the panel.
#[hook]
fn use_lines(app: &AppContext) {
    let is_new = use_mut_ref(|| true).replace(false);
    let run = Arc::clone(&app.store().scenario);
    let requested = url_writer::take_requested_survey();
    let arrive = |lab: &mut Lab| lab.arrive(&run, Design::of(&app.store()));
    let opened = with_lab(|lab| match requested.as_deref() {
        None if !is_new => {
            lab.follow(&run);
            Ok(())
        }
        None | Some("") => {
            arrive(lab);
            Ok(())
        }
        Some(REAL_SYSTEMS) => lab.open_real_systems(&run),
        Some(link) => lab.open_link(link, &run),
    });
    match opened {
        Ok(()) if requested.is_none() => {}
        Ok(()) => {
            if let Some(arrival) = routing::take_table_arrival() {
                with_lab(|lab| lab.welcome(arrival.is_own, arrival.left_run.as_deref()));
            }
        }
        Err(why) => {
            with_lab(arrive);
            app.show_error(sentences(&[
                tr!("This link is damaged, so only one of its designs opens."),
                &tr!("The problem: {why}.", why = untranslated(&why)),
            ]));
        }
    }
    open_current(app);
}

/// Gives the store the settings of the current design, for the panel and for the address. Like the steps of a slider, such
/// changes in a row make only one branch.
fn open_current(app: &AppContext) {
    let Some(settings) = with_lab(Lab::for_store) else {
        return;
    };
    app.open(story::select_design(
        &app.store(),
        Scenario::clone(&settings),
    ));
}

/// Has the page's address follow the lab. Returns the whole address: on paper nobody sees the browser's address bar.
#[hook]
fn use_address(app: &AppContext, is_going: bool) -> String {
    let (link, current, is_table, is_own) = with_lab(|lab| {
        files::set_surveyed(lab.with_fault());
        let (lines, link) = (lab.lines(), lab.to_link(is_going));
        (link, lines[lab.current()].id, lines.len() > 1, lab.is_own())
    });
    url_writer::set_survey_parameter(&link);
    // In a PDF, a link to the very page that was printed would lead nowhere. So this one differs in its query.
    let site = platform::site();
    let query = if site.contains('?') { '&' } else { '?' };
    let address = url_writer::current_address(app, true);
    let table = Address {
        theme: None,
        language: None,
        ..address.clone()
    };
    let address = format!("{site}{query}print#{address}");
    let app = app.clone();
    use_effect_with((link, current, is_own), move |_| {
        write_url(&app);
        if is_table {
            routing::save_table_url(&table.fragment(), is_own);
        }
    });
    address
}

/// Opens a run that serves as an example, where it breaks this promise. The browser's button “Back” leads here again.
pub fn show(
    app: &AppContext,
    line: &Line,
    seed: u64,
    promise: Option<Promise>,
) -> Callback<MouseEvent> {
    let (scenario, name) = (Arc::clone(&line.scenario), line.label.clone());
    app.callback(move |app| {
        // The address may not name the newest runs yet.
        write_url(app);
        app.show_example(&scenario, seed, promise);
        let remark =
            tr!("This is a run of “{name}”. “Compare” in the menu leads back to your table.");
        (app.player()).after_search(app.callback(move |app| {
            write_url(app);
            app.dispatch(Intent::ShowRemark(remark.clone()));
        }));
    })
}
