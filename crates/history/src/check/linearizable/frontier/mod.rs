//! Linearizability if values repeat, are swapped, or may never have been written. This sweeps over the timeline,
//! after Lowe, "Testing for linearizability" (2017), adapted to registers.
//!
//! A *configuration* is a value that the register may hold at a moment, with the operations that led to it. The sweep
//! puts an operation in order only when it must: when an operation returns, the sweep extends every configuration
//! without it by pending operations. If no configuration is left, no order explains the history.
//!
//! These rules keep the configurations few:
//! - A pending read of the current value is put in order at once, because it changes nothing.
//! - A pending write that nobody needs to see can be put directly before any other write. So a write that was invoked
//!   before the last write was put in order (`covered`) may simply return.
//! - The register passes through another value only if a pending operation needs to see that value.
//! - Of equal pending writes, the one that returns first is used. One of unknown outcome is used only if there is no
//!   other. Of those, only the number used matters, and not even that if more are left than can ever be needed.
//! - If everything that is possible from one configuration is possible from another, only the other is kept.
//!
//! If there are still too many, two approximations decide what they can. One keeps the likeliest
//! configurations: if one of them survives, an order exists. The other merges them into configurations that
//! can do more: if even these die, there is no order.
//!
//! Most configurations differ only in the operations of unknown outcome that they used. So a first sweep lets those take effect
//! any number of times. That is cheap, and most violations show even then.

use crate::check::linearizable::frontier::configuration::{
    Configuration, Kinds, Seen, keep_likeliest, merge,
};
use crate::check::linearizable::frontier::trail::{Taken, Trail};
use crate::check::linearizable::timeline::{OPEN, Timeline};
use crate::check::linearizable::{Judged, within};
use crate::{Action, Operation, Steps, ValueId};

mod configuration;
mod trail;

/// Judges the operations on one key.
pub(super) fn judge(
    operations: &[Operation],
    timeline: &Timeline,
    initial: ValueId,
    steps: &mut Steps,
) -> Judged {
    judge_from(FIRST_WIDTH, operations, timeline, initial, steps)
}

/// The same, with `width` configurations at first.
pub(super) fn judge_from(
    width: usize,
    operations: &[Operation],
    timeline: &Timeline,
    initial: ValueId,
    steps: &mut Steps,
) -> Judged {
    let sweep =
        |width: usize, surplus: Surplus| Sweep::of(operations, timeline, initial, width, surplus);
    if operations.iter().any(|one| one.ends.is_none()) {
        let mut reusing = sweep(width * MERGED, Surplus::Merge);
        reusing.reuses = true;
        let given = steps.left() / REUSING_DIVISOR;
        if let Swept::Died(place) = within(given, steps, |steps| reusing.run(steps)) {
            return Judged::No(place);
        }
    }
    let mut approximations = [
        sweep(width, Surplus::Drop),
        sweep(width * MERGED, Surplus::Merge),
    ];
    let mut share = FIRST_SHARE;
    // It is not known which of them will decide. So they take turns, and each continues where it stopped.
    while !steps.is_spent() {
        for approximation in &mut approximations {
            // Merging either shows quickly that there is no order, or hardly helps. So it gets fewer steps.
            let given = match approximation.surplus {
                Surplus::Drop => share,
                Surplus::Merge => share / 4,
            };
            let swept = within(given.min(steps.left()), steps, |steps| {
                approximation.run(steps)
            });
            let is_exact = !approximation.at.is_approximate;
            match swept {
                Swept::Survived if is_exact || approximation.surplus == Surplus::Drop => {
                    return Judged::Yes(approximation.order());
                }
                Swept::Died(place) if is_exact || approximation.surplus == Surplus::Merge => {
                    return Judged::No(place);
                }
                Swept::Survived | Swept::Died(_) => {
                    *approximation = sweep(approximation.width * WIDER, approximation.surplus);
                }
                Swept::Stopped => {}
            }
        }
        share = share.saturating_mul(2);
    }
    Judged::Unknown
}

