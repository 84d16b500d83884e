// One value for each page that survives a reload, also where the browser blocks its storage.
"use strict";

/**
 * Null if nothing is stored.
 * @param {string} key
 */
function readStored(key) {
    try {
        return history.state || JSON.parse(localStorage.getItem(key) || "null");
    } catch (error) {
        return null;
    }
}

/**
 * Returns false if the value lasts only as long as this tab.
 * @param {string} key @param {object} value
 */
function writeStored(key, value) {
    try {
        localStorage.setItem(key, JSON.stringify(value));
        if (history.state) history.replaceState(null, "");
        return true;
    } catch (error) {
        history.replaceState(value, "");  // Storage is blocked, but the tab's history also survives a reload.
        return false;
    }
}
