//! What builds of the releases have made: see `corpus/README.md`.

use std::fs;

use serde_json::Value as Json;

/// One thing that a release has made.
pub struct Published {
    /// The release, as `1.0.0`.
    pub version: String,
    /// The edition of its presets.
    pub edition: u32,
    fields: Json,
}

impl Published {
    /// All of one kind, from all releases.
    ///
    /// # Panics
    /// If there are none, or a file can't be read.
    pub fn all(kind: &str) -> Vec<Published> {
        let mut all = Vec::new();
        for file in crate::files(concat!(env!("CARGO_MANIFEST_DIR"), "/corpus")) {
            let text = fs::read_to_string(file).expect("a text");
            let mut lines = text.lines().map(|line| line.parse::<Json>().expect("JSON"));
            let release = lines.next().expect("a first line");
            assert_eq!(release["format"], 1);
            all.extend(
                lines
                    .filter(|line| line["kind"] == kind)
                    .map(|fields| Published {
                        version: release["version"].as_str().expect("a version").to_owned(),
                        edition: release["edition"].as_u64().expect("an edition") as u32,
                        fields,
                    }),
            );
        }
        assert!(!all.is_empty(), "the corpus has no {kind}");
        all.sort_by(|one, other| one.version.cmp(&other.version));
        all
    }

    /// One of its fields.
    ///
    /// # Panics
    /// If it has no such field.
    pub fn field(&self, name: &str) -> &str {
        self.fields[name].as_str().expect(name)
    }

    /// Compares a run with the one whose fingerprint is in this field.
    ///
    /// # Panics
    /// If they differ, unless `corrected.txt` has both fingerprints on one line.
    #[track_caller]
    pub fn assert_run(&self, field: &str, fingerprint: &str) {
        let released = self.field(field);
        let correction = format!("{released} {fingerprint}");
        let is_corrected = || {
            include_str!("../corrected.txt")
                .lines()
                .any(|line| line.starts_with(&correction))
        };
        assert!(
            released == fingerprint || is_corrected(),
            "only a wrong run may change: {correction} {}",
            self.label()
        );
    }

    /// Its release and its name.
    pub fn label(&self) -> String {
        format!("{} {}", self.version, self.field("name"))
    }
}

/// Compares a text with what a release gave. Unlike a snapshot, `cargo xtask fix` can't make this pass.
///
/// # Panics
/// At the first line that differs.
#[track_caller]
pub fn assert_released(now: &str, released: &str) {
    for (number, (now, released)) in (1..).zip(now.lines().zip(released.lines())) {
        assert_eq!(now, released, "line {number} differs from the release");
    }
    assert_eq!(now.len(), released.len(), "lines were added or removed");
}
