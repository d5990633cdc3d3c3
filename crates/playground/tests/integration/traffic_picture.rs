//! The picture of live traffic at random moments of random settings, against the run's records and the engine's views.

use replication::primitives::ids::{ClientId, KeyId, NodeId, Place, Value, covers};
use replication::scenario::presets::presets;
use replication::trace::{Action, Outcome, Record};
use run_index::READ_PROMISES;
use scene::shapes::geometry::{Point, Rect};
use scene::traffic::{Depicts, Mark, Picture, SPAN_US, Traffic, View, reader_of};
use scene::{Form, SceneIndex, Shape};
use test_support::{Random, try_all};

use super::live::live;
use super::*;

/// The picture in windows of 1366x650 and 390x844, and in a figure.
const SIZES: [(f64, f64); 3] = [(1026.0, 430.0), (390.0, 310.0), (700.0, 300.0)];
const MOMENTS: usize = 6;
/// Paths are written to a tenth of a pixel.
const EXACT: f64 = 0.11;
const ALICE: Place = Place::Client(ClientId(0));

/// Each key of each copy, and whether it is stale.
type Staleness = Vec<(NodeId, KeyId, bool)>;

/// A picture, and the run at its cursor.
struct Drawn<'a> {
    picture: &'a Picture,
    promise: Promise,
    run: &'a dyn Run,
    /// Its URL, its moment and its size.
    case: &'a str,
}

fn has(shape: &Shape, class: &str) -> bool {
    shape.class.split(' ').any(|own| own == class)
}

fn text_of(shape: &Shape) -> Option<&str> {
    match &shape.form {
        Form::Text(.., text) => Some(text),
        _ => None,
    }
}

/// The corners of a path, with the control points of its curves.
fn points(shape: &Shape) -> Vec<Point> {
    let Form::Path(d) = &shape.form else {
        panic!("{shape:?} is no path");
    };
    let numbers = Vec::from_iter(
        d.split(['M', 'L', 'Q', ' ', 'z'])
            .filter_map(|number| number.parse().ok()),
    );
    numbers
        .chunks(2)
        .map(|pair| Point::new(pair[0], pair[1]))
        .collect()
}

fn pick<'a>(random: &mut Random, all: &[&'a str]) -> &'a str {
    all[random.below(all.len() as u32) as usize]
}

/// The parameters of a URL with a random mode or preset, and with random sliders, fixes and faults.
fn random_settings(random: &mut Random) -> String {
    let n = if random.below(5) == 0 {
        random.between(8, 12)
    } else {
        random.between(2, 7)
    };
    let system = match pick(random, &MODES) {
        _ if random.below(3) == 0 => format!(
            "preset={}",
            presets()[random.below(presets().len() as u32) as usize].id
        ),
        "leaderless" => format!(
            "mode=leaderless&w={}&r={}",
            random.between(1, n),
            random.between(1, n)
        ),
        mode => format!("mode={mode}"),
    };
    let lag = pick(random, &["40", "320", "320", "2000"]);
    let slow_apply = "&with=(/network/lag_split:(on_wire:1,unapplied:2))";
    let extra = pick(
        random,
        &[
            "",
            "",
            "",
            "&fix=session_token",
            "&fix=one_partition",
            slow_apply,
        ],
    );
    let fault = pick(
        random,
        &["leader-crashes", "follower-down", "network-splits"],
    );
    let (from_ms, until_ms) = (
        random.between(10_000, 13_000),
        random.between(14_000, 19_000),
    );
    let faults = match random.below(6) {
        0 | 1 => String::new(),
        2 => format!("&fault={fault}@{from_ms}"),
        3 | 4 => format!("&fault=!({fault}@{from_ms},nothing-fails@{until_ms})"),
        _ => pick(
            random,
            &["&do=(cut:L,from:F1)", "&do=(cut:F1)", "&do=(crash:L)"],
        )
        .to_owned(),
    };
    let (version, seed) = (pick(random, &["2", "3", "3", "3"]), random.below(1000));
    let plain = format!("v={version}&{system}&n={n}&lag={lag}{faults}&seed={seed}");
    // Not every system takes each fix.
    let extended =
        Some(format!("{plain}{extra}")).filter(|all| linked(&format!("whatif=live&{all}")).is_ok());
    extended.unwrap_or(plain)
}

