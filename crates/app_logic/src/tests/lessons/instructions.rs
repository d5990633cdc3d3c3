//! Finds what a lesson tells its reader to do. Each instruction names its control in bold, as the figure labels it.

/// A sentence that begins with one of these has to be an instruction that can be carried out.
const VERBS: [&str; 9] = [
    "Choose ", "Move ", "Turn ", "Press ", "Play ", "Raise ", "Lower ", "Switch ", "Try ",
];

#[derive(Debug, PartialEq)]
pub(super) enum Action<'a> {
    /// "Choose **Sync**", in whichever menu has it.
    Choose(&'a str),
    /// "Move **Replication lag** to 30 ms", or "Turn on **Fencing**".
    Turn(&'a str, &'a str),
    /// "Press **Play**", once.
    Play,
}

#[derive(Debug, PartialEq)]
pub(super) struct Instruction<'a> {
    pub actions: Vec<Action<'a>>,
    /// The sentence after it.
    pub outcome: &'a str,
}

pub(super) fn instructions(text: &str) -> Vec<Instruction<'_>> {
    let mut all = Vec::new();
    for paragraph in text
        .lines()
        .skip(1)
        .filter(|line| !line.starts_with(['-', '|']))
    {
        let mut sentences = paragraph.split(". ").peekable();
        while let Some(sentence) = sentences.next() {
            let actions = actions(sentence);
            if actions.is_empty() {
                assert!(
                    !VERBS.iter().any(|verb| sentence.starts_with(verb)),
                    "no control is named: {sentence}"
                );
            } else {
                let outcome = sentences
                    .peek()
                    .unwrap_or_else(|| panic!("no sentence follows: {sentence}"));
                all.push(Instruction { actions, outcome });
            }
        }
    }
    all
}

fn actions(sentence: &str) -> Vec<Action<'_>> {
    let pieces: Vec<&str> = sentence.split("**").collect();
    let bold = pieces.windows(3).step_by(2);
    bold.filter_map(|around| {
        let (before, control, after) = (around[0].to_lowercase(), around[1], around[2]);
        Some(match before.split_whitespace().next_back()? {
            "choose" => Action::Choose(control),
            "move" => Action::Turn(control, after.trim_start_matches(" to ").split(',').next()?),
            "on" if before.ends_with("turn on ") => Action::Turn(control, "on"),
            "press" if control == "Play" => Action::Play,
            _ => return None,
        })
    })
    .collect()
}

#[test]
fn a_sentence_can_have_several_actions() {
    let actions = vec![
        Action::Turn("Lag", "3 s"),
        Action::Choose("Sync"),
        Action::Play,
    ];
    assert_eq!(
        instructions(
            "Heading\nA **write**. Move **Lag** to 3 s, choose **Sync**, and press **Play**. She waits. Why?"
        ),
        [Instruction {
            actions,
            outcome: "She waits"
        }]
    );
}
