//! The lanes of live traffic: a mark for each read under each promise, the waits of the writes, and the rates.
//!
//! A lane is a few paths for the whole round, in milliseconds. Time moves only its `viewBox`.

use std::fmt::Write;

use controls::clicks::Click;
use playground::live::{self, LiveRates, RequestResult, SEEDS, WARM_UP};
use replication::primitives::time::SimTime;
use scene::PICTURED;
use scene::quantity::wait_words;
use text::{tr, trn};
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::platform;

/// How much of the past a lane shows.
const WINDOW_MS: i64 = WARM_UP.0 as i64 / 1000;
/// How long a lane stays lit after a violation, in microseconds. At the usual speed, that is almost a second.
const LIT_US: u64 = 300_000;
/// How far a tap may miss a red mark, in pixels.
const REACH_PX: f64 = 24.0;
const WRITES: usize = PICTURED.len();

/// The marks of one lane.
struct Marks {
    paths: Html,
    red: Vec<(SimTime, usize)>,
}

/// The four lanes at the cursor.
#[component]
pub fn Lanes(props: &AppProps) -> Html {
    let (app, store) = (&props.app, props.app.store());
    let marks = use_memo(store.generation, |_| {
        store.run.run_to_end();
        let lanes = app.with(|run, _| live::Lanes::of(run));
        [0, 1, 2, WRITES].map(|lane| Marks::of(&lanes, lane))
    });
    let rates = store
        .live()
        .and_then(|playground| store.rates.live(playground));
    let (now, selected) = (
        store.run.now(),
        app.with_lit(|_, _, lit| lit.map(|violation| violation.promise)),
    );
    let pending = || "…".to_owned();
    let promise_lane = |lane: usize| {
        let (promise, marks) = (PICTURED[lane], &marks[lane]);
        let share = rates.map(|rates| rates.lanes[lane]);
        let shown_ms = ms(now) - WINDOW_MS..=ms(store.traffic_time().max(now));
        let has_red_in_sight = marks.red.iter().any(|(at, _)| shown_ms.contains(&ms(*at)));
        let (class, sign) = match rates {
            _ if has_red_in_sight || share.is_some_and(|share| share.part > 0) => ("broken", "✗"),
            Some(rates) if rates.guaranteed[lane] && rates.lanes[lane].whole > 0 => ("kept", "✓"),
            _ => ("unknown", "–"),
        };
        let is_lit = selected.map_or_else(
            || {
                marks
                    .red
                    .iter()
                    .any(|(at, _)| (*at..at.after_us(LIT_US)).contains(&now))
            },
            |selected| selected == promise,
        );
        let name = live::lane_name(lane, rates);
        let rate = share.map_or_else(pending, |share| share.percent().unwrap_or("–".to_owned()));
        html! {
            <>
                <button type="button" class={classes!("lamp", class, is_lit.then_some("lit"))} data-promise={promise.name()} aria-label={name} title={tr(promise.meaning())} onclick={app.callback(move |app| app.click(Click::Lamp(promise, playground::payment::WEAKEST)))}>
                    <i>{ sign }</i>{ tr(promise.title()) }
                </button>
                { track(app, marks) }
                <b aria-hidden="true">{ rate }</b>
                <small aria-hidden="true">{ if lane == 0 { tr!("of Alice’s reads") } else { tr!("of all reads") } }</small>
            </>
        }
    };
    let write_wait = rates.map_or_else(pending, |rates| {
        rates.write_wait_us().map_or("–".to_owned(), wait_words)
    });
    let read_wait = rates
        .and_then(LiveRates::read_wait_us)
        .map(|us| tr!("Reads wait {time}", time = wait_words(us)));
    let runs = rates.map_or(0, |rates| rates.runs);
    let lanes = Vec::from_iter((0..WRITES).map(promise_lane));
    html! {
        <div class="traffic" role="group" aria-label={tr!("Promises")} aria-busy={(runs < SEEDS).to_string()}>
            <p>
                <span class="how">{ tr!("Each mark is one read. Choose a red one to see why.") }</span>
                <span>{ read_wait }</span>
                <span>if runs > 0 { { trn!(runs, "in {runs} run", "in {runs} runs") } }</span>
            </p>
            { for lanes }
            <span class="writes">{ tr!("Writes wait") }</span>
            { track(app, &marks[WRITES]) }
            <b>{ write_wait }</b>
            <small>{ tr!("median") }</small>
        </div>
    }
}

/// The marks up to now. A click replays the nearest red one.
fn track(app: &AppContext, marks: &Marks) -> Html {
    let store = app.store();
    let (cursor, end) = (store.run.now(), store.traffic_time().max(store.run.now()));
    let (left_ms, red) = (ms(end) - WINDOW_MS, marks.red.clone());
    let onclick = app.run_callback(move |app, event: MouseEvent| {
        let Some(area) = platform::around(&event, "svg").map(|svg| svg.get_bounding_client_rect())
        else {
            return;
        };
        let distance_px = |at| {
            (area.left() + (ms(at) - left_ms) as f64 / WINDOW_MS as f64 * area.width()
                - f64::from(event.client_x()))
            .abs()
        };
        let near = red
            .iter()
            .filter(|(at, _)| *at <= end && distance_px(*at) <= REACH_PX);
        if let Some((_, violation)) = near.min_by_key(|(at, _)| distance_px(*at) as u32) {
            app.click(Click::Replay(*violation));
        }
    });
    html! {
        <svg viewBox={format!("{left_ms} 0 {WINDOW_MS} 10")} preserveAspectRatio="none" aria-hidden="true" {onclick}>
            { marks.paths.clone() }
            if cursor < end { <path class="replayed" d={format!("M{} 0v10", ms(cursor))}/> }
        </svg>
    }
}

impl Marks {
    fn of(lanes: &live::Lanes, lane: usize) -> Marks {
        let (mut fine, mut failed, red) = (String::new(), String::new(), lanes.red_marks(lane));
        for request in lanes
            .requests
            .iter()
            .filter(|request| request.is_write == (lane == WRITES))
        {
            let (start, end) = (ms(request.start), ms(request.end));
            let path = if request.has_failed {
                &mut failed
            } else {
                &mut fine
            };
            _ = if request.is_write {
                // Alice's writes are above Bob's.
                write!(
                    path,
                    "M{start} {}H{end}",
                    if request.op.client.0 == 0 { 3 } else { 7 }
                )
            } else {
                match request.result(lane) {
                    Some(RequestResult::Right) => write!(path, "M{end} 5h1"),
                    Some(RequestResult::Failed) => write!(path, "M{end} 2v6"),
                    _ => Ok(()),
                }
            };
        }
        let wrong = String::from_iter(red.iter().map(|(at, _)| format!("M{} 1v8", ms(*at))));
        let paths = html! { <><path class={if lane == WRITES { "waited" } else { "answered" }} d={fine}/><path class="failed" d={failed}/><path class="violated" d={wrong}/></> };
        Marks { paths, red }
    }
}

fn ms(at: SimTime) -> i64 {
    (at.0 / 1000) as i64
}
