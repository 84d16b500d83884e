// The revealed votes of a poll, and the live view of the run.
"use strict";

/**
 * @typedef {{id: number, context?: string, question: Question, named: boolean, revealed: boolean, ballots: Ballot[],
 *     outcome?: number[], theory?: number}} Poll
 * @typedef {{name: string, state?: string, unit: string, step: number, steps: number, responses?: number, metric: string,
 *     points: number[][]}} Run
 */

const MAX_ORDERS_SHOWN = 5;
const HISTOGRAM_BINS = 20;
const POLL_FULL = "Your vote was not counted, because this question has reached its limit of votes.";

/**
 * A bar for each option, or for the most frequent orders.
 * @param {Poll} poll @param {number[]} own
 */
function optionResults({ question, named, ballots, outcome = [] }, own) {
    const answers = question.kind === "choice" ? question.options.map((_, i) => [i]) : [outcome, own, ...ballots.map((b) => b.answer)];
    /** @type {Map<string, {answer: number[], names: string[]}>} */
    const groups = new Map();
    for (const answer of answers) if (answer.length) groups.set(answer.join(), { answer, names: [] });
    for (const { answer, name = "" } of ballots) {
        const group = groups.get(answer.join());
        if (group) group.names.push(name);
    }
    const sorted = [...groups.values()];
    if (question.kind === "order") sorted.sort((a, b) => b.names.length - a.names.length);
    const rows = [];
    let omitted = 0;
    for (const [place, { answer, names }] of sorted.entries()) {
        const isOwn = answer.join() === own.join(), isResult = answer.join() === outcome.join();
        if (question.kind === "order" && place >= MAX_ORDERS_SHOWN && !isOwn && !isResult) {
            omitted += names.length;
            continue;
        }
        const label = element("span", "", answerText(question, answer));
        if (isResult) label.append(" ", element("span", "tag result", "Result"));
        if (isOwn) label.append(" ", element("span", "tag", "You"));
        rows.push(element("div", "", element("div", "spread", label, element("b", "", String(names.length))),
            bar(names.length / Math.max(ballots.length, 1), isResult ? "result" : isOwn ? "own" : ""),
            element("p", "muted", named ? names.join(", ") : "")));
    }
    if (omitted > 0) rows.push(element("p", "muted", `Other orders got ${counted(omitted, "vote")}.`));
    if (!outcome.length || !own.length) return rows;
    const correct = own.join() === outcome.join();
    const verdict = correct ? "✓ Your prediction was correct." : `Not quite. The result is: ${answerText(question, outcome)}`;
    return [element("p", correct ? "verdict correct" : "verdict", verdict), ...rows];
}

/**
 * A histogram of the votes with a line for each value.
 * @param {Poll} poll @param {number[]} own
 */
function numberResults({ question, ballots, outcome = [], theory }, own) {
    const values = ballots.map((ballot) => ballot.answer[0]).sort((a, b) => a - b);
    const median = (values[Math.floor((values.length - 1) / 2)] + values[Math.floor(values.length / 2)]) / 2;
    const marks = [
        { label: "Result", style: "result", value: outcome[0] },
        { label: "You", style: "own", value: own[0] },
        { label: "Theory", style: "theory", value: theory === undefined ? NaN : theory },
        { label: "Class median", style: "plain", value: median },
    ].filter((mark) => Number.isFinite(mark.value));
    const low = Math.min(question.low, ...marks.map((mark) => mark.value));
    const high = Math.max(question.high, ...marks.map((mark) => mark.value));
    const bins = new Array(HISTOGRAM_BINS).fill(0);
    for (const value of values) bins[Math.min(Math.floor(HISTOGRAM_BINS * (value - low) / (high - low)), HISTOGRAM_BINS - 1)]++;
    const tallest = Math.max(1, ...bins);
    const ends = [low, high].map((end) => withUnit(end, question.unit));
    const chart = new Chart("Histogram of the votes", 150, ends, ["0", String(tallest)]);
    bins.forEach((count, i) => {
        const x = chart.x(i / HISTOGRAM_BINS), y = chart.y(count / tallest);
        chart.svg.append(shape("rect", { x: x + 1, y, width: chart.x((i + 1) / HISTOGRAM_BINS) - x - 2, height: chart.bottom - y, rx: 2 }));
    });
    for (const { style, value } of marks.filter((mark) => mark.style !== "plain"))
        chart.line([0, 1].map((y) => [(value - low) / (high - low), y]), style);
    const tiles = marks.map(({ label, style, value }) =>
        element("div", "tile", element("span", `key ${style}`, label), element("b", "", withUnit(value, question.unit))));
    return [element("div", "tiles", ...tiles), chart.svg];
}

