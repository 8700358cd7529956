import { useEffect, useState } from "preact/hooks";
import { Loading } from "../shell/Frame";
import { routeUrl } from "../shell/route";

/** A resource that was just created may not have loaded yet, so it is shown as loading for this long. */
const timeout = 3000;

interface Props {
  /** The route and title of the parent list. */
  backLink: [string, string];
  /** The not-found message. */
  text: string;
}

/** The placeholder for a resource that does not exist. */
export function NotFound({ backLink: [list, title], text }: Props) {
  const [late, setLate] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setLate(true), timeout);
    return () => clearTimeout(timer);
  }, []);
  if (!late) return <Loading title={title} />;
  return (
    <div class="empty">
      <h1>{text}</h1>
      <p>
        <a class="link" href={routeUrl(...list.split("/"))}>
          {title}
        </a>
      </p>
    </div>
  );
}
