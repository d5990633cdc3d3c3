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
            // If a program takes UTF-8 for Windows-1252, é becomes Ã©.
            let mut after = text.split(['Ã', 'Ð']).skip(1);
            text.contains(['?', char::REPLACEMENT_CHARACTER])
                || after.any(|rest| rest.starts_with(|next| ('\u{a0}'..='\u{bf}').contains(&next)))
        };
        // A value may be a question.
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
        // By key: its first write, its last one, whether they all wrote one value, and whether anybody read it.
        let mut keys = vec![(None::<(u32, ValueId)>, 0, true, false); self.keys.len()];
        for operation in &self.operations {
            let Operation { line, action, .. } = *operation;
            let (first, last, is_same, is_read) = &mut keys[operation.key.0 as usize];
            *is_read |= matches!(action, Action::Read(_));
            if let Some(value) = operation.wrote()
                && !self.is_append(operation)
            {
                *is_same &= first.get_or_insert((line, value)).1 == value;
                *last = line;
            }
        }
        let mut keys = keys.into_iter().zip(&self.keys);
        keys.find_map(|((first, last, is_same, is_read), key)| {
            let (first, _) = first.filter(|(first, _)| *first != last && is_same && is_read)?;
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