/// How many configurations are kept at first.
const FIRST_WIDTH: usize = 8;
/// If configurations are merged, this many times as many are kept.
const MERGED: usize = 8;
/// If there were too few configurations, the next sweep keeps this many times as many.
const WIDER: usize = 4;
/// After going back, a sweep may keep up to this many times as many configurations.
const WIDEST: usize = 256;
/// After how many moments a sweep remembers its state, at least.
const STRIDE: usize = 32;
/// How many of these states it remembers, at most.
const STATES_MAX: usize = 256;
/// Large states are remembered less often: the moments between two are their values and slots, divided by this.
const STRIDE_SIZE: usize = 256;
/// How many values and slots the remembered states may have together.
const STATES_SIZE: usize = 16 << 20;
/// How many steps each approximation takes in the first turn.
const FIRST_SHARE: u64 = 1_000_000;
/// The sweep that reuses operations of unknown outcome can only prove a `no`. It gets the steps divided by this.
const REUSING_DIVISOR: u64 = 8;

/// What to do if there are too many configurations.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Surplus {
    /// Keep only the likeliest.
    Drop,
    /// Merge them into configurations that can do at least as much.
    Merge,
}

/// How a sweep ended.
enum Swept {
    /// A configuration reached the end.
    Survived,
    /// No configuration got past this place of the timeline.
    Died(u32),
    /// The budget was too small.
    Stopped,
}

/// What an operation does. Values are numbered by their place in the key's own list.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Does {
    Write(u32),
    Read(u32),
    Swap(u32, u32),
    NoSwap(u32),
}

/// Equal writes, or equal swaps, of unknown outcome.
struct Class {
    /// The value that the swap must find; `None` for a write.
    from: Option<u32>,
    to: u32,
}

/// How many operations may still need to see a value.
#[derive(Clone, Copy, Default)]
struct Demand {
    /// Reads and swaps that have not returned.
    left: u32,
    /// Swaps of unknown outcome. They count during the whole sweep.
    open: u32,
}

struct Sweep<'a> {
    timeline: &'a Timeline,
    initial: u32,
    does: Vec<Does>,
    /// By operation, its slot while it is pending.
    slot_of: Vec<usize>,
    /// By operation of unknown outcome, its class.
    class_of: Vec<Option<usize>>,
    classes: Vec<Class>,
    /// By value, the class of writes that write it.
    write_of: Vec<Option<usize>>,
    /// By value, the classes of swaps that replace it.
    swaps_from: Vec<Vec<usize>>,
    /// By value, the classes of swaps that write it.
    swaps_to: Vec<Vec<usize>>,
    surplus: Surplus,
    /// Whether an operation of unknown outcome may take effect any number of times.
    reuses: bool,
    /// How many configurations are kept.
    width: usize,
    /// How many are kept up to `wide_upto`, because the sweep did not get past that place with fewer.
    wide: usize,
    wide_upto: usize,
    /// The farthest place at which no configuration was left.
    died: usize,
    at: State,
    /// After how many moments it remembers its state.
    stride: usize,
    /// Earlier states, from the start on, to go back to.
    states: Vec<State>,
    /// Room for what the pending operations need.
    wanted: Wanted,
}

/// The state of a sweep.
#[derive(Clone)]
struct State {
    /// How many moments of the timeline are over.
    place: usize,
    /// By class, how many of its operations were invoked so far.
    supply: Vec<u32>,
    /// By value, how many operations may still need it.
    demand: Vec<Demand>,
    /// Failed swaps that have not returned. Each needs to see any value other than its own.
    no_swaps_left: u32,
    /// By slot, the pending operation.
    slots: Vec<Option<usize>>,
    /// The slots that have one, by its kind.
    kinds: Kinds,
    front: Vec<Configuration>,
    /// Whether some configurations were dropped or merged.
    is_approximate: bool,
}

