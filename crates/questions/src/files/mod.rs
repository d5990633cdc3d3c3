//! The questions of a class as files: to print, for Moodle, and for other programs.

mod moodle;
mod sheet;

use serde_json::json;

use crate::{ClassPlan, VERSION, Variant};
pub use moodle::moodle;
pub use sheet::{Key, sheet};

/// All that there is to know, as one JSON object.
pub fn json(plan: &ClassPlan, variants: &[Variant]) -> String {
    let all =
        json!({ "version": VERSION, "title": plan.title, "seed": plan.seed, "variants": variants });
    text::escape::json(&all.to_string()).into_owned() + "\n"
}

/// Any text as it stands in XML or HTML, between tags or in double quotation marks.
pub(crate) fn escaped(text: &str) -> String {
    text::escape::markup(&text::escape::line(text))
}
