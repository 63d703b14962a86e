# shellcheck shell=sh
# Links a pod to the current network namespace. $1 is a PID in the pod's namespace, $2 its IP, $3 the name of the link
# and $4 the routing table. As in containers, unprivileged users may bind low ports.
# The same as GATEWAY_ADDRESS in pod-link.ts.
gateway=169.254.1.1
ip -batch - <<END
link add $3 up type veth peer name eth0 netns $1
address add $gateway/32 dev $3
route replace $2/32 dev $3 table $4
END
nsenter --target="$1" --net sh -c '{ echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start; } 2>/dev/null; exec ip -batch -' <<END
link set lo up
address add $2/32 dev eth0
link set eth0 up
route add default via $gateway dev eth0 onlink
END
