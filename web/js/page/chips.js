// A worker that draws what moves on an offscreen canvas: the chips of a story, which are the badges of messages in
// flight, or the whole picture of live traffic. The main thread sends a plan at each render tick, and the worker draws
// the frames in between.
//
// `web/src/paint/worker_canvas.rs` lists the messages. `paint_plan.rs` and `traffic_plan.rs` in `crates/playback/src`
// define the two kinds of plan.
let canvas;
let context;
/** Device pixels per CSS pixel. */
let scale = 1;
let language;
/** Maps wall time to simulated time. It is the buffer's header. */
let clock;
let chips = [];
/** The ID of the pending animation frame, if there is one. */
let frameRequest;
/** The frames drawn since the canvas was last cleared, counted up to `FRAMES_UNTIL_VISIBLE`. */
let framesDrawn = 0;
/** After this many frames the canvas is visible, because a browser requests a frame only once it has taken the last. */
const FRAMES_UNTIL_VISIBLE = 3;
/** The number of values for each chip in the buffer. */
const TRAJECTORY_LEN = 15;
/** The cached styles and sprites, by index. */
let styles = [];
let sprites = [];
/** The plan of live traffic, with painters in place of its shapes. It has no steps while the canvas is clear. */
let traffic = { ground: undefined, pictures: [], sprites: [], steps: [] };
/** The layers of the last picture that was sent. */
let newestLayers = [];
/** The two layers of a picture as bitmaps, which are drawn only once. The first begins at the scroll offset `left`. */
let bitmaps = { picture: undefined, left: 0, contexts: [] };
/** How far a picture can scroll before its bitmap has to be drawn again, in CSS pixels. */
const SCROLL_MARGIN = 32;

// A worker does not have the page's fonts. If this one is missing, text uses the next family.
const font = new FontFace('Inter', 'url(inter.woff2)', { weight: '400 700' });
const fontLoaded = font.load().then(() => /** @type {any} */ (globalThis).fonts.add(font), () => {});

addEventListener('message', ({ data }) => {
  if (Array.isArray(data)) applyUpdate(...data);
  else if (data.size) resize(data.size);
  else if ('keep' in data) [styles, sprites] = [styles.slice(0, data.keep), []];
  else if (data.canvas) {
    canvas = data.canvas;
    context = canvas.getContext('2d');
    // If this browser has no animation frames in workers, the main thread gets no reply and keeps animating SVG.
    if (typeof requestAnimationFrame === 'function') fontLoaded.then(() => postMessage('ready'));
  }
});

function resize(size) {
  [canvas.width, canvas.height, scale, language] = size;
  bitmaps = { picture: undefined, left: 0, contexts: [] };
}

/** Replaces the clock and all chips. `definitions` is JSON or empty. An empty buffer clears the canvas. */
function applyUpdate(definitions, [since_ms, from_us, us_per_ms, stop_us, ...trajectories]) {
  if (definitions) cacheDefinitions(JSON.parse(definitions));
  clock = { since_ms, from_us, us_per_ms, stop_us };
  if (since_ms === undefined) [framesDrawn, traffic.steps] = [0, []];
  chips = [];
  for (let offset = 0; offset < trajectories.length; offset += TRAJECTORY_LEN) {
    const [spriteIndex, ...trajectory] = trajectories.slice(offset, offset + TRAJECTORY_LEN);
    chips.push({ ...sprites[spriteIndex], trajectory });
  }
  if (!frameRequest) frameRequest = requestAnimationFrame(drawFrame);
}

