// Text that is put into a page is escaped, unless it is a part of a page itself.

class Html {
  constructor(text) {
    this.text = text;
  }
  toString() {
    return this.text;
  }
}

const ESCAPES = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;", "'": "&#39;" };

const write = value => {
  if (value instanceof Html) return value.text;
  if (Array.isArray(value)) return value.map(write).join("");
  return value === false || value == null ? "" : String(value).replace(/[&<>"']/g, each => ESCAPES[each]);
};

/** A part of a page: html`<p>${name}</p>`. */
export const html = (parts, ...values) => new Html(parts.reduce((text, part, index) => text + write(values[index - 1]) + part));

/**
 * Markup from a library, such as a drawing. It is not escaped, so it must contain no text of users.
 * @type {(markup: string) => object}
 */
export const trustMarkup = markup => new Html(markup);
