package credentials

import "testing"

func TestLocalNodeFromConfig(t *testing.T) {
	for _, test := range []struct{ name, config, server, authority, key string }{
		{"plain", "data_dir = \"/d\"\n[http]\nlisten = \"10.0.0.1:4600\"\n", "http://10.0.0.1:4600", "", "/d/owner.key"},
		{"encrypted", "data_dir = \"/d\"\n[http]\nlisten = \"10.0.0.1:4600\"\ntls_cert = \"/n.crt\"\n[cluster]\ntls_ca = \"/ca.crt\"\n", "https://10.0.0.1:4600", "/ca.crt", "/d/owner.key"},
		{"on all addresses", "data_dir = \"/d\"\n[http]\nlisten = \"0.0.0.0:4600\"\n", "http://127.0.0.1:4600", "", "/d/owner.key"},
		{"on all addresses by a name", "data_dir = \"/d\"\n[http]\nlisten = \":4600\"\nadvertise = \"n1:4600\"\n", "http://n1:4600", "", "/d/owner.key"},
		{"not finished", "data_dir = \"/d\"\n", "", "", ""},
		{"broken", "data_dir = \n", "", "", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			var got LocalNode
			if n := localNodeFromConfig([]byte(test.config)); n != nil {
				got = *n
			}
			if want := (LocalNode{test.server, test.authority, test.key, false}); got != want {
				t.Errorf("%+v, want %+v", got, want)
			}
		})
	}
}

func TestLocalNodeFromEnv(t *testing.T) {
	env := map[string]string{"RONDO_DATA_DIR": "/data"}
	getenv := func(name string) string { return env[name] }
	if n := localNodeFromEnv(getenv); n != nil {
		t.Errorf("without a listen address: %+v", n)
	}
	env["RONDO_HTTP_LISTEN"], env["RONDO_HTTP_TLS_CERT"], env["RONDO_CLUSTER_TLS_CA"] = "0.0.0.0:4600", "/n.crt", "/ca.crt"
	if n := localNodeFromEnv(getenv); n == nil || *n != (LocalNode{"https://127.0.0.1:4600", "/ca.crt", "/data/owner.key", false}) {
		t.Errorf("in a container: %+v", n)
	}
}
