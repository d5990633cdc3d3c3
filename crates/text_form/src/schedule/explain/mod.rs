//! Finds out why an assertion has failed.
//!
//! A [`Cause`](crate::Cause) states only what the trace shows, and there is none if the trace does not show one. [`wording`]
//! turns it into a clause for the error message. Finding an edit that would help is the job of [`mod@crate::suggest`].

mod leaders;
mod messages;
mod values;
mod verdicts;
mod wording;
