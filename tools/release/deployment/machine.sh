# The virtual machine. A tap device connects it to this script's network namespace, which has no other route.
host=10.99.0.1 guest=10.99.0.2

vm() {
  ssh -F none -i "$work/ssh" -o UserKnownHostsFile="$work/known_hosts" -o StrictHostKeyChecking=accept-new -o BatchMode=yes \
    -o ControlMaster=auto -o ControlPath="$work/vm" -o ControlPersist=yes -o ConnectTimeout=30 root@$guest "$@"
}

# send FOLDER_IN_THE_MACHINE TAR_ARGUMENT...
send() { tar -c "${@:2}" | vm "mkdir -p $1 && tar -xm --no-same-owner -C $1"; }

# The machine's clock falls behind while it is busy, and new certificates would not be valid yet.
set_clock() { vm date -s "@$(date +%s)"; }

make_disk() {
  cp -al "$cache/debian" disk
  cp -l "$cache/program/demofl" disk/usr/local/bin/
  cp "$(type -P kubelet)" "$(type -P kube-proxy)" disk/usr/local/bin/
  cp -al "$cache/images" disk/images
  ssh-keygen -q -t ed25519 -N '' -f ssh
  install -D -m 600 ssh.pub disk/root/.ssh/authorized_keys
  rm -f disk/etc/{hostname,hosts,resolv.conf}
  echo vm >disk/etc/hostname
  echo '127.0.0.1 localhost vm' >disk/etc/hosts
  echo "nameserver $host" >disk/etc/resolv.conf
  printf '[Match]\nName=eth0\n[Network]\nAddress=%s/24\nGateway=%s\nLinkLocalAddressing=no\n' $guest $host \
    >disk/etc/systemd/network/eth0.network
  chroot disk systemctl enable systemd-networkd
  chroot disk systemctl disable containerd
  chroot disk systemctl mask timers.target getty.target
  mke2fs -qF -t ext4 -d disk disk.img 8G
  rm -rf disk
}

boot() {
  make_disk
  echo "nameserver $host" >resolv.conf
  mount --bind resolv.conf /etc/resolv.conf
  ip link set lo up
  ip tuntap add vm mode tap
  ip address add $host/24 dev vm
  ip link set vm up
  # This processor has AES but no AVX, which is slow to emulate. With norandmaps, processes share their translated code.
  # With -icount the clock counts instructions, so that handshakes meet their fixed deadlines however slow the emulation is.
  qemu-system-x86_64 -accel tcg,tb-size=2048 -cpu Westmere -icount shift=1 -m 6144 -display none -serial "file:$logs/console.log" \
    -nic tap,ifname=vm,script=no,downscript=no,model=virtio-net-pci -device virtio-rng-pci \
    -kernel "$cache"/debian/boot/vmlinuz-* -initrd "$cache"/debian/boot/initrd.img-* \
    -append 'root=/dev/vda rw console=ttyS0 quiet mitigations=off net.ifnames=0 norandmaps systemd.setenv=DOTNET_EnableWriteXorExecute=0' \
    -drive file=disk.img,format=raw,if=virtio,cache=unsafe &
  await vm true
  # Every context switch empties the emulator's caches, so the time slices are long.
  vm 'cd /sys/kernel/debug/sched && echo 30000000 >min_granularity_ns && echo 120000000 >latency_ns && echo NO_WAKEUP_PREEMPTION >features'
  note "$(vm 'systemctl --version | sed -n 1p'), containerd $(vm containerd --version | cut -d' ' -f3), kubelet: $(kubelet --version)"
}
