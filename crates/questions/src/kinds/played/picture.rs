//! Draws a story as a grid: a column for each copy, and a row for each step. Time runs down.
//!
//! A *story* is the list of steps (writes, reads, faults) that a question asks about, and a *copy* is a replica. Both steps and
//! copies are identified by their index. `tr!` translates a text, and its `context` is a note for translators.

use text::language::{listed, sentences, tr_in};
use text::tr;

use super::display_item;
use super::story::{Datum, NOTHING, Rule, SECONDS_APART, START_SECOND, Step, Story};
use crate::drawing::{ColourName, HEIGHT, Illustration, Line, Pill, Size, WIDTH, letter_count};
use crate::kinds::display_name;

/// The colours of the writes, in their order.
const HUES: [ColourName; 4] = ["write-1", "write-2", "write-3", "write-0"];
/// Where the columns and the rows begin, in pixels.
const LEFT: i32 = 146;
const TOP: i32 = 44;
const ROW_HEIGHT_MAX: i32 = 46;
const PILL_HEIGHT: i32 = 21;

/// What the explanation adds to a cell: a green or red ring, and perhaps a text that replaces the cell's own.
pub struct CellMark {
    step: usize,
    copy: usize,
    is_good: bool,
    text: Option<String>,
}

impl CellMark {
    pub fn ring(step: usize, copy: usize, is_good: bool) -> CellMark {
        CellMark {
            step,
            copy,
            is_good,
            text: None,
        }
    }

    pub fn with_text(self, text: &str) -> CellMark {
        let text = Some(text.to_owned());
        CellMark { text, ..self }
    }
}

struct Grid<'a> {
    story: &'a Story,
    marks: &'a [CellMark],
    picture: Illustration,
}

/// The picture of a story, with its description. The question itself has no `marks`.
pub fn draw(story: &Story, marks: &[CellMark]) -> Illustration {
    let steps = (0..story.steps.len()).map(|step| {
        let (number, sentences) = (step + 1, describe_row(story, step));
        tr!("Step {number}: {sentences}")
    });
    let names = story.display_names(&Vec::from_iter(0..story.copies.len()));
    let skews = names.iter().zip(&story.clocks);
    let clocks = skews.map(|(name, skew)| match skew {
        0 => tr!("The clock of {name} is right."),
        ..0 => tr!("The clock of {name} is {seconds} s slow.", seconds = -skew),
        _ => tr!("The clock of {name} is {seconds} s fast.", seconds = skew),
    });
    let copies = tr!("The copies are {names}.", names = listed(&names));
    let description = Vec::from_iter([copies].into_iter().chain(clocks).chain(steps));
    let mut grid = Grid {
        story,
        marks,
        picture: Illustration::new(sentences(&description)),
    };
    if !story.clocks.is_empty() {
        let label = tr!(context: "before “right” or “10 s slow”", "Its clock is");
        let left_of_the_clocks = (23, 31);
        grid.picture.label(left_of_the_clocks, label);
    }
    (0..story.copies.len()).for_each(|copy| grid.column(copy));
    (0..story.steps.len()).for_each(|step| grid.row(step));
    grid.picture
}

fn clock_label(skew: i32) -> String {
    match skew {
        0 => tr!(context: "short label of a clock", "right").to_owned(),
        ..0 => tr!(context: "short label of a clock", "{seconds} s slow", seconds = -skew),
        _ => tr!(context: "short label of a clock", "{seconds} s fast", seconds = skew),
    }
}

/// The label and the colour of the write in this step.
fn write_label(story: &Story, step: usize) -> (String, ColourName) {
    let mut writes = story.writes().zip(HUES.into_iter().cycle());
    let found = writes.find(|(write, _)| write.step == step);
    let (write, hue) = found.expect("the step is a write");
    (write.datum.display_label(), hue)
}

