// What the browser remembers across reloads and shares between its tabs: the code, the name, its own votes and its drawings.
"use strict";

/** @typedef {{answer: number[], name?: string}} Ballot */
/** @typedef {{poll: number, sent: Ballot, counted?: Ballot, pollFull?: boolean}} OwnVote `counted` is the latest confirmed ballot. */
/**
 * @typedef {{secret: string, votes: OwnVote[], code?: string, joinedAt?: number, name?: string, activeTab?: string,
 *     digits?: number[], drawings?: Drawing[], model?: {task: Task, weights: string}}} Memory `digits` are the classes that this phone
 *     draws. `model` is the class's latest one, with its weights in Base64.
 */

const MEMORY_KEY = "rondo.1";
const MAX_REMEMBERED_VOTES = 32;
const CODE_LIFETIME_MS = 4 * 3600 * 1000;

/** @returns {Memory} */
function recall() {
    return readStored(MEMORY_KEY) || { secret: randomHex(), votes: [] };
}

/** @param {Partial<Memory>} changes */
function remember(changes) {
    writeStored(MEMORY_KEY, Object.assign(recall(), changes));
}

/** The stored code, unless it is so old that it belongs to an earlier lecture. */
function recentCode() {
    const { code = "", joinedAt = 0 } = recall();
    return Date.now() - joinedAt < CODE_LIFETIME_MS ? code : "";
}

/** @param {number} poll */
function ownVote(poll) {
    return recall().votes.find((vote) => vote.poll === poll);
}

/**
 * Replaces the vote of a poll, or forgets it.
 * @param {number} poll @param {OwnVote} [vote]
 */
function rememberVote(poll, vote) {
    const others = recall().votes.filter((other) => other.poll !== poll);
    remember({ votes: others.concat(vote || []).slice(-MAX_REMEMBERED_VOTES) });
}

/**
 * Every tab derives the same voter ID for a poll, so a later vote replaces the earlier one. Without the secret, which never
 * leaves the browser, the IDs of two polls can't be linked.
 * @param {number|"phone"} poll "phone" gives the ID with which this browser trains
 */
function voterId(poll) {
    return 1 + parseInt(toHex(hmacWith(fromHex(recall().secret))(utf8(String(poll)))).slice(0, 13), 16);
}

/** @param {Ballot} a @param {Ballot} [b] */
function sameBallot(a, b) {
    return b !== undefined && a.answer.join() === b.answer.join() && a.name === b.name;
}

/** @param {OwnVote} vote */
function isCounted(vote) {
    return sameBallot(vote.sent, vote.counted);
}