impl<'a> Sweep<'a> {
    fn of(
        operations: &[Operation],
        timeline: &'a Timeline,
        initial: ValueId,
        width: usize,
        surplus: Surplus,
    ) -> Self {
        let mut values = vec![initial];
        for operation in operations {
            match operation.action {
                Action::Write(value) | Action::Read(value) | Action::NoSwap(value) => {
                    values.push(value);
                }
                Action::Swap(from, to) => values.extend([from, to]),
            }
        }
        values.sort_unstable();
        values.dedup();
        let place = |value: ValueId| values.partition_point(|other| *other < value) as u32;
        let mut sweep = Sweep {
            timeline,
            initial: place(initial),
            does: Vec::new(),
            slot_of: vec![0; operations.len()],
            class_of: Vec::new(),
            classes: Vec::new(),
            write_of: vec![None; values.len()],
            swaps_from: vec![Vec::new(); values.len()],
            swaps_to: vec![Vec::new(); values.len()],
            surplus,
            reuses: false,
            width,
            wide: width,
            wide_upto: 0,
            died: 0,
            at: State {
                place: 0,
                supply: Vec::new(),
                demand: vec![Demand::default(); values.len()],
                no_swaps_left: 0,
                slots: Vec::new(),
                kinds: Kinds::default(),
                front: vec![Configuration {
                    value: place(initial),
                    covered: 0,
                    done: Vec::new(),
                    used: Vec::new(),
                    trail: Trail::default(),
                }],
                is_approximate: false,
            },
            stride: STRIDE,
            states: Vec::new(),
            wanted: Wanted::of(values.len()),
        };
        let mut kinds: Vec<(Option<u32>, u32)> = Vec::new();
        for operation in operations {
            let is_open = operation.ends.is_none();
            let does = match operation.action {
                Action::Write(value) => Does::Write(place(value)),
                Action::Read(value) => Does::Read(place(value)),
                Action::Swap(from, to) if from == to => Does::Read(place(from)),
                Action::Swap(from, to) => Does::Swap(place(from), place(to)),
                Action::NoSwap(from) => Does::NoSwap(place(from)),
            };
            match does {
                Does::Swap(from, _) if is_open => sweep.at.demand[from as usize].open += 1,
                Does::Read(value) | Does::Swap(value, _) if !is_open => {
                    sweep.at.demand[value as usize].left += 1;
                }
                Does::NoSwap(_) => sweep.at.no_swaps_left += 1,
                _ => {}
            }
            if is_open {
                kinds.extend(does.kind());
            }
            sweep.does.push(does);
        }
        kinds.sort_unstable();
        kinds.dedup();
        let class = |(operation, does): (&Operation, &Does)| {
            let kind = does.kind().filter(|_| operation.ends.is_none())?;
            Some(kinds.partition_point(|other| *other < kind))
        };
        sweep.class_of = operations.iter().zip(&sweep.does).map(class).collect();
        for (class, (from, to)) in kinds.iter().enumerate() {
            match from {
                None => sweep.write_of[*to as usize] = Some(class),
                Some(from) => {
                    sweep.swaps_from[*from as usize].push(class);
                    sweep.swaps_to[*to as usize].push(class);
                }
            }
        }
        sweep.at.supply = vec![0; kinds.len()];
        let classes = kinds.into_iter().map(|(from, to)| Class { from, to });
        sweep.classes = classes.collect();
        sweep.states.push(sweep.at.clone());
        sweep
    }

    /// Continues to the end, if the budget is enough. If not, it can be called again.
    fn run(&mut self, steps: &mut Steps) -> Swept {
        while let Some((operation, is_return)) = self.timeline.events.get(self.at.place) {
            self.at.place += 1;
            let now = self.at.place;
            if !is_return {
                self.invoked(*operation);
            } else if !self.returned(*operation, now as u32, steps) {
                self.at = self.states[self.states.len() - 1].clone();
                return Swept::Stopped;
            }
            if self.at.front.is_empty() {
                self.died = self.died.max(now);
                if !self.goes_back() {
                    return Swept::Died(self.died as u32);
                }
            } else if now.is_multiple_of(self.stride) {
                if now > self.wide_upto {
                    self.wide = self.width;
                }
                // Copying and keeping states must not take more time and memory than the search itself.
                let size = self.at.demand.len() + self.at.slots.len();
                self.stride = STRIDE.max(size / STRIDE_SIZE);
                let most = STATES_MAX.min(STATES_SIZE / size);
                match self.surplus {
                    Surplus::Merge => self.states.clear(),
                    // The first state is always kept.
                    Surplus::Drop if self.states.len() > most => drop(self.states.remove(1)),
                    Surplus::Drop => {}
                }
                self.states.push(self.at.clone());
            }
        }
        Swept::Survived
    }

