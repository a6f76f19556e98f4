// Keeps the keyboard's place, and lets it copy commands.

/** @param {Element} element */
const isShown = (element) => element.getClientRects().length > 0 && getComputedStyle(element).visibility === "visible";

/** Where the focus can go in place of an element, the nearest first. @param {Element} element @returns {HTMLElement[]} */
function refugesOf(element) {
  const outer = element.parentElement?.closest("[tabindex], section, body");
  if (!outer) {
    return [];
  }
  const refuge = outer.matches("[tabindex]") ? outer : outer.querySelector("h1, h2");
  return [...(refuge instanceof HTMLElement ? [refuge] : []), ...refugesOf(outer)];
}

/** When the focused element is hidden or removed, the focus goes to the list or the heading that it was under. */
export function watchFocus() {
  /** @type {Element[]} the focused element, and then its refuges */
  let place = [];
  addEventListener("pointerdown", () => (place = []));
  addEventListener("focusin", ({ target }) => {
    if (target instanceof Element) {
      place = [target, ...refugesOf(target)];
      if (target.matches(".command")) {
        getSelection()?.selectAllChildren(target);
      }
    }
  });
  new MutationObserver(() => {
    const shown = place.find(isShown);
    if (shown instanceof HTMLElement && shown !== place[0]) {
      shown.tabIndex = shown.hasAttribute("tabindex") ? shown.tabIndex : -1;
      shown.focus({ preventScroll: true });
    }
  }).observe(document.body, { subtree: true, childList: true, attributeFilter: ["hidden", "class"] });
}
