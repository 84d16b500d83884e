// The model that phones train: linear layers with ReLU between them, softmax cross-entropy and plain SGD.
"use strict";

/** @typedef {{label: number, input: Float32Array}} Sample */

class Mlp {
    /**
     * @param {number[]} widths from the inputs to the classes
     * @param {Float32Array} weights in PyTorch's order: for each layer its matrix, one output after another, and then its biases
     */
    constructor(widths, weights) {
        this.weights = weights;
        let size = 0;
        this.layers = widths.slice(1).map((outputs, i) => {
            const layer = { inputs: widths[i], outputs, matrix: size, biases: size + widths[i] * outputs };
            size = layer.biases + outputs;
            return layer;
        });
        this.size = size;
    }

    /**
     * A model with random weights of the usual scale.
     * @param {number[]} widths
     */
    static untrained(widths) {
        const model = new Mlp(widths, new Float32Array(0));
        model.weights = new Float32Array(model.size);
        for (const { inputs, outputs, matrix, biases } of model.layers)
            for (let i = matrix; i < biases + outputs; ++i) model.weights[i] = (2 * Math.random() - 1) / Math.sqrt(inputs);
        return model;
    }

    /**
     * The input of each layer, and at the end the logits.
     * @param {Float32Array} input
     */
    forward(input) {
        const { weights, layers } = this;
        const values = [input];
        layers.forEach(({ inputs, outputs, matrix, biases }, depth) => {
            const below = values[depth], above = new Float32Array(outputs);
            for (let out = 0; out < outputs; ++out) {
                let sum = weights[biases + out];
                for (let i = 0, at = matrix + out * inputs; i < inputs; ++i) sum += weights[at + i] * below[i];
                above[out] = depth + 1 < layers.length ? Math.max(sum, 0) : sum;
            }
            values.push(above);
        });
        return values;
    }

    /** @param {Float32Array} logits */
    static logSoftmax(logits) {
        const top = Math.max(...logits);
        const logSum = Math.log(logits.reduce((sum, logit) => sum + Math.exp(logit - top), 0));
        return logits.map((logit) => logit - top - logSum);
    }

    /**
     * The most likely class, and its probability.
     * @param {Float32Array} input
     */
    predict(input) {
        const logs = Mlp.logSoftmax(this.forward(input)[this.layers.length]);
        const top = Math.max(...logs);
        return { label: logs.indexOf(top), probability: Math.exp(top) };
    }

    /** @param {Sample[]} samples */
    accuracy(samples) {
        return samples.filter(({ label, input }) => this.predict(input).label === label).length / samples.length;
    }

    /**
     * The mean loss of a batch, and its gradient.
     * @param {Sample[]} batch
     */
    gradientOf(batch) {
        const { weights, layers } = this;
        const gradient = new Float32Array(this.size);
        let loss = 0;
        for (const { label, input } of batch) {
            const values = this.forward(input), logs = Mlp.logSoftmax(values[layers.length]);
            loss -= logs[label] / batch.length;
            let errors = logs.map((log, i) => (Math.exp(log) - (i === label ? 1 : 0)) / batch.length);
            for (let depth = layers.length - 1; depth >= 0; --depth) {
                const { inputs, outputs, matrix, biases } = layers[depth];
                const below = values[depth], errorsBelow = new Float32Array(inputs);
                for (let out = 0; out < outputs; ++out) {
                    const error = errors[out], at = matrix + out * inputs;
                    if (error === 0) continue;
                    gradient[biases + out] += error;
                    for (let i = 0; i < inputs; ++i) gradient[at + i] += error * below[i];
                    if (depth > 0) for (let i = 0; i < inputs; ++i) errorsBelow[i] += error * weights[at + i];
                }
                errors = errorsBelow.map((error, i) => (below[i] > 0 ? error : 0));
            }
        }
        return { loss, gradient };
    }

    /**
     * Returns the mean loss.
     * @param {Sample[][]} drawings each with its variants, of which every epoch takes one at random
     * @param {number} steps @param {number} batchSize @param {number} learningRate
     */
    train(drawings, steps, batchSize, learningRate) {
        let lossSum = 0, trained = 0;
        for (let step = 0; step < steps && drawings.length;) {
            const samples = drawings.map((variants) => variants[Math.floor(Math.random() * variants.length)])
                .map((sample) => ({ sample, key: Math.random() })).sort((a, b) => a.key - b.key).map(({ sample }) => sample);
            for (let first = 0; first < samples.length && step < steps; first += batchSize, ++step) {
                const batch = samples.slice(first, first + batchSize);
                const { loss, gradient } = this.gradientOf(batch);
                for (let i = 0; i < this.size; ++i) this.weights[i] -= learningRate * gradient[i];
                lossSum += loss * batch.length;
                trained += batch.length;
            }
        }
        return lossSum / trained;
    }
}
