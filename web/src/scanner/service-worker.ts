// Serves the page from a cache, so that a reload needs no network. Each load refreshes the cache for the next one.

/** The DOM library of TypeScript lacks the types of service workers. */
interface WorkerEvent extends Event {
  request: Request;
  waitUntil(work: Promise<unknown>): void;
  respondWith(response: Promise<Response>): void;
}

const worker = self as unknown as {
  addEventListener(type: string, listener: (event: WorkerEvent) => void): void;
  skipWaiting(): Promise<void>;
};

const CACHE = "earlybird-scanner";
const FILES = ["./", "scanner.js", "scanner.css"].map(name => new URL(name, location.href).href);

/** Stores all files or none, so that they are of one release. */
const refresh = async (): Promise<void> => (await caches.open(CACHE)).addAll(FILES.map(url => new Request(url, { cache: "no-cache" })));

worker.addEventListener("install", event => event.waitUntil(refresh().then(() => worker.skipWaiting())));

worker.addEventListener("fetch", event => {
  const url = event.request.url.replace(/(index\.html)?([?#].*)?$/, "");
  if (!FILES.includes(url)) return;
  event.respondWith(caches.match(url, { cacheName: CACHE, ignoreVary: true }).then(cached => cached ?? fetch(event.request)));
  if (url === FILES[0]) event.waitUntil(refresh().catch(() => {}));
});
