//! `replicascope man` and `replicascope completions`. Both are generated from the clap definition of the commands.

use clap::builder::PossibleValuesParser;
use clap_complete::Shell;
use clap_mangen::Man;

use crate::arguments::definition;
use crate::commands::presets;
use crate::input::stories;

pub fn completions(shell: Shell) -> String {
    // Makes the shell offer these names for a command's argument `name`.
    let offer = |names: PossibleValuesParser| {
        |command: clap::Command| command.mut_arg("name", |name| name.value_parser(names))
    };
    let mut root = definition()
        .mut_subcommand("stories", offer(stories::names().into()))
        .mut_subcommand("presets", offer(presets::names().into()));
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut root, "replicascope", &mut script);
    String::from_utf8_lossy(&script).into_owned()
}

/// One page in roff, with a section for each command.
pub fn man() -> String {
    let mut root = definition().disable_help_subcommand(true);
    root.build();
    let mut page = render(
        &root,
        &[
            Man::render_title,
            Man::render_name_section,
            Man::render_synopsis_section,
            Man::render_description_section,
            Man::render_options_section,
        ],
    );
    page += &render(&root, &[Man::render_extra_section]).replace(".SH EXTRA", ".SH NOTES");
    for command in root.get_subcommands() {
        let parts = [
            Man::render_synopsis_section,
            Man::render_description_section,
            Man::render_options_section,
        ];
        page += &format!(".SH REPLICASCOPE {}\n", command.get_name().to_uppercase());
        // In roff, `.SH` begins a section and `.SS` a subsection.
        page += &render(command, &parts).replace("\n.SH ", "\n.SS ");
    }
    page
}

type Section = fn(&Man, &mut dyn std::io::Write) -> std::io::Result<()>;

fn render(command: &clap::Command, sections: &[Section]) -> String {
    let (man, mut roff) = (Man::new(command.clone()), Vec::new());
    for section in sections {
        section(&man, &mut roff).expect("a vector takes all that is written");
    }
    String::from_utf8_lossy(&roff).into_owned()
}
