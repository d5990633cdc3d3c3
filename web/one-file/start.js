// Starts the page that is a single file. The program comes first, and `boot.js` does the rest.
import './program.js';
import '../boot.js';
import './gallery.js';
