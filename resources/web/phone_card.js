// The card on which a student draws digits, follows the training, and tries the shared model.
"use strict";

/** Keeps the screen on, because a locked phone stops training. Browsers offer that only to encrypted pages. */
class ScreenLock {
    constructor() {
        /** @type {?{released: boolean, release: () => Promise<void>}} */
        this.sentinel = null;
        this.isRequested = false;
    }

    get isHeld() {
        return this.sentinel !== null && !this.sentinel.released;
    }

    /**
     * A browser releases the lock of a hidden page, so it is requested again when the page returns.
     * @param {boolean} wanted
     */
    update(wanted) {
        const { wakeLock } = /** @type {any} */ (navigator), needed = wanted && !document.hidden;
        if (!needed && this.sentinel && this.isHeld) this.sentinel.release();
        const isDue = needed && !this.isRequested;
        this.isRequested = needed;
        if (!isDue || !wakeLock) return;
        wakeLock.request("screen").then((/** @type {any} */ sentinel) => {
            this.sentinel = sentinel;
            sentinel.onrelease = render;
            render();
        }, () => {});  // The page then keeps asking the student.
    }
}

const screenLock = new ScreenLock();

class PhoneCard {
    /** @param {FederatedClient} client */
    constructor(client) {
        this.client = client;
        this.pad = new Pad(() => this.change(() => {}));
        /**
         * The drawing that the next one will replace. It stays until then.
         * @type {?number}
         */
        this.redrawn = null;
        this.thumbnailsOf = "";
        this.tries = 0;
        /** @type {{model: ?Mlp, accuracy: number}} */
        this.evaluated = { model: null, accuracy: NaN };
        part("pad").append(this.pad.svg);
        part("pad-clear").onclick = () => this.change(() => (this.pad.strokes.length ? this.pad.clear() : this.redraw(null)));
        part("pad-next").onclick = () => this.change(() => this.next());
        part("forget").onclick = () => confirm("Delete all your drawings?") && this.change(() => {
            client.forget();
            this.redraw(null);
        });
        part("volunteer").onclick = () => this.change(() => (client.volunteers = !client.volunteers));
    }

    /** After the training, the student can still try the shared model, and delete the drawings. */
    get isWanted() {
        return this.client.invitation.invited || this.client.drawings.length > 0;
    }

    /** True while the pad takes training data. */
    get asksForDrawing() {
        const { invitation, isComplete, digits } = this.client;
        return invitation.invited && digits.length > 0 && (!isComplete || this.redrawn !== null);
    }

    /** @param {?number} index */
    redraw(index) {
        this.redrawn = index;
        this.pad.clear();
    }

    /** @param {() => void} action */
    change(action) {
        action();
        this.client.padHasInk = this.pad.strokes.length > 0;
        this.client.sendState();
        render();
    }

    /** The assigned digit with the fewest drawings. */
    digitToDraw() {
        const { digits, drawings } = this.client;
        if (this.redrawn !== null) return drawings[this.redrawn].label;
        const counts = digits.map((digit) => drawings.filter(({ label }) => label === digit).length);
        return digits[counts.indexOf(Math.min(...counts))];
    }

    digitToTry() {
        const { digits } = this.client;
        const others = Array.from({ length: 10 }, (_, i) => (digits[0] + i) % 10).filter((digit) => !digits.includes(digit));
        return others[this.tries % others.length];
    }

    next() {
        const { digits, drawings } = this.client;
        if (this.asksForDrawing) {
            drawings[this.redrawn === null ? drawings.length : this.redrawn] = { label: this.digitToDraw(), strokes: this.pad.strokes };
            remember({ digits, drawings });
        } else {
            ++this.tries;
        }
        this.redraw(null);
    }

    statusText() {
        const { invitation, volunteers, isComplete, drawings } = this.client;
        const { shared, round, tookPart, droppedBecause } = this.client.training;
        if (!invitation.invited) return shared ? "The training has ended." : "They stay in this browser until you delete them.";
        if (this.redrawn !== null) return `It will replace drawing ${this.redrawn + 1}.`;
        if (!isComplete) return `Drawing ${drawings.length + 1} of ${invitation.drawings}. Vary them a little.`;
        if (!shared) return "The training starts when the teacher is ready.";
        if (!round) return "The training has ended.";
        if (droppedBecause) return `Round ${round}: your update was dropped, because ${droppedBecause}.`;
        if (!tookPart) return `Round ${round}: your phone is waiting for its turn.`;
        if (volunteers && invitation.factor < 0) return `Round ${round}: your phone attacks, with its update times −${-invitation.factor}.`;
        return `Round ${round}: your phone has trained and sent its update.`;
    }

