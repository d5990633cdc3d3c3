//! Where sentences end, also in scripts that have no spaces.

/// What may follow the mark at the end of a sentence.
const CLOSING: [char; 4] = ['”', '」', ')', '）'];

/// Whether a character is of a script whose characters are squares, and stand without spaces.
pub(crate) fn is_square(character: char) -> bool {
    matches!(character, '\u{2e80}'..='\u{d7af}' | '\u{f900}'..='\u{faff}' | '\u{ff00}'..='\u{ffef}' | '\u{20000}'..='\u{3ffff}')
}

/// Where each sentence of a text begins, in bytes.
pub(super) fn starts(text: &str) -> Vec<usize> {
    let mut starts = vec![0];
    let mut is_quoted = false;
    for (at, next) in text.char_indices() {
        let before = &text[..at];
        if !next.is_whitespace() && !CLOSING.contains(&next) && !is_quoted {
            let words = before.trim_end();
            let is_apart = words.len() < before.len() && !next.is_lowercase();
            // A question in quotation marks is a value or a name, and the sentence goes on.
            let has_stop = words.ends_with(['.', '?', '!']) || words.ends_with(".)");
            if is_apart && has_stop || is_closed(words) || before.ends_with('\n') {
                starts.push(at);
            }
        }
        is_quoted = next == '“' || is_quoted && next != '”';
    }
    starts
}

/// The sentences of a text, without the spaces between them.
pub(super) fn split(text: &str) -> Vec<&str> {
    let starts = starts(text);
    let ends = starts.iter().copied().skip(1).chain([text.len()]);
    let sentences = starts.iter().zip(ends);
    sentences
        .map(|(start, end)| text[*start..end].trim())
        .collect()
}

/// Whether a text ends with a mark that no space follows.
pub(super) fn is_closed(text: &str) -> bool {
    let text = text.strip_suffix('）').unwrap_or(text);
    text.ends_with(['。', '！', '？'])
}
