// Predicts who can open and change each order, and who gets which mail. It knows nothing of the node's tables.

export class PeopleModel {
  /** By address: `{ id, former, isMember }`. */
  accounts = new Map();
  /** Each is `{ guest, address, links }`. A browser that is signed in has an address. */
  browsers = [];
  /** Each has a `name`, its payer's `share` and perhaps a `received` one. A share is `{ buyer, payer, address, link }`. */
  orders = [];
  /** Pairs of an address and a subject that have not arrived yet, some with the link that they must have. */
  mail = [];
  lastId = 0;

  drawId(kind) {
    return `${kind} ${++this.lastId}`;
  }

  clear(browser) {
    return Object.assign(browser, { guest: this.drawId("guest"), address: null, links: new Set() });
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

  hasPaid(browser, share) {
    return [browser.guest, ...this.listIds(browser.address)].includes(share.payer);
  }

  lists(browser, share) {
    return Boolean(share && !share.isVoid) && (this.hasPaid(browser, share) || (share.address !== null && share.address === browser.address));
  }

  opens(browser, share) {
    return this.lists(browser, share) || (Boolean(share && !share.isVoid) && browser.links.has(share.link));
  }

  refunds(browser, share) {
    return share.payer.startsWith("guest") ? this.opens(browser, share) : this.hasPaid(browser, share);
  }

  /** The order's address, and that of the account that paid. */
  listMoneyAddresses(share) {
    return [...new Set([share.address, ...[...this.accounts.keys()].filter(address => this.listIds(address).includes(share.payer))])];
  }

  expectConfirmation(share) {
    const [own, account] = this.listMoneyAddresses(share);
    this.mail.push([own, /^Your booking/, share.link]);
    if (account && !share.hasCopy) this.mail.push([account, /^Your booking/]);
    share.hasCopy ||= Boolean(account);
  }

  expectRefund(share) {
    for (const address of this.listMoneyAddresses(share)) this.mail.push([address, /^Refund for/]);
  }

  readdress(share, address) {
    Object.assign(share, { address, link: {} });
  }

  /** The account's ids, and the guests who have bought for nobody else. */
  listErasedIds(address) {
    const ids = this.listIds(address);
    const isOwn = share => (share.payer.startsWith("guest") ? share.address === address : ids.includes(share.payer));
    const guests = this.shares.map(share => share.buyer).filter(id => id.startsWith("guest"));
    return [...ids, ...guests.filter(id => this.shares.every(share => share.buyer !== id || isOwn(share)))];
  }
}
