/** The page's program, which the build puts here. */
declare module 'program';
