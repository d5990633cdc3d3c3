//! Draws a [`RateChart`] as shapes: bars over the replication lag, or a grid over the quorum sizes W and R.
//! The drawing includes the settings and the number of runs, so that it can stand alone on a slide.
//! Each *point* of the chart is one set of settings, whose *rates* (statistics over many runs) come from the cache. A `Measure`
//! says which wrong reads are counted. A *wait* is a median latency.

use narration::quantity::rounded_duration;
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

const WIDTH_MIN: f64 = 316.0;
const MARGIN: f64 = 4.0;
const FONT_SIZE: f64 = 12.0;
const LINE_HEIGHT: f64 = 17.0;
/// How far below its vertical centre a line of text has its baseline.
const BASELINE_OFFSET: f64 = 0.35 * FONT_SIZE;
const RATE_BAR_HEIGHT: f64 = 64.0;
const WAIT_BAR_HEIGHT: f64 = 36.0;
/// A bar of full height stands for at least this share of the reads, or this wait. So what is small looks small.
const RATE_SCALE_MIN: f64 = 0.1;
const WAIT_SCALE_MIN_US: f64 = 500_000.0;
const CELL_WIDTH_MIN: f64 = 39.0;
const CELL_HEIGHT: f64 = 30.0;
/// The columns beside the grid: W on the left, and a write's wait on the right.
const LEFT_WIDTH: f64 = 22.0;
const RIGHT_WIDTH: f64 = 44.0;

/// A chart that is ready to be shown.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ChartDrawing {
    /// The width in pixels.
    pub width: f64,
    /// The height in pixels.
    pub height: f64,
    /// The shapes, in paint order.
    pub shapes: Vec<Shape>,
    /// For each point: its area, and its numbers as a sentence.
    pub points: Vec<(Rect, String)>,
}

/// Picks the median wait of a write, or that of a read, in microseconds.
type WaitGetter = fn(&LiveRates) -> Option<u64>;

struct Bar {
    value: f64,
    label: String,
}

/// A drawing that grows downwards.
struct Painter<'a> {
    chart: &'a RateChart,
    measure: Measure,
    /// The rates of each point, as far as they are measured.
    rates: Vec<Option<&'a LiveRates>>,
    drawing: ChartDrawing,
}

