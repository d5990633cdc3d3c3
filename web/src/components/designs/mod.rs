//! “Compare”: designs in one world. A row has the results of many runs of one design.

mod charts;
mod folds;
mod rows;
mod runs;
mod world;

use controls::store::Intent;
use std::sync::Arc;

use controls::edit::story;
use controls::links::visit::REAL_SYSTEMS;
use controls::survey::{Lab, Unfolded, name_of};
use replication::promise::Promise;
use replication::scenario::Scenario;
use replication::scenario::presets::presets;
use scene::survey::scoreboard;
use text::language::{sentences, untranslated};
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::routing::write_url;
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
                            { world::differences(lab, &handle) }
                        } else if lab.is_fault_late() {
                            <p class="caveat">{ tr!("The fault comes late in this story: nobody reads or writes after it.") }</p>
                        } else {
                            <p>{ &board.price }</p>
                        }
                    </div>
                    { rows::table(lab, &board, &presets, &menu, &handle) }
                    <div class="below">
                        if lab.has_room() { <button type="button" onclick={add}>{ tr!("+ Add a design") }</button> }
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

/// Has the lab begin with what the visitor comes with: a link, or a run. From then on, it follows the panel.
#[hook]
fn use_lines(app: &AppContext) {
    let is_new = use_mut_ref(|| true).replace(false);
    let (run, name) = (Arc::clone(&app.store().scenario), name_of(&app.store()));
    let opened = with_lab(|lab| match url_writer::take_requested_survey().as_deref() {
        None if !is_new => {
            lab.follow(&run);
            None
        }
        None | Some("") => {
            lab.arrive(&run, &name);
            None
        }
        Some(REAL_SYSTEMS) => Some(lab.open_real_systems(&run)),
        Some(link) => Some(lab.open_link(link, &run)),
    });
    match opened {
        None => {}
        Some(Ok(())) => app.dispatch(Intent::SetComparedDesigns(with_lab(|lab| {
            let lines = lab.lines().iter();
            lines.map(|line| Arc::clone(&line.scenario)).collect()
        }))),
        Some(Err(why)) => {
            with_lab(|lab| lab.arrive(&run, &name));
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
    let (link, current) = with_lab(|lab| {
        files::set_surveyed(lab.with_fault());
        (lab.to_link(is_going), lab.lines()[lab.current()].id)
    });
    url_writer::set_survey_parameter(&link);
    // In a PDF, a link to the very page that was printed would lead nowhere. So this one differs in its query.
    let site = platform::site();
    let query = if site.contains('?') { '&' } else { '?' };
    let address = format!(
        "{site}{query}print#{}",
        url_writer::current_address(app, true)
    );
    let app = app.clone();
    use_effect_with((link, current), move |_| write_url(&app));
    address
}

/// Opens a run that serves as an example, where it breaks this promise. The browser's button “Back” leads here again.
pub fn show(
    app: &AppContext,
    scenario: &Arc<Scenario>,
    seed: u64,
    promise: Option<Promise>,
) -> Callback<MouseEvent> {
    let scenario = Arc::clone(scenario);
    app.callback(move |app| {
        // The address may not name the newest runs yet.
        write_url(app);
        app.show_example(&scenario, seed, promise);
        let shown = app.clone();
        (app.player()).after_search(Callback::from(move |()| write_url(&shown)));
    })
}
