// All waiting rooms with their state and queue length, and the form for a new one.

import type { JSX } from "preact";
import { WaitingRoomStatus_State as State, type WaitingRoom } from "../../../../api/earlybird/v1/waiting_rooms_pb.js";
import { api } from "../../api/client";
import { PAGE } from "../../api/queries";
import { useList, useRead } from "../../api/reads";
import { count } from "../../text/format";
import { Item, LoadedList } from "../../ui/list";
import { Badge, Page } from "../../ui/page";
import { countWaiting } from "./forecast";
import { NewRoom } from "./room-form";
import { nameRoom, nameState, words } from "./words";

const REFRESH_MS = 3_000;
/** Reading the status of a room loads it, so only the first rooms are read. */
const COUNTED_MAX = 50;

/** A room whose owner does not answer is listed without figures. */
function RoomRow({ room, isCounted }: { room: WaitingRoom; isCounted: boolean }): JSX.Element {
  const polling = { refetchInterval: REFRESH_MS, enabled: isCounted };
  const { data, error } = useRead(api.waitingRooms.getWaitingRoomStatus, { name: room.name }, polling);
  const status = error ? undefined : data;
  const tone = status?.state === State.ADMITTING ? "good" : status?.state === State.PAUSED ? "amber" : undefined;
  const facts = status ? [words.countDates(status.dates.length), words.countWaiting(count(countWaiting(status)))] : [];
  return (
    <Item href={`#/${room.name}`} title={nameRoom(room)} facts={facts}>
      {status && <Badge tone={tone}>{nameState(status.state)}</Badge>}
    </Item>
  );
}

export function RoomList(): JSX.Element {
  const query = useList(api.waitingRooms.listWaitingRooms, { pageSize: PAGE }, "waitingRooms", {
    refetchInterval: REFRESH_MS,
  });
  return (
    <Page title={words.waitingRooms} tools={<NewRoom />}>
      <LoadedList query={query} empty={words.noRooms}>
        {(room, index) => <RoomRow key={room.name} room={room} isCounted={index < COUNTED_MAX} />}
      </LoadedList>
    </Page>
  );
}
