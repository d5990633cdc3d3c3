//! Decides which components render at which tick during playback.
//!
//! A tick comes every [`TICK_MS`]. Components subscribe in groups, and groups that show text skip most ticks. If rendering is
//! slow, or too many simulated messages are in flight to follow, several ticks are batched into one render. That leaves the main
//! thread time for input. A [change of the stage](super::stage_changes) is rendered in the next frame, outside this schedule. The
//! *stage* is the animated picture of clients and replicas. The *cursor* is the playback position.
//!
//! While a slider is dragged, only that slider and the picture render. The other groups wait until it [rests](slider_rest_ms).

use std::cell::{Cell, RefCell};
use std::ops::Range;
use std::rc::{Rc, Weak};

/// The wall time between two ticks: nine frames on most screens.
pub const TICK_MS: f64 = 150.0;
/// The share of the main thread's time that rendering may take.
const RENDER_SHARE: f64 = 0.1;
/// The most ticks in one batch. Three ticks make about two renders a second.
const BATCH_MAX: u32 = 3;
/// With more messages in flight, nobody can follow a single one, so ticks are always batched.
const LEGIBLE_MESSAGES_MAX: usize = 64;
/// The weight of the newest render in the moving average of the render time.
const SMOOTHING: f64 = 0.25;

/// A slider that has not moved for this long rests, however slow the machine is.
pub const SLIDER_REST_MS_MAX: u32 = 250;

/// How long a slider has to stand still before the rest of the page follows it, if its last move took `move_ms` to draw.
/// Rendering the page costs as much as several moves, and the next move would have to wait for it.
pub fn slider_rest_ms(move_ms: f64) -> u32 {
    ((8.0 * move_ms) as u32).clamp(50, SLIDER_REST_MS_MAX)
}

/// Components that render at the same ticks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RenderGroup {
    /// The stage.
    Stage,
    /// What follows a dragged slider, but not the cursor: the slider itself, and the frame of live traffic's picture.
    Drag,
    /// The play button and the timeline.
    Player,
    /// The space-time diagram.
    Diagram,
    /// The caption and the cards above the stage.
    Caption,
    /// Other text that follows the cursor.
    Text,
    /// The verdicts on the consistency guarantees.
    Promises,
    /// The run's measurements.
    Measurements,
    /// The description for screen readers.
    ScreenReader,
}

impl RenderGroup {
    /// Pictures render at every tick. Text renders less often, because nobody reads that fast, and in different phases, which
    /// spreads the load.
    fn is_due(self, tick: u32) -> bool {
        let (period, phase) = match self {
            Self::Stage | Self::Player | Self::Diagram => (1, 0),
            Self::Drag => return false,
            Self::Caption => (2, 0),
            Self::Text => (2, 1),
            // These two are read side by side, so they must show the same moment.
            Self::Promises | Self::Measurements => (8, 1),
            Self::ScreenReader => (8, 5),
        };
        tick % period == phase
    }

    fn follows_drag(self) -> bool {
        matches!(self, Self::Drag | Self::Stage | Self::Diagram)
    }
}

/// A component's callback for the ticks of its group. Dropping it unsubscribes.
pub struct Subscription {
    group: RenderGroup,
    render: Box<dyn Fn()>,
}

/// The subscriptions of one player, and its count of ticks.
#[derive(Default)]
pub struct RenderScheduler {
    subscriptions: RefCell<Vec<Weak<Subscription>>>,
    ticks_elapsed: Cell<u32>,
    ticks_rendered: Cell<u32>,
    average_render_ms: Cell<f64>,
    is_dragging: Cell<bool>,
}

impl RenderScheduler {
    /// Calls `render` whenever the group is due, until the subscription is dropped.
    pub fn subscribe(&self, group: RenderGroup, render: Box<dyn Fn()>) -> Rc<Subscription> {
        let subscription = Rc::new(Subscription { group, render });
        let mut subscriptions = self.subscriptions.borrow_mut();
        subscriptions.retain(|subscription| subscription.strong_count() > 0);
        subscriptions.push(Rc::downgrade(&subscription));
        subscription
    }

    /// Adds a tick to the batch.
    pub fn count_tick(&self) {
        self.ticks_elapsed.set(self.ticks_elapsed.get() + 1);
    }

    /// Whether the batch should be rendered now.
    pub fn is_batch_full(&self, messages_in_flight: usize) -> bool {
        let pending = self.ticks_elapsed.get() - self.ticks_rendered.get();
        pending >= self.batch_size(messages_in_flight)
    }

    fn batch_size(&self, messages_in_flight: usize) -> u32 {
        if messages_in_flight > LEGIBLE_MESSAGES_MAX {
            return BATCH_MAX;
        }
        let ticks_needed = self.average_render_ms.get() / (RENDER_SHARE * TICK_MS);
        (ticks_needed.ceil() as u32).clamp(1, BATCH_MAX)
    }

