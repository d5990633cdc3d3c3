//! The first round, without the reader of scenarios.
//!
//! The reader is large, and the home page needs no other scenario to begin. So the page's first part has this instead:
//! what the reader makes of `opening.json`. A test compares the two.

use replication::primitives::delay::Delay;
use replication::primitives::ids::{Change, KeyId, KeySet, PartitionId, RegionId, Value};
use replication::primitives::time::SimTime;
use replication::scenario::{
    Ack, AckWhen, Act, ClientOperation, ClientPlan, Conflicts, Coordinator, Does, Expect,
    LagPlaces, LeaderReads, Limits, Names, NetworkSettings, Promotion, ProtocolKind, QuorumScope,
    Rates, ReadPath, ReadPolicy, ReadsSentTo, Repair, ReplacedLeader, Scenario, Settings, ShownAs,
    Step, Stream, Structure, Token, Topology, Versions, Visible, When, WritePolicy,
};
use serde_json::Value as Json;
use text::msg;

use super::{NAME, OPENING};

const KEY: &str = msg!(context: "story", "balance");
const PEOPLE: [&str; 2] = [
    msg!(context: "story", "Alice"),
    msg!(context: "story", "Bob"),
];

/// The first round.
pub fn opening() -> Scenario {
    let document: Json = serde_json::from_str(OPENING).unwrap_or_default();
    let client = |person: usize| {
        let steps = document["clients"][person]["does"].as_array();
        ClientPlan {
            name: PEOPLE[person].to_owned(),
            does: Does::Steps(steps.into_iter().flatten().map(step).collect()),
        }
    };
    let texts = |texts: &[&str]| texts.iter().map(|text| (*text).to_owned()).collect();
    Scenario {
        title: NAME.to_owned(),
        story: String::new(),
        chapter: NAME.to_owned(),
        seed: 4721,
        structure: structure(),
        settings: settings(),
        shown_as: vec![ShownAs::Money],
        clients: vec![client(0), client(1)],
        script: Vec::new(),
        deliveries: Vec::new(),
        limits: Limits {
            time: SimTime(36_000_000),
            records: 500_000,
            operations: 200_000,
            in_flight: 20_000,
        },
        knobs: Vec::new(),
        narration: Vec::new(),
        about: Vec::new(),
        expect: Expect::default(),
        goal: None,
        names: Names {
            nodes: texts(&["L", "F1", "F2"]),
            clients: texts(&PEOPLE),
            keys: texts(&[KEY]),
            ..Names::default()
        },
        document,
    }
}

/// Each step writes a number to the only key, or reads that key.
fn step(step: &Json) -> Step {
    let operation = match step["write"][KEY].as_i64() {
        Some(number) => ClientOperation::Write(KeyId(0), Change::Set(Value::Number(number))),
        None => ClientOperation::Read(KeySet::from_iter([KeyId(0)])),
    };
    Step {
        wait_us: step["wait_ms"].as_u64().unwrap_or(0) * 1000,
        when: When::default(),
        act: Act {
            deed: operation,
            quorum: None,
            path: 0,
            idempotency_key: None,
        },
        label: None,
    }
}

fn structure() -> Structure {
    Structure {
        kind: ProtocolKind::SingleLeader,
        nodes: 3,
        partitions: 1,
        partition_by_key: vec![PartitionId(0)],
        region_by_node: vec![RegionId(0); 3],
        region_by_client: vec![RegionId(0); PEOPLE.len()],
        regions: 1,
        promotion: Promotion::Majority,
        managers: 0,
        copies: 3,
        coordinator: Coordinator::Proxy,
        versions: Versions::Timestamps,
        topology: Topology::AllToAll,
        conflicts: Conflicts::LastWriteWins,
        keys: 1,
    }
}

fn settings() -> Settings {
    Settings {
        ack: Ack::Async,
        ack_when: AckWhen::Persisted,
        visible: Visible::OnAck,
        heartbeat_us: 500_000,
        failure_timeout_us: 1_500_000,
        resend_us: 2_000_000,
        apply_us: 1000,
        replaced_leader: ReplacedLeader::Follows,
        fencing: None,
        log_keeps: None,
        snapshot_us: 200_000,
        stream: Stream::LogicalRows,
        upgraded: 0,
        disk: delay(1.0, 2.0),
        flush_us: None,
        w: 1,
        r: 1,
        write_quorum: QuorumScope::All,
        read_quorum: QuorumScope::All,
        reads_sent_to: ReadsSentTo::All,
        speculative_retry_us: None,
        repair: Repair::Off,
        anti_entropy_us: None,
        tombstone_expires_us: None,
        sloppy: None,
        doubt_after_us: 150_000,
        writes: WritePolicy::Local,
        network: network(),
        reads: ReadPolicy::Any,
        token: Token::Entry,
        leader_reads: LeaderReads::Local,
        paths: vec![ReadPath {
            name: "reads".to_owned(),
            max_us: Some(500_000),
            max_entries: None,
        }],
        backups: None,
        client_timeout_us: 4_000_000,
        rates: vec![Rates::default(); PEOPLE.len()],
    }
}

fn network() -> NetworkSettings {
    let jittered = |median_ms| delay(median_ms, 3.0);
    let (lag_ms, peer_ms) = (320.0, 5.0);
    NetworkSettings {
        replication: jittered(lag_ms),
        lag: LagPlaces {
            is_known: true,
            unsent: jittered(0.0),
            on_the_wire: jittered(lag_ms),
            unapplied: jittered(0.0),
            writes_per_s: None,
            spikes: None,
        },
        peer: jittered(peer_ms),
        client: delay(25.0, 2.0),
        w: jittered(lag_ms),
        a: jittered(peer_ms),
        r: jittered(peer_ms),
        s: jittered(peer_ms),
        loss_ppm: 0,
        duplicate_ppm: 0,
        reorder_ppm: 0,
        reorder_us: 100_000,
        distances_us: vec![0],
        wan_us: 0,
    }
}

fn delay(median_ms: f64, p99_over_p50: f64) -> Delay {
    Delay::LogNormal {
        median_ms,
        p99_over_p50,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_is_what_the_reader_makes_of_its_text() {
        let read = Scenario::from_bytes(OPENING.as_bytes()).unwrap();
        assert_eq!(opening(), read);
        // Equal documents may still have their fields in another order.
        assert_eq!(opening().to_text(), read.to_text());
    }
}
