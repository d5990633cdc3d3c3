//! The crosses that mark where on the stage a message was lost, for a short while after the loss.
//!
//! The *stage* is the picture of nodes and clients, and a *wire* is a line between two of them. A message is drawn as a moving
//! badge, its *chip*. A loss is a trace record of one of three kinds: `Lost` on its link, `Dropped` on purpose, or `Undelivered`
//! because the receiver is down.

use replication::primitives::ids::Place;
use replication::run::{NodeView, Run};
use replication::trace::{Kind, MessageKind, Record, Seq};
use run_index::{Message, Moment, Participants, is_chatter};

use super::flight::build_flight;
use super::paths::chip_path;
use crate::appearance::Appearance;
use crate::index::SceneIndex;
use crate::shapes::geometry::Point;
use crate::shapes::tone::Hue;
use crate::stage::Stage;

/// How long a cross stays, in microseconds of simulated time.
pub const LOSS_MARK_US: u64 = 150_000;

/// A cross where a message was lost.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct LossMark {
    /// The record of the loss, which identifies the cross.
    pub seq: Seq,
    /// Where the message was lost.
    pub at: Point,
    /// When it was lost, in microseconds of simulated time.
    pub since_us: u64,
    /// Until when the cross is shown.
    pub until_us: u64,
    /// The lost write's colour.
    pub hue: Option<Hue>,
    /// Whether the link is cut. Then the cross is at the cut.
    pub is_cut: bool,
}

/// Returns the crosses of the messages that were lost within [`LOSS_MARK_US`] before the run's cursor, the newest first.
pub fn loss_marks(run: &dyn Run, index: &SceneIndex, stage: &Stage) -> Vec<LossMark> {
    let moment = Moment::new(run, index);
    let losses = index.messages.losses();
    let count = losses.partition_point(|seq| seq.index() < moment.happened);
    let recent = losses[..count].iter().rev().map_while(|seq| {
        let loss = moment.record(*seq)?;
        (moment.now_us < loss.at.0 + LOSS_MARK_US).then_some(loss)
    });
    recent
        .filter_map(|loss| loss_mark(&moment, stage, loss))
        .collect()
}

fn loss_mark(moment: &Moment<'_>, stage: &Stage, loss: &Record) -> Option<LossMark> {
    let (sent, message) = moment.message(loss.cause?)?;
    if is_chatter(message.kind, moment.polls_lag()) || is_outdated(moment, loss, &message) {
        return None;
    }
    let flight = build_flight(moment, &stage.layout, &Participants::default(), sent.seq)?;
    // If the message's wire is not drawn, a cross would float in empty space. A wire has `from < to`.
    let endpoints = (flight.from.min(flight.to), flight.from.max(flight.to));
    if stage
        .wires
        .iter()
        .all(|wire| (wire.from, wire.to) != endpoints)
    {
        return None;
    }
    let position = match loss.kind {
        Kind::Lost { .. } => stage.layout.route(flight.from, flight.to)?.at(0.5),
        // Where the chip has stopped.
        Kind::Dropped => flight.curve.at(flight.trip.progress_at(f64::INFINITY)),
        // The receiver is down. A fixed size and lane give all messages that it misses over one wire the same cross, at the end.
        _ => {
            let radius = 0.6 * stage.chip_radius;
            let (half_size, lane) = (Point::new(radius, radius), 0.0);
            chip_path(&stage.layout, &message, half_size, lane)?.at(1.0)
        }
    };
    Some(LossMark {
        seq: loss.seq,
        at: position,
        since_us: loss.at.0,
        until_us: loss.at.0 + LOSS_MARK_US,
        hue: moment
            .carried_write(&message)
            .map(|write| moment.hue(write)),
        is_cut: loss.kind == Kind::Lost { cut: true },
    })
}

/// Whether a loss's cross would mislead by now: the receiver is back, the link has healed, or the receiver has answered a read
/// since. The cross would then seem to be about a newer message, or to say that the link is cut, or that the read has failed.
fn is_outdated(moment: &Moment<'_>, loss: &Record, lost: &Message) -> bool {
    let is_receiver_up = |node: &NodeView| node.up && lost.to == Place::Node(node.id);
    if loss.kind == Kind::Undelivered && moment.nodes().iter().any(is_receiver_up) {
        return true;
    }
    if loss.kind == (Kind::Lost { cut: true }) {
        let links = moment.run.links();
        let mut cuts = links.iter().filter(|link| link.cut);
        return !cuts.any(|link| (link.from, link.to) == (lost.from, lost.to));
    }
    let since_loss = moment
        .recent_records()
        .take_while(|record| record.seq > loss.seq);
    let mut deliveries = since_loss.filter_map(|record| moment.delivered_message(record));
    deliveries.any(|(_, message)| {
        matches!(message.kind, MessageKind::Answer | MessageKind::Fetched)
            && (message.to, message.from) == (lost.from, lost.to)
    })
}
