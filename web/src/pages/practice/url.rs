//! Reads the current question of the page "Practice" from the URL, and writes it back.
//!
//! A question's *address* is its *series* (such as a chapter of the lessons) and a seed.

use questions::{PracticeProgress, QuestionAddress};
use text::address::Page;

use super::storage;
use crate::platform;

/// If the URL has no seed, the clock gives one below this limit, so that the URL is short.
const FIRST_SEED_LIMIT: u64 = 100_000;

/// Whether the URL names this page.
pub fn is_on_page() -> bool {
    platform::fragment().page() == Some(Page::Practice)
}

/// Moves the saved progress to the question that the URL names. If the URL is damaged, the progress stays, and comes with the error.
pub fn open() -> (PracticeProgress, Option<String>) {
    let seed = platform::to_unix_ms(platform::now_ms()) as u64 % FIRST_SEED_LIMIT;
    let progress = storage::take().unwrap_or_else(|| PracticeProgress::new(seed));
    let (address, error) = match progress.address_for(&platform::fragment(), seed) {
        Ok(address) => (address, None),
        Err(error) => (progress.address(), Some(error)),
    };
    (storage::save(progress.moved_to(address)), error)
}

/// Puts a question's address into the URL, unless that names another page by now.
pub fn write(address: QuestionAddress) {
    if is_on_page() {
        platform::replace_fragment(&platform::fragment().moved_to(&address.to_string()));
    }
}
