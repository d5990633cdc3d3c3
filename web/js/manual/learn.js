// The learning path: terms, questions, challenges and the reader's progress. `crates/dev/xtask/src/documents/lesson/` writes the
// elements that this script looks for.
//
// The progress stays in this browser. Only in a SCORM package does it go to the learning platform instead.
(() => {
  /** The key under which version 1 kept the progress, for all sites on one origin. Another site may still need it. */
  const SHARED_KEY = 'replicascope.learn';

  /** The key under which the browser keeps the progress in this site. `boot.js` makes its keys in the same way. */
  const KEY = `${SHARED_KEY}:${new URL('.', location.href).pathname}`;

  /** The key of the exercises that were solved outside a lesson's frame: see `web/src/components/panels/exercise.rs`. */
  const EXERCISES_KEY = KEY.replace(SHARED_KEY, 'replicascope.exercises');

  /** A figure is loaded when it is this near to the visible part of the page. */
  const NEAR = '300px';

  /** It has to stay near for this long. So a reader who scrolls quickly to the end does not load all figures. */
  const STAY_MS = 150;

  /** After this time, the other figures load too, in turn. A browser does not wait for them when it prints. */
  const LATER_MS = 3000;

  /** Between a term and its card, and between the card and the edges of the window, in pixels. */
  const GAP = 6;

  /**
   * @typedef {object} Progress What the reader has done in one chapter.
   * @property {Record<string, number>} answers The chosen answers, by question.
   * @property {string[]} solved The stories of the solved challenges.
   * @property {boolean} done Whether nothing was left to do. It stays so if the chapter gets more questions.
   * @property {number} [points] One for each right answer, and one for each solved challenge.
   * @property {string[]} [awaits] If all questions are answered, the exercises that are left. The list of chapters needs them.
   */

  /** From `docs.js`. A SCORM package is English, so the texts that only it shows are not marked. */
  const { tr, figureLanguage } = globalThis.replicascopePage;

  const isTranslated = document.documentElement.lang !== 'en';

  /** Whether this page is in a SCORM package: see `scorm/save.js`. */
  const isGraded = 'graded' in document.body.dataset;

  /** @type {Pick<Storage, 'getItem' | 'setItem'> | undefined} The learning platform's storage: see `scorm/launch.js`. */
  const course = /** @type {any} */ (window.frameElement)?.progressStorage;

  const storage = () => (isGraded ? course : localStorage);

  const NOT_SAVED = !isGraded ? tr('Your progress is not saved, because the browser’s storage is full or blocked.')
    : course ? 'Your course has not saved this. Check your connection, and try again.'
    : 'Questions and challenges count only in your course. Open this lesson there.';

  const SOLVED = tr('You have solved this challenge.');

  /**
   * The progress by chapter, as it is now. Another tab may have changed it since this page was loaded.
   * @returns {Record<string, Progress>}
   */
  function kept() {
    try {
      return JSON.parse(storage().getItem(KEY) ?? storage().getItem(SHARED_KEY)) ?? {};
    } catch {
      // A frame may have no storage.
      return {};
    }
  }

  /**
   * Returns whether the storage has taken it. No progress is kept too, so that the site does not go back to the shared one.
   * @param {Record<string, Progress>} all
   */
  function keep(all) {
    try {
      storage().setItem(KEY, JSON.stringify(all));
      return true;
    } catch {
      return false;
    }
  }

  /** The exercises that the reader has solved in a tab of their own. For a grade, only those in the course count. */
  function solvedElsewhere() {
    try {
      return isGraded ? [] : (localStorage.getItem(EXERCISES_KEY)?.split('\n') ?? []);
    } catch {
      return [];
    }
  }

  /**
   * What the app calls the exercise of a challenge: its story's name, or the title of a story that only the lesson has.
   * @param {HTMLElement} challenge
   * @returns {string}
   */
  function exerciseOf(challenge) {
    const element = challenge.querySelector('template').content.firstElementChild;
    return element.getAttribute('story') ?? JSON.parse(element.textContent).title;
  }

  /**
   * Calls `show` now, after Back, and when another tab has changed the progress.
   * @param {() => void} show
   */
  function keepCurrent(show) {
    show();
    for (const type of ['pageshow', 'storage']) addEventListener(type, show);
    // A phone sends no events to a tab in the background.
    document.addEventListener('visibilitychange', show);
  }

  function notSaved() {
    const notice = document.createElement('p');
    notice.className = 'not-saved';
    notice.textContent = NOT_SAVED;
    return notice;
  }

  /**
   * The name of a chapter in the progress, from its address. It is the same in each language. Some hosts drop the `.html`.
   * @param {string} address
   */
  const chapterOf = (address) => /\/learn-([^/.]+)[^/]*$/.exec(new URL(address, document.baseURI).pathname)?.[1];

  const questions = /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll('.question'));
  const challenges = /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll('[data-challenge]'));
  const exercises = new Map([...challenges].map((challenge) => [challenge.dataset.challenge, exerciseOf(challenge)]));
  const here = chapterOf(location.href);

  for (const figure of document.querySelectorAll('.live')) whenNear(figure);
  for (const instruction of document.querySelectorAll('p:has(+ .live:not([data-challenge], [data-puzzle]))')) keepInSight(instruction);
  for (const puzzle of document.querySelectorAll('[data-puzzle]')) keepMoves(puzzle);
  if (here && isGraded && !course) document.querySelector('main').prepend(notSaved());
  if (here) chapter(here);
  else list();
  explainTerms();

  /**
   * A page with questions and challenges.
   * @param {string} name
   */
  function chapter(name) {
    /** @type {Partial<Progress>} What the browser has refused. It lasts as long as the page. */
    let unsaved = {};

    /**
     * Adds to the progress. The first answer to a question stays.
     * @param {Partial<Progress>} news
     */
    const note = (news) => {
      const all = kept();
      const parts = [news, unsaved, all[name]];
      const answers = Object.assign({}, ...parts.map((part) => part?.answers));
      const solved = [...new Set(parts.flatMap((part) => part?.solved ?? []))];
      const isAnswered = [...questions].every((_, at) => at in answers);
      const open = [...exercises].filter(([story]) => !solved.includes(story)).map(([, exercise]) => exercise);
      const right = [...questions].filter((question, at) => question.querySelectorAll('button')[answers[at]]?.hasAttribute('data-right'));
      const done = (isAnswered && open.length === 0) || parts.some((part) => part?.done);
      all[name] = { answers, solved, done, points: right.length + solved.length, awaits: isAnswered && !done && !isGraded ? open : undefined };
      const isSaved = keep(all);
      unsaved = isSaved || isGraded ? {} : all[name];
      return { answers, isSaved };
    };

    for (const [at, question] of questions.entries()) {
      const buttons = question.querySelectorAll('button');
      const said = question.querySelector('.reply');
      for (const [number, button] of buttons.entries()) {
        button.addEventListener('click', () => {
          if (button.hasAttribute('aria-disabled')) return;
          const { answers, isSaved } = note({ answers: { [at]: number } });
          // Otherwise a student could read the right answer, reload, and give it.
          if (isSaved || !isGraded) reply(question, answers[at]);
          else said.replaceChildren();
          if (!isSaved) said.append(notSaved());
        });
      }
    }
    for (const challenge of challenges) {
      const story = challenge.dataset.challenge;
      const said = challenge.nextElementSibling;
      challenge.addEventListener('replica-result', (event) => {
        if (!(/** @type {CustomEvent} */ (event).detail.reached)) return;
        const { isSaved } = note({ solved: [story] });
        said.textContent = isSaved ? SOLVED : `${SOLVED} ${NOT_SAVED}`;
      });
    }
    keepCurrent(() => {
      const { answers, solved } = kept()[name] ?? { answers: {}, solved: [] };
      const elsewhere = solvedElsewhere();
      const news = [...exercises.keys()].filter((story) => elsewhere.includes(exercises.get(story)) && !solved.includes(story));
      if (news.length > 0) note({ solved: news });
      for (const [at, question] of questions.entries()) {
        if (answers[at] in question.querySelectorAll('button') && !question.querySelector('.verdict')) reply(question, answers[at]);
      }
      for (const { dataset, nextElementSibling: said } of challenges) {
        if ([...solved, ...news].includes(dataset.challenge)) said.textContent ||= SOLVED;
      }
    });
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
    verdict.textContent = chosen === right ? tr('Right!') : tr('Not quite. The right answer is “{answer}”.', { answer: answers[right].textContent });
    const why = question.querySelector('template').content.cloneNode(true);
    question.querySelector('.reply').replaceChildren(verdict, why);
  }

  /** Shows what a term means beside it, also in a reply that comes later. The card is no popover, which Safari 16 lacks. */
  function explainTerms() {
    /** @type {{ word: HTMLElement, card: HTMLElement } | undefined} */
    let shown;
    const close = () => {
      if (!shown) return;
      const { word, card } = shown;
      shown = undefined;
      word.removeAttribute('aria-expanded');
      if (card.contains(document.activeElement)) word.focus({ preventScroll: true });
      card.remove();
    };
    const open = (/** @type {Event} */ event) => {
      const word = /** @type {Element} */ (event.target).closest('[data-term]');
      if (!(word instanceof HTMLElement)) return;
      event.preventDefault();
      close();
      const card = termCard(word.dataset.term);
      shown = { word, card };
      card.querySelector('button').addEventListener('click', close);
      word.setAttribute('aria-expanded', 'true');
      document.body.append(card);
      placeCard(card, word);
      card.focus();
    };
    document.querySelector('main').addEventListener('click', open);
    document.addEventListener('keydown', (event) => {
      if (event.key === 'Enter' || event.key === ' ') open(event);
      // The word gets the focus back first, so the Tab key goes on from there.
      if (event.key === 'Escape' || event.key === 'Tab') close();
    });
    // An iPhone sends no click for a tap on plain text.
    document.addEventListener('pointerup', (event) => {
      if (!shown?.card.contains(/** @type {Node} */ (event.target))) close();
    });
    // A tap on a figure goes to its frame, which has the focus a moment later.
    window.addEventListener('blur', () => setTimeout(close));
    window.addEventListener('resize', () => shown && placeCard(shown.card, shown.word));
  }

  /**
   * The card of a term. In another language, it also has the English name, because books and manuals use that.
   * @param {string} key
   */
  function termCard(key) {
    const { name, english, means, lang = document.documentElement.lang } = JSON.parse(document.querySelector('#term-definitions').textContent)[key];
    /** @type {(tag: string, attributes: Record<string, string>, ...children: (Node | string)[]) => HTMLElement} */
    const element = (tag, attributes, ...children) => {
      const made = document.createElement(tag);
      for (const [attribute, value] of Object.entries(attributes)) made.setAttribute(attribute, value);
      made.append(...children);
      return made;
    };
    return element(
      'div',
      { class: 'term-card', role: 'dialog', tabindex: '-1', 'aria-labelledby': 'term-name', 'aria-describedby': 'term-means' },
      element('button', { type: 'button', 'aria-label': tr('Close') }, '✕'),
      element('h2', { id: 'term-name' }, name, english ? element('small', { lang: 'en' }, ` (${english})`) : ''),
      element('p', { id: 'term-means', lang }, means),
    );
  }

  /**
   * Puts a card below a word, or above it if only there is room. It scrolls with the text.
   * @param {HTMLElement} card
   * @param {HTMLElement} word
   */
  function placeCard(card, word) {
    const { left, top, bottom } = word.getBoundingClientRect();
    const { clientWidth, clientHeight } = document.documentElement;
    const height = card.offsetHeight + GAP;
    const isAbove = bottom + height + GAP > clientHeight && top > height;
    card.style.left = `${window.scrollX + Math.max(GAP, Math.min(left, clientWidth - card.offsetWidth - GAP))}px`;
    card.style.top = `${window.scrollY + (isAbove ? top - height : bottom + GAP)}px`;
  }

  /** The list of chapters. It shows which are done. Without a grade, it has a button to forget the progress. */
  function list() {
    const links = [...document.querySelectorAll('main > ol a')].map((link) => /** @type {HTMLAnchorElement} */ (link));
    const chapters = links.filter((link) => chapterOf(link.href));
    const said = document.createElement('p');
    said.setAttribute('role', 'status');
    const bar = document.createElement('progress');
    bar.max = chapters.length;
    bar.setAttribute('aria-label', tr('Chapters done'));
    const forget = document.createElement('button');
    forget.type = 'button';
    forget.className = 'forget';
    const ask = tr('Forget my progress');
    forget.textContent = ask;
    forget.addEventListener('click', () => {
      if (forget.textContent === ask) {
        forget.textContent = tr('Really forget it? Press again');
        return;
      }
      forget.textContent = ask;
      if (keep({})) localStorage.removeItem(EXERCISES_KEY);
      show();
    });
    forget.addEventListener('blur', () => {
      forget.textContent = ask;
    });
    const show = () => {
      const [all, elsewhere] = [kept(), solvedElsewhere()];
      let done = 0;
      for (const link of chapters) {
        const { done: wasDone, answers, solved, awaits } = all[chapterOf(link.href)] ?? { done: false, answers: {}, solved: [] };
        const isDone = wasDone || awaits?.every((exercise) => elsewhere.includes(exercise));
        const isBegun = Object.keys(answers).length + solved.length > 0;
        if (isDone) done += 1;
        link.parentElement.querySelector('.mark')?.remove();
        if (!isBegun) continue;
        const mark = document.createElement('span');
        mark.className = isDone ? 'mark done' : 'mark';
        mark.textContent = isDone ? tr('✓ Done') : tr('Started');
        link.after(' ', mark);
      }
      bar.value = done;
      said.textContent = tr('You have done {done} of {all} chapters.', { done, all: chapters.length });
    };
    keepCurrent(show);
    document.querySelector('main ol').before(said, bar);
    if (!isGraded) document.querySelector('main').append(forget);
  }

  /**
   * Keeps the moves of a chapter's puzzle in the tab's history, where they survive a reload.
   * @param {Element} puzzle
   */
  function keepMoves(puzzle) {
    const element = puzzle.querySelector('template').content.firstElementChild;
    if (history.state?.moves) element.setAttribute('moves', history.state.moves);
    puzzle.addEventListener('replica-changed', (event) => {
      const { address } = /** @type {CustomEvent} */ (event).detail;
      history.replaceState({ moves: /[?&]moves=([^&]*)/.exec(address)?.[1] }, '');
    });
  }

  /**
   * Tells the style sheet how much room the paragraph above a figure needs, so that both fit on a phone's screen.
   * @param {Element} instruction
   */
  function keepInSight(instruction) {
    const { style } = /** @type {HTMLElement} */ (instruction.nextElementSibling);
    new ResizeObserver(() => style.setProperty('--instruction', `${instruction.clientHeight}px`)).observe(instruction);
  }

  /**
   * Loads a figure when the reader comes near it. Each figure runs a whole database, so all at once would delay the
   * first on a phone.
   * @param {Element} figure
   */
  function whenNear(figure) {
    const template = figure.querySelector('template');
    if (!template) return;
    // Until then, paper gets the story's poster. Browsers load it only to print it. Only the library's unchanged stories have one, only in English, and no package.
    const element = template.content.firstElementChild;
    if (!isGraded && !isTranslated && !figure.hasAttribute('data-puzzle') && element.matches('[story]:not([set], [beside])')) {
      const src = `pictures/posters/${element.getAttribute('story')}.svg`;
      figure.prepend(Object.assign(document.createElement('img'), { loading: 'lazy', alt: '', src }));
    }
    const load = () => {
      watch.disconnect();
      if (!template.isConnected) return;
      if (isTranslated) element.setAttribute('lang', figureLanguage());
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
    if (!/** @type {any} */ (navigator).connection?.saveData) setTimeout(load, LATER_MS);
  }
})();
