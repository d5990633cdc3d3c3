//! The fact beside a slider: what its position asks for, and how long that takes.

use narration::quantity::wait_words;
use text::{tr, trn};

use crate::summary::unbroken;
use crate::{Mode, Parameter, RateCache, Rates, Setup, Status};

/// The fact of a slider. It has a wait once that is measured, unless such requests fail or stall. `setup` is that of the open round.
///
/// The fact of N takes runs of its own, so it is a [`Tolerance`](crate::live::Tolerance), and `None` here.
pub fn slider_fact(
    parameter: Parameter,
    status: &Status,
    setup: Setup,
    cache: &RateCache,
) -> Option<String> {
    let (playground, service) = (&status.settings, status.service);
    let (fewest_copies, write_us, read_us) = match cache.of_settings(playground) {
        Some(Rates::Live(rates)) => {
            let [writes_flow, reads_flow] =
                [service.write, service.read].map(|last| status.is_steady(last));
            (
                rates.fewest_copies.filter(|_| writes_flow),
                rates.write_wait_us().filter(|_| writes_flow),
                rates.read_wait_us().filter(|_| reads_flow),
            )
        }
        Some(Rates::Payment(rates)) => (
            None,
            rates
                .write_wait_us()
                .filter(|_| rates.failed_writes().part == 0),
            rates.read_wait_us(),
        ),
        None => (None, None, None),
    };
    let (copies, wait_us) = match parameter {
        Parameter::Copies => return None,
        Parameter::Lag if setup.mode == Mode::Leaderless => {
            return Some(tr!("to a far copy").to_owned());
        }
        Parameter::Lag => return Some(tr!("from copy to copy").to_owned()),
        Parameter::Write => {
            // Semi-sync settles for fewer copies when its followers are down.
            let w = fewest_copies.unwrap_or(setup.w).min(setup.w);
            (
                trn!(context: "a write", w, "needs {w} copy", "needs {w} copies"),
                write_us,
            )
        }
        // Such a read may ask more copies than it waits for.
        Parameter::Read if setup.mode == Mode::Leaderless => (
            trn!(context: "a read", setup.r, "needs {r} copy", "needs {r} copies", r = setup.r),
            read_us,
        ),
        Parameter::Read => {
            let r = setup.r;
            (
                trn!(context: "a read", r, "asks {r} copy", "asks {r} copies"),
                read_us,
            )
        }
    };
    Some(match wait_us {
        Some(us) => {
            tr!(context: "a request", "{copies}, waits {time}", time = unbroken(&wait_words(us)))
        }
        None => copies,
    })
}
