//! Names of released versions, for the programs that use them. Our own code uses the new names.

pub use crate::{ParseError as Trouble, has_rtl as turns};
