//! Connects a game to the model checker, for any protocol: turns the model's actions into moves, and its states into positions.
//!
//! In a game, the player orders messages and faults to break a consistency guarantee. The *lookahead* is a search from the current
//! position. It yields the *outlook* (whether the game can still be won) and a hint.

use std::sync::Arc;

use text::language::{in_english, sentences};

use super::outlook::{Lookahead, Outlook};
use super::{GamePosition, Move, ValueFormat, wording};
use crate::explore::abstraction::{applying_is_an_action, with_timer_substitutes};
use crate::explore::bounds::{check, check_game};
use crate::explore::model::{Action, Model, Path, PathEntry};
use crate::explore::replay::{replay, replay_partial};
use crate::explore::{Bounds, FaultBounds, ReadResult, Refused, SearchTarget, draws};
use crate::primitives::ids::{NodeId, Place};
use crate::protocol::Replica;
use crate::protocol::leaderless::Leaderless;
use crate::protocol::multi_leader::MultiLeader;
use crate::protocol::single_leader::SingleLeader;
use crate::run;
use crate::scenario::{Delivery, NodeList, ProtocolKind, Puzzle, Scenario};

/// The limits of a game and of its search. A phone has to manage them.
const STATES_MAX: u32 = 1_000_000;
const BYTES_MAX: usize = 128 << 20;
const MOVES_MAX: u32 = 100;

/// The game after some number of moves: the position, its state in the model, and what the lookahead knows about it.
pub(super) struct Ply {
    pub position: GamePosition,
    pub outlook: Outlook,
    pub hint: Option<Move>,
    /// The combinations of values that the reads can return. Filled in only for the start of a game that can't be won.
    results: Vec<Vec<ReadResult>>,
    /// The actions that lead to this position.
    pub actions: Vec<Action>,
    state: Vec<u32>,
    /// The model's action for each of `position.moves`, in the same order.
    move_actions: Vec<Action>,
}

impl Ply {
    /// The actions that lead to the position after the chosen move, or `None` if that move is not allowed here.
    pub fn actions_with(&self, chosen: Move) -> Option<Vec<Action>> {
        let moves = &self.position.moves;
        let index = moves.iter().position(|other| *other == chosen)?;
        Some([&self.actions[..], &[self.move_actions[index]]].concat())
    }
}

/// [`Rules`] whose protocol type is erased.
pub(super) trait AnyRules {
    /// The position after some actions.
    fn ply(&mut self, actions: Vec<Action>) -> Ply;
    /// Begins a search from a position.
    fn begin_lookahead(&mut self, ply: &Ply);
    /// Continues the search, and stores its outlook and hint in `ply`.
    fn advance(&mut self, ply: &mut Ply, states: u32);
    /// A scenario that replays these actions.
    fn solution(&mut self, actions: &[Action]) -> Scenario;
    /// Describes the outlook of the start.
    fn sentence(&self, start: &Ply, format_value: ValueFormat<'_>) -> String;
    fn has_instant_requests(&self) -> bool;
    fn applying_is_a_move(&self) -> bool;
}

/// Translates between the moves of a game and the actions of its model.
struct Rules<R: Replica> {
    scenario: Scenario,
    target: SearchTarget,
    bounds: Bounds,
    model: Model<R>,
    start: Vec<u32>,
    lookahead: Lookahead,
}

pub(super) fn for_puzzle(
    scenario: &Scenario,
    puzzle: &Puzzle,
) -> Result<Box<dyn AnyRules>, Refused> {
    let bounds = Bounds {
        faults: FaultBounds {
            crashes: puzzle.crashes,
            lost: puzzle.cuts,
            elections: puzzle.elections,
        },
        time_us: 0,
        seed: scenario.seed,
        states: STATES_MAX,
        bytes: BYTES_MAX,
        steps: MOVES_MAX,
    };
    let target = SearchTarget::from(puzzle.promise);
    check(scenario, target, &bounds)?;
    check_game(scenario, &bounds)?;
    let scenario = &with_timer_substitutes(scenario, target, &bounds);
    let rules = match scenario.structure.kind {
        ProtocolKind::SingleLeader => Rules::<SingleLeader>::boxed,
        ProtocolKind::MultiLeader => Rules::<MultiLeader>::boxed,
        ProtocolKind::Leaderless => Rules::<Leaderless>::boxed,
    };
    Ok(rules(scenario, target, bounds))
}

impl<R: Replica + 'static> Rules<R> {
    fn boxed(scenario: &Scenario, target: SearchTarget, bounds: Bounds) -> Box<dyn AnyRules> {
        let without_symmetry = None;
        let (mut model, start) = Model::<R>::new(scenario, target, bounds, without_symmetry);
        model.elect_only_after_a_crash();
        Box::new(Rules {
            scenario: scenario.clone(),
            lookahead: Lookahead::new(&start),
            target,
            bounds,
            model,
            start,
        })
    }

