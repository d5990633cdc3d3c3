//! “Break something”: a list of the commands that inject faults and requests into the run, such as crashing a replica.
//!
//! The stage (the animated picture) has the same commands. The list is for keyboard users, and for those who can't see the stage.
//! A command adds entries to the scenario's script at the *cursor*, the position of playback. A *node* is a replica.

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
pub fn command_list(app: &AppContext) -> Html {
    let scenario = &app.store().scenario;
    let replicas = scenario.real_nodes();
    let clients = (0..scenario.clients.len() as u8).map(ClientId);
    let regions = (0..scenario.names.regions.len() as u8).map(RegionId);
    let global_commands = app.with_run(|run, _| commands::for_whole_system(run));
    let can_restore_to_time = app.with_run(|run, _| {
        let is_enabled = run
            .settings()
            .backups
            .is_some_and(|backups| backups.point_in_time);
        is_enabled && run.backups().iter().any(|backup| backup.worked)
    });
    html! {
        <section aria-label={tr!("Break something")}>
            <ul class="verbs">
                { for replicas.map(|node| replica_row(app, node)) }
                if regions.len() > 1 { { for regions.map(|id| region_row(app, id)) } }
            </ul>
            <div class="all">
                // Without a phrase, a button shows the command's whole name.
                { for global_commands.iter().map(|command| command_button(app, command, None)) }
            </div>
            if can_restore_to_time { <RestoreForm app={app.clone()}/> }
            <p class="lead">{ tr!("Have someone write or read") }</p>
            <ul class="verbs">
                { for clients.map(|id| client_row(app, id)) }
            </ul>
        </section>
    }
}

/// A button that runs a command. Given a `phrase` (verb, object), it shows only the verb, and screen readers get both.
pub fn command_button(app: &AppContext, command: &Command, phrase: Option<(&str, &str)>) -> Html {
    let entries = command.entries.clone();
    let onclick: Callback<MouseEvent> = app.run_callback(move |app, _| {
        app.intervene(&entries);
        app.close_overlay();
    });
    let name = phrase.map_or(&*command.name, |(verb, _)| verb);
    let aria_label =
        phrase.map(|(verb, whom)| tr!(context: "a verb and its object", "{verb} {whom}"));
    html! { <button type="button" aria-label={aria_label} {onclick}>{ name }</button> }
}

/// A button that opens the context menu of a replica or a client.
fn menu_button(app: &AppContext, place: Place, label: String, text: &str) -> Html {
    let onclick: Callback<MouseEvent> =
        app.run_callback(move |app, _| app.show_overlay(Overlay::Menu(place)));
    html! { <button type="button" aria-label={label} aria-haspopup="dialog" {onclick}>{ text }</button> }
}

fn replica_row(app: &AppContext, node: NodeId) -> Html {
    let name = app.store().scenario.names.node(node).to_owned();
    let (groups, view) = app.with_run(|run, _| {
        let view = run.nodes().into_iter().find(|view| view.id == node);
        (commands::for_node(run, node), view)
    });
    let with_state = |state: &str| tr!("{a}, {b}", a = name, b = state);
    // The row has a button for the replica's first command, which depends on its state. `verb` labels that button.
    let (heading, verb) = match view {
        Some(view) if !view.up => (
            with_state(tr!(context: "state of a replica", "down")),
            tr!(context: "button", "Restart"),
        ),
        Some(view) if view.paused => (
            with_state(tr!(context: "state of a replica", "paused")),
            tr!(context: "button", "Resume"),
        ),
        _ => (name.clone(), tr!(context: "button", "Crash")),
    };
    let first = groups.first().and_then(|group| group.commands.first());
    html! {
        <li key={node.0.to_string()}>
            <span class="who">{ heading }</span>
            { for first.map(|command| command_button(app, command, Some((verb, &name)))) }
            { menu_button(app, Place::Node(node), tr!("More… that can be done to {name}"), tr!("More…")) }
        </li>
    }
}

fn region_row(app: &AppContext, region: RegionId) -> Html {
    let store = app.store();
    let name = language::tr_name(&store.scenario.names.regions[usize::from(region.0)]);
    let whom = tr!("the region {name}");
    let group = app.with_run(|run, _| commands::for_region(run, region));
    html! {
        <li key={format!("region {}", region.0)}>
            <span class="who">{ tr!(context: "a whole region", "all of {name}") }</span>
            { for group.commands.iter().map(|command| command_button(app, command, Some((&command.name, &whom)))) }
        </li>
    }
}

fn client_row(app: &AppContext, client: ClientId) -> Html {
    let name = app.store().scenario.names.client(client).to_owned();
    html! {
        <li key={client.0.to_string()}>
            <span class="who">{ &name }</span>
            { menu_button(app, Place::Client(client), tr!("Choose… what {name} writes or reads"), tr!("Choose…")) }
        </li>
    }
}

/// A form for point-in-time recovery of all replicas.
#[component]
fn RestoreForm(props: &AppProps) -> Html {
    let field = use_node_ref();
    let newest_us = props.app.with_run(|run, _| {
        let backups = run.backups();
        let newest = backups.iter().rev().find(|backup| backup.worked);
        newest.map_or(0, |backup| backup.at.0)
    });
    let onsubmit = {
        let (app, field) = (props.app.clone(), field.clone());
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            // The time is clamped to the part of the run up to the cursor.
            let seconds = js_sys::parse_float(&platform::value_of(&field)).max(0.0);
            let as_of = SimTime((seconds * 1e6) as u64).min(app.run().now());
            app.intervene(&[commands::restore_entry(as_of)]);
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