/** @param {Poll} poll @param {number[]} own */
function curveResults({ question, ballots, outcome = [] }, own) {
    const curves = [{ label: "You", style: "own", curve: own }, { label: "Result", style: "result", curve: outcome }]
        .filter(({ curve }) => curve.length);
    const summary = curves.map(({ label, curve }) => `${label}: ${answerText(question, curve)}.`).join(" ");
    const chart = curveChart(question, `The curves of the class. ${summary}`);
    for (const ballot of ballots) chart.line(curvePoints(question, ballot.answer), "others");
    for (const { style, curve } of curves) chart.line(curvePoints(question, curve), style);
    const keys = curves.map(({ label, style }) => element("span", `key ${style}`, label));
    return [chart.svg, element("div", "keys", ...keys, element("span", "key", "Class"))];
}

/** @param {Poll} poll @param {OwnVote} [vote] */
function revealOf(poll, vote) {
    const own = vote && vote.counted ? vote.counted.answer : [];
    const { kind } = poll.question;
    /** @type {Element[]} */
    const parts = (kind === "number" ? numberResults : kind === "curve" ? curveResults : optionResults)(poll, own);
    const notes = [`Voting has closed with ${counted(poll.ballots.length, "vote")}.`];
    if (!vote) notes.push("You did not vote.");
    else if (vote.pollFull) notes.push(POLL_FULL);
    else if (!isCounted(vote)) notes.push(`The teacher’s computer did not confirm your ${own.length ? "last change" : "vote"} in time.`);
    parts.push(element("p", "muted", notes.join(" ")));
    if (poll.named && (kind === "number" || kind === "curve"))
        parts.push(element("details", "", element("summary", "", "Votes by name"),
            ...poll.ballots.map(({ name, answer }) => element("p", "", `${name}: ${answerText(poll.question, answer)}`))));
    return parts;
}

/** @param {Run} run */
function runViewOf({ name, state = "", unit, step, steps, responses, metric, points }) {
    const capitalised = (/** @type {string} */ word) => word.charAt(0).toUpperCase() + word.slice(1);
    /** @type {Element[]} */
    const parts = [element("div", "spread", element("h2", "", name), element("span", "muted", capitalised(state)))];
    if (responses !== undefined) return parts.concat(element("p", "muted", `${counted(responses, "request")} served`));
    const progress = `${capitalised(unit)} ${step.toLocaleString("en")}${steps ? ` of ${steps.toLocaleString("en")}` : ""}`;
    if (!points.length) return parts.concat(element("p", "muted", progress));
    const isAccuracy = metric === "test_accuracy";
    const values = points.map((point) => point[1]);
    const top = isAccuracy ? 1 : Math.max(1e-5, ...values), end = Math.max(1, steps, step);
    const text = (/** @type {number} */ value) => (isAccuracy ? withUnit(100 * value, "%") : numberText(value));
    const latest = `${isAccuracy ? "Test accuracy" : "Training loss"} ${text(values[values.length - 1])}`;
    const chart = new Chart(latest, 120, ["0", counted(end, unit)], [0, top].map(text));
    chart.line(points.map(([x, y]) => [x / end, y / top]), "");
    return parts.concat(element("div", "spread muted", element("span", "", progress), element("b", "", latest)), chart.svg);
}
