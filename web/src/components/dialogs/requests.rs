//! Forms that let a client write or read what the visitor chooses.

use app_logic::scenario_changes::one_click;
use app_logic::scenario_changes::requests;
use replication::primitives::ids::{ClientId, KeyId};
use replication::scenario::{ProtocolKind, ReadPolicy, Scenario, Stream};
use scene::stage::Press;
use text::{language, tr};
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::platform::value_of;

/// The properties of the forms.
#[derive(PartialEq, Properties)]
pub struct Props {
    /// The context.
    pub app: AppContext,
    /// The client.
    pub client: u8,
}

/// What a client can be asked to do. In the playground, two buttons act at once, and the forms open on request.
pub fn requests(app: &AppContext, client: ClientId) -> Html {
    let forms = html! { <Wishes app={app.clone()} client={client.0}/> };
    if !app.store().is_playground() {
        return forms;
    }
    let act = |press| {
        app.run_callback(move |app, _| {
            app.intervene(&[app.with(|run, _| one_click::entry(run, press))])
        })
    };
    html! {
        <>
            <div class="row at-once">
                <button type="button" onclick={act(Press::Write(client))}>{ tr!(context: "button", "Write") }</button>
                <button type="button" onclick={act(Press::Read(client))}>{ tr!(context: "button", "Read") }</button>
            </div>
            <details><summary>{ tr!("Choose the value") }</summary>{ forms }</details>
        </>
    }
}

/// Two small forms: one to write, one to read.
#[component]
pub fn Wishes(props: &Props) -> Html {
    let Props { app, client } = props;
    let scenario = &app.store().scenario;
    let names = &scenario.names;
    let name = names.client(ClientId(*client));
    // A request goes into the story's document, so it has the names as they are written.
    let written = &names.clients[usize::from(*client)];
    let (value, read) = (use_node_ref(), use_node_ref());
    let (w, r, path) = (use_node_ref(), use_node_ref(), use_node_ref());
    let (key, way) = (use_state(|| 0usize), use_state(|| 0usize));
    let (stream, policy, paths) = app.with(|run, _| {
        let settings = run.settings();
        let paths: Vec<String> = settings
            .paths
            .iter()
            .map(|path| path.name.clone())
            .collect();
        (settings.stream, settings.reads, paths)
    });
    let ways = requests::ways(scenario, KeyId(*key as u8), stream == Stream::Statement);
    let does = ways[(*way).min(ways.len() - 1)];
    let (of_items, proposal) = requests::proposal(scenario, &ways);
    let shown_proposal = language::name(&proposal).to_owned();
    let write = {
        let (app, name, value, w) = (app.clone(), written.clone(), value.clone(), w.clone());
        let key = names.keys.get(*key).cloned().unwrap_or_default();
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            let (value, w) = (value_of(&value), value_of(&w));
            let is_proposed = value == language::name(&proposal);
            let value = if is_proposed { &proposal } else { &value };
            app.intervene(&[requests::write(&name, &key, does, value, &w)]);
            app.close_overlay();
        })
    };
    let look = {
        let (app, name) = (app.clone(), written.clone());
        let (read, r, path) = (read.clone(), r.clone(), path.clone());
        let all = names.keys.clone();
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            let keys = match value_of(&read) {
                key if key.is_empty() => all.clone(),
                key => vec![key],
            };
            app.intervene(&[requests::read(
                &name,
                &keys,
                &value_of(&r),
                &value_of(&path),
            )]);
            app.close_overlay();
        })
    };
    // The first option of each list has `selected`. Otherwise the browser selects the option that is inserted first,
    // which may be another one.
    let choose = |state: &UseStateHandle<usize>, other: Option<&UseStateHandle<usize>>| {
        let (state, other) = (state.setter(), other.map(UseStateHandle::setter));
        Callback::from(move |event: Event| {
            let select = event.target_dyn_into::<HtmlSelectElement>();
            state.set(select.map_or(0, |select| select.selected_index().max(0) as usize));
            if let Some(other) = &other {
                other.set(0);
            }
        })
    };
    let keys = || {
        names
            .keys
            .iter()
            .map(|key| html! { <option value={key.clone()}>{ language::name(key) }</option> })
    };
    let busy = app.with(|run, _| {
        run.clients()
            .get(usize::from(*client))
            .is_some_and(|client| client.busy.is_some())
    });

    html! {
        <>
            <p>
                if busy { { tr!("{name} is waiting for an answer, and will do this afterwards.") } }
                else if !app.store().is_playground() { { tr!("{name} will do it now: press play to watch.") } }
            </p>
            <form onsubmit={write}>
                <div class="row">
                    <label>{ tr!(context: "of a database", "Key") }<select onchange={choose(&key, Some(&way))}>{ for keys() }</select></label>
                    <label>
                        { tr!(context: "label: which kind of write", "What") }
                        <select key={*key} onchange={choose(&way, None)}>
                            for (i, way) in ways.iter().enumerate() { <option value={way.name} selected={i == 0}>{ way.words }</option> }
                        </select>
                    </label>
                    if does.asks_for_value() {
                        <label>{ if of_items { tr!(context: "of a set", "Item") } else { tr!("New value") } }<input ref={value} type="text" value={shown_proposal} maxlength="40"/></label>
                    }
                    { quorum(scenario, "W", &w) }
                </div>
                <button type="submit">{ tr!(context: "button", "Write") }</button>
            </form>
            <form onsubmit={look}>
                <div class="row">
                    <label>
                        { tr!(context: "of a database", "Key") }
                        <select ref={read}>
                            { for keys() }
                            if names.keys.len() > 1 { <option value="">{ tr!("all of them, in one view") }</option> }
                        </select>
                    </label>
                    { quorum(scenario, "R", &r) }
                    if matches!(policy, ReadPolicy::LagBudget { .. }) && paths.len() > 1 {
                        <label>
                            { tr!("Read path") }
                            <select ref={path}>
                                for (i, path) in paths.iter().enumerate() { <option value={path.clone()} selected={i == 0}>{ text::language::name(path) }</option> }
                            </select>
                        </label>
                    }
                </div>
                <button type="submit">{ tr!(context: "button", "Read") }</button>
            </form>
        </>
    }
}

/// Leaderless: the W or R for this request only.
fn quorum(scenario: &Scenario, which: &'static str, select: &NodeRef) -> Html {
    if scenario.structure.kind != ProtocolKind::Leaderless {
        return Html::default();
    }
    html! {
        <label>
            { which }
            <select ref={select.clone()} aria-label={tr!("{which} of this request")}>
                <option value="" selected=true>{ tr!(context: "as the settings say", "as set") }</option>
                for n in 1..=scenario.structure.copies { <option value={n.to_string()}>{ n }</option> }
            </select>
        </label>
    }
}
