// A list of scans, the latest first: all, the conflicts, or those of one seat. The last passage of a ticket can be undone.

import { keepPreviousData } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { type RecordedScan, Scan_Direction } from "../../../api/earlybird/v1/check_ins_pb.js";
import { api } from "../api/client";
import { useRead } from "../api/reads";
import { clock, joinFacts } from "../text/format";
import { Action } from "../ui/action";
import { Button } from "../ui/button";
import { Loaded } from "../ui/loaded";
import { type Door, REFRESH_MS } from "./door";
import { explainScan, hasPassed, hasPassedOnlyOffline, nameOutcome, nameSource } from "./scan-text";
import { doorWords as text } from "./words";

const FIRST_SCANS = 10;
/** The largest page of `ListCheckIns`. */
const SCANS_MAX = 5_000;

export function ScanList({ door, ...filter }: { door: Door; conflictsOnly?: boolean; seat?: number }): JSX.Element {
  const [pageSize, setPageSize] = useState(FIRST_SCANS);
  const request = { parent: door.performance.name, pageSize, ...filter };
  const { data, error } = useRead(api.checkIns.listCheckIns, request, {
    refetchInterval: REFRESH_MS,
    placeholderData: keepPreviousData,
  });
  const root = useRef<HTMLDivElement>(null);
  const shown = useRef(data);
  // At a busy door the list moves fast, so it stands still during a question.
  if (!root.current?.querySelector(".asked")) shown.current = data;
  return (
    <div class="stack" ref={root}>
      <Loaded query={{ data: shown.current, error }}>
        {({ scans, nextPageToken }) => {
          const lastPassages = new Map(
            scans
              .filter(hasPassed)
              .reverse()
              .map(scan => [scan.seat, scan]),
          );
          if (!scans.length) return <p class="hint">{filter.conflictsOnly ? text.noConflicts : text.noScans}</p>;
          return (
            <>
              <ul class="rows">
                {scans.map(scan => (
                  <ScanRow key={scan.id} door={door} scan={scan} isLast={lastPassages.get(scan.seat) === scan} />
                ))}
              </ul>
              {nextPageToken && pageSize < SCANS_MAX && (
                <Button onPress={() => setPageSize(Math.min(SCANS_MAX, pageSize * 4))}>{text.olderScans}</Button>
              )}
            </>
          );
        }}
      </Loaded>
    </div>
  );
}

function ScanRow({ door, scan, isLast }: { door: Door; scan: RecordedScan; isLast: boolean }): JSX.Element {
  const { id: scanId, seat, conflict, undone, direction, recordTime } = scan;
  const name = seat === undefined ? "" : door.names.name(seat);
  const outcome = joinFacts([name, nameOutcome(scan)]);
  const ask = direction === Scan_Direction.EXIT ? text.askUndoExit : text.askUndoEntry;
  return (
    <li>
      <p>
        <b class={conflict ? "danger" : undefined}>
          {undone ? <s>{outcome}</s> : outcome} {undone && text.undone}
        </b>{" "}
        <span>{explainScan(scan, door)}</span>{" "}
        <span>{joinFacts([clock(recordTime, door.timeZone), nameSource(scan, door)])}</span>
      </p>
      {(isLast || hasPassedOnlyOffline(scan)) && (
        <Action
          label={text.undo}
          ariaLabel={`${text.undo}: ${outcome}`}
          confirm={isLast ? ask(name) : text.askUndoConflict}
          confirmLabel={text.undoNow}
          run={() => api.checkIns.undoCheckIn({ performance: door.performance.name, scanId })}
        />
      )}
    </li>
  );
}
