//! The five facts below the cards: what some settings cost, and what they buy.

use replication::scenario::{Conflicts, ProtocolKind, Scenario, Versions, WritePolicy};
use scene::quantity::wait_words;
use text::language::sentences;
use text::{tr, trn};

use super::{LiveRates, Tolerance};
use crate::summary::unbroken;
use crate::{Parameter, Setup};

/// A shorter stall is not worth a word, in microseconds.
const STALL_MIN_US: u64 = 500_000;

/// One fact in words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fact {
    /// The slider whose gain or price it is. A figure with only some controls has only their facts.
    pub slider: Option<Parameter>,
    /// The beginning of its sentence, as "A write waits".
    pub label: &'static str,
    /// The end, as "53 ms".
    pub value: String,
    /// The conditions of that, if it has any.
    pub note: String,
}

/// What becomes of two writes to one key at the same time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TwoWriters {
    /// One leader puts them in order.
    TakeTurns,
    /// The later one is rejected.
    OneIsRefused,
    /// Both values stay, as siblings.
    BothStay,
    /// One silently replaces the other.
    Overwrite,
}

impl TwoWriters {
    /// What a scenario's settings do with them.
    pub fn of(round: &Scenario) -> Self {
        let structure = &round.structure;
        match (structure.kind, structure.conflicts) {
            (ProtocolKind::SingleLeader, _) => Self::TakeTurns,
            (ProtocolKind::Leaderless, _) if structure.versions == Versions::Dotted => {
                Self::BothStay
            }
            (ProtocolKind::Leaderless, _) => Self::Overwrite,
            _ if round.settings.writes != WritePolicy::Local => Self::TakeTurns,
            (_, Conflicts::Refuse) => Self::OneIsRefused,
            (_, Conflicts::Siblings) => Self::BothStay,
            // Only counters and sets merge.
            (_, Conflicts::Merge | Conflicts::LastWriteWins | Conflicts::HighestVersion) => {
                Self::Overwrite
            }
        }
    }

    /// The end of a sentence that begins with "Two writers".
    pub fn words(self) -> &'static str {
        match self {
            Self::TakeTurns => tr!(context: "Two writers", "take turns"),
            Self::OneIsRefused => tr!(context: "Two writers", "race, and one is refused"),
            Self::BothStay => tr!(context: "Two writers", "leave two versions"),
            Self::Overwrite => tr!(context: "Two writers", "can overwrite each other"),
        }
    }
}

/// A write's wait, a read's wait, the copies of a saved write, the copies that may be down, and the fate of two writers.
/// What is not measured yet is an ellipsis.
pub fn facts(
    round: &Scenario,
    rates: Option<&LiveRates>,
    tolerance: Option<Tolerance>,
) -> [Fact; 5] {
    let fact = |slider, label, value: Option<String>| Fact {
        slider,
        label,
        value: value.unwrap_or("…".to_owned()),
        note: String::new(),
    };
    let measured = |value: &dyn Fn(&LiveRates) -> Option<String>| {
        rates.map(|rates| value(rates).unwrap_or("–".to_owned()))
    };
    let n = Setup::of(round).n;
    let down = |count| trn!(count, "{count} copy down", "{count} copies down");
    [
        fact(
            Some(Parameter::Write),
            tr!("A write waits"),
            measured(&|rates| rates.write_wait_us().map(wait_words)),
        ),
        fact(
            Some(Parameter::Read),
            tr!("A read waits"),
            measured(&|rates| rates.read_wait_us().map(wait_words)),
        ),
        fact(
            Some(Parameter::Copies),
            tr!("A saved write is on"),
            measured(&|rates| {
                rates
                    .fewest_copies
                    .map(|on| trn!(n, "{on} of {all} copies", "{on} of {all} copies", all = n))
            }),
        ),
        Fact {
            note: tolerance
                .map(|tolerance| conditions(round, tolerance))
                .unwrap_or_default(),
            ..fact(
                Some(Parameter::Copies),
                tr!("Still answers with"),
                tolerance.map(|tolerance| down(tolerance.at_best)),
            )
        },
        fact(
            None,
            tr!("Two writers"),
            Some(TwoWriters::of(round).words().to_owned()),
        ),
    ]
}

/// Says if it matters which copies are down, and if writes first stall.
fn conditions(
    round: &Scenario,
    Tolerance {
        any,
        at_best,
        stall_us,
    }: Tolerance,
) -> String {
    let which = match round.structure.kind {
        _ if any == at_best => String::new(),
        ProtocolKind::MultiLeader => tr!("But not both leaders.").to_owned(),
        _ if any == 0 => tr!("But not the leader.").to_owned(),
        _ => tr!("Only {any} if that includes the leader."),
    };
    let stall = (stall_us >= STALL_MIN_US).then(|| {
        tr!(
            "Writes first stall for {time}.",
            time = unbroken(&wait_words(stall_us))
        )
    });
    sentences(&[which, stall.unwrap_or_default()])
}
