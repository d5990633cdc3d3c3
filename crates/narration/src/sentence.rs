//! Finds the end of a text's first sentence, in English and in the translations.

use crate::phrases::full_stop;

/// Abbreviations after which a sentence goes on, even with a capital letter; without their last full stop.
const ABBREVIATIONS: [&str; 13] = [
    "Mr", "Mrs", "Ms", "Mx", "Dr", "Prof", "St", "Fig", " vs", " cf", "approx", "e.g", "i.e",
];

/// Splits a text into its first sentence and the rest.
pub(crate) fn split_first_sentence(text: &str) -> (&str, &str) {
    let mut end = None;
    let mut is_after_stop = false;
    for (offset, character) in text.char_indices() {
        match character {
            '.' => {
                is_after_stop = !ABBREVIATIONS
                    .iter()
                    .any(|word| text[..offset].ends_with(word))
            }
            '?' | '!' | '…' => is_after_stop = true,
            // No space follows Chinese punctuation, but a closing quotation mark may.
            '。' | '！' | '？' => {
                let rest =
                    text[offset + character.len_utf8()..].trim_start_matches(['”', '」', '）']);
                end = Some(text.len() - rest.len());
                break;
            }
            // A closing quote or bracket may come between the full stop and the space.
            '"' | '”' | '»' | '’' | ')' => {}
            character if character.is_whitespace() && is_after_stop => {
                let next = text[offset..].trim_start().chars().next();
                // The sentence goes on if a lowercase letter or a digit follows, as in "No. 7" and "v. 2".
                if next.is_some_and(|next| !next.is_lowercase() && !next.is_ascii_digit()) {
                    end = Some(offset);
                    break;
                }
                is_after_stop = false;
            }
            _ => is_after_stop = false,
        }
    }
    match end {
        Some(end) => (&text[..end], text[end..].trim_start()),
        None => (text, ""),
    }
}

/// Adds a full stop, unless the sentence already has a closing punctuation mark.
pub(crate) fn with_full_stop(sentence: &str) -> String {
    if sentence.ends_with(['.', '!', '?', '…', '”', '。', '！', '？']) {
        sentence.to_owned()
    } else {
        full_stop(sentence)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_split_after_its_first_sentence() {
        assert_eq!(split_first_sentence("One. Two."), ("One.", "Two."));
        assert_eq!(
            split_first_sentence("她说“好。”再看。"),
            ("她说“好。”", "再看。")
        );
        assert_eq!(with_full_stop("再看。"), "再看。");
        assert_eq!(split_first_sentence("Only one"), ("Only one", ""));
        assert_eq!(
            split_first_sentence("She is told \"done.\" Then she looks."),
            ("She is told \"done.\"", "Then she looks.")
        );
        assert_eq!(
            split_first_sentence("It takes 0.5 s. Long!"),
            ("It takes 0.5 s.", "Long!")
        );
        assert_eq!(split_first_sentence("5 ms. Long!"), ("5 ms.", "Long!"));
        for whole in [
            "Prof. Dr. Müller enters the grade.",
            "One copy (e.g. Alice’s) is old.",
        ] {
            let two = format!("{whole} She looks.");
            assert_eq!(split_first_sentence(&two), (whole, "She looks."));
        }
    }
}
