//! In live traffic, the URL is the screen: after any clicks, waits and ends of rounds, Back and a reload open the same run, faults
//! and moment.

use playground::live::WARM_UP;
use playground::{Activity, Mode, Parameter, Playground};
use replication::primitives::ids::NodeId;
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::trace::{Record, fingerprint};
use run_index::READ_PROMISES;
use scene::stage::ButtonAction;
use test_support::{Random, try_all};

use super::sequences::pick;
use super::visitor::Visitor;
use crate::edit::playground::Click;
use crate::links::address::{self, Address, PlayTrigger};
use crate::links::following::{self, UrlFollower};
use crate::links::visit::open_playground;
use crate::store::{Intent, StopReason};

/// What a visitor sees.
#[derive(Clone, Debug, PartialEq)]
struct Screen {
    playground: Playground,
    in_force: Playground,
    now: SimTime,
    trace: String,
    promise: Promise,
    is_playing: bool,
}

/// A tab, which does what `url_writer` and `url_reader` of the web app do.
struct Tab {
    visitor: Visitor,
    follower: UrlFollower,
    /// Each entry of its history, with the screen for which it was written. The last one is the current one.
    history: Vec<(Address, Screen)>,
}

fn past(visitor: &Visitor) -> Vec<Record> {
    (visitor.store.run).with_run(|run, _| run.records()[..run.happened()].to_vec())
}

fn screen(visitor: &Visitor) -> Screen {
    let store = &visitor.store;
    Screen {
        playground: visitor.value(),
        in_force: store.status().unwrap().settings.clone(),
        now: store.run.now(),
        trace: fingerprint(&past(visitor)),
        promise: store.selection.chosen_promise(),
        is_playing: store.can_pause(),
    }
}

fn open(url: &str) -> Visitor {
    let (address, opened) = open_playground(url).expect(url);
    let mut visitor = Visitor::of(playground::opening());
    visitor.enter(opened.edit(playground::OPENING.into()));
    visitor.store = (visitor.store).after(Intent::Highlight(visitor.store.linked_violation()));
    assert!(
        address
            .fingerprint
            .is_none_or(|made| made.differs(&past(&visitor)).is_none()),
        "{url}"
    );
    if address.play == PlayTrigger::Visible {
        visitor.store = visitor.store.after(Intent::Autoplay);
    }
    visitor
}

impl Tab {
    fn new(url: &str) -> Tab {
        let visitor = open(url);
        Tab {
            follower: UrlFollower::opened(&visitor.store),
            history: vec![(open_playground(url).unwrap().0, screen(&visitor))],
            visitor,
        }
    }

    /// Writes the URL, and returns whether that has added an entry.
    fn write_url(&mut self) -> bool {
        let store = &self.visitor.store;
        if !following::is_followed(store) {
            return false;
        }
        let (old, _) = self.history.last().unwrap();
        let whole = || address::address_of_run(store, None, store.run.now(), &past(&self.visitor));
        let new = Address {
            play: following::play_trigger(store),
            ..self
                .follower
                .with_current_time(store, old)
                .unwrap_or_else(whole)
        };
        let adds_entry = self.follower.adds_entry(store, old, &new);
        if !adds_entry {
            self.history.pop();
        }
        self.history.push((new, screen(&self.visitor)));
        self.follower = UrlFollower::written(store);
        adds_entry
    }

    fn reload(&mut self) {
        let (address, written) = self.history.last().unwrap();
        let url = format!("#{address}");
        self.visitor = open(&url);
        self.follower = UrlFollower::opened(&self.visitor.store);
        assert_eq!(screen(&self.visitor), *written, "{url}");
    }

    /// Clicks, and checks that Back would undo exactly the clicks that change something.
    fn click(&mut self, click: impl FnOnce(&mut Visitor)) {
        let before = screen(&self.visitor);
        click(&mut self.visitor);
        if self.visitor.store.replay.is_some() {
            self.finish_replay(&before);
        }
        let after = screen(&self.visitor);
        let is_changed = (&before.playground, before.promise) != (&after.playground, after.promise);
        assert_eq!(self.write_url(), is_changed, "{before:?} {after:?}");
    }

