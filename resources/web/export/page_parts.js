// The parts of a lesson's page: outcomes, controls and glossary entries.
"use strict";

/** @param {LessonQuestion} question @param {number[]} answer */
function outcomeBars({ theory, result, unit }, answer) {
    const rows = [{ name: "You", value: answer[0], style: "" }, { name: "Theory", value: theory === null ? NaN : theory, style: "theory" },
        { name: "Result", value: result[0], style: "own" }].filter(({ value }) => Number.isFinite(value));
    const longest = Math.max(...rows.map(({ value }) => Math.abs(value))) || 1;
    const grid = element("div", "outcome-bars");
    for (const { name, value, style } of rows)
        grid.append(element("span", "", name), bar(Math.abs(value) / longest, style), element("b", "", withUnit(value, unit)));
    return grid;
}

/** @param {LessonQuestion} question @param {number[]} answer */
function outcomeCurves(question, answer) {
    const curves = [{ label: "You", style: "own", curve: answer }, { label: "Result", style: "result", curve: question.result }]
        .filter(({ curve }) => curve.length);
    const description = curves.map(({ label, curve }) => `${label}: ${answerText(question, curve)}.`).join(" ");
    const chart = curveChart({ ...question, earlier: [] }, description);
    for (const { style, curve } of curves) chart.line(curvePoints(question, curve), style);
    return element("div", "outcome-curves", chart.svg,
        element("div", "keys", ...curves.map(({ label, style }) => element("span", `key ${style}`, label))));
}

/** @param {LessonQuestion} question @param {number[]} answer */
function predictionText(question, answer) {
    return answerText(question, answer).replace(/\.$/, "");
}

/**
 * A prediction, and if it is `resolved` also the result and the lesson's reply.
 * @param {LessonQuestion} question @param {number[]} answer @param {boolean} resolved
 */
function outcomeCard(question, answer, resolved) {
    const { kind, result } = question;
    const card = element("div", "well outcome", element("p", "muted", question.ask));
    const add = (/** @type {string} */ text, className = "") => text && card.append(element("p", className, text));
    const verdict = resolved ? verdictOn(question, answer) : undefined;
    if (resolved && result.length && kind === "number") card.append(outcomeBars(question, answer));
    if (resolved && result.length && kind === "curve") card.append(outcomeCurves(question, answer));
    if (!answer.length) add("You made no prediction. To complete the lesson, restart it on its last page.");
    else if (!verdict) add(kind === "curve" ? "Your curve is saved." : `Your prediction: ${predictionText(question, answer)}`);
    else if (verdict.correct) add("Correct.", "correct");
    else if (kind === "curve") add("Not quite.", "wrong");
    else add(`Not quite. You predicted ${kind === "choice" ? `“${predictionText(question, answer)}”` : predictionText(question, answer)}.`,
        "wrong");
    if (resolved && question.options.length) add(`Answer: ${predictionText(question, result)}`);
    if (resolved && !result.length) add("The recorded run has no result for this question.");
    if (verdict) add(verdict.reply);
    return card;
}

/**
 * A slider or a row of choices. The result's `show` moves it.
 * @param {Control} control @param {(stop: number) => void} choose
 */
function controlOf({ label, slider, stops }, choose) {
    if (!slider) {
        const choices = stops.map((stop, i) => button(stop, "", () => choose(i)));
        const row = element("div", "segments", ...choices);
        row.setAttribute("role", "group");
        row.setAttribute("aria-label", label);
        const show = (/** @type {number} */ at) => choices.forEach((choice, i) => choice.setAttribute("aria-pressed", String(i === at)));
        return { box: element("div", "control", element("span", "", label), row), show };
    }
    const value = element("b", "");
    const input = Object.assign(element("input", ""), { type: "range", min: "0", max: String(stops.length - 1) });
    input.setAttribute("aria-label", label);
    input.oninput = () => choose(input.valueAsNumber);
    const show = (/** @type {number} */ at) => {
        input.valueAsNumber = at;
        input.setAttribute("aria-valuetext", stops[at]);
        setText(value, stops[at]);
    };
    return { box: element("div", "control", element("div", "spread", element("span", "", label), value), input), show };
}

/**
 * Reports the index of the chosen position, or -1 for the lesson's own settings. It keeps `stops` up to date.
 * @param {Control[]} controls @param {number[]} stops @param {(position: number) => void} report
 */
function controlsPanel(controls, stops, report) {
    const update = () => {
        const changed = controls.some(({ start }, i) => stops[i] !== start);
        views.forEach(({ show }, i) => show(stops[i]));
        reset.setAttribute("aria-disabled", String(!changed));
        report(changed ? controls.reduceRight((position, control, i) => position * control.stops.length + stops[i], 0) : -1);
    };
    const views = controls.map((control, i) => controlOf(control, (stop) => {
        stops[i] = stop;
        update();
    }));
    const reset = button("Reset", "link", () => {
        controls.forEach(({ start }, i) => (stops[i] = start));
        update();
    });
    update();
    return element("div", "controls", element("div", "spread", element("h2", "section", "Try it"), reset), ...views.map(({ box }) => box));
}

/** @param {string} title @param {string} closing the label of the button that closes it @param {(Node|string)[]} parts */
function showDialog(title, closing, parts) {
    const dialog = /** @type {any} */ (part("#glossary"));
    const heading = Object.assign(element("h2", "", title), { id: "term" });
    fill(dialog, [element("div", "card", element("div", "spread", heading, button(closing, "link", () => dialog.close())), ...parts)]);
    dialog.onclick = (/** @type {any} */ { target }) => {
        if (target === dialog || target.matches(".primary")) dialog.close();
    };
    dialog.showModal();
}

/**
 * Unlike confirm(), it also works in a course site's sandboxed frame.
 * @param {string} question @param {string} label @param {() => void} action
 */
function askToConfirm(question, label, action) {
    showDialog(question, "Cancel", [button(label, "primary", action)]);
}

/** @param {Term} term */
function showTerm({ name, text, picture, formula, paper }) {
    const image = (/** @type {TermImage} */ { source, description }) =>
        Object.assign(element("img", ""), { src: source, alt: description });
    showDialog(name, "Close", [
        ...text.map((node) => formatted(node)),
        ...(picture ? [image(picture), element("p", "muted", picture.description)] : []),
        ...(formula ? [element("h3", "section", "Formula"), image(formula)] : []),
        ...(paper.length ? [element("h3", "section", "Paper"), ...paper.map((node) => formatted(node))] : [])]);
}

/** @param {TextNode[]} nodes @param {Record<string, Term>} terms */
function lessonText(nodes, terms) {
    /** @param {string} name @param {Node|string} words */
    const linkTerm = (name, words) => {
        if (!Object.keys(terms).includes(name)) return words;
        const link = Object.assign(element("a", "term", words), { href: "#glossary" });
        link.setAttribute("aria-haspopup", "dialog");
        link.onclick = (event) => {
            event.preventDefault();
            showTerm(terms[name]);
        };
        return link;
    };
    return element("div", "text", ...nodes.map((node) => formatted(node, linkTerm)));
}
