//! Enumerates the *interpretations* of a history with appends: the ways to rewrite each append as a register operation.
//!
//! An append that a read observed becomes a compare-and-swap from one prefix of the read value to the next. If the appended
//! *piece* fits at several offsets, or may not have been observed, the append has several candidate actions.
//! For example, if a read returned `ab`, the append of `b` becomes `Swap("a", "ab")`. An append that no read observed becomes a
//! write of a value that nobody reads. `Steps` is the remaining budget of work. `history.unused.form` says which writes are
//! appends.

use std::collections::BTreeMap;

use super::{content, content_of};
use crate::{Action, History, KeyId, Scalar, Steps, ValueId};

/// All interpretations of a history.
pub(super) struct Interpretations {
    /// The history with registers only. Only the ids of its values matter.
    registers: History,
    /// The ambiguous appends: the index of each operation, and its candidate actions.
    choices: Vec<(usize, Vec<Action>)>,
}

impl Interpretations {
    /// `None` if the budget is too small.
    pub(super) fn new(history: &History, steps: &mut Steps) -> Option<Self> {
        let mut registers = history.clone();
        // The copy has no appends.
        registers.unused.form = Default::default();
        let mut interpretations = Interpretations {
            registers,
            choices: Vec::new(),
        };
        let mut by_key = vec![Vec::new(); history.keys.len()];
        for (index, operation) in history.operations.iter().enumerate() {
            by_key[operation.key.0 as usize].push(index);
        }
        for (key, indices) in (0..).map(KeyId).zip(&by_key) {
            let has_appends = history.unused.form.grows(key);
            if has_appends {
                interpretations.translate_key(history, key, indices, steps)?;
            }
        }
        Some(interpretations)
    }

    pub(super) fn count(&self) -> u64 {
        let counts = self.choices.iter().map(|(_, actions)| actions.len() as u64);
        counts.fold(1, u64::saturating_mul)
    }

    /// Returns the interpretation with this number, whose mixed-radix digits select one candidate for each ambiguous append.
    pub(super) fn nth(&mut self, mut number: u64) -> &History {
        for (index, actions) in &self.choices {
            let count = actions.len() as u64;
            self.registers.operations[*index].action = actions[(number % count) as usize];
            number /= count;
        }
        &self.registers
    }

    /// Rewrites the operations on one key, which are at `indices`. `None` if the budget is spent.
    fn translate_key(
        &mut self,
        history: &History,
        key: KeyId,
        indices: &[usize],
        steps: &mut Steps,
    ) -> Option<()> {
        let content_at = |index: &usize| content_of(history, &history.operations[*index]);
        let contents: Vec<String> = indices.iter().map(content_at).collect();
        let initial = content(history, key, history.initial[key.0 as usize]);
        // What reads returned, what a value can start with (the initial value or a plain write), and what appends added.
        let (mut seen, mut starts, mut pieces) = (Vec::new(), vec![&*initial], Vec::new());
        for (index, content) in indices.iter().zip(&contents) {
            let operation = &history.operations[*index];
            match operation.action {
                Action::Read(_) => seen.push(&**content),
                _ if history.unused.form.is_append(operation) => pieces.push(&**content),
                _ => starts.push(content),
            }
        }
        let (seen, pieces) = (SortedTexts::new(seen), SortedTexts::new(pieces));
        // For each piece, the places in read values at which it fits, each with whether a read certainly has the piece there.
        let transitions = find_transitions(&seen, &SortedTexts::new(starts), &pieces, steps)?;
        let values = &mut self.registers.values;
        let mut ids: BTreeMap<Prefix, ValueId> = BTreeMap::new();
        // Equal prefixes of read values share an id. Any other value gets a fresh one.
        let mut value_id = |prefix: Option<Prefix>| {
            let fresh = ValueId(values.len() as u32);
            let id = prefix.map_or(fresh, |prefix| *ids.entry(prefix).or_insert(fresh));
            if id == fresh {
                // A placeholder: only the id matters.
                values.push(Scalar::Null);
            }
            id
        };
        self.registers.initial[key.0 as usize] = value_id(seen.prefix(&initial));
        for (index, content) in indices.iter().zip(&contents) {
            let operation = &history.operations[*index];
            self.registers.operations[*index].action = match operation.action {
                Action::Read(_) => Action::Read(value_id(seen.prefix(content))),
                _ if !history.unused.form.is_append(operation) => {
                    Action::Write(value_id(seen.prefix(content)))
                }
                _ => {
                    let piece = pieces.find(content.as_bytes())?;
                    // If only this append adds the piece, and some read certainly contains it, there is one candidate.
                    let (_, occurrences) = pieces.all[piece];
                    let (transitions, is_unique) = (&transitions[piece], occurrences == 1);
                    let certain = transitions
                        .iter()
                        .find(|(_, is_certain)| is_unique && **is_certain);
                    let mut swap = |((from, to), _): (&Transition, _)| {
                        Action::Swap(value_id(Some(*from)), value_id(Some(*to)))
                    };
                    let mut actions: Vec<Action> = match certain {
                        Some(certain) => vec![swap(certain)],
                        None => transitions.iter().map(swap).collect(),
                    };
                    if !steps.spend(16 * actions.len() as u64) {
                        return None;
                    }
                    if certain.is_none() {
                        // Perhaps no read observed the append. Then it writes a fresh value.
                        actions.push(Action::Write(value_id(None)));
                    }
                    let first = actions[0];
                    if actions.len() > 1 {
                        self.choices.push((*index, actions));
                    }
                    first
                }
            };
        }
        Some(())
    }
}

