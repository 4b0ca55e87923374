// Pairings, tables and logs in IndexedDB, each by performance.

import { openDB, type DBSchema, type IDBPDatabase } from "idb";
import { createUuid } from "../element/api";
import type { Entry, Pairing } from "./records";
import type { Table } from "./table";

interface Schema extends DBSchema {
  pairings: { key: string; value: Pairing };
  tables: { key: string; value: Table };
  log: { key: number; value: Entry; indexes: { performance: string } };
  settings: { key: "performance"; value: string };
}

export type Database = IDBPDatabase<Schema>;

export const openDatabase = (): Promise<Database> =>
  openDB<Schema>("earlybird-scanner", 1, {
    upgrade(database) {
      database.createObjectStore("pairings", { keyPath: "performance" });
      database.createObjectStore("tables");
      database.createObjectStore("log", { keyPath: "key", autoIncrement: true }).createIndex("performance", "performance");
      database.createObjectStore("settings");
    },
  });

/** Makes a performance the current one. Its log stays. Its table has the zones of the old scanner, so a new token drops it. */
export async function savePairing(database: Database, performance: string, token: string): Promise<void> {
  const change = database.transaction(["pairings", "tables", "settings"], "readwrite", { durability: "strict" });
  const isNew = (await change.objectStore("pairings").get(performance))?.token !== token;
  await Promise.all([
    isNew && change.objectStore("pairings").put({ performance, token, id: createUuid() }),
    isNew && change.objectStore("tables").delete(performance),
    change.objectStore("settings").put(performance, "performance"),
    change.done,
  ]);
}

/** Adds or replaces entries, and returns when they are on disk. */
export async function saveEntries(database: Database, entries: Entry[]): Promise<void> {
  const change = database.transaction("log", "readwrite", { durability: "strict" });
  await Promise.all([...entries.map(async entry => (entry.key = await change.store.put(entry))), change.done]);
}

export async function forgetPerformance(database: Database, performance: string): Promise<void> {
  const change = database.transaction(["pairings", "tables", "log"], "readwrite");
  const keys = await change.objectStore("log").index("performance").getAllKeys(performance);
  await Promise.all([
    ...keys.map(key => change.objectStore("log").delete(key)),
    change.objectStore("pairings").delete(performance),
    change.objectStore("tables").delete(performance),
    change.done,
  ]);
}
