// An update between the press and the release of a button would move the target away, so updates wait for the click.

/** Browsers do not report every release, for example after a context menu. */
const LONGEST_PRESS_MS = 5_000;

/** A tap's click follows its release. */
const CLICK_MS = 50;

/** @type {Promise<unknown>} */
let press = Promise.resolve();

export function watchPointer() {
  let release = () => {};
  addEventListener("pointerdown", () => {
    release();
    press = new Promise((resolve) => {
      release = () => void setTimeout(resolve, CLICK_MS);
      setTimeout(resolve, LONGEST_PRESS_MS);
    });
  });
  for (const name of ["pointerup", "pointercancel", "contextmenu", "change"]) {
    addEventListener(name, () => release());
  }
}

/** Resolves when no button or finger is down. */
export const pointerReleased = () => press;
