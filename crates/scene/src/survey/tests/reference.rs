//! Writes `docs/reference/figures.md` from the declarations of the figures.

use expect_test::expect_file;
use narration::quantity::{duration, listed};
use replication::survey::{BUDGETS_US, LATE_US, MOMENTS_US};

use crate::survey::figures::*;

const HEAD: &str = "# Survey metrics

<!-- Generated from crates/scene/src/survey/figures.rs. -->

`replicascope survey` and the web app's **Compare** report these metrics. Names that end in `_us` are in microseconds, numbers of lost writes
are counts, and all others are shares from 0 to 1. If an event never occurred, its share is 0 and its amounts are omitted.
";

const FIELDS: &str = "
## Before and after a failure

The table splits stale reads and latencies at the first crash, pause, or cut or slow link. The web app's chart
shows the period before it. In JSON and CSV, plain names cover whole runs, and the periods add `_before_fault` or
`_after_fault`: `stale_reads_before_fault`, `write_latency_after_fault_p50_us`.

Latencies after a fault cover only answered operations, so check the outages too. Under frequent writes, the newest write
grows old only during an outage, so the table marks such rows \"mostly during outages\".

## The fields of a measurement

CSV has one row per measurement, starting with `file` and `title`. JSON has `format`, `version` and `surveys`, in which each scenario has
its `file` and its measurements, `figures`. Ignore unknown names, and `counts`, which is only for `merge`.

| Field | Meaning |
|---|---|
| `figure`, `value` | The metric's name and value |
| `low`, `high` | 95 % confidence interval, if any. With too few samples, `high` is absent and the table says \"or more\" |
| `of` | Number of reads, operations or runs sampled |
| `after_us` | Bounds of the time since the write. In CSV, `after_from_us` and `after_to_us` |
| `seeds` | Up to three lowest seeds that reproduce it |
| `region` | Region of a regional latency |
| `unsure` | `true` if no run broke the promise, but the real system can |
| `remarks` | Only in CSV: the notes above the text's table |

## Confidence intervals

Intervals are computed across runs, because events within a run are correlated. To narrow them, use more seeds rather than longer runs.
The upper bound of p99.9 needs about 5,000 independent samples. No interval accounts for events too rare to occur in any run.
";

const OF_LATENCIES: &str = "Latencies are accurate to 0.4 %. With clients in several regions, the table shows them per region.
JSON and CSV have both, with the prefix `region_` for regional metrics.";

const OF_FAILURES: &str = "Where a row has two names, the second is the maximum.";

/// The row of a figure, or of a median and its maximum.
fn row(figures: &[Figure]) -> String {
    let figure = &figures[0];
    let name = figure.name;
    let (names, label) = match figure.source {
        Source::Curve(_) => (vec![name.to_owned()], format!("{}, after …", figure.label)),
        Source::Ages => {
            let names = BUDGETS_US.map(|us| name.replace("{}", &(us / 1000).to_string()));
            (names.into(), figure.label.replace("{}", "…"))
        }
        Source::Latency(_) => {
            let names = PERCENTILES.map(|(rank, ..)| format!("{name}_{rank}_us"));
            (names.into(), format!("{}, median, …", figure.label))
        }
        _ => (
            Vec::from_iter(figures.iter().map(|it| it.name.replace("{}", "…"))),
            figure.label.replace("{}", "…"),
        ),
    };
    let label = label.trim_end_matches(": median");
    let names = match name {
        "" => "only in the table".to_owned(),
        _ => format!("`{}`", names.join("`, `")),
    };
    format!("| {label} | {} | {names} |\n", figure.meaning.trim())
}

#[test]
fn the_reference_has_each_figure() {
    let of_reads = format!(
        "Time since a write has ten buckets per decade (100, 125, 160, 200 ms, …). JSON and CSV \
         have all buckets. The table shows those at {}, and the stalest bucket from {} up.",
        listed(&MOMENTS_US.map(duration)),
        duration(LATE_US)
    );
    let mut text = HEAD.to_owned();
    for (title, figures, notes) in [
        ("Stale reads", &READS[..], &*of_reads),
        ("Latency", LATENCIES, OF_LATENCIES),
        ("Data loss and outages", FAILURES, OF_FAILURES),
        ("Failed operations", OPERATIONS, ""),
        ("Conflicts", CONFLICTS, ""),
        ("Runs that break a promise", PROMISES, ""),
    ] {
        text += &format!("\n## {title}\n\n");
        text += "| Label | Meaning | JSON/CSV name |\n|---|---|---|\n";
        let rows = figures.chunk_by(|_, next| next.meaning.trim() == "Maximum.");
        text.extend(rows.map(row));
        if !notes.is_empty() {
            text += &format!("\n{notes}\n");
        }
    }
    expect_file!["../../../../../docs/reference/figures.md"].assert_eq(&(text + FIELDS));
}
