//! Colours and completion.

use text_form::{TokenKind, completions, tokens};

#[test]
fn keywords_prose_and_comments_have_colours() {
    let text = "say Bob reads #1\nBob reads x from Pune gets 0 # stale";
    let all: Vec<_> = tokens(text)
        .into_iter()
        .map(|(range, kind)| (&text[range], kind))
        .collect();
    let [say, reads, from, gets] =
        ["say", "reads", "from", "gets"].map(|word| (word, TokenKind::Keyword));
    assert_eq!(
        all,
        [
            say,
            ("Bob reads #1", TokenKind::Prose),
            reads,
            from,
            gets,
            ("# stale", TokenKind::Comment)
        ]
    );
}

#[test]
fn completion_offers_what_may_stand_there() {
    let offered = |line: &str| {
        let text = format!("leaderless Oslo, Buenos Aires\nAlice writes price = 1\n{line}");
        let (start, words) = completions(&text, text.len());
        (text[start..].to_owned(), words)
    };
    for (line, typed, word, not) in [
        ("", "", "say", "reaching"),
        ("Al", "Al", "Alice", "price = 1"),
        ("Alice re", "re", "reads", "say"),
        ("Alice reads ", "", "price", "Oslo"),
        ("Alice reads price from B", "B", "Buenos Aires", "price"),
        ("Alice writes price = 2 ", "", "reaching", "from"),
        ("expect broken read_", "read_", "read_your_writes", "reads"),
    ] {
        let (begun, words) = offered(line);
        assert_eq!(begun, typed);
        assert!(
            words.iter().any(|it| it == word) && words.iter().all(|it| it != not),
            "{line}: {words:?}"
        );
    }
    assert!(offered("say Alice re").1.is_empty());
}
