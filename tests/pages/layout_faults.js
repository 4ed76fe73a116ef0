// Lists the texts of a page that overflow their box, overlap one another, or are squeezed to a word a line.
async () => {
  await document.fonts.ready;
  const faults = [];
  const wide = document.documentElement.scrollWidth;
  if (wide > innerWidth) faults.push(`the page is ${wide} px wide`);

  const ancestors = (element) => (element ? [element, ...ancestors(element.parentElement)] : []);
  const closest = (element, test) => ancestors(element).find((one) => test(getComputedStyle(one)));
  const texts = [];
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let node; (node = walker.nextNode()); ) {
    const [parent, words] = [node.parentElement, node.data.trim().replace(/\s+/g, " ")];
    if (!words || !parent.checkVisibility({ visibilityProperty: true }) || parent.closest("option, textarea")) continue;
    if (parent.matches("details:not([open])")) continue;
    if (closest(parent, (style) => style.clipPath !== "none")) continue; // only for screen readers
    const range = document.createRange();
    range.selectNodeContents(node);
    // What sticks to the window or is cut off by a scrolling box may rightly lie over or under something else.
    const layer = closest(parent, (style) => /sticky|fixed/.test(style.position) || style.overflowX !== "visible");
    const box = closest(parent, (style) => !/^(inline|contents)$/.test(style.display));
    texts.push({ words, box, layer, lines: [...range.getClientRects()].filter((line) => line.width > 1) });
  }

  const crosses = (one, other) =>
    Math.min(one.right, other.right) - Math.max(one.left, other.left) > 2 &&
    Math.min(one.bottom, other.bottom) - Math.max(one.top, other.top) > Math.min(one.height, other.height) / 2;
  for (const [index, { words, box, layer, lines }] of texts.entries()) {
    const room = box.getBoundingClientRect();
    if (box !== layer && lines.some((line) => line.right > room.right + 2)) faults.push(`overflows: ${words}`);
    const isHeading = box.closest("thead");
    if (!isHeading && lines.length > 3 && room.width < 100) faults.push(`collapsed: ${words}`);
    for (const other of texts.slice(index + 1)) {
      const meets = other.layer === layer && lines.some((one) => other.lines.some((two) => crosses(one, two)));
      if (meets) faults.push(`overlaps: ${words} | ${other.words}`);
    }
  }
  return faults;
}
