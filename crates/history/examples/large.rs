//! Measures how long it takes to read and judge a history, and how much memory that needs.
//!
//! `large KIND OPERATIONS KEYS FAULTS` makes a history and judges it. It prints one line of JSON. `KIND` is
//! `register`, `crowd` (registers with 1,000 sessions), `pool` (200 sessions, and `FAULTS` is the percentage of stale reads) or
//! `lock`. With a last argument `write`, it prints the history instead.

// A benchmark needs the wall clock. Nothing else here may read it.
#![allow(clippy::disallowed_types)]

use std::io::{BufWriter, Write};
use std::time::Instant;
use std::{env, fs, io};

/// How many sessions use the registers, and how many use each lock.
const SESSIONS: [u64; 2] = [10, 5];
/// How many sessions a crowd has.
const CROWD: u64 = 1_000;
/// How many sessions a pool has.
const POOL: u64 = 200;

fn main() -> io::Result<()> {
    let given: Vec<String> = env::args().skip(1).collect();
    let number = |place: usize| given.get(place).and_then(|text| text.parse().ok());
    let (Some(kind), Some(operations), Some(keys), Some(faults)) =
        (given.first(), number(1), number(2), number(3))
    else {
        return Err(io::Error::other(
            "large KIND OPERATIONS KEYS FAULTS [write]",
        ));
    };
    let mut history = History {
        next: 1,
        free: Vec::new(),
    };
    let mut write = |out: &mut dyn Write| match kind.as_str() {
        "lock" => history.locks(out, operations, keys, faults),
        "pool" => history.pool(out, operations, keys, faults),
        "crowd" => history.registers(out, CROWD, operations, keys, faults),
        _ => history.registers(out, SESSIONS[0], operations, keys, faults),
    };
    if given.get(4).is_some() {
        return write(&mut BufWriter::new(io::stdout()));
    }
    // The history goes into a file first, so that making it does not count in the measured memory.
    let name = format!("replicascope-bench-{}.jsonl", std::process::id());
    let path = env::temp_dir().join(name);
    let mut file = BufWriter::new(fs::File::create(&path)?);
    write(&mut file)?;
    file.flush()?;
    let begin = Instant::now();
    let bytes = fs::read(&path);
    fs::remove_file(&path)?;
    let read = history::read(&bytes?);
    let history = read.map_err(io::Error::other)?;
    let read_ms = begin.elapsed().as_millis();
    let report = history::judge(&history, history::Budget::default());
    let verdicts = Vec::from_iter(report.verdicts().map(|(_, verdict)| verdict.word()));
    println!(
        r#"{{"read_ms":{read_ms},"ms":{},"peak_mib":{},"verdicts":{verdicts:?}}}"#,
        begin.elapsed().as_millis(),
        peak_mib().map_or("null".to_owned(), |mib| mib.to_string()),
    );
    Ok(())
}

/// The most memory that this process has used, if the system tells.
fn peak_mib() -> Option<u64> {
    let status = fs::read_to_string("/proc/self/status").ok()?;
    let peak = status
        .lines()
        .find_map(|line| line.strip_prefix("VmHWM:"))?;
    let kibibytes: u64 = peak.trim().trim_end_matches(" kB").parse().ok()?;
    Some(kibibytes / 1024)
}

/// Makes operations in the order in which they take effect.
struct History {
    /// The state of the random number generator.
    next: u64,
    /// By session, when it can begin its next operation.
    free: Vec<u64>,
}

impl History {
    fn below(&mut self, limit: u64) -> u64 {
        // The constants of Knuth's MMIX generator.
        self.next = self.next.wrapping_mul(6_364_136_223_846_793_005);
        self.next = self.next.wrapping_add(1_442_695_040_888_963_407);
        (self.next >> 33) % limit
    }

    /// When an operation of this session that takes effect now was invoked, and when it returned.
    fn span(&mut self, session: u64, now: u64, long: u64) -> (u64, u64) {
        let place = session as usize;
        if self.free.len() <= place {
            self.free.resize(place + 1, 0);
        }
        let begins = (now - self.below(long).min(now)).max(self.free[place]);
        let ends = now + 1 + self.below(long / 2);
        self.free[place] = ends + 1;
        (begins, ends)
    }

