//! A round as a saved picture: its settings, the playground's captions, and the cards of live traffic.

use std::cell::{Ref, RefCell};
use std::sync::Arc;

use playback::episode::Episode;
use playback::simulation::Simulation;
use playback::violations::violation_at_cursor;
use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::trace::{Kind, Record};
use scene::diagram::Window;
use scene::export::frames::Surround;
use scene::export::still::Still;
use scene::picture::geometry::{Point, Rect};
use scene::picture::label::{Label, fit, lines};
use scene::stage::traffic;
use scene::timeline::Pacing;
use scene::{Caption, Face, Form, PICTURED, SceneIndex, Shape, Tone};
use text::tr;

use crate::caption::with_arrangement;
use crate::live::{self, Request, RequestResult, Requests, WARM_UP};
use crate::scenario::detection_us;
use crate::{
    Activity, Card, ExtraSource, Parameter, Playground, RateCache, Selection, Situation, Standing,
    Status, start_of,
};

/// How long a moving picture of live traffic plays, in milliseconds.
const LOOP_MS: f64 = 10_000.0;
/// How long after a loss the picture has room for the crash and its label, in microseconds.
const AFTER_LOSS_US: u64 = 600_000;
/// The height of a card, and the size of its type.
const CARD_H: u32 = 62;
const TYPE: f64 = 13.0;
/// The room between two cards, and around their words.
const GAP: f64 = 8.0;

/// What stands around the stage in the pictures of one round.
pub struct RoundSurround {
    playground: Playground,
    selection: Selection,
    /// Each frame adds the rates of the faults that are in force in it.
    rates: RefCell<RateCache>,
    /// A payment once more. Its captions need a cursor of their own.
    film: Option<Simulation>,
}

impl Playground {
    /// Its mode, sliders, situation and fixes on one line.
    pub fn settings_line(&self) -> String {
        self.settings_without(&[])
    }

    /// Its settings on one line, without those sliders that a chart varies.
    pub(crate) fn settings_without(&self, varied: &[Parameter]) -> String {
        let setup = self.setup;
        let sliders = Parameter::ALL.into_iter().filter(|it| !varied.contains(it));
        let sliders = sliders.map(|slider| match slider {
            Parameter::Copies => format!("N = {}", setup.n),
            Parameter::Write => format!("W = {}", setup.w),
            Parameter::Read => format!("R = {}", setup.r),
            Parameter::Lag => tr!("Lag {value} ms", value = setup.lag_ms),
        });
        let situation = Some(self.situation()).filter(|it| *it != Situation::NothingFails);
        let statuses = self.round_without_faults().extra_statuses;
        let in_force = self
            .extras
            .iter()
            .zip(statuses)
            .filter(|(_, it)| it.is_on());
        let extras = in_force.map(|(extra, _)| match extra.source {
            ExtraSource::Settings => tr!("Your other setting"),
            _ => tr(&extra.name),
        });
        let names = situation
            .map(|it| it.name(setup.mode))
            .into_iter()
            .chain(extras);
        let all = sliders.chain(names.map(str::to_owned));
        all.fold(setup.mode.name().to_owned(), |one, next| {
            tr!("{one} · {next}")
        })
    }
}

/// The moment that stands for a round that is known to its end: the result of a payment, or the first harm in live traffic.
pub fn key_moment(run: &dyn Run, selection: &Selection) -> SimTime {
    match Episode::of(run) {
        Some(episode) if !is_live(run) => episode.end,
        _ => first_harm(run, selection).unwrap_or(WARM_UP),
    }
}

/// The moment that shows how a round ends. Under a lasting fault in live traffic, that is a lost write, or else the first write that
/// ends once the system has had time to recover. `run` is known to its end.
pub fn outcome_moment(playground: &Playground, run: &dyn Run, selection: &Selection) -> SimTime {
    let is_fault =
        |record: &&Record| matches!(record.kind, Kind::Crashed { .. } | Kind::Cut { .. });
    let fault = run.records().iter().rfind(is_fault);
    let Some(fault) = fault.filter(|_| is_live(run) && playground.has_lasting_fault()) else {
        return key_moment(run, selection);
    };
    let requests = Requests::of(run);
    let recovered = fault
        .at
        .after_us(detection_us(run.scenario(), playground.situation()));
    let loss = requests.losses.iter().find(|at| **at >= fault.at);
    let next_write = requests
        .ended
        .iter()
        .find(|request| request.is_write && request.end >= recovered);
    let at = match loss {
        Some(loss) => loss.after_us(AFTER_LOSS_US),
        None => next_write.map_or(recovered, |write| write.end),
    };
    at.max(WARM_UP).min(run.scenario().limits.time)
}

/// The first loss after the warm-up, or else the end of the first wrong read that a figure draws.
fn first_harm(run: &dyn Run, selection: &Selection) -> Option<SimTime> {
    let mut index = SceneIndex::new();
    index.update(run);
    index.left_out = selection.left_out();
    let requests = Requests::of(run);
    let is_drawn_wrong = |read: &&Request| {
        (0..PICTURED.len()).any(|lane| {
            matches!(read.result(lane), Some(RequestResult::Wrong(violation))
                if traffic::is_drawn(run, &index, &run.violations()[violation]))
        })
    };
    let wrong_reads = requests
        .ended
        .iter()
        .filter(is_drawn_wrong)
        .map(|read| read.end);
    requests
        .losses
        .iter()
        .copied()
        .chain(wrong_reads)
        .find(|at| *at >= WARM_UP)
}

