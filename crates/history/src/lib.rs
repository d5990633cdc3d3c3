//! Judges a history of operations from another system: does it keep each *promise* (consistency model), such as linearizability?
//!
//! ```
//! use history::{Budget, Consistency, Verdict};
//!
//! // B reads the old value after A's write has returned.
//! let text = br#"{"initial": {"x": 0}}
//! {"session": "A", "op": "write", "key": "x", "value": 1, "invoke": 0, "return": 1}
//! {"session": "B", "op": "read", "key": "x", "value": 0, "invoke": 2, "return": 3}
//! "#;
//! let report = history::judge(&history::read(text)?, Budget::default());
//! assert_eq!(report.linearizable, Verdict::No(vec![2, 3]));
//! assert_eq!(report.sequential, Verdict::Yes);
//! assert!(report.on(Consistency::MonotonicReads).is_untested());
//! println!("{}", report.to_json());
//! # Ok::<(), history::ParseError>(())
//! ```
//!
//! A history is a text with one JSON object a line: what each session asked for, what it got back, and when. The
//! reader also takes the histories and logs of Jepsen, a table with a header, and rows as courses write them:
//! `P1: W(x)a R(x)b`.
//!
//! # What the lines say
//!
//! - `op` is `write` (`value`), `read` (`value`, what it returned) or `cas` (`from`, `to`, and `ok`, whether
//!   it swapped). A `cas` with `"ok":false` says that the value was not `from`.
//! - `append` adds its `value` to the end of a text, or of a list if the key's other values are lists. `null` is an empty one.
//!   With appends, the causal promises and the session guarantees are `yes` if `sequential` is, and otherwise `unknown`.
//! - `session` and `key` are names, as strings or numbers. Fields with other names are ignored.
//! - `invoke` and `return` are any JSON numbers, compared exactly, or dates such as `2026-05-01T12:00:00.25Z`. One
//!   operation precedes another if its `return` is less than the other's `invoke`. If the two are equal, it precedes
//!   only operations of its own session. A clock may be too coarse to show the order, but a session begins its next
//!   operation only after the answer to the last one.
//! - A write or a read with `"ok":false` has failed. Its outcome is unknown, because a write may have happened in
//!   spite of an error.
//! - `"return":null` is an unknown outcome. Such a read says nothing. Such a write or `cas` took effect at
//!   any moment after its `invoke`, or never. A `cas` could do so only if the value was `from`. Its `ok` is
//!   ignored.
//! - A session's operations are ordered by `invoke`, then by `return`, then by line. An operation whose outcome is
//!   unknown may take effect much later. So it comes after what its session had done before, but it comes before
//!   nothing. This is why whatever is linearizable is sequential, and whatever is sequential is causal in both senses.
//! - A session may overlap with itself, as a connection pool does. `sequential` and `causal` still use the order
//!   above. For the other promises, operations that overlap have no order.
//! - Values are any JSON scalars, and are compared by value: `1` equals `1.0`, but not `"1"` or
//!   `true`.
//! - A header line, usually the first, is no operation. It can have `initial`, the first value of each key (`null` if
//!   not given), and `version_order`, the order in which the store installed the values of each
//!   key, with the initial one or without it.
//! - Blank lines are skipped, and so are those that begin with `//` or `#`. Line numbers are those of the file, from 1.
//!
//! In a history of Jepsen, an operation that ended with `:fail` did not happen, and one that ended with `:info` has
//! an unknown outcome. The operations may be `:read`, `:write`, `:append`, `:cas`, `:acquire` and `:release`, on one key or on
//! `independent` ones. A `:txn` may have one write, or only reads, which are one step. The history may be in EDN or JSON, or
//! be `history.txt` or `jepsen.log`.
//!
//! # What is judged
//!
//! - `linearizable`: one order of all operations explains them and respects real time. If times are equal,
//!   it respects each session's own order. Each key takes O(n log n) if all written values differ. Otherwise
//!   a search decides, or says `unknown` when its budget is spent.
//! - `sequential`: one order of all operations on all keys that respects each session's order explains them.
//! - `causal`: causal memory, as textbooks define it. For each session, one order of all writes and of its own operations
//!   contains "happened before" (session order and reads-from) and explains what it got back.
//! - `causal_convergent`: causal convergence. There is an order of all writes which contains "happened before",
//!   and each operation saw the last, in that order, of the writes that happened before it. Judged
//!   by the bad patterns of Bouajjani, Enea, Guerraoui and Hamza, "On verifying causal consistency" (2017). It
//!   ignores real time. If the key has a `version_order`, a read must not return a value that is older by that order
//!   than a write that happened before the read. `linearizable` and `sequential` ask only whether some order explains
//!   everything.
//! - `read_your_writes`, `monotonic_reads`, `monotonic_writes`, `writes_follow_reads`: by the
//!   order of each key's versions; see [`Report`]. The last two also reach across keys.
//!
//! A promise that nothing in the history tests is `unknown`, not kept. For an empty file, all
//! promises are `unknown`.
//!
//! A `yes` to `linearizable` or `sequential` comes with the [order](Assessment::order) that proves it.
//!
//! Each `no` comes with a *proof*: a few lines of the file. A file with only these lines and the header is judged `no` too.
//! A proof includes every write that its reads may have seen, or one that replaced that write.
//!
//! With a lock, each operation depends on the one before, so that would take all lines. Such a proof may begin in the middle of
//! the history. Then [`Assessment::note`] says what the key held at that moment and which operation no order explains, or that
//! the earlier value does not matter. If the proof needs another `initial` than the header's, [`Assessment::initial`] has it.
//!
//! `sequential` and `causal` ignore real time. If many lines write the same value, an operation may have seen any of
//! them. The proof has only the latest of those writes, and [`Assessment::note`] says that no other choice explains the history
//! either. The proof may also leave out the writer of a value that a `cas` found. Then [`Assessment::initial`] has that value.
//!
//! Some proofs need more than ten lines: for example, if each of many sessions missed what the next one wrote.
//! [`Assessment::shown`] has the last ten lines of a proof.
//!
//! The same file and budget give the same report on every machine.
//!
//! A few public methods that only Replicascope's web page and command line need are hidden.
//! They may change in any release.

