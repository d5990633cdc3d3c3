//! The note on a replica that has refused a message, with its reason.
//!
//! A `Note` is a small card beside a node or a client. `Note::new` takes its subject (a CSS class), its colour, and its
//! *wordings*: alternative texts, the longest first. `aria` is its phrase for screen readers.

use replication::run::NodeView;
use run_index::{Moment, Refusal};
use text::tr;

use super::icons::Icon;
use super::note::{Note, NoteKind};
use crate::shapes::tone::Tone;

pub(super) fn note(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    if !node.up {
        return None;
    }
    let (sent, refusal) = moment.active_refusal(node.id)?;
    let reason = match refusal {
        Refusal::NotLeader if moment.run.scenario().is_chain() => tr!("no: wrong end of the chain"),
        Refusal::NotLeader if moment.has_logs() => tr!("no: I don’t lead"),
        Refusal::NotLeader => tr!("no: I take no requests"),
        Refusal::TooStale => tr!("no: I am behind"),
        Refusal::PositionLost => tr!("no: that write is lost"),
        Refusal::NoQuorum => tr!("no: too few copies"),
        Refusal::Conflict => tr!("no: a conflict"),
        Refusal::StaleEpoch => tr!("no: you don’t lead"),
        Refusal::LogMismatch => tr!("no: a gap in my log"),
    };
    let wordings = [reason, tr!(context: "on a message", "no")];
    let note = Note::new("refusal", Tone::Warn, &wordings).icon(Icon::NoEntry);
    let note = note.kind(NoteKind::Always).since(sent);
    Some(note.aria(tr!("it says “{reason}”")))
}