impl RateChart {
    /// Draws what is measured so far.
    pub fn draw(&self, cache: &RateCache, measure: Measure) -> ChartDrawing {
        let width = LEFT_WIDTH + CELL_WIDTH_MIN * self.columns as f64 + RIGHT_WIDTH + 2.0 * MARGIN;
        let mut painter = Painter {
            chart: self,
            measure,
            rates: self.points.iter().map(|point| cache.live(point)).collect(),
            drawing: ChartDrawing {
                width: WIDTH_MIN.max(width),
                ..ChartDrawing::default()
            },
        };
        let varied: &[Parameter] = if self.is_grid() {
            &[Parameter::Write, Parameter::Read]
        } else {
            &[Parameter::Lag]
        };
        let settings = self.points[self.current].settings_without(varied);
        painter.write(&settings, Face::Plain, Tone::Muted);
        painter.write(title(measure), Face::Title, Tone::Ink);
        let areas = if self.is_grid() {
            painter.draw_grid()
        } else {
            painter.draw_bars()
        };
        painter.write(&painter.footnote(), Face::Plain, Tone::Muted);
        let points = areas.into_iter().enumerate();
        let points = Vec::from_iter(points.map(|(index, area)| (area, painter.describe(index))));
        ChartDrawing {
            points,
            height: painter.drawing.height + MARGIN,
            ..painter.drawing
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
    /// Draws three rows of bars over the lags: the rate, and both waits on one scale. Returns the area of each column.
    fn draw_bars(&mut self) -> Vec<Rect> {
        let (top, first_shape) = (self.drawing.height + 2.0, self.drawing.shapes.len());
        let columns = self.chart.columns;
        let rates = Vec::from_iter((0..columns).map(|index| Bar {
            value: self.fraction(index),
            label: self.rate_label(index),
        }));
        let highest = (rates.iter().map(|bar| bar.value)).fold(RATE_SCALE_MIN, f64::max);
        self.draw_bar_row("of-rate", &rates, highest, RATE_BAR_HEIGHT);
        let wait_bars = |wait: WaitGetter| {
            Vec::from_iter((0..columns).map(|index| Bar {
                value: self.rates[index].and_then(wait).unwrap_or(0) as f64,
                label: self.wait_label(index, wait, rounded_duration),
            }))
        };
        let writes = wait_bars(LiveRates::write_wait_us);
        let reads = wait_bars(LiveRates::read_wait_us);
        let waits_us = writes.iter().chain(&reads).map(|bar| bar.value);
        let longest_us = waits_us.fold(WAIT_SCALE_MIN_US, f64::max);
        self.write(tr!("A write waits"), Face::Title, Tone::Ink);
        self.draw_bar_row("of-write", &writes, longest_us, WAIT_BAR_HEIGHT);
        self.write(tr!("A read waits"), Face::Title, Tone::Ink);
        self.draw_bar_row("of-read", &reads, longest_us, WAIT_BAR_HEIGHT);
        let axis = self.next_row(LINE_HEIGHT);
        for (index, point) in self.chart.points.iter().enumerate() {
            let lag = point.setup.lag_ms.to_string();
            // `cell(columns, rows, index)` is one cell of a grid over the rectangle.
            self.draw_centred(axis.cell(columns, 1, index), &lag, Face::Title);
        }
        let axis_title = self.next_row(LINE_HEIGHT);
        self.draw_centred(axis_title, tr!("Lag (ms)"), Face::Title);
        let plot = Rect::new(axis.x, top, axis.w, axis.bottom() - top);
        let areas = Vec::from_iter((0..columns).map(|index| plot.cell(columns, 1, index)));
        // The highlight of the current lag's column goes behind the bars.
        let highlight = Shape::new("own-column", Form::Rect(areas[self.chart.current], 6.0));
        self.drawing.shapes.insert(first_shape, highlight);
        areas
    }

    fn draw_bar_row(&mut self, class: &str, bars: &[Bar], full_scale: f64, height: f64) {
        let row = self.next_row(LINE_HEIGHT + height);
        for (index, Bar { value, label }) in bars.iter().enumerate() {
            let (column, h) = (row.cell(bars.len(), 1, index), height * value / full_scale);
            let bar = Rect::new(column.x, row.bottom() - h, column.w, h).inset(0.2 * column.w, 0.0);
            let shape = Shape::new(format!("chart-bar {class}"), Form::Rect(bar, 0.0));
            self.drawing.shapes.push(shape);
            let above = Rect::new(column.x, bar.y - LINE_HEIGHT, column.w, LINE_HEIGHT);
            self.draw_centred(above, label, Face::Plain);
        }
        let base = path("M# #h#", &[row.x, row.bottom(), row.w]);
        self.drawing.shapes.push(Shape::path("chart-base", base));
        self.next_row(4.0);
    }

    /// Draws a cell for each W and R, and returns the cells. The waits at the edges are for the current R and the current W.
    fn draw_grid(&mut self) -> Vec<Rect> {
        let (n, current) = (self.chart.columns, self.chart.current);
        let in_ms = |us: u64| ((us + 500) / 1000).to_string();
        let left_of = |row: Rect| Rect::new(row.x, row.y, LEFT_WIDTH, row.h);
        let header = self.next_row(LINE_HEIGHT);
        self.draw_centred(left_of(header), "W", Face::Title);
        self.draw_wait_title(header, tr!("A write waits"), TextAnchor::End);
        let body = self.next_row(CELL_HEIGHT * n as f64);
        let grid_width = body.w - LEFT_WIDTH - RIGHT_WIDTH;
        let grid = Rect::new(body.x + LEFT_WIDTH, body.y, grid_width, body.h);
        let cells = Vec::from_iter((0..n * n).map(|index| grid.cell(n, n, index)));
        for (index, cell) in cells.iter().enumerate() {
            let shade = match self.share(index) {
                Some(Share { whole: 0, .. }) | None => String::new(),
                Some(Share { part: 0, .. }) => "none".to_owned(),
                Some(Share { part, whole }) => format!("some s{}", (8 * part / whole).min(3)),
            };
            let own = if index == current { "own" } else { "" };
            let form = Form::Rect(cell.grown(-2.0), 5.0);
            let shape = Shape::new(format!("chart-cell {shade} {own}"), form);
            self.drawing.shapes.push(shape);
            self.draw_centred(*cell, &self.rate_label(index), Face::Plain);
        }
        let (r_row, wait_row) = (self.next_row(LINE_HEIGHT), self.next_row(LINE_HEIGHT));
        self.draw_centred(left_of(r_row), "R", Face::Title);
        // Each step down the diagonal labels one row and one column, and extends the staircase that marks W + R > N.
        let mut line = path("M# #", &[grid.x, cells[0].bottom()]);
        for step in 0..n {
            let Rect { x, y, w, h } = cells[step * n + step];
            let (w_label, r_label) = ((n - step).to_string(), (step + 1).to_string());
            self.draw_centred(Rect::new(body.x, y, LEFT_WIDTH, h), &w_label, Face::Title);
            self.draw_centred(Rect { x, w, ..r_row }, &r_label, Face::Title);
            let write = self.wait_label(step * n + current % n, LiveRates::write_wait_us, in_ms);
            let right = Rect::new(grid.right(), y, RIGHT_WIDTH, h);
            self.draw_centred(right, &write, Face::Plain);
            let read = self.wait_label(current / n * n + step, LiveRates::read_wait_us, in_ms);
            self.draw_centred(Rect { x, w, ..wait_row }, &read, Face::Plain);
            if step + 1 < n {
                line += &path("h#v#", &[w, h]);
            }
        }
        self.drawing.shapes.push(Shape::path("quorum-line", line));
        let footer = self.next_row(LINE_HEIGHT);
        let below_grid = Rect::new(grid.x, footer.y, grid.w, footer.h);
        self.draw_wait_title(below_grid, tr!("A read waits"), TextAnchor::Middle);
        let rule = tr!("Below the line, W + R ≤ N. Above it, W + R > N.");
        self.write(rule, Face::Plain, Tone::Ink);
        cells
    }

    fn draw_wait_title(&mut self, area: Rect, name: &str, anchor: TextAnchor) {
        let x = match anchor {
            TextAnchor::End => area.right(),
            _ => area.centre().x,
        };
        let at = Point::new(x, area.centre().y + BASELINE_OFFSET);
        let label = Label::new(at, format!("{name} (ms)"), Face::Plain, FONT_SIZE).anchored(anchor);
        self.drawing
            .shapes
            .push(label.with_tone(Tone::Muted).shape());
    }

    fn share(&self, index: usize) -> Option<Share> {
        Some(self.measure.share(self.rates[index]?))
    }

    fn fraction(&self, index: usize) -> f64 {
        let Share { part, whole } = self.share(index).unwrap_or_default();
        f64::from(part) / f64::from(whole.max(1))
    }

    fn is_guaranteed(&self, index: usize) -> bool {
        self.rates[index].is_some_and(|rates| {
            let Share { part, whole } = self.measure.share(rates);
            part == 0 && whole > 0 && self.measure.is_ruled_out(rates)
        })
    }

    /// A point's rate in percent: a dash if no read was answered, and an ellipsis until it is measured.
    fn rate(&self, index: usize) -> String {
        let percent = |share: Share| share.percent().unwrap_or("–".to_owned());
        self.share(index).map_or("…".to_owned(), percent)
    }

    fn rate_label(&self, index: usize) -> String {
        if self.is_guaranteed(index) {
            "✓".to_owned()
        } else {
            self.rate(index)
        }
    }

    fn wait_label(&self, index: usize, wait: WaitGetter, format: fn(u64) -> String) -> String {
        let label = |rates| wait(rates).map_or("–".to_owned(), format);
        self.rates[index].map_or("…".to_owned(), label)
    }

    fn describe(&self, index: usize) -> String {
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
        let write = self.wait_label(index, LiveRates::write_wait_us, rounded_duration);
        let read = self.wait_label(index, LiveRates::read_wait_us, rounded_duration);
        tr!("{position}: {percent}. A write waits {write}, and a read {read}.")
    }

    fn footnote(&self) -> String {
        let runs = (self.rates.iter()).map(|rates| rates.map_or(0, |rates| rates.runs));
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

    /// Extends the drawing by a row of this height, and returns the row.
    fn next_row(&mut self, height: f64) -> Rect {
        let (top, width) = (self.drawing.height, self.drawing.width - 2.0 * MARGIN);
        self.drawing.height += height;
        Rect::new(MARGIN, top, width, height)
    }

    /// Appends a paragraph, wrapped to the drawing's width.
    fn write(&mut self, text: &str, face: Face, tone: Tone) {
        for line in wrap(text, face, FONT_SIZE, self.drawing.width - 2.0 * MARGIN) {
            let row = self.next_row(LINE_HEIGHT);
            let at = Point::new(row.x, row.centre().y + BASELINE_OFFSET);
            let label = Label::new(at, line, face, FONT_SIZE);
            self.drawing.shapes.push(label.with_tone(tone).shape());
        }
    }

    fn draw_centred(&mut self, area: Rect, text: &str, face: Face) {
        let at = area.centre().moved(0.0, BASELINE_OFFSET);
        let label = Label::new(at, text, face, FONT_SIZE).anchored(TextAnchor::Middle);
        self.drawing.shapes.push(label.with_tone(Tone::Ink).shape());
    }
}