/// The text at the left of a row.
fn row_label(story: &Story, step: usize) -> String {
    let name = |copy: &usize| story.display_name(*copy);
    match &story.steps[step] {
        Step::Write { who, what, .. } => {
            let who = display_name(who);
            match what {
                _ if story.rule == Rule::LastWriteWins => {
                    let time = START_SECOND + step * SECONDS_APART;
                    tr!(context: "short label in a picture", "{who} writes at {time} s")
                }
                Datum::Number(number) => {
                    tr!(context: "short label in a picture", "{who} writes {number}")
                }
                Datum::Order(item) => {
                    tr!(context: "short label in a picture", "{who} orders {product}", product = display_item(item))
                }
                Datum::Post(_) => {
                    tr!(context: "short label in a picture", "{who} posts {letter}", letter = what.display_label())
                }
                Datum::Addition(item) => {
                    tr!(context: "short label in a picture", "{who} adds {product}", product = display_item(item))
                }
                Datum::Removal(item) => {
                    tr!(context: "short label in a picture", "{who} removes {product}", product = display_item(item))
                }
            }
        }
        Step::Arrival { write, copy } => {
            let (value, _) = write_label(story, *write);
            let copy = name(copy);
            tr!(context: "short label in a picture", "{value} reaches {copy}")
        }
        Step::Read { who, .. } => {
            tr!(context: "short label in a picture", "{who} reads", who = display_name(who))
        }
        Step::Crash { copy } => {
            tr!(context: "short label in a picture", "{copy} crashes", copy = name(copy))
        }
        Step::Break { copy } => {
            tr!(context: "short label in a picture", "{copy} breaks", copy = name(copy))
        }
        Step::Restart { copy } => {
            tr!(context: "short label in a picture", "{copy} comes back", copy = name(copy))
        }
        Step::Takeover { copy } => {
            tr!(context: "short label in a picture", "{copy} takes over", copy = name(copy))
        }
        Step::Candidacy { copy } => {
            tr!(context: "short label in a picture", "{copy} asks for votes", copy = name(copy))
        }
        Step::Cut { .. } => {
            tr!(context: "short label in a picture", "The network splits").to_owned()
        }
        Step::Election => tr!(context: "short label in a picture", "Failover").to_owned(),
        Step::Exchange => tr!(context: "short label in a picture", "All writes arrive").to_owned(),
        Step::End => tr!(context: "short label in a picture", "In the end").to_owned(),
    }
}

/// The description of a row, for screen readers.
fn describe_row(story: &Story, step: usize) -> String {
    let event = row_label(story, step);
    let names = |copies: &[usize]| listed(&story.display_names(copies));
    match &story.steps[step] {
        Step::Write {
            what, at, reaches, ..
        } => {
            let (value, copy) = (what.display_label(), story.display_name(*at));
            match &reaches[..] {
                _ if story.is_cut() => tr!("{event}, and sends that to {copy}."),
                [] => tr!("{event}. Only {copy} has {value}."),
                _ => tr!(
                    "{event}. {copy} has {value}, and it reaches {others}.",
                    others = names(reaches)
                ),
            }
        }
        Step::Read { who, from, result } => {
            let (who, copies) = (display_name(who), names(from));
            match result.as_deref() {
                Some(NOTHING) => tr!("{who} reads from {copies}, and sees nothing."),
                Some(value) => tr!("{who} reads from {copies}, and sees {value}."),
                None => tr!("{who} reads from {copies}."),
            }
        }
        Step::Cut { before } => {
            let [near, far] =
                [0..*before, *before..story.copies.len()].map(|side| names(&Vec::from_iter(side)));
            tr!("The network splits, with {near} on one side, and {far} on the other.")
        }
        _ => tr!("{event}."),
    }
}

