//! Lowers "with w 1" and "with r all", the consistency level of one operation.

use replication::scenario::presets::named_quorum;

use super::{Event, Program};
use crate::diagnostic::Diagnostic;
use crate::parse::{Level, Spanned, Statement, System};

impl Program {
    /// Sets the write or read quorum (W or R) of each operation that names one. The settings must be applied already, since
    /// "all" and "majority" depend on the number of copies.
    pub(super) fn lower_levels(
        &mut self,
        statements: &[Spanned<Statement>],
    ) -> Result<(), Diagnostic> {
        for statement in statements {
            let Statement::Operation(parsed) = &statement.value else {
                continue;
            };
            let Some(Spanned { value, span }) = &parsed.level else {
                continue;
            };
            let Level { field, size } = value;
            // `why` continues the sentence, and so begins with a space or a full stop.
            let reject = |why: &str| {
                let size = size.as_str().map_or(size.to_string(), str::to_owned);
                Err(span.error(format!("“with {field} {size}” is not allowed{why}")))
            };
            if self.system != System::Leaderless {
                let system = self.system.keyword();
                return reject(&format!(
                    " with “{system}”: only with “leaderless” does an operation have its own W or R"
                ));
            }
            let copies = self.scenario(self.document.clone())?.structure.copies;
            let mut events = self.events.iter_mut();
            let event = events.find(|event| event.span == statement.span);
            let Some(Event::Operation(operation)) = event.map(|event| &mut event.value) else {
                continue;
            };
            // Only a write has a `change`.
            match (*field, &operation.change) {
                ("r", Some(_)) => return reject(" on a write. A write takes “with w”"),
                ("w", None) => return reject(" on a read. A read takes “with r”"),
                _ => {}
            }
            let size = size.as_u64().or(named_quorum(size, copies.into()));
            let Some(size) = size.filter(|size| (1..=copies.into()).contains(size)) else {
                return reject(&format!(
                    ". Allowed: a whole number from 1 to {copies} (the copies), majority or all"
                ));
            };
            let asked_count = operation.read_from.len() as u64;
            if asked_count > 0 && asked_count < size {
                return reject(&format!(
                    " here: the read must then ask at least {size} copies. Name more after “from”"
                ));
            }
            operation.quorum = Some(size as u8);
            // In the scenario's JSON, `does` is the list of a client's operations.
            let pointer = format!(
                "/clients/{}/does/{}/{field}",
                operation.op.client.0, operation.op.number
            );
            self.put(&pointer, size.into(), *span)?;
        }
        Ok(())
    }
}
