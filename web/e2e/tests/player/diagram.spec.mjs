// The space-time diagram: visitors zoom, drag and point at it, use it by keyboard, and read it as text.
import { test, expect } from '../../fixtures.mjs';
import { inMs, now_us, open, scrub, stageInWords } from '../../helpers.mjs';

test.beforeEach(async ({ page }) => {
  await open(page);
  // The whole run is known, and the cursor is in the middle.
  await scrub(page, 1);
  await scrub(page, 0.3);
  await page.getByRole('button', { name: 'Diagram', exact: true }).click();
  await expect(page.locator('.lane').first()).toBeAttached();
});

const button = (page, name) => page.getByRole('group', { name: 'Diagram' }).getByRole('button', { name });

// The operations, each with the place of its words. A longer stretch shows more of them.
const starts = (page) => page.locator('.lanes text.operation').evaluateAll((words) =>
  words.map((each) => [each.textContent, Math.round(each.getBoundingClientRect().right)]));

test('buttons, keys and the wheel zoom and move what is seen, and the cursor stays', async ({ page, axe }) => {
  const at_us = await now_us(page);
  const lanes = page.locator('.lanes');
  await lanes.press('0');
  await expect(button(page, 'Follow')).toHaveAttribute('aria-pressed', 'false');
  const whole = await starts(page);
  expect(whole.length).toBeGreaterThan(1);
  await button(page, 'Zoom in').click();
  await expect.poll(() => starts(page)).not.toEqual(whole);
  await button(page, 'Zoom out').click();
  await button(page, 'Zoom out').click();
  await expect.poll(() => starts(page)).toEqual(whole);

  await lanes.focus();
  await page.keyboard.press('+');
  await expect.poll(() => starts(page)).not.toEqual(whole);
  const near = await starts(page);
  await page.keyboard.press('Shift+ArrowRight');
  await expect.poll(() => starts(page)).not.toEqual(near);
  await page.keyboard.press('0');
  await expect.poll(() => starts(page)).toEqual(whole);
  await button(page, 'Follow').click();
  await expect(button(page, 'Follow')).toHaveAttribute('aria-pressed', 'true');

  const followed = await starts(page);
  await lanes.hover();
  await page.keyboard.down('Control');
  await page.mouse.wheel(0, -200);
  await page.keyboard.up('Control');
  await expect.poll(() => starts(page)).not.toEqual(followed);
  expect(await now_us(page)).toBe(at_us);
  await axe();
});

test('in the lecture view, the cursor goes where the pointer is', { tag: '@rare' }, async ({ page }) => {
  await page.setViewportSize({ width: 1920, height: 1080 });
  await page.goto('./#double-transfer?show=diagram&at=broken&view=lecture');
  await expect(page.locator('.lecture .lane').first()).toBeAttached();
  await expect(async () => {
    const { x, y, width } = await page.locator('.lanes').boundingBox();
    await page.mouse.click(x + 0.5 * width, y + 4);
    expect(Math.abs((await page.locator('.lanes .cursor-line').boundingBox()).x - x - 0.5 * width)).toBeLessThan(10);
  }).toPass();
});

test('dragging moves what is seen, and is no click', async ({ page }) => {
  await button(page, 'True time').click();
  await page.locator('.lanes').press('0');
  await button(page, 'Zoom in').click();
  await page.locator('.lanes').evaluate((lanes) => lanes.scrollIntoView({ block: 'end' }));
  const at_us = await now_us(page);
  const cursor = async () => (await page.locator('.lanes .cursor-line').boundingBox({ timeout: 10_000 })).x;
  const before = await cursor();
  const { x, y, width, height } = await page.locator('.lanes').boundingBox();
  await page.mouse.move(x + 0.5 * width, y + 0.9 * height);
  await page.mouse.down();
  await page.mouse.move(x + 0.5 * width - 40, y + 0.9 * height, { steps: 4 });
  await page.mouse.up();
  await expect.poll(async () => before - await cursor()).toBeGreaterThan(20);
  expect(await now_us(page)).toBe(at_us);
});

test('events are spaced by their order, and true time is a choice', { tag: '@rare' }, async ({ page }) => {
  const ordered = await starts(page);
  await expect(page.locator('.lanes .tick')).toHaveCount(0);
  await button(page, 'True time').click();
  await expect(page.locator('.lanes .tick').first()).toBeAttached();
  expect(await starts(page)).not.toEqual(ordered);
});

test('by keyboard one goes from message to message, in words, and to its moment', async ({ page, axe }) => {
  await scrub(page, 0);
  // Like these words, the diagram follows once the cursor rests.
  await stageInWords(page);
  const lanes = page.locator('.lanes');
  await lanes.press('0');
  await page.keyboard.press('ArrowDown');
  const chosen = lanes.getByRole('option', { selected: true });
  await expect(chosen).toHaveText(/^0 ms: Alice sends L the request to write #1; it arrives .* later, at /);
  await expect(page.locator('.tip')).toHaveText(await chosen.textContent());
  await expect(page.locator('.chosen > .slant')).toHaveCount(1);
  // The effects of the write are highlighted, and the rest is not.
  expect(await page.locator('.things.lit .slant').count()).toBeGreaterThan(2);
  expect(await page.locator('.things.dimmed .slant').count()).toBeGreaterThan(0);
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('ArrowUp');
  // Three keys were pressed. None is lost, even if they were faster than the drawing.
  const second = await lanes.getByRole('option').nth(1).textContent();
  await expect(chosen).toHaveText(second);
  await page.keyboard.press('Enter');
  const second_ms = Math.round(inMs(second));
  await expect.poll(async () => Math.round((await now_us(page)) / 1000)).toBe(second_ms);
  const at_us = await now_us(page);
  // Left and Right keep their meaning for the page.
  await page.keyboard.press('ArrowRight');
  expect(await now_us(page)).toBeGreaterThan(at_us);
  await axe();
});

test('the name of a broken promise goes to its violation, whose evidence is lit', async ({ page, axe }) => {
  const chip = page.locator('.lanes .bracket').first();
  await chip.scrollIntoViewIfNeeded();
  const { x, y, width, height } = await chip.boundingBox();
  await page.mouse.click(x + width / 2, y + height / 2);
  await expect(page.locator('.lamp.lit')).toBeVisible();
  await expect(page.locator('.lanes rect.suffers')).toHaveCount(1);
  await expect(page.locator('.things.lit .slant').first()).toBeAttached();
  const text = await chip.textContent();
  await expect(page.locator('.lamp.lit')).toContainText(text.replace(' ✗', ''));
  await axe();
});

test('all of it can be read as text', async ({ page, axe }) => {
  await button(page, 'As text').click();
  const lines = page.locator('.told li');
  await expect(lines.first()).toBeVisible();
  expect(await lines.count()).toBeGreaterThan(10);
  const moments = (await lines.allTextContents()).map(inMs);
  expect(moments).toEqual(moments.toSorted((one, other) => one - other));
  await expect(page.locator('.told .broken').first()).toContainText('Broken: ');
  await axe();
  await lines.nth(5).click();
  expect(Math.round((await now_us(page)) / 1000)).toBe(Math.round(moments[5]));
});
