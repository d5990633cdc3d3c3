//! "Did you mean …?" suggestions for a mistyped name.

/// The edit distance: how many letters have to be added, dropped, replaced or swapped to turn one word into the other.
pub fn edit_distance(one: &str, other: &str) -> usize {
    strsim::osa_distance(one, other)
}

/// The name that is most like `given`, if it has at most one typo in three letters, or contains `given`.
pub fn nearest<'a>(given: &str, names: &[&'a str]) -> Option<&'a str> {
    let given = given.trim_start_matches('-').to_lowercase();
    let length = given.chars().count();
    let near = names.iter().filter_map(|name| {
        let bare = name.trim_start_matches('-');
        let typos = edit_distance(&given, bare);
        let contains_given = length >= 3 && bare.contains(&given);
        (typos <= length / 3 || contains_given).then_some((typos, *name))
    });
    near.min_by_key(|(typos, _)| *typos).map(|(_, name)| name)
}

/// What to add to the end of an error: a question, or nothing if no name is near.
pub fn did_you_mean(given: &str, names: &[&str]) -> String {
    nearest(given, names).map_or(String::new(), |name| format!(". Did you mean {name}?"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_near_name_is_suggested() {
        let names = ["run", "--seed", "--seeds", "postgresql-on", "postgresql"];
        for (given, meant) in [
            ("rnu", Some("run")),
            ("RUN", Some("run")),
            ("--sed", Some("--seed")),
            ("--seesds", Some("--seeds")),
            ("postgres", Some("postgresql")),
            ("oracle", None),
            ("-s", None),
            ("", None),
        ] {
            assert_eq!(nearest(given, &names), meant, "{given}");
        }
    }
}
