// The page's state, and what each message and touch does to it.
"use strict";

/** @typedef {"typed"|"link"|"remembered"|"doubted"|"accepted"} CodeSource A remembered code is doubted if it is not accepted soon. */

const MAX_NAME_BYTES = 64;
const DOUBT_MS = 1000;
const ENDED_STATES = ["finished", "stopped", "failed"];

/** @param {string} id */
function part(id) {
    return /** @type {HTMLElement} */ (document.getElementById(id));
}

const codeField = /** @type {HTMLInputElement} */ (part("code"));
const nameField = /** @type {HTMLInputElement} */ (part("name"));
const host = new HostConnection(onMessage, onClose);
const client = new FederatedClient(host);
const phoneCard = new PhoneCard(client);
const tabId = randomHex();
const page = {
    /**
     * How the code that is being checked was given.
     * @type {CodeSource}
     */
    codeSource: "typed",
    /** @type {?Poll} */
    poll: null,
    /**
     * The editor's answer, once it is complete.
     * @type {?number[]}
     */
    draft: null,
    /** The host has not yet sent a poll on this connection. */
    fresh: false,
    /** The drawing pad stands above the poll. */
    padComesFirst: false,
    /** Empty if there is no run to show. */
    runState: "",
    runUnit: "",
};

/** @param {string} typed @param {CodeSource} source */
function join(typed, source) {
    const code = typed.toUpperCase().replace(/[^0-9A-Z]/g, "");
    // A listener could compute the workers' longer code from a proof, so that code is never tried.
    const valid = /^[2-9A-HJ-NP-Z]{6}$/.test(code);
    showCodeProblem(valid ? "" : "The code has six letters and digits, and never contains 0, O, 1 or I.");
    page.codeSource = source;
    host.join(valid ? code : "");
    render();
}

/** @param {string} problem */
function showCodeProblem(problem) {
    setText(part("join-problem"), problem);
    codeField.setAttribute("aria-invalid", String(problem !== ""));
}

/** @param {string} text */
function showNotice(text) {
    setText(part("notice"), text);
    part("notice").hidden = !text;
}

/** Takes the code from the QR code's link, and removes it from the address bar. */
function joinByLink() {
    const code = location.hash.slice(1);
    if (!code) return false;
    history.replaceState(history.state, "", "/");
    join(code, "link");
    return true;
}

/** The host takes up to 8 s to refuse an old code, so the form appears before that. */
function joinByMemory() {
    const code = recall().code;
    if (!code) return;
    join(code, "remembered");
    setTimeout(() => {
        if (page.codeSource === "remembered") page.codeSource = "doubted";
        render();
    }, DOUBT_MS);
}

/** @param {any} message */
function onMessage(message) {
    client.receive(message);
    if (message.type === "welcome") {
        Object.assign(page, { codeSource: "accepted", fresh: true });
        remember({ code: host.code, joinedAt: Date.now(), activeTab: tabId });
        showNotice("");
    } else if (message.type === "poll") {
        showPoll(message.id ? message : null);
    } else if (message.type === "vote") {
        const vote = ownVote(message.poll);
        const ballot = { answer: message.answer, name: message.name };
        if (vote) rememberVote(vote.poll, Object.assign(vote, { counted: ballot, pollFull: false }));
    } else if (message.type === "poll_full") {
        const vote = ownVote(message.poll);
        if (vote) rememberVote(vote.poll, Object.assign(vote, { pollFull: true }));
    } else if (message.type === "run") {
        Object.assign(page, { runState: message.state || "", runUnit: message.unit });
        fill(part("run"), page.runState ? runViewOf(message) : []);
        return renderRun();
    }
    render();
}

