//! A student's progress on the Practice page, and the JSON in which the browser stores it.
//!
//! A *series* is a chapter or a kind of question. A *round* is four questions of one series. An *address* identifies a question
//! by its series and its seed. Questions with the same *template* ask the same thing about different facts.

use serde_json::{Value as Json, json};
use text::address::Fragment;

use crate::kinds::CHOICES;
use crate::{LessonChapter, QuestionAddress, QuestionSeries};

/// The version of the stored JSON.
const VERSION: u64 = 1;
/// A longer stored text is rejected. Even with scores for all series, the JSON takes less than half of this.
const BYTES_MAX: usize = 4_096;
/// How many questions a round has. Most chapters have two templates, so each comes twice.
pub const ROUND_QUESTIONS: usize = 4;
/// The next question is chosen among this many seeds.
const CANDIDATE_SEEDS: usize = 64;

/// The current question, its answer, the round so far, and a score for each series.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PracticeProgress {
    address: QuestionAddress,
    /// The indices of the student's first choice, which is scored, and of the latest one, whose explanation is shown.
    chosen: Option<(usize, usize)>,
    /// The seed of each finished question of this round, and whether its answer was right.
    round: Vec<(u64, bool)>,
    /// Each series, with its numbers of right answers and of all answers.
    scores: Vec<(QuestionSeries, u32, u32)>,
}

impl PracticeProgress {
    /// No progress yet, at the first chapter.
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
        if text.len() > BYTES_MAX {
            return None;
        }
        let stored: Json = serde_json::from_str(text).ok()?;
        if stored["version"] != VERSION {
            return None;
        }
        let pair = |json: &Json| {
            let number = |index: usize| u32::try_from(json[index].as_u64()?).ok();
            number(0).zip(number(1))
        };
        let scores = QuestionSeries::all().filter_map(|series| {
            let (right, answered) = pair(&stored["scores"][series.to_string()])?;
            (right <= answered).then_some((series, right, answered))
        });
        let chosen = pair(&stored["chosen"]).map(|(first, shown)| (first as usize, shown as usize));
        let round = serde_json::from_value::<Vec<(u64, bool)>>(stored["round"].clone()).ok();
        let round = round.filter(|round| round.len() <= ROUND_QUESTIONS);
        let default_seed = 0;
        Some(PracticeProgress {
            address: QuestionAddress::read(stored["address"].as_str()?, default_seed).ok()?,
            chosen: chosen.filter(|(first, shown)| *first.max(shown) < CHOICES),
            round: round.unwrap_or_default(),
            scores: scores.collect(),
        })
    }

    /// One line of JSON, for the browser to store.
    pub fn text(&self) -> String {
        let scores = self.scores.iter();
        let scores =
            scores.map(|(series, right, answered)| (series.to_string(), json!([right, answered])));
        let (address, scores) = (self.address.to_string(), Json::from_iter(scores));
        let mut stored = json!({ "version": VERSION, "address": address, "chosen": self.chosen, "scores": scores });
        if !self.round.is_empty() {
            stored["round"] = json!(self.round);
        }
        stored.to_string()
    }

    /// The current question.
    pub fn address(&self) -> QuestionAddress {
        self.address
    }

    /// The first choice, which counts, and the choice whose evidence is shown.
    pub fn chosen(&self) -> Option<(usize, usize)> {
        self.chosen
    }

    /// The numbers of right answers and of all answers in a series.
    pub fn score(&self, series: QuestionSeries) -> (u32, u32) {
        let found = self.scores.iter().find(|(scored, ..)| *scored == series);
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

    /// Begins a new round at this address, unless it is the current one.
    #[must_use]
    pub fn moved_to(mut self, address: QuestionAddress) -> PracticeProgress {
        if address != self.address {
            self.address = address;
            self.chosen = None;
            self.round.clear();
        }
        self
    }

    /// The address that a link leads to. A link with only a series continues its open round, or else starts at `seed`.
    ///
    /// # Errors
    /// As [`QuestionAddress::read`].
    pub fn address_for(&self, link: &Fragment, seed: u64) -> Result<QuestionAddress, String> {
        let linked = QuestionAddress::read(link.as_str(), seed)?;
        let is_series = link
            .route_params()
            .all(|(name, _)| matches!(name, "chapter" | "kind"));
        let is_open = is_series && linked.series == self.address.series && self.result().is_none();
        Ok(if is_open || !link.has_route_params() {
            self.address
        } else {
            linked
        })
    }

    /// Moves to the round's next question or its result, if the current question is answered. `key` is the correct choice.
    #[must_use]
    pub fn advanced(mut self, key: usize) -> PracticeProgress {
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
        let next = self.address.next();
        let template = |seed| QuestionAddress { seed, ..next }.template();
        let asked = Vec::from_iter(self.round.iter().map(|(seed, _)| template(*seed)));
        let best = std::iter::successors(Some(next), |address| Some(address.next()))
            .take(CANDIDATE_SEEDS)
            // A template that was never asked has the position `None`, which is the smallest.
            .min_by_key(|address| asked.iter().rposition(|old| *old == address.template()))
            .expect("there are candidates");
        let has_previous = best.series.previous_chapter().is_some();
        QuestionAddress {
            is_review: has_previous && best.template() == self.address.template(),
            ..best
        }
    }

    /// Records a choice. Only the first one for a question is scored. `key` is the correct choice.
    #[must_use]
    pub fn with_choice(mut self, choice: usize, key: usize) -> PracticeProgress {
        if self.chosen.is_none() {
            let series = self.address.series;
            let (right, answered) = self.score(series);
            let right = right.saturating_add(u32::from(choice == key));
            self.set_score(series, right, answered.saturating_add(1));
        }
        self.chosen = Some((self.chosen.map_or(choice, |(first, _)| first), choice));
        self
    }

    /// Takes over each score in which another tab has more answers.
    #[must_use]
    pub fn merged_with(mut self, other: &PracticeProgress) -> PracticeProgress {
        for (series, right, answered) in &other.scores {
            if *answered > self.score(*series).1 {
                self.set_score(*series, *right, *answered);
            }
        }
        self
    }

    fn set_score(&mut self, series: QuestionSeries, right: u32, answered: u32) {
        self.scores.retain(|(scored, ..)| *scored != series);
        self.scores.push((series, right, answered));
    }
}
