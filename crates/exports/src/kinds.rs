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
    Saw => "saw", "A value reaches the client";
    Ended => "ended", "The operation is over";
    Evicted => "evicted", "A client stops reading from a replica that lags";
    LetBack => "let_back", "It reads from that replica again";
    Sent => "sent", "A message is sent";
    Delivered => "delivered", "It arrives";
    Lost => "lost", "The network loses it";
    Undelivered => "undelivered", "Its receiver was down";
    Dropped => "dropped", "The script or a visitor drops it";
    Delayed => "delayed", "The script or a visitor holds it up";
    Appended => "appended", "A log has an entry in memory";
    Persisted => "persisted", "The entry is on disk";
    Discarded => "discarded", "It is thrown away, because the new leader does not have it";
    Applied => "applied", "Reads show it";
    Committed => "committed", "A majority has it";
    Trimmed => "trimmed", "The beginning of the log is gone";
    Installed => "snapshot", "A follower installs a snapshot";
    Stopped => "stopped", "A follower can't apply an entry";
    Evaluated => "evaluated", "A follower evaluates a statement for itself";
    Recognised => "recognised", "The leader has this write already";
    Stored => "stored", "A version is on disk";
    Served => "served", "A key is looked up for a read";
    Acknowledged => "acknowledged", "A replica says “done”";
    FellBack => "fell_back", "`semi_sync` goes on with the leader alone";
    BackInSync => "back_in_sync", "`semi_sync` waits for followers again";
    Suspected => "suspected", "The leader seems to be down";
    Promoted => "promoted", "A replica becomes the leader";
    SteppedDown => "stepped_down", "It stops leading";
    Serving => "serving", "Older leases are over";
    LeaseLost => "lease_lost", "A leader's lease has run out";
    LeaseRegained => "lease_regained", "It has a lease again";
    Standby => "standby", "A follower counts as connected, or as down";
    InSync => "in_sync", "The members of the in-sync set change";
    Doubted => "doubted", "Another replica counts as down, or as back";
    HintKept => "hinted", "A substitute keeps a hint";
    HintGone => "hint_gone", "It no longer has the hint";
    TombstoneGone => "tombstone_gone", "A replica forgets a deletion";
    Conflict => "conflict", "Neither of two writers had seen the other's write";
    Crashed => "crashed", "A node stops";
    Restarted => "restarted", "It starts again from its disk";
    Paused => "paused", "It handles nothing for now";
    Resumed => "resumed", "It goes on";
    NothingToRestore => "nothing_to_restore", "There is no backup to restore";
    Skewed => "skewed", "A clock is set wrong";
    Ordered => "ordered", "A replica is told to lead";
    Restored => "restored", "A backup replaces a disk, or a crash loses what was not flushed";
    Cut => "cut", "Links are cut";
    Healed => "healed", "Links work as usual again";
    Slowed => "slowed", "Links become slower";
    BackedUp => "backed_up", "The job for backups has run";
    Changed => "changed", "A setting changes";
    Rested => "rested", "Nothing more will happen by itself";
}