    /// Takes the ticks that have not been rendered yet. The caller must pass them to [`Self::render_ticks`].
    pub fn take_batch(&self) -> Range<u32> {
        let elapsed = self.ticks_elapsed.get();
        let first_pending = self.ticks_rendered.replace(elapsed);
        first_pending..elapsed
    }

    /// Renders every group that is due at one of these ticks.
    pub fn render_ticks(&self, ticks: Range<u32>) {
        self.render_if(&|group| ticks.clone().any(|tick| group.is_due(tick)));
    }

    /// Renders the caption outside its schedule, so that it changes together with the picture.
    pub fn render_caption(&self) {
        self.render_if(&|group| group == RenderGroup::Caption);
    }

    /// Sets whether a slider is being dragged, which holds back all groups that don't follow it.
    pub fn set_dragging(&self, is_dragging: bool) {
        self.is_dragging.set(is_dragging);
    }

    /// Renders the slider and the picture after a move.
    pub fn render_move(&self) {
        self.render_if(&RenderGroup::follows_drag);
    }

    fn render_if(&self, is_wanted: &dyn Fn(RenderGroup) -> bool) {
        // A callback may subscribe, so the list must not be borrowed meanwhile.
        let subscriptions = self.subscriptions.borrow().clone();
        for subscription in subscriptions.iter().filter_map(Weak::upgrade) {
            let group = subscription.group;
            if is_wanted(group) && (group.follows_drag() || !self.is_dragging.get()) {
                (subscription.render)();
            }
        }
    }

    /// Records how long a render has occupied the main thread.
    pub fn record_render_time(&self, render_ms: f64) {
        let average_ms = self.average_render_ms.get();
        self.average_render_ms
            .set(average_ms + SMOOTHING * (render_ms - average_ms));
    }
}

#[cfg(test)]
mod tests {
    use super::RenderGroup::{Caption, Drag, Promises, ScreenReader, Stage, Text};
    use super::*;

    #[test]
    fn each_group_renders_at_its_own_ticks() {
        let groups = [Stage, Caption, Text, Promises, ScreenReader];
        let renders = groups.map(|group| (0..16).filter(|tick| group.is_due(*tick)).count());
        assert_eq!(renders, [16, 8, 8, 2, 2]);
        let together = (0..16).filter(|tick| Promises.is_due(*tick) && ScreenReader.is_due(*tick));
        assert_eq!(together.count(), 0);
    }

    #[test]
    fn a_subscription_is_called_at_its_ticks_until_it_is_dropped() {
        let scheduler = RenderScheduler::default();
        let calls = Rc::new(Cell::new(0));
        let counted = calls.clone();
        let count = Box::new(move || counted.set(counted.get() + 1));
        let subscription = scheduler.subscribe(Caption, count);
        for tick in 0..4 {
            scheduler.render_ticks(tick..tick + 1);
        }
        assert_eq!(calls.get(), 2);
        scheduler.render_caption();
        assert_eq!(calls.get(), 3);
        drop(subscription);
        scheduler.render_ticks(0..4);
        assert_eq!(calls.get(), 3);
    }

    #[test]
    fn during_a_drag_only_the_slider_and_the_picture_render() {
        let scheduler = RenderScheduler::default();
        let rendered = Rc::new(RefCell::new(Vec::new()));
        let _subscriptions = [Drag, Stage, Caption].map(|group| {
            let rendered = rendered.clone();
            scheduler.subscribe(group, Box::new(move || rendered.borrow_mut().push(group)))
        });
        scheduler.set_dragging(true);
        scheduler.render_move();
        assert_eq!(rendered.take(), [Drag, Stage]);
        scheduler.render_ticks(0..8);
        scheduler.render_caption();
        assert_eq!(rendered.take(), [Stage]);
        scheduler.set_dragging(false);
        scheduler.render_ticks(0..8);
        assert_eq!(rendered.take(), [Stage, Caption]);
    }

    /// The number of ticks in the next batch.
    fn next_batch(scheduler: &RenderScheduler, messages_in_flight: usize) -> usize {
        let fills_batch = |_: &usize| {
            scheduler.count_tick();
            scheduler.is_batch_full(messages_in_flight)
        };
        let ticks = (1..).find(fills_batch).unwrap();
        assert_eq!(scheduler.take_batch().len(), ticks);
        ticks
    }

    #[test]
    fn ticks_are_batched_if_rendering_is_slow_or_many_messages_are_in_flight() {
        let scheduler = RenderScheduler::default();
        assert_eq!(next_batch(&scheduler, 0), 1);
        assert_eq!(next_batch(&scheduler, LEGIBLE_MESSAGES_MAX + 1), 3);
        for _ in 0..20 {
            scheduler.record_render_time(2.0 * RENDER_SHARE * TICK_MS - 1.0);
        }
        assert_eq!(next_batch(&scheduler, 0), 2);
        for _ in 0..20 {
            scheduler.record_render_time(1000.0);
        }
        assert_eq!(next_batch(&scheduler, 0), 3);
    }
}
