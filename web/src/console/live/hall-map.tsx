// The live map of a hall. It is the left half of a `<div class="hall-page">`, whose right half is a `<div class="hall-side">`.

import "./hall-map.css";
import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { drawChosen } from "../../element/marks";
import type { Hall } from "../../hall/types";
import { SeatMap } from "../../map/seat-map";
import type { Pen } from "../../map/sheet";
import { THEMES } from "../../tokens";
import { Button } from "../ui/button";
import { Alert } from "../ui/notices";
import type { LiveSale } from "./live-sale";
import type { Look } from "./looks";
import { useScheme } from "./scheme";
import { text } from "./words";

interface Props {
  live: LiveSale;
  /** From `looks.ts`. It may be a new object in each render. */
  look: Look;
  selected: Iterable<number>;
  /** The map moves to this seat when it changes. */
  shownSeat?: number;
  /** A press on a standing area names its first place. */
  onPress: (seat: number) => void;
  /** Controls above the map. */
  children?: ComponentChildren;
}

function drawRings(pen: Pen, map: SeatMap, hall: Hall, seats: Iterable<number>): void {
  for (const seat of seats) {
    if (seat >= hall.seated) continue;
    const context = pen();
    context.strokeStyle = map.skin.ink;
    context.lineWidth = 2.5;
    context.beginPath();
    context.arc(...map.locate(seat), Math.max(12, hall.pitch * map.view.scale * 0.62), 0, 2 * Math.PI);
    context.stroke();
  }
}

export function HallMap(props: Props): JSX.Element {
  const { live, look, shownSeat, children } = props;
  const { sale } = live;
  const scheme = useScheme();
  const host = useRef<HTMLDivElement>(null);
  const map = useRef<SeatMap | null>(null);
  const styles = useMemo(() => new Uint8Array(sale.hall.count), [sale]);
  const [isOffline, setOffline] = useState(false);
  const latest = useRef({ ...props, scheme });
  latest.current = { ...props, scheme };

  /** Returns the seats whose style has changed. */
  function restyle(seats: Iterable<number>): number[] {
    const changed: number[] = [];
    for (const seat of seats) {
      const style = latest.current.look.styleOf(live, seat);
      if (style !== styles[seat]) changed.push(seat);
      styles[seat] = style;
    }
    return changed;
  }

  useLayoutEffect(() => {
    if (!host.current) return;
    const { hall, freeOfBlock } = sale;
    const created: SeatMap = new SeatMap(host.current, {
      hall,
      looks: styles,
      skin: look.createSkin(sale, scheme),
      inset: [12, 24, 24, 24],
      labels: { freeOfBlock },
      drawOver: (pen, shown) => {
        const { look, selected, scheme } = latest.current;
        if (look.mark === "tick") drawChosen(pen, shown, hall, THEMES[scheme], selected);
        else drawRings(pen, shown, hall, selected);
        return false;
      },
      on: {
        press: seat => latest.current.onPress(seat),
        openBlock: block => created.showBlock(block),
        point: () => {},
        move: () => {},
      },
    });
    map.current = created;
    const stop = live.watch(seats => {
      setOffline(live.isOffline);
      // New prices may need further colours.
      if (!seats) created.skin = latest.current.look.createSkin(sale, latest.current.scheme);
      restyle(seats ?? styles.keys());
      created.update(seats);
    });
    return () => {
      stop();
      created.close();
    };
  }, [live]);
  useLayoutEffect(() => {
    if (map.current) map.current.skin = look.createSkin(sale, scheme);
  }, [look.createSkin, scheme]);
  useLayoutEffect(() => map.current?.update(restyle(styles.keys())));
  useLayoutEffect(() => {
    if (shownSeat !== undefined) map.current?.showSeat(shownSeat);
  }, [shownSeat]);

  return (
    <div class="hall-map">
      <div class="hall-tools">
        {children}
        {isOffline && <Alert>{text.offline}</Alert>}
        <Button kind="quiet" onPress={() => map.current?.showHall()}>
          {text.wholeHall}
        </Button>
      </div>
      <div class="hall" ref={host} />
    </div>
  );
}
