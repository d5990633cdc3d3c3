//! Generates the question "What can this read return?". The copies hold three versions of one value, and a quorum read returns the
//! newest version among any R copies that are up.

use serde::Serialize;
use text::language::{in_english, joined, listed, listed_with_or, sentences};
use text::{msg, tr, trn};

use super::{
    CHOICES, COPIES, DOWN, Facts, Setting, display_name, display_names, names, scenario_header,
    term,
};
use crate::drawing::copies::{CopyRow, HALF_HEIGHT, draw_client};
use crate::drawing::{HUES, Illustration, Line, Pill, WIDTH};
use crate::rng::Rng;
use crate::{AnswerChoice, DefinedTerm, Evidence, Paragraph, Question, QuestionKind, Witness};

/// A choice is a set of versions that the read may return. Version 0 is the oldest. The set of only that one would be too easy.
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
    /// A newer version that is in flight to this copy.
    coming: Option<usize>,
}

/// One possible execution of the read.
struct Execution {
    asked: Vec<usize>,
    /// The copy that gets its newer version just before the read.
    updated: Option<usize>,
}

pub fn question(seed: u64, rng: &mut Rng) -> Question {
    let sets = rng.sample(&SETS, CHOICES);
    // The index of the correct choice.
    let key = rng.below(CHOICES);
    // A larger number is not always the newer one.
    let values = rng.sample(&[1, 2, 3, 4, 5, 6, 7, 8, 9], VERSIONS);
    let (count, r) = rng.choose(&[(4, 2), (5, 2), (5, 3)]);
    let store = rng.retry(|rng| {
        StoreSetup::random(rng, &values, count, r).filter(|store| store.possible() == sets[key])
    });
    let choices = sets.iter().map(|set| AnswerChoice {
        words: store.choice_text(set),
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
    fn random(rng: &mut Rng, values: &[u8], count: usize, r: usize) -> Option<StoreSetup> {
        let mut copies = Vec::from_iter((0..count).map(|_| Replica {
            version: rng.below(VERSIONS),
            is_down: false,
            coming: None,
        }));
        // A random copy is down in three of four questions. If one were down only when that matters, it would give the answer away.
        copies[rng.below(count)].is_down = rng.below(4) > 0;
        let late = &mut copies[rng.below(count)];
        let version = rng.between(1, VERSIONS - 1);
        late.coming = (version > late.version && !late.is_down).then_some(version);
        let has_newest = copies.iter().any(|copy| copy.version == VERSIONS - 1);
        let has_oldest = copies.iter().any(|copy| copy.version == 0 && !copy.is_down);
        // All three versions must be in the picture. Otherwise "the values that I can see" would too often be the answer.
        let shows_middle = (copies.iter()).any(|copy| copy.version == 1 || copy.coming == Some(1));
        let values = values.to_vec();
        (has_newest && has_oldest && shows_middle).then_some(StoreSetup { values, copies, r })
    }

    /// The indices of the copies that are up and match the predicate.
    fn up_copies(&self, predicate: impl Fn(&Replica) -> bool) -> Vec<usize> {
        let all = self.copies.iter().enumerate();
        let matching = all.filter(|(_, copy)| !copy.is_down && predicate(copy));
        matching.map(|(index, _)| index).collect()
    }

    /// A copy that can return this version, preferably one that has it already.
    fn source(&self, version: usize) -> Option<usize> {
        let holders = self.up_copies(|copy| copy.version == version).into_iter();
        holders
            .chain(self.up_copies(|copy| copy.coming == Some(version)))
            .next()
    }

    /// An execution that returns this version: one copy has it, and R - 1 others have nothing newer.
    fn execution(&self, version: usize) -> Option<Execution> {
        let source = self.source(version)?;
        let mut asked = self.up_copies(|copy| copy.version <= version);
        // Move the source to the front, so that it is among the first R.
        asked.sort_by_key(|index| *index != source);
        let mut asked = asked.get(..self.r)?.to_vec();
        asked.sort_unstable();
        let updated = (self.copies[source].version != version).then_some(source);
        Some(Execution { asked, updated })
    }

    /// The versions that the read can return, from the oldest.
    fn possible(&self) -> Vec<usize> {
        Vec::from_iter((0..VERSIONS).filter(|version| self.execution(*version).is_some()))
    }

    fn choice_text(&self, versions: &[usize]) -> String {
        let values = Vec::from_iter(
            versions
                .iter()
                .map(|version| self.values[*version].to_string()),
        );
        match &values[..] {
            [value] => tr!(context: "answer to choose", "Only {value}"),
            _ => listed_with_or(&values),
        }
    }

    /// Explains why the choice with the `claimed` versions is wrong, or else why it is right.
    fn evidence(&self, claimed: &[usize]) -> Evidence {
        let possible = self.possible();
        let missed = possible.iter().find(|version| !claimed.contains(version));
        let impossible = claimed.iter().find(|version| !possible.contains(version));
        match (missed, impossible) {
            (Some(version), _) => self.why_possible(*version),
            (None, Some(version)) => self.why_impossible(*version),
            (None, None) => {
                let reasons = possible
                    .iter()
                    .map(|version| self.why_possible(*version).words);
                let others = (0..VERSIONS).filter(|version| !possible.contains(version));
                let reasons =
                    reasons.chain(others.map(|version| self.why_impossible(version).words));
                Evidence {
                    words: sentences(&Vec::from_iter(reasons)),
                    // The picture shows the oldest result, which is the one that surprises.
                    ..self.why_possible(possible[0])
                }
            }
        }
    }

    fn describe_read(execution: &Execution, value: u8) -> String {
        let copies = listed(&display_names(&execution.asked));
        match execution.updated.map(|copy| display_name(COPIES[copy])) {
            Some(copy) => {
                tr!("Noah gets {value} if {value} reaches {copy} first, and he asks {copies}.")
            }
            None => tr!("Noah gets {value} if he asks {copies}."),
        }
    }

    fn why_possible(&self, version: usize) -> Evidence {
        let execution = self.execution(version).expect("the version is possible");
        let value = self.values[version];
        let caption = in_english(|| Self::describe_read(&execution, value));
        Evidence {
            picture: self.picture(Some((&execution, version)), &[]),
            proof: Some(Witness::Run(
                self.scenario_text(&execution, value, &caption),
            )),
            words: Self::describe_read(&execution, value),
            asked: None,
            lesson: match execution.updated {
                Some(_) => Paragraph::BeforeDone,
                None => Paragraph::MakeTheGroupsOverlap,
            },
        }
    }

    fn why_impossible(&self, version: usize) -> Evidence {
        let value = self.values[version];
        let (why, witness) = if self.source(version).is_some() {
            let newer = self.up_copies(|copy| copy.version > version);
            let (r, copies) = (self.r, listed_with_or(&display_names(&newer)));
            (
                trn!(
                    r,
                    "Any {r} copy that is up includes {copies}, with a newer value.",
                    "Any {r} copies that are up include {copies}, with a newer value."
                ),
                newer,
            )
        } else {
            let holders =
                (0..self.copies.len()).filter(|copy| self.copies[*copy].version == version);
            let down = Vec::from_iter(holders);
            let why = match down.first().map(|index| display_name(COPIES[*index])) {
                None => tr!("No copy has it, or will get it.").to_owned(),
                Some(copy) => tr!("Only {copy} has it, and is down."),
            };
            (why, down)
        };
        Evidence {
            words: sentences(&[tr!("Noah can’t get {value}."), why]),
            picture: self.picture(None, &witness),
            proof: Some(Witness::Witness(witness)),
            asked: None,
            lesson: Paragraph::MakeTheGroupsOverlap,
        }
    }

    /// The read as a scenario in the text form.
    fn scenario_text(&self, execution: &Execution, result: u8, caption: &str) -> String {
        let (count, start) = (self.copies.len(), format!("x = {}", self.values[0]));
        let title = format!("A read that returns {result}");
        let mut text = scenario_header(&title, count, 1, self.r, &start);
        for version in 1..VERSIONS {
            let reached =
                Vec::from_iter((0..count).filter(|copy| self.copies[*copy].version >= version));
            let (value, reached) = (self.values[version], names(&reached).join(", "));
            text += &format!("Mia writes x = {value} reaching {reached}\n");
        }
        for (copy, name) in self.copies.iter().zip(COPIES) {
            if copy.is_down {
                text += &format!("{name} crashes\n");
            }
        }
        if let Some(copy) = execution.updated {
            text += &format!("x = {result} reaches {}\n", COPIES[copy]);
        }
        let asked = names(&execution.asked).join(", ");
        text + &format!("Noah reads x from {asked} gets {result}\nsay {caption}\n")
    }

    fn description(&self) -> String {
        let values = Vec::from_iter(self.values.iter().map(u8::to_string));
        let values = joined(&values, &|first, next| tr!("{first}, then {next}"));
        let parts = self.copies.iter().zip(COPIES).map(|(copy, name)| {
            let (name, value) = (display_name(name), self.values[copy.version]);
            match copy.coming.map(|version| self.values[version]) {
                Some(newer) => tr!("{name} has {value}, and {newer} is on its way there."),
                None if copy.is_down => tr!("{name} has {value}, and is down."),
                None => tr!("{name} has {value}."),
            }
        });
        sentences(&Vec::from_iter(
            [tr!("x was {values}.")].into_iter().chain(parts),
        ))
    }

    /// Draws the copies, perhaps with a read and the version that it returns, or with `blamed` copies that prevent a result.
    fn picture(&self, read: Option<(&Execution, usize)>, blamed: &[usize]) -> Illustration {
        let mut picture = Illustration::new(self.description());
        let value = |version: usize| self.values[version].to_string();
        let oldest = tr!(context: "short label of a value", "oldest");
        let newest = tr!(context: "short label of a value", "newest");
        picture.note((56, 24), oldest);
        picture.note((WIDTH - 56, 24), newest);
        for (version, x) in [112, 180, 248].into_iter().enumerate() {
            let hue = HUES[version];
            picture.pill((x, 24), (38, 32), hue, Pill::Filled, &value(version));
            if version > 0 {
                picture.arrow((x - 43, 24), (x - 25, 24), "wire", Line::Solid);
            }
        }
        picture.line((8, 50), (WIDTH - 8, 50), "rule", Line::Thin);
        let count = self.copies.len();
        let row = CopyRow { count, y: 150 };
        for (index, copy) in self.copies.iter().enumerate() {
            let (x, y) = row.centre(index);
            if blamed.contains(&index) {
                picture.highlight((x, y), row.size());
            }
            let has_arrived = read.is_some_and(|(execution, _)| execution.updated == Some(index));
            if let Some(version) = copy.coming {
                let (label, pill, line) = if has_arrived {
                    let label = tr!(context: "short label of a value", "arrives");
                    (label, Pill::Filled, Line::Solid)
                } else {
                    let label = tr!(context: "short label of a value", "on its way");
                    (label, Pill::Dashed, Line::Dashed)
                };
                picture.note((x, 64), label);
                picture.pill((x, 88), (34, 26), HUES[version], pill, &value(version));
                picture.arrow((x, 103), (x, y - HALF_HEIGHT - 3), HUES[version], line);
            }
            let version = match copy.coming {
                Some(newer) if has_arrived => newer,
                _ => copy.version,
            };
            let hue = HUES[version];
            row.draw_copy(&mut picture, index, hue, &value(version), copy.is_down);
            picture.bold(
                (x, y + HALF_HEIGHT + 16),
                14,
                "ink",
                display_name(COPIES[index]),
            );
            if copy.is_down {
                let down = tr!(context: "short label of a machine that does not work", "down");
                picture.bold((x, y - HALF_HEIGHT - 16), 13, "bad", down);
            }
        }
        match read {
            Some((execution, version)) => {
                let style = ("read", Line::Dashed);
                row.draw_requests(
                    &mut picture,
                    READER_Y,
                    &execution.asked,
                    HALF_HEIGHT + 28,
                    style,
                );
                let label = tr!(context: "short label in a picture", "Noah gets {value}", value = value(version));
                draw_client(&mut picture, READER_Y, HUES[version], Pill::Filled, &label);
            }
            None => {
                let label = trn!(context: "short label in a picture", self.r, "Noah asks {r} copy", "Noah asks {r} copies", r = self.r);
                draw_client(&mut picture, READER_Y, "read", Pill::Dashed, &label);
            }
        }
        picture
    }
}
