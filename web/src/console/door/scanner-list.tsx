// The scanners of a date with their last contact. Revoking one is final, so it is confirmed first.

import type { JSX } from "preact";
import type { Scanner } from "../../../api/earlybird/v1/check_ins_pb.js";
import { toMs } from "../../time";
import { caller } from "../api/caller";
import { api } from "../api/client";
import { clock, count, joinFacts } from "../text/format";
import { language } from "../text/language";
import { Action } from "../ui/action";
import type { Door } from "./door";
import { listOtherDates } from "./other-dates";
import { doorWords as text } from "./words";

/** A scanner calls every two seconds. */
const ONLINE_MS = 10_000;
const relative = new Intl.RelativeTimeFormat(language);

const isActive = ({ revoked, expireTime }: Scanner, nowMs: number): boolean => !revoked && toMs(expireTime) > nowMs;

/** `nowMs` is the server's time, since the clock of this device may be wrong. */
export function ScannerList({ door, nowMs }: { door: Door; nowMs: number }): JSX.Element {
  const scanners = door.scanners.toSorted((a, b) => Number(isActive(b, nowMs)) - Number(isActive(a, nowMs)));
  if (!scanners.length) return <p class="hint">{caller.isAdmin ? text.noScanners : text.askForScanner}</p>;
  return (
    <ul class="rows">
      {scanners.map(scanner => {
        const { number, displayName, zones, onlineOnly, scans, expireTime } = scanner;
        const [contact, color] = nameContact(scanner, nowMs);
        const until = isActive(scanner, nowMs) && text.until(clock(expireTime, door.timeZone));
        const facts = [
          zones.join(", ") || text.allBlocks,
          onlineOnly && text.onlineOnly,
          text.countScans(count(scans)),
          until,
        ];
        return (
          <li key={number}>
            <p>
              <b>{displayName}</b>{" "}
              <span class="dot" style={{ "--color": `var(--${color})` }}>
                {contact}
              </span>{" "}
              <span>{joinFacts(facts)}</span>
            </p>
            {isActive(scanner, nowMs) && caller.isAdmin && <Revoke door={door} scanner={scanner} />}
          </li>
        );
      })}
    </ul>
  );
}

function Revoke({ door, scanner: { number, displayName } }: { door: Door; scanner: Scanner }): JSX.Element {
  const revoke = (): Promise<Scanner> =>
    api.checkIns.revokeScanner({ performance: door.performance.name, scanner: number });
  /** A pairing for several dates has a scanner of the same name on each. */
  async function revokeOnAllDates(): Promise<void> {
    for (const { name: performance } of await listOtherDates(door.performance)) {
      const { scanners } = await api.checkIns.getDoorStatus({ performance });
      for (const each of scanners.filter(each => each.displayName === displayName))
        await api.checkIns.revokeScanner({ performance, scanner: each.number });
    }
    await revoke();
  }
  const ask = (): JSX.Element => (
    <>
      <p>{text.askRevoke(displayName)}</p>
      <Action label={text.revokeEverywhere} kind="danger" run={revokeOnAllDates} />
    </>
  );
  return (
    <Action
      label={text.revoke}
      ariaLabel={`${text.revoke}: ${displayName}`}
      kind="danger"
      confirm={ask}
      confirmLabel={text.revokeNow}
      run={revoke}
    />
  );
}

function nameContact(scanner: Scanner, nowMs: number): [name: string, color: string] {
  if (!isActive(scanner, nowMs)) return [scanner.revoked ? text.revoked : text.expired, "taken"];
  if (!scanner.contactTime) return [text.noContact, "free"];
  const silentMs = nowMs - toMs(scanner.contactTime);
  return silentMs < ONLINE_MS ? [text.online, "good"] : [text.lastContact(formatAge(silentMs)), "amber"];
}

function formatAge(ms: number): string {
  const [unit, unitMs]: [Intl.RelativeTimeFormatUnit, number] =
    ms < 60_000 ? ["second", 1_000] : ms < 3_600_000 ? ["minute", 60_000] : ["hour", 3_600_000];
  return relative.format(-Math.floor(ms / unitMs), unit);
}
