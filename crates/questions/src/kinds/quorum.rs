//! Which W and R suffice? A store has two or three requirements, and only one pair meets them all.

use serde::Serialize;
use text::language::{in_english, sentences};
use text::{msg, tr, trn};

use super::{CHOICES, COPIES, DOWN, Facts, Setting, names, run_head, term};
use crate::dice::Dice;
use crate::drawing::copies::{CopyRow, REACH, person};
use crate::drawing::{HEIGHT, HUES, INITIAL, Illustration, Line, Pill, WIDTH, fitting};
use crate::{AnswerChoice, DefinedTerm, Evidence, Paragraph, Question, QuestionKind, Witness};

const NEW: &str = HUES[0];
const WRITER_Y: i32 = 36;
const READER_Y: i32 = HEIGHT - WRITER_Y;
const TERMS: &[DefinedTerm] = &[
    term(
        msg!(context: "technical term", "W (write quorum)"),
        msg!(
            "A write is done when any W of the N copies have it. The other copies may not have it yet."
        ),
    ),
    term(
        msg!(context: "technical term", "R (read quorum)"),
        msg!("A read asks any R of the N copies, and takes the newest value."),
    ),
    DOWN,
    term(
        msg!(context: "technical term", "Survives"),
        msg!("At least one copy still has the write, no matter which disks are lost."),
    ),
];

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Needs {
    n: usize,
    needs: Vec<Need>,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[serde(tag = "need", content = "copies", rename_all = "snake_case")]
enum Need {
    /// A read sees every write that was done before it.
    FreshReads,
    /// Writes are done while this many copies are down.
    WritesWithout(usize),
    /// Reads are answered while this many copies are down.
    ReadsWithout(usize),
    /// A write that was done survives the loss of this many disks.
    SurvivesLossOf(usize),
}

#[derive(Clone, Copy, PartialEq)]
struct Quorums {
    n: usize,
    w: usize,
    r: usize,
}

pub fn question(seed: u64, dice: &mut Dice) -> Question {
    let n = dice.one_of(&[3, 4, 5, 5, 6, 7]);
    let pairs = (1..=n).flat_map(|w| (1..=n).map(move |r| Quorums { n, w, r }));
    let (pairs, lists) = (Vec::from_iter(pairs), lists_of_needs(n));
    // Each of the pairs would be the key of some needs. So none stands out as the sensible one.
    let (offered, fitting) = dice.until(|dice| {
        let offered = dice.some_of(&pairs, CHOICES);
        let overlapping = offered.iter().filter(|it| it.give(Need::FreshReads));
        if overlapping.count() != CHOICES - 1 {
            return None;
        }
        let fitting = offered.iter().map(|key| {
            let fitting = lists
                .iter()
                .filter(|needs| single_out(needs, *key, &offered));
            Some(Vec::from_iter(fitting)).filter(|fitting| !fitting.is_empty())
        });
        let fitting: Vec<_> = fitting.collect::<Option<_>>()?;
        Some((offered, fitting))
    });
    let key = dice.below(CHOICES);
    let needs = dice.one_of(&fitting[key]).clone();
    let needs = Needs { n, needs };
    let choices = offered.iter().map(|pair| AnswerChoice {
        words: format!("W = {}, R = {}", pair.w, pair.r),
        evidence: match needs.needs.iter().find(|need| !pair.give(**need)) {
            Some(need) => pair.failure(*need, needs.picture()),
            None => needs.met_by(*pair),
        },
    });
    // Books teach overlap as the rule of quorums, so a question without it has to say so.
    let waived = if needs.needs.contains(&Need::FreshReads) {
        ""
    } else {
        tr!("Reads may return old values, so W + R > N is not required.")
    };
    let count = needs.needs.len();
    Question {
        kind: QuestionKind::Quorum,
        seed,
        ask: tr!("Which W and R suffice?"),
        given: sentences(&[
            &trn!(n, "There is N = {n} copy.", "There are N = {n} copies."),
            &trn!(
                count,
                "W and R must meet this requirement, and no other rule applies.",
                "W and R must meet these {count} requirements, and no other rule applies."
            ),
            waived,
        ]),
        picture: needs.picture(),
        choices: choices.collect(),
        key,
        terms: TERMS,
        facts: Facts(Setting::Quorum(needs)),
    }
}

/// All lists of two or three different needs.
fn lists_of_needs(n: usize) -> Vec<Vec<Need>> {
    let counted: [fn(usize) -> Need; 3] = [
        Need::WritesWithout,
        Need::ReadsWithout,
        Need::SurvivesLossOf,
    ];
    let mut lists = vec![vec![], vec![Need::FreshReads]];
    for need in counted {
        for list in lists.clone() {
            lists.extend((1..n).map(|count| [&list[..], &[need(count)]].concat()));
        }
    }
    lists.retain(|list| (2..=3).contains(&list.len()));
    lists
}

/// Whether only the key gives all of these needs, and each of them rules something out. Overlap is the point of quorums, so
/// it is asked for whenever the key has it.
fn single_out(needs: &[Need], key: Quorums, offered: &[Quorums]) -> bool {
    let suffices = |pair: &Quorums| needs.iter().all(|need| pair.give(*need));
    needs.contains(&Need::FreshReads) == key.give(Need::FreshReads)
        && offered.iter().all(|pair| suffices(pair) == (*pair == key))
        && needs
            .iter()
            .all(|need| offered.iter().any(|pair| !pair.give(*need)))
}

impl Need {
    fn words(self) -> String {
        match self {
            Need::FreshReads => tr!("A read sees every write that is done").to_owned(),
            Need::WritesWithout(down) => trn!(
                down,
                "Writes work with {down} copy down",
                "Writes work with {down} copies down"
            ),
            Need::ReadsWithout(down) => trn!(
                down,
                "Reads work with {down} copy down",
                "Reads work with {down} copies down"
            ),
            Need::SurvivesLossOf(lost) => trn!(
                lost,
                "A done write survives a lost disk",
                "A done write survives {lost} lost disks"
            ),
        }
    }
}

impl Needs {
    fn met_by(&self, Quorums { n, w, r }: Quorums) -> Evidence {
        let sums = self.needs.iter().map(|need| match need {
            Need::FreshReads => tr!("Quorums overlap: {w} + {r} > {n}."),
            Need::WritesWithout(down) => tr!("Writes work: {w} ≤ {n} − {down}."),
            Need::ReadsWithout(down) => tr!("Reads work: {r} ≤ {n} − {down}."),
            Need::SurvivesLossOf(lost) => tr!("A disk is left: {w} > {lost}."),
        });
        Evidence {
            words: sentences(&Vec::from_iter(sums)),
            picture: self.picture(),
            proof: None,
            asked: None,
            lesson: Paragraph::MakeTheGroupsOverlap,
        }
    }

    fn picture(&self) -> Illustration {
        let words = self
            .needs
            .iter()
            .map(|need| tr!("{clause}.", clause = need.words()));
        let mut picture = Illustration::new(sentences(&Vec::from_iter(words)));
        let pitch = HEIGHT / self.needs.len() as i32;
        for (place, need) in (0..).zip(&self.needs) {
            let (count, y) = (self.n, place * pitch + pitch / 2 + 13);
            if place > 0 {
                picture.line(
                    (8, place * pitch),
                    (WIDTH - 8, place * pitch),
                    "rule",
                    Line::Thin,
                );
            }
            let words = need.words();
            let size = fitting(15, 42, &words);
            picture.bold((WIDTH / 2, y - REACH - 17), size, "ink", &words);
            match *need {
                Need::FreshReads => {
                    let written = tr!(context: "short label in a picture", "x = 1, done");
                    let read = tr!(context: "short label in a picture", "reads {key}: {value}", key = 'x', value = 1);
                    picture.pill((86, y), (128, 34), NEW, Pill::Filled, written);
                    picture.arrow((160, y), (WIDTH - 160, y), "wire", Line::Solid);
                    picture.pill((WIDTH - 86, y), (128, 34), NEW, Pill::Hollow, &read);
                }
                Need::WritesWithout(down)
                | Need::ReadsWithout(down)
                | Need::SurvivesLossOf(down) => {
                    for copy in 0..count {
                        CopyRow { count, y }.copy(
                            &mut picture,
                            copy,
                            "follower",
                            "",
                            copy >= count - down,
                        );
                    }
                }
            }
        }
        picture
    }
}

impl Quorums {
    fn give(self, need: Need) -> bool {
        match need {
            Need::FreshReads => self.w + self.r > self.n,
            Need::WritesWithout(down) => self.w + down <= self.n,
            Need::ReadsWithout(down) => self.r + down <= self.n,
            Need::SurvivesLossOf(lost) => self.w > lost,
        }
    }

    /// What goes wrong if the store lacks this.
    fn harm(self, need: Need) -> String {
        let Quorums { n, w, r } = self;
        match need {
            Need::FreshReads => {
                tr!("The read can miss the write: {w} + {r} is not more than {n}.")
            }
            Need::WritesWithout(down) => {
                trn!(
                    w,
                    "The write waits for {w} copy, but only {up} can answer.",
                    "The write waits for {w} copies, but only {up} can answer.",
                    up = n - down
                )
            }
            Need::ReadsWithout(down) => {
                trn!(
                    r,
                    "The read waits for {r} copy, but only {up} can answer.",
                    "The read waits for {r} copies, but only {up} can answer.",
                    up = n - down
                )
            }
            Need::SurvivesLossOf(_) => {
                trn!(
                    w,
                    "The write is done when it is on {w} copy. No other disk has to have it.",
                    "The write is done when it is on {w} copies. No other disk has to have it."
                )
            }
        }
    }

    /// A run in which the store lacks this.
    fn failure(self, need: Need, asked: Illustration) -> Evidence {
        let words = self.harm(need);
        let required = tr!(
            "One requirement is “{requirement}”.",
            requirement = need.words()
        );
        Evidence {
            picture: self.picture(need, words.clone()),
            proof: Some(Witness::Run(
                self.run(need, &in_english(|| self.harm(need))),
            )),
            words: sentences(&[required, words]),
            asked: Some(asked),
            lesson: match need {
                Need::FreshReads => Paragraph::MakeTheGroupsOverlap,
                _ => Paragraph::WhenCopiesAreDown,
            },
        }
    }

    fn run(self, need: Need, says: &str) -> String {
        let Quorums { n, w, r } = self;
        let each = |copies: &[&str], before: &str, after: &str| {
            String::from_iter(copies.iter().map(|copy| format!("{before}{copy}{after}\n")))
        };
        let write = format!(
            "Mia writes x = 1 reaching {} gets done\n",
            COPIES[..w].join(", ")
        );
        let crashes = |down: usize| each(&COPIES[n - down..n], "", " crashes");
        let (events, end) = match need {
            Need::FreshReads => {
                let asked = names(&Vec::from_iter(n - r..n)).join(", ");
                (
                    format!("{write}Noah reads x from {asked} gets 0\n"),
                    "expect broken linearizable\n",
                )
            }
            Need::WritesWithout(down) => (crashes(down) + "Mia writes x = 1 gets no answer\n", ""),
            Need::ReadsWithout(down) => {
                let crashes = crashes(down);
                (
                    format!("Mia writes x = 1 gets done\n{crashes}Noah reads x gets no answer\n"),
                    "",
                )
            }
            Need::SurvivesLossOf(_) => {
                let missed = each(&COPIES[w..n], "x = 1 never reaches ", "");
                let losses = each(&COPIES[..w], "", " loses its disk");
                (
                    write + &missed + &losses,
                    "expect broken no_acked_write_lost\n",
                )
            }
        };
        let head = run_head(
            &format!("W = {w} and R = {r} of {n} copies"),
            n,
            w,
            r,
            "x = 0",
        );
        format!("{head}{events}say {says}\n{end}")
    }

    fn picture(self, need: Need, words: String) -> Illustration {
        let Quorums { n, w, r } = self;
        let (written, down, asked) = match need {
            Need::FreshReads => (0..w, 0..0, n - r..n),
            Need::WritesWithout(down) => (0..n - down, n - down..n, 0..0),
            Need::ReadsWithout(down) => (0..0, n - down..n, 0..n - down),
            Need::SurvivesLossOf(_) => (0..w, 0..w, 0..0),
        };
        let mut picture = Illustration::new(words);
        let row = CopyRow {
            count: n,
            y: HEIGHT / 2,
        };
        for copy in 0..n {
            let (hue, value) = if written.contains(&copy) {
                (NEW, "1")
            } else {
                (INITIAL, "0")
            };
            row.copy(&mut picture, copy, hue, value, down.contains(&copy));
        }
        row.asks(
            &mut picture,
            WRITER_Y,
            &Vec::from_iter(written),
            REACH + 3,
            (NEW, Line::Solid),
        );
        row.asks(
            &mut picture,
            READER_Y,
            &Vec::from_iter(asked),
            REACH + 3,
            ("read", Line::Dashed),
        );
        let done = tr!(context: "short label in a picture", "Mia: x = 1, done");
        let mut harm = |y, words: &str| person(&mut picture, y, "bad", Pill::Hollow, words);
        match need {
            Need::FreshReads => harm(
                READER_Y,
                &tr!(context: "short label in a picture", "Noah gets {value}", value = 0),
            ),
            Need::WritesWithout(down) => harm(
                WRITER_Y,
                &tr!(context: "short label in a picture", "Mia waits: {answers} of {w}", answers = n - down),
            ),
            Need::ReadsWithout(down) => harm(
                READER_Y,
                &tr!(context: "short label in a picture", "Noah waits: {answers} of {r}", answers = n - down),
            ),
            Need::SurvivesLossOf(_) => harm(
                READER_Y,
                tr!(context: "short label in a picture", "x = 1 is lost"),
            ),
        }
        if matches!(need, Need::FreshReads | Need::SurvivesLossOf(_)) {
            person(&mut picture, WRITER_Y, NEW, Pill::Filled, done);
        }
        picture
    }
}
