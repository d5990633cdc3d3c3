//! Writes a [`Setup`] (the replication mode, N, W, R and the lag) into a scenario's JSON document.
//!
//! N is the number of replicas (*copies*), and W and R are the quorum sizes of writes and reads.

use replication::scenario::Scenario;
use serde_json::{Value as Json, json};
use text::msg;

use crate::setup::COPIES_MAX;
use crate::{Mode, Setup};

/// The regions of the multi-leader mode. The first client is in the first one, and the others in the second.
const REGIONS: [&str; 2] = [
    msg!(context: "story", "Oslo"),
    msg!(context: "story", "Lima"),
];

/// The clients' usual timeout. It is longer than that of Semi-sync.
pub(super) const CLIENT_TIMEOUT_MS: u64 = 15_000;
/// The share of the lag that a read needs to reach a far replica. With the whole lag, a read would be so slow that the write
/// nearly always arrives first, and W + R ≤ N would hardly ever show.
const READ_LAG_SHARE: f64 = 0.25;

/// Gives each of the two keys a log of its own. In a single log, no answer could overtake its question.
pub(super) fn write_partitions(protocol: &mut Json) {
    protocol["partitions"] = json!(2);
    protocol["shares_leader"] = json!(true);
}

impl Setup {
    /// Writes the protocol, the network and the read policy into a document that has its clients already.
    pub(super) fn write(self, document: &mut Json) {
        document["protocol"] = json!({ "kind": self.mode.kind() });
        document["network"] = json!({
            "replication_lag_ms": self.lag_ms,
            // The 99th percentile of the lag, as a multiple of its median.
            "jitter": 3,
            "client_ms": 25,
            "client_timeout_ms": CLIENT_TIMEOUT_MS,
        });
        document["reads"] = json!({ "policy": "any" });
        if self.mode != Mode::Leaderless {
            // The simulator divides lag into sending, flight and applying. Here all of it is flight, which the animation can show.
            document["network"]["lag_split"] = json!({ "on_wire": 1 });
        }
        match self.mode {
            Mode::Leaderless => self.write_coordinator(&mut document["protocol"]),
            Mode::MultiLeader => {
                // The distance comes on top of the lag. It only has to say which replicas are near.
                document["network"]["distance_ms"] = json!(0.01);
                document["reads"]["policy"] = json!("nearest");
                document["regions"] = json!([{ "name": REGIONS[0], "nodes": self.n.div_ceil(2) }, { "name": REGIONS[1], "nodes": self.n / 2 }]);
                let clients = document["clients"].as_array_mut().into_iter().flatten();
                for (index, client) in clients.enumerate() {
                    client["region"] = json!(REGIONS[index.min(1)]);
                }
            }
            _ => {
                document["protocol"]["heartbeat_ms"] = json!(500);
                document["protocol"]["failure_timeout_ms"] = json!(1500);
                document["protocol"]["pre_vote"] = json!(true);
            }
        }
        let protocol = &mut document["protocol"];
        if self.mode == Mode::Majority {
            protocol["raft_election"] = json!(true);
            // Otherwise followers would show a write only after the next heartbeat, however short the lag is.
            protocol["announce_commits"] = json!(true);
            protocol["repeats_commits"] = json!(true);
        } else if self.mode.kind() == "single_leader" {
            protocol["waits_for_votes"] = json!(true);
        }
        self.write_copies(protocol);
        self.write_quorums(protocol);
    }

    /// Each client writes to every replica itself. As in the other modes, one replica is near, and the others are the lag further away.
    fn write_coordinator(self, protocol: &mut Json) {
        protocol["coordinator"] = json!("client");
        protocol["near_replica"] = json!(true);
        // `legs.r` is the delay of a read on its way to a replica. Its spread is narrow, because a read of two keys waits for the
        // slower one, and would otherwise take much longer than a read of one.
        let median_ms = READ_LAG_SHARE * f64::from(self.lag_ms.max(1));
        protocol["legs"] =
            json!({ "r": { "lognormal": { "median_ms": median_ms, "p99_over_p50": 2 } } });
        // A replica that is merely slow must not count as down.
        protocol["doubt_after_ms"] = json!(5000);
    }

    /// Writes N. Spare nodes, which hold no replica, stay as far as [`COPIES_MAX`] allows.
    pub(super) fn write_copies(self, protocol: &mut Json) {
        if let Some(copies) = protocol["copies"].as_u64() {
            let nodes = protocol["nodes"].as_u64().unwrap_or(0);
            let spare = nodes.saturating_sub(copies);
            protocol["copies"] = json!(self.n);
            protocol["nodes"] = json!(spare.saturating_add(self.n.into()).min(COPIES_MAX.into()));
        } else if self.mode != Mode::MultiLeader {
            protocol["nodes"] = json!(self.n);
        }
    }

    /// Writes the acknowledgement rule, or W and R.
    pub(super) fn write_quorums(self, protocol: &mut Json) {
        match self.mode {
            Mode::Async => protocol["ack"] = json!({ "mode": "async" }),
            Mode::SemiSync => protocol["ack"] = json!({ "mode": "semi_sync", "k": self.w - 1 }),
            Mode::Sync => protocol["ack"] = json!({ "mode": "sync" }),
            Mode::Majority => protocol["ack"] = json!({ "mode": "quorum" }),
            Mode::Leaderless => (protocol["w"], protocol["r"]) = (json!(self.w), json!(self.r)),
            Mode::MultiLeader => {}
        }
    }

    /// The setup that a scenario would have with `n` replicas: a quorum such as "majority" grows with them. `None` if the
    /// scenario is invalid then.
    pub(crate) fn from_resized_scenario(scenario: &Scenario, n: u32) -> Option<Setup> {
        let setup_with_n = |scenario: &Scenario| Setup {
            n,
            ..Setup::from_scenario(scenario)
        };
        let mut document = scenario.document.clone();
        setup_with_n(scenario).write_copies(&mut document["protocol"]);
        Some(setup_with_n(&Scenario::from_document(document).ok()?).clamped())
    }
}
