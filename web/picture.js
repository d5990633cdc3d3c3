// Saves a picture as PNG, at twice its size, or frames as a GIF. The page adds this script again for each picture, with
// what it is to draw and the name of the file as attributes. It answers with the event `saved` or `error` on its own tag.
//
// The page's policy does not allow images that a program has made, so the browser can't draw the SVG by itself. This
// script knows the few elements and attributes that `web/src/paint/picture.rs` writes.
(() => {
  const PNG_SCALE = 2;
  /** What a frame gets from the page's style sheets. */
  const LOOKS = [
    'display', 'opacity', 'fill', 'fill-opacity', 'stroke', 'stroke-opacity', 'stroke-width', 'stroke-dasharray',
    'stroke-linecap', 'stroke-linejoin', 'paint-order', 'font-family', 'font-weight',
  ];
  /** The place in a GIF's palette that stands for a pixel that stays as it is. */
  const SAME = 0;

  const script = /** @type {HTMLScriptElement} */ (document.currentScript);
  const given = script.dataset;
  script.remove();
  const canvas = document.createElement('canvas');
  const context = canvas.getContext('2d', { willReadFrequently: true });
  (given.frames ? gif(given.frames.trim().split('\n')) : png(given.svg)).then((file) => {
    const link = document.createElement('a');
    link.href = URL.createObjectURL(file);
    link.download = given.name;
    link.click();
    URL.revokeObjectURL(link.href);
    script.dispatchEvent(new Event('saved'));
  }).catch(() => script.dispatchEvent(new Event('error')));

  /** Reads an SVG, and makes the canvas ready for it. */
  function begin(svg, scale) {
    const picture = new DOMParser().parseFromString(svg, 'image/svg+xml').documentElement;
    canvas.width = scale * Number(picture.getAttribute('width'));
    canvas.height = scale * Number(picture.getAttribute('height'));
    context.scale(scale, scale);
    return picture;
  }

  /** @returns {Promise<Blob>} */
  async function png(svg) {
    paint(begin(svg, PNG_SCALE), () => ({}));
    return new Promise((resolve) => canvas.toBlob(resolve));
  }

  /** @param {string[]} lines two for each frame: its milliseconds, and its SVG with classes */
  async function gif(lines) {
    // The page's style sheets apply to a frame only while it is in the page.
    const holder = document.createElement('div');
    holder.hidden = true;
    holder.style.colorScheme = given.scheme;
    // The lines of the caption are as long as they can be in this font, which the command draws with.
    holder.style.setProperty('--font', '"DejaVu Sans", Verdana, sans-serif');
    if (given.scheme === 'light') holder.style.setProperty('--bg', '#fff');
    const lookOf = (element) => {
      const style = getComputedStyle(element);
      return Object.fromEntries(LOOKS.map((name) => [name, style.getPropertyValue(name)]));
    };
    const palette = growingPalette();
    const frames = [];
    let before = new Uint32Array();
    for (let line = 0; line < lines.length; line += 2) {
      const picture = begin(lines[line + 1], 1);
      holder.replaceChildren(picture);
      document.body.append(holder);
      paint(picture, lookOf);
      holder.remove();
      const pixels = new Uint32Array(context.getImageData(0, 0, canvas.width, canvas.height).data.buffer);
      frames.push(frame(pixels, before, Number(lines[line]), palette));
      before = pixels;
      // The page goes on meanwhile. A timer would be slow while its tab is in the background.
      await new Promise((resolve) => {
        const { port1, port2 } = new MessageChannel();
        port1.onmessage = () => resolve(port1.close());
        port2.postMessage(null);
      });
    }
    const screen = [...pairs(canvas.width, canvas.height), 0xf7, 0, 0, ...palette.bytes()];
    const [repeats, forEver] = [Uint8Array.of(0x21, 0xff, 11), Uint8Array.of(3, 1, 0, 0, 0)];
    return new Blob(['GIF89a', Uint8Array.from(screen), repeats, 'NETSCAPE2.0', forEver, ...frames, ';'], { type: 'image/gif' });
  }

  /** A frame of a GIF. It has only the rectangle that has changed, and is transparent where nothing has. */
  function frame(pixels, before, ms, palette) {
    const changed = [];
    for (let at = 0; at < pixels.length; at += 1) if (pixels[at] !== before[at]) changed.push(at);
    if (changed.length === 0) changed.push(0);
    const width = canvas.width;
    const [top, bottom] = [changed[0], changed.at(-1)].map((at) => Math.floor(at / width));
    const left = changed.reduce((least, at) => Math.min(least, at % width), width);
    const wide = changed.reduce((most, at) => Math.max(most, at % width), 0) + 1 - left;
    const places = new Uint8Array(wide * (bottom + 1 - top));
    const known = palette.learn(changed.map((at) => pixels[at]));
    for (const at of changed) places[(Math.floor(at / width) - top) * wide + (at % width) - left] = known.get(pixels[at]);
    const keptAndTransparent = 0b101;
    const bytes = [0x21, 0xf9, 4, keptAndTransparent, ...pairs(Math.round(ms / 10)), SAME, 0];
    bytes.push(0x2c, ...pairs(left, top, wide, bottom + 1 - top), 0, 8);
    const packed = lzw(places);
    for (let at = 0; at < packed.length; at += 255) bytes.push(Math.min(255, packed.length - at), ...packed.slice(at, at + 255));
    return Uint8Array.from([...bytes, 0]);
  }

  /** Numbers of two bytes, the lower one first. */
  function pairs(...numbers) {
    return numbers.flatMap((number) => [number & 0xff, number >> 8]);
  }

  /** One palette for all frames. `crates/picture/src/palette.rs` does the same, and explains its numbers. */
  function growingPalette() {
    const colours = [[0, 0, 0]];
    const places = new Map();
    const learn = (pixels) => {
      const counts = new Map();
      for (const pixel of pixels) counts.set(pixel, (counts.get(pixel) ?? 0) + 1);
      for (const [pixel, count] of [...counts].sort((one, other) => other[1] - one[1])) {
        const isFlat = count >= 64;
        if (!isFlat && places.has(pixel)) continue;
        const [red, green, blue] = [pixel & 0xff, (pixel >> 8) & 0xff, (pixel >> 16) & 0xff];
        const distances = colours.map((other) => Math.hypot(red - other[0], green - other[1], blue - other[2]));
        distances[SAME] = Infinity;
        const least = Math.min(...distances);
        const [forFlat, forEdge] = colours.length < 192 ? [0, 12 + colours.length / 8] : [6, 48];
        const isNew = colours.length < 256 && least > (isFlat ? forFlat : forEdge);
        places.set(pixel, isNew ? colours.push([red, green, blue]) - 1 : distances.indexOf(least));
      }
      return places;
    };
    return { learn, bytes: () => Array.from({ length: 256 }, (_, place) => colours[place] ?? colours[SAME]).flat() };
  }

  /** Compresses the places of pixels, as the GIF format asks. */
  function lzw(places) {
    const [CLEAR, END, CODES_MAX] = [256, 257, 4096];
    const bytes = [];
    const codes = new Map();
    let [bits, held] = [0, 0];
    // A code has as many bits as the highest one that a reader knows by then.
    const put = (code) => {
      bits |= code << held;
      held += 32 - Math.clz32(END + codes.size);
      for (; held >= 8; held -= 8, bits >>= 8) bytes.push(bits & 0xff);
    };
    put(CLEAR);
    let code = places[0];
    for (const place of places.subarray(1)) {
      const longer = codes.get((code << 8) | place);
      if (longer === undefined) {
        put(code);
        codes.set((code << 8) | place, END + 1 + codes.size);
        if (END + codes.size === CODES_MAX - 2) {
          put(CLEAR);
          codes.clear();
        }
      }
      code = longer ?? place;
    }
    put(code);
    // A reader adds a code after the last one, too.
    codes.set(-1, 0);
    put(END);
    return [...bytes, bits];
  }

  /**
   * @param {Element} element
   * @param {(element: Element) => Record<string, string>} lookOf what style sheets say about an element
   */
  function paint(element, lookOf) {
    const look = lookOf(element);
    if (look.display === 'none' || element.tagName === 'title') return;
    const said = (name, usual) => look[name] ?? element.getAttribute(name) ?? usual;
    const number = (name, usual) => Number.parseFloat(said(name, usual));
    const [x, y, width, height] = ['x', 'y', 'width', 'height'].map((name) => number(name, 0));
    context.save();
    context.globalAlpha *= number('opacity', 1);
    const moved = /** @type {SVGGraphicsElement} */ (element).transform?.baseVal.consolidate()?.matrix;
    if (moved) context.transform(moved.a, moved.b, moved.c, moved.d, moved.e, moved.f);
    if (element.tagName === 'svg') {
      context.translate(x, y);
      context.beginPath();
      context.rect(0, 0, width, height);
      context.clip();
    }
    if (element.tagName === 'svg' || element.tagName === 'g') for (const child of element.children) paint(child, lookOf);
    else draw();
    context.restore();

    function draw() {
      const path = new Path2D(said('d'));
      if (element.tagName === 'rect') path.roundRect(x, y, width, height, Math.min(number('rx', 0), width / 2, height / 2));
      if (element.tagName === 'circle') path.arc(number('cx', 0), number('cy', 0), number('r', 0), 0, 2 * Math.PI);
      const words = element.tagName === 'text' && element.textContent;
      context.font = `${said('font-weight', 400)} ${number('font-size', 16)}px ${said('font-family')}`;
      context.textAlign = said('text-anchor', 'start').replace('middle', 'center');
      context.lineWidth = number('stroke-width', 1);
      context.lineCap = said('stroke-linecap', 'butt');
      context.lineJoin = said('stroke-linejoin', 'miter');
      context.miterLimit = 4;
      context.setLineDash(said('stroke-dasharray', '').match(/[\d.]+/g)?.map(Number) ?? []);
      const alpha = context.globalAlpha;
      const order = ['fill', 'stroke'];
      if (said('paint-order', '').startsWith('stroke')) order.reverse();
      for (const way of order) {
        const colour = said(way, way === 'fill' ? 'black' : 'none');
        if (colour === 'none') continue;
        context[`${way}Style`] = colour;
        context.globalAlpha = alpha * number(`${way}-opacity`, 1);
        if (words) context[`${way}Text`](words, x, y);
        else context[way](path);
      }
    }
  }
})();
