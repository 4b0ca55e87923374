// A form outlasts its tab, so its page says when it begins with entries from an earlier visit.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Button } from "../ui/button";
import type { Draft } from "../ui/form";
import { words } from "./words";

export function Unsaved({ form }: { form: Draft }): JSX.Element | null {
  const [isRestored, setRestored] = useState(form.isChanged);
  if (isRestored && !form.isChanged) setRestored(false);
  return isRestored ? (
    <div class="acts">
      <p>{words.unsaved}</p>
      <Button kind="quiet" onPress={form.reset}>
        {words.discard}
      </Button>
    </div>
  ) : null;
}
