//! What settings mean, in words, and what changes when one of them does.

use replication::scenario::fields::{self, FieldForm, Unit};
use replication::scenario::{
    Ack, AckWhen, Intervention, LeaderReads, ProtocolKind, QuorumScope, ReadPolicy, Scenario,
    Settings, Structure, Visible,
};
use serde_json::Value as Json;

use crate::quantity::{count, decimal, duration, listed};
use crate::query::moment::Moment;

/// Leaderless: what W and R against N mean. Empty for one leader.
pub fn quorum_words(settings: &Settings, structure: &Structure) -> String {
    if structure.kind != ProtocolKind::Leaderless {
        return String::new();
    }
    if (settings.write_quorum, settings.read_quorum) != (QuorumScope::All, QuorumScope::All) {
        return regions_words(settings, structure);
    }
    let (w, r, n) = (settings.w, settings.r, structure.copies);
    let sum = w + r;
    let finding = match () {
        () if sum > n && settings.sloppy.is_some() => format!(
            "W + R = {sum} > N = {n}: while all copies are up, every read asks at least one copy that has the last acknowledged write."
        ),
        () if sum > n => format!(
            "W + R = {sum} > N = {n}: every read asks at least one copy that has the last acknowledged write."
        ),
        () => format!(
            "W + R = {sum} ≤ N = {n}: a read can miss the last acknowledged write, because all copies that answer may be old."
        ),
    };
    let keeping = match w {
        0 | 1 => {
            "But with W = 1, only one disk may have the write. If that disk fails, the write is lost."
                .to_owned()
        }
        _ => format!(
            "W also decides how safe a write is: it survives the loss of W − 1 = {}.",
            count(u64::from(w - 1), "disk", "disks")
        ),
    };
    let blocks = match () {
        () if w == n && r == n => "One copy that is down stops both writes and reads.",
        () if w == n => "One copy that is down stops all writes.",
        () if r == n => "One copy that is down stops all reads.",
        () => "",
    };
    let mut words = vec![finding, keeping];
    if !blocks.is_empty() {
        words.push(blocks.to_owned());
    }
    if let Some(sloppy) = settings.sloppy {
        words.push(format!(
            "The quorum is sloppy. If a copy is down, another node keeps a hint for it for up to {}, and the hint counts towards W. So a read can miss the write although W + R > N.",
            duration(sloppy.hint_expires_us)
        ));
    }
    words.join(" ")
}

/// Leaderless: whose answers a request waits for.
pub(crate) fn among_words(among: QuorumScope, count: u8) -> String {
    match among {
        QuorumScope::All if count == 1 => "any copy".to_owned(),
        QuorumScope::All => format!("any {count} copies"),
        QuorumScope::OwnRegion => {
            "a majority of the copies in the coordinator’s own region".to_owned()
        }
        QuorumScope::EachRegion => "a majority of the copies in each region".to_owned(),
    }
}

/// Leaderless: what it means that requests wait for regions.
fn regions_words(settings: &Settings, structure: &Structure) -> String {
    let w = among_words(settings.write_quorum, settings.w);
    let r = among_words(settings.read_quorum, settings.r);
    let finding = match settings.overlap(structure) {
        true => "So every read asks at least one copy that has the last acknowledged write.",
        false => {
            "So a read can miss the last acknowledged write, if that was made in another region."
        }
    };
    let each = [settings.write_quorum, settings.read_quorum].contains(&QuorumScope::EachRegion);
    let price = match each {
        true => " While a region can’t be reached, requests that need it fail.",
        false => "",
    };
    format!("A write waits for {w}, and a read for {r}. {finding}{price}")
}

/// One leader: what a follower’s acknowledgement means.
pub fn ack_when_words(when: AckWhen) -> &'static str {
    match when {
        AckWhen::Received => {
            "A follower acknowledges a write before it is flushed to disk, as with PostgreSQL’s remote_write. If the machine crashes, the write can be lost there."
        }
        AckWhen::Persisted => {
            "A follower acknowledges a write when it is on disk. Reads there may not show it yet."
        }
        AckWhen::Applied => {
            "A follower acknowledges a write when its reads show it, as with PostgreSQL’s remote_apply."
        }
    }
}

