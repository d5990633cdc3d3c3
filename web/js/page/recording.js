// Plays the recording of the playground while the program loads, and then hands over to the program, with what the visitor
// has done meanwhile. For any other URL, it shows a poster instead.
//
// It runs before `boot.js`, so that it can't miss the first drawing. A classic script, for the reasons given there.
(() => {
  /** @type {HTMLElement} */
  const still = document.querySelector('.still');
  /** @type {HTMLElement} */
  const waiting = still.querySelector('.poster');
  const films = [.../** @type {NodeListOf<SVGSVGElement>} */ (still.querySelectorAll('.film'))];

  /** The groups of the recording's controls. In each, the page has the same ones in the same order. */
  const GROUPS = ['.activities button', '.play', '.sidebar-tabs button', '.mode-table input', '.mode-cell', '.sliders input', '.what-if button', '.sidebar-links button'];
  /** On a fast line, the page is there before this. A poster would only take its bandwidth. */
  const POSTER_AFTER_MS = 700;
  /** @type {Set<Element>} Those that the visitor has used, in the order of their last use. */
  const used = new Set();
  /** @type {Promise<unknown> | undefined} */
  let released;

  // For the font: see `start.css`.
  addEventListener('load', () => still.classList.add('after-load'));

  // The page is drawn behind the recording, which goes when the stage is there: so nothing blinks.
  const app = document.getElementById('app');
  new MutationObserver((_, observer) => {
    // The page has a bar of its own.
    if (still.nextElementSibling) still.querySelector('.elsewhere .topbar')?.remove();
    const drawn = still.matches('.elsewhere') ? '.still ~ div :is(.app:not(.awaits), [role="alert"])' : '[data-stage-ready]';
    if (!app.querySelector(`${drawn}, #app > .notice`)) return;
    observer.disconnect();
    handOver();
  }).observe(app, { attributeFilter: ['data-stage-ready', 'class'], childList: true, subtree: true });

  // The recording is of the playground as it begins. `is_opening` in `controls::links::visit` has the same rule, but
  // only after the parameters of the query have moved to the fragment.
  if (/^#?(playground([?&](lang|theme)=[\w-]*)*)?$/.test(location.hash) && !/[?&;](mode|n|w|lag|what.?if|fault|preset|fix|view|show)=/i.test(location.search)) {
    runFilm();
    keepMoves();
  } else {
    still.classList.add('elsewhere');
    waiting.append(still.querySelector('.loading'));
    waiting.hidden = false;
    for (const part of still.querySelectorAll('.watch, .activities')) part.remove();
    setTimeout(showPoster, POSTER_AFTER_MS);
  }

  // Shows the title and the poster of the story that is loading: see `crates/dev/xtask/src/site/posters.rs`.
  async function showPoster() {
    const [title, poster] = [waiting.querySelector('h2'), waiting.querySelector('img')];
    title.textContent = window.frameElement?.getAttribute('title') ?? '';
    // The page that is one file has no posters beside it, and a package has none at all.
    if (!still.isConnected || !poster || globalThis.replicascope || !globalThis.IS_BUILT) return;
    const titles = await fetch('pictures/posters/title-list.json').then((answer) => answer.json()).catch(() => undefined);
    if (!titles || !still.isConnected) return;
    const name = /^#([\w-]*)/.exec(location.hash)?.[1];
    const isListed = Object.hasOwn(titles, name);
    if (isListed) title.textContent ||= titles[name];
    poster.onload = () => (poster.hidden = false);
    // A puzzle's picture shows its solution.
    poster.src = `pictures/posters/${isListed && !name.startsWith('puzzle-') ? name : 'playground'}.svg`;
  }

  // The recording moves by itself. This adds what is said meanwhile, and the button that stops it.
  function runFilm() {
    const [film] = films;
    const lines = [.../** @type {NodeListOf<HTMLElement>} */ (still.querySelectorAll('[data-from-s]'))];
    const end_s = Number(lines[lines.length - 1].dataset.fromS);
    /** @type {HTMLButtonElement} */
    const button = still.querySelector('.play');
    const icon = button.querySelector('path');
    const PAUSE = ['Pause', icon.getAttribute('d')];
    const PLAY = ['Play', 'M2 0.5L13 7L2 13.5z'];
    const AGAIN = ['Play again', PLAY[1]];
    const isOver = () => film.getCurrentTime() >= end_s;

    const tell = () => {
      const [word, drawn] = isOver() ? AGAIN : film.animationsPaused() ? PLAY : PAUSE;
      if (button.lastChild.textContent !== word) {
        button.lastChild.textContent = word;
        icon.setAttribute('d', drawn);
      }
      // Where motion is reduced the picture stays at its beginning, and so does what is said.
      if (matchMedia('(prefers-reduced-motion: reduce)').matches) return;
      const said = isOver() ? lines[lines.length - 1] : lines[0];
      for (const line of lines) line.hidden = line.dataset.fromS !== said.dataset.fromS;
    };
    button.onclick = () => {
      const goesOn = isOver() || film.animationsPaused();
      for (const each of films) {
        if (isOver()) each.setCurrentTime(0);
        if (goesOn) each.unpauseAnimations();
        else each.pauseAnimations();
      }
      tell();
    };
    button.hidden = false;
    // Until the page has taken over.
    const telling = setInterval(() => (still.isConnected ? tell() : clearInterval(telling)), 100);
  }

  // Notes what the visitor does with the controls before the program is there.
  function keepMoves() {
    const keep = (/** @type {Event} */ { target }) => {
      const control = /** @type {HTMLInputElement} */ (/** @type {Element} */ (target).closest('button, input'));
      used.delete(control);
      used.add(control);
      if (control.role === 'tab') openTab(control);
      if (control.type !== 'range') return;
      const word = control.dataset.words.split('|')[control.valueAsNumber - Number(control.min)];
      control.previousElementSibling.lastElementChild.textContent = word;
      control.setAttribute('aria-valuetext', word);
    };
    still.addEventListener('input', keep);
    for (const button of still.querySelectorAll('button:not(.play)')) button.addEventListener('click', keep);
    still.addEventListener('pointerdown', ({ button, target }) => {
      if (button !== 0 || !(/** @type {Element} */ (target)).closest('.sidebar, .activities')) return;
      released = new Promise((done) => {
        for (const end of ['pointerup', 'pointercancel', 'contextmenu', 'blur']) addEventListener(end, done, { once: true });
      });
    });
    // The controls are on the screen before this script has loaded.
    for (const input of still.querySelectorAll('input')) {
      const isChanged = input.type === 'range' ? input.value !== input.defaultValue : input.checked && !input.defaultChecked;
      if (isChanged) input.dispatchEvent(new Event('input', { bubbles: true }));
    }
  }

  function openTab(/** @type {HTMLElement} */ tab) {
    tab.parentElement.parentElement.dataset.tab = tab.dataset.tab;
    for (const each of tab.parentElement.children) each.ariaSelected = String(each === tab);
  }

  // Removes the recording. The page's own controls get its focus, and repeat the visitor's moves.
  async function handOver() {
    // The page can't take over a slider that is under a finger, so it waits until that lets go.
    if (released) await released;
    const onPage = (/** @type {Element} */ control) => {
      const group = GROUPS.find((selector) => control.matches(selector));
      const place = group ? [...still.querySelectorAll(group)].indexOf(control) : -1;
      return place < 0 ? undefined : /** @type {HTMLInputElement | undefined} */ (app.querySelectorAll(group)[place]);
    };
    const focused = document.activeElement;
    // For `web/src/app/recording.rs`.
    dispatchEvent(new Event('handover'));
    glide();
    still.remove();
    onPage(focused)?.focus();
    for (const control of used) {
      // Each move needs the page as the last one has left it: N sets the range of W, for example.
      await new Promise((done) => setTimeout(done));
      if (!app.querySelector('.of-playground')) return;
      const own = onPage(control);
      if (own?.type === 'range') {
        own.value = /** @type {HTMLInputElement} */ (control).value;
        for (const type of ['input', 'change']) own.dispatchEvent(new Event(type, { bubbles: true }));
      } else own?.click();
    }
  }

  // The recording is made for two sizes of window, and the page lays its stage out for each size. If the places differ, the
  // one picture glides into the other.
  function glide() {
    const film = films.find((each) => each.getClientRects().length > 0);
    const stage = app.querySelector('[data-stage-ready]');
    if (!film || !stage || matchMedia('(prefers-reduced-motion: reduce)').matches) return;
    const [before, after] = [film, stage].map(castOf);
    if (['left', 'top', 'right', 'bottom'].every((side) => Math.abs(before[side] - after[side]) < 3)) return;
    const { x, y, width, height } = film.getBoundingClientRect();
    const inPlace = { transformOrigin: '0 0', transform: 'none', opacity: 1 };
    const moved = (/** @type {DOMRect} */ from, /** @type {DOMRect} */ to) => {
      const [wider, higher] = [to.width / from.width, to.height / from.height];
      return { ...inPlace, opacity: 0, transform: `matrix(${wider}, 0, 0, ${higher}, ${to.x - x - wider * (from.x - x)}, ${to.y - y - higher * (from.y - y)})` };
    };
    const timing = { duration: 400, easing: 'ease-in-out' };
    for (const layer of stage.querySelectorAll('.scene, canvas')) layer.animate([moved(after, before), inPlace], timing);
    Object.assign(film.style, { left: `${x}px`, top: `${y}px`, width: `${width}px`, height: `${height}px` });
    film.setAttribute('aria-hidden', 'true');
    // In another place of the document, its clock may start again.
    const now_s = film.getCurrentTime();
    document.body.append(film);
    film.setCurrentTime(now_s);
    film.animate([inPlace, moved(before, after)], timing).onfinish = () => film.remove();
  }

  /**
   * The rectangle around the centres of the people and the copies in a picture.
   * @param {Element} picture
   */
  function castOf(picture) {
    const shown = [...picture.querySelectorAll('.node .lid, .person .body')].map((each) => each.getBoundingClientRect()).filter(({ width }) => width > 0);
    const [xs, ys] = [shown.map(({ x, width }) => x + width / 2), shown.map(({ y, height }) => y + height / 2)];
    return new DOMRect(Math.min(...xs), Math.min(...ys), Math.max(...xs) - Math.min(...xs), Math.max(...ys) - Math.min(...ys));
  }
})();
