// Whose a piece of a card is, beside the mouse. The same stands in the node's list, for keyboards.

import { activityText } from "./activity.js";
import { h, render } from "./dom.js";
import { holds, since, wall } from "./words.js";

const box = document.createElement("div");
box.className = "hint";
box.hidden = true;
document.body.append(box);

let pointed = null; // This is the event by which the pointer reached a piece.
let describe = () => null;

function point(event) {
  pointed = event;
  drawHint();
}

box.onpointerleave = () => point(null);
addEventListener("keydown", (event) => event.key === "Escape" && point(null));

const say = (alloc, sample) => [
  h("b", {}, `${alloc.namespace}/${alloc.name}`),
  h("span", {}, `${alloc.tenant}, for ${since(alloc.since)}`),
  h("span", {}, `${holds(alloc)}${alloc.quotaClass === "borrowed" ? ", borrowed" : ""}`),
  h("span", {}, wall(alloc.isolation)),
  ...(alloc.terminating ? [h("span", {}, "Terminating")] : []),
  ...(sample ? [h("span", {}, activityText(sample))] : []),
];

function place({ clientX, clientY }) {
  const left = Math.min(clientX + 12, innerWidth - box.offsetWidth - 8);
  const isLow = clientY + 16 + box.offsetHeight > innerHeight;
  box.style.setProperty("left", `${Math.max(8, left)}px`);
  box.style.setProperty("top", `${isLow ? clientY - box.offsetHeight - 12 : clientY + 14}px`);
}

// The hint follows the page: it has the latest figures, and goes with its piece.
export function drawHint() {
  const content = pointed?.target.isConnected && describe(pointed.target.dataset);
  box.toggleAttribute("hidden", !content);
  if (!content) return;
  render(box, content);
  place(pointed);
}

// Props for what holds the drawings.
export function hint(nodes, samples) {
  const find = (uid) => {
    for (const { held } of nodes) {
      const alloc = held.find((one) => one.uid === uid);
      if (alloc) return alloc;
    }
    return null;
  };
  describe = ({ uid, note }) => {
    const alloc = uid && find(uid);
    return alloc ? say(alloc, samples?.get(uid)) : note && [note];
  };
  return {
    onpointerover: point,
    onpointerleave: (event) => event.relatedTarget !== box && point(null),
    onclick: (event) => {
      const alloc = event.target.dataset.uid && find(event.target.dataset.uid);
      if (alloc) location.hash = `#pod/${alloc.namespace}/${alloc.name}`;
    },
  };
}
