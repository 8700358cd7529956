package rehearse

import (
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// A leadSender delivers leads to a connector through the Service. It never retries, and opens a new connection for each lead.
type leadSender struct {
	path   string // with the connector's secret
	url    string
	client *http.Client
}

// connectLeads creates a connector whose secret needs the encryption key.
func (w workstation) connectLeads() leadSender {
	out := w.runScript(`on rondo-0 team create sales --name Sales; on rondo-0 inbox create leads --name Leads --team sales
		on rondo-0 connector create generic --id shop --inbox leads --setting 'mapping={"where": {"id": "/id", "email": "/email"}}'`)
	path := regexp.MustCompile(`/v1/connectors/shop/deliveries\S*`).FindString(out)
	if path == "" {
		w.t.Fatalf("the connector has no URL:\n%s", out)
	}
	return w.newLeadSender(path)
}

func (w workstation) newLeadSender(path string, certificates ...tls.Certificate) leadSender {
	address := w.runScript("kubectl get service rondo --output 'jsonpath={.spec.clusterIP}'")
	transport := &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true, Certificates: certificates}}
	return leadSender{path, "https://" + address + ":4600" + path, &http.Client{Timeout: time.Minute, Transport: transport}}
}

func (w workstation) withClientCertificate(s leadSender) leadSender {
	data, err := issueCertificate(filepath.Join(w.dir, "issuer"), certificateSpec{CommonName: "shop", Usages: []string{"client auth"}})
	if err != nil {
		w.t.Fatal(err)
	}
	certificate, err := tls.X509KeyPair(data["tls.crt"], data["tls.key"])
	if err != nil {
		w.t.Fatal(err)
	}
	return w.newLeadSender(s.path, certificate)
}

func (s leadSender) send(id string) error {
	lead := fmt.Sprintf(`{"id": %q, "email": "%[1]s@customer.example"}`, id)
	response, err := s.client.Post(s.url, "application/json", strings.NewReader(lead))
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if response.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("%s: %s", response.Status, body)
	}
	return err
}

// restartUnderLeads runs a script that restarts every pod. No lead may be rejected or lost, and no pod may log an error.
func (w workstation) restartUnderLeads(leads leadSender, restart string) {
	const pods = "for pod in rondo-0 rondo-1 rondo-2; do "
	stop, failures := make(chan struct{}), make(chan []error, 1)
	sent := 0
	go func() {
		var failed []error
		for {
			select {
			case <-stop:
				failures <- failed
				return
			case <-time.After(100 * time.Millisecond):
			}
			sent++
			if err := leads.send(fmt.Sprint("lead-", sent)); err != nil {
				failed = append(failed, err)
			}
		}
	}()
	logs := w.runScript(pods+"kubectl logs --follow --tail=1 $pod & done\n"+restart+"wait\n"+pods+"kubectl logs $pod; done", "stopped")
	close(stop)
	if failed := <-failures; len(failed) > 0 || sent < 50 {
		w.t.Errorf("%d of %d leads failed, want 0 of at least 50: %v", len(failed), sent, failed)
	}
	stored := w.runScript("on rondo-0 conversation list --inbox leads --all --output json")
	if count := len(regexp.MustCompile(`"inbox": ?"leads"`).FindAllString(stored, -1)); count != sent {
		w.t.Errorf("%d of %d leads are stored", count, sent)
	}
	if lines := regexp.MustCompile(`.*\[ERROR\].*`).FindAllString(logs, -1); lines != nil {
		w.t.Errorf("an ordinary restart logged errors:\n%s", strings.Join(lines, "\n"))
	}
	w.t.Logf("%d leads during the restart", sent)
}