impl Grid<'_> {
    fn x(&self, copy: usize) -> i32 {
        LEFT + (2 * copy as i32 + 1) * (WIDTH - 2 - LEFT) / (2 * self.story.copies.len() as i32)
    }

    fn y(&self, step: usize) -> i32 {
        let height = ((HEIGHT - 4 - TOP) / self.story.steps.len() as i32).min(ROW_HEIGHT_MAX);
        TOP + step as i32 * height + height / 2
    }

    /// Draws a copy's name, and a vertical line for as long as it is up.
    fn column(&mut self, copy: usize) {
        let (story, x) = (self.story, self.x(copy));
        let (colour, note) = match story.clocks.get(copy) {
            Some(skew) => ("ink", clock_label(*skew)),
            None if story.rule.has_one_leader() && copy == 0 => {
                ("leader", tr!("leader").to_owned())
            }
            None if story.rule.has_one_leader() => ("follower", String::new()),
            None => ("ink", String::new()),
        };
        let has_note = story.rule.has_one_leader() || !story.clocks.is_empty();
        let y = if has_note { 15 } else { 26 };
        self.picture
            .bold((x, y), 14, colour, story.display_name(copy));
        if !note.is_empty() {
            self.picture.text((x, 31), 13, colour, &note);
        }
        let mut up_since = Some(TOP - 2);
        for (step, event) in story.steps.iter().enumerate() {
            let y = self.y(step);
            match (event, up_since) {
                (Step::Crash { copy: target } | Step::Break { copy: target }, Some(top))
                    if *target == copy =>
                {
                    self.picture.line((x, top), (x, y), "wire", Line::Thin);
                    up_since = None;
                }
                (Step::Restart { copy: target }, _) if *target == copy => up_since = Some(y),
                _ => {}
            }
        }
        if let Some(top) = up_since {
            self.picture
                .line((x, top), (x, HEIGHT - 6), "wire", Line::Thin);
        }
    }

    fn row(&mut self, step: usize) {
        let (story, y) = (self.story, self.y(step));
        self.picture.note((11, y), &(step + 1).to_string());
        self.picture.label((23, y), &row_label(story, step));
        let all = 0..story.copies.len();
        match &story.steps[step] {
            Step::Write { at, reaches, .. } => {
                self.deliveries(step, step, *at, reaches);
                let (text, hue) = write_label(story, step);
                let pill = if story.is_cut() {
                    Pill::Dashed
                } else {
                    Pill::Filled
                };
                self.cell(step, *at, hue, pill, &text);
            }
            Step::Arrival { write, copy } => {
                let arriving = story.writes().find(|candidate| candidate.step == *write);
                let origin = arriving.map_or(0, |write| write.origin);
                self.deliveries(step, *write, origin, &[*copy]);
            }
            Step::Read { from, result, .. } => {
                let text = match result.as_deref() {
                    Some(NOTHING) => tr_in("what a read shows, one short word", NOTHING),
                    Some(posts) => posts,
                    None if from.len() > 1 => {
                        tr!(context: "a reader asks this copy, one short word", "asks")
                    }
                    None => "?",
                };
                for copy in from {
                    self.cell(step, *copy, "read", Pill::Hollow, text);
                }
            }
            Step::Crash { copy } | Step::Break { copy } => {
                self.picture.cross((self.x(*copy), y), 7);
            }
            Step::Restart { copy } => {
                let text = tr!(context: "a machine is back, one short word", "back");
                self.cell(step, *copy, "ink-2", Pill::Hollow, text);
            }
            Step::Takeover { copy } => {
                let text = tr!(context: "a machine is now the leader, one short word", "leads");
                self.cell(step, *copy, "leader", Pill::Hollow, text);
            }
            Step::Cut { before } => {
                let x = (self.x(before - 1) + self.x(*before)) / 2;
                self.picture
                    .line((x, y - 10), (x, HEIGHT - 6), "bad", Line::Dashed);
            }
            Step::Candidacy { copy } => self.unknown_cell(step, *copy),
            Step::Election => {
                let is_up = |copy: &usize| !story.steps.contains(&Step::Crash { copy: *copy });
                for copy in all.filter(is_up) {
                    self.unknown_cell(step, copy);
                }
            }
            Step::Exchange | Step::End => all.for_each(|copy| self.unknown_cell(step, copy)),
        }
    }

    /// Draws arrows in the row `step`, from one copy to those that get the write of the step `write`.
    fn deliveries(&mut self, step: usize, write: usize, from: usize, to: &[usize]) {
        let ((text, hue), y) = (write_label(self.story, write), self.y(step));
        for copy in to {
            let (start, x) = (self.x(from), self.x(*copy));
            let end = x - (x - start).signum() * (pill_size(&text).0 / 2 + 2);
            self.picture.arrow((start, y), (end, y), hue, Line::Solid);
        }
        for copy in to {
            self.cell(step, *copy, hue, Pill::Filled, &text);
        }
    }

    /// Draws a question mark, which the explanation fills in or removes.
    fn unknown_cell(&mut self, step: usize, copy: usize) {
        let is_marked = |mark: &CellMark| (mark.step, mark.copy) == (step, copy);
        if self.marks.is_empty() || self.marks.iter().any(is_marked) {
            self.cell(step, copy, "ink-2", Pill::Hollow, "?");
        }
    }

    fn cell(&mut self, step: usize, copy: usize, hue: ColourName, pill: Pill, text: &str) {
        let at = (self.x(copy), self.y(step));
        let mut marks = self.marks.iter();
        let mark = marks.find(|mark| (mark.step, mark.copy) == (step, copy));
        let text = mark.and_then(|mark| mark.text.as_deref()).unwrap_or(text);
        let (width, height) = pill_size(text);
        if let Some(mark) = mark {
            let (fill, edge, line) = if mark.is_good {
                ("ok-soft", "ok", Line::Solid)
            } else {
                ("bad-soft", "bad", Line::Dashed)
            };
            let ring = (width + 8, height + 8);
            self.picture.frame(at, ring, fill, edge, line);
        }
        self.picture.pill(at, (width, height), hue, pill, text);
    }
}

fn pill_size(text: &str) -> Size {
    ((10 + 7 * letter_count(text)).max(24), PILL_HEIGHT)
}
