import type { ComponentType } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { StoryMoment } from "../../../client/rondo";

/** Describing a condition takes the code of the Rules screen, which is loaded on demand. */
export function LazyMissedRules(props: { entry: StoryMoment }) {
  const [loaded, setLoaded] = useState<{ MissedRules: ComponentType<typeof props> }>();
  useEffect(() => void import("../rules/Rules").then(setLoaded, () => undefined), []);
  return loaded ? <loaded.MissedRules {...props} /> : null;
}