/// One leader: what a leader does before it answers a read.
pub fn leader_reads_words(reads: LeaderReads) -> &'static str {
    match reads {
        LeaderReads::Local => {
            "The leader answers without asking anybody. If it was replaced and does not know that yet, it returns old values."
        }
        LeaderReads::Lease => {
            "The leader answers only while it has a lease from a majority. This is safe if the clocks are right."
        }
        LeaderReads::Confirmed => {
            "Before each answer, a majority confirms that the leader still leads. That takes a round trip. If writes and elections need a majority too, the answer is never stale, as long as no disk is lost."
        }
    }
}

/// One leader: what an acknowledgement mode means, in one or two sentences.
pub fn ack_words(ack: Ack, structure: &Structure) -> String {
    let followers = u64::from(structure.nodes.saturating_sub(1));
    let nodes = structure.nodes;
    match ack {
        Ack::Async => "Only the leader has the write on its disk. That is fast, but if the leader fails before a follower has the write, an acknowledged write is lost."
            .to_owned(),
        Ack::SemiSync { k, timeout_us } => format!(
            "The leader and at least {} have the write on their disks. If that takes longer than {}, the leader falls back to async until enough followers have caught up, as in MySQL. PostgreSQL does not fall back: it goes on waiting.",
            count(u64::from(k), "follower", "followers"),
            duration(timeout_us),
        ),
        Ack::Sync => match followers {
            0 => "There is no follower to wait for: only the leader has the write.".to_owned(),
            1 => "The leader and its only follower have the write on their disks. While the follower is down, no write is acknowledged."
                .to_owned(),
            _ => {
                let all = match followers {
                    2 => "both".to_owned(),
                    _ => format!("all {followers}"),
                };
                format!("The leader and {all} followers have the write on their disks. One dead follower stops all writes.")
            }
        },
        Ack::Quorum if followers == 0 => "There is no follower to ask: only the leader has the write.".to_owned(),
        Ack::Quorum => {
            let majority = structure.majority();
            let spare = u64::from(nodes) - majority as u64;
            let survives = match spare {
                0 => "While any of them is down, no write is acknowledged.".to_owned(),
                _ => format!(
                    "Writes go on while {} down. A leader elected by a majority has every acknowledged write, as long as no disk is lost.",
                    match spare {
                        1 => "one node is".to_owned(),
                        _ => format!("up to {spare} nodes are"),
                    }
                ),
            };
            format!("A majority has the write on disk: {majority} of {nodes} nodes, including the leader. {survives}")
        }
        Ack::Standbys { count: k, first, .. } => {
            let who = match (first, u64::from(k)) {
                (true, 1) => "the first connected standby on the list has it".to_owned(),
                (true, k) => format!("the first {k} connected standbys on the list have it"),
                (false, 1) => "any one of the standbys on the list has it".to_owned(),
                (false, k) => format!("any {k} of the standbys on the list have it"),
            };
            format!(
                "The leader has the write on its disk, and {who}, as in PostgreSQL’s synchronous_standby_names. It never falls back: if too few standbys are connected, no write is acknowledged. (In PostgreSQL the wait also ends if the query is cancelled or the primary restarts, and the write stays.)"
            )
        }
        Ack::InSync { min, timeout_us, unclean } => format!(
            "Every member of the in-sync set has the write. A replica leaves the set if it is silent, or if it misses a write for {}. It returns once it has caught up. With fewer than {}, the leader refuses writes. {}",
            duration(timeout_us),
            count(u64::from(min), "member", "members"),
            match unclean {
                true => "If no member can be reached, another replica may lead, and acknowledged writes can be lost.",
                false => "Only members may lead, so no failover loses an acknowledged write.",
            }
        ),
    }
}

