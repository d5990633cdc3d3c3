//! A client's workload: which operation comes next, and when.
//!
//! The scenario gives each client a plan: a list of steps, or random reads and writes at given rates. The scenario's script
//! of timed events can add further operations, which go first. An `Act` is a read or a write with its options.

use super::{Client, ClientCtx, ClientEffect, application};
use crate::primitives::ids::{Change, ItemId, KeyId, OpId, PartitionId, Value};
use crate::primitives::rng::{ClientChoice, Draw, DrawAddress};
use crate::scenario::{Act, ClientOperation, ClientWorkload, RandomChanges, When};

impl Client {
    /// Begins the next operation that is due, unless one is pending.
    pub(super) fn begin_due_operations(&mut self, ctx: &mut ClientCtx<'_>) {
        while self.pending.is_none() {
            if let Some(act) = self.scripted_ops.pop_front() {
                let op = self.op_id(OpId::SCRIPTED + self.scripted_ops_begun);
                self.scripted_ops_begun += 1;
                let is_planned = false;
                self.begin_operation(op, act, is_planned, ctx);
            } else if self.next_step_at.is_some_and(|at| at <= ctx.now) {
                self.next_step_at = None;
                self.begin_next_step(ctx);
            } else {
                return;
            }
        }
    }

    /// Begins the plan's next operation, or skips it if its conditions are not met.
    fn begin_next_step(&mut self, ctx: &mut ClientCtx<'_>) {
        let op = self.op_id(self.next_step);
        self.next_step += 1;
        let act = match &ctx.scenario.clients[usize::from(self.id.0)].workload {
            ClientWorkload::Steps(steps) => {
                let step = &steps[op.number as usize];
                if !self.meets_conditions(&step.when) {
                    None
                } else if self.has_application() {
                    application::prepare_step(self, op, step.act, ctx)
                } else {
                    Some(step.act)
                }
            }
            ClientWorkload::Random { keys, changes } => {
                self.last_random_op_at = ctx.now;
                Some(Act {
                    operation: random_operation(op, keys, *changes, ctx),
                    quorum: None,
                    path: 0,
                    idempotency_key: None,
                })
            }
        };
        let is_planned = true;
        match act {
            Some(act) => self.begin_operation(op, act, is_planned, ctx),
            None => self.schedule_next_step(ctx),
        }
    }

    /// A step may demand that the client has read certain values (`saw`), or that its last step got no answer (`unanswered`).
    fn meets_conditions(&self, when: &When) -> bool {
        let was_read = |(key, value): &(KeyId, Value)| self.last_read_value(*key) == *value;
        when.saw.iter().all(was_read) && (self.last_step_unanswered || !when.unanswered)
    }

    /// Sets `next_step_at`, and asks to be woken then.
    pub(super) fn schedule_next_step(&mut self, ctx: &mut ClientCtx<'_>) {
        // A step that waits for a step of another client is scheduled when that one has ended.
        if let Some(application) = &self.application
            && application.waits_for_handover(self.next_step)
        {
            self.next_step_at = None;
            return;
        }
        self.next_step_at = match &ctx.scenario.clients[usize::from(self.id.0)].workload {
            ClientWorkload::Steps(steps) => steps
                .get(self.next_step as usize)
                .map(|step| ctx.now.after_us(step.wait_us)),
            ClientWorkload::Random { .. } => {
                let rates = ctx.settings.rates[usize::from(self.id.0)];
                let ops_per_s = rates.writes_per_s + rates.reads_per_s;
                let draw = draw_for(self.op_id(self.next_step), ClientChoice::Pace, ctx);
                // Exponential gaps give a Poisson process, except that an operation waits for the one before.
                let gap_us = -libm::log1p(-draw.uniform()) / ops_per_s * 1e6;
                let at = self.last_random_op_at.after_us(gap_us as u64);
                (ops_per_s > 0.0).then_some(at.max(ctx.now))
            }
        };
        if let Some(at) = self.next_step_at {
            ctx.effects.push(ClientEffect::WakeAt(at));
        }
    }

    pub(super) fn plans_to_write(&self, ctx: &ClientCtx<'_>) -> bool {
        let id = usize::from(self.id.0);
        match &ctx.scenario.clients[id].workload {
            ClientWorkload::Steps(steps) => steps
                .iter()
                .any(|step| matches!(step.act.operation, ClientOperation::Write(..))),
            ClientWorkload::Random { .. } => ctx.settings.rates[id].writes_per_s > 0.0,
        }
    }
}

/// Draws a write to one of the keys, or a read of all of them, in the ratio of the client's rates.
fn random_operation(
    op: OpId,
    keys: &[KeyId],
    changes: RandomChanges,
    ctx: &mut ClientCtx<'_>,
) -> ClientOperation {
    let rates = ctx.settings.rates[usize::from(op.client.0)];
    let ops_per_s = rates.writes_per_s + rates.reads_per_s;
    let draw = draw_for(op, ClientChoice::WriteOrRead, ctx);
    if draw.uniform() * ops_per_s < rates.writes_per_s {
        ClientOperation::Write(keys[draw.pick(keys.len())], random_change(op, changes, ctx))
    } else {
        ClientOperation::Read(keys.iter().copied().collect())
    }
}

fn random_change(op: OpId, changes: RandomChanges, ctx: &mut ClientCtx<'_>) -> Change {
    match changes {
        // The value is the write's serial number, so it is unique, and the web page shows the two as the same.
        RandomChanges::Write => Change::Set(Value::Number(i64::from(*ctx.writes) + 1)),
        RandomChanges::Add => Change::Add(1),
        RandomChanges::Items => {
            let draw = draw_for(op, ClientChoice::Item, ctx);
            let item = ItemId(draw.pick(ctx.scenario.names.items.len().max(1)) as u8);
            // Inserts are twice as frequent as removals. `oddity` is a second random number of the same draw.
            if draw.oddity % 3 < 2 {
                Change::Insert(item)
            } else {
                Change::Remove(item)
            }
        }
    }
}

/// The random draw for one choice of an operation. The result does not depend on other draws.
#[inline]
fn draw_for(op: OpId, choice: ClientChoice, ctx: &mut ClientCtx<'_>) -> Draw {
    let address = DrawAddress::choice(choice, op, PartitionId(0));
    ctx.rng.draw(address)
}
