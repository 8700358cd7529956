package rehearse

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

// scriptTimeout allows for a starved host. The tests assert states, and never durations.
const scriptTimeout = 10 * time.Minute

// shims adds testValues to each release, and defines "on POD ARGUMENTS", which runs rondo in a pod.
// It waits for deleted pods itself, because kubectl can mistake a pod's replacement for the old pod, and then
// waits forever: https://github.com/kubernetes/kubernetes/issues/135562.
const shims = `
await_deleted_pods() {
	while [ -n "$(command kubectl get pods --output 'jsonpath={.items[*].metadata.deletionTimestamp}')" ]; do sleep 1; done
}
kubectl() {
	case "$*" in
	"delete pod"*) command kubectl "$@" --wait=false && await_deleted_pods ;;
	*" cluster leave "* | *" cluster stop-now"*) command kubectl "$@" || [ $? = 137 ] ;; # the container may stop first
	*) command kubectl "$@" ;;
	esac
}
helm() { if [ "$1" = test ]; then command helm "$@"; else command helm "$@" --values test.yaml; fi; }
on() { target=$1; shift; kubectl exec "$target" -- /usr/bin/rondo "$@"; }
`

const testValues = `
imagePullPolicy: Never
shareMachines: true
resources: {requests: {cpu: 100m, memory: 128Mi}}
minReadySeconds: 0
settings: {cluster.stable_ms: 200, backup.to: [/backups], disk.reserve_mib: 0}
extraVolumes: [{name: backups, persistentVolumeClaim: {claimName: backups}}]
extraVolumeMounts: [{name: backups, mountPath: /backups}]
`

// everyValue sets the values that no procedure on the page sets.
const everyValue = `
imagePullPolicy: Always
imagePullSecrets: [{name: registry}]
certManager: {issuerRef: {name: ca}, csi: true, generation: 3, dnsNames: [rondo.example.com]}
env: [{name: RONDO_NODE_ID, value: n1}]
envFrom: [{secretRef: {name: more}}]
volume: {storageClass: fast}
nodeSelector: {disk: ssd}
tolerations: [{key: dedicated, operator: Exists}]
affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: rack, labelSelector: {}}]}}
topologySpreadConstraints: [{topologyKey: rack, maxSkew: 1, whenUnsatisfiable: DoNotSchedule}]
priorityClassName: high
commonLabels: {team: support}
annotations: {a: b}
podLabels: {a: b}
podAnnotations: {a: b}
podSecurityContext: {runAsUser: null, runAsGroup: null, fsGroup: null}
service: {type: LoadBalancer, annotations: {a: b}, loadBalancerSourceRanges: [192.0.2.0/24]}
ingress: {className: nginx}
networkPolicy: {enabled: true, clients: [{podSelector: {}}]}
podMonitor: {enabled: true, labels: {a: b}}
`

const upgrade = "helm upgrade rondo deploy/chart --reset-then-reuse-values "

// A workstation runs shell commands against a controlPlane.
type workstation struct {
	*controlPlane
	t        *testing.T
	followed map[string]bool // by heading
}

