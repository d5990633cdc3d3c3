//! Checks the linearizability of one register if values repeat, are swapped, or may never have been written. This sweeps over
//! the timeline, after Lowe, "Testing for linearizability" (2017), adapted to registers.
//!
//! A *configuration* is a value that the register may hold at a moment, with the operations that led to it. The sweep
//! linearizes an operation only when it must: when an operation returns, the sweep extends every configuration
//! without it by pending operations. If no configuration is left, no order explains the history.
//!
//! These rules keep the configurations few:
//! - A pending read of the current value is linearized at once, because it changes nothing.
//! - A pending write that nobody needs to see can be put directly before any other write. So a write that was invoked
//!   before the last write was linearized (`last_write_at`) may simply return.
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
//! The *timeline* has all invocations and returns in order. An operation is *pending* between the two. One of *unknown outcome*
//! never returns, and may take effect at any later time, or never. A *swap* is a compare-and-swap. The *width* of a sweep is how
//! many configurations it keeps. `Steps` is the remaining budget of work.

use crate::check::linearizable::frontier::configuration::{
    Configuration, Kinds, Visited, keep_likeliest, merge,
};
use crate::check::linearizable::frontier::trail::{Linearized, Trail};
use crate::check::linearizable::timeline::{OPEN, Timeline};
use crate::check::linearizable::{KeyVerdict, with_budget};
use crate::{Action, Operation, Steps, ValueId};

mod configuration;
mod trail;

/// Judges the operations on one key.
pub(super) fn judge(
    operations: &[Operation],
    timeline: &Timeline,
    initial: ValueId,
    steps: &mut Steps,
) -> KeyVerdict {
    judge_from(FIRST_WIDTH, operations, timeline, initial, steps)
}

/// Like [`judge`], but keeps `width` configurations at first.
pub(super) fn judge_from(
    width: usize,
    operations: &[Operation],
    timeline: &Timeline,
    initial: ValueId,
    steps: &mut Steps,
) -> KeyVerdict {
    let sweep =
        |width: usize, pruning: Pruning| Sweep::new(operations, timeline, initial, width, pruning);
    // The first sweep, which lets operations of unknown outcome take effect any number of times.
    if operations.iter().any(|op| op.ends.is_none()) {
        let mut reusing = sweep(width * MERGE_WIDTH_FACTOR, Pruning::Merge);
        reusing.reuses = true;
        let allowance = steps.remaining() / REUSING_DIVISOR;
        if let SweepResult::Died(position) =
            with_budget(allowance, steps, |steps| reusing.run(steps))
        {
            return KeyVerdict::No(position);
        }
    }
    let mut approximations = [
        sweep(width, Pruning::Drop),
        sweep(width * MERGE_WIDTH_FACTOR, Pruning::Merge),
    ];
    // The steps that an approximation gets in this round. They double with each round.
    let mut share = FIRST_SHARE;
    // It is not known which of them will decide. So they alternate, and each continues where it stopped.
    while !steps.is_spent() {
        for approximation in &mut approximations {
            // Merging either shows quickly that there is no order, or hardly helps. So it gets fewer steps.
            let allowance = match approximation.pruning {
                Pruning::Drop => share,
                Pruning::Merge => share / 4,
            };
            let result = with_budget(allowance.min(steps.remaining()), steps, |steps| {
                approximation.run(steps)
            });
            // A sweep is exact if it never had to prune. Otherwise dropping can only prove a `yes`, and merging only a `no`.
            let is_exact = !approximation.state.is_approximate;
            match result {
                SweepResult::Survived if is_exact || approximation.pruning == Pruning::Drop => {
                    return KeyVerdict::Yes(approximation.order());
                }
                SweepResult::Died(position)
                    if is_exact || approximation.pruning == Pruning::Merge =>
                {
                    return KeyVerdict::No(position);
                }
                // Inconclusive: starts over with more configurations.
                SweepResult::Survived | SweepResult::Died(_) => {
                    *approximation = sweep(
                        approximation.width * RETRY_WIDTH_FACTOR,
                        approximation.pruning,
                    );
                }
                SweepResult::Stopped => {}
            }
        }
        share = share.saturating_mul(2);
    }
    KeyVerdict::Unknown
}

