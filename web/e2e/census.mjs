// Counts what is on the screen without scrolling.

/**
 * The stage's share of the window in percent, and the type sizes in pixels.
 * @param {import('@playwright/test').Page} page
 */
export function census(page) {
  return page.evaluate(() => {
    const isInWindow = ({ left, top, right, bottom, width, height }) => width > 1 && height > 1 && right > 0 && bottom > 0 && left < innerWidth && top < innerHeight;
    const isShown = (/** @type {Element} */ element) => element.checkVisibility({ visibilityProperty: true }) && !element.closest('.unseen, option, title');
    /** @type {[string, Element][]} */
    const texts = [];
    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    for (let node = walker.nextNode(); node; node = walker.nextNode()) {
      const range = document.createRange();
      range.selectNodeContents(node);
      const parent = node.parentElement;
      if (isShown(parent) && isInWindow(range.getBoundingClientRect()) && isInWindow(parent.getBoundingClientRect())) texts.push([node.textContent, parent]);
    }
    const all = (selector) => [...document.querySelectorAll(selector)].filter((each) => isShown(each) && isInWindow(each.getBoundingClientRect()));
    for (const list of all('select')) texts.push([list.selectedOptions[0]?.textContent ?? '', list]);
    const wordsOf = (text) => text.split(/\s+/).filter((word) => /[\p{L}\p{N}]/u.test(word));
    const sizes = texts.filter(([text]) => wordsOf(text).length > 0).map(([, element]) => Number.parseFloat(getComputedStyle(element).fontSize));
    const stage = document.querySelector('.stage')?.getBoundingClientRect() ?? new DOMRect();
    const height = Math.min(stage.bottom, innerHeight) - Math.max(stage.top, 0);
    return {
      stage_percent: Math.round((100 * stage.width * height) / (innerWidth * innerHeight)),
      sizes: [...new Set(sizes)].sort((one, other) => one - other),
    };
  });
}
