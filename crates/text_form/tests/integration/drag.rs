//! The text follows a message that is moved or dropped.

use replication::primitives::time::SimTime;
use replication::trace::{Kind, MessageKind};
use text_form::{EXAMPLE, with_arrival};

use crate::{known, played, scenario};

/// Moves the nth message of a kind to the end of a line, or drops it.
fn moved(text: &str, (kind, nth): (MessageKind, usize), line: Option<usize>) -> String {
    let figure = text_form::read(text).expect("a good text");
    let run = played(&figure.scenario, 1);
    let mut sent = run
        .records()
        .iter()
        .filter(|it| matches!(it.kind, Kind::Sent { message, .. } if message == kind));
    let at = line.map(|line| {
        figure
            .line_ends
            .iter()
            .find(|it| it.0 == line)
            .expect("an event")
            .1
    });
    with_arrival(text, sent.nth(nth).expect("a message").seq.index(), at).expect("a possible order")
}

const TO_PUNE: (MessageKind, usize) = (MessageKind::Store, 2);

#[test]
fn the_results_follow_and_moving_back_gives_them_again() {
    let early = moved(EXAMPLE, TO_PUNE, Some(6));
    let wanted = EXAMPLE
        .replace("Oslo, Lima\n", "Oslo, Lima, Pune\n")
        .replace("gets 0", "gets 1");
    assert_eq!(early, wanted.replace("broken", "kept"));
    let late = moved(&early, TO_PUNE, Some(9));
    assert_eq!(
        late,
        EXAMPLE.replace("third copy.\n", "third copy.\nx = 1 reaches Pune\n")
    );
    assert_eq!(moved(&late, TO_PUNE, Some(6)), early);
}

#[test]
fn a_dropped_message_gets_a_line() {
    let lost = moved(EXAMPLE, TO_PUNE, None);
    assert_eq!(
        lost,
        EXAMPLE.replace("is done.\n", "is done.\nx = 1 is lost on the way to Pune\n")
    );
    let unanswered = moved(EXAMPLE, (MessageKind::Fetched, 0), None);
    assert!(unanswered.contains("gets no answer\nsay Bob asked the third copy.\nthe 1st fetched from Pune to Bob is lost\n"), "{unanswered}");
}

#[test]
#[ignore = "slow"]
fn each_message_of_each_figure_can_be_dropped_or_gets_a_reason() {
    let (mut dropped, mut refused) = (0, 0);
    for (name, text) in test_support::sweep(known()) {
        let run = played(&scenario(&text), 1);
        let sent = run.records().iter().filter(|it| {
            matches!(
                it.kind,
                Kind::Sent {
                    arrives: Some(_),
                    ..
                }
            )
        });
        for (sent, arrives) in sent
            .take(8)
            .flat_map(|it| [(it, None), (it, Some(SimTime(u64::MAX)))])
        {
            match with_arrival(&text, sent.seq.index(), arrives) {
                Ok(new) if arrives.is_none() => {
                    let new_run = played(&scenario(&new), 1);
                    let same = new_run.records()[sent.seq.index()];
                    assert!(
                        matches!(same.kind, Kind::Sent { arrives: None, .. }),
                        "{name}\n{new}"
                    );
                    dropped += 1;
                }
                Ok(_) => {}
                // The line that it added can be read: only the protocol objects.
                Err(error) => {
                    assert!(!error.message.contains("Allowed:"), "{name}: {error}");
                    refused += 1;
                }
            }
        }
    }
    assert!(
        test_support::exceeds(dropped, 80) && refused < dropped,
        "{dropped} dropped, {refused} refused"
    );
}
