//! Checks that a translation keeps the `{placeholders}` of its English text.
//!
//! A text with a count has several plural *forms*. In an English entry, the field `english` is the plural and `forms[0]` the
//! singular. A form that is used for very few counts may omit the count's placeholder, as "one file" does.

use std::collections::BTreeSet;

use text::catalogue::{CatalogueEntry, PluralRule, key};

/// A plural form that applies to at most this many counts may spell out the count. French has one form for 0 and 1.
const COUNTS_IN_WORDS_MAX: usize = 2;

/// A warning for each plural form of a translation that leaves out a placeholder that it needs.
pub fn dropped(english: &CatalogueEntry, forms: &[String], plural: &PluralRule) -> Vec<String> {
    let wanted = placeholders(&english.context, &english.english);
    let in_singular = placeholders(&english.context, &english.forms[0]);
    // Whether the missing placeholders may be just the count. A catalogue does not say which one that is. It is taken to be one
    // that the English singular omits too, or any single one if the singular omits none.
    let is_count = |missing: &BTreeSet<&str>| {
        missing.is_disjoint(&in_singular) || (missing.len() == 1 && wanted.is_subset(&in_singular))
    };
    // Whether a form is used for so few counts that its words can state the count. Trying the counts below 200 is enough.
    let implies_count = |index: usize| {
        let counts = (0..200).filter(|count| plural.form_index(*count) == Some(index));
        forms.len() > 1 && counts.count() <= COUNTS_IN_WORDS_MAX
    };
    let mut warnings = Vec::new();
    for (index, form) in forms.iter().enumerate() {
        let missing = &wanted - &placeholders(&english.context, form);
        if missing.is_empty() || (is_count(&missing) && implies_count(index)) {
            continue;
        }
        let missing = Vec::from_iter(missing).join("}, {");
        let mut warning = format!("{} leaves out {{{missing}}}", english.location());
        if forms.len() > 1 {
            warning += &format!(" in form {} of {}", index + 1, forms.len());
        }
        warnings.push(warning);
    }
    warnings
}

/// Whether a text has placeholders, and no other braces, such as those of `{'mode': 'disabled'}`.
pub fn is_brace_format(entry: &CatalogueEntry) -> bool {
    // `template` is the text with its placeholders replaced by markers.
    let (template, names) = key(&entry.context, &entry.english);
    let names = names.unwrap_or_default();
    let mut bytes = names.iter().flat_map(|name| name.bytes());
    !names.is_empty()
        && !template.contains(['{', '}'])
        && bytes.all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
}

fn placeholders<'a>(context: &str, text: &'a str) -> BTreeSet<&'a str> {
    let (_, names) = key(context, text);
    names.into_iter().flatten().collect()
}
