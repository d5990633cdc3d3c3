//! A one-line summary of the declarations, from which an author can see how the text was understood.

use replication::scenario::Scenario;

use crate::diagnostic::Diagnostic;
use crate::parse::{self, Setting, System, canonical, keywords, print_name};
use crate::resolve::{Program, settings};

/// Returns a line such as "Leaderless, 3 copies: A, B, C. Settings: N 3, W 2, R 1, read repair. Clients: Ann. Keys: x."
pub(crate) fn summarize(
    text: &str,
    program: &Program,
    scenario: &Scenario,
) -> Result<String, Diagnostic> {
    let print_names =
        |names: &[String]| Vec::from_iter(names.iter().map(|name| print_name(name))).join(", ");
    let replicas = &scenario.names.nodes[..usize::from(scenario.structure.nodes)];
    let mut descriptions = Vec::new();
    let system = match program.system {
        System::OneLeader => "One leader",
        System::Chain => "Chain",
        System::ManyLeaders => "Many leaders",
        System::Leaderless => {
            let n = scenario.structure.copies;
            let (w, r) = (scenario.settings.w, scenario.settings.r);
            descriptions.push(format!("N {n}, W {w}, R {r}"));
            "Leaderless"
        }
    };
    let statements = parse::statements(text)?;
    descriptions.extend(settings::all(&statements).filter_map(|setting| describe(&setting.value)));
    let summary = format!(
        "{system}, {}: {}. Settings: {}. Clients: {}. Keys: {}.",
        text::number::count(replicas.len() as u64, "copy", "copies"),
        print_names(replicas),
        if descriptions.is_empty() {
            "the defaults".to_owned()
        } else {
            descriptions.join(", ")
        },
        print_names(&program.symbols.clients),
        print_names(&program.symbols.keys),
    );
    Ok(text::escape::line(&summary).into_owned())
}

/// Describes a setting. Returns `None` for N, W and R, which are taken from the scenario.
fn describe(setting: &Setting) -> Option<String> {
    Some(match setting {
        Setting::Switch(switch) => switch.name().to_owned(),
        Setting::Preset(name) => format!("preset {}", name.value.to_lowercase()),
        Setting::WaitingFor(names) => format!(
            "waiting for {}",
            Vec::from_iter(names.iter().map(|name| &*name.value)).join(" and ")
        ),
        Setting::Field(pointer, value) => {
            match keywords::NUMERIC_SETTINGS
                .iter()
                .find(|(_, field)| field == pointer)
            {
                Some((["n" | "w" | "r"], _)) => return None,
                Some((keyword, _)) => format!("{} {value}", canonical(keyword)),
                None => format!(
                    "{pointer} = {}",
                    text::phrase::shorten(&value.to_string(), 40)
                ),
            }
        }
    })
}
