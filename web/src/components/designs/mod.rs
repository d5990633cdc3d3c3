//! The Compare page: a table of designs (replication configurations), each with statistics over many runs.
//!
//! All designs share one *world*: the same lag, traffic and fault. The *lab* is the page's model: a global [`DesignTable`],
//! which `with_lab` gives access to. The store holds the current design's scenario, so that the Settings panel can edit it.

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
use app_logic::survey::{Design, DesignRow, DesignTable, ExpandedSections};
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

/// Selects the row that the Settings panel edits.
const EDITED_ROW: &str = ".design-row[aria-current]";

/// The handle through which this page's controls change the lab.
#[derive(Clone)]
struct LabHandle {
    app: AppContext,
    rerender: UseForceUpdateHandle,
}

impl LabHandle {
    /// Changes the lab, updates the store, and renders the page again.
    fn change(&self, change: impl FnOnce(&mut DesignTable)) {
        with_lab(change);
        open_current_design(&self.app);
        self.rerender.force_update();
    }

    /// Applies a change that can be rejected, and shows its error if it is.
    fn try_change(&self, change: impl FnOnce(&mut DesignTable) -> Result<(), String>) {
        let mut refusal = None;
        self.change(|lab| refusal = change(lab).err());
        if let Some(why) = refusal {
            self.app.show_error(why);
        }
    }

    /// A callback that changes the lab for any event.
    fn callback<E>(&self, change: impl Fn(&mut DesignTable) + 'static) -> Callback<E> {
        let handle = self.clone();
        Callback::from(move |_| handle.change(&change))
    }
}

/// The world's controls, the table, and the sections below it. All are updated while workers make the runs.
#[component]
pub fn Designs(props: &AppProps) -> Html {
    let app = &props.app;
    let handle = LabHandle {
        app: app.clone(),
        rerender: use_force_update(),
    };
    let presets = use_memo((), |()| presets());
    let open_menu = use_state_eq(|| None);
    use_lab_sync(app);
    let runs_state = use_runs(&handle.rerender);
    let address = use_url_sync(app, *runs_state == RunsState::Running);
    // Keeps the edited row in view, because on a phone the Settings panel leaves room for few rows.
    let edited_row = app.store().panel.map(|_| with_lab(|lab| lab.current()));
    use_effect_with(edited_row, |_| {
        let row = platform::document().and_then(|page| page.query_selector(EDITED_ROW).ok()?);
        row.iter().for_each(platform::scroll_into_view);
    });
    // Scrolls to a menu or a section when it opens. The number says which one is open, so it is 0 where there is only one.
    use_reveal(".design-row .changes", *open_menu);
    let unfolded = with_lab(|lab| lab.expanded);
    use_reveal(".designs .figure-tools", unfolded.figures.then_some(0));
    use_reveal(".designs .assumed li", unfolded.assumptions.then_some(0));
    // Only the side effects of a change in the panel are reported. That a run has restarted is no news on this page.
    let notice = &app.store().notice;
    let has_side_effects = !notice.details.is_empty() && app.store().panel.is_some();
    let notice = has_side_effects.then(|| notice.text()).flatten();
    let on_add = {
        let handle = handle.clone();
        Callback::from(move |_: MouseEvent| {
            handle.try_change(DesignTable::add_real_system);
            if !with_lab(|lab| lab.has_room()) {
                platform::focus_on(".designs .opener");
            }
        })
    };
    let on_accept = {
        let handle = handle.clone();
        Callback::from(move |_: MouseEvent| {
            // This button disappears.
            platform::focus_on(".designs .opener");
            handle.try_change(DesignTable::accept_offer);
        })
    };
    with_lab(|lab| {
        let surveys = Vec::from_iter(lab.rows().iter().map(|design| &design.survey));
        let names = Vec::from_iter(lab.rows().iter().map(|design| &*design.label));
        // The headline, and the main results of each design.
        let board = scoreboard(&surveys, &names, &lab.unsure_promises());
        let mut caveats = Vec::new();
        for caveat in lab.rows().iter().map(|design| design.caveat.as_deref()) {
            if !caveats.contains(&caveat) {
                caveats.push(caveat);
            }
        }
        let section_toggle = |name: &'static str, flag: fn(&mut ExpandedSections) -> &mut bool| {
            let mut expanded = lab.expanded;
            let is_open = *flag(&mut expanded);
            let onclick = handle.callback(move |lab| *flag(&mut lab.expanded) = !is_open);
            html! { <button type="button" class="opener" aria-expanded={is_open.to_string()} {onclick}>{ name }</button> }
        };
        html! {
            <section class="designs" aria-label={tr!(context: "name of a page", "Compare")}>
                { world::controls(lab, &handle) }
                <div class="comparison">
                    <div class="finding">
                        <h2>{ &board.headline }</h2>
                        if lab.has_mixed_environments() {
                            { world::differences(&handle) }
                        } else if lab.is_fault_late() {
                            <p class="caveat">{ tr!("The fault comes late in this story: nobody reads or writes after it.") }</p>
                        } else {
                            <p>{ &board.latency_cost }</p>
                        }
                    </div>
                    { rows::table(lab, &board, &presets, &open_menu, &handle) }
                    <div class="below">
                        if let Some(Design { label, .. }) = lab.offered() {
                            <button type="button" class="add-own" onclick={on_accept}>{ tr!("+ Add “{name}”", name = label) }</button>
                        }
                        if lab.has_room() { <button type="button" onclick={on_add}>{ tr!("+ Add a design") }</button> }
                        if lab.is_user_made() { <a class="start-again" href={format!("#compare?often={REAL_SYSTEMS}")} onclick={|_| routing::forget_table_url()}>{ tr!("Start again") }</a> }
                        { section_toggle(tr!("Curves and all figures"), |open| &mut open.figures) }
                        { section_toggle(tr!("What this assumes"), |open| &mut open.assumptions) }
                        { runs::controls(lab, &runs_state) }
                    </div>
                    { for caveats.into_iter().map(caveat::paragraph) }
                    if let Some(notice) = notice { <p role="status">{ notice }</p> }
                    if lab.expanded.figures { { folds::statistics(lab, &surveys, &handle) } }
                    { folds::assumption_notes(lab, &surveys, app) }
                    <a class="address" href={address}>{ tr!("Open this comparison at {address} (in a PDF, click here)", address = platform::page_url()) }</a>
                </div>
            </section>
        }
    })
}