/** @param {number} code @param {number} failures */
function onClose(code, failures) {
    if (code === CLOSE.unreadable && page.poll) rememberVote(page.poll.id);  // Repeating it would fail again.
    if (!host.code) remember({ code: "" });
    if (!host.code || code === CLOSE.turnedOff) client.endInvitation();
    if (!host.code || code === CLOSE.turnedOff) showPoll(null);
    if (code === CLOSE.wrongCode || code === CLOSE.turnedOff) page.runState = "";
    if (code === CLOSE.wrongCode) {
        const justGiven = page.codeSource === "typed" || page.codeSource === "link";
        showCodeProblem(justGiven ? "That code is wrong. Check it and try again." : "");
        showNotice("");
    } else if (code === CLOSE.classOver) {
        showNotice("The class has ended.");
    } else if (code === CLOSE.full) {
        showNotice("The class is full. This page will keep trying.");
    } else if (code === CLOSE.turnedOff) {
        showNotice("The teacher has turned off voting from browsers.");
    } else if (failures >= 3) {
        const advice = location.protocol === "https:" ? "Reload the page to accept its certificate again." : "Check your Wi-Fi.";
        showNotice(`The teacher’s computer is not responding. ${advice}`);
    }
    render();
}

/** @param {?Poll} poll */
function showPoll(poll) {
    const isNew = poll !== null && (!page.poll || page.poll.id !== poll.id);
    page.poll = poll;
    if (!poll) return;
    if (isNew) {
        setText(part("context"), poll.context || "");
        setText(part("ask"), poll.question.ask);
        showEditor(poll);
        render();
        if (!page.padComesFirst) part("ask").focus({ preventScroll: true });
        if (!page.padComesFirst) scrollTo(0, 0);
    }
    // The host may have restarted, so the vote is repeated on every new connection. Its voter ID keeps it from counting twice.
    if (page.fresh || isNew) sendOwnVote();
    page.fresh = false;
}

/** @param {Poll} poll */
function showEditor({ id, question }) {
    const vote = ownVote(id);
    page.draft = vote ? vote.sent.answer : null;
    nameField.value = recall().name || "";
    fill(part("editor"), EDITORS[question.kind](question, page.draft || [], (answer) => {
        page.draft = answer;
        render();
    }));
}

function sendOwnVote() {
    const vote = page.poll && !page.poll.revealed && ownVote(page.poll.id);
    if (vote) host.sendVote(Object.assign({ poll: vote.poll, voter: voterId(vote.poll) }, vote.sent));
}

/** The name without the characters that the host refuses. */
function typedName() {
    const letters = Array.from(nameField.value.replace(/[\p{C}\s]+/gu, " ").trim());
    while (utf8(letters.join("")).length > MAX_NAME_BYTES) letters.pop();
    return letters.join("").trim();
}

/**
 * What the button would send; null if that is incomplete or was already sent.
 * @param {Poll} poll @returns {?Ballot}
 */
function newBallot({ id, named }) {
    if (!page.draft || (named && !typedName())) return null;
    const ballot = { answer: page.draft, name: named ? typedName() : undefined };
    const vote = ownVote(id);
    return vote && sameBallot(ballot, vote.sent) ? null : ballot;
}

function castVote() {
    const ballot = page.poll && newBallot(page.poll);
    if (!page.poll || !ballot) return;
    if (ballot.name) remember({ name: ballot.name });
    rememberVote(page.poll.id, Object.assign({ poll: page.poll.id }, ownVote(page.poll.id), { sent: ballot }));
    sendOwnVote();
    render();
}

/** @param {Poll} poll @param {OwnVote} [vote] */
function receiptOf(poll, vote) {
    if (poll.named && page.draft && !typedName()) return "Enter your name to vote.";
    if (!vote) return page.draft ? "Your vote has not been sent yet." : poll.named ? "" : "Your vote is anonymous.";
    if (vote.pollFull) return POLL_FULL;
    if (!page.draft || newBallot(poll)) return "Your change has not been sent yet.";
    if (isCounted(vote)) return "✓ Your vote was counted. You can change it until the reveal.";
    return host.joined ? "Sending…" : "Your vote will be sent when the connection is back.";
}