function drawFrame(frame_ms) {
  const elapsed_ms = Math.max(0, performance.timeOrigin + frame_ms - clock.since_ms);
  const now_us = Math.min(clock.from_us + elapsed_ms * clock.us_per_ms, clock.stop_us);
  context.setTransform(1, 0, 0, 1, 0, 0);
  if (traffic.steps.length > 0) drawTraffic(now_us);
  else context.clearRect(0, 0, canvas.width, canvas.height);
  for (const { painters, trailColour, trajectory } of chips) {
    const progress = progressAt(now_us, trajectory);
    if (progress === undefined) continue;
    const [x, y] = controlPoint(trajectory, progress, progress);
    paintAt(context, x, y, [() => drawTrail(trajectory, progress, [x, y], trailColour), ...painters]);
  }
  const isMoving = chips.length + traffic.steps.length > 0 && clock.us_per_ms > 0 && now_us < clock.stop_us;
  if (clock.since_ms !== undefined && framesDrawn < FRAMES_UNTIL_VISIBLE) {
    framesDrawn = isMoving ? framesDrawn + 1 : FRAMES_UNTIL_VISIBLE;
    // The main thread waits for this reply before it removes its SVG chips.
    if (framesDrawn === FRAMES_UNTIL_VISIBLE) postMessage('drawn');
  }
  frameRequest = isMoving ? requestAnimationFrame(drawFrame) : undefined;
}

/** Draws one moment of live traffic. All its layers come from the same step, so none can run ahead of another. */
function drawTraffic(now_us) {
  const [from_us, until_us, pictureIndex, scroll, stepChips] = traffic.steps.findLast(([start_us]) => start_us <= now_us) ?? traffic.steps[0];
  const fraction = Math.min(Math.max(now_us - from_us, 0) / Math.max(until_us - from_us, 1), 1);
  const between = ([start, end]) => start + (end - start) * fraction;
  // A bitmap that is moved by whole device pixels stays sharp.
  const left = Math.round(scale * between(scroll));
  const picture = traffic.pictures[pictureIndex];
  const margin = Math.ceil(scale * SCROLL_MARGIN);
  if (picture !== bitmaps.picture || left < bitmaps.left || left > bitmaps.left + margin) {
    const createContext = () => new OffscreenCanvas(canvas.width + margin, canvas.height).getContext('2d');
    const [past = createContext(), present = createContext()] = bitmaps.contexts;
    paintAt(past, 0, 0, [traffic.ground]);
    paintAt(past, -left / scale, 0, picture[0]);
    paintAt(present, 0, 0, [() => present.clearRect(0, 0, present.canvas.width / scale, present.canvas.height / scale), ...picture[1]]);
    bitmaps = { picture, left, contexts: [past, present] };
  }
  context.globalAlpha = 1;
  context.drawImage(bitmaps.contexts[0].canvas, bitmaps.left - left, 0);
  context.drawImage(bitmaps.contexts[1].canvas, 0, 0);
  for (const [sprite, x, y] of stepChips) paintAt(context, between(x), between(y), traffic.sprites[sprite]);
}

/** Calls the painters with the origin at a point, which is given in CSS pixels. */
function paintAt(target, x, y, painters) {
  target.setTransform(scale, 0, 0, scale, scale * x, scale * y);
  for (const paint of painters) paint(target);
}

/** The fraction of its curve that a chip has covered, or undefined while the chip is not shown. */
function progressAt(now_us, [, , , , , , startProgress, start_us, end_us, flight_us, sent_us, , , hide_us]) {
  if (now_us < sent_us || now_us >= hide_us) return undefined;
  const moved_us = Math.min(Math.max(now_us, start_us), end_us) - start_us;
  return Math.min(startProgress + moved_us / flight_us, 1);
}

/** The control point of the part of a quadratic Bézier curve from `s` to `t`. If `s === t`, it is the curve's point there. */
function controlPoint([x0, y0, x1, y1, x2, y2], s, t) {
  const [a, c] = [(1 - s) * (1 - t), s * t];
  return [a * x0 + (1 - a - c) * x1 + c * x2, a * y0 + (1 - a - c) * y1 + c * y2];
}

