//! The keywords of the text form, and the tables of settings that they stand for.
//!
//! The *text form* describes a scenario in sentences such as "Alice writes x = 1 reaching Oslo" and "Oslo crashes".

use replication::promise::Promise;
use text::suggestion::edit_distance;

use super::System::{self, Chain, Leaderless, ManyLeaders, OneLeader};
use super::WriteKind;

/// All spellings of one keyword. The first is canonical: completion offers it, and generated lines use it.
pub(crate) type Keyword = &'static [&'static str];

pub(crate) fn canonical(keyword: Keyword) -> &'static str {
    keyword[0]
}

pub(crate) const WRITES: Keyword = &["writes", "write", "sets", "puts"];
/// The verbs after which the key comes first: "sets x to 1".
pub(crate) const SETS: Keyword = &["sets", "updates", "changes"];
pub(crate) const INCREMENTS: Keyword = &["increments", "increases"];
pub(crate) const DECREMENTS: Keyword = &["decrements", "decreases"];
pub(crate) const ADDS: Keyword = &["adds", "add", "inserts"];
pub(crate) const REMOVES: Keyword = &["removes", "remove", "subtracts"];
pub(crate) const DELETES: Keyword = &["deletes", "delete"];
pub(crate) const READS: Keyword = &["reads", "read"];
pub(crate) const ASKS: Keyword = &["asks"];
pub(crate) const CRASHES: Keyword = &["crashes", "fails", "goes down", "is down"];
pub(crate) const RESTARTS: Keyword = &[
    "restarts",
    "recovers",
    "comes back",
    "comes back up",
    "is back",
];
pub(crate) const PAUSES: Keyword = &["pauses", "is paused"];
pub(crate) const RESUMES: Keyword = &["resumes", "wakes up"];
pub(crate) const STOPS_APPLYING: Keyword = &["stops applying"];
pub(crate) const APPLIES_AGAIN: Keyword = &["applies again", "is repaired"];
pub(crate) const TAKES_OVER: Keyword = &[
    "takes over",
    "takes over as leader",
    "becomes leader",
    "becomes the leader",
    "becomes the new leader",
    "is promoted",
    "is elected",
    "is elected leader",
];
pub(crate) const LOSES_DISK: Keyword = &["loses its disk"];
pub(crate) const SLOW_CLOCK: Keyword = &["has a slow clock"];
pub(crate) const FAST_CLOCK: Keyword = &["has a fast clock"];
pub(crate) const HAS: Keyword = &["has", "holds"];
pub(crate) const REACHES: Keyword = &["reaches", "arrives at"];
pub(crate) const NEVER_REACHES: Keyword = &["never reaches", "does not reach", "doesn't reach"];
pub(crate) const LOST_ON_THE_WAY: Keyword = &["is lost on the way to", "is lost on its way to"];
pub(crate) const TIMES_OUT: Keyword = &["times out", "gives up"];
/// The plural forms, for use after several names.
pub(crate) const CRASH: Keyword = &["crash", "fail", "go down"];
pub(crate) const RESTART: Keyword = &["restart", "recover", "come back"];
pub(crate) const HAVE: Keyword = &["have", "hold"];

pub(crate) const VERBS: &[Keyword] = &[
    WRITES,
    ADDS,
    REMOVES,
    DELETES,
    READS,
    ASKS,
    CRASHES,
    RESTARTS,
    PAUSES,
    RESUMES,
    STOPS_APPLYING,
    APPLIES_AGAIN,
    TAKES_OVER,
    LOSES_DISK,
    HAS,
    REACHES,
    NEVER_REACHES,
];

pub(crate) const REACHING: Keyword = &["reaching", "which reaches", "reaches"];
pub(crate) const FROM: Keyword = &["from", "asking", "|"];
pub(crate) const VIA: Keyword = &["via", "at", "to", "through", "on"];
pub(crate) const GETS: Keyword = &[
    "gets", "getting", "get", "sees", "returns", "is told", "->", "→",
];
pub(crate) const WITH_ID: Keyword = &["with id"];
pub(crate) const WITH_W: Keyword = &["with w"];
pub(crate) const WITH_R: Keyword = &["with r"];
pub(crate) const AFTER: Keyword = &["after hearing from"];
pub(crate) const FOLLOWERS: Keyword = &["followers", "follower", "backups", "backup"];
pub(crate) const ARRIVES: Keyword = &["arrives"];
pub(crate) const IS_LOST: Keyword = &["is lost"];
pub(crate) const AND: Keyword = &["and"];