/** @param {Poll} poll */
function renderPoll(poll) {
    const vote = ownVote(poll.id);
    part("ballot").hidden = poll.revealed;
    fill(part("reveal"), poll.revealed ? revealOf(poll, vote) : []);
    part("name-row").hidden = !poll.named;
    part("send").toggleAttribute("disabled", !newBallot(poll));
    setText(part("send"), vote ? "Change vote" : "Send vote");
    const receipt = receiptOf(poll, vote);
    setText(part("receipt"), receipt);
    part("receipt").classList.toggle("counted", receipt.startsWith("✓"));
}

/** The result of an earlier run could give away the answer to an open question. */
function renderRun() {
    const isVoting = page.poll !== null && !page.poll.revealed;
    const isOnPhoneCard = !part("phone").hidden && client.training.shared !== null && page.runUnit === "round";
    part("run").hidden = !page.runState || isOnPhoneCard || (isVoting && ENDED_STATES.includes(page.runState));
}

/** A poll would push the pad off the screen, so it waits below it until the drawings are complete. */
function arrangeCards() {
    const padComesFirst = phoneCard.asksForDrawing && !client.isComplete, { poll } = page;
    part("to-poll").hidden = !padComesFirst || !poll || poll.revealed || ownVote(poll.id) !== undefined;
    if (padComesFirst === page.padComesFirst) return;
    page.padComesFirst = padComesFirst;
    if (padComesFirst) part("phone").after(part("poll"));
    else part("phone").before(part("poll"));
    if (poll) scrollTo(0, 0);
}

function render() {
    const asksForCode = !host.code || page.codeSource === "typed" || page.codeSource === "doubted";
    const linkText = page.codeSource === "accepted" ? "Reconnecting…" : "Connecting…";
    setText(part("link"), host.joined ? "Connected" : host.code ? linkText : "Not connected");
    part("link").classList.toggle("joined", host.joined);
    part("join").hidden = !asksForCode;
    setText(part("join-button"), host.code && page.codeSource === "typed" ? "Checking the code…" : "Join");
    part("waiting").hidden = asksForCode || page.poll !== null || client.invitation.invited;
    setText(part("waiting-title"), host.joined ? "You’re in the class" : linkText);
    part("poll").hidden = asksForCode || !page.poll;
    if (page.poll) renderPoll(page.poll);
    screenLock.update(client.invitation.invited);
    part("phone").hidden = !phoneCard.isWanted;
    if (phoneCard.isWanted) phoneCard.render();
    arrangeCards();
    renderRun();
}

/**
 * Shows a vote that another tab has cast. A hidden tab gives way to it, so that the student counts once.
 * @param {StorageEvent} event
 */
function onOtherTab(event) {
    if (event.key !== MEMORY_KEY) return;
    if (document.hidden && recall().activeTab !== tabId) host.disconnect();
    const votesChanged = JSON.stringify(JSON.parse(event.oldValue || "{}").votes) !== JSON.stringify(recall().votes);
    if (page.poll && votesChanged) showEditor(page.poll);
    if (!document.hidden) client.sendState();
    render();
}

/** A connection may have died unnoticed while the phone slept. */
function wake() {
    if (document.hidden) client.sendState();
    else host.connect();
    render();
}

/** @param {string} id @param {() => void} action */
function onSubmit(id, action) {
    part(id).addEventListener("submit", (event) => {
        event.preventDefault();
        action();
    });
}

codeField.autocapitalize = "characters";
onSubmit("join", () => join(codeField.value, "typed"));
onSubmit("ballot", castVote);
part("to-poll").onclick = () => {
    part("ask").focus({ preventScroll: true });
    part("poll").scrollIntoView();
};
nameField.addEventListener("input", render);
addEventListener("hashchange", joinByLink);
addEventListener("storage", onOtherTab);
addEventListener("online", wake);
document.addEventListener("visibilitychange", wake);
remember({ code: recentCode() });  // Also stores the secret before any vote, so that all tabs share it.
if (!joinByLink()) joinByMemory();
render();
