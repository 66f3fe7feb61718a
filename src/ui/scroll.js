// Back and Forward return to where the user had scrolled. The browser cannot do that by itself, because it
// scrolls before the view is drawn.

/**
 * How far the page and each of its scrolling regions were scrolled, by entry of the browser's history.
 * @type {Map<number, number[][]>}
 */
const positions = new Map();
let shown = 0;
/** @type {number[][] | undefined} */
let wanted;

/**
 * @param {HTMLElement} root
 * @param {() => void} draw changes the content of root
 */
export function restoring(root, draw) {
  const regions = () => [document.documentElement, ...root.querySelectorAll(".scroll")];
  // A counter would repeat the numbers that older entries got before a reload.
  if (!history.state) history.replaceState(Math.random(), "");
  if (history.state !== shown) {
    positions.set(shown, wanted ?? regions().map(({ scrollLeft, scrollTop }) => [scrollLeft, scrollTop]));
    shown = history.state;
    wanted = positions.get(shown);
  }
  draw();
  if (!wanted || root.querySelector("[aria-busy=true]")) return;
  const all = regions();
  wanted.forEach(([left, top], i) => all[i]?.scrollTo(left, top));
  wanted = undefined;
}
