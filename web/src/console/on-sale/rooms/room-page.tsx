// One waiting room: left its figures, right the operator's actions.

import type { JSX } from "preact";
import { api } from "../../api/client";
import { useTimeZones } from "../../api/queries";
import { useRead } from "../../api/reads";
import type { PageProps } from "../../frame/route";
import { Action } from "../../ui/action";
import { Loaded } from "../../ui/loaded";
import { Status } from "../../ui/notices";
import { Page } from "../../ui/page";
import { Admission } from "./admission";
import { Cap, Draw, Settings } from "./room-actions";
import { RoomFigures } from "./room-figures";
import { changeRoom } from "./room-form";
import { nameRoom, words } from "./words";

const REFRESH_MS = 1_000;

export function RoomPage({ params }: PageProps): JSX.Element {
  const name = `waitingRooms/${params.id}`;
  // Any node answers for the settings, but only the room's owner for the status.
  const settings = useRead(api.waitingRooms.getWaitingRoom, { name }, { refetchInterval: REFRESH_MS });
  const figures = useRead(api.waitingRooms.getWaitingRoomStatus, { name }, { refetchInterval: REFRESH_MS });
  const [usualZone = ""] = useTimeZones();
  const [room, status] = [settings.data, figures.data];
  const timeZone = status?.dates[0]?.timeZone || usualZone;
  return (
    <Page
      title={room ? nameRoom(room) : words.room}
      subtitle={<a href="#/waitingRooms">{words.allRooms}</a>}
      tools={
        room && (
          <Action
            label={room.paused ? words.resume : words.pause}
            kind="main"
            review={() => !room.paused}
            run={(_, paused) => changeRoom(name, { paused }, ["paused"])}
          />
        )
      }
    >
      <Loaded query={settings}>
        {room => (
          <>
            {room.paused && <Status class="room-paused">{words.pausedNote}</Status>}
            <div class="halves room-halves">
              <div class="stack">
                <Loaded query={{ data: status, error: settings.error ? null : figures.error }}>
                  {status => <RoomFigures status={status} readAt={figures.dataUpdatedAt} timeZone={timeZone} />}
                </Loaded>
              </div>
              <div class="stack">
                {status && <Draw status={status} timeZone={timeZone} />}
                <Cap room={room} />
                {status && <Admission status={status} timeZone={timeZone} />}
                {timeZone && <Settings room={room} timeZone={timeZone} />}
              </div>
            </div>
          </>
        )}
      </Loaded>
    </Page>
  );
}
