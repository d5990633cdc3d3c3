//! The schema of the fields that are not settings: clients, script, captions, limits, and the entries of lists.
//!
//! The doc comments become the reference manual and the JSON Schema. `NAME = "/pointer" { … }` also defines a constant with the
//! object's field names. The readers in `read/` are written by hand, because names and numbers in these fields refer to one
//! another. A test compares the names, limits and defaults here with what those readers accept.
//!
//! A field reads `"name": form`, where the form gives the JSON type and its limits: `Text(min, max)` counts characters, and
//! `List(min, max, item)` entries. `Named` computes the allowed names, and `Like` copies the form of another field. In a pointer,
//! `N` stands for any index. A *promise* is a consistency guarantee.

use super::declaration::*;
use super::field::FieldForm::{
    Any, Choice, Either, Flag, Like, List, Map, Named, Null, Object, Text, Whole,
};
use crate::primitives::names::MessageKind;
use crate::primitives::promise::Promise;
use crate::scenario::read::{self, shown_as, systems};

const INTEGER: FieldForm = Whole(-(limits::INTEGER_MAX as f64), limits::INTEGER_MAX as f64);
const TEXT: FieldForm = Text(0, limits::TEXT_CHARS);
const ITEMS: FieldForm = List(0, limits::ITEMS, &NAME);
const VALUE: FieldForm = Either(&[INTEGER, TEXT, Null, ITEMS]);
const CAPTION: FieldForm = Text(1, limits::SAY_CHARS);
const POINTER: FieldForm = Text(1, limits::POINTER_CHARS);
/// A node, client or region. A follower is named after its region, as in "us-east 11", which takes up to 3 more characters.
const ENDPOINT: FieldForm = Text(1, limits::NAME_CHARS + 3);
const ENDPOINTS: FieldForm = Either(&[ENDPOINT, List(1, limits::PLACES, &ENDPOINT)]);
const PROMISES: FieldForm = List(
    0,
    Promise::ALL.len(),
    &Named(|| {
        Promise::all()
            .map(|promise| promise.name().to_owned())
            .collect()
    }),
);
const STANDARD_PROMISES: FieldForm = List(
    0,
    Promise::STANDARD.len(),
    &Named(|| {
        Promise::STANDARD
            .map(|promise| promise.name().to_owned())
            .into()
    }),
);
/// A clock skew, or an extra delay.
const BY_MS: FieldForm = Either(&[
    Whole(-limits::SKEW_MS as f64, limits::SKEW_MS as f64),
    FieldForm::Number(0.0, *limits::LAG_MS.end()),
]);
const POLICY: FieldForm = super::READ_POLICY.field.form;
const MESSAGE: FieldForm = Named(|| names(&MessageKind::NAMED));

fn names<T>(named: &[(&str, T)]) -> Vec<String> {
    named.iter().map(|(name, _)| (*name).to_owned()).collect()
}

