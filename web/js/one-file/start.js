// Starts the page that is a single file. The program comes first, and `boot.js` does the rest.
import './program.js';
import '../page/recording.js';
import '../page/boot.js';
import './gallery.js';
import './font.js';
