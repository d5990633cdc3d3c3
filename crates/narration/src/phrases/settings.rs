//! What settings mean, in words, and what changes when one of them does.

use replication::primitives::delay::Delay;
use replication::scenario::fields::{self, FieldForm, Unit};
use replication::scenario::{
    Ack, AckWhen, Intervention, LeaderReads, ProtocolKind, QuorumScope, ReadPolicy, Scenario,
    Settings, Structure, Visible,
};
use run_index::Moment;
use serde_json::Value as Json;
use text::language::{sentences, tr_with};
use text::{tr, trn};

use crate::phrases::added;
use crate::quantity::{decimal, duration, listed};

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
        () if sum > n && settings.sloppy => tr!(
            "W + R = {sum} > N = {n}: while all copies are up, every read asks at least one copy that has the last acknowledged write."
        ),
        () if sum > n => tr!(
            "W + R = {sum} > N = {n}: every read asks at least one copy that has the last acknowledged write."
        ),
        () => tr!(
            "W + R = {sum} ≤ N = {n}: a read can miss the last acknowledged write, because all copies that answer may be old."
        ),
    };
    let keeping = match w {
        0 | 1 => {
            tr!("But with W = 1, only one disk may have the write. If that disk fails, the write is lost.")
                .to_owned()
        }
        _ => tr!(
            "W also decides how safe a write is: it survives the loss of W − 1 = {disks}.",
            disks = trn!(w - 1, "{count} disk", "{count} disks", count = w - 1)
        ),
    };
    let blocks = match () {
        () if w == n && r == n => tr!("One copy that is down stops both writes and reads."),
        () if w == n => tr!("One copy that is down stops all writes."),
        () if r == n => tr!("One copy that is down stops all reads."),
        () => "",
    };
    let mut words = vec![finding, keeping, blocks.to_owned()];
    if settings.sloppy {
        words.push(tr!(
            "The quorum is sloppy. If a copy is down, another node keeps a hint for it for up to {time}, and the hint counts towards W. So a read can miss the write although W + R > N.",
            time = duration(settings.hint_expires_us)
        ));
    }
    sentences(&words)
}

/// Leaderless: whose answers a request waits for.
pub fn quorum_scope_words(scope: QuorumScope, count: u8) -> String {
    match scope {
        QuorumScope::All => trn!(count, "any copy", "any {count} copies"),
        QuorumScope::OwnRegion => {
            tr!("a majority of the copies in the coordinator’s own region").to_owned()
        }
        QuorumScope::EachRegion => tr!("a majority of the copies in each region").to_owned(),
    }
}

/// Leaderless: what it means that requests wait for regions.
fn regions_words(settings: &Settings, structure: &Structure) -> String {
    let write_copies = quorum_scope_words(settings.write_quorum, settings.w);
    let read_copies = quorum_scope_words(settings.read_quorum, settings.r);
    let sentence = if settings.overlap(structure) {
        tr!("So every read asks at least one copy that has the last acknowledged write.")
    } else {
        tr!("So a read can miss the last acknowledged write, if that was made in another region.")
    };
    let each = [settings.write_quorum, settings.read_quorum].contains(&QuorumScope::EachRegion);
    let next_sentence = if each {
        added(tr!(
            "While a region can’t be reached, requests that need it fail."
        ))
    } else {
        String::new()
    };
    tr!("A write waits for {write_copies}, and a read for {read_copies}. {sentence}{next_sentence}")
}

/// One leader: what a follower’s acknowledgement means.
pub fn ack_when_words(when: AckWhen) -> &'static str {
    match when {
        AckWhen::Received => {
            tr!(
                "A follower acknowledges a write before it is flushed to disk, as with PostgreSQL’s remote_write. If the machine crashes, the write can be lost there."
            )
        }
        AckWhen::Persisted => {
            tr!(
                "A follower acknowledges a write when it is on disk. Reads there may not show it yet."
            )
        }
        AckWhen::Applied => {
            tr!(
                "A follower acknowledges a write when its reads show it, as with PostgreSQL’s remote_apply."
            )
        }
    }
}

/// One leader: what a leader does before it answers a read.
pub fn leader_reads_words(reads: LeaderReads) -> &'static str {
    match reads {
        LeaderReads::Local => {
            tr!(
                "The leader answers without asking anybody. If it was replaced and does not know that yet, it returns old values."
            )
        }
        LeaderReads::Lease => {
            tr!(
                "The leader answers only while it has a lease from a majority. This is safe if the clocks are right."
            )
        }
        LeaderReads::Confirmed => {
            tr!(
                "Before each answer, a majority confirms that the leader still leads. That takes a round trip. If writes and elections need a majority too, the answer is never stale, as long as no disk is lost."
            )
        }
    }
}

