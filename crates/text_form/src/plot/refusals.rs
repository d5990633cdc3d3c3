//! Why the scenario of a text is refused, in the words of the text form.

use replication::scenario::ScenarioError;

use super::source_of;
use crate::error::{Span, TextError};

/// A part of the refused field's pointer, a part of the scenario's message, and what to say instead. The scenario's other
/// messages name no field and no kind of JSON, unless the field comes from `set`.
#[rustfmt::skip]
const REWORDED: &[(&str, &str, &str)] = &[
    ("/ask", "1 replica", "with a leader, a read asks one replica"),
    ("/ask", "ask or via", "with a leader, one replica gets the read. Name it either with “from” or with “via”"),
    ("/idempotency_key", "single_leader", "“with id” is allowed only with “leader”"),
    ("/idempotency_key", "a chain", "“with id” is allowed only with “leader”"),
    ("/after", "another client", "a client can hear only from another client"),
    ("/does/", "conflicts are merged", "with “merge”, all lines must change a key in one way: by writing it, by adding numbers, or by adding and removing items"),
    ("/does/", "null is not", "“nothing” can't be added or removed. To erase a key, write “deletes”"),
    ("/does/", "] is not", "a line adds or removes one item. For a whole set, write, for example, “writes cart = {tea, jam}”"),
    ("/name", "in scripts", "this name has a meaning of its own. Choose another one, or begin it with a capital letter"),
    ("/protocol/ack", "no follower", "there is no follower to wait for. Name one, as in “followers Lima”"),
    ("/protocol/last_to_arrive", "version vectors", "with version vectors both writes stay, so the last one to arrive can't win"),
    ("/protocol/partitions", "a chain", "“partitions” is not allowed with “chain”: only with “leader”"),
];

pub(super) fn located(sources: &[(String, Span)], error: &ScenarioError) -> TextError {
    let (pointer, span) = source_of(sources, &error.pointer)
        .cloned()
        .unwrap_or_default();
    let mut all = REWORDED.iter();
    match all.find(|(field, part, _)| error.pointer.contains(field) && error.message.contains(part))
    {
        Some((.., said)) => span.error(said),
        None if pointer.is_empty() => span.error(error.to_string()),
        None => span.error(&error.message),
    }
}
