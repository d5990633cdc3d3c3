/** What a figure says, by the names of its events. */
export interface ReplicaScopeEvents {
  /** The figure's page is there, and its program is loading. */
  'replica-loading': CustomEvent<Record<string, never>>;
  /** The run is there. */
  'replica-ready': CustomEvent<{ address: string; seed: number }>;
  /** The figure asks for a height, in pixels. A height that CSS gives the element wins. */
  'replica-resize': CustomEvent<{ height: number }>;
  /** Time has moved. */
  'replica-cursor': CustomEvent<{ at_ms: number }>;
  /** A promise is broken. */
  'replica-broken': CustomEvent<{ promise: string; at_ms: number }>;
  /** The answer to `picture()`: what the stage or the diagram looks like, as SVG. */
  'replica-picture': CustomEvent<{ svg: string }>;
  /** Somebody has changed the run. */
  'replica-changed': CustomEvent<{ address: string; seed: number }>;
  /** The run is over. A promise that only the real system can break is 'unknown', and is listed in `unsure`. */
  'replica-ended': CustomEvent<{ verdicts: Record<string, 'kept' | 'broken' | 'unknown'>; unsure?: string[] }>;
  /** Many runs are made: how many tested each promise, how many broke it, and whether the goal is reached if there is one. */
  'replica-result': CustomEvent<{
    seeds: number;
    reached: boolean | null;
    unsure?: string[];
    promises: Record<string, { tested: number; broken: number }>;
    /** What was tried, by JSON pointer: the story's knobs, and all else that differs from the story. */
    settings: Record<string, unknown>;
    /** The JSON pointers of what differs although the exercise has locked it. Then `reached` is `false`. */
    locked: string[];
    /** Only for a solved puzzle: how many moves were made. */
    moves?: number;
  }>;
  /** Something could not be done, or no figure answers. */
  'replica-error': CustomEvent<{ text: string }>;
}

/** `<replica-scope story="double-transfer">`: a figure of Replicascope. Calls before `replica-ready` wait for it. */
export interface ReplicaScope extends HTMLElement {
  /** The address of the figure. */
  readonly address: string;
  /** Lets time run. */
  play(): void;
  /** Stops it. */
  pause(): void;
  /** Asks what the stage or the diagram looks like now: `replica-picture` answers. */
  picture(): void;
  /** Goes to a moment, in milliseconds, or to the next broken promise. */
  seek(at: number | 'broken'): void;
  /** Changes settings from this moment on: JSON pointers and values. */
  set(set: Record<string, unknown>): void;
  /** Goes back to the story as the attributes have it. */
  reset(): void;
  /** Runs it many times, each with another seed: so often, or as often as its goal says. */
  run(seeds?: number): void;
  addEventListener<Name extends keyof ReplicaScopeEvents>(
    name: Name,
    heard: (event: ReplicaScopeEvents[Name]) => void,
    options?: boolean | AddEventListenerOptions,
  ): void;
  addEventListener(name: string, heard: EventListenerOrEventListenerObject, options?: boolean | AddEventListenerOptions): void;
}

/** The attributes of `<replica-scope>`. */
export interface ReplicaScopeAttributes {
  /** The address of the site's folder, or of `replicascope.html`. Without it, the package's own simulation runs. */
  site?: string;
  /** The name of a story. */
  story?: string;
  /** The address of a scenario's file. */
  src?: string;
  /** A whole scenario, packed. */
  text?: string;
  /** Changed settings, with spaces between them: `/reads/policy:leader`. */
  set?: string;
  /** The same for a second run beside the first. */
  beside?: string;
  /** Another seed. */
  seed?: number | string;
  /** Where the run stands at first: milliseconds, `broken`, or `key` for the story's key moment. */
  at?: number | string;
  /** `diagram` shows the space-time diagram in the stage's place. */
  show?: 'stage' | 'diagram' | 'modes';
  /** The settings that the figure offers, with commas between them: JSON pointers, or in the playground `mode`, `n`, `w`, `r`, `lag` and `whatif`. */
  knobs?: string;
  /** The promises that have a card in live traffic, with commas between them: `read-your-writes`, `monotonic-reads`, `consistent-prefix`. */
  lanes?: string;
  /** The promise that live traffic explains at first. */
  promise?: 'read-your-writes' | 'monotonic-reads' | 'consistent-prefix';
  /** Its size: a number of pixels, or any CSS size. The page's own styles win. */
  width?: number | string;
  height?: number | string;
  /** The modes and the values of menus that it offers, with commas between them. */
  choices?: string;
  /** Your own captions, one on each line: a time, the settings that the reader has changed, a bar and the text. */
  captions?: string;
  /** What paper shows: a time, and any changes, as in a caption. */
  print?: string;
  /** With `story="playground"`: its parameters, as in a URL. */
  mode?: 'async' | 'semi-sync' | 'sync' | 'majority' | 'leaderless' | 'multi-leader';
  whatif?: 'live' | 'nothing-fails' | 'leader-crashes' | 'follower-down' | 'network-splits' | 'two-pay' | 'two-reads' | 'chat';
  /** What fails in live traffic: a situation of `whatif`, optionally with `@` and a time. */
  fault?: string;
  arranged?: '0' | '1' | 0 | 1;
  v?: string | number;
  n?: string | number;
  w?: string | number;
  r?: string | number;
  lag?: string | number;
  preset?: string;
  fix?: string;
  with?: string;
  do?: string;
  /** With `seen`, the figure plays by itself as soon as it can be seen. With `click`, not even a slide starts it. */
  play?: 'seen' | 'click';
  /** Without it, the figure is as light or dark as the page. */
  theme?: 'light' | 'dark';
  /** The figure's language, as `es` or `zh`. Without it, the reader's choice or the story decides. */
  lang?: string;
  /** The moves so far in a puzzle, as the address in `replica-changed` has them. */
  moves?: string;
}

/** The tag in JSX. It names none of React's types, so that projects without React can use this file. */
type InJsx = ReplicaScopeAttributes & {
  [Name in keyof ReplicaScopeEvents as `on${Name}`]?: (event: ReplicaScopeEvents[Name]) => void;
} & {
  ref?: { current: unknown } | ((element: ReplicaScope | null) => void) | null;
  [other: string]: unknown;
};

declare module 'react' {
  namespace JSX {
    interface IntrinsicElements {
      'replica-scope': InJsx;
    }
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'replica-scope': ReplicaScope;
  }
}
