//! Which `{placeholders}` a translation has to keep.

use std::collections::BTreeSet;

use text::catalogue::{CatalogueEntry, Plural, key};

/// A plural form for at most this many counts can say the count in words. French has one form for 0 and 1.
const COUNTS_IN_WORDS_MAX: usize = 2;

/// A complaint for each form of a translation that leaves out a placeholder that it needs.
pub fn dropped(english: &CatalogueEntry, forms: &[String], plural: &Plural) -> Vec<String> {
    let wanted = names(&english.context, &english.english);
    let in_singular = names(&english.context, &english.forms[0]);
    // A catalogue does not say which placeholder is the count. If the English singular has them all, it may be any one.
    let is_count = |missing: &BTreeSet<&str>| {
        missing.is_disjoint(&in_singular) || (missing.len() == 1 && wanted.is_subset(&in_singular))
    };
    let implies_count = |number: usize| {
        let counts = (0..200).filter(|count| plural.form(*count) == Some(number));
        forms.len() > 1 && counts.count() <= COUNTS_IN_WORDS_MAX
    };
    let mut complaints = Vec::new();
    for (number, form) in forms.iter().enumerate() {
        let missing = &wanted - &names(&english.context, form);
        if missing.is_empty() || (is_count(&missing) && implies_count(number)) {
            continue;
        }
        let missing = Vec::from_iter(missing).join("}, {");
        let mut complaint = format!("{} leaves out {{{missing}}}", english.place());
        if forms.len() > 1 {
            complaint += &format!(" in form {} of {}", number + 1, forms.len());
        }
        complaints.push(complaint);
    }
    complaints
}

/// Whether a text has placeholders, and no other braces, such as those of `{'mode': 'disabled'}`.
pub fn is_brace_format(entry: &CatalogueEntry) -> bool {
    let (template, names) = key(&entry.context, &entry.english);
    let names = names.unwrap_or_default();
    let mut bytes = names.iter().flat_map(|name| name.bytes());
    !names.is_empty()
        && !template.contains(['{', '}'])
        && bytes.all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
}

fn names<'a>(context: &str, text: &'a str) -> BTreeSet<&'a str> {
    key(context, text).1.into_iter().flatten().collect()
}
