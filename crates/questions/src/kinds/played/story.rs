//! The story of a question: a few writes, reads and faults. It is plain data, and converts to a scenario for the simulator.

use serde::Serialize;
use text::{msg, tr};

use super::display_item;
use crate::kinds::display_name;

/// Under [`Rule::LastWriteWins`], the time between two writes. No multiple of it equals the skew of a clock, which avoids ties.
pub const SECONDS_APART: usize = 3;
/// The true time of the first such write.
pub const START_SECOND: usize = 20;
/// How far a slow or fast clock is off. This must match the simulator's "has a slow clock".
pub const SKEW_SECONDS: i32 = 10;

/// The result of a read that shows no post.
pub const NOTHING: &str = msg!(context: "what a read shows, one short word", "nothing");

/// A few copies (replicas), their protocol, and what happens to them. Copies and steps are identified by their index.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Story {
    pub copies: Vec<&'static str>,
    pub rule: Rule,
    /// Whether a leader needs a lease.
    pub has_lease: bool,
    /// Whether the copies elect a new leader, as in Raft. Otherwise a manager chooses it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_votes: bool,
    /// How many seconds the clock of each copy is ahead. Empty if clocks don't matter.
    pub clocks: Vec<i32>,
    pub steps: Vec<Step>,
}

/// The replication protocol. With the first four, copy 0 is the leader.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Rule {
    Async,
    SemiSync,
    Majority,
    Sync,
    LastWriteWins,
    Siblings,
    Merge,
    /// No leader, and no messages between copies.
    Plain,
    ReadRepair,
}

/// One event of a story, and one row of its picture.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(tag = "step", rename_all = "snake_case")]
pub enum Step {
    /// The client `who` writes at the copy `at`, and the copies `reaches` get the write at once.
    Write {
        who: &'static str,
        what: Datum,
        at: usize,
        reaches: Vec<usize>,
    },
    /// The write of an earlier step reaches one more copy.
    Arrival {
        write: usize,
        copy: usize,
    },
    /// The client `who` reads from some copies. There is a `result` only if the question shows it.
    Read {
        who: &'static str,
        from: Vec<usize>,
        result: Option<String>,
    },
    Crash {
        copy: usize,
    },
    /// A copy crashes and loses its disk.
    Break {
        copy: usize,
    },
    Restart {
        copy: usize,
    },
    Takeover {
        copy: usize,
    },
    /// A copy that is cut off from the leader asks for votes. The story does not say whether it wins.
    Candidacy {
        copy: usize,
    },
    /// A partition: the copies `..before` are cut off from the rest.
    Cut {
        before: usize,
    },
    /// A follower may take over, but the story does not say which.
    Election,
    /// All writes in flight arrive.
    Exchange,
    /// A look at what each copy holds.
    End,
}

