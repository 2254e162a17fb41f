# shellcheck shell=bash
# A kubelet with containerd and no API server, for a script that has included inside.sh. It runs the static pods in $pods.
pods=/etc/kubernetes/manifests
# containerd's overlays cannot be stored on the overlay that is this host's root.
storage=/var/lib/containers

ctr() { command ctr --namespace k8s.io "$@"; }

import_image() { podman save "$1" | ctr images import -; }

start_containerd() {
  mkdir -p /etc/containerd /etc/cni/pods
  cat > /etc/containerd/config.toml << END
version = 2
root = "$storage/containerd"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "localhost/pause:1"
  restrict_oom_score_adj = true
  disable_apparmor = true
  cni = { bin_dir = "/usr/lib/cni", conf_dir = "/etc/cni/pods" }
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
  runtime_type = "io.containerd.runc.v2"
  options = { BinaryName = "/usr/local/bin/runc-without-limits" }
END
  cat > /etc/cni/pods/pods.conflist << END
{"cniVersion": "0.4.0", "name": "pods", "plugins": [
  {"type": "ptp", "ipam": {"type": "host-local", "subnet": "203.0.113.0/24", "routes": [{"dst": "0.0.0.0/0"}]}}]}
END
  # This host's cgroup has no controllers, so runc could not apply a pod's CPU and memory settings.
  install /dev/stdin /usr/local/bin/runc-without-limits << 'END'
#!/bin/bash
if [[ " $* " =~ \ create\ --bundle\ ([^ ]+) ]]; then
  config=${BASH_REMATCH[1]}/config.json
  jq '.linux.resources |= {devices}' "$config" > "$config.new" && mv "$config.new" "$config"
fi
exec runc "$@"
END
  systemd-run --unit pod-runtime --property Type=notify --property Delegate=yes containerd
  tar -C /usr/bin --dereference -c catatonit | podman import --quiet --change 'ENTRYPOINT ["/catatonit", "-P"]' - localhost/pause:1
  import_image localhost/pause:1
}

start_kubelet() {
  local setting
  # The kubelet requires these values. They belong to the real machine, so it gets plain files in their place.
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 kernel/keys/root_maxkeys=1000000 \
    kernel/keys/root_maxbytes=25000000; do
    echo "${setting#*=}" > "/run/${setting//\//.}"
    mount --bind "/run/${setting//\//.}" "/proc/sys/${setting%=*}"
  done
  ln -sf null /dev/kmsg
  mkdir -p $pods
  cat > /etc/kubernetes/kubelet.yaml << END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
staticPodPath: $pods
fileCheckFrequency: 2s
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
authentication: {webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
enableServer: false
address: 127.0.0.1
readOnlyPort: 10255
resolvConf: ""
# Nothing that would change the real machine, or depend on its free memory and disk space.
protectKernelDefaults: true
oomScoreAdj: 0
cgroupsPerQOS: false
enforceNodeAllocatable: []
makeIPTablesUtilChains: false
failSwapOn: false
localStorageCapacityIsolation: false
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: "0%"}
END
  systemd-run --unit kubelet kubelet --config /etc/kubernetes/kubelet.yaml --root-dir $storage/kubelet --node-ip "${address:?}"
}

# container_status POD FILTER: applies a jq filter to the kubelet's status of the pod's container.
container_status() {
  python3 -c 'import urllib.request as web; print(web.urlopen("http://127.0.0.1:10255/pods", timeout=30).read().decode())' |
    jq -er --arg name "$1-node1" ".items[] | select(.metadata.name == \$name) | .status.containerStatuses[0] | $2"
}

is_ready() { container_status "$1" .ready; }
container_of() { container_status "$1" '.containerID | ltrimstr("containerd://")'; }
pid_of() { ctr tasks list | awk -v id="$(container_of "$1")" '$1 == id { print $2 }'; }
log_of() { cat /var/log/pods/*_"$1"-node1_*/*/*.log; }

# in_pod POD COMMAND...: like 'kubectl exec', with the container's user, environment and restrictions.
in_pod() { ctr tasks exec --exec-id "test-$SRANDOM" "$(container_of "$1")" "${@:2}" < /dev/null; }
