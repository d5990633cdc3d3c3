//! A quiz for a class: each student gets a variant (their own set of questions), derived from the class seed and their name.

use serde::Serialize;
use text::escape::quoted;
use text::number::grouped;
use text::{tr, trn};

use crate::rng::Rng;
use crate::{ClassSeed, ListRules, Question, QuestionKind, QuestionVersion};

/// The most students of a class.
pub const STUDENTS_MAX: usize = 1_000;
/// The most questions of one kind for a student.
pub const PER_KIND_MAX: usize = 5;
/// The most questions of all students together.
pub(crate) const QUESTIONS_MAX: usize = 4_000;
/// Moodle allows 255 characters for the name of a category.
const TITLE_CHARS_MAX: usize = 100;
/// The seeds of a class's questions are below this, so that a teacher can type them.
const SEED_LIMIT: u64 = 1_000_000_000;

/// What each student of a class gets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClassPlan {
    /// The heading of the sheets, and the category in Moodle.
    pub title: String,
    /// The kinds, in their order on a sheet.
    pub kinds: Vec<QuestionKind>,
    /// How many questions of each kind.
    pub per_kind: usize,
    /// With the same seed, a student of the same name gets the same questions.
    pub seed: ClassSeed,
    /// The rules by which the list of names was parsed.
    pub list_rules: ListRules,
}

/// The questions of one student.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Variant {
    /// The student's name, or "Variant 1".
    pub student: String,
    /// Distinguishes students of the same name: their email address, or else their number among them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mark: Option<String>,
    /// The questions.
    pub questions: Vec<Question>,
}

impl Variant {
    /// Tells this student apart from namesakes by an email address instead of a number. A student without namesakes gets no mark.
    #[must_use]
    pub fn with_email(mut self, email: Option<&String>) -> Variant {
        self.mark = self.mark.map(|number| email.cloned().unwrap_or(number));
        self
    }

    /// The student's name on the sheet and in the answer key.
    pub(crate) fn heading(&self) -> String {
        match &self.mark {
            Some(mark) => format!("{} ({mark})", self.student),
            None => self.student.clone(),
        }
    }
}

/// Placeholder names for an anonymous class. Seeds depend on them, so they are never translated.
pub fn numbered_names(count: usize) -> Vec<String> {
    Vec::from_iter((1..=count).map(|number| format!("Variant {number}")))
}

impl ClassPlan {
    /// The default title.
    pub const TITLE: &str = "Replication";

    /// Checks the plan against the limits, for this many students.
    ///
    /// # Errors
    /// A message with the limit that is exceeded.
    pub fn check(&self, students: usize) -> Result<(), String> {
        if !(1..=TITLE_CHARS_MAX).contains(&self.title.trim().chars().count()) {
            let title = quoted(&self.title);
            return Err(tr!(
                "the title {title} is not allowed: it needs 1 to {most} characters",
                most = TITLE_CHARS_MAX
            ));
        }
        if self.kinds.is_empty() {
            return Err(tr!("at least one kind of question is needed").to_owned());
        }
        let each = self.kinds.len() * self.per_kind;
        if students * each > QUESTIONS_MAX {
            let [count, most] = [students, QUESTIONS_MAX].map(|count| grouped(count as u64));
            return Err(trn!(
                students,
                "{count} student with {each} questions is not allowed: at most {most} questions in all",
                "{count} students with {each} questions each are not allowed: at most {most} questions in all"
            ));
        }
        Ok(())
    }

    /// A warning if the seed is of an old version, and the newest one has better questions of these kinds.
    pub fn version_warning(&self) -> Option<String> {
        let (old, version) = (self.seed, QuestionVersion::NEWEST);
        let new = ClassSeed { version, ..old };
        let is_outdated = |kind: &QuestionKind| match kind {
            QuestionKind::Consistency | QuestionKind::Promise => old.version < QuestionVersion::Two,
            QuestionKind::Failover => old.version < QuestionVersion::Three,
            _ => false,
        };
        self.kinds.iter().any(is_outdated).then(|| {
            tr!("the seed {old} gives the questions of version {version}. For a new quiz, the seed {new} gives fairer ones",
                version = old.version.number()
            )
        })
    }

    /// The variant of `students[index]`. Adding or removing other names does not change it.
    pub fn variant(&self, students: &[String], index: usize) -> Variant {
        let student = students[index].clone();
        let count_namesakes =
            |among: &[String]| among.iter().filter(|name| **name == student).count();
        // Students of the same name get different questions.
        let earlier = count_namesakes(&students[..index]);
        let mark = (count_namesakes(students) > 1).then(|| (earlier + 1).to_string());
        let mut questions: Vec<Question> = Vec::new();
        let ClassSeed { version, number } = self.seed;
        for kind in &self.kinds {
            // This string is mixed into the seed, so each student and kind gets random numbers of its own.
            let purpose = format!("{}{} {earlier} {student}", version.prefix(), kind.name());
            let mut rng = Rng::new(number, &purpose);
            for _ in 0..self.per_kind {
                // Draw again until the question differs from those that the student has.
                let question = rng.retry(|rng| {
                    let new = Question::new(version, *kind, rng.next_u64() % SEED_LIMIT);
                    let is_new = questions.iter().all(|old| old.facts != new.facts);
                    is_new.then_some(new)
                });
                questions.push(question);
            }
        }
        Variant {
            student,
            mark,
            questions,
        }
    }

    /// The variants of all students.
    pub fn variants(&self, students: &[String]) -> Vec<Variant> {
        Vec::from_iter((0..students.len()).map(|index| self.variant(students, index)))
    }
}
