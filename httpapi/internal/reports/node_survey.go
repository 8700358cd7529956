package reports

import (
	"context"

	"github.com/rondohq/rondo/httpapi/clusterhealth"
	"github.com/rondohq/rondo/httpapi/internal/operator"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// A nodeSurvey is the result of asking every node for its status.
type nodeSurvey struct {
	atMs     int64
	nodes    []clusterhealth.Node
	statuses []rest.NodeStatus
}

const maxNodeSurveyAgeMs = 2000

func (h *Handlers) readRecentNodes(ctx context.Context, a *rest.API, nowMs int64) (*nodeSurvey, error) {
	if last := h.nodes.Load(); last != nil && last.atMs <= nowMs && nowMs < last.atMs+maxNodeSurveyAgeMs {
		return last, nil
	}
	statuses, nodes, err := operator.ReadNodeHealth(ctx, a)
	if err != nil {
		return nil, err
	}
	survey := &nodeSurvey{atMs: nowMs, nodes: nodes, statuses: statuses}
	if ctx.Err() == nil { // otherwise healthy nodes may look unreachable
		h.nodes.Store(survey)
	}
	return survey, nil
}