/// What a read policy means.
pub fn reads_words(policy: ReadPolicy, kind: ProtocolKind) -> String {
    use ProtocolKind::{Leaderless, MultiLeader, SingleLeader};
    let words = match (policy, kind) {
        (ReadPolicy::Leader, SingleLeader) => {
            "Every read goes to the leader. It returns the newest write that it may show, unless it was replaced and does not know that yet."
        }
        (ReadPolicy::Leader, MultiLeader) => {
            "Every read goes to the leader of the client’s own region. Writes of other leaders may not have arrived yet."
        }
        (ReadPolicy::Any, SingleLeader) => {
            "Each read goes to a random replica, which may be the leader. Followers lag. So clients may miss their own writes, and may go back in time."
        }
        (ReadPolicy::Any, MultiLeader) => {
            "Each read goes to a random replica in any region. So clients may miss their own writes, and may go back in time."
        }
        (ReadPolicy::Sticky, MultiLeader) => {
            "Each client reads and writes at one leader until that stops answering. So it sees its own writes, but may miss those of others. A client that only reads stays with any one replica."
        }
        (ReadPolicy::Sticky, SingleLeader) => {
            "Each client reads from one replica until that stops answering. The replica may be behind, so clients may miss their own writes. But they don’t go back in time, unless a failover discards what they saw."
        }
        (ReadPolicy::Nearest, SingleLeader | MultiLeader) => {
            "Each read goes to the nearest replica, until that stops answering. That is fast, but the replica may be behind, so clients may miss their own writes."
        }
        (ReadPolicy::LeaderAfterWrite { window_us }, SingleLeader | MultiLeader) => {
            return format!(
                "For {} after its own write, a client reads from the leader, and otherwise from any replica. So it sees its own writes if followers lag less than that. Other clients’ writes may be missing.",
                duration(window_us)
            );
        }
        (ReadPolicy::SessionToken { wait_us }, SingleLeader | MultiLeader) => {
            return format!(
                "Each client has a token: the last entry that it wrote or saw. A replica answers only if its log reaches that entry. It waits up to {} for the entry, and then the leader is asked.",
                duration(wait_us)
            );
        }
        (
            ReadPolicy::LagBudget {
                report_us,
                evict_us,
                return_us,
            },
            SingleLeader | MultiLeader,
        ) => {
            return format!(
                "Replicas report their lag every {}. A read goes to a replica whose lag is within the read’s budget, or else to the leader. Nobody reads from a replica that is more than {} behind, until it is below {} again.",
                duration(report_us),
                duration(evict_us),
                duration(return_us)
            );
        }
        (ReadPolicy::Sticky, Leaderless) => {
            "Each client uses one coordinator until that stops answering. The quorum setting decides which copies must answer."
        }
        (ReadPolicy::Nearest, Leaderless) => {
            "Each client goes to the nearest coordinator. The quorum setting decides which copies must answer."
        }
        (_, Leaderless) => {
            "Each request goes to a random coordinator. The quorum setting decides which copies must answer."
        }
    };
    words.to_owned()
}

/// "From now on reads go to the leader."
pub(crate) fn changed(moment: &Moment<'_>, script: u16) -> String {
    let scenario = moment.run.scenario();
    let mut entries = scenario.script.iter();
    let place = entries.position(|scripted| scripted.entry == script);
    let changes = place.map_or_else(Vec::new, |place| set_by(scenario, place));
    match changes.is_empty() {
        true => "The settings change.".to_owned(),
        false => format!("From now on {}.", listed(&changes)),
    }
}

/// What the entry at this place of the script changes in the settings.
pub(crate) fn set_by(scenario: &Scenario, place: usize) -> Vec<String> {
    let settings_after = |entries: usize| {
        let mut earlier = scenario.script[..entries].iter().rev();
        let set = earlier.find_map(|scripted| match &scripted.does {
            Intervention::Set(settings) => Some(settings.as_ref()),
            _ => None,
        });
        set.unwrap_or(&scenario.settings)
    };
    differences(
        (settings_after(place), &scenario.in_force_after(place)),
        (
            settings_after(place + 1),
            &scenario.in_force_after(place + 1),
        ),
    )
}

/// A text with an amount in the place of `{}`. The amount is in the unit's [steps](Unit::steps).
pub fn with_amount(text: &str, unit: Unit, steps: u64) -> String {
    let Some((before, after)) = text.split_once("{}") else {
        return text.to_owned();
    };
    let amount = match unit {
        Unit::Ms => duration(steps * 1000),
        Unit::Percent => format!("{} %", decimal(steps, unit.steps())),
        Unit::Entries => count(steps, "entry", "entries"),
        _ => steps.to_string(),
    };
    [before, &amount, after].concat()
}

/// A sentence for each change. Both sides have their settings, and the document that these were read from.
pub(crate) fn differences(before: (&Settings, &Json), after: (&Settings, &Json)) -> Vec<String> {
    let mut changes = across_fields(before.0, after.0);
    for (field, sentences) in fields::changes() {
        let value = field.steps(after.1);
        if value == field.steps(before.1) {
            continue;
        }
        let place = match field.form {
            FieldForm::Flag | FieldForm::Choice(_) => value.unwrap_or(0) as usize,
            _ => usize::from(value.is_none()),
        };
        let sentence = sentences.get(place);
        changes.extend(sentence.map(|text| with_amount(text, field.unit, value.unwrap_or(0))));
    }
    changes
}

