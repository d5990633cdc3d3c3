//! A line of the Settings tab (a label, a control and an explanation on request), and a collapsible group of such lines.
//!
//! A *knob* is the control of one setting. A setting's *real name* is what a real system, such as PostgreSQL, calls it.

use app_logic::knobs::{Knob, KnobLine, NoteKind};
use app_logic::scenario_changes::presets::best_known_system;
use text::language::tr_in;
use text::tr;
use yew::prelude::*;

use super::draw::{control, label};
use super::pasted_lag::PastedLag;
use crate::app::context::AppContext;
use crate::components::dialogs::terms::Prose;
use crate::components::widgets::toggle;

#[derive(PartialEq, Properties)]
pub struct GroupProps {
    /// The name, in English.
    pub name: &'static str,
    /// Whether the group is open initially. After that, only the user opens and closes it.
    #[prop_or_default]
    pub is_open: bool,
    /// Whether a setting in the group was changed.
    #[prop_or_default]
    pub is_changed: bool,
    pub children: Html,
}

/// Translates the name of a group.
pub fn group_name(name: &str) -> &str {
    tr_in("group of settings", name)
}

/// A collapsible group of lines.
#[component]
pub fn Group(props: &GroupProps) -> Html {
    let open = *use_state(|| props.is_open);
    html! {
        <details class={classes!("group", props.is_changed.then_some("changed"))} {open}>
            <summary>{ group_name(props.name) }{ changed_marker(props.is_changed) }</summary>
            { props.children.clone() }
        </details>
    }
}

#[derive(PartialEq, Properties)]
pub struct LineProps {
    /// The DOM ID of the control.
    pub id: AttrValue,
    pub label: Html,
    /// The setting's name, for the button that explains it.
    pub name: AttrValue,
    /// The setting's name in a real system, such as PostgreSQL.
    #[prop_or_default]
    pub real_name: Option<AttrValue>,
    #[prop_or_default]
    pub is_changed: bool,
    /// The explanation, which a button reveals.
    pub about: Option<Html>,
    /// The control, which may refer to the explanation by [`about_id`].
    pub children: Html,
}

/// The id of the explanation of the control with this id.
pub fn about_id(id: &str) -> AttrValue {
    format!("{id}-note").into()
}

/// A label and a control, with a button that reveals the explanation.
#[component]
pub fn SettingLine(props: &LineProps) -> Html {
    let is_open = use_state(|| false);
    html! {
        <div class={classes!("setting", props.is_changed.then_some("changed"))}>
            <div class="called">
                { props.label.clone() }{ changed_marker(props.is_changed) }
            </div>
            <div class="control">{ props.children.clone() }</div>
            if let Some(name) = &props.real_name { <code translate="no">{ name.clone() }</code> }
            if let Some(about) = &props.about {
                <button type="button" class="quiet" aria-label={tr!("Explain: {setting}", setting = props.name)} aria-expanded={is_open.to_string()} onclick={toggle(&is_open)}>{ "?" }</button>
                <div class="about" id={about_id(&props.id)} hidden={!*is_open}>{ about.clone() }</div>
            }
        </div>
    }
}

/// The text for screen readers that corresponds to the dot beside a changed setting.
fn changed_marker(is_changed: bool) -> Html {
    html! { if is_changed { <small class="unseen">{ tr!(context: "a setting", "changed") }</small> } }
}

/// The line of a knob. `system` is the name of the real system that the settings follow, if they follow one.
pub fn knob_line(app: &AppContext, line: KnobLine, system: Option<&str>) -> Html {
    // A knob without an ID is a form or a note, and no single control.
    let Some((id, name, _)) = line.knob.id_name_value() else {
        return match line.knob {
            Knob::PastedLag => html! { <PastedLag key="pasted-lag" app={app.clone()}/> },
            other => html! { <div key="words">{ note(&other) }</div> },
        };
    };
    let (id, name) = (id.to_owned(), name.to_owned());
    let names = line.real_names();
    let (example_system, _preset) = best_known_system(app.store().scenario.structure.kind);
    let system_name = system.unwrap_or(example_system);
    // If several products match, the last one is the more specific: Patroni, and not PostgreSQL.
    let real_name = names
        .iter()
        .rfind(|(product, _)| system_name.contains(product));
    let real_name = real_name.map(|(product, name)| match system {
        Some(_) => AttrValue::Static(name),
        None => format!("{product}: {name}").into(),
    });
    let about = (!line.notes.is_empty() || !names.is_empty()).then(|| html! {
        <>
            { for line.notes.iter().map(note) }
            for (system, name) in names { <p translate="no">{ *system }{ ": " }<code>{ *name }</code></p> }
        </>
    });
    let described_by = about.is_some().then(|| about_id(&id));
    html! {
        <SettingLine key={id.clone()} id={id.clone()} label={label(&line.knob)} {name} {real_name} is_changed={line.is_changed} {about}>
            { control(app, line.knob, described_by) }
        </SettingLine>
    }
}

fn note(note: &Knob) -> Html {
    match note {
        Knob::Note(remark) => {
            let class = match remark.kind {
                NoteKind::Explanation => None,
                NoteKind::Overlap => Some("quorum overlap"),
                NoteKind::Miss => Some("quorum miss"),
            };
            html! { <p {class}><Prose text={remark.text.clone()}/></p> }
        }
        Knob::Source {
            intro: says,
            title,
            link,
        } => {
            let link =
                html! { <a href={*link} target="_blank" rel="noopener noreferrer">{ *title }</a> };
            html! { <p>{ fill_placeholder(&tr!("{says} {source}.", source = PLACEHOLDER), link) }</p> }
        }
        _ => Html::default(),
    }
}

/// Marks the position in a translated sentence where [`fill_placeholder`] inserts an element.
pub const PLACEHOLDER: char = '\0';

/// Renders a sentence with `element` in place of its [`PLACEHOLDER`].
pub fn fill_placeholder(sentence: &str, element: Html) -> Html {
    let (before, after) = sentence.split_once(PLACEHOLDER).unwrap_or((sentence, ""));
    html! { <>{ before }{ element }{ after }</> }
}
