// Returns the visible texts with a contrast below 4.5, as WCAG 2 defines it.
() => {
  const canvas = new OffscreenCanvas(1, 1).getContext("2d", { willReadFrequently: true });

  function luminance(layers) {
    for (const colour of layers) {
      canvas.fillStyle = colour;
      canvas.fillRect(0, 0, 1, 1);
    }
    const [red, green, blue] = [...canvas.getImageData(0, 0, 1, 1).data]
      .map((value) => value / 255)
      .map((value) => (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4));
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
  }

  function backgrounds(node) {
    return node ? [...backgrounds(node.parentElement), getComputedStyle(node).backgroundColor] : [];
  }

  function contrast(node) {
    const pair = [luminance(backgrounds(node)), luminance([getComputedStyle(node).color])];
    return (Math.max(...pair) + 0.05) / (Math.min(...pair) + 0.05);
  }

  const hasText = (node) => [...node.childNodes].some((child) => child.nodeValue?.trim());
  return [...document.querySelectorAll("body *")]
    .filter((node) => hasText(node) && node.checkVisibility() && contrast(node) < 4.5)
    .map((node) => `${node.textContent}: ${contrast(node).toFixed(2)}`);
}
