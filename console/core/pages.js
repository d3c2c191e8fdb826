// Paginated lists. A page may be cut short by its size limit.

/**
 * The items of the first pages: until `isEnough` says so, or there are no more.
 * @template Item
 * @param {(cursor: string) => Promise<Page<Item>>} read
 * @param {(items: Item[]) => boolean} isEnough
 */
export async function itemsUntil(read, isEnough) {
  let page = await read('');
  const items = [...page.items];
  while (page.next && !isEnough(items)) {
    page = await read(page.next);
    items.push(...page.items);
  }
  return items;
}
