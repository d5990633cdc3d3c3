//! Broken promises, each as a bracket over its evidence.

use replication::primitives::ordered::sort_by_key;
use replication::run::Run;
use replication::trace::Seq;

use super::parts::Bracket;
use super::plan::{BRACKET_ROW, Plan};
use crate::picture::geometry::Rect;
use crate::picture::label;
use crate::picture::label::Face;

/// The font size of a bracket's label.
const TEXT_SIZE: f64 = 11.0;
/// The height of the label's background.
const CHIP: f64 = 15.0;

/// The violations within the window, each over its evidence.
pub(super) fn brackets(run: &dyn Run, plan: &Plan<'_>) -> Vec<Bracket> {
    let records = run.records();
    let time = |seq: Seq| records.get(seq.index()).map(|record| record.at.0);
    let window = plan.axis.window();
    // The parts of each row that are taken, from where to where.
    let mut rows: Vec<Vec<(f64, f64)>> = vec![Vec::new(); plan.rows];
    let mut brackets = Vec::new();
    let violations = run.all_violations();
    let begin = violations
        .partition_point(|violation| time(violation.at).is_some_and(|at| at < window.from_us));
    let known = violations.iter().enumerate().skip(begin);
    let timed = known.map_while(|(number, violation)| Some((number, time(violation.at)?)));
    let mut inside: Vec<(usize, u64)> = timed
        .take_while(|(_, at_us)| window.holds(*at_us))
        .collect();
    // The newest violation at the cursor has the first choice of a row. Of several at the same moment, that is the
    // most telling one, because the page explains it.
    let now_us = run.now().0;
    sort_by_key(&mut inside, |(number, at_us)| {
        let order = match now_us.checked_sub(*at_us) {
            Some(ago_us) => ago_us,
            // Violations after the cursor come last.
            None => u64::MAX / 2 + *at_us,
        };
        (order, violations[*number].promise as u64)
    });
    for (number, at_us) in inside {
        let violation = &violations[number];
        let first = violation.evidence.iter().filter_map(|seq| time(*seq)).min();
        let from_x = plan.x(first.unwrap_or(at_us).max(window.from_us));
        let to_x = plan.x(at_us);
        // The label ends where the bracket does. If there is no room on the left, it begins at the left edge.
        let text = format!("{} ✗", violation.promise.title());
        let chip_w = label::width(&text, Face::Title, TEXT_SIZE) + 14.0;
        let chip_x = (to_x + 7.0 - chip_w).max(plan.plot.x);
        let chip_x = chip_x.min(plan.plot.right() - chip_w);
        let begins = chip_x.min(from_x);
        let ends = (chip_x + chip_w).max(to_x) + 6.0;
        let is_free = |taken: &Vec<(f64, f64)>| {
            taken
                .iter()
                .all(|(from, to)| ends <= *from || *to <= begins)
        };
        let Some(row) = rows.iter().position(is_free) else {
            continue;
        };
        rows[row].push((begins, ends));
        // The first row is the lowest.
        let bottom = plan.strip.map_or(plan.plot.y, |strip| strip.y) - BRACKET_ROW * row as f64;
        brackets.push(Bracket {
            number,
            seq: violation.at,
            at_us,
            promise: violation.promise,
            from_x,
            to_x,
            y: bottom - 2.0,
            chip: Rect {
                x: chip_x,
                y: bottom - 3.0 - CHIP,
                w: chip_w,
                h: CHIP,
            },
            text,
        });
    }
    sort_by_key(&mut brackets, |bracket| (0, bracket.number as u64));
    brackets
}
