//! The teachers' form on the page "Practice". It generates a variant of a quiz for each student, as printable sheets or for Moodle.
//!
//! A `ClassPlan` says which kinds of question each student gets, and a `Roster` lists the students. `in_english` switches translation
//! off, and `untranslated` marks a text that stays English.

use std::time::Duration;

use app_logic::links::sharing::CLASS_LINK;
use app_logic::storage::files::file_name;
use js_sys::{Math, Uint8Array};
use questions::files::{AnswerKey, moodle, sheet};
use questions::{
    ClassPlan, ClassSeed, ListRules, NAMES_BYTES_MAX, PER_KIND_MAX, QuestionKind, QuestionVersion,
    Roster, STUDENTS_MAX, Variant,
};
use text::language::{in_english, map_text, sentences, untranslated};
use text::{msg, tr};
use web_sys::HtmlInputElement;
use yew::platform::spawn_local;
use yew::platform::time::sleep;
use yew::prelude::*;

use crate::components::widgets::copy_field::CopyField;
use crate::components::widgets::text_file::read_chosen;
use crate::platform::{self, files};

/// The page generates variants for this long before it yields to the browser.
const YIELD_AFTER_MS: f64 = 40.0;
/// The seed that the form proposes is below this. Students can't guess it, and a teacher can note it.
const SEED_LIMIT: f64 = 1e12;

/// Returns the text of a file.
type Writer = fn(&ClassPlan, &[Variant]) -> String;

