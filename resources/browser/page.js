// Shows the window with noVNC, and connects it to the browser's clipboard.
import RFB from "./core/rfb.js";

const CONTROL = 0xffe3, RETRY_MS = 2000;
const note = /** @type {HTMLElement} */ (document.getElementById("note"));
/** @type {RFB} */
let viewer;

/** @param {string} text @param {(() => void) | null} onClick */
function say(text, onClick = null) {
    note.textContent = text;
    note.hidden = !text;
    note.onclick = onClick;
}

function dismiss() {
    say("");
    viewer.focus();
}

// Some browsers let a page write to the clipboard only after a click.
/** @param {string} text */
function copy(text) {
    const write = async () => navigator.clipboard.writeText(text);
    write().catch(() => say("Click here to copy the text to your computer's clipboard.", () => write().finally(dismiss)));
}

function connect() {
    viewer = new RFB(document.getElementById("screen"), new URL("vnc", import.meta.url).href.replace(/^http/, "ws"));
    viewer.resizeSession = true;
    viewer.background = "transparent";
    viewer.addEventListener("connect", dismiss);
    viewer.addEventListener("clipboard", event => copy(event.detail.text));
    viewer.addEventListener("disconnect", () => {
        say("Rondo has quit, or the connection is lost. If you start Rondo again, open the new address that it prints.");
        setTimeout(connect, RETRY_MS);
    });
}

// A Mac's Command key acts as Ctrl.
/** @param {KeyboardEvent} event */
function onKey(event) {
    const isDown = event.type === "keydown", isShortcut = (event.ctrlKey || event.metaKey) && !event.altKey;
    // A paste releases Ctrl, which the user may still be holding.
    if (isDown ? isShortcut : ["Control", "Meta"].includes(event.key)) viewer.sendKey(CONTROL, "ControlLeft", isDown);
    if (event.key === "Meta") {
        event.stopPropagation();
    } else if (isShortcut && isDown && event.key.toLowerCase() === "v") {
        event.stopPropagation();  // noVNC would prevent the paste event
    } else if (event.metaKey && isDown && /^[ -~]$/.test(event.key)) {
        // macOS reports no release of a key while Command is held.
        event.stopPropagation();
        event.preventDefault();
        viewer.sendKey(event.key.charCodeAt(0), null);
    }
}

addEventListener("keydown", onKey, true);
addEventListener("keyup", onKey, true);
addEventListener("blur", () => viewer.sendKey(CONTROL, "ControlLeft", false));
document.addEventListener("paste", event => {
    viewer.clipboardPasteFrom(event.clipboardData ? event.clipboardData.getData("text/plain") : "");
    viewer.sendKey(CONTROL, "ControlLeft", true);
    viewer.sendKey("v".charCodeAt(0), null);
    viewer.sendKey(CONTROL, "ControlLeft", false);
});
addEventListener("dragover", event => event.preventDefault());
addEventListener("drop", event => {
    event.preventDefault();
    say("Files cannot be dropped into this tab. Put the file where Rondo runs, and choose File → Open. Click here to go on.", dismiss);
});
connect();
