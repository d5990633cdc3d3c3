//! A line of the tab “Settings”, and a group of such lines.

use app_logic::knobs::{Knob, KnobLine, NoteKind};
use app_logic::scenario_changes::presets::best_known;
use text::language::tr_in;
use text::tr;
use yew::prelude::*;

use super::draw::{control, label};
use super::pasted_lag::PastedLag;
use crate::app::context::AppContext;
use crate::components::dialogs::terms::Prose;

/// The properties of a group.
#[derive(PartialEq, Properties)]
pub struct GroupProps {
    /// Its name, in English.
    pub name: &'static str,
    /// Whether it is open at first. After that, only the visitor opens and closes it.
    #[prop_or_default]
    pub is_open: bool,
    /// Whether a setting in it was changed.
    #[prop_or_default]
    pub is_changed: bool,
    /// Its lines.
    pub children: Html,
}

/// The name of a group, as it is shown.
pub fn group_name(name: &str) -> &str {
    tr_in("group of settings", name)
}

/// Lines under a name that folds them.
#[component]
pub fn Group(props: &GroupProps) -> Html {
    let open = *use_state(|| props.is_open);
    html! {
        <details class={classes!("group", props.is_changed.then_some("changed"))} {open}>
            <summary>{ group_name(props.name) }{ mark(props.is_changed) }</summary>
            { props.children.clone() }
        </details>
    }
}

/// The properties of a line.
#[derive(PartialEq, Properties)]
pub struct LineProps {
    /// The id of its control.
    pub id: AttrValue,
    /// Its label.
    pub label: Html,
    /// Its name, for the button that explains it.
    pub name: AttrValue,
    /// What the real system calls it.
    #[prop_or_default]
    pub real_name: Option<AttrValue>,
    /// Whether it was changed.
    #[prop_or_default]
    pub is_changed: bool,
    /// Its explanation.
    pub about: Option<Html>,
    /// Its control, which may name the explanation by [`about_id`].
    pub children: Html,
}

/// The id of the explanation of the control with this id.
pub fn about_id(id: &str) -> AttrValue {
    format!("{id}-note").into()
}

/// A name and a control, and on request what they mean.
#[component]
pub fn SettingLine(props: &LineProps) -> Html {
    let is_open = use_state(|| false);
    let onclick = {
        let is_open = is_open.clone();
        Callback::from(move |_: MouseEvent| is_open.set(!*is_open))
    };
    html! {
        <div class={classes!("setting", props.is_changed.then_some("changed"))}>
            <div class="called">
                { props.label.clone() }{ mark(props.is_changed) }
            </div>
            <div class="control">{ props.children.clone() }</div>
            if let Some(name) = &props.real_name { <code translate="no">{ name.clone() }</code> }
            if let Some(about) = &props.about {
                <button type="button" class="quiet" aria-label={tr!("Explain: {setting}", setting = props.name)} aria-expanded={is_open.to_string()} {onclick}>{ "?" }</button>
                <div class="about" id={about_id(&props.id)} hidden={!*is_open}>{ about.clone() }</div>
            }
        </div>
    }
}

/// Says in words what the dot beside a name shows.
fn mark(is_changed: bool) -> Html {
    html! { if is_changed { <small class="unseen">{ tr!(context: "a setting", "changed") }</small> } }
}

/// The line of a knob. `system` is the name of the real system that the settings follow, if they follow one.
pub fn line(app: &AppContext, line: KnobLine, system: Option<&str>) -> Html {
    let Some((id, name, _)) = line.knob.reading() else {
        return match line.knob {
            Knob::PastedLag => html! { <PastedLag key="pasted-lag" app={app.clone()}/> },
            words => html! { <div key="words">{ note(&words) }</div> },
        };
    };
    let (id, name) = (id.to_owned(), name.to_owned());
    let names = line.real_names();
    // With several that fit, the last one is the more exact: Patroni's, and not PostgreSQL's.
    let kind = app.store().scenario.structure.kind;
    let wanted = system.unwrap_or(best_known(kind).0);
    let real_name = names.iter().rfind(|(of, _)| wanted.contains(of));
    let real_name = real_name.map(|(of, name)| match system {
        Some(_) => AttrValue::Static(name),
        None => format!("{of}: {name}").into(),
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
        Knob::Words(words) => {
            let class = match words.role {
                NoteKind::Why => None,
                NoteKind::Overlap => Some("quorum overlap"),
                NoteKind::Miss => Some("quorum miss"),
            };
            html! { <p {class}><Prose text={words.text.clone()}/></p> }
        }
        Knob::Source { says, title, link } => {
            let link =
                html! { <a href={*link} target="_blank" rel="noopener noreferrer">{ *title }</a> };
            html! { <p>{ around(&tr!("{says} {source}.", source = GAP), link) }</p> }
        }
        _ => Html::default(),
    }
}

/// Stands in a sentence where [`around`] puts an element.
pub const GAP: char = '\0';

/// A sentence with an element in the place of its [`GAP`].
pub fn around(sentence: &str, element: Html) -> Html {
    let (before, after) = sentence.split_once(GAP).unwrap_or((sentence, ""));
    html! { <>{ before }{ element }{ after }</> }
}
