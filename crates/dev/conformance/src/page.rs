//! What is generated from the comparison: the page, the full results, and the list of measured presets.

use std::collections::BTreeMap;

use crate::comparison::{ComparedMetric, ComparisonTable, SEEDS};
use crate::figure::{self, MetricUnit, Samples};
use crate::files::{AdviceTrials, MEASURED, RESULTS};

pub fn page(tables: &[ComparisonTable], advice: &AdviceTrials) -> String {
    let fullest = tables
        .chunk_by(|one, next| one.delay_ms == next.delay_ms)
        .max_by_key(|tables| tables.iter().map(|it| it.rows.len()).sum::<usize>())
        .unwrap_or_default();
    let (delay_ms, cores) = fullest.first().map_or((0, 0), |it| (it.delay_ms, it.cores));
    let (rule, summary) = (figure::rule(), summary(tables));
    let mut page = format!(
        "# Predicted and measured

<!-- Generated from crates/dev/conformance/ by `cargo xtask conformance`, and by `cargo xtask fix`. -->

## Method

Each experiment is a scenario with a [preset](../real-systems.md). The simulator runs it with {SEEDS} seeds. The same file then runs against three
real nodes with default timeouts, on one machine, behind a proxy that adds a one-way delay. Crashes are `kill -9`.
To repeat the measurements, see [Check the presets](../your-cluster.md#check-the-presets).

{rule}

{summary}

The tables show the delay with the most metrics, {delay_ms} ms, measured on {cores} cores shared by several clusters. A row uses its table's preset, unless it names another. A **bold** prediction is a
[miss](#misses). \"Stale reads after 50 ms\" is the share of reads, at any node, that miss the client's own write of 50 ms earlier.
Yes/no results that agree are only counted. Every result at every delay, with its server version, is in `{RESULTS}`,
and the raw logs are in `{MEASURED}`.
"
    );
    page.extend(fullest.iter().map(section));
    page + &misses(tables) + &advised_settings(advice)
}

/// Every metric at every delay, as tab-separated values.
pub fn results(tables: &[ComparisonTable]) -> String {
    let mut text = String::from(
        "delay_ms\tsystem\tserver\tcores\tload\tmetric\tpreset\trecorded_prediction\tpredicted\tmeasured\tagrees\n",
    );
    for table in tables {
        for row in &table.rows {
            let unit = row.measured.unit;
            let recorded = row.written_down.map(|value| shown(unit, value));
            let cells = [
                table.delay_ms.to_string(),
                table.system.to_owned(),
                table.server.clone(),
                table.cores.to_string(),
                format!("{:.1}", table.load),
                row.title.clone(),
                row.preset.clone(),
                recorded.unwrap_or_default(),
                shown(unit, row.predicted),
                with_spread(&row.measured),
                row.agrees().to_string(),
            ];
            text += &cells.join("\t");
            text.push('\n');
        }
    }
    text
}

/// How many figures agree at each delay.
pub fn summary(tables: &[ComparisonTable]) -> String {
    let mut lines = vec![
        "| Delay | Metrics | Current model agrees | Predictions recorded before measuring that agreed |"
            .to_owned(),
        "|---|---|---|---|".to_owned(),
    ];
    for tables in tables.chunk_by(|one, next| one.delay_ms == next.delay_ms) {
        let rows = || tables.iter().flat_map(|table| &table.rows);
        let today = rows().filter(|row| row.agrees()).count();
        let before = rows().filter_map(|row| Some(row.measured.agree_with(row.written_down?)));
        let before = match before.clone().count() {
            0 => "none recorded".to_owned(),
            all => format!("{} of {all}", before.filter(|agrees| *agrees).count()),
        };
        let (delay_ms, all) = (tables[0].delay_ms, rows().count());
        lines.push(format!("| {delay_ms} ms | {all} | {today} | {before} |"));
    }
    lines.join("\n")
}

/// A line for each preset that was measured: its id, and the server.
pub fn measured_presets(tables: &[ComparisonTable]) -> String {
    let mut servers = BTreeMap::new();
    for table in tables {
        for row in table.rows.iter().filter(|it| it.measured.value().is_some()) {
            servers.insert(&row.preset, format!("{} {}", table.system, table.server));
        }
    }
    let lines = servers
        .iter()
        .map(|(id, server)| format!("{id} {server}\n"));
    "# Generated from crates/dev/conformance/measured.\n".to_owned() + &lines.collect::<String>()
}

/// The results of one system. A row names its preset only if that differs from the first row's.
fn section(table: &ComparisonTable) -> String {
    let (counted, listed): (Vec<_>, Vec<_>) = table
        .rows
        .iter()
        .partition(|row| matches!(row.measured.unit, MetricUnit::Verdict) && row.agrees());
    let usual = listed.first().map_or("", |row| &row.preset);
    let mut text = format!(
        "\n## {} {}\n\n| Metric (`{usual}`) | Predicted | Measured |\n|---|---|---|\n",
        table.system, table.server
    );
    for row in listed {
        let ComparedMetric { title, preset, .. } = row;
        let other = (preset != usual).then(|| format!(" (`{preset}`)"));
        let other = other.unwrap_or_default();
        let bold = if row.agrees() { "" } else { "**" };
        let predicted = shown(row.measured.unit, row.predicted);
        let measured = with_spread(&row.measured);
        text += &format!("| {title}{other} | {bold}{predicted}{bold} | {measured} |\n");
    }
    match counted.len() {
        0 => text,
        1 => text + "\nOne yes/no result agrees.\n",
        count => text + &format!("\n{count} yes/no results agree.\n"),
    }
}

/// The misses at all delays, grouped by system and reason.
fn misses(tables: &[ComparisonTable]) -> String {
    let mut groups = BTreeMap::new();
    for table in tables {
        for row in table.rows.iter().filter(|row| !row.agrees()) {
            let reason = row.reason.as_deref().unwrap_or("Not yet explained.");
            let (titles, delays): &mut (Vec<&str>, Vec<String>) =
                groups.entry((table.system, reason)).or_default();
            if !titles.contains(&row.title.as_str()) {
                titles.push(row.title.as_str());
            }
            delays.push(table.delay_ms.to_string());
        }
    }
    let mut text = String::from(
        "\n## Misses\n\n| System | Metrics | Delays (ms) | Reason |\n|---|---|---|---|\n",
    );
    for ((system, reason), (titles, mut delays)) in groups {
        delays.dedup();
        let (titles, delays) = (titles.join("; "), delays.join(", "));
        text += &format!("| {system} | {titles} | {delays} | {reason} |\n");
    }
    text
}

/// The trials of the advice, counted by what they omit and by their outcome.
fn advised_settings(advice: &AdviceTrials) -> String {
    let mut text = format!(
        "
## Advised settings

`cargo xtask conformance --advice` applies each `synchronous_standby_names` that [`replicascope fixes`](fixes.md) prints to three
servers of PostgreSQL {}. It commits, promotes a standby, lets the old primary follow it, and commits again. A commit hangs if it has no answer after 5 s.

| Setting | Trials | Before the failover | After it |
|---|---|---|---|
",
        advice.server
    );
    let mut counts = BTreeMap::new();
    for trial in &advice.trials {
        let outcome = [trial.commits_before, trial.commits_after]
            .map(|commits| if commits { "commits" } else { "hangs" });
        *counts.entry((&trial.omitted, outcome)).or_insert(0) += 1;
    }
    for ((omitted, [before, after]), count) in counts {
        let setting = omitted.as_ref().map(|it| format!("Without {it}"));
        let setting = setting.as_deref().unwrap_or("As advised");
        text += &format!("| {setting} | {count} | {before} | {after} |\n");
    }
    text
}

fn with_spread(samples: &Samples) -> String {
    let (unit, count) = (samples.unit, samples.sorted.len());
    let value = shown(unit, samples.value());
    let Some((low, high)) = samples.spread() else {
        return value;
    };
    let (low, high) = (shown(unit, Some(low)), shown(unit, Some(high)));
    let brackets = match unit {
        MetricUnit::Percent | MetricUnit::Verdict => {
            format!(
                "{}/{count}",
                samples.sorted.iter().filter(|it| **it > 0.0).count()
            )
        }
        _ if low == high => format!("n={count}"),
        _ => format!("{low}–{high}, n={count}"),
    };
    format!("{value} ({brackets})")
}

fn shown(unit: MetricUnit, value: Option<f64>) -> String {
    let Some(value) = value else {
        return "nothing".to_owned();
    };
    match unit {
        MetricUnit::Ms if value >= 999.5 => format!("{:.1} s", value / 1000.0),
        MetricUnit::Ms => format!("{value:.0} ms"),
        MetricUnit::Writes => value.to_string(),
        MetricUnit::Percent => format!("{value:.0} %"),
        MetricUnit::Verdict if value > 0.0 => "yes".to_owned(),
        MetricUnit::Verdict => "no".to_owned(),
    }
}
