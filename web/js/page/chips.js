// Moves the messages over the stage, on a canvas that the page has handed over. So moving them takes almost no time of
// the page's own thread. The page sends the look of each message once, and all movements at each turn. Until the next
// turn, this worker continues them by itself.
let canvas;
let context;
let ratio = 1;
/** The moment of the run at a given time, how fast time runs, and where it stops. */
let clock;
let chips = [];
let asked;
/** How often the canvas was drawn since time began to run. */
let frames = 0;
/** After this many frames the canvas is visible: a browser only asks for a frame once it has taken the one before. */
const FRAMES_SEEN = 3;
/** The styles and looks that the page has sent, by number. */
let styles = [];
let looks = [];

// A worker does not have the page's fonts. Until this one is loaded, or if it is missing, texts take the next family.
const font = new FontFace('Inter', 'url(inter.woff2)', { weight: '400 700' });
font.load().then(() => /** @type {any} */ (globalThis).fonts.add(font), () => {});

addEventListener('message', ({ data }) => {
  if (Array.isArray(data)) plan(...data);
  else if (data.size) [canvas.width, canvas.height, ratio] = data.size;
  else if ('keep' in data) [styles, looks] = [styles.slice(0, data.keep), []];
  else if (data.canvas) {
    canvas = data.canvas;
    context = canvas.getContext('2d');
    // If workers have no frames in this browser, the page draws without this worker.
    if (typeof requestAnimationFrame === 'function') postMessage('ready');
  }
});

/**
 * Takes the page's next plan. `news` has new styles and looks as JSON, or is empty. The numbers are four for the clock,
 * and then 15 for each message: its look, its curve, its times and its trail. Without numbers, the canvas is cleared.
 */
function plan(news, [since_ms, from_us, us_per_ms, stop_us, ...numbers]) {
  if (news) learn(JSON.parse(news));
  clock = { since_ms, from_us, us_per_ms, stop_us };
  if (since_ms === undefined) frames = 0;
  chips = [];
  for (let place = 0; place < numbers.length; place += 15) {
    const [look, ...way] = numbers.slice(place, place + 15);
    chips.push({ ...looks[look], way });
  }
  if (!asked) asked = requestAnimationFrame(draw);
}

function draw(frame_ms) {
  const passed_ms = Math.max(0, performance.timeOrigin + frame_ms - clock.since_ms);
  const now_us = Math.min(clock.from_us + passed_ms * clock.us_per_ms, clock.stop_us);
  context.setTransform(1, 0, 0, 1, 0, 0);
  context.clearRect(0, 0, canvas.width, canvas.height);
  for (const { paints, colour, way } of chips) {
    const share = shareAt(now_us, way);
    if (share === undefined) continue;
    const [x, y] = between(way, share, share);
    context.setTransform(ratio, 0, 0, ratio, ratio * x, ratio * y);
    trail(way, share, [x, y], colour);
    for (const paint of paints) paint();
  }
  const goes = chips.length > 0 && clock.us_per_ms > 0 && now_us < clock.stop_us;
  if (clock.since_ms !== undefined && frames < FRAMES_SEEN) {
    frames = goes ? frames + 1 : FRAMES_SEEN;
    // The page waits for this, and then stops drawing the messages itself.
    if (frames === FRAMES_SEEN) postMessage('drawn');
  }
  asked = goes ? requestAnimationFrame(draw) : undefined;
}

/** How much of its way a message has covered; undefined before it is sent and after it is received. */
function shareAt(now_us, [, , , , , , share, from_us, until_us, flight_us, sent_us, , , over_us]) {
  if (now_us < sent_us || now_us >= over_us) return undefined;
  const gone_us = Math.min(Math.max(now_us, from_us), until_us) - from_us;
  return Math.min(share + gone_us / flight_us, 1);
}

/** The point towards which the part of a curve from `s` to `t` bends. If both are equal, it is on the curve. */
function between([x0, y0, x1, y1, x2, y2], s, t) {
  const [a, c] = [(1 - s) * (1 - t), s * t];
  return [a * x0 + (1 - a - c) * x1 + c * x2, a * y0 + (1 - a - c) * y1 + c * y2];
}

/** Paints the trail of a message around its origin, as `Flight::trail` and the class `trail` describe it. */
function trail(way, share, [x, y], colour) {
  const [length, half] = way.slice(11);
  const tail = Math.max(share - length, 0);
  if (tail >= share) return;
  const [[tx, ty], [bx, by]] = [tail, share].map((t) => between(way, tail, t)).map(([px, py]) => [px - x, py - y]);
  const part = 0.6 * half / Math.max(Math.hypot(tx, ty), 1);
  set(0.35, colour);
  context.beginPath();
  context.moveTo(tx, ty);
  context.quadraticCurveTo(bx, by, -ty * part, tx * part);
  context.lineTo(ty * part, -tx * part);
  context.quadraticCurveTo(bx, by, tx, ty);
  context.fill();
}

function learn(news) {
  styles.push(...news.styles);
  for (const [style, parts] of news.looks) {
    looks.push({ paints: parts.map((part, place) => brush(part, styles[style][place])), colour: styles[style][0][0] });
  }
}

/** Returns a function that paints a part of a message around its own origin. */
function brush([kind, what], [fill, stroke, width, lineCap, lineJoin, opacity, weight, family]) {
  if (kind === 'text') {
    const [words, size, baseline] = what;
    const face = `${weight} ${size}px ${family}`;
    return () => {
      set(opacity, fill);
      context.font = face;
      context.textAlign = 'center';
      context.fillText(words, 0, baseline);
    };
  }
  const path = new Path2D(kind === 'path' ? what : undefined);
  if (kind === 'rect') {
    const [x, y, width, height, radius] = what;
    path.roundRect(x, y, width, height, radius);
  }
  const lineWidth = parseFloat(width);
  return () => {
    set(opacity, fill);
    if (fill !== 'none') context.fill(path);
    if (stroke === 'none') return;
    context.strokeStyle = stroke;
    Object.assign(context, { lineWidth, lineCap, lineJoin });
    context.stroke(path);
  };
}

function set(opacity, fill) {
  context.globalAlpha = Number(opacity);
  if (fill !== 'none') context.fillStyle = fill;
}
