//! The caption of live traffic for one promise (consistency guarantee): how often it breaks, and why it does or does not.
//! Alice's reads test read-your-writes, and Carol's test monotonic reads and consistent prefix. “Done” means acknowledged.
//! *Live traffic* is the playground's continuous workload, in which Alice posts questions, Bob answers, and Carol reads. A
//! *round* is one scenario that the playground generates. N is the number of replicas (*copies*), and W and R are the quorum
//! sizes.

use replication::promise::Promise::{self, ConsistentPrefix, MonotonicReads, ReadYourWrites};
use replication::scenario::{Ack, ProtocolKind, ReadPolicy, Scenario};
use text::tr;

use super::{LiveRates, Outlook, SEEDS};
use crate::setup::{Setup, quorums_overlap};

pub(super) fn headline(promise: Promise, outlook: &Outlook) -> String {
    let title = tr(promise.title());
    match (outlook, promise) {
        (Outlook::Breaks(percent), ReadYourWrites) => {
            tr!("{percent} of Alice’s reads miss her own write.")
        }
        (Outlook::Breaks(percent), MonotonicReads) => {
            tr!("{percent} of Carol’s reads go back in time.")
        }
        (Outlook::Breaks(percent), _) => tr!("{percent} of Carol’s reads are out of order."),
        (Outlook::WillBreak(percent), ReadYourWrites) => {
            tr!("{percent} of Alice’s reads will miss her own write.")
        }
        (Outlook::WillBreak(percent), MonotonicReads) => {
            tr!("{percent} of Carol’s reads will go back in time.")
        }
        (Outlook::WillBreak(percent), _) => tr!("{percent} of Carol’s reads will be out of order."),
        (Outlook::BrokenHere, _) => tr!("“{title}” broke in this run."),
        (Outlook::Guaranteed, ReadYourWrites) => tr!("Alice always sees her own write.").to_owned(),
        (Outlook::Guaranteed, MonotonicReads) => {
            tr!("Carol’s reads never go back in time.").to_owned()
        }
        (Outlook::Guaranteed, _) => tr!("Carol always sees the chat in order.").to_owned(),
        (Outlook::Unseen, _) => tr!("No read broke “{title}” in {SEEDS} runs."),
        (Outlook::Untested, _) => tr!("No read has tested “{title}”."),
    }
}

/// The smaller line below the headline, while no link is cut.
pub(super) fn reason(
    promise: Promise,
    outlook: &Outlook,
    rates: &LiveRates,
    round: &Scenario,
) -> String {
    let Setup { n, w, r, .. } = Setup::from_scenario(round);
    let reason = match (outlook, quorums_overlap(round)) {
        (Outlook::BrokenHere | Outlook::Untested, _) => "",
        (Outlook::Guaranteed, Some(true)) if promise == ReadYourWrites => {
            return tr!(
                "W + R > N ({w} + {r} > {n}), so every read asks a copy with the last saved write."
            );
        }
        (_, Some(false)) if promise == ReadYourWrites => {
            return tr!(
                "W + R ≤ N ({w} + {r} ≤ {n}), so a read can miss every copy with the write."
            );
        }
        (Outlook::Guaranteed, _) => why_kept(promise, rates, round),
        (Outlook::Unseen, _) => tr!("That is a count, and not a guarantee."),
        _ => why_broken(promise, rates, round),
    };
    reason.to_owned()
}

fn why_kept(promise: Promise, rates: &LiveRates, round: &Scenario) -> &'static str {
    // `fewest_copies` is the fewest replicas that had a write when it was acknowledged.
    let waits_for_all = rates.fewest_copies == Some(Setup::from_scenario(round).n);
    match (promise, round.settings.reads) {
        _ if round.structure.kind == ProtocolKind::Leaderless => "",
        (ConsistentPrefix, _) => tr!("One partition has one order, and each copy keeps to it."),
        (_, ReadPolicy::Leader) => tr!("Every read goes to the leader."),
        (MonotonicReads, ReadPolicy::Sticky) => {
            tr!("She always reads from the same copy. It can be stale, but it only goes forward.")
        }
        (_, ReadPolicy::SessionToken { .. }) => {
            tr!("A copy answers only if it has what the reader has written or seen.")
        }
        _ if waits_for_all => tr!("A write is “done” only when every copy has it."),
        _ => "",
    }
}

fn why_broken(promise: Promise, rates: &LiveRates, round: &Scenario) -> &'static str {
    let (setup, structure) = (Setup::from_scenario(round), &round.structure);
    let is_leaderless = structure.kind == ProtocolKind::Leaderless;
    match (promise, round.settings.ack) {
        (MonotonicReads, _) if rates.is_never_stale => {
            tr!("Before a write is “done”, one copy can show it while another one does not.")
        }
        (MonotonicReads, _) => {
            tr!("One read asks a copy that has a write. A later read asks one that does not.")
        }
        (ConsistentPrefix, _)
            if structure.kind == ProtocolKind::SingleLeader && structure.partitions > 1 =>
        {
            tr!("An answer can come before its question, because they are in 2 partitions.")
        }
        (ConsistentPrefix, _) => tr!("An answer can overtake its question on the way to a copy."),
        _ if is_leaderless && round.settings.sloppy => {
            tr!("With a sloppy quorum, even W + R > N is no guarantee.")
        }
        _ if is_leaderless => tr!("A stale read misses a write that was already saved."),
        _ if rates.fewest_copies == Some(setup.n) => {
            tr!("Every copy has stored a saved write, but may not show it yet.")
        }
        _ if setup.w == 1 => {
            tr!("The leader says “done” at once, before the other copies have the write.")
        }
        (_, Ack::Quorum) => {
            tr!("“Done” always waits for a majority. But a read can ask a copy that is behind.")
        }
        (_, Ack::SemiSync { .. }) => {
            tr!("“Done” waits for some followers, until a timeout. A read can ask another one.")
        }
        _ => tr!("“Done” waits for only some copies, and a read can ask another one."),
    }
}