/// A prefix of a read value: the index of the first sorted value with that prefix, and the length in bytes.
type Prefix = (usize, usize);

/// The value before an append, and the one after it.
type Transition = (Prefix, Prefix);

/// Distinct texts, sorted, each with its number of occurrences.
struct SortedTexts<'a> {
    all: Vec<(&'a [u8], usize)>,
    /// The distinct lengths of the texts, the shortest first.
    lengths: Vec<usize>,
}

impl<'a> SortedTexts<'a> {
    fn new(mut texts: Vec<&'a str>) -> Self {
        texts.sort_unstable();
        let mut lengths: Vec<usize> = texts.iter().map(|text| text.len()).collect();
        lengths.sort_unstable();
        lengths.dedup();
        let equal = texts.chunk_by(PartialEq::eq);
        let all = equal
            .map(|equal| (equal[0].as_bytes(), equal.len()))
            .collect();
        SortedTexts { all, lengths }
    }

    fn find(&self, text: &[u8]) -> Option<usize> {
        self.all
            .binary_search_by_key(&text, |(other, _)| other)
            .ok()
    }

    fn prefix(&self, text: &str) -> Option<Prefix> {
        let index = self
            .all
            .partition_point(|(other, _)| *other < text.as_bytes());
        let (first, _) = self.all.get(index)?;
        first
            .starts_with(text.as_bytes())
            .then_some((index, text.len()))
    }

    /// Returns the index and length of each text that is a prefix of `text`. `None` if the budget is spent.
    fn prefixes_of(&self, text: &[u8], steps: &mut Steps) -> Option<Vec<(usize, usize)>> {
        let found = |length: &usize| Some((self.find(text.get(..*length)?)?, *length));
        let has_budget = steps.spend(4 * self.lengths.len() as u64);
        has_budget.then(|| self.lengths.iter().filter_map(found).collect())
    }
}

/// Returns for each piece the transitions at which it fits into the read values, and whether some value certainly has it there.
fn find_transitions(
    seen: &SortedTexts,
    starts: &SortedTexts,
    pieces: &SortedTexts,
    steps: &mut Steps,
) -> Option<Vec<BTreeMap<Transition, bool>>> {
    let mut transitions = vec![BTreeMap::new(); pieces.all.len()];
    // Pairs of a length and an index: from that length on, the value at that index is the first to share the current one's
    // prefixes.
    let mut firsts: Vec<(usize, usize)> = vec![(0, 0)];
    for (index, (value, _)) in seen.all.iter().enumerate() {
        if index > 0 {
            let pairs = seen.all[index - 1].0.iter().zip(*value);
            let common = pairs.take_while(|(op, other)| op == other).count();
            firsts.truncate(firsts.partition_point(|(from, _)| *from <= common));
            firsts.push((common + 1, index));
        }
        let prefix = |length: usize| {
            let after = firsts.partition_point(|(from, _)| *from <= length);
            (firsts[after - 1].1, length)
        };
        // For each length, in how many ways that prefix can be put together.
        let mut ways = vec![0_u8; value.len() + 1];
        for (_, length) in starts.prefixes_of(value, steps)? {
            ways[length] = 1;
        }
        let mut fitting = Vec::new();
        for from in 0..value.len() {
            if ways[from] > 0 {
                for (piece, length) in pieces.prefixes_of(&value[from..], steps)? {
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
                let is_certain = transitions[piece]
                    .entry((prefix(from), prefix(to)))
                    .or_insert(false);
                *is_certain |= ways[value.len()] == 1;
            }
        }
    }
    Some(transitions)
}
