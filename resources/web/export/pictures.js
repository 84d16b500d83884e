// Shows the frames and texts that ui/html has packed into the page. No text is ever read as HTML.
"use strict";

/**
 * @typedef {{frames: number[][], description: string}} PictureData Each frame has a number for laptops and one for phones.
 * @typedef {string|any[]} TextNode As in ui/html/text_nodes.h.
 * @typedef {{name: string, lines: TextNode[]}} Code
 */

const PHONE = matchMedia("screen and (max-width: 639px)");
/** @type {{lines: string[], frames: number[][]}} */
let packed = { lines: [], frames: [] };
let picturesDrawn = 0;

/** @param {string} selector */
function part(selector) {
    return /** @type {HTMLElement} */ (document.querySelector(selector));
}

/**
 * Unpacks the page's data and passes it on.
 * @param {(data: any) => void} show
 */
async function openPage(show) {
    const { DecompressionStream } = /** @type {any} */ (window);
    if (!DecompressionStream) return;
    part("#preview").remove();
    const bytes = Uint8Array.from(atob(part("#data").textContent || ""), (letter) => letter.charCodeAt(0));
    const stream = /** @type {any} */ (new Blob([bytes])).stream().pipeThrough(new DecompressionStream("deflate"));
    const unpacked = await new Response(stream).json();
    packed = unpacked;
    show(unpacked.data);
}

/** @param {string} text @param {string} className @param {() => void} action */
function button(text, className, action) {
    return Object.assign(element("button", className, text), { type: "button", onclick: action });
}

/**
 * @param {TextNode} node @param {(term: string, words: Node|string) => Node|string} [linkTerm]
 * @returns {Node|string}
 */
function formatted(node, linkTerm = (_, words) => words) {
    if (typeof node === "string") return node;
    const [tag, ...children] = node;
    if (tag === "term") return linkTerm(children[0], formatted(children[1]));
    if (tag === "link")
        return Object.assign(element("a", "", formatted(children[1])), { href: children[0], target: "_blank", rel: "noopener noreferrer" });
    if (tag !== "colour") return element(tag, "", ...children.map((child) => formatted(child, linkTerm)));
    const token = element("span", "", children[1]);
    token.style.color = children[0];
    return token;
}

/** @param {Code} code */
function codeCard({ name, lines }) {
    const text = element("pre", "");
    for (const line of lines) text.append(formatted(line));
    text.tabIndex = 0;  // It may scroll.
    text.setAttribute("role", "region");
    text.setAttribute("aria-label", "Source code");
    return element("figure", "card paper code", element("figcaption", "", name), text);
}

/** @param {number} frame */
function frameSvg(frame) {
    let line = 0;
    const source = packed.frames[frame].map((difference) => packed.lines[line += difference]).join("");
    // Every frame numbers its clip paths from 1. Quotation marks in a text are escaped, so only attributes match.
    const unique = source.replace(/(<clipPath id="|clip-path="url\(#)c/g, `$1p${++picturesDrawn}c`);
    const svg = new DOMParser().parseFromString(unique, "image/svg+xml").documentElement;
    for (const size of ["width", "height"]) svg.removeAttribute(size);
    svg.setAttribute("aria-hidden", "true");
    return document.adoptNode(svg);
}

/** A picture that shows one of its frames, in the layout that suits the screen. */
class Picture {
    /** @param {PictureData} data @param {boolean} [forPaper] */
    constructor(data, forPaper = false) {
        this.box = element("div", "picture");
        this.box.setAttribute("role", "img");
        this.forPaper = forPaper;
        this.shown = -1;
        this.data = data;
        this.show(data.frames.length - 1);
    }

    /** @param {number} index @param {PictureData} [data] */
    show(index, data = this.data) {
        this.data = data;
        this.box.setAttribute("aria-label", data.description);
        const frame = data.frames[index][PHONE.matches && !this.forPaper ? 1 : 0];
        if (frame !== this.shown) fill(this.box, [frameSvg(frame)]);
        this.shown = frame;
    }
}

/** A button that plays frames, and a scrubber. It rests on the last frame. */
class Player {
    /** @param {string} label @param {number} frames @param {number} seconds @param {(index: number) => void} show */
    constructor(label, frames, seconds, show) {
        this.label = label;
        this.last = frames - 1;
        this.seconds = seconds;
        this.show = show;
        this.loops = false;
        this.request = 0;
        this.button = button(label, "secondary", () => (this.request ? this.pause() : this.play()));
        this.scrubber = Object.assign(element("input", ""), { type: "range", min: "0", max: String(this.last) });
        this.scrubber.valueAsNumber = this.last;
        this.scrubber.setAttribute("aria-label", "Replay position");
        this.scrubber.oninput = () => {
            this.pause();
            show(this.scrubber.valueAsNumber);
        };
        this.bar = element("div", "player", this.button, this.scrubber);
    }

    /** @param {number} index */
    moveTo(index) {
        this.scrubber.valueAsNumber = index;
        this.show(index);
    }

    play() {
        const from = this.scrubber.valueAsNumber % this.last, start = performance.now();
        const advance = () => {
            const index = from + Math.floor((performance.now() - start) / 1000 / this.seconds * this.last);
            this.moveTo(this.loops ? index % (this.last + 1) : Math.min(index, this.last));
            if (!this.bar.isConnected || (index >= this.last && !this.loops)) this.pause();
            else this.request = requestAnimationFrame(advance);
        };
        setText(this.button, "Pause");
        advance();
    }

    pause() {
        cancelAnimationFrame(this.request);
        this.request = 0;
        setText(this.button, this.label);
    }
}
