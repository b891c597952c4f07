#!/bin/bash
# The first process of the cluster's namespaces. It runs in a folder with `bin` and `images`, and its argument is the number of volumes.
# It prints a line when the cluster has started. It ends with its input, and the kernel then ends all pods and programs.
set -eu
state=$PWD
export PATH=$state/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=$state KUBECONFIG=$state/kubeconfig
# These addresses are reserved for documentation, and the network has no link to the outside.
node=192.0.2.1 pods=198.51.100.0/24 services=203.0.113.0/24
exec 3>&1 >&2

hostname node
for folder in run var/lib var/log; do mkdir -p $folder && mount --bind $folder /$folder; done
ip link set lo up
ip link add node0 type veth peer name node1
ip address add $node/24 dev node0
ip link set node0 up
ip link set node1 up
ip route add default dev node0
# The address of a deleted pod is silent, as in most routed pod networks.
ip route add blackhole $pods
echo 1 >/proc/sys/net/ipv4/ip_forward

mkdir logs cni volumes
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=node -addext subjectAltName=IP:127.0.0.1,IP:$node -keyout key.pem -out cert.pem 2>/dev/null
token=$(openssl rand -hex 16)
echo "$token,admin,admin,system:masters" >tokens.csv
printf 'nameserver %s\nsearch cluster.local\noptions ndots:5\n' $node >resolv.conf
cat >kubeconfig <<END
apiVersion: v1
kind: Config
current-context: test
contexts: [{ name: test, context: { cluster: test, user: admin } }]
clusters: [{ name: test, cluster: { server: "https://127.0.0.1:6443", certificate-authority: $state/cert.pem } }]
users: [{ name: admin, user: { token: "$token" } }]
END
cat >cni/pods.conflist <<END
{ "cniVersion": "1.0.0", "name": "pods",
  "plugins": [{ "type": "ptp", "ipam": { "type": "host-local", "subnet": "$pods", "routes": [{ "dst": "0.0.0.0/0" }] } }] }
END
cat >containerd.toml <<END
version = 2
[plugins."io.containerd.internal.v1.opt"]
  path = "$state/opt"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "pause"
  disable_cgroup = true
  disable_apparmor = true
  restrict_oom_score_adj = true
  cni = { bin_dir = "$state/bin", conf_dir = "$state/cni" }
END
cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
featureGates: { KubeletInUserNamespace: true }
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
address: $node
cgroupsPerQOS: false
enforceNodeAllocatable: []
failCgroupV1: false
failSwapOn: false
oomScoreAdj: 0
localStorageCapacityIsolation: false
makeIPTablesUtilChains: false
evictionHard: { memory.available: 1Mi }
imageGCHighThresholdPercent: 100
volumePluginDir: $state/plugins
resolvConf: ""
clusterDomain: cluster.local
clusterDNS: [$node]
END
# The cache keeps old addresses and missing names for up to 30 s, as in many clusters. No question is forwarded.
cat >Corefile <<END
cluster.local in-addr.arpa {
  bind $node
  kubernetes {
    kubeconfig $state/kubeconfig
    ttl 30
  }
  cache 30
}
. {
  bind $node
  template ANY ANY {
    rcode NXDOMAIN
  }
}
END

# Ends the cluster if one of its programs ends.
start() { { "$@" >"logs/$1" 2>&1 || true; echo "$1 has ended:"; tail "logs/$1"; kill $$; } 3>&- & }
trap 'exit 1' TERM
start etcd --data-dir etcd --unsafe-no-fsync --heartbeat-interval 1000 --election-timeout 5000 \
  --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 --listen-peer-urls http://127.0.0.1:2380
start containerd --config containerd.toml
start kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --advertise-address $node --service-cluster-ip-range $services \
  --tls-cert-file cert.pem --tls-private-key-file key.pem --token-auth-file tokens.csv --authorization-mode AlwaysAllow \
  --service-account-key-file cert.pem --service-account-signing-key-file key.pem --service-account-issuer https://node \
  --kubelet-preferred-address-types InternalIP
until kubectl get --raw /readyz >/dev/null 2>&1; do sleep 2; done
start kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0 --root-ca-file cert.pem \
  --service-account-private-key-file key.pem
start kube-scheduler --kubeconfig kubeconfig --leader-elect=false --secure-port 0
start kube-proxy --kubeconfig kubeconfig --proxy-mode nftables --cluster-cidr $pods --oom-score-adj 0 --conntrack-max-per-core 0 \
  --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0 --healthz-bind-address 127.0.0.1:10256
start coredns
for image in images/*.tar; do ctr --namespace k8s.io images import "$image" >/dev/null && rm "$image"; done
start kubelet --config kubelet.yaml --kubeconfig kubeconfig --node-ip $node --container-runtime-endpoint unix:///run/containerd/containerd.sock

# Each volume is used once. Like a new ext4 volume, it has a folder lost+found.
for n in $(seq "$1"); do
  mkdir -p "volumes/$n" && mkdir -m 700 "volumes/$n/lost+found"
  cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: volume-$n }
spec:
  capacity: { storage: 10Gi }
  accessModes: [ReadWriteOnce]
  local: { path: $state/volumes/$n }
  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/os, operator: Exists }] }] } }
END
done | kubectl create --filename - >/dev/null
echo started >&3
read -r _ || true