pub(crate) const CUT: Keyword = &["cut", "partition"];
pub(crate) const CUT_OFF: Keyword = &["is cut off", "are cut off", "goes offline", "is offline"];
pub(crate) const ONLINE: Keyword = &["comes back online", "goes online", "reconnects"];
pub(crate) const LINK: Keyword = &["the link", "the links", "the connection"];
pub(crate) const ONE_WAY: Keyword = &["one way", "in one direction"];
pub(crate) const WAITING_FOR: Keyword = &["waiting for", "waits for"];
pub(crate) const PRESET: Keyword = &["preset"];
pub(crate) const START: Keyword = &["start", "initially", "start with"];
pub(crate) const REGION: Keyword = &["region"];
pub(crate) const PUZZLE: Keyword = &["puzzle break", "goal break", "puzzle"];
pub(crate) const BROKEN: Keyword = &["broken", "not", "violated"];
pub(crate) const KEPT: Keyword = &["kept", "holds"];

/// Words that the parser ignores at the beginning or the end of a line, before a verb, and before `gets`.
#[rustfmt::skip]
pub(crate) const FILLERS: Keyword = &[
    "then", "and then", "now", "later", "next", "finally", "also", "again", "too", "still", "already", "just", "soon",
    "immediately", "eventually", "afterwards", "after that", "at last", "at once", "but", "both", "tries to",
];
/// Words that are ignored too, but at the beginning of a line only before a comma, since "First reader" is a name.
pub(crate) const ORDINALS: Keyword = &["first", "second", "third"];
/// A line can only say what does happen, so these words get a syntax error of their own.
#[rustfmt::skip]
pub(crate) const NEGATIONS: Keyword = &[
    "not", "no", "never", "without", "cannot", "can't", "does", "doesn't", "did", "didn't", "won't",
];
/// Words for concurrency, which get a syntax error of their own. They would otherwise become a part of a client's name.
pub(crate) const MEANWHILE: Keyword = &[
    "meanwhile",
    "concurrently",
    "simultaneously",
    "at the same time",
];

/// The words that connect the clauses of a line. Like verbs, they are reserved: a name can contain one only in
/// quotation marks.
pub(crate) const CONNECTIVES: &[Keyword] = &[
    REACHING,
    FROM,
    VIA,
    GETS,
    AFTER,
    ARRIVES,
    AND,
    &["is", "are", "for", "with", "only"],
];

/// Keywords that end a name of several words. They may still be its first word, or be in it with a capital letter ("Dr No").
pub(crate) const AFTER_NAME: &[Keyword] = &[
    SETS,
    INCREMENTS,
    DECREMENTS,
    TIMES_OUT,
    CRASH,
    RESTART,
    HAVE,
    CUT_OFF,
    ONLINE,
    ONE_WAY,
    FILLERS,
    &["first"],
    NEGATIONS,
    MEANWHILE,
];

pub(crate) const NOTHING: Keyword = &["nothing", "null", "nil"];
pub(crate) const ALL_REPLICAS: Keyword = &[
    "all replicas",
    "all copies",
    "all nodes",
    "every replica",
    "every copy",
    "every node",
];
pub(crate) const THE_OTHERS: Keyword = &["the others", "the rest", "the other replicas"];
pub(crate) const NOBODY: Keyword = &["nobody", "no one", "none"];
pub(crate) const DONE: Keyword = &["done", "ok"];
pub(crate) const REFUSED: Keyword = &["refused", "an error"];
pub(crate) const NO_ANSWER: Keyword = &["no answer", "a timeout"];

