//! What can this read return? The copies hold three versions of a key, and a read takes the newest that R of them have.

use serde::Serialize;
use text::language::{either, in_english, joined, listed, sentences};
use text::{msg, tr, trn};

use super::{
    CHOICES, COPIES, DOWN, Facts, Setting, names, run_head, shown_name, shown_names, term,
};
use crate::dice::Dice;
use crate::drawing::copies::{CopyRow, REACH, person};
use crate::drawing::{HUES, Illustration, Line, Pill, WIDTH};
use crate::{AnswerChoice, DefinedTerm, Evidence, Paragraph, Question, QuestionKind, Witness};

/// The sets of versions that can be a choice. The oldest one alone would need no thought.
const SETS: [&[usize]; 6] = [&[1], &[2], &[0, 1], &[0, 2], &[1, 2], &[0, 1, 2]];
const VERSIONS: usize = 3;
const READER_Y: i32 = 254;
const TERMS: &[DefinedTerm] = &[
    term(
        msg!(context: "technical term", "On its way"),
        msg!("The write may reach that copy before the read, or after it."),
    ),
    DOWN,
];

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct StoreSetup {
    /// The value of each version, from the oldest.
    values: Vec<u8>,
    copies: Vec<Replica>,
    r: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
struct Replica {
    version: usize,
    is_down: bool,
    /// A newer version that is on its way to it.
    coming: Option<usize>,
}

/// One way for the read to go.
struct Reading {
    asked: Vec<usize>,
    /// The copy that gets its newer version first.
    updated: Option<usize>,
}

pub fn question(seed: u64, dice: &mut Dice) -> Question {
    let sets = dice.some_of(&SETS, CHOICES);
    let key = dice.below(CHOICES);
    // A larger number is not always the newer one.
    let values = dice.some_of(&[1, 2, 3, 4, 5, 6, 7, 8, 9], VERSIONS);
    let (count, r) = dice.one_of(&[(4, 2), (5, 2), (5, 3)]);
    let store = dice.until(|dice| {
        StoreSetup::draw(dice, &values, count, r).filter(|store| store.possible() == sets[key])
    });
    let choices = sets.iter().map(|set| AnswerChoice {
        words: store.either(set),
        evidence: store.evidence(set),
    });
    Question {
        kind: QuestionKind::Read,
        seed,
        ask: tr!("What can Noah’s read return?"),
        given: trn!(
            r,
            "He asks any {r} copy that is up, and takes the newest value. No other write is on its way.",
            "He asks any {r} copies that are up, and takes the newest value. No other write is on its way."
        ),
        picture: store.picture(None, &[]),
        choices: choices.collect(),
        key,
        terms: TERMS,
        facts: Facts(Setting::Read(store)),
    }
}

impl StoreSetup {
    fn draw(dice: &mut Dice, values: &[u8], count: usize, r: usize) -> Option<StoreSetup> {
        let mut copies = Vec::from_iter((0..count).map(|_| Replica {
            version: dice.below(VERSIONS),
            is_down: false,
            coming: None,
        }));
        // If a copy were down only where that hides a version, it would give the key away.
        copies[dice.below(count)].is_down = dice.below(4) > 0;
        let (late, version) = (
            &mut copies[dice.below(count)],
            dice.between(1, VERSIONS - 1),
        );
        late.coming = Some(version).filter(|version| *version > late.version && !late.is_down);
        let has_newest = copies.iter().any(|copy| copy.version == VERSIONS - 1);
        let has_oldest = copies.iter().any(|copy| copy.version == 0 && !copy.is_down);
        // Otherwise the values in the picture would too often be the key.
        let shows_middle = copies
            .iter()
            .any(|copy| copy.version == 1 || copy.coming == Some(1));
        let values = values.to_vec();
        (has_newest && has_oldest && shows_middle).then_some(StoreSetup { values, copies, r })
    }

    /// The places of the copies that are up, and of which this is true.
    fn up(&self, is_meant: impl Fn(&Replica) -> bool) -> Vec<usize> {
        let all = self.copies.iter().enumerate();
        let meant = all.filter(|(_, copy)| !copy.is_down && is_meant(copy));
        meant.map(|(place, _)| place).collect()
    }

    /// A copy that can give this version. One that has it comes before one that may get it.
    fn source(&self, version: usize) -> Option<usize> {
        let having = self.up(|copy| copy.version == version).into_iter();
        having
            .chain(self.up(|copy| copy.coming == Some(version)))
            .next()
    }

    /// A read returns a version if one copy gives it, and R - 1 others have nothing newer.
    fn reading(&self, version: usize) -> Option<Reading> {
        let source = self.source(version)?;
        let mut asked = self.up(|copy| copy.version <= version);
        asked.sort_by_key(|place| *place != source);
        let mut asked = asked.get(..self.r)?.to_vec();
        asked.sort_unstable();
        let updated = Some(source).filter(|source| self.copies[*source].version != version);
        Some(Reading { asked, updated })
    }

    fn possible(&self) -> Vec<usize> {
        Vec::from_iter((0..VERSIONS).filter(|version| self.reading(*version).is_some()))
    }

    fn either(&self, versions: &[usize]) -> String {
        let values = Vec::from_iter(versions.iter().map(|it| self.values[*it].to_string()));
        match &values[..] {
            [value] => tr!(context: "answer to choose", "Only {value}"),
            _ => either(&values),
        }
    }

    fn evidence(&self, claimed: &[usize]) -> Evidence {
        let possible = self.possible();
        let missed = possible.iter().find(|version| !claimed.contains(version));
        let too_many = claimed.iter().find(|version| !possible.contains(version));
        match (missed, too_many) {
            (Some(version), _) => self.can(*version),
            (None, Some(version)) => self.cannot(*version),
            (None, None) => {
                let can = possible.iter().map(|version| self.can(*version).words);
                let others = (0..VERSIONS).filter(|version| !possible.contains(version));
                let each = can.chain(others.map(|version| self.cannot(version).words));
                Evidence {
                    words: sentences(&Vec::from_iter(each)),
                    // The picture shows the oldest result, which is the one that surprises.
                    ..self.can(possible[0])
                }
            }
        }
    }

    /// How the read goes if it returns this value.
    fn how(reading: &Reading, value: u8) -> String {
        let copies = listed(&shown_names(&reading.asked));
        match reading.updated.map(|copy| shown_name(COPIES[copy])) {
            Some(copy) => {
                tr!("Noah gets {value} if {value} reaches {copy} first, and he asks {copies}.")
            }
            None => tr!("Noah gets {value} if he asks {copies}."),
        }
    }

    fn can(&self, version: usize) -> Evidence {
        let reading = self.reading(version).expect("the version is possible");
        let value = self.values[version];
        let says = in_english(|| Self::how(&reading, value));
        Evidence {
            picture: self.picture(Some((&reading, version)), &[]),
            proof: Some(Witness::Run(self.run(&reading, value, &says))),
            words: Self::how(&reading, value),
            asked: None,
            lesson: match reading.updated {
                Some(_) => Paragraph::BeforeDone,
                None => Paragraph::MakeTheGroupsOverlap,
            },
        }
    }

    fn cannot(&self, version: usize) -> Evidence {
        let value = self.values[version];
        let (why, witness) = if self.source(version).is_some() {
            let newer = self.up(|copy| copy.version > version);
            let (r, copies) = (self.r, either(&shown_names(&newer)));
            (
                trn!(
                    r,
                    "Any {r} copy that is up includes {copies}, with a newer value.",
                    "Any {r} copies that are up include {copies}, with a newer value."
                ),
                newer,
            )
        } else {
            let having = (0..self.copies.len()).filter(|it| self.copies[*it].version == version);
            match Vec::from_iter(having) {
                down if down.is_empty() => {
                    (tr!("No copy has it, or will get it.").to_owned(), down)
                }
                down => (
                    tr!(
                        "Only {copy} has it, and is down.",
                        copy = shown_name(COPIES[down[0]])
                    ),
                    down,
                ),
            }
        };
        Evidence {
            words: sentences(&[tr!("Noah can’t get {value}."), why]),
            picture: self.picture(None, &witness),
            proof: Some(Witness::Witness(witness)),
            asked: None,
            lesson: Paragraph::MakeTheGroupsOverlap,
        }
    }

    fn run(&self, reading: &Reading, result: u8, says: &str) -> String {
        let (count, start) = (self.copies.len(), format!("x = {}", self.values[0]));
        let mut run = run_head(
            &format!("A read that returns {result}"),
            count,
            1,
            self.r,
            &start,
        );
        for version in 1..VERSIONS {
            let reached =
                Vec::from_iter((0..count).filter(|it| self.copies[*it].version >= version));
            let (value, reached) = (self.values[version], names(&reached).join(", "));
            run += &format!("Mia writes x = {value} reaching {reached}\n");
        }
        for (copy, name) in self.copies.iter().zip(COPIES) {
            if copy.is_down {
                run += &format!("{name} crashes\n");
            }
        }
        if let Some(copy) = reading.updated {
            run += &format!("x = {result} reaches {}\n", COPIES[copy]);
        }
        let asked = names(&reading.asked).join(", ");
        run + &format!("Noah reads x from {asked} gets {result}\nsay {says}\n")
    }

    fn words(&self) -> String {
        let values = Vec::from_iter(self.values.iter().map(u8::to_string));
        let values = joined(&values, &|first, next| tr!("{first}, then {next}"));
        let each = self.copies.iter().zip(COPIES).map(|(copy, name)| {
            let (name, value) = (shown_name(name), self.values[copy.version]);
            match copy.coming.map(|version| self.values[version]) {
                Some(newer) => tr!("{name} has {value}, and {newer} is on its way there."),
                None if copy.is_down => tr!("{name} has {value}, and is down."),
                None => tr!("{name} has {value}."),
            }
        });
        sentences(&Vec::from_iter(
            [tr!("x was {values}.")].into_iter().chain(each),
        ))
    }

    /// The copies, perhaps with a read and the version that it returns, or with those that prevent a result.
    fn picture(&self, read: Option<(&Reading, usize)>, blamed: &[usize]) -> Illustration {
        let mut picture = Illustration::new(self.words());
        let value = |version: usize| self.values[version].to_string();
        picture.text(
            (56, 24),
            13,
            "ink-2",
            tr!(context: "short label of a value", "oldest"),
        );
        picture.text(
            (WIDTH - 56, 24),
            13,
            "ink-2",
            tr!(context: "short label of a value", "newest"),
        );
        for (version, x) in [112, 180, 248].into_iter().enumerate() {
            picture.pill(
                (x, 24),
                (38, 32),
                HUES[version],
                Pill::Filled,
                &value(version),
            );
            if version > 0 {
                picture.arrow((x - 43, 24), (x - 25, 24), "wire", Line::Solid);
            }
        }
        picture.line((8, 50), (WIDTH - 8, 50), "rule", Line::Thin);
        let count = self.copies.len();
        let row = CopyRow { count, y: 150 };
        for (place, copy) in self.copies.iter().enumerate() {
            let (x, y) = row.at(place);
            if blamed.contains(&place) {
                picture.halo((x, y), row.size());
            }
            let has_arrived = read.is_some_and(|(reading, _)| reading.updated == Some(place));
            if let Some(version) = copy.coming {
                let (words, pill, line) = if has_arrived {
                    (
                        tr!(context: "short label of a value", "arrives"),
                        Pill::Filled,
                        Line::Solid,
                    )
                } else {
                    (
                        tr!(context: "short label of a value", "on its way"),
                        Pill::Dashed,
                        Line::Dashed,
                    )
                };
                picture.text((x, 64), 13, "ink-2", words);
                picture.pill((x, 88), (34, 26), HUES[version], pill, &value(version));
                picture.arrow((x, 103), (x, y - REACH - 3), HUES[version], line);
            }
            let version = copy.coming.filter(|_| has_arrived).unwrap_or(copy.version);
            row.copy(
                &mut picture,
                place,
                HUES[version],
                &value(version),
                copy.is_down,
            );
            picture.bold((x, y + REACH + 16), 14, "ink", shown_name(COPIES[place]));
            if copy.is_down {
                picture.bold(
                    (x, y - REACH - 16),
                    13,
                    "bad",
                    tr!(context: "short label of a machine that does not work", "down"),
                );
            }
        }
        match read {
            Some((reading, version)) => {
                row.asks(
                    &mut picture,
                    READER_Y,
                    &reading.asked,
                    REACH + 28,
                    ("read", Line::Dashed),
                );
                let words = tr!(context: "short label in a picture", "Noah gets {value}", value = value(version));
                person(&mut picture, READER_Y, HUES[version], Pill::Filled, &words);
            }
            None => {
                let words = trn!(context: "short label in a picture", self.r, "Noah asks {r} copy", "Noah asks {r} copies", r = self.r);
                person(&mut picture, READER_Y, "read", Pill::Dashed, &words);
            }
        }
        picture
    }
}
