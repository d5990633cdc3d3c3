//! Writes `docs/reference/figures.md` from the declarations of the figures.

use expect_test::expect_file;
use narration::quantity::{duration, listed};
use replication::survey::{BUDGETS_US, LATE_US, MOMENTS_US};

use crate::survey::figures::*;

const HEAD: &str = "# Survey metrics

<!-- Generated from crates/scene/src/survey/figures.rs. -->

`replicascope survey` and the web app's **Compare** report these metrics. If an event never occurred, its share is 0 and its
amounts, such as `lost_writes_typical`, are omitted. Runs that stop early at a limit are excluded.
";

const FIELDS: &str = "
## Before and after a failure

The table splits stale reads and latencies at the first fault: a crash, a pause, or a cut or slow link. The web app's chart
shows the period before it. In JSON and CSV, plain names cover whole runs, and the periods add `_before_fault` or
`_after_fault`: `stale_reads_before_fault`, `write_latency_after_fault_p50_us`.

Latencies after a fault cover only answered operations, so check the outages too. Under frequent writes, the newest write
grows old only during an outage. The table marks the affected rows \"mostly during outages\".

## The fields of a measurement

| Field | Meaning |
|---|---|
| `figure` | Metric name |
| `value` | Share from 0 to 1, microseconds, or count |
| `low`, `high` | 95 % confidence interval, if any. With too few samples, `high` is absent and the table says \"or more\" |
| `of` | Number of reads, operations or runs sampled |
| `after_us` | Bounds of the time since the write. In CSV, `after_from_us` and `after_to_us` |
| `seeds` | Up to three lowest seeds that reproduce it. The table shows the first |
| `region` | Region of a regional latency |
| `unsure` | `true` if no run broke the promise, but the real system can break it in a way that the model leaves out |
| `remarks` | Only in CSV: what the text says above its table about the preset, and about what these runs don't show |

CSV has one row per measurement, starting with `file` and `title`. JSON has one entry per scenario (abridged):

```json
{
  \"format\": \"replicascope survey\",
  \"version\": 1,
  \"surveys\": [
    {
      \"file\": \"scenarios/double-transfer.json\",
      \"figures\": [ { \"figure\": \"stale_reads\", \"value\": 0.514, \"low\": 0.504, \"high\": 0.524, \"of\": 10000, \"seeds\": [0, 1, 3] } ],
      \"counts\": {}
    }
  ]
}
```

Read `figures`, and ignore unknown names: releases may add more. `counts` holds integer counters for `merge`, and may
change in any release.

## Confidence intervals

Intervals are computed across runs, because events within a run are correlated: one slow link can make every read stale.
To narrow them, use more seeds rather than longer runs. A percentile's upper bound needs about five independent samples
above it, or about 5,000 in total for p99.9. No interval accounts for events too rare to occur in any run.
";

const OF_LATENCIES: &str = "Latencies are exact up to 255 µs, and within 0.4 % above that.

With clients in several regions, the table shows latencies per region, because the overall median may match no client.
JSON and CSV have both, with the prefix `region_` for regional metrics.";

fn row(figure: &Figure) -> String {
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
            vec![name.replace("{}", "…")],
            figure.label.replace("{}", "…"),
        ),
    };
    let unit = match figure.source {
        Source::Latency(_) => "µs",
        Source::Median(_) | Source::Worst(_) if figure.is_time() => "µs",
        Source::Median(_) | Source::Worst(_) => "count",
        _ => "share",
    };
    let names = match name {
        "" => "only in the table".to_owned(),
        _ => format!("`{}`", names.join("`, `")),
    };
    format!(
        "| {label} | {} | {unit} | {names} |\n",
        figure.meaning.trim()
    )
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
        ("Data loss and outages", FAILURES, ""),
        ("Failed operations", OPERATIONS, ""),
        ("Conflicts", CONFLICTS, ""),
        ("Runs that break a promise", PROMISES, ""),
    ] {
        text += &format!("\n## {title}\n\n");
        text += "| Label | Meaning | Unit | JSON/CSV name |\n|---|---|---|---|\n";
        text.extend(figures.iter().map(row));
        if !notes.is_empty() {
            text += &format!("\n{notes}\n");
        }
    }
    expect_file!["../../../../../docs/reference/figures.md"].assert_eq(&(text + FIELDS));
}
