//! The note on a replica's position in chain replication: head, tail, or removed from the chain.
//!
//! A `Note` is a small card beside a node or a client. `Note::new` takes its subject (a CSS class), its colour, and its
//! *wordings*: alternative texts, the longest first. `aria` is its phrase for screen readers.

use replication::run::NodeView;
use run_index::Moment;
use text::tr;

use super::note::Note;
use crate::shapes::tone::Tone;

/// `None` for a replica in the middle of the chain, and if there is no chain.
pub(super) fn note(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    // The members at the playback position, from head to tail.
    let members = moment.chain(moment.happened)?;
    // A node without a log is no replica, but the failover manager.
    if node.logs.is_empty() {
        return None;
    }
    let note = |tone, wordings: &[&str], aria: &str| {
        Some(Note::new("chain", tone, wordings).indicator().aria(aria))
    };
    let is_head = members.first() == Some(&node.id);
    let is_tail = members.last() == Some(&node.id);
    if is_head && is_tail {
        let aria = tr!(context: "of a chain", "it is the head and the tail");
        let wordings = [tr!(context: "of a chain", "head and tail")];
        note(Tone::Leader, &wordings, aria)
    } else if is_head {
        let long = tr!(context: "of a chain", "head: takes writes");
        let short = tr!(context: "of a chain", "head");
        let aria = tr!(context: "of a chain", "it is the head");
        note(Tone::Leader, &[long, short], aria)
    } else if is_tail {
        let long = tr!(context: "of a chain", "tail: answers");
        let short = tr!(context: "of a chain", "tail");
        let aria = tr!(context: "of a chain", "it is the tail");
        note(Tone::Leader, &[long, short], aria)
    } else if !members.contains(&node.id) {
        let wordings = [tr!("not in the chain"), tr!(context: "not a member", "out")];
        note(Tone::Warn, &wordings, tr!("it is not in the chain"))
    } else {
        None
    }
}
