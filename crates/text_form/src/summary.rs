//! A one-line summary of the declarations, from which an author can see how the text was understood.

use replication::scenario::Scenario;

use crate::diagnostic::Diagnostic;
use crate::parse::{self, Setting, System, keywords, print_name};
use crate::resolve::{Program, settings};

/// "Leaderless, 3 copies: A, B, C. Settings: N 3, W 2, R 1, read repair. Clients: Ann. Keys: x."
pub(crate) fn summarize(
    text: &str,
    program: &Program,
    scenario: &Scenario,
) -> Result<String, Diagnostic> {
    let print_names =
        |names: &[String]| Vec::from_iter(names.iter().map(|name| print_name(name))).join(", ");
    let replicas = &scenario.names.nodes[..usize::from(scenario.structure.nodes)];
    let mut named = Vec::new();
    let system = match program.system {
        System::OneLeader => "One leader",
        System::Chain => "Chain",
        System::ManyLeaders => "Many leaders",
        System::Leaderless => {
            let (n, w, r) = (
                scenario.structure.copies,
                scenario.settings.w,
                scenario.settings.r,
            );
            named.push(format!("N {n}, W {w}, R {r}"));
            "Leaderless"
        }
    };
    let statements = parse::statements(text)?;
    named.extend(settings::all(&statements).filter_map(|setting| describe(&setting.value)));
    let summary = format!(
        "{system}, {}: {}. Settings: {}. Clients: {}. Keys: {}.",
        text::number::count(replicas.len() as u64, "copy", "copies"),
        print_names(replicas),
        if named.is_empty() {
            "the defaults".to_owned()
        } else {
            named.join(", ")
        },
        print_names(&program.symbols.clients),
        print_names(&program.symbols.keys),
    );
    Ok(text::escape::line(&summary).into_owned())
}

/// `None` for N, W and R, which are taken from the scenario.
fn describe(setting: &Setting) -> Option<String> {
    Some(match setting {
        Setting::Switch(switch) => switch.spellings[0].to_owned(),
        Setting::Preset(name) => format!("preset {}", name.value.to_lowercase()),
        Setting::WaitingFor(names) => format!(
            "waiting for {}",
            Vec::from_iter(names.iter().map(|name| &*name.value)).join(" and ")
        ),
        Setting::Field(pointer, value) => {
            match keywords::NUMBERS.iter().find(|(_, of)| of == pointer) {
                Some((["n" | "w" | "r"], _)) => return None,
                Some((word, _)) => format!("{} {value}", word[0]),
                None => format!("{pointer} = {}", text::phrase::cut(&value.to_string(), 40)),
            }
        }
    })
}
