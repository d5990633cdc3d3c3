//! What is generated from the comparison: the page, and the list of measured presets.

use std::collections::BTreeMap;

use crate::comparison::{ComparedMetric, ComparisonTable, SEEDS};
use crate::figure::{self, MetricUnit, Samples};

pub fn page(tables: &[ComparisonTable]) -> String {
    let mut page = format!(
        "# Predicted and measured

<!-- Generated from crates/conformance/ by `cargo xtask conformance`, and by `cargo xtask fix`. -->

Each experiment is a scenario with a [preset](presets.md). The simulator ran it under {SEEDS} seeds. The same file was played against three
real nodes on one machine, with a proxy that delays each message between them. The servers had their default timeouts.
[You can repeat this](../your-cluster.md#check-the-presets).

{}

{}
",
        figure::rule(),
        summary(tables)
    );
    for tables in tables.chunk_by(|one, next| one.delay_ms == next.delay_ms) {
        page += &format!("\n## {} ms one way\n", tables[0].delay_ms);
        page.extend(tables.iter().map(section));
    }
    page
}

/// How many figures agree at each delay.
pub fn summary(tables: &[ComparisonTable]) -> String {
    let mut lines = vec![
        "| Delay | Numbers | Agree today | Agreed with what was written down before measuring |"
            .to_owned(),
        "|---|---|---|---|".to_owned(),
    ];
    for tables in tables.chunk_by(|one, next| one.delay_ms == next.delay_ms) {
        let rows = || tables.iter().flat_map(|table| &table.rows);
        let today = rows().filter(|row| row.agrees()).count();
        let before = rows().filter_map(|row| Some(row.measured.agree_with(row.written_down?)));
        let before = match before.clone().count() {
            0 => "nothing was written down".to_owned(),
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
    "# Generated from crates/conformance/measured.\n".to_owned() + &lines.collect::<String>()
}

fn section(table: &ComparisonTable) -> String {
    let ComparisonTable {
        delay_ms,
        system,
        server,
        cores,
        load,
        rows,
    } = table;
    let has_earlier = rows.iter().any(|row| row.written_down.is_some());
    let (head, line) = match has_earlier {
        true => (" Written down before |", "---|"),
        false => ("", ""),
    };
    let mut text = format!(
        "\n### {system} {server}, {delay_ms} ms\n\n\
         The machine had {cores} cores, and a load average of at most {load:.1}, which includes the start of the servers.\n\n\
         | Experiment | Preset |{head} Predicted | Measured | Agree? |\n|---|---|{line}---|---|---|\n"
    );
    for row in rows {
        let ComparedMetric {
            title,
            preset,
            measured,
            ..
        } = row;
        let earlier = match row.written_down {
            Some(value) if measured.agree_with(value) => {
                format!(" {} |", shown(measured.unit, value))
            }
            Some(value) => format!(" {} (a miss) |", shown(measured.unit, value)),
            None if has_earlier => " |".to_owned(),
            None => String::new(),
        };
        let verdict = match (row.agrees(), &row.reason) {
            (true, _) => "yes".to_owned(),
            (false, Some(reason)) => format!("**No.** {reason}"),
            (false, None) => "**No.**".to_owned(),
        };
        let (predicted, measured) = (shown(measured.unit, row.predicted), with_spread(measured));
        text +=
            &format!("| {title} | `{preset}` |{earlier} {predicted} | {measured} | {verdict} |\n");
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
                "{} of {count}",
                samples.sorted.iter().filter(|it| **it > 0.0).count()
            )
        }
        _ if count == 1 => "1 sample".to_owned(),
        _ if low == high => format!("{count} samples"),
        _ => format!("{low} to {high}, {count} samples"),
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
