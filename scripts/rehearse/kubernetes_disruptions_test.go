package rehearse

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

const (
	awaitRollout = "\nkubectl rollout status statefulset rondo"

	// breakFirstPod keeps rondo-0 down until the pod is replaced.
	breakFirstPod = `kubectl set image pod/rondo-0 rondo=rondo:missing
		kubectl wait poddisruptionbudget rondo --for=jsonpath='{.status.currentHealthy}'=2 --timeout=5m`

	// awaitController returns once the StatefulSet's controller has acted on the last change.
	awaitController = "\nkubectl wait statefulset rondo --for=jsonpath='{.status.observedGeneration}'=" +
		"$(kubectl get statefulset rondo --output 'jsonpath={.metadata.generation}')"
)

// TestKubernetesDisruptions changes a release while pods are down.
func TestKubernetesDisruptions(t *testing.T) {
	tier.Require(t, tier.All)
	withWorkstation(t, func(w workstation) {
		values := strings.Replace(testValues, "stable_ms: 200", "stable_ms: 5000", 1)
		w.writeFile(t, "test.yaml", values+"certManager: {issuerRef: {name: ca}}\n")
		w.install()
		w.changeWhileAPodIsDown()
		w.correctABadValue()
		w.wantVoteWhenReady("rondo-2", "2")

		w.runScript(upgrade + `--set 'readinessPath=/readyz,settings.cluster\.bootstrap_expect=0'` + awaitRollout)
		w.wantVoteWhenReady("rondo-2-g2", "3")
		w.rollBackWithOldVolumes()

		w.runScript(`kubectl delete pvc data-rondo-0 data-rondo-1 data-rondo-2 --wait=false; kubectl delete pods --all
			until on rondo-0 cluster status | grep "waiting for a cluster"; do sleep 1; done`)
		w.wantRejected("kubectl wait pod rondo-0 --for=condition=Ready --timeout=15s", "timed out")
		w.wantRejected("helm test rondo", "rondo-test")
	})
}

// wantPodsKept checks that change replaces none of the pods.
func (w workstation) wantPodsKept(pods string, change func()) {
	w.t.Helper()
	list := "kubectl get pods " + pods + " --output 'jsonpath={.items[*].metadata.uid}'"
	before := w.runScript(list)
	change()
	if w.runScript(list) != before {
		w.t.Fatalf("one of %s was restarted", pods)
	}
}

func (w workstation) changeWhileAPodIsDown() {
	w.runScript(breakFirstPod)
	w.wantPodsKept("rondo-1 rondo-2", func() {
		w.wantRejected(upgrade+`--set 'settings.backup\.every_hours=3'`, "rondo-0 is not ready")
		w.wantRejected(upgrade+"--set image=rondo:next", "rondo-0 is not ready")
		w.wantRejected(`echo '{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "rondo-2"}}' |
			kubectl create --raw /api/v1/namespaces/default/pods/rondo-2/eviction --filename -`, "disruption budget")
		w.runScript(upgrade + "--set service.annotations.a=b")
		w.runScript(upgrade + "--set updateStrategy=OnDelete,podAnnotations.a=b" + awaitController)
		w.wantRejected(upgrade+"--set updateStrategy=RollingUpdate", "rondo-0 is not ready")
		w.runScript("on rondo-1 agent create bo --name Bo")
	})
	w.runScript(w.sectionCommands("Repair a broken pod"))
	w.runScript("kubectl get pods --output 'jsonpath={..containers[0].resources.limits.memory}'", "8Gi 8Gi 8Gi")
}

// stopAWaitingPod deletes a pod while another is down, which neither the chart nor the disruption budget can prevent.
// The first pod stays broken.
func (w workstation) stopAWaitingPod() {
	w.wantRejected("on rondo-2 cluster stop-now", "is not waiting")
	w.runScript(breakFirstPod)
	w.wantPodsKept("rondo-1 rondo-2", func() {
		w.runScript(`command kubectl delete pod rondo-2 --wait=false
			until on rondo-1 cluster status | grep "rondo-2 was asked to stop"; do sleep 1; done`)
		w.wantRejected("kubectl wait pod rondo-2 --for=delete --timeout=15s", "timed out")
		w.runScript("on rondo-1 agent create cy --name Cy")
	})
	w.runScript(w.sectionCommands("A pod stays in Terminating")+"await_deleted_pods", "may lose its quorum")
	w.runScript("kubectl wait pod rondo-2 --for=create; kubectl wait pod rondo-2 --for=condition=Ready --timeout=5m")
}

func (w workstation) correctABadValue() {
	w.wantPodsKept("rondo-0 rondo-1", func() {
		w.runScript(upgrade + `--set 'settings.backup\.every_hours=often'` + awaitController +
			"\nkubectl wait statefulset rondo --for=jsonpath='{.status.updatedReplicas}'=1 --timeout=5m")
	})
	w.runScript(upgrade + `--set 'settings.backup\.every_hours=3'` + awaitRollout)
}

// wantVoteWhenReady replaces the node of the last pod, and checks the fault tolerance as soon as the pod is Ready.
func (w workstation) wantVoteWhenReady(oldID, generation string) {
	w.runScript("on rondo-0 cluster status --check --may-fail 1 --wait 1m")
	replace := strings.Replace(w.sectionCommands("Replace the node"), "remove rondo-2", "remove "+oldID, 1)
	w.runScript(upgrade + "--set certManager.generation=" + generation + "\n" + strings.Replace(replace, " --wait 5m", "", 1))
}

func (w workstation) enlargeVolumes() {
	w.wantPodsKept("rondo-0 rondo-1 rondo-2", func() {
		w.wantRejected(upgrade+"--set volume.size=20Gi", "enlarge-the-volumes")
		w.runScript(w.sectionCommands("Enlarge the volumes") + awaitRollout)
	})
	w.runScript("kubectl get statefulset/rondo pvc/data-rondo-0 pvc/data-rondo-1 pvc/data-rondo-2 --output 'jsonpath={..requests.storage}'",
		"20Gi 20Gi 20Gi 20Gi")
}