/// Whether each key is stale on each copy, by the engine's view of the copies.
fn stale_keys(run: &dyn Run) -> Staleness {
    let (mut keys, mut acknowledged) = (Vec::new(), Vec::new());
    for record in &run.records()[..run.happened()] {
        match record.kind {
            Kind::Invoked {
                op,
                action: Action::Write { key, .. },
            } => keys.push((op, key)),
            Kind::Ended {
                op,
                outcome: Outcome::Written { version },
            } => {
                acknowledged.extend(
                    keys.iter()
                        .rfind(|(of, _)| *of == op)
                        .map(|(_, key)| (*key, version)),
                );
            }
            _ => {}
        }
    }
    let (structure, mut all) = (&run.scenario().structure, Vec::new());
    for node in &run.nodes()[..structure.nodes.into()] {
        for key in [KeyId(0), KeyId(1)] {
            let siblings = node
                .siblings
                .iter()
                .filter(|(of, _)| *of == key)
                .map(|(_, held)| held);
            let held = Vec::from_iter(siblings.chain(&node.held[usize::from(key.0)..][..1]));
            let misses = |(of, version): &_| {
                *of == key && !held.iter().any(|held| covers(held.version, Some(*version)))
            };
            let is_stored = structure.copies_of(key).any(|copy| copy == node.id);
            all.push((
                node.id,
                key,
                node.up && is_stored && acknowledged.iter().any(misses),
            ));
        }
    }
    all
}

