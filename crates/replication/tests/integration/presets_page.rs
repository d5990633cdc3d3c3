//! Fills in the tables of presets in `docs/real-systems.md`. The rest of that page is not generated.

use expect_test::expect_file;
use replication::scenario::presets::{Preset, presets};

use crate::documentation::root;

#[test]
fn the_page_of_real_systems_has_a_row_for_each_preset() {
    let path = root().join("docs/real-systems.md");
    let mut page = std::fs::read_to_string(&path).expect("the page");
    for preset in presets() {
        let start = format!("| `{}` |", preset.id);
        let rows = Vec::from_iter(page.lines().filter(|line| line.starts_with(&start)));
        let [old] = rows[..] else {
            panic!("docs/real-systems.md needs exactly one line that begins with: {start}");
        };
        page = page.replace(old, &row(&preset));
    }
    expect_file![path].assert_eq(&page);
}

fn row(preset: &Preset) -> String {
    let Preset { id, name, link, .. } = preset;
    let server = preset.measured_against().unwrap_or("not measured");
    format!("| `{id}` | [{name}]({link}) | {server} |")
}
