//! Tests over all shipped stories.

mod challenges;
mod corpus;
pub(crate) mod each_promise;
mod languages;
mod lessons;
pub(crate) mod read_in_time;
mod replays;
pub(crate) mod shipped;
pub(crate) mod stories;