impl Drawn<'_> {
    fn past(&self, class: &'static str) -> impl Iterator<Item = &Mark> {
        self.picture
            .scrolling
            .iter()
            .filter(move |mark| has(&mark.shape, class))
    }

    fn happened(&self) -> &[Record] {
        &self.run.records()[..self.run.happened()]
    }

    fn x(&self, at: SimTime) -> f64 {
        self.picture.layout.x(at.0)
    }

    fn is_in_sight(&self, at: SimTime) -> bool {
        at <= self.run.now() && self.x(self.run.now()) - self.x(at) < self.picture.layout.plot.w
    }

    /// Each arrow leaves its sender's row when its message was sent, and its head is on the receiver's row when that arrives.
    fn check_arrows(&self) -> usize {
        let (layout, case) = (&self.picture.layout, self.case);
        for mark in self.past("hop").chain(self.past("hop-head")) {
            let Depicts::Message(seq) = mark.depicts else {
                panic!("{mark:?} in {case}")
            };
            let sent = self.happened()[seq.index()];
            let Kind::Sent {
                from,
                to,
                carries,
                arrives,
                ..
            } = sent.kind
            else {
                panic!("{sent:?} in {case}")
            };
            let (place, at) = if has(&mark.shape, "hop") {
                (from, sent.at)
            } else {
                (to, arrives.expect(case))
            };
            // A proxy has no row, and works for a client. An arrow ends at the edge of a client's bar.
            let place = layout
                .row_y(place)
                .map_or_else(|| Place::Client(carries.op.expect(case).client), |_| place);
            let reach = match place {
                Place::Client(_) => 11.5,
                // An answer may meet a copy beside the band of the question.
                Place::Node(_) if has(&mark.shape, "t-asker") => 0.0,
                Place::Node(node) => layout.key_y(node, KeyId(1)) - layout.key_y(node, KeyId(0)),
            };
            let point = points(&mark.shape)[0];
            assert!((point.x - self.x(at)).abs() < EXACT, "{sent:?} in {case}");
            assert!(
                (point.y - layout.row_y(place).expect(case)).abs() < reach + EXACT,
                "{sent:?} in {case}"
            );
        }
        // Nothing gives a copy one of Alice's writes, and nothing tells her "done", without an arrow.
        let is_hers = |write| {
            let mut records = self.happened().iter();
            records.any(|record| matches!(record.kind, Kind::Invoked { op, action: Action::Write { write: own, .. } } if own == write && op.client.0 == 0))
        };
        let sending = |record: &Record| {
            (record.kind == Kind::Delivered).then_some(self.happened()[record.cause?.index()])
        };
        let mut arrived = Vec::new();
        for sent in self.happened().iter().filter_map(sending) {
            let Kind::Sent {
                from,
                to,
                message,
                carries,
                ..
            } = sent.kind
            else {
                continue;
            };
            let is_write = matches!(
                message,
                MessageKind::Append | MessageKind::Store | MessageKind::Replicate
            );
            let is_first = is_write && !arrived.contains(&(to, carries.write));
            arrived.extend(is_first.then_some((to, carries.write)));
            let is_done =
                (message, to) == (MessageKind::Done, ALICE) && layout.row_y(from).is_some();
            if self.is_in_sight(sent.at)
                && (is_done || is_first && carries.write.is_some_and(is_hers))
            {
                assert!(
                    self.past("hop-head")
                        .any(|mark| mark.depicts == Depicts::Message(sent.seq)),
                    "{sent:?} in {case}"
                );
            }
        }
        self.past("hop-head").count()
    }

    /// `samples` has what was stale at earlier moments, and at the cursor.
    fn check_bands(&self, samples: &[(SimTime, Staleness)]) -> usize {
        let mut stale = 0;
        for (at, keys) in samples.iter().filter(|(at, _)| self.is_in_sight(*at)) {
            for (node, key, is_stale) in keys {
                // Half a microsecond later, a band that begins at this moment has begun, and one that ends has ended.
                let point = Point::new(
                    self.x(*at) + 0.5 * self.picture.layout.px_per_us,
                    self.picture.layout.key_y(*node, *key),
                );
                let is_amber = self
                    .past("stale-band")
                    .any(|mark| mark.shape.bounds().is_some_and(|band| band.contains(point)));
                let is_drawn = *key == KeyId(0) || self.promise != Promise::ReadYourWrites;
                assert_eq!(
                    is_amber,
                    *is_stale && is_drawn,
                    "{node:?} {key:?} at {at:?} in {}",
                    self.case
                );
                stale += usize::from(is_amber);
            }
        }
        stale
    }

    /// An icon has the values that a read would return, and is amber where they are stale.
    fn check_icons(&self) {
        let nodes = self.run.nodes();
        for (node, key, is_stale) in stale_keys(self.run) {
            if key == KeyId(1) && self.promise == Promise::ReadYourWrites {
                continue;
            }
            let marks = self
                .picture
                .fixed
                .iter()
                .filter(|mark| mark.depicts == Depicts::Key(node, key));
            let shapes = Vec::from_iter(marks.map(|mark| &mark.shape));
            assert_eq!(
                has(shapes[0], "v-stale"),
                is_stale,
                "{node:?} {key:?} in {}",
                self.case
            );
            let view = &nodes[usize::from(node.0)];
            if let (Value::Number(number), Some(text)) = (
                view.held[usize::from(key.0)].value,
                shapes.iter().find_map(|shape| text_of(shape)),
            ) && view.up
                && view.siblings.is_empty()
            {
                assert_eq!(
                    text.trim_start_matches(|next: char| !next.is_ascii_digit()),
                    number.to_string(),
                    "{node:?} {key:?} in {}",
                    self.case
                );
            }
        }
    }

    /// Each wrong read of the promise is red while it is in sight, and so is no other read. Each red read has a red line from its reader
    /// to a lookup that gave it a value of the violation's evidence. Each red write has one to the copy that lost it.
    fn check_red_marks(&self) -> usize {
        let (layout, case, mut count) = (&self.picture.layout, self.case, 0);
        for (index, violation) in self.run.violations().iter().enumerate() {
            let record = self.run.records()[violation.at.index()];
            let is_own = |mark: &&Mark| mark.depicts == Depicts::Violation(index);
            let is_red = self.past("request-bar").any(|mark| is_own(&mark));
            let lines = Vec::from_iter(self.past("lookup").filter(is_own));
            let Kind::Saw { op, .. } = record.kind else {
                assert!(!is_red || lines.len() == 1, "{violation:?} in {case}");
                continue;
            };
            let is_drawn = violation.promise == self.promise
                && op.client == reader_of(self.promise)
                && self.is_in_sight(record.at);
            let is_recent = record.at.after_us(SPAN_US / 2) > self.run.now();
            let [line] = lines[..] else {
                assert!(lines.is_empty() && !is_red, "{violation:?} in {case}");
                assert!(!(is_drawn && is_recent), "{violation:?} in {case}");
                continue;
            };
            let [start, _, end] = points(&line.shape)[..] else {
                panic!("{line:?} in {case}")
            };
            let reader_y = layout.row_y(Place::Client(op.client)).expect(case);
            assert!(is_drawn && has(&line.shape, "t-bad"), "{case}");
            assert!((start.y - reader_y).abs() < EXACT, "{case}");
            // Of the values in the evidence, the bad one is the oldest.
            let seen = violation.evidence.iter().filter_map(|seq| {
                match self.happened()[seq.index()].kind {
                    Kind::Saw {
                        op: by, key, held, ..
                    } if by == op => Some((held.write, key)),
                    _ => None,
                }
            });
            let bad = seen.min().expect(case);
            let is_source = |served: &Record| match served.kind {
                Kind::Served {
                    node,
                    op: by,
                    key,
                    held,
                } => {
                    (by, (held.write, key)) == (op, bad)
                        && [KeyId(0), key].into_iter().any(|band| {
                            let at = Point::new(self.x(served.at), layout.key_y(node, band));
                            end.distance(at) < EXACT
                        })
                }
                _ => false,
            };
            assert!(
                self.happened().iter().any(is_source),
                "{violation:?} in {case}"
            );
            count += 1;
        }
        count
    }

    /// If anything is red, exactly one violation has a label, and its pointer.
    fn check_one_label(&self) {
        let marks = self.picture.scrolling.iter().chain(&self.picture.fixed);
        let of_violations = marks.filter(|mark| matches!(mark.depicts, Depicts::Violation(_)));
        let labels = of_violations
            .clone()
            .filter_map(|mark| text_of(&mark.shape));
        let grounds = (of_violations.clone()).filter(|mark| has(&mark.shape, "harm-label"));
        let expected = usize::from(of_violations.clone().next().is_some());
        assert_eq!(
            (labels.count(), grounds.count()),
            (expected, 2 * expected),
            "{}",
            self.case
        );
    }

    /// The slots in the bar of a waiting write are those that the engine counts.
    fn check_slots(&self) -> usize {
        let mut count = 0;
        for waiting in self
            .run
            .nodes()
            .iter()
            .filter(|node| node.up)
            .flat_map(|node| &node.waiting)
        {
            let slots = Vec::from_iter(
                self.past("wait-slot")
                    .filter(|mark| mark.depicts == Depicts::Request(waiting.op)),
            );
            let is_awaited = self
                .run
                .clients()
                .iter()
                .any(|client| client.pending_op == Some(waiting.op));
            if is_awaited && !slots.is_empty() {
                let filled = slots
                    .iter()
                    .filter(|mark| has(&mark.shape, "filled"))
                    .count();
                assert_eq!(
                    (filled, slots.len()),
                    (waiting.have.min(waiting.need).into(), waiting.need.into()),
                    "{waiting:?} in {}",
                    self.case
                );
                count += 1;
            }
        }
        count
    }

    /// No label touches another one, or is cut by an edge or by a cover.
    fn check_labels(&self) {
        let (picture, now, case) = (self.picture, self.run.now(), self.case);
        let label = |shape: &'_ Shape, by: Point| {
            let at = shape.bounds()?;
            Some((
                text_of(shape)?.to_owned(),
                Rect::new(at.x + by.x, at.y + by.y, at.w, at.h),
            ))
        };
        let scrolled = Point::new(-picture.scroll_offset(now), 0.0);
        let mut labels = Vec::from_iter(
            picture
                .scrolling
                .iter()
                .filter_map(|mark| label(&mark.shape, scrolled)),
        );
        let window = picture.layout.plot;
        for (text, at) in &labels {
            let is_in_strip = at.bottom() <= window.y || at.y >= window.bottom();
            assert!(
                is_in_strip || window.inset(-EXACT, -10.0).contains_rect(*at),
                "{text} is covered in {case}"
            );
        }
        labels.extend(
            picture
                .fixed
                .iter()
                .filter_map(|mark| label(&mark.shape, Point::default())),
        );
        for chip in picture.chips(now) {
            labels.extend(chip.shapes.iter().filter_map(|shape| label(shape, chip.at)));
        }
        let whole = Rect::new(0.0, 0.0, picture.layout.size.0, picture.layout.size.1);
        for (index, (text, at)) in labels.iter().enumerate() {
            assert!(
                whole.contains_rect(*at) && !text.ends_with('…'),
                "{text} is cut in {case}"
            );
            for (other, its) in &labels[..index] {
                assert!(
                    !at.grown(-0.5).overlaps(*its),
                    "{text} on {other} in {case}"
                );
            }
        }
    }
}