    /// Reads and writes. All values differ. A fault is a read of a value that was replaced long before.
    fn registers(
        &mut self,
        out: &mut dyn Write,
        sessions: u64,
        operations: u64,
        keys: u64,
        faults: u64,
    ) -> io::Result<()> {
        let initial: Vec<String> = (0..keys).map(|key| format!(r#""k{key}":0"#)).collect();
        writeln!(out, r#"{{"initial":{{{}}}}}"#, initial.join(","))?;
        let mut held = vec![[0; 20]; keys as usize];
        let every = operations / (faults + 1) + 1;
        for place in 1..=operations {
            let session = place % sessions;
            let (begins, ends) = self.span(session, place * 4 + 40, 4 * SESSIONS[0]);
            let key = self.below(keys) as usize;
            let (op, value) = match place % every {
                0 => ("read", held[key][19]),
                _ if self.below(2) == 0 => ("read", held[key][0]),
                _ => {
                    held[key].rotate_right(1);
                    held[key][0] = place;
                    ("write", place)
                }
            };
            writeln!(
                out,
                r#"{{"session":"s{session}","op":"{op}","key":"k{key}","value":{value},"invoke":{begins},"return":{ends}}}"#
            )?;
        }
        Ok(())
    }

    /// Reads and writes through a pool of connections. All values differ. A stale read misses only the key's last write.
    fn pool(
        &mut self,
        out: &mut dyn Write,
        operations: u64,
        keys: u64,
        stale_percent: u64,
    ) -> io::Result<()> {
        // By key, its value and the one before. 0 is none.
        let mut held = vec![[0; 2]; keys as usize];
        for place in 1..=operations {
            let (session, key) = (place % POOL, self.below(keys) as usize);
            let [newest, before] = held[key];
            let (op, value) = if newest == 0 || self.below(2) == 0 {
                held[key] = [place, newest];
                ("write", place)
            } else if before != 0 && self.below(100) < stale_percent {
                ("read", before)
            } else {
                ("read", newest)
            };
            let now = place * 10 + 20;
            let (begins, ends) = (now - self.below(20), now + 1 + self.below(19));
            writeln!(
                out,
                r#"{{"session":"s{session}","op":"{op}","key":"k{key}","value":{value},"invoke":{begins},"return":{ends}}}"#
            )?;
        }
        Ok(())
    }

    /// Makes locks that one session at a time holds. A fault is a session that takes a lock while another one holds
    /// it.
    fn locks(
        &mut self,
        out: &mut dyn Write,
        operations: u64,
        keys: u64,
        faults: u64,
    ) -> io::Result<()> {
        let initial: Vec<String> = (0..keys).map(|key| format!(r#""k{key}":"free""#)).collect();
        writeln!(out, r#"{{"initial":{{{}}}}}"#, initial.join(","))?;
        let every = operations / (faults + 1) + 1;
        let mut holders = vec![Vec::new(); keys as usize];
        let mut faults = 0;
        for place in 1..=operations {
            let key = self.below(keys);
            let is_fault = place / every > faults && holders[key as usize].len() == 1;
            faults += u64::from(is_fault);
            let holder = (!is_fault).then(|| holders[key as usize].pop()).flatten();
            let (session, from, to) = match holder {
                Some(session) => (session, "held", "free"),
                None => {
                    let mut session = key * SESSIONS[1] + self.below(SESSIONS[1]);
                    if holders[key as usize].contains(&session) {
                        session = key * SESSIONS[1] + (session + 1) % SESSIONS[1];
                    }
                    holders[key as usize].push(session);
                    (session, "free", "held")
                }
            };
            // A session may wait for a lock for long.
            let long = if to == "held" { 80 } else { 4 };
            let (begins, ends) = self.span(session, place * 4 + 80, long);
            let ends = ends.min(place * 4 + 83);
            self.free[session as usize] = ends + 1;
            writeln!(
                out,
                r#"{{"session":"s{session}","op":"cas","key":"k{key}","from":"{from}","to":"{to}","ok":true,"invoke":{begins},"return":{ends}}}"#
            )?;
        }
        Ok(())
    }
}