/// How many configurations are kept at first.
const FIRST_WIDTH: usize = 8;
/// If configurations are merged, this many times as many are kept.
const MERGE_WIDTH_FACTOR: usize = 8;
/// If there were too few configurations, the next sweep keeps this many times as many.
const RETRY_WIDTH_FACTOR: usize = 4;
/// After backtracking, a sweep may keep up to this many times as many configurations.
const BACKTRACK_WIDTH_FACTOR_MAX: usize = 256;
/// The fewest events between two checkpoints. A checkpoint is a saved state to which a sweep can backtrack.
const STRIDE_MIN: usize = 32;
/// How many checkpoints a sweep keeps, at most.
const CHECKPOINTS_MAX: usize = 256;
/// Large states are saved less often: the interval is at least their number of values and slots, divided by this.
const STRIDE_DIVISOR: usize = 256;
/// How many values and slots the checkpoints may have together.
const CHECKPOINTS_SIZE_MAX: usize = 16 << 20;
/// How many steps each approximation takes in the first round.
const FIRST_SHARE: u64 = 1_000_000;
/// The sweep that reuses operations of unknown outcome can only prove a `no`. That sweep gets the steps divided by this.
const REUSING_DIVISOR: u64 = 8;

/// What to do if there are too many configurations.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Pruning {
    /// Keep only the likeliest.
    Drop,
    /// Merge them into configurations that can do at least as much.
    Merge,
}

/// How a sweep ended.
enum SweepResult {
    /// A configuration reached the end.
    Survived,
    /// No configuration got past this position of the timeline.
    Died(u32),
    /// The budget was too small.
    Stopped,
}

/// What an operation does. Values are indices into the key's own list.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Effect {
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
    effect: Vec<Effect>,
    /// For each operation, its slot while it is pending.
    slot_of: Vec<usize>,
    /// By operation of unknown outcome, its class.
    class_of: Vec<Option<usize>>,
    classes: Vec<Class>,
    /// For each value, the class of writes that write it.
    write_of: Vec<Option<usize>>,
    /// For each value, the classes of swaps that replace it.
    swaps_from: Vec<Vec<usize>>,
    /// For each value, the classes of swaps that write it.
    swaps_to: Vec<Vec<usize>>,
    pruning: Pruning,
    /// Whether an operation of unknown outcome may take effect any number of times.
    reuses: bool,
    /// How many configurations are kept.
    width: usize,
    /// How many are kept up to `boosted_until`, because the sweep did not get past that position with fewer.
    boosted_width: usize,
    boosted_until: usize,
    /// The farthest position at which no configuration was left.
    farthest_failure: usize,
    state: State,
    /// After how many events the sweep saves a checkpoint.
    stride: usize,
    /// Earlier states, from the start on, to go back to.
    checkpoints: Vec<State>,
    /// A reusable buffer for what the pending operations need.
    wanted: Wanted,
}

/// The state of a sweep.
#[derive(Clone)]
struct State {
    /// How many events of the timeline are over.
    position: usize,
    /// For each class, how many of its operations were invoked so far.
    supply: Vec<u32>,
    /// For each value, how many operations may still need it.
    demand: Vec<Demand>,
    /// Failed swaps that have not returned. Each needs to see any value other than its own.
    no_swaps_left: u32,
    /// For each slot, the pending operation.
    slots: Vec<Option<usize>>,
    /// The slots that have one, by its kind.
    kinds: Kinds,
    frontier: Vec<Configuration>,
    /// Whether some configurations were dropped or merged.
    is_approximate: bool,
}

