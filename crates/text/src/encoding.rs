//! UTF-16 and UTF-32, in which some programs save their texts.

/// The text of a file in UTF-8, UTF-16 or UTF-32, without a byte order mark. Readers use [`crate::file`] instead.
///
/// # Errors
/// If it is none of them. The error has the text before the first wrong byte.
pub fn decode(bytes: &[u8]) -> Result<String, String> {
    let Some(wide) = Wide::of(bytes) else {
        return match std::str::from_utf8(bytes) {
            Ok(text) => Ok(text.trim_start_matches('\u{feff}').to_owned()),
            Err(error) => Err(String::from_utf8_lossy(&bytes[..error.valid_up_to()]).into_owned()),
        };
    };
    let mut text = String::new();
    let mut rest = &bytes[wide.mark..];
    while !rest.is_empty() {
        let next = wide.code_point(rest);
        let next = next.and_then(|(number, length)| Some((char::from_u32(number)?, length)));
        let Some((character, length)) = next else {
            return Err(text);
        };
        text.push(character);
        rest = &rest[length..];
    }
    Ok(text)
}

/// UTF-16 or UTF-32.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Wide {
    /// The bytes of one code unit: 2 or 4.
    unit: usize,
    is_little: bool,
    /// The bytes of the byte order mark, or 0.
    mark: usize,
}

impl Wide {
    /// The encoding of a file; `None` if it is neither.
    pub fn of(bytes: &[u8]) -> Option<Wide> {
        let (unit, is_little, mark) = match bytes {
            [0xff, 0xfe, 0, 0, ..] => (4, true, 4),
            [0, 0, 0xfe, 0xff, ..] => (4, false, 4),
            // Without a mark: a file of ours begins with an ASCII character, and the rest of its number is zero.
            [1..=255, 0, 0, 0, ..] => (4, true, 0),
            [0, 0, 0, 1..=255, ..] => (4, false, 0),
            [0xff, 0xfe, ..] => (2, true, 2),
            [0xfe, 0xff, ..] => (2, false, 2),
            // Likewise, but here each such character has a single zero beside it.
            [1..=255, 0, 1..=255, 0, ..] => (2, true, 0),
            [0, 1..=255, 0, 1..=255, ..] => (2, false, 0),
            _ => return None,
        };
        Some(Wide {
            unit,
            is_little,
            mark,
        })
    }

    /// The file in UTF-8, with U+FFFD for each code unit that is no character. It is written over the file, so that a
    /// large one is not in memory twice.
    pub fn transcode(self, mut bytes: Vec<u8>) -> Vec<u8> {
        // From U+0800 on, two bytes of UTF-16 become three. The file moves back by that much, so writing never overtakes reading.
        let grows = |unit: &&[u8; 2]| unit[usize::from(self.is_little)] >= 8;
        let room = match self.unit {
            2 => bytes.as_chunks().0.iter().filter(grows).count(),
            _ => 0,
        };
        let length = bytes.len();
        bytes.reserve_exact(room);
        bytes.resize(length + room, 0);
        bytes.copy_within(..length, room);

        let (mut read, mut written) = (room + self.mark, 0);
        while let Some((number, length)) = self.code_point(&bytes[read..]) {
            read += length;
            // Nearly all of a large file is ASCII.
            if number < 0x80 {
                bytes[written] = number as u8;
                written += 1;
                continue;
            }
            let character = char::from_u32(number).unwrap_or(char::REPLACEMENT_CHARACTER);
            written += character.encode_utf8(&mut bytes[written..]).len();
        }
        bytes.truncate(written);
        bytes.shrink_to_fit();
        bytes
    }

    /// The number at the start of a text, which may be no character, and its length in bytes. `None` if less than one
    /// code unit is left.
    #[inline]
    fn code_point(self, text: &[u8]) -> Option<(u32, usize)> {
        let half = |at: usize| {
            let bytes = *text.get(at..)?.first_chunk()?;
            Some(u32::from(match self.is_little {
                true => u16::from_le_bytes(bytes),
                false => u16::from_be_bytes(bytes),
            }))
        };
        let first = half(0)?;
        Some(match self.unit {
            4 if self.is_little => (half(2)? << 16 | first, 4),
            4 => (first << 16 | half(2)?, 4),
            _ if first >> 10 == HIGH_SURROGATE => match half(2) {
                Some(low) if low >> 10 == LOW_SURROGATE => {
                    (0x1_0000 + ((first & 0x3ff) << 10 | low & 0x3ff), 4)
                }
                _ => (first, 2),
            },
            _ => (first, 2),
        })
    }
}

/// The first six bits of the two code units that UTF-16 uses for a character above U+FFFF.
const HIGH_SURROGATE: u32 = 0xd800 >> 10;
const LOW_SURROGATE: u32 = 0xdc00 >> 10;

#[cfg(test)]
mod tests {
    use super::*;

    fn transcoded(file: &[u8]) -> Vec<u8> {
        Wide::of(file).unwrap().transcode(file.to_vec())
    }

    #[test]
    fn a_wide_text_comes_out_whole_whether_it_grows_or_shrinks() {
        let long = "東京".repeat(50);
        for text in [
            format!("ab{long}"),
            ['a', 'b']
                .into_iter()
                .chain(('\u{1}'..=char::MAX).step_by(97))
                .collect(),
            format!("ab{long}é😀{}", "x".repeat(300)),
            format!("abc😀{long}\u{7ff}\u{800}"),
        ] {
            for marked in [text.clone(), format!("\u{feff}{text}")] {
                let (short, wide) = (|| marked.encode_utf16(), || marked.chars().map(u32::from));
                let files: [Vec<u8>; 4] = [
                    short().flat_map(u16::to_le_bytes).collect(),
                    short().flat_map(u16::to_be_bytes).collect(),
                    wide().flat_map(u32::to_le_bytes).collect(),
                    wide().flat_map(u32::to_be_bytes).collect(),
                ];
                for file in files {
                    assert_eq!(transcoded(&file), text.as_bytes());
                    assert_eq!(decode(&file).as_ref(), Ok(&text));
                }
            }
        }
    }

    #[test]
    fn half_a_character_is_replaced_and_half_a_unit_is_left_out() {
        let file = b"\xff\xfe\x00\xd8\x00\xd8a\x00b";
        assert_eq!(transcoded(file), "\u{fffd}\u{fffd}a".as_bytes());
    }

    #[test]
    fn half_a_character_or_half_a_unit_is_no_text() {
        for file in [
            &b"\xff\xfe\x00\xd8a\x00"[..],
            b"\xff\xfea\x00b",
            b"a\0\0\0\0\0\x11\0",
            b"a\xff",
        ] {
            assert_eq!(decode(file).ok(), None, "{file:?}");
        }
    }
}
