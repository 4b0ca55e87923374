// A poster or a logo. The console's policy allows no image from data, so a canvas draws it.

import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { api } from "../api/client";
import { readProblem } from "../api/problem";
import { t } from "../text/language";
import { words } from "../text/words";
import { Button } from "./button";
import { FieldFrame } from "./fields";
import type { Form, NameOf } from "./form";
import { Alert } from "./notices";

/** `name` is `pictures/{picture}`. */
export function Picture({ name, label }: { name: string; label: string }): JSX.Element {
  const canvas = useRef<HTMLCanvasElement>(null);
  const { data: bitmap } = useQuery({
    queryKey: ["picture", name],
    queryFn: async () => createImageBitmap(new Blob([(await api.catalog.getPicture({ name })).content.slice()])),
    staleTime: "static",
  });
  useEffect(() => {
    if (bitmap) canvas.current?.getContext("2d")?.drawImage(bitmap, 0, 0);
  }, [bitmap]);
  return (
    <canvas
      key={name}
      class="picture"
      ref={canvas}
      width={bitmap?.width ?? 0}
      height={bitmap?.height ?? 0}
      role="img"
      aria-label={label}
    />
  );
}

interface Props<Values> {
  form: Form<Values>;
  /** Its value is the name of the picture, or empty. */
  name: NameOf<Values, string>;
  label: string;
  refusals?: string;
}

/** Uploads a picture when it is chosen. No buyer sees it until the form is saved. */
export function PictureField<Values>({ form, name, label, refusals }: Props<Values>): JSX.Element {
  const [message, setMessage] = useState("");
  const [isBusy, setBusy] = useState(false);
  const latest = useRef(form);
  latest.current = form;
  const upload = async (input: HTMLInputElement): Promise<void> => {
    const file = input.files?.[0];
    if (!file) return;
    setBusy(true);
    // The form cannot be sent without the picture.
    input.setCustomValidity(words.sending);
    try {
      const picture = await api.catalog.uploadPicture(
        { content: new Uint8Array(await file.arrayBuffer()) },
        { timeoutMs: 60_000 },
      );
      latest.current.put(name, picture.name);
      setMessage("");
    } catch (error) {
      setMessage(readProblem(error).message);
      input.value = "";
    }
    input.setCustomValidity("");
    setBusy(false);
  };
  return (
    <FieldFrame path={form.pathOf(name)} label={label} refusals={refusals} hint={isBusy ? words.sending : undefined}>
      {attributes => (
        <>
          <input type="file" accept="image/*" {...attributes} onChange={event => upload(event.currentTarget)} />
          {message && <Alert>{message}</Alert>}
          {form.text(name) && (
            <div class="acts">
              <Picture name={form.text(name)} label={t("The chosen picture", "선택한 이미지")} />
              <Button kind="quiet" onPress={() => form.put(name, "")}>
                {t("Remove the picture", "이미지 삭제")}
              </Button>
            </div>
          )}
        </>
      )}
    </FieldFrame>
  );
}