/// Scrolls to an element that the user has just opened, because it may be below the window. `opened` identifies the open one.
#[hook]
fn use_reveal(selector: &'static str, opened: Option<usize>) {
    let is_first_render = use_mut_ref(|| true).replace(false);
    use_effect_with(opened, move |opened| {
        if opened.is_some() && !is_first_render {
            let element =
                platform::document().and_then(|page| page.query_selector(selector).ok()?);
            element.iter().for_each(platform::scroll_into_view);
        }
    });
}

/// Initialises the lab from the URL or from the open run. Later renders copy the panel's edits into it.
#[hook]
fn use_lab_sync(app: &AppContext) {
    let is_first_mount = use_mut_ref(|| true).replace(false);
    let run = Arc::clone(&app.store().scenario);
    let requested = url_writer::take_requested_survey();
    let arrive = |lab: &mut DesignTable| lab.open_design(&run, Design::from_open_run(&app.store()));
    let opened = with_lab(|lab| match requested.as_deref() {
        None if !is_first_mount => {
            lab.sync_from_store(&run);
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
                with_lab(|lab| lab.enter_from_site(arrival.is_own, arrival.left_run.as_deref()));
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
    open_current_design(app);
}

/// Opens the current design's scenario in the store, for the panel and the URL. Like the steps of a slider, consecutive
/// changes make only one branch.
fn open_current_design(app: &AppContext) {
    let Some(settings) = with_lab(DesignTable::sync_to_store) else {
        return;
    };
    app.open(story::select_design(
        &app.store(),
        Scenario::clone(&settings),
    ));
}

/// Writes the lab to the URL. Returns the absolute URL for printing, because paper has no address bar.
#[hook]
fn use_url_sync(app: &AppContext, is_running: bool) -> String {
    let (link, current, is_table, is_own) = with_lab(|lab| {
        files::set_surveyed(lab.current_with_fault());
        let (designs, link) = (lab.rows(), lab.to_link(is_running));
        (
            link,
            designs[lab.current()].id,
            designs.len() > 1,
            lab.is_user_made(),
        )
    });
    url_writer::set_survey_parameter(&link);
    // In a PDF, a link to the very page that was printed would lead nowhere. So this one differs in its query.
    let site = platform::page_url();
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

/// A click handler that opens an example run of a design, at its violation of `promise`. The browser's Back returns here.
pub fn show_example_run(
    app: &AppContext,
    design: &DesignRow,
    seed: u64,
    promise: Option<Promise>,
) -> Callback<MouseEvent> {
    let (scenario, name) = (Arc::clone(&design.scenario), design.label.clone());
    app.callback(move |app| {
        // The address may not name the newest runs yet.
        write_url(app);
        app.show_example(&scenario, seed, promise);
        let remark =
            tr!("This is a run of “{name}”. “Compare” in the menu leads back to your table.");
        app.player().after_search(app.callback(move |app| {
            write_url(app);
            app.dispatch(Intent::ShowRemark(remark.clone()));
        }));
    })
}