/// What people write for the end of an operation, and how the text form says it.
#[rustfmt::skip]
pub(crate) const OUTCOMES: &[(Keyword, &str)] = &[
    (&["fails", "failed", "errors"], "“gets no answer” or “gets refused”"),
    (&["hangs", "blocks", "is blocked", "is not answered"], "“gets no answer”"),
    (&["is rejected", "is denied"], "“gets refused”"),
    (&["succeeds", "works", "is acknowledged", "is accepted", "is confirmed"], "“gets done”"),
];

/// What people write for a retry. The text form repeats the operation instead.
#[rustfmt::skip]
pub(crate) const RETRIES: Keyword = &[
    "retries", "retry", "retried", "retrying", "resends", "re-sends", "resend", "resent", "resubmits", "repeats", "repeat",
    "reissues", "retransmits", "redoes", "replays", "reattempts",
];
/// Words that also mean a retry, in a line without a verb of the text form.
pub(crate) const AGAIN: Keyword = &["again", "once more", "a second time", "twice"];
/// Arithmetic for which there is no operation.
#[rustfmt::skip]
pub(crate) const ARITHMETIC: Keyword = &[
    "multiplies", "multiplied", "divides", "divided", "doubles", "double", "triples", "halves", "half", "squares", "scales",
    "rounds", "percent", "per cent", "times", "twice",
];

/// A setting that is a keyword without a value, such as `sync` or `read repair`.
#[derive(Debug)]
pub(crate) struct Switch {
    pub spellings: Keyword,
    /// What the switch sets, for each system that supports it.
    pub assignments: &'static [Assignment],
}

/// A field of the scenario that a switch sets in one system.
#[derive(Debug)]
pub(crate) struct Assignment {
    pub system: System,
    pub pointer: &'static str,
    pub json: &'static str,
}

impl Switch {
    pub fn name(&self) -> &'static str {
        canonical(self.spellings)
    }

    /// The JSON pointer of the main field that the switch sets in a system.
    pub fn field(&self, system: System) -> Option<&'static str> {
        let first = self.assignments.iter().find(|set| set.system == system);
        first.map(|set| set.pointer)
    }
}

// JSON pointers to fields of the scenario.
pub(crate) const ACK_MODE: &str = "/protocol/ack/mode";
const CONFLICTS: &str = "/protocol/conflicts";
pub(crate) const WRITE_QUORUM: &str = "/protocol/write_quorum";
const READ_QUORUM: &str = "/protocol/read_quorum";
pub(crate) const NOT_APPLYING: &str = "/protocol/not_applying";
pub(crate) const SHOW_CLOCKS: &str = "/show_clocks";

const fn switch(spellings: Keyword, assignments: &'static [Assignment]) -> Switch {
    Switch {
        spellings,
        assignments,
    }
}

const fn set(system: System, pointer: &'static str, json: &'static str) -> Assignment {
    Assignment {
        system,
        pointer,
        json,
    }
}

