// Predicts who can open and change each order, and who gets which mail. It knows nothing of the node's tables.

export class PeopleModel {
  /** By address: `{ id, former, guests, isMember }`. `guests` are the ids that sign-ins have brought along. */
  accounts = new Map();
  /** Each is `{ guest, formerGuests, isActive, address, links }`. A browser that is signed in has an address. */
  browsers = [];
  /**
   * Each has a `name`, its payer's `share` and perhaps a `received` one. A share is `{ buyer, payer, address, link }`.
   * That of a gift has the recipient's address, and a `giver` with the payer's `address` and `link`.
   */
  orders = [];
  /** Pairs of an address and a subject that have not arrived yet, some with the link that they must have. */
  mail = [];
  lastId = 0;

  drawId(kind) {
    return `${kind} ${++this.lastId}`;
  }

  clear(browser) {
    return Object.assign(browser, { formerGuests: [], address: null, links: new Set() }, this.drawGuest());
  }

  drawGuest() {
    return { guest: this.drawId("guest"), isActive: false };
  }

  /** The account gets the browser's guest id, unless another person has used it. */
  signIn(browser, address) {
    if (!this.accounts.has(address)) this.accounts.set(address, { id: this.drawId("account"), guests: [] });
    browser.address = address;
    const used = this.shares.filter(share => [share.buyer, share.payer].includes(browser.guest));
    const isOwn = share => [null, address].includes(this.findAccountAddress(share) ?? this.findPayer(share).address);
    if (!browser.isActive || !used.every(isOwn)) return;
    this.accounts.get(address).guests.unshift(browser.guest);
    Object.assign(browser, this.drawGuest());
  }

  endSessions(address, except) {
    for (const browser of this.browsers) if (browser.address === address && browser !== except) this.clear(browser);
  }

  listIds(address) {
    const account = this.accounts.get(address);
    return [account?.id, account?.former].filter(Boolean);
  }

  findBuyer(browser) {
    return this.accounts.get(browser.address)?.id ?? browser.guest;
  }

  get shares() {
    return this.orders.flatMap(order => [order.share, order.received]).filter(Boolean);
  }

  findPayer(share) {
    return share.giver ?? share;
  }

  findAccountAddress(share) {
    return [...this.accounts.keys()].find(address => this.listIds(address).includes(share.payer));
  }

  /** A guest id counts for a person who has signed in only if it has paid with their address. */
  hasPaid(browser, share) {
    const brought = this.accounts.get(browser.address)?.guests.slice(0, 4) ?? [];
    const isOwnAddress = !browser.address || [null, browser.address].includes(this.findPayer(share).address);
    const hasGuest = [browser.guest, ...browser.formerGuests, ...brought].includes(share.payer);
    return this.listIds(browser.address).includes(share.payer) || (hasGuest && isOwnAddress);
  }

  /** A link gives no right to exchange, transfer or return. */
  changes(browser, share) {
    const hasAddress = browser.address !== null && browser.address === this.findPayer(share).address;
    return hasAddress || this.hasPaid(browser, share);
  }

  refunds(browser, share) {
    return share.payer.startsWith("guest") ? this.changes(browser, share) : this.hasPaid(browser, share);
  }

  seesPrices(browser, share) {
    return this.changes(browser, share) || browser.links.has(this.findPayer(share).link);
  }

  lists(browser, share) {
    if (!share || share.isVoid) return false;
    return this.changes(browser, share) || (browser.address !== null && browser.address === share.address);
  }

  opens(browser, share) {
    if (!share || share.isVoid) return false;
    return this.lists(browser, share) || this.seesPrices(browser, share) || browser.links.has(share.link);
  }

  /** The order's address, and that of its giver or of the account that paid. */
  listAddresses(share) {
    const payer = share.giver ? share.giver.address : this.findAccountAddress(share);
    return [...new Set([share.address, payer])].filter(Boolean);
  }

  expectConfirmation(share) {
    const [own, payer] = this.listAddresses(share);
    this.mail.push([own, share.giver ? /^A gift/ : /^Your booking/, share.link]);
    if (payer && !share.hasCopy) this.mail.push([payer, /^Your booking/, share.giver?.link]);
    share.hasCopy ||= Boolean(payer);
  }

  /** The recipient of a gift hears nothing of money. */
  expectRefund(share) {
    const told = share.giver ? [share.giver.address] : this.listAddresses(share);
    for (const address of told.filter(Boolean)) this.mail.push([address, /^Refund for/]);
    if (share.giver && share.address) this.mail.push([share.address, /no longer valid/]);
  }

  /** Moves what the account has paid or received, and the ticked orders of guests. */
  moveShares(old, address, ticked) {
    for (const order of this.orders) {
      const { share, received } = order;
      const hasPaid = this.listIds(old).includes(share.payer) || ticked.includes(order);
      const isGift = Boolean(share.giver) || /^(account|member)/.test(share.payer);
      const moved = [(hasPaid || isGift) && share, hasPaid && share.giver, received];
      for (const each of moved) if (each && each.address === old) this.readdress(each, address);
    }
  }

  readdress(share, address) {
    Object.assign(share, { address, link: {} });
  }

  /** The account's ids, and the guests who have bought for nobody else. */
  listErasedIds(address) {
    const ids = this.listIds(address);
    const isOwn = share =>
      share.payer.startsWith("guest") ? this.findPayer(share).address === address : ids.includes(share.payer);
    const guests = this.shares.map(share => share.buyer).filter(id => id.startsWith("guest"));
    return [...ids, ...guests.filter(id => this.shares.every(share => share.buyer !== id || isOwn(share)))];
  }
}
