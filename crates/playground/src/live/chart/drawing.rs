//! A chart as shapes, with its settings and its method, so that it can stand alone on a slide.

use narration::quantity::wait_words;
use replication::promise::Promise;
use run_index::READ_PROMISES;
use scene::export::wrap::wrap;
use scene::shapes::geometry::{Point, Rect, path};
use scene::shapes::label::{Label, TextAnchor};
use scene::{Face, Form, Shape, Tone};
use text::language::sentences;
use text::tr;

use super::{Measure, RateChart};
use crate::live::LiveRates;
use crate::{Parameter, RateCache, Setup, Share};

/// The width of a chart, unless its cells need more, and the room at each edge.
const WIDTH: f64 = 316.0;
const MARGIN: f64 = 4.0;
/// The size of the type, and the height of its lines.
const TYPE: f64 = 12.0;
const LINE: f64 = 17.0;
/// The height of the highest bar of a rate, and that of a wait.
const BARS: (f64, f64) = (64.0, 36.0);
/// The highest bar stands for at least this share of the reads, and this wait in microseconds. So what is small looks small.
const FULL_MIN: (f64, f64) = (0.1, 500_000.0);
/// The least width of a cell, and its height.
const CELL: (f64, f64) = (39.0, 30.0);
/// The room beside the cells: for W, and for a write's wait.
const SIDES: (f64, f64) = (22.0, 44.0);

/// A chart that is ready to be shown.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ChartDrawing {
    /// Its width in pixels.
    pub width: f64,
    /// Its height.
    pub height: f64,
    /// All that is seen.
    pub shapes: Vec<Shape>,
    /// For each point: its area, and its numbers in words.
    pub points: Vec<(Rect, String)>,
}

/// The wait of a write, or that of a read.
type Wait = fn(&LiveRates) -> Option<u64>;

/// A drawing that grows downwards.
struct Painter<'a> {
    chart: &'a RateChart,
    measure: Measure,
    /// For each point, as far as it is measured.
    rates: Vec<Option<&'a LiveRates>>,
    out: ChartDrawing,
}

impl RateChart {
    /// Draws what is measured so far.
    pub fn draw(&self, cache: &RateCache, measure: Measure) -> ChartDrawing {
        let needed = SIDES.0 + CELL.0 * self.columns as f64 + SIDES.1 + 2.0 * MARGIN;
        let mut painter = Painter {
            chart: self,
            measure,
            rates: self.points.iter().map(|point| cache.live(point)).collect(),
            out: ChartDrawing {
                width: WIDTH.max(needed),
                ..ChartDrawing::default()
            },
        };
        let (own, title) = (&self.points[self.here], title(measure));
        let varied: &[Parameter] = if self.is_grid() {
            &[Parameter::Write, Parameter::Read]
        } else {
            &[Parameter::Lag]
        };
        painter.write(&own.settings_without(varied), Face::Plain, Tone::Muted);
        painter.write(title, Face::Title, Tone::Ink);
        let areas = if self.is_grid() {
            painter.grid()
        } else {
            painter.bars()
        };
        painter.write(&painter.method(), Face::Plain, Tone::Muted);
        let points = areas.into_iter().enumerate();
        let points = Vec::from_iter(points.map(|(index, area)| (area, painter.in_words(index))));
        ChartDrawing {
            points,
            height: painter.out.height + MARGIN,
            ..painter.out
        }
    }
}

fn title(measure: Measure) -> &'static str {
    match measure {
        Measure::Stale => tr!("Reads that miss a saved write"),
        Measure::Lane(lane) => match READ_PROMISES[lane] {
            Promise::ReadYourWrites => tr!("Alice’s reads that miss her own write"),
            Promise::MonotonicReads => tr!("Reads that go back in time"),
            _ => tr!("Reads that show an answer before its question"),
        },
    }
}

