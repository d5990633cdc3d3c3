//! Which spellings are the same word. `xtask` includes this file for the lessons, so it uses nothing of this crate.

/// What all spellings of a term have in common. It has only letters and digits.
pub fn key(term: &str) -> String {
    stems(term).concat()
}

/// The words of a text, in small letters and in the singular.
pub fn stems(text: &str) -> Vec<String> {
    let letters = text.chars().filter(|letter| !['\'', '’'].contains(letter));
    let text = String::from_iter(letters.map(plain));
    let words = text.split(|letter: char| !letter.is_alphanumeric());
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

/// A letter as a small one, and without a Spanish accent.
pub fn plain(letter: char) -> char {
    match letter {
        'á' | 'Á' => 'a',
        'é' | 'É' => 'e',
        'í' | 'Í' => 'i',
        'ó' | 'Ó' => 'o',
        'ú' | 'Ú' => 'u',
        _ => letter.to_ascii_lowercase(),
    }
}
