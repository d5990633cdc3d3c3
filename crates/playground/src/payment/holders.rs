//! Tracks which replicas hold the write of an [`Episode`] (the payment that is played), to tell whether it survives.

use playback::episode::Episode;
use replication::primitives::ids::Version;
use replication::run::Run;
use replication::trace::{Action, Kind};

use crate::records::stored_write;

/// The replicas that have got an episode's write. Each set has one bit for each replica.
#[derive(Default)]
pub struct Holders {
    /// The replicas that had the write when it was acknowledged.
    pub at_ack: u16,
    /// The replicas that have it at the end.
    at_end: u16,
    /// All replicas that are down at the end.
    down: u16,
    /// Whether the replica that acknowledged the write has crashed since. Without a leader, any replica in `at_ack` counts.
    pub(super) acknowledger_crashed: bool,
}

impl Holders {
    /// Whether some replicas have the write, but all of those are down.
    pub(super) fn is_out_of_reach(&self) -> bool {
        self.at_end != 0 && !self.is_on_a_running_copy()
    }

    pub(super) fn is_on_a_running_copy(&self) -> bool {
        let running_holders = self.at_end & !self.down;
        running_holders != 0
    }

    /// Follows the write through the records, up to the end of the episode.
    pub fn from_run(run: &dyn Run, episode: Episode) -> Holders {
        let mut holders = Holders::default();
        let mut write_id = None;
        // The set of replicas whose crash sets `acknowledger_crashed`. `x |= bit` adds a replica to a set, and `x &= !bit`
        // removes it.
        let mut acknowledgers = 0;
        let records = run.records().iter();
        for record in records.take_while(|record| record.at <= episode.end) {
            match record.kind {
                Kind::Invoked {
                    op,
                    action: Action::Write { write, .. },
                } if op == episode.write => write_id = Some(write),
                kind if let Some((node, write)) = stored_write(kind)
                    && write_id == Some(write) =>
                {
                    holders.at_end |= node.bit()
                }
                Kind::Acknowledged {
                    node, op, version, ..
                } if op == episode.write => {
                    holders.at_ack = holders.at_end;
                    // Only a leader gives a write a position in a log.
                    acknowledgers = if matches!(version, Version::Log(_)) {
                        node.bit()
                    } else {
                        holders.at_end
                    };
                }
                Kind::Crashed { node, disk_lost } => {
                    if disk_lost {
                        holders.at_end &= !node.bit();
                    }
                    holders.down |= node.bit();
                    holders.acknowledger_crashed |= acknowledgers & node.bit() != 0;
                }
                Kind::Discarded { node, write, .. } if write.is_some() && write == write_id => {
                    holders.at_end &= !node.bit()
                }
                Kind::Restarted { node } => holders.down &= !node.bit(),
                _ => {}
            }
        }
        holders
    }
}
