//! Completes a violation with its root causes, and with the reason why a *guard* (a safeguard, such as a quorum) did not help.
//!
//! A violation comes from the *monitor* of a promise (a consistency guarantee). Its *evidence* is the numbers of the trace records
//! that prove it. A `Saw` record has one value that a read returned.

use text::language::sentences;

use super::cause::RelativeTo;
use super::guard::FailedGuard;
use super::missing::MissingWrite;
use super::root_causes::Causes;
use super::stale_read::StaleReplicas;
use super::{sorted_unique, words};
use crate::primitives::ids::covers;
use crate::promise::read_value::SawRange;
use crate::promise::{Context, Promise, Violation};
use crate::trace::{Kind, Record, Seq};

/// Sets the root causes of a violation. If a guard should have prevented it, adds why the guard failed to the explanation.
pub(crate) fn diagnose(violation: &mut Violation, ctx: &Context<'_>) {
    // These monitors list the operations, and don't say why a read was stale.
    if matches!(
        violation.promise,
        Promise::Sequential | Promise::NoStaleRefill
    ) {
        add_failover_cause(violation, ctx);
    }
    let evidence = Vec::from_iter(violation.evidence.iter().filter_map(|seq| ctx.record(*seq)));
    violation.causes = Causes::from_evidence(ctx, &evidence);
    for guard in FailedGuard::all(ctx, violation, &evidence) {
        violation.causes = violation.causes.union(guard.cause());
        violation.sentence = sentences(&[&violation.sentence, &guard.sentence(ctx)]);
        violation.evidence =
            sorted_unique(violation.evidence.iter().copied().chain(guard.evidence()));
    }
}

/// If a read in the evidence misses a write in the evidence because of a failover, adds that to the explanation. Returns `None` if
/// there is no such pair.
fn add_failover_cause(violation: &mut Violation, ctx: &Context<'_>) -> Option<()> {
    let records = violation.evidence.iter().filter_map(|seq| ctx.record(*seq));
    // If `saw` is a read that misses the write begun at `invoked` because of a failover: the replicas that answered, and the write.
    let missed_by_failover = |saw: &Record, invoked: Seq| {
        let (Kind::Saw { key, held, .. }, (write, written_key, _)) =
            (saw.kind, ctx.invoked_write(invoked)?)
        else {
            return None;
        };
        let Kind::Acknowledged { version, .. } = ctx.kind(ctx.index.acknowledged(write)?)? else {
            return None;
        };
        let missing = MissingWrite {
            write,
            key,
            version,
        };
        let is_missed =
            key == written_key && invoked < saw.seq && !covers(held.version, Some(version));
        if !is_missed {
            return None;
        }
        let replicas = StaleReplicas::behind_read(ctx, SawRange::new(&[*saw]), missing);
        replicas.follows_failover().then_some((replicas, missing))
    };
    // Tries all pairs of records, the latest read first.
    let (replicas, missing) = (records.clone().rev()).find_map(|saw| {
        records
            .clone()
            .find_map(|invoked| missed_by_failover(saw, invoked.seq))
    })?;
    let clause = replicas.describe_causes(ctx, missing, RelativeTo::Answer)?;
    violation.sentence = sentences(&[&violation.sentence, &words::full_stop(&clause)]);
    violation.evidence = sorted_unique(
        violation
            .evidence
            .iter()
            .copied()
            .chain(replicas.evidence()),
    );
    Some(())
}
