//! Finds the preset that a text names, and checks that it is for the text's system.

use replication::scenario::presets::{Preset, presets, without_edition};
use text::suggestion::nearest;

use super::{SymbolTable, settings};
use crate::diagnostic::{Diagnostic, Span, quoted};
use crate::parse::{Ident, Setting, Spanned, Statement, System, print_name};

pub(super) fn named(word: &Ident) -> Result<Spanned<Preset>, Diagnostic> {
    let name = word.value.to_lowercase();
    let value = Preset::named(&name).map_err(|error| {
        let all = presets();
        let ids: Vec<&str> = all.iter().map(|preset| &*preset.id).collect();
        let given = quoted(&word.value);
        word.span.error(match nearest(&name, &ids) {
            _ if ids.contains(&without_edition(&name)) => error.message,
            Some(meant) => format!("{given} is not a preset. Did you mean “{meant}”?"),
            None => format!("{given} is not a preset. Allowed: {}", ids.join(", ")),
        })
    })?;
    Ok(Spanned {
        value,
        span: word.span,
    })
}

/// Rejects a preset of another system, with a correction. `declaration` is the system's keyword with its replicas.
pub(super) fn check_system(
    statements: &[Spanned<Statement>],
    system: System,
    symbols: &SymbolTable,
    declaration: Span,
) -> Result<(), Diagnostic> {
    let named = settings::all(statements)
        .filter_map(|setting| Some((setting, settings::preset_in(setting)?)));
    let Some((setting, Ok(preset))) = named
        .last()
        .map(|(setting, name)| (setting, Preset::named(&name)))
    else {
        return Ok(());
    };
    let needed = match &*preset.kind {
        "single_leader" => System::OneLeader,
        "multi_leader" => System::ManyLeaders,
        _ => System::Leaderless,
    };
    // `set` may go on to change whatever a chain does not allow.
    let is_chain_by_set = (system, needed) == (System::Chain, System::OneLeader)
        && matches!(setting.value, Setting::Field(..));
    if system == needed || is_chain_by_set {
        return Ok(());
    }
    let mut error = settings::unsupported_setting(&preset.id, system, &[needed], setting.span);
    // MySQL can have several leaders, so the author keeps them.
    if system == System::ManyLeaders && preset.id.starts_with("mysql") {
        let mut instead = "preset mysql-multi-primary";
        if !preset.id.starts_with("mysql-group-replication") {
            error.message += ". Two asynchronous sources have no preset: each keeps the last write to arrive. \
                Group Replication has “preset mysql-multi-primary”";
            instead = "last to arrive wins";
        }
        return Err(error.corrected(setting.span, instead.to_owned()));
    }
    // A sloppy quorum needs a replica that can stand in.
    let protocol = &preset.fields()["protocol"];
    let count_min = protocol["copies"].as_u64().unwrap_or(2) as usize
        + usize::from(protocol["quorum"] == "sloppy");
    Err(error.corrected(declaration, print_declaration(needed, symbols, count_min)))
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
    format!(
        "{} {}{separator}{}",
        system.keyword(),
        names[0],
        names[1..].join(", ")
    )
}
