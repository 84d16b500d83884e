// What the student has answered, where it is stored, and the verdicts that were exported for it.
"use strict";

/**
 * @typedef {{upTo: number, correct: boolean, reply: string}} VerdictRange
 * @typedef {Question & {name: string, resultPage: number, result: number[], theory: ?number, tolerance: number,
 *     verdicts: Record<string, VerdictRange[]>}} LessonQuestion
 * @typedef {{label: string, slider: boolean, start: number, stops: string[]}} Control
 * @typedef {{title: string, text: TextNode[], takeaways: TextNode[][], papers: TextNode[][], outcomes: number[], runs: boolean,
 *     contradictions: string[], onWorksheet: boolean, question?: LessonQuestion, task?: string, taskNote?: string, explain?: string,
 *     code?: Code, before?: PictureData, picture?: PictureData, caption?: string, replaySeconds?: number, controls?: Control[],
 *     positions?: (PictureData|string)[], images?: TermImage[], isSlide?: boolean}} Page
 * @typedef {{source: string, description: string}} TermImage
 * @typedef {{name: string, text: TextNode[], picture: ?TermImage, formula: ?TermImage, paper: TextNode[]}} Term
 * @typedef {{title: string, number: number, pages: Page[], terms: Record<string, Term>, next?: {title: string, link: string},
 *     blankAnswers: any}} LessonData
 * @typedef {{name: string, version: string, options: string[], answer: number[]}} Prediction A skipped answer is empty.
 * @typedef {{name?: string, ask: string, text: string}} Explanation
 * @typedef {{page: number, revealed: number, student: string, predictions: Prediction[], explanations: Explanation[], title?: string}}
 *     Progress `revealed` is the last page whose runs the student has seen.
 */

/**
 * As in engine/lessons/lasting_answers.h: true if the texts differ only in case, punctuation and typing errors.
 * @param {string} before @param {string} now
 */
function isSameText(before, now) {
    const [old, present] = [before, now].map((text) => text.toLowerCase().split(" ").map((word) => word.replace(/[.,;:!?]+$/, ""))
        .filter(Boolean));
    return old.length === present.length && old.every((word, i) => {
        const [a, b] = [[...word], [...present[i]]];
        if (Math.max(a.length, b.length) < 4 || /\P{L}/u.test(word + present[i])) return word === present[i];
        for (const end of [0, -1])
            while (a.length && a.slice(end)[0] === b.slice(end)[0]) for (const letters of [a, b]) letters.splice(end, 1);
        return Math.max(a.length, b.length) <= 1 || (a.length === 2 && a.reverse().join() === b.join());
    });
}

class Answers {
    /** @param {LessonData} lesson */
    constructor(lesson) {
        this.lesson = lesson;
        this.key = `rondo.lesson.2.${JSON.stringify([lesson.blankAnswers.id, lesson.blankAnswers.built_in])}`;
        /** @type {Progress} */
        this.progress = { page: 0, revealed: -1, student: "", predictions: [], explanations: [] };
        this.lasting = true;
        this.change((progress) => {
            // Another lesson may have had the same file name.
            if (progress.title !== lesson.title && !lesson.pages.some((page) => this.hasWorkOn(page)))
                Object.assign(progress, { page: 0, revealed: -1 });
            progress.title = lesson.title;
        });
    }

    load() {
        const { blankAnswers, title } = this.lesson;
        const firstKey = `rondo.lesson.1.${JSON.stringify([blankAnswers.lesson, blankAnswers.built_in || title])}`;
        const stored = this.lasting && (readStored(this.key) || readStored(firstKey));
        if (stored && Array.isArray(stored.predictions) && Array.isArray(stored.explanations))
            this.progress = "title" in stored ? stored : this.converted(stored);
    }

    /**
     * The first layout has no versions of the questions, and has the explanations by their position.
     * @param {any} stored
     * @returns {Progress}
     */
    converted(stored) {
        const { pages, title, blankAnswers } = this.lesson;
        const predictions = pages.map(({ question }) => {
            const asked = question && JSON.stringify([question.name, question.kind, question.options, question.low, question.high]);
            const found = stored.predictions.find((/** @type {any} */ prediction) => prediction.asked === asked);
            return question && found ? [{ ...this.editionOf(question), answer: found.answer }] : [];
        }).reduce((all, some) => all.concat(some), []);
        const explanations = blankAnswers.explanations.map((/** @type {Explanation} */ block, /** @type {number} */ index) =>
            ({ ...block, text: stored.explanations[index] || "" }));
        return { ...stored, title, predictions, explanations };
    }

    /**
     * Another tab may have answered meanwhile, so the change applies to what is stored now.
     * @param {(progress: Progress) => void} apply
     */
    change(apply) {
        this.load();
        apply(this.progress);
        try {
            this.lasting = writeStored(this.key, this.progress);
        } catch (error) {
            this.lasting = false;  // Some browsers also refuse or ration entries in the history.
        }
    }

    restart() {
        this.change((progress) => Object.assign(progress, { page: 0, revealed: -1, predictions: [], explanations: [] }));
    }

