// Shows the window with noVNC, and connects it to the browser's keyboard, clipboard and screen.
import RFB from "./core/rfb.js";
import {offer} from "./files.js";
import {complain, dismiss, say} from "./note.js";

const CONTROL = 0xffe3, ALT = 0xffe9, RETRY_MS = 2000;
/** @type {RFB} */
let viewer;
let windowHasFullScreen = false;

// Some browsers let a page write to the clipboard only after a click.
/** @param {string} what @param {() => Promise<void>} write */
function copy(what, write) {
    const again = () => write().then(dismiss, () => complain(`Your browser does not let this tab copy the ${what}.`));
    write().catch(() => say(`Click here to copy the ${what} to your computer's clipboard.`, again));
}

/** @param {string} base64 */
function copyImage(base64) {
    const png = new Blob([Uint8Array.from(atob(base64), letter => letter.charCodeAt(0))], {type: "image/png"});
    copy("image", async () => navigator.clipboard.write([new ClipboardItem({"image/png": png})]));
}

// The window shows a menu with Paste. While the browser asks for permission, that pastes nothing instead of older text.
async function preparePaste() {
    viewer.clipboardPasteFrom("");
    try {
        viewer.clipboardPasteFrom(await navigator.clipboard.readText());
    } catch {
        complain("Your browser does not let this tab read the clipboard, so paste with Ctrl+V.");
    }
}

/** @param {boolean} on */
async function setFullScreen(on) {
    if (on === Boolean(document.fullscreenElement)) return;
    if (!on) return document.exitFullscreen();
    await document.documentElement.requestFullscreen();
    // Where the browser allows it, Esc still closes the window's dialogs.
    await /** @type {Navigator & {keyboard?: {lock(keys: string[]): Promise<void>}}} */ (navigator).keyboard?.lock(["Escape"]);
}

// All tabs show one display, which takes the size of the tab that is in use.
function fit() {
    if (document.hidden) return;
    viewer.resizeSession = true;
    dispatchEvent(new Event("resize"));  // for noVNC 1.0
}

function connect() {
    viewer = new RFB(document.getElementById("screen"), new URL("vnc", import.meta.url).href.replace(/^http/, "ws"));
    viewer.resizeSession = true;
    viewer.background = "transparent";
    viewer.addEventListener("connect", dismiss);
    viewer.addEventListener("clipboard", event => copy("text", async () => navigator.clipboard.writeText(event.detail.text)));
    viewer.addEventListener("disconnect", () => {
        say("Rondo has quit, or the connection is lost. If you start Rondo again, open the new address that it prints.");
        setTimeout(connect, RETRY_MS);
    });
}

/** @param {MessageEvent<string>} event */
function onNews(event) {
    const news = JSON.parse(event.data);
    if (news.offer) offer(news.offer);
    if (news.tabClosed) fit();
    if (!document.hasFocus()) return;
    if (news.image) copyImage(news.image);
    if (news.mayPaste) preparePaste();
    if ("fullScreen" in news && (news.fullScreen ? !document.fullscreenElement : windowHasFullScreen)) {
        windowHasFullScreen = news.fullScreen;
        setFullScreen(news.fullScreen).catch(() => {});  // Without a key or a click, the browser refuses.
    }
}

// Windows reports AltGr as Ctrl and Alt, and types its symbols with those two keys as well.
/** @param {KeyboardEvent} event */
function typesSymbol(event) {
    return event.key.length === 1 && (event.getModifierState("AltGraph") || event.ctrlKey && event.altKey && /[^a-z0-9]/i.test(event.key));
}

// A Mac's Command key acts as Ctrl.
/** @param {KeyboardEvent} event */
function onKey(event) {
    const isDown = event.type === "keydown", isShortcut = (event.ctrlKey || event.metaKey) && !event.altKey;
    if (isDown && typesSymbol(event)) {
        viewer.sendKey(CONTROL, "ControlLeft", false);
        viewer.sendKey(ALT, "AltLeft", false);
        return;
    }
    // A paste releases Ctrl, which the user may still be holding. Its own press is left to noVNC, which waits for AltGr.
    const holdsControl = isShortcut && !["Control", "AltGraph"].includes(event.key);
    if (isDown ? holdsControl : ["Control", "Meta"].includes(event.key)) viewer.sendKey(CONTROL, "ControlLeft", isDown);
    if (event.key === "Meta") {
        event.stopPropagation();
    } else if (event.key === "F11") {
        event.stopPropagation();
        event.preventDefault();
        windowHasFullScreen = false;
        if (isDown && !event.repeat) setFullScreen(!document.fullscreenElement).catch(() => {});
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
addEventListener("focus", fit);
document.addEventListener("visibilitychange", fit);
document.addEventListener("paste", event => {
    viewer.clipboardPasteFrom(event.clipboardData ? event.clipboardData.getData("text/plain") : "");
    viewer.sendKey(CONTROL, "ControlLeft", true);
    viewer.sendKey("v".charCodeAt(0), null);
    viewer.sendKey(CONTROL, "ControlLeft", false);
});
new EventSource(new URL("news", import.meta.url)).onmessage = onNews;
connect();
