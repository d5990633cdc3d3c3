// Finds what does not fit in a window.

/**
 * The controls that are outside the window, the labels that are cut, and the texts around the stage that touch each other.
 * This function runs in the page.
 */
export function misfits() {
  const isShown = (/** @type {Element} */ element) => element.checkVisibility({ opacityProperty: !element.matches('input'), visibilityProperty: true }) && element.getBoundingClientRect().width > 2;
  const all = (/** @type {string} */ selector) => [...document.querySelectorAll(selector)].filter(isShown);
  const leaves = (/** @type {Element} */ element, /** @type {DOMRect} */ box) => {
    const { left, top, right, bottom } = element.getBoundingClientRect();
    return Math.max(box.left - left, box.top - top, right - box.right, bottom - box.bottom) > 1;
  };
  const frame = new DOMRect(0, 0, innerWidth, innerHeight);
  const stage = document.querySelector('.stage').getBoundingClientRect();
  const lines = all('.topbar *, .heading *, .cards *, .sidebar *').flatMap((element) => [...element.childNodes].filter((node) => node instanceof Text).flatMap((text) => {
    const range = document.createRange();
    range.selectNodeContents(text);
    // A line is higher than its letters. The words of one sentence may touch.
    const sentence = element.closest('h2, .caption p, .slider > span, .news') ?? element;
    return [...range.getClientRects()].map(({ left, right, top, bottom }) => ({ sentence, left, right, top: top + 3, bottom: bottom - 3 }));
  }));
  const touching = lines.filter((one) => lines.some((other) => one.sentence !== other.sentence && one.left < other.right + 2 && other.left < one.right + 2 && one.top < other.bottom && other.top < one.bottom));
  return [
    ...all('a, button, input, select, summary, .hit').filter((control) => leaves(control, frame)),
    ...all('.stage > .scene:first-child:not(.past) text').filter((label) => leaves(label, stage)),
    ...all('.track .who').filter((name) => name.textContent.endsWith('…')),
    ...all('html, button:not(.term), .dial, .dial .name, .modes, .lamps, .extras, .sidebar, .heading, .mode-table label, .slider .fact, .sidebar-tabs span').filter((box) => Math.max(box.scrollWidth - box.clientWidth, box.scrollHeight - box.clientHeight) > 1),
    ...touching.map(({ sentence }) => sentence),
  ].map((element) => `${element.tagName} ${element.ariaLabel ?? element.textContent.slice(0, 60)}`);
}
