//! The levels of the site, and which of them a browser has solved.

/// Their names, from easy to hard, as the library's index lists them.
pub const LEVELS: &[&str] = &include!(concat!(env!("OUT_DIR"), "/levels.rs"));

/// The first word of what the browser keeps. A word for each solved level follows: its name, and `*` for a star.
const VERSION: &str = "1";

/// How well a level was solved.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Grade {
    /// In any way.
    Solved,
    /// With the best score, and without help.
    Star,
}

fn words(kept: &str) -> impl Iterator<Item = &str> {
    let mut words = kept.split(' ');
    let is_known = words.next() == Some(VERSION);
    words.filter(move |_| is_known)
}

/// The mark of a level in what the browser keeps.
pub fn mark_of(kept: &str, level: &str) -> Option<Grade> {
    words(kept).find_map(|word| match word.strip_prefix(level)? {
        "" => Some(Grade::Solved),
        "*" => Some(Grade::Star),
        _ => None,
    })
}

/// The first level that is not solved, or else the first of all.
pub fn first_open(kept: &str) -> &'static str {
    let open = LEVELS.iter().find(|level| mark_of(kept, level).is_none());
    open.unwrap_or(&LEVELS[0])
}

/// What the browser keeps after a level was solved. A better mark stays.
pub fn with_mark(kept: &str, level: &str, mark: Grade) -> String {
    let star = match mark_of(kept, level).max(Some(mark)) {
        Some(Grade::Star) => "*",
        _ => "",
    };
    let others = words(kept).filter(|word| word.trim_end_matches('*') != level);
    let others: String = others.flat_map(|word| [" ", word]).collect();
    format!("{VERSION}{others} {level}{star}")
}
