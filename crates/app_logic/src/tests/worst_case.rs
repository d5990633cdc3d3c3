//! Tests the two controls that look for a run which goes wrong: a slider that is let go, and a cell of the table of modes.

use playground::payment::Ending;
use playground::{Activity, Film, Mode, Parameter, Question, Situation};
use replication::promise::Promise;

use super::visitor::Visitor;
use crate::edit::playground::Click;
use crate::store::Intent;

fn ending(visitor: &Visitor) -> Ending {
    visitor.result().unwrap().ending
}

#[test]
fn a_slider_that_is_let_go_shows_the_payment_going_wrong_in_the_same_undo_step() {
    let mut visitor = Visitor::new();
    visitor.click(Click::Mode(Mode::Leaderless)).finish();
    visitor.click(Click::Slide(Parameter::Read, 1));
    let (runs, notice) = (visitor.store.branches.count(), visitor.store.notice.text());
    assert_eq!(ending(&visitor), Ending::Fresh, "this seed is lucky");
    visitor.click(Click::Release);
    assert_eq!(visitor.caption().headline, "Alice’s payment is missing.");
    assert_eq!(visitor.store.branches.count(), runs);
    assert_eq!(visitor.store.notice.text(), notice);
    assert_eq!(Visitor::at(&visitor.link()).value(), visitor.value());

    let seed = visitor.value().seed;
    visitor
        .click(Click::Slide(Parameter::Read, 2))
        .click(Click::Release);
    assert_eq!(
        (ending(&visitor), visitor.value().seed),
        (Ending::Fresh, seed)
    );
}

#[test]
fn a_link_keeps_its_lucky_seed() {
    let mut visitor = Visitor::at("#playground?v=4&mode=leaderless&r=1");
    visitor.click(Click::Release);
    assert_eq!(ending(&visitor), Ending::Fresh);
}

#[test]
fn a_cell_plays_its_case_and_leaves_live_traffic_only_if_that_cannot_show_it() {
    let payment = Activity::Payment(Film::OwnRead);
    let own_write = Question::Rate(Promise::ReadYourWrites);
    for (link, question, activity, situation) in [
        (
            "whatif=live",
            Question::LeaderCrashes,
            Activity::Live,
            Situation::LeaderCrashes,
        ),
        (
            "whatif=live",
            own_write,
            Activity::Live,
            Situation::NothingFails,
        ),
        (
            "whatif=live",
            Question::TwoWriters,
            payment,
            Situation::TwoPay,
        ),
        (
            "fault=network-splits",
            Question::BigSide,
            payment,
            Situation::NetworkSplits,
        ),
        (
            "whatif=chat",
            Question::CopyDown,
            payment,
            Situation::FollowerDown,
        ),
        (
            "whatif=two-pay",
            own_write,
            payment,
            Situation::NothingFails,
        ),
        (
            "whatif=two-pay",
            Question::WriteWait,
            payment,
            Situation::TwoPay,
        ),
    ] {
        let mut visitor = Visitor::at(&format!("#playground?v=4&{link}"));
        let was_live = visitor.value().activity() == Activity::Live;
        visitor.click(Click::Cell(Mode::MultiLeader, question));
        let value = visitor.value();
        assert_eq!(
            (value.setup.mode, value.activity(), value.situation()),
            (Mode::MultiLeader, activity, situation)
        );
        assert!(visitor.store.playback.is_playing(), "{link} {question:?}");
        let says_switch =
            (visitor.store.notice.text()).is_some_and(|text| text.contains("One payment"));
        assert_eq!(says_switch, was_live && activity != Activity::Live);
    }
}

#[test]
fn the_rate_of_a_chat_plays_the_chat_unless_only_live_traffic_breaks_its_promise() {
    let promise = Promise::ConsistentPrefix;
    for (mode, activity) in [
        (Mode::Sync, Activity::Payment(Film::Chat)),
        (Mode::MultiLeader, Activity::Live),
    ] {
        let mut visitor = Visitor::at("#playground?v=4&whatif=chat");
        let traffic = visitor
            .value()
            .in_mode(mode)
            .traffic_in(Situation::NothingFails);
        let batch = visitor.store.rates.next_batch(&traffic).unwrap();
        let rates = batch.measure().into();
        visitor.store = visitor.store.after(Intent::AddRates(batch, rates));
        visitor.click(Click::Cell(mode, Question::Rate(promise)));
        assert_eq!(
            (visitor.value().setup.mode, visitor.value().activity()),
            (mode, activity)
        );
        let run = visitor.value().run();
        assert!((run.violations().iter()).any(|violation| violation.promise == promise));
        assert!(activity != Activity::Live || visitor.store.selection.chosen_promise() == promise);
    }
}
