//! The backups that exist: a small strip below the stage, and a sentence.

use narration::quantity::{listed, timestamp};
use replication::run::Run;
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
    /// One sentence about them: "2 backups are kept, the newest of 3.000 s."
    pub words: String,
    /// Its colour: bad if the last backup failed.
    pub tone: Tone,
}

/// One backup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BackupRow {
    /// When it was made, in microseconds.
    pub at_us: u64,
    /// The same in words: "3.000 s".
    pub at: String,
    /// Whether there is a copy.
    pub worked: bool,
    /// ✓ or ✗.
    pub mark: &'static str,
    /// In words: "3.000 s: there is a copy", "3.000 s: failed, and nobody was told".
    pub words: String,
}

/// The backups at the cursor; `None` if the run makes none.
pub fn backup_strip(run: &dyn Run, index: &SceneIndex) -> Option<BackupStrip> {
    strip(&Moment::new(run, index))
}

pub(crate) fn words(moment: &Moment<'_>) -> Option<String> {
    strip(moment).map(|strip| strip.words)
}

fn strip(moment: &Moment<'_>) -> Option<BackupStrip> {
    let kept = moment.run.backups();
    let last = moment.last_state_change(|kind| matches!(kind, Kind::BackedUp { .. }));
    if kept.is_empty() && last.is_none() && moment.run.settings().backups.is_none() {
        return None;
    }
    let row = |backup: &replication::run::BackupView| {
        let at = timestamp(backup.at.0);
        let (mark, fate) = if backup.worked {
            ("✓", tr!("there is a copy"))
        } else {
            ("✗", tr!("failed, and nobody was told"))
        };
        BackupRow {
            at_us: backup.at.0,
            words: tr!("{at}: {fate}"),
            at,
            worked: backup.worked,
            mark,
        }
    };
    let rows: Vec<BackupRow> = kept.iter().map(row).collect();
    let failed = matches!(
        last.map(|record| record.kind),
        Some(Kind::BackedUp { worked: false, .. })
    );
    let good: Vec<&str> = rows
        .iter()
        .filter(|row| row.worked)
        .map(|row| row.at.as_str())
        .collect();
    let (words, tone) = match (good.len() as u64, failed) {
        (0, true) => (
            tr!("There is no backup: they fail, and nobody is told.").to_owned(),
            Tone::Bad,
        ),
        (0, false) => (tr!("There is no backup yet.").to_owned(), Tone::Muted),
        (kept, failed) => {
            let last_failed = if failed {
                tr!("; the last one failed, and nobody was told")
            } else {
                ""
            };
            let tone = if failed { Tone::Bad } else { Tone::Ok };
            let words = trn!(
                kept,
                "{kept} backup is kept, of {times}{last_failed}.",
                "{kept} backups are kept, of {times}{last_failed}.",
                times = listed(&good)
            );
            (words, tone)
        }
    };
    Some(BackupStrip { rows, words, tone })
}
