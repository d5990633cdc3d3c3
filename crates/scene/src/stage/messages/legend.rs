//! The legend of the stage's messages: a sample of each kind of chip (the badge of a message in flight), with an explanation.
//!
//! `msg!` marks a text for translation, and `tr` or `tr_in` translates it later. The `context` tells translators where it
//! appears.

use replication::primitives::ids::{NodeId, Place, WriteId};
use replication::trace::Seq;
use run_index::{Trip, TripEnd};
use text::language::{tr, tr_in};
use text::msg;

use super::chips::{ChipShape, Flight, half_size, tone};
use crate::shapes::geometry::Curve;
use crate::shapes::tone::Hue;

/// The radius of a legend's chips, in pixels.
pub const CHIP_RADIUS: f64 = 10.0;
/// The font size on those chips, in pixels.
const TEXT_SIZE: f64 = 12.0;
/// The write whose colour the samples have.
const SAMPLE_WRITE: WriteId = WriteId(7);

/// The rows, in the order in which a visitor meets these messages: the shape, its description, the chip's text, and the meaning.
const ROWS: [(ChipShape, &str, &str, &str); 16] = [
    (
        ChipShape::Request,
        msg!(context: "what a sign looks like", "Value with an outline"),
        "$40",
        msg!("A client’s write. It keeps its colour everywhere."),
    ),
    (
        ChipShape::Replicate,
        msg!(context: "what a sign looks like", "Value"),
        "$40",
        msg!("That write, on its way to another copy."),
    ),
    (
        ChipShape::NoOp,
        msg!(context: "what a sign looks like", "Grey oval with a word"),
        msg!(context: "on a message", "I lead"),
        msg!(
            "The first log entry of a new leader, on its way to another copy. It changes no data."
        ),
    ),
    (
        ChipShape::AckCheck,
        msg!(context: "what a sign looks like", "Green disc with a tick"),
        "",
        msg!("“I have it”: a copy tells the sender."),
    ),
    (
        ChipShape::Done,
        msg!(context: "what a sign looks like", "Green ring with a tick"),
        "",
        msg!(
            "“Done”: the client hears that its write is safe. How safe it is depends on the settings."
        ),
    ),
    (
        ChipShape::ReadRequest,
        msg!(context: "what a sign looks like", "Circle with a question mark"),
        "",
        msg!("A client asks for a value."),
    ),
    (
        ChipShape::Answer,
        msg!(context: "what a sign looks like", "Value with a blue outline"),
        "$40",
        msg!("The answer: a value, in the colour of the write that made it."),
    ),
    (
        ChipShape::Refusal,
        msg!(context: "what a sign looks like", "Hollow oval with a word"),
        msg!(context: "on a message", "no"),
        msg!("A refusal: no answer rather than a wrong one."),
    ),
    (
        ChipShape::Heartbeat,
        msg!(context: "what a sign looks like", "Dot"),
        "",
        msg!("“I am alive.” If none arrives for long, the sender is considered down."),
    ),
    (
        ChipShape::VoteRequest,
        msg!(context: "what a sign looks like", "Box with a question mark"),
        "",
        msg!("“May I lead?”"),
    ),
    (
        ChipShape::Vote,
        msg!(context: "what a sign looks like", "Box with a tick"),
        "",
        msg!("“You may.”"),
    ),
    (
        ChipShape::Appoint,
        msg!(context: "what a sign looks like", "Box with a crown"),
        "",
        msg!("“Lead!”: the failover manager, or whoever counted the votes, appoints a replica."),
    ),
    (
        ChipShape::Hint,
        msg!(context: "what a sign looks like", "Value in a box"),
        "$40",
        msg!("A hint: kept for a replica that can’t be reached."),
    ),
    (
        ChipShape::Handoff,
        msg!(context: "what a sign looks like", "Value in a box with an outline"),
        "$40",
        msg!("The hint, handed over once the replica is back."),
    ),
    (
        ChipShape::Repair,
        msg!(context: "what a sign looks like", "Coloured oval with a word"),
        msg!(context: "on a message", "repair"),
        msg!("A repair: a value that a copy misses."),
    ),
    (
        ChipShape::Snapshot,
        msg!(context: "what a sign looks like", "Stack of squares"),
        msg!(context: "on a message", "all"),
        msg!("A snapshot: all data at once."),
    ),
];

/// One line of the legend.
#[derive(Clone, Debug, PartialEq)]
pub struct LegendRow {
    /// A sample message as it would be on the stage, with a chip of [`CHIP_RADIUS`].
    pub flight: Flight,
    /// A description of the chip, for those who can't see it.
    pub appearance: &'static str,
    /// What the message means.
    pub meaning: &'static str,
}

/// Returns the legend, in the current language.
pub fn legend() -> Vec<LegendRow> {
    let rows = ROWS
        .iter()
        .map(|&(shape, appearance, text, meaning)| LegendRow {
            flight: sample_flight(shape, tr_in("on a message", text)),
            appearance: tr_in("what a sign looks like", appearance),
            meaning: tr(meaning),
        });
    rows.collect()
}

fn sample_flight(shape: ChipShape, text: &str) -> Flight {
    let (half_width, half_height) = half_size(shape, text, CHIP_RADIUS, TEXT_SIZE);
    let place = Place::Node(NodeId(0));
    let write = (shape != ChipShape::NoOp).then_some(SAMPLE_WRITE);
    Flight {
        seq: Seq(0),
        from: place,
        to: place,
        curve: Curve::default(),
        trip: Trip {
            sent_us: 0,
            flight_us: 1,
            ends_us: 1,
            end: TripEnd::Arrives,
            holds: Vec::new(),
        },
        shape,
        write,
        hue: write.map(Hue::of_write),
        tone: tone(shape, false),
        extra_entries: 0,
        text: text.to_owned(),
        text_size: TEXT_SIZE,
        half_width,
        half_height,
        is_dot: false,
        is_blamed: false,
        aria: String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_shape_is_listed_once_and_drawn() {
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
