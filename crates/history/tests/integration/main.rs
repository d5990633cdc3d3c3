//! Tests of the judge, through its public API. They are one program, because each program takes time to link.

mod any_bytes;
mod courses;
mod examples;
