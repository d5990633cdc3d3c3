// The key moments of stories. A picture becomes a part of the page, and no image of its own, so that the stage's style
// sheets and the visitor's theme apply to it.
import { isTranslating, translatedLabel } from './words.js';

/** A picture is loaded when its place is this near to the visible part of the page. */
const NEAR = '400px';

/** How much wider than the English label its translation may be. */
const SLACK = 1.1;

const watch = new IntersectionObserver((entries) => {
  for (const { target } of entries.filter((entry) => entry.isIntersecting)) {
    watch.unobserve(target);
    // Without its picture, a card still leads to its story.
    draw(/** @type {HTMLElement} */ (target)).catch(() => {});
  }
}, { rootMargin: NEAR });

/**
 * Fills a place with the picture of the story that its `data-picture` names, once the reader comes near.
 * @param {Element} place
 */
export function drawWhenNear(place) {
  watch.observe(place);
}

/** @param {HTMLElement} place */
async function draw(place) {
  const answer = await fetch(`gallery/${place.dataset.picture}.svg`);
  const picture = new DOMParser().parseFromString(await answer.text(), 'image/svg+xml').documentElement;
  if (!(picture instanceof SVGSVGElement)) return;
  picture.setAttribute('aria-hidden', 'true');
  place.replaceChildren(picture);
  if (isTranslating()) translate(picture);
}

/**
 * A picture was laid out in English. A label that the catalogue has as a whole gets its translation, in the same room.
 * Other words are left out.
 * @param {SVGSVGElement} picture
 */
function translate(picture) {
  // Shorter labels are names and units, except for a refusal.
  const labels = [...picture.querySelectorAll('text')].filter((label) => /\p{L}{3}|^no$/u.test(label.textContent));
  // All are measured before any is changed, so that the browser lays the page out only twice.
  const widths = () => labels.map((label) => label.getComputedTextLength());
  const before = widths();
  for (const label of labels) label.textContent = translatedLabel(label.textContent) ?? '';
  for (const [at, width] of widths().entries()) {
    const room = before[at] * SLACK;
    if (width > room) labels[at].setAttribute('font-size', String((Number(labels[at].getAttribute('font-size')) * room) / width));
  }
}
