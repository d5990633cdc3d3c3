// A worker that animates chips, the badges of messages in flight, on an offscreen canvas. The main thread sends their
// trajectories at each render tick, and the worker draws the frames in between.
//
// `web/src/paint/chips/canvas.rs` lists the messages. `crates/playback/src/paint_plan.rs` defines styles, sprites and
// the layout of the buffer.
let canvas;
let context;
/** Device pixels per CSS pixel. */
let scale = 1;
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

// A worker does not have the page's fonts. Until this one has loaded, or if it is missing, text uses the next family.
const font = new FontFace('Inter', 'url(inter.woff2)', { weight: '400 700' });
font.load().then(() => /** @type {any} */ (globalThis).fonts.add(font), () => {});

addEventListener('message', ({ data }) => {
  if (Array.isArray(data)) applyUpdate(...data);
  else if (data.size) [canvas.width, canvas.height, scale] = data.size;
  else if ('keep' in data) [styles, sprites] = [styles.slice(0, data.keep), []];
  else if (data.canvas) {
    canvas = data.canvas;
    context = canvas.getContext('2d');
    // If this browser has no animation frames in workers, the main thread gets no reply and keeps animating SVG.
    if (typeof requestAnimationFrame === 'function') postMessage('ready');
  }
});

/** Replaces the clock and all chips. `definitions` is JSON or empty. An empty buffer clears the canvas. */
function applyUpdate(definitions, [since_ms, from_us, us_per_ms, stop_us, ...trajectories]) {
  if (definitions) cacheDefinitions(JSON.parse(definitions));
  clock = { since_ms, from_us, us_per_ms, stop_us };
  if (since_ms === undefined) framesDrawn = 0;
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
  context.clearRect(0, 0, canvas.width, canvas.height);
  for (const { painters, trailColour, trajectory } of chips) {
    const progress = progressAt(now_us, trajectory);
    if (progress === undefined) continue;
    const [x, y] = controlPoint(trajectory, progress, progress);
    context.setTransform(scale, 0, 0, scale, scale * x, scale * y);
    drawTrail(trajectory, progress, [x, y], trailColour);
    for (const paint of painters) paint();
  }
  const isMoving = chips.length > 0 && clock.us_per_ms > 0 && now_us < clock.stop_us;
  if (clock.since_ms !== undefined && framesDrawn < FRAMES_UNTIL_VISIBLE) {
    framesDrawn = isMoving ? framesDrawn + 1 : FRAMES_UNTIL_VISIBLE;
    // The main thread waits for this reply before it removes its SVG chips.
    if (framesDrawn === FRAMES_UNTIL_VISIBLE) postMessage('drawn');
  }
  frameRequest = isMoving ? requestAnimationFrame(drawFrame) : undefined;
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
  setFill(0.35, colour);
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
  for (const [styleIndex, shapes] of definitions.looks) {
    sprites.push({
      painters: shapes.map((shape, index) => shapePainter(shape, styles[styleIndex][index])),
      // The fill of the first shape.
      trailColour: styles[styleIndex][0][0],
    });
  }
}

/** Returns a function that paints one shape of a chip that is centred on the origin. */
function shapePainter([kind, geometry], [fill, stroke, strokeWidth, lineCap, lineJoin, opacity, weight, family]) {
  if (kind === 'text') {
    const [text, size, baseline] = geometry;
    const cssFont = `${weight} ${size}px ${family}`;
    return () => {
      setFill(opacity, fill);
      context.font = cssFont;
      context.textAlign = 'center';
      context.fillText(text, 0, baseline);
    };
  }
  const path = new Path2D(kind === 'path' ? geometry : undefined);
  if (kind === 'rect') {
    const [x, y, width, height, radius] = geometry;
    path.roundRect(x, y, width, height, radius);
  }
  const lineWidth = parseFloat(strokeWidth);
  return () => {
    setFill(opacity, fill);
    if (fill !== 'none') context.fill(path);
    if (stroke === 'none') return;
    context.strokeStyle = stroke;
    Object.assign(context, { lineWidth, lineCap, lineJoin });
    context.stroke(path);
  };
}

function setFill(opacity, fill) {
  context.globalAlpha = Number(opacity);
  if (fill !== 'none') context.fillStyle = fill;
}
