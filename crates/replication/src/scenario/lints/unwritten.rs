//! Keys that clients read but nobody writes. Often somebody has spelled one name in two ways.

use crate::primitives::ids::{KeyId, KeySet};
use crate::scenario::{Act, ClientOperation, Does, Intervention, Scenario};

/// A sentence if clients read a key that nobody writes. It also names keys that are written but never read.
pub(crate) fn unwritten(scenario: &Scenario) -> Option<String> {
    let (mut read, mut written) = (KeySet::default(), KeySet::default());
    let mut take = |act: &Act| match act.deed {
        ClientOperation::Write(key, _) => written.insert(key),
        ClientOperation::Read(keys) => keys.iter().for_each(|key| read.insert(key)),
    };
    for client in &scenario.clients {
        match &client.does {
            Does::Steps(steps) => steps.iter().for_each(|step| take(&step.act)),
            // A random client reads and writes all keys in its list.
            Does::Random { .. } => return None,
        }
    }
    for entry in &scenario.script {
        if let Intervention::Do { act, .. } = &entry.does {
            take(act);
        }
    }
    let keys = || (0..scenario.structure.keys).map(KeyId);
    let name = |key| format!("{:?}", scenario.names.key(key));
    let missing = keys().find(|key| read.contains(*key) && !written.contains(*key))?;
    let unread = keys().filter(|key| written.contains(*key) && !read.contains(*key));
    let unread: Vec<String> = unread.map(name).collect();
    let others = match unread.is_empty() {
        true => String::new(),
        false => format!(" Nobody reads {}. Is it the same key?", unread.join(", ")),
    };
    Some(format!(
        "Clients read {}, but nobody writes it.{others}",
        name(missing)
    ))
}
