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
}