    /// Goes back to a moment before the right configuration was probably dropped, and keeps more of them from there
    /// on. Returns false if that can't help.
    fn goes_back(&mut self) -> bool {
        let is_final = self.surplus == Surplus::Merge || !self.at.is_approximate;
        if is_final || self.wide >= self.width * WIDEST {
            return false;
        }
        self.wide *= 2;
        self.wide_upto = self.died + self.stride;
        let upto = (self.at.place).saturating_sub(self.stride * self.wide / self.width);
        let is_late = |state: &State| state.place > upto;
        let kept = self
            .states
            .iter()
            .position(is_late)
            .unwrap_or(self.states.len());
        self.states.truncate(kept.max(1));
        self.at = self.states[self.states.len() - 1].clone();
        true
    }

    fn invoked(&mut self, operation: usize) {
        let does = self.does[operation];
        if self.timeline.spans[operation].1 == OPEN {
            if let Some(class) = self.class_of[operation] {
                self.at.supply[class] += 1;
            }
            return;
        }
        let slot = self.at.kinds.first_free();
        if slot == self.at.slots.len() {
            self.at.slots.push(None);
        }
        self.at.slots[slot] = Some(operation);
        self.at.kinds.put(slot, does);
        self.slot_of[operation] = slot;
        for configuration in &mut self.at.front {
            configuration
                .done
                .resize(self.at.slots.len().div_ceil(64), 0);
            if does.changes_nothing_at(configuration.value) {
                configuration.put(slot);
            }
        }
    }

    /// Extends every configuration until this operation is in order. Returns false if the budget is spent.
    fn returned(&mut self, operation: usize, now: u32, steps: &mut Steps) -> bool {
        let slot = self.slot_of[operation];
        let cost = 1 + self.at.slots.len() as u64;
        let mut next: Vec<Configuration> = Vec::new();
        let mut behind = Vec::new();
        for configuration in std::mem::take(&mut self.at.front) {
            if configuration.has(slot) {
                next.push(configuration)
            } else {
                behind.push(configuration)
            }
        }
        let mut seen = Seen::default();
        let kinds = self.at.kinds.clone();
        let was_behind = !behind.is_empty();
        let mut possible: Vec<Step> = Vec::new();
        let mut wanted = std::mem::take(&mut self.wanted);
        let mut queue: Vec<Configuration> = Vec::new();
        for configuration in behind {
            if let Does::Write(value) = self.does[operation]
                && self.timeline.spans[operation].0 < configuration.covered
            {
                let mut overwritten = configuration.clone();
                overwritten.put(slot);
                overwritten.trail.push(Taken::Overwritten(operation), now);
                next.push(overwritten);
                if !self.is_wanted_later(value) {
                    continue;
                }
            }
            queue.push(configuration);
        }
        // Configurations that use the fewest operations of unknown outcome come first.
        let mut levels = vec![queue];
        let mut looked_at = 0;
        let mut level = 0;
        while level < levels.len() {
            let mut at = 0;
            while at < levels[level].len() {
                looked_at += 1;
                if !steps.take(cost) {
                    self.wanted = wanted;
                    return false;
                }
                if self.surplus == Surplus::Drop && looked_at > 4 * self.wide {
                    self.at.is_approximate = true;
                    break;
                }
                let from = levels[level][at].clone();
                self.possible(&from, slot, &mut wanted, &mut possible);
                // Each of them looks at all slots.
                steps.take(8.max(cost / 4) * possible.len() as u64);
                for step in possible.drain(..) {
                    let extended = self.extended(&from, step, now);
                    if extended.has(slot) {
                        next.push(extended);
                    } else if seen.is_new(&extended, &kinds, steps) {
                        let above = level + 1;
                        if above == levels.len() {
                            levels.push(Vec::new());
                        }
                        levels[above].push(extended);
                    }
                }
                at += 1;
            }
            level += 1;
        }
        self.wanted = wanted;
        match self.does[operation] {
            Does::Read(value) | Does::Swap(value, _) => self.at.demand[value as usize].left -= 1,
            Does::NoSwap(_) => self.at.no_swaps_left -= 1,
            Does::Write(_) => {}
        }
        self.at.slots[slot] = None;
        self.at.kinds.clear(slot);
        for configuration in &mut next {
            configuration.clear(slot);
        }
        self.forget(&mut next);
        if was_behind {
            self.thin(&mut next, &kinds, steps);
        }
        self.at.front = next;
        true
    }

