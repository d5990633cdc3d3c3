//! Reads `puzzle`. [`Scenario`] has no field for it, so it stays in the document.

use super::reader::{At, Object, Read};
use crate::primitives::promise::Promise;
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
    /// How often the wire of a log can be cut, which loses its first message.
    pub cuts: u8,
    /// How many elections there can be.
    pub elections: u8,
    /// What is said once it is solved.
    pub why: String,
    /// What a player chooses from who says that it can't be done: three reasons, or none.
    pub reasons: Vec<PuzzleReason>,
}

/// A reason why a puzzle can't be done. It may be a wrong one.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[doc(hidden)]
pub struct PuzzleReason {
    /// The reason.
    pub say: String,
    /// Why it is wrong. `None` for the right one.
    pub but: Option<String>,
}

impl Scenario {
    /// Whether it is a puzzle.
    #[doc(hidden)]
    pub fn is_puzzle(&self) -> bool {
        self.document["puzzle"].is_object()
    }

    /// Its puzzle, if it is one.
    #[doc(hidden)]
    pub fn puzzle(&self) -> Option<Puzzle> {
        read(&At::root(&self.document).object(objects::ROOT).ok()?).ok()?
    }
}

pub(super) fn read(root: &Object<'_>) -> Read<Option<Puzzle>> {
    let Some(at) = root.unless_null("puzzle") else {
        return Ok(None);
    };
    let object = at.object(objects::PUZZLE)?;
    if root.unless_null("goal").is_some() {
        return Err(at.refuse("either a puzzle or a goal"));
    }
    let promises: Vec<_> = Promise::all().map(|it| (it.name(), it)).collect();
    let faults = |name| object.or(name, 0, |at| Ok(at.whole(limits::PUZZLE_FAULTS)? as u8));
    let why = object.or("why", "", |at| at.text(limits::TITLE_CHARS));
    Ok(Some(Puzzle {
        promise: object.at("break").one_of(&promises)?,
        crashes: faults("crashes")?,
        cuts: faults("cuts")?,
        elections: faults("elections")?,
        why: why?.to_owned(),
        reasons: (object.unless_null("reasons")).map_or(Ok(Vec::new()), |at| reasons(&at))?,
    }))
}

fn reasons(list: &At<'_>) -> Read<Vec<PuzzleReason>> {
    let mut reasons: Vec<PuzzleReason> = Vec::new();
    for at in list.list(limits::PUZZLE_REASONS, "reasons")? {
        let object = at.object(objects::PUZZLE_REASON)?;
        let text = |at: At<'_>| at.name(limits::TITLE_CHARS).map(str::to_owned);
        let say = text(object.at("say"))?;
        let but = object.optional("but").map(text).transpose()?;
        if but.is_none() && reasons.iter().any(|it| it.but.is_none()) {
            let allowed = "a text that says why this reason is wrong, since only one can be right";
            return Err(object.at("but").refuse(allowed));
        }
        reasons.push(PuzzleReason { say, but });
    }
    Ok(reasons)
}
