#!/usr/bin/env bash
# usage: control.sh COMMAND...
# Process 1 of the lab. Starts the network, the control plane and the nodes, then runs the command.
# When it exits, the kernel ends every other process of the lab. The network has no route out.
set -euo pipefail
[[ $$ == 1 && $(awk '{print $2}' /proc/self/uid_map) != 0 ]] || { echo "run this through enter.sh" >&2 && exit 1; }
trap 'exit 130' INT TERM

api=10.77.0.1
nodes=(cpu-1 cpu-2 gpu-1 gpu-2)

start_network() {
	ip link set lo up
	ip link add lab type bridge
	ip addr add $api/24 dev lab
	ip link set lab up
}

make_key() { openssl ecparam -name prime256v1 -genkey -noout -out "pki/$1.key"; }

make_identity() { # NAME SUBJECT [ALTERNATIVE-NAMES]: writes NAME.conf
	make_key "$1"
	openssl req -x509 -key "pki/$1.key" -subj "$2" -days 2 -CA pki/ca.crt -CAkey pki/ca.key -out "pki/$1.crt" \
		-addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth ${3:+-addext "subjectAltName=$3"}
	cat >"$1.conf" <<-YAML
		apiVersion: v1
		kind: Config
		current-context: lab
		contexts: [{name: lab, context: {cluster: lab, user: lab}}]
		clusters: [{name: lab, cluster: {server: "https://$api:6443", certificate-authority: $PWD/pki/ca.crt}}]
		users: [{name: lab, user: {client-certificate: $PWD/pki/$1.crt, client-key: $PWD/pki/$1.key}}]
	YAML
}

make_identities() {
	make_key ca
	make_key service-accounts
	openssl req -x509 -key pki/ca.key -subj /CN=lab -days 2 -addext keyUsage=critical,keyCertSign -out pki/ca.crt
	make_identity api /O=system:masters/CN=kube-apiserver "IP:$api,IP:10.96.0.1,DNS:kubernetes.default.svc"
	make_identity admin /O=system:masters/CN=admin
	make_identity controllers /CN=system:kube-controller-manager
	make_identity scheduler /CN=system:kube-scheduler
	make_identity proxy /CN=system:kube-proxy
	for node in "${nodes[@]}"; do make_identity "$node" "/O=system:nodes/CN=system:node:$node"; done
}

start_api_server() {
	etcd --data-dir /run/etcd --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 \
		--listen-peer-urls http://127.0.0.1:2380 &>log/etcd &
	# With etcd 3.4, SizeBasedListCostEstimate floods the log.
	kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address $api --service-cluster-ip-range 10.96.0.0/24 \
		--tls-cert-file pki/api.crt --tls-private-key-file pki/api.key --client-ca-file pki/ca.crt \
		--kubelet-client-certificate pki/api.crt --kubelet-client-key pki/api.key --kubelet-preferred-address-types InternalIP \
		--service-account-issuer https://kubernetes.default.svc --service-account-key-file pki/service-accounts.key \
		--service-account-signing-key-file pki/service-accounts.key --authorization-mode Node,RBAC \
		--enable-admission-plugins NodeRestriction --requestheader-client-ca-file pki/ca.crt \
		--requestheader-allowed-names front-proxy --requestheader-username-headers X-Remote-User \
		--runtime-config admissionregistration.k8s.io/v1beta1=true --allow-privileged \
		--feature-gates MutatingAdmissionPolicy=true,SizeBasedListCostEstimate=false &>log/apiserver &
	timeout 300 sh -c 'until kubectl get --raw /readyz >/dev/null 2>&1; do sleep 1; done' ||
		{ tail log/apiserver >&2 && echo "the API server did not start" >&2 && exit 1; }
}

start_controllers() {
	kube-controller-manager --kubeconfig controllers.conf --leader-elect=false --secure-port 0 \
		--use-service-account-credentials --service-account-private-key-file pki/service-accounts.key \
		--root-ca-file pki/ca.crt --flex-volume-plugin-dir /run/flex &>log/controllers &
	kube-scheduler --kubeconfig scheduler.conf --leader-elect=false --secure-port 0 &>log/scheduler &
	cat >Corefile <<-TEXT
		. {
		  bind $api
		  errors
		  kubernetes cluster.local {
		    kubeconfig $PWD/admin.conf lab
		  }
		}
	TEXT
	coredns -conf Corefile &>log/coredns &
}

start_node() { # NAME NUMBER
	mkdir "$1" "log/$1"
	ip netns add "$1"
	ip link add "v$2" master lab up type veth peer name eth0 netns "$1"
	ip route add "10.244.$2.0/24" via "10.77.0.$2"
	nsenter --net="/run/netns/$1" unshare --mount --pid --ipc --uts --fork --kill-child --mount-proc \
		/mnt/src/test/nodes/lab/node.sh "$1" "$2" &>"log/$1/boot" &
	echo $! >"$1/unshare.pid"
}

hostname control
for directory in /run /tmp /dev/shm; do mount -t tmpfs tmpfs $directory; done
mkdir pki log
start_network
make_identities
start_api_server
start_controllers
for i in "${!nodes[@]}"; do start_node "${nodes[i]}" $((i + 2)); done

cd /mnt/src/test/nodes
"$@" <&0 &
wait $!