#[rustfmt::skip]
pub(crate) const SWITCHES: &[Switch] = &[
    switch(&["async", "asynchronous"], &[set(OneLeader, ACK_MODE, "\"async\"")]),
    switch(&["semi-sync", "semi-synchronous", "semisync"], &[set(OneLeader, ACK_MODE, "\"semi_sync\"")]),
    switch(&["sync", "synchronous"], &[set(OneLeader, ACK_MODE, "\"sync\"")]),
    switch(&["majority", "quorum"], &[set(OneLeader, ACK_MODE, "\"quorum\"")]),
    switch(&["raft"], &[set(OneLeader, ACK_MODE, "\"quorum\""), set(OneLeader, "/protocol/raft_election", "true")]),
    switch(&["confirmed reads"], &[set(OneLeader, "/reads/leader", "\"confirmed\"")]),
    switch(&["uncommitted reads"], &[set(OneLeader, "/protocol/visible", "\"on_append\"")]),
    switch(&["follower reads"], &[set(OneLeader, "/reads/policy", "\"any\"")]),
    switch(&["fencing"], &[set(OneLeader, "/protocol/fencing", "true")]),
    switch(&["ring"], &[set(ManyLeaders, "/protocol/topology", "\"ring\"")]),
    switch(&["star"], &[set(ManyLeaders, "/protocol/topology", "\"star\"")]),
    switch(&["sticky"], &[set(ManyLeaders, "/reads/policy", "\"sticky\"")]),
    switch(&["merge"], &[set(ManyLeaders, CONFLICTS, "\"merge\"")]),
    switch(&["causal delivery"], &[set(ManyLeaders, "/protocol/causal_delivery", "true")]),
    switch(&["last write wins", "last writer wins", "lww"],
        &[set(ManyLeaders, CONFLICTS, "\"last_write_wins\""), set(Leaderless, "/protocol/versions", "\"timestamps\"")]),
    switch(&["last to arrive wins", "last to arrive"],
        &[set(ManyLeaders, CONFLICTS, "\"last_to_arrive\""), set(Leaderless, "/protocol/last_to_arrive", "true")]),
    switch(&["version vectors", "siblings"],
        &[set(ManyLeaders, CONFLICTS, "\"siblings\""), set(Leaderless, "/protocol/versions", "\"dotted\"")]),
    switch(&["read repair"], &[set(Leaderless, "/protocol/repair", "\"background\"")]),
    switch(&["anti-entropy", "repair"], &[set(Leaderless, "/protocol/anti_entropy_ms", "5000")]),
    switch(&["local quorum"], &[set(Leaderless, WRITE_QUORUM, "\"own_region\""), set(Leaderless, READ_QUORUM, "\"own_region\"")]),
    switch(&["each quorum"], &[set(Leaderless, WRITE_QUORUM, "\"each_region\""), set(Leaderless, READ_QUORUM, "\"each_region\"")]),
    switch(&["write back"], &[set(Leaderless, "/protocol/repair", "\"write_back\"")]),
    switch(&["sloppy quorum", "sloppy", "hinted handoff"], &[set(Leaderless, "/protocol/quorum", "\"sloppy\"")]),
    switch(&["vector clocks"],
        &[set(OneLeader, SHOW_CLOCKS, "true"), set(Chain, SHOW_CLOCKS, "true"), set(ManyLeaders, SHOW_CLOCKS, "true"), set(Leaderless, SHOW_CLOCKS, "true")]),
];

/// The settings that a number follows, with their JSON pointers.
pub(crate) const NUMERIC_SETTINGS: &[(Keyword, &str)] = &[
    (&["w"], "/protocol/w"),
    (&["r"], "/protocol/r"),
    (&["n"], "/protocol/copies"),
    (&["partitions"], "/protocol/partitions"),
];

/// The settings `w` and `r`.
pub(crate) const QUORUM_SETTINGS: &[(Keyword, &str)] = NUMERIC_SETTINGS.split_at(2).0;

/// The words that can stand for the number after `w` and `r`.
pub(crate) const QUORUMS: &[(Keyword, &str)] =
    &[(&["majority", "quorum"], "majority"), (&["all"], "all")];

pub(crate) const SYSTEMS: &[(Keyword, System)] = &[
    (
        &["leader", "one leader", "single leader", "primary"],
        OneLeader,
    ),
    (&["leaders", "many leaders", "multi leader"], ManyLeaders),
    (&["leaderless"], Leaderless),
    (&["chain"], Chain),
];

/// The nouns with which a line can refer to an earlier write, as in "the delete".
pub(crate) const WRITE_NOUNS: &[(Keyword, WriteKind)] = &[
    (&["write", "update", "change"], WriteKind::Any),
    (&["delete", "deletion"], WriteKind::Delete),
    (&["add", "addition", "insert", "increment"], WriteKind::Add),
    (&["removal", "remove"], WriteKind::Remove),
];

/// Units of time, in ms.
pub(crate) const UNITS: &[(Keyword, u64)] = &[
    (&["seconds", "second", "s", "sec", "secs"], 1000),
    (&["ms", "milliseconds", "millisecond"], 1),
    (&["minutes", "minute", "min"], 60_000),
];

/// Terms of the glossary that have an entry of their own, and the promise that each names.
#[rustfmt::skip]
const PROMISE_TERMS: &[(Keyword, &str)] = &[
    (&["read-after-write consistency", "read after write", "read my writes", "read your own writes"], "read_your_writes"),
    (&["consistent prefix reads"], "consistent_prefix"),
    (&["causal consistency", "causally consistent"], "causal"),
    (&["eventual consistency", "eventually consistent"], "convergence"),
    (&["strong consistency"], "linearizable"),
    (&["durability", "durable"], "no_acked_write_lost"),
];

