// The screens that a student passes, in any language. Each walk calls `see` with the name of each screen.
import { readFileSync } from 'node:fs';
import { expect } from '@playwright/test';
import { drawFrames } from './helpers.mjs';
import { BLANK } from '../tools/server.mjs';

/** @typedef {import('@playwright/test').Page} Page */

const CHAPTERS = JSON.parse(readFileSync(new URL('../stories/index.json', import.meta.url), 'utf8')).chapters;
/** @param {{ stories: { file: string }[] }} chapter */
const filesOf = (chapter) => chapter.stories.map(({ file }) => file);

/** The stories of the first chapter. @type {string[]} */
export const START_HERE = filesOf(CHAPTERS[0]);
/** All stories, exercises and known figures. @type {string[]} */
export const STORIES = CHAPTERS.filter((/** @type {{ folder?: string }} */ it) => !it.folder || it.folder === 'figures').flatMap(filesOf);
/** @type {string[]} */
export const PUZZLES = CHAPTERS.filter((/** @type {{ folder?: string }} */ it) => it.folder === 'puzzles').flatMap(filesOf);
export const LESSONS = [...readFileSync(new URL('../../docs/learn/README.md', import.meta.url), 'utf8').matchAll(/\]\(([a-z-]+)\.md\)\\/g)].map(([, name]) => name);

/** A visitor with a language. */
export class Student {
  /**
   * @param {Page} page
   * @param {string} site Its address.
   * @param {string} tag
   * @param {(screen: string) => Promise<void>} see
   */
  constructor(page, site, tag, see) {
    this.page = page;
    this.site = site;
    this.tag = tag;
    this.see = async (/** @type {string} */ screen) => {
      await drawFrames(page, 3);
      await see(screen);
    };
  }

  /** The six modes, and the panel, the menu, Help and Share. */
  async playground() {
    await this.#open('playground?at=0');
    const modes = this.page.locator('.mode-table input');
    await expect(modes).toHaveCount(6);
    for (const [place, mode] of (await modes.all()).entries()) {
      await mode.check();
      await this.#scrub(`playground, mode ${place + 1}`, [0.3]);
    }
    for (const button of ['.keys', '.share-it']) {
      await this.page.locator(`.ways ${button}`).dispatchEvent('click');
      await expect(this.page.locator('dialog[open]')).toBeVisible();
      await this.see(`dialog ${button}`);
      await this.page.keyboard.press('Escape');
      await expect(this.page.locator('dialog[open]')).toHaveCount(0);
    }
  }

  /** A story where it breaks, and at four other moments. @param {string} name */
  async story(name, parts = '') {
    await this.#open(`${name}?at=broken${parts}`);
    await this.see(`${name}, broken`);
    await this.#scrub(name, [0, 0.35, 0.7, 1]);
  }

  /** Another view of a story. @param {string} address @param {string} ready */
  async view(address, ready) {
    await this.#open(address, ready);
    await this.see(address);
  }

  /** The menus of the people and the copies. @param {string} name */
  async menus(name) {
    await this.#open(`${name}?at=broken`);
    const openers = this.page.locator('.stage [aria-haspopup]');
    await expect(openers.first()).toBeAttached();
    for (const [place, opener] of (await openers.all()).entries()) {
      await opener.dispatchEvent('click');
      await expect(this.page.locator('.menu')).toBeVisible();
      await this.see(`${name}, menu ${place + 1}`);
      await this.page.keyboard.press('Escape');
    }
  }

  /** The tabs of the panel. @param {string} name */
  async panel(name, tabs = ['settings', 'why', 'fixes', 'often']) {
    const ready = { settings: '.settings details', why: '.inspector .results', fixes: '.fixes .fix', often: '.how-often progress.done' };
    for (const tab of tabs) {
      await this.#open(`${name}?at=broken&panel=${tab}`);
      await expect(this.page.locator(ready[tab]).first()).toBeAttached({ timeout: 60_000 });
      if (tab === 'fixes') await expect(this.page.locator('.fixes [role=status]').first()).not.toBeEmpty({ timeout: 60_000 });
      await this.page.locator('.inspector details').evaluateAll((all) => {
        for (const group of all) group.setAttribute('open', '');
      });
      await this.see(`panel of ${name}, ${tab}`);
    }
  }

