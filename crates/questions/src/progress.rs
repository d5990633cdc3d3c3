//! What a student has done in Practice, and the text in which a browser keeps it.

use serde_json::{Value as Json, json};
use text::address::Fragment;

use crate::kinds::CHOICES;
use crate::{LessonChapter, QuestionAddress, QuestionSeries};

/// The version of the kept text.
const VERSION: u64 = 1;
/// A longer text is not ours: scores for all series take less than half of this.
const BYTES_MAX: usize = 4_096;
/// How many questions a round has. Most chapters have two templates, so each comes twice.
pub const ROUND_QUESTIONS: usize = 4;
/// The next question is chosen among so many seeds.
const CANDIDATE_SEEDS: usize = 64;

/// The current question, its answer, the round so far, and a score for each series.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PracticeProgress {
    address: QuestionAddress,
    chosen: Option<(usize, usize)>,
    /// The seed of each question that this round has left behind, and whether its answer was right.
    round: Vec<(u64, bool)>,
    /// Each with its right answers, and all its answers.
    scores: Vec<(QuestionSeries, u32, u32)>,
}

impl PracticeProgress {
    /// A newcomer, at the first chapter.
    pub fn new(seed: u64) -> PracticeProgress {
        let series = QuestionSeries::Chapter(LessonChapter::FIRST);
        PracticeProgress {
            address: QuestionAddress {
                series,
                ..QuestionAddress::new(seed)
            },
            chosen: None,
            round: Vec::new(),
            scores: Vec::new(),
        }
    }

    /// Reads [`PracticeProgress::text`]. `None` if it is damaged, too long, or of another version.
    pub fn read(text: &str) -> Option<PracticeProgress> {
        let text = Some(text).filter(|text| text.len() <= BYTES_MAX)?;
        let kept = serde_json::from_str(text)
            .ok()
            .filter(|it: &Json| it["version"] == VERSION)?;
        let pair = |json: &Json| {
            let number = |place: usize| u32::try_from(json[place].as_u64()?).ok();
            number(0).zip(number(1))
        };
        let scores = QuestionSeries::all().filter_map(|series| {
            let (right, answered) = pair(&kept["scores"][series.to_string()])?;
            (right <= answered).then_some((series, right, answered))
        });
        let chosen = pair(&kept["chosen"]).map(|(first, shown)| (first as usize, shown as usize));
        let round = serde_json::from_value::<Vec<(u64, bool)>>(kept["round"].clone()).ok();
        Some(PracticeProgress {
            address: QuestionAddress::read(kept["address"].as_str()?, 0).ok()?,
            chosen: chosen.filter(|(first, shown)| *first.max(shown) < CHOICES),
            round: round
                .filter(|round| round.len() <= ROUND_QUESTIONS)
                .unwrap_or_default(),
            scores: scores.collect(),
        })
    }

    /// One line of JSON, for the browser to keep.
    pub fn text(&self) -> String {
        let scores = self.scores.iter();
        let scores =
            scores.map(|(series, right, answered)| (series.to_string(), json!([right, answered])));
        let (address, scores) = (self.address.to_string(), Json::from_iter(scores));
        let mut kept = json!({ "version": VERSION, "address": address, "chosen": self.chosen, "scores": scores });
        if !self.round.is_empty() {
            kept["round"] = json!(self.round);
        }
        kept.to_string()
    }

    /// The current question.
    pub fn address(&self) -> QuestionAddress {
        self.address
    }

    /// The first choice, which counts, and the choice whose evidence is shown.
    pub fn chosen(&self) -> Option<(usize, usize)> {
        self.chosen
    }

    /// The right answers in a series, and all its answers.
    pub fn score(&self, series: QuestionSeries) -> (u32, u32) {
        let found = self.scores.iter().find(|(of, ..)| *of == series);
        found.map_or((0, 0), |(_, right, answered)| (*right, *answered))
    }

    /// The number of the current question in its round, from 1.
    pub fn question_number(&self) -> usize {
        (self.round.len() + 1).min(ROUND_QUESTIONS)
    }

    /// How many answers of the round were right, once it has ended.
    pub fn result(&self) -> Option<usize> {
        let right = self.round.iter().filter(|(_, is_right)| *is_right).count();
        (self.round.len() == ROUND_QUESTIONS).then_some(right)
    }

    /// In a new round that begins at this address. At the current address, nothing changes.
    #[must_use]
    pub fn at(mut self, address: QuestionAddress) -> PracticeProgress {
        if address != self.address {
            self.address = address;
            self.chosen = None;
            self.round.clear();
        }
        self
    }

    /// Where a link leads. One that names only a series goes on with the open round of that series, or else starts at `seed`.
    ///
    /// # Errors
    /// As [`QuestionAddress::read`].
    pub fn address_for(&self, link: &Fragment, seed: u64) -> Result<QuestionAddress, String> {
        let asked = QuestionAddress::read(link.as_str(), seed)?;
        let is_series = link
            .own_parts()
            .all(|(name, _)| matches!(name, "chapter" | "kind"));
        let is_open = is_series && asked.series == self.address.series && self.result().is_none();
        Ok(if is_open || !link.has_own_parts() {
            self.address
        } else {
            asked
        })
    }

    /// After an answered question with this key: at the round's next question, or at its result.
    #[must_use]
    pub fn advancing(mut self, key: usize) -> PracticeProgress {
        let (Some((first, _)), None) = (self.chosen, self.result()) else {
            return self;
        };
        self.round.push((self.address.seed, first == key));
        if self.result().is_none() {
            self.address = self.next_address();
            self.chosen = None;
        }
        self
    }

    /// The nearest later question whose template is new to this round, or else was asked longest ago. A chapter that has
    /// only one template takes turns with the chapter before it.
    fn next_address(&self) -> QuestionAddress {
        let template = |seed| {
            QuestionAddress {
                seed,
                ..self.address.next()
            }
            .template()
        };
        let asked = Vec::from_iter(self.round.iter().map(|(seed, _)| template(*seed)));
        let own = std::iter::successors(Some(self.address.next()), |address| Some(address.next()))
            .take(CANDIDATE_SEEDS)
            .min_by_key(|address| asked.iter().rposition(|old| *old == address.template()))
            .expect("there are candidates");
        let has_previous = own
            .series
            .chapter()
            .and_then(LessonChapter::previous)
            .is_some();
        QuestionAddress {
            is_review: has_previous && own.template() == self.address.template(),
            ..own
        }
    }

    /// After a choice. Only the first one for a question counts.
    #[must_use]
    pub fn choosing(mut self, choice: usize, key: usize) -> PracticeProgress {
        if self.chosen.is_none() {
            let series = self.address.series;
            let (right, answered) = self.score(series);
            self.set(
                series,
                right.saturating_add(u32::from(choice == key)),
                answered.saturating_add(1),
            );
        }
        self.chosen = Some((self.chosen.map_or(choice, |(first, _)| first), choice));
        self
    }

    /// With the scores in which another tab has got further.
    #[must_use]
    pub fn joined(mut self, other: &PracticeProgress) -> PracticeProgress {
        for (series, right, answered) in &other.scores {
            if *answered > self.score(*series).1 {
                self.set(*series, *right, *answered);
            }
        }
        self
    }

    fn set(&mut self, series: QuestionSeries, right: u32, answered: u32) {
        self.scores.retain(|(of, ..)| *of != series);
        self.scores.push((series, right, answered));
    }
}