/// What is written.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Datum {
    /// A value of x.
    Number(u8),
    /// An order for this product in a shop. Each has a key of its own.
    Order(&'static str),
    /// A line in a chat, which has a key of its own.
    Post(&'static str),
    /// Something is put into the cart.
    Addition(&'static str),
    /// Something is taken out of the cart.
    Removal(&'static str),
}

/// A [`Step::Write`]: the index of its step, what it writes, and the copy that takes it.
pub struct Write {
    pub step: usize,
    pub datum: Datum,
    pub origin: usize,
}

impl Rule {
    pub fn has_one_leader(self) -> bool {
        matches!(
            self,
            Self::Async | Self::SemiSync | Self::Majority | Self::Sync
        )
    }

    fn has_no_leader(self) -> bool {
        matches!(self, Rule::Plain | Rule::ReadRepair)
    }
}

impl Step {
    pub fn write(who: &'static str, what: Datum, at: usize, reaches: Vec<usize>) -> Step {
        Step::Write {
            who,
            what,
            at,
            reaches,
        }
    }

    pub fn read(who: &'static str, from: Vec<usize>) -> Step {
        let result = None;
        Step::Read { who, from, result }
    }
}

impl Story {
    pub fn new(copies: &[&'static str], rule: Rule, steps: Vec<Step>) -> Story {
        Story {
            copies: copies.to_vec(),
            rule,
            has_lease: false,
            has_votes: false,
            clocks: Vec::new(),
            steps,
        }
    }

    /// The translated name of a copy. L, F1 and so on are the same in every language.
    pub fn display_name(&self, copy: usize) -> &'static str {
        if self.rule.has_one_leader() {
            self.copies[copy]
        } else {
            display_name(self.copies[copy])
        }
    }

    pub fn display_names(&self, copies: &[usize]) -> Vec<&'static str> {
        copies.iter().map(|copy| self.display_name(*copy)).collect()
    }

    /// The English names of these copies.
    fn names(&self, copies: &[usize]) -> Vec<&'static str> {
        copies.iter().map(|copy| self.copies[*copy]).collect()
    }

    pub fn writes(&self) -> impl Iterator<Item = Write> {
        let steps = self.steps.iter().enumerate();
        steps.filter_map(|(step, event)| match *event {
            Step::Write { what, at, .. } => Some(Write {
                step,
                datum: what,
                origin: at,
            }),
            _ => None,
        })
    }

    /// Whether the network splits. Then the story does not say how far a write gets.
    pub fn is_cut(&self) -> bool {
        let mut steps = self.steps.iter();
        steps.any(|step| matches!(step, Step::Cut { .. }))
    }

    /// Whether more than half of the copies are cut off from the first leader.
    pub fn has_majority_beyond_cut(&self) -> bool {
        let mut steps = self.steps.iter();
        steps.any(|step| matches!(step, Step::Cut { before } if 2 * before < self.copies.len()))
    }

    /// The copies that have the write of the step `write` after the step `until`.
    pub fn reached(&self, write: usize, until: usize) -> Vec<usize> {
        let mut copies = Vec::new();
        for (step, event) in self.steps.iter().enumerate().take(until + 1) {
            match event {
                Step::Write { at, reaches, .. } if step == write => {
                    copies.extend(reaches.iter().chain([at]));
                }
                Step::Arrival {
                    write: arriving,
                    copy,
                } if *arriving == write => copies.push(*copy),
                _ => {}
            }
        }
        copies.sort_unstable();
        copies
    }

    /// The story in the text form, and the number of the last line of each step.
    pub fn text(&self) -> (String, Vec<usize>) {
        let mut text = self.header();
        let ends = (0..self.steps.len()).map(|step| {
            text += &self.step_lines(step);
            text.lines().count()
        });
        let ends = ends.collect();
        (text, ends)
    }

    /// The lines before the steps: the copies, the protocol, the initial values and the clocks.
    fn header(&self) -> String {
        let all = self.copies.join(", ");
        let (leader, followers) = (self.copies[0], self.copies[1..].join(", "));
        let roles = format!("leader {leader} followers {followers}");
        let mut text = match self.rule {
            Rule::Async => format!("{roles}  async"),
            Rule::SemiSync => format!("{roles}  semi-sync  uncommitted reads"),
            Rule::Majority => format!("{roles}  majority  uncommitted reads"),
            Rule::Sync => format!("{roles}  sync  uncommitted reads"),
            Rule::LastWriteWins => format!("leaders {all}  last write wins"),
            Rule::Siblings => format!("leaders {all}  version vectors"),
            Rule::Merge => format!("leaders {all}  merge"),
            Rule::Plain => format!("leaderless {all}  w 1  r 1"),
            Rule::ReadRepair => format!("leaderless {all}  w 1  read repair"),
        };
        text += if self.has_lease { "  fencing\n" } else { "\n" };
        if self.has_votes {
            text += "set /protocol/promotion = majority\nset /protocol/raft_election = true\n";
        }
        text += match self.writes().next().map(|write| write.datum) {
            Some(Datum::Number(_)) => "start x = 0\n",
            Some(Datum::Addition(_) | Datum::Removal(_)) => "start cart = {tea, jam}\n",
            _ => "",
        };
        for (name, skew) in self.copies.iter().zip(&self.clocks) {
            match skew {
                0 => {}
                ..0 => text += &format!("{name} has a slow clock\n"),
                _ => text += &format!("{name} has a fast clock\n"),
            }
        }
        text
    }

    fn step_lines(&self, step: usize) -> String {
        let name = |copy: &usize| self.copies[*copy];
        match &self.steps[step] {
            Step::Write {
                who,
                what,
                at,
                reaches,
            } => self.write_lines(step, who, *what, name(at), reaches),
            Step::Arrival { write, copy } => {
                let arriving = self.writes().find(|candidate| candidate.step == *write);
                let datum = arriving.expect("only a write can arrive").datum;
                format!("{} reaches {}\n", datum.assignment(), name(copy))
            }
            Step::Read { who, from, .. } => {
                let keys = match self.writes().next().map(|write| write.datum) {
                    Some(Datum::Post(_)) => "question, answer",
                    _ => "x",
                };
                format!("{who} reads {keys} from {}\n", self.names(from).join(", "))
            }
            Step::Crash { copy } => format!("{} crashes\n", name(copy)),
            Step::Break { copy } => format!("{} loses its disk\n", name(copy)),
            Step::Restart { copy } => format!("{} restarts\nwait 2 seconds\n", name(copy)),
            // "takes over" would be a false line. The followers ask for votes when their timeouts run out.
            Step::Candidacy { .. } if !self.has_majority_beyond_cut() => "wait\n".to_owned(),
            Step::Takeover { copy } | Step::Candidacy { copy } if self.has_lease => {
                format!("{} takes over\nwait\n", name(copy))
            }
            Step::Takeover { copy } | Step::Candidacy { copy } => {
                format!("{} takes over\n", name(copy))
            }
            Step::Cut { before } => {
                let (near, far) = self.copies.split_at(*before);
                let manager = if self.has_votes { "" } else { ", manager" };
                let cut = |copy| format!("cut {copy} from {}{manager}\n", far.join(", "));
                near.iter().map(cut).collect()
            }
            Step::Election => "wait\n".to_owned(),
            // The text form does both after its last line.
            Step::Exchange | Step::End => String::new(),
        }
    }

    fn write_lines(
        &self,
        step: usize,
        who: &str,
        what: Datum,
        at: &str,
        reaches: &[usize],
    ) -> String {
        let action = match what {
            Datum::Addition(item) => format!("{who} adds {item} to cart"),
            Datum::Removal(item) => format!("{who} removes {item} from cart"),
            _ => format!("{who} writes {}", what.assignment()),
        };
        if self.rule.has_no_leader() {
            let first = self.names(&self.reached(step, step)).join(", ");
            let reached = self.reached(step, self.steps.len());
            let missed =
                Vec::from_iter((0..self.copies.len()).filter(|copy| !reached.contains(copy)));
            let mut lines = format!("{action} reaching {first}\n");
            if !missed.is_empty() {
                let missed = self.names(&missed).join(", ");
                lines += &format!("the write is lost on the way to {missed}\n");
            }
            return lines;
        }
        if self.is_cut() {
            return format!("{action} at {at}\n");
        }
        let before = match self.rule {
            Rule::LastWriteWins if step > 0 => format!("wait {SECONDS_APART} seconds\n"),
            Rule::Siblings => format!("{who} reads x at {at}\n"),
            Rule::Merge => format!("{who} reads cart at {at}\n"),
            _ => String::new(),
        };
        let others = match reaches {
            [] => "nobody".to_owned(),
            _ => self.names(reaches).join(", "),
        };
        format!("{before}{action} at {at} reaching {others}\n")
    }
}

impl Datum {
    /// The translated label, for pictures and explanations.
    pub fn display_label(self) -> String {
        match self {
            Datum::Number(_) | Datum::Post(_) => self.label(),
            Datum::Order(item) => display_item(item).to_owned(),
            Datum::Addition(item) => tr!("+ {item}", item = display_item(item)),
            Datum::Removal(item) => tr!("− {item}", item = display_item(item)),
        }
    }

    /// The English label, as a simulation reports it.
    pub fn label(self) -> String {
        match self {
            Datum::Number(number) => number.to_string(),
            Datum::Order(item) => item.to_owned(),
            Datum::Post(key) => key[..1].to_uppercase(),
            Datum::Addition(item) => format!("+ {item}"),
            Datum::Removal(item) => format!("− {item}"),
        }
    }

    /// The write in the text form, such as `x = 1`.
    fn assignment(self) -> String {
        match self {
            Datum::Number(number) => format!("x = {number}"),
            Datum::Order(key) => format!("{key} = {key}"),
            Datum::Post(key) => format!("{key} = {}", self.label()),
            Datum::Addition(_) | Datum::Removal(_) => "cart".to_owned(),
        }
    }
}
