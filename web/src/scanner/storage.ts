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

/** Stores the dates of a link, and makes the first the current one. Logs stay. A table has the zones of the old scanner, so a new token drops it. */
export async function savePairings(database: Database, dates: Pick<Pairing, "performance" | "token">[]): Promise<void> {
  const change = database.transaction(["pairings", "tables", "settings"], "readwrite", { durability: "strict" });
  const group = createUuid();
  await Promise.all([
    ...dates.map(async date => {
      const known = await change.objectStore("pairings").get(date.performance);
      const isNew = known?.token !== date.token;
      await change.objectStore("pairings").put({ ...(known && !isNew ? known : { ...date, id: createUuid() }), group });
      if (isNew) await change.objectStore("tables").delete(date.performance);
    }),
    change.objectStore("settings").put(dates[0].performance, "performance"),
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
