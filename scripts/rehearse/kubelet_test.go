package rehearse

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"
)

const containerdConfig = `version = 2
root = "%[1]s/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "pause:local"
restrict_oom_score_adj = true
disable_apparmor = true
cni = {bin_dir = "/usr/lib/cni", conf_dir = "%[1]s/cni"}
`

const networkConfig = `{"cniVersion": "1.0.0", "name": "pods", "plugins": [
	{"type": "ptp", "ipam": {"type": "host-local", "subnet": "` + podRange + `", "routes": [{"dst": "0.0.0.0/0"}]}}]}`

// With KubeletInUserNamespace, the kubelet accepts that it may not change the kernel's settings.
const kubeletConfig = `
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
featureGates: {KubeletInUserNamespace: true}
oomScoreAdj: 0
makeIPTablesUtilChains: false
failSwapOn: false
failCgroupV1: false
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
clusterDNS: [` + nodeAddress + `]
clusterDomain: cluster.local
resolvConf: ""
volumePluginDir: %s/flex
evictionHard: {memory.available: 1Mi}
imageGCHighThresholdPercent: 100
localStorageCapacityIsolation: false
`

// imageScript builds an image from the release's Dockerfile for each of the binaries rondo and pause.
const imageScript = `
echo 'int pause(void); int main(void) { for (;;) pause(); }' | gcc -static -xc -o "$DIR/pause" -
for tag in rondo:0.23.0 pause:local; do
	name=${tag%:*}
	root=$DIR/$name-root
	install -D "$DIR/$name" "$root/usr/bin/rondo"
	for library in $(ldd "$DIR/$name" 2>/dev/null | grep -o '/[^ ]*'); do install -D "$library" "$root$library"; done
	install -d -m 700 -o 65534 -g 65534 "$root/data"
	(cd "$root"; tar --numeric-owner -c *) | gzip -1 >"$DIR/rondo-root-$ARCH.tar.gz"
	go run ../image --arch "$ARCH" --tag $tag ../../deploy/image/Dockerfile "$DIR" "$DIR/$name.tar"
done
`

// buildImages puts the binary and the images into dir, because nothing can be pulled in the sandbox.
func buildImages(t *testing.T, dir, program string) {
	t.Helper()
	if err := os.Symlink(program, filepath.Join(dir, "rondo")); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "sh", "-euc", imageScript)
	cmd.Env = append(os.Environ(), "DIR="+dir, "ARCH="+runtime.GOARCH)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

// volumeScript creates local volumes in place of a storage driver. Each is used once, and has a lost+found like a real disk.
const volumeScript = `
volume() {
	mkdir -p "volumes/$1/lost+found"
	cat <<END
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: $1}, spec: {storageClassName: $2, accessModes: [$3], capacity: {storage: 10Gi},
  local: {path: $PWD/volumes/$1},
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}}}
END
}
{
	for number in $(seq 20); do volume disk-$number local ReadWriteOnce; done
	volume backups shared ReadWriteMany
	cat <<END
---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: kubernetes.io/no-provisioner, allowVolumeExpansion: true,
  volumeBindingMode: WaitForFirstConsumer, metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: backups},
  spec: {storageClassName: shared, accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}}
END
} | kubectl create --validate=false --filename -
`

// startKubelet adds the cluster's only host: containerd, the kubelet and kube-proxy.
func (w workstation) startKubelet() {
	w.t.Helper()
	w.writeFile(w.t, "containerd.toml", fmt.Sprintf(containerdConfig, w.dir))
	w.writeFile(w.t, "kubelet.yaml", fmt.Sprintf(kubeletConfig, w.dir))
	w.runScript("mkdir cni")
	w.writeFile(w.t, "cni/pods.conflist", networkConfig)
	w.start(w.t, "containerd", "--config=containerd.toml")
	w.runScript("until ctr version; do sleep 1; done; for image in pause rondo; do ctr -n k8s.io images import $image.tar; done")
	w.start(w.t, "kubelet", "--kubeconfig=kubeconfig", "--config=kubelet.yaml", "--node-ip="+nodeAddress,
		"--root-dir="+filepath.Join(w.dir, "kubelet"), "--cert-dir="+filepath.Join(w.dir, "certificates"))
	// The zeros keep kube-proxy from changing the kernel's connection tracking.
	w.start(w.t, "kube-proxy", "--kubeconfig=kubeconfig", "--proxy-mode=nftables", "--cluster-cidr="+podRange, "--oom-score-adj=0",
		"--conntrack-max-per-core=0", "--conntrack-tcp-timeout-established=0", "--conntrack-tcp-timeout-close-wait=0")
	w.runScript(volumeScript)
	w.runScript("until kubectl wait node/node --for=condition=Ready && kubectl get serviceaccount default; do sleep 1; done")
}
