//! Random texts: broken ones, and ones whose results a few lines here can work out.

mod held;

use std::fmt::Write;

use test_support::try_all;

use crate::{known, one};

#[test]
fn whatever_a_text_has_it_is_read_or_refused() {
    let known = known();
    let more = [
        "wait",
        "heal",
        "Oslo pauses",
        "Oslo crashes",
        "cut Oslo",
        "majority",
        "preset patroni",
        "preset cassandra",
        "region Europe has Oslo, Lima, Pune, Mia",
        "cut Oslo to Lima",
        "the write is lost",
        "set /script = 1",
        "set /limits = 1",
        "set /start = 1",
        "set /clients/0 = 1",
    ];
    let lines: Vec<&str> = known
        .iter()
        .flat_map(|(_, text)| text.lines())
        .chain(more)
        .collect();
    let words: Vec<&str> = lines
        .iter()
        .flat_map(|line| line.split(' '))
        .chain(["\"", "«", "{", "\0", "é", "#", "0", "-1", ":"])
        .collect();
    let mut counts = [0; 2];
    try_all(1_500, |_, random| {
        let mut text: Vec<Vec<&str>> = one(&known, random)
            .1
            .lines()
            .map(|line| line.split(' ').collect())
            .collect();
        for _ in 0..random.between(0, 3) {
            let line = random.below(text.len() as u32) as usize;
            let word = random.below(text[line].len() as u32) as usize;
            match random.below(5) {
                0 => drop(text.remove(line)),
                1 => text.insert(line, one(&lines, random).split(' ').collect()),
                2 => text.insert(line, vec![*one(&more, random)]),
                3 => text[line][word] = *one(&words, random),
                _ => text[line].truncate(word + 1),
            }
        }
        let text: Vec<String> = text.iter().map(|line| line.join(" ")).collect();
        counts[usize::from(held::text_form(&text.join("\n")))] += 1;
    });
    assert!(
        counts
            .iter()
            .all(|count| test_support::exceeds(*count, 300)),
        "{counts:?}"
    );
}

/// Each copy keeps the newest write that has reached it, and a read gets the newest value among those that it asks.
#[test]
fn quorums_give_what_the_order_of_the_lines_says() {
    const NAMES: [&str; 4] = ["A", "B", "C", "D"];
    try_all(200, |_, random| {
        let mut text = "leaderless 4 copies w 1 r 1\nstart x = 0\nBob reads x gets 0\n".to_owned();
        let (mut held, mut late) = ([0; 4], Vec::new());
        for value in 1..=random.between(1, 8) {
            let bits = random.between(1, 15);
            let (some, others): (Vec<usize>, Vec<usize>) =
                (0..4).partition(|copy| bits >> copy & 1 == 1);
            let names = some
                .iter()
                .map(|copy| NAMES[*copy])
                .collect::<Vec<_>>()
                .join(", ");
            match random.below(3) {
                0 => {
                    writeln!(text, "Alice writes x = {value} reaching {names} gets done").unwrap();
                    some.iter().for_each(|copy| held[*copy] = value);
                    late.extend(others.iter().map(|copy| (value, *copy)));
                }
                1 if !late.is_empty() => {
                    let (value, copy) = late.remove(random.below(late.len() as u32) as usize);
                    writeln!(text, "x = {value} reaches {}", NAMES[copy]).unwrap();
                    held[copy] = held[copy].max(value);
                }
                _ => {
                    let newest = some.iter().map(|copy| held[*copy]).max().unwrap();
                    assert!(!held::text_form(&format!(
                        "{text}Bob reads x from {names} gets {}",
                        newest + 1
                    )));
                    writeln!(text, "Bob reads x from {names} gets {newest}").unwrap();
                }
            }
        }
        assert_eq!(text_form::read(&text).map(drop), Ok(()), "{text}");
    });
}
