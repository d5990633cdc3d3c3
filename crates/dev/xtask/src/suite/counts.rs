//! How many tests passed and failed, according to the test runners.

use std::fmt;
use std::iter::Sum;
use std::ops::Add;

use serde_json::Value;

/// How many tests passed, failed and were skipped.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TestCounts {
    /// How many passed.
    pub passed: u64,
    /// How many failed.
    pub failed: u64,
    /// How many tests skipped themselves.
    pub skipped: u64,
}

impl TestCounts {
    /// One thing that passed or failed.
    pub fn one(ok: bool) -> Self {
        Self {
            passed: ok.into(),
            failed: (!ok).into(),
            skipped: 0,
        }
    }

    /// If a runner failed without naming a test, for example because the code does not compile, that is one failure.
    pub fn of_runner(self, ok: bool) -> Self {
        if ok || self.failed > 0 {
            self
        } else {
            self + Self::one(false)
        }
    }
}

/// `90 of 92, 2 skipped`, or nothing for a single check.
impl fmt::Display for TestCounts {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        let cases = self.passed + self.failed;
        if cases != 1 {
            write!(out, "{} of {cases}", self.passed)?;
        }
        if self.skipped > 0 {
            write!(out, ", {} skipped", self.skipped)?;
        }
        Ok(())
    }
}

impl Add for TestCounts {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self {
            passed: self.passed + other.passed,
            failed: self.failed + other.failed,
            skipped: self.skipped + other.skipped,
        }
    }
}

impl Sum for TestCounts {
    fn sum<I: Iterator<Item = Self>>(counts: I) -> Self {
        counts.fold(Self::default(), Add::add)
    }
}

/// Reads what `cargo test` prints at the end of each binary: `test result: ok. 3 passed; 0 failed; ...`.
pub fn of_cargo_test(output: &str) -> TestCounts {
    output
        .lines()
        .filter_map(|line| line.trim().strip_prefix("test result: "))
        .map(|result| TestCounts {
            passed: number_before(result, " passed"),
            failed: number_before(result, " failed"),
            skipped: number_before(result, " ignored"),
        })
        .sum()
}

/// Reads Playwright's JSON report: the counts, and the tests that passed only in their second run. Those count as
/// failed.
///
/// # Errors
/// If this is not such a report.
pub fn of_playwright(report: &str) -> Result<(TestCounts, Vec<String>), String> {
    let report: Value = serde_json::from_str(report).map_err(|error| error.to_string())?;
    let stat = |name: &str| {
        report["stats"][name]
            .as_u64()
            .ok_or(format!("the report has no stats.{name}"))
    };
    let counts = TestCounts {
        passed: stat("expected")?,
        failed: stat("unexpected")? + stat("flaky")?,
        skipped: stat("skipped")?,
    };
    let mut again = Vec::new();
    flaky(&report, &mut again);
    Ok((counts, again))
}

/// Finds the tests that passed only in their second run. Suites can be in suites.
fn flaky(suite: &Value, found: &mut Vec<String>) {
    let list = |of: &Value, name: &str| of[name].as_array().cloned().unwrap_or_default();
    for spec in list(suite, "specs") {
        if list(&spec, "tests")
            .iter()
            .any(|test| test["status"] == "flaky")
        {
            found.push(spec["title"].as_str().unwrap_or_default().to_owned());
        }
    }
    for inner in list(suite, "suites") {
        flaky(&inner, found);
    }
}

/// Reads what `node --test --test-reporter=tap` prints at its end, with one number on each line: `# pass 3`.
pub fn of_node_test(output: &str) -> TestCounts {
    let number = |name: &str| {
        output
            .lines()
            .filter_map(|line| {
                line.strip_prefix("# ")?
                    .strip_prefix(name)?
                    .trim()
                    .parse::<u64>()
                    .ok()
            })
            .sum::<u64>()
    };
    TestCounts {
        passed: number("pass "),
        failed: number("fail ") + number("cancelled "),
        skipped: number("skipped "),
    }
}

fn number_before(text: &str, word: &str) -> u64 {
    text.split(word)
        .next()
        .and_then(|before| before.rsplit(|c: char| !c.is_ascii_digit()).next())
        .and_then(|number| number.parse().ok())
        .unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_binaries_of_a_cargo_test_are_summed() {
        let output = "\
running 3 tests
test result: ok. 3 passed; 0 failed; 0 ignored; 0 measured; 12 filtered out; finished in 0.00s
test result: FAILED. 10 passed; 2 failed; 1 ignored; 0 measured; 0 filtered out; finished in 0.10s
";
        let expected = TestCounts {
            passed: 13,
            failed: 2,
            skipped: 1,
        };
        assert_eq!(of_cargo_test(output), expected);
    }

    #[test]
    fn what_does_not_compile_is_one_failure() {
        let none = of_cargo_test("error: could not compile `replication`");
        assert_eq!(
            none.of_runner(false),
            TestCounts {
                passed: 0,
                failed: 1,
                skipped: 0
            }
        );
        assert_eq!(none.of_runner(true), TestCounts::default());
    }

    #[test]
    fn a_test_of_node_that_never_ended_has_failed() {
        let output = "\
ok 1 - the story
# tests 7
# pass 3
# fail 2
# cancelled 1
# skipped 1
";
        let expected = TestCounts {
            passed: 3,
            failed: 3,
            skipped: 1,
        };
        assert_eq!(of_node_test(output), expected);
        assert_eq!(of_node_test("no such file"), TestCounts::default());
    }

    #[test]
    fn a_page_test_that_passed_in_its_second_run_is_named_and_has_failed() {
        let report = r#"{
            "suites": [{ "suites": [{ "specs": [
                { "title": "plays", "tests": [{ "status": "expected" }] },
                { "title": "stops", "tests": [{ "status": "flaky" }] }
            ] }] }],
            "stats": { "expected": 7, "skipped": 1, "unexpected": 1, "flaky": 1 }
        }"#;
        let counts = TestCounts {
            passed: 7,
            failed: 2,
            skipped: 1,
        };
        assert_eq!(
            of_playwright(report),
            Ok((counts, vec!["stops".to_owned()]))
        );
        assert!(of_playwright("{}").is_err());
    }
}
