//! For teachers: a variant for each student, as a sheet or for Moodle.

use std::time::Duration;

use app_logic::links::sharing::CLASS_LINK;
use app_logic::storage::files::file_name;
use js_sys::{Math, Uint8Array};
use questions::files::{Key, moodle, sheet};
use questions::{
    ClassPlan, ClassSeed, EACH_MAX, ListRules, NAMES_BYTES_MAX, QuestionKind, QuestionVersion,
    Roster, STUDENTS_MAX, Variant,
};
use text::language::{in_english, reworded, sentences, untranslated};
use text::{msg, tr};
use web_sys::HtmlInputElement;
use yew::platform::spawn_local;
use yew::platform::time::sleep;
use yew::prelude::*;

use crate::components::widgets::copy_field::CopyField;
use crate::components::widgets::text_file::read_chosen;
use crate::platform::{self, files};

/// The page makes variants for this long before it lets the browser draw.
const BUSY_MS: f64 = 40.0;
/// The seed that the form proposes is below this. Students can't guess it, and a teacher can note it.
const SEEDS: f64 = 1e12;

/// What makes the text of a file.
type Writer = fn(&ClassPlan, &[Variant]) -> String;

/// The end of a file's name, and its writer.
type ClassFile = (&'static str, Writer);

/// Each button, and its files. Sheets never come without their key, since the page forgets the seed and the names. The key is
/// first, because a browser may hold back a second download.
const FILES: [(&str, &[ClassFile]); 2] = [
    (
        msg!("Save the sheets and the key"),
        &[
            (".html", |plan, all| sheet(plan, all, Key::AtTheEnd)),
            ("-no-key.html", |plan, all| sheet(plan, all, Key::LeftOut)),
        ],
    ),
    (msg!("Save for Moodle"), &[(".xml", moodle)]),
];

#[derive(Clone, Default)]
struct Fields {
    names: NodeRef,
    count: NodeRef,
    kinds: [NodeRef; QuestionKind::ALL.len()],
    each: NodeRef,
    title: NodeRef,
    seed: NodeRef,
}

impl Fields {
    /// The plan, the students, and warnings about both.
    fn read(&self) -> Result<(ClassPlan, Roster, Vec<String>), String> {
        let names = platform::value_of(&self.names);
        let class = if names.trim().is_empty() {
            Roster::numbered(number(&self.count, tr!("Variants"), STUDENTS_MAX as u64)? as usize)
        } else {
            roster(names.as_bytes())?
        };
        let mut doubts = warnings(&class);
        let is_on = |field: &NodeRef| {
            field
                .cast()
                .is_some_and(|it: HtmlInputElement| it.checked())
        };
        let kinds = QuestionKind::ALL.into_iter().zip(&self.kinds);
        let seed = platform::value_of(&self.seed).trim().parse::<ClassSeed>();
        let plan = ClassPlan {
            list_rules: ListRules::Newest,
            title: platform::value_of(&self.title),
            kinds: kinds
                .filter_map(|(kind, field)| is_on(field).then_some(kind))
                .collect(),
            each: number(&self.each, tr!("Questions of each kind"), EACH_MAX as u64)? as usize,
            seed: seed.map_err(|allowed| tr!("“{label}” needs {allowed}", label = tr!("Seed")))?,
        };
        plan.check(class.students.len())?;
        doubts.extend(plan.doubt().map(|doubt| warning(&doubt)));
        Ok((plan, class, doubts))
    }
}

/// Reads a list of names. Its errors are English in every language.
fn roster(file: &[u8]) -> Result<Roster, String> {
    Roster::read(file).map_err(|why| untranslated(&why).to_owned())
}

fn number(field: &NodeRef, label: &str, most: u64) -> Result<u64, String> {
    let number = platform::value_of(field).trim().parse().ok();
    let number = number.filter(|number| (1..=most).contains(number));
    number.ok_or_else(|| tr!("“{label}” needs a whole number from 1 to {most}"))
}

/// What happened last, or why it was refused.
type StatusSetter = UseStateSetter<Result<String, String>>;

/// Saves files, and returns what to say about them.
async fn save(
    fields: &Fields,
    wanted: &[ClassFile],
    told: &StatusSetter,
) -> Result<String, String> {
    let (
        plan,
        Roster {
            students, emails, ..
        },
        doubts,
    ) = fields.read()?;
    let (mut variants, mut since_ms) = (Vec::new(), platform::now_ms());
    for place in 0..students.len() {
        let variant = in_english(|| plan.variant(&students, place));
        variants.push(variant.with_email(emails.get(&place)));
        if platform::now_ms() - since_ms > BUSY_MS {
            told.set(Ok(tr!(
                "Making variant {number} of {all}…",
                number = place + 1,
                all = students.len()
            )));
            sleep(Duration::ZERO).await;
            since_ms = platform::now_ms();
        }
    }
    let mut names = Vec::new();
    for (ending, write) in wanted {
        let name = file_name(&plan.title) + ending;
        let content = in_english(|| write(&plan, &variants));
        let saved = files::file_of(&content).and_then(|file| files::offer(&file, &name));
        saved.map_err(|_| tr!("this browser can’t save files here"))?;
        names.push(tr!("Saved as {name}."));
    }
    Ok(said(&sentences(&names), students.len(), &doubts))
}

fn warning(doubt: &str) -> String {
    tr!("Warning: {doubt}.")
}

fn warnings(names: &Roster) -> Vec<String> {
    Vec::from_iter(names.doubts.iter().map(|it| warning(untranslated(it))))
}

/// Each warning has a line of its own.
fn said(what: &str, students: usize, warnings: &[String]) -> String {
    let lines = warnings.iter().map(|warning| format!("\n{warning}"));
    sentences(&[what, &tr!("Students: {students}.")]) + &String::from_iter(lines)
}

/// Puts the names of a file into their field.
fn open(
    field: &NodeRef,
    (name, bytes): (String, Result<Uint8Array, String>),
) -> Result<String, String> {
    let names = bytes.and_then(|bytes| roster(&bytes.to_vec()));
    let names = names.map_err(|why| {
        let why = reworded(&why, &|why| why.trim_end_matches(['.', '。']).to_owned());
        tr!("“{name}” was not opened: {why}.")
    })?;
    platform::set_value(field, &names.text());
    Ok(said(
        &tr!("Opened “{name}”."),
        names.students.len(),
        &warnings(&names),
    ))
}

/// The properties of the form.
#[derive(PartialEq, Properties)]
pub struct Props {
    /// The link for the whole class.
    pub link: AttrValue,
}

/// The form.
#[component]
pub fn ForClass(props: &Props) -> Html {
    let fields = use_memo((), |()| Fields::default());
    let told = use_state(|| Ok(String::new()));
    let is_busy = use_mut_ref(|| false);
    // Yew would put a `value` back each time it draws.
    use_effect_with((), {
        let fields = fields.clone();
        move |()| {
            let (version, number) = (QuestionVersion::NEWEST, (Math::random() * SEEDS) as u64);
            let seed = ClassSeed { version, number }.to_string();
            for (field, value) in [
                (&fields.count, "30"),
                (&fields.each, "1"),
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
        let (field, told) = (fields.names.clone(), told.setter());
        let opened = Callback::from(move |file| told.set(open(&field, file)));
        Callback::from(move |event: Event| read_chosen(&event, NAMES_BYTES_MAX, opened.clone()))
    };
    let buttons = FILES.map(|(words, wanted)| {
        let shared = (fields.clone(), told.setter(), is_busy.clone());
        let onclick = Callback::from(move |_: MouseEvent| {
            let (fields, told, is_busy) = shared.clone();
            if !is_busy.replace(true) {
                spawn_local(async move {
                    let saved = save(&fields, wanted, &told).await;
                    told.set(saved.map_err(|why| tr!("Nothing was saved: {why}.")));
                    is_busy.replace(false);
                });
            }
        });
        html! { <button type="button" {onclick}>{ tr(words) }</button> }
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
                { numeric(tr!("Questions of each kind"), &fields.each) }
                <label>{ tr!("Title") }<input type="text" ref={&fields.title}/></label>
                <label>{ tr!("Seed") }<input type="text" spellcheck="false" autocapitalize="none" ref={&fields.seed}/></label>
            </div>
            <div>{ for buttons }</div>
            <p role="status">{ told.as_deref().unwrap_or_default() }</p>
            if let Err(why) = &*told { <p class="refused" role="alert">{ why }</p> }
        </details>
    }
}
