//! What an exported picture of the playground shows: which moment or time span of the run, and which settings, caption and cards.
//! A *round* is one generated scenario: either one payment, or live traffic that begins with a warm-up.
//! A *promise* is a consistency guarantee. A *card* is a box that reports on one. *Rates* are statistics over many runs with the
//! same settings. A *loop* is a short animation of live traffic.

use std::cell::{Ref, RefCell};
use std::sync::Arc;

use narration::Caption;
use playback::episode::{ALICE, Episode};
use playback::simulation::Simulation;
use playback::violations::{violation_at_cursor, violation_time};
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::run::{self, Run};
use replication::trace::{Kind, Record};
use scene::diagram::Window;
use scene::export::frames::Annotations;
use scene::export::still::Still;
use scene::shapes::geometry::{Point, Rect};
use scene::shapes::label::{Label, fit, wrap_lines};
use scene::timeline::Pacing;
use scene::traffic::{is_drawn_read, violations_in_span};
use scene::{Face, Form, Shape, Tone};
use text::tr;

use crate::caption::with_arrangement_note;
use crate::live::{self, JudgedRequests, WARM_UP};
use crate::records::{is_fault, is_repair};
use crate::scenario::detection_us;
use crate::{
    Activity, Card, CardVerdict, ExtraSource, Parameter, Playground, RateCache, Selection,
    Situation, Status, playback_start,
};

/// How long a moving picture of live traffic plays, in milliseconds.
const LOOP_MS: f64 = 10_000.0;
/// How long after an event the scrolling picture shows it with all its labels.
const AFTER_EVENT_US: u64 = 600_000;
/// How long before a fault a moving picture begins, in microseconds.
const BEFORE_FAULT_US: u64 = 700_000;
const CARD_HEIGHT: u32 = 62;
const FONT_SIZE: f64 = 13.0;
/// The space between two cards, and around their text.
const GAP: f64 = 8.0;

/// Supplies the settings, the caption and the cards around each exported frame of one round.
pub struct RoundAnnotations {
    playground: Playground,
    selection: Selection,
    /// Filled on demand: each frame needs the rates for the faults that are in force at its time.
    rates: RefCell<RateCache>,
    /// For a payment, a second simulation of it, because its captions need a cursor of their own.
    film: Option<Simulation>,
}

impl Playground {
    /// The mode, sliders, situation and fixes on one line.
    pub fn settings_line(&self) -> String {
        self.settings_without(&[])
    }

    /// The settings on one line, without the sliders that a chart varies.
    pub(crate) fn settings_without(&self, varied: &[Parameter]) -> String {
        let setup = self.setup;
        let mut line = setup.mode.name().to_owned();
        let mut append = |next: &str| line = tr!("{one} · {next}", one = line);
        for slider in Parameter::ALL {
            match slider {
                _ if varied.contains(&slider) => {}
                Parameter::Copies => append(&format!("N = {}", setup.n)),
                Parameter::Write => append(&format!("W = {}", setup.w)),
                Parameter::Read => append(&format!("R = {}", setup.r)),
                Parameter::Lag => append(&tr!("Lag {value} ms", value = setup.lag_ms)),
            }
        }
        if self.situation() != Situation::NothingFails {
            append(self.situation().name(setup.mode));
        }
        // Each frame of a GIF has this line, and generating a round is slow.
        if self.extras.is_empty() {
            return line;
        }
        let statuses = self.round_without_faults().extra_statuses;
        for (extra, status) in self.extras.iter().zip(statuses) {
            match extra.source {
                _ if !status.is_on() => {}
                ExtraSource::Settings => append(tr!("Your other setting")),
                _ => append(tr(&extra.name)),
            }
        }
        line
    }
}

/// The moment that best represents a fully simulated round. For a payment, that is its result. In live traffic, it shows what the last
/// fault has done, or else the first violation of the chosen promise.
pub fn key_moment(run: &dyn Run, selection: &Selection) -> SimTime {
    let at = match (Episode::from_run(run), last_fault(run)) {
        (Some(episode), _) if !is_live(run) => return episode.end,
        (_, Some(fault)) if is_live(run) => fault_outcome(run, fault),
        _ => first_wrong_read(run, selection.chosen_promise()).unwrap_or(WARM_UP),
    };
    at.max(WARM_UP).min(run.scenario().limits.time)
}

