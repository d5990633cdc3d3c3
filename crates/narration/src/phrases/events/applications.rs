//! Why a client begins an operation, or where it sends it, if its application decides that.

use replication::primitives::ids::OpId;
use replication::scenario::ReadPolicy;
use replication::trace::Action;
use run_index::Moment;
use text::language::sentences;
use text::tr;

use crate::phrases::settings::reads_name;

/// Sentences that follow the one about the operation.
pub(super) fn words(moment: &Moment<'_>, op: OpId, action: Action) -> String {
    let (scenario, names) = (moment.run.scenario(), moment.names);
    let name = names.client(op.client);
    let mut said = Vec::new();
    if let Some(handover) = scenario.handover(op) {
        let giver = names.client(handover.from.client);
        let with_token = if handover.carries_token {
            tr!(", with the session token")
        } else {
            ""
        };
        said.push(tr!("{giver} has handed over to {name}{with_token}."));
    }
    if let Some(source) = scenario.refill_source(op) {
        said.push(tr!(
            "That is what {name} saw of {key}.",
            key = names.key(source)
        ));
    }
    match (action, scenario.own_read_policy(op)) {
        (Action::Read { .. }, Some(ReadPolicy::Leader)) if moment.is_leaderless() => {}
        (Action::Read { .. }, Some(policy)) => {
            said.push(tr!("This read goes to {whom}.", whom = reads_name(policy)));
        }
        _ => {}
    }
    sentences(&said)
}
