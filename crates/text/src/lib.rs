//! Rules for text that every other crate shares. It knows nothing about replication.

#![forbid(unsafe_code)]

pub mod escape;
