//! Lists and names, made to fit into a sentence.

/// "A", "A and B", "A, B and C".
pub fn listed<T: AsRef<str>>(items: &[T]) -> String {
    match items {
        [] => String::new(),
        [only] => only.as_ref().to_owned(),
        [most @ .., last] => {
            let most: Vec<&str> = most.iter().map(AsRef::as_ref).collect();
            format!("{} and {}", most.join(", "), last.as_ref())
        }
    }
}

/// The text, without its middle if it is longer than this.
pub fn cut(text: &str, chars: usize) -> String {
    let count = text.chars().count();
    let chars = chars.max(3);
    if count <= chars {
        return text.to_owned();
    }
    let start = text.chars().take(chars / 2);
    let end = text.chars().skip(count - (chars - 1) / 2);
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
        assert_eq!(cut("connection-1", 11), "conne…ion-1");
        assert_eq!(cut("connection-1", 12), "connection-1");
    }
}