impl<'a> Sweep<'a> {
    fn new(
        operations: &[Operation],
        timeline: &'a Timeline,
        initial: ValueId,
        width: usize,
        pruning: Pruning,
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
        let index_of = |value: ValueId| values.partition_point(|other| *other < value) as u32;
        let mut sweep = Sweep {
            timeline,
            initial: index_of(initial),
            effect: Vec::new(),
            slot_of: vec![0; operations.len()],
            class_of: Vec::new(),
            classes: Vec::new(),
            write_of: vec![None; values.len()],
            swaps_from: vec![Vec::new(); values.len()],
            swaps_to: vec![Vec::new(); values.len()],
            pruning,
            reuses: false,
            width,
            boosted_width: width,
            boosted_until: 0,
            farthest_failure: 0,
            state: State {
                position: 0,
                supply: Vec::new(),
                demand: vec![Demand::default(); values.len()],
                no_swaps_left: 0,
                slots: Vec::new(),
                kinds: Kinds::default(),
                frontier: vec![Configuration {
                    value: index_of(initial),
                    last_write_at: 0,
                    done: Vec::new(),
                    used: Vec::new(),
                    trail: Trail::default(),
                }],
                is_approximate: false,
            },
            stride: STRIDE_MIN,
            checkpoints: Vec::new(),
            wanted: Wanted::new(values.len()),
        };
        let mut kinds: Vec<(Option<u32>, u32)> = Vec::new();
        for operation in operations {
            let is_open = operation.ends.is_none();
            let effect = match operation.action {
                Action::Write(value) => Effect::Write(index_of(value)),
                Action::Read(value) => Effect::Read(index_of(value)),
                Action::Swap(from, to) if from == to => Effect::Read(index_of(from)),
                Action::Swap(from, to) => Effect::Swap(index_of(from), index_of(to)),
                Action::NoSwap(from) => Effect::NoSwap(index_of(from)),
            };
            match effect {
                Effect::Swap(from, _) if is_open => sweep.state.demand[from as usize].open += 1,
                Effect::Read(value) | Effect::Swap(value, _) if !is_open => {
                    sweep.state.demand[value as usize].left += 1;
                }
                Effect::NoSwap(_) => sweep.state.no_swaps_left += 1,
                _ => {}
            }
            if is_open {
                kinds.extend(effect.kind());
            }
            sweep.effect.push(effect);
        }
        kinds.sort_unstable();
        kinds.dedup();
        let class = |(operation, effect): (&Operation, &Effect)| {
            let kind = effect.kind()?;
            operation
                .ends
                .is_none()
                .then(|| kinds.partition_point(|other| *other < kind))
        };
        sweep.class_of = operations.iter().zip(&sweep.effect).map(class).collect();
        for (class, (from, to)) in kinds.iter().enumerate() {
            match from {
                None => sweep.write_of[*to as usize] = Some(class),
                Some(from) => {
                    sweep.swaps_from[*from as usize].push(class);
                    sweep.swaps_to[*to as usize].push(class);
                }
            }
        }
        sweep.state.supply = vec![0; kinds.len()];
        let classes = kinds.into_iter().map(|(from, to)| Class { from, to });
        sweep.classes = classes.collect();
        sweep.checkpoints.push(sweep.state.clone());
        sweep
    }

    /// Continues to the end, if the budget is enough. If not, a later call resumes from the last checkpoint.
    fn run(&mut self, steps: &mut Steps) -> SweepResult {
        while let Some((operation, is_return)) = self.timeline.events.get(self.state.position) {
            self.state.position += 1;
            let now = self.state.position;
            if !is_return {
                self.invoked(*operation);
            } else if !self.returned(*operation, now as u32, steps) {
                self.state = self.checkpoints[self.checkpoints.len() - 1].clone();
                return SweepResult::Stopped;
            }
            if self.state.frontier.is_empty() {
                self.farthest_failure = self.farthest_failure.max(now);
                if !self.backtrack() {
                    return SweepResult::Died(self.farthest_failure as u32);
                }
            } else if now.is_multiple_of(self.stride) {
                if now > self.boosted_until {
                    self.boosted_width = self.width;
                }
                // Copying and keeping states must not take more time and memory than the search itself.
                let size = self.state.demand.len() + self.state.slots.len();
                self.stride = STRIDE_MIN.max(size / STRIDE_DIVISOR);
                let max_checkpoints = CHECKPOINTS_MAX.min(CHECKPOINTS_SIZE_MAX / size);
                match self.pruning {
                    Pruning::Merge => self.checkpoints.clear(),
                    // The first state is always kept.
                    Pruning::Drop if self.checkpoints.len() > max_checkpoints => {
                        drop(self.checkpoints.remove(1))
                    }
                    Pruning::Drop => {}
                }
                self.checkpoints.push(self.state.clone());
            }
        }
        SweepResult::Survived
    }

