//! Why a client begins an operation, or where it sends it, if its application decides that.

use replication::primitives::ids::OpId;
use replication::scenario::ReadPolicy;
use replication::trace::Action;

use crate::phrases::settings::reads_name;
use crate::query::moment::Moment;

/// Sentences that follow the one about the operation, each after a space.
pub(super) fn words(moment: &Moment<'_>, op: OpId, action: Action) -> String {
    let (scenario, names) = (moment.run.scenario(), moment.names);
    let name = names.client(op.client);
    let mut said = String::new();
    if let Some(handover) = scenario.handover(op) {
        let giver = names.client(handover.from.client);
        let token = match handover.carries_token {
            true => ", with the session token",
            false => "",
        };
        said += &format!(" {giver} has handed over to {name}{token}.");
    }
    if let Some(source) = scenario.refill_source(op) {
        said += &format!(" That is what {name} saw of {}.", names.key(source));
    }
    match (action, scenario.own_read_policy(op)) {
        (Action::Read { .. }, Some(ReadPolicy::Leader)) if moment.is_leaderless() => {}
        (Action::Read { .. }, Some(policy)) => {
            said += &format!(" This read goes to {}.", reads_name(policy));
        }
        _ => {}
    }
    said
}