objects! {
    ROOT = "" {
        /// Format version.
        "version": uint(limits::VERSION..=limits::VERSION).required();
        /// Title.
        "title": form(Text(1, limits::TITLE_CHARS)).required();
        /// Description.
        "story": form(Text(0, limits::STORY_CHARS)), default: "empty";
        /// Gallery heading.
        "chapter": form(NAME), default: "none";
        /// Random seed.
        "seed": uint(0..=limits::INTEGER_MAX).default_to(1);
        /// Language tag, such as `pt-BR`. The web app uses it unless the user chose another language.
        "language": form(NAME), default: "English";
        /// A [real system's settings](#preset).
        "preset": form(Named(systems::names)), default: "none";
        /// Replica [regions](#regions).
        "regions": list(limits::REGIONS, &Object), default: "none";
        /// [Replication protocol](#protocol).
        "protocol": object(), default: "required without `preset`";
        /// [Delays and losses](#network).
        "network": object(), default: "its defaults";
        /// [Read routing](#reads).
        "reads": object(), default: "its defaults";
        /// [Write routing](#writes).
        "writes": object().only(MULTI_LEADER), default: "`local`";
        /// [Backup schedule](#backups).
        "backups": object().nullable(), default: "no backups";
        /// [How keys are drawn](#shown_as).
        "shown_as": form(Map(&Named(|| names(&shown_as::NAMED)))), default: "`text`";
        /// Each key's [initial value](#pinned-figures); a list for a set.
        "start": form(Map(&VALUE)), default: "nothing";
        /// Show [vector clocks](#vector-clocks) in the diagram. Display only.
        "show_clocks": flag(false);
        /// Draw each replica's log, with epochs after a failover. Display only.
        "show_logs": flag(false), default: "after a Raft election";
        /// Open as this [playground](../playground.md) scene, with modes and sliders. Display only.
        "playground": form(Named(|| names(&read::playground::PlaygroundScene::NAMED))), default: "a story";
        /// [Client workloads](#clients).
        "clients": list(limits::CLIENTS, &Object).required();
        /// [Scheduled faults and actions](#script).
        "script": list(0..=limits::SCRIPT, &Object), default: "empty";
        /// [Arrival times of individual messages](#deliveries).
        "deliveries": list(0..=limits::DELIVERIES, &Object), default: "none";
        /// [Run limits](#limits).
        "limits": object(), default: "its defaults";
        /// JSON pointers to the settings that the web app shows expanded.
        "knobs": list(0..=limits::KNOBS, &POINTER), default: "none";
        /// [Captions](#narration).
        "narration": list(0..=limits::NARRATION, &Object), default: "none";
        /// [Promises](promises.md) (consistency guarantees) to check besides the twelve standard ones.
        "watch": form(PROMISES), default: "`writes_resume` with a `pool`, `no_stale_refill` with a write of `saw`";
        /// [Expected verdicts](#expect).
        "expect": object(), default: "none";
        /// [Exercise goal](#goal).
        "goal": object().nullable(), default: "no exercise";
        /// [A promise for players to break](#puzzle).
        "puzzle": object().nullable(), default: "no puzzle";
        /// JSON Schema URL or path, used only by editors.
        "$schema": form(Any), default: "none";
    }

    REGION = "/regions/N" {
        /// Unique name; not `leader`, `all` or a node's name.
        "name": form(NAME).required();
        /// Replica count; at most 12 across all regions.
        "nodes": uint(limits::NODES).default_to(1);
    }

    "/protocol/legs" {
        /// Delay distribution of the write request, from coordinator to replica.
        "w": object(), default: "median `replication_lag_ms`, with `jitter`";
        /// Write acknowledgement delay.
        "a": form(Like("/protocol/legs/w")), default: "median `peer_ms`, with `jitter`";
        /// Read request delay.
        "r": form(Like("/protocol/legs/w")), default: "median `peer_ms`, with `jitter`";
        /// Read response delay.
        "s": form(Like("/protocol/legs/w")), default: "median `peer_ms`, with `jitter`";
    }

    "/protocol/legs/w" {
        /// Constant delay.
        "constant_ms": float_ms(limits::DELAY_MS);
        /// Distribution: exponential.
        "exponential": object();
        /// Distribution: log-normal.
        "lognormal": object();
        /// Distribution: P(X > x) = (min / x)^alpha.
        "pareto": object();
        /// Weighted mixture of distributions. Cannot be nested.
        "mix": list(limits::MIX, &Object);
    }

    "/protocol/legs/w/exponential" {
        /// Mean delay.
        "mean_ms": float_ms(limits::DELAY_MS).required();
    }

    "/protocol/legs/w/lognormal" {
        /// Median delay.
        "median_ms": float_ms(limits::DELAY_MS).required();
        /// 99th percentile as a multiple of the median.
        "p99_over_p50": number(limits::JITTER).required();
    }

    "/protocol/legs/w/pareto" {
        /// Minimum delay.
        "min_ms": float_ms(limits::DELAY_MS).required();
        /// Tail exponent.
        "alpha": number(limits::ALPHA).required();
    }

    "/protocol/legs/w/mix/N" {
        /// Relative weight.
        "weight": number(limits::WEIGHT).required();
        /// Its distribution.
        "constant_ms": form(Like("/protocol/legs/w/constant_ms"));
        /// Its distribution.
        "exponential": form(Like("/protocol/legs/w/exponential"));
        /// Its distribution.
        "lognormal": form(Like("/protocol/legs/w/lognormal"));
        /// Its distribution.
        "pareto": form(Like("/protocol/legs/w/pareto"));
    }

    DISTANCE = "/network/distances/N" {
        /// Two different regions.
        "between": list(2..=2, &NAME).required();
        /// One-way delay, in either direction.
        "ms": float_ms(limits::LAG_MS).required();
    }

    PATH = "/reads/paths/N" {
        /// Unique name.
        "name": form(NAME).required();
        /// Maximum staleness. With 0, only the leader answers.
        "max_ms": ms(limits::TIME_MS).nullable(), default: "this or `max_entries`";
        /// Maximum staleness in log entries.
        "max_entries": uint(limits::ENTRIES).nullable(), default: "this or `max_ms`";
    }

    CLIENT = "/clients/N" {
        /// Unique name. With regions, not `leader`, `all`, or a node's or region's name. Without regions, a script
        /// can't use a name that a client shares with a node.
        "name": form(NAME).required();
        /// Sequential [steps](#clientsndoes).
        "does": list(0..=limits::STEPS, &Object), default: "this or `random`";
        /// [Random workload](#clientsnrandom).
        "random": object(), default: "this or `does`";
        /// Region name.
        "region": form(NAME), default: "the first";
        /// [Read policy override](#own-routing).
        "read_policy": form(POLICY), default: "`/reads/policy`";
        /// [Connection pool](#clientsnpool).
        "pool": object().only(SINGLE_LEADER), default: "it follows the leader";
    }

    POOL = "/clients/N/pool" {
        /// Reconnect after a rejected request.
        "reconnect_on_refusal": flag(false);
        /// Maximum connection age.
        "lifetime_ms": ms(limits::RUN_MS).nullable(), default: "for ever";
    }

    STEP = "/clients/N/does/N" {
        /// Delay after the previous step ends, or the run starts. With `after`, the hand-over's latency.
        "wait_ms": ms(limits::TIME_MS).default_to(0);
        /// Wait for another client's [hand-over](#clientsndoesnafter).
        "after": object(), default: "none";
        /// Condition for running the step.
        "when": object(), default: "always";
        /// Display name.
        "as": form(NAME), default: "none";
        /// Sets one key. A list is a whole set.
        "write": form(Map(&Either(&[INTEGER, TEXT, Null, ITEMS, Object])));
        /// Adds to one key.
        "add": form(Map(&INTEGER));
        /// Inserts an item into one set. At most 32 distinct items per scenario.
        "insert": form(Map(&NAME));
        /// Removes an item from one set.
        "remove": form(Map(&NAME));
        /// Reads distinct keys.
        "read": list(1..=limits::KEYS, &NAME);
        /// W of this write, in any region. At most `copies`.
        "w": uint(limits::NODES).only(LEADERLESS), default: "that of `protocol`";
        /// R of this read, in any region. At most `copies`.
        "r": uint(limits::NODES).only(LEADERLESS), default: "that of `protocol`";
        /// A name in `/reads/paths`.
        "path": form(NAME), default: "the first";
        /// [Read policy override](#own-routing).
        "read_policy": form(POLICY), default: "that of its client";
        /// Skip the write if the log already has this key. Steps sharing a key must be the same write.
        "idempotency_key": form(NAME).only(SINGLE_LEADER), default: "none";
        /// Distinct [replicas to read from](#pinned-figures). Only one, unless leaderless.
        "ask": list(1..=*limits::NODES.end() as usize, &ENDPOINT), default: "as the settings say";
        /// [Replica that receives the request](#pinned-figures). If leaderless, requires `"coordinator": "node"`.
        "via": form(ENDPOINT), default: "as the settings say";
        /// Caption shown when the step ends.
        "say": form(CAPTION).nullable(), default: "none";
    }

    "/clients/N/does/N/write/KEY" {
        /// A function that a `statement` stream evaluates on each replica.
        "call": form(Choice(&["NOW()", "RAND()", "UUID()", "NEXT_ID()"])).only(SINGLE_LEADER), default: "this or `saw`";
        /// [Store the value](#refills) that this client read from this key in an earlier step. Not in the script.
        "saw": form(NAME), default: "this or `call`";
        /// Multiplier for the `saw` value.
        "times": form(INTEGER), default: "1";
        /// Added to the `saw` value after multiplying.
        "plus": form(INTEGER), default: "0";
    }

    AFTER = "/clients/N/does/N/after" {
        /// Sending client, which must have steps.
        "client": form(NAME).required();
        /// Its step: an `as` name or zero-based index.
        "step": form(Either(&[NAME, Whole(0.0, (limits::STEPS - 1) as f64)])), default: "its last";
        /// Pass on the session token, for `session_token` reads.
        "token": flag(false).only(SINGLE_LEADER);
    }

    ONCE = "/script/N/once" {
        /// Client to wait for.
        "client": form(NAME).required();
        /// Zero-based operation index.
        "step": uint(0..=limits::STEPS as u64 - 1).default_to(0);
        /// `step` indexes the client's script entries, in start order, instead of its steps.
        "scripted": flag(false);
        /// Wait for the operation's start instead of its end.
        "begun": flag(false);
        /// Additional delay in microseconds.
        "wait_us": uint(0..=*limits::TIME_MS.end() * 1000).default_to(0);
    }

    WHEN = "/clients/N/does/N/when" {
        /// By key, the value that the client last read; `null` for none, a list for a set.
        "saw": form(Map(&VALUE)), default: "needed unless `unanswered` is `true`";
        /// The client's last step timed out.
        "unanswered": flag(false);
    }

    RANDOM = "/clients/N/random" {
        /// Writes per second.
        "writes_per_s": number(limits::RATE_PER_S).default_to(0);
        /// Reads per second.
        "reads_per_s": number(limits::RATE_PER_S).default_to(0);
        /// Distinct keys.
        "keys": list(1..=limits::KEYS, &NAME).required();
        /// `write` stores the write's number; `add` adds 1; `items` inserts or removes an item.
        "changes": one_of!["write" => (), "add" => (), "items" => (); default "write"];
        /// Items for `"changes": "items"`. Some client must name one; writes draw from all the scenario's items.
        "items": list(1..=limits::ITEMS, &NAME), default: "none";
    }

    SCRIPT_ENTRY = "/script/N" {
        /// Time.
        "at_ms": ms(limits::TIME_MS), default: "this or `at_us`";
        /// Time in microseconds.
        "at_us": uint(0..=*limits::TIME_MS.end() * 1000), default: "this or `at_ms`";
        /// Recorded by the web app, which removes it if you act at an earlier time.
        "by_hand": flag(false);
        /// Action: crash a node or `leader`.
        "crash": form(ENDPOINT);
        /// Action: restart a node from disk. `leader` is the node last stopped under that name.
        "restart": form(ENDPOINT);
        /// Action: suspend a node or `leader`. Its disk keeps working.
        "pause": form(ENDPOINT);
        /// Action: resume a node (named as for `restart`) and deliver its queued messages.
        "resume": form(ENDPOINT);
        /// Action: offset the clock of a replica or `leader`.
        "skew": form(ENDPOINT);
        /// Action: cut these endpoints' links. Messages in flight still arrive.
        "cut": form(ENDPOINTS);
        /// Action: restore these endpoints' links, or `all`, in both directions.
        "heal": form(ENDPOINTS);
        /// Action: slow these endpoints' links in both directions.
        "slow": form(ENDPOINTS);
        /// Action: drop one message in flight.
        "drop": object();
        /// Action: delay one message in flight, and those behind it in its stream.
        "delay": form(Like("/script/N/drop"));
        /// Action: restore a replica, `leader` or `all` from backup, and restart. If nobody leads, `leader` is as for
        /// `restart`.
        "restore": form(ENDPOINT);
        /// Action: lossless switchover of all partitions to this replica. The leader stops accepting writes while the
        /// replica catches up, and resumes if that exceeds `failure_timeout_ms`.
        "promote": form(ENDPOINT).only(SINGLE_LEADER);
        /// Action: change settings. Maps JSON pointers to values.
        "set": form(Map(&Any));
        /// Action: this client runs one `write`, `add`, `insert`, `remove` or `read` as soon as it is idle.
        "client": form(NAME);
        /// `crash`: also lose the disk.
        "lose_disk": flag(false);
        /// `crash`: maximum random delay, drawn per seed.
        "within_ms": ms(limits::TIME_MS).default_to(0);
        /// `crash`, `cut`: drop messages in flight from that node, or on those links.
        "drops_messages": flag(false);
        /// `crash`, `cut`: clients notice immediately, and avoid the nodes that they can't reach until the restart or the heal.
        "tells_clients": flag(false);
        /// `client`: it also asks all replicas who leads. Its later operations use the newest leader that they name.
        "finds_leader": flag(false);
        /// From its time on, the entry [waits for an operation](#scriptnonce).
        "once": object(), default: "none";
        /// `skew`: clock offset, in whole ms. `slow`, `delay`: extra delay in ms.
        "by_ms": form(BY_MS), default: "required for these actions";
        /// `cut`, `slow`, `heal`: the other end; not with `"heal": "all"`.
        "from": form(ENDPOINTS), default: "all others";
        /// `cut`: only the direction from `cut` to `from`.
        "one_way": flag(false);
        /// `restore`: recovery target, no later than the entry.
        "as_of_ms": ms(limits::TIME_MS), default: "the newest backup";
        /// `promote`: skip catching up. The old leader accepts writes until notified. With majority elections, the
        /// replica only requests votes.
        "forced": flag(false);
        /// `client`: as in a step.
        "write": form(Like("/clients/N/does/N/write"));
        /// `client`: as in a step.
        "add": form(Like("/clients/N/does/N/add"));
        /// `client`: as in a step.
        "insert": form(Like("/clients/N/does/N/insert"));
        /// `client`: as in a step.
        "remove": form(Like("/clients/N/does/N/remove"));
        /// `client`: as in a step.
        "read": form(Like("/clients/N/does/N/read"));
        /// `client`: as in a step.
        "w": form(Like("/clients/N/does/N/w"));
        /// `client`: as in a step.
        "r": form(Like("/clients/N/does/N/r"));
        /// `client`: as in a step.
        "path": form(Like("/clients/N/does/N/path"));
        /// `client`: as in a step, but not `lag_budget`.
        "read_policy": form(Like("/clients/N/does/N/read_policy"));
        /// `client`: as in a step.
        "idempotency_key": form(Like("/clients/N/does/N/idempotency_key"));
        /// `client`: as in a step.
        "ask": form(Like("/clients/N/does/N/ask"));
        /// `client`: as in a step.
        "via": form(Like("/clients/N/does/N/via"));
        /// Caption shown at the entry's time or, with `client`, when the operation ends. Needs no action.
        "say": form(CAPTION).nullable(), default: "none";
    }

    ON_THE_WIRE = "/script/N/drop" {
        /// Sending endpoints.
        "from": form(ENDPOINTS).required();
        /// Receiving endpoints.
        "to": form(ENDPOINTS).required();
        /// Message type.
        "message": form(MESSAGE), default: "any";
        /// Position among those in flight, oldest first. If there are fewer, nothing happens.
        "number": uint(limits::IN_FLIGHT).default_to(1);
    }

    DELIVERY = "/deliveries/N" {
        /// Message type.
        "message": form(MESSAGE).required();
        /// Sending node or client.
        "from": form(ENDPOINT).required();
        /// Receiving node or client.
        "to": form(ENDPOINT).required();
        /// Position among messages with this type, sender and receiver.
        "number": uint(limits::RECORDS).default_to(1);
        /// Arrival time. A message sent later arrives instantly.
        "at_ms": ms(limits::TIME_MS), default: "one of these three";
        /// Arrival time in microseconds.
        "at_us": uint(0..=*limits::TIME_MS.end() * 1000), default: "one of these three";
        /// Drop the message. Must be `true`.
        "lost": form(FieldForm::Flag), default: "one of these three";
    }

    LIMITS = "/limits" {
        /// Maximum simulated time. Later script entries or steps cause a warning.
        "time_ms": ms(limits::RUN_MS).default_to(10_000);
        /// Maximum trace records.
        "records": uint(limits::RECORDS).default_to(500_000);
        /// Maximum client operations. At most 60000 with `multi_leader` or `dotted`.
        "operations": uint(limits::OPERATIONS), default: "the maximum";
        /// Maximum messages in flight.
        "in_flight": uint(limits::IN_FLIGHT).default_to(*limits::IN_FLIGHT.end() as u32);
    }

    NARRATION = "/narration/N" {
        /// Triggering event.
        "on": form(Named(read::narration_events)).required();
        /// Caption. The first sentence becomes the headline, so keep it short.
        "say": form(CAPTION).required();
    }

    "/expect" {
        /// Promises that must break.
        "broken": form(PROMISES), default: "none";
        /// Promises that must be tested and kept.
        "kept": form(PROMISES), default: "none";
    }

    PUZZLE = "/puzzle" {
        /// Promise to break. `explore` must support it.
        "break": form(Named(|| Promise::all().map(|promise| promise.name().to_owned()).collect())).required();
        /// Crashes allowed. A replica can restart at any later time.
        "crashes": uint(limits::PUZZLE_FAULTS).default_to(0);
        /// Cuts of a log stream allowed; each drops its first message. Other messages can simply be left undelivered.
        "cuts": uint(limits::PUZZLE_FAULTS).default_to(0);
        /// Elections allowed. With `crashes`, only after a crash.
        "elections": uint(limits::PUZZLE_FAULTS).default_to(0);
        /// Explanation shown once solved.
        "why": form(Text(0, limits::TITLE_CHARS)), default: "empty";
        /// Choices offered after “It can’t be done”, in order.
        "reasons": list(limits::PUZZLE_REASONS, &Object).nullable(), default: "none";
    }

    PUZZLE_REASON = "/puzzle/reasons/N" {
        /// A reason why it can’t be done.
        "say": form(Text(1, limits::TITLE_CHARS)).required();
        /// Why this reason is wrong. At most one reason may omit it.
        "but": form(Text(1, limits::TITLE_CHARS)), default: "none (the correct reason)";
    }

    GOAL = "/goal" {
        /// Distinct promises to keep in every run, and test in at least one.
        "keep": form(STANDARD_PROMISES), default: "none";
        /// Maximum reads that miss an acknowledged write, over all runs.
        "stale_reads": uint(0..=u32::MAX as u64).nullable(), default: "ignored";
        /// Number of runs, starting at seed 0.
        "seeds": uint(limits::GOAL_SEEDS).default_to(50);
        /// JSON pointers to integer settings to minimise: lowering any by one must miss the goal.
        "least": list(0..=limits::LEAST, &POINTER), default: "none";
        /// [Settings that students may not change](#locked-settings).
        "locked": form(Either(&[Flag, List(0, limits::KNOBS, &POINTER)])), default: "nothing";
        /// A solution, as JSON pointers and values. Visible to students.
        "answer": form(Map(&Any)), default: "`check` finds some";
    }
}
