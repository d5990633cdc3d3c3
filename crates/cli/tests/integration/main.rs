//! Tests of the command, as its users run it. They are one program, because each program takes time to link.

mod advice;
mod catalogue;
mod command_line;
mod common;
mod corpus;
mod explore;
mod files;
mod fixes;
mod goal;
mod history;
mod incidents;
mod judged_history;
mod lag;
mod merge_limits;
mod no_effect;
mod output;
mod picture;
mod questions;
mod results;
mod round_trip;
mod stories;
mod survey;
mod terminal;
mod unsure;
mod users_text;
mod watch;
