import type { ComponentChildren } from "preact";
import type { CallName, Given } from "../../client/rondo";
import { act } from "../data/acts";
import { forget } from "../data/draft";
import { Icon } from "./Icon";
import { Menu } from "./Menu";

interface Props<N extends CallName> {
  name: string;
  /** The confirmation text, which explains the consequences. */
  question: string;
  call: N;
  given: Given<N>;
  done: string;
  /** The resource's path under /v1. */
  subject: string;
  /** The route to open after deleting. */
  then: string;
  /** Details and options, shown between the question and the button. */
  children?: ComponentChildren;
}

/** A delete button with a confirmation. */
export function Remove<N extends CallName>({ name, question, call, given, done, subject, then, children }: Props<N>) {
  const remove = async (close: () => void) => {
    close();
    if (!(await act(call, given, { done }))) return;
    forget(subject);
    location.hash = then;
  };
  return (
    <Menu name={name} button={name}>
      {(close) => (
        <>
          <p>{question}</p>
          {children}
          <button type="button" onClick={() => void remove(close)}>
            <Icon name="close" />
            {name}
          </button>
        </>
      )}
    </Menu>
  );
}
