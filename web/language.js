// Rewrites the texts of the page in another language, before the browser paints them.
//
// `web/src/components/translator.rs` starts this script, names the language on its tag, and answers its questions there.
// Only the data of text nodes and the values of attributes change. So a translation stays text, and Yew keeps its nodes.
(() => {
  const script = /** @type {HTMLScriptElement} */ (document.currentScript);
  const ATTRIBUTES = ['aria-label', 'aria-valuetext', 'aria-description', 'title', 'placeholder', 'label'];
  const UNTOUCHED = 'textarea, pre, code, script, style, [translate="no"]';
  const app = document.getElementById('app');

  /** @type {WeakMap<Node, { english: string, shown: string }>} What the program wrote into a node, and what it has now. */
  const written = new WeakMap();
  /** @type {WeakSet<Element>} The elements that have their `lang` from here. */
  const marked = new WeakSet();

  /**
   * Adds the text nodes and attributes of a node, and of all that is in it.
   * @param {Node} node
   * @param {Set<Node>} found
   */
  function collect(node, found) {
    if (node instanceof Text) found.add(node);
    if (!(node instanceof Element)) return;
    for (const name of ATTRIBUTES) if (node.hasAttribute(name)) found.add(node.getAttributeNode(name));
    for (const child of node.childNodes) collect(child, found);
  }

  /** @param {Set<Node>} found */
  function rewrite(found) {
    const isText = (/** @type {Node} */ node) => node instanceof Attr || node.parentElement?.closest(UNTOUCHED) === null;
    const nodes = [...found].filter((node) => node && isText(node) && /\p{L}/u.test(node.nodeValue));
    if (nodes.length === 0) return;
    const texts = nodes.map((node) => (written.get(node)?.shown === node.nodeValue ? written.get(node).english : node.nodeValue));
    script.dataset.texts = JSON.stringify(texts);
    script.dispatchEvent(new Event('ask'));
    JSON.parse(script.dataset.texts).forEach(([shown, language], place) => {
      const node = nodes[place];
      written.set(node, { english: texts[place], shown });
      if (node.nodeValue !== shown) node.nodeValue = shown;
      if (node instanceof Text) mark(node.parentElement, language);
    });
    changes.takeRecords();
  }

  /**
   * @param {Element} element
   * @param {string | null} language That of its text, if it is not the page's.
   */
  function mark(element, language) {
    if (language) {
      element.setAttribute('lang', language);
      marked.add(element);
    } else if (marked.delete(element)) element.removeAttribute('lang');
  }

  function rewriteAll() {
    document.documentElement.lang = script.dataset.language;
    const found = new Set();
    collect(app, found);
    rewrite(found);
    document.dispatchEvent(new Event('translated'));
  }

  const changes = new MutationObserver((records) => {
    const found = new Set();
    for (const { type, target, attributeName, addedNodes } of records) {
      if (type === 'attributes') found.add(/** @type {Element} */ (target).getAttributeNode(attributeName));
      if (type === 'characterData') found.add(target);
      for (const node of addedNodes) collect(node, found);
    }
    rewrite(found);
  });
  changes.observe(app, { subtree: true, childList: true, characterData: true, attributeFilter: ATTRIBUTES });
  new MutationObserver(rewriteAll).observe(script, { attributeFilter: ['data-language'] });
  rewriteAll();
})();
