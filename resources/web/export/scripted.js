// Runs before the page is shown, and hides the preview that is meant for viewers without scripts.
"use strict";

if ("DecompressionStream" in window) document.documentElement.className = "scripted";