#![forbid(unsafe_code)]

mod check;
mod json;
mod proof;
mod read;
mod report;
#[cfg(test)]
mod tests;
mod warnings;

pub use json::{Decimal, Scalar};
pub use proof::picture::{Bar, Picture, picture, short_picture};
pub use read::{FILE_BYTES_MAX, KEYS_MAX, LINES_MAX, ParseError, Unused, lines, read, read_owned};
pub use report::{
    Assessment, Budget, Consistency, Judge, PROMISES, Report, Verdict, judge, judge_one_primary,
};

/// A session, by its index in [`History::sessions`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SessionId(pub u32);

/// A key, by its index in [`History::keys`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct KeyId(pub u32);

/// A value, by its index in [`History::values`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ValueId(pub u32);

/// A history that has been read.
#[derive(Clone, Debug)]
pub struct History {
    /// The names of the sessions.
    pub sessions: Vec<String>,
    /// The names of the keys.
    pub keys: Vec<String>,
    /// The different values.
    pub values: Vec<Scalar>,
    /// For each key, its initial value.
    pub initial: Vec<ValueId>,
    /// For each key, the values in the order in which the store installed them, if the file says so.
    pub version_order: Vec<Option<Vec<ValueId>>>,
    /// The operations, by `invoke`, then by `return`, then by line. Reads that returned nothing are left out.
    pub operations: Vec<Operation>,
    /// How many reads were left out because they returned nothing.
    pub unanswered_reads: usize,
    /// Warnings from reading the file, for example about times that look rounded. The method [`History::doubts`] adds more.
    pub doubts: Vec<String>,
    /// The fields and operations of the file that were ignored, and facts about its format.
    pub unused: Unused,
}

/// One operation.
#[derive(Clone, Copy, Debug)]
pub struct Operation {
    /// The line of the file, from 1.
    pub line: u32,
    /// The session that issued the operation.
    pub session: SessionId,
    /// The key that the operation is on.
    pub key: KeyId,
    /// What the operation did.
    pub action: Action,
    /// When it was invoked: the rank of that time among all times of the file.
    pub begins: u32,
    /// When it returned, likewise; `None` if its outcome is unknown.
    pub ends: Option<u32>,
}

/// What an operation did, or may have done if its outcome is unknown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// A write of this value.
    Write(ValueId),
    /// A read that returned this value.
    Read(ValueId),
    /// A successful `cas`: it found the first value and replaced it with the second.
    Swap(ValueId, ValueId),
    /// A failed `cas`: it found another value than this one.
    NoSwap(ValueId),
}

impl Action {
    /// Whether a key that holds `value` explains what the action saw. False for a write, which sees nothing.
    fn can_observe(self, value: ValueId) -> bool {
        match self {
            Action::Read(seen) | Action::Swap(seen, _) => seen == value,
            Action::NoSwap(expected) => expected != value,
            Action::Write(_) => false,
        }
    }
}

impl Operation {
    /// The order among the operations of a session: by invocation, then by return, then by line. If its
    /// outcome is unknown, it is placed as if it had taken no time.
    fn sort_key(&self) -> (u32, u32, u32) {
        (self.begins, self.ends.unwrap_or(self.begins), self.line)
    }

