package join

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/httpapi/auth/secret"
	"github.com/rondohq/rondo/httpapi/client"
)

const tokensPath = "/v1/cluster/join-tokens"

// tokenPattern matches a join token: a secret and the pin of the cluster's CA.
var tokenPattern = regexp.MustCompile(`^` + secret.Prefix + `[a-z2-7]{52}\.[0-9a-f]{64}$`)

const tokenHelp = `Manage the tokens with which machines join the cluster (rondo join). A join token
expires and is limited in uses. Anyone who has one can become a node and read all
data, so only admins can create them.`

// joinTokenLimits are the limits of a join token.
type joinTokenLimits struct {
	uses int
	ttl  time.Duration
}

func (t *joinTokenLimits) addTokenFlags(cmd *cobra.Command, uses int) {
	cmd.Flags().IntVar(&t.uses, "uses", uses, "number of machines that can join with the token")
	cmd.Flags().DurationVar(&t.ttl, "ttl", time.Hour, "lifetime of the join token")
}

func (t joinTokenLimits) validate() error {
	switch {
	case t.uses < 1 || t.uses > fsm.MaxJoinUses:
		return cli.UsageErrorf("--uses is %d: use 1 to %d", t.uses, fsm.MaxJoinUses)
	case t.ttl < time.Second || t.ttl > fsm.MaxJoinSeconds*time.Second:
		return cli.UsageErrorf("--ttl is %s: use 1s to %dh", t.ttl, fsm.MaxJoinSeconds/3600)
	}
	return nil
}

// A joinToken is a token as the API lists it, and for a new one also its secret.
type joinToken struct {
	ID          string   `json:"id"`
	Uses        int      `json:"uses"`
	UsedBy      []string `json:"used_by"`
	ExpiresAt   string   `json:"expires_at"`
	CAPin       string   `json:"ca_pin"`
	Token       string   `json:"token"`
	JoinCommand string   `json:"join_command"`
}

// createToken creates a join token for the node at address. The secret is generated here, so that it
// is not lost with a response.
func (t joinTokenLimits) createToken(ctx context.Context, api *client.Client, id, address string) (token joinToken, err error) {
	newSecret := secret.New()
	body := map[string]any{"id": id, "uses": t.uses, "ttl_seconds": int(t.ttl.Seconds()), "secret_sha256": secret.HexHash(newSecret)}
	if _, err := api.Do(ctx, http.MethodPost, tokensPath, body, &token); err != nil {
		return token, err
	}
	token.Token = newSecret + "." + token.CAPin
	token.JoinCommand = "sudo rondo join " + shellword.Quote(address) + " --token " + token.Token
	return token, nil
}

// TokenCommand returns `rondo join-token`. defaults are the servers to use if none is specified.
func TokenCommand(defaults []string) *cobra.Command {
	o := cli.New(defaults)
	cmd := &cobra.Command{
		Use: "join-token", Short: "Create, list and delete the tokens for rondo join", Long: tokenHelp + "\n\n" + cli.ExitHelp,
		Example: "  sudo rondo join-token create --uses 2 --ttl 30m\n  sudo rondo join-token list\n  sudo rondo join-token delete init",
	}
	o.AddFlags(cmd)
	cmd.AddCommand(createTokenCommand(o), listTokensCommand(o), revokeTokenCommand(o))
	cli.UseClientExitCodes(cmd)
	return cmd
}

func createTokenCommand(o *cli.Options) *cobra.Command {
	var t joinTokenLimits
	cmd := &cobra.Command{Use: "create [ID]", Short: "Create a join token, and print the join command", Args: cobra.MaximumNArgs(1)}
	t.addTokenFlags(cmd, 1)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := t.validate(); err != nil {
			return err
		}
		id := append(args, strings.ToLower(rand.Text()[:8]))[0]
		return o.WithClient(cmd.Context(), func(ctx context.Context, api *client.Client) error {
			address, err := fetchNodeAddress(ctx, api, "")
			if err != nil {
				return err
			}
			token, err := t.createToken(ctx, api, id, address)
			if err != nil {
				return err
			}
			raw, _ := json.Marshal(token) // it has only strings and numbers
			p := o.Printer(cmd)
			if done, err := p.PrintIfStructured(raw); done {
				return err
			}
			warnOfUnfinishedUpgrade(ctx, api, p.Err)
			fmt.Fprintf(p.Err, "Join token %s works for %s, until %s. Run this on each:\n", id, cli.FormatCount(t.uses, "machine"), token.ExpiresAt)
			return p.Text(token.JoinCommand + "\n")
		})
	}
	return cmd
}

// fetchNodeAddress returns the API address of a running node. The CLI's own server may be a load
// balancer, whose certificate a joining machine would reject.
func fetchNodeAddress(ctx context.Context, api *client.Client, preferredID string) (address string, err error) {
	var nodes struct {
		Items []struct {
			ID, HTTP  string
			Reachable bool
		}
	}
	meta, err := api.Do(ctx, http.MethodGet, "/v1/cluster/nodes", nil, &nodes)
	for _, n := range nodes.Items {
		if n.Reachable && (address == "" || n.ID == preferredID || meta.Server == "https://"+n.HTTP) {
			address = n.HTTP
		}
	}
	return address, err
}

func listTokensCommand(o *cli.Options) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List join tokens, without their secrets", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return o.WithClient(cmd.Context(), func(ctx context.Context, api *client.Client) error {
				var raw []byte
				if _, err := api.Do(ctx, http.MethodGet, tokensPath, nil, &raw); err != nil {
					return err
				}
				p := o.Printer(cmd)
				if done, err := p.PrintIfStructured(raw); done {
					return err
				}
				var list struct{ Items []joinToken }
				if err := json.Unmarshal(raw, &list); err != nil {
					return fmt.Errorf("read the response: %w", err)
				}
				var rows [][]cli.Cell
				for _, t := range list.Items {
					rows = append(rows, []cli.Cell{{Text: t.ID}, {Text: t.state(time.Now())}, {Text: strconv.Itoa(t.Uses - len(t.UsedBy))}, {Text: t.ExpiresAt}, {Text: strings.Join(t.UsedBy, ", ")}})
				}
				return p.Table([]string{"ID", "STATE", "USES LEFT", "EXPIRES", "USED BY"}, rows)
			})
		},
	}
}

func (t joinToken) state(now time.Time) string {
	if end, err := time.Parse(time.RFC3339, t.ExpiresAt); err == nil && !now.Before(end) {
		return "expired"
	}
	if len(t.UsedBy) >= t.Uses {
		return "used up"
	}
	return "valid"
}

func revokeTokenCommand(o *cli.Options) *cobra.Command {
	return &cobra.Command{
		Use: "delete ID", Short: "Delete a join token; nodes that have joined with it stay",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if strings.HasPrefix(args[0], secret.Prefix) { // a URL is logged
				return cli.UsageErrorf("give the token's id, not the token itself: rondo join-token list shows the ids")
			}
			return o.WithClient(cmd.Context(), func(ctx context.Context, api *client.Client) error {
				var raw []byte
				if _, err := api.Do(ctx, http.MethodDelete, tokensPath+"/"+url.PathEscape(args[0]), nil, &raw); err != nil {
					return err
				}
				p := o.Printer(cmd)
				if done, err := p.PrintIfStructured(raw); done {
					return err
				}
				return p.Line("join token %s is revoked", args[0])
			})
		},
	}
}
