//! Extra sentences for the start of an operation, if the scenario's application logic explains it: a handover from another
//! client, a write that stores what the client has read, or a read policy for this read alone.
//! In a *handover*, one client tells another to go on, as with a job or a redirect. It may pass its *session token*, which names
//! the writes that it has seen. A *refill* is a write of a value that its client has read, as into a cache.

use replication::primitives::ids::OpId;
use replication::scenario::ReadPolicy;
use replication::trace::Action;
use run_index::Moment;
use text::language::sentences;
use text::tr;

use crate::phrases::settings::read_policy_name;

/// Returns the sentences that follow the one about the operation itself. The text may be empty.
pub(super) fn describe(moment: &Moment<'_>, op: OpId, action: Action) -> String {
    let (scenario, names) = (moment.run.scenario(), moment.names);
    let name = names.client(op.client);
    let mut parts = Vec::new();
    if let Some(handover) = scenario.handover(op) {
        let giver = names.client(handover.from.client);
        let with_token = if handover.carries_token {
            tr!(", with the session token")
        } else {
            ""
        };
        parts.push(tr!("{giver} has handed over to {name}{with_token}."));
    }
    if let Some(source) = scenario.refill_source(op) {
        parts.push(tr!(
            "That is what {name} saw of {key}.",
            key = names.key(source)
        ));
    }
    match (action, scenario.own_read_policy(op)) {
        // A leaderless system has no leader to which the read could go.
        (Action::Read { .. }, Some(ReadPolicy::Leader)) if moment.is_leaderless() => {}
        (Action::Read { .. }, Some(policy)) => {
            parts.push(tr!(
                "This read goes to {whom}.",
                whom = read_policy_name(policy)
            ));
        }
        _ => {}
    }
    sentences(&parts)
}
