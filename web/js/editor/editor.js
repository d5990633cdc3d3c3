// `<scenario-editor>`: CodeMirror, for both forms of a scenario. `web/src/pages/write/field.rs` loads it.
//
// Like a text box, it has `value` and `selectionStart`, and sends `input`. It also sends that when only the cursor has moved.
// The page reads the text, and answers by setting `hints` and `problems`.
import { acceptCompletion, autocompletion } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap, insertNewlineKeepIndent } from '@codemirror/commands';
import { lintKeymap, setDiagnostics } from '@codemirror/lint';
import { Annotation, Prec, StateEffect, StateField, Transaction } from '@codemirror/state';
import { Decoration, EditorView, highlightActiveLine, highlightSpecialChars, keymap, lineNumbers } from '@codemirror/view';
import { jsonCompletions, jsonTokens } from './json.js';
import { THEME } from './theme.js';

/**
 * @typedef {{ from: number, to: number, kind: string }} Token
 * @typedef {{ tokens: Token[], from: number, words: string[] } | null} Hints About the text form; null for JSON.
 */

/** Marks a change that the page has made itself. */
const BY_THE_PAGE = Annotation.define();

/** @type {import('@codemirror/state').StateEffectType<Hints>} */
const setHints = StateEffect.define();
const hints = StateField.define({
  create: () => /** @type {Hints} */ (null),
  update: (last, { effects }) => effects.reduce((last, effect) => (effect.is(setHints) ? effect.value : last), last),
});

const colours = EditorView.decorations.of((view) => {
  const { state, viewport } = view;
  const tokens = state.field(hints)?.tokens ?? jsonTokens(state.sliceDoc(0, viewport.to), viewport.from);
  const marks = tokens.filter(({ from, to }) => from < to && to <= state.doc.length);
  return Decoration.set(marks.map(({ from, to, kind }) => Decoration.mark({ class: kind }).range(from, to)), true);
});

/** @param {import('@codemirror/autocomplete').CompletionContext} context */
async function complete({ state, pos, explicit }) {
  const hinted = state.field(hints);
  if (!hinted) return jsonCompletions(state.doc.toString(), pos, explicit);
  const typed = state.sliceDoc(hinted.from, pos).toLowerCase();
  const words = hinted.words.filter((word) => word.toLowerCase().startsWith(typed));
  // After a whole word, Enter must begin a new line.
  if (!explicit && (!typed || words.some((word) => word.length === typed.length))) return null;
  return { from: hinted.from, options: words.map((label) => ({ label })), filter: false };
}

// If Chrome itself replaces a selection of several lines, it writes style attributes, which the policy forbids.
const replacing = EditorView.domEventHandlers({
  beforeinput({ inputType, data }, view) {
    if (inputType !== 'insertText' || !data || view.state.selection.main.empty) return false;
    view.dispatch(view.state.replaceSelection(data), { userEvent: 'input.type', scrollIntoView: true });
    return true;
  },
});

class ScenarioEditor extends HTMLElement {
  #view = new EditorView({
    // In a shadow root, CodeMirror adopts its style sheets. In the page it would write a `<style>`, which the policy forbids.
    parent: this.attachShadow({ mode: 'open' }),
    root: this.shadowRoot,
    extensions: [
      THEME,
      hints,
      colours,
      replacing,
      lineNumbers(),
      highlightActiveLine(),
      highlightSpecialChars(),
      history(),
      autocompletion({ override: [complete], icons: false }),
      // Tab only takes a word from an open list. Otherwise it leaves the editor.
      Prec.high(keymap.of([{ key: 'Tab', run: acceptCompletion }, { key: 'Enter', run: insertNewlineKeepIndent }])),
      keymap.of([...defaultKeymap, ...historyKeymap, ...lintKeymap]),
      EditorView.lineWrapping,
      EditorView.contentAttributes.of({ 'aria-label': 'Scenario', tabindex: '0' }),
      EditorView.updateListener.of(({ docChanged, selectionSet, transactions }) => {
        const isByThePage = transactions.some((each) => each.annotation(BY_THE_PAGE));
        if ((docChanged || selectionSet) && !isByThePage) this.dispatchEvent(new Event('input', { bubbles: true }));
      }),
    ],
  });

  constructor() {
    super();
    // The browser's own event comes before CodeMirror has the new text.
    this.shadowRoot.addEventListener('input', (event) => event.stopPropagation());
  }

  disconnectedCallback() {
    this.#view.destroy();
  }

  get value() {
    return this.#view.state.doc.toString();
  }

  /** Only what differs is replaced, and comes into view. The visitor can undo that. */
  set value(text) {
    const old = this.value;
    if (text === old) return;
    const most = Math.min(old.length, text.length);
    let [from, same] = [0, 0];
    while (from < most && old[from] === text[from]) from += 1;
    while (same < most - from && old.at(-1 - same) === text.at(-1 - same)) same += 1;
    const changes = { from, to: old.length - same, insert: text.slice(from, text.length - same) };
    this.#view.dispatch({ changes, annotations: [BY_THE_PAGE.of(true), Transaction.addToHistory.of(old !== '')] });
    // CodeMirror's own way would also scroll the page, and with it the diagram under a finger.
    const { scrollDOM } = this.#view;
    const { top } = this.#view.lineBlockAt(from);
    const isInView = top >= scrollDOM.scrollTop && top < scrollDOM.scrollTop + scrollDOM.clientHeight * 0.8;
    if (!isInView) scrollDOM.scrollTop = top - scrollDOM.clientHeight / 2;
  }

  get selectionStart() {
    return this.#view.state.selection.main.head;
  }

  /** @param {string} json See `crates/app_logic/src/writing/hints.rs`. */
  set hints(json) {
    this.#view.dispatch({ effects: setHints.of(JSON.parse(json)) });
  }

  /** @param {string} json */
  set problems(json) {
    const problems = JSON.parse(json);
    this.#view.dispatch(setDiagnostics(this.#view.state, problems));
    this.#view.contentDOM.ariaInvalid = String(problems.some(({ severity }) => severity === 'error'));
  }
}

// Safari before 16.4 can't adopt style sheets. It keeps the plain text box.
if ('adoptedStyleSheets' in document) {
  if (!customElements.get('scenario-editor')) customElements.define('scenario-editor', ScenarioEditor);
  document.currentScript.toggleAttribute('data-works');
}
