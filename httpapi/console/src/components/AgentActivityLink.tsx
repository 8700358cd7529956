import { agentName } from "../data/directory";
import { routeUrl } from "../shell/route";
import { findScreen } from "../shell/screens";

/** An agent's name, linked to their activity if the user may view it. */
export function AgentActivityLink({ id }: { id: string }) {
  const name = <bdi>{agentName(id)}</bdi>;
  return findScreen("person") ? <a href={routeUrl("person", id)}>{name}</a> : name;
}
