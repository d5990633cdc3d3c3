//! Knobs (controls of the settings panel) for the workload: the clients' read and write rates, their keys, and the run's length.
//!
//! A *random* client makes requests at given rates, while others follow a list of steps. `scale_slider` takes an ID, a name, its
//! stops (the values on offer), the current value, and the label and the change for each value.

use std::iter;

use replication::scenario::ClientWorkload;
use text::language::tr_name;
use text::{msg, tr};

use super::context::KnobContext;
use super::knob::{Knob, KnobChange, Slider, format_ms, json_ratio, scale_slider};

/// The stops of the rate sliders, in tenths of a request per second.
const RATES_TENTHS: &[u64] = &[
    0, 1, 2, 5, 10, 20, 30, 50, 80, 100, 150, 200, 300, 500, 1000,
];

/// A scenario may have 32 keys.
const KEY_COUNTS: &[u64] = &[1, 2, 3, 5, 10, 20, 32];

const LENGTHS_MS: &[u64] = &[
    1000, 2000, 5000, 10_000, 20_000, 30_000, 60_000, 90_000, 120_000, 300_000, 600_000,
];

/// The most clients that get sliders of their own. More clients share one pair.
const SEPARATE_CLIENTS_MAX: usize = 3;

pub fn group(ctx: &KnobContext) -> Knob {
    let clients = ctx.scenario.clients.iter().enumerate();
    let random_clients =
        clients.filter(|(_, plan)| matches!(plan.workload, ClientWorkload::Random { .. }));
    let random_clients: Vec<usize> = random_clients.map(|(index, _)| index).collect();
    let mut knobs = Vec::new();
    match random_clients.len() {
        // All clients follow fixed lists of steps, so they have no rates.
        0 => {}
        1..=SEPARATE_CLIENTS_MAX => {
            for client in random_clients.iter().copied() {
                let who = tr_name(&ctx.scenario.clients[client].name);
                let names = [
                    tr!(context: "slider: how often a person does it", "{who} writes"),
                    tr!(context: "slider: how often a person does it", "{who} reads"),
                ];
                knobs.extend(rate_sliders(ctx, names, &[client]));
            }
        }
        _ => knobs.extend(rate_sliders(
            ctx,
            [tr!("Everyone writes"), tr!("Everyone reads")],
            &random_clients,
        )),
    }
    knobs.extend(key_count_slider(ctx, &random_clients));
    knobs.push(run_length_slider(ctx));
    Knob::Group(msg!(context: "group of settings", "Traffic"), knobs)
}

/// The slider for how many keys these clients share. `None` unless they all use the same keys.
fn key_count_slider(ctx: &KnobContext, clients: &[usize]) -> Option<Knob> {
    let key_lists = clients
        .iter()
        .map(|client| match &ctx.scenario.clients[*client].workload {
            ClientWorkload::Random { keys, .. } => &keys[..],
            ClientWorkload::Steps(_) => &[],
        });
    let key_lists: Vec<_> = key_lists.collect();
    let shared_keys = *key_lists.first()?;
    let first = ctx.scenario.names.keys[usize::from(shared_keys.first()?.0)].clone();
    // The keys are named after the first one: "x", "x 2", "x 3".
    let change = |count: u64| {
        let added = (2..=count).map(|number| format!("{first} {number}"));
        let names: Vec<String> = iter::once(first.clone()).chain(added).collect();
        let pointers = clients.iter();
        let pointers = pointers.map(|client| format!("/clients/{client}/random/keys"));
        KnobChange::SetAndRestart(
            pointers
                .map(|pointer| (pointer, names.clone().into()))
                .collect(),
        )
    };
    let count = shared_keys.len() as u64;
    let is_shared = key_lists.iter().all(|list| *list == shared_keys);
    is_shared.then(|| {
        Knob::Slider(Slider {
            starts_new_run: true,
            note: Some(tr!("A write changes one of them, and a read shows all. If there are more, conflicts are rarer.").to_owned()),
            ..scale_slider("keys", tr!("Different values"), KEY_COUNTS, count, |count| count.to_string(), change)
        })
    })
}

/// How long a run is, in simulated time.
fn run_length_slider(ctx: &KnobContext) -> Knob {
    let time_ms = ctx.scenario.limits.time.0 / 1000;
    let change = |ms: u64| KnobChange::set_and_restart("/limits/time_ms", ms);
    let name = tr!("A run ends after");
    Knob::Slider(Slider {
        starts_new_run: true,
        ..scale_slider("run-length", name, LENGTHS_MS, time_ms, format_ms, change)
    })
}

/// The sliders for how often these clients write and read. They show the first client's rates, and set those of all.
fn rate_sliders<S: Into<String>>(ctx: &KnobContext, names: [S; 2], clients: &[usize]) -> [Knob; 2] {
    let first = clients.first().copied();
    let rates = first.and_then(|client| ctx.settings.rates.get(client));
    let rates = rates.copied().unwrap_or_default();
    let slider = |name: S, field: &str, per_s: f64| {
        let id = format!("{field}-{}", first.unwrap_or_default());
        let label = |tenths| format!("{} /s", narration::quantity::decimal(tenths, 10));
        let change = |tenths: u64| {
            let pointers = clients.iter();
            let pointers = pointers.map(|client| format!("/clients/{client}/random/{field}"));
            KnobChange::Set(
                pointers
                    .map(|pointer| (pointer, json_ratio(tenths, 10)))
                    .collect(),
            )
        };
        let value = (per_s * 10.0).round() as u64;
        Knob::Slider(scale_slider(id, name, RATES_TENTHS, value, label, change))
    };
    let [writes, reads] = names;
    [
        slider(writes, "writes_per_s", rates.writes_per_s),
        slider(reads, "reads_per_s", rates.reads_per_s),
    ]
}