    /// Goes back to a moment before the right configuration was probably dropped, and keeps more of them from there
    /// on. Returns false if that can't help.
    fn backtrack(&mut self) -> bool {
        let is_final = self.pruning == Pruning::Merge || !self.state.is_approximate;
        if is_final || self.boosted_width >= self.width * BACKTRACK_WIDTH_FACTOR_MAX {
            return false;
        }
        self.boosted_width *= 2;
        self.boosted_until = self.farthest_failure + self.stride;
        let target =
            (self.state.position).saturating_sub(self.stride * self.boosted_width / self.width);
        let is_late = |state: &State| state.position > target;
        let kept = self
            .checkpoints
            .iter()
            .position(is_late)
            .unwrap_or(self.checkpoints.len());
        self.checkpoints.truncate(kept.max(1));
        self.state = self.checkpoints[self.checkpoints.len() - 1].clone();
        true
    }

    fn invoked(&mut self, operation: usize) {
        let effect = self.effect[operation];
        if self.timeline.spans[operation].ends == OPEN {
            if let Some(class) = self.class_of[operation] {
                self.state.supply[class] += 1;
            }
            return;
        }
        let slot = self.state.kinds.first_free();
        if slot == self.state.slots.len() {
            self.state.slots.push(None);
        }
        self.state.slots[slot] = Some(operation);
        self.state.kinds.put(slot, effect);
        self.slot_of[operation] = slot;
        for configuration in &mut self.state.frontier {
            configuration
                .done
                .resize(self.state.slots.len().div_ceil(64), 0);
            if effect.changes_nothing_at(configuration.value) {
                configuration.put(slot);
            }
        }
    }