/** Draws the streak behind the chip at `[x, y]`, which is the origin. It must match `Flight::trail` and the CSS class `trail`. */
function drawTrail(trajectory, progress, [x, y], colour) {
  const [trailLength, halfHeight] = trajectory.slice(11);
  const tail = Math.max(progress - trailLength, 0);
  if (tail >= progress) return;
  const [[tailX, tailY], [bendX, bendY]] = [tail, progress]
    .map((t) => controlPoint(trajectory, tail, t))
    .map(([px, py]) => [px - x, py - y]);
  const widthPerLength = 0.6 * halfHeight / Math.max(Math.hypot(tailX, tailY), 1);
  Object.assign(context, { globalAlpha: 0.35, fillStyle: colour });
  context.beginPath();
  context.moveTo(tailX, tailY);
  context.quadraticCurveTo(bendX, bendY, -tailY * widthPerLength, tailX * widthPerLength);
  context.lineTo(tailY * widthPerLength, -tailX * widthPerLength);
  context.quadraticCurveTo(bendX, bendY, tailX, tailY);
  context.fill();
}

/** Appends new styles and sprites to the caches. The sprites arrive under the key `looks`. */
function cacheDefinitions(definitions) {
  styles.push(...definitions.styles);
  if (definitions.steps) replaceTraffic(definitions);
  for (const [styleIndex, shapes] of definitions.looks ?? []) {
    sprites.push({
      painters: shapes.map((shape, index) => shapePainter(shape, styles[styleIndex][index])),
      // The fill of the first shape.
      trailColour: styles[styleIndex][0][0],
    });
  }
}

/** Turns the shapes of a plan of live traffic into painters. A number refers to what an earlier plan has sent. */
function replaceTraffic({ ground, pictures, sprites: chipShapes, steps }) {
  const painter = ([shape, style]) => shapePainter(shape, styles[style]);
  const pictureOf = (layers) => {
    if (typeof layers === 'number') return traffic.pictures[layers];
    newestLayers = layers.map((layer, index) => layer.map((shape) => (typeof shape === 'number' ? newestLayers[index][shape] : painter(shape))));
    return newestLayers;
  };
  traffic = { ground: painter(ground), pictures: pictures.map(pictureOf), sprites: chipShapes.map((shapes) => shapes.map(painter)), steps };
}

/** Returns a function that paints a shape onto a context, as the browser would paint its SVG element. */
function shapePainter([kind, geometry], style) {
  const [fill, stroke, strokeWidth, lineCap, lineJoin, opacity, weight, family, fillOpacity, strokeOpacity, dashes, order] = style;
  const [text, size, y, x, anchor] = geometry;
  const path = kind === 'text' ? undefined : new Path2D(kind === 'path' ? geometry : undefined);
  if (kind === 'rect' && geometry[2] > 0) path.roundRect(...(/** @type {[number, number, number, number, number]} */ (geometry)));
  const textStyle = path ? {} : { font: `${weight} ${size}px ${family}`, textAlign: anchor === 'middle' ? 'center' : anchor, textRendering: 'geometricPrecision', lang: language };
  const paintFill = (target) => {
    Object.assign(target, { globalAlpha: opacity * fillOpacity, fillStyle: fill }, textStyle);
    if (path) target.fill(path);
    else target.fillText(text, x, y);
  };
  const paintStroke = (target) => {
    Object.assign(target, { globalAlpha: opacity * strokeOpacity, strokeStyle: stroke, lineWidth: parseFloat(strokeWidth), lineCap, lineJoin }, textStyle);
    target.setLineDash(dashes === 'none' ? [] : dashes.split(',').map(parseFloat));
    if (path) target.stroke(path);
    else target.strokeText(text, x, y);
  };
  const passes = [fill !== 'none' && paintFill, stroke !== 'none' && paintStroke].filter(Boolean);
  if (order.startsWith('stroke')) passes.reverse();
  return (target) => {
    for (const paint of passes) paint(target);
  };
}
