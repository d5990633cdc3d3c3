//! Tests over all shipped stories.

mod challenges;
mod corpus;
pub(crate) mod drags;
mod each_promise;
mod languages;
mod late_events;
mod lessons;
mod live_figures;
mod live_traffic;
mod old_links;
pub(crate) mod read_in_time;
mod replays;
pub(crate) mod sequences;
mod sharing;
mod stories;
mod typed_urls;
mod url_is_screen;
pub(crate) mod visitor;
mod worst_case;
mod written_links;