func (w workstation) tryScript(script string) (string, error) {
	ctx, cancel := context.WithTimeout(w.t.Context(), scriptTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", "-euc", shims+script)
	cmd.Dir, cmd.WaitDelay = w.dir, time.Second
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// runScript runs a script that must succeed and print each of wanted.
func (w workstation) runScript(script string, wanted ...string) string {
	w.t.Helper()
	began := time.Now()
	out, err := w.tryScript(script)
	for _, text := range wanted {
		if !strings.Contains(out, text) {
			err = errors.Join(err, errors.New("the output lacks "+text))
		}
	}
	if err != nil || strings.Contains(out, "would violate PodSecurity") {
		w.t.Fatalf("%s\n%v\n%s", script, err, out)
	}
	w.t.Logf("%4.1fs %.70q", time.Since(began).Seconds(), script)
	return out
}

func (w workstation) wantRejected(script, reason string) {
	w.t.Helper()
	if out, err := w.tryScript(script); err == nil || !strings.Contains(out, reason) {
		w.t.Fatalf("%s\nwant the error %q, got %v: %s", script, reason, err, out)
	}
}

// sectionCommands returns the commands under a heading of the page.
func (w workstation) sectionCommands(heading string) string {
	w.t.Helper()
	w.followed[heading] = true
	return strings.NewReplacer("s3://company-backups/rondo", "/backups", "debug --file", "debug --seconds 1 --file").Replace(sectionCommands(w.t, readPage(w.t, "kubernetes.md"), heading))
}

// wantCluster checks the number of healthy nodes, and that the cluster still has its data.
func (w workstation) wantCluster(nodes int, ids ...string) {
	w.t.Helper()
	out := w.runScript("on rondo-0 cluster status; on rondo-1 agent list", append(ids, "Ann Lee")...)
	// Two spaces match the HEALTH column but not the summary line.
	if strings.Count(out, "  healthy") != nodes {
		w.t.Fatalf("want %d healthy nodes:\n%s", nodes, out)
	}
}

// withWorkstation runs test in a sandbox, on Kubernetes without a release. RONDO_BINARY names a binary to use instead of the packaged one.
func withWorkstation(t *testing.T, test func(workstation)) {
	t.Helper()
	dir := os.Getenv(sandboxEnv)
	if dir == "" {
		runInSandbox(t, prepareWorkstation(t))
		return
	}
	requireSandbox(t)
	w := workstation{startControlPlane(t, dir), t, map[string]bool{}}
	w.startKubelet()
	w.writeFile(t, "test.yaml", testValues)
	w.runScript("kubectl label namespace default pod-security.kubernetes.io/enforce=restricted pod-security.kubernetes.io/warn=restricted")
	defer func() {
		if t.Failed() {
			out, _ := w.tryScript("kubectl get pods,pvc,jobs; kubectl get events | tail -20; tail -n 20 /var/log/pods/*/*/*.log")
			t.Log(out)
		}
	}()
	test(w)
}

func prepareWorkstation(t *testing.T) (dir string) {
	t.Helper()
	if os.Geteuid() != 0 {
		skipUnlessStrict(t, "the kubelet needs root")
	}
	for name := range strings.FieldsSeq("helm kubectl etcd kube-apiserver kube-controller-manager kube-scheduler kube-proxy kubelet " +
		"containerd ctr runc /usr/lib/cni/ptp nft ip gcc") {
		if _, err := exec.LookPath(name); err != nil {
			skipUnlessStrict(t, name+" is not installed; see .ci/run")
		}
	}
	program := os.Getenv("RONDO_BINARY")
	if program == "" {
		program = builtPackage(t, "rondo-linux-???64")
	}
	dir = t.TempDir()
	buildImages(t, dir, program)
	chart, err := filepath.Abs(deploy)
	if err := errors.Join(err, os.Symlink(chart, filepath.Join(dir, "deploy"))); err != nil {
		t.Fatal(err)
	}
	return dir
}

// TestKubernetes follows every procedure of kubernetes.md through the life of a release.
func TestKubernetes(t *testing.T) {
	tier.Require(t, tier.All)
	withWorkstation(t, func(w workstation) {
		w.validateValues()
		w.install()
		leads := w.connectLeads()
		w.restartUnderLeads(leads, w.sectionCommands("Turn off bootstrapping"))
		w.runScript(w.sectionCommands("Monitoring")+"tar -tzf rondo-debug.tar.gz", "rondo-debug/rondo-2/heap.pprof")
		w.runScript(w.sectionCommands("Upgrade the chart or the image")+"rondo snapshot inspect before-upgrade.snapshot", "agents")
		w.wantPodsKept("rondo-0 rondo-1 rondo-2", w.scale)
		w.enlargeVolumes()
		w.stopAWaitingPod()
		w.runScript(w.sectionCommands("Repair a broken pod"))
		w.runScript(upgrade + "--set updateStrategy=OnDelete,readinessPath=/readyz" + awaitController)
		w.runScript(w.sectionCommands("GitOps: restart by eviction"))
		w.restoreIntoNewRelease(leads)
		w.loseTheQuorumAndAVolume()
		for _, heading := range readPage(t, "kubernetes.md").Headings("sh") {
			if !w.followed[heading] && heading != "Container image" && heading != "Docker Compose" {
				t.Errorf("the test does not follow %q", heading)
			}
		}
	})
}

func (w workstation) install() {
	w.runScript(w.sectionCommands("Create certificates")+w.sectionCommands("Install the chart"), "connector key --save -", "Succeeded")
	w.runScript("on rondo-0 agent create ann --name 'Ann Lee'")
	w.runScript("cmp secrets.key $(ls volumes/*/secrets.key | head -1); stat -c %a secrets.key", "600")
}

// validateValues has the API server validate the resources that the procedures do not create.
func (w workstation) validateValues() {
	page := readPage(w.t, "kubernetes.md")
	examples := ""
	for _, heading := range page.Headings("yaml") {
		text, _ := page.Text(heading, "yaml") // the heading has a block
		name := strings.Fields(heading)[0] + ".yaml"
		w.writeFile(w.t, name, text)
		examples += " --values " + name
	}
	w.writeFile(w.t, "every.yaml", everyValue)
	const template = "command helm template rondo deploy/chart --skip-tests "
	const validate = " >all.yaml; kubectl apply --server-side --dry-run=server --filename all.yaml; cat all.yaml"
	w.runScript(template+examples+" --values every.yaml --set 'stopped=true,job.args={restore}'"+validate,
		"ingress.networking.k8s.io/rondo", "networkpolicy.networking.k8s.io/rondo", "job.batch/rondo-job", `RONDO_HTTP_PATH_PREFIX, value: "/rondo"`,
		`RONDO_BACKUP_EVERY_MINUTES, value: "15"`, `common-name: "${POD_NAME}-g3"`, `common-name: "rondo-0-g3"`)
	w.runScript(template+"--set insecureListen=true,shareMachines=true,nodes=1"+validate, `join: ""`)
	w.wantRejected(template, "would listen without encryption")
	w.wantRejected(template+"--set secret=rondo,replicas=5", "replicas")
	w.wantRejected(template+"--set 'secret=rondo,job.args={recover}'", "set stopped=true")
}

func (w workstation) scale() {
	w.runScript(w.sectionCommands("Scale up"))
	w.wantCluster(5)
	w.wantRejected(upgrade+"--set nodes=3", "rondo-3 may still be a member")
	leave, deleteVolumes, _ := strings.Cut(w.sectionCommands("Scale down"), "kubectl delete")
	w.runScript(leave)
	w.wantRejected(upgrade+"--set nodes=5", "kubectl delete pvc data-rondo-3")
	w.runScript("kubectl delete" + deleteVolumes)
	w.wantCluster(3)
}

// restoreIntoNewRelease loses every volume, and restores a backup into a new release, which uses cert-manager and client certificates.
func (w workstation) restoreIntoNewRelease(leads leadSender) {
	w.runScript(`on rondo-0 backup create; command helm uninstall rondo; kubectl wait pods --all --for=delete --timeout=5m
		kubectl delete pvc data-rondo-0 data-rondo-1 data-rondo-2; rm volumes/*/secrets.key`)
	values := strings.Replace(testValues, "settings: {", "settings: {cluster.bootstrap_expect: 0, ", 1)
	w.writeFile(w.t, "test.yaml", values+"requireClientCertificates: true\ncertManager: {issuerRef: {name: ca}}\n")
	w.runScript(w.sectionCommands("Restore from backup"), "new cluster")
	start, installKey, _ := strings.Cut(w.sectionCommands("Start the pods"), "kubectl exec -i")
	w.runScript(start)
	leads = w.withClientCertificate(leads)
	var err error
	isRejected := func() bool {
		err = leads.send("without-key")
		return strings.HasPrefix(fmt.Sprint(err), "503")
	}
	if !poll(time.Minute, isRejected) { // kube-proxy may not know the pods yet
		w.t.Errorf("without the encryption key, a delivery got %v, want 503", err)
	}
	w.runScript("kubectl exec -i" + installKey + "helm test rondo")
	w.wantCluster(3)
	if err := leads.send("with-key"); err != nil {
		w.t.Errorf("with the saved encryption key: %v", err)
	}
}

// loseTheQuorumAndAVolume ends by replacing the node on whose volume a Job has run, while that Job still exists.
func (w workstation) loseTheQuorumAndAVolume() {
	w.runScript(upgrade + "--set certManager.generation=2")
	w.runScript(w.sectionCommands("Recover from quorum loss"), "last entry", "new cluster")
	w.runScript(strings.Replace(w.sectionCommands("Start the pods"), "kubectl delete job", "kubectl get job", 1), "rondo-job")
	w.wantCluster(3, "rondo-1-g2")

	replace := strings.NewReplacer("rondo-2", "rondo-0", "rondo-0", "rondo-1").Replace(w.sectionCommands("Replace the node"))
	w.runScript(replace)
	w.wantCluster(3, "rondo-0-g2")
}

// rollBackWithOldVolumes checks that the pods whose volumes an operator has kept form no second cluster, and can rejoin.
func (w workstation) rollBackWithOldVolumes() {
	w.runScript("on rondo-0 resume; until on rondo-0 backup create; do sleep 1; done") // resuming may start a scheduled backup
	w.runScript("on rondo-0 agent create late --name Late\n" + upgrade + "--set stopped=true\n" +
		"kubectl wait pod --selector app.kubernetes.io/name=rondo --for=delete --timeout=5m")
	w.runScript("name=$(cd volumes/backups; ls -t *.snapshot | head -1)\n" +
		upgrade + `--set "job.pod=0,job.args={restore,--replace,--old-nodes-are-off,--backup,$name}"`)
	w.runScript(upgrade + "--set stopped=false,job=null\n" +
		"kubectl wait pod rondo-0 --for=create; kubectl wait pod rondo-0 --for=condition=Ready --timeout=5m")
	for _, pod := range []string{"rondo-1", "rondo-2"} {
		rondo := "kubectl exec " + pod + " -- /usr/bin/rondo "
		w.runScript("until " + rondo + "cluster status | grep -e --rejoin; do sleep 1; done")
		w.wantRejected(rondo+"cluster ready --probe servez", "not serving")
		w.runScript(rondo + "recover --rejoin")
	}
	w.runScript(w.sectionCommands("Start the pods"))
	w.wantCluster(3)
	if agents := w.runScript("on rondo-2 agent list"); strings.Contains(agents, "Late") {
		w.t.Errorf("a write after the backup has survived the rollback:\n%s", agents)
	}
}
