//! A generated question as plain data: its kind, its choices, and the evidence for each choice.
//!
//! A kind of question whose answer comes from a simulation has a *subject* with a few *forms*: different things
//! to ask. A kind and one of its forms make a *template*.

use serde::{Serialize, Serializer};
use text::language::{sentences, tr_in};
use text::{msg, tr};

use crate::drawing::Illustration;
use crate::kinds::played::{
    QuestionSubject, catch_up, conflict, done, failover, lag, repair, session, survival,
};
use crate::kinds::{Facts, consistency, promise, quorum, read};
use crate::rng::Rng;
use crate::{Paragraph, QuestionVersion};

/// What a question is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum QuestionKind {
    /// What can this read return?
    Read,
    /// Is this history linearizable, sequential or causal?
    Consistency,
    /// Which W and R suffice?
    Quorum,
    /// Which promise broke in this run?
    Promise,
    /// What survives when machines break?
    Survival,
    /// When is a write acknowledged, and is it safe then?
    Done,
    /// What does a read at a late follower return?
    Lag,
    /// Which of three promises broke in a chat, if any?
    Session,
    /// Who takes over, and what is lost?
    Failover,
    /// What does a copy get or throw away when it comes back?
    CatchUp,
    /// What stays after a conflict?
    Conflict,
    /// What do the copies hold after read repair?
    Repair,
}

/// The name in URLs and the English title of each kind, in the order of the enum.
const NAMES: [(&str, &str); QuestionKind::ALL.len()] = [
    ("read", msg!(context: "kind of question", "Reads")),
    (
        "consistency",
        msg!(context: "kind of question", "Histories"),
    ),
    ("quorum", msg!(context: "kind of question", "Quorums")),
    ("promise", msg!(context: "kind of question", "Promises")),
    (
        "survival",
        msg!(context: "kind of question", "Broken machines"),
    ),
    (
        "done",
        msg!(context: "kind of question", "Acknowledgements"),
    ),
    ("lag", msg!(context: "kind of question", "Lag")),
    ("session", msg!(context: "kind of question", "Sessions")),
    ("failover", msg!(context: "kind of question", "Failover")),
    ("catch-up", msg!(context: "kind of question", "Catching up")),
    ("conflict", msg!(context: "kind of question", "Conflicts")),
    ("repair", msg!(context: "kind of question", "Read repair")),
];

impl QuestionKind {
    /// All kinds.
    pub const ALL: [QuestionKind; 12] = [
        QuestionKind::Read,
        QuestionKind::Consistency,
        QuestionKind::Quorum,
        QuestionKind::Promise,
        QuestionKind::Survival,
        QuestionKind::Done,
        QuestionKind::Lag,
        QuestionKind::Session,
        QuestionKind::Failover,
        QuestionKind::CatchUp,
        QuestionKind::Conflict,
        QuestionKind::Repair,
    ];
    /// The kinds that a class gets unless the teacher chooses others, and that take turns in `kind=all`. Seeds depend on this list.
    pub const USUAL: [QuestionKind; 4] = [
        QuestionKind::Read,
        QuestionKind::Consistency,
        QuestionKind::Quorum,
        QuestionKind::Promise,
    ];

    /// The name in URLs, options and JSON.
    pub fn name(self) -> &'static str {
        let (name, _) = NAMES[self as usize];
        name
    }

    /// The translated title.
    pub fn title(self) -> &'static str {
        let (_, title) = NAMES[self as usize];
        tr_in("kind of question", title)
    }

    /// The kind of this name.
    pub fn from_name(name: &str) -> Option<QuestionKind> {
        QuestionKind::ALL
            .into_iter()
            .find(|kind| kind.name() == name)
    }

    /// The template of the question for this seed. Unlike the question, it needs no simulation.
    pub(crate) fn template(self, version: QuestionVersion, seed: u64) -> QuestionTemplate {
        let rng = &mut Rng::new(seed, self.name());
        let form = self
            .subject(version)
            .map_or(0, |subject| subject.draw_form(rng));
        QuestionTemplate { kind: self, form }
    }

    /// The forms of this kind, if its answer comes from a simulation.
    fn subject(self, version: QuestionVersion) -> Option<QuestionSubject> {
        match self {
            QuestionKind::Read
            | QuestionKind::Consistency
            | QuestionKind::Quorum
            | QuestionKind::Promise => None,
            QuestionKind::Survival => Some(survival::SUBJECT),
            QuestionKind::Done => Some(done::SUBJECT),
            QuestionKind::Lag => Some(lag::SUBJECT),
            QuestionKind::Session => Some(session::SUBJECT),
            QuestionKind::Failover if version < QuestionVersion::Three => {
                Some(failover::BY_MANAGER)
            }
            QuestionKind::Failover => Some(failover::BY_VOTE),
            QuestionKind::CatchUp => Some(catch_up::SUBJECT),
            QuestionKind::Conflict => Some(conflict::SUBJECT),
            QuestionKind::Repair => Some(repair::SUBJECT),
        }
    }
}