fn picture_of(traffic: &mut Traffic, run: &dyn Run, index: &mut SceneIndex, view: View) -> Picture {
    index.update(run);
    traffic.picture(run, index, view)
}

/// What a picture draws, without its expiry. That depends on how far the run is known.
fn marks(picture: &Picture, at: SimTime) -> impl PartialEq + std::fmt::Debug + '_ {
    (
        &picture.scrolling,
        &picture.fixed,
        &picture.arcs,
        picture.chips(at),
    )
}

#[test]
fn each_mark_is_true_to_the_trace_and_none_depends_on_what_follows_the_cursor() {
    let mut counts = [0; 4];
    try_all(200, |_, random: &mut Random| {
        let settings = random_settings(random);
        let playground = live(&settings);
        // The first run is known to its end, and the second only up to the cursor.
        let (mut whole, mut growing) = (
            playground.run(),
            run::open(Arc::new(playground.scenario()), playground.seed),
        );
        let [mut of_whole, mut of_growing] =
            [(); 2].map(|()| (Traffic::default(), SceneIndex::new()));
        let (mut at, mut samples) = (SimTime(8_000_000), Vec::new());
        for moment in 0..MOMENTS {
            for _ in 0..20 {
                at = at.after_us(random.between(1, 250_000).into());
                growing.seek(at);
                samples.push((growing.now(), stale_keys(growing.as_ref())));
            }
            let (at, size) = (growing.now(), SIZES[random.below(3) as usize]);
            let promise = READ_PROMISES[moment % READ_PROMISES.len()];
            let view = View::new(promise, size);
            let case = &format!("{settings} at {at:?}, {view:?}");
            whole.seek(at);
            let picture = &picture_of(&mut of_whole.0, whole.as_ref(), &mut of_whole.1, view);
            let unforeseen =
                picture_of(&mut of_growing.0, growing.as_ref(), &mut of_growing.1, view);
            assert!(marks(picture, at) == marks(&unforeseen, at), "{case}");
            let drawn = Drawn {
                picture,
                promise,
                run: whole.as_ref(),
                case,
            };
            let found = [
                drawn.check_arrows(),
                drawn.check_bands(&samples),
                drawn.check_red_marks(),
                drawn.check_slots(),
            ];
            counts = [0, 1, 2, 3].map(|index| counts[index] + found[index]);
            drawn.check_icons();
            drawn.check_one_label();
            if playground.setup.n <= 7 {
                drawn.check_labels();
            }
            // The page shows a picture up to its expiry.
            whole.seek(SimTime(picture.expires_at.0 - 1));
            let last = picture_of(&mut of_whole.0, whole.as_ref(), &mut of_whole.1, view);
            assert!(last == *picture, "{case}, until {:?}", picture.expires_at);
        }
    });
    let least = [8_000, 10_000, 300, 50];
    assert!(
        counts
            .iter()
            .zip(least)
            .all(|(count, least)| test_support::exceeds(*count, least)),
        "{counts:?}"
    );
}