    /// Finds the steps that may come next, on the way to the operation in slot `due`.
    fn possible(
        &self,
        from: &Configuration,
        due: usize,
        wanted: &mut Wanted,
        possible: &mut Vec<Step>,
    ) {
        self.want(from, wanted);
        let pending = &wanted.pending;
        let is_step = |(slot, does): &&(usize, Does)| match *does {
            Does::Write(value) => *slot == due || wanted.has(value),
            Does::Swap(wants, _) => wants == from.value,
            Does::Read(_) | Does::NoSwap(_) => false,
        };
        let nexts = pending.iter().filter(is_step);
        let mut nexts: Vec<(Does, u32, usize)> = nexts
            .map(|(slot, does)| (*does, self.ends(*slot), *slot))
            .collect();
        // Of equal operations, the one that returns first is enough.
        nexts.sort_unstable();
        nexts.dedup_by_key(|(does, ..)| *does);
        nexts.sort_unstable_by_key(|(.., slot)| *slot);
        possible.extend(nexts.iter().map(|(.., slot)| Step::Pending(*slot)));
        let mut unknown = |class: usize| {
            let does = self.classes[class].does();
            let is_pending = || match does {
                Does::Write(value) => wanted.written.has(value),
                _ => pending.iter().any(|(_, other)| *other == does),
            };
            if self.at.supply[class] > from.used(class) && !is_pending() {
                possible.push(Step::Unknown(class));
            }
        };
        for class in &self.swaps_from[from.value as usize] {
            if wanted.has(self.classes[*class].to) {
                unknown(*class);
            }
        }
        let any = 0..self.at.demand.len() as u32;
        let values: &mut dyn Iterator<Item = u32> = if wanted.any {
            &mut any.into_iter()
        } else {
            &mut wanted.values.iter().copied()
        };
        for value in values {
            if let Some(class) = self.write_of[value as usize] {
                unknown(class);
            }
        }
    }

    /// Finds the pending operations that are not in order yet, and the values that may help them.
    fn want(&self, at: &Configuration, wanted: &mut Wanted) {
        wanted.clear();
        for (slot, operation) in self.at.slots.iter().enumerate() {
            let Some(operation) = operation.filter(|_| !at.has(slot)) else {
                continue;
            };
            let does = self.does[operation];
            wanted.pending.push((slot, does));
            match does {
                Does::Read(value) | Does::Swap(value, _) => wanted.add(value),
                Does::NoSwap(_) => wanted.any = true,
                Does::Write(value) => _ = wanted.written.add(value),
            }
        }
        // A value also helps if a swap of unknown outcome can turn it into one of these.
        let mut place = 0;
        while place < wanted.values.len() && !wanted.any {
            for class in &self.swaps_to[wanted.values[place] as usize] {
                if let Some(value) = self.classes[*class].from
                    && self.at.supply[*class] > at.used(*class)
                {
                    wanted.add(value);
                }
            }
            place += 1;
        }
    }

    /// When the pending operation in a slot returns.
    fn ends(&self, slot: usize) -> u32 {
        self.at.slots[slot].map_or(OPEN, |operation| self.timeline.spans[operation].1)
    }

    /// Whether any operation that has not returned may need to see this value.
    fn is_wanted_later(&self, value: u32) -> bool {
        let demand = self.at.demand[value as usize];
        demand.left + demand.open + self.at.no_swaps_left > 0
    }

    fn extended(&self, from: &Configuration, step: Step, now: u32) -> Configuration {
        let mut to = from.clone();
        let does = match step {
            Step::Pending(slot) => {
                to.put(slot);
                self.at.slots[slot].map(|operation| {
                    to.trail.push(Taken::Operation(operation), now);
                    self.does[operation]
                })
            }
            Step::Unknown(place) => {
                if !self.reuses {
                    to.use_one(place);
                }
                to.trail.push(Taken::Unknown(place), now);
                Some(self.classes[place].does())
            }
        };
        match does {
            Some(Does::Write(value)) => (to.value, to.covered) = (value, now),
            Some(Does::Swap(_, value)) => to.value = value,
            _ => {}
        }
        for (slot, operation) in self.at.slots.iter().enumerate() {
            if operation.is_some_and(|operation| self.does[operation].changes_nothing_at(to.value))
            {
                to.put(slot);
            }
        }
        to
    }

