//! Recognises binary file formats by their magic bytes, so that an error can say what a file is.

/// A file format that is not plain text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BinaryFormat {
    /// The name for a message, such as "a ZIP file".
    pub kind: &'static str,
    /// Whether the format is an archive or compressed, so that there may be a text in it.
    pub is_archive: bool,
}

/// The first bytes of a gzip file.
pub const GZIP_MAGIC: &[u8] = b"\x1f\x8b";

/// The magic bytes, the name, and whether the format is an archive.
const FORMATS: [(&[u8], &str, bool); 16] = [
    (b"PK\x03\x04", "a ZIP file", true),
    (GZIP_MAGIC, "a gzip file", true),
    (b"\x28\xb5\x2f\xfd", "a zstd file", true),
    (b"BZh", "a bzip2 file", true),
    (b"\xfd7zXZ", "an xz file", true),
    (b"7z\xbc\xaf", "a 7z file", true),
    (b"Rar!", "a RAR file", true),
    (b"\xd0\xcf\x11\xe0", WORKBOOK, false),
    (b"{\\rtf", "a rich text (RTF)", false),
    (b"%PDF", "a PDF", false),
    (b"\x89PNG", "a picture", false),
    (b"\xff\xd8\xff", "a picture", false),
    (b"GIF8", "a picture", false),
    (b"RIFF", "a picture or a recording", false),
    (b"SQLite format 3", "an SQLite database", false),
    (b"PAR1", "a Parquet file", false),
];

const WORKBOOK: &str = "an Excel workbook or another office document";

/// Names that are near the beginning of a ZIP file if it is an office document.
const OFFICE_ENTRY_NAMES: [&[u8]; 4] = [b"[Content_Types]", b"mimetype", b"docProps/", b"_rels/"];

/// Returns `None` if the file may be a text.
pub(crate) fn detect_binary(bytes: &[u8]) -> Option<BinaryFormat> {
    let (magic, kind, is_archive) = FORMATS
        .iter()
        .find(|(magic, ..)| bytes.starts_with(magic))?;
    let start = &bytes[..bytes.len().min(100)];
    let is_near_start = |name: &&[u8]| start.windows(name.len()).any(|part| part == *name);
    Some(
        if magic.starts_with(b"PK") && OFFICE_ENTRY_NAMES.iter().any(is_near_start) {
            BinaryFormat {
                kind: WORKBOOK,
                is_archive: false,
            }
        } else {
            BinaryFormat {
                kind,
                is_archive: *is_archive,
            }
        },
    )
}
