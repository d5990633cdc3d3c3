//! The URL fragment of a question on the Practice page: `practice?chapter=lag&seed=7&version=2`, or with `kind=read` as the series.
//!
//! A *series* says which kinds of questions follow each other. The *seed* picks one question of it. The *version* is that of the
//! generator, so that an old link keeps its question.

use std::fmt;

use text::address::Fragment;
use text::escape::quoted;
use text::phrase::listed;
use text::tr;

use crate::{LessonChapter, Question, QuestionKind, QuestionTemplate, QuestionVersion, SEED_MAX};

/// The value of `kind` that selects [`QuestionSeries::Usual`].
const ALL: &str = "all";

/// Which kinds of questions follow each other. `Display` writes it as a URL parameter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QuestionSeries {
    /// The kinds of [`QuestionKind::USUAL`], in turn.
    Usual,
    /// One kind.
    Kind(QuestionKind),
    /// The kinds of a chapter of the lessons, in turn.
    Chapter(LessonChapter),
}

impl QuestionSeries {
    /// Every series.
    pub fn all() -> impl Iterator<Item = QuestionSeries> {
        let chapters = LessonChapter::all().map(QuestionSeries::Chapter);
        chapters
            .chain(QuestionKind::ALL.map(QuestionSeries::Kind))
            .chain([QuestionSeries::Usual])
    }

    /// The chapter, if the series is one.
    pub fn chapter(self) -> Option<LessonChapter> {
        match self {
            QuestionSeries::Chapter(chapter) => Some(chapter),
            _ => None,
        }
    }

    /// The chapter that review questions come from.
    pub(crate) fn previous_chapter(self) -> Option<LessonChapter> {
        self.chapter()?.previous()
    }

    /// The translated title.
    pub fn title(self) -> String {
        match self {
            QuestionSeries::Usual => tr!("Quorums and consistency").to_owned(),
            QuestionSeries::Kind(kind) => kind.title().to_owned(),
            QuestionSeries::Chapter(chapter) => {
                format!("{}. {}", chapter.number(), chapter.title())
            }
        }
    }
}

impl fmt::Display for QuestionSeries {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            QuestionSeries::Usual => write!(f, "kind={ALL}"),
            QuestionSeries::Kind(kind) => write!(f, "kind={}", kind.name()),
            QuestionSeries::Chapter(chapter) => write!(f, "chapter={}", chapter.name()),
        }
    }
}

/// Identifies one question in a series.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QuestionAddress {
    /// The series.
    pub series: QuestionSeries,
    /// The seed.
    pub seed: u64,
    /// The version of the questions.
    pub version: QuestionVersion,
    /// Whether this is a review question, from the chapter before that of the series.
    pub is_review: bool,
}

impl QuestionAddress {
    /// A new series: the usual kinds in turn, in the newest version.
    pub fn new(seed: u64) -> QuestionAddress {
        QuestionAddress {
            series: QuestionSeries::Usual,
            seed,
            version: QuestionVersion::NEWEST,
            is_review: false,
        }
    }

    /// Parses a URL fragment, without the `#`. One that has a seed but no version means version 1.
    ///
    /// # Errors
    /// A message with the parameter, its value and what is allowed.
    pub fn read(fragment: &str, default_seed: u64) -> Result<QuestionAddress, String> {
        let mut address = QuestionAddress::new(default_seed);
        let mut version = None;
        for (name, value) in Fragment::parse(fragment).route_params() {
            let part = format!("{name}={value}");
            let error = |allowed: &str| format!("{} is not allowed: {allowed}", quoted(&part));
            match (name, value) {
                ("kind", ALL) => address.series = QuestionSeries::Usual,
                ("kind", name) => {
                    let names = QuestionKind::ALL.map(QuestionKind::name).join(", ");
                    let unknown = || error(&format!("the kinds are {names} and {ALL}"));
                    address.series =
                        QuestionSeries::Kind(QuestionKind::from_name(name).ok_or_else(unknown)?);
                }
                ("chapter", name) => {
                    let names = Vec::from_iter(LessonChapter::all().map(LessonChapter::name));
                    let unknown = || error(&format!("the chapters are {}", listed(&names)));
                    address.series = QuestionSeries::Chapter(
                        LessonChapter::from_name(name).ok_or_else(unknown)?,
                    );
                }
                ("seed", number) => {
                    let seed = number.parse().ok().filter(|seed| *seed <= SEED_MAX);
                    let allowed = format!("a seed is a whole number from 0 to {SEED_MAX}");
                    address.seed = seed.ok_or_else(|| error(&allowed))?;
                    // The default for a link with a seed. A `version` parameter overrides it after the loop.
                    address.version = QuestionVersion::One;
                }
                ("review", "1") => address.is_review = true,
                ("version", number) => {
                    let mut versions = QuestionVersion::ALL.into_iter();
                    let found = versions.find(|version| number.parse() == Ok(version.number()));
                    let newest = QuestionVersion::NEWEST.number();
                    let allowed = format!("this site has versions 1 to {newest}");
                    version = Some(found.ok_or_else(|| error(&allowed))?);
                }
                _ => {
                    return Err(error(
                        "the parts are chapter, kind, seed, version, review=1, theme and lang",
                    ));
                }
            }
        }
        if address.is_review && address.series.previous_chapter().is_none() {
            return Err("“review=1” needs a chapter that follows another one".to_owned());
        }
        address.version = version.unwrap_or(address.version);
        Ok(address)
    }

    /// Generates the question.
    pub fn question(self) -> Question {
        Question::new(self.version, self.kind(), self.seed)
    }

    /// The template of the question (what it asks, apart from its random facts), without generating the question.
    pub fn template(self) -> QuestionTemplate {
        self.kind().template(self.version, self.seed)
    }

    fn kind(self) -> QuestionKind {
        let in_turn = |kinds: &[QuestionKind]| kinds[(self.seed % kinds.len() as u64) as usize];
        match self.series {
            QuestionSeries::Usual => in_turn(&QuestionKind::USUAL),
            QuestionSeries::Kind(kind) => kind,
            QuestionSeries::Chapter(chapter)
                if self.is_review
                    && let Some(previous) = chapter.previous() =>
            {
                in_turn(previous.kinds())
            }
            QuestionSeries::Chapter(chapter) => in_turn(chapter.kinds()),
        }
    }

    /// The next address of the series.
    #[must_use]
    pub fn next(self) -> QuestionAddress {
        let seed = (self.seed + 1) & SEED_MAX;
        QuestionAddress {
            seed,
            is_review: false,
            ..self
        }
    }
}

impl fmt::Display for QuestionAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "practice?{}&seed={}", self.series, self.seed)?;
        if self.is_review {
            write!(f, "&review=1")?;
        }
        match self.version {
            QuestionVersion::One => Ok(()),
            later => write!(f, "&version={}", later.number()),
        }
    }
}
