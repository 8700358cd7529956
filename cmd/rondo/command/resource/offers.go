package resource

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

const (
	offerHelp = `List offers, and accept or decline them for an agent. A team offers conversations
instead of assigning them if its --offer-seconds is set. An agent who declines an
offer or lets it expire is not offered the conversation again until the other
agents have been.

"list" shows open offers. "show" also works for a day after an offer has ended.`
	offerExamples = `  rondo team set sales --offer-seconds 30
  rondo offer list --agent mallory
  rondo offer accept 42
  rondo offer decline 42 --reason phone`
)

var offerActions = []action{
	{use: "accept OFFER", short: "Accept an offer", args: []string{"offers"}, route: "POST /v1/offers/{0}/accept", show: showAction},
	{use: "decline OFFER", short: "Decline an offer, passing the conversation to the next agent", args: []string{"offers"}, route: "POST /v1/offers/{0}/decline", fields: []catalog.Field{reasonField}, show: showAction},
}

// fetchOffers fetches the agent's open offers with their contact and inbox.
func (w *watcher) fetchOffers(ctx context.Context) ([]cli.Doc, error) {
	list, err := getDoc(ctx, w.client, "/v1/offers?agent="+url.QueryEscape(w.agent))
	docs := listItems(list)
	for _, d := range docs {
		conversation, err := getDoc(ctx, w.client, "/v1/conversations/"+url.PathEscape(cli.FormatValue(d["conversation"])))
		if err != nil && !isNotFound(err) {
			return docs, err
		}
		d["contact"], d["inbox"] = conversation["contact"], conversation["inbox"]
	}
	return docs, err
}

func isNotFound(err error) bool {
	var problem *client.Problem
	return errors.As(err, &problem) && problem.Status == http.StatusNotFound
}

// describeOffer describes an offer in one line.
func describeOffer(d cli.Doc) string {
	return fmt.Sprintf("is offered %s from %s, %s s left: rondo offer accept %s", cli.FormatValue(d["conversation"]), cli.FormatValue(d["customer"]),
		cli.FormatValue(d["seconds_left"]), resourceID(d))
}
