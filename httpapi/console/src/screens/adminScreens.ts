// These screens are rarely opened and share much code. Loading them as one file saves requests at every start.
export { AgentActivity } from "./agentActivity/AgentActivity";
export { GroupSettings } from "./agents/GroupSettings";
export { Cluster } from "./cluster/Cluster";
export { ConnectChannel } from "./connect/ConnectChannel";
export { Connections } from "./connections/Connections";
export { Inboxes } from "./inboxes/Inboxes";
export { OnboardingScreen } from "./onboarding/OnboardingScreen";
export { Schedules } from "./schedules/Schedules";
export { TeamSettings } from "./teams/TeamSettings";
