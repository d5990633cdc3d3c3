//! Small controls that know nothing about replication.

pub mod after_sliding;
pub mod copy_field;
pub mod derived;
pub mod per_tick;
pub mod slider;
pub mod text_file;
