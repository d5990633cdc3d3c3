//! No slip of a writer changes a figure without a word.

use replication::trace::fingerprint;
use test_support::{Random, try_all};

use crate::{known, one, played, scenario};

#[rustfmt::skip]
const STRAY: &[&str] = &[
    "then", "also", "now", "still", "again", "quickly", "banana", "Banana", "the", "a", "please", "not", "it", "so",
    "maybe", "first", "old", "new", "here", "is", "very", "sycn", "of",
];
#[rustfmt::skip]
const MARKS: &[&str] = &["1.", "12)", "(3)", "a.", "b)", "C.", "(d)", "iv.", "-", "*", "•", "–", "Step 2:", "[4]", "2.1", "7"];

fn mistyped(word: &str, random: &mut Random) -> Option<String> {
    let mut letters: Vec<char> = word.chars().collect();
    let at = random.below(letters.len() as u32) as usize;
    let is_letter = |at: usize| letters.get(at).is_some_and(|it| it.is_alphabetic());
    // Another digit, or another letter in "x" or "v1", makes a text that is right in another way.
    let is_long = letters.iter().filter(|it| it.is_alphabetic()).count() > 2;
    match random.below(4) {
        _ if !is_letter(at) => return None,
        0 => letters.insert(at, letters[at]),
        1 if is_long => drop(letters.remove(at)),
        2 if is_long && is_letter(at + 1) => letters.swap(at, at + 1),
        3 if is_long => letters[at] = char::from(b'a' + random.below(26) as u8),
        _ => return None,
    }
    Some(letters.into_iter().collect())
}

#[test]
#[ignore = "slow"]
fn after_a_stray_word_a_typing_mistake_or_a_list_mark_the_run_is_the_same_or_its_line_has_a_message()
 {
    let run = |scenario: &_| fingerprint(played(scenario, 1).records());
    let known: Vec<_> = known()
        .into_iter()
        .map(|(_, text)| (run(&scenario(&text)), text))
        .collect();
    let (mut same, mut told) = (0, 0);
    try_all(8_000, |_, random| {
        let (plain, text) = one(&known, random);
        let mut lines: Vec<Vec<String>> = text
            .lines()
            .map(|line| line.split(' ').map(str::to_owned).collect())
            .collect();
        let line = random.below(lines.len() as u32) as usize;
        let words = &mut lines[line];
        let (word, gap) = (
            random.below(words.len() as u32),
            random.below(words.len() as u32 + 1),
        );
        match random.below(8) {
            0..3 => words.insert(gap as usize, (*one(STRAY, random)).to_owned()),
            3 => words.insert(0, (*one(MARKS, random)).to_owned()),
            4 => words.insert(gap as usize, (*one(MARKS, random)).to_owned()),
            _ => match Some(&words[word as usize])
                .filter(|it| !it.is_empty())
                .and_then(|it| mistyped(it, random))
            {
                Some(typed) => words[word as usize] = typed,
                None => return,
            },
        }
        let text = lines
            .iter()
            .map(|words| words.join(" "))
            .collect::<Vec<_>>()
            .join("\n");
        let (read, mut messages) = (text_form::read(&text), text_form::lint(&text));
        if text_form::is_text_form(&text)
            && read.as_ref().is_ok_and(|it| run(&it.scenario) == *plain)
        {
            same += 1;
            return;
        }
        messages.extend(read.map_or_else(|error| vec![error], |it| it.warnings(&[])));
        assert!(
            text_form::is_text_form(&text) && messages.iter().any(|it| it.line == line + 1),
            "line {}: {messages:?}\n{text}",
            line + 1
        );
        told += 1;
    });
    assert!(
        test_support::exceeds(same, 1_600) && test_support::exceeds(told, 1_600),
        "{same}, {told}"
    );
}
