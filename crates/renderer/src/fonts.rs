//! The fonts that pictures bring, and those of the system for other scripts.
//!
//! The system's fonts are read only if a text needs them. So other pictures are the same on every machine.

use std::collections::BTreeSet;
use std::sync::Arc;

use resvg::usvg::fontdb::{Database, FaceInfo, Source, Style};
use resvg::usvg::{Group, Node, Options, Tree};

/// The families of texts. Those after the first are for other programs that open an SVG.
pub const SANS: &str = "Inter, 'DejaVu Sans', Verdana, Arial, sans-serif";

/// `fonts/subset.sh` makes them. DejaVu is the fallback for signs that Inter lacks, such as ✔ and ≡.
const BROUGHT: [&[u8]; 4] = [
    include_bytes!("../fonts/Inter-Regular.ttf"),
    include_bytes!("../fonts/Inter-Bold.ttf"),
    include_bytes!("../fonts/DejaVuSansMono.ttf"),
    include_bytes!("../fonts/DejaVuSansMono-Bold.ttf"),
];

pub struct Fonts {
    options: Options<'static>,
    system: Option<Database>,
    /// The characters for which a font of the system was sought.
    sought: BTreeSet<char>,
    missing: BTreeSet<char>,
}

impl Fonts {
    pub fn new() -> Fonts {
        let mut options = Options::default();
        for font in BROUGHT {
            let source = Source::Binary(Arc::new(font));
            options.fontdb_mut().load_font_source(source);
        }
        Fonts {
            options,
            system: None,
            sought: BTreeSet::new(),
            missing: BTreeSet::new(),
        }
    }

    pub fn missing(&self) -> impl Iterator<Item = char> {
        self.missing.iter().copied()
    }

    /// Reads an SVG, and finds the glyphs of its texts.
    pub fn lay_out(&mut self, svg: &str) -> Result<Tree, String> {
        loop {
            let tree = Tree::from_str(svg, &self.options).map_err(|error| error.to_string())?;
            let mut missing = BTreeSet::new();
            find_boxes(tree.root(), &mut missing);
            let fonts = self.options.fontdb.len();
            for character in &missing {
                self.seek(*character);
            }
            if self.options.fontdb.len() == fonts {
                self.missing.append(&mut missing);
                return Ok(tree);
            }
        }
    }

    /// Adds a font of the system that has a character, unless one of ours has it.
    fn seek(&mut self, character: char) {
        let ours = &self.options.fontdb;
        if !self.sought.insert(character) || ours.faces().any(|face| has(ours, face, character)) {
            return;
        }
        let system = self.system.get_or_insert_with(|| {
            let mut system = Database::new();
            system.load_system_fonts();
            system
        });
        // This font of macOS has a box for every character. It would hide both a real glyph and the lack of one.
        let is_real = |face: &&FaceInfo| !face.post_script_name.contains("LastResort");
        let real = system.faces().filter(is_real);
        let fitting = real.filter(|face| has(system, face, character));
        let plainest = fitting.min_by_key(|face| {
            let name = &face.post_script_name;
            let boldness = face.weight.0.abs_diff(400);
            (
                face.style != Style::Normal,
                boldness,
                !name.contains("Sans"),
                face.monospaced,
                name,
            )
        });
        if let Some(face) = plainest {
            self.options.fontdb_mut().push_face_info(face.clone());
        }
    }
}

/// Whether a font has the outline of a character. Fonts of emoji may have only small images, which are not painted.
fn has(fonts: &Database, face: &FaceInfo, character: char) -> bool {
    let found = fonts.with_face_data(face.id, |data, index| {
        let face = ttf_parser::Face::parse(data, index).ok()?;
        face.glyph_bounding_box(face.glyph_index(character)?)
    });
    found.flatten().is_some()
}

/// Collects the characters that have no glyph.
fn find_boxes(group: &Group, missing: &mut BTreeSet<char>) {
    for node in group.children() {
        match node {
            Node::Group(group) => find_boxes(group, missing),
            Node::Text(text) => {
                let glyphs = text.layouted().iter().flat_map(|it| &it.positioned_glyphs);
                let boxes = glyphs.filter(|glyph| glyph.id.0 == 0);
                missing.extend(boxes.flat_map(|glyph| glyph.text.chars()));
            }
            Node::Path(_) | Node::Image(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::path::Path;

    use super::*;

    /// The characters of all files in a folder, without those of tests and comments.
    fn characters(folder: &Path, all: &mut BTreeSet<char>) {
        for path in test_support::files(folder)
            .iter()
            .filter(|it| !it.ends_with("tests.rs"))
        {
            let text = fs::read_to_string(path).unwrap();
            let lines = text.lines().take_while(|line| *line != "mod tests {");
            let lines =
                lines.filter(|line| !line.trim_start().starts_with("//") && line.contains('"'));
            all.extend(lines.flat_map(str::chars));
        }
    }

    #[test]
    fn a_font_of_last_resort_is_not_taken() {
        for (name, taken) in [("Other", 1), ("LastResort", 0)] {
            let mut face = Fonts::new().options.fontdb.faces().next().unwrap().clone();
            face.post_script_name = name.to_owned();
            let mut system = Database::new();
            system.push_face_info(face);
            let mut fonts = Fonts {
                options: Options::default(),
                system: Some(system),
                ..Fonts::new()
            };
            fonts.seek('a');
            assert_eq!(fonts.options.fontdb.len(), taken, "{name}");
        }
    }

    #[test]
    fn each_font_has_every_sign_that_the_scene_and_the_stories_draw() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        let mut all = BTreeSet::new();
        for folder in ["stage", "traffic", "diagram", "shapes"] {
            characters(&root.join("crates/scene/src").join(folder), &mut all);
        }
        characters(&root.join("crates/narration/src"), &mut all);
        characters(&root.join("crates/replication/src/promise"), &mut all);
        characters(&root.join("scenarios"), &mut all);
        assert!(all.contains(&'✓'));
        let fonts = Fonts::new().options.fontdb;
        for face in fonts.faces() {
            let signs = all.iter().filter(|it| !it.is_whitespace());
            let missing: String = signs.filter(|it| !has(&fonts, face, **it)).collect();
            assert_eq!(missing, "", "{}", face.post_script_name);
        }
    }
}
