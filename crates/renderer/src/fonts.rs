//! Text layout for exported pictures: with the bundled fonts, and with the system's fonts as a fallback for other scripts.
//!
//! The system's fonts are read only if a text needs them. So other pictures are the same on every machine.

use std::collections::BTreeSet;
use std::sync::Arc;

use resvg::usvg::fontdb::{Database, FaceInfo, Source, Style};
use resvg::usvg::{Group, Node, Options, Tree};

/// The `font-family` of all text. The families after the first are for other programs that open an SVG.
pub const SANS: &str = "Inter, 'DejaVu Sans', Verdana, Arial, sans-serif";

/// `fonts/subset.sh` makes these. DejaVu is the fallback for symbols that Inter lacks, such as ✔ and ≡.
const BUNDLED: [&[u8]; 4] = [
    include_bytes!("../fonts/Inter-Regular.ttf"),
    include_bytes!("../fonts/Inter-Bold.ttf"),
    include_bytes!("../fonts/DejaVuSansMono.ttf"),
    include_bytes!("../fonts/DejaVuSansMono-Bold.ttf"),
];

/// The fonts that are loaded so far.
pub struct Fonts {
    options: Options<'static>,
    /// The system's fonts, once a character has needed them.
    system: Option<Database>,
    /// The characters for which a fallback font was searched.
    searched: BTreeSet<char>,
    /// The characters that no font has.
    missing: BTreeSet<char>,
}

impl Fonts {
    pub fn new() -> Fonts {
        let mut options = Options::default();
        for font in BUNDLED {
            let source = Source::Binary(Arc::new(font));
            options.fontdb_mut().load_font_source(source);
        }
        Fonts {
            options,
            system: None,
            searched: BTreeSet::new(),
            missing: BTreeSet::new(),
        }
    }

    pub fn missing_characters(&self) -> impl Iterator<Item = char> {
        self.missing.iter().copied()
    }

    /// Parses an SVG and lays out its text. If characters lack a glyph, it loads fallback fonts and tries again.
    pub fn lay_out(&mut self, svg: &str) -> Result<Tree, String> {
        loop {
            let tree = Tree::from_str(svg, &self.options).map_err(|error| error.to_string())?;
            let mut missing = BTreeSet::new();
            collect_missing(tree.root(), &mut missing);
            let font_count = self.options.fontdb.len();
            for character in &missing {
                self.load_fallback(*character);
            }
            if self.options.fontdb.len() == font_count {
                self.missing.append(&mut missing);
                return Ok(tree);
            }
        }
    }

    /// Loads the plainest system font that has a character, unless a loaded font has it.
    fn load_fallback(&mut self, character: char) {
        let loaded = &self.options.fontdb;
        let is_first_search = self.searched.insert(character);
        if !is_first_search
            || loaded
                .faces()
                .any(|face| has_glyph(loaded, face, character))
        {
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
        let candidates = real.filter(|face| has_glyph(system, face, character));
        let plainest = candidates.min_by_key(|face| {
            let name = &face.post_script_name;
            let regular_weight = 400;
            let weight_difference = face.weight.0.abs_diff(regular_weight);
            // Prefer upright, then regular weight, then sans-serif, then proportional.
            (
                face.style != Style::Normal,
                weight_difference,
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
fn has_glyph(fonts: &Database, face: &FaceInfo, character: char) -> bool {
    let found = fonts.with_face_data(face.id, |data, index| {
        let face = ttf_parser::Face::parse(data, index).ok()?;
        face.glyph_bounding_box(face.glyph_index(character)?)
    });
    found.flatten().is_some()
}

/// Collects the characters that got glyph 0, the box that stands for a missing one.
fn collect_missing(group: &Group, missing: &mut BTreeSet<char>) {
    for node in group.children() {
        match node {
            Node::Group(group) => collect_missing(group, missing),
            Node::Text(text) => {
                let glyphs = text
                    .layouted()
                    .iter()
                    .flat_map(|span| &span.positioned_glyphs);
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
            .filter(|path| !path.ends_with("tests.rs"))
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
            fonts.load_fallback('a');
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
            let signs = all.iter().filter(|c| !c.is_whitespace());
            let missing: String = signs.filter(|c| !has_glyph(&fonts, face, **c)).collect();
            assert_eq!(missing, "", "{}", face.post_script_name);
        }
    }
}
