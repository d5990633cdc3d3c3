//! Which further seeds the step `swarm` tries. Each change gets other ones, and each checkout of the same code gets the same.

use std::fs;
use std::path::Path;

use flate2::Crc;

use crate::site;

/// A checksum of the Rust sources in these folders.
///
/// # Errors
/// If they can't be read.
pub fn number(root: &Path, folders: &[&str]) -> Result<u32, String> {
    let mut checksum = Crc::new();
    for folder in folders.iter().map(|folder| root.join(folder)) {
        let files = site::files_of(&folder)?;
        for name in files.iter().filter(|name| site::is_rust_source(name)) {
            let source = fs::read_to_string(folder.join(name))
                .map_err(|error| format!("{name}: {error}"))?;
            // On Windows, git may change the ends of lines.
            source
                .split('\r')
                .for_each(|part| checksum.update(part.as_bytes()));
        }
    }
    Ok(checksum.sum())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_number_follows_from_the_code_alone() {
        let root = std::env::temp_dir().join(format!("replicascope-seeds-{}", std::process::id()));
        fs::create_dir_all(root.join("src")).unwrap();
        let number_after = |name: &str, text: &str| {
            fs::write(root.join("src").join(name), text).unwrap();
            number(&root, &["src"]).unwrap()
        };
        let first = number_after("lib.rs", "one\n");
        assert_eq!(number_after("lib.rs", "one\r\n"), first);
        assert_eq!(number_after("lib.rs~", "an editor's copy"), first);
        assert_ne!(number_after("lib.rs", "two\n"), first);
        fs::remove_dir_all(&root).unwrap();
    }
}
