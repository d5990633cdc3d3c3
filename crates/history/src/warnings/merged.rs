//! Warns about names and values that were different until a program saved the file.
//!
//! A program that doesn't know a letter writes `?`, and one that can't print a value writes the name of its type. Then two
//! keys become one, or an old value looks like the new one.

use text::confusables::quoted_with_codes;

use crate::{Action, History, Operation, Scalar, ValueId};

impl History {
    /// A sentence about a name or a value that seems to have lost letters.
    pub(crate) fn lost_letters(&self) -> Option<String> {
        let is_lost = |text: &&String| {
            // If a program takes UTF-8 for Windows-1252, é becomes Ã©: an Ã or Ð, and then a character from U+A0 to U+BF.
            let mut after = text.split(['Ã', 'Ð']).skip(1);
            text.contains(['?', char::REPLACEMENT_CHARACTER])
                || after.any(|rest| rest.starts_with(|next| ('\u{a0}'..='\u{bf}').contains(&next)))
        };
        // A value with several words and one `?` at its end is a real question, and has lost nothing.
        let is_question = |text: &str| {
            let before = text.strip_suffix('?').unwrap_or("");
            before.contains(' ') && !before.contains(['?', char::REPLACEMENT_CHARACTER])
        };
        let texts = self.values.iter().filter_map(|value| match value {
            Scalar::Text(text) if !is_question(text) => Some(text),
            _ => None,
        });
        let mut all = self.keys.iter().chain(&self.sessions).chain(texts);
        Some(format!(
            "{} may have lost letters when the file was saved. Then names or values can be mixed up, and each verdict can be wrong. If so, save the history again from its source, as UTF-8.",
            quoted_with_codes(all.find(is_lost)?)
        ))
    }

    /// A sentence about a key that is read and written several times, but always gets the same value.
    pub(crate) fn one_value(&self) -> Option<String> {
        /// What happened to one key.
        #[derive(Clone, Default)]
        struct KeyUse {
            /// The line and the value of the first write.
            first_write: Option<(u32, ValueId)>,
            last_write_line: u32,
            has_several_values: bool,
            is_read: bool,
        }
        let mut uses = vec![KeyUse::default(); self.keys.len()];
        for operation in &self.operations {
            let Operation { line, action, .. } = *operation;
            let key_use = &mut uses[operation.key.0 as usize];
            key_use.is_read |= matches!(action, Action::Read(_));
            if let Some(value) = operation.wrote()
                && !self.is_append(operation)
            {
                let (_, first_value) = *key_use.first_write.get_or_insert((line, value));
                key_use.has_several_values |= value != first_value;
                key_use.last_write_line = line;
            }
        }
        uses.into_iter().zip(&self.keys).find_map(|(key_use, key)| {
            let (first, _) = key_use.first_write?;
            let last = key_use.last_write_line;
            if first == last || key_use.has_several_values || !key_use.is_read {
                return None;
            }
            Some(format!(
                "All writes to {} have the same value, as in lines {first} and {last}. So no read shows whether it missed the later ones, and a broken promise can look kept.",
                quoted_with_codes(key)
            ))
        })
    }
}

#[cfg(test)]
mod tests {
    use crate::read;

    /// What is doubted if two values are written to two keys, and the first key is read.
    fn doubts([one, other]: [&str; 2], [old, new]: [&str; 2]) -> String {
        let table = format!(
            "session,op,key,value,invoke,return\nA,write,{one},{old},0,1\nA,write,{other},{new},2,3\nB,read,{one},{old},4,5\n"
        );
        read(table.as_bytes()).unwrap().doubts().join(" ")
    }

    #[test]
    fn letters_that_a_program_has_replaced_are_named() {
        for (keys, values) in [
            (["??", "??"], ["1", "2"]),
            (["user?", "user?"], ["1", "2"]),
            (["café", "cafÃ©"], ["1", "2"]),
            (["x", "x"], ["???", "??"]),
            (["x", "x"], ["?ód?", "Rome"]),
            (["x", "x"], ["caf\u{fffd}", "tea"]),
        ] {
            let said = doubts(keys, values);
            assert!(said.contains("may have lost letters"), "{values:?}: {said}");
        }
        assert_eq!(doubts(["x", "x"], ["When do we leave?", "東京"]), "");
    }

    #[test]
    fn writes_that_cannot_be_told_apart_are_named() {
        for values in [["System.Byte[]"; 2], ["[object Object]"; 2], ["a", "a "]] {
            let said = doubts(["x", "x"], values);
            let expected = "All writes to \"x\" have the same value, as in lines 2 and 3.";
            assert!(said.starts_with(expected), "{said}");
        }
        assert_eq!(doubts(["x", "y"], ["1", "1"]), "");
    }
}
