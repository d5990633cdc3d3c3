//! The settings of [`Options`]. A new option is declared here.
//!
//! A declaration begins with the name of its field in `Options`. Its default leaves all runs as they are. A plain knob
//! shows up by itself, in a fold of the panel. A protocol reads the option with `ctx.options()`.

use super::declaration::*;

options! {
    /// Version vectors: whether "done" carries the [siblings](#siblings) that the writer must know before it can
    /// replace its own write.
    return_siblings, RETURN_SIBLINGS: bool = "/protocol/return_siblings", flag(true).only(MANY | NONE),
        knob: no_knob("No story is about it, and it only matters if siblings are kept."),
        change: ["“done” carries no siblings", "“done” carries the siblings"],
        swarm: EACH.in_percent(30);

    /// Version vectors: whether clients write without their context. Such a write replaces nothing, so
    /// [siblings](#siblings) pile up.
    blind_writes, BLIND_WRITES: bool = "/protocol/blind_writes", flag(false).only(NONE),
        knob: switch("blind-writes", "Writes carry no context")
            .note("With version vectors, a write replaces only the values that its context names. Without a context, \
                siblings pile up."),
        change: ["writes carry their context", "writes carry no context"],
        swarm: EACH.in_percent(6);

    /// Whether a leader tells its followers at once that entries are committed, with an extra heartbeat. Otherwise they
    /// hear of it with the next entry or heartbeat. With `"visible": "on_commit"`, followers then show a write sooner.
    announce_commits, ANNOUNCE_COMMITS: bool = "/protocol/announce_commits", flag(false).only(ONE),
        knob: switch("announce-commits", "Followers hear of a commit at once")
            .note("If this is off, they hear of it with the next write or heartbeat. That matters if readers see only \
                committed writes."),
        change: ["followers hear of a commit with the next message", "followers hear of a commit at once"],
        swarm: EACH.in_percent(50);
}
