// The first page of a SCORM package. It turns what the student does into a result for the learning platform.
import { begin } from './session.js';

const { version, content } = document.body.dataset;
const session = begin(version);
const said = document.querySelector('[role=status]');
if (!session) said.textContent = 'No learning platform answers, so your result is not saved. Open this from your course.';
if (session?.isPreview) said.textContent = 'This is a preview, so your result may not be saved. For a grade, enter the activity.';
const always = said.textContent;

/** How long a student must watch the playground, which may never end. `Assignment::instruction` names this time. */
const WATCH_MS = 20_000;
/** After a longer silence, the figure has paused. */
const TICK_MS_MAX = 1000;

/** Replaces the instruction once the platform has the grade. */
function confirmGrade() {
  /** @type {HTMLElement} */
  const task = document.querySelector('.task');
  if (task && session?.isComplete() && !session.isPreview) task.textContent = task.dataset.done;
}
confirmGrade();

/** @type {(result: import('./session.js').Result, saved?: string) => boolean} Returns whether the platform has taken it. */
function report(result, saved) {
  const isTaken = session?.report(result, saved);
  if (session) said.textContent = isTaken ? always : 'Your course has not saved this result. Check your connection, and try again.';
  if (isTaken) confirmGrade();
  return isTaken;
}

if (content === 'exercise') {
  addEventListener('replica-result', (event) => {
    const { reached, settings, moves } = /** @type {CustomEvent} */ (event).detail;
    const tried = Object.entries(settings).map(([pointer, value]) => `${pointer}=${JSON.stringify(value)}`);
    session?.noteTry(moves === undefined ? tried.join(' ') : `moves=${moves}`, reached);
    report({ score: reached ? 100 : 0, isComplete: reached, hasPassed: reached });
  });
}

const complete = () => report({ score: 100, isComplete: true });

if (content === 'figure' || content === 'playground') addEventListener('replica-ended', complete);

if (content === 'playground') {
  addEventListener('replica-changed', complete);
  let [watched_ms, last_ms] = [0, -Infinity];
  addEventListener('replica-cursor', ({ timeStamp }) => {
    if (timeStamp - last_ms < TICK_MS_MAX) watched_ms += timeStamp - last_ms;
    last_ms = timeStamp;
    if (watched_ms < WATCH_MS) return;
    watched_ms = 0;
    complete();
  });
}

if (content === 'lessons') {
  const frame = document.querySelector('iframe');
  // `web/js/manual/learn.js` uses this instead of the browser's storage, which students may share.
  const progressStorage = {
    getItem: () => session.saved() || '{}',
    setItem(_key, text) {
      const chapters = Object.values(JSON.parse(text));
      const points = chapters.reduce((sum, chapter) => sum + (chapter.points ?? 0), 0);
      const isComplete = chapters.filter((chapter) => chapter.done).length === Number(frame.dataset.chapters);
      const score = Math.round((100 * points) / Number(frame.dataset.points));
      if (!report({ score, isComplete }, text)) throw new Error('the platform has not taken the progress');
    },
  };
  if (session && !session.isPreview) Object.assign(frame, { progressStorage });
  frame.src = frame.dataset.src;
}