/// Calls `check` with the picture of these settings at each of these moments.
fn at_moments(
    settings: &str,
    moments_ms: impl IntoIterator<Item = u64>,
    mut check: impl FnMut(&Drawn<'_>),
) {
    let (mut run, mut traffic, mut index) =
        (live(settings).run(), Traffic::default(), SceneIndex::new());
    for at_ms in moments_ms {
        run.seek(SimTime(1000 * at_ms));
        let promise = Promise::ReadYourWrites;
        let view = View::new(promise, SIZES[0]);
        let picture = &picture_of(&mut traffic, run.as_ref(), &mut index, view);
        check(&Drawn {
            picture,
            promise,
            run: run.as_ref(),
            case: &format!("{settings} at {at_ms}"),
        });
    }
}

#[test]
fn without_a_leader_the_copies_of_a_write_of_the_read_after_it_and_of_both_are_marked() {
    for (n, w, r) in [(3, 2, 2), (5, 1, 3), (7, 5, 3)] {
        let mut reads = 0;
        at_moments(
            &format!("mode=leaderless&n={n}&w={w}&r={r}"),
            (11_000..20_000).step_by(900),
            |drawn| {
                let ended = drawn
                    .happened()
                    .iter()
                    .filter_map(|record| match record.kind {
                        Kind::Ended { op, outcome } if op.client.0 == 0 => Some((op, outcome)),
                        _ => None,
                    });
                let [.., (write, _), (read, Outcome::Answered)] = Vec::from_iter(ended)[..] else {
                    return;
                };
                let rows = |op, class: &'static str| {
                    let marks = drawn.past(class).filter(|mark| {
                        mark.depicts == Depicts::Request(op)
                            || matches!(mark.depicts, Depicts::Violation(_)) && class == "in-both"
                    });
                    let areas = marks
                        .filter_map(|mark| mark.shape.bounds())
                        .filter(|area| area.h > 14.0);
                    let mut rows = Vec::from_iter(areas.map(|area| area.centre().y.round() as i32));
                    rows.sort_unstable();
                    rows
                };
                let (written, mut asked) = (rows(write, "pellet"), rows(read, "pellet"));
                assert_eq!((written.len(), asked.len()), (w, r), "{}", drawn.case);
                asked.retain(|row| written.contains(row));
                assert_eq!(rows(read, "in-both"), asked, "{}", drawn.case);
                assert!(w + r <= n || !asked.is_empty(), "{}", drawn.case);
                reads += 1;
            },
        );
        assert!(reads > 1);
    }
}

