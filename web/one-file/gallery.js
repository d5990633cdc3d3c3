// The page that is a single file has no `stories.html`. So its button “Stories” opens the gallery over the page.
import { element } from '../gallery/elements.js';
import { showGallery } from '../gallery/gallery.js';

document.addEventListener('click', (event) => {
  if (!(/** @type {Element} */ (event.target).closest('.ways .stories'))) return;
  const close = element('button', { onclick: () => dialog.close() }, 'Close');
  const dialog = element('dialog', { className: 'gallery', onclose: () => dialog.remove() }, close, element('h1', {}, 'Stories'));
  dialog.setAttribute('aria-label', 'Stories');
  dialog.addEventListener('click', ({ target }) => /** @type {Element} */ (target).closest('a') && dialog.close());
  // The keys of the player below are not meant.
  dialog.addEventListener('keydown', (key) => key.stopPropagation());
  document.body.append(dialog);
  dialog.showModal();
  showGallery(dialog, { page: '' });
});
