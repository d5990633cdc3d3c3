//! Encodes the moves of a puzzle for its URL: `moves=p0,m7,c0,help`.
//!
//! Each word names a move, and not its index among the possible ones. So a word that does not fit is noticed. After the
//! moves, `never` claims that the puzzle is impossible, and `never-1` also gives the reason with that index.
//! In a puzzle, the player chooses the order of events. The example says: client 0 begins a step, message 7 arrives, and replica
//! 0 crashes. The player has had help.

use replication::explore::game::Move;

/// The name of the URL parameter.
pub(super) const PARAMETER: &str = "moves";
/// The last word, if the player has had help.
pub(super) const HELP: &str = "help";

/// The word for a move.
pub(super) fn move_word(played: Move) -> String {
    match played {
        // `asks` lists the replicas that the client chooses to ask, as in `p0-1-2`.
        Move::Step { client, asks, .. } => {
            let asks = asks.iter().map(|node| format!("-{}", node.0));
            format!("p{}{}", client.0, String::from_iter(asks))
        }
        Move::Deliver(sent) => format!("m{}", sent.0),
        Move::Cut(sent) => format!("x{}", sent.0),
        Move::Crash(node) => format!("c{}", node.0),
        Move::Restart(node) => format!("r{}", node.0),
        // The replica stands for election.
        Move::Stand(node) => format!("e{}", node.0),
        Move::Apply(node, partition) => format!("a{}-{}", node.0, partition.0),
        // `Move` is non-exhaustive.
        _ => String::new(),
    }
}

/// The word for the claim that the puzzle is impossible, with the index of its reason if one is chosen.
pub(super) fn claim_word(reason: Option<usize>) -> String {
    reason.map_or_else(|| "never".to_owned(), |place| format!("never-{place}"))
}
