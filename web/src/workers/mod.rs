//! Web workers, which do long jobs outside the page's thread. `requests` lists the jobs.

pub(crate) mod exports;
pub(crate) mod fixes;
pub(crate) mod pool;
pub(crate) mod rates;
pub(crate) mod requests;
pub(crate) mod worker;
