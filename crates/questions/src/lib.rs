//! Questions without end: a kind and a seed give a picture, four choices, the key, and evidence for each choice.
//!
//! ```
//! use questions::{Question, QuestionKind, QuestionVersion};
//!
//! let question = Question::new(QuestionVersion::NEWEST, QuestionKind::Quorum, 7);
//! assert_eq!(question.ask, "Which W and R suffice?");
//! println!("{}", question.choices[question.key].words);
//! ```
//!
//! Teachers keep keys and links. So in a [`QuestionVersion`], a seed always gives the same facts, choices and key: the golden
//! files hold that. The kinds of [`QuestionKind::USUAL`] work out their keys themselves, and tests hold the engine
//! against their evidence. For the other kinds, the engine plays a story, and tests hold a textbook's rules against its result.
//!
//! Each kind draws its key evenly among the choices, and has facts that fit it. So the choices alone tell nothing.
//! All versions draw facts in the same way. They differ in the sizes, and in which facts fit.
//!
//! A question's words are in the language in use. Its facts, its proofs, the order of its choices and its key are the same in
//! every language. The questions of a class, and their files, must be made [`text::language::in_english`].

#![forbid(unsafe_code)]

mod address;
mod chapter;
mod class;
mod dice;
mod drawing;
pub mod files;
mod kinds;
mod names;
mod progress;
mod question;
mod version;

pub use address::{QuestionAddress, QuestionSeries};
pub use chapter::{LessonChapter, Paragraph};
pub use class::{ClassPlan, EACH_MAX, STUDENTS_MAX, Variant, numbered};
pub use drawing::Illustration;
pub use kinds::Facts;
pub use kinds::notation::textbook_history;
pub use names::{ListRules, NAMES_BYTES_MAX, Roster};
pub use progress::{PracticeProgress, ROUND_QUESTIONS};
pub use question::{
    AnswerChoice, DefinedTerm, Evidence, Question, QuestionKind, QuestionTemplate, Witness,
};
pub use version::{ClassSeed, QuestionVersion};

/// The largest seed: JavaScript can still count it exactly.
pub const SEED_MAX: u64 = (1 << 53) - 1;
