// Elements without a framework: a part of the page is described as a whole each time, and `update` changes what differs. So what
// has the focus keeps it, and a press is not lost because its button was made anew.

type Child = Node | string | number | false | null | undefined;
type Attributes = Record<string, string | number | boolean | undefined>;

/** Makes an element. An attribute that begins with `--` becomes a custom property of its style. */
export function h(tag: string, attributes: Attributes = {}, ...children: (Child | Child[])[]): HTMLElement {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (value === false || value === undefined) continue;
    if (name.startsWith("--")) element.style.setProperty(name, String(value));
    else element.setAttribute(name, value === true ? "" : String(value));
  }
  element.append(...children.flat().filter(child => child !== false && child !== null && child !== undefined).map(child => (child instanceof Node ? child : String(child))));
  return element;
}

/** Makes the children of `parent` as `wanted` are. Those with a `data-key` stay the same elements while they are wanted. */
export function update(parent: Element, wanted: Node[]) {
  const keys = new Set(wanted.map(keyOf));
  for (const old of [...parent.childNodes]) if (!keys.has(keyOf(old))) old.remove();
  wanted.forEach((node, index) => {
    const old = parent.childNodes[index];
    if (old && keyOf(old) === keyOf(node)) adapt(old, node);
    // What is there already stays where it is, since an element that is moved loses the focus.
    else parent.insertBefore(node, old ?? null);
  });
  while (parent.childNodes.length > wanted.length) parent.lastChild!.remove();
}

const keyOf = (node: Node): string => `${node.nodeName} ${node instanceof HTMLElement ? (node.dataset.key ?? "") : ""}`;

/** Makes `old` as `wanted`, which is an element or a text as well. */
function adapt(old: Node, wanted: Node) {
  if (!(old instanceof HTMLElement && wanted instanceof HTMLElement)) {
    if (old.textContent !== wanted.textContent) old.textContent = wanted.textContent;
    return;
  }
  for (const { name } of [...old.attributes]) if (name !== "style" && !wanted.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of [...wanted.attributes]) if (name !== "style" && old.getAttribute(name) !== value) old.setAttribute(name, value);
  // By the object, since a content security policy may forbid the attribute.
  if (old.style.cssText !== wanted.style.cssText) old.style.cssText = wanted.style.cssText;
  update(old, [...wanted.childNodes]);
}
