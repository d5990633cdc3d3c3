//! Runs a search on several cores.
//!
//! Each core looks ahead from other states, and only reads known results. Then one thread adds everything
//! new, in the order in which a single core would have found it. So the numbers and the answer do not depend
//! on the number of cores. The core itself has no threads: the caller brings them.

use std::ops::Range;
use std::sync::OnceLock;

use super::bfs::Breadth;
use super::interner::Rows;
use super::system::{Event, System, Track};
use crate::protocol::Replica;

/// Calls the work with each number below the first one, and comes back when all calls are over. Each call can have a thread
/// of its own.
pub type Threads = fn(usize, &(dyn Fn(usize) + Sync));

/// How many states all cores together look ahead from at a time.
const BATCH: u32 = 16_384;
/// With fewer states than this, a single core is faster.
const FEW: u32 = 256;

/// The results of one core for its states.
#[derive(Debug, Default)]
struct Ahead {
    /// For each state: the number of its events, and how many of them must be looked at again.
    counts: Vec<(u32, u32)>,
    /// These events, and how many twins the state after each one has. 0 if that is not known.
    events: Vec<(u32, u8)>,
    /// The known states after these events.
    rows: Vec<u32>,
}

impl<R: Replica> Breadth<R>
where
    System<R>: Sync,
{
    /// Explores up to `budget` states on several cores.
    pub fn advance_on(&mut self, cores: usize, threads: Threads, budget: u32) {
        let mut left = budget;
        while left > 0 && self.end.is_none() {
            let known = self.rows.len() as u32 - self.next;
            let batch = known.min(left).min(BATCH);
            if cores < 2 || batch < FEW {
                let batch = batch.max(1);
                self.advance(batch);
                left -= batch;
                continue;
            }
            let from = self.next;
            let share = batch.div_ceil(cores as u32);
            let (system, states) = (&self.system, &self.rows);
            let seen: Vec<OnceLock<Ahead>> = (0..cores).map(|_| OnceLock::new()).collect();
            threads(cores, &|core| {
                let begin = (core as u32 * share).min(batch);
                let range = from + begin..from + (begin + share).min(batch);
                seen[core].get_or_init(|| look_ahead(system, states, range));
            });
            // If a call was left out, its states are looked at next time.
            for ahead in seen.into_iter().map_while(OnceLock::into_inner) {
                self.take_in(&ahead);
                if self.check_twins() {
                    break;
                }
            }
            left -= batch;
        }
    }

    /// Adds the results of a core.
    fn take_in(&mut self, ahead: &Ahead) {
        let mut events = ahead.events.iter();
        let mut rows = ahead.rows.chunks_exact(self.state.len());
        for (tried, again) in &ahead.counts {
            if self.end.is_none() {
                self.end = self.begin();
            }
            if self.end.is_some() {
                return;
            }
            self.count(*tried);
            for (event, twins) in events.by_ref().take(*again as usize) {
                let end = match rows.next().filter(|_| *twins > 0) {
                    Some(row) => {
                        self.state.copy_from_slice(row);
                        self.reach(*twins)
                    }
                    None => self.try_event(*event),
                };
                if end.is_some() {
                    self.end = end;
                    return;
                }
            }
            self.end = self.finish();
        }
    }
}

/// Follows the events of some states, as far as results are known.
fn look_ahead<R: Replica>(system: &System<R>, states: &Rows, range: Range<u32>) -> Ahead {
    let mut ahead = Ahead::default();
    let (mut track, mut events) = (Track::default(), Vec::new());
    let mut state = vec![0; system.length()];
    for number in range {
        events.clear();
        system.events(states.get(number), &mut events);
        let before = ahead.events.len();
        for event in &events {
            state.copy_from_slice(states.get(number));
            let after = system.follow(&mut state, Event::of(*event), &mut track);
            let twins = after.and_then(|()| system.settle(&mut state, &mut track));
            let twins = twins.unwrap_or(0);
            if twins == 0 || !states.has(&state) {
                ahead.events.push((*event, twins));
                ahead.rows.extend_from_slice(&state);
            }
        }
        let again = ahead.events.len() - before;
        ahead.counts.push((events.len() as u32, again as u32));
    }
    ahead
}
