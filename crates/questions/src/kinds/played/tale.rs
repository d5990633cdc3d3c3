//! A story as data, and in the text form.

use serde::Serialize;
use text::{msg, tr};

use super::shown_item;
use crate::kinds::shown_name;

/// Under [`TaleRule::LastWriteWins`], so many seconds lie between two writes. No sum of them equals the error of a clock.
pub const SECONDS_APART: usize = 3;
/// The true time of the first of them.
pub const START_SECOND: usize = 20;
/// How far a wrong clock is off in the text form.
pub const SKEW_SECONDS: i32 = 10;

/// The result of a read that shows no post.
pub const NOTHING: &str = msg!(context: "what a read shows, one short word", "nothing");

/// A few copies, their rule, and what happens to them. Copies and steps are numbered from 0.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Tale {
    pub copies: Vec<&'static str>,
    pub rule: TaleRule,
    /// Whether a leader needs a lease.
    pub has_lease: bool,
    /// Whether the copies elect a new leader, as in Raft. Otherwise a manager chooses it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_votes: bool,
    /// How many seconds the clock of each copy is ahead. It is empty if clocks don't matter.
    pub clocks: Vec<i32>,
    pub steps: Vec<TaleStep>,
}

/// How the copies work together. With the first four rules, the first copy is the leader.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum TaleRule {
    Async,
    SemiSync,
    Majority,
    Sync,
    LastWriteWins,
    Siblings,
    Merge,
    /// No leader, and no copy tells another one anything.
    Plain,
    ReadRepair,
}

