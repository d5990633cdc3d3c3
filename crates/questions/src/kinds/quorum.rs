//! Generates the question "Which W and R suffice?". A store has two or three requirements, and only one of the four offered pairs of
//! quorum sizes meets them all.
//! The store has N copies (replicas). A write waits for W of them, and a read asks R. A pair *overlaps* if W + R > N, so that reads
//! are fresh. A requirement is called a *need*.

use serde::Serialize;
use text::language::{in_english, sentences};
use text::{msg, tr, trn};

use super::{CHOICES, COPIES, DOWN, Facts, Setting, names, scenario_header, term};
use crate::drawing::copies::{CopyRow, HALF_HEIGHT, draw_client};
use crate::drawing::{HEIGHT, HUES, INITIAL_HUE, Illustration, Line, Pill, WIDTH, fitted_size};
use crate::rng::Rng;
use crate::{AnswerChoice, DefinedTerm, Evidence, Paragraph, Question, QuestionKind, Witness};

/// The colour of the newly written value.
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

/// The requirements on a store of `n` copies.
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

/// The number of copies, and the sizes of the write and read quorums.
#[derive(Clone, Copy, PartialEq)]
struct Quorums {
    n: usize,
    w: usize,
    r: usize,
}

pub fn question(seed: u64, rng: &mut Rng) -> Question {
    let n = rng.choose(&[3, 4, 5, 5, 6, 7]);
    let pairs = (1..=n).flat_map(|w| (1..=n).map(move |r| Quorums { n, w, r }));
    let (pairs, lists) = (Vec::from_iter(pairs), lists_of_needs(n));
    // Draw four pairs until exactly three of them overlap, and each is the only answer to some list of needs. So none stands
    // out as the sensible one.
    let (offered, lists_by_choice) = rng.retry(|rng| {
        let offered = rng.sample(&pairs, CHOICES);
        let overlapping = offered.iter().filter(|pair| pair.meets(Need::FreshReads));
        if overlapping.count() != CHOICES - 1 {
            return None;
        }
        let lists_for = |pair: &Quorums| {
            let is_fitting = |needs: &&Vec<Need>| singles_out(needs, *pair, &offered);
            let fitting = Vec::from_iter(lists.iter().filter(is_fitting));
            (!fitting.is_empty()).then_some(fitting)
        };
        let lists_by_choice: Vec<_> = offered.iter().map(lists_for).collect::<Option<_>>()?;
        Some((offered, lists_by_choice))
    });
    // The index of the correct choice.
    let key = rng.below(CHOICES);
    let needs = rng.choose(&lists_by_choice[key]).clone();
    let facts = Needs { n, needs };
    let choices = offered.iter().map(|pair| AnswerChoice {
        words: format!("W = {}, R = {}", pair.w, pair.r),
        evidence: match facts.needs.iter().find(|need| !pair.meets(**need)) {
            Some(need) => pair.why_missed(*need, facts.picture()),
            None => facts.why_met(*pair),
        },
    });
    // Books teach overlap as the rule of quorums, so a question without it has to say so.
    let overlap_note = if facts.needs.contains(&Need::FreshReads) {
        ""
    } else {
        tr!("Reads may return old values, so W + R > N is not required.")
    };
    let count = facts.needs.len();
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
            overlap_note,
        ]),
        picture: facts.picture(),
        choices: choices.collect(),
        key,
        terms: TERMS,
        facts: Facts(Setting::Quorum(facts)),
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
    // Each list so far stays, and is also extended by this kind of need with each possible count.
    for need in counted {
        for list in lists.clone() {
            lists.extend((1..n).map(|count| [&list[..], &[need(count)]].concat()));
        }
    }
    lists.retain(|list| (2..=3).contains(&list.len()));
    lists
}

/// Whether these needs make a good question whose correct choice is `answer`.
fn singles_out(needs: &[Need], answer: Quorums, offered: &[Quorums]) -> bool {
    let suffices = |pair: &Quorums| needs.iter().all(|need| pair.meets(*need));
    let is_judged_right = |pair: &Quorums| {
        if *pair == answer {
            suffices(pair)
        } else {
            !suffices(pair)
        }
    };
    let rules_out_a_pair = |need: &Need| offered.iter().any(|pair| !pair.meets(*need));
    // Overlap is the point of quorums, so the needs ask for it whenever the answer has it.
    let agrees_on_overlap = needs.contains(&Need::FreshReads) == answer.meets(Need::FreshReads);
    agrees_on_overlap && offered.iter().all(is_judged_right) && needs.iter().all(rules_out_a_pair)
}

