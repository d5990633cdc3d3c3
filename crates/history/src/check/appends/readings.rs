//! The ways in which the appends of a history can be taken as writes and swaps.

use std::collections::BTreeMap;

use super::{content, content_of};
use crate::{Action, History, KeyId, Scalar, Steps, ValueId};

/// All readings of a history.
pub(super) struct Readings {
    /// The history with registers only. Its values mean nothing.
    registers: History,
    /// The appends that may have done one of several things: their places, and those things.
    choices: Vec<(usize, Vec<Action>)>,
}

impl Readings {
    /// `None` if the budget is too small.
    pub(super) fn of(history: &History, steps: &mut Steps) -> Option<Self> {
        let mut registers = history.clone();
        registers.unused.form = Default::default();
        let mut readings = Readings {
            registers,
            choices: Vec::new(),
        };
        let mut by_key = vec![Vec::new(); history.keys.len()];
        for (place, operation) in history.operations.iter().enumerate() {
            by_key[operation.key.0 as usize].push(place);
        }
        for (key, places) in (0..).map(KeyId).zip(&by_key) {
            if history.unused.form.grows(key) {
                readings.add(history, key, places, steps)?;
            }
        }
        Some(readings)
    }

    pub(super) fn count(&self) -> u64 {
        let counts = self.choices.iter().map(|(_, actions)| actions.len() as u64);
        counts.fold(1, u64::saturating_mul)
    }

    /// The reading with this number.
    pub(super) fn nth(&mut self, mut number: u64) -> &History {
        for (place, actions) in &self.choices {
            let count = actions.len() as u64;
            self.registers.operations[*place].action = actions[(number % count) as usize];
            number /= count;
        }
        &self.registers
    }

    /// Translates the operations on a key.
    fn add(
        &mut self,
        history: &History,
        key: KeyId,
        places: &[usize],
        steps: &mut Steps,
    ) -> Option<()> {
        let of = |place: &usize| content_of(history, &history.operations[*place]);
        let contents: Vec<String> = places.iter().map(of).collect();
        let initial = content(history, key, history.initial[key.0 as usize]);
        let (mut seen, mut starts, mut pieces) = (Vec::new(), vec![&*initial], Vec::new());
        for (place, content) in places.iter().zip(&contents) {
            let operation = &history.operations[*place];
            match operation.action {
                Action::Read(_) => seen.push(&**content),
                _ if history.unused.form.is_append(operation) => pieces.push(&**content),
                _ => starts.push(content),
            }
        }
        let (seen, pieces) = (Texts::of(seen), Texts::of(pieces));
        let joints = joints(&seen, &Texts::of(starts), &pieces, steps)?;
        let values = &mut self.registers.values;
        let mut known: BTreeMap<Prefix, ValueId> = BTreeMap::new();
        // Whatever is no beginning of a value that was seen gets a value of its own.
        let mut value = |prefix: Option<Prefix>| {
            let fresh = ValueId(values.len() as u32);
            let value = prefix.map_or(fresh, |prefix| *known.entry(prefix).or_insert(fresh));
            values.extend((value == fresh).then_some(Scalar::Null));
            value
        };
        self.registers.initial[key.0 as usize] = value(seen.prefix(&initial));
        for (place, content) in places.iter().zip(&contents) {
            let operation = &history.operations[*place];
            self.registers.operations[*place].action = match operation.action {
                Action::Read(_) => Action::Read(value(seen.prefix(content))),
                _ if !history.unused.form.is_append(operation) => {
                    Action::Write(value(seen.prefix(content)))
                }
                _ => {
                    let piece = pieces.find(content.as_bytes())?;
                    let (joints, is_alone) = (&joints[piece], pieces.all[piece].1 == 1);
                    let certain = joints
                        .iter()
                        .find(|(_, is_certain)| is_alone && **is_certain);
                    let mut swap = |((from, to), _): (&Joint, _)| {
                        Action::Swap(value(Some(*from)), value(Some(*to)))
                    };
                    let mut actions: Vec<Action> = match certain {
                        Some(certain) => vec![swap(certain)],
                        None => joints.iter().map(swap).collect(),
                    };
                    steps.take(16 * actions.len() as u64).then_some(())?;
                    actions.extend(certain.is_none().then(|| Action::Write(value(None))));
                    let first = actions[0];
                    self.choices
                        .extend((actions.len() > 1).then_some((*place, actions)));
                    first
                }
            };
        }
        Some(())
    }
}