/// Questions with the same template ask the same thing about different facts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QuestionTemplate {
    kind: QuestionKind,
    form: usize,
}

impl Serialize for QuestionKind {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}

/// A question with exactly one right choice.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Question {
    /// The topic.
    pub kind: QuestionKind,
    /// The seed that it was generated from.
    pub seed: u64,
    /// The question itself.
    pub ask: &'static str,
    /// The rules that the picture can't show.
    pub given: String,
    /// What the picture shows, for programs.
    pub facts: Facts,
    /// The picture, which does not reveal the answer.
    pub picture: Illustration,
    /// The choices.
    pub choices: Vec<AnswerChoice>,
    /// The index of the correct choice.
    pub key: usize,
    /// The definitions of the terms. All questions of a kind and version have the same, so they reveal no answer.
    pub terms: &'static [DefinedTerm],
}

/// A term that a question uses, in English.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct DefinedTerm {
    /// The term.
    pub name: &'static str,
    /// The definition.
    pub means: &'static str,
}

impl DefinedTerm {
    /// The term and its definition, in the language in use.
    pub fn translated(&self) -> (&'static str, &'static str) {
        (tr_in("technical term", self.name), tr(self.means))
    }
}

/// A possible answer.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct AnswerChoice {
    /// The text of the choice.
    pub words: String,
    /// Why it is wrong, or right.
    pub evidence: Evidence,
}

/// Why a choice is wrong, or right.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Evidence {
    /// The reason, with a sentence for each part of the answer.
    pub words: String,
    /// The reason as a picture.
    pub picture: Illustration,
    /// The reason for programs. Every wrong choice has one.
    pub proof: Option<Witness>,
    /// The question's picture, perhaps with marks, if the reason needs a picture of its own beside that.
    #[serde(skip)]
    pub asked: Option<Illustration>,
    /// The paragraph of the lessons that explains this.
    #[serde(skip)]
    pub lesson: Paragraph,
}

/// Evidence that a program can check. Numbers are indices into the question's list of operations or copies.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Witness {
    /// A scenario in the text form, always in English.
    Run(String),
    /// An order that explains a history, or one for each person who reads.
    Orders(Vec<Vec<usize>>),
    /// The operations or copies that rule the choice out.
    Witness(Vec<usize>),
}

impl Question {
    /// Generates the question of this version, kind and seed.
    pub fn new(version: QuestionVersion, kind: QuestionKind, seed: u64) -> Question {
        let rng = &mut Rng::new(seed, kind.name());
        match kind {
            QuestionKind::Read => read::question(seed, rng),
            QuestionKind::Consistency => consistency::question(version, seed, rng),
            QuestionKind::Quorum => quorum::question(seed, rng),
            QuestionKind::Promise => promise::question(version, seed, rng),
            _ => {
                let subject = kind.subject(version);
                let subject = subject.expect("the engine plays all other kinds");
                subject.question(kind, seed, rng)
            }
        }
    }

    /// Why the key is right and, if `choice` is another one, why that is wrong.
    ///
    /// # Panics
    /// If there is no such choice.
    pub fn explanation(&self, choice: usize) -> Evidence {
        let chosen = self.choices[choice].evidence.clone();
        let right = &self.choices[self.key].evidence;
        match self.kind {
            // The key's reason goes through all values, so it refutes every other choice.
            QuestionKind::Read => Evidence {
                words: right.words.clone(),
                ..chosen
            },
            QuestionKind::Quorum if choice != self.key => {
                let answer = &self.choices[self.key].words;
                let transition = tr!("The right answer is {answer}.");
                Evidence {
                    words: sentences(&[&chosen.words, &transition, &right.words]),
                    ..chosen
                }
            }
            // The key's reason refutes the weaker models, and the next stronger one.
            QuestionKind::Consistency if choice + 1 >= self.key => Evidence {
                lesson: chosen.lesson,
                ..right.clone()
            },
            QuestionKind::Consistency => Evidence {
                words: sentences(&[&chosen.words, &right.words]),
                lesson: chosen.lesson,
                ..right.clone()
            },
            // This evidence already includes the key's reason.
            _ => chosen,
        }
    }
}
