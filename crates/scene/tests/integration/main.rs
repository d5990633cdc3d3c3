//! Tests of the scene of whole runs. They are one program, because each program takes time to link.

mod colours;
mod common;
mod diagram;
mod explains;
mod flights;
mod frames;
mod gallery;
mod geometry;
mod key_moments;
mod pictures;
mod pins;
mod stage;
mod timeline;
mod vectors;
mod victims;
mod why;
mod words;
