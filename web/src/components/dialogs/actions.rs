//! "Break something": all actions as a list, for the keyboard and for visitors who do not see the stage.

use replication::primitives::ids::{ClientId, NodeId, Place, RegionId};
use replication::primitives::time::SimTime;
use scene::quantity::decimal;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::store::Open;
use crate::platform;
use controls::editing::commands::{self, Command};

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
        <section aria-label="Break something">
            <ul class="verbs">
                { for replicas.map(|node| replica(app, node)) }
                if regions.len() > 1 { { for regions.map(|id| region(app, id)) } }
            </ul>
            <div class="all">
                { for all.iter().map(|command| button(app, command, None)) }
            </div>
            if point_in_time { <BackTo app={app.clone()}/> }
            <p class="lead">{ "Have someone write or read" }</p>
            <ul class="verbs">
                { for clients.map(|id| client(app, id)) }
            </ul>
        </section>
    }
}

/// A button for a command. With `whose`, its name also says what the command applies to.
pub fn button(app: &AppContext, command: &Command, whose: Option<&str>) -> Html {
    let does = command.does.clone();
    let onclick: Callback<MouseEvent> = app.does(move |app| {
        app.act_all(&does);
        app.close();
    });
    let name = command
        .name
        .strip_suffix(" it")
        .filter(|_| whose.is_some())
        .unwrap_or(&command.name)
        .to_owned();
    let aria = whose.map(|whose| format!("{name} {whose}"));
    html! { <button type="button" aria-label={aria} {onclick}>{ name }</button> }
}

/// A button that opens the menu of a place.
fn more(app: &AppContext, place: Place, label: String, words: &str) -> Html {
    let onclick: Callback<MouseEvent> = app.does(move |app| app.show(Open::Menu(place)));
    html! { <button type="button" aria-label={label} aria-haspopup="dialog" {onclick}>{ words }</button> }
}

fn replica(app: &AppContext, node: NodeId) -> Html {
    let name = app.store().scenario.names.node(node).to_owned();
    let (groups, state) = app.with(|run, _| {
        let view = run.nodes().into_iter().find(|view| view.id == node);
        let state = view.map_or("", |view| match (view.up, view.paused) {
            (false, _) => ", down",
            (true, true) => ", paused",
            (true, false) => "",
        });
        (commands::of_node(run, node), state)
    });
    let first = groups.first().and_then(|group| group.commands.first());
    html! {
        <li key={node.0.to_string()}>
            <span class="who">{ &name }{ state }</span>
            { for first.map(|command| button(app, command, Some(&name))) }
            { more(app, Place::Node(node), format!("More… that can be done to {name}"), "More…") }
        </li>
    }
}

fn region(app: &AppContext, region: RegionId) -> Html {
    let name = app.store().scenario.names.regions[usize::from(region.0)].clone();
    let group = app.with(|run, _| commands::of_region(run, region));
    html! {
        <li key={format!("region {name}")}>
            <span class="who">{ format!("all of {name}") }</span>
            { for group.commands.iter().map(|command| button(app, command, Some(&format!("the region {name}")))) }
        </li>
    }
}

fn client(app: &AppContext, client: ClientId) -> Html {
    let name = app.store().scenario.names.client(client).to_owned();
    html! {
        <li key={client.0.to_string()}>
            <span class="who">{ &name }</span>
            { more(app, Place::Client(client), format!("Choose… what {name} writes or reads"), "Choose…") }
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
            let as_of = SimTime((seconds * 1e6) as u64).min(app.player().now());
            app.act(commands::back_to(as_of));
        })
    };
    html! {
        <form class="back-to" {onsubmit}>
            <label for="back-to">{ "Restore all to this time (s)" }</label>
            <input id="back-to" ref={field} type="text" inputmode="decimal" value={decimal(newest_us, 1_000_000)} autocomplete="off"/>
            <button type="submit">{ "Restore" }</button>
        </form>
    }
}