/// The changes whose sentence depends on more than one field.
fn across_fields(before: &Settings, after: &Settings) -> Vec<String> {
    let mut changes = Vec::new();
    let mut note = |changed: bool, words: String| {
        if changed {
            changes.push(words);
        }
    };
    note(
        before.ack != after.ack,
        format!("“done” waits for {}", ack_name(after.ack)),
    );
    note(
        before.reads != after.reads,
        format!("reads go to {}", reads_name(after.reads)),
    );
    note(before.w != after.w, format!("W = {}", after.w));
    note(before.r != after.r, format!("R = {}", after.r));
    note(
        before.write_quorum != after.write_quorum,
        format!(
            "a write waits for {}",
            among_words(after.write_quorum, after.w)
        ),
    );
    note(
        before.read_quorum != after.read_quorum,
        format!(
            "a read waits for {}",
            among_words(after.read_quorum, after.r)
        ),
    );
    let (one, other) = (&before.network, &after.network);
    let delays = [
        (
            (&one.replication, one.lag.spikes) != (&other.replication, other.lag.spikes),
            "the replication lag",
        ),
        (one.peer != other.peer, "the delay between replicas"),
        (one.client != other.client, "the delay of clients"),
        (
            (&one.w, &one.a, &one.r, &one.s) != (&other.w, &other.a, &other.r, &other.s)
                && one.replication == other.replication,
            "the delay of copies",
        ),
    ];
    let slower: Vec<&str> = delays
        .iter()
        .filter_map(|(changed, who)| changed.then_some(*who))
        .collect();
    note(
        !slower.is_empty(),
        format!("there is a new value for {}", listed(&slower)),
    );
    note(
        before.rates != after.rates,
        "the clients work at a new rate".to_owned(),
    );
    let visible = match after.visible {
        Visible::OnAppend => "replicas show a write as soon as they have it",
        Visible::OnAck => "the leader shows a write only when it can say “done”",
        Visible::OnCommit => "replicas show a write only when a majority has it",
    };
    note(
        // It follows from how "done" is said.
        before.visible != after.visible && before.ack == after.ack,
        visible.to_owned(),
    );
    let fencing = match after.fencing {
        Some(fencing) => format!("leaders hold leases of {}", duration(fencing.lease_us)),
        None => "leaders hold no leases".to_owned(),
    };
    note(before.fencing != after.fencing, fencing);
    note(
        before.upgraded != after.upgraded,
        "other replicas have the other storage version".to_owned(),
    );
    let backups = match after.backups {
        None => "no backups are made".to_owned(),
        Some(backups) if backups.failing => "backups fail, and nobody is told".to_owned(),
        Some(backups) => format!("a backup is made every {}", duration(backups.every_us)),
    };
    note(before.backups != after.backups, backups);
    note(
        before.paths != after.paths,
        "the kinds of reads have new budgets".to_owned(),
    );
    note(
        before.network.distances_us != after.network.distances_us,
        "the regions have new distances".to_owned(),
    );
    changes
}

/// Short: "async", "a majority".
pub(crate) fn ack_name(ack: Ack) -> String {
    match ack {
        Ack::Async => "the leader alone".to_owned(),
        Ack::SemiSync { k, .. } => format!(
            "the leader and {}",
            count(u64::from(k), "follower", "followers")
        ),
        Ack::Sync => "every follower".to_owned(),
        Ack::Quorum => "a majority".to_owned(),
        Ack::Standbys { count, first, .. } => match first {
            true => format!("the leader and the first {count} of its standbys"),
            false => format!("the leader and any {count} of its standbys"),
        },
        Ack::InSync { min, .. } => format!("every member of the in-sync set, at least {min}"),
    }
}

pub(crate) fn reads_name(policy: ReadPolicy) -> &'static str {
    match policy {
        ReadPolicy::Leader => "the leader",
        ReadPolicy::Any => "any replica",
        ReadPolicy::Sticky => "the same replica each time, for each client",
        ReadPolicy::Nearest => "the nearest replica",
        ReadPolicy::LeaderAfterWrite { .. } => {
            "the leader after one’s own write, else to any replica"
        }
        ReadPolicy::SessionToken { .. } => "any replica that has reached the token’s position",
        ReadPolicy::LagBudget { .. } => "any replica within the budget",
    }
}
