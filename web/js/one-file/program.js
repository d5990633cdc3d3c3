// The page's program, for `boot.js`. The build decides which file `program` is.
import * as program from 'program';

globalThis.replicascope = program;