/// A row of the picture.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(tag = "step", rename_all = "snake_case")]
pub enum TaleStep {
    /// One copy takes a write, and some others get it at once.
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
    /// A read. It has a result only if the question shows that.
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
    /// A copy beyond the cut asks for votes. The story does not say whether it wins.
    Candidacy {
        copy: usize,
    },
    /// The copies before this one are cut off from the rest.
    Cut {
        before: usize,
    },
    /// A follower may take over, but the story does not say which.
    Election,
    /// All writes that are on their way arrive.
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
    /// An order, which has a key of its own.
    Order(&'static str),
    /// A line in a chat, which has a key of its own.
    Post(&'static str),
    /// Something is put into the cart.
    Addition(&'static str),
    /// Something is taken out of the cart.
    Removal(&'static str),
}

impl TaleRule {
    pub fn has_one_leader(self) -> bool {
        matches!(
            self,
            TaleRule::Async | TaleRule::SemiSync | TaleRule::Majority | TaleRule::Sync
        )
    }

    fn has_no_leader(self) -> bool {
        matches!(self, TaleRule::Plain | TaleRule::ReadRepair)
    }
}

impl TaleStep {
    pub fn write(who: &'static str, what: Datum, at: usize, reaches: Vec<usize>) -> TaleStep {
        TaleStep::Write {
            who,
            what,
            at,
            reaches,
        }
    }

    pub fn read(who: &'static str, from: Vec<usize>) -> TaleStep {
        let result = None;
        TaleStep::Read { who, from, result }
    }
}

impl Tale {
    pub fn new(copies: &[&'static str], rule: TaleRule, steps: Vec<TaleStep>) -> Tale {
        Tale {
            copies: copies.to_vec(),
            rule,
            has_lease: false,
            has_votes: false,
            clocks: Vec::new(),
            steps,
        }
    }

    /// The name of a copy, as it is shown. L, F1 and so on are the same in every language.
    pub fn shown_name(&self, copy: usize) -> &'static str {
        if self.rule.has_one_leader() {
            self.copies[copy]
        } else {
            shown_name(self.copies[copy])
        }
    }

    /// The names of these copies, as they are shown.
    pub fn shown_names(&self, copies: &[usize]) -> Vec<&'static str> {
        copies.iter().map(|copy| self.shown_name(*copy)).collect()
    }

    /// The names of these copies, as they are written.
    fn names(&self, copies: &[usize]) -> Vec<&'static str> {
        copies.iter().map(|copy| self.copies[*copy]).collect()
    }

    /// Each write: its step, what it writes, and where.
    pub fn writes(&self) -> impl Iterator<Item = (usize, Datum, usize)> {
        let steps = self.steps.iter().enumerate();
        steps.filter_map(|(step, it)| match it {
            TaleStep::Write { what, at, .. } => Some((step, *what, *at)),
            _ => None,
        })
    }

    /// Whether the network splits. Then the story does not say how far a write gets.
    pub fn is_cut(&self) -> bool {
        self.steps
            .iter()
            .any(|it| matches!(it, TaleStep::Cut { .. }))
    }

    /// Whether more than half of the copies are cut off from the first leader.
    pub fn has_majority_beyond_cut(&self) -> bool {
        let mut steps = self.steps.iter();
        steps.any(|step| matches!(step, TaleStep::Cut { before } if 2 * before < self.copies.len()))
    }

    /// The copies that the story brings a write to, up to and with the step `until`.
    pub fn reached(&self, write: usize, until: usize) -> Vec<usize> {
        let mut copies = Vec::new();
        for (step, it) in self.steps.iter().enumerate().take(until + 1) {
            match it {
                TaleStep::Write { at, reaches, .. } if step == write => {
                    copies.extend(reaches.iter().chain([at]));
                }
                TaleStep::Arrival { write: of, copy } if *of == write => copies.push(*copy),
                _ => {}
            }
        }
        copies.sort_unstable();
        copies
    }

    /// The story in the text form, and the number of the last line of each step.
    pub fn text(&self) -> (String, Vec<usize>) {
        let mut text = self.system();
        let ends = (0..self.steps.len()).map(|step| {
            text += &self.lines(step);
            text.lines().count()
        });
        let ends = ends.collect();
        (text, ends)
    }

    fn system(&self) -> String {
        let all = self.copies.join(", ");
        let one = format!(
            "leader {} followers {}",
            self.copies[0],
            self.copies[1..].join(", ")
        );
        let mut text = match self.rule {
            TaleRule::Async => format!("{one}  async"),
            TaleRule::SemiSync => format!("{one}  semi-sync  uncommitted reads"),
            TaleRule::Majority => format!("{one}  majority  uncommitted reads"),
            TaleRule::Sync => format!("{one}  sync  uncommitted reads"),
            TaleRule::LastWriteWins => format!("leaders {all}  last write wins"),
            TaleRule::Siblings => format!("leaders {all}  version vectors"),
            TaleRule::Merge => format!("leaders {all}  merge"),
            TaleRule::Plain => format!("leaderless {all}  w 1  r 1"),
            TaleRule::ReadRepair => format!("leaderless {all}  w 1  read repair"),
        };
        text += if self.has_lease { "  fencing\n" } else { "\n" };
        if self.has_votes {
            text += "set /protocol/promotion = majority\nset /protocol/raft_election = true\n";
        }
        text += match self.writes().next() {
            Some((_, Datum::Number(_), _)) => "start x = 0\n",
            Some((_, Datum::Addition(_) | Datum::Removal(_), _)) => "start cart = {tea, jam}\n",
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

    fn lines(&self, step: usize) -> String {
        let name = |copy: &usize| self.copies[*copy];
        match &self.steps[step] {
            TaleStep::Write {
                who,
                what,
                at,
                reaches,
            } => self.write_lines(step, who, *what, name(at), reaches),
            TaleStep::Arrival { write, copy } => {
                let written = self.writes().find(|(step, ..)| step == write);
                let (_, what, _) = written.expect("only a write can arrive");
                format!("{} reaches {}\n", what.assignment(), name(copy))
            }
            TaleStep::Read { who, from, .. } => {
                let keys = match self.writes().next() {
                    Some((_, Datum::Post(_), _)) => "question, answer",
                    _ => "x",
                };
                format!("{who} reads {keys} from {}\n", self.names(from).join(", "))
            }
            TaleStep::Crash { copy } => format!("{} crashes\n", name(copy)),
            TaleStep::Break { copy } => format!("{} loses its disk\n", name(copy)),
            TaleStep::Restart { copy } => format!("{} restarts\nwait 2 seconds\n", name(copy)),
            // "takes over" would be a false line. The followers ask for votes when their timeouts run out.
            TaleStep::Candidacy { .. } if !self.has_majority_beyond_cut() => "wait\n".to_owned(),
            TaleStep::Takeover { copy } | TaleStep::Candidacy { copy } if self.has_lease => {
                format!("{} takes over\nwait\n", name(copy))
            }
            TaleStep::Takeover { copy } | TaleStep::Candidacy { copy } => {
                format!("{} takes over\n", name(copy))
            }
            TaleStep::Cut { before } => {
                let (near, far) = self.copies.split_at(*before);
                let manager = if self.has_votes { "" } else { ", manager" };
                let cut = |copy| format!("cut {copy} from {}{manager}\n", far.join(", "));
                near.iter().map(cut).collect()
            }
            TaleStep::Election => "wait\n".to_owned(),
            // The text form does both after its last line.
            TaleStep::Exchange | TaleStep::End => String::new(),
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
        let does = match what {
            Datum::Addition(item) => format!("{who} adds {item} to cart"),
            Datum::Removal(item) => format!("{who} removes {item} from cart"),
            _ => format!("{who} writes {}", what.assignment()),
        };
        if self.rule.has_no_leader() {
            let first = self.names(&self.reached(step, step)).join(", ");
            let reached = self.reached(step, self.steps.len());
            let missed = Vec::from_iter((0..self.copies.len()).filter(|it| !reached.contains(it)));
            return match self.names(&missed).join(", ") {
                nobody if nobody.is_empty() => format!("{does} reaching {first}\n"),
                missed => {
                    format!("{does} reaching {first}\nthe write is lost on the way to {missed}\n")
                }
            };
        }
        if self.is_cut() {
            return format!("{does} at {at}\n");
        }
        let before = match self.rule {
            TaleRule::LastWriteWins if step > 0 => format!("wait {SECONDS_APART} seconds\n"),
            TaleRule::Siblings => format!("{who} reads x at {at}\n"),
            TaleRule::Merge => format!("{who} reads cart at {at}\n"),
            _ => String::new(),
        };
        let others = match reaches {
            [] => "nobody".to_owned(),
            _ => self.names(reaches).join(", "),
        };
        format!("{before}{does} at {at} reaching {others}\n")
    }
}

impl Datum {
    /// How the picture and the reasons call it.
    pub fn shown(self) -> String {
        match self {
            Datum::Number(_) | Datum::Post(_) => self.label(),
            Datum::Order(item) => shown_item(item).to_owned(),
            Datum::Addition(item) => tr!("+ {item}", item = shown_item(item)),
            Datum::Removal(item) => tr!("− {item}", item = shown_item(item)),
        }
    }

    /// The same in English, as a run has it.
    pub fn label(self) -> String {
        match self {
            Datum::Number(number) => number.to_string(),
            Datum::Order(item) => item.to_owned(),
            Datum::Post(key) => key[..1].to_uppercase(),
            Datum::Addition(item) => format!("+ {item}"),
            Datum::Removal(item) => format!("− {item}"),
        }
    }

    fn assignment(self) -> String {
        match self {
            Datum::Number(number) => format!("x = {number}"),
            Datum::Order(key) => format!("{key} = {key}"),
            Datum::Post(key) => format!("{key} = {}", self.label()),
            Datum::Addition(_) | Datum::Removal(_) => "cart".to_owned(),
        }
    }
}
