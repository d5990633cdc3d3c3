//! How a text was read, in one line.

use replication::scenario::Scenario;

use crate::error::TextError;
use crate::plot::{Plot, settings};
use crate::syntax::{self, Setting, System, spelled_name, words};

/// "Leaderless, 3 copies: A, B, C. Settings: N 3, W 2, R 1, read repair. Clients: Ann. Keys: x."
pub(crate) fn of(text: &str, plot: &Plot, scenario: &Scenario) -> Result<String, TextError> {
    let listed =
        |names: &[String]| Vec::from_iter(names.iter().map(|name| spelled_name(name))).join(", ");
    let replicas = &scenario.names.nodes[..usize::from(scenario.structure.nodes)];
    let mut named = Vec::new();
    let system = match plot.system {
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
    let statements = syntax::statements(text)?;
    named.extend(settings::all(&statements).filter_map(|setting| in_words(&setting.it)));
    let summary = format!(
        "{system}, {}: {}. Settings: {}. Clients: {}. Keys: {}.",
        text::number::count(replicas.len() as u64, "copy", "copies"),
        listed(replicas),
        if named.is_empty() {
            "the defaults".to_owned()
        } else {
            named.join(", ")
        },
        listed(&plot.cast.clients),
        listed(&plot.cast.keys),
    );
    Ok(text::escape::line(&summary).into_owned())
}

/// `None` for N, W and R, which are taken from the scenario.
fn in_words(setting: &Setting) -> Option<String> {
    Some(match setting {
        Setting::Switch(switch) => switch.word[0].to_owned(),
        Setting::Preset(name) => format!("preset {}", name.it.to_lowercase()),
        Setting::WaitingFor(names) => format!(
            "waiting for {}",
            Vec::from_iter(names.iter().map(|name| &*name.it)).join(" and ")
        ),
        Setting::Field(pointer, value) => match words::NUMBERS.iter().find(|(_, of)| of == pointer)
        {
            Some((["n" | "w" | "r"], _)) => return None,
            Some((word, _)) => format!("{} {value}", word[0]),
            None => format!("{pointer} = {}", text::phrase::cut(&value.to_string(), 40)),
        },
    })
}
