//! Prints a history like those of Jepsen: one register, five clients and values, and a fifth of the outcomes unknown.
//!
//! `jepsen KIND OPERATIONS SEED`. If `KIND` is `stale`, reads come from copies that may lag behind. If it is `fresh`, they don't,
//! but with an odd seed one read is wrong. A write of unknown outcome often explains that read.

use std::env;

use test_support::Random;

fn main() -> Result<(), &'static str> {
    let given: Vec<String> = env::args().skip(1).collect();
    let number = |place: usize| given.get(place)?.parse::<u32>().ok();
    let (Some(kind @ ("fresh" | "stale")), Some(operations), Some(seed)) =
        (given.first().map(String::as_str), number(1), number(2))
    else {
        return Err("jepsen fresh|stale OPERATIONS SEED");
    };
    println!("{}", lines(seed.into(), operations, kind == "stale"));
    Ok(())
}

/// A history in JSON Lines. After an unknown outcome, a client goes on as a new session.
fn lines(seed: u64, operations: u32, is_stale: bool) -> String {
    let mut random = Random::of(seed);
    let (mut text, mut held, mut sessions) =
        (r#"{"initial":{"x":0}}"#.to_owned(), 0, [0, 1, 2, 3, 4]);
    let (mut is_faulty, mut earlier) = (!is_stale && seed % 2 == 1, [0; 3]);
    for place in 0..operations {
        // Each operation takes effect at a multiple of 100, and all times differ.
        let client = place % 5;
        let invoke = 100 * (place + 2 - random.below(3)) - 10 - client + 100;
        let returns = 100 * (place + 2 + random.below(3)) + 10 + client + 100;
        let (kind, one, other) = (random.below(3), random.below(5), random.below(5));
        let is_unknown = kind > 0 && random.percent(30);
        let takes_effect = !is_unknown || random.percent(50);
        let (fields, left) = match kind {
            0 if place > operations / 2 && std::mem::take(&mut is_faulty) => (
                format!(r#""read","value":{}"#, (held + 1 + one % 4) % 5),
                held,
            ),
            0 if is_stale => (
                format!(r#""read","value":{}"#, earlier[other as usize % 3]),
                held,
            ),
            0 => (format!(r#""read","value":{held}"#), held),
            1 => (format!(r#""write","value":{one}"#), one),
            _ => (
                format!(r#""cas","from":{one},"to":{other},"ok":{}"#, held == one),
                if held == one { other } else { held },
            ),
        };
        held = if takes_effect { left } else { held };
        if held != earlier[0] {
            earlier = [held, earlier[0], earlier[1]];
        }
        let session = &mut sessions[client as usize];
        let returns = if is_unknown {
            "null".to_owned()
        } else {
            returns.to_string()
        };
        text += &format!(
            "\n{{\"session\":{session},\"key\":\"x\",\"op\":{fields},\"invoke\":{invoke},\"return\":{returns}}}"
        );
        *session += 5 * u32::from(is_unknown);
    }
    text
}
