//! Joins lists in English, and shortens long names. For translated lists, see [`crate::language::listed`].

/// "A", "A and B", "A, B and C".
pub fn listed<T: AsRef<str>>(items: &[T]) -> String {
    match items {
        [] => String::new(),
        [only] => only.as_ref().to_owned(),
        [leading @ .., last] => {
            let leading: Vec<&str> = leading.iter().map(AsRef::as_ref).collect();
            format!("{} and {}", leading.join(", "), last.as_ref())
        }
    }
}

/// Shortens a text to at most `max_chars` characters (but no fewer than 3), by replacing its middle with "…".
pub fn shorten(text: &str, max_chars: usize) -> String {
    let count = text.chars().count();
    let max_chars = max_chars.max(3);
    if count <= max_chars {
        return text.to_owned();
    }
    let start = text.chars().take(max_chars / 2);
    let end = text.chars().skip(count - (max_chars - 1) / 2);
    start.chain(['…']).chain(end).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_end_with_and() {
        let items = ["A", "B", "C"];
        assert_eq!(listed(&items[..1]), "A");
        assert_eq!(listed(&items[..2]), "A and B");
        assert_eq!(listed(&items), "A, B and C");
    }

    #[test]
    fn a_long_name_loses_its_middle() {
        assert_eq!(shorten("connection-1", 11), "conne…ion-1");
        assert_eq!(shorten("connection-1", 12), "connection-1");
    }
}