    /// Whether both are reads of one transaction.
    fn is_same_transaction(&self, other: &Operation) -> bool {
        let is_read = |op: &Operation| matches!(op.action, Action::Read(_));
        (self.sort_key(), self.session) == (other.sort_key(), other.session)
            && is_read(self)
            && is_read(other)
    }

    /// The value that the operation wrote, or may have written.
    fn wrote(&self) -> Option<ValueId> {
        match self.action {
            Action::Write(value) | Action::Swap(_, value) => Some(value),
            Action::Read(_) | Action::NoSwap(_) => None,
        }
    }

    /// The value that a read or a swap has to find, even if its outcome is unknown.
    fn expected(&self) -> Option<ValueId> {
        match self.action {
            Action::Read(value) | Action::Swap(value, _) => Some(value),
            Action::Write(_) | Action::NoSwap(_) => None,
        }
    }

    /// Whether the operation learnt something about the value: a read or a swap that returned.
    fn is_observation(&self) -> bool {
        self.ends.is_some() && !matches!(self.action, Action::Write(_))
    }

    /// The value that the operation certainly saw.
    fn saw(&self) -> Option<ValueId> {
        match self.action {
            Action::Read(value) => Some(value),
            Action::Swap(value, _) if self.ends.is_some() => Some(value),
            _ => None,
        }
    }
}

impl History {
    /// Why the verdicts may be wrong although the file could be read, in sentences: names that look alike, lost letters,
    /// values that are all equal, times that look rounded, and what a table or a field leaves open.
    pub fn doubts(&self) -> Vec<String> {
        let names = [self.alike(), self.lost_letters()].into_iter().flatten();
        let all = names.chain(self.doubts.iter().cloned());
        let one_value = self
            .one_value()
            .map(|doubt| self.reword_for_courses(&doubt));
        all.chain(one_value).collect()
    }

    /// What is judged, and which fields are not: "3 operations of 2 sessions on 1 key judged."
    pub fn summary(&self) -> String {
        let count =
            |number: usize, one| text::number::count(number as u64, one, &format!("{one}s"));
        let open = self.operations.iter().filter(|op| op.ends.is_none());
        let open = match open.count() {
            0 => String::new(),
            open => format!(
                " {} may not have happened: there was an error, or no answer.",
                count(open, "write")
            ),
        };
        let failed = match self.unused.failed {
            0 => String::new(),
            1 => " 1 operation failed and was left out.".to_owned(),
            failed => format!(" {failed} operations failed and were left out."),
        };
        let unused = self.unused.sentence().map(|said| format!(" {said}"));
        let zero = if self.unused.form.begins_with_zero {
            " A 0 that nobody wrote counts as the first value."
        } else {
            ""
        };
        format!(
            "{} of {} on {} judged.{open}{failed}{zero}{}",
            count(self.operations.len(), "operation"),
            count(self.sessions.len(), "session"),
            count(self.keys.len(), "key"),
            unused.unwrap_or_default()
        )
    }

    /// Returns the history of a store that installs writes in the order in which they are done, as one primary does.
    /// Each key gets that order as its `version_order`, unless the file gives one. It gets none if the times don't
    /// show the order: if two of its writes overlap, or if the outcome of one is unknown. [`judge_one_primary`] uses the times of
    /// such keys, too.
    #[must_use]
    pub fn of_one_primary(mut self) -> Self {
        let by_key = self.by_key();
        for (operations, order) in by_key.iter().zip(&mut self.version_order) {
            let writes = operations.iter().filter(|op| op.wrote().is_some());
            let writes: Vec<&Operation> = writes.collect();
            let is_clear = writes.iter().all(|op| op.ends.is_some())
                && writes.array_windows().all(|[a, b]| a.ends < Some(b.begins));
            if order.is_none() && is_clear {
                *order = Some(writes.iter().filter_map(|op| op.wrote()).collect());
            }
        }
        self
    }

    /// For each key, its operations in order.
    fn by_key(&self) -> Vec<Vec<Operation>> {
        by_key(&self.operations, self.keys.len())
    }
}

/// For each key, the operations on it in order.
fn by_key(operations: &[Operation], keys: usize) -> Vec<Vec<Operation>> {
    let mut by_key = vec![Vec::new(); keys];
    for operation in operations {
        by_key[operation.key.0 as usize].push(*operation);
    }
    by_key
}

/// The remaining work budget of a search.
struct Steps {
    remaining: u64,
}

impl Steps {
    fn new(steps: u64) -> Self {
        Steps { remaining: steps }
    }

    /// Spends some steps. Returns false if none are left.
    fn spend(&mut self, steps: u64) -> bool {
        self.remaining = self.remaining.saturating_sub(steps);
        self.remaining > 0
    }

    fn remaining(&self) -> u64 {
        self.remaining
    }

    fn is_spent(&self) -> bool {
        self.remaining == 0
    }
}
