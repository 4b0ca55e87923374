// Shows the print button, which does nothing without scripts.

const printButton = document.getElementById("print");
printButton?.removeAttribute("hidden");
printButton?.addEventListener("click", () => window.print());