    /// Whether this is an election that changes nothing, as when the replica leads already.
    fn is_futile_election(&mut self, state: &[u32], action: Action) -> bool {
        let Action::StartElection(node) = action else {
            return false;
        };
        // A state vector begins with the local state of each node.
        let (mut after, slot) = (state.to_vec(), usize::from(node.0));
        self.model.apply(&mut after, action);
        after[slot] == state[slot]
    }

    /// The replicas that get the request of a step that follows `actions`.
    fn receivers(&mut self, actions: &[Action], step: Action) -> Vec<NodeId> {
        let entries = self.path(&[actions, &[step]].concat()).entries;
        let sent_to = |entry: &PathEntry| {
            let receivers = entry.sent.iter().map(|id| self.model.envelope(*id).to);
            Vec::from_iter(receivers.filter_map(|receiver| match receiver {
                Place::Node(node) => Some(node),
                Place::Client(_) => None,
            }))
        };
        // A proxy passes the request on with the next action.
        let step_index = entries.iter().rposition(|entry| entry.action == step);
        let step_index = step_index.unwrap_or(entries.len());
        let proxy_hops = usize::from(self.scenario.structure.proxy().is_some());
        entries
            .get(step_index + proxy_hops)
            .map_or(Vec::new(), sent_to)
    }

    fn path(&mut self, actions: &[Action]) -> Path {
        self.model.record_path(&self.start, actions)
    }
}

