//! The site's puzzle levels, and the user's progress in them.
//!
//! The browser stores the progress as one string: a version, and the name of each solved level, with `*` for a star.

/// The names of the levels, from easy to hard, as the library's index lists them.
pub const LEVELS: &[&str] = &include!(concat!(env!("OUT_DIR"), "/levels.rs"));

/// The first word of the stored progress.
const VERSION: &str = "1";

/// How well a level was solved.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Grade {
    /// With any number of moves, or with help.
    Solved,
    /// With the best score, and without help.
    Star,
}

fn solved_entries(progress: &str) -> impl Iterator<Item = &str> {
    let mut words = progress.split(' ');
    let is_known_version = words.next() == Some(VERSION);
    is_known_version.then_some(words).into_iter().flatten()
}

/// The grade of a level. `None` if it is not solved.
pub fn grade_of(progress: &str, level: &str) -> Option<Grade> {
    solved_entries(progress).find_map(|word| match word.strip_prefix(level)? {
        "" => Some(Grade::Solved),
        "*" => Some(Grade::Star),
        _ => None,
    })
}

/// The first level that is not solved, or else the first of all.
pub fn first_unsolved(progress: &str) -> &'static str {
    let unsolved = LEVELS
        .iter()
        .find(|level| grade_of(progress, level).is_none());
    unsolved.unwrap_or(&LEVELS[0])
}

/// The progress after a level was solved. An earlier, better grade stays.
pub fn with_grade(progress: &str, level: &str, grade: Grade) -> String {
    let star = match grade_of(progress, level).max(Some(grade)) {
        Some(Grade::Star) => "*",
        _ => "",
    };
    let others = solved_entries(progress).filter(|word| word.trim_end_matches('*') != level);
    let others: String = others.flat_map(|word| [" ", word]).collect();
    format!("{VERSION}{others} {level}{star}")
}
