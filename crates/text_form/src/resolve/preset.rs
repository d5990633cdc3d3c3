//! Checks that the preset of a text (the settings of a real system, such as MongoDB) is for its kind of replication.

use replication::scenario::presets::Preset;

use super::{SymbolTable, settings};
use crate::diagnostic::{Diagnostic, Span};
use crate::parse::{Setting, Spanned, Statement, System, print_name};

/// Rejects a preset for another kind of replication than `system`. The error has a correction: a span and its replacement.
/// `declaration` is the span of words such as "leaderless A, B, C".
pub(super) fn check_system(
    statements: &[Spanned<Statement>],
    system: System,
    symbols: &SymbolTable,
    declaration: Span,
) -> Result<(), Diagnostic> {
    let mentions = settings::all(statements)
        .filter_map(|setting| Some((setting, settings::preset_in(setting)?)));
    let last = mentions
        .last()
        .map(|(setting, name)| (setting, Preset::named(&name)));
    let Some((setting, Ok(preset))) = last else {
        return Ok(());
    };
    let preset_system = match &*preset.kind {
        "single_leader" => System::OneLeader,
        "multi_leader" => System::ManyLeaders,
        _ => System::Leaderless,
    };
    // A chain may name a single-leader preset with `set /preset`, since further `set` lines can change what a chain does not allow.
    let is_chain_by_set = (system, preset_system) == (System::Chain, System::OneLeader)
        && matches!(setting.value, Setting::Field(..));
    if system == preset_system || is_chain_by_set {
        return Ok(());
    }
    let mut error =
        settings::unsupported_setting(&preset.id, system, &[preset_system], setting.span);
    // MySQL can have several leaders, so this correction keeps the leaders and replaces the preset.
    if system == System::ManyLeaders && preset.id.starts_with("mysql") {
        let mut replacement = "preset mysql-multi-primary";
        if !preset.id.starts_with("mysql-group-replication") {
            error.message += ". Two asynchronous sources have no preset: each keeps the last write to arrive. \
                Group Replication has “preset mysql-multi-primary”";
            replacement = "last to arrive wins";
        }
        return Err(error.with_correction(setting.span, replacement.to_owned()));
    }
    // Otherwise the correction declares the preset's system.
    // A sloppy quorum needs one more replica, to stand in for one that is down.
    let protocol = &preset.fields()["protocol"];
    let stand_ins = usize::from(protocol["quorum"] == "sloppy");
    let count_min = protocol["copies"].as_u64().unwrap_or(2) as usize + stand_ins;
    Err(error.with_correction(
        declaration,
        print_declaration(preset_system, symbols, count_min),
    ))
}

/// Declares the text's replicas for another system, with more of them if there are fewer than `count_min`.
fn print_declaration(system: System, symbols: &SymbolTable, count_min: usize) -> String {
    let mut names = Vec::from_iter(symbols.replicas.iter().map(|name| print_name(name)));
    let letters = ('A'..='Z').map(String::from);
    let unused =
        letters.filter(|name| !symbols.replicas.contains(name) && !symbols.clients.contains(name));
    names.extend(unused.take(count_min.saturating_sub(names.len())));
    let separator = if system == System::OneLeader {
        " followers "
    } else {
        ", "
    };
    let (first, others) = (&names[0], names[1..].join(", "));
    format!("{} {}{separator}{}", system.keyword(), first, others)
}
