//! Exports the questions of a class: as printable HTML, as Moodle XML, and as JSON.
//!
//! A *variant* is the set of questions of one student.

mod moodle;
mod sheet;

use serde_json::json;

use crate::{ClassPlan, DefinedTerm, Variant};
pub use moodle::moodle;
pub use sheet::{AnswerKey, sheet};

const INSTRUCTIONS: &str = "Choose one answer for each question. Exactly one is right. Use the definitions that are given here.";

/// The plan and all variants with their answers, as one JSON object.
pub fn json(plan: &ClassPlan, variants: &[Variant]) -> String {
    let (version, seed) = (plan.seed.version.number(), plan.seed.number);
    let document =
        json!({ "version": version, "title": plan.title, "seed": seed, "variants": variants });
    text::escape::json(&document.to_string()).into_owned() + "\n"
}

/// Terms and their definitions in HTML, each once.
fn definitions<'a>(terms: impl IntoIterator<Item = &'a DefinedTerm>) -> String {
    let mut html = String::new();
    for term in terms {
        let (name, means) = (escaped(term.name), escaped(term.means));
        let defined = format!("<p><strong>{name}:</strong> {means}</p>");
        if !html.contains(&defined) {
            html += &defined;
        }
    }
    html
}

/// Escapes text for XML or HTML, between tags or in a double-quoted attribute.
pub(crate) fn escaped(text: &str) -> String {
    text::escape::markup(&text::escape::line(text))
}
