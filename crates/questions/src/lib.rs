//! Generates multiple-choice quiz questions. A kind and a seed give a picture, four choices, the key (the index of the correct
//! choice), and evidence for each choice.
//!
//! ```
//! use questions::{Question, QuestionKind, QuestionVersion};
//!
//! let question = Question::new(QuestionVersion::NEWEST, QuestionKind::Quorum, 7);
//! assert_eq!(question.ask, "Which W and R suffice?");
//! println!("{}", question.choices[question.key].words);
//! ```
//!
//! Teachers keep answer keys and links. So within a [`QuestionVersion`], a seed always gives the same facts, choices and key,
//! which golden files check. The kinds of [`QuestionKind::USUAL`] compute their own keys, and tests check their evidence against
//! the engine. For the other kinds, the engine simulates a story, and tests check its result against a textbook's rules.
//!
//! Each kind draws its key uniformly, and has random facts (a history, a set of copies, …) that fit it. So the choices alone
//! reveal nothing. All versions draw facts in the same way. They differ in the sizes, and in which facts they accept.
//!
//! A question's texts are in the language in use. Its facts, its proofs, the order of its choices and its key are the same in
//! every language. The questions of a class, and their files, must be made [`text::language::in_english`].

#![forbid(unsafe_code)]

mod address;
mod chapter;
mod class;
mod drawing;
pub mod files;
mod kinds;
mod names;
mod progress;
mod question;
mod rng;
mod version;

pub use address::{QuestionAddress, QuestionSeries};
pub use chapter::{LessonChapter, Paragraph};
pub use class::{ClassPlan, PER_KIND_MAX, STUDENTS_MAX, Variant, numbered_names};
pub use drawing::Illustration;
pub use kinds::Facts;
pub use kinds::notation::textbook_history;
pub use names::{ListRules, NAMES_BYTES_MAX, Roster};
pub use progress::{PracticeProgress, ROUND_QUESTIONS};
pub use question::{
    AnswerChoice, DefinedTerm, Evidence, Question, QuestionKind, QuestionTemplate, Witness,
};
pub use version::{ClassSeed, QuestionVersion};

/// The largest seed, which is JavaScript's largest safe integer.
pub const SEED_MAX: u64 = (1 << 53) - 1;
