//! Generates the scenario of one payment. Alice first sets her balance, which is not played. Then she pays, and somebody reads.
//!
//! The [`Film`] says who reads. The lag is a median, so waits are several times the lag: long enough for a slow message too.
//! A *situation* is a ready-made fault, and the *script* lists the faults and the user's actions. In the JSON, `does` is a
//! client's list of steps.

use std::sync::LazyLock;

use playback::episode::ROUND_START;
use replication::scenario::{Scenario, limits, pointer};
use serde_json::{Value as Json, json};

use super::entries::When;
use super::settings::{CLIENT_TIMEOUT_MS, write_partitions};
use super::situations::{self, payment_delay_ms, propagation_ms};
use super::{Round, staged_reads};
use crate::{ActionKind, Film, Playground, Situation, TimedAction};

/// Each click makes several whole runs, so they must stay short.
const RECORDS_MAX: u32 = 30_000;
/// A crash from before playback is this far ahead of the write, so that its failover is over.
const CRASH_AHEAD_MS: u64 = 3_000;
/// A round without faults goes on after the payment for this long, plus this many times the lag.
const AFTER_PAYMENT_MS: u64 = 8_000;
const AFTER_PAYMENT_LAGS: u64 = 6;
/// If Alice and Bob pay at once, Bob reads the balance this long before the payments.
const BOB_LOOKS_AHEAD_MS: u64 = 1_000;
/// Indexes into `people.json`: of two clients, and of Alice's step that pays.
const ALICE: usize = 0;
const BOB: usize = 1;
const PAYMENT_STEP: usize = 1;
/// The JSON pointer to Alice's wait between her payment and her read.
const READ_DELAY_POINTER: &str = "/clients/0/does/2/wait_ms";

static PEOPLE: LazyLock<Json> = LazyLock::new(|| {
    serde_json::from_str(include_str!("people.json")).expect("the people are JSON")
});

/// Writes the clients, the settings and the limits.
pub(super) fn write(playground: &Playground, film: Film, document: &mut Json) {
    let setup = playground.setup;
    let people = &PEOPLE[if film == Film::Chat { "chat" } else { "bank" }];
    document["shown_as"] = people["shown_as"].clone();
    document["clients"] = people["clients"].clone();
    setup.write(document);
    situations::write_settings(playground, document);
    let mut time_ms = payment_delay_ms(playground)
        + AFTER_PAYMENT_MS
        + AFTER_PAYMENT_LAGS * u64::from(setup.lag_ms);
    if film == Film::Chat {
        // The chat has two writes, one after the other.
        time_ms *= 2;
        if setup.mode.kind() == "single_leader" {
            write_partitions(&mut document["protocol"]);
        }
    } else {
        adapt_bank_clients(playground, film, &mut document["clients"]);
    }
    document["limits"] = json!({ "time_ms": time_ms, "records": RECORDS_MAX });
}

fn adapt_bank_clients(playground: &Playground, film: Film, clients: &mut Json) {
    let payment_delay_ms = payment_delay_ms(playground);
    let read_after = |wait_ms: u64| json!({ "wait_ms": wait_ms, "read": ["balance"] });
    if playground.situation == Situation::TwoPay {
        clients[ALICE]["does"][PAYMENT_STEP] = json!({ "add": { "balance": -60 } });
        // Without a leader, a payment builds on the balance that its client has seen.
        clients[BOB]["does"] = json!([read_after(payment_delay_ms - BOB_LOOKS_AHEAD_MS)]);
    } else if film == Film::TwoReads {
        clients[BOB]["does"] = json!([read_after(payment_delay_ms), read_after(10)]);
    }
    clients[ALICE]["does"][PAYMENT_STEP]["wait_ms"] = json!(payment_delay_ms);
    if !playground.alice_checks_balance()
        && let Some(steps) = clients[ALICE]["does"].as_array_mut()
    {
        steps.truncate(PAYMENT_STEP + 1);
    }
}

/// Adds the situation's faults and the user's actions, and times the reads.
pub(super) fn add_script(playground: &Playground, film: Film, round: &mut Round) {
    extend_client_timeout(playground, &mut round.scenario);
    let fault_free = &round.scenario;
    let mut script = situations::script(playground, fault_free);
    for action in &playground.actions {
        script.push(timed_entry(playground, film, fault_free, action));
    }
    if !script.is_empty() {
        let document = lengthened(playground, fault_free);
        round.set_script(&document, script);
    }
    if let Some(staged) =
        staged_reads::with_timed_reads(film, playground.is_arranged, &round.scenario)
    {
        round.scenario = staged;
    }
}

fn timed_entry(
    playground: &Playground,
    film: Film,
    fault_free: &Scenario,
    TimedAction { when, action }: &TimedAction,
) -> Json {
    let leader = || situations::acknowledging_copy(playground, fault_free);
    let write_ms = match film {
        // The chat has no opening balance to wait for, so Alice asks as soon as playback begins.
        Film::Chat => ROUND_START.0 / 1000,
        Film::OwnRead | Film::TwoReads => payment_delay_ms(playground),
    };
    let when = match (when, &action.kind) {
        (Some(trigger), _) => When::Once(*trigger),
        (None, ActionKind::Crash(_)) => When::AtMs(write_ms - CRASH_AHEAD_MS),
        // An earlier cut could start a failover, of which Alice would not know.
        (None, _) => When::AtMs(write_ms - 1),
    };
    action.round_entry(fault_free, when, &leader)
}

/// The document with a later read and a later end, so that the system has time to react to the script.
fn lengthened(playground: &Playground, fault_free: &Scenario) -> Json {
    let mut document = fault_free.document.clone();
    let settle_ms = situations::settle_ms(playground, fault_free);
    let read_delay_ms = situations::settle_periods(playground) * settle_ms;
    if read_delay_ms > 0 {
        _ = pointer::put(&mut document, READ_DELAY_POINTER, json!(read_delay_ms));
    }
    let timeout_ms = fault_free.settings.client_timeout_us / 1000;
    let mut time_ms = fault_free.limits.time.0 / 1000 + read_delay_ms + settle_ms;
    // The payment and the read may both time out.
    time_ms += 2 * timeout_ms;
    for TimedAction { when, action } in &playground.actions {
        time_ms += when.map_or(0, |trigger| trigger.wait_us / 1000);
        if let ActionKind::Request(_) = action.kind {
            time_ms += timeout_ms;
        }
    }
    document["limits"]["time_ms"] = json!(time_ms.min(*limits::RUN_MS.end()));
    document
}

/// Lets the clients wait until the system's longest timeout has had its effect, unless the user has set their timeout.
fn extend_client_timeout(playground: &Playground, scenario: &mut Scenario) {
    let settings = &scenario.settings;
    let longest_ms = situations::ack_timeout_us(settings)
        .max(settings.failure_timeout_us)
        .max(settings.doubt_after_us)
        / 1000;
    let needed_ms = longest_ms + propagation_ms(playground);
    if settings.client_timeout_us == 1000 * CLIENT_TIMEOUT_MS
        && needed_ms > CLIENT_TIMEOUT_MS
        && let Ok(extended) = scenario.with("/network/client_timeout_ms", json!(needed_ms))
    {
        *scenario = extended;
    }
}
