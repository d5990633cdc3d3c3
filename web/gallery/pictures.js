// The key moments of stories. A picture becomes a part of the page, and no image of its own, so that the stage's style
// sheets and the visitor's theme apply to it.

/** A picture is loaded when its place is this near to the visible part of the page. */
const NEAR = '400px';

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
}
