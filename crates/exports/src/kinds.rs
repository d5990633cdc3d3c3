//! The name of each kind of record in files, and its meaning for `docs/reference/trace.md`.

use replication::trace::Kind;

macro_rules! kinds {
    ($($kind:ident => $name:literal, $meaning:literal;)*) => {
        /// Each name, with its meaning.
        pub const MEANINGS: &[(&str, &str)] = &[$(($name, $meaning)),*];

        pub(crate) fn name(kind: &Kind) -> &'static str {
            match kind {
                $(Kind::$kind { .. } => $name,)*
            }
        }
    };
}

kinds! {
    Invoked => "invoked", "A client's operation begins";
    Saw => "saw", "A client receives a value";
    Ended => "ended", "An operation ends";
    Evicted => "evicted", "A client stops reading from a replica that lags";
    LetBack => "let_back", "A client readmits an evicted replica";
    Sent => "sent", "A message is sent";
    Delivered => "delivered", "A message arrives";
    Lost => "lost", "The network loses a message";
    Undelivered => "undelivered", "The receiver is down";
    Dropped => "dropped", "The script or user drops a message";
    Delayed => "delayed", "The script or user delays a message";
    Appended => "appended", "A log entry is appended in memory";
    Persisted => "persisted", "An entry reaches disk";
    Discarded => "discarded", "An entry that the new leader lacks is discarded";
    Applied => "applied", "An entry becomes readable";
    Committed => "committed", "An entry is committed by a majority";
    Trimmed => "trimmed", "A log prefix is removed";
    Installed => "snapshot", "A follower installs a snapshot";
    Stopped => "stopped", "A follower can't apply an entry";
    Evaluated => "evaluated", "A follower re-executes a statement";
    Recognised => "recognised", "The leader deduplicates a write by idempotency key";
    Stored => "stored", "A leaderless replica persists a version, or has a newer one";
    Served => "served", "A key is looked up for a read";
    Acknowledged => "acknowledged", "A replica acknowledges a write";
    FellBack => "fell_back", "`semi_sync` falls back to asynchronous";
    BackInSync => "back_in_sync", "`semi_sync` resumes";
    Suspected => "suspected", "The leader is suspected down";
    Promoted => "promoted", "A replica becomes the leader";
    SteppedDown => "stepped_down", "A leader steps down";
    Serving => "serving", "A new leader has waited out the old lease or applied its backlog";
    LeaseLost => "lease_lost", "A leader's lease expires";
    LeaseRegained => "lease_regained", "A leader regains its lease";
    Standby => "standby", "A follower is marked connected or down";
    InSync => "in_sync", "The in-sync set changes";
    Doubted => "doubted", "A coordinator marks a replica down or up";
    HintKept => "hinted", "A fallback replica stores a hint";
    HintGone => "hint_gone", "A hint is removed";
    TombstoneGone => "tombstone_gone", "A tombstone expires";
    Conflict => "conflict", "Two writes are concurrent";
    Crashed => "crashed", "A node crashes";
    Restarted => "restarted", "A node restarts from disk";
    Paused => "paused", "A node pauses";
    Resumed => "resumed", "A node resumes";
    NothingToRestore => "nothing_to_restore", "There is no backup to restore";
    Skewed => "skewed", "A clock is skewed";
    Ordered => "ordered", "A promotion is requested";
    Restored => "restored", "A backup replaces a disk, or a crash loses what was not flushed";
    Cut => "cut", "Links are cut";
    Healed => "healed", "Links are restored";
    Slowed => "slowed", "Links become slower";
    BackedUp => "backed_up", "A backup is taken";
    Changed => "changed", "A setting changes";
    Rested => "rested", "The cluster is quiescent";
}
