// The drag that the benchmarks time. It runs in the page.

/**
 * Moves a slider to and fro. Each time is from the move until the frame with the last change of the stage is painted.
 * @param {HTMLInputElement} input
 * @param {number} moves
 */
export async function drag(input, moves) {
  const frame = () => new Promise((done) => requestAnimationFrame(done));
  // A message that is posted in a frame arrives when that frame has been laid out and painted.
  const painted = () => new Promise((done) => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => done(performance.now());
    port2.postMessage(0);
  });
  let changed_ms = 0;
  const observer = new MutationObserver(() => { changed_ms = performance.now(); });
  for (const picture of document.querySelectorAll('.stage svg')) {
    observer.observe(picture, { subtree: true, childList: true, attributes: true, characterData: true });
  }
  const times_ms = [];
  let step = 1;
  for (let move = 0; move < moves; move += 1) {
    if (input.value === input.max) step = -1;
    if (input.value === input.min) step = 1;
    await frame();
    const from_ms = performance.now();
    input.value = String(Number(input.value) + step);
    input.dispatchEvent(new Event('input', { bubbles: true }));
    const frames_ms = [await painted()];
    for (let more = 0; more < 2; more += 1) frames_ms.push(await frame().then(painted));
    times_ms.push((frames_ms.find((at_ms) => at_ms >= changed_ms) ?? changed_ms) - from_ms);
  }
  observer.disconnect();
  return times_ms;
}
