//! The chapters of the lessons: which kinds of questions each asks, and which paragraph explains an answer.
//!
//! `msg!` marks an English text for translation, and `tr_in` translates such a text when it is shown.

use text::language::tr_in;
use text::msg;

use crate::QuestionKind::{self, *};

struct Chapter {
    name: &'static str,
    title: &'static str,
    kinds: &'static [QuestionKind],
}

const CHAPTERS: [Chapter; 12] = [
    Chapter {
        name: "why-copies",
        title: msg!(context: "title of a chapter", "Why copies?"),
        kinds: &[Survival],
    },
    Chapter {
        name: "done",
        title: msg!(context: "title of a chapter", "What does “done” mean?"),
        kinds: &[Done],
    },
    Chapter {
        name: "lag",
        title: msg!(context: "title of a chapter", "A copy is late"),
        kinds: &[Lag],
    },
    Chapter {
        name: "sessions",
        title: msg!(context: "title of a chapter", "Never back in time"),
        kinds: &[Session],
    },
    Chapter {
        name: "failover",
        title: msg!(context: "title of a chapter", "The leader fails"),
        kinds: &[Failover],
    },
    Chapter {
        name: "catching-up",
        title: msg!(context: "title of a chapter", "Copies catch up"),
        kinds: &[CatchUp],
    },
    Chapter {
        name: "many-leaders",
        title: msg!(context: "title of a chapter", "Two leaders"),
        kinds: &[Conflict],
    },
    Chapter {
        name: "no-leader",
        title: msg!(context: "title of a chapter", "No leader"),
        kinds: &[Read, Quorum],
    },
    Chapter {
        name: "healing",
        title: msg!(context: "title of a chapter", "Copies heal"),
        kinds: &[Repair],
    },
    Chapter {
        name: "consistency",
        title: msg!(context: "title of a chapter", "How consistent?"),
        kinds: &[Promise, Consistency],
    },
    Chapter {
        name: "trade-offs",
        title: msg!(context: "title of a chapter", "One leader, many or none"),
        kinds: &[Done, Conflict, Quorum, Failover],
    },
    Chapter {
        name: "choosing",
        title: msg!(context: "title of a chapter", "Review a design"),
        kinds: &QuestionKind::ALL,
    },
];

/// A chapter of the lessons.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LessonChapter(usize);

impl LessonChapter {
    /// The first chapter.
    pub const FIRST: LessonChapter = LessonChapter(0);

    /// All chapters, in their order.
    pub fn all() -> impl Iterator<Item = LessonChapter> {
        (0..CHAPTERS.len()).map(LessonChapter)
    }

    /// The chapter of this name.
    pub fn from_name(name: &str) -> Option<LessonChapter> {
        LessonChapter::all().find(|chapter| chapter.name() == name)
    }

    /// The name in URLs.
    pub fn name(self) -> &'static str {
        CHAPTERS[self.0].name
    }

    /// The translated title.
    pub fn title(self) -> &'static str {
        tr_in("title of a chapter", CHAPTERS[self.0].title)
    }

    /// The number, from 1.
    pub fn number(self) -> usize {
        self.0 + 1
    }

    /// The kinds of questions that the chapter asks, in turn.
    pub fn kinds(self) -> &'static [QuestionKind] {
        CHAPTERS[self.0].kinds
    }

    /// The previous chapter.
    pub fn previous(self) -> Option<LessonChapter> {
        self.0.checked_sub(1).map(LessonChapter)
    }

    /// The next chapter.
    pub fn next(self) -> Option<LessonChapter> {
        LessonChapter::all().nth(self.0 + 1)
    }

    /// The URL of the chapter's lesson, relative to the site.
    pub fn lesson_url(self) -> String {
        format!("learn-{}.html", self.name())
    }
}

/// Declares [`Paragraph`] from rows of a variant, a chapter and an HTML anchor.
macro_rules! paragraphs {
    ($($name:ident $chapter:literal $anchor:literal,)*) => {
        /// A section of a lesson that teaches an answer.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[non_exhaustive]
        pub enum Paragraph {
            $(#[doc = concat!("`", $anchor, "` in the chapter `", $chapter, "`.")] $name,)*
        }

        impl Paragraph {
            /// All paragraphs.
            pub const ALL: &[Paragraph] = &[$(Paragraph::$name),*];

            /// The URL, relative to the site.
            pub fn address(self) -> &'static str {
                [$(concat!("learn-", $chapter, ".html#", $anchor)),*][self as usize]
            }
        }
    };
}

paragraphs! {
    AddACopy "why-copies" "add-a-copy",
    TheLeaderBreaks "done" "the-leader-breaks",
    WaitForAMajority "done" "wait-for-a-majority",
    WaitForEverybody "done" "wait-for-everybody",
    WaitForOne "done" "wait-for-one",
    AskAnyCopy "lag" "ask-any-copy",
    ARace "lag" "a-race",
    ChooseWhoAnswers "lag" "choose-who-answers",
    StayWithOneCopy "sessions" "stay-with-one-copy",
    TheAnswerBeforeTheQuestion "sessions" "the-answer-before-the-question",
    ThreePromises "sessions" "three-promises",
    WhoTakesOver "failover" "who-takes-over",
    SilentButAlive "failover" "silent-but-alive",
    StopTheOldLeader "failover" "stop-the-old-leader",
    AskForTheRest "catching-up" "ask-for-the-rest",
    TheOldLeaderComesBack "catching-up" "the-old-leader-comes-back",
    ChooseARule "many-leaders" "choose-a-rule",
    WhichWriteIsTheLast "many-leaders" "which-write-is-the-last",
    MergeTheWrites "many-leaders" "merge-the-writes",
    MakeTheGroupsOverlap "no-leader" "make-the-groups-overlap",
    WhenCopiesAreDown "no-leader" "when-copies-are-down",
    BeforeDone "no-leader" "before-done",
    RepairOnARead "healing" "repair-on-a-read",
    PromisesToOnePerson "consistency" "promises-to-one-person",
    Causal "consistency" "causal",
    Sequential "consistency" "sequential",
    Linearizable "consistency" "linearizable",
}
