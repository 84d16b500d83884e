// Uploads what is dropped on the tab, in the form that uploads.py reads, and offers the window's exports.
import {complain, dismiss, say} from "./note.js";

const {mostBytes, mostFiles, limits} = document.body.dataset, MOST_OFFERS = 3;
const offers = /** @type {HTMLElement} */ (document.getElementById("offers"));

/** @param {FileSystemEntry} entry @returns {AsyncGenerator<[string, File]>} */
async function* filesBelow(entry) {
    if (entry.isFile) {
        yield [entry.fullPath.slice(1), await new Promise((done, fail) => /** @type {FileSystemFileEntry} */ (entry).file(done, fail))];
        return;
    }
    const reader = /** @type {FileSystemDirectoryEntry} */ (entry).createReader();
    /** @returns {Promise<FileSystemEntry[]>} */
    const readMore = () => new Promise((done, fail) => reader.readEntries(done, fail));
    for (let children = await readMore(); children.length; children = await readMore())
        for (const child of children) yield* filesBelow(child);
}

/** @param {Blob} body @returns {Promise<void>} */
function post(body) {
    return new Promise((done, fail) => {
        const request = new XMLHttpRequest();  // fetch() reports no progress
        request.upload.onprogress = ({loaded, total}) =>
            say(`Uploading, ${Math.floor(100 * loaded / total)}%. Click here to cancel.`, () => request.abort());
        request.onabort = () => done();
        request.onerror = () => fail(new Error("The upload has failed. Check the connection, and the free space where Rondo runs."));
        request.onload = () => request.status === 200 ? done() : fail(new Error(request.responseText));
        request.open("POST", new URL("upload", import.meta.url));
        request.send(body);
    });
}

/** @param {DragEvent} event */
async function upload(event) {
    // The items can only be read until the first await.
    const dropped = Array.from(event.dataTransfer?.items ?? [], item => ({entry: item.webkitGetAsEntry(), file: item.getAsFile()}));
    /** @type {[string, File][]} */
    const files = [];
    let bytes = 0;
    say("Reading the files…");
    for (const {entry, file} of dropped) {
        /** @type {[string, File][]} */
        const single = file ? [[file.name, file]] : [];
        for await (const found of entry?.isDirectory ? filesBelow(entry) : single) {
            bytes += found[1].size;
            if (files.push(found) > Number(mostFiles) || bytes > Number(mostBytes)) throw new Error(limits);
        }
    }
    const listing = JSON.stringify({x: event.pageX, y: event.pageY, files: files.map(([name, file]) => [name, file.size])});
    await post(new Blob([`${listing}\n`, ...files.map(([, file]) => file)]));
}

/** @param {{address: string, name: string, atOnce: boolean}} exported */
export function offer({address, name, atOnce}) {
    const row = document.createElement("li"), link = document.createElement("a"), close = document.createElement("button");
    link.href = new URL(address, import.meta.url).href;
    link.download = name;
    link.textContent = `Download ${name}`;
    close.textContent = "×";
    close.ariaLabel = "Close";
    row.onclick = () => setTimeout(() => {
        row.remove();
        dismiss();
    });
    row.append(link, close);
    for (const older of Array.from(offers.querySelectorAll("a"))) if (older.download === name) older.parentElement?.remove();
    offers.append(row);
    if (offers.children.length > MOST_OFFERS) offers.firstElementChild?.remove();
    if (atOnce && document.hasFocus()) link.click();
}

addEventListener("dragover", event => event.preventDefault());
addEventListener("drop", event => {
    event.preventDefault();
    upload(event).then(dismiss, error => complain(error.message));
});