/// The span of a round's moving picture, of which one end or both may be given: a payment whole, or a loop of live traffic
/// after its warm-up.
pub fn moving_span(run: &dyn Run, from: Option<SimTime>, to: Option<SimTime>) -> Window {
    let (start, end) = (start_of(run.scenario()), run.scenario().limits.time);
    if !is_live(run) {
        let result = Episode::of(run).map_or(end, |episode| episode.end);
        return Window::new(from.unwrap_or(start).0, to.unwrap_or(result).0);
    }
    let loop_us = Pacing::of(run).moment(LOOP_MS).0;
    let to = to.unwrap_or(from.unwrap_or(start).after_us(loop_us).min(end));
    let from = from.unwrap_or(SimTime(to.0.saturating_sub(loop_us)).max(start));
    Window::new(from.0, to.0)
}

/// The span of a loop of live traffic that begins as near to a moment as the warm-up and the end of the round allow.
pub fn loop_near(run: &dyn Run, at: SimTime) -> Window {
    let end = moving_span(run, Some(at.max(WARM_UP)), None).to_us;
    moving_span(run, None, Some(SimTime(end)))
}

fn is_live(run: &dyn Run) -> bool {
    Activity::of(run.scenario()) == Some(Activity::Live)
}

impl RoundSurround {
    /// That of a playground's run. It measures the rates that `known` still lacks.
    pub fn of(
        playground: &Playground,
        selection: &Selection,
        run: &dyn Run,
        known: &RateCache,
    ) -> Self {
        let film = (!is_live(run)).then(|| {
            let film = Simulation::of(run::open(Arc::clone(run.scenario()), run.seed()));
            film.simulate_to_end();
            film
        });
        RoundSurround {
            playground: playground.clone(),
            selection: selection.clone(),
            rates: RefCell::new(known.clone()),
            film,
        }
    }

    fn status(&self, still: &Still) -> Status {
        Status::at(&self.playground, still.run(), still.index())
    }

    /// The rates that live traffic needs in a status.
    fn rates_for(&self, status: &Status) -> Ref<'_, RateCache> {
        for settings in [&status.settings, &status.settings.fault_free_traffic()] {
            self.rates.borrow_mut().complete(settings);
        }
        self.rates.borrow()
    }
}

impl Surround for RoundSurround {
    fn settings(&self, still: &Still) -> String {
        self.status(still).settings.settings_line()
    }

    fn caption(&self, still: &Still) -> Caption {
        let (run, index) = (still.run(), still.index());
        if let Some(film) = &self.film {
            film.seek(run.now());
            let lit = violation_at_cursor(run).map(|number| &run.violations()[number]);
            return match scene::figure_caption(run, index) {
                Some(by_author) => with_arrangement(by_author, run.scenario()),
                None => crate::caption(film, lit, None),
            };
        }
        scene::figure_caption(run, index).unwrap_or_else(|| {
            let status = self.status(still);
            live::caption(
                &status,
                &self.selection,
                run,
                index,
                &self.rates_for(&status),
            )
        })
    }

    fn footer(&self, still: &Still, area: Rect, shapes: &mut Vec<Shape>) -> u32 {
        if self.film.is_some() {
            return 0;
        }
        let (run, index) = (still.run(), still.index());
        let lit = traffic::lit_harms(run, index, None);
        let status = self.status(still);
        let cards = live::cards(
            &status,
            &self.selection,
            (run, index),
            &self.rates_for(&status),
            &lit,
        );
        let row =
            Rect::new(area.x, area.y + 0.5 * GAP, area.w, CARD_H.into()).inset(-0.5 * GAP, 0.0);
        for (column, card) in cards.iter().enumerate() {
            draw_card(
                card,
                row.cell(cards.len(), 1, column).inset(0.5 * GAP, 0.0),
                shapes,
            );
        }
        (CARD_H + GAP as u32) * u32::from(!cards.is_empty())
    }
}

/// Draws a card with its title and its rate, and below them the evidence of its violation or else its rule.
fn draw_card(card: &Card, area: Rect, shapes: &mut Vec<Shape>) {
    let (class, tone) = match (&card.evidence, card.standing) {
        (Some(_), _) => ("card-ground lit", Tone::Bad),
        (None, Standing::Guaranteed) => ("card-ground", Tone::Ok),
        (None, _) => ("card-ground", Tone::Ink),
    };
    shapes.push(Shape::new(class, Form::Rect(area, GAP)));
    let room = area.inset(GAP, 0.5 * GAP);
    let title = tr(card.promise.title());
    let mut rows = vec![(title.to_owned(), Face::Title, tone)];
    let detail = card
        .evidence
        .as_ref()
        .map_or((&card.rule, Tone::Muted), |evidence| (evidence, tone));
    // A narrow card has no room for the third line, unless that is the evidence.
    let rate = lines(&card.rate, Face::Plain, TYPE - 1.0, room.w);
    let details = lines(detail.0, Face::Plain, TYPE - 1.0, room.w);
    let (has_both, is_lit) = (rate.len() + details.len() <= 2, card.evidence.is_some());
    if has_both || !is_lit {
        rows.extend(rate.into_iter().map(|line| (line, Face::Plain, tone)));
    }
    if has_both || is_lit {
        rows.extend(
            details
                .into_iter()
                .map(|line| (line, Face::Plain, detail.1)),
        );
    }
    for (row, (words, face, tone)) in rows.iter().take(3).enumerate() {
        let size = if row == 0 { TYPE } else { TYPE - 1.0 };
        let at = Point::new(room.x, room.cell(1, 3, row).centre().y + 0.35 * size);
        let label = Label::new(at, fit(words, *face, size, room.w), *face, size);
        shapes.push(label.toned(*tone).shape());
    }
}
