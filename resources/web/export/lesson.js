// Turns the pages of a lesson.
"use strict";

const DOUBLE_TAP = { milliseconds: 1000, pixels: 40 };

class LessonScreen {
    /** @param {LessonData} lesson */
    constructor(lesson) {
        this.lesson = lesson;
        this.answers = new Answers(lesson);
        this.index = 0;
        /**
         * The stops of each page's controls.
         * @type {number[][]}
         */
        this.stops = lesson.pages.map(({ controls = [] }) => controls.map(({ start }) => start));
        /** @type {number[]} */
        this.entered = [];
        /** @type {?Player} */
        this.player = null;
        this.main = element("button", "");
        /** @type {?MouseEvent} */
        this.lastClick = null;
        /** The click that is being handled is the second half of a double tap. */
        this.isRepeatedTap = false;
        /** Shows what another tab has typed into this page's field. */
        this.refreshField = () => {};
        addEventListener("click", (event) => this.noteClick(event), true);
        for (const kind of ["storage", "focus", "pageshow"]) addEventListener(kind, () => this.refreshField());
        setText(part("#lesson-title"), lesson.number ? `Lesson ${lesson.number} · ${lesson.title}` : lesson.title);
        PHONE.onchange = () => this.index < lesson.pages.length && this.show();
        document.onkeydown = (event) => this.onKey(event);
        this.goTo(this.answers.progress.page);
    }

    /** @param {MouseEvent} event */
    noteClick(event) {
        const last = this.lastClick;
        this.lastClick = event.detail > 0 ? event : null;  // A click that a key has made has no position.
        this.isRepeatedTap = last !== null && event.detail > 0 && event.timeStamp - last.timeStamp < DOUBLE_TAP.milliseconds
            && Math.hypot(event.clientX - last.clientX, event.clientY - last.clientY) < DOUBLE_TAP.pixels;
    }

    /** @param {number} wanted */
    goTo(wanted) {
        this.answers.change((progress) => {
            this.index = progress.page = clamp(Math.floor(wanted) || 0, 0, this.answers.firstOpenPage());
            progress.revealed = Math.max(progress.revealed, this.index - 1);
        });
        this.entered = [];
        this.show();
        scrollTo(0, 0);
        part("h1").focus({ preventScroll: true });
    }

    /**
     * Records the answer to the page's question, if it has one, and shows its run.
     * @param {number[]} answer
     */
    reveal(answer) {
        const { question, runs } = this.lesson.pages[this.index];
        if (question) this.answers.predict(question, answer);
        this.answers.change((progress) => (progress.revealed = Math.max(progress.revealed, this.index)));
        this.show();
        this.main.focus({ preventScroll: true });
        const stage = document.querySelector(".stage");
        if (stage && runs) stage.scrollIntoView({ block: "nearest" });
        if (this.player && runs && !matchMedia("(prefers-reduced-motion: reduce)").matches) this.player.play();
    }

    /** @param {KeyboardEvent} event */
    onKey(event) {
        const target = /** @type {Element} */ (event.target);
        if (event.altKey || event.ctrlKey || event.metaKey || event.shiftKey || event.repeat || part("dialog[open]")) return;
        const turns = !target.matches("input, textarea, pre");
        const continues = event.key === "Enter" ? target.matches("body, h1, .editor input") : turns && event.key === "ArrowRight";
        if (continues && this.index < this.lesson.pages.length) this.main.click();
        else if (turns && event.key === "ArrowLeft") this.goTo(this.index - 1);
        else return;
        event.preventDefault();
    }

    show() {
        if (this.player) this.player.pause();
        this.player = null;
        this.refreshField = () => {};
        this.showProgress();
        const page = this.lesson.pages[this.index];
        /** @type {{story: Element[], stage: ?Element, work: Element[], actions: Element[]}} */
        const { story, stage, work, actions } = page ? this.partsOf(page) : this.handIn();
        const heading = Object.assign(element("h1", "", page ? page.title : "Hand in your answers"), { tabIndex: -1 });
        if (!this.answers.lasting && (!page || this.index === 0))
            story.push(element("p", "well warning", "This browser does not store your answers. Hand them in before you close this tab."));
        const back = Object.assign(button("Back", "secondary", () => this.goTo(this.index - 1)), { disabled: this.index === 0 });
        if (stage) stage.classList.add("stage");
        // In one column, an open question comes before the picture, which would push it off the screen.
        const asks = work.some((one) => one.matches(".editor"));
        const rest = [...(stage ? [stage] : []), element("div", "work", ...work)];
        part("main").className = `${stage ? "" : "single"} ${asks ? "asking" : ""}`;
        part("main").classList.toggle("slide", Boolean(page && page.isSlide) && story.length === 1);
        fill(part("main"), [element("div", "story", heading, ...story), ...(asks ? rest.reverse() : rest),
            element("div", "actions", back, ...actions)]);
    }

    showProgress() {
        const titles = this.lesson.pages.map(({ title }) => title).concat("Hand in your answers");
        const open = this.answers.firstOpenPage();
        fill(part("#progress"), titles.map((title, index) => {
            const step = button("", index <= this.index ? "reached" : "", () => this.goTo(index));
            step.disabled = index > open;
            step.title = `Page ${index + 1}${step.disabled ? "" : `: ${title}`}`;  // A later title may give an answer away.
            step.setAttribute("aria-label", step.title);
            if (index === this.index) step.setAttribute("aria-current", "step");
            return step;
        }));
    }

