// The start page of the lessons: a picture for each. `learn.js` shows the progress.
import { drawWhenNear } from './pictures.js';

for (const place of document.querySelectorAll('[data-picture]')) drawWhenNear(place);
