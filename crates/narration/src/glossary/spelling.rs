//! Normalises spellings, so that "Read-Repairs" matches "read repair".
//!
//! `xtask` includes this file by its path, so it must use nothing of this crate.

/// The lookup key that all spellings of a term share: its [`stems`], joined.
pub fn key(term: &str) -> String {
    stems(term).concat()
}

/// The words of a text, in lowercase and in the singular.
pub fn stems(text: &str) -> Vec<String> {
    let letters = text.chars().filter(|letter| !['\'', '’'].contains(letter));
    let text = String::from_iter(letters.map(fold_letter));
    let words = text.split(|letter: char| !letter.is_alphanumeric());
    // "topologies" becomes "topology", and "reads" "read". Short words such as "has", and words such as "loss", stay.
    let singular = |word: &str| match (word.strip_suffix("ies"), word.strip_suffix('s')) {
        (Some(stem), _) if stem.len() > 1 => format!("{stem}y"),
        (_, Some(stem)) if stem.len() > 2 && !stem.ends_with('s') => stem.to_owned(),
        _ => word.to_owned(),
    };
    words
        .filter(|word| !word.is_empty())
        .map(singular)
        .collect()
}

/// Converts an ASCII letter or an accented Spanish vowel to lowercase without an accent.
pub fn fold_letter(letter: char) -> char {
    match letter {
        'á' | 'Á' => 'a',
        'é' | 'É' => 'e',
        'í' | 'Í' => 'i',
        'ó' | 'Ó' => 'o',
        'ú' | 'Ú' => 'u',
        _ => letter.to_ascii_lowercase(),
    }
}
