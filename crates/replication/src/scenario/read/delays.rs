//! Reads `/protocol/legs`: the delay distributions of the four legs of a leaderless request, one by one or by the name of a
//! measured system.
//!
//! The legs are those of the WARS model: write request, acknowledgement, read request, and response.

use super::reader::Input;
use crate::primitives::delay::Delay;
use crate::scenario::NetworkSettings;
use crate::scenario::error::ReadResult;
use crate::scenario::{fields, limits};

/// Reads an object of distributions, or the name of a measured system.
pub(crate) fn legs(input: &Input<'_>, network: &mut NetworkSettings) -> ReadResult<()> {
    if input.as_str().is_some() {
        return measured_legs(input, network);
    }
    let legs =
        input.any_object("an object with w, a, r, s, or one of lnkd_ssd, lnkd_disk, ymmr, wan")?;
    let no_hint = |_: &str| None;
    legs.allow_only(&["w", "a", "r", "s"], no_hint)?;
    for (name, leg) in [
        ("w", &mut network.w),
        ("a", &mut network.a),
        ("r", &mut network.r),
        ("s", &mut network.s),
    ] {
        if let Some(input) = legs.optional(name) {
            *leg = delay(&input)?;
        }
    }
    Ok(())
}

/// The fits of Bailis et al., "Probabilistically bounded staleness for practical partial quorums"
/// (VLDB 2012), table 3: a Pareto body and an exponential tail. `lnkd` is LinkedIn, and `ymmr` is Yammer.
///
/// For Yammer's write leg, the exponent 3.5 is that of the authors' code and results; the table prints 3.35.
fn measured_legs(input: &Input<'_>, network: &mut NetworkSettings) -> ReadResult<()> {
    let mix = |pareto_percent: f64, min_ms: f64, alpha: f64, rate_per_ms: f64| {
        let mean_ms = 1.0 / rate_per_ms;
        Delay::Mix(vec![
            (pareto_percent, Delay::Pareto { min_ms, alpha }),
            (100.0 - pareto_percent, Delay::Exponential { mean_ms }),
        ])
    };
    // The arguments are in the order of the parameters above: Pareto share, minimum and exponent, then the tail's rate.
    let ssd = || mix(91.22, 0.235, 10.0, 1.66);
    let disk = || mix(38.0, 1.05, 1.51, 0.183);
    // `wan_us` is the extra delay of each leg to a remote replica.
    let (write, other_legs, wan_us) = match input.as_str() {
        Some("lnkd_ssd") => (ssd(), ssd(), 0),
        Some("lnkd_disk") => (disk(), ssd(), 0),
        Some("ymmr") => (mix(93.9, 3.0, 3.5, 0.0028), mix(98.2, 1.5, 3.8, 0.0217), 0),
        Some("wan") => (disk(), ssd(), 75_000),
        _ => return Err(input.refuse(fields::MEASURED_LEGS.join(", "))),
    };
    network.w = write;
    network.a = other_legs.clone();
    network.r = other_legs.clone();
    network.s = other_legs;
    network.wan_us = wan_us;
    Ok(())
}

fn delay(input: &Input<'_>) -> ReadResult<Delay> {
    const KINDS: [&str; 5] = ["constant_ms", "exponential", "lognormal", "pareto", "mix"];
    let object = input.object(&KINDS)?;
    match object.exactly_one(&KINDS)? {
        ("mix", parts) => {
            let parts = parts.list(limits::MIX, "distributions with a weight")?;
            let parts: ReadResult<Vec<_>> = parts.iter().map(part).collect();
            Ok(Delay::Mix(parts?))
        }
        (name, input) => simple_delay(name, &input),
    }
}

/// Reads one part of a mixture, with its weight. A part can't be a mixture itself.
fn part(input: &Input<'_>) -> ReadResult<(f64, Delay)> {
    let part = input.object(&[
        "weight",
        "constant_ms",
        "exponential",
        "lognormal",
        "pareto",
    ])?;
    let weight = part.field("weight").number(limits::WEIGHT)?;
    let (name, input) = part.exactly_one(&["constant_ms", "exponential", "lognormal", "pareto"])?;
    Ok((weight, simple_delay(name, &input)?))
}

fn simple_delay(name: &str, input: &Input<'_>) -> ReadResult<Delay> {
    match name {
        "exponential" => {
            let mean = input.object(&["mean_ms"])?.field("mean_ms");
            let mean_ms = mean.number(limits::DELAY_MS)?;
            Ok(Delay::Exponential { mean_ms })
        }
        "lognormal" => {
            let object = input.object(&["median_ms", "p99_over_p50"])?;
            let median_ms = object.field("median_ms").number(limits::DELAY_MS)?;
            let p99_over_p50 = object.field("p99_over_p50").number(limits::JITTER)?;
            Ok(Delay::LogNormal {
                median_ms,
                p99_over_p50,
            })
        }
        "pareto" => {
            let object = input.object(&["min_ms", "alpha"])?;
            let min_ms = object.field("min_ms").number(limits::DELAY_MS)?;
            let alpha = object.field("alpha").number(limits::ALPHA)?;
            Ok(Delay::Pareto { min_ms, alpha })
        }
        _ => {
            let ms = input.number(limits::DELAY_MS)?;
            Ok(Delay::Constant { ms })
        }
    }
}