    /**
     * What the question asks. Its options are without the numbers that they quote.
     * @param {LessonQuestion} question
     * @returns {{name: string, version: string, options: string[]}}
     */
    editionOf({ name }) {
        const { version, options = [] } = this.lesson.blankAnswers.predictions.find((/** @type {any} */ blank) => blank.question === name);
        return { name, version, options };
    }

    /**
     * Null while the question is open. It opens again if the lesson was exported with another edition of it.
     * @param {LessonQuestion} question
     */
    answerTo(question) {
        const { name, version, options } = this.editionOf(question);
        const prediction = this.progress.predictions.find((stored) => stored.name === name && stored.version === version
            && stored.options.every((option, i) => isSameText(option, options[i])));
        return prediction ? prediction.answer : null;
    }

    /** @param {LessonQuestion} question @param {number[]} answer */
    predict(question, answer) {
        this.change(({ predictions }) => this.answerTo(question) || predictions.push({ ...this.editionOf(question), answer }));
    }

    /** @param {Page} page */
    hasWorkOn(page) {
        return Boolean((page.question && this.answerTo(page.question)) || (page.explain !== undefined && this.explanationOn(page)));
    }

    /** Later pages would give its answer away. The page after the last one is for handing in. */
    firstOpenPage() {
        const open = this.lesson.pages.findIndex(({ question }) => question && !this.answerTo(question));
        return open < 0 ? this.lesson.pages.length : open;
    }

    /** @param {number} index */
    isRevealed(index) {
        return index < this.firstOpenPage() && (index <= this.progress.revealed || !this.lesson.pages[index].runs);
    }

    /** @param {Page} page */
    explanationIndex(page) {
        return this.lesson.pages.filter(({ explain }) => explain !== undefined).indexOf(page);
    }

    /** The stored explanation for each of the lesson's blocks, if it has one. Names decide where both have one. */
    placedExplanations() {
        /** @type {Explanation[]} */
        const blocks = this.lesson.blankAnswers.explanations;
        const placed = blocks.map(() => /** @type {Explanation|undefined} */ (undefined));
        for (const allowsErrors of [false, true])
            blocks.forEach(({ name, ask }, index) => {
                placed[index] = placed[index] || this.progress.explanations.find((stored) => !placed.includes(stored)
                    && (name && stored.name ? name === stored.name : stored.ask === ask || (allowsErrors && isSameText(stored.ask, ask))));
            });
        return placed;
    }

    /** @param {Page} page */
    explanationOn(page) {
        const explanation = this.placedExplanations()[this.explanationIndex(page)];
        return explanation ? explanation.text : "";
    }

    /**
     * Stores an edit of the text `known`, and returns the result. A tab that slept may have missed what another one has written
     * since. That text then stays, and the edit follows it.
     * @param {Page} page @param {string} text @param {string} known
     */
    explain(page, text, known) {
        this.change(({ explanations }) => {
            const stored = this.explanationOn(page), added = text.startsWith(known) ? text.slice(known.length) : text;
            // Blocks that ask the same are told apart by their order, so each of them gets an entry.
            const blocks = this.lesson.blankAnswers.explanations;
            const entries = this.placedExplanations()
                .map((entry, index) => entry || explanations[explanations.push({ ...blocks[index] }) - 1]);
            const index = this.explanationIndex(page);
            Object.assign(entries[index], blocks[index], { text: stored === known || !stored ? text : `${stored}\n${added}` });
        });
        return this.explanationOn(page);
    }

    /** The text of the answers file, whose entries are in the lesson's order. */
    fileText() {
        this.load();
        const { pages, blankAnswers } = this.lesson;
        const file = JSON.parse(JSON.stringify(blankAnswers));
        let predictions = 0;
        for (const page of pages) {
            if (page.explain !== undefined) file.explanations[this.explanationIndex(page)].text = this.explanationOn(page);
            if (!page.question) continue;
            const { options, result } = page.question;
            Object.assign(file.predictions[predictions++], { answer: this.answerTo(page.question) || [] },
                options.length || !result.length ? {} : { result });
        }
        const head = { format: file.format, version: file.version, lesson: file.lesson, student: "", saved: "" };
        return `${JSON.stringify({ ...head, ...file, student: this.progress.student.trim(), saved: new Date().toISOString() }, null, 2)}\n`;
    }
}

/**
 * Looks the answer up in the exported tables. An order or a curve has a table for each side of the result.
 * @param {LessonQuestion} question @param {number[]} answer
 */
function verdictOn({ result, tolerance, verdicts }, answer) {
    if (!answer.length || !result.length) return undefined;
    const errors = answer.map((value, i) => value - result[i]);
    const distance = errors.reduce((sum, error) => sum + Math.abs(error) / errors.length, 0);
    const side = distance <= tolerance ? "within" : errors.reduce((sum, error) => sum + error) < 0 ? "below" : "above";
    return (verdicts.any || verdicts[side]).find(({ upTo }) => answer[0] <= upTo);
}
