import { useLayoutEffect, useRef } from "preact/hooks";

/** When the focused element is removed, moves the focus to the first control of its nearest remaining ancestor. */
export function useFocusRecovery<E extends HTMLElement>() {
  const box = useRef<E>(null);
  const around = useRef<Element[]>([]);
  useLayoutEffect(() => {
    if (document.activeElement !== document.body || around.current[0]?.isConnected !== false) return;
    const nearest = around.current.find((element) => element.isConnected && box.current?.contains(element));
    nearest?.querySelector<HTMLElement>("select, input, button")?.focus();
  });
  const onFocusIn = ({ target }: Event) => {
    const ancestors: Element[] = [];
    for (
      let element = target instanceof Element ? target : null;
      element && element !== box.current?.parentElement;
      element = element.parentElement
    )
      ancestors.push(element);
    around.current = ancestors;
  };
  return { box, onFocusIn };
}
