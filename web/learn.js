// The learning path: questions, challenges and the reader's progress. `crates/xtask/src/documents/lesson/` writes the
// elements that this script looks for.
//
// The progress stays in this browser. Only in a SCORM package does it go to the learning platform instead.
(() => {
  /** The key under which version 1 kept the progress, for all sites on one origin. Another site may still need it. */
  const SHARED_KEY = 'replicascope.learn';

  /** The key under which the browser keeps the progress in this site. `boot.js` makes its keys in the same way. */
  const KEY = `${SHARED_KEY}:${new URL('.', location.href).pathname}`;

  /** A figure is loaded when it is this near to the visible part of the page. */
  const NEAR = '300px';

  /** It has to stay near for this long. So a reader who scrolls quickly to the end does not load all figures. */
  const STAY_MS = 150;

  /**
   * @typedef {object} Progress What the reader has done in one chapter.
   * @property {Record<string, number>} answers The chosen answers, by question.
   * @property {string[]} solved The stories of the solved challenges.
   * @property {boolean} done Whether nothing is left to do.
   * @property {number} [points] One for each right answer, and one for each solved challenge.
   */

  /** @type {Pick<Storage, 'getItem' | 'setItem'> | undefined} The learning platform's storage: see `scorm/launch.js`. */
  const course = /** @type {any} */ (window.frameElement)?.progressStorage;

  /** @type {Record<string, Progress>} */
  let all = {};
  try {
    const own = (course ?? localStorage).getItem(KEY);
    all = JSON.parse(own ?? localStorage.getItem(SHARED_KEY)) ?? {};
    if (own === null) keep();
  } catch {
    // A frame may have no storage. Then progress lasts as long as the page.
  }

  function keep() {
    try {
      // No progress is kept too, so that the site does not go back to the shared one.
      (course ?? localStorage).setItem(KEY, JSON.stringify(all));
    } catch {
      // Without storage, nothing is kept.
    }
  }

  /**
   * The name of a chapter in the progress, from its address. Some hosts drop the `.html`.
   * @param {string} address
   */
  const chapterOf = (address) => /\/learn-([^/]+?)(\.html)?$/.exec(new URL(address, document.baseURI).pathname)?.[1];

  const questions = /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll('.question'));
  const challenges = /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll('[data-challenge]'));
  const here = chapterOf(location.href);

  for (const figure of document.querySelectorAll('.live')) whenNear(figure);
  if (here) chapter(here);
  else list();

  /**
   * A page with questions and challenges.
   * @param {string} name
   */
  function chapter(name) {
    all[name] ??= { answers: {}, solved: [], done: false };
    const progress = all[name];
    const note = () => {
      const isAnswered = [...questions].every((_, at) => at in progress.answers);
      const isSolved = [...challenges].every(({ dataset }) => progress.solved.includes(dataset.challenge));
      progress.done = isAnswered && isSolved;
      const right = [...questions].filter((question, at) => question.querySelectorAll('button')[progress.answers[at]]?.hasAttribute('data-right'));
      progress.points = right.length + progress.solved.length;
      keep();
    };
    for (const [at, question] of questions.entries()) {
      const answers = question.querySelectorAll('button');
      for (const [number, answer] of answers.entries()) {
        answer.addEventListener('click', () => {
          if (at in progress.answers) return;
          progress.answers[at] = number;
          note();
          reply(question, number);
        });
      }
      if (progress.answers[at] in answers) reply(question, progress.answers[at]);
    }
    for (const challenge of challenges) {
      const story = challenge.dataset.challenge;
      if (progress.solved.includes(story)) praise(challenge);
      challenge.addEventListener('replica-result', (event) => {
        if (!(/** @type {CustomEvent} */ (event).detail.reached) || progress.solved.includes(story)) return;
        progress.solved.push(story);
        note();
        praise(challenge);
      });
    }
  }

  /**
   * Says whether an answer is right, and why.
   * @param {HTMLElement} question
   * @param {number} chosen
   */
  function reply(question, chosen) {
    const answers = [...question.querySelectorAll('button')];
    const right = answers.findIndex((answer) => 'right' in answer.dataset);
    for (const [number, answer] of answers.entries()) {
      // `disabled` would take away the focus.
      answer.setAttribute('aria-disabled', 'true');
      answer.setAttribute('aria-pressed', String(number === chosen));
    }
    const verdict = document.createElement('p');
    verdict.className = 'verdict';
    verdict.textContent = chosen === right ? 'Right!' : `Not quite. The right answer is “${answers[right].textContent}”.`;
    const why = question.querySelector('template').content.cloneNode(true);
    question.querySelector('.reply').replaceChildren(verdict, why);
  }

  /** @param {HTMLElement} challenge */
  function praise(challenge) {
    challenge.nextElementSibling.textContent = 'You have solved this challenge.';
  }

  /** The list of chapters. It shows which are done, and has a button to forget the progress. */
  function list() {
    const links = [...document.querySelectorAll('main li a')].map((link) => /** @type {HTMLAnchorElement} */ (link));
    const chapters = links.filter((link) => chapterOf(link.href));
    const said = document.createElement('p');
    said.setAttribute('role', 'status');
    const bar = document.createElement('progress');
    bar.max = chapters.length;
    bar.setAttribute('aria-label', 'Chapters done');
    const forget = document.createElement('button');
    forget.type = 'button';
    forget.className = 'forget';
    const ask = 'Forget my progress';
    forget.textContent = ask;
    forget.addEventListener('click', () => {
      if (forget.textContent === ask) {
        forget.textContent = 'Really forget it? Press again';
        return;
      }
      forget.textContent = ask;
      all = {};
      keep();
      show();
    });
    forget.addEventListener('blur', () => {
      forget.textContent = ask;
    });
    const show = () => {
      let done = 0;
      for (const link of chapters) {
        const { done: isDone, answers, solved } = all[chapterOf(link.href)] ?? { done: false, answers: {}, solved: [] };
        const isBegun = Object.keys(answers).length + solved.length > 0;
        if (isDone) done += 1;
        link.parentElement.querySelector('.mark')?.remove();
        if (!isBegun) continue;
        const mark = document.createElement('span');
        mark.className = isDone ? 'mark done' : 'mark';
        mark.textContent = isDone ? '✓ Done' : 'Started';
        link.after(' ', mark);
      }
      bar.value = done;
      said.textContent = `You have done ${done} of ${chapters.length} chapters.`;
    };
    show();
    document.querySelector('main ol').before(said, bar);
    document.querySelector('main').append(forget);
  }

  /**
   * Loads a figure when the reader comes near it. Each figure runs a whole database, and several would slow down a
   * phone.
   * @param {Element} figure
   */
  function whenNear(figure) {
    const template = figure.querySelector('template');
    if (!template) return;
    const load = () => {
      watch.disconnect();
      // Until now a link has stood in for the figure, so that the Tab key does not pass it by.
      const hasFocus = figure.contains(document.activeElement);
      figure.replaceChildren(template.content);
      if (hasFocus) figure.querySelector('iframe')?.focus();
    };
    /** @type {ReturnType<typeof setTimeout>} */
    let timer;
    const watch = new IntersectionObserver((seen) => {
      clearTimeout(timer);
      if (seen.at(-1).isIntersecting) timer = setTimeout(load, STAY_MS);
    }, { rootMargin: NEAR });
    watch.observe(figure);
  }
})();