/// The suffix of a file's name, and its writer.
type ClassFile = (&'static str, Writer);

/// Each button, and its files. Sheets never come without their answer key, since the page forgets the seed and the names. The file
/// with the key is first, because a browser may hold back a second download.
const FILES: [(&str, &[ClassFile]); 2] = [
    (
        msg!("Save the sheets and the key"),
        &[
            (".html", |plan, variants| {
                sheet(plan, variants, AnswerKey::AtTheEnd)
            }),
            ("-no-key.html", |plan, variants| {
                sheet(plan, variants, AnswerKey::LeftOut)
            }),
        ],
    ),
    (msg!("Save for Moodle"), &[(".xml", moodle)]),
];

/// The form's input elements.
#[derive(Clone, Default)]
struct Fields {
    names: NodeRef,
    /// The number of variants, if no names are given.
    count: NodeRef,
    kinds: [NodeRef; QuestionKind::ALL.len()],
    per_kind: NodeRef,
    title: NodeRef,
    seed: NodeRef,
}

impl Fields {
    /// The plan, the students, and warnings about both.
    fn read(&self) -> Result<(ClassPlan, Roster, Vec<String>), String> {
        let names = platform::value_of(&self.names);
        let roster = if names.trim().is_empty() {
            let count = read_number(&self.count, tr!("Variants"), STUDENTS_MAX as u64)?;
            Roster::numbered(count as usize)
        } else {
            parse_roster(names.as_bytes())?
        };
        let mut warnings = roster_warnings(&roster);
        let checkbox = |field: &NodeRef| field.cast::<HtmlInputElement>();
        let is_on = |field| checkbox(field).is_some_and(|input| input.checked());
        let kinds = QuestionKind::ALL.into_iter().zip(&self.kinds);
        let seed = platform::value_of(&self.seed).trim().parse::<ClassSeed>();
        let plan = ClassPlan {
            list_rules: ListRules::Newest,
            title: platform::value_of(&self.title),
            kinds: kinds
                .filter_map(|(kind, field)| is_on(field).then_some(kind))
                .collect(),
            per_kind: read_number(
                &self.per_kind,
                tr!("Questions of each kind"),
                PER_KIND_MAX as u64,
            )? as usize,
            seed: seed.map_err(|allowed| tr!("“{label}” needs {allowed}", label = tr!("Seed")))?,
        };
        plan.check(roster.students.len())?;
        warnings.extend(plan.version_warning().map(|doubt| warning(&doubt)));
        Ok((plan, roster, warnings))
    }
}

/// Reads a list of names. Its errors are English in every language.
fn parse_roster(file: &[u8]) -> Result<Roster, String> {
    Roster::read(file).map_err(|why| untranslated(&why).to_owned())
}

fn read_number(field: &NodeRef, label: &str, most: u64) -> Result<u64, String> {
    let number = platform::value_of(field).trim().parse().ok();
    let number = number.filter(|number| (1..=most).contains(number));
    number.ok_or_else(|| tr!("“{label}” needs a whole number from 1 to {most}"))
}

/// Sets the form's status message, or its error.
type StatusSetter = UseStateSetter<Result<String, String>>;

/// Generates and downloads the files. Returns the status message.
async fn save(
    fields: &Fields,
    class_files: &[ClassFile],
    status: &StatusSetter,
) -> Result<String, String> {
    let (plan, roster, warnings) = fields.read()?;
    let (students, emails) = (roster.students, roster.emails);
    let (mut variants, mut since_ms) = (Vec::new(), platform::now_ms());
    for index in 0..students.len() {
        let variant = in_english(|| plan.variant(&students, index));
        variants.push(variant.with_email(emails.get(&index)));
        if platform::now_ms() - since_ms > YIELD_AFTER_MS {
            let (number, all) = (index + 1, students.len());
            status.set(Ok(tr!("Making variant {number} of {all}…")));
            sleep(Duration::ZERO).await;
            since_ms = platform::now_ms();
        }
    }
    let mut names = Vec::new();
    for (suffix, write) in class_files {
        let name = file_name(&plan.title) + suffix;
        let content = in_english(|| write(&plan, &variants));
        let saved = files::text_blob(&content).and_then(|file| files::download(&file, &name));
        saved.map_err(|_| tr!("this browser can’t save files here"))?;
        names.push(tr!("Saved as {name}."));
    }
    let summary = sentences(&names);
    Ok(status_message(&summary, students.len(), &warnings))
}

fn warning(doubt: &str) -> String {
    tr!("Warning: {doubt}.")
}

fn roster_warnings(roster: &Roster) -> Vec<String> {
    let doubts = roster.warnings.iter();
    Vec::from_iter(doubts.map(|doubt| warning(untranslated(doubt))))
}

/// A status message: what was done, the number of students, and a line for each warning.
fn status_message(summary: &str, students: usize, warnings: &[String]) -> String {
    let lines = warnings.iter().map(|warning| format!("\n{warning}"));
    sentences(&[summary, &tr!("Students: {students}.")]) + &String::from_iter(lines)
}

/// Puts the names of a file into their field.
fn load_names(
    field: &NodeRef,
    (name, bytes): (String, Result<Uint8Array, String>),
) -> Result<String, String> {
    let roster = bytes.and_then(|bytes| parse_roster(&bytes.to_vec()));
    let roster = roster.map_err(|why| {
        let why = map_text(&why, &|why| why.trim_end_matches(['.', '。']).to_owned());
        tr!("“{name}” was not opened: {why}.")
    })?;
    platform::set_value(field, &roster.text());
    let (count, warnings) = (roster.students.len(), roster_warnings(&roster));
    Ok(status_message(&tr!("Opened “{name}”."), count, &warnings))
}

#[derive(PartialEq, Properties)]
pub struct Props {
    /// The link for the whole class.
    pub link: AttrValue,
}

#[component]
pub fn ClassForm(props: &Props) -> Html {
    let fields = use_memo((), |()| Fields::default());
    let status = use_state(|| Ok(String::new()));
    let is_busy = use_mut_ref(|| false);
    // The defaults are set here, because Yew would restore a `value` attribute on each render.
    use_effect_with((), {
        let fields = fields.clone();
        move |()| {
            let version = QuestionVersion::NEWEST;
            let number = (Math::random() * SEED_LIMIT) as u64;
            let seed = ClassSeed { version, number }.to_string();
            for (field, value) in [
                (&fields.count, "30"),
                (&fields.per_kind, "1"),
                (&fields.title, ClassPlan::TITLE),
                (&fields.seed, seed.as_str()),
            ] {
                platform::set_value(field, value);
            }
            for (kind, field) in QuestionKind::ALL.iter().zip(&fields.kinds) {
                if let Some(field) = field.cast::<HtmlInputElement>() {
                    field.set_checked(QuestionKind::USUAL.contains(kind));
                }
            }
        }
    });
    let onfile = {
        let (field, status) = (fields.names.clone(), status.setter());
        let opened = Callback::from(move |file| status.set(load_names(&field, file)));
        Callback::from(move |event: Event| read_chosen(&event, NAMES_BYTES_MAX, opened.clone()))
    };
    let buttons = FILES.map(|(label, class_files)| {
        let shared = (fields.clone(), status.setter(), is_busy.clone());
        let onclick = Callback::from(move |_: MouseEvent| {
            let (fields, status, is_busy) = shared.clone();
            if !is_busy.replace(true) {
                spawn_local(async move {
                    let saved = save(&fields, class_files, &status).await;
                    status.set(saved.map_err(|why| tr!("Nothing was saved: {why}.")));
                    is_busy.replace(false);
                });
            }
        });
        html! { <button type="button" {onclick}>{ tr(label) }</button> }
    });
    let numeric = |label: &str, field: &NodeRef| {
        html! { <label>{ label }<input type="text" inputmode="numeric" ref={field}/></label> }
    };
    html! {
        <details class="for-class">
            <summary>{ tr!("For teachers: a variant for each student") }</summary>
            <CopyField id="class-link" name={tr(CLASS_LINK)} rows="2" text={&props.link}/>
            <label>{ tr!("Names, one on each line. They stay on this device.") }<textarea ref={&fields.names} rows="4" spellcheck="false"/></label>
            <div>
                <label class="file">
                    { tr!("Open a list…") }
                    <input type="file" accept=".csv,.tsv,.txt,text/csv,text/plain" onchange={onfile}/>
                </label>
                { numeric(tr!("Variants, if there are no names"), &fields.count) }
            </div>
            <div role="group" aria-label={tr!("Kinds of questions")}>
                for (kind, field) in QuestionKind::ALL.iter().zip(&fields.kinds) {
                    <label class="flip"><input type="checkbox" ref={field}/><span>{ kind.title() }</span></label>
                }
            </div>
            <div>
                { numeric(tr!("Questions of each kind"), &fields.per_kind) }
                <label>{ tr!("Title") }<input type="text" ref={&fields.title}/></label>
                <label>{ tr!("Seed") }<input type="text" spellcheck="false" autocapitalize="none" ref={&fields.seed}/></label>
            </div>
            <div>{ for buttons }</div>
            <p role="status">{ status.as_deref().unwrap_or_default() }</p>
            if let Err(why) = &*status { <p class="refused" role="alert">{ why }</p> }
        </details>
    }
}
