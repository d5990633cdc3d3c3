//! Packs a text, such as a whole scenario, for a URL: deflate, then URL-safe base64.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::decompress_to_vec_with_limit;
use replication::scenario::limits;

use crate::writing;

/// The best and slowest compression level. Most scenarios are small, and URLs should be short.
const BEST_LEVEL: u8 = 10;
/// The fastest level, for a text above [`SMALL_BYTES_MAX`]. The page writes a URL after each change.
const FAST_LEVEL: u8 = 1;
/// How many bytes the slowest level packs in a few milliseconds.
const SMALL_BYTES_MAX: usize = 64 << 10;

/// Packs a text.
pub fn pack(text: &str) -> String {
    let level = if text.len() > SMALL_BYTES_MAX {
        FAST_LEVEL
    } else {
        BEST_LEVEL
    };
    URL_SAFE_NO_PAD.encode(compress_to_vec(text.as_bytes(), level))
}

/// Unpacks a text.
///
/// # Errors
/// If it is damaged, or larger than a scenario's file may be.
pub fn unpack(packed: &str) -> Result<String, String> {
    let damaged = || "a part of the link is missing or was changed on its way".to_owned();
    let bytes = URL_SAFE_NO_PAD.decode(packed).map_err(|_| damaged())?;
    let text = decompress_to_vec_with_limit(&bytes, limits::FILE_BYTES).map_err(|_| damaged())?;
    // The custom element `<replica-scope>` packs a file as it is, in any encoding.
    match str::from_utf8(&text) {
        Ok(text) if !text.contains('\0') => Ok(text.to_owned()),
        _ => writing::decode_file(&text)
            .map_err(|why| format!("{}, or its file can’t be read: {why}", damaged())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_packed_can_be_unpacked() {
        let text = "{\"title\":\"Zoë’s story\"}".repeat(20);
        let packed = pack(&text);
        assert!(packed.len() < 80, "{}", packed.len());
        assert_eq!(unpack(&packed), Ok(text));
        let long = "{\"title\":\"A long story\"}".repeat(10_000);
        assert_eq!(unpack(&pack(&long)), Ok(long));
    }

    #[test]
    fn what_is_damaged_or_too_large_is_refused() {
        let packed = pack("a story that is not very long");
        assert!(unpack(&packed[..packed.len() - 3]).is_err());
        assert!(unpack("not/base64").is_err());
        assert!(unpack(&pack(&" ".repeat(limits::FILE_BYTES + 1))).is_err());
    }
}
