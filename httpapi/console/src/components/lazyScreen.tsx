import type { ComponentType } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { LoadError, Loading } from "../shell/Frame";

/** Wraps a component whose code runs on first use. shell/preload.ts downloads it earlier. */
export function lazyScreen<P extends object>(title: () => string, load: () => Promise<ComponentType<P>>): ComponentType<P> {
  let Part: ComponentType<P> | undefined;
  return function Later(props: P) {
    const [state, setState] = useState<"reading" | "there" | "missing">(Part ? "there" : "reading");
    useLayoutEffect(() => {
      if (Part) return;
      load().then(
        (component) => {
          Part = component;
          setState("there");
        },
        () => setState("missing"),
      );
    }, []);
    if (Part) return <Part {...props} />;
    return state === "reading" ? <Loading title={title()} /> : <LoadError />;
  };
}
