package rehearse

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

// shims adapts the page's commands to the stand-in kubelet, and adds testValues to each release.
// It waits for deleted pods itself, because kubectl can mistake a pod's replacement for the old pod, and then
// waits forever: https://github.com/kubernetes/kubernetes/issues/135562.
const shims = `
await_deleted_pods() {
	while [ -n "$(command kubectl get pods --output 'jsonpath={.items[*].metadata.deletionTimestamp}')" ]; do sleep 0.2; done
}
kubectl() {
	case $1 in
	delete)
		case $2 in
		pod | pods) command kubectl "$@" --wait=false && await_deleted_pods ;;
		*) command kubectl "$@" ;;
		esac
		;;
	exec) script=$2.sh; shift 4; sh "$script" "$@" ;;
	logs) cat "$(command kubectl get pods --selector job-name=rondo-job --sort-by .metadata.creationTimestamp --output 'jsonpath={.items[-1].metadata.name}').log" ;;
	*) command kubectl "$@" ;;
	esac
}
helm() { command helm "$@" --values test.yaml; }
`

const testValues = `
minReadySeconds: 0
settings: {cluster.stable_ms: 200, backup.to: [/backups], disk.reserve_mib: 0}
extraVolumes: [{name: backups, emptyDir: {}}]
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
	t *testing.T
}

func (w workstation) tryScript(script string) (string, error) {
	ctx, cancel := context.WithTimeout(w.t.Context(), 2*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", "-euc", shims+script)
	cmd.Dir, cmd.WaitDelay = w.dir, time.Second
	cmd.Env = []string{"HOME=" + w.dir, "KUBECONFIG=" + filepath.Join(w.dir, "kubeconfig"), "PATH=" + w.dir + ":" + os.Getenv("PATH")}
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
	return strings.NewReplacer("s3://company-backups/rondo", "/backups", "debug --file", "debug --seconds 1 --file").Replace(sectionCommands(w.t, readPage(w.t, "kubernetes.md"), heading))
}

// wantCluster checks the number of healthy nodes, and that the cluster still has its data.
func (w workstation) wantCluster(nodes int, ids ...string) {
	w.t.Helper()
	out := w.runScript("sh rondo-0.sh cluster status; sh rondo-1.sh agent list", append(ids, "Ann Lee")...)
	// Two spaces match the HEALTH column but not the summary line.
	if strings.Count(out, "  healthy") != nodes {
		w.t.Fatalf("want %d healthy nodes:\n%s", nodes, out)
	}
}

// startWorkstation starts Kubernetes without a release. RONDO_BINARY names a binary to use instead of the packaged one.
func startWorkstation(t *testing.T) workstation {
	t.Helper()
	program := os.Getenv("RONDO_BINARY")
	if program == "" {
		program = builtPackage(t, "rondo-linux-???64")
	}
	w := workstation{startControlPlane(t, program), t}
	chart, err := filepath.Abs(deploy)
	if err := errors.Join(err, os.Symlink(chart, filepath.Join(w.dir, "deploy")), os.Symlink(program, filepath.Join(w.dir, "rondo"))); err != nil {
		t.Fatal(err)
	}
	w.writeFile(t, "test.yaml", testValues)
	w.runScript("kubectl label namespace default pod-security.kubernetes.io/enforce=restricted pod-security.kubernetes.io/warn=restricted")
	startKubelet(t, w.controlPlane, program)
	return w
}

// TestKubernetes follows kubernetes.md through the life of a release.
func TestKubernetes(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	w := startWorkstation(t)
	w.validateValues()

	w.runScript(w.sectionCommands("Create certificates") + w.sectionCommands("Install the chart") + "sh rondo-0.sh agent put ann --name 'Ann Lee'")
	w.runScript(w.sectionCommands("Monitoring")+"tar -tzf rondo-debug.tar.gz", "rondo-debug/rondo-2/heap.pprof")
	w.runScript(w.sectionCommands("Upgrade the chart or the image")+"rondo snapshot inspect before-upgrade.snapshot", "agents")
	w.wantPodsKept("rondo-0 rondo-1 rondo-2", w.scale)
	w.restoreIntoNewRelease()
	w.rollBackWithOldVolumes()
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
	const template, validate = "command helm template rondo deploy/chart ", " >all.yaml; kubectl apply --server-side --dry-run=server --filename all.yaml; cat all.yaml"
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

// restoreIntoNewRelease restores a backup into a new release, which uses cert-manager and client
// certificates. That release then loses one volume, and later its quorum.
func (w workstation) restoreIntoNewRelease() {
	w.runScript("sh rondo-0.sh backup now; command helm uninstall rondo; kubectl wait pods --all --for=delete; kubectl delete pvc --all")
	values := strings.Replace(testValues, "settings: {", "settings: {cluster.bootstrap_expect: 0, ", 1)
	w.writeFile(w.t, "test.yaml", values+"requireClientCertificates: true\ncertManager: {issuerRef: {name: ca}}\n")
	w.runScript(w.sectionCommands("Restore from backup"), "new cluster")
	w.runScript(w.sectionCommands("Start the pods"))
	w.wantCluster(3)

	w.runScript(upgrade + "--set certManager.generation=2\n" + w.sectionCommands("Replace the node"))
	w.wantCluster(3, "rondo-2-g2")

	w.runScript(w.sectionCommands("Recover from quorum loss"), "last entry", "new cluster")
	w.runScript(w.sectionCommands("Start the pods"))
	w.wantCluster(3, "rondo-1-g2")
}

// rollBackWithOldVolumes checks that the pods whose volumes an operator has kept form no second cluster, and can rejoin.
func (w workstation) rollBackWithOldVolumes() {
	w.runScript("sh rondo-0.sh resume; until sh rondo-0.sh backup now; do sleep 1; done") // resuming may start a scheduled backup
	w.runScript("sh rondo-0.sh agent put late --name Late\n" + upgrade + "--set stopped=true\n" +
		"kubectl wait pod --selector app.kubernetes.io/name=rondo --for=delete")
	w.runScript("name=$(cd backups; ls -t *.snapshot | head -1)\n" +
		upgrade + `--set "job.pod=0,job.args={restore,--replace,--old-nodes-are-off,--backup,$name}"`)
	w.runScript(upgrade + "--set stopped=false,job=null\n" +
		"kubectl wait pod rondo-0 --for=create; kubectl wait pod rondo-0 --for=condition=Ready")
	for _, pod := range []string{"rondo-1", "rondo-2"} {
		rondo := "kubectl exec " + pod + " -- /usr/bin/rondo "
		w.runScript("until " + rondo + "cluster status | grep -e --rejoin; do sleep 1; done")
		w.wantRejected(rondo+"cluster ready --probe servez", "not serving")
		w.runScript(rondo + "recover --rejoin")
	}
	w.runScript(w.sectionCommands("Start the pods"))
	w.wantCluster(3)
	if agents := w.runScript("sh rondo-2.sh agent list"); strings.Contains(agents, "Late") {
		w.t.Errorf("a write after the backup has survived the rollback:\n%s", agents)
	}
}
