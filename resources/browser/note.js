// The page's one message, in front of the window.
const note = /** @type {HTMLElement} */ (document.getElementById("note"));

/** @param {string} text @param {(() => void) | null} onClick */
export function say(text, onClick = null) {
    note.textContent = text;
    note.hidden = !text;
    note.onclick = onClick;
}

/** Gives the keyboard back to the window. */
export function dismiss() {
    say("");
    document.querySelector("canvas")?.focus({preventScroll: true});
}

/** @param {string} text */
export function complain(text) {
    say(`${text.replace(/\.?\s*$/, ".")} Click here to go on.`, dismiss);
}