/// One leader: what an acknowledgement mode means, in one or two sentences.
pub fn ack_words(ack: Ack, structure: &Structure) -> String {
    let followers = u64::from(structure.nodes.saturating_sub(1));
    let nodes = structure.nodes;
    match ack {
        Ack::Async => tr!("Only the leader has the write on its disk. That is fast, but if the leader fails before a follower has the write, an acknowledged write is lost.")
            .to_owned(),
        Ack::SemiSync { k, timeout_us } => tr!(
            "The leader and at least {followers} have the write on their disks. If that takes longer than {time}, the leader falls back to async until enough followers have caught up, as in MySQL. PostgreSQL does not fall back: it goes on waiting.",
            followers = followers_words(k),
            time = duration(timeout_us)
        ),
        Ack::Sync => match followers {
            0 => tr!("There is no follower to wait for: only the leader has the write.").to_owned(),
            1 => tr!("The leader and its only follower have the write on their disks. While the follower is down, no write is acknowledged.")
                .to_owned(),
            _ => {
                let all = match followers {
                    2 => tr!(context: "before “followers”", "both").to_owned(),
                    _ => trn!(context: "before “followers”", followers, "all {followers}", "all {followers}"),
                };
                tr!("The leader and {all} followers have the write on their disks. One dead follower stops all writes.")
            }
        },
        Ack::Quorum if followers == 0 => tr!("There is no follower to ask: only the leader has the write.").to_owned(),
        Ack::Quorum => {
            let majority = structure.majority();
            let spare = u64::from(nodes) - majority as u64;
            let survives = match spare {
                0 => tr!("While any of them is down, no write is acknowledged.").to_owned(),
                _ => trn!(
                    spare,
                    "Writes go on while {nodes_are} down. A leader elected by a majority has every acknowledged write, as long as no disk is lost.",
                    "Writes go on while {nodes_are} down. A leader elected by a majority has every acknowledged write, as long as no disk is lost.",
                    nodes_are = trn!(context: "in “while … down”", spare, "one node is", "up to {spare} nodes are")
                ),
            };
            trn!(
                nodes,
                "A majority has the write on disk: {majority} of {nodes} nodes, including the leader. {sentence}",
                "A majority has the write on disk: {majority} of {nodes} nodes, including the leader. {sentence}",
                sentence = survives
            )
        }
        Ack::Standbys { count: k, first, .. } => {
            let others_have_it = if first {
trn!(
                    k,
                    "the first connected standby on the list has it",
                    "the first {k} connected standbys on the list have it"
                )
} else {
trn!(
                    k,
                    "any one of the standbys on the list has it",
                    "any {k} of the standbys on the list have it"
                )
};
            tr!(
                "The leader has the write on its disk, and {others_have_it}, as in PostgreSQL’s synchronous_standby_names. It never falls back: if too few standbys are connected, no write is acknowledged. (In PostgreSQL the wait also ends if the query is cancelled or the primary restarts, and the write stays.)"
            )
        }
        Ack::InSync { min, timeout_us, unclean } => tr!(
            "Every member of the in-sync set has the write. A replica leaves the set if it is silent, or if it misses a write for {time}. It returns once it has caught up. With fewer than {members}, the leader refuses writes. {sentence}",
            time = duration(timeout_us),
            members = trn!(min, "{min} member", "{min} members"),
            sentence = if unclean {
tr!("If no member can be reached, another replica may lead, and acknowledged writes can be lost.")
} else {
tr!("Only members may lead, so no failover loses an acknowledged write.")
}
        ),
    }
}

fn followers_words(count: u8) -> String {
    trn!(count, "{count} follower", "{count} followers")
}

