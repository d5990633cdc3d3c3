//! Anti-entropy: at intervals, replicas compare their versions of the keys that both store, and exchange the missing ones.
//!
//! A proxy only coordinates requests and stores no keys, so it takes no part. `Siblings` are the concurrent versions of a key.

use smallvec::SmallVec;

use crate::primitives::ids::{KeyId, NodeId};
use crate::protocol::leaderless::siblings::{Siblings, has, has_all};
use crate::protocol::leaderless::store::Waiter;
use crate::protocol::leaderless::wire::Body;
use crate::protocol::leaderless::{Envelope, Leaderless, Timer};
use crate::protocol::{Ctx, NODES_MAX};
use crate::scenario::Structure;

impl Leaderless {
    /// Schedules the first comparison, if the settings ask for anti-entropy.
    pub(super) fn schedule_anti_entropy(&mut self, ctx: &mut Ctx<'_, Self>) {
        if let Some(interval_us) = ctx.settings.anti_entropy_us
            && !self.is_proxy
            && !self.is_comparison_scheduled
        {
            self.is_comparison_scheduled = true;
            // The replicas start one after the other, not all at once.
            let rank = u64::from(self.id.0) + 1;
            ctx.set_timer(
                Timer::Compare,
                interval_us * rank / u64::from(ctx.structure.nodes),
            );
        }
    }

    /// Sends this replica's versions to one replica with which it shares keys. Each call picks the next such replica in turn.
    pub(super) fn start_comparison(&mut self, ctx: &mut Ctx<'_, Self>) {
        let Some(interval_us) = ctx.settings.anti_entropy_us else {
            self.is_comparison_scheduled = false;
            return;
        };
        ctx.set_timer(Timer::Compare, interval_us);
        let peers = ctx.structure.replicas().filter(|node| {
            *node != self.id && shared_keys(self.id, *node, ctx.structure).next().is_some()
        });
        let peers: SmallVec<NodeId, NODES_MAX> = peers.collect();
        if peers.is_empty() {
            return;
        }
        let rotation = usize::from(self.id.0) + self.comparisons as usize;
        let peer = peers[rotation % peers.len()];
        let keys = shared_keys(self.id, peer, ctx.structure);
        let mine = keys.map(|key| (key, self.versions(key, ctx))).collect();
        ctx.send(peer, Envelope(Body::Compare(self.comparisons, mine)));
        self.comparisons = self.comparisons.wrapping_add(1);
    }

    /// Handles another replica's versions: stores those that are missing here, and sends back those that are missing there.
    pub(super) fn on_compare(
        &mut self,
        from: NodeId,
        round: u32,
        theirs_by_key: Vec<(KeyId, Siblings)>,
        ctx: &mut Ctx<'_, Self>,
    ) {
        let mut missing = Vec::new();
        for (key, theirs) in theirs_by_key {
            // `has` and `has_all` also count a version as present if a newer one supersedes it.
            let mine = &self.versions(key, ctx);
            let they_lack: Siblings = mine
                .iter()
                .filter(|version| !has(&theirs, version))
                .copied()
                .collect();
            if !they_lack.is_empty() {
                missing.push((key, they_lack));
            }
            if !has_all(mine, &theirs) {
                self.persist_versions(key, theirs, Waiter::Nobody, ctx);
            }
        }
        if !missing.is_empty() {
            ctx.send(from, Envelope(Body::Differ(round, missing)));
        }
    }
}

/// The keys that both store.
fn shared_keys(
    first: NodeId,
    second: NodeId,
    structure: &Structure,
) -> impl Iterator<Item = KeyId> + '_ {
    let stores = move |node: NodeId, key| structure.copies_of(key).any(|copy| copy == node);
    (0..structure.keys)
        .map(KeyId)
        .filter(move |key| stores(first, *key) && stores(second, *key))
}
