//! Maps the errors of the scenario's reader back to the source text, and rewords those that mention JSON.
//!
//! A text is compiled to a scenario in JSON (`document`), which the scenario's reader validates. Its errors have a JSON pointer
//! such as "/clients/0/does/1/ask": the replicas that the second operation of the first client asks.

use replication::scenario::ScenarioError;
use serde_json::Value as Json;

use super::{Program, source_of};
use crate::diagnostic::Diagnostic;

impl Program {
    /// The diagnostic for an error in this program's scenario, at the span that generated the rejected field.
    pub fn locate_error(&self, error: &ScenarioError) -> Diagnostic {
        let (pointer, span) = source_of(&self.source_map, &error.pointer)
            .cloned()
            .unwrap_or_default();
        match reworded_message(self, &error.pointer) {
            Some(message) => span.error(message),
            None if pointer.is_empty() => span.error(error.to_string()),
            None => span.error(&error.message),
        }
    }
}

/// A message in the terms of the text form, for errors whose own message names a JSON field or type. The cause is
/// inferred from the rejected pointer and from the document's value there.
fn reworded_message(program: &Program, pointer: &str) -> Option<&'static str> {
    let (document, protocol) = (&program.document, &program.document["protocol"]);
    let value = document.pointer(pointer)?;
    let (parent_pointer, _) = pointer.rsplit_once('/')?;
    let parent = document.pointer(parent_pointer)?;
    let (has_leader, is_chain) = (protocol["kind"] != "leaderless", protocol["chain"] == true);
    let path = Vec::from_iter(pointer.split('/').skip(1));
    Some(match path[..] {
        // The list has a second replica.
        [.., "ask"] if has_leader && value.get(1).is_some() => {
            "with a leader, a read asks one replica"
        }
        [.., "ask"] if has_leader && parent.get("via").is_some() => {
            "with a leader, one replica gets the read. Name it either with “from” or with “via”"
        }
        [.., "idempotency_key"] if is_chain || protocol["kind"] != "single_leader" => {
            "“with id” is allowed only with “leader”"
        }
        [.., "after", "client"] => "a client can hear only from another client",
        [.., "add" | "insert" | "remove", _] if value.is_null() => {
            "“nothing” can't be added or removed. To erase a key, write “deletes”"
        }
        [.., "add" | "insert" | "remove", _] if value.is_array() => {
            "a line adds or removes one item. For a whole set, write, for example, “writes cart = {tea, jam}”"
        }
        [.., "write" | "add" | "insert" | "remove", key]
            if protocol["conflicts"] == "merge" && mixes_change_kinds(document, key) =>
        {
            "with “merge”, all lines must change a key in one way: by writing it, by adding numbers, or by adding and removing items"
        }
        [.., "name"] | [.., "names", _] if value == "leader" || value == "all" => {
            "this name has a meaning of its own. Choose another one, or begin it with a capital letter"
        }
        ["protocol", "ack", "mode"] if program.symbols.replicas.len() == 1 => {
            "there is no follower to wait for. Name one, as in “followers Lima”"
        }
        // "dotted" stands for dotted version vectors.
        ["protocol", "last_to_arrive"] if protocol["versions"] == "dotted" => {
            "with version vectors both writes stay, so the last one to arrive can't win"
        }
        ["protocol", "partitions"] if is_chain => {
            "“partitions” is not allowed with “chain”: only with “leader”"
        }
        _ => return None,
    })
}

/// Whether the clients mix writes, counter updates and set updates on one key. `key` is escaped as in a JSON
/// pointer.
fn mixes_change_kinds(document: &Json, key: &str) -> bool {
    let clients = document["clients"].as_array().into_iter().flatten();
    let steps = clients
        .filter_map(|client| client["does"].as_array())
        .flatten();
    let is_used = |field: &&str| {
        steps
            .clone()
            .any(|step| step.pointer(&format!("/{field}/{key}")).is_some())
    };
    let kinds: [&[&str]; 3] = [&["write"], &["add"], &["insert", "remove"]];
    let used_kinds = kinds.iter().filter(|fields| fields.iter().any(is_used));
    used_kinds.count() > 1
}
