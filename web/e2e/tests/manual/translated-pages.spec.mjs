// The lessons and the gallery have a page for each language. These tests hold for any wording of the catalogues.
import { expect, test } from '../../fixtures.mjs';

/** @param {import('@playwright/test').Page} page */
const list = (page) => page.locator('select.language');

/** @param {import('@playwright/test').Page} page */
const stored = (page) => page.evaluate(() => [sessionStorage, localStorage].map((storage) => storage.getItem(`replicascope.language:${new URL('.', location.href).pathname}`)));

test('the list leads to the same place in another language, and the choice and the progress stay', async ({ page, axe }) => {
  await page.goto('learn-lag.html#ask-any-copy');
  await page.locator('.answers [data-right]').first().click();
  await list(page).selectOption('es');
  await expect(page).toHaveURL(/learn-lag\.es\.html#ask-any-copy$/);
  await expect(page.locator('.answers [aria-pressed="true"]')).toHaveCount(1);
  await expect(page.locator('.translated-by')).toHaveCount(1);
  await expect(page.locator('replica-scope').first()).toHaveAttribute('lang', 'es');
  await page.goto('learn.html');
  await expect(page).toHaveURL(/learn\.es\.html$/);
  await expect(page.locator('li:has([href="learn-lag.es.html"]) .mark')).toBeVisible();
  await axe();
  await page.goto('manual.html');
  await expect(list(page)).toHaveValue('es');
  await page.getByRole('link', { name: 'Learn', exact: true }).first().click();
  await expect(page).toHaveURL(/learn\.es\.html$/);
  await list(page).selectOption('en');
  await expect(page).toHaveURL(/learn\.html$/);
  await expect(page.locator('.translated-by')).toHaveCount(0);
});

test('a link from outside chooses its language for the tab, and Back follows a later choice', async ({ page }) => {
  await page.goto('learn.html');
  await list(page).selectOption('zh');
  await expect(page).toHaveURL(/learn\.zh\.html$/);
  await page.goto('learn.es.html');
  await expect(list(page)).toHaveValue('es');
  expect(await stored(page)).toEqual(['es', 'zh']);
  await page.locator('main [href="learn-lag.es.html"]').click();
  await list(page).selectOption('en');
  await expect(page).toHaveURL(/learn-lag\.html$/);
  await page.goBack();
  await expect(page).toHaveURL(/learn\.html$/);
});

test('lang= in an address wins on every page, until the visitor chooses again', async ({ page }) => {
  await page.goto('learn.html');
  for (const address of ['learn.html?lang=en', 'learn.zh.html#lang=en', 'stories.html?q=qqqq&lang=en', './?lang=en#limits']) {
    await list(page).selectOption('es');
    await expect(page.locator('html')).toHaveAttribute('lang', 'es');
    await page.goto(address);
    await expect(list(page)).toHaveValue('en');
    await expect(page.locator('html')).toHaveAttribute('lang', 'en');
  }
});

test('a regional language gets the page of its language, and one without pages gets English', async ({ page }) => {
  for (const [tag, file] of [['es-MX', 'stories.es.html'], ['fr', 'stories.html']]) {
    await page.goto('manual.html');
    await page.evaluate((chosen) => sessionStorage.setItem(`replicascope.language:${new URL('.', location.href).pathname}`, chosen), tag);
    await page.goto('stories.html?chapter=Lag');
    await expect(page.locator('input[value="Lag"]')).toBeChecked();
    expect(page.url().split('/').pop()).toBe(`${file}?chapter=Lag`);
    await expect(list(page)).toHaveValue(tag);
  }
});

test('the gallery finds a story by its English title, and by a part of the translated one', async ({ page }) => {
  await page.goto('stories.zh.html?q=double+transfer');
  const card = page.locator('main li > a[href*="#double-transfer"]');
  const title = await card.textContent();
  expect(title).toMatch(/\p{sc=Han}{3}/u);
  await page.getByRole('searchbox').fill('qqqq');
  await expect(card).toHaveCount(0);
  await page.getByRole('searchbox').fill(title.slice(1));
  await expect(card).toBeVisible();
});
