//! What the shapes on the wire mean. Each is drawn as on the stage, with an explanation.

use replication::primitives::ids::{NodeId, Place, WriteId};
use replication::trace::Seq;

use super::chips::{ChipShape, Flight, half_size, tone};
use crate::picture::geometry::{Curve, Point};
use crate::picture::tone::Hue;
use crate::query::trip::{Trip, TripEnd};

/// The radius of a legend's chips, in pixels.
pub const CHIP_RADIUS: f64 = 10.0;
/// Their font size, in pixels.
const TEXT_SIZE: f64 = 12.0;
/// The write that they carry, if they carry one.
const WRITE: WriteId = WriteId(7);

/// The messages, in the order in which a visitor meets them: what each looks like, its text, and what it means.
const ROWS: [(ChipShape, &str, &str, &str); 16] = [
    (
        ChipShape::Request,
        "Value with an outline",
        "$40",
        "A client’s write. It keeps its colour everywhere.",
    ),
    (
        ChipShape::Replicate,
        "Value",
        "$40",
        "That write, on its way to another copy.",
    ),
    (
        ChipShape::NoOp,
        "Small bar",
        "",
        "The first log entry of a new leader, on its way to another copy. It changes no data.",
    ),
    (
        ChipShape::AckCheck,
        "Green disc with a tick",
        "",
        "“I have it”: a copy tells the sender.",
    ),
    (
        ChipShape::Done,
        "Green ring with a tick",
        "",
        "“Done”: the client hears that its write is safe. How safe it is depends on the settings.",
    ),
    (
        ChipShape::ReadRequest,
        "Circle with a question mark",
        "",
        "A client asks for a value.",
    ),
    (
        ChipShape::Answer,
        "Value with a blue outline",
        "$40",
        "The answer: a value, in the colour of the write that made it.",
    ),
    (
        ChipShape::Refusal,
        "Oval with a reason",
        "too few",
        "A refusal: no answer rather than a wrong one.",
    ),
    (
        ChipShape::Heartbeat,
        "Dot",
        "",
        "“I am alive.” If none arrives for long, the sender is considered down.",
    ),
    (
        ChipShape::VoteRequest,
        "Box with a question mark",
        "",
        "“May I lead?”",
    ),
    (ChipShape::Vote, "Box with a tick", "", "“You may.”"),
    (
        ChipShape::Appoint,
        "Box with a crown",
        "",
        "“Lead!”: the failover manager, or whoever counted the votes, appoints a replica.",
    ),
    (
        ChipShape::Hint,
        "Value in a box",
        "$40",
        "A hint: kept for a replica that can’t be reached.",
    ),
    (
        ChipShape::Handoff,
        "Value in a box with an outline",
        "$40",
        "The hint, handed over once the replica is back.",
    ),
    (
        ChipShape::Repair,
        "Circle with a plus",
        "",
        "A repair: a value that a copy misses.",
    ),
    (
        ChipShape::Snapshot,
        "Stack of squares",
        "all",
        "A snapshot: all data at once.",
    ),
];

/// One line of the legend.
#[derive(Clone, Debug, PartialEq)]
pub struct LegendRow {
    /// The message as it would be on the stage, with a chip of [`CHIP_RADIUS`].
    pub flight: Flight,
    /// What it looks like, for those who can't see it.
    pub looks: &'static str,
    /// What it means.
    pub words: &'static str,
}

/// The legend.
pub fn legend() -> Vec<LegendRow> {
    let row =
        |(shape, looks, text, words): &(ChipShape, &'static str, &str, &'static str)| LegendRow {
            flight: flight(*shape, text),
            looks,
            words,
        };
    ROWS.iter().map(row).collect()
}

fn flight(shape: ChipShape, text: &str) -> Flight {
    let (half_width, half_height) = half_size(shape, text, CHIP_RADIUS, TEXT_SIZE);
    let (here, place) = (Point::default(), Place::Node(NodeId(0)));
    let write = (shape != ChipShape::NoOp).then_some(WRITE);
    Flight {
        seq: Seq(0),
        from: place,
        to: place,
        curve: Curve {
            from: here,
            bend: here,
            to: here,
        },
        trip: Trip {
            sent_us: 0,
            flight_us: 1,
            ends_us: 1,
            end: TripEnd::Arrives,
            holds: Vec::new(),
        },
        shape,
        write,
        hue: write.map(Hue::of),
        tone: tone(shape, false),
        more: 0,
        text: text.to_owned(),
        text_size: TEXT_SIZE,
        half_width,
        half_height,
        bad: false,
        aria: String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_shape_is_told_once_and_drawn() {
        let rows = legend();
        for (i, row) in rows.iter().enumerate() {
            assert!(!row.flight.shapes(CHIP_RADIUS).is_empty());
            assert!(
                rows[..i]
                    .iter()
                    .all(|other| other.flight.shape != row.flight.shape)
            );
        }
    }
}
