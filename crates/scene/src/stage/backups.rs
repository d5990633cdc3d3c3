//! The backups that exist at the cursor, as the rows of a small strip below the stage and as a sentence.
//!
//! The *cursor* is the playback position in a simulated run. The *stage* is the picture of nodes and clients.

use narration::quantity::{listed, timestamp};
use replication::run::{BackupView, Run};
use replication::trace::Kind;
use run_index::Moment;
use text::{tr, trn};

use crate::index::SceneIndex;
use crate::shapes::tone::Tone;

/// The backups at the cursor.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BackupStrip {
    /// The backups that are kept, the oldest first.
    pub rows: Vec<BackupRow>,
    /// One sentence about them: "2 backups are kept, of 2.000 s and 3.000 s."
    pub summary: String,
    /// The colour of the sentence: bad if the last backup failed.
    pub tone: Tone,
}

/// One backup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BackupRow {
    /// When the backup was made, in microseconds.
    pub at_us: u64,
    /// The formatted time: "3.000 s".
    pub time: String,
    /// Whether the backup succeeded.
    pub succeeded: bool,
    /// ✓ or ✗.
    pub mark: &'static str,
    /// The time and the result: "3.000 s: there is a copy", "3.000 s: failed, and nobody was told".
    pub description: String,
}

/// The backups at the cursor; `None` if the run makes none.
pub fn backup_strip(run: &dyn Run, index: &SceneIndex) -> Option<BackupStrip> {
    strip(&Moment::new(run, index))
}

/// The strip's sentence, for the description of the stage that screen readers get.
pub(super) fn summary(moment: &Moment<'_>) -> Option<String> {
    strip(moment).map(|strip| strip.summary)
}

fn strip(moment: &Moment<'_>) -> Option<BackupStrip> {
    let backups = moment.run.backups();
    let last = moment.last_state_change(|kind| matches!(kind, Kind::BackedUp { .. }));
    if backups.is_empty() && last.is_none() && moment.run.settings().backups.is_none() {
        return None;
    }
    let row = |backup: &BackupView| {
        let at = timestamp(backup.at.0);
        let (mark, result) = if backup.worked {
            ("✓", tr!("there is a copy"))
        } else {
            ("✗", tr!("failed, and nobody was told"))
        };
        BackupRow {
            at_us: backup.at.0,
            description: tr!("{at}: {fate}", fate = result),
            time: at,
            succeeded: backup.worked,
            mark,
        }
    };
    let rows: Vec<BackupRow> = backups.iter().map(row).collect();
    let has_failed =
        last.is_some_and(|record| matches!(record.kind, Kind::BackedUp { worked: false, .. }));
    let successful = rows.iter().filter(|row| row.succeeded);
    let times: Vec<&str> = successful.map(|row| row.time.as_str()).collect();
    let kept = times.len() as u64;
    let (summary, tone) = if kept > 0 {
        let (last_failed, tone) = if has_failed {
            (tr!("; the last one failed, and nobody was told"), Tone::Bad)
        } else {
            ("", Tone::Ok)
        };
        let summary = trn!(
            kept,
            "{kept} backup is kept, of {times}{last_failed}.",
            "{kept} backups are kept, of {times}{last_failed}.",
            times = listed(&times)
        );
        (summary, tone)
    } else if has_failed {
        let summary = tr!("There is no backup: they fail, and nobody is told.");
        (summary.to_owned(), Tone::Bad)
    } else {
        (tr!("There is no backup yet.").to_owned(), Tone::Muted)
    };
    Some(BackupStrip {
        rows,
        summary,
        tone,
    })
}
