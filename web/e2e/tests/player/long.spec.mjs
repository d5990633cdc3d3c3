// The longest runs take many seconds. The page goes on meanwhile.
import { test, expect } from '../../fixtures.mjs';
import { choose, load, now_us, open, } from '../../helpers.mjs';

const keys = Array.from({ length: 32 }, (_, number) => `k${number}`);
const LONG = {
  version: 1, title: 'A long run', protocol: { kind: 'single_leader', nodes: 12 },
  clients: Array.from({ length: 12 }, (_, number) => ({ name: `c${number}`, random: { writes_per_s: 1000, reads_per_s: 1000, keys } })),
  limits: { time_ms: 3_600_000, records: 2_000_000 },
};

// The slowed tab must not pass to another test.
test.use({ cold: true });

test('while a long run is made, the page answers, and the visitor can stop it', async ({ page }) => {
  test.slow();
  await open(page);
  // A fast machine would finish the run before the second Stop.
  const session = await page.context().newCDPSession(page);
  await session.send('Emulation.setCPUThrottlingRate', { rate: 3 });
  await load(page, LONG);
  const running = page.locator('.making');
  await expect(running).toHaveText(/^Running… \d+ %/);
  // The page answers a click.
  await choose(page, 'Dark');
  await expect(page.locator('html')).toHaveAttribute('data-theme', 'dark');
  await expect(running).toBeVisible();
  await running.getByRole('button', { name: 'Stop' }).click();
  await expect(running).toHaveCount(0);
  // Whoever goes to the end has it made after all, and can stop that too.
  const scrubber = page.getByRole('slider', { name: 'Moment of the run' });
  await scrubber.fill(await scrubber.getAttribute('max'));
  await expect(running).toBeVisible();
  expect(await now_us(page)).toBe(0);
  await running.getByRole('button', { name: 'Stop' }).click();
  await expect(running).toHaveCount(0);
});