/// A beginning of a value that was seen: the place of the first value that begins so, and the length in bytes.
type Prefix = (usize, usize);

/// The value before an append, and the one after it.
type Joint = (Prefix, Prefix);

/// Different texts in their order, each with how often it is there.
struct Texts<'a> {
    all: Vec<(&'a [u8], usize)>,
    /// Their different lengths, the shortest first.
    lengths: Vec<usize>,
}

impl<'a> Texts<'a> {
    fn of(mut texts: Vec<&'a str>) -> Self {
        texts.sort_unstable();
        let mut lengths: Vec<usize> = texts.iter().map(|text| text.len()).collect();
        lengths.sort_unstable();
        lengths.dedup();
        let equal = texts.chunk_by(PartialEq::eq);
        let all = equal
            .map(|equal| (equal[0].as_bytes(), equal.len()))
            .collect();
        Texts { all, lengths }
    }

    fn find(&self, text: &[u8]) -> Option<usize> {
        self.all
            .binary_search_by_key(&text, |(other, _)| other)
            .ok()
    }

    fn prefix(&self, text: &str) -> Option<Prefix> {
        let place = self
            .all
            .partition_point(|(other, _)| *other < text.as_bytes());
        let (first, _) = self.all.get(place)?;
        first
            .starts_with(text.as_bytes())
            .then_some((place, text.len()))
    }

    /// Those with which a text begins, each as its place and its length. `None` if the budget is spent.
    fn at_start_of(&self, text: &[u8], steps: &mut Steps) -> Option<Vec<(usize, usize)>> {
        let found = |length: &usize| Some((self.find(text.get(..*length)?)?, *length));
        let is_left = steps.take(4 * self.lengths.len() as u64);
        is_left.then(|| self.lengths.iter().filter_map(found).collect())
    }
}

/// By piece, where it may be in the values that were seen, and whether one of them certainly has it there.
fn joints(
    seen: &Texts,
    starts: &Texts,
    pieces: &Texts,
    steps: &mut Steps,
) -> Option<Vec<BTreeMap<Joint, bool>>> {
    let mut joints = vec![BTreeMap::new(); pieces.all.len()];
    // From which length on each value is the first that has the beginnings of the current one.
    let mut firsts: Vec<(usize, usize)> = vec![(0, 0)];
    for (place, (value, _)) in seen.all.iter().enumerate() {
        if place > 0 {
            let pairs = seen.all[place - 1].0.iter().zip(*value);
            let common = pairs.take_while(|(one, other)| one == other).count();
            firsts.truncate(firsts.partition_point(|(from, _)| *from <= common));
            firsts.push((common + 1, place));
        }
        let prefix = |length: usize| {
            let after = firsts.partition_point(|(from, _)| *from <= length);
            (firsts[after - 1].1, length)
        };
        // By length, in how many ways that beginning can be put together.
        let mut ways = vec![0_u8; value.len() + 1];
        for (_, length) in starts.at_start_of(value, steps)? {
            ways[length] = 1;
        }
        let mut fitting = Vec::new();
        for from in 0..value.len() {
            if ways[from] > 0 {
                for (piece, length) in pieces.at_start_of(&value[from..], steps)? {
                    ways[from + length] = ways[from + length].saturating_add(ways[from]);
                    fitting.push((piece, from, from + length));
                }
            }
        }
        let mut leads_to_end = vec![false; value.len() + 1];
        leads_to_end[value.len()] = true;
        for (piece, from, to) in fitting.into_iter().rev() {
            if leads_to_end[to] {
                leads_to_end[from] = true;
                let is_certain = joints[piece]
                    .entry((prefix(from), prefix(to)))
                    .or_insert(false);
                *is_certain |= ways[value.len()] == 1;
            }
        }
    }
    Some(joints)
}
