// The page after a lesson: the worksheet to print, and the answers file to download.
"use strict";

/** @param {string} text */
function isWritten(text) {
    return /[\p{L}\p{N}]/u.test(text);
}

/** @param {Answers} answers @param {Page} page */
function worksheetSection(answers, page) {
    const section = element("section", "");
    if (page.question) section.append(outcomeCard(page.question, answers.answerTo(page.question) || [], true));
    if (page.picture && page.onWorksheet)
        section.append(element("figure", "", new Picture(page.picture, true).box, element("figcaption", "muted", page.caption || "")));
    if (page.explain !== undefined)
        section.append(element("p", "ask", page.explain), element("blockquote", "explanation", answers.explanationOn(page).trim()));
    if (page.takeaways.length)
        section.append(element("ul", "", ...page.takeaways.map((nodes) => element("li", "", lessonText(nodes, {})))));
    if (!section.children.length) return [];
    section.prepend(element("h3", "", page.title));
    return [section];
}

/** @param {Answers} answers @param {Element} student */
function worksheet(answers, student) {
    const { title, pages } = answers.lesson;
    const today = new Date().toLocaleDateString("en-GB", { day: "numeric", month: "long", year: "numeric" });
    const sheet = element("article", "card paper worksheet", element("h2", "", title),
        element("div", "spread", element("span", "", "Name: ", student), element("span", "", today)));
    for (const page of pages) sheet.append(...worksheetSection(answers, page));
    sheet.tabIndex = 0;  // It may scroll.
    sheet.setAttribute("aria-label", "Your worksheet");
    return sheet;
}

/** @param {Answers} answers @param {(page: number) => void} goTo */
function completeness(answers, goTo) {
    /** @type {Element[]} */
    const missing = [];
    let asked = 0, correct = 0;
    answers.lesson.pages.forEach((page, index) => {
        const answer = page.question && answers.answerTo(page.question);
        if (page.question && answer) {
            asked++;
            if ((verdictOn(page.question, answer) || { correct: false }).correct) correct++;
            if (!answer.length) missing.push(element("p", "", `You skipped the prediction on page ${index + 1}.`));
        }
        if (page.explain !== undefined && !isWritten(answers.explanationOn(page)))
            missing.push(element("p", "", `The explanation on page ${index + 1} is empty. `,
                button("Write it", "link", () => goTo(index))));
    });
    return element("div", "well",
        element("p", missing.length ? "wrong" : "correct", missing.length ? "Your answers are incomplete." : "Your answers are complete."),
        ...missing, ...(asked ? [element("p", "", `Correct predictions: ${correct} of ${asked}`)] : []));
}

/** @param {Answers} answers */
function downloadAnswers(answers) {
    const words = `${answers.lesson.blankAnswers.lesson} ${answers.progress.student} answers`.toLowerCase().match(/[\p{L}\p{N}]+/gu) || [];
    const link = Object.assign(element("a", ""), { download: `${words.join("-")}.json` });
    link.href = URL.createObjectURL(new Blob([answers.fileText()], { type: "application/json" }));
    link.click();
    return link.download;
}

/**
 * The answers file on one line, without characters that an e-mail or a course site's text box would change.
 * @param {Answers} answers
 */
function pastableAnswers(answers) {
    return JSON.stringify(JSON.parse(answers.fileText()))
        .replace(/[^ -~]|[<>&']| (?= )/g, (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

/**
 * A frame may also forbid the clipboard, so the text stays selected in `field`.
 * @param {Answers} answers @param {HTMLTextAreaElement} field
 */
function copyAnswers(answers, field) {
    Object.assign(field, { hidden: false, value: pastableAnswers(answers) });
    field.select();
    const copied = document.execCommand("copy");
    const request = copied ? "Your answers are copied. Paste them" : "Copy the text below, and paste it";
    return `${request} into the assignment’s text box or a text file.`;
}

/** @param {Answers} answers @param {(page: number) => void} goTo */
function handInParts(answers, goTo) {
    const student = element("b", "", answers.progress.student);
    const name = Object.assign(element("input", ""), { value: answers.progress.student, autocomplete: "name", maxLength: 100 });
    const status = element("p", "");
    status.setAttribute("role", "status");
    name.oninput = () => {
        answers.change((progress) => (progress.student = name.value));
        setText(student, name.value);
        setText(status, "");
        copied.hidden = true;
        name.removeAttribute("aria-invalid");
    };
    const copied = Object.assign(element("textarea", "copied"), { hidden: true, readOnly: true, rows: 4 });
    copied.setAttribute("aria-label", "Your answers as text");
    const withName = (/** @type {() => string} */ handIn) => () => {
        const named = isWritten(name.value);
        name.setAttribute("aria-invalid", String(!named));
        status.className = named ? "muted" : "problem";
        copied.hidden = true;
        setText(status, named ? handIn() : "Enter your name first.");
        if (!named) name.focus();
    };
    // A page cannot tell whether its frame has blocked a download or printing.
    const download = button("Download answers", "primary",
        withName(() => `Hand in the file ${downloadAnswers(answers)}. If no file was downloaded, copy your answers instead.`));
    const print = button("Print worksheet", "secondary", () => {
        status.className = "muted";
        if (window.top !== window) setText(status, "If nothing happens, open this lesson in its own tab to print it.");
        window.print();
    });
    name.addEventListener("keydown", (event) => event.key === "Enter" && download.click());
    return {
        story: [completeness(answers, goTo), element("label", "", "Your name, as your teacher knows it", name), download,
            element("div", "pair", button("Copy answers", "secondary", withName(() => copyAnswers(answers, copied))), print),
            status, copied],
        stage: worksheet(answers, student),
    };
}