    handIn() {
        const { next } = this.lesson;
        const { story, stage } = handInParts(this.answers, (page) => this.goTo(page));
        const restart = button("Restart lesson", "link", () => askToConfirm("Clear your answers and restart the lesson?", "Restart", () => {
            this.answers.restart();
            this.goTo(0);
        }));
        const onward = element("a", "secondary", next ? "Next lesson" : "All lessons");
        onward.href = next ? next.link : "index.html";
        return { story: /** @type {Element[]} */ (story), stage, work: [], actions: [restart, onward] };
    }

    /** @param {Page} page */
    partsOf(page) {
        const { answers, index } = this, { terms, pages } = this.lesson, { question } = page;
        const revealed = answers.isRevealed(index), answer = question && answers.answerTo(question);
        /** @type {Element[]} */
        const story = [lessonText(page.text, terms)], work = /** @type {Element[]} */ ([]);
        for (const asked of page.outcomes.map((at) => /** @type {LessonQuestion} */ (pages[at].question))) {
            const resolved = asked.resultPage < index || (asked.resultPage === index && revealed);
            story.push(outcomeCard(asked, answers.answerTo(asked) || [], resolved));
        }
        if (revealed) story.push(...page.contradictions.map((sentence) => element("p", "well warning", sentence)));
        if (page.takeaways.length)
            story.push(element("ol", "takeaways", ...page.takeaways.map((nodes) => element("li", "", lessonText(nodes, terms)))));
        let stage = page.code ? codeCard(page.code) : page.picture ? this.stageOf(page, revealed, work) : null;
        if (question && answer) work.push(outcomeCard(question, answer, false));
        if (question && !answer && question.kind === "curve") stage = element("div", "card", this.editorOf(question));
        else if (question && !answer) work.push(this.editorOf(question));
        const images = (page.images || [])
            .map(({ source, description }) => Object.assign(element("img", ""), { src: source, alt: description }));
        if (images.length && stage) story.push(element("div", "images", ...images));
        else if (images.length) stage = element("div", "card paper images", ...images);
        if (page.task && !question) work.push(element("p", revealed ? "ask done" : "ask", page.task));
        if (page.taskNote) work.push(element("p", "muted", page.taskNote));
        if (page.explain !== undefined) work.push(this.explanationField(page));
        if (page.papers.length)
            work.push(element("div", "papers", element("h2", "section", page.papers.length > 1 ? "The papers" : "The paper"),
                ...page.papers.map((nodes) => lessonText(nodes, terms))));
        return { story, stage, work, actions: this.actionsOf(page, revealed) };
    }

    /** @param {Page} page @param {boolean} revealed */
    actionsOf({ question, runs }, revealed) {
        if (question && !this.answers.answerTo(question)) {
            this.main = button(runs ? "Predict and see the run" : "Predict", "primary", () => this.reveal(this.entered));
            this.main.disabled = !this.entered.length;
            // Skipping is final, and its button may appear under the finger that has just tapped Next.
            return [button("Skip", "link", () => this.isRepeatedTap || this.reveal([])), this.main];
        }
        const next = this.index + 1 < this.lesson.pages.length ? "Next" : "Finish";
        this.main = revealed ? button(next, "primary", () => this.goTo(this.index + 1))
            : button("See the run", "primary", () => this.reveal([]));
        return [this.main];
    }

    /** @param {LessonQuestion} question */
    editorOf(question) {
        const parts = EDITORS[question.kind](question, this.entered, (answer) => {
            this.entered = answer || [];
            this.main.disabled = !answer;
        });
        const editor = element("div", "editor", element("p", "ask", question.ask), ...parts,
            element("p", "muted", "A wrong prediction still counts, but skipping makes the lesson incomplete."));
        editor.setAttribute("role", "group");
        editor.setAttribute("aria-label", question.ask);
        return editor;
    }

    /** @param {Page} page */
    explanationField(page) {
        const field = Object.assign(element("textarea", ""), { placeholder: "Explain it in your own words.", rows: 4, maxLength: 10000 });
        let known = (field.value = this.answers.explanationOn(page));
        const show = (/** @type {string} */ text) => {
            known = text;
            if (field.value !== text) field.value = text;
        };
        field.oninput = () => show(this.answers.explain(page, field.value, known));
        this.refreshField = () => {
            this.answers.load();
            show(this.answers.explanationOn(page));
        };
        return element("label", "ask", page.explain || "", field);
    }

    /**
     * The picture with its replay. It adds the page's controls to `work`.
     * @param {Page} page @param {boolean} revealed @param {Element[]} work
     */
    stageOf(page, revealed, work) {
        const own = /** @type {PictureData} */ (revealed ? page.picture : page.before || page.picture);
        const picture = new Picture(own), footer = element("div", "footer"), problem = element("p", "problem");
        problem.setAttribute("role", "status");
        if (revealed && page.replaySeconds) {
            this.player = new Player("Replay", own.frames.length, page.replaySeconds, (frame) => picture.show(frame, own));
            footer.append(this.player.bar);
        }
        footer.append(problem, element("span", "muted", "Recorded run"));
        const { player } = this, { controls, positions = [] } = page;
        if (revealed && controls)
            work.push(controlsPanel(controls, this.stops[this.index], (position) => {
                const chosen = position < 0 ? own : positions[position], shown = typeof chosen === "string" ? own : chosen;
                setText(problem, typeof chosen === "string" ? chosen : "");
                picture.show(shown.frames.length - 1, shown);
                if (!player) return;
                player.pause();
                player.scrubber.valueAsNumber = player.last;
                player.button.disabled = player.scrubber.disabled = position >= 0;  // Only the lesson's own run has a replay.
            }));
        return element("div", "card paper", picture.box, footer);
    }
}

openPage((lesson) => new LessonScreen(lesson));