    /// Extends every configuration until this operation is linearized. Returns false if the budget is spent.
    fn returned(&mut self, operation: usize, now: u32, steps: &mut Steps) -> bool {
        let slot = self.slot_of[operation];
        let cost = 1 + self.state.slots.len() as u64;
        let mut next: Vec<Configuration> = Vec::new();
        let mut behind = Vec::new();
        for configuration in std::mem::take(&mut self.state.frontier) {
            if configuration.has(slot) {
                next.push(configuration)
            } else {
                behind.push(configuration)
            }
        }
        let mut visited = Visited::default();
        let kinds = self.state.kinds.clone();
        let was_behind = !behind.is_empty();
        let mut moves: Vec<Move> = Vec::new();
        let mut wanted = std::mem::take(&mut self.wanted);
        let mut queue: Vec<Configuration> = Vec::new();
        for configuration in behind {
            if let Effect::Write(value) = self.effect[operation]
                && self.timeline.spans[operation].begins < configuration.last_write_at
            {
                let mut overwritten = configuration.clone();
                overwritten.put(slot);
                overwritten
                    .trail
                    .push(Linearized::Overwritten(operation), now);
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
            let mut cursor = 0;
            while cursor < levels[level].len() {
                looked_at += 1;
                if !steps.spend(cost) {
                    self.wanted = wanted;
                    return false;
                }
                if self.pruning == Pruning::Drop && looked_at > 4 * self.boosted_width {
                    self.state.is_approximate = true;
                    break;
                }
                let from = levels[level][cursor].clone();
                self.collect_moves(&from, slot, &mut wanted, &mut moves);
                // Each of them looks at all slots.
                steps.spend(8.max(cost / 4) * moves.len() as u64);
                for next_move in moves.drain(..) {
                    let extended = self.extended(&from, next_move, now);
                    if extended.has(slot) {
                        next.push(extended);
                    } else if visited.is_new(&extended, &kinds, steps) {
                        let above = level + 1;
                        if above == levels.len() {
                            levels.push(Vec::new());
                        }
                        levels[above].push(extended);
                    }
                }
                cursor += 1;
            }
            level += 1;
        }
        self.wanted = wanted;
        match self.effect[operation] {
            Effect::Read(value) | Effect::Swap(value, _) => {
                self.state.demand[value as usize].left -= 1
            }
            Effect::NoSwap(_) => self.state.no_swaps_left -= 1,
            Effect::Write(_) => {}
        }
        self.state.slots[slot] = None;
        self.state.kinds.clear(slot);
        for configuration in &mut next {
            configuration.clear(slot);
        }
        self.forget_ample_classes(&mut next);
        if was_behind {
            self.prune(&mut next, &kinds, steps);
        }
        self.state.frontier = next;
        true
    }

    /// Finds the steps that may come next, on the way to the operation in slot `due`.
    fn collect_moves(
        &self,
        from: &Configuration,
        due: usize,
        wanted: &mut Wanted,
        moves: &mut Vec<Move>,
    ) {
        self.collect_wanted(from, wanted);
        let pending = &wanted.pending;
        let is_move = |(slot, effect): &&(usize, Effect)| match *effect {
            Effect::Write(value) => *slot == due || wanted.has(value),
            Effect::Swap(wants, _) => wants == from.value,
            Effect::Read(_) | Effect::NoSwap(_) => false,
        };
        let candidates = pending.iter().filter(is_move);
        let mut candidates: Vec<(Effect, u32, usize)> = candidates
            .map(|(slot, effect)| (*effect, self.ends(*slot), *slot))
            .collect();
        // Of equal operations, the one that returns first is enough.
        candidates.sort_unstable();
        candidates.dedup_by_key(|(effect, ..)| *effect);
        candidates.sort_unstable_by_key(|(.., slot)| *slot);
        moves.extend(candidates.iter().map(|(.., slot)| Move::Pending(*slot)));
        let mut unknown = |class: usize| {
            let effect = self.classes[class].effect();
            let is_pending = || match effect {
                Effect::Write(value) => wanted.written.has(value),
                _ => pending.iter().any(|(_, other)| *other == effect),
            };
            if self.state.supply[class] > from.used(class) && !is_pending() {
                moves.push(Move::Unknown(class));
            }
        };
        for class in &self.swaps_from[from.value as usize] {
            if wanted.has(self.classes[*class].to) {
                unknown(*class);
            }
        }
        let any = 0..self.state.demand.len() as u32;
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

    /// Finds the pending operations that are not linearized yet, and the values that may help them.
    fn collect_wanted(&self, configuration: &Configuration, wanted: &mut Wanted) {
        wanted.clear();
        for (slot, operation) in self.state.slots.iter().enumerate() {
            let Some(operation) = *operation else {
                continue;
            };
            if configuration.has(slot) {
                continue;
            }
            let effect = self.effect[operation];
            wanted.pending.push((slot, effect));
            match effect {
                Effect::Read(value) | Effect::Swap(value, _) => wanted.add(value),
                Effect::NoSwap(_) => wanted.any = true,
                Effect::Write(value) => _ = wanted.written.add(value),
            }
        }
        // A value also helps if a swap of unknown outcome can turn it into one of these.
        let mut cursor = 0;
        while cursor < wanted.values.len() && !wanted.any {
            for class in &self.swaps_to[wanted.values[cursor] as usize] {
                if let Some(value) = self.classes[*class].from
                    && self.state.supply[*class] > configuration.used(*class)
                {
                    wanted.add(value);
                }
            }
            cursor += 1;
        }
    }

    /// When the pending operation in a slot returns.
    fn ends(&self, slot: usize) -> u32 {
        self.state.slots[slot].map_or(OPEN, |operation| self.timeline.spans[operation].ends)
    }

    /// Whether any operation that has not returned may need to see this value.
    fn is_wanted_later(&self, value: u32) -> bool {
        let demand = self.state.demand[value as usize];
        demand.left + demand.open + self.state.no_swaps_left > 0
    }

    fn extended(&self, from: &Configuration, next_move: Move, now: u32) -> Configuration {
        let mut to = from.clone();
        let effect = match next_move {
            Move::Pending(slot) => {
                to.put(slot);
                self.state.slots[slot].map(|operation| {
                    to.trail.push(Linearized::Operation(operation), now);
                    self.effect[operation]
                })
            }
            Move::Unknown(class) => {
                if !self.reuses {
                    to.use_one(class);
                }
                to.trail.push(Linearized::Unknown(class), now);
                Some(self.classes[class].effect())
            }
        };
        match effect {
            Some(Effect::Write(value)) => (to.value, to.last_write_at) = (value, now),
            Some(Effect::Swap(_, value)) => to.value = value,
            _ => {}
        }
        for (slot, operation) in self.state.slots.iter().enumerate() {
            if operation
                .is_some_and(|operation| self.effect[operation].changes_nothing_at(to.value))
            {
                to.put(slot);
            }
        }
        to
    }

    /// Forgets how many operations of a class were used if that no longer matters.
    fn forget_ample_classes(&self, configurations: &mut [Configuration]) {
        for configuration in configurations {
            configuration.used.retain(|(index, used)| {
                let class = &self.classes[*index as usize];
                let demand = self.state.demand[class.to as usize];
                self.state.supply[*index as usize] - used
                    < demand.left + demand.open + self.state.no_swaps_left
            });
        }
    }

    /// Drops configurations that others dominate. If too many are left, drops or merges more.
    fn prune(&mut self, frontier: &mut Vec<Configuration>, kinds: &Kinds, steps: &mut Steps) {
        if frontier.len() < 2 {
            return;
        }
        steps.spend(8 * frontier.len() as u64);
        frontier.sort_by_cached_key(|configuration| configuration.sort_key(kinds));
        let mut kept: Vec<Configuration> = Vec::new();
        for configuration in frontier.drain(..) {
            let group = kept.partition_point(|other| other.value < configuration.value);
            steps.spend((kept.len() - group) as u64);
            let alike = &kept[group..];
            if !(alike.iter()).any(|other| other.dominates(&configuration, kinds)) {
                kept.push(configuration);
            }
        }
        if kept.len() > self.boosted_width {
            self.state.is_approximate = true;
            match self.pruning {
                Pruning::Drop => keep_likeliest(&mut kept, kinds, self.boosted_width),
                Pruning::Merge => merge(&mut kept, kinds),
            }
        }
        *frontier = kept;
    }
}

/// The next operation to linearize.
#[derive(Clone, Copy)]
enum Move {
    /// The pending operation in this slot.
    Pending(usize),
    /// One of this class of unknown outcome.
    Unknown(usize),
}

/// What the pending operations of a configuration need.
#[derive(Default)]
struct Wanted {
    /// The pending operations that are not linearized yet, with their slots.
    pending: Vec<(usize, Effect)>,
    /// The values that they need to see, or that swaps could turn into those.
    values: Vec<u32>,
    /// `values` as a set.
    is_wanted: ValueSet,
    /// The values that the pending operations write.
    written: ValueSet,
    /// Whether a failed swap is among them. Then any value may help, because it may lead to one that the swap can
    /// see.
    any: bool,
}

impl Wanted {
    /// Empty sets, for a key with this many different values.
    fn new(values: usize) -> Self {
        Wanted {
            is_wanted: ValueSet::new(values),
            written: ValueSet::new(values),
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
struct ValueSet {
    rounds: Vec<u64>,
    round: u64,
}

impl ValueSet {
    fn new(values: usize) -> Self {
        ValueSet {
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

impl Effect {
    /// Whether the operation can be linearized and changes nothing, if the register holds this value.
    fn changes_nothing_at(self, value: u32) -> bool {
        match self {
            Effect::Read(wants) => wants == value,
            Effect::NoSwap(excluded) => excluded != value,
            Effect::Write(_) | Effect::Swap(..) => false,
        }
    }

    /// The value that a swap must find, and the value that a write or swap leaves. `None` for other operations.
    fn kind(self) -> Option<(Option<u32>, u32)> {
        match self {
            Effect::Write(value) => Some((None, value)),
            Effect::Swap(from, to) => Some((Some(from), to)),
            Effect::Read(_) | Effect::NoSwap(_) => None,
        }
    }
}

impl Class {
    fn effect(&self) -> Effect {
        match self.from {
            None => Effect::Write(self.to),
            Some(from) => Effect::Swap(from, self.to),
        }
    }
}
