//! [`Timeline`]: a value that changes at certain simulated times.

/// A value over time. Before its first change, it is `T`'s default.
#[derive(Clone, Default)]
pub struct Timeline<T> {
    initial: T,
    /// Each new value, with the time in microseconds from which it holds. Sorted by time.
    changes: Vec<(u64, T)>,
}

/// A period in which a [`Timeline`] has one value.
pub struct Span<'a, T> {
    /// When the period starts.
    pub from_us: u64,
    /// When the period ends. `None` if it still lasts at the end of the queried range.
    pub until_us: Option<u64>,
    /// The value.
    pub value: &'a T,
}

impl<T: PartialEq> Timeline<T> {
    /// The value at a time.
    pub fn at(&self, at_us: u64) -> &T {
        let past = &self.changes[..self.count_until(at_us)];
        past.last().map_or(&self.initial, |(_, value)| value)
    }

    /// The spans that overlap the range from `from_us` to `now_us`. The first one may start earlier.
    pub fn spans(&self, from_us: u64, now_us: u64) -> impl Iterator<Item = Span<'_, T>> {
        let past = &self.changes[..self.count_until(now_us)];
        (self.count_until(from_us)..=past.len()).map(move |next_index| {
            let last_change = past[..next_index].last();
            Span {
                from_us: last_change.map_or(0, |(at_us, _)| *at_us),
                until_us: past.get(next_index).map(|(at_us, _)| *at_us),
                value: last_change.map_or(&self.initial, |(_, value)| value),
            }
        })
    }

    pub(super) fn last(&self) -> &T {
        self.at(u64::MAX)
    }

    /// Sets the value from `at_us` on, which must not be before the last change. A change at the same time is replaced.
    pub(super) fn set(&mut self, at_us: u64, value: T) {
        self.changes.pop_if(|(last_us, _)| *last_us == at_us);
        if *self.last() != value {
            self.changes.push((at_us, value));
        }
    }

    /// The number of changes up to and including `at_us`.
    fn count_until(&self, at_us: u64) -> usize {
        (self.changes).partition_point(|(from_us, _)| *from_us <= at_us)
    }
}
