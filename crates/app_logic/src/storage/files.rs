//! The name of a file that the user downloads.

/// Turns a story's title into a file name without an extension: "the-double-transfer".
pub fn file_name(title: &str) -> String {
    let mut name = String::new();
    for letter in title.chars().filter(|letter| !"'’".contains(*letter)) {
        if letter.is_alphanumeric() {
            name.extend(letter.to_lowercase());
        } else if !name.is_empty() && !name.ends_with('-') {
            name.push('-');
        }
    }
    let name: String = name.chars().take(FILE_NAME_MAX).collect();
    match name.trim_end_matches('-') {
        "" => "replicascope".to_owned(),
        name => name.to_owned(),
    }
}

/// How long the name of a file may be, in characters.
const FILE_NAME_MAX: usize = 60;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_named_after_its_story() {
        for (title, name) in [
            ("The double transfer", "the-double-transfer"),
            ("Grüße & \"the rest\": Zoë’s", "grüße-the-rest-zoës"),
            ("../..", "replicascope"),
            ("", "replicascope"),
        ] {
            assert_eq!(file_name(title), name);
        }
        assert_eq!(file_name(&"é".repeat(100)).chars().count(), FILE_NAME_MAX);
    }
}
