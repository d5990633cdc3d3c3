// One visit of a student, as the learning platform hears of it, in SCORM 1.2 or 2004.

/**
 * @typedef {object} Result
 * @property {number} score From 0 to 100.
 * @property {boolean} isComplete
 * @property {boolean} [hasPassed] Only an exercise can be passed or failed.
 */

/** @param {Result} result */
const completion = ({ isComplete }) => (isComplete ? 'completed' : 'incomplete');

/** @param {Result} result */
const success = ({ hasPassed }) => (hasPassed ? 'passed' : 'failed');

/** How many characters of a response a platform must be able to keep. */
const RESPONSE_MAX = 250;

/** What the two versions call the same things. */
const VERSIONS = {
  '1.2': {
    api: 'API',
    prefix: 'LMS',
    finish: 'Finish',
    core: 'cmi.core',
    status: 'cmi.core.lesson_status',
    response: 'student_response',
    wrong: 'wrong',
    /** @param {Result} result */
    fields: (result) => ({ 'cmi.core.lesson_status': result.hasPassed === undefined ? completion(result) : success(result) }),
    /** @param {number} seconds */
    time: (seconds) => [seconds / 3600, (seconds / 60) % 60, seconds % 60].map((part) => String(Math.floor(part)).padStart(2, '0')).join(':'),
  },
  2004: {
    api: 'API_1484_11',
    prefix: '',
    finish: 'Terminate',
    core: 'cmi',
    status: 'cmi.completion_status',
    response: 'learner_response',
    wrong: 'incorrect',
    /** @param {Result} result */
    fields: (result) => ({
      'cmi.score.scaled': result.score / 100,
      'cmi.completion_status': completion(result),
      ...(result.hasPassed === undefined ? {} : { 'cmi.success_status': success(result) }),
    }),
    /** @param {number} seconds */
    time: (seconds) => `PT${seconds}S`,
  },
};

/**
 * The platform's object, which is in a window around this one, or around the one that has opened it.
 * @param {string} name
 */
function findApi(name) {
  for (const start of [window, window.top.opener]) {
    for (let at = start; at; at = at === at.parent ? undefined : at.parent) {
      try {
        if (at[name]) return at[name];
      } catch {
        // That window belongs to another site.
      }
    }
  }
  return undefined;
}

/**
 * Begins the session, and ends it when the student leaves. Returns nothing if there is no platform.
 * @param {string} version
 */
export function begin(version) {
  const { api: name, prefix, finish, core, status, response, wrong, fields, time } = VERSIONS[version];
  const api = findApi(name);
  const does = (verb, ...given) => String(api[prefix + verb](...given)) === 'true';
  if (!api || !does('Initialize', '')) return undefined;
  const get = (field) => String(api[`${prefix}GetValue`](field) ?? '');
  const keep = (/** @type {object} */ values) => {
    const taken = Object.entries(values).map(([field, value]) => does('SetValue', field, String(value)));
    return does('Commit', '') && !taken.includes(false);
  };

  let wasComplete = ['completed', 'passed'].includes(get(status));
  let best = Number(get(`${core}.score.raw`)) || 0;
  // Without a status, a platform takes the visit itself for completion. Without `suspend`, it forgets the visit.
  const isNew = ['', 'not attempted', 'unknown'].includes(get(status));
  keep({ [`${core}.exit`]: 'suspend', ...(isNew ? { [status]: 'incomplete' } : {}) });
  addEventListener('pagehide', () => {
    keep({ [`${core}.session_time`]: time(Math.round(performance.now() / 1000)) });
    does(finish, '');
  }, { once: true });

  return {
    /** What an earlier visit has left. */
    saved: () => get('cmi.suspend_data'),

    /**
     * Adds a try to the platform's list of interactions, which the next report commits. Not every platform has that list.
     * @param {string} tried
     * @param {boolean} isRight
     */
    noteTry(tried, isRight) {
      const count = Number.parseInt(get('cmi.interactions._count'), 10);
      if (Number.isNaN(count)) return;
      const values = { id: `try-${count + 1}`, type: 'fill-in', [response]: tried.slice(0, RESPONSE_MAX), result: isRight ? 'correct' : wrong };
      for (const [field, value] of Object.entries(values)) does('SetValue', `cmi.interactions.${count}.${field}`, value);
    },

    /**
     * Reports a result, and returns whether the platform has taken it. A later try never makes it worse.
     * @param {Result} result
     * @param {string} [saved] For the next visit.
     */
    report({ score, isComplete, hasPassed }, saved) {
      best = Math.max(best, score);
      wasComplete ||= isComplete;
      return keep({
        [`${core}.score.min`]: 0,
        [`${core}.score.max`]: 100,
        [`${core}.score.raw`]: best,
        ...fields({ score: best, isComplete: wasComplete, hasPassed: hasPassed === undefined ? undefined : wasComplete }),
        ...(saved === undefined ? {} : { 'cmi.suspend_data': saved }),
      });
    },
  };
}