/// What a read policy means.
pub fn reads_words(policy: ReadPolicy, kind: ProtocolKind) -> String {
    use ProtocolKind::{Leaderless, MultiLeader, SingleLeader};
    let words = match (policy, kind) {
        (ReadPolicy::Leader, SingleLeader) => {
            tr!(
                "Every read goes to the leader. It returns the newest write that it may show, unless it was replaced and does not know that yet."
            )
        }
        (ReadPolicy::Leader, MultiLeader) => {
            tr!(
                "Every read goes to the leader of the client’s own region. Writes of other leaders may not have arrived yet."
            )
        }
        (ReadPolicy::Any, SingleLeader) => {
            tr!(
                "Each read goes to a random replica, which may be the leader. Followers lag. So clients may miss their own writes, and may go back in time."
            )
        }
        (ReadPolicy::Any, MultiLeader) => {
            tr!(
                "Each read goes to a random replica in any region. So clients may miss their own writes, and may go back in time."
            )
        }
        (ReadPolicy::Sticky, MultiLeader) => {
            return sentences(&[
                tr!("Each client reads and writes at one leader until that stops answering."),
                tr!("So it sees its own writes, but may miss those of others."),
                tr!("A client that only reads stays with any one replica."),
            ]);
        }
        (ReadPolicy::Sticky, SingleLeader) => {
            tr!(
                "Each client reads from one replica until that stops answering. The replica may be behind, so clients may miss their own writes. But they don’t go back in time, unless a failover discards what they saw."
            )
        }
        (ReadPolicy::Nearest, SingleLeader | MultiLeader) => {
            tr!(
                "Each read goes to the nearest replica, until that stops answering. That is fast, but the replica may be behind, so clients may miss their own writes."
            )
        }
        (ReadPolicy::LeaderAfterWrite { window_us }, SingleLeader | MultiLeader) => {
            return tr!(
                "For {time} after its own write, a client reads from the leader, and otherwise from any replica. So it sees its own writes if followers lag less than that. Other clients’ writes may be missing.",
                time = duration(window_us)
            );
        }
        (ReadPolicy::SessionToken { wait_us }, SingleLeader | MultiLeader) => {
            return tr!(
                "Each client has a token: the last entry that it wrote or saw. A replica answers only if its log reaches that entry. It waits up to {time} for the entry, and then the leader is asked.",
                time = duration(wait_us)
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
            return tr!(
                "Replicas report their lag every {time}. A read goes to a replica whose lag is within the read’s budget, or else to the leader. Nobody reads from a replica that is more than {much_time} behind, until it is below {less_time} again.",
                time = duration(report_us),
                much_time = duration(evict_us),
                less_time = duration(return_us)
            );
        }
        (ReadPolicy::Sticky, Leaderless) => {
            tr!(
                "Each client uses one coordinator until that stops answering. The quorum setting decides which copies must answer."
            )
        }
        (ReadPolicy::Nearest, Leaderless) => {
            tr!(
                "Each client goes to the nearest coordinator. The quorum setting decides which copies must answer."
            )
        }
        (_, Leaderless) => {
            tr!(
                "Each request goes to a random coordinator. The quorum setting decides which copies must answer."
            )
        }
    };
    words.to_owned()
}

/// "From now on reads go to the leader."
pub fn changed(moment: &Moment<'_>, script: u16) -> String {
    let scenario = moment.run.scenario();
    let mut entries = scenario.script.iter();
    let place = entries.position(|scripted| scripted.entry == script);
    let changes = place.map_or_else(Vec::new, |place| set_by(scenario, place));
    if changes.is_empty() {
        tr!("The settings change.").to_owned()
    } else {
        tr!("From now on {changes}.", changes = listed(&changes))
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

/// An English constant in the language in use, with an amount in the place of `{}`.
/// The amount is in the unit's [steps](Unit::steps).
pub fn with_amount(text: &str, unit: Unit, steps: u64) -> String {
    let amount = match unit {
        Unit::Ms => duration(steps * 1000),
        Unit::Percent => format!("{} %", decimal(steps, unit.steps())),
        Unit::Entries => {
            trn!(context: "of a log", steps, "{count} entry", "{count} entries", count = steps)
        }
        _ => steps.to_string(),
    };
    tr_with(text, &[("", &amount)])
}

/// A sentence for each change. Both sides have their settings, and the document that these were read from.
pub fn differences(before: (&Settings, &Json), after: (&Settings, &Json)) -> Vec<String> {
    let mut changes = across_fields(before.0, after.0);
    let [was, is] = [before.1, after.1].map(|document| {
        let list = fields::NOT_APPLYING
            .written(document)
            .and_then(Json::as_array);
        Vec::from_iter(list.into_iter().flatten().filter_map(Json::as_str))
    });
    changes.extend(
        is.iter()
            .filter(|who| !was.contains(who))
            .map(|who| tr!("{who} stops applying")),
    );
    changes.extend(
        was.iter()
            .filter(|who| !is.contains(who))
            .map(|who| tr!("{who} applies again")),
    );
    for (field, texts) in fields::changes() {
        let value = field.steps(after.1);
        if value == field.steps(before.1) {
            continue;
        }
        let place = match field.form {
            FieldForm::Flag | FieldForm::Choice(_) => value.unwrap_or(0) as usize,
            _ => usize::from(value.is_none()),
        };
        let sentence = texts.get(place);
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
        tr!("“done” waits for {whom}", whom = ack_name(after.ack)),
    );
    note(
        before.reads != after.reads,
        tr!("reads go to {whom}", whom = reads_name(after.reads)),
    );
    note(before.w != after.w, format!("W = {}", after.w));
    note(before.r != after.r, format!("R = {}", after.r));
    note(
        before.write_quorum != after.write_quorum,
        tr!(
            "a write waits for {whom}",
            whom = quorum_scope_words(after.write_quorum, after.w)
        ),
    );
    note(
        before.read_quorum != after.read_quorum,
        tr!(
            "a read waits for {whom}",
            whom = quorum_scope_words(after.read_quorum, after.r)
        ),
    );
    let (one, other) = (&before.network, &after.network);
    let median_us = |delay: &Delay| match *delay {
        Delay::LogNormal { median_ms: ms, .. } | Delay::Constant { ms } => {
            Some((ms * 1000.0).round() as u64)
        }
        _ => None,
    };
    let new_lag_us =
        median_us(&other.replication).filter(|us| median_us(&one.replication) != Some(*us));
    note(
        new_lag_us.is_some(),
        tr!(
            "the replication lag is {time}",
            time = duration(new_lag_us.unwrap_or(0))
        ),
    );
    let delays = [
        (
            new_lag_us.is_none()
                && (&one.replication, one.lag.spikes) != (&other.replication, other.lag.spikes),
            tr!("the replication lag"),
        ),
        (one.peer != other.peer, tr!("the delay between replicas")),
        (one.client != other.client, tr!("the delay of clients")),
        (
            (&one.w, &one.a, &one.r, &one.s) != (&other.w, &other.a, &other.r, &other.s)
                && one.replication == other.replication,
            tr!("the delay of copies"),
        ),
    ];
    let slower: Vec<&str> = delays
        .iter()
        .filter_map(|(changed, who)| changed.then_some(*who))
        .collect();
    note(
        !slower.is_empty(),
        tr!(
            "there is a new value for {delays}",
            delays = listed(&slower)
        ),
    );
    note(
        before.failure_timeout_us != after.failure_timeout_us
            && before.fencing == after.fencing
            // Among many leaders, the timeout grows with the distances by itself.
            && before.network == after.network,
        tr!(
            "a leader is replaced after {time} of silence",
            time = duration(after.failure_timeout_us)
        ),
    );
    note(
        before.rates != after.rates,
        tr!("the clients work at a new rate").to_owned(),
    );
    let visible = match after.visible {
        Visible::OnAppend => tr!("replicas show a write as soon as they have it"),
        Visible::OnAck => tr!("the leader shows a write only when it can say “done”"),
        Visible::OnCommit => tr!("replicas show a write only when a majority has it"),
    };
    note(
        // It follows from how "done" is said.
        before.visible != after.visible && before.ack == after.ack,
        visible.to_owned(),
    );
    let fencing = match after.fencing {
        Some(fencing) => tr!(
            "leaders hold leases of {time}",
            time = duration(fencing.lease_us)
        ),
        None => tr!("leaders hold no leases").to_owned(),
    };
    note(before.fencing != after.fencing, fencing);
    note(
        before.upgraded != after.upgraded,
        tr!("other replicas have the other storage version").to_owned(),
    );
    let backups = match after.backups {
        None => tr!("no backups are made").to_owned(),
        Some(backups) if backups.failing => tr!("backups fail, and nobody is told").to_owned(),
        Some(backups) => tr!(
            "a backup is made every {time}",
            time = duration(backups.every_us)
        ),
    };
    note(before.backups != after.backups, backups);
    note(
        before.paths != after.paths,
        tr!("the kinds of reads have new budgets").to_owned(),
    );
    note(
        before.network.distances_us != after.network.distances_us,
        tr!("the regions have new distances").to_owned(),
    );
    changes
}

/// Short: "async", "a majority".
pub fn ack_name(ack: Ack) -> String {
    match ack {
        Ack::Async => tr!("the leader alone").to_owned(),
        Ack::SemiSync { k, .. } => {
            tr!("the leader and {followers}", followers = followers_words(k))
        }
        Ack::Sync => tr!("every follower").to_owned(),
        Ack::Quorum => tr!("a majority").to_owned(),
        Ack::Standbys { count, first, .. } => {
            if first {
                trn!(
                    count,
                    "the leader and the first {count} of its standbys",
                    "the leader and the first {count} of its standbys"
                )
            } else {
                trn!(
                    count,
                    "the leader and any {count} of its standbys",
                    "the leader and any {count} of its standbys"
                )
            }
        }
        Ack::InSync { min, .. } => tr!("every member of the in-sync set, at least {min}"),
    }
}

pub fn reads_name(policy: ReadPolicy) -> &'static str {
    match policy {
        ReadPolicy::Leader => tr!("the leader"),
        ReadPolicy::Any => tr!("any replica"),
        ReadPolicy::Sticky => tr!("the same replica each time, for each client"),
        ReadPolicy::Nearest => tr!("the nearest replica"),
        ReadPolicy::LeaderAfterWrite { .. } => {
            tr!("the leader after one’s own write, else to any replica")
        }
        ReadPolicy::SessionToken { .. } => tr!("any replica that has reached the token’s position"),
        ReadPolicy::LagBudget { .. } => tr!("any replica within the budget"),
    }
}
