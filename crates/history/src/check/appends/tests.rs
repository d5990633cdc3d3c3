use test_support::{Random, exceeds, try_all};

use crate::tests::orders::precedes;
use crate::{Action, Budget, Consistency, History, Operation, Scalar, Verdict, judge, read};

fn verdicts(text: &str) -> String {
    let report = judge(&read(text.as_bytes()).unwrap(), Budget::default());
    format!(
        "{} {}",
        report.linearizable.word(),
        report.sequential.word()
    )
}

/// What a key holds after an operation; `None` if that saw something else.
fn after(history: &History, operation: &Operation, held: &str) -> Option<String> {
    let (Action::Write(value) | Action::Read(value)) = operation.action else {
        return None;
    };
    let Scalar::Text(text) = &history.values[value.0 as usize] else {
        return None;
    };
    match operation.action {
        Action::Read(_) => (text == held).then(|| text.clone()),
        _ if history.is_append(operation) => Some([held, text].concat()),
        _ => Some(text.clone()),
    }
}

/// Tries all orders, or only the given one.
fn is_explained(
    history: &History,
    promise: Consistency,
    left: &[Operation],
    held: &str,
    order: Option<&[u32]>,
) -> bool {
    left.iter().all(|it| it.ends.is_none())
        || (0..left.len()).any(|place| {
            let mut rest = left.to_vec();
            let next = rest.remove(place);
            order.is_none_or(|order| order.first() == Some(&next.line))
                && !rest.iter().any(|other| precedes(promise, other, &next))
                && after(history, &next, held).is_some_and(|held| {
                    is_explained(
                        history,
                        promise,
                        &rest,
                        &held,
                        order.map(|order| &order[1..]),
                    )
                })
        })
}

/// Pieces repeat, and some are made of others.
fn random_lines(random: &mut Random) -> String {
    let (mut text, mut held) = (String::new(), vec![String::new()]);
    for place in 0..random.between(2, 6) {
        let piece = ["a", "b", "c", "ab", "d"][random.below(5) as usize];
        let base = held[held.len().saturating_sub(1 + random.below(3) as usize / 2)].clone();
        let (op, value, left) = match random.below(7) {
            0 => ("write", piece.to_owned(), piece.to_owned()),
            1..4 => ("append", piece.to_owned(), base + piece),
            _ => ("read", base.clone(), base),
        };
        held.push(left);
        let returns = if random.percent(15) {
            "null".to_owned()
        } else {
            (10 * place + 5 + 10 * random.below(3)).to_string()
        };
        text += &format!(
            "{{\"session\":{},\"op\":\"{op}\",\"key\":\"s\",\"value\":\"{value}\",\"invoke\":{},\"return\":{returns}}}\n",
            random.below(3),
            10 * place
        );
    }
    text
}

#[test]
fn it_agrees_with_all_orders_tried_out_on_real_texts() {
    let mut counts = [0; 2];
    try_all(4_000, |_, random| {
        let text = random_lines(random);
        let history = read(text.as_bytes()).unwrap();
        if !history.has_appends() {
            return;
        }
        let report = judge(&history, Budget::default());
        for one in report
            .assessments()
            .take(2)
            .filter(|one| !one.is_untested())
        {
            let mut operations = history.operations.clone();
            if let Verdict::No(lines) = one.verdict() {
                assert!(
                    !is_explained(&history, one.promise(), &operations, "", None),
                    "{text}"
                );
                operations.retain(|it| lines.contains(&it.line));
            }
            let is_kept = is_explained(&history, one.promise(), &operations, "", one.order());
            assert_eq!(
                one.verdict().word(),
                if is_kept { "yes" } else { "no" },
                "{text}"
            );
            counts[usize::from(is_kept)] += 1;
        }
    });
    assert!(
        counts.iter().all(|count| exceeds(*count, 200)),
        "{counts:?}"
    );
}

#[test]
fn every_format_can_append_to_a_list() {
    let edn = |events: [(&str, &str); 3]| {
        let both = |(f, value)| {
            [":invoke", ":ok"]
                .map(|kind| format!("{{:type {kind}, :f :{f}, :value {value}, :process 0}}\n"))
        };
        events.map(both).concat().concat()
    };
    for text in [
        "A: |-append(x, 1)-| |-append(x, 2)-| |-R(x)[LIST]-|".to_owned(),
        r#"{"initial":{"x":[]}}
{"session":"A","op":"append","key":"x","value":1,"invoke":0,"return":1}
{"session":"A","op":"append","key":"x","value":2,"invoke":2,"return":3}
{"session":"A","op":"read","key":"x","value":[LIST],"invoke":4,"return":5}"#
            .to_owned(),
        "session,op,value,invoke,return\nA,append,1,0,1\nA,append,2,2,3\nA,read,\"[LIST]\",4,5\n"
            .to_owned(),
        edn([("append", "1"), ("append", "2"), ("read", "[LIST]")]),
        edn([
            ("append", "[7 1]"),
            ("append", "[7 2]"),
            ("read", "[7 [LIST]]"),
        ]),
        edn([
            ("txn", "[[:append 7 1]]"),
            ("txn", "[[:append 7 2]]"),
            ("txn", "[[:r 7 [LIST]] [:r 8 []]]"),
        ]),
    ] {
        for (list, expected) in [
            ("1, 2", "yes yes"),
            ("2, 1", "no no"),
            ("12", "no no"),
            ("1, 2, 2", "no no"),
        ] {
            assert_eq!(
                verdicts(&text.replace("LIST", list)),
                expected,
                "{list} in {text}"
            );
        }
    }
}

#[test]
fn a_long_text_has_one_reading() {
    let rows = (0..2_000).map(|number| format!("A: append(s, 'n{number};')\n"));
    let whole = String::from_iter((0..2_000).map(|number| format!("n{number};")));
    assert_eq!(
        verdicts(&format!("{}B: R(s)'{whole}'", String::from_iter(rows))),
        "unknown yes"
    );
}

#[test]
fn what_can_not_be_judged_with_appends_is_refused() {
    for (text, expected) in [
        (
            "A: append(s, a)\nB: R(s)a cas(s, a, b)",
            "line 2: op: \"cas\" is not allowed",
        ),
        ("A: append(s, '')", "line 1: value: \"\" is not allowed"),
        (
            "A: append(s, a) R(s)[a] R(s)a",
            "line 1: value: \"a\" is not allowed: a list",
        ),
    ] {
        let error = read(text.as_bytes()).unwrap_err().to_string();
        assert!(error.starts_with(expected), "{error}");
    }
}
