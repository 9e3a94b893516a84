/** Hands out the same array for as long as a list has the same items, as React requires. */
export class StableLists {
  /** @type {Map<unknown, any[]>} */
  #lists = new Map();

  /**
   * Returns the previous array of this name if it equals `items`. Comparing each time keeps the
   * result right even if a caller has sorted that array in place.
   *
   * @type {<Item>(name: unknown, items: Item[]) => Item[]}
   */
  of(name, items) {
    const known = this.#lists.get(name);
    const isSame = known?.length === items.length && items.every((item, at) => item === known[at]);
    if (isSame) return known;
    this.#lists.set(name, items);
    return items;
  }
}
