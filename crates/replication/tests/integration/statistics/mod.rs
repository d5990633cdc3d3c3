//! Figures over many seeds, held against formulas, papers and what the stories claim.

mod claims;
mod coverage;
mod lag;
mod quorum_staleness;
