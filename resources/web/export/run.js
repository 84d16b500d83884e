// A recorded run: its verdict, and pictures that share one scrubber.
"use strict";

/**
 * @typedef {{about: string, verdict: string, alert: boolean, metrics: string[][], remarks: string[], stretch: string,
 *     failed: boolean, times: string[], seconds: number, topology: PictureData, timeline: PictureData, curves?: PictureData,
 *     sources: Code[]}} RunData
 */

/** @param {RunData} run */
function showRun(run) {
    const topology = new Picture(run.topology), timeline = new Picture(run.timeline), curves = run.curves && new Picture(run.curves);
    const time = element("span", "time");
    const player = new Player("Play", run.times.length, run.seconds, (index) => {
        for (const picture of [topology, timeline]) picture.show(index);
        setText(time, run.times[index]);
        player.scrubber.setAttribute("aria-valuetext", run.times[index]);
    });
    player.loops = true;
    player.bar.prepend(element("b", "", run.stretch));
    player.bar.append(time);
    player.moveTo(run.failed ? player.last : 0);
    PHONE.onchange = () => {
        player.moveTo(player.scrubber.valueAsNumber);
        if (curves) curves.show(0);
    };
    const tiles = run.metrics.map(([name, value, note]) =>
        element("div", "tile", element("span", "muted", name), element("b", "", value), element("span", "muted", note)));
    fill(part("main"), [
        element("p", run.alert ? "verdict alert" : "verdict", run.verdict),
        element("div", curves ? "card paper beside-curves" : "card paper", topology.box),
        element("div", "card paper", timeline.box),
        element("div", "card replay", player.bar),
        ...(curves ? [element("div", "card paper curves", curves.box)] : []),
        ...(tiles.length ? [element("div", "card metrics", ...tiles)] : []),
        ...(run.remarks.length ? [element("div", "card", ...run.remarks.map((remark) => element("p", "", remark)))] : []),
        ...run.sources.map(codeCard),
        element("p", "muted", run.about),
    ]);
}

openPage(showRun);