fn last_fault(run: &dyn Run) -> Option<&Record> {
    run.records().iter().rfind(|record| is_fault(record))
}

/// The moment that shows what a fault has done: just after the first write that it loses, or else just after Alice's first write
/// once the system should have recovered. It is never later than the next repair.
fn fault_outcome(run: &dyn Run, fault: &Record) -> SimTime {
    let situation = match fault.kind {
        Kind::Cut { .. } => Situation::NetworkSplits,
        _ => Situation::LeaderCrashes,
    };
    let recovered = fault.at.after_us(detection_us(run.scenario(), situation));
    let requests = JudgedRequests::from_run(run);
    let loss = requests.losses.iter().find(|at| **at >= fault.at);
    let mut writes = (requests.ended.iter()).filter(|request| request.is_write);
    let next_write = writes.find(|write| write.op.client == ALICE && write.end >= recovered);
    let at = loss.copied().or(next_write.map(|write| write.end));
    let at = at.unwrap_or(recovered).after_us(AFTER_EVENT_US);
    let mut later = run.records()[fault.seq.index()..].iter();
    let repair = later.find(|record| is_repair(record) && record.at > fault.at);
    repair.map_or(at, |repair| at.min(SimTime(repair.at.0 - 1)))
}

/// Just after the first wrong read that is played.
fn first_wrong_read(run: &dyn Run, promise: Promise) -> Option<SimTime> {
    let violations = run.violations().iter().enumerate();
    let drawn = violations
        .filter(|(_, violation)| violation.promise == promise && is_drawn_read(run, violation));
    let mut times = drawn.map(|(index, _)| violation_time(run, index));
    Some(times.find(|at| *at >= WARM_UP)?.after_us(AFTER_EVENT_US))
}

/// The time span of an animation, of which one end or both may be given. By default, it is a whole payment, or a loop of live traffic
/// that begins after its warm-up, and just before its last fault.
pub fn animation_span(run: &dyn Run, from: Option<SimTime>, to: Option<SimTime>) -> Window {
    let (start, end) = (playback_start(run.scenario()), run.scenario().limits.time);
    if !is_live(run) {
        let result = Episode::from_run(run).map_or(end, |episode| episode.end);
        return Window::new(from.unwrap_or(start).0, to.unwrap_or(result).0);
    }
    // The simulated time that plays in `LOOP_MS`.
    let loop_us = Pacing::new(run).time_at(LOOP_MS).0;
    let fault = last_fault(run).map(|fault| SimTime(fault.at.0.saturating_sub(BEFORE_FAULT_US)));
    let default_from = fault.map_or(start, |at| at.max(start));
    let to = to.unwrap_or(from.unwrap_or(default_from).after_us(loop_us).min(end));
    let from = from.unwrap_or(SimTime(to.0.saturating_sub(loop_us)).max(start));
    Window::new(from.0, to.0)
}

/// The span of a loop of live traffic that begins as near to a moment as the warm-up and the end of the round allow.
pub fn loop_near(run: &dyn Run, at: SimTime) -> Window {
    // First finds the end of a loop from `at`, which the round may cut short, and then the start of a full loop that ends there.
    let end = animation_span(run, Some(at.max(WARM_UP)), None).to_us;
    animation_span(run, None, Some(SimTime(end)))
}

fn is_live(run: &dyn Run) -> bool {
    Activity::from_scenario(run.scenario()) == Some(Activity::Live)
}

impl RoundAnnotations {
    /// Prepares the export of a playground's run. Rates that `known` lacks are measured when a frame needs them.
    pub fn new(
        playground: &Playground,
        selection: &Selection,
        run: &dyn Run,
        known: &RateCache,
    ) -> Self {
        let film = (!is_live(run)).then(|| {
            let film = Simulation::new(run::open(Arc::clone(run.scenario()), run.seed()));
            film.simulate_to_end();
            film
        });
        RoundAnnotations {
            playground: playground.clone(),
            selection: selection.clone(),
            rates: RefCell::new(known.clone()),
            film,
        }
    }