#[test]
fn a_crash_a_cut_a_new_leader_and_a_loss_stay_readable_after_they_have_scrolled_away() {
    let mut all = String::new();
    for settings in [
        "fault=leader-crashes",
        "mode=majority&fault=network-splits",
        "do=(cut:L,from:F2)",
    ] {
        at_moments(settings, [22_000], |drawn| {
            let layout = &drawn.picture.layout;
            let is_beside_rows =
                |at: Rect| at.x < layout.plot.right() && at.y < layout.plot.bottom();
            let labels = drawn
                .picture
                .fixed
                .iter()
                .filter(|mark| mark.shape.bounds().is_some_and(is_beside_rows));
            all +=
                &(Vec::from_iter(labels.filter_map(|mark| text_of(&mark.shape))).join("; ") + "\n");
        });
    }
    expect_test::expect![[r#"
        crashed, with the only copy of Q11; Alice; Q11 lost; Old leader; down; Follower 1; New leader; does not wait
        the network is split here; Alice; cut off; Old leader; replaced; Follower 1; New leader; needs a majority
        cut from L; Alice; asks, and reads; Leader; does not wait; Follower 1; stale; Follower 2; stale
    "#]].assert_eq(&all);
}

#[test]
fn a_lost_write_and_a_request_that_waits_or_fails_say_why() {
    let mut all = String::new();
    for (settings, at_ms, wanted) in [
        (
            "do=(crash:leader,during:write,wait_us:13000001)",
            14_500,
            "needs",
        ),
        (
            "do=(crash:leader,during:write,wait_us:13000001)",
            14_800,
            "old leader",
        ),
        (
            "do=(crash:leader,during:write,wait_us:13000001)",
            15_600,
            "lost",
        ),
        (
            "fault=!(network-splits@12000,nothing-fails@24000)",
            24_900,
            "lost",
        ),
        ("mode=sync&fault=follower-down", 15_500, "needs"),
        (
            "mode=leaderless&n=5&r=5&fault=follower-down",
            14_200,
            "needs",
        ),
        (
            "preset=cassandra-quorum&fault=network-splits",
            16_900,
            "needs",
        ),
        ("mode=leaderless&fault=leader-crashes", 12_600, "crashed"),
    ] {
        at_moments(settings, [at_ms], |drawn| {
            let marks = drawn.picture.scrolling.iter().chain(&drawn.picture.fixed);
            let texts = marks.filter_map(|mark| text_of(&mark.shape));
            all += &(Vec::from_iter(texts.filter(|text| text.contains(wanted))).join("; ") + "\n");
        });
    }
    expect_test::expect![[r#"
        needs a leader
        went to the old leader
        ✗ Question 13 was “done”, but is lost; Q13 lost
        ✗ Question 20 was “done”, but is lost; Q20 lost
        needs 3, has 2
        read · no answer: needs 5, has 4
        needs 2, has 1
        crashed, but writes go on
    "#]]
    .assert_eq(&all);
}
