// Updates nodes in place. A node that is replaced loses the focus, the selection, its scroll position and a click that has begun.

/** @param {Node} node */
export function hasSelection(node) {
  const selection = getSelection();
  return selection !== null && !selection.isCollapsed && selection.getRangeAt(0).intersectsNode(node);
}

/** @param {Node} node */
export const isInUse = (node) => hasSelection(node) || node.contains(document.activeElement);

/** Makes a node equal to another of its kind, but keeps its listeners. @param {Node} node @param {Node} wanted */
export function patch(node, wanted) {
  if (node instanceof Text) {
    patchText(node, wanted.nodeValue ?? "");
  } else if (node instanceof Element && wanted instanceof Element) {
    node.getAttributeNames().filter((name) => !wanted.hasAttribute(name)).forEach((name) => node.removeAttribute(name));
    [...wanted.attributes].filter(({ name, value }) => node.getAttribute(name) !== value).forEach(({ name, value }) => node.setAttribute(name, value));
    patchChildren(node, [...wanted.childNodes]);
  }
}

/** Children are matched in order, among those with the same tag and `data-key`. @param {Element} target @param {(Node | string)[]} wanted */
export function patchChildren(target, wanted) {
  /** @type {Map<string, Node[]>} */
  const unused = new Map();
  for (const child of target.childNodes) {
    const kind = kindOf(child);
    unused.set(kind, [...(unused.get(kind) ?? []), child]);
  }
  const nodes = wanted.map((each) => {
    const node = typeof each === "string" ? new Text(each) : each;
    const old = unused.get(kindOf(node))?.shift();
    if (old) {
      patch(old, node);
    }
    return old ?? node;
  });
  arrange(target, nodes);
}

/** @param {Node} node */
const kindOf = (node) => `${node.nodeName} ${(node instanceof Element && node.getAttribute("data-key")) || ""}`;

/** Replaces only the middle that differs, so that a selection survives in a growing log. @param {Text} node @param {string} text */
function patchText(node, text) {
  const old = node.data;
  if (old === text) {
    return;
  }
  const shorter = Math.min(old.length, text.length);
  let start = 0;
  while (start < shorter && old[start] === text[start]) {
    start++;
  }
  let end = 0;
  while (end < shorter - start && old.at(-1 - end) === text.at(-1 - end)) {
    end++;
  }
  node.replaceData(start, old.length - start - end, text.slice(start, text.length - end));
}

/** Moving a node takes its focus too, so the others move around one that is in use. @param {Element} target @param {Node[]} nodes */
export function arrange(target, nodes) {
  const wanted = new Set(nodes);
  [...target.childNodes].filter((node) => !wanted.has(node)).forEach((node) => node.remove());
  /** @type {Node | null} */
  let at = target.firstChild;
  for (const node of nodes) {
    if (node === at || (node.parentNode === target && isInUse(node))) {
      at = node.nextSibling;
    } else {
      target.insertBefore(node, at);
    }
  }
}
