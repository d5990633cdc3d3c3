//! Work outside the page's thread.

pub(crate) mod exports;
pub(crate) mod fixes;
pub(crate) mod pool;
pub(crate) mod rates;
pub(crate) mod requests;
pub(crate) mod worker;