    fn status(&self, still: &Still) -> Status {
        Status::at_cursor(&self.playground, still.run(), still.index())
    }

    /// The rates that live traffic needs in a status.
    fn rates_for(&self, status: &Status) -> Ref<'_, RateCache> {
        for settings in [&status.settings, &status.settings.fault_free_traffic()] {
            self.rates.borrow_mut().complete(settings);
        }
        self.rates.borrow()
    }
}

impl Annotations for RoundAnnotations {
    fn settings(&self, still: &Still) -> String {
        self.status(still).settings.settings_line()
    }

    fn caption(&self, still: &Still) -> Caption {
        let (run, index) = (still.run(), still.index());
        if let Some(film) = &self.film {
            film.seek(run.now());
            let highlighted = violation_at_cursor(run).map(|number| &run.violations()[number]);
            return match narration::figure_caption(run, index) {
                Some(by_author) => with_arrangement_note(by_author, run.scenario()),
                None => crate::caption(film, highlighted, None),
            };
        }
        narration::figure_caption(run, index).unwrap_or_else(|| {
            let status = self.status(still);
            let rates = self.rates_for(&status);
            live::caption(&status, &self.selection, (run, index), &rates)
        })
    }

    fn footer(&self, still: &Still, area: Rect, shapes: &mut Vec<Shape>) -> u32 {
        if self.film.is_some() {
            return 0;
        }
        let (run, index) = (still.run(), still.index());
        let harms = violations_in_span(run, index);
        let status = self.status(still);
        let rates = self.rates_for(&status);
        let cards = live::cards(&status, &self.selection, run, &rates, &harms);
        let row = Rect::new(area.x, area.y + 0.5 * GAP, area.w, CARD_HEIGHT.into())
            .inset(-0.5 * GAP, 0.0);
        for (column, card) in cards.iter().enumerate() {
            let cell = row.cell(cards.len(), 1, column);
            draw_card(card, cell.inset(0.5 * GAP, 0.0), shapes);
        }
        (CARD_HEIGHT + GAP as u32) * u32::from(!cards.is_empty())
    }
}

/// Draws a card with its title and its rate, and below them who has just been harmed or else its rule.
fn draw_card(card: &Card, area: Rect, shapes: &mut Vec<Shape>) {
    let tone = match (&card.recent_violation, card.verdict) {
        (Some(_), _) => Tone::Bad,
        (None, CardVerdict::Guaranteed) => Tone::Ok,
        (None, _) => Tone::Ink,
    };
    let class = match card.recent_violation {
        _ if !card.is_chosen => "card-ground",
        Some(_) => "card-ground chosen lit",
        None => "card-ground chosen",
    };
    shapes.push(Shape::new(class, Form::Rect(area, GAP)));
    let inner = area.inset(GAP, 0.5 * GAP);
    let title = tr(card.promise.title());
    let mut rows = vec![(title.to_owned(), Face::Title, tone)];
    let (detail, detail_tone, is_news) = match &card.recent_violation {
        Some(news) if !card.is_chosen => (news, tone, true),
        _ => (&card.rule, Tone::Muted, false),
    };
    // If the rate and the detail don't both fit, a recent violation comes before the rate, and the rate before the rule.
    let rate = wrap_lines(&card.rate, Face::Plain, FONT_SIZE - 1.0, inner.w);
    let detail = wrap_lines(detail, Face::Plain, FONT_SIZE - 1.0, inner.w);
    let fits_both = rate.len() + detail.len() <= 2;
    if fits_both || !is_news {
        rows.extend(rate.into_iter().map(|line| (line, Face::Plain, tone)));
    }
    if fits_both || is_news {
        let lines = detail.into_iter();
        rows.extend(lines.map(|line| (line, Face::Plain, detail_tone)));
    }
    for (row, (text, face, tone)) in rows.iter().take(3).enumerate() {
        let size = if row == 0 { FONT_SIZE } else { FONT_SIZE - 1.0 };
        let at = Point::new(inner.x, inner.cell(1, 3, row).centre().y + 0.35 * size);
        let label = Label::new(at, fit(text, *face, size, inner.w), *face, size);
        shapes.push(label.with_tone(*tone).shape());
    }
}
