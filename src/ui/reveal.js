// Brings the map's open node into view, and keeps it there while the parts around it are drawn.

/** @type {string | undefined} */
let revealed;
let address = "";

/**
 * @param {HTMLElement} root
 * @param {string | undefined} name that of the open node
 * @param {() => void} draw changes the content of root
 */
export function revealing(root, name, draw) {
  const find = () => root.querySelector(".node.open");
  // A search or another grouping may move the node, because the user is looking elsewhere then.
  const top = address === location.hash && scrollY > 0 ? find()?.getBoundingClientRect().top : undefined;
  draw();
  const node = find();
  if (node && name !== revealed) {
    node.scrollIntoView({ block: "nearest" });
    node.firstElementChild?.scrollIntoView({ block: "nearest" }); // The node may be taller than the window.
  } else if (node && top !== undefined && top < innerHeight && top >= 0) {
    scrollBy(0, node.getBoundingClientRect().top - top);
  }
  if (node || name !== revealed) revealed = node ? name : undefined;
  address = location.hash;
}
