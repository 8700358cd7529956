package store

import (
	"crypto/sha256"
	"fmt"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
)

// A mail provider can accept a message and bounce it later, so an agent's address counts only once it has been used. Until then,
// the links in its emails carry a proof. A proof grants no access: it only ends the report of an unproved address.

// AddressProofParameter is the query parameter of a link that holds the proof.
const AddressProofParameter = "address_proof"

// HasUnprovedAddress reports whether the agent has an email address that they have never been seen to use.
func (s *State) HasUnprovedAddress(agent *Agent) bool {
	credential, _ := s.Credentials.Get(agent.Handle)
	return agent.Email != "" && !credential.IsAddressProved && s.Has(feature.ProvedAddresses)
}

// AddressProofOf returns the proof for the agent's current address.
func (s *State) AddressProofOf(agent *Agent) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %d %d %s", s.ClusterID, agent.Handle, agent.CreatedMs, agent.Email))
	return fmt.Sprintf("%d-%x", agent.Handle, sum[:8])
}

// AgentByAddressProof returns the agent whose current address a proof belongs to.
func (s *State) AgentByAddressProof(proof string) (agent Agent, found bool) {
	digits, _, _ := strings.Cut(proof, "-")
	handle, err := strconv.ParseUint(digits, 10, 32)
	if err != nil {
		return agent, false
	}
	agent, found = s.Agents.GetUnlessRemoved(AgentHandle(handle))
	return agent, found && proof == s.AddressProofOf(&agent)
}