    /// Watches a replay to its end, and goes on. That never costs the visitor their own run.
    fn finish_replay(&mut self, before: &Screen) {
        let visitor = &mut self.visitor;
        if let Some(until) = visitor.store.playback.until() {
            visitor.store.run.seek(until);
            visitor.store = visitor.store.after(Intent::Stop(StopReason::Target));
        }
        let after = screen(visitor.click(Click::Resume));
        assert_eq!(
            (&after.playground, after.now, &after.trace),
            (&before.playground, before.now, &before.trace)
        );
    }

    /// Changes the faults, which changes nothing in the past.
    fn strike(&mut self, click: impl FnOnce(&mut Visitor)) {
        let (now, mut before) = (self.visitor.store.run.now(), past(&self.visitor));
        self.click(click);
        let mut after = past(&self.visitor);
        for records in [&mut before, &mut after] {
            records.retain(|record| record.at < now);
        }
        assert!(before == after, "{}", self.history.last().unwrap().0);
    }

    /// Lets time pass, and returns whether the round has ended.
    fn wait(&mut self, us: u64) -> bool {
        let (store, before) = (&self.visitor.store, self.visitor.value());
        store.run.seek(store.run.now().after_us(us));
        let is_new_round = self.visitor.follow_round();
        assert!(!self.write_url(), "only a click adds an entry");
        if is_new_round {
            let (store, after) = (&self.visitor.store, self.visitor.value());
            let status = store.status().unwrap();
            assert!(store.run.now() == WARM_UP && after.has_same_lasting_faults(&before));
            assert_eq!((status.changed_at, &status.losses), (None, &Vec::new()));
            assert_eq!(
                status.selected_situation.is_some(),
                !after.injections.is_empty()
            );
        }
        is_new_round
    }
}

#[test]
fn the_url_reopens_the_same_run_faults_and_moment() {
    let mut rounds_under_fault = 0;
    try_all(100, |_, random: &mut Random| {
        let mut tab = Tab::new("#playground?v=4&mode=async&whatif=live&play=seen");
        for _ in 0..14 {
            let (mode, own_mode) = (pick(random, &Mode::ALL), tab.visitor.value().setup.mode);
            let situation = pick(random, Activity::Live.situations());
            let slide = Click::Slide(pick(random, &Parameter::ALL), random.between(2, 5));
            let (card, node) = (pick(random, &READ_PROMISES), NodeId(random.below(2) as u8));
            let is_up =
                (tab.visitor.store.run).with_run(|run, _| run.nodes()[usize::from(node.0)].up);
            let press = if is_up {
                ButtonAction::Crash(node)
            } else {
                ButtonAction::Restart(node)
            };
            match random.below(14) {
                0 => tab.click(|visitor| _ = visitor.click(Click::Mode(mode))),
                1 => tab.click(|visitor| _ = visitor.click(slide)),
                2 | 3 => tab.click(|visitor| _ = visitor.click(Click::Card(card))),
                4..=6 => {
                    tab.strike(|visitor| _ = visitor.click(Click::Situation(situation, own_mode)))
                }
                7 => tab.strike(|visitor| _ = visitor.press(press)),
                8 => tab.click(|visitor| visitor.store = visitor.store.after(Intent::Pause)),
                9 | 10 => {
                    let has_fault = tab.visitor.value().has_lasting_fault();
                    rounds_under_fault += usize::from(tab.wait(u64::MAX / 2) && has_fault);
                }
                11 | 12 if tab.history.len() > 1 => {
                    tab.history.pop();
                    tab.reload();
                }
                _ => tab.reload(),
            }
            tab.wait(random.between(1, 2_500_000).into());
        }
        tab.reload();
    });
    assert!(test_support::exceeds(rounds_under_fault, 40));
}
