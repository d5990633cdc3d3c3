//! The forms in a client's context menu, with which the user makes that client write or read a key at the cursor.
//!
//! The *cursor* is the position of playback. W and R are the write and read quorums of a single request.

use app_logic::scenario_changes::one_click;
use app_logic::scenario_changes::requests;
use replication::primitives::ids::{ClientId, KeyId};
use replication::scenario::{ProtocolKind, ReadPolicy, Scenario, Stream};
use scene::stage::ButtonAction;
use text::{language, tr};
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::platform::value_of;

#[derive(PartialEq, Properties)]
pub struct Props {
    pub app: AppContext,
    /// The client's ID.
    pub client: u8,
}

/// What a client can be asked to do. In the playground, two buttons act at once, and the forms open on request.
pub fn request_controls(app: &AppContext, client: ClientId) -> Html {
    let forms = html! { <RequestForms app={app.clone()} client={client.0}/> };
    if !app.store().is_playground() {
        return forms;
    }
    let send_now = |press| {
        app.run_callback(move |app, _| {
            app.intervene(&[app.with_run(|run, _| one_click::entry(run, press))])
        })
    };
    html! {
        <>
            <div class="row at-once">
                <button type="button" onclick={send_now(ButtonAction::Write(client))}>{ tr!(context: "button", "Write") }</button>
                <button type="button" onclick={send_now(ButtonAction::Read(client))}>{ tr!(context: "button", "Read") }</button>
            </div>
            <details><summary>{ tr!("Choose the value") }</summary>{ forms }</details>
        </>
    }
}

/// Two small forms: one to write, one to read.
#[component]
pub fn RequestForms(props: &Props) -> Html {
    let Props { app, client } = props;
    let scenario = &app.store().scenario;
    let names = &scenario.names;
    let name = names.client(ClientId(*client));
    // A request goes into the scenario's JSON, so it needs the untranslated names.
    let raw_name = &names.clients[usize::from(*client)];
    let (value_field, read_key_field) = (use_node_ref(), use_node_ref());
    let (w_field, r_field, path_field) = (use_node_ref(), use_node_ref(), use_node_ref());
    let (key_index, kind_index) = (use_state(|| 0usize), use_state(|| 0usize));
    let (stream, policy, paths) = app.with_run(|run, _| {
        let settings = run.settings();
        let paths = settings.paths.iter().map(|path| path.name.clone());
        (settings.stream, settings.reads, paths.collect::<Vec<_>>())
    });
    let is_statement_based = stream == Stream::Statement;
    let write_kinds = requests::write_kinds(scenario, KeyId(*key_index as u8), is_statement_based);
    let write_kind = write_kinds[(*kind_index).min(write_kinds.len() - 1)];
    // The value that the field starts with is shown translated, but goes into the scenario untranslated.
    let (holds_set, proposal) = requests::default_input(scenario, &write_kinds);
    let shown_proposal = language::tr_name(&proposal).to_owned();
    let on_write = {
        let (app, name) = (app.clone(), raw_name.clone());
        let (value_field, w_field) = (value_field.clone(), w_field.clone());
        let key = names.keys.get(*key_index).cloned().unwrap_or_default();
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            let (value, w) = (value_of(&value_field), value_of(&w_field));
            let is_proposed = value == language::tr_name(&proposal);
            let value = if is_proposed { &proposal } else { &value };
            app.intervene(&[requests::write(&name, &key, write_kind, value, &w)]);
            app.close_overlay();
        })
    };
    let on_read = {
        let (app, name) = (app.clone(), raw_name.clone());
        let fields = [&read_key_field, &r_field, &path_field].map(NodeRef::clone);
        let all_keys = names.keys.clone();
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            let [key, r, path] = fields.each_ref().map(value_of);
            // The empty option stands for all keys.
            let keys = if key.is_empty() {
                all_keys.clone()
            } else {
                vec![key]
            };
            app.intervene(&[requests::read(&name, &keys, &r, &path)]);
            app.close_overlay();
        })
    };
    // A handler that stores the index of the selected option, and resets the `dependent` list to its first option.
    let on_select = |state: &UseStateHandle<usize>, dependent: Option<&UseStateHandle<usize>>| {
        let (state, dependent) = (state.setter(), dependent.map(UseStateHandle::setter));
        Callback::from(move |event: Event| {
            let select = event.target_dyn_into::<HtmlSelectElement>();
            state.set(select.map_or(0, |select| select.selected_index().max(0) as usize));
            if let Some(dependent) = &dependent {
                dependent.set(0);
            }
        })
    };
    let key_option =
        |key: &String| html! { <option value={key.clone()}>{ language::tr_name(key) }</option> };
    let is_busy = app.with_run(|run, _| {
        let clients = run.clients();
        let view = clients.get(usize::from(*client));
        view.is_some_and(|view| view.pending_op.is_some())
    });

    html! {
        <>
            <p>
                if is_busy { { tr!("{name} is waiting for an answer, and will do this afterwards.") } }
                else if !app.store().is_playground() { { tr!("{name} will do it now: press play to watch.") } }
            </p>
            <form onsubmit={on_write}>
                <div class="row">
                    <label>{ tr!(context: "of a database", "Key") }<select onchange={on_select(&key_index, Some(&kind_index))}>{ for names.keys.iter().map(key_option) }</select></label>
                    <label>
                        { tr!(context: "label: which kind of write", "What") }
                        <select key={*key_index} onchange={on_select(&kind_index, None)}>
                            // Without `selected`, the browser selects the option that Yew inserts first, which may be another one.
                            for (i, kind) in write_kinds.iter().enumerate() { <option value={kind.name} selected={i == 0}>{ kind.label }</option> }
                        </select>
                    </label>
                    if write_kind.asks_for_value() {
                        <label>{ if holds_set { tr!(context: "of a set", "Item") } else { tr!("New value") } }<input ref={value_field} type="text" value={shown_proposal} maxlength="40"/></label>
                    }
                    { quorum_select(scenario, "W", &w_field) }
                </div>
                <button type="submit">{ tr!(context: "button", "Write") }</button>
            </form>
            <form onsubmit={on_read}>
                <div class="row">
                    <label>
                        { tr!(context: "of a database", "Key") }
                        <select ref={read_key_field}>
                            { for names.keys.iter().map(key_option) }
                            if names.keys.len() > 1 { <option value="">{ tr!("all of them, in one view") }</option> }
                        </select>
                    </label>
                    { quorum_select(scenario, "R", &r_field) }
                    if matches!(policy, ReadPolicy::LagBudget { .. }) && paths.len() > 1 {
                        <label>
                            { tr!("Read path") }
                            <select ref={path_field}>
                                for (i, path) in paths.iter().enumerate() { <option value={path.clone()} selected={i == 0}>{ text::language::tr_name(path) }</option> }
                            </select>
                        </label>
                    }
                </div>
                <button type="submit">{ tr!(context: "button", "Read") }</button>
            </form>
        </>
    }
}

/// In a leaderless system, a list that overrides the quorum size W or R for this request only.
fn quorum_select(scenario: &Scenario, which: &'static str, select: &NodeRef) -> Html {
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