/// All names of a promise: in files, on the page, and in the glossary.
pub(crate) fn promise_spellings(promise: Promise) -> Vec<&'static str> {
    let term = promise.term();
    // The glossary's other synonyms may mean the opposite of the promise.
    let has_same_stem = |word: &&&str| word.get(..5) == term.name.get(..5);
    let terms = PROMISE_TERMS
        .iter()
        .filter(|(_, name)| *name == promise.name());
    let mut names = vec![promise.name(), promise.title(), term.name];
    names.extend(term.aliases.iter().filter(has_same_stem));
    names.extend(terms.flat_map(|(words, _)| *words));
    names
}

/// All spellings of the words that may follow the name of a replica in the system's line.
pub(crate) fn setting_spellings() -> impl Iterator<Item = &'static str> {
    let all = SWITCHES
        .iter()
        .map(|switch| switch.spellings)
        .chain(NUMERIC_SETTINGS.iter().map(|(word, _)| *word));
    all.chain([FOLLOWERS, WAITING_FOR, PRESET])
        .flatten()
        .copied()
}

/// All spellings of the words that may follow a name in any other line.
pub(crate) fn event_spellings() -> impl Iterator<Item = &'static str> {
    let more = [
        SETS,
        LOST_ON_THE_WAY,
        SLOW_CLOCK,
        FAST_CLOCK,
        REACHING,
        FROM,
        VIA,
        GETS,
        WITH_ID,
        AFTER,
        ARRIVES,
        IS_LOST,
    ];
    VERBS.iter().copied().chain(more).flatten().copied()
}

/// The words with which a line can begin.
pub(crate) fn opening_spellings() -> impl Iterator<Item = &'static str> {
    let systems = SYSTEMS.iter().map(|(keyword, _)| canonical(keyword));
    let others = [
        "say", "title", "story", "start", "expect", "version", "cut", "heal", "wait", "region",
        "puzzle",
    ];
    systems.chain(setting_spellings()).chain(others)
}

/// A keyword that some words resemble.
#[derive(Clone, Copy)]
pub(crate) struct NearMatch {
    /// How many of the words the keyword stands for.
    pub word_count: usize,
    pub keyword: &'static str,
}

/// The keyword with the smallest edit distance to the beginning of `words`, if that is small enough for a typo.
pub(crate) fn nearest_keyword(
    words: &[&str],
    keywords: impl Iterator<Item = &'static str>,
) -> Option<NearMatch> {
    let normalize = |text: &str| text.to_lowercase().replace(['-', '_'], " ");
    let matches = keywords
        .filter(|keyword| keyword.len() > 2)
        .flat_map(|keyword| {
            (1..=words.len().min(5)).filter_map(move |word_count| {
                let given = normalize(&words[..word_count].join(" "));
                let typos_max = (keyword.len() / 4).clamp(1, 2);
                let has_similar_length =
                    given.len() > 2 && given.len().abs_diff(keyword.len()) <= typos_max;
                let typos =
                    has_similar_length.then(|| edit_distance(&given, &normalize(keyword)))?;
                (typos <= typos_max).then_some((
                    typos,
                    NearMatch {
                        word_count,
                        keyword,
                    },
                ))
            })
        });
    matches
        .min_by_key(|(typos, _)| *typos)
        .map(|(_, near_match)| near_match)
}

impl System {
    pub(crate) fn keyword(self) -> &'static str {
        let named = SYSTEMS.iter().find(|(_, system)| *system == self);
        named.map_or("", |(keyword, _)| canonical(keyword))
    }
}

/// "1st", "2nd", "11th".
pub(crate) fn ordinal(number: u32) -> String {
    let ending = match (number % 10, number / 10 % 10) {
        (1, tens) if tens != 1 => "st",
        (2, tens) if tens != 1 => "nd",
        (3, tens) if tens != 1 => "rd",
        _ => "th",
    };
    format!("{number}{ending}")
}