    /// Forgets how many operations of a class were used if that no longer matters.
    fn forget(&self, configurations: &mut [Configuration]) {
        for configuration in configurations {
            configuration.used.retain(|(place, used)| {
                let class = &self.classes[*place as usize];
                let demand = self.at.demand[class.to as usize];
                self.at.supply[*place as usize] - used
                    < demand.left + demand.open + self.at.no_swaps_left
            });
        }
    }

    /// Drops configurations that others stand for. If too many are left, it drops or merges more.
    fn thin(&mut self, front: &mut Vec<Configuration>, kinds: &Kinds, steps: &mut Steps) {
        if front.len() < 2 {
            return;
        }
        steps.take(8 * front.len() as u64);
        front.sort_by_cached_key(|configuration| configuration.order(kinds));
        let mut kept: Vec<Configuration> = Vec::new();
        for configuration in front.drain(..) {
            let group = kept.partition_point(|other| other.value < configuration.value);
            steps.take((kept.len() - group) as u64);
            let alike = &kept[group..];
            if !(alike.iter()).any(|other| other.stands_for(&configuration, kinds)) {
                kept.push(configuration);
            }
        }
        if kept.len() > self.wide {
            self.at.is_approximate = true;
            match self.surplus {
                Surplus::Drop => keep_likeliest(&mut kept, kinds, self.wide),
                Surplus::Merge => merge(&mut kept, kinds),
            }
        }
        *front = kept;
    }
}

/// The next operation to put in order.
#[derive(Clone, Copy)]
enum Step {
    /// The pending operation in this slot.
    Pending(usize),
    /// One of this class of unknown outcome.
    Unknown(usize),
}

/// What the pending operations of a configuration need.
#[derive(Default)]
struct Wanted {
    /// The pending operations that are not in order yet, with their slots.
    pending: Vec<(usize, Does)>,
    /// The values that they need to see, or that swaps could turn into those.
    values: Vec<u32>,
    /// The same values as a set.
    is_wanted: Marks,
    /// The values that the pending operations write.
    written: Marks,
    /// Whether a failed swap is among them. Then any value may help, because it may lead to one that the swap can
    /// see.
    any: bool,
}

impl Wanted {
    /// Empty sets, for a key with this many different values.
    fn of(values: usize) -> Self {
        Wanted {
            is_wanted: Marks::of(values),
            written: Marks::of(values),
            ..Wanted::default()
        }
    }

    fn clear(&mut self) {
        self.pending.clear();
        self.values.clear();
        self.is_wanted.round += 1;
        self.written.round += 1;
        self.any = false;
    }

    fn add(&mut self, value: u32) {
        if self.is_wanted.add(value) {
            self.values.push(value);
        }
    }

    fn has(&self, value: u32) -> bool {
        // If `any` is set, even the value that the failed swap must not see may help: another swap can replace it.
        self.is_wanted.has(value) || self.any
    }
}

/// A set of values that is emptied at once: only the marks of the current round count.
#[derive(Default)]
struct Marks {
    rounds: Vec<u64>,
    round: u64,
}

impl Marks {
    fn of(values: usize) -> Self {
        Marks {
            rounds: vec![0; values],
            round: 1,
        }
    }

    fn has(&self, value: u32) -> bool {
        self.rounds[value as usize] == self.round
    }

    /// Returns whether the value is new.
    fn add(&mut self, value: u32) -> bool {
        let is_new = !self.has(value);
        self.rounds[value as usize] = self.round;
        is_new
    }
}

impl Does {
    /// Whether it can be put in order and changes nothing, if the register holds this value.
    fn changes_nothing_at(self, value: u32) -> bool {
        match self {
            Does::Read(wants) => wants == value,
            Does::NoSwap(shuns) => shuns != value,
            Does::Write(_) | Does::Swap(..) => false,
        }
    }

    /// The value that it must find, if it is a swap, and the one that it leaves.
    fn kind(self) -> Option<(Option<u32>, u32)> {
        match self {
            Does::Write(value) => Some((None, value)),
            Does::Swap(from, to) => Some((Some(from), to)),
            Does::Read(_) | Does::NoSwap(_) => None,
        }
    }
}

impl Class {
    fn does(&self) -> Does {
        match self.from {
            None => Does::Write(self.to),
            Some(from) => Does::Swap(from, self.to),
        }
    }
}
