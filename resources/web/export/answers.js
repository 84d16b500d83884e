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
 * @typedef {{page: number, revealed: number, student: string, predictions: {asked: string, answer: number[]}[],
 *     explanations: string[]}} Progress `revealed` is the last page whose runs the student has seen. A skipped answer is empty.
 */

class Answers {
    /** @param {LessonData} lesson */
    constructor(lesson) {
        this.lesson = lesson;
        this.key = `rondo.lesson.1.${JSON.stringify([lesson.blankAnswers.lesson, lesson.blankAnswers.built_in || lesson.title])}`;
        /** @type {Progress} */
        this.progress = { page: 0, revealed: -1, student: "", predictions: [], explanations: [] };
        this.lasting = true;
        this.change(() => {});
    }

    load() {
        const stored = this.lasting && readStored(this.key);
        if (stored && Array.isArray(stored.predictions) && Array.isArray(stored.explanations)) this.progress = stored;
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
     * A stored answer no longer counts if the lesson was exported again with other options or another range.
     * @param {LessonQuestion} question
     */
    static asked({ name, kind, options, low, high }) {
        return JSON.stringify([name, kind, options, low, high]);
    }

    /**
     * Null while the question is open.
     * @param {LessonQuestion} question
     */
    answerTo(question) {
        const prediction = this.progress.predictions.find(({ asked }) => asked === Answers.asked(question));
        return prediction ? prediction.answer : null;
    }

    /** @param {LessonQuestion} question @param {number[]} answer */
    predict(question, answer) {
        this.change(({ predictions }) => this.answerTo(question) || predictions.push({ asked: Answers.asked(question), answer }));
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

    /** @param {Page} page */
    explanationOn(page) {
        return this.progress.explanations[this.explanationIndex(page)] || "";
    }

    /**
     * Stores an edit of the text `known`, and returns the result. A tab that slept may have missed what another one has written
     * since. That text then stays, and the edit follows it.
     * @param {Page} page @param {string} text @param {string} known
     */
    explain(page, text, known) {
        this.change(({ explanations }) => {
            const stored = this.explanationOn(page), added = text.startsWith(known) ? text.slice(known.length) : text;
            explanations[this.explanationIndex(page)] = stored === known || !stored ? text : `${stored}\n${added}`;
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
