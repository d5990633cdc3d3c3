//! "Break something": all actions as a list, for the keyboard and for visitors who do not see the stage.

use app_logic::scenario_changes::commands::{self, Command};
use app_logic::store::Overlay;
use narration::quantity::decimal;
use replication::primitives::ids::{ClientId, NodeId, Place, RegionId};
use replication::primitives::time::SimTime;
use text::{language, tr};
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::platform;

/// A row for each replica, region and client, and one for actions on everything.
pub fn verbs(app: &AppContext) -> Html {
    let scenario = &app.store().scenario;
    let replicas = scenario.real_nodes();
    let clients = (0..scenario.clients.len() as u8).map(ClientId);
    let regions = (0..scenario.names.regions.len() as u8).map(RegionId);
    let all = app.with(|run, _| commands::of_all(run));
    let point_in_time = app.with(|run, _| {
        let kept = run
            .settings()
            .backups
            .is_some_and(|backups| backups.point_in_time);
        kept && run.backups().iter().any(|backup| backup.worked)
    });
    html! {
        <section aria-label={tr!("Break something")}>
            <ul class="verbs">
                { for replicas.map(|node| replica(app, node)) }
                if regions.len() > 1 { { for regions.map(|id| region(app, id)) } }
            </ul>
            <div class="all">
                { for all.iter().map(|command| button(app, command, None)) }
            </div>
            if point_in_time { <BackTo app={app.clone()}/> }
            <p class="lead">{ tr!("Have someone write or read") }</p>
            <ul class="verbs">
                { for clients.map(|id| client(app, id)) }
            </ul>
        </section>
    }
}

/// A button for a command. With `about`, it shows only that verb, and its name also says what the command applies to.
pub fn button(app: &AppContext, command: &Command, about: Option<(&str, &str)>) -> Html {
    let does = command.does.clone();
    let onclick: Callback<MouseEvent> = app.run_callback(move |app, _| {
        app.intervene(&does);
        app.close_overlay();
    });
    let name = about.map_or(&*command.name, |(verb, _)| verb);
    let aria = about.map(|(verb, whom)| tr!(context: "a verb and its object", "{verb} {whom}"));
    html! { <button type="button" aria-label={aria} {onclick}>{ name }</button> }
}

/// A button that opens the menu of a place.
fn more(app: &AppContext, place: Place, label: String, words: &str) -> Html {
    let onclick: Callback<MouseEvent> =
        app.run_callback(move |app, _| app.show_overlay(Overlay::Menu(place)));
    html! { <button type="button" aria-label={label} aria-haspopup="dialog" {onclick}>{ words }</button> }
}

fn replica(app: &AppContext, node: NodeId) -> Html {
    let name = app.store().scenario.names.node(node).to_owned();
    let (groups, state) = app.with(|run, _| {
        let view = run.nodes().into_iter().find(|view| view.id == node);
        let state = view.map(|view| (view.up, view.paused));
        (commands::of_node(run, node), state)
    });
    // The verb is that of the first command.
    let (who, verb) = match state {
        Some((false, _)) => (
            tr!(
                "{a}, {b}",
                a = name,
                b = tr!(context: "state of a replica", "down")
            ),
            tr!(context: "button", "Restart"),
        ),
        Some((true, true)) => (
            tr!(
                "{a}, {b}",
                a = name,
                b = tr!(context: "state of a replica", "paused")
            ),
            tr!(context: "button", "Resume"),
        ),
        _ => (name.clone(), tr!(context: "button", "Crash")),
    };
    let first = groups.first().and_then(|group| group.commands.first());
    html! {
        <li key={node.0.to_string()}>
            <span class="who">{ who }</span>
            { for first.map(|command| button(app, command, Some((verb, &name)))) }
            { more(app, Place::Node(node), tr!("More… that can be done to {name}"), tr!("More…")) }
        </li>
    }
}

fn region(app: &AppContext, region: RegionId) -> Html {
    let store = app.store();
    let name = language::name(&store.scenario.names.regions[usize::from(region.0)]);
    let whom = tr!("the region {name}");
    let group = app.with(|run, _| commands::of_region(run, region));
    html! {
        <li key={format!("region {}", region.0)}>
            <span class="who">{ tr!(context: "a whole region", "all of {name}") }</span>
            { for group.commands.iter().map(|command| button(app, command, Some((&command.name, &whom)))) }
        </li>
    }
}

fn client(app: &AppContext, client: ClientId) -> Html {
    let name = app.store().scenario.names.client(client).to_owned();
    html! {
        <li key={client.0.to_string()}>
            <span class="who">{ &name }</span>
            { more(app, Place::Client(client), tr!("Choose… what {name} writes or reads"), tr!("Choose…")) }
        </li>
    }
}

/// A form that restores everything to its state at a moment.
#[component]
fn BackTo(props: &AppProps) -> Html {
    let field = use_node_ref();
    let newest_us = props.app.with(|run, _| {
        let backups = run.backups();
        let newest = backups.iter().rev().find(|backup| backup.worked);
        newest.map_or(0, |backup| backup.at.0)
    });
    let onsubmit = {
        let (app, field) = (props.app.clone(), field.clone());
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            // If the number is not a moment of this run so far, the nearest moment counts.
            let seconds = js_sys::parse_float(&platform::value_of(&field)).max(0.0);
            let as_of = SimTime((seconds * 1e6) as u64).min(app.run().now());
            app.intervene(&[commands::back_to(as_of)]);
        })
    };
    html! {
        <form class="back-to" {onsubmit}>
            <label for="back-to">{ tr!("Restore all to this time (s)") }</label>
            <input id="back-to" ref={field} type="text" inputmode="decimal" value={decimal(newest_us, 1_000_000)} autocomplete="off"/>
            <button type="submit">{ tr!(context: "button", "Restore") }</button>
        </form>
    }
}
