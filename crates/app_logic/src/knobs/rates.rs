//! How much clients read and write, and how long a run is.

use std::iter;

use replication::scenario::Does;
use text::language::name;
use text::{msg, tr};

use super::parts::{Board, Knob, KnobChange, Slider, fraction, ms, scaled};

const RATES_TENTHS: &[u64] = &[
    0, 1, 2, 5, 10, 20, 30, 50, 80, 100, 150, 200, 300, 500, 1000,
];

/// A scenario may have 32 keys.
const KEYS: &[u64] = &[1, 2, 3, 5, 10, 20, 32];

const LENGTHS_MS: &[u64] = &[
    1000, 2000, 5000, 10_000, 20_000, 30_000, 60_000, 90_000, 120_000, 300_000, 600_000,
];

/// The most clients that get sliders of their own. More clients share one pair.
const OWN_RATES_MAX: usize = 3;

pub fn knobs(board: &Board) -> Knob {
    let clients = board.scenario.clients.iter().enumerate();
    let random = clients.filter(|(_, plan)| matches!(plan.does, Does::Random { .. }));
    let random: Vec<usize> = random.map(|(number, _)| number).collect();
    let mut knobs = Vec::new();
    match random.len() {
        // Everyone follows a fixed list.
        0 => {}
        1..=OWN_RATES_MAX => {
            for client in random.iter().copied() {
                let who = name(&board.scenario.clients[client].name);
                let names = [
                    tr!(context: "slider: how often a person does it", "{who} writes"),
                    tr!(context: "slider: how often a person does it", "{who} reads"),
                ];
                knobs.extend(rates(board, names, &[client]));
            }
        }
        _ => knobs.extend(rates(
            board,
            [tr!("Everyone writes"), tr!("Everyone reads")],
            &random,
        )),
    }
    knobs.extend(keys(board, &random));
    knobs.push(length(board));
    Knob::Group(msg!(context: "group of settings", "Traffic"), knobs)
}

/// How many keys these clients share. `None` if each has a list of its own.
fn keys(board: &Board, clients: &[usize]) -> Option<Knob> {
    let lists = clients
        .iter()
        .map(|client| match &board.scenario.clients[*client].does {
            Does::Random { keys, .. } => &keys[..],
            Does::Steps(_) => &[],
        });
    let lists: Vec<_> = lists.collect();
    let listed = *lists.first()?;
    let first = board.scenario.names.keys[usize::from(listed.first()?.0)].clone();
    let change = |count: u64| {
        let added = (2..=count).map(|number| format!("{first} {number}"));
        let names: Vec<String> = iter::once(first.clone()).chain(added).collect();
        let pointers = clients.iter();
        let pointers = pointers.map(|client| format!("/clients/{client}/random/keys"));
        KnobChange::Renew(pointers.map(|at| (at, names.clone().into())).collect())
    };
    let count = listed.len() as u64;
    let is_shared = lists.iter().all(|list| *list == listed);
    is_shared.then(|| {
        Knob::Slider(Slider {
            starts_new_run: true,
            note: Some(tr!("A write changes one of them, and a read shows all. If there are more, conflicts are rarer.").to_owned()),
            ..scaled("keys", tr!("Different values"), KEYS, count, |count| count.to_string(), change)
        })
    })
}

/// How long a run is, in simulated time.
fn length(board: &Board) -> Knob {
    let time_ms = board.scenario.limits.time.0 / 1000;
    let change = |ms: u64| KnobChange::renew("/limits/time_ms", ms);
    let name = tr!("A run ends after");
    Knob::Slider(Slider {
        starts_new_run: true,
        ..scaled("run-length", name, LENGTHS_MS, time_ms, ms, change)
    })
}

/// How much these clients write, and how much they read.
fn rates<S: Into<String>>(board: &Board, names: [S; 2], clients: &[usize]) -> [Knob; 2] {
    let first = clients.first().copied();
    let rates = first.and_then(|client| board.settings.rates.get(client));
    let rates = rates.copied().unwrap_or_default();
    let slider = |name: S, field: &str, per_s: f64| {
        let id = format!("{field}-{}", first.unwrap_or_default());
        let written = |tenths| format!("{} /s", narration::quantity::decimal(tenths, 10));
        let change = |tenths: u64| {
            let pointers = clients.iter();
            let pointers = pointers.map(|client| format!("/clients/{client}/random/{field}"));
            KnobChange::Set(pointers.map(|at| (at, fraction(tenths, 10))).collect())
        };
        let value = (per_s * 10.0).round() as u64;
        Knob::Slider(scaled(id, name, RATES_TENTHS, value, written, change))
    };
    let [writes, reads] = names;
    [
        slider(writes, "writes_per_s", rates.writes_per_s),
        slider(reads, "reads_per_s", rates.reads_per_s),
    ]
}