impl Need {
    fn text(self) -> String {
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
    fn why_met(&self, Quorums { n, w, r }: Quorums) -> Evidence {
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
        let sentence = |need: &Need| tr!("{clause}.", clause = need.text());
        let description = sentences(&Vec::from_iter(self.needs.iter().map(sentence)));
        let mut picture = Illustration::new(description);
        let height = HEIGHT / self.needs.len() as i32;
        for (index, need) in (0..).zip(&self.needs) {
            let (count, top) = (self.n, index * height);
            let y = top + height / 2 + 13;
            if index > 0 {
                picture.line((8, top), (WIDTH - 8, top), "rule", Line::Thin);
            }
            let text = need.text();
            let size = fitted_size(15, 42, &text);
            picture.bold((WIDTH / 2, y - HALF_HEIGHT - 17), size, "ink", &text);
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
                    let row = CopyRow { count, y };
                    for copy in 0..count {
                        row.draw_copy(&mut picture, copy, "follower", "", copy >= count - down);
                    }
                }
            }
        }
        picture
    }
}

impl Quorums {
    fn meets(self, need: Need) -> bool {
        match need {
            Need::FreshReads => self.w + self.r > self.n,
            Need::WritesWithout(down) => self.w + down <= self.n,
            Need::ReadsWithout(down) => self.r + down <= self.n,
            Need::SurvivesLossOf(lost) => self.w > lost,
        }
    }

    /// What goes wrong if these quorums miss the need.
    fn consequence(self, need: Need) -> String {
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

    /// The evidence that these quorums miss the need. `asked` is the picture of the question.
    fn why_missed(self, need: Need, asked: Illustration) -> Evidence {
        let consequence = self.consequence(need);
        let scenario = self.scenario_text(need, &in_english(|| self.consequence(need)));
        let required = tr!(
            "One requirement is “{requirement}”.",
            requirement = need.text()
        );
        Evidence {
            picture: self.picture(need, consequence.clone()),
            proof: Some(Witness::Run(scenario)),
            words: sentences(&[required, consequence]),
            asked: Some(asked),
            lesson: match need {
                Need::FreshReads => Paragraph::MakeTheGroupsOverlap,
                _ => Paragraph::WhenCopiesAreDown,
            },
        }
    }

    /// A scenario in the text form in which the need is missed.
    fn scenario_text(self, need: Need, caption: &str) -> String {
        let Quorums { n, w, r } = self;
        let lines = |copies: &[&str], before: &str, after: &str| {
            String::from_iter(copies.iter().map(|copy| format!("{before}{copy}{after}\n")))
        };
        let write = format!(
            "Mia writes x = 1 reaching {} gets done\n",
            COPIES[..w].join(", ")
        );
        let crashes = |down: usize| lines(&COPIES[n - down..n], "", " crashes");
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
                let missed = lines(&COPIES[w..n], "x = 1 never reaches ", "");
                let losses = lines(&COPIES[..w], "", " loses its disk");
                (
                    write + &missed + &losses,
                    "expect broken no_acked_write_lost\n",
                )
            }
        };
        let title = format!("W = {w} and R = {r} of {n} copies");
        let head = scenario_header(&title, n, w, r, "x = 0");
        format!("{head}{events}say {caption}\n{end}")
    }

    fn picture(self, need: Need, description: String) -> Illustration {
        let Quorums { n, w, r } = self;
        let (written, down, asked) = match need {
            Need::FreshReads => (0..w, 0..0, n - r..n),
            Need::WritesWithout(down) => (0..n - down, n - down..n, 0..0),
            Need::ReadsWithout(down) => (0..0, n - down..n, 0..n - down),
            Need::SurvivesLossOf(_) => (0..w, 0..w, 0..0),
        };
        let mut picture = Illustration::new(description);
        let row = CopyRow {
            count: n,
            y: HEIGHT / 2,
        };
        for copy in 0..n {
            let (hue, value) = if written.contains(&copy) {
                (NEW, "1")
            } else {
                (INITIAL_HUE, "0")
            };
            row.draw_copy(&mut picture, copy, hue, value, down.contains(&copy));
        }
        let ([written, asked], gap) = ([written, asked].map(Vec::from_iter), HALF_HEIGHT + 3);
        row.draw_requests(&mut picture, WRITER_Y, &written, gap, (NEW, Line::Solid));
        row.draw_requests(&mut picture, READER_Y, &asked, gap, ("read", Line::Dashed));
        let done = tr!(context: "short label in a picture", "Mia: x = 1, done");
        let mut draw_failure =
            |y, text: &str| draw_client(&mut picture, y, "bad", Pill::Hollow, text);
        match need {
            Need::FreshReads => draw_failure(
                READER_Y,
                &tr!(context: "short label in a picture", "Noah gets {value}", value = 0),
            ),
            Need::WritesWithout(down) => draw_failure(
                WRITER_Y,
                &tr!(context: "short label in a picture", "Mia waits: {answers} of {w}", answers = n - down),
            ),
            Need::ReadsWithout(down) => draw_failure(
                READER_Y,
                &tr!(context: "short label in a picture", "Noah waits: {answers} of {r}", answers = n - down),
            ),
            Need::SurvivesLossOf(_) => draw_failure(
                READER_Y,
                tr!(context: "short label in a picture", "x = 1 is lost"),
            ),
        }
        if matches!(need, Need::FreshReads | Need::SurvivesLossOf(_)) {
            draw_client(&mut picture, WRITER_Y, NEW, Pill::Filled, done);
        }
        picture
    }
}
