document.body.textContent = "The scanner is not built yet.";
