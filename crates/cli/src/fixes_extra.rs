//! What `replicascope fixes` prints about a broken promise that is not a standard one.

use replication::fixes::ExtraPromise;

use crate::output::{BAD, FAINT, GOOD, TITLE, Text};

/// Writes the promise, and what each fix did to it.
pub fn write(extra: &ExtraPromise, text: &mut Text) {
    writeln!(text);
    text.styled(TITLE, extra.promise.title());
    writeln!(text, "\n{}", extra.first);
    let (broken, runs) = (extra.before.broken, extra.before.runs);
    writeln!(
        text,
        "as it is: broken in {broken} of {runs} runs; other timings are not tried"
    );
    if extra.tried.is_empty() {
        writeln!(text, "  theory has nothing to offer here");
    }
    for (fix, tally) in &extra.tried {
        let (style, word, result, count) = match (tally.broken, tally.kept) {
            (0, 0) => (FAINT, "untested", "tested", 0),
            (0, kept) => (GOOD, "kept", "kept", kept),
            (broken, _) => (BAD, "BROKEN", "broken", broken),
        };
        write!(text, "  ");
        text.label(style, word, 10);
        writeln!(text, "{}", fix.name);
        writeln!(
            text,
            "            {result} in {count} of {} runs",
            tally.runs
        );
        writeln!(text, "            {}", fix.why);
    }
}
