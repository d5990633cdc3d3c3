//! Small changes to a text, of the kind that an author makes by mistake.

use test_support::Random;

use crate::one;

const PROSE: [&str; 5] = ["say", "title", "story", "version", "#"];
const OUTCOMES: [&str; 3] = ["done", "refused", "no answer"];

fn statements(text: &str) -> Vec<&str> {
    let is_prose = |line: &str| PROSE.iter().any(|word| line.starts_with(word));
    Vec::from_iter(
        text.lines()
            .map(str::trim)
            .filter(|line| !line.is_empty() && !is_prose(line)),
    )
}

fn is_operation(line: &str) -> bool {
    [" writes ", " adds ", " removes ", " deletes ", " reads "]
        .iter()
        .any(|verb| line.contains(verb))
        && line.starts_with(char::is_uppercase)
}

/// The values that the lines name after "=" or "gets", and two more.
fn values<'a>(lines: &[&'a str]) -> Vec<&'a str> {
    let mut all = vec!["nothing", "77"];
    for line in lines.iter().filter(|line| !line.starts_with("set ")) {
        let words = Vec::from_iter(line.split(' '));
        for pair in words
            .windows(2)
            .filter(|pair| ["=", "gets"].contains(&pair[0]))
        {
            let value = pair[1].trim_end_matches(',');
            if value.chars().all(char::is_alphanumeric)
                && !["no", "done", "refused"].contains(&value)
                && !all.contains(&value)
            {
                all.push(value);
            }
        }
    }
    all
}

/// Every text in which one line is removed or moved, or has another value, outcome or verdict, or lacks a clause.
pub fn of_lines(text: &str) -> Vec<String> {
    let lines = statements(text);
    let (values, mut all) = (values(&lines), Vec::new());
    for (index, line) in lines.iter().enumerate().skip(1) {
        let rest = [&lines[..index], &lines[index + 1..]].concat();
        let mut put = |position: usize, new: &str| {
            all.push(
                [&rest[..position], &[new], &rest[position..]]
                    .concat()
                    .join("\n"),
            );
        };
        put(index, "");
        if let Some(verdicts) = line.strip_prefix("expect ") {
            let other = verdicts
                .strip_prefix("kept")
                .map_or(verdicts.replacen("broken", "kept", 1), |rest| {
                    format!("broken{rest}")
                });
            put(index, &format!("expect {other}"));
            continue;
        }
        if line.starts_with("set ") {
            continue;
        }
        if !line.starts_with("start ") {
            (1..lines.len())
                .filter(|position| *position != index)
                .for_each(|position| put(position, line));
        }
        let (head, result) = line
            .split_once(" gets ")
            .map_or((*line, String::new()), |(head, result)| {
                (head, format!(" gets {result}"))
            });
        if is_operation(line) {
            let results = if line.contains(" reads ") {
                &values[..]
            } else {
                &[]
            };
            for other in OUTCOMES.iter().chain(results) {
                put(index, &format!("{head} gets {other}"));
            }
        }
        if let Some((before, after)) = head.split_once(" = ") {
            let clauses = after.find(' ').map_or("", |at| &after[at..]);
            for value in &values {
                put(index, &format!("{before} = {value}{clauses}{result}"));
            }
        }
        for clause in [" reaching ", " from ", " via ", " at "] {
            if let Some((before, _)) = head.split_once(clause) {
                put(index, &format!("{before}{result}"));
            }
        }
    }
    all.retain(|mutant| *mutant != lines.join("\n"));
    all
}

/// The text with one more setting, which overrides its own.
pub fn with_another_setting(text: &str, random: &mut Random) -> String {
    let system = statements(text)
        .into_iter()
        .filter_map(|line| line.split(' ').next())
        .find(|word| word.starts_with("leader"));
    #[rustfmt::skip]
    let settings: &[&str] = match system {
        Some("leader") => &[
            "", "sync", "semi-sync", "majority", "raft", "sync confirmed reads", "majority fencing", "partitions 2",
            "preset postgresql-on", "preset kafka", "preset mongodb", "preset mysql", "preset redis-wait", "preset etcd",
        ],
        Some("leaders") => &["", "lww", "merge", "version vectors", "causal delivery", "ring", "last to arrive wins"],
        Some(_) => &["", "w all", "w 1", "read repair", "write back", "version vectors", "n 2 w 2 r 1 sloppy", "preset cassandra-quorum"],
        None => &[""],
    };
    format!("{}\n{}", statements(text).join("\n"), one(settings, random))
}

/// The text with one more fault, operation or assertion.
pub fn with_another_line(text: &str, random: &mut Random) -> String {
    let Ok(figure) = text_form::read_playable(text) else {
        return text.to_owned();
    };
    let (names, structure) = (&figure.scenario.names, &figure.scenario.structure);
    let mut lines = statements(text);
    let replicas = &names.nodes[..structure.nodes.into()];
    let (replica, other) = (one(replicas, random), one(replicas, random));
    let (client, key) = (one(&names.clients, random), one(&names.keys, random));
    let (value, outcome) = (*one(&values(&lines), random), one(&OUTCOMES, random));
    let promise = one(&replication::promise::Promise::ALL, random).name();
    let add = format!("{client} adds 5 to total with id a");
    let new = [
        format!("{replica} crashes"),
        format!("{replica} crashes\n{other} crashes"),
        format!("{replica} crashes\n{replica} restarts"),
        format!("{replica} loses its disk\n{replica} restarts"),
        format!("{replica} pauses"),
        format!("{replica} takes over"),
        format!("{replica} stops applying"),
        format!("cut {replica}"),
        format!("cut {replica} from {other}"),
        format!("cut {replica} to {other}"),
        format!("cut {replica} to {client}"),
        "wait".to_owned(),
        "the write is lost".to_owned(),
        format!("the done from {replica} to {client} is lost"),
        format!("the ack from {replica} to {other} is lost"),
        format!("{client} writes {key} = {value} gets {outcome}"),
        format!("{client} writes {key} = {value} via {replica}"),
        format!("{client} writes {key} = {value} with w all gets done"),
        format!("{client} reads {key} gets {value}"),
        format!("{replica} has {key} = {value}"),
        format!("{add}\n{add}\n{replica} has total = 10"),
        format!("expect broken {promise}"),
        format!("expect kept {promise}"),
    ];
    lines.insert(
        random.between(1, lines.len() as u32) as usize,
        one(&new, random).as_str(),
    );
    let longer = lines.join("\n");
    if text_form::read_playable(&longer).is_ok() {
        longer
    } else {
        text.to_owned()
    }
}