impl<R: Replica + 'static> AnyRules for Rules<R> {
    fn ply(&mut self, actions: Vec<Action>) -> Ply {
        let mut state = self.start.clone();
        for action in &actions {
            self.model.apply(&mut state, *action);
        }
        let path = self.path(&actions);
        let (original, model) = (&self.scenario, &self.model);
        let replayed = replay_partial(original, model, &path, self.target, &self.bounds);
        let (seed, undelivered) = (replayed.scenario.seed, replayed.in_flight);
        let mut run = run::open(Arc::new(replayed.scenario), seed);
        run.seek(replayed.at);

        // The search knows a message by its content, and the run by the record that sent it.
        let sent: Vec<_> = Delivery::of_each_sent(&run.records()[..run.happened()]).collect();
        let mut in_flight = self.model.in_flight(&state).to_vec();
        let waiting = undelivered.into_iter().filter_map(|(message, delivery)| {
            in_flight.swap_remove(in_flight.iter().position(|id| *id == message)?);
            // The model's deliveries have no time of arrival.
            let arrives = None;
            let is_same = |(_, other): &&(_, Delivery)| Delivery { arrives, ..*other } == delivery;
            Some((message, sent.iter().find(is_same)?.0))
        });
        let waiting: Vec<_> = waiting.collect();
        let seq = |message| Some(waiting.iter().find(|(other, _)| *other == message)?.1);

        let is_won = self.model.is_broken(&state);
        let mut codes = Vec::new();
        if !is_won && actions.len() < MOVES_MAX as usize {
            self.model.actions(&state, &mut codes);
        }
        codes.retain(|code| !self.is_futile_election(&state, Action::decode(*code)));
        let as_move = |action| match action {
            Action::BeginStep(client, choice) => {
                let is_same_client =
                    |other: &&Action| matches!(other, Action::BeginStep(id, _) if *id == client);
                let step = actions.iter().filter(is_same_client).count();
                let mut asks = NodeList::default();
                if self.model.choices(client, step as u32) > 1 {
                    let nodes = draws::chosen_replicas(&self.scenario, client, step as u32, choice);
                    asks = nodes.into_iter().collect();
                }
                Some(Move::Step { client, step, asks })
            }
            Action::Deliver(message) => seq(message).map(Move::Deliver),
            Action::Drop(message) => seq(message).map(Move::Cut),
            Action::ApplyWrites(node, partition) => Some(Move::Apply(node, partition)),
            Action::Crash(node) => Some(Move::Crash(node)),
            Action::Restart(node) => Some(Move::Restart(node)),
            Action::StartElection(node) => Some(Move::Stand(node)),
            Action::Start(_) | Action::FireTimer(_) => None,
        };
        let (mut move_actions, mut moves) = (Vec::new(), Vec::new());
        for action in codes.into_iter().map(Action::decode) {
            let chosen_move = as_move(action);
            debug_assert!(chosen_move.is_some(), "the run does not have this message");
            // Several choices of a step may lead to the same replica.
            if let Some(chosen_move) = chosen_move
                && !moves.contains(&chosen_move)
            {
                move_actions.push(action);
                moves.push(chosen_move);
            }
        }
        let mut receivers = Vec::new();
        for (action, chosen_move) in move_actions.iter().zip(&moves) {
            if matches!(action, Action::BeginStep(..)) {
                let nodes = self.receivers(&actions, *action);
                receivers.extend(nodes.into_iter().map(|node| (*chosen_move, node)));
            }
        }
        Ply {
            position: GamePosition {
                run,
                waiting: waiting.iter().map(|(_, seq)| *seq).collect(),
                moves,
                is_won,
                receivers,
            },
            outlook: if is_won {
                Outlook::Wins { moves: 0 }
            } else {
                Outlook::Open
            },
            hint: None,
            results: Vec::new(),
            actions,
            state,
            move_actions,
        }
    }

    fn begin_lookahead(&mut self, ply: &Ply) {
        self.lookahead = Lookahead::new(&ply.state);
    }

    fn advance(&mut self, ply: &mut Ply, states: u32) {
        let (model, bounds) = (&mut self.model, &self.bounds);
        let (outlook, first_action) = self.lookahead.advance(model, bounds, states);
        let mut actions = ply.move_actions.iter();
        let index = actions.position(|action| Some(*action) == first_action);
        ply.hint = index.map(|index| ply.position.moves[index]);
        ply.outlook = outlook;
        if ply.actions.is_empty() && matches!(outlook, Outlook::Never { .. }) {
            ply.results = self.lookahead.results(&self.model);
        }
    }

    fn solution(&mut self, actions: &[Action]) -> Scenario {
        let path = self.path(actions);
        let (scenario, model) = (&self.scenario, &self.model);
        let found = in_english(|| replay(scenario, model, &path, self.target, &self.bounds));
        Arc::unwrap_or_clone(found.scenario)
    }

    fn sentence(&self, start: &Ply, format_value: ValueFormat<'_>) -> String {
        let found = wording::outlook_text(start.outlook, self.model.is_tested());
        let results = wording::only_results_text(&start.results, &self.scenario, format_value);
        sentences(&[&found, results.trim_start()])
    }

    fn has_instant_requests(&self) -> bool {
        self.model.has_instant_requests()
    }

    fn applying_is_a_move(&self) -> bool {
        applying_is_an_action(&self.scenario, &self.bounds)
    }
}
