//! Signs that a file does not say what its author meant.

pub(crate) mod confusables;
pub(crate) mod merged;
pub(crate) mod rounded;
