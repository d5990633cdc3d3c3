// Saves a picture as PNG, at twice its size, or frames as a GIF. The page adds this script again for each picture, with
// what it is to draw and the name of the file as attributes. It answers with the event `saved` or `error` on its own tag.
//
// The page's policy does not allow images that a program has made, so the browser can't draw the SVG by itself. This
// script knows the few elements and attributes that `web/src/paint/picture/standalone.rs` writes.
(() => {
  const PNG_SCALE = 2;
  /** What a frame gets from the page's style sheets. */
  const LOOKS = [
    'display', 'opacity', 'fill', 'fill-opacity', 'stroke', 'stroke-opacity', 'stroke-width', 'stroke-dasharray',
    'stroke-linecap', 'stroke-linejoin', 'paint-order', 'font-family', 'font-weight',
  ];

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
    if (given.scheme === 'light') holder.style.setProperty('--bg', '#fff');
    const lookOf = (element) => {
      const style = getComputedStyle(element);
      const look = Object.fromEntries(LOOKS.map((name) => [name, style.getPropertyValue(name)]));
      // The command has only these two weights.
      return { ...look, 'font-weight': Number(look['font-weight']) > 500 ? 'bold' : 'normal' };
    };
    for (let line = 0; line < lines.length; line += 2) {
      const picture = begin(lines[line + 1], 1);
      holder.replaceChildren(picture);
      document.body.append(holder);
      paint(picture, lookOf);
      holder.remove();
      const pixels = new Uint8Array(context.getImageData(0, 0, canvas.width, canvas.height).data.buffer);
      tell('frame', { pixels, width: canvas.width, ms: Number(lines[line]) });
      // The page goes on meanwhile. A timer would be slow while its tab is in the background.
      await new Promise((resolve) => {
        const { port1, port2 } = new MessageChannel();
        port1.onmessage = () => resolve(port1.close());
        port2.postMessage(null);
      });
    }
    const { file } = tell('end', { file: /** @type {Uint8Array<ArrayBuffer>} */ (undefined) });
    if (!file) throw new Error('the page has made no GIF');
    return new Blob([file], { type: 'image/gif' });
  }

  /**
   * Sends an event to the page's program, which encodes the GIF.
   * @template {object} T
   * @param {string} type
   * @param {T} fields
   * @returns {T} the fields, as the program has left them
   */
  function tell(type, fields) {
    const event = Object.assign(new Event(type), fields);
    script.dispatchEvent(event);
    return event;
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
      context.textRendering = 'geometricPrecision';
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
