// Sound and vibration, for staff who look at the visitor instead of the screen.

/** Tones as pitch in Hz and length in ms. A pause of `GAP_MS` follows each. */
const TONES = {
  pass: [[1320, 110]],
  warn: [[520, 130], [520, 130]],
  refuse: [[200, 520]],
};
const GAP_MS = 70;

export type Signal = keyof typeof TONES;

let audio: AudioContext | undefined;

/** Browsers allow sound only after a touch or a key, or while the camera is on. */
export function enableSound(): void {
  audio ??= new AudioContext();
  if (audio.state !== "running") audio.resume().catch(() => {});
}

export function giveSignal(signal: Signal, withSound: boolean): void {
  if (navigator.userActivation?.hasBeenActive !== false) navigator.vibrate?.(TONES[signal].flatMap(([, lengthMs]) => [lengthMs, GAP_MS]));
  // A suspended context would play all tones at once when it resumes.
  if (!withSound || audio?.state !== "running") return;
  const volume = new GainNode(audio, { gain: 0.25 });
  volume.connect(audio.destination);
  let start = audio.currentTime;
  for (const [frequency, lengthMs] of TONES[signal]) {
    const tone = new OscillatorNode(audio, { frequency, type: "square" });
    tone.connect(volume);
    tone.start(start);
    tone.stop(start + lengthMs / 1000);
    start += (lengthMs + GAP_MS) / 1000;
  }
}