    /** @param {Mlp} model */
    renderAccuracy(model) {
        const { testSamples, seats, task } = this.client.training, { accuracyAlone } = this.client.training.ownData(this.client.drawings);
        if (this.evaluated.model !== model) this.evaluated = { model, accuracy: model.accuracy(testSamples) };
        const tile = (/** @type {string} */ name, /** @type {number} */ accuracy, /** @type {string} */ style) =>
            element("div", "tile", element("span", "muted", name), element("b", "", percentText(accuracy)), bar(accuracy, style));
        const tests = task.generated_tests ? "generated test digits, not on real handwriting" : "test digits";
        const simulated = !seats ? "" : seats.simulated === 0 ? "Simulated clients took part in earlier rounds. "
            : `${seats.simulated} of the ${seats.phones + seats.simulated} clients ${seats.simulated === 1 ? "is" : "are"} simulated. `;
        fill(part("accuracies"), [element("div", "tiles", tile("Your phone alone", accuracyAlone, "own"),
            tile(seats ? "All clients together" : "The whole class", this.evaluated.accuracy, "result")),
        element("p", "muted", `${simulated}Accuracy on ${testSamples.length} ${tests}.`)]);
    }

    /** @param {Mlp} model */
    predictionText(model) {
        const { label, probability } = model.predict(inputOf(this.pad.strokes, this.client.training.task.pool));
        if (label < 0) return "The class’s model has diverged.";
        const tick = label === this.digitToTry() ? "✓ " : "";
        return `${tick}The class’s model reads ${withArticle(label)} (${percentText(probability)} sure).`;
    }

    /** @param {?Mlp} model null while the student draws the training data */
    renderPad(model) {
        const { strokes } = this.pad, isDigit = isLargeEnough(strokes);
        const problem = strokes.length && !isDigit ? "Draw it larger." : "";
        setText(part("pad-ask"), model ? `Try it on ${withArticle(this.digitToTry())}, which you never drew` : "");
        setText(part("pad-reply"), model && isDigit ? this.predictionText(model) : problem);
        const nextText = this.redrawn === null ? "Next" : "Replace";
        setText(part("pad-next"), model ? "Another digit" : nextText);
        setText(part("pad-clear"), this.redrawn !== null && !strokes.length ? "Cancel" : "Clear");
        part("pad-next").toggleAttribute("disabled", !model && !isDigit);
    }

    renderThumbnails() {
        const { drawings, invitation: { invited } } = this.client, shown = JSON.stringify([drawings, invited, this.redrawn]);
        part("own-drawings").hidden = !drawings.length;
        setText(part("own-hint"), invited ? "Tap one to redraw it." : counted(drawings.length, "drawing"));
        if (this.thumbnailsOf === shown) return;
        this.thumbnailsOf = shown;
        fill(part("thumbnails"), drawings.map(({ label, strokes }, i) => {
            const button = element("button", "", thumbnailOf(strokes));
            button.setAttribute("aria-label", `Redraw number ${i + 1}, ${withArticle(label)}`);
            button.setAttribute("aria-pressed", String(i === this.redrawn));
            button.toggleAttribute("disabled", !invited);
            button.onclick = () => this.change(() => this.redraw(i === this.redrawn ? null : i));
            return button;
        }));
    }

    /** @param {?Mlp} model */
    titleText(model) {
        if (this.asksForDrawing) return `Draw ${withArticle(this.digitToDraw())}`;
        if (model) return "The class’s model";
        if (!this.client.invitation.invited) return "Your drawings";
        return this.client.isComplete ? "Your phone is ready" : "Train with the class";
    }

    render() {
        const { drawings, isComplete, invitation, volunteers, training: { shared, testSamples } } = this.client;
        // The invitation may have ended, or another tab may have deleted the drawing.
        if (this.redrawn !== null && (!invitation.invited || this.redrawn >= drawings.length)) this.redraw(null);
        const draws = this.asksForDrawing, model = !draws && (isComplete || !invitation.invited) ? shared : null;
        setText(part("phone-title"), this.titleText(model));
        setText(part("phone-status"), this.statusText());
        part("stay-awake").hidden = !isComplete || !invitation.invited || screenLock.isHeld;
        part("accuracies").hidden = !model || !testSamples.length;
        if (model && testSamples.length) this.renderAccuracy(model);
        part("volunteer").hidden = !isComplete || !invitation.wants_volunteers;
        part("volunteer").setAttribute("aria-pressed", String(volunteers));
        setText(part("volunteer-text"), volunteers ? "You have volunteered to attack. Tap to stop." : "Volunteer to attack the model");
        part("pad-part").hidden = !draws && !model;
        this.renderPad(model);
        this.renderThumbnails();
    }
}

/** @param {number} fraction */
function percentText(fraction) {
    return `${Math.round(100 * fraction)}%`;
}

/** @param {number} digit */
function withArticle(digit) {
    return `${digit === 8 ? "an" : "a"} ${digit}`;
}
