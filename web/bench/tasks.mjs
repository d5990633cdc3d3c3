// What the page's own thread does, by the browser's trace.

const CATEGORIES = ['toplevel', 'blink.user_timing', 'devtools.timeline', 'disabled-by-default-devtools.timeline'];

/**
 * Traces the browser while `meanwhile` runs. Returns all events, those of the page's own thread (`ours`), and its tasks. The
 * length of a task is the time that the thread had a processor. What it waits for one is the machine's affair.
 * @template T
 * @param {import('@playwright/test').CDPSession} session one of the whole browser
 * @param {() => Promise<T>} meanwhile
 */
export async function trace(session, meanwhile) {
  const events = [];
  const collect = ({ value }) => events.push(...value);
  session.on('Tracing.dataCollected', collect);
  await session.send('Tracing.start', { transferMode: 'ReportEvents', traceConfig: { includedCategories: CATEGORIES } });
  const result = await meanwhile();
  const complete = new Promise((done) => session.once('Tracing.tracingComplete', done));
  await session.send('Tracing.end');
  await complete;
  session.off('Tracing.dataCollected', collect);
  const main = mainThread(events);
  const ours = events.filter((event) => event.ph === 'X' && event.pid === main.pid && event.tid === main.tid);
  const whole = ours.filter(({ name }) => name === 'RunTask').sort((one, other) => one.ts - other.ts);
  const tasks = whole.map(({ ts, dur, tdur = dur }) => ({ begin_us: ts, end_us: ts + dur, ms: tdur / 1000, waited_ms: (dur - tdur) / 1000 }));
  return { events, ours, main, tasks, result };
}

/** The thread on which this page's scripts run: of those with that name, the one with the most to do. */
function mainThread(events) {
  const threads = events.filter((event) => event.name === 'thread_name' && event.args.name === 'CrRendererMain');
  // By time, not by the number of events: one long task is a single event, and a spare renderer has many short ones.
  const tasks = events.filter(({ name, ph }) => name === 'RunTask' && ph === 'X');
  const load = ({ pid, tid }) => tasks.filter((task) => task.pid === pid && task.tid === tid).reduce((sum, { dur }) => sum + dur, 0);
  return threads.sort((one, other) => load(other) - load(one))[0];
}
