package server

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func TestOnlyAStagingCopyLosesThePublicURL(t *testing.T) {
	hosts := []string{"10.0.0.7", "10.0.0.8"}
	hardened := store.NodeSettings{AdminHosts: "off", WebhookHosts: hosts}
	for name, c := range map[string]struct {
		recorded     store.NodeSettings
		webhookHosts []string
		isStaging    bool
	}{
		"hardened production":               {hardened, []string{"10.0.0.8", "10.0.0.7"}, false},
		"hardened production without hosts": {store.NodeSettings{AdminHosts: "off"}, nil, false},
		"copy":                              {store.NodeSettings{WebhookHosts: hosts}, hosts, true},
		"copy of a hardened production":     {hardened, []string{}, true},
		"copy with its own hosts":           {hardened, []string{"10.9.0.7"}, true},
		"copy of one without hosts":         {store.NodeSettings{AdminHosts: "off"}, []string{}, true},
	} {
		config, s := Defaults(), store.NewState()
		config.DataDir, config.AdminHosts, config.WebhookHosts = t.TempDir(), "off", c.webhookHosts
		s.Settings.Egress.Leader, s.Settings.Public.URL, s.Site = c.recorded, "https://rondo.example", &store.PublicSite{}
		AdaptRestoredState(config, s)
		if got := s.Settings.Public.AfterResume; got == "" != c.isStaging {
			t.Errorf("%s: the public URL is %q", name, got)
		}
		if s.Site == nil != c.isStaging {
			t.Errorf("%s: the certificates are %v", name, s.Site)
		}
	}
}
