// `stories.html`: the gallery as a page of its own, with the visitor's choice in its address.
import { openChapters, showGallery } from './gallery.js';

const main = document.querySelector('main');

/** Safari refuses more than a hundred changes of the address in ten seconds. Then the address catches up with a later one. */
function remember(/** @type {object | null} */ state, address = location.href) {
  try {
    history.replaceState(state, '', address);
  } catch {}
}

showGallery(main, {
  page: './',
  choice: new URLSearchParams(location.search),
  open: history.state?.open,
  onchoice: (choice) => {
    const language = new URLSearchParams(location.search).get('lang');
    if (language) choice.set('lang', language);
    remember(null, `${location.pathname}${String(choice) && '?'}${choice}${location.hash}`);
  },
}).then((redraw) => {
  // The cards come too late for the browser to find the place that the visitor left.
  if (history.state?.top) scrollTo(0, history.state.top);
  main.addEventListener('click', () => remember({ top: scrollY, open: openChapters(main) }));
  // The browser has kept the whole page, but the visitor has seen a story since.
  addEventListener('pageshow', (event) => event.persisted && redraw());
});
