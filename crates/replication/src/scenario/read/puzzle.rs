//! Reads `puzzle`. [`Scenario`] has no field for it, so it stays in the document.
//!
//! In a puzzle, a player tries to break a *promise* (a consistency guarantee), or says that it can't be done and picks the reason.

use super::reader::{Input, Object};
use crate::primitives::promise::Promise;
use crate::scenario::error::ReadResult;
use crate::scenario::fields::objects;
use crate::scenario::{Scenario, limits};

/// A promise that the visitor has to break by choosing the order of events, and the faults that they may use.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[doc(hidden)]
pub struct Puzzle {
    /// The promise.
    pub promise: Promise,
    /// How many crashes there can be.
    pub crashes: u8,
    /// How often the player can cut a replication stream, which loses the first message in flight on it.
    pub cuts: u8,
    /// How many elections there can be.
    pub elections: u8,
    /// The explanation shown once the puzzle is solved.
    pub why: String,
    /// The choices offered to a player who says that it can't be done: three reasons, or none.
    pub reasons: Vec<PuzzleReason>,
}

/// A possible reason why a puzzle can't be done, right or wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[doc(hidden)]
pub struct PuzzleReason {
    /// The reason.
    pub say: String,
    /// Why this reason is wrong. `None` for the right one.
    pub but: Option<String>,
}

impl Scenario {
    /// Whether the scenario is a puzzle.
    #[doc(hidden)]
    pub fn is_puzzle(&self) -> bool {
        self.document["puzzle"].is_object()
    }

    /// Returns the puzzle, if the scenario is one.
    #[doc(hidden)]
    pub fn puzzle(&self) -> Option<Puzzle> {
        // The document is valid, so neither step fails.
        let root = Input::root(&self.document).object(objects::ROOT).ok()?;
        read(&root).ok().flatten()
    }
}

pub(super) fn read(root: &Object<'_>) -> ReadResult<Option<Puzzle>> {
    let Some(input) = root.unless_null("puzzle") else {
        return Ok(None);
    };
    let object = input.object(objects::PUZZLE)?;
    if root.unless_null("goal").is_some() {
        return Err(input.refuse("either a puzzle or a goal"));
    }
    let promises: Vec<_> = Promise::all()
        .map(|promise| (promise.name(), promise))
        .collect();
    // A fault that the puzzle does not mention is allowed 0 times.
    let faults = |name| {
        object.read_or(
            name,
            0,
            |input| Ok(input.uint(limits::PUZZLE_FAULTS)? as u8),
        )
    };
    let why = object.read_or("why", "", |input| input.text(limits::TITLE_CHARS));
    Ok(Some(Puzzle {
        promise: object.field("break").one_of(&promises)?,
        crashes: faults("crashes")?,
        cuts: faults("cuts")?,
        elections: faults("elections")?,
        why: why?.to_owned(),
        reasons: (object.unless_null("reasons")).map_or(Ok(Vec::new()), |input| reasons(&input))?,
    }))
}

fn reasons(list: &Input<'_>) -> ReadResult<Vec<PuzzleReason>> {
    let mut reasons: Vec<PuzzleReason> = Vec::new();
    for input in list.list(limits::PUZZLE_REASONS, "reasons")? {
        let object = input.object(objects::PUZZLE_REASON)?;
        let text = |input: Input<'_>| input.nonempty_text(limits::TITLE_CHARS).map(str::to_owned);
        let say = text(object.field("say"))?;
        let but = object.optional("but").map(text).transpose()?;
        // The right reason is the one without `but`.
        if but.is_none() && reasons.iter().any(|reason| reason.but.is_none()) {
            let allowed = "a text that says why this reason is wrong, since only one can be right";
            return Err(object.field("but").refuse(allowed));
        }
        reasons.push(PuzzleReason { say, but });
    }
    Ok(reasons)
}
