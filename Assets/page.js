// The Copy button beside a command.
"use strict";
for (const button of document.querySelectorAll("[data-copy]")) {
  button.onclick = async () => {
    const code = button.parentNode.querySelector("code");
    try { await navigator.clipboard.writeText(code.textContent); button.textContent = "Copied"; }
    catch { getSelection().selectAllChildren(code); }
  };
}
