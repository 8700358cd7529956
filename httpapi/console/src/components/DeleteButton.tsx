import type { ComponentChildren } from "preact";
import type { CallName, Given } from "../../client/rondo";
import { runAction } from "../data/actions";
import { discardDraft } from "../data/draft";
import { prepareRedirect } from "../shell/route";
import { Icon } from "./Icon";
import { Menu } from "./Menu";

interface Props<N extends CallName> {
  name: string;
  /** The confirmation text, which explains the consequences. */
  question: string;
  operation: N;
  args: Given<N>;
  successMessage: string;
  /** The resource's path under /v1. */
  subject: string;
  /** The route to open after deleting. */
  redirectTo: string;
  /** Details and options, shown between the question and the button. */
  children?: ComponentChildren;
}

/** A delete button with a confirmation. */
export function DeleteButton<N extends CallName>({
  name,
  question,
  operation,
  args,
  successMessage,
  subject,
  redirectTo,
  children,
}: Props<N>) {
  const remove = async (close: () => void) => {
    close();
    const id = subject.slice(subject.indexOf("/") + 1);
    const redirect = prepareRedirect(id, redirectTo);
    if (!(await runAction(operation, args, { successMessage }))) return;
    discardDraft(subject);
    redirect();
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
