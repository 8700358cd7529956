import { AgentSearch } from "../../components/AgentSearch";
import { Icon } from "../../components/Icon";
import { Menu } from "../../components/Menu";
import { agentName } from "../../data/directory";
import { t } from "../../texts";

/** Filters a list by assignee. */
export function AssigneeFilter({ agent, onSelect }: { agent: string; onSelect: (agent: string) => void }) {
  return (
    <p class="row by-assignee">
      <Menu
        class="button plain"
        name={t.timeline.assignedTo}
        button={
          <>
            {t.timeline.assignedTo} <b>{agentName(agent)}</b>
            <Icon name="down" />
          </>
        }
      >
        {(close) => (
          <AgentSearch
            except={agent}
            onSelect={(item) => {
              close();
              onSelect(item);
            }}
          />
        )}
      </Menu>
      {agent && (
        <button type="button" class="button plain icon-only" aria-label={t.inbox.clearAssignee} onClick={() => onSelect("")}>
          <Icon name="close" />
        </button>
      )}
    </p>
  );
}
