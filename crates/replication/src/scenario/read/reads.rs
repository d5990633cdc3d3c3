//! Reads the field `reads`: where reads go, and how much lag they tolerate.
//!
//! `fields::X.get(document)` reads a setting, or its default. `given`, `input` and `raw_value` are `None` if it is left out.
//! `refuse` makes the error for a wrong value. Its text gives the reason, and after a semicolon what is allowed instead.

use serde_json::Value as Json;

use super::reader::Input;
use crate::scenario::error::{ReadResult, ScenarioError};
use crate::scenario::fields::{self, objects};
use crate::scenario::limits;
use crate::scenario::{LeaderReads, ProtocolKind, ReadPath, ReadPolicy, Settings};

/// Reads the policy and its fields. Fields of other policies may be there too, so that the UI can change the policy
/// and change it back.
pub(crate) fn read(document: &Json, kind: ProtocolKind, settings: &mut Settings) -> ReadResult<()> {
    let Some(policy) = policy(fields::READ_POLICY.get(document), document, kind)? else {
        return Err(fields::READ_POLICY.refuse(document, &NEEDS_SINGLE_LEADER));
    };
    settings.reads = policy;
    settings.token = fields::TOKEN.get(document);
    if let Some(input) = fields::PATHS.input(document) {
        settings.paths = paths(&input)?;
    }
    settings.leader_reads = fields::LEADER_READS.get(document);
    if settings.leader_reads == LeaderReads::Lease && settings.fencing.is_none() {
        let allowed = "without /protocol/fencing there are no leases; local, confirmed";
        return Err(fields::LEADER_READS.refuse(document, &allowed));
    }
    Ok(())
}

/// The error text for a policy for which [`policy`] returns `None`.
pub(super) const NEEDS_SINGLE_LEADER: &str =
    "it needs one leader's log, which only single_leader has; leader, any, sticky, nearest";

/// The policy of this name, with its times from `reads`. `None` if this kind of protocol can't have it.
pub(super) fn policy(
    name: &str,
    document: &Json,
    kind: ProtocolKind,
) -> ReadResult<Option<ReadPolicy>> {
    Ok(Some(match name {
        "leader" => ReadPolicy::Leader,
        "any" => ReadPolicy::Any,
        "sticky" => ReadPolicy::Sticky,
        "nearest" => ReadPolicy::Nearest,
        // The remaining policies need a single leader.
        _ if kind != ProtocolKind::SingleLeader => return Ok(None),
        "leader_after_write" => ReadPolicy::LeaderAfterWrite {
            window_us: fields::WINDOW_MS.get(document),
        },
        "session_token" => ReadPolicy::SessionToken {
            wait_us: fields::WAIT_MS.get(document),
        },
        // The name is already validated, so this is "lag_budget".
        _ => lag_budget(document)?,
    }))
}

/// A replica whose lag exceeds `evict_ms` gets no reads, until the lag has fallen to `return_ms`.
fn lag_budget(document: &Json) -> ReadResult<ReadPolicy> {
    let evict_us = fields::EVICT_MS.get(document);
    let default_us = evict_us.min(fields::RETURN_MS.default_value);
    let return_us = fields::RETURN_MS.given(document).unwrap_or(default_us);
    if return_us > evict_us {
        let allowed = format_args!("at most evict_ms, which is {}", evict_us / 1000);
        return Err(fields::RETURN_MS.refuse(document, &allowed));
    }
    Ok(ReadPolicy::LagBudget {
        report_us: fields::REPORT_MS.get(document),
        evict_us,
        return_us,
    })
}

/// Returns the read paths of a scenario that names none: one that tolerates half a second. A *read path* is a named
/// class of reads, with the lag that it tolerates.
pub(crate) fn default_paths() -> Vec<ReadPath> {
    vec![ReadPath {
        name: "reads".to_owned(),
        max_us: Some(500_000),
        max_entries: None,
    }]
}

fn paths(input: &Input<'_>) -> ReadResult<Vec<ReadPath>> {
    let mut paths: Vec<ReadPath> = Vec::new();
    for input in input.list(limits::PATHS, "read paths")? {
        let path = input.object(objects::PATH)?;
        let name = path.field("name").name()?;
        if paths.iter().any(|other| other.name == name) {
            let allowed = "another path has this name; a name of its own";
            return Err(path.field("name").refuse(allowed));
        }
        let max_ms = path.unless_null("max_ms");
        let max_entries = path.unless_null("max_entries");
        if max_ms.is_none() && max_entries.is_none() {
            let message = "missing: at least one of max_ms, max_entries";
            return Err(ScenarioError::new(input.pointer, message));
        }
        let max_us = max_ms
            .map(|input| input.ms_as_us(limits::TIME_MS))
            .transpose()?;
        let max_entries = max_entries
            .map(|input| input.uint(limits::ENTRIES))
            .transpose()?;
        paths.push(ReadPath {
            name: name.to_owned(),
            max_us,
            max_entries: max_entries.map(|entries| entries as u32),
        });
    }
    Ok(paths)
}
