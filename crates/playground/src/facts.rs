//! The short text ("fact") beside the slider for W, R or the lag, such as "needs 2 copies, waits 340 ms".
//!
//! N is the number of replicas (*copies*), and W and R are the quorum sizes of writes and reads. *Rates* are statistics over many
//! runs with the same settings.

use narration::quantity::rounded_duration;
use text::{tr, trn};

use crate::summary::non_breaking;
use crate::{Mode, Parameter, RateCache, Rates, Setup, Status};

/// Returns a slider's text, with the median latency once that is measured, unless such requests fail or stall.
/// `setup` has the mode and the sliders of the run on the screen.
///
/// Returns `None` for N, whose text needs runs of its own: see [`Tolerance`](crate::live::Tolerance).
pub fn slider_fact(
    parameter: Parameter,
    status: &Status,
    setup: Setup,
    cache: &RateCache,
) -> Option<String> {
    let (playground, availability, r) = (&status.settings, status.availability, setup.r);
    let (mut fewest_copies, mut write_us, mut read_us) = (None, None, None);
    // The rates of these settings, without any delays that were arranged for one run.
    match cache.unstaged_rates(playground) {
        Some(Rates::Live(rates)) => {
            if status.is_steady(availability.last_write) {
                (fewest_copies, write_us) = (rates.fewest_copies, rates.write_wait_us());
            }
            if status.is_steady(availability.last_read) {
                read_us = rates.read_wait_us();
            }
        }
        Some(Rates::Payment(rates)) => {
            // `part` is the number of runs in which a write has failed.
            if rates.failed_writes().part == 0 {
                write_us = rates.write_wait_us();
            }
            read_us = rates.read_wait_us();
        }
        None => {}
    }
    let (copies, wait_us) = match parameter {
        Parameter::Copies => return None,
        Parameter::Lag if setup.mode == Mode::Leaderless => {
            return Some(tr!("to a far copy").to_owned());
        }
        Parameter::Lag => return Some(tr!("from copy to copy").to_owned()),
        Parameter::Write => {
            // Semi-sync settles for fewer replicas when its followers are down.
            let w = fewest_copies.unwrap_or(setup.w).min(setup.w);
            let copies = trn!(context: "a write", w, "needs {w} copy", "needs {w} copies");
            (copies, write_us)
        }
        // Such a read may ask more replicas than it waits for.
        Parameter::Read if setup.mode == Mode::Leaderless => {
            let copies = trn!(context: "a read", r, "needs {r} copy", "needs {r} copies");
            (copies, read_us)
        }
        Parameter::Read => {
            let copies = trn!(context: "a read", r, "asks {r} copy", "asks {r} copies");
            (copies, read_us)
        }
    };
    Some(match wait_us {
        Some(us) => {
            tr!(context: "a request", "{copies}, waits {time}", time = non_breaking(&rounded_duration(us)))
        }
        None => copies,
    })
}
