// The first page of a SCORM package. It turns what the student does into a result for the learning platform.
import { begin } from './session.js';

const { version, content } = document.body.dataset;
const session = begin(version);
const said = document.querySelector('[role=status]');
if (!session) said.textContent = 'No learning platform answers, so your result is not saved. Open this from your course.';

/** @type {(result: import('./session.js').Result, saved?: string) => void} */
function report(result, saved) {
  if (session) said.textContent = session.report(result, saved) ? '' : 'Your course has not saved this result. Check your connection, and try again.';
}

if (content === 'exercise') {
  addEventListener('replica-result', (event) => {
    const { reached, settings, moves } = /** @type {CustomEvent} */ (event).detail;
    const tried = Object.entries(settings).map(([pointer, value]) => `${pointer}=${JSON.stringify(value)}`);
    session?.noteTry(moves === undefined ? tried.join(' ') : `moves=${moves}`, reached);
    report({ score: reached ? 100 : 0, isComplete: reached, hasPassed: reached });
  });
}

if (content === 'figure') {
  // Nobody watches the playground to its end. It is there to be changed.
  const isPlayground = document.querySelector('replica-scope').getAttribute('story') === 'playground';
  addEventListener(isPlayground ? 'replica-changed' : 'replica-ended', () => report({ score: 100, isComplete: true }));
}

if (content === 'lessons') {
  const frame = document.querySelector('iframe');
  // `web/learn.js` uses this instead of the browser's storage, which students may share.
  const progressStorage = session && {
    getItem: () => session.saved() || '{}',
    setItem(_key, text) {
      const chapters = Object.values(JSON.parse(text));
      const points = chapters.reduce((sum, chapter) => sum + (chapter.points ?? 0), 0);
      const isComplete = chapters.filter((chapter) => chapter.done).length === Number(frame.dataset.chapters);
      report({ score: Math.round((100 * points) / Number(frame.dataset.points)), isComplete }, text);
    },
  };
  Object.assign(frame, { progressStorage, src: frame.dataset.src });
}
