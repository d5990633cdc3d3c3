//! [`Note`]: the content of a small card beside a node or a person, with a builder.
//!
//! A note is a line of elements, such as an icon or a value, followed by a text, and perhaps by more rows. Only the top-ranked
//! note on the stage is drawn in *full*. A few others are drawn in *brief*: without their longest text and their rows.

use narration::Wording;
use replication::primitives::ids::WriteId;
use replication::trace::Record;
use run_index::Moment;

use super::icons::Icon;
use crate::appearance::Appearance;
use crate::shapes::tone::{Hue, Tone};

/// A card about one mechanism, such as a timer or a queue, at one node or person (client).
pub(in crate::stage) struct Note {
    /// What the note is about: its class in style sheets and tests.
    pub(super) subject: &'static str,
    pub(super) tone: Tone,
    pub(super) kind: NoteKind,
    /// The elements before the text.
    pub(super) elements: Vec<Element>,
    /// Alternative texts, the longest first. The first one that fits is drawn.
    pub(super) wordings: Vec<String>,
    /// More lines, below the text.
    pub(super) rows: Vec<Line>,
    /// Complete layouts that are tried before the usual ones, the fullest first.
    pub(super) custom_layouts: Vec<Vec<Line>>,
    /// The phrase after the owner's name, for screen readers: "its clock is 200 ms ahead". Empty if another phrase says the same.
    pub aria: String,
    /// Whether the note would give away the answer to an exam's question.
    pub(super) is_verdict: bool,
    /// When the subject last changed. 0 for what has always been so, or changes all the time.
    pub(super) since_us: u64,
}

/// When a note is drawn.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum NoteKind {
    /// Drawn only if it is the top-ranked note.
    Remark,
    /// State that affects what happens next, such as a timer or a token. Drawn in brief if another note ranks higher.
    Indicator,
    /// An indicator that comes and goes with each write. Ranked last, so that the full note does not flicker.
    Transient,
    /// An event that nothing else shows. Drawn after the remarks and indicators, however many they are.
    Always,
}

pub(super) type Line = Vec<Element>;

/// A part of a line of a note.
#[derive(Clone)]
pub(super) enum Element {
    Icon(Icon),
    Text(String),
    /// A value in the colour of its write.
    Value(String, Option<Hue>, ValueState),
    /// A timer, with the fraction of its time that is left.
    Ring(f64),
    /// An amount, as a multiple of its limit.
    Bar(f64),
    /// The box for one vote, and whether that vote has been cast.
    Ballot(bool),
}

/// What has become of a value.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ValueState {
    /// Drawn filled.
    Present,
    /// Not there yet: drawn outlined.
    Pending,
    /// Drawn struck out.
    Lost,
}

impl Element {
    /// The value that a write results in.
    pub fn value(moment: &Moment<'_>, write: WriteId, state: ValueState) -> Element {
        Element::Value(moment.result_label(write), Some(moment.hue(write)), state)
    }

    /// The change that a write asks for, such as an increment.
    pub fn request(moment: &Moment<'_>, write: WriteId, state: ValueState) -> Element {
        Element::Value(moment.request_label(write), Some(moment.hue(write)), state)
    }

    /// The ring of a running timer.
    pub fn timer(elapsed_us: u64, total_us: u64) -> Element {
        Element::Ring(total_us.saturating_sub(elapsed_us) as f64 / total_us.max(1) as f64)
    }
}

impl Note {
    /// A [`NoteKind::Remark`] that has only a text.
    pub(super) fn new(subject: &'static str, tone: Tone, wordings: &[&str]) -> Note {
        Note {
            subject,
            tone,
            kind: NoteKind::Remark,
            elements: Vec::new(),
            wordings: wordings.iter().map(|&text| text.to_owned()).collect(),
            rows: Vec::new(),
            custom_layouts: Vec::new(),
            aria: String::new(),
            is_verdict: false,
            since_us: 0,
        }
    }

    pub(super) fn with(mut self, element: Element) -> Note {
        self.elements.push(element);
        self
    }

    pub(super) fn with_all(self, elements: impl IntoIterator<Item = Element>) -> Note {
        elements.into_iter().fold(self, Note::with)
    }

    pub(super) fn icon(self, icon: Icon) -> Note {
        self.with(Element::Icon(icon))
    }

    pub(super) fn rows(self, rows: Vec<Line>) -> Note {
        Note { rows, ..self }
    }

    pub(super) fn aria(mut self, phrase: impl Into<String>) -> Note {
        self.aria = phrase.into();
        self
    }

    /// Gives screen readers the longest wording.
    pub(super) fn aria_from_wording(self) -> Note {
        let phrase = self.wordings[0].clone();
        self.aria(phrase)
    }

    pub(super) fn indicator(self) -> Note {
        self.kind(NoteKind::Indicator)
    }

    pub(super) fn kind(self, kind: NoteKind) -> Note {
        Note { kind, ..self }
    }

    pub(super) fn verdict(mut self) -> Note {
        self.is_verdict = true;
        self
    }

    pub(super) fn since_us(self, since_us: u64) -> Note {
        Note { since_us, ..self }
    }

    pub(super) fn since<'a>(self, record: impl Into<Option<&'a Record>>) -> Note {
        self.since_us(record.into().map_or(0, |record| record.at.0))
    }

    /// The sort key; the lowest ranks highest. First come errors and warnings at a node or person that takes part in the selected
    /// violation. Then come the notes that are not muted, the newest first. Of two equally new notes, the more severe one is first.
    pub(super) fn rank(&self, is_in_violation: bool) -> (u64, u64) {
        const TONE_BITS: u32 = 2;
        let tone_rank = match self.tone {
            Tone::Bad => 0,
            Tone::Warn => 1,
            Tone::Muted => 3,
            _ => 2,
        };
        let tier = match self.kind {
            NoteKind::Transient => 5,
            NoteKind::Always => 4,
            _ if is_in_violation => tone_rank,
            _ => tone_rank.max(2),
        };
        let newest_first = (u64::MAX >> TONE_BITS).saturating_sub(self.since_us);
        (tier, newest_first << TONE_BITS | tone_rank)
    }
}
