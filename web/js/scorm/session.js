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
    mode: 'cmi.core.lesson_mode',
    student: 'cmi.core.student_id',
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
    mode: 'cmi.mode',
    student: 'cmi.learner_id',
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
  const { api: name, prefix, finish, core, status, mode, student, response, wrong, fields, time } = VERSIONS[version];
  const api = findApi(name);
  const does = (verb, ...given) => {
    try {
      return String(api[prefix + verb](...given)) === 'true';
    } catch {
      // Some platforms throw if there is no connection.
      return false;
    }
  };
  if (!api || !does('Initialize', '')) return undefined;
  const get = (field) => String(api[`${prefix}GetValue`](field) ?? '');
  const keep = (/** @type {object} */ values) => {
    const taken = Object.entries(values).map(([field, value]) => does('SetValue', field, String(value)));
    return does('Commit', '') && !taken.includes(false);
  };

  /** What the student has reached, and what the platform has taken for the next visit. */
  let known = { score: Number(get(`${core}.score.raw`)) || 0, isComplete: ['completed', 'passed'].includes(get(status)), saved: get('cmi.suspend_data') };
  /** @param {{ score: number, isComplete: boolean, saved?: string }} news */
  const knownWith = ({ score, isComplete, saved = known.saved }) => ({ score: Math.max(known.score, score), isComplete: known.isComplete || isComplete, saved });
  // A platform gives each tab a copy of the student's data, and keeps what was sent last. So the tabs tell each other.
  const tabs = new BroadcastChannel(`replicascope ${location.pathname} ${get(student)}`);
  tabs.onmessage = ({ data }) => {
    known = knownWith(data);
  };
  // Without a status, a platform takes the visit itself for completion. Without `suspend`, it forgets the visit.
  const isNew = ['', 'not attempted', 'unknown'].includes(get(status));
  keep({ [`${core}.exit`]: 'suspend', ...(isNew ? { [status]: 'incomplete' } : {}) });
  addEventListener('pagehide', () => {
    keep({ [`${core}.session_time`]: time(Math.round(performance.now() / 1000)) });
    does(finish, '');
  }, { once: true });

  return {
    /** Whether the student only looks at the activity. A platform need not keep anything of that. */
    isPreview: get(mode) === 'browse',

    /** Whether the student has completed the activity, on this visit or an earlier one. */
    isComplete: () => known.isComplete,

    /** What the platform has taken for the next visit. */
    saved: () => known.saved,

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
      const next = knownWith({ score, isComplete, saved });
      const isTaken = keep({
        [`${core}.score.min`]: 0,
        [`${core}.score.max`]: 100,
        [`${core}.score.raw`]: next.score,
        ...fields({ ...next, hasPassed: hasPassed === undefined ? undefined : next.isComplete }),
        ...(saved === undefined ? {} : { 'cmi.suspend_data': saved }),
      });
      // A solved exercise is sent again with the next report. A refused answer is not, because the student may give another.
      if (isTaken || saved === undefined) {
        known = next;
        tabs.postMessage(known);
      }
      return isTaken;
    },
  };
}