  /** A puzzle at its start, and after each of its buttons. @param {string} name */
  async puzzle(name) {
    await this.#open(`${name}?`, '.puzzle [data-stage-ready]');
    await this.see(name);
    for (let move = 1; move <= 3; move += 1) {
      await this.page.locator('.puzzle .stage :is(button, [role=button])').first().dispatchEvent('click');
      await this.see(`${name}, move ${move}`);
    }
  }

  /** A question, before and after an answer. @param {string} parts */
  async practice(parts) {
    await this.#open(`practice?${parts}`, '.practice .answers button');
    await this.see(`practice ${parts}`);
    await this.page.locator('.practice .answers button').first().click();
    await this.see(`practice ${parts}, answered`);
  }

  async glossary() {
    await this.#open('glossary?q=', 'main dl');
    await this.see('glossary');
  }

  /** The gallery, the list of the lessons, or a lesson with its questions answered. @param {string} name */
  async text(name) {
    await this.page.goto(`${this.site}${name}.${this.tag}.html`);
    if (name === 'stories') await expect(this.page.locator('main [href*="#double-transfer"]').first()).toBeAttached();
    for (const answer of await this.page.locator('.answers [data-right]').all()) await answer.dispatchEvent('click');
    await this.see(name);
  }

  /** @param {string} address */
  async #open(address, ready = '.app:not(.awaits) .strip') {
    const { page, tag } = this;
    // A new page has nothing of the last screen, and a figure gets its style sheet only when the page loads.
    await page.goto(new URL(BLANK, this.site).href);
    await page.evaluate(([key, chosen]) => sessionStorage.setItem(key, chosen), [`replicascope.language:${new URL(this.site).pathname}`, tag]);
    await page.goto(`${this.site}#${address.replace(/\?$/, '')}`);
    await expect(page.locator('html')).toHaveAttribute('lang', tag);
    await expect(page.locator(ready).first()).toBeAttached();
  }

  /** @param {string} name @param {number[]} shares */
  async #scrub(name, shares) {
    const scrubber = this.page.locator('.transport input[type=range]').first();
    for (const share of shares) {
      await scrubber.fill(String(Math.round(Number(await scrubber.getAttribute('max')) * share)));
      await this.see(`${name}, at ${share}`);
    }
  }
}

/**
 * All that is shown or spoken, and what is wider than its place.
 * @param {Page} page
 */
export const look = (page) =>
  page.evaluate(() => {
    // Names in other programs, the English beside a term, and what a page has only without its script.
    const foreign = 'script, style, noscript, code, kbd, textarea, replica-scope, option[lang], .still, [translate=no], [data-english]';
    const all = [...document.querySelectorAll('body *')].filter((each) => !each.closest(foreign));
    const own = (/** @type {Element} */ each) => [...each.childNodes].filter((node) => node instanceof Text).map((node) => node.data);
    const spoken = ['aria-label', 'aria-valuetext', 'aria-description', 'title', 'placeholder', 'label'];
    const texts = all.flatMap((each) => [...own(each), ...spoken.map((name) => each.getAttribute(name) ?? '')]);
    // These are moved sideways.
    const seen = all.filter((each) => own(each).join('').trim() && each.checkVisibility() && !each.closest('.unseen, .diagram, .lamps, .scrolls'));
    const wide = seen.filter((each) => {
      const { left, right, width } = each.getBoundingClientRect();
      const isCut = each.matches('button') && each.scrollWidth > each.clientWidth + 1;
      return width > 1 && (left < -1 || right > innerWidth + 1 || isCut);
    });
    const scrolls = document.documentElement.scrollWidth > innerWidth ? ['the page'] : [];
    return { texts: [document.title, ...texts].filter((text) => text.trim()), wide: [...scrolls, ...wide.map((each) => each.textContent)] };
  });
