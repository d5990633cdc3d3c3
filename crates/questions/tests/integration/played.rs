//! The kinds whose key comes from the engine. A student who knows the textbook's rules, and sees only the facts, finds the same key.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use questions::files::{AnswerKey, moodle, sheet};
use questions::{ClassPlan, Question, QuestionKind, QuestionVersion, Witness};
use serde_json::Value as Json;

use crate::guessing::HABITS;
use crate::{golden, list, number, with_facts};

const SEEDS: u64 = 60;

fn kinds() -> impl Iterator<Item = QuestionKind> {
    QuestionKind::ALL
        .into_iter()
        .filter(|it| !QuestionKind::USUAL.contains(it))
}

static SWEPT: LazyLock<Vec<(Question, Json)>> = LazyLock::new(|| {
    // These versions differ only in `failover`, and take turns.
    let version = |seed: u64| [QuestionVersion::Three, QuestionVersion::Two][seed as usize % 2];
    let of_seed = |seed: u64| kinds().map(move |kind| with_facts(version(seed), kind, seed));
    test_support::sweep(0..SEEDS).flat_map(of_seed).collect()
});

/// A write, as the picture shows it.
struct Shown<'a> {
    step: usize,
    who: &'a Json,
    /// Its kind and its value.
    what: (&'a str, String),
    at: usize,
    /// Each copy that gets it, and the step in which it does.
    arrivals: Vec<(usize, usize)>,
}

impl Shown<'_> {
    fn is_at(&self, copy: usize, step: usize) -> bool {
        self.arrivals.iter().any(|it| it.0 == copy && it.1 <= step)
    }

    fn count(&self, step: usize) -> usize {
        self.arrivals.iter().filter(|it| it.1 <= step).count()
    }
}

/// The facts of a question.
struct Exam<'a> {
    facts: &'a Json,
    steps: &'a [Json],
    writes: Vec<Shown<'a>>,
    copies: usize,
    end: usize,
}

fn text(json: &Json) -> String {
    json.as_str().map_or_else(|| json.to_string(), String::from)
}

fn values<'a>(writes: impl Iterator<Item = &'a Shown<'a>>) -> String {
    let all = Vec::from_iter(writes.map(|it| it.what.1.as_str())).join(" ");
    if all.is_empty() {
        "nothing".to_owned()
    } else {
        all
    }
}