impl Painter<'_> {
    /// Three rows of bars over the lags. Both waits have one scale. Returns the area of each column.
    fn bars(&mut self) -> Vec<Rect> {
        let (top, below_bars) = (self.out.height + 2.0, self.out.shapes.len());
        let points = 0..self.chart.columns;
        let rates = Vec::from_iter(points.clone().map(|it| (self.fraction(it), self.sign(it))));
        let highest = rates.iter().map(|it| it.0).fold(FULL_MIN.0, f64::max);
        self.row_of_bars("of-rate", &rates, highest, BARS.0);

        let waits = |wait: Wait| {
            let us = |index: usize| self.rates[index].and_then(wait).unwrap_or(0) as f64;
            let bar = |index| (us(index), self.wait(index, wait, wait_words));
            Vec::from_iter(points.clone().map(bar))
        };
        let (writes, reads) = (
            waits(LiveRates::write_wait_us),
            waits(LiveRates::read_wait_us),
        );
        let longest = writes
            .iter()
            .chain(&reads)
            .map(|it| it.0)
            .fold(FULL_MIN.1, f64::max);
        self.write(tr!("A write waits"), Face::Title, Tone::Ink);
        self.row_of_bars("of-write", &writes, longest, BARS.1);
        self.write(tr!("A read waits"), Face::Title, Tone::Ink);
        self.row_of_bars("of-read", &reads, longest, BARS.1);

        let axis = self.take(LINE);
        for (index, point) in self.chart.points.iter().enumerate() {
            let at = axis.cell(self.chart.columns, 1, index);
            self.centre(at, &point.setup.lag_ms.to_string(), Face::Title, Tone::Ink);
        }
        let name = self.take(LINE);
        self.centre(name, tr!("Lag (ms)"), Face::Title, Tone::Ink);
        let all = Rect::new(axis.x, top, axis.w, axis.bottom() - top);
        let areas = Vec::from_iter(points.map(|index| all.cell(self.chart.columns, 1, index)));
        let own = Shape::new("own-column", Form::Rect(areas[self.chart.here], 6.0));
        self.out.shapes.insert(below_bars, own);
        areas
    }

    fn row_of_bars(&mut self, class: &str, bars: &[(f64, String)], full: f64, height: f64) {
        let row = self.take(LINE + height);
        for (index, (value, words)) in bars.iter().enumerate() {
            let (column, h) = (row.cell(bars.len(), 1, index), height * value / full);
            let bar = Rect::new(column.x, row.bottom() - h, column.w, h).inset(0.2 * column.w, 0.0);
            let shape = Shape::new(format!("chart-bar {class}"), Form::Rect(bar, 0.0));
            self.out.shapes.push(shape);
            let above = Rect::new(column.x, bar.y - LINE, column.w, LINE);
            self.centre(above, words, Face::Plain, Tone::Ink);
        }
        let base = path("M# #h#", &[row.x, row.bottom(), row.w]);
        self.out.shapes.push(Shape::path("chart-base", base));
        self.take(4.0);
    }

    /// A cell for each W and R. The waits stand at the edges, for the visitor's own row and column. Returns the cells.
    fn grid(&mut self) -> Vec<Rect> {
        let (n, here) = (self.chart.columns, self.chart.here);
        let in_ms = |us: u64| ((us + 500) / 1000).to_string();
        let head = self.take(LINE);
        self.centre(Rect { w: SIDES.0, ..head }, "W", Face::Title, Tone::Ink);
        self.name_wait(head, tr!("A write waits"), TextAnchor::End);
        let all = self.take(CELL.1 * n as f64);
        let grid = Rect::new(all.x + SIDES.0, all.y, all.w - SIDES.0 - SIDES.1, all.h);
        let cells = Vec::from_iter((0..n * n).map(|index| grid.cell(n, n, index)));
        for (index, cell) in cells.iter().enumerate() {
            let shade = match self.share(index) {
                Some(Share { whole: 0, .. }) | None => String::new(),
                Some(Share { part: 0, .. }) => "none".to_owned(),
                Some(Share { part, whole }) => format!("some s{}", (8 * part / whole).min(3)),
            };
            let own = if index == here { "own" } else { "" };
            let form = Form::Rect(cell.grown(-2.0), 5.0);
            let shape = Shape::new(format!("chart-cell {shade} {own}"), form);
            self.out.shapes.push(shape);
            self.centre(*cell, &self.sign(index), Face::Plain, Tone::Ink);
        }
        let (of_r, of_waits) = (self.take(LINE), self.take(LINE));
        self.centre(Rect { w: SIDES.0, ..of_r }, "R", Face::Title, Tone::Ink);
        let mut line = path("M# #", &[grid.x, cells[0].bottom()]);
        for step in 0..n {
            let Rect { x, y, w, h } = cells[step * n + step];
            let (w_words, r_words) = ((n - step).to_string(), (step + 1).to_string());
            self.centre(
                Rect::new(all.x, y, SIDES.0, h),
                &w_words,
                Face::Title,
                Tone::Ink,
            );
            self.centre(Rect { x, w, ..of_r }, &r_words, Face::Title, Tone::Ink);
            let write = self.wait(step * n + here % n, LiveRates::write_wait_us, in_ms);
            self.centre(
                Rect::new(grid.right(), y, SIDES.1, h),
                &write,
                Face::Plain,
                Tone::Ink,
            );
            let read = self.wait(here / n * n + step, LiveRates::read_wait_us, in_ms);
            self.centre(Rect { x, w, ..of_waits }, &read, Face::Plain, Tone::Ink);
            if step + 1 < n {
                line += &path("h#v#", &[w, h]);
            }
        }
        self.out.shapes.push(Shape::path("quorum-line", line));
        let name = self.take(LINE);
        let below_grid = Rect {
            x: grid.x,
            w: grid.w,
            ..name
        };
        self.name_wait(below_grid, tr!("A read waits"), TextAnchor::Middle);
        let rule = tr!("Below the line, W + R ≤ N. Above it, W + R > N.");
        self.write(rule, Face::Plain, Tone::Ink);
        cells
    }

    fn name_wait(&mut self, area: Rect, name: &str, anchor: TextAnchor) {
        let x = if anchor == TextAnchor::End {
            area.right()
        } else {
            area.centre().x
        };
        let at = Point::new(x, area.centre().y + 0.35 * TYPE);
        let label = Label::new(at, format!("{name} (ms)"), Face::Plain, TYPE).anchored(anchor);
        self.out.shapes.push(label.toned(Tone::Muted).shape());
    }

    fn share(&self, index: usize) -> Option<Share> {
        Some(self.measure.of(self.rates[index]?).0)
    }

    fn fraction(&self, index: usize) -> f64 {
        let Share { part, whole } = self.share(index).unwrap_or_default();
        f64::from(part) / f64::from(whole.max(1))
    }

    fn is_guaranteed(&self, index: usize) -> bool {
        let measured = self.rates[index].map(|rates| self.measure.of(rates));
        matches!(
            measured,
            Some((
                Share {
                    part: 0,
                    whole: 1..
                },
                true
            ))
        )
    }

    /// A point's rate. It is a dash if no read was answered, and an ellipsis until it is measured.
    fn rate(&self, index: usize) -> String {
        let percent = |share: Share| share.percent().unwrap_or("–".to_owned());
        self.share(index).map_or("…".to_owned(), percent)
    }

    fn sign(&self, index: usize) -> String {
        if self.is_guaranteed(index) {
            "✓".to_owned()
        } else {
            self.rate(index)
        }
    }

    fn wait(&self, index: usize, wait: Wait, words: fn(u64) -> String) -> String {
        let said = |rates| wait(rates).map_or("–".to_owned(), words);
        self.rates[index].map_or("…".to_owned(), said)
    }

    fn in_words(&self, index: usize) -> String {
        let Setup { w, r, lag_ms, .. } = self.chart.points[index].setup;
        let position = if self.chart.is_grid() {
            format!("W {w}, R {r}")
        } else {
            tr!("Lag {value} ms", value = lag_ms)
        };
        let mut percent = self.rate(index);
        if self.is_guaranteed(index) {
            percent = tr!("{percent}, guaranteed");
        }
        let write = self.wait(index, LiveRates::write_wait_us, wait_words);
        let read = self.wait(index, LiveRates::read_wait_us, wait_words);
        tr!("{position}: {percent}. A write waits {write}, and a read {read}.")
    }

    fn method(&self) -> String {
        let runs = self.rates.iter().map(|it| it.map_or(0, |rates| rates.runs));
        let counted = match runs.min().unwrap_or(0) {
            0 => String::new(),
            count => tr!("Each number is from {count} runs."),
        };
        let has_tick = (0..self.rates.len()).any(|index| self.is_guaranteed(index));
        let tick = if has_tick {
            tr!("✓ is a guarantee.")
        } else {
            ""
        };
        sentences(&[&*counted, tick])
    }

    /// The next strip of this height.
    fn take(&mut self, height: f64) -> Rect {
        let strip = Rect::new(
            MARGIN,
            self.out.height,
            self.out.width - 2.0 * MARGIN,
            height,
        );
        self.out.height += height;
        strip
    }

    fn write(&mut self, words: &str, face: Face, tone: Tone) {
        for line in wrap(words, face, TYPE, self.out.width - 2.0 * MARGIN) {
            let strip = self.take(LINE);
            let at = Point::new(strip.x, strip.centre().y + 0.35 * TYPE);
            self.out
                .shapes
                .push(Label::new(at, line, face, TYPE).toned(tone).shape());
        }
    }

    fn centre(&mut self, area: Rect, words: &str, face: Face, tone: Tone) {
        let label = Label::new(area.centre().moved(0.0, 0.35 * TYPE), words, face, TYPE);
        self.out
            .shapes
            .push(label.anchored(TextAnchor::Middle).toned(tone).shape());
    }
}
