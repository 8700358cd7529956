import { agentName } from "../data/directory";
import { routeUrl } from "../shell/route";
import { findScreen } from "../shell/screens";

/** An agent's name as a link to their page. */
export function AgentLink({ id }: { id: string }) {
  const name = <b>{agentName(id)}</b>;
  return findScreen("people") ? <a href={routeUrl("people", id)}>{name}</a> : name;
}
