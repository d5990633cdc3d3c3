//! Knobs for backups. (Backups are not replicas.)

use replication::scenario::fields;
use text::msg;

use super::parts::{Board, Knob};

pub fn knobs(board: &Board) -> Knob {
    let backups = board.settings.backups;
    let every_ms = backups.map_or(0, |backups| backups.every_us / 1000);
    let mut knobs = vec![board.knob_at(&fields::BACKUP_EVERY_MS, every_ms)];
    if backups.is_some() {
        knobs.extend(board.knobs(&[
            &fields::BACKUP_KEEP,
            &fields::BACKUP_FAILING,
            &fields::BACKUP_POINT_IN_TIME,
        ]));
    }
    Knob::Group(msg!(context: "group of settings", "Backups"), knobs)
}
