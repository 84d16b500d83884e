// The phone as a federated client (net/PROTOCOL.md, "Phones that train"). It trains whenever a model arrives, because a
// browser may slow its timers down.
"use strict";

/** @typedef {{pool: number, widths: number[], epochs: number, steps: number, batch: number, generated_tests?: boolean}} Task */
/** @typedef {{invited: boolean, drawings: number, wants_volunteers: boolean, factor: number, digits?: number[]}} Invitation */

const BINARY = { model: 1, testSamples: 2, update: 3, headerBytes: 20 };
const NO_TASK = { pool: 1, widths: [], epochs: 0, steps: 0, batch: 1 };
const ALONE = { epochs: 40, learningRate: 0.2 };

/** What a phone knows about one run of the class. */
class Training {
    /** @param {Task} task */
    constructor(task) {
        this.task = task;
        /** @type {Sample[]} */
        this.testSamples = [];
        /** @type {?Mlp} */
        this.shared = null;
        /** The round of the shared model; 0 once the training has ended. */
        this.round = 0;
        this.tookPart = false;
        /**
         * The clients of the latest round; null while no simulated client has taken part.
         * @type {?{phones: number, simulated: number}}
         */
        this.seats = null;
        this.droppedBecause = "";
        /** @type {?{of: string, variants: Sample[][], accuracyAlone: number}} */
        this.prepared = null;
    }

    /** The run whose model this browser has stored; null if there is none. */
    static stored() {
        const { model } = recall();
        if (!model) return null;
        const training = new Training(model.task), bytes = Uint8Array.from(atob(model.weights), (letter) => letter.charCodeAt(0));
        training.shared = new Mlp(model.task.widths, new Float32Array(bytes.buffer));
        return training;
    }

    /** @param {Uint8Array} weights */
    store(weights) {
        remember({ model: { task: this.task, weights: btoa(Array.from(weights, (byte) => String.fromCharCode(byte)).join("")) } });
    }

    /**
     * The training samples of these drawings, and the accuracy of a model that has seen only them.
     * @param {Drawing[]} drawings
     */
    ownData(drawings) {
        const of = JSON.stringify(drawings), { pool, widths, batch } = this.task;
        if (this.prepared && this.prepared.of === of) return this.prepared;
        const variants = drawings.map((drawing) => variantsOf(drawing, pool)), alone = Mlp.untrained(widths);
        alone.train(variants, ALONE.epochs * Math.ceil(variants.length / batch), batch, ALONE.learningRate);
        return (this.prepared = { of, variants, accuracyAlone: alone.accuracy(this.testSamples) });
    }
}

class FederatedClient {
    /** @param {HostConnection} connection */
    constructor(connection) {
        this.connection = connection;
        /** @type {Invitation} */
        this.invitation = { invited: false, drawings: 0, wants_volunteers: false, factor: 1 };
        this.training = Training.stored() || new Training(NO_TASK);
        /**
         * The host may offer other digits until the student begins to draw.
         * @type {number[]}
         */
        this.offeredDigits = [];
        this.padHasInk = false;
        this.volunteers = false;
        this.sentState = "";
    }

    get digits() {
        return (this.drawings.length && recall().digits) || this.offeredDigits;
    }

    get hasBegun() {
        return this.digits.length > 0 && (this.padHasInk || this.drawings.length > 0);
    }

    get drawings() {
        return recall().drawings || [];
    }

    get isComplete() {
        return this.drawings.length >= Math.max(1, this.invitation.drawings);
    }

    /** Tells the host what has changed. */
    sendState() {
        if (!this.invitation.invited) return;
        const state = JSON.stringify({ type: "phone", id: voterId("phone"), needs_digits: !this.hasBegun,
            ready: this.isComplete && !document.hidden, volunteers: this.volunteers, digits: this.hasBegun ? this.digits : undefined });
        if (state !== this.sentState && this.connection.send(state)) this.sentState = state;
    }

    /** @param {any} message any message of the host */
    receive(message) {
        if (message instanceof ArrayBuffer) return this.receiveBinary(message);
        if (message.type === "task") this.training = new Training(message);
        if (message.type === "seats") this.training.seats = message;
        if (message.type === "update_dropped") this.training.droppedBecause = message.why;
        if (message.type === "welcome") this.endInvitation();  // It is repeated at once if it still holds.
        if (message.type !== "phones") return;
        // The host sends its run again, if it has one. Any other model belongs to an earlier class.
        if (message.invited && !this.invitation.invited) this.training = new Training(NO_TASK);
        this.invitation = message;
        if (!message.invited) this.endInvitation();
        if (!message.wants_volunteers) this.volunteers = false;
        if (message.digits && !this.hasBegun) this.offeredDigits = message.digits;
        this.sendState();
    }

    endInvitation() {
        this.invitation = Object.assign(this.invitation, { invited: false, wants_volunteers: false, factor: 1 });
        this.sentState = "";
        this.training.round = 0;
        if (!this.training.shared) this.training = Training.stored() || this.training;
    }

    /** Deletes the drawings, and the model that has learnt from them. */
    forget() {
        remember({ drawings: [], digits: undefined, model: undefined });
        if (!this.invitation.invited) this.training = new Training(NO_TASK);
    }

    /** @param {ArrayBuffer} message */
    receiveBinary(message) {
        const [kind, first, round] = new Uint32Array(message, 0, 3), { training } = this, { widths } = training.task;
        if (kind === BINARY.testSamples) {
            const labels = new Uint8Array(message, BINARY.headerBytes, first), pixels = new Uint8Array(message, BINARY.headerBytes + first);
            training.testSamples = Array.from(labels, (label, i) =>
                ({ label, input: Float32Array.from(pixels.subarray(i * widths[0], (i + 1) * widths[0]), (pixel) => pixel / 255) }));
        } else if (kind === BINARY.model) {
            training.shared = new Mlp(widths, new Float32Array(message, BINARY.headerBytes));
            training.round = round;
            training.tookPart = first !== 0 && this.isComplete;
            if (training.tookPart) this.answer(first, new Float32Array(message, 12, 1)[0], training.shared.weights);
            if (this.drawings.length) training.store(new Uint8Array(message, BINARY.headerBytes));
        }
    }

    /** @param {number} ticket @param {number} learningRate @param {Float32Array} weights */
    answer(ticket, learningRate, weights) {
        const { widths, epochs, steps, batch } = this.training.task;
        const { variants, accuracyAlone } = this.training.ownData(this.drawings), local = new Mlp(widths, weights.slice());
        const loss = local.train(variants, steps || epochs * Math.ceil(variants.length / batch), batch, learningRate);
        // The host can ask for an attack only if the student has volunteered.
        const factor = this.volunteers ? this.invitation.factor : 1;
        const message = new ArrayBuffer(BINARY.headerBytes + weights.byteLength);
        new Uint32Array(message).set([BINARY.update, ticket, variants.length]);
        new Float32Array(message, 12).set([loss, accuracyAlone]);
        new Float32Array(message, BINARY.headerBytes).set(local.weights.map((weight, i) => factor * (weight - weights[i])));
        this.training.droppedBecause = "";
        this.connection.send(message);
    }
}