impl<'a> Exam<'a> {
    fn of(facts: &'a Json) -> Exam<'a> {
        let (steps, mut writes) = (list(&facts["steps"]), Vec::<Shown>::new());
        for (step, it) in steps.iter().enumerate() {
            if let Some((kind, value)) = it["what"].as_object().and_then(|it| it.iter().next()) {
                let copies = list(&it["reaches"]).iter().chain([&it["at"]]);
                writes.push(Shown {
                    step,
                    who: &it["who"],
                    what: (kind, text(value)),
                    at: number(&it["at"]),
                    arrivals: copies.map(|copy| (number(copy), step)).collect(),
                });
            } else if let Some(write) = writes.iter_mut().find(|write| it["write"] == write.step) {
                write.arrivals.push((number(&it["copy"]), step));
            }
        }
        let (copies, end) = (list(&facts["copies"]).len(), steps.len());
        Exam {
            facts,
            steps,
            writes,
            copies,
            end,
        }
    }

    fn name(&self, copy: usize) -> String {
        text(&self.facts["copies"][copy])
    }

    /// The copies that steps of this kind happen to.
    fn those(&self, kind: &str) -> Vec<usize> {
        let meant = self.steps.iter().filter(|it| it["step"] == kind);
        meant.map(|it| number(&it["copy"])).collect()
    }

    fn reads(&self) -> impl Iterator<Item = (usize, &Json, usize)> {
        let reads = self
            .steps
            .iter()
            .enumerate()
            .filter(|(_, it)| it["step"] == "read");
        reads.map(|(step, it)| (step, &it["who"], number(&it["from"][0])))
    }

    /// How many machines must have a write before “done”.
    fn needed(&self) -> usize {
        match &*text(&self.facts["rule"]) {
            "async" => 1,
            "semi_sync" => 2,
            "majority" => self.copies / 2 + 1,
            _ => self.copies,
        }
    }

    /// Whether so many machines can get a new leader.
    fn can_promote(&self, machines: usize) -> bool {
        self.facts["has_votes"] != true || machines > self.copies / 2
    }

    fn survives(&self, write: &Shown, broken: &[usize]) -> bool {
        write.arrivals.iter().any(|it| !broken.contains(&it.0))
    }

    fn value(&self, copy: usize, step: usize) -> String {
        let last = self.writes.iter().rfind(|it| it.is_at(copy, step));
        last.map_or("0".to_owned(), |it| it.what.1.clone())
    }

    fn answer(&self, ask: &str) -> String {
        let (first, all, end) = (&self.writes[0], || self.writes.iter(), self.end);
        match ask {
            "Which orders survive?" => {
                values(all().filter(|it| self.survives(it, &self.those("break"))))
            }
            "Which two machines may break?" => {
                let pairs = (0..self.copies).flat_map(|last| (0..last).map(move |it| [it, last]));
                let spare = pairs.filter(|pair| all().all(|it| self.survives(it, pair)));
                Vec::from_iter(spare.flatten().map(|it| self.name(it))).join(" ")
            }
            "When does Alice hear “done”?" => {
                let step = (0..end).find(|step| first.count(*step) >= self.needed());
                step.map_or("never".to_owned(), |step| format!("after {}", step + 1))
            }
            "What happens to Alice’s order?" => {
                let not = if first.count(end) < self.needed() {
                    "not"
                } else {
                    ""
                };
                let survives = self.survives(first, &self.those("break"));
                format!(
                    "{not} acknowledged {}",
                    if survives { "survives" } else { "lost" }
                )
            }
            "What do the two reads return?" => {
                Vec::from_iter(self.reads().map(|(step, _, copy)| self.value(copy, step)))
                    .join(" then ")
            }
            "Which reads are stale?" => {
                let stale = self
                    .reads()
                    .filter(|(step, _, copy)| self.value(*copy, *step) != self.value(0, *step));
                let steps = Vec::from_iter(stale.map(|(step, ..)| (step + 1).to_string()));
                if steps.is_empty() {
                    "none".to_owned()
                } else {
                    steps.join(" ")
                }
            }
            "Which promise broke in this chat?" => self.broken_promises(),
            "Who takes over, and which acknowledged orders are lost?" => {
                let up = (1..self.copies).filter(|it| !self.those("crash").contains(it));
                if !self.can_promote(up.clone().count()) {
                    return "nobody can take over".to_owned();
                }
                let best = up
                    .max_by_key(|copy| all().filter(|it| it.is_at(*copy, end)).count())
                    .expect("a follower is up");
                let lost =
                    all().filter(|it| it.count(end) >= self.needed() && !it.is_at(best, end));
                format!("{} leads lost {}", self.name(best), values(lost))
            }
            "Who hears “done”?" => {
                let near = number(&self.steps[0]["before"]);
                let for_lease = if self.facts["has_lease"] == true {
                    self.copies / 2 + 1
                } else {
                    0
                };
                let [old, new] =
                    [near, self.copies - near].map(|side| side >= self.needed().max(for_lease));
                let new = new && self.can_promote(self.copies - near);
                [["nobody", "bob"], ["alice", "both"]][usize::from(old)][usize::from(new)]
                    .to_owned()
            }
            "What does the follower get when it is back?" => {
                let (copy, is_empty) = (self.those("restart")[0], !self.those("break").is_empty());
                values(all().filter(|it| is_empty || !it.is_at(copy, end)))
            }
            "What does L do when it is back?" => {
                let new = self.those("takeover")[0];
                let only = |one, other| {
                    values(all().filter(|it| it.is_at(one, end) && !it.is_at(other, end)))
                };
                format!("drops {} gets {}", only(0, new), only(new, 0))
            }
            "Which value stays in the end?" => {
                let stamp = |it: &&Shown| {
                    3 * it.step as i64 + self.facts["clocks"][it.at].as_i64().expect("a number")
                };
                values(all().max_by_key(stamp).into_iter())
            }
            "Which values stay in the end?" => {
                values(all().filter(|old| !all().any(|new| has_seen(new, old))))
            }
            "What is in the cart in the end?" => self.cart(),
            "What do the copies hold in the end?" => self.repaired(),
            _ => panic!("no rule answers “{ask}”"),
        }
    }

    fn broken_promises(&self) -> String {
        let mut broken = BTreeSet::new();
        for (step, who, copy) in self.reads() {
            for missed in self
                .writes
                .iter()
                .filter(|it| it.step < step && !it.is_at(copy, step))
            {
                let mut earlier = self.reads().filter(|it| it.0 < step && it.1 == who);
                broken.extend((missed.who == who).then_some("read your writes"));
                broken.extend(
                    earlier
                        .any(|it| missed.is_at(it.2, it.0))
                        .then_some("monotonic reads"),
                );
                broken.extend(
                    (missed.step == 0 && self.writes[1].is_at(copy, step))
                        .then_some("consistent prefix"),
                );
            }
        }
        broken
            .into_iter()
            .map(String::from)
            .reduce(|one, other| one + other.as_str())
            .unwrap_or("none of them".to_owned())
    }

    /// An observed-remove set.
    fn cart(&self) -> String {
        let kept = ["tea", "jam", "egg"].into_iter().filter(|item| {
            let find = |kind| {
                self.writes
                    .iter()
                    .find(|it| it.what == (kind, (*item).to_owned()))
            };
            match (find("addition"), find("removal")) {
                (Some(added), Some(removed)) => !has_seen(removed, added),
                (None, Some(_)) => false,
                (added, None) => added.is_some() || *item != "egg",
            }
        });
        kept.map(String::from)
            .reduce(|all, it| format!("{all} {it}"))
            .unwrap_or("nothing".to_owned())
    }

    fn repaired(&self) -> String {
        // For each copy, the step of the write that it holds.
        let mut held = vec![None; self.copies];
        for (step, it) in self.steps.iter().enumerate() {
            if let Some(write) = self.writes.iter().find(|it| it.step == step) {
                write
                    .arrivals
                    .iter()
                    .for_each(|(copy, _)| held[*copy] = Some(step));
            } else if let Some(asked) = it["from"].as_array() {
                let newest = asked.iter().filter_map(|copy| held[number(copy)]).max();
                asked.iter().for_each(|copy| held[number(copy)] = newest);
            }
        }
        let value = |step: Option<usize>| {
            step.map_or("0".to_owned(), |it| text(&self.steps[it]["what"]["number"]))
        };
        Vec::from_iter(held.into_iter().map(value)).join(" ")
    }
}

fn has_seen(new: &Shown, old: &Shown) -> bool {
    old.step < new.step && old.is_at(new.at, new.step)
}

/// The words of an answer that carry its meaning.
fn gist(answer: &str) -> Vec<String> {
    let words = answer.split([' ', ',', '.', ':']).map(str::to_lowercase);
    words
        .filter(|it| !["", "and", "but", "only", "step", "steps"].contains(&&**it))
        .collect()
}

#[test]
fn the_rules_of_a_textbook_give_the_engines_key_and_no_other_choice() {
    for (question, facts) in SWEPT.iter() {
        let answer = gist(&Exam::of(facts).answer(question.ask));
        let fitting = (0..4).filter(|it| gist(&question.choices[*it].words) == answer);
        let line = golden::line(&(question.clone(), facts.clone()));
        assert_eq!(
            Vec::from_iter(fitting),
            [question.key],
            "{answer:?} for {line}"
        );
    }
}

#[test]
fn the_run_of_a_reason_opens_without_a_question_about_its_names() {
    for (question, _) in SWEPT.iter() {
        let evidence = &question.choices[question.key].evidence;
        let Some(Witness::Run(text)) = &evidence.proof else {
            panic!("{:?} has no run", question.kind);
        };
        text_form::read(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
        assert_eq!(text_form::lint(text), [], "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn a_seed_gives_the_same_question_for_ever() {
    let first = kinds().flat_map(|kind| (0..4).map(move |seed| (kind, seed)));
    // With these, every way to ask is in the file.
    let all = first.chain([(QuestionKind::Failover, 95), (QuestionKind::CatchUp, 4)]);
    let lines = all.map(|(kind, seed)| golden::line(&with_facts(QuestionVersion::Two, kind, seed)));
    test_support::assert_released(
        &String::from_iter(lines),
        include_str!("../golden/played.txt"),
    );
}

/// A blind guess is right in one of four questions.
#[test]
fn no_habit_or_position_is_right_in_a_third_of_the_questions() {
    let check = |name: &str, guess: &dyn Fn(&Question, &Json) -> Option<usize>| {
        let right = SWEPT
            .iter()
            .filter(|(it, facts)| guess(it, facts) == Some(it.key))
            .count();
        assert!(
            test_support::is_rare(right, SWEPT.len(), 3),
            "{name}: {right} of {}",
            SWEPT.len()
        );
    };
    for place in 0..4 {
        check("a position", &|_, _| Some(place));
    }
    for (name, score) in HABITS {
        check(name, &|it, facts| {
            (0..4)
                .rev()
                .max_by_key(|place| score(&it.choices[*place].words, it, facts))
        });
    }
}

#[test]
#[ignore = "slow"]
fn most_stories_of_a_kind_differ() {
    for kind in kinds() {
        let stories = Vec::from_iter(
            SWEPT
                .iter()
                .filter(|(it, _)| it.kind == kind)
                .map(|(_, facts)| facts.to_string()),
        );
        let repeated = stories.len() - BTreeSet::from_iter(&stories).len();
        assert!(
            test_support::is_rare(repeated, stories.len(), 10),
            "{kind:?}: {repeated}"
        );
    }
}

#[test]
fn a_class_can_get_them_on_sheets_and_in_moodle() {
    let plan = ClassPlan {
        list_rules: questions::ListRules::Newest,
        title: ClassPlan::TITLE.to_owned(),
        kinds: vec![QuestionKind::CatchUp],
        per_kind: 1,
        seed: "v2-7".parse().unwrap(),
    };
    let variants = plan.variants(&["Ann".to_owned()]);
    let xml = moodle(&plan, &variants);
    assert!(roxmltree::Document::parse(&xml).is_ok() && xml.contains("/Catching up<"));
    assert!(
        sheet(&plan, &variants, AnswerKey::AtTheEnd).contains("#practice?kind=catch-up&amp;seed=")
    );
}
